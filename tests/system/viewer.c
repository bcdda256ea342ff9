/* SPDX-License-Identifier: MIT */

/*
 * An application whose threads read a view of "v/" until standard input ends. It exits
 * with an error if a read fails or returns a torn value. For each line of input it
 * prints the state and the keys under v/app/. The line "write" first rewrites the keys
 * under v/hot/, and creates and deletes others among them.
 *
 * With the argument "confined", a system call by a reader kills the process.
 */
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "client/rumor.h"
#include "measure.h"

#define TIMEOUT_MS ((unsigned)scaled(30000))
#define READER_COUNT 3
#define WRITE_COUNT 100
#define HOT_COUNT 3
#define VALUE_SIZE 4096

static const char *const hot_keys[HOT_COUNT] = {"v/hot/1", "v/hot/2", "v/hot/3"};
static struct rumor_view *view;
static bool is_confined;
static atomic_bool is_writing;
static atomic_bool is_done;
static atomic_uint started_count;

static void
require(bool condition, const char *what)
{
	if (!condition) {
		fprintf(stderr, "viewer: failed: %s\n", what);
		_exit(1);
	}
}

/* A value repeats one letter, which determines its length. */
static size_t
length_for(char letter)
{
	return (size_t)(letter - 'a') * 100 + 1;
}

static void
check_value(const char *value, size_t len)
{
	require(len == length_for(value[0]) && memcmp(value, value + 1, len - 1) == 0 &&
			value[len] == '\0',
		"the value is whole");
}

static bool
check_item(void *context, const char *key, const void *value, size_t len,
	const char *version)
{
	unsigned *hot_count = context;

	(void)version;
	check_value(value, len);
	*hot_count += strchr(key, '+') == NULL;
	return true;
}

static void
forbid_system_calls(void)
{
	struct sock_filter filter[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_exit, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
	};
	struct sock_fprog program = {sizeof(filter) / sizeof(filter[0]), filter};

	require(prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0 &&
			prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0,
		"seccomp");
}

static void
read_once(void)
{
	char value[VALUE_SIZE];
	unsigned hot_count = 0;
	size_t len;

	for (size_t i = 0; i < HOT_COUNT; i++) {
		require(rumor_view_get(view, hot_keys[i], value, sizeof(value), &len) ==
				RUMOR_OK,
			"get");
		check_value(value, len);
	}
	require(rumor_view_get(view, "v/none", NULL, 0, NULL) == RUMOR_NEGATIVE,
		"an absent key");
	require(rumor_view_list(view, "v/hot/", check_item, &hot_count) == RUMOR_OK &&
			hot_count == HOT_COUNT,
		"list");
	require(rumor_view_status(view) != RUMOR_VIEW_LOADING &&
			rumor_view_generation(view) > 0,
		"status");
}

/* The filter also catches malloc(3), which maps an arena for a new thread. */
static void *
read_until_done(void *context)
{
	if (is_confined)
		forbid_system_calls();
	read_once();
	started_count++;
	while (!is_done) {
		read_once();
		if (!is_confined && !is_writing)
			poll(NULL, 0, 5);
	}
	if (is_confined)
		syscall(SYS_exit, 0);
	return context;
}

static void
write_keys(unsigned count)
{
	struct rumor *rumor;
	char value[VALUE_SIZE];
	char extra[32];

	require(rumor_open(NULL, TIMEOUT_MS, &rumor) == RUMOR_OK, "open");
	is_writing = true;
	for (unsigned i = 0; i < count; i++) {
		memset(value, (int)('a' + i % 26), sizeof(value));

		struct rumor_write write = {.key = hot_keys[i % HOT_COUNT],
			.value = value,
			.value_len = length_for(value[0])};

		require(rumor_set(rumor, &write, NULL) == RUMOR_OK, "set");
		snprintf(extra, sizeof(extra), "%s+%u", write.key, i);
		write.key = extra;
		require(rumor_set(rumor, &write, NULL) == RUMOR_OK, "create");
		require(rumor_delete(rumor, extra, NULL) == RUMOR_OK, "delete");
	}
	is_writing = false;
	rumor_close(rumor);
}

static bool
print_item(void *context, const char *key, const void *value, size_t len,
	const char *version)
{
	(void)context;
	(void)version;
	printf(" %s=%.*s", strrchr(key, '/') + 1, (int)len, (const char *)value);
	return true;
}

int
main(int argc, char **argv)
{
	static const char *const states[] = {
		"loading", "current", "waiting", "holding", "stale", "forked"};
	pthread_t readers[READER_COUNT];
	char line[16];

	is_confined = argc > 1 && strcmp(argv[1], "confined") == 0;
	write_keys(HOT_COUNT);
	require(rumor_view_open(NULL, "v/", &view) == RUMOR_OK &&
			rumor_view_wait(view, TIMEOUT_MS) == RUMOR_OK,
		"load");
	for (size_t i = 0; i < READER_COUNT; i++)
		require(pthread_create(&readers[i], NULL, read_until_done, NULL) == 0,
			"thread");
	while (started_count < READER_COUNT)
		poll(NULL, 0, 1);
	while (fgets(line, sizeof(line), stdin) != NULL) {
		if (strcmp(line, "write\n") == 0)
			write_keys(WRITE_COUNT);
		printf("%s", states[rumor_view_status(view)]);
		(void)rumor_view_list(view, "v/app/", print_item,
			NULL); /* the state says why it fails */
		printf("\n");
		require(fflush(stdout) == 0, "output");
	}
	is_done = true;
	for (size_t i = 0; i < READER_COUNT; i++)
		pthread_join(readers[i], NULL);
	rumor_view_close(view);
	return 0;
}

/* SPDX-License-Identifier: MIT */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/rumor.h"

/*
 * watchers COUNT PREFIX: so many programs that watch the same keys, each with its own
 * connection, in one process. Prints what each is told, one line for each change.
 */
#define WATCHER_COUNT_MAX 1000

static void
print_change(void *context, const struct rumor_change *change)
{
	(void)context;
	if (change->kind == RUMOR_READY)
		puts("ready");
	else if (change->kind == RUMOR_GONE)
		printf("gone %s\n", change->key);
	else
		printf("set %s %s\n", change->key, (const char *)change->value);
}

int
main(int argc, char **argv)
{
	static struct rumor *watchers[WATCHER_COUNT_MAX];
	static struct pollfd polls[WATCHER_COUNT_MAX];
	size_t count = argc == 3 ? strtoul(argv[1], NULL, 10) : 0;
	struct rumor_watch watch = {
		.prefixes = (const char *const *)&argv[2],
		.prefix_count = 1,
		.handler = print_change,
	};

	if (count == 0 || count > WATCHER_COUNT_MAX)
		return RUMOR_INVALID;
	for (size_t i = 0; i < count; i++) {
		if (rumor_open(NULL, 0, &watchers[i]) != RUMOR_OK) {
			perror(rumor_socket_path(NULL));
			return RUMOR_UNREACHABLE;
		}
		if (rumor_watch(watchers[i], &watch, NULL) != RUMOR_OK) {
			fprintf(stderr, "watcher %zu: %s\n", i,
				rumor_error_text(watchers[i]));
			return RUMOR_REFUSED;
		}
		polls[i].fd = rumor_fd(watchers[i]);
		polls[i].events = POLLIN;
	}
	do {
		for (size_t i = 0; i < count; i++)
			if (polls[i].revents != 0)
				(void)rumor_process(
					watchers[i]); /* the daemon may be away */
		fflush(stdout);
	} while (poll(polls, count, -1) > 0);
	return RUMOR_OK;
}

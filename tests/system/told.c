/* SPDX-License-Identifier: MIT */

/*
 * How soon many watches are told of a change: opens so many connections to one daemon,
 * each with a watch, writes on another daemon, and reads until all were told. Prints
 * milliseconds from the write to the last of them: median and worst of the rounds.
 *
 * told COUNT ROUNDS SOCKET OTHER_SOCKET
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <unistd.h>

#include "measure.h"

#define LINE_SIZE 1024
#define COUNT_MAX 4000
#define ROUND_MAX 1000

/* After this somebody was not told. */
#define PATIENCE_MS scaled(10000)

/* Sends a request, and reads until its answer; there may be notifications before. */
static void
ask(int fd, const char *request)
{
	char text[LINE_SIZE];
	size_t len = strlen(request);

	if (write(fd, request, len) != (ssize_t)len)
		die("write");
	do {
		ssize_t got = read(fd, text, sizeof(text) - 1);

		if (got <= 0)
			die("read");
		text[got] = '\0';
	} while (strstr(text, "\"result\"") == NULL);
}

/* Reads until every watch has told of one change. */
static void
await_all(int set, size_t count)
{
	struct epoll_event ready[256];
	char text[LINE_SIZE];

	while (count > 0) {
		int ready_count = epoll_wait(set, ready, 256, PATIENCE_MS);

		if (ready_count <= 0) {
			fprintf(stderr, "%zu watches were told nothing\n", count);
			exit(1);
		}
		for (int i = 0; i < ready_count; i++) {
			if (read(ready[i].data.fd, text, sizeof(text)) <= 0)
				die("read");
			count--;
		}
	}
}

static double
measure(int set, size_t count, int writer, size_t round)
{
	char request[LINE_SIZE];
	double start_ms = now_ms();

	snprintf(request, sizeof(request),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.set\",\"params\":"
		"{\"key\":\"watched\",\"value\":\"%zu\"}}\n",
		round);
	ask(writer, request);
	await_all(set, count);
	return now_ms() - start_ms;
}

static void
allow_connections(size_t count)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
		die("getrlimit");
	limit.rlim_cur = limit.rlim_max;
	if (setrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur < count + 16)
		die("setrlimit");
}

int
main(int argc, char **argv)
{
	size_t count = argc == 5 ? strtoul(argv[1], NULL, 10) : 0;
	size_t rounds = argc == 5 ? strtoul(argv[2], NULL, 10) : 0;
	static double took[ROUND_MAX];
	int set = epoll_create1(0);
	int writer;

	if (count == 0 || count > COUNT_MAX || rounds == 0 || rounds > ROUND_MAX) {
		fprintf(stderr, "usage: told COUNT ROUNDS SOCKET OTHER_SOCKET\n");
		return 2;
	}
	allow_connections(count);
	writer = connect_to(argv[4]);
	for (size_t i = 0; i < count; i++) {
		struct epoll_event event = {.events = EPOLLIN};

		event.data.fd = connect_to(argv[3]);
		ask(event.data.fd, "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":"
				   "\"kv.watch\",\"params\":{\"prefix\":\"watch\"}}\n");
		if (epoll_ctl(set, EPOLL_CTL_ADD, event.data.fd, &event) != 0)
			die("epoll_ctl");
	}
	for (size_t i = 0; i < rounds; i++)
		took[i] = measure(set, count, writer, i);
	sort_times(took, rounds);
	printf("%.2f %.2f\n", took[rounds / 2], took[rounds - 1]);
	return 0;
}

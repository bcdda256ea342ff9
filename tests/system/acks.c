/* SPDX-License-Identifier: MIT */

/*
 * Several clients that each write one key after the other until the daemon is
 * gone: prints each key whose write was answered, and nothing else.
 *
 * acks SOCKET CLIENTS PREFIX
 */

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "measure.h"

#define CLIENT_COUNT_MAX 64
#define LINE_SIZE 512

struct client {
	size_t number;
	size_t asked;
	size_t line_len;
	char line[LINE_SIZE];
};

static struct client clients[CLIENT_COUNT_MAX];
static struct pollfd fds[CLIENT_COUNT_MAX];

/* False when the daemon is gone. */
static int
ask(struct client *client, int fd, const char *prefix)
{
	char request[LINE_SIZE];
	size_t number = client->asked + 1;
	int len = snprintf(request, sizeof(request),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.set\",\"params\":"
		"{\"key\":\"%s%zu/%zu\",\"value\":\"%zu\"}}\n",
		prefix, client->number, number, number);

	client->asked = number;
	return send(fd, request, (size_t)len, MSG_NOSIGNAL) == len;
}

/* A line has come: an error ends the client. */
static int
take(struct client *client, int fd, const char *prefix)
{
	if (strstr(client->line, "\"result\"") == NULL) {
		fprintf(stderr, "%s\n", client->line);
		return 0;
	}
	printf("%s%zu/%zu\n", prefix, client->number, client->asked);
	return ask(client, fd, prefix);
}

static int
hear(struct client *client, int fd, const char *prefix)
{
	ssize_t len = read(fd, client->line + client->line_len,
		sizeof(client->line) - 1 - client->line_len);
	char *end;

	if (len <= 0)
		return 0;
	client->line_len += (size_t)len;
	client->line[client->line_len] = '\0';
	end = strchr(client->line, '\n');
	if (end == NULL)
		return client->line_len < sizeof(client->line) - 1;
	*end = '\0';
	client->line_len = 0;
	return take(client, fd, prefix);
}

int
main(int argc, char **argv)
{
	size_t count = argc == 4 ? strtoul(argv[2], NULL, 10) : 0;
	size_t left = count;

	if (count == 0 || count > CLIENT_COUNT_MAX) {
		fprintf(stderr, "usage: acks SOCKET CLIENTS PREFIX\n");
		return 2;
	}
	for (size_t i = 0; i < count; i++) {
		int fd = try_to_connect(argv[1]);

		clients[i].number = i;
		if (fd >= 0 && !ask(&clients[i], fd, argv[3]))
			fd = -1;
		fds[i] = (struct pollfd){.fd = fd, .events = POLLIN};
		left -= fd < 0;
	}
	while (left > 0) {
		if (poll(fds, count, -1) < 0)
			die("poll");
		for (size_t i = 0; i < count; i++) {
			if (fds[i].revents == 0 ||
				hear(&clients[i], fds[i].fd, argv[3]))
				continue;
			/* What is below zero poll() leaves out. */
			fds[i].fd = -1;
			left--;
		}
	}
	return 0;
}

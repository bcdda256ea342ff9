/* SPDX-License-Identifier: MIT */

/*
 * How many requests a second a server answers: a daemon, which speaks JSON-RPC, or
 * Redis, which speaks RESP. Each client sends a batch of requests with one write, and
 * the next batch once all are answered. Apart from the texts, both servers are treated
 * alike.
 *
 * rate json|resp set|quorum-set|get CLIENTS BATCH REQUESTS SOCKET [KEYS [FIRST]]
 *
 * Values have 64 bytes. There are 10,000 keys unless KEYS says otherwise, which follow
 * each other in the same mixed order again and again, so that as many requests to set
 * write all of them. FIRST is the position in that order at which to begin.
 */

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "measure.h"

#define KEY_COUNT 10000
#define KEY_COUNT_MAX 100000
#define VALUE "Sixty-four bytes, as a program may keep: an address and a state."
#define TEXT_SIZE 256
#define CLIENT_COUNT_MAX 1000
#define BATCH_MAX 100

/* A server that answers nothing for so long is taken for broken. */
#define PATIENCE_MS 10000

/* What is sent, with the name of a key in the middle, and a part of each answer. */
struct language {
	const char *name;
	const char *command;
	const char *before;
	const char *after;
	const char *answer;
};

#define JSON "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":"

static const struct language languages[] = {
	{"json", "set", JSON "\"kv.set\",\"params\":{\"key\":\"",
		"\",\"value\":\"" VALUE "\"}}\n", "\"version\""},
	{"json", "quorum-set", JSON "\"kv.set\",\"params\":{\"key\":\"",
		"\",\"value\":\"" VALUE "\",\"wait\":\"majority\"}}\n", "\"version\""},
	{"json", "get", JSON "\"kv.get\",\"params\":{\"key\":\"", "\"}}\n", VALUE},
	{"resp", "set", "*3\r\n$3\r\nSET\r\n$9\r\n", "\r\n$64\r\n" VALUE "\r\n", "+OK"},
	{"resp", "get", "*2\r\n$3\r\nGET\r\n$9\r\n", "\r\n", VALUE},
};

struct client {
	int fd;
	size_t left; /* bytes of answers that have not come yet */
};

struct load {
	/* One after the other, so that a batch is a part of this; at the end the first
	 * ones again. All have the same length, and so have the answers. */
	char requests[(KEY_COUNT_MAX + BATCH_MAX) * TEXT_SIZE];
	size_t request_len;
	size_t answer_len;
	size_t key_count;
	size_t first;
	size_t batch;
	size_t asked;
	size_t answered;
};

static void
write_requests(struct load *load, const struct language *language)
{
	char *end = load->requests;

	for (size_t i = 0; i < load->key_count + BATCH_MAX; i++) {
		load->request_len = (size_t)snprintf(end, TEXT_SIZE, "%skey/%05zu%s",
			language->before, i % load->key_count * 7919 % load->key_count,
			language->after);
		end += load->request_len;
	}
}

/* Asks for the first key, to find out how long an answer is. */
static void
try_once(struct load *load, const struct language *language, int fd)
{
	char answer[4 * TEXT_SIZE];
	ssize_t len;

	if (write(fd, load->requests, load->request_len) != (ssize_t)load->request_len)
		die("write");
	len = read(fd, answer, sizeof(answer) - 1);
	if (len <= 0)
		die("read");
	answer[len] = '\0';
	if (strstr(answer, language->answer) == NULL) {
		fprintf(stderr, "unexpected answer: %s\n", answer);
		exit(1);
	}
	load->answer_len = (size_t)len;
}

static void
ask(struct load *load, struct client *client)
{
	size_t len = load->batch * load->request_len;
	size_t first = (load->first + load->asked) % load->key_count;

	if (write(client->fd, load->requests + first * load->request_len, len) !=
		(ssize_t)len)
		die("write");
	client->left = load->batch * load->answer_len;
	load->asked += load->batch;
}

/* True once the batch is answered. */
static bool
receive(const struct load *load, struct client *client)
{
	char data[BATCH_MAX * 4 * TEXT_SIZE];
	ssize_t len = read(client->fd, data, sizeof(data));

	if (len <= 0)
		die("read");
	/* All answers end where they should, or one of them was another. */
	if ((size_t)len > client->left ||
		((client->left - (size_t)len) % load->answer_len == 0 &&
			data[len - 1] != '\n')) {
		fprintf(stderr, "unexpected answer: %.*s\n", (int)len, data);
		exit(1);
	}
	client->left -= (size_t)len;
	return client->left == 0;
}

static void
run(struct load *load, struct client *clients, size_t client_count, size_t count)
{
	struct epoll_event ready[CLIENT_COUNT_MAX];
	int set = epoll_create1(0);

	for (size_t i = 0; i < client_count; i++) {
		struct epoll_event event = {.events = EPOLLIN, .data.ptr = &clients[i]};

		if (epoll_ctl(set, EPOLL_CTL_ADD, clients[i].fd, &event) != 0)
			die("epoll_ctl");
		ask(load, &clients[i]);
	}
	while (load->answered < count) {
		int ready_count = epoll_wait(set, ready, CLIENT_COUNT_MAX, PATIENCE_MS);

		if (ready_count <= 0) {
			fprintf(stderr, "no answer for %d s\n", PATIENCE_MS / 1000);
			exit(1);
		}
		for (int i = 0; i < ready_count; i++) {
			struct client *client = ready[i].data.ptr;

			if (!receive(load, client))
				continue;
			load->answered += load->batch;
			if (load->asked < count)
				ask(load, client);
		}
	}
	close(set);
}

static const struct language *
find_language(const char *name, const char *command)
{
	for (size_t i = 0; i < sizeof(languages) / sizeof(languages[0]); i++)
		if (strcmp(languages[i].name, name) == 0 &&
			strcmp(languages[i].command, command) == 0)
			return &languages[i];
	return NULL;
}

int
main(int argc, char **argv)
{
	static struct load load;
	struct client clients[CLIENT_COUNT_MAX];
	const struct language *language =
		argc >= 7 ? find_language(argv[1], argv[2]) : NULL;
	size_t client_count = argc >= 7 ? strtoul(argv[3], NULL, 10) : 0;
	size_t count = argc >= 7 ? strtoul(argv[5], NULL, 10) : 0;
	double start_ms;

	load.batch = argc >= 7 ? strtoul(argv[4], NULL, 10) : 0;
	load.key_count = argc > 7 ? strtoul(argv[7], NULL, 10) : KEY_COUNT;
	load.first = argc > 8 ? strtoul(argv[8], NULL, 10) : 0;
	if (language == NULL || load.key_count == 0 || load.key_count > KEY_COUNT_MAX ||
		client_count == 0 || client_count > CLIENT_COUNT_MAX ||
		load.batch == 0 || load.batch > BATCH_MAX || count == 0) {
		fprintf(stderr,
			"usage: rate json|resp set|quorum-set|get CLIENTS BATCH "
			"REQUESTS SOCKET [KEYS [FIRST]]\n");
		return 2;
	}
	for (size_t i = 0; i < client_count; i++)
		clients[i].fd = connect_to(argv[6]);
	write_requests(&load, language);
	try_once(&load, language, clients[0].fd);
	start_ms = now_ms();
	run(&load, clients, client_count, count);
	printf("%.0f\n", (double)load.answered / (now_ms() - start_ms) * 1e3);
	return 0;
}

/* SPDX-License-Identifier: MIT */

/*
 * Writes many keys through the control sockets of one or more daemons at once, each a
 * share of its own: pipelined, up to WINDOW unanswered requests on a connection, read
 * and written in bulk so that the daemons are what is measured.
 *
 * Prints writes that were accepted, writes that were refused, and seconds until the
 * last answer.
 *
 * load PREFIX WRITES KEYS VALUE_SIZE WINDOW SOCKET...
 *
 * The key of write i is PREFIX and i modulo KEYS; with the number of the socket in
 * between when there are several.
 */

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "measure.h"

#define WRITER_COUNT_MAX 64
#define PREFIX_LEN_MAX 64
#define VALUE_SIZE_MAX 65536
#define OUTPUT_SIZE (4 * (VALUE_SIZE_MAX + 1024))
#define INPUT_SIZE 65536

/* A daemon that answers nothing for so long is taken for broken. */
#define PATIENCE_MS scaled(60000)

struct plan {
	const char *prefix;
	size_t write_count; /* of each writer */
	size_t key_count;
	size_t value_size;
	size_t window;
	size_t writer_count;
};

struct writer {
	int fd;
	size_t number;
	size_t asked;
	size_t answered;
	size_t refused;
	size_t output_first;
	size_t output_end;
	size_t line_len; /* of the answer that has come in part */
	char line[256];  /* its beginning */
	char output[OUTPUT_SIZE];
};

/* --- writing --- */

static void
append_request(struct writer *writer, const struct plan *plan)
{
	char *text = writer->output + writer->output_end;
	size_t size = sizeof(writer->output) - writer->output_end;
	size_t key = writer->asked % plan->key_count;
	size_t len;

	len = (size_t)snprintf(text, size,
		"{\"jsonrpc\":\"2.0\",\"id\":%zu,\"method\":\"kv.set\",\"params\":{"
		"\"key\":\"%s",
		writer->asked, plan->prefix);
	if (plan->writer_count > 1)
		len += (size_t)snprintf(text + len, size - len, "%zu/", writer->number);
	len += (size_t)snprintf(text + len, size - len, "%08zu\",\"value\":\"", key);
	memset(text + len, 'a' + (int)(writer->asked % 26), plan->value_size);
	len += plan->value_size;
	memcpy(text + len, "\"}}\n", 4);
	writer->output_end += len + 4;
	writer->asked++;
}

/* As many requests as the window and the buffer allow. */
static void
fill(struct writer *writer, const struct plan *plan)
{
	size_t request_size = plan->value_size + 256;

	if (writer->output_first < writer->output_end)
		return;
	writer->output_first = 0;
	writer->output_end = 0;
	while (writer->asked < plan->write_count &&
		writer->asked - writer->answered < plan->window &&
		sizeof(writer->output) - writer->output_end >= request_size)
		append_request(writer, plan);
}

static void
send_some(struct writer *writer)
{
	size_t len = writer->output_end - writer->output_first;
	ssize_t sent;

	if (len == 0)
		return;
	sent = write(writer->fd, writer->output + writer->output_first, len);
	if (sent >= 0)
		writer->output_first += (size_t)sent;
	else if (errno != EAGAIN && errno != EINTR)
		die("write");
}

/* --- reading --- */

static void
end_line(struct writer *writer)
{
	size_t len = writer->line_len < sizeof(writer->line) ? writer->line_len
							     : sizeof(writer->line) - 1;

	writer->line[len] = '\0';
	writer->answered++;
	if (strstr(writer->line, "\"error\"") != NULL) {
		if (writer->refused++ == 0)
			fprintf(stderr, "refused: %s\n", writer->line);
	}
	writer->line_len = 0;
}

static void
take(struct writer *writer, const char *data, size_t len)
{
	while (len > 0) {
		const char *end = memchr(data, '\n', len);
		size_t part = end == NULL ? len : (size_t)(end - data);

		if (writer->line_len < sizeof(writer->line)) {
			size_t left = sizeof(writer->line) - writer->line_len;

			memcpy(writer->line + writer->line_len, data,
				part < left ? part : left);
		}
		writer->line_len += part;
		if (end == NULL)
			return;
		end_line(writer);
		data += part + 1;
		len -= part + 1;
	}
}

static void
receive_some(struct writer *writer)
{
	static char data[INPUT_SIZE];
	ssize_t len = read(writer->fd, data, sizeof(data));

	if (len > 0)
		take(writer, data, (size_t)len);
	else if (len == 0 || (errno != EAGAIN && errno != EINTR))
		die("read");
}

/* --- all of them --- */

static bool
is_done(const struct writer *writer, const struct plan *plan)
{
	return writer->answered == plan->write_count;
}

/* One turn of all; false when all is answered. */
static bool
turn(struct writer *writers, const struct plan *plan)
{
	struct pollfd polls[WRITER_COUNT_MAX];
	bool some_left = false;

	for (size_t i = 0; i < plan->writer_count; i++) {
		struct writer *writer = &writers[i];
		bool left = !is_done(writer, plan);

		fill(writer, plan);
		polls[i] = (struct pollfd){.fd = left ? writer->fd : -1};
		polls[i].events = POLLIN;
		if (writer->output_first < writer->output_end)
			polls[i].events |= POLLOUT;
		some_left |= left;
	}
	if (!some_left)
		return false;
	if (poll(polls, plan->writer_count, PATIENCE_MS) == 0) {
		fprintf(stderr, "no answer for %d s\n", PATIENCE_MS / 1000);
		exit(1);
	}
	for (size_t i = 0; i < plan->writer_count; i++) {
		if ((polls[i].revents & POLLOUT) != 0)
			send_some(&writers[i]);
		if ((polls[i].revents & (POLLIN | POLLHUP)) != 0)
			receive_some(&writers[i]);
	}
	return true;
}

static bool
read_plan(int argc, char **argv, struct plan *ret_plan)
{
	if (argc < 7 || argc - 6 > WRITER_COUNT_MAX)
		return false;

	size_t writer_count = (size_t)(argc - 6);

	*ret_plan = (struct plan){
		.prefix = argv[1],
		.write_count = strtoul(argv[2], NULL, 10) / writer_count,
		.key_count = strtoul(argv[3], NULL, 10) / writer_count,
		.value_size = strtoul(argv[4], NULL, 10),
		.window = strtoul(argv[5], NULL, 10),
		.writer_count = writer_count,
	};
	return strlen(argv[1]) <= PREFIX_LEN_MAX && ret_plan->write_count > 0 &&
	       ret_plan->key_count > 0 && ret_plan->value_size <= VALUE_SIZE_MAX &&
	       ret_plan->window > 0;
}

int
main(int argc, char **argv)
{
	static struct writer writers[WRITER_COUNT_MAX];
	struct plan plan;
	size_t accepted = 0;
	size_t refused = 0;
	double start_ms;

	if (!read_plan(argc, argv, &plan)) {
		fprintf(stderr,
			"usage: load PREFIX WRITES KEYS VALUE_SIZE WINDOW SOCKET...\n");
		return 2;
	}
	for (size_t i = 0; i < plan.writer_count; i++) {
		writers[i].fd = connect_to(argv[6 + i]);
		if (fcntl(writers[i].fd, F_SETFL, O_NONBLOCK) != 0)
			die("fcntl");
		writers[i].number = i;
	}
	start_ms = now_ms();
	while (turn(writers, &plan))
		continue;
	for (size_t i = 0; i < plan.writer_count; i++) {
		accepted += writers[i].answered - writers[i].refused;
		refused += writers[i].refused;
	}
	printf("%zu %zu %.3f\n", accepted, refused, (now_ms() - start_ms) / 1e3);
	return 0;
}

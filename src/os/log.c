/* SPDX-License-Identifier: MIT */
#include "os/log.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/printable.h"
#include "base/timestamp.h"
#include "os/clock.h"
#include "os/thread.h"

/* What is longer is cut: a pipe takes no more in one piece. */
#define LINE_SIZE PIPE_BUF

/* Room for more than a thousand lines that wait. */
#define ROOM_SIZE (128 * 1024)

/* How long the end of the process waits for whoever reads. */
#define FLUSH_US SECOND_US

static struct {
	pthread_once_t once;
	int to; /* the pipe to the thread; standard error when there is no thread */
	int from;
	atomic_uint_fast64_t waiting; /* lines that the thread has not written */
	atomic_uint_fast64_t dropped;
	uint64_t dropped_told; /* in the log itself; only the thread uses it */
	int level_max;
	bool is_journal;
} logging = {
	.once = PTHREAD_ONCE_INIT,
	.to = STDERR_FILENO,
	.level_max = LOG_INFO,
};

void
log_set_level(int level)
{
	logging.level_max = level;
}

/* --- what a line looks like --- */

/* systemd names the stream it reads by device and inode (systemd.exec(5)). */
static bool
is_journal(void)
{
	const char *stream = getenv("JOURNAL_STREAM");
	struct stat status;
	char expected[48];

	if (stream == NULL || fstat(STDERR_FILENO, &status) != 0)
		return false;
	snprintf(expected, sizeof(expected), "%ju:%ju", (uintmax_t)status.st_dev,
		(uintmax_t)status.st_ino);
	return strcmp(stream, expected) == 0;
}

static const char *const level_names[] = {"emergency", "alert", "critical", "error",
	"warning", "notice", "info", "debug"};

static size_t
print_head(char line[LINE_SIZE], int level)
{
	char time[TIMESTAMP_TEXT_SIZE];

	if (logging.is_journal)
		return (size_t)snprintf(line, LINE_SIZE, "<%d>", level);
	return (size_t)snprintf(line, LINE_SIZE,
		"%s %s: ", timestamp_format(clock_wall_ms(), time), level_names[level]);
}

/* --- the thread --- */

/* Returns how much was written, which is less than all when the stream is broken.
 * Another process that shares the stream may have made it non-blocking. */
static size_t
write_text(const char *text, size_t len)
{
	struct pollfd stream = {.fd = STDERR_FILENO, .events = POLLOUT};
	size_t done = 0;

	while (done < len) {
		ssize_t count = write(STDERR_FILENO, text + done, len - done);

		if (count > 0)
			done += (size_t)count;
		else if (count < 0 && errno == EAGAIN)
			poll(&stream, 1, -1);
		else if (count == 0 || errno != EINTR)
			break;
	}
	return done;
}

/* Tells how many lines were dropped since that was told last. */
static void
write_notice(void)
{
	uint64_t dropped = logging.dropped;
	char line[LINE_SIZE];
	size_t len = print_head(line, LOG_WARNING);

	len += (size_t)snprintf(line + len, sizeof(line) - len,
		"cannot write the log; messages dropped: %" PRIu64 "\n",
		dropped - logging.dropped_told);
	if (write_text(line, len) == len)
		logging.dropped_told = dropped;
}

static uint64_t
count_lines(const char *text, size_t len)
{
	uint64_t count = 0;

	for (size_t i = 0; i < len; i++)
		count += text[i] == '\n';
	return count;
}

/* Each read takes all that is in the pipe, and so whole lines. */
static void *
run(void *context)
{
	static char text[ROOM_SIZE];

	for (;;) {
		ssize_t size = read(logging.from, text, sizeof(text));
		size_t len = size > 0 ? (size_t)size : 0;
		size_t done = write_text(text, len);

		logging.dropped += count_lines(text + done, len - done);
		if (done == len && logging.dropped != logging.dropped_told)
			write_notice();
		logging.waiting -= count_lines(text, len);
	}
	return context;
}

static void
start(void)
{
	pthread_t thread;
	int ends[2];

	logging.is_journal = is_journal();
	if (pipe2(ends, O_CLOEXEC) != 0)
		return;
	logging.from = ends[0];
	if (fcntl(ends[1], F_SETFL, O_NONBLOCK) == 0 &&
		thread_start(&thread, run, NULL) == 0) {
		pthread_detach(thread);
		(void)fcntl(ends[1], F_SETPIPE_SZ, ROOM_SIZE);
		logging.to = ends[1];
	} else {
		close(ends[0]);
		close(ends[1]);
	}
}

/* --- whoever logs --- */

/* When the system has refused the thread, the caller has to wait for the stream. */
static void
give(const char *line, size_t len)
{
	if (logging.to == STDERR_FILENO) {
		logging.dropped += write_text(line, len) != len;
		return;
	}
	logging.waiting++;
	if (write(logging.to, line, len) < 0) {
		logging.waiting--;
		logging.dropped++;
	}
}

__attribute__((format(printf, 3, 0))) static void
log_line(int level, bool is_mistake, const char *format, va_list arguments)
{
	char line[LINE_SIZE];
	char body[LINE_SIZE] = "";
	size_t len;

	pthread_once(&logging.once, start);
	len = is_mistake && !logging.is_journal
		      ? (size_t)snprintf(line, sizeof(line), "rumord: ")
		      : print_head(line, level);
	vsnprintf(body, sizeof(body), format, arguments);
	len += printable_copy(
		line + len, sizeof(line) - len - 1, bytes_of_string(body));
	line[len] = '\n';
	give(line, len + 1);
}

void
log_message(int level, const char *format, ...)
{
	va_list arguments;

	if (level > logging.level_max)
		return;
	va_start(arguments, format);
	log_line(level, false, format, arguments);
	va_end(arguments);
}

void
log_mistake(int level, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	log_line(level, true, format, arguments);
	va_end(arguments);
}

uint64_t
log_dropped_count(void)
{
	return logging.dropped;
}

void
log_flush(void)
{
	uint64_t until_us = clock_us(CLOCK_MONOTONIC) + FLUSH_US;

	while (logging.waiting != 0 && clock_us(CLOCK_MONOTONIC) < until_us)
		poll(NULL, 0, 1);
}

/* SPDX-License-Identifier: MIT */
#pragma once

/*
 * Shared by the programs of tests/compat/abi.test. Each prints what it observes, and
 * the test compares that with its output under the library of the last release. The
 * daemon is at $RUMOR_SOCKET.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* The test makes this the installed header of the version that it compiles with. */
#include "client/rumor.h"

#define TIMEOUT_MS 60000

/* Exits if a step that is not under test fails. */
static inline void
require(bool is_done, const char *step)
{
	if (!is_done) {
		perror(step);
		exit(EXIT_FAILURE);
	}
}

/* Prints the outcome of a call. The wording of the error text may change. */
static inline void
report(const char *step, const struct rumor *rumor, enum rumor_result result)
{
	printf("%s: %d, reason '%s', %s\n", step, (int)result,
		rumor_error_reason(rumor),
		rumor_error_text(rumor)[0] != '\0' ? "text" : "no text");
}

static inline struct rumor *
open_daemon(void)
{
	struct rumor *rumor = NULL;

	require(rumor_open(NULL, TIMEOUT_MS, &rumor) == RUMOR_OK, "rumor_open");
	return rumor;
}

static inline void
set_text(struct rumor *rumor, const char *key, const char *value)
{
	const struct rumor_write write = {
		.key = key, .value = value, .value_len = strlen(value)};

	report("set", rumor, rumor_set(rumor, &write, NULL));
}

static inline void
await_readable(int fd)
{
	require(poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, TIMEOUT_MS) == 1,
		"poll");
}

/* Processes events until a handler sets the flag. */
static inline void
await_handler(struct rumor *rumor, bool *is_called)
{
	*is_called = false;
	while (!*is_called) {
		await_readable(rumor_fd(rumor));
		/* Some calls have no daemon, and their handlers print that. */
		(void)rumor_process(rumor);
	}
}

/* Returns a non-blocking listener, through which a program plays the daemon. */
static inline int
listen_at(const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);

	snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	unlink(path);
	require(fd >= 0 &&
			bind(fd, (struct sockaddr *)&address, sizeof(address)) == 0 &&
			listen(fd, 4) == 0,
		path);
	return fd;
}

/* Connects to a socket of this program on which `lines` are ready to be read. Returns
 * the daemon's end. */
static inline int
open_scripted(const char *lines, struct rumor **ret_rumor)
{
	int listener = listen_at("scripted.sock");

	require(rumor_open("scripted.sock", 0, ret_rumor) == RUMOR_OK, "rumor_open");

	int fd = accept(listener, NULL, NULL);

	require(fd >= 0 && write(fd, lines, strlen(lines)) == (ssize_t)strlen(lines),
		"write");
	close(listener);
	return fd;
}

/* Calls a method with params in JSON, and discards the result. */
static inline enum rumor_result
call(struct rumor *rumor, const char *method, const char *params_text)
{
	json_t *params = json_loads(params_text, 0, NULL);
	json_t *answer = NULL;

	require(params != NULL, params_text);

	enum rumor_result result = rumor_call(rumor, method, params, &answer);

	json_decref(params);
	json_decref(answer);
	return result;
}

static inline void
print_notification(void *context, const char *method, const json_t *params)
{
	const char *key = json_string_value(json_object_get(params, "key"));

	printf("%s: %s %s\n", (const char *)context, method, key != NULL ? key : "-");
}

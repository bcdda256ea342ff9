/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "base/err.h"
#include "control/api/settings.h"

/* The longest name of a process, with its NUL. */
#define CALLER_PROGRAM_SIZE 16

/*
 * The program at the other end of a connection, as the kernel knew it when it
 * connected, and the rules that are about it.
 */
struct caller {
	uid_t uid;
	pid_t pid;
	char program[CALLER_PROGRAM_SIZE]; /* "" when it is not known */
	bool may_all;                      /* root, and the user of the daemon */
	size_t rule_count;
	const struct control_rule *
		*rules; /* of the settings, which outlive the caller */
};

/* `fd` is the connection. ERR_IO when the program has gone. */
enum err caller_init(
	struct caller *caller, int fd, const struct control_settings *settings);

void caller_fini(struct caller *caller);

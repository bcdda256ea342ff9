/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "cli/run/loop.h"
#include "client/rumor.h"

/*
 * A text in the user's editor. The file has a private directory, which also takes the
 * editor's swap and backup files, and a copy of the first text with EDITOR_COPY_SUFFIX.
 * From editor_init() on, signals do not end the command, so it can say where the text
 * is. The functions report their failures.
 */
struct editor {
	char *directory;
	char *path; /* of the file; NULL until it is complete */
	struct loop loop;
};

#define EDITOR_COPY_SUFFIX ".before"

/* The invocation is connected. */
void editor_init(struct editor *editor, const struct invocation *invocation);

/* Removes the directory, unless it `keeps_text`. */
void editor_fini(struct editor *editor, bool keeps_text);

/* Creates the file, named after the last part of `key` if that is a plain name, and
 * waits for the editor. Returns RUMOR_INVALID if that fails, and 128 + n if the signal
 * n asks the command to exit. Ctrl-C is left to the editor. */
enum rumor_result editor_run(struct editor *editor, const char *key, struct bytes text);

/* Returns 128 + n if the signal n has come outside editor_run(). */
enum rumor_result editor_check_signals(struct editor *editor);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

struct event_base;
struct file_writer;

/*
 * The invitation that a host without peers keeps trying, saved in the state directory
 * so that the attempt survives a reload or restart. The file holds the word "merge" or
 * "import", a newline and the invitation.
 */
struct accept_pending {
	char *path;
	struct file_writer *writer;
	char *text; /* what the file should hold, in locked memory; NULL for no file */
	bool is_dirty; /* changed while the writer was busy */
};

/* Reads the file, if there is one. */
void pending_open(
	struct accept_pending *pending, struct event_base *base, const char *directory);

/* Waits for the disk. Does nothing if it was never opened. */
void pending_close(struct accept_pending *pending);

/* Returns the invitation, or NULL. */
const char *pending_invitation(const struct accept_pending *pending, bool *ret_merges);

/* Replaces the invitation, or removes it if it is NULL. A failure to save it is logged.
 */
void pending_set(struct accept_pending *pending, const char *invitation, bool merges);

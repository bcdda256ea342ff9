/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/*
 * The invitation that a host without peers keeps trying, saved in the state directory
 * so that the attempt survives a reload or restart. The file holds the word "merge" or
 * "import", a newline and the invitation.
 *
 * The functions wait for the disk, which delays no peer.
 */

/* Returns the invitation, to be freed with sodium_free(), or NULL. */
char *pending_read(const char *directory, bool *ret_merges);

/* A failure is logged. */
void pending_write(const char *directory, const char *invitation, bool merges);

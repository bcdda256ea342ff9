/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/address.h"
#include "base/err.h"
#include "control/api/keys.h"

struct conf;
struct keyring;

/*
 * What another host needs to join a cluster, in one line:
 *
 *	rumor-invitation-1 CLUSTER KEY[,KEY...] ADDRESS[,ADDRESS...]
 *
 * A KEY is a line of a key file with ":" in place of spaces. Whoever reads the
 * invitation has the keys.
 */

#define INVITED_SEED_COUNT_MAX 8

/* Writes the line, without a newline. */
void invitation_write(const char *cluster, const struct keyring *keyring,
	const struct address *seeds, size_t seed_count, char text[INVITATION_SIZE]);

/* Reads the line, as format/invitation_text.h finds it in the text. Sets cluster.name
 * and cluster.join of `conf`, and returns the keys. Returns ERR_INVALID, and why, if it
 * is no invitation. */
enum err invitation_read(const char *text, struct conf *conf,
	struct keyring **ret_keyring, const char **ret_why);

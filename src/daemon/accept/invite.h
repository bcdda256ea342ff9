/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/api/keys.h"

struct keys;

/* Writes an invitation to the cluster of this host. Returns ERR_INVALID if traffic is
 * not encrypted, and ERR_IO if the key is not on disk yet, each with a reason. */
enum err invite_write(const struct keys *keys, char text[INVITATION_SIZE],
	char reason[KEY_REASON_SIZE]);

/* Returns ERR_INVALID, with a reason, if this host has no cluster key. */
enum err invite_check_encrypted(const struct keys *keys, char reason[KEY_REASON_SIZE]);

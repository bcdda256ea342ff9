/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/release/sshsig.h"
#include "client/rumor.h"

/*
 * The allowed_signers file of ssh-keygen(1), which is read anew for each call. A
 * signature is good if any one line accepts it, so no line can hide another.
 */

/* Reports a file that cannot be read, and warns of lines that have no effect. */
enum rumor_result allowed_signers_check(const char *path);

/* Returns NULL if a line accepts the signature, or else the reason; free() it. Also
 * tells whether any line has its key or certificate authority. */
char *allowed_signers_verify(
	const char *path, const struct sshsig *sshsig, bool *ret_is_listed);

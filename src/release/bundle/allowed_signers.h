/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "client/rumor.h"
#include "release/bundle/sshsig.h"

/*
 * The allowed_signers file of ssh-keygen(1), which is read anew for each call. A
 * signature is good if any one line accepts it, and no @revoked line has its key or
 * certificate authority. A @revoked line without a valid key rejects all signatures.
 */

/* Reports a file that cannot be read, and warns of lines that have no effect. */
enum rumor_result allowed_signers_check(const char *path);

/* Returns NULL if a line accepts the signature, or else the reason; free() it. Also
 * tells whether any line applies to it. */
char *allowed_signers_verify(
	const char *path, const struct sshsig *sshsig, bool *ret_is_listed);

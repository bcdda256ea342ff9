/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>
#include <time.h>

#include "release/bundle/tool.h"

/* One SSH signature, and what can be said about it without a list of trusted keys. */

#define SIGNATURE_NAMESPACE "rumor-release"

struct sshsig {
	const char *text;      /* what it signs */
	time_t time;           /* at which its key must be valid; 0 for now */
	struct tool_file file; /* for ssh-keygen -s */
	uint8_t *blob;         /* decoded; see PROTOCOL.sshsig in OpenSSH */
	size_t blob_len;       /* 0 if it is malformed */
};

/* Borrows `text`. Call sshsig_fini(). */
void sshsig_init(struct sshsig *sshsig, const char *armored, const char *text);
void sshsig_fini(struct sshsig *sshsig);

/* Returns the fingerprint of the key, which all its certificates share; free() it.
 * Returns NULL if the signature does not match the text. */
char *sshsig_fingerprint(const struct sshsig *sshsig);

/* Returns NULL unless it has a certificate that has expired or is not valid yet.
 * Otherwise returns the reason; free() it. */
char *sshsig_check_dates(const struct sshsig *sshsig);

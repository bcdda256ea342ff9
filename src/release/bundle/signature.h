/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/run/child.h"
#include "client/rumor.h"
#include "release/bundle/tool.h"
#include "release/format/control_value.h"

/* SSH signatures of control values, made and verified by `ssh-keygen -Y`. */

/* The key that signs, and the keys that are trusted. All zero has neither. */
struct signer {
	const char *key; /* the path of a private key, or of a public one in an agent */
	const char *allowed; /* the path of an allowed_signers file */
	char *fingerprint;   /* of `key` */
	bool is_copied;      /* so ssh-keygen reads `copy` in place of `key` */
	struct tool_file copy;
	struct child
		agent; /* holds a key with a passphrase, which is asked only once */
};

/* Either path may be NULL. Makes a trial signature, so that a key that cannot sign, has
 * expired, or is listed but not accepted is found before anything is written. Reports a
 * failure. In any case call signer_fini(). */
enum rumor_result signer_init(
	struct signer *signer, const char *key, const char *allowed);
void signer_fini(struct signer *signer);

/* Whether there are trusted keys, and so signatures are required. */
bool signer_verifies(const struct signer *signer);

/* Adds a signature to the document, if there is a key. Reports a failure, also if the
 * key has expired meanwhile. */
enum rumor_result signer_sign(const struct signer *signer, struct control_value *value);

/* Returns NULL if the value has a signature by `key` or an allowed signer that is good
 * now, or if none is required. Otherwise returns the reason; free() it. */
char *signer_verify(const struct signer *signer, const struct control_value *value);

/* Whether the signature was good at the time of the value's serial. The signer chose
 * that time, so an expired key can forge this; rely on it only with --force. */
bool signer_was_valid(const struct signer *signer, const struct control_value *value);

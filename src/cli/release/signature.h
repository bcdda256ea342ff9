/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/run/child.h"
#include "client/rumor.h"
#include "format/control_value.h"

/* SSH signatures of control values, made and verified by `ssh-keygen -Y`. */

#define SIGNATURE_NAMESPACE "rumor-release"

/* The key that signs, and the keys that are trusted. All zero has neither. */
struct signer {
	const char *key; /* the path of a private key, or of a public one in an agent */
	const char *allowed; /* the path of an allowed_signers file */
	char *own_line;      /* the public half of `key`, in the format of that file */
	struct child
		agent; /* holds a key with a passphrase, which is asked only once */
};

/* Either path may be NULL. Makes a trial signature, so that a key that cannot sign is
 * found before anything is written. Reports a failure. In any case call signer_fini().
 */
enum rumor_result signer_init(
	struct signer *signer, const char *key, const char *allowed);
void signer_fini(struct signer *signer);

/* Whether there are trusted keys, and so signatures are required. */
bool signer_verifies(const struct signer *signer);

/* Adds a signature to the document, if there is a key. Reports a failure. */
enum rumor_result signer_sign(const struct signer *signer, struct control_value *value);

/* Returns NULL if the value has a good signature by `key` or an allowed signer, or if
 * none is required. Otherwise returns the reason; free() it. */
char *signer_verify(const struct signer *signer, const struct control_value *value);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "format/key_change.h"
#include "seal/keyring.h"

/* A change of the keyring that an administrator asks for; rumor-keys(1) describes
 * them. */
struct key_request {
	enum key_change change;
	uint8_t random[KEY_SECRET_SIZE]; /* to rotate; the caller wipes it */
	const struct keyring *added;     /* to add; not empty */
	const char *text; /* for the others: the number or the name of a key */
};

#define KEY_REQUEST_REASON_SIZE 512

/* On an error the keyring is to be discarded, and `reason` says what to do. */
enum err key_request_apply(const struct key_request *request, struct keyring *keyring,
	char reason[KEY_REQUEST_REASON_SIZE]);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/address.h"
#include "base/endpoint.h"
#include "base/err.h"
#include "gossip/settings.h"

struct event_base;
struct keyring;

/*
 * One TCP connection that authenticates to a daemon with any keyring and reads its
 * member list. It asks for a full sync as a node without records would, and the members
 * come first in that. No record is sent and none is stored, so neither side changes.
 */
struct contact;

struct contact_member {
	uint8_t id[NODE_ID_SIZE];
	char name[NODE_NAME_LEN_MAX + 1];
	bool is_live;
};

/* What the other daemon has reported. */
struct contact_view {
	struct address address;
	uint64_t key;        /* the name of the key that it has accepted */
	uint32_t key_number; /* its number for that key */
	uint64_t start;      /* its instance id */
	bool is_synced;
	bool has_keys; /* other than facts */
	bool has_tombstones;
	struct contact_member *members; /* itself included */
	size_t member_count;
};

struct contact_request {
	const struct endpoint *bind;
	struct address address;
	const struct keyring *keyring; /* borrowed until contact_free() */
	const char *cluster;           /* NULL to stop after the authentication */

	/* Called once, from the event loop, and may free the contact. Errors are
	 * ERR_FOREIGN if the keys were rejected, ERR_VERSION if the other side does not
	 * encrypt, ERR_DENIED if its release is too old, ERR_MALFORMED, ERR_UNREACHABLE
	 * and ERR_TIMEOUT. */
	void (*done)(void *context, struct contact *contact, enum err err);
	void *context;
};

struct contact *contact_new(
	struct event_base *base, const struct contact_request *request);
void contact_free(struct contact *contact);

/* Complete after a success; otherwise only `address` is set. */
const struct contact_view *contact_view(const struct contact *contact);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/now.h"
#include "base/shares.h"
#include "base/table.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"

struct settle_request;
struct store;

/*
 * The ballots that this node has promised as an acceptor (acceptor.h), for each key.
 *
 * Promises are kept in memory for a few seconds. One number stands for all that are
 * forgotten, and a ceiling on disk for those of earlier runs.
 *
 * Safety does not need more. So that rival writers do not spoil each other's attempts,
 * a promise also reserves the key until it is released or expires. A member may reserve
 * as many keys as are still free for the others, so that none can have them all.
 */
#define PROMISE_COUNT_MAX 16384

/* How long a key stays reserved without a word from the writer. */
#define PROMISE_LIFE_MS (2 * SECOND_MS)

/* One attempt of a member to write a key. */
struct attempt {
	uint64_t asker;   /* its short id */
	uint64_t name;    /* the same in all requests of the attempt */
	uint64_t request; /* the random id of the request */
};

/* What is promised of one key. */
struct promise {
	struct timer timer; /* in `ends` while it reserves the key, then in `spent` */
	uint64_t key;       /* from lease_key_of() */
	uint64_t floor;     /* the highest ballot */
	bool is_reserved;
	struct attempt attempt; /* for which it is */
	uint64_t reserved_us;   /* since when */
	uint64_t stamp;         /* of the write; 0 until this node had it */
	bool has_rival; /* another attempt has asked since the reservation began */
};

struct promises {
	struct voters *voters;
	struct leases *leases;
	struct table by_key;
	struct heap ends;       /* the promises that reserve their keys */
	struct heap spent;      /* and the others, until they are forgotten */
	struct shares by_asker; /* how many keys each member has reserved */
	uint64_t forgotten;     /* the highest ballot of those that were */
	uint64_t inherited;     /* the highest of earlier runs and earlier voters */
	uint64_t highest;       /* of all */
};

void promises_init(
	struct promises *promises, struct voters *voters, struct leases *leases);
void promises_fini(struct promises *promises);

/* What a node has under a key: the highest stamp that it knows, also of a delete, and
 * the hash of the record that is shown; 0 when none is. */
struct version promises_look(const struct store *store, struct bytes key);

/* Whether the request is a handover that names no lock, and so includes tombstones. */
bool promises_is_replication(const struct settle_request *request);

/* Returns the hash of the state that a comparison or a handover is about. */
uint64_t promises_fingerprint(
	const struct store *store, const struct settle_request *request);

/* Whether a node that has `other` under a key lacks `version`. */
bool version_is_newer(struct version version, struct version other);

/* Treats every key as promised to this ballot. */
void promises_inherit(struct promises *promises, uint64_t ballot);

/* Returns NULL if the key has no promise of its own. The result is valid until the next
 * call. */
struct promise *promises_find(struct promises *promises, uint64_t key);

/* Returns the highest ballot that may have been promised. `promise` may be NULL. */
uint64_t promises_floor(const struct promises *promises, const struct promise *promise);

/* Promises a ballot. That counts once the row of the voters is flushed. */
void promises_raise(
	struct promises *promises, struct promise *promise, uint64_t ballot);

/* Reserves a key that is free, or extends the reservation of this attempt. Returns NULL
 * if there is no room. */
struct promise *promises_reserve(struct promises *promises, uint64_t key,
	const struct attempt *attempt, uint64_t life_ms);

/* These accept a `promise` that is NULL. */
void promises_unreserve(struct promises *promises, struct promise *promise);
bool promise_is_reserved_for(
	const struct promise *promise, const struct attempt *attempt);

void promises_check(const struct promises *promises);

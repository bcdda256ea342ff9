/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/shares.h"
#include "base/tree.h"
#include "format/kept.h"
#include "gossip/settle/post.h"
#include "wire/voters.h"

/*
 * The leases that this node has granted, or that its own locks have. Each is a row on
 * disk from its grant to its end. Renewals are not stored: after a restart every stored
 * lease has its full length again, or LOCK_LIFE_MS if that is unknown.
 *
 * A lease belongs to one start of its holder. A later start may have forgotten its last
 * timestamp and use the same ballot again, and must not release the lease then.
 *
 * A key usually has one lease. It has several while a lock is resumed, and after a
 * voter change has copied those of rival requests.
 *
 * A holder may have as many leases as are still free for the others, so that none can
 * take them all.
 */
#define LEASE_COUNT_MAX 16384

#define LEASE_ROW_PREFIX "quorum/lease/"
#define LEASE_ROW_KEY_LEN (sizeof(LEASE_ROW_PREFIX) - 1 + 16)

struct lease {
	struct tree_node node;
	struct timer timer; /* when it expires */
	struct lease_id id;
	uint64_t token;
	uint64_t length_ms; /* 0 until a request of its only holder has stated it */
	uint64_t holder;    /* its start; 0 if several requests had this ballot */
	uint64_t member;    /* its short id, for error messages; 0 if unknown */
	uint64_t change;    /* the number of the change that stores it */
	bool is_contended;  /* its request may yet fail to get a quorum */
	bool is_ending;     /* its holder is about to release it */
	uint8_t row_key[LEASE_ROW_KEY_LEN];
};

struct leases {
	struct post *post;
	struct tree by_id;
	struct heap ends;
	struct shares by_holder;
	uint8_t row_value[LEASE_LEN_MAX + 2]; /* with the length */
};

/* Returns what stands for a key in a lease_id. Nobody can find another key for it. */
uint64_t lease_key_of(struct bytes key);

void leases_init(struct leases *leases, struct post *post);
void leases_fini(struct leases *leases);

/* Returns NULL if there is no such lease. */
struct lease *leases_find(const struct leases *leases, struct lease_id id);

/* Return the leases of one key by their stamps, and then NULL. */
struct lease *leases_first(const struct leases *leases, uint64_t key);
struct lease *leases_next(const struct lease *lease);

/* Returns how long a renewal of the lease lasts at most. */
uint64_t lease_length_ms(const struct lease *lease);

/* Adds a lease, or extends it. Returns NULL if there is no room. */
struct lease *leases_put(struct leases *leases, const struct lease_view *view);

void leases_remove(struct leases *leases, struct lease *lease);

/* Removes the leases that have expired. */
void leases_expire(struct leases *leases);

/* Stands in for leases that this node cannot know: for LOCK_LIFE_MS no key is free.
 * The second function returns how much of that time is left, and the third ends it. */
void leases_assume_unknown(struct leases *leases);
uint64_t leases_unknown_ms(const struct leases *leases);
void leases_end_unknown(struct leases *leases);

/* Whether there is a lease besides that one. */
bool leases_has_lock(const struct leases *leases);

/* Returns the leases after `cursor`, which is zero at first; and adds those of another
 * node. */
void leases_read(const struct leases *leases, struct lease_id cursor,
	struct lease_page *ret_page);
void leases_write(struct leases *leases, const struct lease_page *page);

/* --- rows; see node_restore(), node_next_row() and node_tell_all() --- */

enum err leases_restore(struct leases *leases, const struct row *row);
void leases_fill_row(struct leases *leases, struct row *row);
void leases_note_rows(struct leases *leases);

void leases_check(const struct leases *leases);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/table.h"
#include "base/tree.h"
#include "gossip/state/digest.h"
#include "gossip/state/dirty.h"
#include "gossip/state/owners.h"
#include "gossip/state/sketch.h"
#include "gossip/state/tombstones.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/record.h"

/*
 * The records that a node holds, ordered by key. For each key the record with the
 * highest stamp counts; of equal stamps a value before a delete, and then the higher
 * hash. A key that was deleted, or whose record has ended by itself, is remembered as a
 * tombstone for as long as an older record may still be somewhere.
 *
 * The fingerprint is the sum of the hashes of all records that are compared: two nodes
 * with the same fingerprint hold the same records. Not compared are records that are
 * about to end, since nodes that end them at different moments would hand them back and
 * forth, and records whose owner is not alive. So the end of a record never looks like
 * a difference.
 *
 * The owner of a fact is its node, that of an ephemeral key the start that wrote it.
 * The member records here decide about both: the facts of a node that is alive are
 * shown, those of a dead one are hidden, and they end when its member record does. A
 * record whose owner is unknown is not taken.
 */

struct record {
	union {
		struct tree_node node;             /* while it is held */
		TAILQ_ENTRY(record) deleted_entry; /* of a delete */
	};
	uint64_t hash; /* names it; see record_hash() */
	uint64_t stamp;
	uint64_t writer;
	struct terms *terms; /* NULL when it has neither end nor owner */
	uint32_t value_len;
	uint16_t key_len;
	enum record_kind kind;
	bool deleted : 1;
	bool compared : 1;
	bool noted : 1;  /* its key is in `dirty` */
	uint8_t bytes[]; /* key, then value */
};

struct bytes record_key(const struct record *record);
struct bytes record_value(const struct record *record);

/* Member records are ordered apart from keys. */
enum store_space {
	SPACE_KEYS,
	SPACE_MEMBERS,
	SPACE_COUNT,
};

/* The name of a key in tombstones. That of a member begins with a byte that no key has,
 * so it is never taken for a key. */
struct digest store_digest(enum store_space space, struct bytes key);

/* Records that have gone lately or came too late to count are remembered by their
 * hashes, in two periods, so that they are not asked for when somebody announces them.
 * Each period has so many places. */
#define PASSED_COUNT 2048

/* Collects the keys whose records or tombstones are replaced, or whose records end in
 * a tombstone; see store_tap(). */
struct store_tap {
	LIST_ENTRY(store_tap) entry;
	struct dirty keys;
	bool wants_new_keys; /* also those that had neither */
};

/* A write that is about to take effect, see `observer`. */
struct replacement {
	const struct record *old; /* NULL if the key has none */
	const struct record_view *view;
	uint64_t hash;
};

struct store {
	uint64_t now_ms; /* monotonic, set by store_tick() */
	struct tree spaces[SPACE_COUNT];
	struct table by_hash;
	/* A cache of the records that store_find() has found in this period of
	 * `passed`, by a hash of the key. A search of a large tree misses the CPU's
	 * caches at most levels, and a hash index of all keys would need a sixth more
	 * memory. */
	struct table *found;
	struct record *previous; /* the last result of store_find_in_order() */
	struct heap ends;        /* of `terms`, in monotonic ms */
	struct tombstones tombstones;
	TAILQ_HEAD(, record) deletes; /* the latest, with their keys */
	size_t delete_count;
	struct owners owners;
	uint64_t passed[2][PASSED_COUNT]; /* the present period first */
	uint64_t passed_at_ms;            /* when the present period ends */
	uint64_t seed;
	uint64_t fingerprint;
	uint64_t key_sum;     /* of the hashes of all keys' records, compared or not */
	struct sketch sketch; /* of the records that are compared */
	struct sketch uncompared; /* of the records of the other keys */
	size_t live_count[SPACE_COUNT];
	uint64_t freed_count;        /* records that have gone since the start */
	uint64_t freed_member_count; /* those of members among them */
	size_t size;                 /* bytes of all keys and values */
	size_t key_size;             /* of the keys alone */
	size_t ephemeral_size;       /* of the ephemeral keys and their values */
	uint64_t size_max;
	uint64_t tombstone_life_ms;
	uint64_t sweep_at_ms;
	struct dirty *dirty; /* told of what changes, for the disk; NULL for nobody */
	struct dirty
		*shown; /* told of keys that programs may see otherwise; as above */
	LIST_HEAD(, store_tap) taps;
	/* Sees each write that is applied, and must not change the store; or NULL. */
	void (*observer)(void *context, const struct replacement *replacement);
	void *observer_context;
};

/* `seed` keys the hashes and must be the same on all nodes of a cluster. `size_max` is
 * the limit for all keys and values, in bytes; tombstones may take a tenth of it.
 * `tombstone_life_ms` is for the tombstones that expire. */
void store_init(struct store *store, uint64_t seed, uint64_t size_max,
	uint64_t tombstone_life_ms);
void store_fini(struct store *store);

/* From now on all changes are noted in `dirty`. */
void store_set_dirty(struct store *store, struct dirty *dirty);

/* Starts and stops collecting. The caller initializes and frees `tap->keys`. */
void store_tap(struct store *store, struct store_tap *tap);
void store_untap(struct store_tap *tap);

/* Whether the first of two records of one key counts more. */
bool store_prefers(const struct record_view *view, uint64_t hash,
	const struct record_view *other, uint64_t other_hash);

enum store_result {
	STORE_APPLIED,  /* it counts now */
	STORE_KNOWN,    /* it was applied before */
	STORE_OBSOLETE, /* another one counts more */
	STORE_REFUSED,  /* its owner is unknown, or, for an ephemeral key, not alive */
};

uint64_t store_hash(const struct store *store, const struct record_view *view);

/* Whether what the record says follows the rules, whoever sent it: reads it when it is
 * about a member, and checks the key of others. */
bool record_is_sound(const struct record_view *view, struct member_info *ret_info);

/* Leaves a tombstone for the key until that time, in monotonic ms, so that records with
 * a lower stamp do not count. Does nothing when the time has passed. */
void store_bury(struct store *store, enum record_kind kind, struct bytes key,
	uint64_t stamp, uint64_t until_ms);

/* Takes the record when it counts more than what is under its key. `hash` is its
 * store_hash(). */
enum store_result store_apply(
	struct store *store, const struct record_view *view, uint64_t hash);

/* Finds what counts instead of a record that came too late, to tell whoever sent it:
 * the record held under its key, or a delete made from the tombstone, which borrows the
 * key of the loser. False when there is neither. */
bool store_find_winner(const struct store *store, const struct record_view *loser,
	struct record_view *ret_winner);

/* Finds a tombstone that came after the held record and wins against it, and makes a
 * delete of it, which borrows the record's key. False when there is none. */
bool store_find_late_delete(const struct store *store, const struct record *record,
	struct record_view *ret_delete);

/* Whether a program may write the record: the state stays within its limit, or does
 * not grow. An ephemeral key is also allowed while all of them stay within a sixteenth
 * of the limit, so that a full state stops neither locks nor service instances. */
bool store_has_room(const struct store *store, const struct record_view *view);

/* Whether there is room for a record of another node. Members may write up to four
 * times the limit for programs here, since each may have its own, and partitions that
 * were full come together. Beyond it one that was taken over would take all memory.
 * Ephemeral keys have their reserve here too. */
bool store_can_take(const struct store *store, const struct record_view *view);

/* The stamp of what is under the key of a record, another one or a tombstone, which the
 * record has to exceed; 0 when there is neither. */
uint64_t store_stamp(const struct store *store, const struct record_view *view);

/* Equal on two nodes only if they have the same keys and tombstones. */
uint64_t store_checksum(const struct store *store);

/* The record as it travels, borrowing from it. */
struct record_view record_view(const struct store *store, const struct record *record);

/* Whether programs are shown the record: it has not ended, and its owner is alive. */
bool record_is_shown(const struct store *store, const struct record *record);

/* The record under a key; NULL when there is none. It may have ended since the last
 * store_tick(). */
struct record *store_find(
	const struct store *store, enum store_space space, struct bytes key);

/* The same, but without a search if the key follows that of the previous call. A full
 * sync delivers its keys in that order. */
struct record *store_find_in_order(
	struct store *store, enum store_space space, struct bytes key);

/* The record with that hash, or one of the latest deletes; NULL when there is none. */
struct record *store_find_hash(const struct store *store, uint64_t hash);

/* Whether the record with that hash is held or was lately, so that it need not be asked
 * for. */
bool store_knows(const struct store *store, uint64_t hash);

/* Makes sure that the sketch of the store has so many symbols in each range, and so
 * many ranges. When it has to grow all records are visited. */
void store_prepare_sketch(struct store *store, size_t length, size_t range_count);

/* Reads all SKETCH_LENGTH symbols of a range: of the compared records, or of the whole
 * state, which adds the other keys and the tombstones. */
void store_read_sketch(
	struct store *store, size_t range, bool is_whole, struct symbol *ret_symbols);

/* The first record with a key above `after`; NULL at the end. An empty `after` starts
 * at the front. */
struct record *store_next(
	const struct store *store, enum store_space space, struct bytes after);

/* The first record with a key not below `from`. */
struct record *store_next_from(
	const struct store *store, enum store_space space, struct bytes from);

/* The next record in the order of keys, NULL at the end. */
struct record *store_following(const struct record *record);

/* Whether there is a key that is neither a fact nor ephemeral. */
bool store_has_shared_keys(const struct store *store);

/*
 * A walk through a space in the order of keys, which may go on over many turns while
 * records come and go: a record that is there all the time is visited once. After the
 * members it goes on with the keys. A step costs a search only when a record has gone
 * since the last one.
 */
struct store_scan {
	const struct store *store;
	enum store_space space;
	const struct record *at; /* visited last, as long as nothing has gone */
	uint64_t freed_count;
	size_t after_len; /* of the key visited last, 0 at the front */
	uint8_t after[WIRE_KEY_LEN_MAX];
};

/* Starts with the first key above `after`; an empty one starts at the front. */
void store_scan_init(struct store_scan *scan, const struct store *store,
	enum store_space space, struct bytes after);

/* The next record; NULL at the end, until one is added behind the last. */
struct record *store_scan_next(struct store_scan *scan);

/* Begins a turn at that monotonic time, and ends records that are due, a limited number
 * of them. */
void store_tick(struct store *store, uint64_t now_ms);

/* When store_tick() has something to do, in monotonic ms; DEADLINE_NONE for never. */
uint64_t store_deadline_ms(const struct store *store);

void store_check(const struct store *store);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/bytes.h"

/*
 * The entries of the history, and their encoding. gossip/changelog.h produces them, and
 * storage/history.h stores them. Like the journal, the encoding is the same for every
 * word size, in the byte order of the host. Times are milliseconds since 1970.
 */

enum history_kind {
	HISTORY_REVISION = 'r',
	HISTORY_GAP = 'g',
	HISTORY_CHECKPOINT = 'c',
	HISTORY_SESSION = 's', /* see storage/history_file.h */
};

/* In a queue, each entry is this head followed by its encoding. */
struct history_head {
	uint32_t kind;
	uint32_t len;
};

/* Removes the first entry of a queue. Returns false at the end. */
bool history_next(
	struct bytes *queue, enum history_kind *ret_kind, struct bytes *ret_data);

/* Returns the key up to and including its first slash, or nothing if it has none. */
struct bytes history_top_prefix(struct bytes key);

/* Top-level prefixes are hashed into buckets, so that fixed memory is enough to say
 * which of them have lost revisions. */
#define HISTORY_BUCKET_COUNT 256

uint8_t history_bucket(struct bytes key);

/* --- revisions --- */

enum revision_op {
	REVISION_CREATE,
	REVISION_CHANGE,
	REVISION_DELETE,
	REVISION_TRANSIENT, /* a key with a TTL, or an ephemeral key, took its place */
	REVISION_OP_COUNT,
};

#define REVISION_NO_USER UINT32_MAX
#define REVISION_KEY_LEN_MAX 512
#define REVISION_ORIGIN_LEN_MAX 64

struct revision_version {
	uint64_t stamp;
	uint64_t hash;
	struct bytes origin; /* the name of the writing node; empty if unknown */
};

/* One change of a permanent key. It holds the value that was replaced, since the new
 * one is in the state, or in the next revision. */
struct revision {
	struct bytes key;
	enum revision_op op;
	uint64_t time_ms; /* when it was written */
	uint64_t seen_ms; /* when it arrived */
	/* Earlier writes of the key since this time may never have arrived; or 0. */
	uint64_t behind_ms;
	uint32_t user; /* who wrote it on this host */
	bool is_cut;   /* what preceded it has been discarded */
	/* The creation has replaced a key with a TTL, or an ephemeral key. */
	bool was_transient;
	/* In the result of HISTORY_SINCE: `before` exceeds the limit of versions. It is
	 * kept only to recognize a key that a revert has already restored. */
	bool is_spare;
	/* In the result of HISTORY_UNDO and HISTORY_SINCE, that of the last revision of
	 * the key. */
	struct revision_version after;
	struct revision_version before; /* stamp 0 for a creation, or if `is_cut` */
	struct bytes value;             /* of `before` */
};

/* The size of the entry in a queue. */
size_t revision_size(const struct revision *revision);

/* The put functions append an entry to a queue, which must have room. */
void revision_put(struct buffer *queue, const struct revision *revision);

/* The read functions borrow from `data`, and return false if it is malformed. */
bool revision_read(struct bytes data, struct revision *ret_revision);

/* Discards the replaced version. */
void revision_cut(struct revision *revision);

/* --- gaps --- */

/* The numbers of both enums are stored. */
enum gap_scope {
	GAP_PREFIX, /* keys that begin with `name`; all keys if that is empty */
	GAP_KEY,
	GAP_BUCKET,
	GAP_BARE,   /* keys without a slash */
	GAP_POOL,   /* top-level prefixes without a GAP_SPARED entry */
	GAP_SPARED, /* replaces GAP_POOL for the top-level prefix `name` */
	GAP_SCOPE_COUNT,
};

enum gap_reason {
	GAP_STARTED,
	GAP_JOINED,
	GAP_OFFLINE,
	GAP_APART,
	GAP_DISABLED,
	GAP_EXCLUDED,
	GAP_PURGED,
	GAP_AGE,
	GAP_SIZE,
	GAP_VERSIONS,
	GAP_OVERFLOW,
	GAP_DISK,
	GAP_CRASH,
	GAP_DAMAGE,
	GAP_REASON_COUNT,
};

/* As `until_ms`: the gap has not ended. */
#define GAP_OPEN UINT64_MAX

/* The state of some keys is unknown from `from_ms` until just before `until_ms`. A lost
 * revision hides all earlier states, so `from_ms` is 0 except for GAP_OFFLINE and
 * GAP_APART. The latter concerns only revisions with a `behind_ms`, and its `name` is
 * empty or the `dead_sum` of a checkpoint. */
struct gap {
	enum gap_scope scope;
	enum gap_reason reason;
	uint8_t bucket;
	struct bytes name;
	uint64_t from_ms;
	uint64_t until_ms;
};

void gap_put(struct buffer *queue, const struct gap *gap);
bool gap_read(struct bytes data, struct gap *ret_gap);

/* --- checkpoints --- */

/* The sums of the hashes of all permanent keys, for the buckets that have changed. A
 * start compares them with the state, to find out whether revisions were lost. */
struct checkpoint {
	uint64_t up_ms;    /* node_up_ms() */
	uint64_t apart_ms; /* since when the node may be missing writes, or 0 */
	/* The same for the writes of dead members, which matters only if one returns.
	 */
	uint64_t dead_ms;
	uint64_t dead_sum; /* node_dead_sum() */
	bool has[HISTORY_BUCKET_COUNT];
	uint64_t sums[HISTORY_BUCKET_COUNT];
};

void checkpoint_put(struct buffer *queue, const struct checkpoint *checkpoint);
bool checkpoint_read(struct bytes data, struct checkpoint *ret_checkpoint);

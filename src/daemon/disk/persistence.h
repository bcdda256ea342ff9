/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "conf/conf.h"
#include "control/api/control.h"
#include "daemon/disk/clock_row.h"
#include "daemon/disk/peers_file.h"
#include "gossip/node.h"
#include "gossip/settings.h"
#include "storage/storage.h"

struct event;
struct event_base;

/* The values of storage.sync. */
enum storage_sync {
	STORAGE_SYNC_ALWAYS,
	STORAGE_SYNC_INTERVAL,
	STORAGE_SYNC_NEVER,
};

/*
 * Saves the state of the node on disk, and restores it at the next start. When the
 * state has changed and the storage is idle, it takes rows from the node, some in each
 * turn of the event loop, until there are no more or enough for one commit.
 *
 * The daemon adds rows of its own (own_rows.h), and a file with the remembered peers.
 *
 * A state with `lost_writes` is rewritten at the start. That removes the evidence in
 * the same atomic step in which all rows of the running node become durable.
 */
struct persistence {
	struct storage *storage; /* NULL if nothing is saved */
	const struct conf *conf; /* borrowed */
	const char *path;        /* of the folder */

	/* What the state said at the start. */
	struct identity identity;
	uint8_t state_id[NODE_ID_SIZE];   /* the first node id that the state had */
	uint64_t created_ms;              /* see struct disk */
	char name[NODE_NAME_LEN_MAX + 1]; /* "" if there was no state */
	char former_name[NODE_NAME_LEN_MAX + 1]; /* "" once the renaming is done */
	bool has_former_name;                    /* or had one, so its row is written */
	struct clock_row clock;
	enum init_state init;
	bool was_provisional;
	uint64_t stale_since_ms; /* wall clock time of the last commit, 0 for none */
	uint64_t away_ms;        /* how long ago that was */
	bool is_new;             /* there was none */
	bool is_foreign;         /* it belongs to another cluster, but has no keys */
	void *old_writers;       /* the value of OLD_WRITERS_KEY, or NULL */
	size_t old_writers_size;
	const char *lost_writes; /* why it may lack flushed writes, or NULL */

	struct node *node;
	struct peers_file peers;
	enum init_state init_given; /* to the storage */
	bool has_provisional_row;   /* on disk */
	bool is_init_saved;         /* it is initialized on disk */
	struct event *wake;         /* the storage or a timer; NULL before the start */
	uint64_t wake_us;           /* when the timer ends */
	struct now now;             /* of the current turn */
	struct storage_state state; /* as of the last wake */
	uint64_t filled_size;       /* of the keys and values in the next commit */
	uint64_t given_us;          /* when the storage got the last batch */
	uint64_t deferred_us;       /* see persistence_defer() */
	uint64_t
		hurry; /* commit at once until the change with this number is flushed */
	bool is_filling;   /* there are more rows for this commit */
	bool is_rewriting; /* all rows are being written to a new file */
	bool is_partial;   /* until that ends, the disk does not have the whole state */
	bool is_due;       /* the rows of the daemon have changed */
	bool is_rolled_back;     /* see persistence_mark_rolled_back() */
	bool is_scrub_due;       /* see persistence_secure() */
	uint64_t scrub_after;    /* once there were more commits than this */
	uint64_t shrink_from_us; /* when the file may next be rewritten for its size */
	void (*changed)(void *context);
	void *context;
	bool is_compaction_due; /* see persistence_compact() */
	bool is_compacting;
	/* Called before each commit, if it is set. */
	void (*committing)(void *context);
	void *committing_context;
};

/* Whether a state is saved, and what to say if not. */
bool persistence_is_kept(const struct conf *conf);
#define PERSISTENCE_NONE_REASON "persistence is disabled (storage.path = none)"

/* Opens the storage and reads the identity of this node. Borrows from `conf`. Returns
 * the errors of storage_open(), and ERR_INVALID if the state has keys of another
 * cluster, each with a message in the log. */
enum err persistence_open(
	struct persistence *persistence, const struct conf *conf, struct now now);

/* Sets the name of the node, before persistence_start(). If the state was saved under
 * another name the disk was copied, or the host was renamed. The node gets a new id
 * then, and `lost_writes` is set. */
void persistence_name(struct persistence *persistence, const char *name);

/* Restores the state into the node, which must be new. From then on `changed` is called
 * when a commit has ended or failed, or when the next one is due. It has to lead to a
 * call of persistence_turn(). Returns ERR_MALFORMED, or an error of storage_start(),
 * with a message in the log. */
enum err persistence_start(struct persistence *persistence, struct event_base *base,
	struct node *node, struct now now);

/* Continues to write. To be called at the end of each turn of the event loop. */
void persistence_turn(struct persistence *persistence, struct now now);

/* Has the next turn commit and flush all changes. */
void persistence_hurry(struct persistence *persistence);

/* Blocks until all changes are flushed, or the disk fails or times out. */
void persistence_flush(struct persistence *persistence);

/* To be called before input from peers. If no change is waiting yet, the next commit
 * waits a moment, within storage.interval, so that it does not compete with the
 * broadcast. A commit that somebody waits for is not deferred. */
void persistence_defer(struct persistence *persistence, struct now now);

/* Flushes all changes, verifies the journal, and rewrites it from memory if it is
 * damaged. The second function is true until that is done or the disk fails. */
void persistence_secure(struct persistence *persistence);
bool persistence_is_securing(const struct persistence *persistence);

/* Rewrites the journal, so that it has no value that was replaced before the call. The
 * second function is true until that is done or the disk fails. */
void persistence_compact(struct persistence *persistence);
bool persistence_is_compacting(const struct persistence *persistence);

/* Records that this process runs from a snapshot of its machine, so that the next start
 * finds `lost_writes`. */
void persistence_mark_rolled_back(struct persistence *persistence);
#define PERSISTENCE_ROLLED_BACK_REASON "is from a VM snapshot or clone"

/* Saves a new id of the node. There is no former one then. */
void persistence_identify(struct persistence *persistence, struct bytes id);

/* Does the work of persistence_secure(), and closes the storage. The journal is not
 * verified a second time for a reload. The node must
 * still exist. Returns false, with a message in the log, if some changes could not be
 * written. */
bool persistence_close(struct persistence *persistence, struct now now, bool is_reload);

/* --- for the control protocol --- */

/* Commits all changes at once. Returns the number of the last one. It is on disk when
 * `committed` of persistence_disk() is as high. */
uint64_t persistence_commit(struct persistence *persistence);

void persistence_disk(const struct persistence *persistence, struct disk *ret_disk);

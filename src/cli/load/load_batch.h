/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_rules.h"
#include "client/rumor.h"

/*
 * A batch of items from a dump. The requests for all items are sent together, since one
 * round trip for each item would take long.
 *
 * If existing keys are kept, each item is written under the condition that its key is
 * absent, and only the keys that turn out to exist are read. With `overwrites` each key
 * is read first, and written under the condition that it still has the version that was
 * read. So a value that somebody else writes in the meantime is never replaced.
 */

/* What is done with an item, or would be in a dry run. */
enum fate {
	FATE_ADD,     /* the key is absent */
	FATE_CHANGE,  /* the key has another value, which is replaced */
	FATE_SAME,    /* the key is as in the dump */
	FATE_KEEP,    /* the key has another value, which stays */
	FATE_EXPIRED, /* the item has expired */
	FATE_FOREIGN, /* a fact that only another node can change */
	FATE_REFUSED,
	FATE_REMOVE, /* the key is not in the dump, see --mirror */
	FATE_EXTRA,  /* the key is not in the dump, see --extra */
	FATE_COUNT,  /* not a fate */
};

enum step {
	STEP_READ,  /* read the key */
	STEP_WRITE, /* write the key if it is still as it was read, or absent */
	STEP_DELETE,
	STEP_DONE,
};

struct entry {
	struct load_item item; /* its bytes are in the allocation of `key` */
	char *key;             /* that of the item, as a string */

	enum step step;
	enum fate fate; /* final with STEP_DONE */
	bool is_foreign;
	bool is_read;
	bool is_void;         /* the key to remove was already gone */
	bool is_newer_here;   /* with FATE_KEEP and FATE_CHANGE */
	size_t replaced_size; /* of the key and value that were read; 0 if absent */
	json_t *version;      /* the one to replace; NULL if the key is absent */
	char *reason;         /* with FATE_REFUSED */
};

/* A batch is sent when it has this many items, or bytes of them. */
#define LOAD_BATCH_COUNT 256
#define LOAD_BATCH_SIZE ((size_t)1 << 20)

struct load_batch {
	/* These members are set by the caller. */
	struct invocation *invocation;
	const struct load_rules *rules;
	bool overwrites;
	bool is_uninitialized; /* the node is, so it cannot check a condition */
	bool is_dry_run;       /* only finds out the fates */
	/* Gets each entry that is done, in order. A failure ends the batch. */
	enum rumor_result (*done)(void *context, const struct entry *entry);
	void *context;

	struct entry entries[LOAD_BATCH_COUNT];
	size_t count;
	size_t size;
};

/* Makes an entry that is done if the item has expired or the rules refuse it, and else
 * has its first step. It owns copies of the item's bytes. */
void load_entry_init(struct entry *entry, const struct load_batch *batch,
	const struct load_item *item);
void load_entry_fini(struct entry *entry);

/* Takes over an entry, and flushes the batch if it is full. */
enum rumor_result load_batch_add(struct load_batch *batch, const struct entry *entry);

/* The same for a key that is not in the input, with FATE_REMOVE or FATE_EXTRA. */
enum rumor_result load_batch_add_other(
	struct load_batch *batch, const char *key, enum fate fate);

/* Loads the entries and empties the batch. Repeats the writes that the daemon is too
 * busy for, and gives up if it accepts none for as long as --timeout. After a failure,
 * which is reported, the caller should not go on with another batch. */
enum rumor_result load_batch_flush(struct load_batch *batch);

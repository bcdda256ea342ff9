/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/invocation.h"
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
	FATE_COUNT,  /* not a fate */
};

enum step {
	STEP_READ,  /* read the key */
	STEP_WRITE, /* write the key if it is still as it was read, or absent */
	STEP_DONE,
};

struct entry {
	/* These members are set by the caller. */
	json_t *item;
	const char *key;
	void *value;
	size_t value_len;
	uint64_t line;       /* its number */
	uint64_t expires_ms; /* 0 for never */

	enum step step;
	enum fate fate; /* final with STEP_DONE */
	bool is_foreign;
	bool is_read;
	bool is_newer_here; /* with FATE_KEEP and FATE_CHANGE */
	json_t *version;    /* the one to replace; NULL if the key is absent */
	char *reason;       /* with FATE_REFUSED */
};

/* A batch is full when it has this many items, or bytes of lines. */
#define LOAD_BATCH_COUNT 256
#define LOAD_BATCH_SIZE ((size_t)1 << 20)

struct load_batch {
	/* These members are set by the caller. */
	struct invocation *invocation;
	const char *node;     /* the name of this node */
	size_t value_len_max; /* 0 if unknown */
	bool overwrites;
	bool is_uninitialized; /* the node is, so it cannot check a condition */
	bool is_dry_run;

	struct entry entries[LOAD_BATCH_COUNT];
	size_t count;
	size_t size;
};

bool load_batch_is_full(const struct load_batch *batch);

/* Adds a valid item, and takes over its references. */
void load_batch_add(
	struct load_batch *batch, const struct entry *entry, size_t line_len);

/* Loads the items; in a dry run only finds out their fates. Repeats the writes that the
 * daemon is too busy for, and gives up if it accepts none for as long as --timeout.
 * After a failure, which is reported, some entries have not reached STEP_DONE, and the
 * caller should not go on with another batch. */
enum rumor_result load_batch_run(struct load_batch *batch);

/* Removes all entries. */
void load_batch_clear(struct load_batch *batch);

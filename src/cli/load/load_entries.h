/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/bytes.h"
#include "base/tree.h"
#include "cli/load/load_parser.h"

/* The keys of one run of `load`, in the order of the input. They are held in memory, as
 * the daemon has to hold them too. */

/* What is done with an item, or would be in a dry run. */
enum fate {
	FATE_ADD,     /* the key is absent */
	FATE_CHANGE,  /* the key has another value, which is replaced */
	FATE_SAME,    /* the key is as in the dump */
	FATE_KEEP,    /* the key has another value, which stays */
	FATE_EXPIRED, /* the item has expired */
	FATE_FOREIGN, /* a fact that only another node can change */
	FATE_REFUSED,
	FATE_REMOVE,    /* the key is not in the dump, see --mirror */
	FATE_EXTRA,     /* the key is not in the dump, see --extra */
	FATE_PROTECTED, /* a release needs the key as it is */
	FATE_EVENT,     /* an event or a query, which would be handled again */
	FATE_NONE,      /* unknown so far, or a key to remove that was already gone */
};

struct entry {
	struct tree_node node;
	TAILQ_ENTRY(entry) link;
	struct load_item item; /* each of its bytes is followed by a NUL */
	struct bytes full_key; /* identifies it, since a fact has two spellings */
	bool is_listed;        /* it comes from the cluster instead of the input */
	bool was_rooted;       /* it began with a slash before --prefix was added */

	enum fate fate;
	bool is_newer_here;     /* with FATE_KEEP and FATE_CHANGE */
	uint32_t replaced_size; /* of the key and value that were read; 0 if absent */
	char *reason;           /* with FATE_REFUSED */
	char key[];             /* that of the item, as a string */
};

struct load_entries {
	TAILQ_HEAD(, entry) list;
	struct tree tree;
	uint64_t replaced_count;
	const struct entry *last_duplicate; /* NULL if none was replaced */
};

void load_entries_init(struct load_entries *entries);
void load_entries_fini(struct load_entries *entries);

/* Appends a copy of an item, with FATE_NONE, and removes one with the same key. */
struct entry *load_entries_add(struct load_entries *entries,
	const struct load_item *item, struct bytes full_key);

struct entry *load_entries_find(
	const struct load_entries *entries, struct bytes full_key);

/* Whether an item of the daemon has the entry's value. Sets `replaced_size`. */
bool entry_has_value(struct entry *entry, const json_t *there);
bool entry_has_expired(const struct entry *entry, uint64_t now_ms);
void entry_refuse(struct entry *entry, const char *reason);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/buffer.h"
#include "base/tree.h"
#include "cli/io/state_file.h"

/*
 * The file .rumor-mirror: which names in a directory belong to the applier. Its lock
 * excludes other processes. It is a log in which the last line for a name counts:
 *
 *   for USER            what the files are for, such as "mirror app/"
 *   in PATH             their directory, if that is not the one of this file
 *   reload 0|1          whether files have changed since the last reload
 *   state SOURCE        the state in which the keys were last seen
 *   INODE NAME          the name is owned, or with inode 0 no longer
 *   access ACCESS NAME  the last access that was seen, or "-" if it was the default
 *   modes FULL SET NAME the mode that a directory had, and what it was narrowed to
 *
 * Ownership goes by name. The inode stays in the format, since 0.7 reads it. Access
 * outlives ownership, so that a file that returns is as private as before.
 */
#define LEDGER_NAME ".rumor-mirror"

/* A source that only a state from a peer succeeds. */
#define LEDGER_SOURCE_UNKNOWN "lost"

/* For how many removed names the access is kept. */
#define LEDGER_REMOVED_MAX 100000

struct ledger_entry {
	struct tree_node node;
	uint64_t inode;   /* 0 unless the name is owned */
	char *access;     /* as from file_access_format(); NULL for the default */
	mode_t full_mode; /* of a directory, before it was narrowed */
	mode_t set_mode;  /* afterwards; 0 if it has not been narrowed */
	char name[];
};

struct ledger {
	struct tree entries;
	char *user;   /* NULL if it is not recorded */
	char *place;  /* likewise */
	char *source; /* likewise; see rumor_watch_source() */
	bool needs_reload;
	struct state_file file;
	struct buffer unwritten;
	bool needs_rewrite;
	size_t line_count;
};

void ledger_init(struct ledger *ledger);
void ledger_fini(struct ledger *ledger);

/* The functions that return bool set errno when they fail. */

/* Creates or opens the file, locks it and adds its entries to those in memory. EAGAIN
 * means that another process has the lock. */
bool ledger_open(struct ledger *ledger, int directory);

/* Makes all changes durable. */
bool ledger_flush(struct ledger *ledger);

/* The same, but a power loss may undo them. */
bool ledger_write(struct ledger *ledger);

/* Return NULL if there is no such entry. */
struct ledger_entry *ledger_find(const struct ledger *ledger, const char *name);
struct ledger_entry *ledger_first(const struct ledger *ledger);
struct ledger_entry *ledger_next(const struct ledger_entry *entry);

bool ledger_owns(const struct ledger *ledger, const char *name);

/* Returns NULL if there is none. */
const char *ledger_access_of(const struct ledger *ledger, const char *name);

void ledger_set_user(struct ledger *ledger, const char *user);
void ledger_set_place(struct ledger *ledger, const char *place);
void ledger_set_source(struct ledger *ledger, const char *source);
void ledger_set_needs_reload(struct ledger *ledger, bool needs_reload);

/* Keeps the stricter source. Up to 0.7, each file or key had its own, or "". */
void ledger_add_source(struct ledger *ledger, const char *source);

/* Whether any name is owned. */
bool ledger_has_files(const struct ledger *ledger);

/* Gives up all names. */
void ledger_disown_all(struct ledger *ledger);

/* Each of these frees an entry that has nothing left; pass 0 or NULL to unset. */
void ledger_set_inode(struct ledger *ledger, const char *name, uint64_t inode);
void ledger_set_access(struct ledger *ledger, const char *name, const char *access);

/* Does nothing unless the name has an entry. Equal modes unset both. */
void ledger_set_modes(struct ledger *ledger, const char *name, mode_t full, mode_t set);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "control/api/reload.h"

struct driver;
struct event;
struct keys;

/*
 * Finds out whether the daemon can start again in place. First the state is flushed,
 * and rewritten if its journal is damaged. Then the program that is to run checks the
 * configuration, the key file and the journal, in a child process. So an update can
 * bring a program that no longer accepts them, and the old one goes on.
 *
 * What is not on disk would be lost, and a state in another folder is that of another
 * node. Such a reload is refused: it takes a restart.
 */
struct reload {
	char **argv;                 /* of the daemon */
	struct driver *driver;       /* of which the configuration is to change */
	void (*done)(void *context); /* called when the report has a result */
	void *context;

	struct reload_report report;
	uint64_t disk_until_us; /* how long it still waits for the disk; 0 if it does
				   not */
	struct event *ended;    /* the child process; NULL for none */
	struct event *late;     /* it does not end */
	pid_t child;
	int output; /* files in memory that the child process writes */
	int mistakes;
};

/* Begins to check; the check before that is given up if it is not done. */
void reload_check(struct reload *reload);

/* To be called in each turn of the event loop, after persistence_turn(). */
void reload_turn(struct reload *reload);

/* Refuses a reload that has passed the check if it would generate a new cluster key in
 * place of `keys`, which would cut this host off. */
void reload_require_key_file(struct reload *reload, const struct keys *keys);

/* Returns whether a key that begins like this has another value than before. */
bool reload_changes(const struct reload *reload, const char *prefix);

void reload_fini(struct reload *reload);

/* Whether this process is the check of a daemon that reloads into this program. */
bool reload_is_checking(void);

/* Whether that daemon accepts members which are too old for this program. */
bool reload_is_from_laxer_release(void);

/* Starts the program again; returns only if that fails. An update may have replaced or
 * removed its file meanwhile. */
void reload_program(char *argv[]);

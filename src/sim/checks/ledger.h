/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/prng.h"
#include "sim/checks/run_log.h"
#include "sim/checks/workload.h"
#include "sim/world/world.h"

/*
 * Durable writes, and the check that none is lost. The keys of sim/checks/history.h are
 * overwritten every few seconds, which hides a loss. A key of the ledger is set once
 * and deleted at most once, so its last write must last to the end of the run:
 *
 * - At any time some host holds it: the value, or the tombstone of a delete.
 * - When a state has first synced from a peer, it holds every write that all other
 *   initialized hosts have held whenever they ran since the start of its node. So a
 *   rolling replacement loses nothing that all running hosts held.
 * - After healing every host shows the value, or none if the key was deleted.
 *
 * A write is excused only when a fault or the operator destroys its last copy, on disk
 * or in memory. Backups and snapshots do not count as copies.
 */

/* A set of keys is a uint64_t with a bit for each. */
#define LEDGER_KEY_COUNT 64

struct ledger_key {
	char name[HISTORY_KEY_SIZE];
	uint64_t stamp;      /* of the last write */
	uint64_t written_us; /* likewise */
	bool is_deleted;
};

struct ledger_host {
	uint64_t life;    /* see host_life() */
	bool is_source;   /* it is initialized, so others may sync from it */
	bool is_receiver; /* it has not synced from a peer yet */
	uint64_t owed;    /* the keys whose last write it must hold by then */
};

struct ledger {
	struct observer observer;
	struct world *world;
	struct run_log *log;
	struct ledger_key keys[LEDGER_KEY_COUNT];
	size_t key_count;
	uint64_t required;         /* the keys whose last write is not excused */
	struct ledger_host *hosts; /* by index */
};

/* Observes a world that gets no more hosts. */
void ledger_init(struct ledger *ledger, struct world *world, struct run_log *log);
void ledger_fini(struct ledger *ledger);

/* Sets the next key on a running host and commits its disk. Does nothing when all keys
 * are used or the node rejects the write. */
void ledger_set(struct ledger *ledger, struct host *host);

/* Likewise deletes a random key of those that the host shows and nobody has deleted. */
void ledger_delete(struct ledger *ledger, struct host *host, struct prng *prng);

/* Returns false if a rule is violated. Call it before an event that may destroy copies,
 * and ledger_excuse() after the event, with no time passing in between. */
bool ledger_check(struct ledger *ledger);
void ledger_excuse(struct ledger *ledger);

/* Checks a world that has healed, in which all hosts run and agree. */
bool ledger_check_end(struct ledger *ledger);

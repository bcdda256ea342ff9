/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/kept.h"
#include "gossip/settings.h"
#include "storage/storage.h"

struct persistence;

/*
 * The rows that the daemon adds to those of the node: the id and name of the node, the
 * name of its cluster, the clocks of the state, and how it was initialized. An imported
 * state has OLD_WRITERS_KEY too. A provisional state of 0.7, and one from a VM
 * snapshot, each have a row that says so. Rows with other keys are ignored.
 */

/* Reads them into `persistence`. Returns ERR_MALFORMED, or ERR_INVALID if the state has
 * keys of another cluster, each with a reason. */
enum err own_rows_read(
	struct persistence *persistence, char reason[STORAGE_REASON_SIZE]);

/* Explains that the state has rows that cannot be read, and returns ERR_MALFORMED. */
enum err own_rows_refuse(
	const struct persistence *persistence, char reason[STORAGE_REASON_SIZE]);

/* Returns a row that gives a state a new id, and borrows `id`. Clients then do not take
 * the keys that it lacks for deleted. */
struct row own_rows_new_state_id(uint8_t id[NODE_ID_SIZE]);

/* Adds those that change to the batch. It has to hold all changes of the node. */
void own_rows_put(struct persistence *persistence);

/* The value of OLD_WRITERS_KEY, and its row for a new journal. */
struct bytes own_rows_old_writers(const struct persistence *persistence);
void own_rows_put_old_writers(struct persistence *persistence);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "format/revision.h"

struct node;

/*
 * Queues a revision for each change of a permanent shared key, until the driver takes
 * the queue. The queue is bounded: a revision without room becomes a gap, and one
 * bucket of prefixes may fill only half of it.
 *
 * It also queues a gap for the time before the node joined its cluster, and for the
 * time in which it was not running. The keys of the initial sync are not recorded.
 * gossip/outage.h says which revisions may hide others.
 */
struct changelog;

struct changelog_settings {
	size_t queue_size_max;
	const char *const *excluded; /* prefixes; borrowed */
	size_t excluded_count;
};

/* To be called before the state is restored. The node must outlive the changelog. */
struct changelog *changelog_new(
	struct node *node, const struct changelog_settings *settings);
void changelog_free(struct changelog *changelog);

/* Starts recording, after node_restored(), and describes the restored state. */
void changelog_start(struct changelog *changelog, struct checkpoint *ret_checkpoint);

/* To be called after each turn of the node. Returns true if an outage has begun or
 * ended, which the next run has to know even if no key changes. */
bool changelog_turn(struct changelog *changelog);

/* Queues a checkpoint, if any key has changed since the last one. */
void changelog_checkpoint(struct changelog *changelog);

/* The bytes in the queue. */
size_t changelog_size(const struct changelog *changelog);

/* Ends the queue with a checkpoint, and moves it to the caller. */
struct buffer changelog_take(struct changelog *changelog);

/* How many revisions have found no room. */
uint64_t changelog_dropped_count(const struct changelog *changelog);

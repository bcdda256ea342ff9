/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/address.h"
#include "base/now.h"

struct exchange;
struct exchanges;

/*
 * Tells a busy seed from an absent one.
 *
 * The kernel accepts and queues connections for a daemon that is overloaded or stopped.
 * A node does not add to the load of such a seed by retries, and does not report closed
 * ports.
 *
 * Only a response clears it. Later connections may be lost, find its queue full, or
 * meet its restart.
 */

/* A seed is busy if a connection has been queued for so long. */
#define BUSY_SEED_QUEUED_US (500 * MS_US)

struct busy_seed {
	struct address address;
	uint64_t until_us;
};

/* Those that have left a connection unanswered. Part of struct exchanges; begins
 * zeroed. */
struct busy_seeds {
	struct busy_seed *items;
	size_t count;
	size_t size;
};

void busy_seeds_fini(struct busy_seeds *seeds);

/* Whether a seed's host has accepted this connection, but its daemon has not
 * responded. */
bool busy_seed_has_queued(const struct exchange *exchange);

/* Handles the end of any exchange. */
void busy_seed_on_end(struct exchanges *exchanges, const struct exchange *exchange);

/* Returns the address of any busy seed, or NULL. */
const struct address *busy_seed_find(const struct exchanges *exchanges);

/* Returns until when silent addresses are not tried again; 0 unless a connection is
 * queued. */
uint64_t busy_seed_pause_until_us(const struct exchanges *exchanges);

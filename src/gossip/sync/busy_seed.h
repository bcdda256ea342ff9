/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/address.h"
#include "base/now.h"

struct exchange;
struct exchanges;

/*
 * Tells a busy seed from an absent one.
 *
 * The kernel accepts and queues connections for a daemon that is overloaded or stopped.
 * Such a seed may have the cluster's data, so a node waits for it, and neither
 * bootstraps nor reports closed ports.
 */

/* A seed is busy if a connection has been queued for so long. */
#define BUSY_SEED_QUEUED_US (500 * MS_US)

/* The last seed that left a connection unanswered. Part of struct exchanges. */
struct busy_seed {
	struct address address;
	uint64_t unanswered_us; /* 0 once it has responded */
};

/* Whether a seed's host has accepted this connection, but its daemon has not
 * responded. */
bool busy_seed_has_queued(const struct exchange *exchange);

/* Handles the end of any exchange. */
void busy_seed_on_end(struct exchanges *exchanges, const struct exchange *exchange);

/* Whether a seed is busy now, or was lately and has not responded since. */
bool busy_seed_exists(const struct exchanges *exchanges);

/* Returns until when silent addresses are not tried again; 0 unless a connection is
 * queued. */
uint64_t busy_seed_pause_until_us(const struct exchanges *exchanges);

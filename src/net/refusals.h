/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/address.h"
#include "base/table.h"

/*
 * Counts the handshakes that each address has closed in a row. A host with another
 * cluster key closes all of them, and a busy one only those that it evicts
 * (strangers.h).
 */
#define REFUSAL_COUNT_MIN 3

struct refusals {
	struct table by_address; /* by address_hash(): unsigned */
};

void refusals_init(struct refusals *refusals);
void refusals_fini(struct refusals *refusals);

/* Counts one, and returns whether there have been at least REFUSAL_COUNT_MIN. */
bool refusals_add(struct refusals *refusals, const struct address *from);

/* A handshake with that address has succeeded. */
void refusals_reset(struct refusals *refusals, const struct address *from);

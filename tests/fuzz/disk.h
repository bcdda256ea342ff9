/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/now.h"
#include "format/kept.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/voters.h"

struct node;

/* The storage of a node under test. It keeps the voter list and the first few leases,
 * and discards all other rows. */
#define DISK_ROW_COUNT 8

struct disk {
	struct disk_row {
		size_t key_len; /* 0 if the place is free */
		size_t value_len;
		uint8_t key[LEASE_ROW_KEY_LEN];
		uint8_t value[VOTERS_ROW_LEN_MAX];
	} rows[DISK_ROW_COUNT];
};

/* Adds, replaces or removes a row. One that does not fit is discarded. */
void disk_put(struct disk *disk, const struct row *row);

/* Takes the changed rows of the node, and tells it that they are flushed. */
void disk_flush(struct disk *disk, struct node *node, struct now now);

/* Gives the rows to a new node. After an error, the node must be freed. */
enum err disk_restore(const struct disk *disk, struct node *node, struct now now);

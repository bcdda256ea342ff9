/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"

/*
 * The state of a node as it is kept on disk: tables of rows, in this order. Any part of
 * the rows of a state is a state as well, an older or a smaller one. What the rows are
 * made of is in gossip/state/disk_rows.h.
 */
enum kept {
	KEPT_OWN, /* the daemon's own, and those of gossip/settle/ */
	KEPT_TOMBSTONE,
	KEPT_MEMBER,
	KEPT_KEY,
	KEPT_COUNT,
};

#define ROW_KEY_LEN_MAX 512

/* A row of KEPT_OWN in a state that was imported from version 0.1. For each member it
 * has the writer id of 0.1 and the short id, both u64, in the order of the writer ids.
 */
#define OLD_WRITERS_KEY "old writers"
#define OLD_WRITER_SIZE 16

struct row {
	enum kept table;
	bool removed;     /* whether it is there or not; `value` is empty */
	struct bytes key; /* 1 to ROW_KEY_LEN_MAX bytes, unique in its table */
	struct bytes value;
};

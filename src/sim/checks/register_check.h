/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gossip/types.h"
#include "sim/checks/run_log.h"

/*
 * Checks the quorum operations on one key. It knows every version that was written,
 * acknowledged or not, and the highest timestamp wins. So an acknowledged write is safe
 * if no conditional write with a higher timestamp is based on an older version.
 */
struct register_check {
	struct run_log *log;
	const char *key;
	struct register_write *writes;
	size_t count;
	size_t size;
	uint64_t acknowledged; /* the highest timestamp that was */
};

struct register_write {
	struct version version;
	bool is_delete;
	bool is_conditional;
	uint64_t base;  /* the timestamp that it replaces; 0 for an absent key */
	uint64_t floor; /* `acknowledged` when its operation began */
	bool is_acknowledged;
};

void register_check_fini(struct register_check *check);

/* A node has written a version, which may or may not be acknowledged later. */
void register_check_write(
	struct register_check *check, const struct register_write *write);
void register_check_acknowledge(struct register_check *check, struct version version);

/* A read has returned that version, or zero for an absent key. `floor` is
 * `acknowledged` from when a quorum read began, and 0 for a local read. */
void register_check_read(
	struct register_check *check, struct version version, uint64_t floor);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/table.h"
#include "sim/checks/run_log.h"
#include "sim/world/world.h"

/*
 * Watches the key files of a world that rotates. No key may return to a host that has
 * removed it, and no host may remove a key without which another cannot reach it, even
 * through third hosts, except as docs/decisions/0019-grace-periods.md says.
 */
struct key_check {
	struct observer observer;
	struct run_log *log;
	bool *is_forgotten; /* by host; set by whoever forgets one */
	uint64_t *heard_us; /* by receiver and sender: the last datagram as a member */
	bool has_lockout;   /* of those that are permitted */
	struct table replaced; /* by key: the time when a host first had a better one */
	struct table removed;  /* by key and host */
};

void key_check_init(struct key_check *check, struct world *world, struct run_log *log);
void key_check_fini(struct key_check *check, struct world *world);

/* A world_condition: all key files have the same single key, which is in use. */
bool world_has_one_key(const struct world *world, const void *context);

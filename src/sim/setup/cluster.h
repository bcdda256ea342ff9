/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/setup/options.h"
#include "sim/world/world.h"

/* Worlds as the command line describes them, for the commands. */

/* An empty world with the network and the settings asked for. */
struct world *cluster_empty(
	const struct options *options, const char *strategy, uint64_t seed);

/* One whose hosts know each other and have run for some seconds without any write. */
struct world *cluster_new(
	const struct options *options, const char *strategy, uint64_t seed);

/* Adds a host with what the command line says of all hosts. */
void cluster_add(struct world *world, const struct options *options);

/* Writes so many bytes to a key on a host. */
void cluster_write(
	struct world *world, size_t host, const char *key, size_t value_size);

/* Runs until the condition holds: the seconds since `begin_us`, or NAN when it does not
 * within ten minutes. */
double cluster_wait(struct world *world, world_condition condition, uint64_t begin_us);

/* --- who knows whom --- */

/* Puts member records directly into the nodes, as a join would, before time starts:
 * each host knows all others, or with VIEWS_FEW only its neighbours in the overlay that
 * all of them form. What is sent over the overlay is the same. All are synced then. */
void cluster_introduce(struct world *world, enum views views);

/* The size of the member record of a host, as it travels. */
size_t member_record_len(const struct world *world, size_t host);

/* How many hosts run. */
size_t running_count(const struct world *world);

/* --- single hosts --- */

/* Identifies the run of a daemon on a host: it differs after each start and after a
 * snapshot is restored. 0 while the host is down. */
uint64_t host_life(const struct host *host);

/* The fields of `struct status`; false while the host is down. */
bool host_is_synced(const struct host *host);
bool host_is_initialized(const struct host *host);
bool host_has_joined(const struct host *host);

/* Whether one of the seeds of the host leads to the current address of the other. */
bool host_has_seed(const struct host *host, const struct host *seed);

/* --- conditions --- */

/* Sets `*time_us` to `value_us` when a condition begins to hold, and to DEADLINE_NONE
 * when that ends. */
void time_track(uint64_t *time_us, bool holds, uint64_t value_us);

/* Conditions for world_run_until(). `context` is not used. */

/* All nodes have the same fingerprint. */
bool world_agrees(const struct world *world, const void *context);

/* All nodes say that they are synced. */
bool world_is_synced(const struct world *world, const void *context);

/* No node reports packet loss of its own. */
bool world_has_no_lossy(const struct world *world, const void *context);

/* All nodes see exactly those alive that run now. */
bool world_knows_all(const struct world *world, const void *context);

#define DOUBT_SIZE 96

/* Says where world_knows_all() fails first; "" when it does not. */
const char *world_doubt(const struct world *world, char text[DOUBT_SIZE]);

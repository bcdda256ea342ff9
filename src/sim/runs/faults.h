/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/prng.h"
#include "sim/checks/run_log.h"
#include "sim/world/disk.h"
#include "sim/world/world.h"

/*
 * The simulator's random faults. Each kind of run selects those under which its
 * properties must hold, and tells its checkers about them through `notify`.
 */

enum fault_event {
	FAULT_IMMINENT, /* the host is about to stop, start or lose its disk */
	FAULT_REPLACED, /* it has the state of another node, or a new one */
	FAULT_LOST,     /* it may have lost writes */
	FAULT_STARTED,
};

/* How many hosts are bad. */
enum fault_scope {
	SCOPE_ONE,
	SCOPE_SEVERAL,
	SCOPE_HALF,
};

struct faults {
	struct world *world;
	struct prng prng;
	const struct run_log *log; /* may be NULL */
	void (*notify)(void *context, enum fault_event event, struct host *host);
	void *context;
	struct host *target; /* may be set: the next host that is drawn */
	bool has_fixed_addresses;
	bool are_apart; /* odd hosts cannot reach even ones */
	size_t bad_first;
	size_t bad_count; /* 0 if all hosts are bad */
};

/* Draws the bad hosts. From then on, faults strike only these and their paths. */
void faults_confine(struct faults *faults, enum fault_scope scope);
bool faults_is_bad(const struct faults *faults, size_t host);

uint64_t faults_draw(struct faults *faults, uint64_t below);
bool faults_one_in(struct faults *faults, unsigned count);
struct host *faults_draw_host(struct faults *faults);

/* Logs a fault of the host. */
void faults_note(
	const struct faults *faults, const struct host *host, const char *what);

/* --- steps --- */

/* Does nothing if the host is down. */
void faults_stop(struct faults *faults, struct host *host, bool is_clean);

/* Resumes a host that is paused. Starts one that is down on the disk that it has,
 * perhaps at another address, after a reboot, or with another time. */
void faults_start(struct faults *faults, struct host *host);

/* The host must be down. It gets a copy of `disk`, or an empty one for NULL. */
void faults_replace_disk(struct faults *faults, struct host *host, struct disk *disk);

/* The host must be down. It keeps only its remembered peers. */
void faults_lose_journal(struct faults *faults, struct host *host);

/* Hosts reach each other if they are on one side. */
void faults_set_side(const struct faults *faults, struct host *host, unsigned side);

/* End the faults of one link, or of all links and paths. */
void faults_repair_link(const struct faults *faults, struct host *host);
void faults_repair_network(struct faults *faults);

/* --- faults --- */

/* Causes a fault on hosts that it draws, or ends one of its kind. */
typedef void (*fault_function)(struct faults *faults);

/* Hosts that keep their disks. */
void fault_clocks(struct faults *faults);
void fault_flush_time(struct faults *faults);
void fault_pause(struct faults *faults);
void fault_crash(struct faults *faults);
void fault_power_cut(struct faults *faults);

/* Hosts that may lose what they have stored. */
void fault_crash_or_wipe(struct faults *faults);
void fault_backup(struct faults *faults);
void fault_clone(struct faults *faults);
void fault_snapshot(struct faults *faults); /* needs a world that records */

/* Partitions. */
void fault_isolate(struct faults *faults);
void fault_partition(struct faults *faults);
void fault_partial_partition(struct faults *faults);
void fault_bridge(struct faults *faults);
void fault_one_way_path(struct faults *faults);
void fault_one_way_host(struct faults *faults);
void fault_block_streams(struct faults *faults);

/* Bad links. */
void fault_clog(struct faults *faults);
void fault_delay(struct faults *faults);
void fault_loss(struct faults *faults);
void fault_bandwidth(struct faults *faults);

/* SPDX-License-Identifier: MIT */
#include "sim/runs/half_broken.h"

#include <stdbool.h>
#include <stddef.h>

#include "base/heap.h"
#include "base/now.h"
#include "gossip/node_parts.h"
#include "sim/checks/run_log.h"
#include "sim/world/network.h"
#include "sim/world/recording.h"

#define STALL_MAX_US (2 * SECOND_US)
#define STALL_TOTAL_US (20 * SECOND_US)
#define RUN_MAX_US (500 * MS_US)

/* What a breakage does to the paths in one direction. */
struct damage {
	double loss;
	bool cut;
	bool blocks_datagrams;
};

static const struct {
	const char *text;
	struct damage in;
	struct damage out;
	uint64_t disk_us; /* until the daemon notices that its disk fails; or 0 */
} breakages[BREAKAGE_COUNT] = {
	[BREAKAGE_LOSS_IN] = {"loses 80 % inbound", .in.loss = 0.8},
	[BREAKAGE_LOSS_OUT] = {"loses 80 % outbound", .out.loss = 0.8},
	[BREAKAGE_DEAF] = {"receives nothing", .in.cut = true},
	[BREAKAGE_NO_UDP_IN] = {"receives no UDP", .in.blocks_datagrams = true},
	[BREAKAGE_NO_UDP_OUT] = {"sends no UDP", .out.blocks_datagrams = true},
	[BREAKAGE_NO_UDP] = {"has no UDP", .in.blocks_datagrams = true,
		.out.blocks_datagrams = true},
	[BREAKAGE_NO_TCP] = {.text = "has no TCP"},
	[BREAKAGE_STALLS] = {.text = "stalls again and again"},
	[BREAKAGE_FULL_DISK] = {"has a full disk", .disk_us = 1 * SECOND_US},
	[BREAKAGE_HUNG_DISK] = {"has a hung disk", .disk_us = 6 * SECOND_US},
};

static void
damage_path(struct world *world, size_t from, size_t to, const struct damage *damage)
{
	struct path *path = paths_own(&world->paths, from, to);

	path->loss = damage->loss;
	path->cut = damage->cut;
	path->blocks_datagrams = damage->blocks_datagrams;
}

static void
damage_paths(const struct host *host, const struct damage *in, const struct damage *out)
{
	for (size_t i = 0; i < host->world->count; i++) {
		if (i == host->index)
			continue;
		damage_path(host->world, i, host->index, in);
		damage_path(host->world, host->index, i, out);
	}
}

void
half_broken_begin(struct half_broken *bad, struct faults *faults, struct host *host,
	enum breakage breakage)
{
	uint64_t now_us = host->world->network.now_us;

	*bad = (struct half_broken){
		.faults = faults,
		.host = host,
		.breakage = breakage,
		.text = breakages[breakage].text,
		.began_us = now_us,
		.stall_max_us = STALL_MAX_US,
		.next_us = now_us + breakages[breakage].disk_us,
	};
	faults_note(faults, host, bad->text);
	host->blocks_streams = breakage == BREAKAGE_NO_TCP;
	host->cannot_flush = breakages[breakage].disk_us != 0 && host->settings.keeps;
	host->degraded = true;
	damage_paths(host, &breakages[breakage].in, &breakages[breakage].out);
}

void
half_broken_vary(struct half_broken *bad, double severity)
{
	struct damage lossy = {.loss = severity, .cut = severity >= 1};
	struct damage none = {0};

	run_log_note(bad->faults->log, "its severity is %.2f", severity);
	bad->stall_max_us = 1 + (uint64_t)(severity * STALL_TOTAL_US);
	if (bad->breakage == BREAKAGE_LOSS_IN)
		damage_paths(bad->host, &lossy, &none);
	if (bad->breakage == BREAKAGE_LOSS_OUT)
		damage_paths(bad->host, &none, &lossy);
	if (bad->breakage == BREAKAGE_DEAF && severity < 1)
		damage_paths(bad->host, &lossy, &lossy);
	if (bad->breakage == BREAKAGE_HUNG_DISK && severity < 1) {
		bad->host->cannot_flush = false;
		bad->host->flush_us =
			(uint64_t)(severity * (double)breakages[bad->breakage].disk_us);
	}
}

void
half_broken_step(struct half_broken *bad)
{
	struct host *host = bad->host;
	uint64_t now_us = host->world->network.now_us;

	if (now_us < bad->next_us)
		return;
	bad->next_us = DEADLINE_NONE;
	if (host->cannot_flush) {
		(void)host_ask(
			host, (struct input){.kind = INPUT_DISK_FAILS,
				      .number = host->node->quorum.post.flushed});
	} else if (host->stalled) {
		host_resume(host);
		bad->next_us = now_us + faults_draw(bad->faults, RUN_MAX_US);
	} else if (bad->breakage == BREAKAGE_STALLS) {
		host_stall(host);
		bad->next_us = now_us + faults_draw(bad->faults, bad->stall_max_us);
	}
}

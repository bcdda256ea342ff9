/* SPDX-License-Identifier: MIT */
#include "sim/runs/faults.h"

#include "base/now.h"
#include "sim/world/network.h"
#include "wire/member_info.h"

#define CLOCK_RATE_SPREAD 0.001

/* Added to the side of odd hosts while they are apart. */
#define ODD_SIDE 16

uint64_t
faults_draw(struct faults *faults, uint64_t below)
{
	return prng_below(&faults->prng, below);
}

bool
faults_one_in(struct faults *faults, unsigned count)
{
	return faults_draw(faults, count) == 0;
}

void
faults_confine(struct faults *faults, enum fault_scope scope)
{
	size_t count = faults->world->count;
	const size_t counts[] = {
		[SCOPE_ONE] = 1,
		[SCOPE_SEVERAL] = 2 + count / 8,
		[SCOPE_HALF] = (count + 1) / 2,
	};

	faults->bad_count = counts[scope];
	faults->bad_first = (size_t)faults_draw(faults, count);
}

bool
faults_is_bad(const struct faults *faults, size_t host)
{
	size_t count = faults->world->count;

	return faults->bad_count == 0 ||
	       (host + count - faults->bad_first) % count < faults->bad_count;
}

static struct host *
draw_any_host(struct faults *faults)
{
	return faults->world->hosts[faults_draw(faults, faults->world->count)];
}

struct host *
faults_draw_host(struct faults *faults)
{
	struct host *target = faults->target;

	faults->target = NULL;
	while (target == NULL || !faults_is_bad(faults, target->index))
		target = draw_any_host(faults);
	return target;
}

void
faults_note(const struct faults *faults, const struct host *host, const char *what)
{
	run_log_note(faults->log, "fault: %s %s", host->name, what);
}

static void
notify(const struct faults *faults, enum fault_event event, struct host *host)
{
	faults->notify(faults->context, event, host);
}

/* Which hosts a fault strikes: one, some or all. */
struct choice {
	struct host *host;
	unsigned one_in;           /* of the other hosts, on average */
	const struct host *except; /* NULL for none */
	size_t next;               /* index of the next host to decide on */
};

static struct choice
choose(struct faults *faults)
{
	static const unsigned shares[] = {UINT32_MAX, UINT32_MAX, 3, 1};

	return (struct choice){.host = faults_draw_host(faults),
		.one_in = shares[faults_draw(faults, 4)]};
}

/* NULL after the last one. */
static struct host *
next_chosen(struct faults *faults, struct choice *choice)
{
	while (choice->next < faults->world->count) {
		struct host *host = faults->world->hosts[choice->next++];

		if (host != choice->except && faults_is_bad(faults, host->index) &&
			(host == choice->host || faults_one_in(faults, choice->one_in)))
			return host;
	}
	return NULL;
}

/* --- clocks --- */

#define YEAR_MS INT64_C(31556952000)
#define YEAR_NOW 2027

/* How far a clock is off: mostly by less than an hour, or as without a battery (1970),
 * or in any other year. */
static int64_t
draw_clock_ms(struct faults *faults)
{
	int64_t spread_ms = (int64_t)faults_draw(faults, 3600 * SECOND_MS);

	switch (faults_draw(faults, 8)) {
	case 0:
		return -(int64_t)HOST_WALL_START_MS;
	case 1:
		return (1999 - YEAR_NOW) * YEAR_MS + spread_ms;
	case 2:
		return ((int64_t)faults_draw(faults, 2500) + 2000 - YEAR_NOW) * YEAR_MS;
	case 3:
		return 0;
	case 4:
		return 24 * (spread_ms - 1800 * (int64_t)SECOND_MS);
	case 5:
		return spread_ms - 1800 * (int64_t)SECOND_MS;
	default:
		return spread_ms % 400 - 200;
	}
}

void
fault_clocks(struct faults *faults)
{
	struct choice choice = choose(faults);
	int64_t clock_ms = draw_clock_ms(faults);
	double rate = 1 + (2 * prng_unit(&faults->prng) - 1) * CLOCK_RATE_SPREAD;
	struct host *host;

	while ((host = next_chosen(faults, &choice)) != NULL)
		host_set_clock(host, clock_ms);
	faults_note(faults, choice.host, "has a wrong clock");
	host_set_clock_rate(choice.host, rate);
}

/* --- hosts that lose what they have --- */

void
faults_stop(struct faults *faults, struct host *host, bool is_clean)
{
	if (host->node == NULL)
		return;
	faults_note(faults, host, is_clean ? "stops" : "crashes");
	notify(faults, FAULT_IMMINENT, host);
	if (is_clean)
		host_stop(host);
	else
		host_crash(host);
	notify(faults, FAULT_LOST, host);
}

static void
end_life(struct faults *faults, struct host *host)
{
	if (host->node != NULL)
		faults_stop(faults, host, faults_one_in(faults, 4));
}

void
faults_start(struct faults *faults, struct host *host)
{
	if (host->stalled) {
		faults_note(faults, host, "continues");
		host_resume(host);
	}
	if (host->node != NULL)
		return;
	faults_note(faults, host, "starts");
	if (!faults->has_fixed_addresses && faults_one_in(faults, 4))
		host->address.port++;
	if (faults_one_in(faults, 2))
		host_boot(host);
	if (faults_one_in(faults, 8))
		host_set_clock(host, draw_clock_ms(faults));
	notify(faults, FAULT_IMMINENT, host);
	host_restart(host);
	notify(faults, FAULT_STARTED, host);
}

void
fault_crash(struct faults *faults)
{
	struct host *host = faults_draw_host(faults);

	end_life(faults, host);
	if (faults_one_in(faults, 3))
		faults_start(faults, host);
}

/* All hosts crash, or half of them, and most start again at once. */
void
fault_power_cut(struct faults *faults)
{
	bool is_all = faults_one_in(faults, 2);

	for (size_t i = 0; i < faults->world->count; i++) {
		if (!faults_is_bad(faults, i) || (!is_all && faults_one_in(faults, 2)))
			continue;
		faults_stop(faults, faults->world->hosts[i], false);
		if (!faults_one_in(faults, 4))
			faults_start(faults, faults->world->hosts[i]);
	}
}

void
faults_replace_disk(struct faults *faults, struct host *host, struct disk *disk)
{
	faults_note(faults, host, disk == NULL ? "is wiped" : "gets a copy of a disk");
	notify(faults, FAULT_IMMINENT, host);
	host_replace_disk(host, disk);
	notify(faults, FAULT_REPLACED, host);
	notify(faults, FAULT_LOST, host);
}

void
faults_lose_journal(struct faults *faults, struct host *host)
{
	faults_note(faults, host, "loses its journal");
	notify(faults, FAULT_IMMINENT, host);
	host_lose_journal(host);
	notify(faults, FAULT_REPLACED, host);
	notify(faults, FAULT_LOST, host);
}

void
fault_crash_or_wipe(struct faults *faults)
{
	struct host *host = faults_draw_host(faults);

	if (host->node != NULL) {
		end_life(faults, host);
		return;
	}
	if (faults_one_in(faults, 8))
		faults_replace_disk(faults, host, NULL);
	faults_start(faults, host);
}

/* Makes backups of some hosts, or restores them. */
void
fault_backup(struct faults *faults)
{
	struct choice choice = choose(faults);
	bool saves = faults_one_in(faults, 2);
	struct host *host;

	while ((host = next_chosen(faults, &choice)) != NULL) {
		if (saves) {
			host_save(host);
			continue;
		}
		end_life(faults, host);
		faults_replace_disk(faults, host, &host->saved);
		faults_start(faults, host);
	}
}

/* Some hosts get copies of the disk of another one, half of them a new name, and start
 * at once. The original may run meanwhile. */
void
fault_clone(struct faults *faults)
{
	struct choice choice = choose(faults);
	struct host *from = faults_draw_host(faults);
	struct host *host;

	if (faults_one_in(faults, 2))
		end_life(faults, from);
	choice.except = from;
	while ((host = next_chosen(faults, &choice)) != NULL) {
		end_life(faults, host);
		faults_replace_disk(faults, host, &from->disk);
		if (prng_below(&faults->world->network.prng, 2) == 0)
			host_rename(host);
		faults_start(faults, host);
	}
	if (from->node == NULL)
		faults_start(faults, from);
}

/* Takes snapshots of machines with their memory, or puts them back. Their network may
 * return only later. */
#define PUT_BACK_SIDE 7

static void
put_back(struct faults *faults, struct host *host)
{
	uint64_t id = short_id_of(host->disk.identity.id);

	faults_note(faults, host, "returns to its snapshot");
	notify(faults, FAULT_IMMINENT, host);
	host_put_back(host);
	if (short_id_of(host->disk.identity.id) != id)
		notify(faults, FAULT_REPLACED, host);
	notify(faults, FAULT_LOST, host);
	notify(faults, FAULT_STARTED, host);
}

void
fault_snapshot(struct faults *faults)
{
	struct choice choice = choose(faults);
	bool remembers = faults_one_in(faults, 2);
	unsigned side = faults_one_in(faults, 2) ? PUT_BACK_SIDE : 0;
	struct host *host;

	while ((host = next_chosen(faults, &choice)) != NULL) {
		if (host->stalled)
			continue;
		if (remembers && host->node != NULL)
			host_remember(host);
		if (remembers || host->snapshot.recording == NULL)
			continue;
		put_back(faults, host);
		host->side = side;
	}
}

/* --- other faults --- */

void
fault_pause(struct faults *faults)
{
	struct host *host = faults_draw_host(faults);

	if (host->stalled) {
		faults_start(faults, host);
	} else if (host->node != NULL) {
		faults_note(faults, host, "is paused");
		host_stall(host);
	}
}

void
fault_flush_time(struct faults *faults)
{
	faults->world->flush_us = 400 * MS_US >> faults_draw(faults, 12);
	run_log_note(faults->log, "fault: a flush takes %.1f ms",
		(double)faults->world->flush_us / MS_US);
}

/* --- the network --- */

void
faults_set_side(const struct faults *faults, struct host *host, unsigned side)
{
	host->side = side;
	if (faults->are_apart && host->index % 2 == 1)
		host->side += ODD_SIDE;
}

void
fault_isolate(struct faults *faults)
{
	struct host *host = faults_draw_host(faults);

	faults_note(faults, host, "is cut off");
	faults_set_side(faults, host, 1 + (unsigned)faults_draw(faults, 2));
}

/* A host cannot send to most others, or cannot hear them. */
void
fault_one_way_host(struct faults *faults)
{
	struct host *host = faults_draw_host(faults);
	bool is_deaf = faults_one_in(faults, 2);

	faults_note(faults, host, is_deaf ? "hears few hosts" : "reaches few hosts");
	for (size_t i = 0; i < faults->world->count; i++) {
		size_t from = is_deaf ? i : host->index;
		size_t to = is_deaf ? host->index : i;

		if (from != to && !faults_one_in(faults, 3))
			paths_own(&faults->world->paths, from, to)->cut = true;
	}
}

void
fault_block_streams(struct faults *faults)
{
	struct host *host = faults_draw_host(faults);

	faults_note(faults, host, "blocks TCP");
	host->blocks_streams = true;
}

static struct path *
draw_path(struct faults *faults, const char *what)
{
	/* One by one: arguments may be evaluated in any order. */
	const struct host *to = faults_draw_host(faults);
	const struct host *from = draw_any_host(faults);

	if (!faults_is_bad(faults, from->index) && faults_one_in(faults, 2)) {
		const struct host *bad = to;

		to = from;
		from = bad;
	}
	run_log_note(faults->log, "fault: the path from %s to %s %s", from->name,
		to->name, what);
	return paths_own(&faults->world->paths, from->index, to->index);
}

static void
set_cut(const struct faults *faults, size_t a, size_t b, bool cut)
{
	if (faults_is_bad(faults, a) || faults_is_bad(faults, b))
		paths_set_cut(&faults->world->paths, a, b, cut);
}

void
fault_one_way_path(struct faults *faults)
{
	struct path *path = draw_path(faults, "is cut or restored");

	path->cut = !path->cut;
}

/* Hosts on either side of the middle one cannot reach each other, while that one
 * reaches all. */
void
fault_partial_partition(struct faults *faults)
{
	size_t middle = draw_any_host(faults)->index;
	bool cut = faults_draw(faults, 2) == 0;

	faults_note(faults, faults->world->hosts[middle],
		cut ? "is between two sides" : "is no longer between two sides");
	for (size_t a = 0; a < middle; a++)
		for (size_t b = middle + 1; b < faults->world->count; b++)
			set_cut(faults, a, b, cut);
}

/* With two sides, bad hosts that were drawn form one of them. */
void
fault_partition(struct faults *faults)
{
	unsigned sides = 1 + (unsigned)faults_draw(faults, 3);

	run_log_note(faults->log, "fault: the network has up to %u sides", sides);
	for (size_t i = 0; i < faults->world->count; i++)
		if (faults_is_bad(faults, i))
			faults_set_side(faults, faults->world->hosts[i],
				faults->bad_count != 0 && sides == 2
					? 1
					: (unsigned)faults_draw(faults, sides));
}

/* Two halves that are connected by one host only, or united again. */
void
fault_bridge(struct faults *faults)
{
	size_t bridge = faults_draw_host(faults)->index;
	bool cut = faults_draw(faults, 4) != 0;

	faults_note(faults, faults->world->hosts[bridge],
		cut ? "is a bridge" : "is no bridge");
	for (size_t a = 0; a < faults->world->count; a++)
		for (size_t b = 1 - a % 2; b < faults->world->count; b += 2)
			set_cut(faults, a, b, cut && a != bridge && b != bridge);
}

void
fault_clog(struct faults *faults)
{
	struct path *path = draw_path(faults, "is clogged");

	path->clogged_until_us =
		faults->world->network.now_us + faults_draw(faults, 3 * SECOND_US);
}

void
fault_loss(struct faults *faults)
{
	static const double losses[] = {0, 0, 0.3, 0.8};
	double loss = losses[faults_draw(faults, 4)];
	struct host *host = faults_draw_host(faults);

	faults_note(faults, host, loss > 0 ? "loses packets" : "loses no packets");
	host->loss = loss;
}

void
fault_bandwidth(struct faults *faults)
{
	static const uint64_t bandwidths[] = {0, 0, 20000, 200000};
	uint64_t bandwidth = bandwidths[faults_draw(faults, 4)];
	struct host *host = faults_draw_host(faults);

	faults_note(faults, host, bandwidth > 0 ? "is throttled" : "is not throttled");
	host->bytes_per_s = bandwidth;
}

void
fault_delay(struct faults *faults)
{
	struct host *host = faults_draw_host(faults);
	struct world *world = faults->world;

	faults_note(faults, host, "has slow links");
	for (size_t i = 0; i < world->count; i++) {
		struct path *path = paths_own(&world->paths, host->index, i);

		if (faults_one_in(faults, 2))
			path->delay = delay_uniform(
				MS_US, (2 + faults_draw(faults, 400)) * MS_US);
		else if (faults_one_in(faults, 2))
			path->clogged_until_us = world->network.now_us +
						 faults_draw(faults, 4 * SECOND_US);
		/* Some datagrams outlive the requests that they belong to. */
		path->reorder = 0.1;
		path->reorder_us = 16 * SECOND_US >> faults_draw(faults, 10);
	}
}

void
faults_repair_link(const struct faults *faults, struct host *host)
{
	faults_set_side(faults, host, 0);
	host->loss = 0;
	host->bytes_per_s = 0;
	host->blocks_streams = false;
}

void
faults_repair_network(struct faults *faults)
{
	run_log_note(faults->log, "the network is repaired");
	paths_clear(&faults->world->paths);
	for (size_t i = 0; i < faults->world->count; i++)
		faults_repair_link(faults, faults->world->hosts[i]);
}

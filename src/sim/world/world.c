/* SPDX-License-Identifier: MIT */
#include "sim/world/world.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/prng.h"
#include "conf/conf.h"
#include "format/kept.h"
#include "gossip/node_parts.h"
#include "gossip/settings.h"
#include "gossip/sync/exchange.h"
#include "gossip/types.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "rotation/rotation.h"
#include "sim/world/host_keys.h"
#include "sim/world/link.h"
#include "sim/world/sealing.h"
#include "sim/world/traffic.h"
#include "wire/limits.h"
#include "wire/member_info.h"

/* How long a machine has run when its daemon starts. */
#define BOOT_US (5 * SECOND_US)

struct world *
world_new(const struct path *path, uint64_t seed)
{
	struct world *world = mem_new(sizeof(*world));

	network_init(&world->network, seed);
	paths_init(&world->paths, path);
	world->settings = settings_default();
	world->flush_us = MS_US;
	world->keyring = sealing_keyring_new();
	return world;
}

static void
forget_snapshot(struct host *host)
{
	if (host->snapshot.recording != host->recording)
		recording_free(host->snapshot.recording);
}

size_t
world_index(const char *name)
{
	return (size_t)strtoul(name + 1, NULL, 10);
}

void
world_observe(struct world *world, struct observer *observer)
{
	observer->next = world->observers;
	world->observers = observer;
}

void
world_unobserve(struct world *world, struct observer *observer)
{
	struct observer **link = &world->observers;

	while (*link != observer)
		link = &(*link)->next;
	*link = observer->next;
}

/* --- clocks --- */

static uint64_t
mono_at(const struct host_clock *clock, uint64_t world_us)
{
	double passed_us = (double)(world_us - clock->base_us);

	return clock->mono_us + (uint64_t)(passed_us * clock->rate);
}

struct now
host_now(const struct host *host)
{
	uint64_t mono_us = mono_at(&host->clock, host->world->network.now_us);
	int64_t wall_ms =
		(int64_t)(HOST_WALL_START_MS + mono_us / MS_US) + host->clock.offset_ms;

	/* No clock shows a time before 1970. */
	return (struct now){
		.mono_us = mono_us,
		.wall_ms = wall_ms > 0 ? (uint64_t)wall_ms : 0,
	};
}

uint64_t
host_when(const struct host *host, uint64_t mono_us)
{
	const struct host_clock *clock = &host->clock;
	uint64_t when_us = host->world->network.now_us;

	if (mono_us <= mono_at(clock, when_us))
		return when_us;
	when_us = clock->base_us +
		  (uint64_t)((double)(mono_us - clock->mono_us) / clock->rate);
	while (mono_at(clock, when_us) < mono_us)
		when_us++;
	return when_us;
}

/* Both clocks go on from what the monotonic one showed at some moment. */
static void
set_mono(struct host *host, uint64_t mono_us)
{
	host->clock.mono_us = mono_us;
	host->clock.base_us = host->world->network.now_us;
}

void
host_set_clock(struct host *host, int64_t offset_ms)
{
	int64_t right_ms =
		(int64_t)(HOST_WALL_START_MS + host->world->network.now_us / MS_US);

	host->clock.offset_ms += right_ms + offset_ms - (int64_t)host_now(host).wall_ms;
}

void
host_set_clock_rate(struct host *host, double rate)
{
	set_mono(host, host_now(host).mono_us);
	host->clock.rate = rate;
	if (host_is_running(host))
		traffic_settle(host);
}

/* --- requests --- */

enum err
host_give(struct host *host, struct input input)
{
	input.now = host_now(host);
	recording_add(host->recording, &input);
	return input_give(host->node, &input);
}

enum err
host_ask(struct host *host, struct input input)
{
	enum err err = host_give(host, input);

	traffic_settle(host);
	return err;
}

/* --- starting --- */

/* link_find() reads the index of a host from its address. */
static struct address
address_of(size_t host)
{
	return (struct address){
		.family = 4,
		.ip = {10, (uint8_t)(host >> 16), (uint8_t)(host >> 8), (uint8_t)host},
		.port = WIRE_PORT,
	};
}

struct address
host_seed_address(const struct host *host)
{
	return host->world->has_fixed_seeds ? address_of(host->index) : host->address;
}

static void
draw_id(struct world *world, uint8_t id[NODE_ID_SIZE])
{
	for (size_t i = 0; i < NODE_ID_SIZE; i++)
		id[i] = (uint8_t)prng_next(&world->network.prng);
}

static uint64_t
draw_boot(struct world *world)
{
	return prng_next(&world->network.prng) | 1;
}

struct disk_clocks
host_clocks(const struct host *host)
{
	return (struct disk_clocks){
		.stamp = node_stamp(host->node),
		.up_ms = node_up_ms(host->node),
		.off_ms = host->settings.off_ms,
		.init = node_init_state(host->node),
		.boot = host->boot,
		.now = host_now(host),
		.true_us = host->world->network.now_us,
	};
}

void
host_save_peers(struct host *host)
{
	struct disk *disk = &host->disk;
	size_t cursor = 0;

	host->peers_version = node_peers_version(host->node);
	disk->peer_count = 0;
	while (disk->peer_count < PEER_COUNT_MAX &&
		node_next_peer(host->node, &cursor, &disk->peers[disk->peer_count]))
		disk->peer_count++;
}

static void
set_clocks(struct host *host, struct now now)
{
	const struct disk_clocks *then = &host->disk.clocks_committed;
	uint64_t off_ms = disk_off_ms(&host->disk, host->boot, now);

	host->settings.stamp_last = then->stamp;
	host->settings.up_ms = then->up_ms;
	host->settings.init = then->init;
	host->settings.off_ms = then->off_ms + off_ms;
	host->settings.away_ms = off_ms;
	host->aged_ms = 0;
	if (then->boot != 0)
		host->aged_ms =
			(int64_t)off_ms -
			(int64_t)((host->world->network.now_us - then->true_us) /
				  MS_US);
}

static void
restore(struct host *host)
{
	const struct disk_row *row = NULL;
	struct row told;

	while ((row = disk_next(&host->disk, row, &told)) != NULL) {
		enum err err = host_give(host, (struct input){.kind = INPUT_RESTORE,
						       .table = told.table,
						       .key = told.key,
						       .bytes = told.value});

		assert(err == ERR_OK);
		(void)err;
	}
	for (size_t i = 0; i < host->disk.peer_count; i++)
		(void)host_give(host, (struct input){.kind = INPUT_RESTORE_PEER,
					      .bytes = bytes_of(&host->disk.peers[i],
						      sizeof(host->disk.peers[i]))});
	(void)host_give(host, (struct input){.kind = INPUT_RESTORED});
}

void
host_restart(struct host *host)
{
	struct now now = host_now(host);
	uint64_t start = host->settings.identity.start;

	host->settings.address = host->address;
	host->settings.name = host->name;
	host->settings.zone = host->zone;
	host->settings.seed = prng_next(&host->world->network.prng);
	host->settings.identity = host->disk.identity;
	host->settings.identity.start =
		host->is_reloading ? start : prng_next(&host->world->network.prng) | 1;
	set_clocks(host, now);
	if (host->world->records)
		host->recording = recording_new(&host->settings, now);
	host->node = node_new(&host->settings, now);
	sealing_start(host);
	host->is_reloading = false;
	if (host->keys != NULL)
		host_keys_start(host);
	host->peers_version = 0;
	if (host->settings.keeps)
		restore(host);
	traffic_settle(host);
}

struct host *
world_add(struct world *world)
{
	struct host *host = mem_new(sizeof(*host));

	host->world = world;
	host->index = world->count++;
	world->hosts = mem_resize(world->hosts, world->count, sizeof(struct host *));
	world->hosts[host->index] = host;
	snprintf(host->name, sizeof(host->name), "n%zu", host->index);
	snprintf(host->zone, sizeof(host->zone), "%s", world->settings.zone);
	host->settings = world->settings;
	if (world->is_encrypted)
		host->settings.packet_size_max -= SEALER_OVERHEAD_MAX;
	host->address = address_of(host->index);
	host->tick = event_new(EVENT_TICK, 0, bytes_of(NULL, 0));
	host->clock.rate = 1;
	disk_init(&host->disk);
	disk_init(&host->saved);
	disk_init(&host->snapshot.disk);
	host->disk.clocks.init = host->disk.clocks_committed.init =
		world->settings.init;
	draw_id(world, host->disk.identity.id);
	host->saved.identity = host->disk.identity;
	host->boot = draw_boot(world);
	table_init(&host->peers);
	heap_init(&host->waiting);
	if (world->rotates)
		host->keys = host_keys_new(world->keyring);
	host_restart(host);
	if (host->index == 0 && !world->is_unattended)
		host_bootstrap(host);
	return host;
}

void
host_bootstrap(struct host *host)
{
	(void)host_ask(host, (struct input){.kind = INPUT_BOOTSTRAP});
}

void
host_boot(struct host *host)
{
	assert(host->node == NULL);
	host->boot = draw_boot(host->world);
	host->clock.offset_ms +=
		(int64_t)(host_now(host).mono_us / MS_US) - (int64_t)(BOOT_US / MS_US);
	set_mono(host, BOOT_US);
}

/* --- ending --- */

static void
end_life(struct host *host)
{
	struct network *network = &host->world->network;

	traffic_end(host);
	if (host->keys != NULL)
		rotation_fini(&host->keys->rotation);
	sealing_stop(host);
	node_free(host->node);
	host->node = NULL;
	if (host->recording != host->snapshot.recording)
		recording_free(host->recording);
	host->recording = NULL;
	host->stalled = false;
	host->fault_us = network->now_us;
	host->epoch++;
	heap_cancel(&network->events, &host->tick->timer);
}

void
world_free(struct world *world)
{
	if (world == NULL)
		return;
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL)
			end_life(world->hosts[i]);
	for (size_t i = 0; i < world->count; i++) {
		struct host *host = world->hosts[i];

		disk_fini(&host->disk);
		disk_fini(&host->saved);
		disk_fini(&host->snapshot.disk);
		forget_snapshot(host);
		table_fini(&host->peers);
		heap_fini(&host->waiting);
		buffer_fini(&host->handed_sessions);
		host_keys_free(host->keys);
		free(host->tick);
		free(host);
	}
	network_fini(&world->network);
	paths_fini(&world->paths);
	keyring_free(world->keyring);
	free(world->hosts);
	free(world);
}

static void
check_disk(const struct host *host)
{
	if (host->node != NULL && host->settings.keeps)
		disk_check(&host->disk, host->node);
}

void
host_stop(struct host *host)
{
	if (host->settings.keeps) {
		host->disk.clocks = host_clocks(host);
		host_save_peers(host);
	}
	if (host->keys != NULL)
		host_keys_save(host);
	disk_commit(&host->disk);
	host_crash(host);
}

void
host_reload(struct host *host, uint64_t gap_us)
{
	uint64_t fault_us = host->fault_us;

	host->is_reloading = true;
	host_stop(host);
	/* A reload does not excuse a death. */
	host->fault_us = fault_us;
	link_post(event_new(EVENT_RELOADED, 0, bytes_of(NULL, 0)), host, host,
		host->world->network.now_us + gap_us);
}

void
host_crash(struct host *host)
{
	check_disk(host);
	disk_commit_due(&host->disk, host->world->network.now_us);
	disk_crash(&host->disk);
	end_life(host);
}

/* --- disks --- */

void
host_save(struct host *host)
{
	disk_commit_due(&host->disk, host->world->network.now_us);
	disk_copy(&host->saved, &host->disk);
}

void
host_replace_disk(struct host *host, struct disk *disk)
{
	assert(host->node == NULL && disk != &host->disk);
	if (disk == NULL) {
		disk_fini(&host->disk);
		disk_init(&host->disk);
		draw_id(host->world, host->disk.identity.id);
		return;
	}
	disk_commit_due(disk, host->world->network.now_us);
	disk_copy(&host->disk, disk);
}

void
host_lose_journal(struct host *host)
{
	struct remembered_peer peers[PEER_COUNT_MAX];
	size_t count = host->disk.peer_count;

	memcpy(peers, host->disk.peers, sizeof(peers));
	host_replace_disk(host, NULL);
	memcpy(host->disk.peers, peers, sizeof(peers));
	host->disk.peer_count = count;
}

void
host_rename(struct host *host)
{
	struct identity *identity = &host->disk.identity;

	identity->former = short_id_of(identity->id);
	draw_id(host->world, identity->id);
}

void
world_check_disks(const struct world *world)
{
	for (size_t i = 0; i < world->count; i++)
		check_disk(world->hosts[i]);
}

/* --- memory --- */

void
host_remember(struct host *host)
{
	assert(host->node != NULL && host->recording != NULL);
	forget_snapshot(host);
	disk_commit(&host->disk);
	disk_copy(&host->snapshot.disk, &host->disk);
	host->snapshot.recording = host->recording;
	host->snapshot.input_count = host->recording->count;
	host->snapshot.clocks = host_clocks(host);
	host->snapshot.fingerprint = host->node->store.fingerprint;
}

/* The peers know nothing of streams that were open when the snapshot was taken. */
static void
close_streams(struct host *host)
{
	const struct table *streams = &host->node->exchanges.by_stream;
	const struct exchange *exchange;
	size_t cursor = 0;

	while ((exchange = table_next(streams, &cursor)) != NULL) {
		(void)host_give(host, (struct input){.kind = INPUT_STREAM_CLOSED,
					      .stream = exchange->stream});
		cursor = 0;
	}
}

void
host_put_back(struct host *host)
{
	const struct snapshot *snapshot = &host->snapshot;
	uint64_t now_us = host->world->network.now_us;

	if (host->node != NULL)
		end_life(host);
	host->recording = snapshot->recording;
	recording_cut(host->recording, snapshot->input_count);
	host->node = recording_play(host->recording);
	assert(host->node->store.fingerprint == snapshot->fingerprint);
	disk_copy(&host->disk, &snapshot->disk);
	host->settings = host->recording->settings;
	host->address = host->settings.address;
	host->boot = snapshot->clocks.boot;
	host->aged_ms =
		(int64_t)(snapshot->clocks.true_us / MS_US) - (int64_t)(now_us / MS_US);
	set_mono(host, snapshot->clocks.now.mono_us);
	sealing_start(host);
	close_streams(host);
	traffic_settle(host);
}

/* --- other faults --- */

void
host_stall(struct host *host)
{
	assert(host->node != NULL);
	host->stalled = true;
	heap_cancel(&host->world->network.events, &host->tick->timer);
}

void
host_resume(struct host *host)
{
	assert(host->stalled);
	host->stalled = false;
	host->fault_us = host->world->network.now_us;
	traffic_release(host);
}

/* --- time --- */

void
world_run_to(struct world *world, uint64_t at_us)
{
	struct event *event;

	while ((event = network_next(&world->network, at_us)) != NULL)
		traffic_handle(world->hosts[event->to], event);
}

void
world_run(struct world *world, uint64_t span_us)
{
	world_run_to(world, world->network.now_us + span_us);
}

/* The condition is looked at so often. */
#define LOOK_INTERVAL_US MS_US

bool
world_run_until(struct world *world, world_condition condition, const void *context,
	uint64_t span_us)
{
	uint64_t until_us = world->network.now_us + span_us;

	while (!condition(world, context)) {
		if (world->network.now_us >= until_us)
			return false;
		world_run(world, LOOK_INTERVAL_US);
	}
	return true;
}

void
world_check(const struct world *world)
{
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL)
			node_check(world->hosts[i]->node);
}

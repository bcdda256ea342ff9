/* SPDX-License-Identifier: MIT */
#include "sim/setup/cluster.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "base/now.h"
#include "base/size.h"
#include "gossip/broadcast/merge.h"
#include "gossip/broadcast/source.h"
#include "gossip/membership/borders.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/overlay.h"
#include "gossip/node.h"
#include "gossip/membership/remembered.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/types.h"
#include "sim/world/recording.h"
#include "sim/world/traffic.h"
#include "wire/record.h"

/* Time over which the hosts start. */
#define START_US SECOND_US

/* After this all nodes have measured round trips. */
#define SETTLE_US (3 * SECOND_US)

/* The members of a zone that can be ends of links to another zone: one more than there
 * are links, in case that one is suspected. */
#define LINK_END_COUNT (BORDER_LINK_COUNT + 1)

#define WAIT_MAX_US (600 * SECOND_US)

/* --- who knows whom --- */

static const struct record *
own_record(const struct node *node)
{
	return store_find(&node->store, SPACE_MEMBERS,
		bytes_of(node->members.self->id, NODE_ID_SIZE));
}

size_t
member_record_len(const struct world *world, size_t host)
{
	const struct node *node = world->hosts[host]->node;
	struct record_view view = record_view(&node->store, own_record(node));

	return record_len(&view);
}

/* So long no node may change its zone until all are taken to have found theirs, and so
 * long that may take. */
#define ZONES_STAY_US (10 * SECOND_US)
#define ZONES_MAX_US (60 * SECOND_US)

/* The member record of a host and its source. Gathered once for all, since looking them
 * up for each pair of hosts takes longer than all the rest. */
struct card {
	struct host *host;
	uint64_t zone_id;
	uint64_t place; /* on a ring of the overlay, or at a border */
	struct record_view view;
	uint64_t hash;
	struct source source;
};

static void
introduce(struct host *to, const struct card *card)
{
	(void)merge_record(
		&to->node->merge, &card->view, card->hash, &card->source, host_now(to));
}

static int
compare_places(const void *a, const void *b)
{
	const struct card *first = a;
	const struct card *second = b;

	return first->place < second->place ? -1 : first->place > second->place;
}

static void
join_ring(struct card *cards, size_t count, size_t ring)
{
	for (size_t i = 0; i < count; i++)
		cards[i].place = cards[i].host->node->members.self->ring_hash[ring];
	qsort(cards, count, sizeof(*cards), compare_places);
	for (size_t i = 0; i < count; i++) {
		const struct card *next = &cards[(i + 1) % count];

		if (next != &cards[i]) {
			introduce(cards[i].host, next);
			introduce(next->host, &cards[i]);
		}
	}
}

static int
compare_ages(const void *a, const void *b)
{
	const struct card *first = a;
	const struct card *second = b;

	if (first->view.stamp != second->view.stamp)
		return first->view.stamp < second->view.stamp ? -1 : 1;
	return first->source.member < second->source.member ? -1 : 1;
}

/* Introduces each host and its ancestors in the broadcast tree to each other. */
static void
join_tree(struct card *cards, size_t count)
{
	size_t *children = mem_new_array(count * TREE_ARITY, sizeof(*children));

	qsort(cards, count, sizeof(*cards), compare_ages);
	for (size_t i = 1; i < count; i++) {
		const struct member *member = cards[i].host->node->members.self;
		size_t depth = 0;
		size_t at = 0;
		size_t *child;

		do {
			introduce(cards[i].host, &cards[at]);
			introduce(cards[at].host, &cards[i]);
			child = &children[at * TREE_ARITY +
					  overlay_digit(member, depth++)];
			at = *child;
		} while (at != 0);
		*child = i;
	}
	free(children);
}

/* The cards of one zone. */
struct zone {
	struct card *cards;
	size_t count;
};

/* Brings the members of a zone that links to the other zone may end at to the front. */
static size_t
choose_ends(const struct zone *zone, const struct zone *other)
{
	for (size_t i = 0; i < zone->count; i++)
		zone->cards[i].place =
			~border_rank(zone->cards[i].host->node->members.self,
				other->cards[0].zone_id);
	qsort(zone->cards, zone->count, sizeof(*zone->cards), compare_places);
	return zone->count < LINK_END_COUNT ? zone->count : LINK_END_COUNT;
}

/* Introduces those who may be ends of the links between two zones, in both of them. */
static void
join_zones(const struct zone *zone, const struct zone *other)
{
	struct card *ends[2 * LINK_END_COUNT];
	size_t near_count = choose_ends(zone, other);
	size_t count = near_count + choose_ends(other, zone);

	for (size_t i = 0; i < count; i++)
		ends[i] = i < near_count ? &zone->cards[i]
					 : &other->cards[i - near_count];
	for (size_t i = 0; i < count; i++)
		for (size_t j = 0; j < count; j++)
			if (j != i)
				introduce(ends[i]->host, ends[j]);
}

static int
compare_zones(const void *a, const void *b)
{
	const struct card *first = a;
	const struct card *second = b;

	return first->zone_id < second->zone_id ? -1 : first->zone_id > second->zone_id;
}

/* Introduces only those who are neighbours in the overlay. */
static void
join_neighbours(struct card *cards, size_t count, size_t ring_count)
{
	struct zone *zones = mem_new_array(count, sizeof(*zones));
	size_t zone_count = 0;

	qsort(cards, count, sizeof(*cards), compare_zones);
	for (size_t i = 0; i < count; i++) {
		if (i == 0 || cards[i].zone_id != cards[i - 1].zone_id)
			zones[zone_count++].cards = &cards[i];
		zones[zone_count - 1].count++;
	}
	for (size_t i = 0; i < zone_count; i++) {
		for (size_t ring = 0; ring < ring_count; ring++)
			join_ring(zones[i].cards, zones[i].count, ring);
		join_tree(zones[i].cards, zones[i].count);
	}
	for (size_t i = 0; i < zone_count; i++)
		for (size_t j = 0; j < i; j++)
			join_zones(&zones[i], &zones[j]);
	free(zones);
}

static void
join_all(struct card *cards, size_t count)
{
	for (size_t i = 0; i < count; i++)
		for (size_t j = 0; j < count; j++)
			if (j != i)
				introduce(cards[i].host, &cards[j]);
}

static void
complete_sync(struct node *node)
{
	readiness_initialize(&node->readiness, INIT_JOINED);
	readiness_become_synced(&node->readiness);
	remembered_activate(&node->members);
}

void
cluster_introduce(struct world *world, enum views views)
{
	struct card *cards = mem_new_array(world->count, sizeof(*cards));

	for (size_t i = 0; i < world->count; i++) {
		const struct node *node = world->hosts[i]->node;
		const struct record *record = own_record(node);

		cards[i] = (struct card){
			.host = world->hosts[i],
			.zone_id = node->members.self->zone_id,
			.view = record_view(&node->store, record),
			.hash = record->hash,
			.source = {.member = node->members.self->short_id,
				.address = node->settings.address,
				.streamed = true},
		};
	}
	if (views == VIEWS_FEW)
		join_neighbours(cards, world->count, world->settings.neighbour_rings);
	else
		join_all(cards, world->count);
	free(cards);
	for (size_t i = 0; i < world->count; i++) {
		complete_sync(world->hosts[i]->node);
		traffic_settle(world->hosts[i]);
	}
}

/* --- clusters --- */

struct world *
cluster_empty(const struct options *options, const char *strategy, uint64_t seed)
{
	struct world *world = world_new(&options->path, seed);

	world->settings = options->settings;
	(void)strategy_set(&world->settings, strategy);
	world->paths.region_rtt_us = options->region_rtt_us;
	world->paths.region_count = options->region_count;
	world->paths.hub_count = (size_t)options->hubs;
	world->is_encrypted = options->is_encrypted;
	if (options->command == COMMAND_KEYS) {
		world->rotates = true;
		world->settings.keeps = true;
		world->settings.seed_count = 1;
	}
	return world;
}

void
cluster_add(struct world *world, const struct options *options)
{
	struct settings usual = world->settings;
	bool slow = world->count < options->slow;
	struct host *host;
	char zone[32];

	if (slow)
		world->settings.byte_budget =
			size_clamp(options->slow_bytes_per_s / 10 * 9);
	if (options->zones != 0) {
		snprintf(
			zone, sizeof(zone), "z%" PRIu64, world->count % options->zones);
		world->settings.zone = zone;
	}
	host = world_add(world);
	world->settings = usual;
	if (options->region_count != 0)
		host->region = host->index % options->region_count;
	host->bytes_per_s = slow ? options->slow_bytes_per_s : options->bytes_per_s;
}

static uint64_t
hash_zones(const struct world *world)
{
	uint64_t hash = 0;

	for (size_t i = 0; i < world->count; i++)
		hash = hash_pair(hash, world->hosts[i]->node->members.self->zone_id, 0);
	return hash;
}

/* Runs until all nodes have found their zones by measurement. */
static void
settle_zones(struct world *world)
{
	uint64_t begin_us = world->network.now_us;
	uint64_t changed_us = begin_us;
	uint64_t before = hash_zones(world);

	while (world->network.now_us < changed_us + ZONES_STAY_US &&
		world->network.now_us < begin_us + ZONES_MAX_US) {
		uint64_t hash;

		world_run(world, SECOND_US);
		hash = hash_zones(world);
		if (hash != before)
			changed_us = world->network.now_us;
		before = hash;
	}
}

/* Runs until no node backs off for the start of the others. */
static void
outlast_mass_join(struct world *world)
{
	for (size_t i = 0; i < world->count; i++) {
		const struct host *host = world->hosts[i];

		while (mass_join_is_on(&host->node->members, host_now(host).mono_us) &&
			world->network.now_us < WAIT_MAX_US)
			world_run(world, SECOND_US);
	}
}

struct world *
cluster_new(const struct options *options, const char *strategy, uint64_t seed)
{
	struct world *world = cluster_empty(options, strategy, seed);

	if (options->views == VIEWS_FEW) {
		struct settings *settings = &world->settings;

		/* Reconciliation would spread all members, and a node that knows few
		 * members would send to each of them directly. */
		settings->repair_interval_us = UINT64_C(1) << 50;
		settings->direct_count_max = 1;
	}
	/* All hosts measure the first voter at once, which would swamp a slow one. */
	world->is_unattended = true;
	/* Nodes that start at the same instant would act in step. */
	for (uint64_t i = 0; i < options->nodes; i++) {
		world_run_to(world, i * START_US / options->nodes);
		cluster_add(world, options);
		if (i == min(options->slow, options->nodes - 1))
			host_bootstrap(world->hosts[i]);
	}
	cluster_introduce(world, options->views);
	outlast_mass_join(world);
	world_run(world, SETTLE_US);
	if (options->views != VIEWS_FEW && options->zones == 0)
		settle_zones(world);
	return world;
}

void
cluster_write(struct world *world, size_t host, const char *key, size_t value_size)
{
	uint8_t *value = mem_new(value_size + 1);
	enum err err = host_ask(
		world->hosts[host], (struct input){.kind = INPUT_SET,
					    .key = bytes_of_string(key),
					    .bytes = bytes_of(value, value_size)});

	assert(err == ERR_OK);
	(void)err;
	free(value);
}

double
cluster_wait(struct world *world, world_condition condition, uint64_t begin_us)
{
	if (!world_run_until(world, condition, NULL, WAIT_MAX_US))
		return (double)NAN;
	return (double)(world->network.now_us - begin_us) / 1e6;
}

/* --- single hosts --- */

uint64_t
host_life(const struct host *host)
{
	return host->node == NULL ? 0 : host->epoch + 1;
}

bool
host_is_synced(const struct host *host)
{
	return host->node != NULL && readiness_is_synced(&host->node->readiness);
}

bool
host_is_initialized(const struct host *host)
{
	return host->node != NULL && node_init_state(host->node) != INIT_NONE;
}

bool
host_has_joined(const struct host *host)
{
	return host->node != NULL && node_init_state(host->node) >= INIT_JOINED;
}

bool
host_has_seed(const struct host *host, const struct host *seed)
{
	struct address address = host_seed_address(seed);

	return seed->index < host->settings.seed_count &&
	       address_equal(&address, &seed->address);
}

/* --- conditions --- */

void
time_track(uint64_t *time_us, bool holds, uint64_t value_us)
{
	if (!holds)
		*time_us = DEADLINE_NONE;
	else if (*time_us == DEADLINE_NONE)
		*time_us = value_us;
}

bool
world_agrees(const struct world *world, const void *context)
{
	const struct node *first = NULL;

	(void)context;
	for (size_t i = 0; i < world->count; i++) {
		const struct node *node = world->hosts[i]->node;

		if (node == NULL)
			continue;
		if (first != NULL &&
			node->store.fingerprint != first->store.fingerprint)
			return false;
		first = node;
	}
	return true;
}

bool
world_has_no_lossy(const struct world *world, const void *context)
{
	(void)context;
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL &&
			world->hosts[i]->node->members.self->is_lossy)
			return false;
	return true;
}

bool
world_is_synced(const struct world *world, const void *context)
{
	struct status status = {.synced = true};

	(void)context;
	for (size_t i = 0; i < world->count && status.synced; i++)
		if (world->hosts[i]->node != NULL)
			node_status(world->hosts[i]->node, &status);
	return status.synced;
}

size_t
running_count(const struct world *world)
{
	size_t count = 0;

	for (size_t i = 0; i < world->count; i++)
		count += world->hosts[i]->node != NULL;
	return count;
}

/* Whether the member runs on its host now. A former node of that host has another id.
 */
static bool
is_running(const struct world *world, const struct member_view *view)
{
	const struct node *node = world->hosts[world_index(view->name)]->node;

	return node != NULL &&
	       memcmp(view->id, node->members.self->id, NODE_ID_SIZE) == 0;
}

static bool
knows_only_running(const struct world *world, const struct node *node)
{
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(node, &cursor, &view))
		if (view.state == MEMBER_ALIVE && !is_running(world, &view))
			return false;
	return true;
}

const char *
world_doubt(const struct world *world, char text[DOUBT_SIZE])
{
	size_t running = running_count(world);

	text[0] = '\0';
	/* Comparing numbers is cheap, so all nodes go through that first. */
	for (size_t i = 0; i < world->count && text[0] == '\0'; i++) {
		const size_t *counts;

		if (world->hosts[i]->node == NULL)
			continue;
		counts = world->hosts[i]->node->members.state_count;
		if (counts[MEMBER_ALIVE] != running || counts[MEMBER_SUSPECT] != 0)
			snprintf(text, DOUBT_SIZE,
				"%zu nodes are running, but n%zu sees %zu alive and "
				"%zu suspect",
				running, i, counts[MEMBER_ALIVE],
				counts[MEMBER_SUSPECT]);
	}
	for (size_t i = 0; i < world->count && text[0] == '\0'; i++)
		if (world->hosts[i]->node != NULL &&
			!knows_only_running(world, world->hosts[i]->node))
			snprintf(text, DOUBT_SIZE, "n%zu sees a stopped node as alive",
				i);
	return text;
}

bool
world_knows_all(const struct world *world, const void *context)
{
	char text[DOUBT_SIZE];

	(void)context;
	return world_doubt(world, text)[0] == '\0';
}

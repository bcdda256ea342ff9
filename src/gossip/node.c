/* SPDX-License-Identifier: MIT */
#include "gossip/node_parts.h"

#include <assert.h>
#include <stdcountof.h>
#include <stdlib.h>

#include "base/budget.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/pack.h"
#include "base/table.h"
#include "format/kept.h"
#include "gossip/broadcast/demand.h"
#include "gossip/broadcast/pacing.h"
#include "gossip/membership/crossings.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/loss.h"
#include "gossip/membership/mass_failure.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/routes.h"
#include "gossip/node.h"
#include "gossip/request.h"
#include "gossip/settle/host.h"
#include "gossip/settle/locks.h"
#include "gossip/settle/post.h"
#include "gossip/state/tombstones.h"
#include "gossip/sync/completion.h"
#include "gossip/sync/peer.h"
#include "gossip/sync/seeds.h"
#include "gossip/sync/sync_member.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/record.h"

/* With how many symbols the state of a suspect is compared. */
#define SUSPECT_SYMBOL_COUNT 64

/* --- making --- */

static void
copy_settings(struct node *node, const struct settings *settings)
{
	const char **texts[NODE_TEXT_COUNT] = {&node->settings.name,
		&node->settings.zone, &node->settings.software,
		&node->settings.cluster};

	assert(settings->name[0] != '\0' &&
		strlen(settings->name) <= NODE_NAME_LEN_MAX);
	node->settings = *settings;
	for (size_t i = 0; i < NODE_TEXT_COUNT; i++) {
		node->texts[i] = mem_copy_string(*texts[i]);
		*texts[i] = node->texts[i];
	}
}

static void
init_state(struct node *node)
{
	const struct settings *settings = &node->settings;

	prng_init(&node->prng, settings->seed);
	node->header = (struct header){
		.version = WIRE_VERSION,
		.features = WIRE_FEATURES,
		.cluster = header_cluster(settings->cluster),
		.sender = settings->identity.start,
	};
	hlc_observe(&node->hlc, settings->stamp_last);
	hlc_advance(&node->hlc, node->now.wall_ms, 0, settings->away_ms);
	store_init(&node->store, node->header.cluster, settings->state_size_max,
		settings->tombstone_life_ms);
	store_tick(&node->store, node->now.mono_us / MS_US);
	disk_rows_init(&node->disk_rows, &node->store, settings, node->now);
	dirty_init(&node->shown, SIZE_MAX / 2);
	table_set_seed(&node->store.by_hash, prng_next(&node->prng));
	table_set_seed(&node->store.owners.by_id, prng_next(&node->prng));
	members_init(&node->members, settings->member_count_max);
	node->members.extension = (struct member_extension){
		.size = sizeof(struct sync_member),
		.init = demand_init_member,
		.reset = sync_member_reset,
	};
	node->members.mass_join.readiness = &node->readiness;
	node->members.remembered.life_ms = settings->tombstone_life_ms;
	table_set_seed(&node->members.by_short_id, prng_next(&node->prng));
	table_set_seed(&node->members.by_start, prng_next(&node->prng));
	node->crossings.members = &node->members;
	outputs_init(&node->outputs);
	node->drops.outputs = &node->outputs;
	outbox_init(&node->outbox, &node->header, settings->packet_size_max);
}

static void
init_dissemination(struct node *node)
{
	const struct settings *settings = &node->settings;

	overlay_init(&node->overlay, &node->members, settings->neighbour_rings,
		settings->direct_count_max);
	mongering_init(&node->mongering, settings, &node->store, &node->members,
		&node->outbox, &node->prng, node->now.mono_us);
	plumtree_init(&node->plumtree, settings, &node->store, &node->members,
		&node->overlay, &node->outbox, &node->news);
	table_set_seed(&node->plumtree.missing.by_hash, prng_next(&node->prng));
	reach_init(&node->reach, &node->members, &node->store, &node->plumtree,
		&node->outbox, &node->probes);
	node->own_writes = (struct own_writes){
		.store = &node->store,
		.news = &node->news,
		.hlc = &node->hlc,
	};
	budget_init(&node->own_writes.writes, settings->write_rate_max, SECOND_US);
}

static void
init_membership(struct node *node)
{
	const struct settings *settings = &node->settings;

	suspicions_init(&node->suspicions, settings);
	probes_init(&node->probes, settings, &node->members, &node->store, &node->hlc,
		&node->outbox, &node->prng, node->now.mono_us);
	node->probes.readiness = &node->readiness;
	node->probes.voter_list = &node->quorum.voters.list.id;
	relays_init(&node->relays, &node->probes, &node->outputs);
	own_address_init(
		&node->own_address, &settings->address, settings->is_advertised);
	node->self = (struct self){
		.settings = settings,
		.members = &node->members,
		.overlay = &node->overlay,
		.store = &node->store,
		.own_writes = &node->own_writes,
		.outbox = &node->outbox,
		.probes = &node->probes,
		.outputs = &node->outputs,
		.prng = &node->prng,
	};
	node->roster = (struct roster){
		.settings = settings,
		.members = &node->members,
		.store = &node->store,
		.overlay = &node->overlay,
		.suspicions = &node->suspicions,
		.probes = &node->probes,
		.self = &node->self,
		.outputs = &node->outputs,
	};
	node->zones = (struct zones){.members = &node->members,
		.overlay = &node->overlay,
		.probes = &node->probes,
		.self = &node->self};
	facts_init(&node->facts, &node->settings.identity, &node->store,
		&node->own_writes, &node->members, &node->outputs, node->now);
}

static void
init_reconciliation(struct node *node)
{
	const struct settings *settings = &node->settings;
	struct exchange_host host = {
		.members = &node->members,
		.store = &node->store,
		.hlc = &node->hlc,
		.readiness = &node->readiness,
		.merge = &node->merge,
		.crossings = &node->crossings,
		.drops = &node->drops,
		.probes = &node->probes,
		.outbox = &node->outbox,
		.uploads = &node->uploads,
		.header = &node->header,
		.now = &node->now,
		.datagram_sync = &node->datagram_sync,
		.fetches = &node->fetches,
		.voters = &node->quorum.voters.list,
		.synced_voters = &node->quorum.synced_list,
	};

	node->merge = (struct merge){
		.store = &node->store,
		.hlc = &node->hlc,
		.settings = settings,
		.members = &node->members,
		.own_writes = &node->own_writes,
		.roster = &node->roster,
		.plumtree = &node->plumtree,
		.news = &node->news,
		.drops = &node->drops,
	};
	exchanges_init(&node->exchanges, &host, &node->self, &node->roster,
		&node->outputs, settings);
	uploads_init(&node->uploads, &node->now, &node->outputs);
	fetches_init(&node->fetches, settings, &host, &node->exchanges);
	table_set_seed(&node->fetches.by_hash, prng_next(&node->prng));
	node->datagram_sync = (struct datagram_sync){
		.settings = settings,
		.store = &node->store,
		.plumtree = &node->plumtree,
		.outbox = &node->outbox,
	};
	node->anti_entropy = (struct anti_entropy){
		.settings = settings,
		.members = &node->members,
		.store = &node->store,
		.probes = &node->probes,
		.exchanges = &node->exchanges,
		.datagram_sync = &node->datagram_sync,
		.wanted = &node->fetches.by_hash,
		.uploads = &node->uploads,
		.pacing = &node->plumtree.pacing,
		.missing = &node->plumtree.missing,
		.compare_at_us = DEADLINE_NONE,
	};
}

static void
init_quorum(struct node *node)
{
	const struct quorum_host host = {
		.settings = &node->settings,
		.now = &node->now,
		.store = &node->store,
		.hlc = &node->hlc,
		.readiness = &node->readiness,
		.own_writes = &node->own_writes,
		.dirty = &node->disk_rows.dirty,
		.members = &node->members,
		.roster = &node->roster,
		.self = &node->self,
		.probes = &node->probes,
		.loss = &node->loss,
		.exchanges = &node->exchanges,
		.outbox = &node->outbox,
		.outputs = &node->outputs,
	};

	quorum_init(&node->quorum, &host);
}

struct node *
node_new(const struct settings *settings, struct now now)
{
	struct node *node = mem_new(sizeof(*node));

	assert(settings->address.port != 0);
	assert(settings->identity.start != 0);
	node->now = now;
	node->asked_us = now.mono_us;
	copy_settings(node, settings);
	init_state(node);
	init_dissemination(node);
	init_membership(node);
	init_reconciliation(node);
	self_start(&node->self, now);
	assert(node->members.self != NULL);
	init_quorum(node);
	join_init(&node->join, &node->first_sync, &node->settings, &node->exchanges,
		&node->prng);
	first_sync_init(&node->first_sync, &node->settings, &node->exchanges,
		&node->join.seeds);
	return node;
}

void
node_free(struct node *node)
{
	if (node == NULL)
		return;
	quorum_fini(&node->quorum);
	join_fini(&node->join);
	exchanges_fini(&node->exchanges);
	fetches_fini(&node->fetches);
	reach_fini(&node->reach);
	plumtree_fini(&node->plumtree);
	mongering_fini(&node->mongering);
	news_fini(&node->news);
	relays_fini(&node->relays);
	probes_fini(&node->probes);
	suspicions_fini(&node->suspicions);
	outbox_fini(&node->outbox);
	outputs_fini(&node->outputs);
	members_fini(&node->members);
	dirty_fini(&node->shown);
	disk_rows_fini(&node->disk_rows);
	store_fini(&node->store);
	for (size_t i = 0; i < NODE_TEXT_COUNT; i++)
		free(node->texts[i]);
	free(node);
}

void
node_turn(struct node *node, struct now now)
{
	assert(now.mono_us >= node->now.mono_us);
	remembered_age(&node->members, now.mono_us / MS_US - node->now.mono_us / MS_US,
		readiness_is_synced(&node->readiness));
	hlc_advance(&node->hlc, now.wall_ms, node->now.mono_us / MS_US,
		now.mono_us / MS_US);
	node->now = now;
	node->plumtree.recent.now_us = now.mono_us;
	if (!readiness_is_synced(&node->readiness))
		node->plumtree.recent.synced_us = now.mono_us;
	store_tick(&node->store, now.mono_us / MS_US);
}

/* --- persistent state --- */

/* Takes what this node's record of its last run says, if the row is that record. */
static void
restore_self(struct node *node, const struct row *row)
{
	struct reader reader = reader_of(row->value);
	struct record_view view;
	struct member_info info;

	if (!bytes_equal(row->key, bytes_of(node->members.self->id, NODE_ID_SIZE)) ||
		record_read(&reader, &view) != ERR_OK ||
		member_info_read(view.value, &info) != ERR_OK)
		return;
	zones_restore(&node->zones, info.zone, node->now);
	node->quorum.lacks_leases = info.features < WIRE_FEATURES_VOTERS;
}

enum err
node_restore(struct node *node, const struct row *row, struct now now)
{
	uint64_t stamp;
	enum err err;

	node_turn(node, now);
	assert(node->members.count == 1);
	if (row->table == KEPT_OWN)
		return quorum_restore(&node->quorum, row);
	err = disk_rows_restore(&node->disk_rows, row, &stamp);
	hlc_observe(&node->hlc, stamp);
	if (err == ERR_OK && row->table == KEPT_MEMBER)
		restore_self(node, row);
	return err;
}

void
node_restore_peer(struct node *node, const struct remembered_peer *peer)
{
	if (peer != NULL)
		remembered_restore(&node->members, peer);
	/* A snapshot of a running daemon has its former id as a peer. */
	if (node->settings.is_provisional)
		remembered_forget(&node->members, node->settings.identity.former);
	if (peer == NULL || remembered_sought_count(&node->members) != 0)
		completion_note_cluster(&node->exchanges);
}

void
node_restored(struct node *node, struct now now)
{
	struct item item = {0};

	assert(node->members.count == 1);
	node_turn(node, now);
	tombstones_end_restoring(&node->store.tombstones);
	roster_restore(&node->roster, now);
	join_restore(&node->join);
	quorum_restored(&node->quorum);
	while (node_next_own_ephemeral(node, &item))
		locks_restore(&node->quorum.locks, item.key, item.version);
}

void
node_listening(struct node *node, struct now now)
{
	node_turn(node, now);
	node->first_sync.start_us = node->join.alone_us = now.mono_us;
}

bool
node_next_row(struct node *node, struct row *ret_row)
{
	if (!disk_rows_next(&node->disk_rows, ret_row))
		return false;
	if (ret_row->table == KEPT_OWN)
		quorum_fill_row(&node->quorum, ret_row);
	return true;
}

static void
report_faults(struct node *node)
{
	self_set_faults(&node->self, node->quorum.post.is_failing,
		loss_is_high(&node->loss, node->now.mono_us), node->now);
}

void
node_flushed(struct node *node, uint64_t number, bool is_failing, struct now now)
{
	if (number == node->quorum.post.flushed &&
		is_failing == node->quorum.post.is_failing)
		return;
	node_turn(node, now);
	post_on_flushed(&node->quorum.post, number, is_failing);
	report_faults(node);
}

void
node_abstain(struct node *node, struct now now)
{
	struct prng *prng = &node->quorum.prng;

	node_turn(node, now);
	/* Copies of one memory image must not draw the same vote ID. */
	prng_init(prng, prng_next(prng) ^ now.mono_us ^ now.wall_ms << 20);
	node->self.has_clone = true;
}

struct changes
node_changes(const struct node *node)
{
	return node->disk_rows.dirty.changes;
}

void
node_tell_all(struct node *node)
{
	disk_rows_tell_all(&node->disk_rows);
	quorum_note_rows(&node->quorum);
}

uint64_t
node_rows_size(const struct node *node)
{
	return disk_rows_size(&node->disk_rows);
}

uint64_t
node_stamp(const struct node *node)
{
	return node->hlc.last;
}

uint64_t
node_up_ms(const struct node *node)
{
	return disk_rows_up_ms(&node->disk_rows);
}

enum init_state
node_init_state(const struct node *node)
{
	return readiness_origin(&node->readiness);
}

uint64_t
node_peers_version(const struct node *node)
{
	return node->members.remembered.version;
}

/* --- time --- */

/* Pings neighbours whose round trip is uncertain, since timeouts follow from it, and
 * their next probe may be minutes away. */
static void
measure_neighbours(struct node *node)
{
	for (size_t i = 0; i < node->overlay.count; i++) {
		const struct member *member = node->overlay.neighbours[i].member;

		assert(member != node->members.self);
		if (!member_needs_measuring(member))
			continue;
		probes_start(&node->probes, PROBE_MEASURE, member, node->now.mono_us);
		probes_on_request(
			&node->probes, member, member->heard_us, node->now.mono_us);
	}
}

/* An inflated response time would delay the detection of that member's crash. */
static void
measure_inflated(struct node *node)
{
	const struct member *member = members_find_inflated(
		&node->members, &node->inflated_cursor, node->now.mono_us);

	if (member != NULL)
		probes_start(&node->probes, PROBE_MEASURE, member, node->now.mono_us);
}

/* Only nodes that have measured a newcomer declare it dead, and in a large cluster the
 * schedule rarely chooses one of them. */
static void
watch_newcomer(struct node *node)
{
	const struct member *next = node->overlay.places[0];

	if (!node->overlay.direct && next != NULL && next->rtt_us != 0 &&
		node->now.mono_us < member_is_new_until_us(next))
		probes_start(&node->probes, PROBE_ROUND, next, node->now.mono_us);
}

/* While members fail, the successor may be a stand-in that has missed writes, and the
 * scheduled probes may all go to the dead. */
static void
compare_with_successor(struct node *node)
{
	const struct member *next = node->overlay.places[0];

	if (node->members.state_count[MEMBER_SUSPECT] > 1 && next != NULL &&
		!anti_entropy_agrees(&node->anti_entropy, next))
		probes_start(&node->probes, PROBE_MEASURE, next, node->now.mono_us);
}

/* Something may keep packets away, but not streams. So this node also compares its
 * state with a suspect over a stream, which shows that the suspect is alive. */
static void
try_stream(struct node *node, uint64_t short_id)
{
	const struct member *member = members_find(&node->members, short_id);

	if (member != NULL && member->state == MEMBER_SUSPECT)
		(void)anti_entropy_with(
			&node->anti_entropy, member, SUSPECT_SYMBOL_COUNT, node->now);
}

/* For so long after a stream, a member may be one that only streams reach. */
#define STREAMED_US (2 * SECOND_US)

/* Streams are rate-limited, so one that has just cleared a suspicion can delay the
 * next. The verification of such a member then tries again, unless other suspects need
 * their turn. */
static bool
warrants_stream(const struct node *node, const struct probe_failure *failure,
	const struct member *member)
{
	uint64_t streamed_us = sync_member_of(member)->streamed_us;

	if (probe_rules(failure->kind)->on_failure == FAIL_STREAM ||
		failure->sender != 0 || member_is_deaf(&node->members, member))
		return true;
	return node->members.state_count[MEMBER_SUSPECT] == 1 && streamed_us != 0 &&
	       node->now.mono_us - streamed_us < STREAMED_US;
}

/* Other members ping each member about once in a round. */
#define UNASKED_ROUNDS 30

/* Notices when nobody pings this node though others answer it: they do not have it as a
 * member. */
static void
look_unasked(struct node *node)
{
	uint64_t span_us = UNASKED_ROUNDS * node->settings.probe_interval_us;
	uint64_t now_us = node->now.mono_us;
	bool was_unasked = node->is_unasked;

	if (members_other_live_count(&node->members) == 0 ||
		mass_join_is_on(&node->members, now_us))
		node->asked_us = now_us;
	node->is_unasked = now_us - node->asked_us >= span_us &&
			   members_are_heard(&node->members, now_us - span_us);
	if (node->is_unasked && !was_unasked)
		outputs_notice(&node->outputs, NOTICE_UNASKED, "", NULL);
}

/* Lets one stream a turn go on, since it may take all that the byte budget has left. */
static void
wake_streams(struct node *node)
{
	uint32_t stream;

	assert(node->output.kind == OUTPUT_DATAGRAM);
	if (pacing_next_stream(&node->plumtree.pacing, node->now.mono_us, &stream))
		outputs_stream(&node->outputs, OUTPUT_STREAM_WAKE, stream, NULL);
}

/* Nobody answered a probe in its time. */
static void
on_failed(struct node *node, const struct probe_failure *failure)
{
	struct member *member = members_find(&node->members, failure->target);
	enum probe_on_failure action = probe_rules(failure->kind)->on_failure;

	switch (action) {
	case FAIL_IGNORED:
		break;
	case FAIL_SUSPECT:
	case FAIL_STREAM:
	case FAIL_REVERIFY:
	case FAIL_DEAD:
		roster_on_failed(&node->roster, failure, node->now);
		if (member != NULL && warrants_stream(node, failure, member))
			try_stream(node, failure->target);
		break;
	case FAIL_MOVE:
		if (member == NULL || !routes_on_silence(member))
			break;
		members_note(&node->members, member);
		outputs_notice(&node->outputs, NOTICE_MEMBER_MOVED, member->name,
			&member->address);
		relays_on_direct_ack(&node->relays, member, node->now.mono_us);
		break;
	case FAIL_SEED:
		/* An address is only this node's own when no other node is there. */
		seeds_on_answer(&node->join.seeds, &failure->address,
			failure->is_reflected ? node->header.sender : 0);
		break;
	case FAIL_RELAY:
		relays_on_failed(&node->relays, failure, node->now.mono_us);
		break;
	}
}

void
node_tick(struct node *node, struct now now)
{
	struct probe_failure failure;
	uint64_t round_at_us = node->probes.round_at_us;
	uint64_t late_us;

	node_turn(node, now);
	late_us = probes_tick(&node->probes, now);
	if (late_us != 0) {
		suspicions_delay(
			&node->suspicions, &node->members, late_us, now.mono_us);
		node->asked_us = now.mono_us;
	}
	if (node->probes.round_at_us != round_at_us) {
		bool is_mass_join = mass_join_is_on(&node->members, now.mono_us);

		if (!is_mass_join) {
			measure_neighbours(node);
			measure_inflated(node);
			watch_newcomer(node);
		}
		compare_with_successor(node);
		relays_on_round(&node->relays, now.mono_us);
		anti_entropy_on_round(&node->anti_entropy, now);
		join_on_round(&node->join);
		if (!is_mass_join)
			zones_on_round(&node->zones, now.mono_us - round_at_us, now);
	}
	while (probes_next_failed(&node->probes, &failure))
		on_failed(node, &failure);
	mass_failure_tick(&node->probes, &node->overlay, now.mono_us);
	loss_tick(&node->loss, &node->probes, now.mono_us);
	node->members.has_own_loss = loss_is_likely(&node->loss, now.mono_us);
	if (loss_is_high(&node->loss, now.mono_us) != node->members.self->is_lossy)
		report_faults(node);
	roster_tick(&node->roster, now);
	look_unasked(node);
	wake_streams(node);
	mongering_tick(&node->mongering, now.mono_us);
	anti_entropy_tick(&node->anti_entropy, now);
	exchanges_tick(&node->exchanges, now);
	fetches_tick(&node->fetches, now);
	uploads_tick(&node->uploads);
	join_tick(&node->join, now);
	first_sync_tick(&node->first_sync, now);
	self_tick(&node->self, now);
	facts_tick(&node->facts, now);
	quorum_tick(&node->quorum);
	reach_tick(&node->reach, now.mono_us);
}

static uint64_t
store_deadline_us(const struct node *node)
{
	uint64_t deadline_ms = store_deadline_ms(&node->store);

	return deadline_ms > DEADLINE_NONE / MS_US ? DEADLINE_NONE
						   : deadline_ms * MS_US;
}

uint64_t
node_deadline(const struct node *node)
{
	const uint64_t deadlines[] = {
		probes_deadline(&node->probes),
		loss_deadline(&node->loss),
		heap_deadline(&node->suspicions.timers),
		roster_deadline(&node->roster, node->now.mono_us),
		plumtree_deadline(&node->plumtree),
		mongering_deadline(&node->mongering),
		anti_entropy_deadline(&node->anti_entropy),
		exchanges_deadline(&node->exchanges),
		fetches_deadline(&node->fetches),
		uploads_deadline(&node->uploads),
		join_deadline(&node->join),
		first_sync_deadline(&node->first_sync),
		node->self.tell_at_us,
		facts_deadline(&node->facts),
		quorum_deadline(&node->quorum),
		reach_deadline(&node->reach),
		store_deadline_us(node),
	};
	uint64_t earliest = DEADLINE_NONE;

	for (size_t i = 0; i < countof(deadlines); i++)
		if (deadlines[i] < earliest)
			earliest = deadlines[i];
	return earliest;
}

/* --- streams --- */

enum err
node_stream_accept(struct node *node, const struct address *from, struct now now,
	uint32_t *ret_stream)
{
	node_turn(node, now);
	return exchanges_accept(&node->exchanges, from, ret_stream);
}

void
node_stream_connected(struct node *node, uint32_t stream, struct now now)
{
	node_turn(node, now);
	exchanges_connected(&node->exchanges, stream);
}

enum err
node_stream_receive(
	struct node *node, uint32_t stream, struct bytes bytes, struct now now)
{
	node_turn(node, now);

	uint64_t fetched = node->exchanges.fetched;
	enum err err = exchanges_receive(&node->exchanges, stream, bytes);

	/* Others take this node as a neighbour when it has pinged them. */
	if (node->exchanges.fetched != fetched &&
		!mass_join_is_on(&node->members, now.mono_us))
		measure_neighbours(node);
	return err;
}

size_t
node_stream_fill(struct node *node, uint32_t stream, uint8_t *data, size_t size)
{
	struct pacing *pacing = &node->plumtree.pacing;
	size_t len = pacing_hold_stream(pacing, stream, size, node->now.mono_us);

	assert(size > 0);
	if (len == 0)
		return 0;
	assert(len <= size);
	len = exchanges_fill(&node->exchanges, stream, data, len);
	pacing_count_stream(pacing, len, node->now.mono_us);
	return len;
}

void
node_stream_closed(struct node *node, uint32_t stream, struct now now)
{
	node_turn(node, now);
	exchanges_closed(&node->exchanges, stream);
}

/* --- addresses that the driver finds --- */

void
node_seed(struct node *node, const struct address *addresses, size_t count,
	struct now now)
{
	assert(count == 0 || addresses[0].port != 0);
	node_turn(node, now);
	seeds_on_resolved(&node->join.seeds, addresses, count);
}

void
node_route(struct node *node, const struct address *source, struct now now)
{
	node_turn(node, now);
	if (own_address_on_route(&node->own_address, source))
		self_move(&node->self, node->own_address.told, now);
}

/* --- outputs --- */

/* Announcements that can wait leave in a turn that there is anyway. */
static void
end_turn(struct node *node)
{
	quorum_end_turn(&node->quorum);
	mongering_take(&node->mongering, &node->news);
	plumtree_tick(&node->plumtree, node->now.mono_us);
	plumtree_flush(&node->plumtree, node->now.mono_us);
	mongering_flush(&node->mongering);
}

const struct output *
node_take_output(struct node *node)
{
	const struct output *output;

	end_turn(node);
	output = outputs_next(&node->outputs);
	if (output != NULL)
		return output;
	node->output.kind = OUTPUT_DATAGRAM;
	if (!outbox_next(&node->outbox, &node->output.address, &node->output.bytes))
		return NULL;
	crossings_count_datagram(&node->crossings, &node->output);
	return &node->output;
}

void
node_check(const struct node *node)
{
	store_check(&node->store);
	members_check(&node->members);
	overlay_check(&node->overlay);
	heap_check(&node->probes.timers);
	heap_check(&node->suspicions.timers);
	exchanges_check(&node->exchanges);
	fetches_check(&node->fetches);
	plumtree_check(&node->plumtree);
	mongering_check(&node->mongering);
	quorum_check(&node->quorum);
	seeds_check(&node->join.seeds);
	assert(node->outputs.first <= node->outputs.count);
	assert(node->anti_entropy.doubtful != 0 ||
		node->anti_entropy.compare_at_us == DEADLINE_NONE);
	assert(node->suspicions.timers.count ==
		node->members.state_count[MEMBER_SUSPECT]);
}

/* SPDX-License-Identifier: MIT */
/* Local requests about this node. */
#include "gossip/request.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/pack.h"
#include "gossip/membership/clock_skew.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/roster.h"
#include "gossip/node_parts.h"
#include "gossip/state/digest.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/anti_entropy.h"
#include "gossip/sync/busy_seed.h"
#include "gossip/sync/first_sync.h"
#include "wire/limits.h"
#include "wire/member_info.h"

const char *
drop_name(enum drop drop)
{
	static const char *const names[DROP_COUNT] = {
		[DROP_MALFORMED] = "malformed",
		[DROP_VERSION] = "version",
		[DROP_FOREIGN] = "foreign",
		[DROP_REFLECTED] = "reflected",
		[DROP_STREAM] = "stream",
		[DROP_STREAM_LIMIT] = "stream_limit",
		[DROP_STREAM_CUT] = "stream_cut",
		[DROP_SKETCH] = "sketch",
		[DROP_RECORD] = "record",
		[DROP_FLOOD] = "flood",
		[DROP_OVERSIZED] = "oversized",
		[DROP_UNSENT] = "unsent",
		[DROP_OPEN] = "open",
		[DROP_FOREIGN_KEY] = "foreign_key",
		[DROP_DAMAGED] = "damaged",
		[DROP_REPEATED] = "repeated",
		[DROP_UNPROVED] = "unproved",
		[DROP_LEGACY] = "legacy",
	};

	assert(drop < DROP_COUNT);
	return names[drop];
}

bool
node_has_too_old(const struct node *node)
{
	struct member_view view;
	size_t cursor = 0;

	if (roster_feature_level(&node->roster) >= WIRE_FEATURES_MIN)
		return false;
	while (node_next_member(node, &cursor, &view))
		if (member_view_is_too_old(&view))
			return true;
	return false;
}

/* Without any peer's clock, this host's may be the one that is behind. With only one,
 * either may be, so the later clock counts. */
static uint64_t
stamp_lead_ms(const struct node *node)
{
	int64_t offset_ms = clock_skew_offset_ms(&node->clock_skew, node->now);
	int64_t lead_ms = (int64_t)(hlc_stamp_ms(node->hlc.last) - node->now.wall_ms);

	if (node->clock_skew.count == 0)
		return 0;
	if (node->clock_skew.count > 1 || offset_ms > 0)
		lead_ms -= offset_ms;
	return lead_ms > 0 ? (uint64_t)lead_ms : 0;
}

struct now
node_now(const struct node *node)
{
	return node->now;
}

void
node_status(const struct node *node, struct status *ret_status)
{
	const struct address *busy_seed = busy_seed_find(&node->exchanges);
	const struct member *self = node->members.self;

	*ret_status = (struct status){
		.name = self->name,
		.cluster = node->settings.cluster,
		.address = self->address,
		.start = self->start,
		.leaving = node->self.is_leaving,
		.synced = readiness_is_synced(&node->readiness),
		.initialized = readiness_is_initialized(&node->readiness),
		.has_joined = readiness_origin(&node->readiness) >= INIT_JOINED,
		.synced_from_peer = readiness_origin(&node->readiness) == INIT_JOINED,
		.stale = first_sync_is_stale(&node->first_sync),
		.sync_state = first_sync_state(&node->first_sync),
		.agree_count = anti_entropy_agree_count(&node->anti_entropy),
		.key_count = node->store.live_count[SPACE_KEYS],
		.tombstone_count = node->store.tombstones.count,
		.tombstones_left_out = node->store.tombstones.left_out,
		.state_size = node->store.size,
		.backlog_size = node->plumtree.pacing.pushes.size +
				node->plumtree.pacing.answers.size,
		.copies_left_out = node->plumtree.pacing.left_out,
		.state_size_max = node->settings.state_size_max,
		.key_size_max = node->settings.key_size_max,
		.value_size_max = node->settings.value_size_max,
		.member_count_max = node->settings.member_count_max,
		.fingerprint = node->store.fingerprint,
		.health = node->probes.health.score,
		.up_us = node->now.mono_us - node->first_sync.start_us,
		.is_mass_join = mass_join_is_on(&node->members, node->now.mono_us),
		.is_unasked = node->is_unasked && !self->is_lossy,
		.foreign = node->drops.foreign,
		.outdated = node->drops.outdated,
		.stream_bytes_in = node->exchanges.bytes_in,
		.stream_bytes_out = node->exchanges.bytes_out,
		.border_bytes_out = node->crossings.bytes,
		.exchanges_started = node->exchanges.opened,
		.exchanges_done = node->exchanges.done,
		.records_applied = node->merge.applied,
		.records_duplicate = node->merge.duplicates,
		.last_stamp_ms = hlc_stamp_ms(node->hlc.last),
		.stamp_lead_ms = stamp_lead_ms(node),
		.clock_offset_ms = clock_skew_offset_ms(&node->clock_skew, node->now),
		.clock_error_ms = clock_skew_error_ms(&node->clock_skew, node->now),
		.clock_is_off = node->clock_skew.is_off,
		.write_rate_max = node->settings.write_rate_max,
		/* A node that is not synced does not know its members yet. */
		.feature_level = readiness_is_synced(&node->readiness)
					 ? roster_feature_level(&node->roster)
					 : 1,
	};
	if (busy_seed != NULL)
		ret_status->busy_seed = *busy_seed;
	ret_status->left_out_count =
		roster_left_out(&node->roster, ret_status->left_out);
	memcpy(ret_status->id, self->id, NODE_ID_SIZE);
	memcpy(ret_status->members, node->members.state_count,
		sizeof(ret_status->members));
	memcpy(ret_status->drops, node->drops.counts, sizeof(ret_status->drops));
	if (node->readiness.is_held && ret_status->initialized) {
		ret_status->is_synced_held = ret_status->synced;
		ret_status->synced = ret_status->initialized = false;
		ret_status->sync_state = SYNC_FETCHING;
	}
}

void
node_hold_synced(struct node *node, bool holds)
{
	node->readiness.is_held = holds;
}

void
node_ask_around(struct node *node, struct now now)
{
	node_turn(node, now);
	anti_entropy_ask_around(&node->anti_entropy, now);
}

void
node_ping(struct node *node, const uint8_t id[NODE_ID_SIZE], struct now now)
{
	const struct member *member;

	node_turn(node, now);
	member = members_find(&node->members, short_id_of(id));
	if (member != NULL && member != node->members.self)
		probes_start(&node->probes, PROBE_MEASURE, member, now.mono_us);
}

uint64_t
node_blinded_fingerprint(const struct node *node)
{
	uint8_t space[sizeof(uint64_t)];
	struct writer writer = writer_of(space, sizeof(space));

	write_u64(&writer, node->store.fingerprint);

	struct digest digest = digest_of(writer_bytes(&writer));
	struct reader reader = reader_of(bytes_of(digest.bytes, sizeof(digest.bytes)));

	return read_u64(&reader);
}

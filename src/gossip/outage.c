/* SPDX-License-Identifier: MIT */
#include "gossip/outage.h"

#include "base/hash.h"
#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/state/readiness.h"
#include "gossip/sync/completion.h"
#include "gossip/sync/sync_member.h"
#include "gossip/types.h"

/* In probe intervals: how long a member can be cut off without being suspected, and for
 * how long it usually is. The second is also the time that repairs take to spread. */
#define DETECTION_MAX 30
#define DETECTION_USUAL 5

/* Under constant writes, fingerprints may never agree. */
#define CATCH_UP_MS (60 * SECOND_MS)

/* Packet loss does not keep a write from two nodes for so long. */
#define HELD_UP_MS (1 * SECOND_MS)

static uint64_t
minus(uint64_t time_ms, uint64_t span_ms)
{
	return time_ms > span_ms ? time_ms - span_ms : 1;
}

static uint64_t
wall_ms_of(const struct node *node, uint64_t mono_us)
{
	return minus(node->now.wall_ms, (node->now.mono_us - mono_us) / MS_US);
}

static uint64_t
intervals_ms(const struct node *node, uint64_t count)
{
	return count * node->settings.probe_interval_us / MS_US;
}

static void
extend(struct outage *outage, uint64_t from_ms)
{
	if (!outage->is_open) {
		outage->from_ms = outage->returned_id = 0;
		outage->is_open = true;
	}
	outage->from_ms = earlier_ms(outage->from_ms, from_ms);
	outage->returned_us = outage->node->now.mono_us;
	outage->met_ms = outage->node->now.wall_ms;
}

/* A node that is in contact gets an answer to a probe in each interval. */
static void
follow_silence(struct outage *outage)
{
	const struct node *node = outage->node;
	const struct members *members = &node->members;
	uint64_t interval_us = node->settings.probe_interval_us;
	bool was_alone = outage->member_count == 1 && members->remembered.count == 0;

	if (!was_alone &&
		node->now.mono_us - outage->heard_us > interval_us + interval_us / 2)
		extend(outage, outage->heard_ms);
	if (was_alone || members->heard_us > outage->heard_us) {
		outage->heard_us = was_alone ? node->now.mono_us : members->heard_us;
		outage->heard_ms = wall_ms_of(node, outage->heard_us);
	}
}

/* In a large cluster, most members have not been heard for a long time. */
static uint64_t
last_contact_ms(const struct outage *outage, const struct member *member)
{
	const struct node *node = outage->node;
	uint64_t earliest_ms =
		minus(node->now.wall_ms, intervals_ms(node, DETECTION_MAX));
	uint64_t heard_ms = wall_ms_of(
		node, member->heard_us != 0 ? member->heard_us : outage->started_us);

	if (heard_ms < earliest_ms)
		return earliest_ms;
	return member->heard_us == 0 ? earlier_ms(heard_ms, outage->down_ms) : heard_ms;
}

static bool
is_dead(const struct member *member)
{
	return member->told_dead && member->state != MEMBER_ALIVE;
}

uint64_t
node_dead_sum(const struct node *node)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < node->members.count; i++) {
		const struct member *member = node->members.sorted[i];

		if (is_dead(member))
			sum += hash_pair(member->short_id, member->stamp, 0);
	}
	return sum;
}

static void
follow_members(struct outage *outage)
{
	const struct members *members = &outage->node->members;

	if (members->count > outage->member_count)
		outage->met_ms = outage->node->now.wall_ms;
	outage->member_count = members->count;
	outage->members_version = members->version;
	outage->absent_ms = outage->dead_ms = 0;
	outage->dead_sum = node_dead_sum(outage->node);
	for (size_t i = 0; i < members->count; i++) {
		struct member *member = members->sorted[i];
		struct sync_member *sync = sync_member_edit(member);

		if (member == members->self)
			continue;
		if (member->state != MEMBER_ALIVE && sync->absent_ms == 0) {
			sync->absent_ms = last_contact_ms(outage, member);
		} else if (member->state == MEMBER_ALIVE && sync->absent_ms != 0) {
			extend(outage, sync->absent_ms);
			outage->returned_id = member->short_id;
			sync->absent_ms = 0;
		}
		if (is_dead(member))
			outage->dead_ms = earlier_ms(outage->dead_ms, sync->absent_ms);
		else if (member->state != MEMBER_LEFT)
			outage->absent_ms =
				earlier_ms(outage->absent_ms, sync->absent_ms);
	}
}

/* Any other peer than the one that has returned may still lack the same writes. */
static bool
has_caught_up(const struct outage *outage)
{
	const struct node *node = outage->node;
	const struct completion *completion = &node->exchanges.completion;
	uint64_t from_us = outage->returned_us;

	if (outage->returned_id != 0 && outage->returned_id != completion->agreed_id)
		from_us += DETECTION_USUAL * node->settings.probe_interval_us;
	return readiness_is_synced(&node->readiness) &&
	       (completion->agreed_us >= from_us ||
		       node->now.mono_us - outage->returned_us > CATCH_UP_MS * MS_US);
}

void
outage_init(struct outage *outage, struct node *node, uint64_t down_ms)
{
	*outage = (struct outage){
		.node = node,
		.down_ms = down_ms,
		.started_us = node->now.mono_us,
		.heard_us = node->now.mono_us,
		.heard_ms = node->now.wall_ms,
	};
	if (down_ms != 0)
		extend(outage, down_ms);
	follow_members(outage);
}

void
outage_follow(struct outage *outage)
{
	const struct node *node = outage->node;

	follow_silence(outage);
	if (node->members.version != outage->members_version)
		follow_members(outage);
	if (outage->is_open && has_caught_up(outage)) {
		outage->is_open = false;
		outage->until_ms = node->now.wall_ms;
	}
}

uint64_t
outage_apart_ms(const struct outage *outage)
{
	return earlier_ms(outage->absent_ms, outage->is_open ? outage->from_ms : 0);
}

bool
outage_explains(const struct outage *outage, uint64_t written_ms)
{
	return written_ms < outage->met_ms &&
	       outage->node->now.wall_ms <= outage->met_ms + CATCH_UP_MS;
}

uint64_t
outage_behind_ms(
	const struct outage *outage, uint64_t written_ms, const struct member *writer)
{
	const struct node *node = outage->node;
	uint64_t agreed_us = node->exchanges.completion.agreed_us;
	uint64_t usual_ms = intervals_ms(node, DETECTION_USUAL);
	uint64_t behind_ms = writer != NULL ? sync_member_of(writer)->absent_ms : 0;

	if ((outage->is_open || written_ms < outage->until_ms) &&
		written_ms + usual_ms > outage->from_ms)
		behind_ms = earlier_ms(behind_ms, outage->from_ms);
	if (behind_ms != 0)
		return behind_ms;
	/* It was made where this node had no contact, as before its writer joined. */
	if (outage_explains(outage, written_ms + 2 * HELD_UP_MS) ||
		written_ms + CATCH_UP_MS < node->now.wall_ms)
		return 1;
	/* A peer has lacked it too: its writer was cut off, but not yet suspected. */
	if (agreed_us != 0 && wall_ms_of(node, agreed_us) > written_ms + HELD_UP_MS)
		return minus(written_ms, usual_ms);
	return 0;
}

/* SPDX-License-Identifier: MIT */
/* Local requests about members. */
#include "gossip/request.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/err.h"
#include "gossip/broadcast/reach.h"
#include "gossip/membership/members.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/roster.h"
#include "gossip/node_parts.h"
#include "gossip/settle/leader.h"
#include "gossip/settle/voters.h"
#include "gossip/state/own_writes.h"
#include "gossip/state/owners.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/anti_entropy.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/first_sync.h"
#include "gossip/sync/state_diff.h"
#include "gossip/sync/sync_member.h"
#include "gossip/sync/tunnel.h"
#include "wire/member_info.h"
#include "wire/record.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/quorum.h"
#include "gossip/sync/join.h"

/* --- members --- */

const char *
member_state_name(enum member_state state)
{
	static const char *const names[MEMBER_STATE_COUNT] = {
		[MEMBER_ALIVE] = "alive",
		[MEMBER_SUSPECT] = "suspect",
		[MEMBER_DEAD] = "dead",
		[MEMBER_LEFT] = "left",
	};

	assert(state < MEMBER_STATE_COUNT);
	return names[state];
}

/* For how long the member is gone, and when it will be forgotten. */
static void
view_end(const struct node *node, const struct member *member, struct member_view *view)
{
	const struct record *record = store_find(
		&node->store, SPACE_MEMBERS, bytes_of(member->id, NODE_ID_SIZE));
	struct record_view end;

	assert(!member_is_live(member));
	/* It has expired, and the member is about to be removed. */
	if (record == NULL) {
		view->gone_ms = node->settings.forget_after_ms;
		return;
	}
	end = record_view(&node->store, record);
	view->gone_ms = end.life_ms - end.left_ms;
	/* Others may have told any lifetime. */
	if (view->gone_ms > node->now.wall_ms)
		view->gone_ms = node->now.wall_ms;
	view->forget_ms = end.left_ms;
	view->is_replaced = member->short_id == node->facts.former ||
			    members_has_successor(&node->members, member);
}

/* A fingerprint is evidence for ten probe intervals. The node's time may lag by one. */
#define EVIDENCE_INTERVAL_COUNT 9

/* In a large cluster, a member's next fingerprint may be minutes away. */
static uint64_t
differs_us(const struct node *node, const struct member *member)
{
	const struct sync_member *sync = sync_member_of(member);

	if (sync->gap == 0 || anti_entropy_agrees(&node->anti_entropy, member) ||
		node->now.mono_us - sync->told_us >
			EVIDENCE_INTERVAL_COUNT * node->settings.probe_interval_us)
		return 0;
	return sync->told_us - sync->gap_since_us;
}

static void
view_member(const struct node *node, const struct member *member,
	struct member_view *ret_view)
{
	const struct sync_member *sync = sync_member_of(member);
	/* While no stream works, a relay for them is only being tried. */
	const struct member *relay =
		member->no_streams
			? members_relay(&node->members, member)
			: tunnel_relay(&node->members, member, node->now.mono_us);
	bool has_loss = members_have_loss(&node->members, member);

	assert(member->state < MEMBER_STATE_COUNT);
	*ret_view = (struct member_view){
		.name = member->name,
		.zone = member->zone,
		.software = member->software,
		.feature_level = member->announced_features,
		.address = member->address,
		.state = member->state,
		.start = member->start,
		.is_self = member == node->members.self,
		.rtt_known = member->rtt_us != 0,
		.rtt_us = member->rtt_us,
		.heard_us = member->heard_us,
		.agreement_known = sync->agreement_known,
		.agrees = anti_entropy_agrees(&node->anti_entropy, member),
		.is_missed = sync->is_missed,
		.name_conflict = member_is_live(member) &&
				 members_has_name_conflict(&node->members, member),
		.differs_us = differs_us(node, member),
		.by_streams = member->by_streams && !has_loss,
		.no_streams = member->no_streams && !has_loss,
		.via = relay != NULL && member_is_live(member) ? relay->name : NULL,
		.has_failing_disk = member->has_failing_disk,
		.is_lossy = member->is_lossy,
	};
	memcpy(ret_view->id, member->id, NODE_ID_SIZE);
	if (!member_is_live(member))
		view_end(node, member, ret_view);
}

bool
node_next_member(const struct node *node, size_t *cursor, struct member_view *ret_view)
{
	if (*cursor >= node->members.count)
		return false;
	view_member(node, node->members.sorted[(*cursor)++], ret_view);
	return true;
}

bool
node_next_live_member(
	const struct node *node, size_t *cursor, struct member_view *ret_view)
{
	while (*cursor < node->members.count &&
		!member_is_live(node->members.sorted[*cursor]))
		(*cursor)++;
	return node_next_member(node, cursor, ret_view);
}

bool
node_get_member(const struct node *node, const uint8_t id[NODE_ID_SIZE],
	struct member_view *ret_view)
{
	const struct member *member = members_find(&node->members, short_id_of(id));

	if (member == NULL || memcmp(member->id, id, NODE_ID_SIZE) != 0)
		return false;
	view_member(node, member, ret_view);
	return true;
}

bool
node_next_peer(
	const struct node *node, size_t *cursor, struct remembered_peer *ret_peer)
{
	if (*cursor >= node->members.remembered.count)
		return false;
	*ret_peer = remembered_at(&node->members, (*cursor)++);
	return true;
}

void
node_look_for_cluster(struct node *node, struct now now)
{
	node_turn(node, now);
	if (!readiness_is_initialized(&node->readiness))
		join_look_now(&node->join);
}

bool
node_is_looking(const struct node *node)
{
	bool is_member = readiness_is_initialized(&node->readiness) &&
			 node->quorum.voters.list.count != 0;

	return !is_member && first_sync_is_looking(&node->first_sync);
}

enum err
node_bootstrap(struct node *node, struct now now)
{
	struct quorum *quorum = &node->quorum;

	node_turn(node, now);
	if (!readiness_is_initialized(&node->readiness)) {
		if (first_sync_bootstrap(&node->first_sync) != ERR_OK)
			return ERR_CONFLICT;
		quorum_found(quorum);
		return ERR_OK;
	}
	if (quorum->voters.list.count != 0)
		return ERR_DUPLICATE;
	if (!readiness_is_synced(&node->readiness))
		return ERR_BUSY;
	quorum_found(quorum);
	/* Members of 0.7 have granted locks without voters. */
	leases_assume_unknown(&quorum->leases);
	return ERR_OK;
}

/* Forgets remembered peers whose records have expired, and returns how many. The delete
 * makes the other nodes forget them too. */
static size_t
forget_peers(struct node *node, struct bytes text)
{
	const struct remembered *list = &node->members.remembered;
	size_t count = 0;

	for (size_t i = list->count; i-- > 0;) {
		struct remembered_peer peer = list->peers[i];
		struct member member = {.name = peer.name};
		struct record_view view = {
			.kind = RECORD_MEMBER,
			.deleted = true,
			.key = bytes_of(peer.id, NODE_ID_SIZE),
		};

		memcpy(member.id, peer.id, NODE_ID_SIZE);
		if (!member_is_called(&member, text) ||
			members_find(&node->members, short_id_of(peer.id)) != NULL)
			continue;
		/* A node without the state cannot tell whether the peer is alive. */
		if (readiness_is_synced(&node->readiness))
			(void)own_write(&node->own_writes, &view, node->now, NULL);
		remembered_forget(&node->members, short_id_of(peer.id));
		count++;
	}
	return count;
}

enum err
node_forget(struct node *node, struct bytes member, struct now now, size_t *ret_count)
{
	struct members *members = &node->members;
	bool is_any_live = false;
	size_t count;
	enum err err;

	node_turn(node, now);
	count = forget_peers(node, member);
	for (size_t i = members->count; i-- > 0;) {
		struct member *one = members->sorted[i];

		if (!member_is_called(one, member))
			continue;
		if (member_is_live(one) || one == members->self)
			is_any_live = true;
		else if (roster_forget(&node->roster, one, now) == ERR_OK)
			count++;
	}
	err = leader_forget(&node->quorum.leader, member);
	if (err == ERR_OK && count == 0)
		count = 1;
	if (count == 0)
		return is_any_live ? ERR_CONFLICT : err;
	*ret_count = count;
	return ERR_OK;
}

void
node_leave(struct node *node, struct now now)
{
	node_turn(node, now);
	node->store.owners.leaver = node->members.self->short_id;
	leader_leave(&node->quorum.leader);
	assert(node->self.is_leaving);
}

void
node_stop(struct node *node, struct now now)
{
	const struct voters *voters = &node->quorum.voters;

	if (!node->self.is_leaving)
		node->self.keeps_vote =
			node->settings.voter_role == VOTER_ROLE_PERMANENT &&
			voters_has_vote(voters, &voters->list);
	node_leave(node, now);
}

/* --- what a member holds otherwise --- */

static const struct member *
find_other(const struct members *members, struct bytes text)
{
	for (size_t i = 0; i < members->live_count; i++)
		if (members->live[i] != members->self &&
			member_is_called(members->live[i], text))
			return members->live[i];
	return NULL;
}

enum err
node_diff(struct node *node, struct bytes member, struct now now,
	struct state_diff **ret_diff)
{
	const struct member *other = find_other(&node->members, member);
	struct state_diff *diff;

	node_turn(node, now);
	if (other == NULL)
		return ERR_NOT_FOUND;
	diff = state_diff_new();
	if (exchanges_start(&node->exchanges, &other->address,
		    &(struct task){.diff = diff}) == NULL) {
		state_diff_free(diff);
		return ERR_BUSY;
	}
	assert(diff->stream != 0 && diff->state == DIFF_RUNNING);
	*ret_diff = diff;
	return ERR_OK;
}

void
node_end_diff(struct node *node, struct state_diff *diff, struct now now)
{
	node_turn(node, now);
	if (diff->stream != 0)
		exchanges_abort(&node->exchanges, diff->stream);
	state_diff_free(diff);
}

/* --- how a write spreads --- */

enum err
node_reach(struct node *node, struct bytes key, struct now now, struct item *ret_item)
{
	enum err err;

	node_turn(node, now);
	err = node_get(node, key, true, ret_item);
	if (err != ERR_OK)
		return err;
	if (node->reach.hash != 0)
		return ERR_BUSY;
	reach_begin(&node->reach, ret_item->version.hash, now.mono_us);
	return ERR_OK;
}

bool
node_reached(const struct node *node, struct reached *ret_reached)
{
	*ret_reached = reach_look(&node->reach);
	return store_find_hash(&node->store, node->reach.hash) != NULL;
}

void
node_end_reach(struct node *node)
{
	reach_end(&node->reach);
}

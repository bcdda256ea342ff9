/* SPDX-License-Identifier: MIT */
#include "gossip/membership/roster.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/mass_failure.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/overlay.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/membership/probe_time.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/routes.h"
#include "gossip/membership/self.h"
#include "gossip/membership/suspicion.h"
#include "gossip/outputs.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/types.h"
#include "wire/limits.h"
#include "wire/member_info.h"

/* How often to look for whom to forget, to take, and to await no longer. */
#define LOOK_INTERVAL_US (500 * MS_US)

/* A live member without a packet for so long is cut off from them. */
#define SILENCE_US (10 * SECOND_US)

/* For how long a newcomer is awaited. */
#define AWAITED_US (1 * SECOND_US)

/* In a mass join, a suspect gets so many more response times. It may be a seed. */
#define MASS_JOIN_DELAY_COUNT 6

/* A member with an older record is only new to this node. */
#define STARTED_MS (120 * SECOND_MS)

/* How many members that were never heard to look at for each that turns out to be dead,
 * and the most at a time. */
#define DOUBT_COUNT_EACH 8
#define DOUBT_COUNT_MAX 64

static void
tell(const struct roster *roster, enum notice_kind kind, const struct member *member)
{
	outputs_notice(roster->outputs, kind, member->name, &member->address);
}

/* --- the states --- */

static void
set_live(struct roster *roster, struct member *member)
{
	enum member_state before = member->state;

	assert(member != roster->members->self);
	assert(before != MEMBER_SUSPECT || member->suspicion != NULL);
	suspicions_clear(roster->suspicions, member);
	member_set_state(roster->members, member, MEMBER_ALIVE);
	overlay_add(roster->overlay, member);
	if (before == MEMBER_ALIVE)
		return;
	member->back_us = member->heard_us;
	/* Whoever answers over streams alone is suspected again and again. */
	if (before == MEMBER_SUSPECT) {
		if (!member->by_streams)
			tell(roster, NOTICE_MEMBER_REFUTED, member);
		return;
	}
	member->deaf_us = 0;
	remembered_note(roster->members, member);
	tell(roster, NOTICE_MEMBER_JOINED, member);
	if (members_has_name_conflict(roster->members, member))
		tell(roster, NOTICE_NAME_CONFLICT, member);
}

static void
set_gone(struct roster *roster, struct member *member, enum member_state state)
{
	enum member_state before = member->state;

	assert(state == MEMBER_DEAD || state == MEMBER_LEFT);
	assert(member != roster->members->self);
	suspicions_clear(roster->suspicions, member);
	member_set_state(roster->members, member, state);
	member_set_awaited(roster->members, member, 0);
	overlay_remove(roster->overlay, member);
	remembered_note(roster->members, member);
	if (before != state)
		tell(roster,
			state == MEMBER_LEFT ? NOTICE_MEMBER_LEFT : NOTICE_MEMBER_DEAD,
			member);
}

static void
suspect(struct roster *roster, struct member *member, uint64_t accuser, struct now now)
{
	assert(member_is_live(member));
	suspicions_accuse(roster->suspicions, member, accuser,
		roster->members->live_count, now.mono_us);
	assert(member->suspicion != NULL);
	if (member->state == MEMBER_SUSPECT)
		return;
	member->suspicion->began_joining =
		!readiness_is_initialized(roster->probes->readiness);
	member_set_state(roster->members, member, MEMBER_SUSPECT);
	overlay_remove(roster->overlay, member);
	if (!member->by_streams)
		tell(roster, NOTICE_MEMBER_SUSPECT, member);
}

/* Somebody's state says that the member is dead. That may come from a node that was cut
 * off, so the member is asked, and has the time to refute it. */
static void
doubt(struct roster *roster, struct member *member, struct now now)
{
	assert(member_is_live(member));
	suspicions_clear(roster->suspicions, member);
	suspect(roster, member, 0, now);
	/* The record may have moved it out of this node's zone, or into it. */
	overlay_add(roster->overlay, member);
	probes_start(roster->probes, PROBE_ROUND, member, now.mono_us);
}

/* In a mass failure, a new suspicion would only repeat the work of the first. */
static bool
deserves_doubt(const struct roster *roster, const struct member *member, struct now now)
{
	return member->state == MEMBER_ALIVE ||
	       (member->state == MEMBER_SUSPECT &&
		       !mass_failure_is_searching(roster->probes, now.mono_us));
}

/* --- signs of life --- */

void
roster_on_heard(struct roster *roster, struct member *member, struct now now)
{
	assert(now.mono_us >= member->heard_us);
	if (member_is_deaf(roster->members, member))
		return;
	member->heard_us = roster->members->heard_us = now.mono_us;
	member->is_proved = true;
	member->by_streams = false;
	if (member->fails_streams && !member->no_streams) {
		member->no_streams = true;
		if (!members_have_loss(roster->members, member))
			tell(roster, NOTICE_NO_STREAMS, member);
	}
	if (member->state == MEMBER_SUSPECT)
		set_live(roster, member);
}

void
roster_on_reached(
	struct roster *roster, struct member *member, bool is_prompt, struct now now)
{
	assert(member != roster->members->self);
	if (roster->members->first_synced == 0)
		roster->members->first_synced = member->short_id;
	if (member->state != MEMBER_SUSPECT)
		return;
	set_live(roster, member);
	/* Datagrams may wait that long for an overloaded host, such as a seed. */
	if (member->by_streams || !is_prompt ||
		now.mono_us - member->heard_us < SILENCE_US ||
		mass_join_is_on(roster->members, now.mono_us))
		return;
	member->by_streams = true;
	if (!members_have_loss(roster->members, member))
		tell(roster, NOTICE_NO_PACKETS, member);
}

void
roster_admit(struct roster *roster, struct member *member)
{
	if (member->awaited_us == 0)
		return;
	assert(member != roster->members->self);
	member_set_awaited(roster->members, member, 0);
	if (member_is_live(member))
		overlay_add(roster->overlay, member);
}

/* --- suspicions --- */

/* Returns false if another record about the member wins. */
static bool
declare_dead(
	struct roster *roster, struct member *member, bool is_certain, struct now now)
{
	if (!member->told_dead && member->stamp != UINT64_MAX &&
		self_write_death(roster->self, member, is_certain, now) != ERR_OK)
		return false;
	set_gone(roster, member, MEMBER_DEAD);
	return true;
}

/* The member may have refuted the death meanwhile, through other nodes. */
static void
confirm_death(struct roster *roster, struct member *member,
	const struct probe_failure *check, struct now now)
{
	struct member *sender = members_find(roster->members, check->sender);

	if (check->stamp == member->stamp && declare_dead(roster, member, false, now) &&
		sender != NULL)
		sender->credible_until_us = now.mono_us + MASS_FAILURE_US;
}

/* Asks others to look at a suspect. */
static void
verify(struct roster *roster, struct member *member, struct now now)
{
	assert(member->state == MEMBER_SUSPECT);
	member->suspicion->verified_us = now.mono_us;
	probes_start(roster->probes, PROBE_VERIFY, member, now.mono_us);
}

void
roster_on_failed(
	struct roster *roster, const struct probe_failure *failure, struct now now)
{
	struct member *member = members_find(roster->members, failure->target);
	enum probe_on_failure action = probe_rules(failure->kind)->on_failure;
	uint64_t verified_us;

	if (member == NULL || !member_is_live(member))
		return;
	/* A member that sends is probed until it responds or turns out to be deaf. With
	 * this node as the accuser, a failure of that probe leads to a stream. */
	if (member->heard_us > failure->sent_us &&
		!member_is_deaf(roster->members, member)) {
		if (member->deaf_us != 0 && action != FAIL_REVERIFY)
			(void)probes_challenge(roster->probes, PROBE_DOUBT, member,
				roster->members->self, now.mono_us);
		return;
	}
	if (action == FAIL_DEAD) {
		confirm_death(roster, member, failure, now);
		return;
	}
	verified_us = member->suspicion == NULL ? 0 : member->suspicion->verified_us;
	if (action == FAIL_REVERIFY && failure->sent_us != verified_us)
		return;
	suspect(roster, member, roster->members->self->short_id, now);
	if (action == FAIL_REVERIFY || verified_us == 0)
		verify(roster, member, now);
}

static void
look_at_doubtful(struct roster *roster, struct now now)
{
	size_t left = roster->doubt_count;
	struct member_walk walk = members_walk(roster->members, roster->probes->prng);
	const struct member *member;

	if (left > DOUBT_COUNT_MAX)
		left = DOUBT_COUNT_MAX;
	roster->doubt_count = 0;
	while (left > 0 && (member = member_walk_next(&walk)) != NULL) {
		if (member->state != MEMBER_ALIVE || member->is_proved)
			continue;
		probes_start(roster->probes, PROBE_ROUND, member, now.mono_us);
		left--;
	}
}

void
roster_on_confirmed(
	struct roster *roster, struct member *member, uint64_t by, struct now now)
{
	assert(by != member->short_id);
	if (member->state == MEMBER_SUSPECT)
		suspect(roster, member, by, now);
}

/* If the search for many failed members overloads this host, it may overload the
 * suspect too. */
static uint64_t
overloaded_timeout_us(const struct roster *roster)
{
	uint64_t min_us = roster->settings->suspicion_min_us;

	return min_us + min_us * roster->probes->health.score / 4;
}

/* A node that joins a large cluster may be one of many, which keep a few members busy
 * for seconds. In any cluster, all members are new to it. */
static bool
is_excused_by_join(const struct roster *roster, const struct member *member)
{
	if (member->suspicion->began_joining &&
		roster->members->live_count > roster->settings->direct_count_max)
		return true;
	return member->rtt_us == 0 &&
	       !readiness_is_initialized(roster->probes->readiness);
}

/* Returns until when a suspect may be silent only because of its distance or load. */
static uint64_t
excused_until_us(const struct roster *roster, const struct member *member)
{
	if (!member->told_dead && is_excused_by_join(roster, member))
		return member->suspicion->start_us + NEWCOMER_US;
	return member->rtt_us == 0 ? member_is_new_until_us(member) : 0;
}

/* On a slow link, two verifications take longer than the suspicion timeout. */
static uint64_t
earliest_death_us(
	const struct roster *roster, const struct member *member, uint64_t now_us)
{
	uint64_t verify_us = probes_verify_time_us(roster->probes, member, now_us);
	uint64_t earliest_us = member->suspicion->start_us +
			       2 * (verify_us - roster->settings->probe_timeout_us);
	uint64_t silent_us = excused_until_us(roster, member);
	uint64_t unconfirmed_us = suspicions_unconfirmed_until_us(
		roster->suspicions, roster->members, member);

	if (verify_us > roster->settings->probe_timeout_us)
		earliest_us += roster->settings->suspicion_min_us;
	else if (mass_failure_is_searching(roster->probes, now_us))
		earliest_us += overloaded_timeout_us(roster);
	earliest_us +=
		MASS_JOIN_DELAY_COUNT * mass_join_delay_us(roster->members, now_us);
	if (earliest_us < unconfirmed_us)
		earliest_us = unconfirmed_us;
	return earliest_us > silent_us ? earliest_us : silent_us;
}

/* Otherwise the relays that have confirmed a suspicion may share this node's blind
 * spot. */
static bool
reaches_all(const struct roster *roster, struct now now)
{
	return roster->members->indirect_count == 0 &&
	       !mass_failure_is_likely(roster->probes, now.mono_us);
}

static void
decide(struct roster *roster, struct member *member, struct now now)
{
	uint64_t late_us = now.mono_us - member->suspicion->timer.at;
	uint64_t more_us = roster->settings->probe_interval_us;
	uint64_t earliest_us = earliest_death_us(roster, member, now.mono_us);

	assert(member->state == MEMBER_SUSPECT);
	/* A node that did not run has not heard who refuted meanwhile. */
	if (late_us > LATE_US)
		more_us = roster->settings->suspicion_min_us;
	else if (now.mono_us < earliest_us)
		more_us = earliest_us - now.mono_us < more_us
				  ? earliest_us - now.mono_us
				  : more_us;
	else if (declare_dead(roster, member, reaches_all(roster, now), now)) {
		if (!member->is_proved)
			roster->doubt_count += DOUBT_COUNT_EACH;
		return;
	}
	heap_set(&roster->suspicions->timers, &member->suspicion->timer,
		now.mono_us + more_us);
}

static void
admit_overdue(struct roster *roster, uint64_t now_us)
{
	const struct members *members = roster->members;

	for (size_t i = 0; members->awaited_count != 0 && i < members->count; i++) {
		struct member *member = members->sorted[i];

		if (now_us - member->awaited_us >= AWAITED_US)
			roster_admit(roster, member);
	}
}

/* --- places --- */

static void
tell_full(struct roster *roster, const char *name, const struct address *address)
{
	if (!roster->leaves_out)
		outputs_notice(roster->outputs, NOTICE_MEMBERS_FULL, name, address);
	roster->leaves_out = true;
}

/* Forgets a member whose record stays. */
static void
leave_out(struct roster *roster, struct member *member)
{
	if (member_is_live(member)) {
		tell_full(roster, member->name, &member->address);
		suspicions_clear(roster->suspicions, member);
		member_set_state(roster->members, member, MEMBER_DEAD);
		overlay_remove(roster->overlay, member);
	}
	members_remove(roster->members, member);
}

/* Has a member make room, if one can. That takes a look at all of them. */
static bool
make_room(struct roster *roster, const struct address *address, struct now now)
{
	struct member *last;

	if (now.mono_us < roster->full_until_us)
		return false;
	last = members_find_last(roster->members, address, roster->probes->prng);
	if (last == NULL)
		roster->full_until_us = now.mono_us + LOOK_INTERVAL_US;
	else
		leave_out(roster, last);
	return last != NULL;
}

/* Whether there is a place for the member that the record is about, or it has one. */
static bool
has_room(struct roster *roster, const struct record_view *view,
	const struct member_info *info, struct now now)
{
	const struct member *member =
		members_find(roster->members, short_id_of(view->key.data));
	char name[NODE_NAME_LEN_MAX + 1] = "";

	if (member != NULL || roster->members->count < roster->members->count_max)
		return true;
	if (info->claim != CLAIM_ALIVE)
		return false;
	if (make_room(roster, &info->address, now))
		return true;
	memcpy(name, info->name.data, info->name.len);
	tell_full(roster, name, &info->address);
	return false;
}

/* Whether the record is about a live member that is left out. */
static bool
is_left_out(const struct roster *roster, const struct record *record,
	struct member_info *ret_info)
{
	return member_info_read(record_value(record), ret_info) == ERR_OK &&
	       ret_info->claim == CLAIM_ALIVE &&
	       members_find(roster->members, short_id_of(record_key(record).data)) ==
		       NULL;
}

static const struct record *
first_record(const struct roster *roster)
{
	return store_next(roster->store, SPACE_MEMBERS, bytes_of(NULL, 0));
}

size_t
roster_left_out(const struct roster *roster, char ret_name[NODE_NAME_LEN_MAX + 1])
{
	const struct record *record = roster->leaves_out ? first_record(roster) : NULL;
	struct member_info info;
	size_t count = 0;

	ret_name[0] = '\0';
	for (; record != NULL; record = store_following(record)) {
		if (!is_left_out(roster, record, &info))
			continue;
		if (count++ == 0) {
			memcpy(ret_name, info.name.data, info.name.len);
			ret_name[info.name.len] = '\0';
		}
	}
	return count;
}

unsigned
roster_feature_level(const struct roster *roster)
{
	const struct members *members = roster->members;
	unsigned level = WIRE_FEATURES;
	struct member_info info;

	/* Every change of a member leads here, and parsing all records takes long. */
	if (!roster->leaves_out &&
		members->count == roster->store->live_count[SPACE_MEMBERS]) {
		for (unsigned older = WIRE_FEATURES; older-- > 0;)
			if (members->level_count[older] != 0)
				level = older;
		return level;
	}
	for (const struct record *record = first_record(roster); record != NULL;
		record = store_following(record))
		if (member_info_read(record_value(record), &info) == ERR_OK &&
			info.features < level)
			level = info.features;
	return level;
}

void
roster_on_stranger(struct roster *roster, uint64_t start)
{
	if (roster->leaves_out)
		roster->speaker = start;
}

/* Takes those who are left out while there is room, and who was heard in any case. */
static void
fill_room(struct roster *roster, struct now now)
{
	uint64_t speaker = roster->speaker;
	const struct record *record;
	const struct record *next;
	struct member_info info;
	struct member *heard;

	if (!roster->leaves_out || (members_are_full(roster->members) && speaker == 0))
		return;
	roster->speaker = 0;
	roster->full_until_us = 0;
	roster->leaves_out = members_are_full(roster->members);
	for (record = first_record(roster); record != NULL; record = next) {
		struct record_view view = record_view(roster->store, record);

		/* A record about a former id of this node is replaced at once. */
		next = store_following(record);
		if (is_left_out(roster, record, &info) &&
			(info.start == speaker || !members_are_full(roster->members)))
			roster_take(roster, &view, false, now);
	}
	heard = members_find_start(roster->members, speaker);
	if (heard != NULL && heard != roster->members->self)
		roster_on_heard(roster, heard, now);
}

/* --- forgetting --- */

/* The end of an expired death record looks like a `rumor forget`, and arrives when a
 * long partition heals. A live member refutes it, unless it is cut off just then. So
 * one that this node has heard stays a remembered peer. */
static void
forget(struct roster *roster, struct member *member)
{
	bool may_be_running = member_is_live(member) && member->is_proved;

	if (member_is_live(member))
		set_gone(roster, member, MEMBER_DEAD);
	if (!may_be_running)
		remembered_forget(roster->members, member->short_id);
	members_remove(roster->members, member);
}

enum err
roster_forget(struct roster *roster, struct member *member, struct now now)
{
	enum err err = self_remove_member(roster->self, member, now);

	if (err == ERR_OK)
		forget(roster, member);
	return err;
}

static void
forget_ended(struct roster *roster)
{
	struct members *members = roster->members;
	uint64_t changes = members->version + roster->store->freed_member_count;

	if (members->live_count == members->count || changes == roster->changes_seen)
		return;
	roster->changes_seen = changes;
	for (size_t i = members->count; i-- > 0;) {
		struct member *member = members->sorted[i];

		if (!member_is_live(member) && member != members->self &&
			store_find(roster->store, SPACE_MEMBERS,
				bytes_of(member->id, NODE_ID_SIZE)) == NULL)
			members_remove(members, member);
	}
}

void
roster_tick(struct roster *roster, struct now now)
{
	struct member *suspect;

	if (now.mono_us >= roster->look_at_us) {
		roster->look_at_us = now.mono_us + LOOK_INTERVAL_US;
		forget_ended(roster);
		fill_room(roster, now);
		admit_overdue(roster, now.mono_us);
		death_review_step(&roster->review, roster->probes, now.mono_us);
		if (roster->doubt_count != 0)
			look_at_doubtful(roster, now);
	}
	while ((suspect = suspicions_next_due(roster->suspicions, now.mono_us)) != NULL)
		decide(roster, suspect, now);
}

/* A mass join has turns enough. */
uint64_t
roster_deadline(const struct roster *roster, uint64_t now_us)
{
	return roster->members->awaited_count != 0 &&
			       !mass_join_is_on(roster->members, now_us)
		       ? roster->look_at_us
		       : DEADLINE_NONE;
}

/* --- records --- */

static void
take_live(
	struct roster *roster, struct member *member, bool is_newcomer, struct now now)
{
	assert(!member->told_dead);
	routes_on_address(roster->probes, member, &member->told[0], now.mono_us);
	/* This node went by that id before, and still answers, so nobody would believe
	 * that the member is dead. It says itself that the member has left. */
	if (member->start == roster->members->self->start) {
		if (self_write_member(roster->self, member, CLAIM_LEFT, now) == ERR_OK)
			set_gone(roster, member, MEMBER_LEFT);
		return;
	}
	if (is_newcomer) {
		member_set_awaited(roster->members, member, now.mono_us);
		member->arrived_us = now.mono_us;
	}
	set_live(roster, member);
}

static void
take_other(struct roster *roster, const struct record_view *view,
	const struct member_info *info, bool is_news, struct now now)
{
	const struct member *known =
		members_find(roster->members, short_id_of(view->key.data));
	bool is_live = known != NULL && member_is_live(known);
	bool starts = known == NULL || (!is_live && known->start != info->start);
	bool contradicts = is_live && known->start != info->start;
	bool has_started =
		(starts || contradicts) && info->claim == CLAIM_ALIVE &&
		hlc_age_ms(roster->probes->hlc, view->stamp, now.wall_ms) < STARTED_MS;
	struct address before = known == NULL ? (struct address){0} : known->told[0];
	struct member *member =
		members_put(roster->members, view->key.data, info, view->stamp);

	assert(member != roster->members->self);
	if (has_started)
		mass_join_note(roster->members, now.mono_us);
	if (known == NULL) {
		member->added_us = now.mono_us;
	} else if (!is_live && info->claim == CLAIM_ALIVE) {
		member->returned_us = now.mono_us;
		death_review_on_return(&roster->review, now.mono_us);
	}
	/* Two processes with one id have to hear of each other, and others reach only
	 * one of them. */
	if (contradicts && !address_equal(&before, &member->address))
		self_send_member(roster->self, member, &before);
	if (info->claim == CLAIM_ALIVE)
		take_live(roster, member, is_news && starts, now);
	else if (info->claim == CLAIM_DEAD && !is_news &&
		 deserves_doubt(roster, member, now))
		doubt(roster, member, now);
	else
		set_gone(roster, member,
			info->claim == CLAIM_LEFT ? MEMBER_LEFT : MEMBER_DEAD);
}

/* The record of a member was deleted: all nodes forget it. */
static void
take_removal(struct roster *roster, const struct record_view *view, struct now now)
{
	struct member *member =
		members_find(roster->members, short_id_of(view->key.data));

	if (member == roster->members->self)
		self_announce(roster->self, now);
	else if (member != NULL)
		forget(roster, member);
	else
		remembered_forget(roster->members, short_id_of(view->key.data));
}

static bool
is_about_self(const struct roster *roster, const struct record_view *view)
{
	return short_id_of(view->key.data) == roster->members->self->short_id;
}

void
roster_take(struct roster *roster, const struct record_view *view, bool is_news,
	struct now now)
{
	struct member_info info;

	assert(view->kind == RECORD_MEMBER && view->key.len == NODE_ID_SIZE);
	if (view->deleted)
		take_removal(roster, view, now);
	else if (member_info_read(view->value, &info) != ERR_OK)
		return;
	else if (is_about_self(roster, view)) {
		if (self_take(roster->self, view, &info, now))
			take_other(roster, view, &info, false, now);
	} else if (has_room(roster, view, &info, now)) {
		take_other(roster, view, &info, is_news, now);
	}
}

void
roster_on_suspect(struct roster *roster, const struct message *message,
	const struct address *from, struct now now)
{
	struct member *member = members_find(roster->members, message->suspect.member);
	uint64_t stamp = message->suspect.stamp;

	if (member == NULL)
		return;
	if (member->stamp > stamp ||
		(member->stamp == stamp && !member_is_live(member)))
		self_send_member(roster->self, member, from);
	else if (member == roster->members->self)
		self_on_suspected(roster->self, now);
}

void
roster_restore(struct roster *roster, struct now now)
{
	const struct record *own = NULL;
	const struct record *next;

	for (const struct record *record = first_record(roster); record != NULL;
		record = next) {
		struct record_view view = record_view(roster->store, record);

		/* A record about a former id of this node is replaced at once. */
		next = store_following(record);
		if (is_about_self(roster, &view))
			own = record;
		else
			roster_take(roster, &view, false, now);
	}
	/* The disk may hold a later record about this node than its first of this life.
	 */
	if (own != NULL && own->stamp != roster->members->self->stamp)
		self_announce(roster->self, now);
}

/* SPDX-License-Identifier: MIT */
#include "gossip/settle/change.h"

#include <assert.h>
#include <stdlib.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/settle/freeze.h"
#include "gossip/settle/host.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/post.h"
#include "gossip/settle/voters.h"
#include "gossip/state/hlc.h"
#include "gossip/state/store.h"
#include "gossip/sync/pull.h"
#include "gossip/types.h"

#define REPEAT_FIRST_US (4 * MS_US)
#define REPEAT_LAST_US (250 * MS_US)
#define REFRESH_US (FREEZE_US / 5)

/* An attempt fails after so long without progress, plus some round trips. */
#define STALL_US (1500 * MS_US)
#define STALL_RTT_COUNT 6

/* A slow link is silent while it drains a socket's buffer. So each copy that has
 * stalled doubles that time, up to this. */
#define STALL_MAX_US (15 * SECOND_US)

/* The same while the sources renew no leases. */
#define SEALED_STALL_US (1 * SECOND_US)
#define SEALED_STALL_RTT_COUNT 2

/* A slower first response of a party is put down to loss. */
#define RTT_MAX_US (1 * SECOND_US)

#define PULL_COUNT_MAX 4

struct party {
	uint64_t member;        /* short id */
	enum change_stage done; /* the last stage that it has completed */
	bool has_failed;
	uint64_t ticket; /* of a target; of a source, when its freeze was confirmed */
	struct lease_id cursor;
};

static struct voters *
voters_of(const struct change_run *change)
{
	return change->promises->voters;
}

static const struct quorum_host *
host_of(const struct change_run *change)
{
	return voters_of(change)->host;
}

static uint64_t
now_us(const struct change_run *change)
{
	return host_of(change)->now->mono_us;
}

void
change_init(struct change_run *change, struct promises *promises)
{
	*change = (struct change_run){.promises = promises};
}

void
change_fini(struct change_run *change)
{
	free(change->sources.items);
	free(change->targets.items);
}

/* --- parties --- */

/* What each stage asks of whom, and which stage they must have completed. */
static const struct {
	enum change_step step;
	bool is_for_targets;
	enum change_stage after;
} stages[] = {
	[CHANGE_FREEZING] = {CHANGE_FREEZE, false, CHANGE_IDLE},
	[CHANGE_PULLING] = {CHANGE_FREEZE, false, CHANGE_FREEZING},
	[CHANGE_FETCHING] = {CHANGE_FETCH, true, CHANGE_IDLE},
	[CHANGE_READING] = {CHANGE_READ, false, CHANGE_PULLING},
	[CHANGE_WRITING] = {CHANGE_WRITE, true, CHANGE_FETCHING},
	[CHANGE_ACCEPTING] = {CHANGE_ACCEPT, false, CHANGE_READING},
	[CHANGE_DECIDING] = {CHANGE_DECIDE, true, CHANGE_IDLE},
};

static struct parties *
parties_of(struct change_run *change)
{
	return stages[change->stage].is_for_targets ? &change->targets
						    : &change->sources;
}

bool
change_is_leaving(const struct change_run *change, const struct member *member)
{
	return member->state == MEMBER_LEFT &&
	       (member == host_of(change)->members->self ||
		       now_us(change) - member->heard_us < LEAVING_US);
}

static bool
may_respond(const struct change_run *change, const struct member *member)
{
	return member != NULL &&
	       (member_is_live(member) || change_is_leaving(change, member));
}

static void
add(struct change_run *change, struct parties *parties, uint64_t id)
{
	const struct member *member = members_find(host_of(change)->members, id);

	if (!may_respond(change, member))
		return;
	parties->items = mem_grow(parties->items, parties->count, &parties->size,
		sizeof(*parties->items));
	parties->items[parties->count++] = (struct party){.member = id};
	if (member->rtt_us > change->rtt_us)
		change->rtt_us = member->rtt_us;
}

/* The parties that respond first carry the rest of the attempt. So the first attempt
 * does without those that have a bad link, if the others are enough. */
static void
drop_bad_links(const struct change_run *change, struct parties *parties)
{
	const struct members *members = host_of(change)->members;

	if (change->kind != CHANGE_KIND_NORMAL || change->failure_count > 0)
		return;
	for (size_t i = parties->count; i-- > 0 && parties->count > parties->needed;)
		if (impairment_blames_link(voters_of(change),
			    members_find(members, parties->items[i].member)))
			parties->items[i] = parties->items[--parties->count];
}

static struct party *
find(struct parties *parties, uint64_t member)
{
	for (size_t i = 0; i < parties->count; i++)
		if (parties->items[i].member == member)
			return &parties->items[i];
	return NULL;
}

/* Whether the current stage waits for the party. */
static bool
is_due(const struct change_run *change, const struct party *party)
{
	return !party->has_failed && party->done >= stages[change->stage].after &&
	       party->done < change->stage;
}

static size_t
count_done(const struct parties *parties, enum change_stage stage)
{
	size_t count = 0;

	for (size_t i = 0; i < parties->count; i++)
		count += !parties->items[i].has_failed &&
			 parties->items[i].done >= stage;
	return count;
}

/* --- asking --- */

static void
send_step(struct change_run *change, const struct party *party, enum change_step step)
{
	struct message message = {
		.type = MESSAGE_CHANGE,
		.change = {.step = step, .ballot = change->ballot, .list = change->old},
	};

	if (step != CHANGE_FREEZE && step != CHANGE_READ && step != CHANGE_THAW)
		message.change.next = change->next;
	if (step == CHANGE_FETCH) {
		message.change.ticket = party->ticket;
		message.change.stamp = store_checksum(host_of(change)->store);
	}
	if (step == CHANGE_READ || step == CHANGE_WRITE)
		message.change.cursor = party->cursor;
	if (step == CHANGE_WRITE) {
		message.change.stamp = change->promises->highest;
		leases_read(
			change->promises->leases, party->cursor, &message.change.page);
	}
	post_send(voters_of(change)->post, party->member, &message);
}

static void
send_all(
	struct change_run *change, const struct parties *parties, enum change_step step)
{
	for (size_t i = 0; i < parties->count; i++)
		if (step != CHANGE_FREEZE || !parties->items[i].has_failed)
			send_step(change, &parties->items[i], step);
}

static void
complete(struct change_run *change, struct party *party, enum change_stage stage)
{
	party->done = stage;
	party->cursor = (struct lease_id){0};
	change->progress_us = now_us(change);
}

static void
pull(struct change_run *change)
{
	const struct quorum_host *host = host_of(change);
	size_t left = PULL_COUNT_MAX;

	for (size_t i = 0; i < change->sources.count && left > 0; i++) {
		struct party *party = &change->sources.items[i];
		struct member *member = members_find(host->members, party->member);
		enum pull_state state = PULL_FAILED;

		if (!is_due(change, party))
			continue;
		if (member != NULL)
			state = pull_since(
				host->exchanges, member, party->ticket, true);
		if (state == PULL_DONE)
			complete(change, party, CHANGE_PULLING);
		else if (state == PULL_FAILED)
			party->has_failed = true;
		else
			left--;
		if (state == PULL_WORKING)
			change->progress_us = now_us(change);
	}
}

static void
ask(struct change_run *change)
{
	struct parties *parties = parties_of(change);

	change->repeat_at_us =
		now_us(change) +
		backoff_us(REPEAT_FIRST_US, REPEAT_LAST_US, change->repeat_count++);
	if (change->stage == CHANGE_PULLING) {
		pull(change);
		return;
	}
	/* A target does not report the end of its pull, so it is polled regardless. */
	if (change->stage != CHANGE_FETCHING)
		change->repeat_at_us += 2 * change->rtt_us;
	for (size_t i = 0; i < parties->count; i++)
		if (is_due(change, &parties->items[i]))
			send_step(
				change, &parties->items[i], stages[change->stage].step);
}

/* --- stages --- */

static bool
is_freeze_refused(const struct change_run *change)
{
	return change->stage == CHANGE_FREEZING &&
	       count_done(&change->sources, CHANGE_IDLE) < change->sources.count;
}

static void
end(struct change_run *change, bool is_decided)
{
	/* The sources have thawed by then if this process was paused. */
	uint64_t thawed_us = change->refresh_at_us + FREEZE_US;

	change->frozen_us = (now_us(change) < thawed_us ? now_us(change) : thawed_us) -
			    change->began_us;
	change->was_refused = is_freeze_refused(change);
	if (!is_decided)
		send_all(change, &change->sources, CHANGE_THAW);
	change->failure_count = is_decided ? 0 : change->failure_count + 1;
	change->slow_count = is_decided ? 0 : change->slow_count;
	change->ended_us = now_us(change);
	change->stage = CHANGE_IDLE;
	voters_of(change)->version++;
}

static void
choose_proposal(struct change_run *change)
{
	const struct voters *voters = voters_of(change);

	/* A list that a source has accepted may have been decided. */
	if (change->accepted_ballot > change->void_ballot) {
		change->next = change->accepted;
		/* What was accepted in a merge is the other lineage, as it is now. */
		if (voters_rival_succeeds(voters, change->next.id))
			change->next = voters->rival;
	}
	change->targets.count = 0;
	change->targets.needed =
		change->next.count == 0 ? 0 : voter_list_majority(&change->next);
	for (size_t i = 0; i < change->next.count; i++)
		add(change, &change->targets, change->next.voters[i].member);
	drop_bad_links(change, &change->targets);
}

/* Sets up the stage that has just begun. */
static void
prepare(struct change_run *change)
{
	struct voters *voters = voters_of(change);
	bool is_forced = change->kind != CHANGE_KIND_NORMAL;

	if (change->stage == CHANGE_PULLING) {
		choose_proposal(change);
	} else if (change->stage == CHANGE_WRITING && is_forced) {
		leases_assume_unknown(change->promises->leases);
		promises_inherit(change->promises, change->ballot);
	} else if (change->stage == CHANGE_DECIDING) {
		voters_succeed(voters, change->old, &change->next);
		send_all(change, &change->sources, CHANGE_DECIDE);
	}
}

/* Goes on as far as the responses allow. */
static void
advance(struct change_run *change)
{
	while (count_done(parties_of(change), change->stage) >=
		parties_of(change)->needed) {
		if (change->stage == CHANGE_DECIDING) {
			end(change, true);
			return;
		}
		change->stage++;
		change->stage_us = now_us(change);
		change->repeat_count = 0;
		prepare(change);
		ask(change);
	}
	if (change->stage == CHANGE_DECIDING)
		return;
	if (count_done(parties_of(change), change->stage <= CHANGE_PULLING
						   ? CHANGE_IDLE
						   : stages[change->stage].after) <
			parties_of(change)->needed ||
		count_done(&change->sources, CHANGE_IDLE) < change->sources.needed ||
		count_done(&change->targets, CHANGE_IDLE) < change->targets.needed)
		end(change, false);
}

static void
list_sources(struct change_run *change, size_t source_count)
{
	const struct voter_list *list = &voters_of(change)->list;
	struct parties *sources = &change->sources;

	sources->count = 0;
	for (size_t i = 0; i < list->count; i++)
		add(change, sources, list->voters[i].member);
	sources->needed = change->kind == CHANGE_KIND_NORMAL ? voter_list_majority(list)
							     : source_count;
	drop_bad_links(change, sources);
}

void
change_begin(struct change_run *change, enum change_kind kind,
	const struct voter_list *next, size_t source_count, uint64_t void_ballot)
{
	const struct quorum_host *host = host_of(change);
	const struct voters *voters = voters_of(change);
	struct list_id *id = &change->next.id;

	assert(change->stage == CHANGE_IDLE);
	if (voters->promised > change->ballot_seen)
		change->ballot_seen = voters->promised;
	change->ballot = hlc_issue(host->hlc, host->now->wall_ms, change->ballot_seen);
	change->kind = kind;
	if (!list_id_equal(change->old, voters->list.id))
		change->failure_count = 0;
	change->old = voters->list.id;
	change->next = *next;
	if (id->epoch == 0 && kind == CHANGE_KIND_NORMAL &&
		change->old.epoch != UINT64_MAX)
		*id = (struct list_id){change->old.lineage, change->old.epoch + 1};
	else if (id->epoch == 0)
		*id = voters_new_lineage(voters, change->ballot);
	change->accepted_ballot = 0;
	change->void_ballot = void_ballot;
	change->rtt_us = 0;
	change->targets.count = change->targets.needed = 0;
	list_sources(change, source_count);
	change->stage = CHANGE_FREEZING;
	change->began_us = now_us(change);
	change->stage_us = change->progress_us = now_us(change);
	change->refresh_at_us = now_us(change) + REFRESH_US;
	change->repeat_count = 0;
	ask(change);
	advance(change);
}

/* --- responses --- */

/* Failure detection may not know the round trip yet, least of all a long one. */
static void
measure(struct change_run *change, const struct party *party)
{
	uint64_t rtt_us = now_us(change) - change->stage_us;

	if ((change->stage == CHANGE_FREEZING || change->stage == CHANGE_FETCHING) &&
		party->ticket == 0 && rtt_us > change->rtt_us && rtt_us < RTT_MAX_US)
		change->rtt_us = rtt_us;
}

static void
on_frozen(struct change_run *change, struct party *party, const struct message *message)
{
	bool has_same_state =
		message->change.fingerprint == store_checksum(host_of(change)->store);

	if (party->done != CHANGE_IDLE || change->stage > CHANGE_PULLING)
		return;
	if (change->kind == CHANGE_KIND_NORMAL && !message->change.is_vote) {
		/* A later list may have the voter's new vote. */
		if (list_id_equal(change->old, voters_of(change)->list.id))
			voters_note_vote(voters_of(change), party->member, false);
		party->has_failed = true;
		return;
	}
	if (message->change.stamp > change->accepted_ballot) {
		change->accepted_ballot = message->change.stamp;
		change->accepted = message->change.next;
	}
	party->ticket = now_us(change);
	complete(change, party, has_same_state ? CHANGE_PULLING : CHANGE_FREEZING);
}

static void
on_done(struct change_run *change, struct party *party, const struct message *message)
{
	const struct lease_page *page = &message->change.page;
	struct lease_id last;

	if (!lease_id_equal(message->change.cursor, party->cursor))
		return;
	if (change->stage == CHANGE_READING) {
		promises_inherit(change->promises, message->change.stamp);
		leases_write(change->promises->leases, page);
	}
	if (!page->has_more) {
		complete(change, party, change->stage);
		return;
	}
	last = page->leases[page->count - 1].id;
	party->has_failed = last.key != party->cursor.key
				    ? last.key < party->cursor.key
				    : last.stamp <= party->cursor.stamp;
	party->cursor = last;
	change->progress_us = now_us(change);
	send_step(change, party, stages[change->stage].step);
}

void
change_receive(
	struct change_run *change, uint64_t member, const struct message *message)
{
	enum change_step step = message->change.step;
	enum change_result result = message->change.result;
	struct party *party;

	if (message->change.ballot != change->ballot)
		return;
	if (change->stage == CHANGE_IDLE) {
		/* A source that was stalled may have received the freeze, but no thaw.
		 */
		if (change->failure_count > 0 && step == CHANGE_FREEZE &&
			result == CHANGE_DONE)
			send_step(
				change, &(struct party){.member = member}, CHANGE_THAW);
		return;
	}
	party = find(
		step == CHANGE_FREEZE ? &change->sources : parties_of(change), member);
	if (party == NULL || party->has_failed ||
		(step != CHANGE_FREEZE &&
			(step != stages[change->stage].step || !is_due(change, party))))
		return;
	if (step == stages[change->stage].step)
		measure(change, party);
	if (result == CHANGE_REJECTED) {
		party->has_failed = true;
		if (message->change.stamp > change->ballot_seen &&
			message->change.stamp < HLC_STAMP_MAX)
			change->ballot_seen = message->change.stamp;
	} else if (result != CHANGE_DONE) {
		/* The first ticket is the earliest that is good. */
		if (party->ticket == 0 || message->change.ticket < party->ticket)
			party->ticket = message->change.ticket;
		if (result == CHANGE_WORKING)
			change->progress_us = now_us(change);
	} else if (step == CHANGE_FREEZE) {
		on_frozen(change, party, message);
	} else {
		on_done(change, party, message);
	}
	advance(change);
}

/* --- time --- */

/* A freeze takes one round trip, and may block a rival that can succeed. So it waits
 * less for silent voters, and least after a refusal. */
static uint64_t
stall_us(const struct change_run *change)
{
	uint64_t refused_us = REFRESH_US + 2 * change->rtt_us;

	if (change->stage >= CHANGE_READING && change->stage < CHANGE_DECIDING)
		return SEALED_STALL_US + SEALED_STALL_RTT_COUNT * change->rtt_us;
	if (change->stage != CHANGE_FREEZING)
		return backoff_us(STALL_US + STALL_RTT_COUNT * change->rtt_us,
			STALL_MAX_US, change->slow_count);
	if (is_freeze_refused(change) || refused_us > STALL_US)
		return refused_us;
	return STALL_US;
}

/* The next attempt can ask others in their place. */
static void
fail_gone_parties(struct change_run *change)
{
	struct parties *parties = parties_of(change);

	for (size_t i = 0; i < parties->count; i++) {
		struct party *party = &parties->items[i];

		party->has_failed |=
			is_due(change, party) &&
			!may_respond(change,
				members_find(host_of(change)->members, party->member));
	}
}

void
change_tick(struct change_run *change)
{
	bool is_decided = change->stage == CHANGE_DECIDING;

	if (now_us(change) < change_deadline(change))
		return;
	if (now_us(change) - change->progress_us >= stall_us(change) ||
		(!is_decided &&
			!list_id_equal(change->old, voters_of(change)->list.id))) {
		change->slow_count += change->stage == CHANGE_PULLING ||
				      change->stage == CHANGE_FETCHING;
		end(change, is_decided);
		return;
	}
	if (now_us(change) >= change->refresh_at_us) {
		change->refresh_at_us = now_us(change) + REFRESH_US;
		if (!is_decided)
			send_all(change, &change->sources, CHANGE_FREEZE);
	}
	fail_gone_parties(change);
	if (now_us(change) >= change->repeat_at_us)
		ask(change);
	advance(change);
}

uint64_t
change_deadline(const struct change_run *change)
{
	if (change->stage == CHANGE_IDLE)
		return DEADLINE_NONE;
	return change->repeat_at_us < change->refresh_at_us ? change->repeat_at_us
							    : change->refresh_at_us;
}

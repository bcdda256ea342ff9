/* SPDX-License-Identifier: MIT */
#include "gossip/settle/poll.h"

#include <assert.h>
#include <stdlib.h>

#include "base/backoff.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/prng.h"
#include "format/lease_terms.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/settings.h"
#include "gossip/settle/host.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/post.h"
#include "gossip/settle/promises.h"
#include "gossip/state/readiness.h"
#include "gossip/sync/pull.h"
#include "wire/voters.h"

/* How long to wait for answers before asking again. */
#define INTERVAL_FIRST_US (2 * MS_US)
#define INTERVAL_LAST_US (250 * MS_US)

/* The reservations and leases of a lossy node block the others until it gets through.
 */
#define INTERVAL_LOSSY_US (64 * MS_US)

/* What a response may take beside its round trip, before the request counts as lost. */
#define FLUSH_US (10 * MS_US)

#define CONTACT_INTERVAL_US (500 * MS_US)

struct respondent {
	uint64_t member; /* short id */
	uint64_t at_us;  /* when it was asked last */
	bool is_voter;
	bool has_answered;
	enum promise_answer answer;
	struct version version; /* the first newer one that it has reported */
	uint64_t ticket;
};

static const struct quorum_host *
host_of(const struct poll *poll)
{
	return poll->polls->voters->host;
}

static uint64_t
now_us(const struct poll *poll)
{
	return host_of(poll)->now->mono_us;
}

static struct member *
member_of(const struct poll *poll, const struct respondent *respondent)
{
	return members_find(host_of(poll)->members, respondent->member);
}

static bool
is_live(const struct poll *poll, const struct respondent *respondent)
{
	const struct member *member = member_of(poll, respondent);

	return member != NULL && member_is_live(member);
}

static bool
has_agreed(const struct respondent *respondent)
{
	return respondent->has_answered && respondent->answer == PROMISE_GIVEN;
}

void
polls_init(struct polls *polls, struct voters *voters)
{
	*polls = (struct polls){.voters = voters};
	table_init(&polls->by_id);
	table_set_seed(&polls->by_id, voters->host->settings->identity.start);
	heap_init(&polls->timers);
}

void
polls_fini(struct polls *polls)
{
	assert(table_count(&polls->by_id) == 0);
	table_fini(&polls->by_id);
	heap_fini(&polls->timers);
}

void
poll_init(struct poll *poll, struct polls *polls, bool asks_all, struct bytes key,
	void (*proceed)(struct poll *poll, bool is_timer))
{
	*poll = (struct poll){
		.polls = polls,
		.asks_all = asks_all,
		.proceed = proceed,
		.request = {.key = key},
	};
}

void
poll_fini(struct poll *poll)
{
	poll_stop(poll);
	free(poll->respondents);
}

/* --- how many are enough --- */

bool
poll_plan(struct poll *poll)
{
	struct voters *voters = poll->polls->voters;
	const struct quorum_host *host = voters->host;

	poll->request.list = voters->list.id;
	poll->voters = (struct tally){.needed = voter_list_majority(&voters->list)};
	poll->all = (struct tally){
		.needed = poll->asks_all ? host->members->live_count : 0};
	if (voters->list.count == 0 || voters_are_mixed(voters))
		return false;
	return poll->asks_all ? readiness_is_synced(host->readiness)
			      : readiness_is_initialized(host->readiness);
}

/* Members that die are not waited for. */
static void
plan_again(struct poll *poll)
{
	size_t count = 0;

	if (poll->all.needed == 0)
		return;
	for (size_t i = 0; i < poll->all.asked; i++)
		count += has_agreed(&poll->respondents[i]) ||
			 is_live(poll, &poll->respondents[i]);
	poll->all.needed = count;
}

static size_t
count_of(const struct tally *tally, unsigned answers)
{
	size_t count = 0;

	for (unsigned answer = 0; answer < VOTE_ANSWER_COUNT; answer++)
		if ((answers & ANSWER_BIT(answer)) != 0)
			count += tally->counts[answer];
	return count;
}

bool
poll_has_quorum(const struct poll *poll, unsigned answers)
{
	return count_of(&poll->voters, answers) >= poll->voters.needed &&
	       count_of(&poll->all, answers) >= poll->all.needed;
}

bool
poll_can_succeed(const struct poll *poll, unsigned answers)
{
	return poll->voters.asked - count_of(&poll->voters, answers) >=
		       poll->voters.needed &&
	       poll->all.asked - count_of(&poll->all, answers) >= poll->all.needed;
}

bool
poll_can_succeed_soon(const struct poll *poll, unsigned answers)
{
	struct poll live = *poll;

	for (size_t i = 0; i < poll->all.asked; i++) {
		const struct respondent *respondent = &poll->respondents[i];

		if (respondent->has_answered || is_live(poll, respondent))
			continue;
		live.all.asked--;
		live.voters.asked -= respondent->is_voter;
	}
	return poll_can_succeed(&live, answers);
}

/* --- asking --- */

static int
compare_respondents(const void *a, const void *b)
{
	uint64_t first = ((const struct respondent *)a)->member;
	uint64_t second = ((const struct respondent *)b)->member;

	return (first > second) - (first < second);
}

static bool
is_listed(const struct poll *poll, uint64_t member)
{
	for (size_t i = 0; i < poll->all.asked; i++)
		if (poll->respondents[i].member == member)
			return true;
	return false;
}

static void
add(struct poll *poll, const struct member *member, bool is_voter)
{
	poll->respondents = mem_grow(poll->respondents, poll->all.asked, &poll->size,
		sizeof(*poll->respondents));
	poll->respondents[poll->all.asked++] =
		(struct respondent){.member = member->short_id, .is_voter = is_voter};
	poll->voters.asked += is_voter;
}

static void
sort_respondents(struct poll *poll)
{
	if (poll->all.asked > 1)
		qsort(poll->respondents, poll->all.asked, sizeof(*poll->respondents),
			compare_respondents);
}

/* Adds the voters that are members and not yet respondents, and returns whether there
 * were any. Dead ones are asked too: they may be back before gossip says so. */
static bool
add_voters(struct poll *poll)
{
	const struct voter_list *list = &poll->polls->voters->list;
	size_t count = poll->all.asked;

	for (size_t i = 0; i < list->count; i++) {
		const struct member *member =
			members_find(host_of(poll)->members, list->voters[i].member);

		if (member != NULL && !is_listed(poll, member->short_id))
			add(poll, member, true);
	}
	return poll->all.asked > count;
}

static void
list_respondents(struct poll *poll)
{
	const struct members *members = host_of(poll)->members;
	const struct voter_list *list = &poll->polls->voters->list;

	(void)add_voters(poll);
	for (size_t i = 0; poll->all.needed != 0 && i < members->live_count; i++)
		if (voter_list_find(list, members->live[i]->short_id) == NULL)
			add(poll, members->live[i], false);
	sort_respondents(poll);
}

static void
ask(struct poll *poll, struct respondent *respondent)
{
	enum settle_step step = poll->request.step;
	struct message message = {
		.type = MESSAGE_PROPOSE,
		.settle = poll->request,
	};

	if (step == SETTLE_COMPARE || step == SETTLE_HAND_OVER)
		message.settle.fingerprint =
			promises_fingerprint(host_of(poll)->store, &poll->request);
	message.settle.ticket = respondent->ticket;
	if ((step != SETTLE_LOCK && step != SETTLE_HOLD) ||
		poll->request.lease_ms == LOCK_LIFE_MS)
		message.settle.lease_ms = 0;
	respondent->at_us = now_us(poll);
	post_send(poll->polls->voters->post, respondent->member, &message);
}

static void
enter(struct poll *poll)
{
	struct polls *polls = poll->polls;
	uint64_t *id = &poll->request.ballot;

	poll_stop(poll);
	while (*id == 0 || table_find(&polls->by_id, *id) != NULL)
		*id = prng_next(host_of(poll)->prng);
	table_put(&polls->by_id, *id, poll);
	heap_set(&polls->timers, &poll->timer, now_us(poll) + INTERVAL_FIRST_US);
}

void
poll_begin(struct poll *poll, enum settle_step step, struct version version,
	uint64_t life_ms)
{
	/* The broadcast may take several hops to a voter. */
	bool follows_write = step == SETTLE_CONFIRM || step == SETTLE_COMPARE ||
			     (step == SETTLE_RELEASE && version.stamp != 0);

	enter(poll);
	poll->request.round++;
	poll->request.step = step;
	poll->request.stamp = version.stamp;
	poll->request.hash = version.hash;
	poll->request.life_ms = life_ms;
	poll->began_us = poll->reserved_us = now_us(poll);
	poll->repeat_count = 0;
	poll->holder = 0;
	(void)poll_plan(poll);
	list_respondents(poll);
	for (size_t i = 0; i < poll->all.asked; i++) {
		struct respondent *respondent = &poll->respondents[i];

		if (follows_write && respondent->is_voter)
			post_record(poll->polls->voters->post, respondent->member,
				poll->request.key);
		ask(poll, respondent);
	}
}

void
poll_keep_reservations(struct poll *poll)
{
	if (now_us(poll) - poll->reserved_us < poll->request.life_ms * MS_US / 3)
		return;
	poll->reserved_us = now_us(poll);
	poll->request.life_ms = PROMISE_LIFE_MS;
	for (size_t i = 0; i < poll->all.asked; i++)
		if (has_agreed(&poll->respondents[i]))
			ask(poll, &poll->respondents[i]);
}

bool
poll_is_open(const struct poll *poll)
{
	return timer_is_set(&poll->timer);
}

bool
poll_is_stale(const struct poll *poll)
{
	return !list_id_equal(poll->request.list, poll->polls->voters->list.id);
}

void
poll_stop(struct poll *poll)
{
	if (!poll_is_open(poll))
		return;
	table_remove(&poll->polls->by_id, poll->request.ballot);
	heap_cancel(&poll->polls->timers, &poll->timer);
}

void
poll_restart(struct poll *poll)
{
	bool has_reserved = poll_is_open(poll) && poll->request.step <= SETTLE_CONFIRM;

	poll_stop(poll);
	poll->request.step = SETTLE_RELEASE;
	poll->request.life_ms = 0;
	poll->request.stamp = poll->request.hash = 0;
	for (size_t i = 0; has_reserved && i < poll->all.asked; i++)
		ask(poll, &poll->respondents[i]);
}

void
poll_release(struct poll *poll)
{
	poll_restart(poll);
	poll->request.ballot = 0;
}

void
poll_pass(struct poll *poll, struct poll *successor)
{
	poll_stop(poll);
	successor->request.ballot = poll->request.ballot;
	successor->request.round = poll->request.round;
	poll->request.ballot = 0;
}

/* A voter confirms a large value only when it has fetched it, and none while it is
 * frozen. */
static bool
is_undecided(const struct poll *poll, const struct respondent *respondent,
	const struct member *member)
{
	if (!respondent->has_answered)
		return true;
	return poll->request.step == SETTLE_CONFIRM &&
	       (respondent->answer == PROMISE_REFUSED ||
		       (respondent->answer == PROMISE_OLDER && !member->no_streams));
}

static bool
is_awaited(const struct poll *poll, const struct respondent *respondent,
	uint64_t since_us, uint64_t patience_us)
{
	const struct member *member = member_of(poll, respondent);

	if (respondent->is_voter && impairment_silences(poll->polls->voters, member))
		return false;
	return member != NULL && member_is_live(member) &&
	       is_undecided(poll, respondent, member) &&
	       now_us(poll) - since_us < 2 * member->rtt_us + patience_us;
}

bool
poll_is_awaited(const struct poll *poll, uint64_t patience_us)
{
	for (size_t i = 0; i < poll->all.asked; i++)
		if (is_awaited(
			    poll, &poll->respondents[i], poll->began_us, patience_us))
			return true;
	return false;
}

bool
poll_is_rest_silent(const struct poll *poll, uint64_t since_us)
{
	for (size_t i = 0; i < poll->all.asked; i++) {
		const struct member *member = member_of(poll, &poll->respondents[i]);

		if (!poll->respondents[i].has_answered && member != NULL &&
			!impairment_blames_link(poll->polls->voters, member) &&
			(member->heard_us >= since_us ||
				member == host_of(poll)->members->self))
			return false;
	}
	return true;
}

bool
poll_hears_voters(const struct poll *poll, uint64_t since_us)
{
	const struct members *members = host_of(poll)->members;
	const struct voter_list *list = &poll->polls->voters->list;
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct member *member =
			members_find(members, list->voters[i].member);

		count += member == members->self ||
			 (member != NULL && member->heard_us > since_us);
	}
	return count >= poll->voters.needed;
}

enum voter_delay
poll_delay_of(const struct poll *poll, uint64_t member)
{
	for (size_t i = 0; i < poll->all.asked; i++) {
		const struct respondent *respondent = &poll->respondents[i];

		if (respondent->member == member && respondent->has_answered)
			return respondent->answer == PROMISE_OLDER ||
					       respondent->answer == PROMISE_NEWER
				       ? VOTER_LATE_TRANSFER
				       : VOTER_NOT_LATE;
	}
	return VOTER_LATE_RESPONSE;
}

bool
poll_is_unanimous(const struct poll *poll)
{
	for (size_t i = 0; i < poll->all.asked; i++)
		if (!has_agreed(&poll->respondents[i]) &&
			is_live(poll, &poll->respondents[i]))
			return false;
	return true;
}

static bool
may_change(const struct poll *poll, const struct respondent *respondent)
{
	if (!respondent->has_answered)
		return !is_awaited(poll, respondent, respondent->at_us, FLUSH_US);
	return respondent->answer == PROMISE_OLDER ||
	       respondent->answer == PROMISE_REFUSED ||
	       (respondent->answer == PROMISE_NEWER &&
		       poll->request.step == SETTLE_READ);
}

static void
repeat(struct poll *poll)
{
	/* A voter that had expired or was forgotten may have returned. */
	if (add_voters(poll))
		sort_respondents(poll);
	for (size_t i = 0; i < poll->all.asked; i++) {
		struct respondent *respondent = &poll->respondents[i];
		bool lacks_write = respondent->has_answered
					   ? respondent->answer == PROMISE_OLDER
					   : poll->request.step == SETTLE_CONFIRM &&
						     respondent->is_voter;

		if (!may_change(poll, respondent))
			continue;
		if (lacks_write && poll->request.step < SETTLE_RELEASE)
			post_record(poll->polls->voters->post, respondent->member,
				poll->request.key);
		ask(poll, respondent);
	}
}

/* A client waits for a quorum, so do not leave it to the occasional search for dead
 * members. */
static void
contact_voters(struct polls *polls)
{
	const struct quorum_host *host = polls->voters->host;
	const struct voter_list *list = &polls->voters->list;

	if (host->now->mono_us < polls->contact_at_us ||
		voters_have_majority(polls->voters, list))
		return;
	polls->contact_at_us = host->now->mono_us + CONTACT_INTERVAL_US;
	for (size_t i = 0; i < list->count; i++) {
		const struct member *member =
			members_find(host->members, list->voters[i].member);

		if (member != NULL && member->state == MEMBER_DEAD)
			probes_start(host->probes, PROBE_CONTACT, member,
				host->now->mono_us);
	}
}

void
polls_tick(struct polls *polls)
{
	uint64_t tick_us = polls->voters->host->now->mono_us;
	uint64_t last_us = impairment_may_be_own(polls->voters) ? INTERVAL_LOSSY_US
								: INTERVAL_LAST_US;
	struct poll *poll;
	size_t cursor = 0;

	if (!list_id_equal(polls->list, polls->voters->list.id))
		while ((poll = table_next(&polls->by_id, &cursor)) != NULL)
			heap_set(&polls->timers, &poll->timer, tick_us);
	polls->list = polls->voters->list.id;
	while ((poll = timer_element(heap_pop_due(&polls->timers, tick_us), struct poll,
			timer)) != NULL) {
		heap_set(&polls->timers, &poll->timer,
			tick_us + backoff_us(INTERVAL_FIRST_US, last_us,
					  ++poll->repeat_count));
		plan_again(poll);
		if (!poll_is_stale(poll))
			repeat(poll);
		contact_voters(polls);
		poll->proceed(poll, true);
	}
}

uint64_t
polls_deadline(const struct polls *polls)
{
	if (polls->timers.count != 0 &&
		!list_id_equal(polls->list, polls->voters->list.id))
		return polls->voters->host->now->mono_us;
	return heap_deadline(&polls->timers);
}

/* --- answers --- */

static void
set_answer(struct poll *poll, struct respondent *respondent, enum promise_answer answer)
{
	if (respondent->has_answered) {
		poll->all.counts[respondent->answer]--;
		poll->voters.counts[respondent->answer] -= respondent->is_voter;
	}
	respondent->has_answered = true;
	respondent->answer = answer;
	poll->all.counts[answer]++;
	poll->voters.counts[answer] += respondent->is_voter;
}

/* A member that has lost its vote still counts as a member. */
static void
check_vote(struct poll *poll, struct respondent *respondent, bool is_vote)
{
	if (is_vote || !respondent->is_voter)
		return;
	if (respondent->has_answered)
		poll->voters.counts[respondent->answer]--;
	respondent->is_voter = false;
	poll->voters.asked--;
	if (!poll_is_stale(poll))
		voters_note_vote(poll->polls->voters, respondent->member, false);
}

void
polls_receive(struct polls *polls, uint64_t member, const struct message *message)
{
	struct poll *poll = table_find(&polls->by_id, message->promise.ballot);
	const struct respondent key = {.member = member};
	struct respondent *respondent;
	enum promise_answer answer;

	if (poll == NULL || poll->all.asked == 0 ||
		message->promise.round != poll->request.round)
		return;
	respondent = bsearch(&key, poll->respondents, poll->all.asked, sizeof(key),
		compare_respondents);
	/* An answer may have been overtaken by a later one. */
	if (respondent == NULL || has_agreed(respondent))
		return;
	answer = message->promise.answer;
	if (answer != PROMISE_REFUSED)
		check_vote(poll, respondent, message->promise.is_vote);
	set_answer(poll, respondent, answer);
	if (answer == PROMISE_NEWER && respondent->version.stamp == 0)
		respondent->version =
			(struct version){message->promise.stamp, message->promise.hash};
	if (answer == PROMISE_LOCKED)
		poll->holder = message->promise.holder;
	if (message->promise.stamp > poll->stamp)
		poll->stamp = message->promise.stamp;
	respondent->ticket = message->promise.ticket;
	poll->proceed(poll, false);
}

static bool
has_caught_up(const struct poll *poll, const struct respondent *respondent)
{
	const struct quorum_host *host = host_of(poll);
	struct member *member = member_of(poll, respondent);

	/* The first difference may be a write that is on its way. */
	if (poll->request.step == SETTLE_COMPARE)
		return respondent->answer == PROMISE_OLDER && poll->repeat_count > 1 &&
		       member != NULL &&
		       pull_since(host->exchanges, member, poll->began_us, false) ==
			       PULL_DONE;
	return respondent->answer == PROMISE_NEWER &&
	       !version_is_newer(respondent->version,
		       promises_look(host->store, poll->request.key));
}

void
poll_catch_up(struct poll *poll)
{
	for (size_t i = 0; i < poll->all.asked; i++)
		if (poll->respondents[i].has_answered &&
			has_caught_up(poll, &poll->respondents[i]))
			set_answer(poll, &poll->respondents[i], PROMISE_GIVEN);
}

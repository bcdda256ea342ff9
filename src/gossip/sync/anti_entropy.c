/* SPDX-License-Identifier: MIT */
#include "gossip/sync/anti_entropy.h"

#include <assert.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "base/table.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/membership/schedule.h"
#include "gossip/state/sketch.h"
#include "gossip/state/sketch_decoder.h"
#include "gossip/sync/completion.h"
#include "gossip/sync/stream_sync.h"
#include "gossip/sync/sync_member.h"
#include "gossip/types.h"

/* The shortest time between two streams that this node opens for repairs. */
#define EXCHANGE_INTERVAL_US (500 * MS_US)

/* The time until a repair with the same member is repeated, because datagrams can be
 * lost. If several sketches did not help it doubles each time. */
#define AGAIN_US (250 * MS_US)
#define AGAIN_MAX_US (60 * SECOND_US)
#define REPAIR_ROUND_TRIP_COUNT 2

/* How many sketches are sent in datagrams before a stream is opened. Datagrams
 * are tried again after that, because a firewall may block streams. */
#define SKETCH_TRY_COUNT 4

/* While large records are being transferred, a stream is only opened after this
 * many rounds of sketches. */
#define ROUND_ANYWAY 8

/* The number of symbols in the first sketch: at least this many, and more for each
 * record that one side has more than the other. */
#define ASK_COUNT_MIN 4
#define ASK_COUNT_EACH 2

/* The estimated number of differences is raised by a quarter, because one time in eight
 * the true number is higher than that. It is raised by at most MARGIN_MAX, since more
 * symbols would cost more than another round trip. */
#define MARGIN_SHARE 0.25
#define MARGIN_MAX 500

#define FEW_COUNT 32

/* A tombstone takes about as many bytes as this many hashes. */
#define TOMBSTONE_HASH_COUNT 4

/* The size of the first sketch on a stream if there is no estimate, and of a list that
 * is hardly longer. */
#define STREAM_SYMBOL_COUNT 256
#define SHORT_LIST_COUNT 1024

/* How often a member that does not answer is asked for its fingerprint. */
#define COMPARE_COUNT_MAX 4

/* After this many different answers a difference is repaired while it still changes. */
#define ASK_COUNT_MAX 4

bool
anti_entropy_with(struct anti_entropy *anti_entropy, const struct member *member,
	size_t symbol_count, struct now now)
{
	assert(member != anti_entropy->members->self);
	if (now.mono_us < anti_entropy->exchange_at_us ||
		(member->state == MEMBER_ALIVE &&
			missing_fills_link(anti_entropy->missing, now.mono_us)) ||
		pacing_is_overloaded(anti_entropy->pacing, now.mono_us) ||
		!exchanges_open(
			anti_entropy->exchanges, &member->address, symbol_count))
		return false;
	anti_entropy->exchange_at_us = now.mono_us + EXCHANGE_INTERVAL_US;
	return true;
}

/* Returns how many more records one side has than the other. */
static uint64_t
more_of(const struct anti_entropy *anti_entropy, uint64_t their_count)
{
	uint64_t count = anti_entropy->store->sketch.item_count;

	return count > their_count ? count - their_count : their_count - count;
}

/* Returns the size, in hashes, of the shorter list and the tombstones that answer it.
 */
static uint64_t
list_cost(const struct anti_entropy *anti_entropy, uint64_t their_count)
{
	const struct store *store = anti_entropy->store;
	uint64_t count = store->sketch.item_count;

	return (count < their_count ? count : their_count) +
	       (uint64_t)TOMBSTONE_HASH_COUNT * store->tombstones.count;
}

/* Returns whether one side has so many more records that a list costs less than the
 * symbols for the difference. A few records are always repaired in datagrams. */
static bool
all_is_cheaper(const struct anti_entropy *anti_entropy, uint64_t their_count)
{
	uint64_t more = more_of(anti_entropy, their_count);

	return more > FEW_COUNT && more > list_cost(anti_entropy, their_count) / 2;
}

/* Large records that are on their way explain a difference that lasts, and more repairs
 * would only take their bandwidth. */
static bool
is_transferring(const struct anti_entropy *anti_entropy)
{
	return table_count(anti_entropy->wanted) != 0 ||
	       !TAILQ_EMPTY(&anti_entropy->uploads->queue);
}

/* Returns whether this repair should use a stream, which is the case after some
 * sketches, and then after twice as many each time. */
static bool
is_turn_for_stream(const struct anti_entropy *anti_entropy, const struct member *member)
{
	uint64_t turn = sync_member_of(member)->repair_count + 1;
	uint64_t round = turn / (SKETCH_TRY_COUNT + 1);

	return turn % (SKETCH_TRY_COUNT + 1) == 0 && (round & (round - 1)) == 0 &&
	       (!is_transferring(anti_entropy) || round >= ROUND_ANYWAY);
}

static bool
sketch_will_do(const struct anti_entropy *anti_entropy, const struct member *member,
	const struct state_summary *state)
{
	return member_is_live(member) && !is_turn_for_stream(anti_entropy, member) &&
	       !all_is_cheaper(anti_entropy, state->record_count);
}

/* Returns how a stream begins; see exchanges_open(). Writes in flight keep the
 * fingerprints apart too, but only a difference that repairs leave unchanged justifies
 * a long list. */
static size_t
symbols_for_stream(const struct anti_entropy *anti_entropy, const struct member *member,
	uint64_t their_count)
{
	const struct sync_member *sync = sync_member_of(member);
	bool is_stuck = is_turn_for_stream(anti_entropy, member) &&
			sync->gap == sync->repaired_gap;

	if (!is_stuck && !all_is_cheaper(anti_entropy, their_count) &&
		list_cost(anti_entropy, their_count) > SHORT_LIST_COUNT)
		return STREAM_SYMBOL_COUNT;
	return anti_entropy->store->sketch.item_count <= their_count ? EXCHANGE_TELL
								     : EXCHANGE_ASK;
}

/* Returns how many symbols to send. The same sketch would fail again, so after some
 * attempts it fills a packet. This can help even if a firewall blocks streams. */
static size_t
symbols_to_ask(const struct anti_entropy *anti_entropy, const struct member *member,
	const struct state_summary *state)
{
	size_t count_max = datagram_sync_symbols_max(anti_entropy->datagram_sync);
	uint64_t more = more_of(anti_entropy, state->record_count);

	if (sync_member_of(member)->repair_count >= SKETCH_TRY_COUNT / 2 &&
		!is_transferring(anti_entropy))
		return count_max;
	return more < count_max / ASK_COUNT_EACH
		       ? ASK_COUNT_MIN + ASK_COUNT_EACH * (size_t)more
		       : ASK_COUNT_MIN;
}

/* Counts a repair that begins now, and returns how long to wait before the next one. */
static uint64_t
again_us(struct member *member)
{
	uint64_t count = sync_member_edit(member)->repair_count++;
	uint64_t repair_us = REPAIR_ROUND_TRIP_COUNT * member->rtt_us;

	return backoff_us(repair_us > AGAIN_US ? repair_us : AGAIN_US, AGAIN_MAX_US,
		count < SKETCH_TRY_COUNT ? 0 : count - SKETCH_TRY_COUNT + 1);
}

/* Plans to ask the member for its fingerprint, in place of any other member. */
static void
look_again(
	struct anti_entropy *anti_entropy, const struct member *member, uint64_t at_us)
{
	const struct sync_member *sync = sync_member_of(member);

	assert(sync->gap != 0 && at_us != DEADLINE_NONE);
	anti_entropy->doubtful = member->short_id;
	anti_entropy->compare_at_us = at_us;
	anti_entropy->unanswered_count = 0;
	anti_entropy->follows_up = sync->repair_count != 0;
}

static void
end_comparison(struct anti_entropy *anti_entropy)
{
	anti_entropy->doubtful = 0;
	anti_entropy->compare_at_us = DEADLINE_NONE;
}

static bool
is_being_repaired(const struct anti_entropy *anti_entropy, const struct member *member,
	uint64_t their_count)
{
	return exchanges_are_open_with(anti_entropy->exchanges, member) ||
	       exchanges_are_catching_up(anti_entropy->exchanges, their_count);
}

/* Starts a repair, unless the last one with this member was a moment ago. A difference
 * can last for a while: if only one side knows that a node is dead, it does not accept
 * the keys of that node, and offering them again at once would not help. */
static void
repair_difference(struct anti_entropy *anti_entropy, struct member *member,
	const struct state_summary *state, struct now now)
{
	struct sync_member *sync = sync_member_edit(member);

	assert(sync->gap != 0);
	if (is_being_repaired(anti_entropy, member, state->record_count))
		return;
	if (now.mono_us < sync->repair_at_us) {
		look_again(anti_entropy, member, sync->repair_at_us);
		return;
	}
	if (sketch_will_do(anti_entropy, member, state))
		datagram_sync_tell(anti_entropy->datagram_sync, &member->address,
			symbols_to_ask(anti_entropy, member, state), true);
	else if (!anti_entropy_with(anti_entropy, member,
			 symbols_for_stream(anti_entropy, member, state->record_count),
			 now))
		return;
	sync->repaired_gap = sync->gap;
	sync->repair_at_us = now.mono_us + again_us(member);
	if (sync->repair_count < SKETCH_TRY_COUNT && !is_transferring(anti_entropy))
		look_again(anti_entropy, member, sync->repair_at_us);
}

/* Estimates how many records differ. A sketch without levels was an answer that had too
 * few symbols, so at least as many records differ as it has symbols. */
static uint64_t
estimate(const struct anti_entropy *anti_entropy, const struct message *message)
{
	uint64_t their_count = message->sketch.item_count;
	uint64_t more = more_of(anti_entropy, their_count);
	uint64_t all = anti_entropy->store->sketch.item_count + their_count;
	uint64_t estimated = message->sketch.row.count;

	if (message->sketch.levels.len != 0)
		estimated = sketch_estimate(
			&anti_entropy->store->sketch, message->sketch.levels);
	if (estimated > all)
		estimated = all;
	return more > estimated ? more : estimated;
}

static size_t
symbols_to_tell(double difference)
{
	double margin = MARGIN_SHARE * difference;

	return sketch_decoder_enough(
		difference + (margin < MARGIN_MAX ? margin : MARGIN_MAX));
}

/* Returns whether this node has just sent a sketch to the same member, and should leave
 * the repair to that one. Otherwise both would send each other the same records. */
static bool
was_asked_as_well(const struct anti_entropy *anti_entropy, const struct member *member,
	struct now now)
{
	const struct sync_member *sync = sync_member_of(member);

	return sync->repair_count == 1 && now.mono_us < sync->repair_at_us &&
	       member->short_id < anti_entropy->members->self->short_id;
}

void
anti_entropy_on_sketch(struct anti_entropy *anti_entropy, const struct member *member,
	const struct message *message, struct now now)
{
	bool answer = message->sketch.levels.len == 0;
	size_t count;

	assert(member != anti_entropy->members->self);
	if (!answer && (was_asked_as_well(anti_entropy, member, now) ||
			       is_being_repaired(anti_entropy, member,
				       message->sketch.item_count)))
		return;
	if (datagram_sync_on_sketch(
		    anti_entropy->datagram_sync, &member->address, message))
		return;
	count = symbols_to_tell((double)estimate(anti_entropy, message));
	if (!answer && count <= datagram_sync_symbols_max(anti_entropy->datagram_sync))
		datagram_sync_tell(
			anti_entropy->datagram_sync, &member->address, count, false);
	else if (!is_being_repaired(anti_entropy, member, message->sketch.item_count))
		(void)anti_entropy_with(anti_entropy, member, count, now);
}

static void
on_agreement(struct anti_entropy *anti_entropy, struct member *member)
{
	struct sync_member *sync = sync_member_edit(member);

	assert(sync->gap == 0);
	completion_on_agreement(anti_entropy->exchanges, member);
	sync->is_missed = false;
	sync->repair_at_us = 0;
	sync->repair_count = 0;
	if (anti_entropy->doubtful == member->short_id)
		end_comparison(anti_entropy);
}

static void
ask_again(struct anti_entropy *anti_entropy, const struct member *member,
	size_t asked_count, struct now now)
{
	anti_entropy->gap = sync_member_of(member)->gap;
	anti_entropy->asked_count = asked_count;
	look_again(anti_entropy, member,
		now.mono_us + anti_entropy->settings->repair_interval_us);
}

static void
on_compared(struct anti_entropy *anti_entropy, struct member *member,
	const struct state_summary *state, struct now now)
{
	const struct sync_member *sync = sync_member_of(member);
	bool lasts = anti_entropy->doubtful == member->short_id &&
		     anti_entropy->gap == sync->gap;

	assert(sync->gap != 0);
	assert(anti_entropy->asked_count < ASK_COUNT_MAX);
	if (lasts ||
		(sync->repair_count == 0 &&
			sketch_will_do(anti_entropy, member, state)) ||
		anti_entropy->asked_count + 1 >= ASK_COUNT_MAX) {
		end_comparison(anti_entropy);
		repair_difference(anti_entropy, member, state, now);
	} else {
		ask_again(anti_entropy, member, anti_entropy->asked_count + 1, now);
	}
}

/* During a mass join all states differ, and comparing them again shows nothing. */
static void
repair_rarely(struct anti_entropy *anti_entropy, struct member *member,
	const struct state_summary *state, struct now now)
{
	uint64_t interval_us =
		anti_entropy->settings->repair_interval_us +
		2 * mass_join_delay_us(anti_entropy->members, now.mono_us);

	if (anti_entropy->rare_us == 0)
		anti_entropy->rare_us = now.mono_us;
	if (now.mono_us - anti_entropy->rare_us >= interval_us &&
		!mass_join_is_assumed(anti_entropy->members)) {
		anti_entropy->rare_us = now.mono_us;
		repair_difference(anti_entropy, member, state, now);
	}
	end_comparison(anti_entropy);
}

void
anti_entropy_on_state(struct anti_entropy *anti_entropy, struct member *member,
	const struct state_summary *state, const struct probe_answer *answer,
	struct now now)
{
	struct sync_member *sync = sync_member_edit(member);
	uint64_t gap = anti_entropy->store->fingerprint - state->fingerprint;
	bool lasts;

	assert(member != anti_entropy->members->self);
	sync->agreement_known = true;
	sync->told_fingerprint = state->fingerprint;
	sync->told_us = now.mono_us;
	if (answer != NULL && now.mono_us - answer->elapsed_us > sync->answered_us)
		sync->answered_us = now.mono_us - answer->elapsed_us;
	if (gap != sync->gap) {
		sync->gap = gap;
		sync->gap_since_us = now.mono_us;
	}
	completion_on_state(anti_entropy->exchanges, member, state);
	if (gap == 0) {
		/* A PING may have waited in the socket for any time. */
		if (answer != NULL)
			completion_note_agreed(anti_entropy->exchanges, member,
				now.mono_us - answer->elapsed_us);
		on_agreement(anti_entropy, member);
		return;
	}
	lasts = gap == anti_entropy->gap_seen;
	anti_entropy->gap_seen = gap;
	/* The node that sent the PING starts the repair, so that not both do. If the
	 * same difference is seen in a second PING, ACKs probably get lost, and this
	 * node starts it. A newcomer fetches the state itself. */
	if ((answer == NULL && !lasts) || member->awaited_us != 0)
		return;
	if (mass_join_is_on(anti_entropy->members, now.mono_us))
		repair_rarely(anti_entropy, member, state, now);
	else if (answer != NULL && probe_rules(answer->kind)->on_ack == ACK_REPAIR)
		repair_difference(anti_entropy, member, state, now);
	else if (answer != NULL && probe_rules(answer->kind)->on_ack == ACK_COMPARE)
		on_compared(anti_entropy, member, state, now);
	else if (anti_entropy->compare_at_us == DEADLINE_NONE ||
		 anti_entropy->follows_up)
		ask_again(anti_entropy, member, 0, now);
}

bool
anti_entropy_agrees(
	const struct anti_entropy *anti_entropy, const struct member *member)
{
	const struct sync_member *sync = sync_member_of(member);

	return sync->agreement_known &&
	       sync->told_fingerprint == anti_entropy->store->fingerprint;
}

size_t
anti_entropy_agree_count(const struct anti_entropy *anti_entropy)
{
	const struct members *members = anti_entropy->members;
	size_t count = 0;

	for (size_t i = 0; i < members->live_count; i++)
		count += members->live[i] != members->self &&
			 anti_entropy_agrees(anti_entropy, members->live[i]);
	return count;
}

static const struct member *
next_around(struct anti_entropy *anti_entropy)
{
	const struct members *members = anti_entropy->members;

	anti_entropy->ask_around_next %= members->live_count;
	return members->live[anti_entropy->ask_around_next++];
}

void
anti_entropy_ask_around(struct anti_entropy *anti_entropy, struct now now)
{
	const struct members *members = anti_entropy->members;
	size_t left = ASK_AROUND_COUNT_MAX;

	for (size_t i = 0; i < members->live_count && left > 0; i++) {
		const struct member *member = next_around(anti_entropy);

		if (member == members->self ||
			anti_entropy_agrees(anti_entropy, member))
			continue;
		probes_start(anti_entropy->probes, PROBE_MEASURE, member, now.mono_us);
		left--;
	}
}

void
anti_entropy_on_round(struct anti_entropy *anti_entropy, struct now now)
{
	const struct members *members = anti_entropy->members;
	uint64_t interval_us = anti_entropy->settings->probe_interval_us;
	size_t length = schedule_length(members, interval_us, now.wall_ms);

	if (length == members_other_live_count(members))
		return;
	for (size_t i = 0; i < ASK_AROUND_COUNT_MAX; i++) {
		const struct member *member = next_around(anti_entropy);
		const struct sync_member *sync = sync_member_of(member);

		if (sync->agreement_known &&
			!anti_entropy_agrees(anti_entropy, member) &&
			now.mono_us - sync->told_us > 2 * interval_us * length) {
			probes_start(anti_entropy->probes, PROBE_MEASURE, member,
				now.mono_us);
			return;
		}
	}
}

void
anti_entropy_tick(struct anti_entropy *anti_entropy, struct now now)
{
	const struct member *member;

	if (now.mono_us < anti_entropy->compare_at_us)
		return;
	assert(anti_entropy->doubtful != 0);
	assert(anti_entropy->unanswered_count < COMPARE_COUNT_MAX);
	anti_entropy->compare_at_us = DEADLINE_NONE;
	member = members_find(anti_entropy->members, anti_entropy->doubtful);
	if (member == NULL)
		return;
	assert(member != anti_entropy->members->self);
	probes_start(anti_entropy->probes, PROBE_COMPARE, member, now.mono_us);
	if (++anti_entropy->unanswered_count < COMPARE_COUNT_MAX)
		anti_entropy->compare_at_us =
			now.mono_us + member->rtt_us +
			anti_entropy->settings->repair_interval_us;
}

uint64_t
anti_entropy_deadline(const struct anti_entropy *anti_entropy)
{
	return anti_entropy->compare_at_us;
}

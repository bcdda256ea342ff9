/* SPDX-License-Identifier: MIT */
#include "gossip/membership/loss.h"

#include "base/heap.h"
#include "base/now.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe_rules.h"

/* So many more retried probes than clean ones start a test. One that took this much
 * longer than a round trip has lost several pings, and counts twice. */
#define RETRIED_COUNT 3
#define SLOW_US (200 * MS_US)

#define PING_COUNT 64
#define PING_INTERVAL_US (100 * MS_US)

/* A lost ping scores 2 and a response -1. Only so many lost pings in a row count, so
 * that an outage does not look like loss. */
#define GAP_MAX 4
#define SCORE_GOOD (-4)
#define SCORE_BAD 16

/* The scores of a lossy node begin here, so that loss near the threshold does not make
 * its flag flap. Its test ends once it confirms the loss, but not before a healthy
 * witness could have ended it. */
#define SCORE_LOSSY 12
#define PING_COUNT_MIN (SCORE_LOSSY - SCORE_GOOD + 2)

/* A lossy node repeats the test after a pause for each witness, and soon if that does
 * not confirm the loss. It recovers when none has for a while. */
#define PAUSE_EACH_US (10 * SECOND_US)
#define AGAIN_US (1 * SECOND_US)
#define LINGER_US (60 * SECOND_US)

bool
loss_is_high(const struct loss *loss, uint64_t now_us)
{
	return now_us < loss->lossy_until_us;
}

bool
loss_is_possible(const struct loss *loss, uint64_t now_us)
{
	return loss->witness_count != 0 || loss_is_high(loss, now_us);
}

static void
score(struct loss_witness *witness)
{
	/* It is -1 for a late response, which had been counted as lost. */
	int lost = witness->unanswered - 1;

	witness->score += 2 * (lost < GAP_MAX ? lost : GAP_MAX) - 1;
	witness->unanswered = 0;
}

void
loss_on_answer(struct loss *loss, const struct probe_answer *answer, bool is_direct)
{
	const struct probe_rules *rules = probe_rules(answer->kind);
	const struct member *member = answer->member;

	if (member == NULL)
		return;
	for (size_t i = 0; rules->on_ack == ACK_SCORE && i < loss->witness_count; i++)
		if (loss->witnesses[i].member == member->short_id)
			score(&loss->witnesses[i]);
	/* The verification of a suspect would count one stall of that member twice. */
	if (rules->pings != PINGS_RETRY || rules->helpers == ASK_VERIFIERS)
		return;
	if (is_direct && !answer->is_repeated)
		loss->retried_count -= loss->retried_count > 0;
	else if (!member->is_lossy && loss->retried_count < RETRIED_COUNT)
		loss->retried_count +=
			answer->elapsed_us > member->rtt_us + SLOW_US ? 2 : 1;
}

/* Takes the members before and after this node, which share its zone if any do. So a
 * bad link between zones is not blamed on their hosts. */
static void
begin_test(struct loss *loss, const struct members *members, uint64_t now_us)
{
	size_t others = members_other_live_count(members);
	int first_score = loss_is_high(loss, now_us) ? SCORE_LOSSY : 0;

	loss->ping_count = 0;
	for (size_t i = 0; i < others && loss->witness_count < LOSS_WITNESS_COUNT;
		i++) {
		const struct member *member = members_after_self(
			members, i % 2 == 0 ? 1 + i / 2 : others - i / 2);

		if (member->direct_us != 0)
			loss->witnesses[loss->witness_count++] = (struct loss_witness){
				.member = member->short_id, .score = first_score};
	}
}

/* Returns how many witnesses have at least that score. */
static size_t
count_from(const struct loss *loss, int score)
{
	size_t count = 0;

	for (size_t i = 0; i < loss->witness_count; i++)
		count += loss->witnesses[i].score >= score;
	return count;
}

bool
loss_is_likely(const struct loss *loss, uint64_t now_us)
{
	return loss_is_high(loss, now_us) ||
	       (loss->witness_count != 0 && count_from(loss, 1) == loss->witness_count);
}

static void
end_test(struct loss *loss, size_t needed_count, uint64_t now_us)
{
	loss->next_us = now_us + (loss_is_high(loss, now_us) ? AGAIN_US : 0);
	if (count_from(loss, 0) < loss->witness_count) {
		loss->retried_count = 0;
		if (loss->is_ambiguous && loss->witness_count > 1)
			loss->lossy_until_us = 0;
	} else if (count_from(loss, SCORE_BAD) >= needed_count) {
		loss->lossy_until_us = now_us + LINGER_US;
		loss->is_ambiguous = needed_count == 1;
		loss->next_us = now_us + loss->witness_count * PAUSE_EACH_US;
	}
	loss->witness_count = 0;
}

static bool
is_decided(const struct loss *loss, size_t needed_count, uint64_t now_us)
{
	return count_from(loss, SCORE_GOOD + 1) < loss->witness_count ||
	       (loss_is_high(loss, now_us) && loss->ping_count > PING_COUNT_MIN &&
		       count_from(loss, SCORE_BAD) >= needed_count);
}

void
loss_tick(struct loss *loss, struct probes *probes, uint64_t now_us)
{
	size_t needed_count = members_other_live_count(probes->members) == 1 ? 1 : 2;

	if (now_us < loss->next_us)
		return;
	if (loss->witness_count == 0) {
		/* Busy members respond late, which counts like loss. */
		if (mass_join_is_on(probes->members, now_us))
			loss->retried_count = 0;
		if (loss->retried_count < RETRIED_COUNT && !loss_is_high(loss, now_us))
			return;
		begin_test(loss, probes->members, now_us);
	}
	loss->next_us = now_us + PING_INTERVAL_US;
	if (loss->witness_count < needed_count || loss->ping_count++ == PING_COUNT ||
		is_decided(loss, needed_count, now_us))
		end_test(loss, needed_count, now_us);
	for (size_t i = 0; i < loss->witness_count; i++) {
		const struct member *member =
			members_find(probes->members, loss->witnesses[i].member);

		loss->witnesses[i].unanswered++;
		if (member != NULL)
			probes_start(probes, PROBE_LOSS, member, now_us);
	}
}

uint64_t
loss_deadline(const struct loss *loss)
{
	return loss->witness_count != 0 ? loss->next_us : DEADLINE_NONE;
}

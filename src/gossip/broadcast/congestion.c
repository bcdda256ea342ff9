/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/congestion.h"

#include "base/now.h"
#include "gossip/broadcast/broadcast_member.h"
#include "gossip/membership/distance.h"

/* The cap exceeds the usual one only while it is used. */
#define CAP_MIN 32
#define CAP_USUAL 128
#define CAP_MAX 4096

/* An answer that has waited so long in queues lowers the cap by this fraction. */
#define SLOW_ANSWER_US (50 * MS_US)
#define CAP_DECREASE_DIVISOR 32

/* So many unanswered requests undo the increase by one answer. The cap thus grows at up
 * to 50 % loss in each direction. */
#define UNANSWERED_COUNT_EACH 3

/* At the lowest cap, this limits the rate of requests on a link that drops packets
 * without queueing them. */
#define CAPPED_WAIT_US (100 * MS_US)

/* Delays below the first backoff are taken for the scheduling of busy hosts. */
#define BACKOFF_FIRST_US (20 * MS_US)
#define BACKOFF_LONG_US (80 * MS_US)
#define BACKOFF_MAX_US (4 * SECOND_US)
#define BACKOFF_HALF_LIFE_US (2 * SECOND_US)

#define CONGESTED_US (5 * SECOND_US)
#define RECENT_US (30 * SECOND_US)

void
congestion_init(struct congestion *congestion, const struct members *members)
{
	*congestion = (struct congestion){.members = members, .cap = CAP_USUAL};
}

bool
congestion_has_late_answers(const struct congestion *congestion, uint64_t now_us)
{
	return now_us < congestion->late_until_us;
}

bool
congestion_is_present(const struct congestion *congestion, uint64_t now_us)
{
	return now_us < congestion->until_us;
}

bool
congestion_is_recent(const struct congestion *congestion, uint64_t now_us)
{
	return congestion->until_us != 0 && now_us < congestion->until_us + RECENT_US;
}

/* --- the cap --- */

static void
lower_cap(struct congestion *congestion, size_t count)
{
	congestion->cap =
		congestion->cap > CAP_MIN + count ? congestion->cap - count : CAP_MIN;
}

static void
adapt_cap(struct congestion *congestion, size_t outstanding_count, uint64_t queued_us)
{
	bool is_used = outstanding_count > congestion->cap / 2;

	if (queued_us >= SLOW_ANSWER_US && (is_used || congestion->cap > CAP_USUAL))
		lower_cap(congestion, congestion->cap / CAP_DECREASE_DIVISOR);
	else if (congestion->cap < (is_used ? CAP_MAX : CAP_USUAL))
		congestion->cap++;
}

void
congestion_on_unanswered(struct congestion *congestion)
{
	if (++congestion->unanswered_count % UNANSWERED_COUNT_EACH == 0)
		lower_cap(congestion, 1);
}

void
congestion_on_capped(struct congestion *congestion, uint64_t now_us)
{
	if (congestion->cap == CAP_MIN ||
		congestion_has_late_answers(congestion, now_us))
		congestion->until_us = now_us + CONGESTED_US;
}

uint64_t
congestion_capped_wait_us(const struct congestion *congestion)
{
	return congestion->cap == CAP_MIN ? CAPPED_WAIT_US : 0;
}

/* --- the backoff --- */

uint64_t
congestion_backoff_us(const struct member *member, uint64_t now_us)
{
	const struct answer_backoff *backoff;
	uint64_t halvings;
	uint64_t us;

	if (member == NULL)
		return 0;
	backoff = &broadcast_member_of(member)->backoff;
	halvings = (now_us - backoff->confirmed_us) / BACKOFF_HALF_LIFE_US;
	us = halvings < 64 ? backoff->us >> halvings : 0;
	return us < BACKOFF_FIRST_US ? 0 : us;
}

/* Returns the member's backoff if the answer justifies it, and 0 otherwise. */
static uint64_t
adapt_backoff(
	struct member *member, uint64_t queued_us, bool is_duplicate, uint64_t now_us)
{
	struct answer_backoff *backoff = &broadcast_member_edit(member)->backoff;
	uint64_t us = congestion_backoff_us(member, now_us);

	if (is_duplicate && queued_us > us + BACKOFF_FIRST_US && us < BACKOFF_MAX_US &&
		now_us - backoff->doubled_us >= SLOW_ANSWER_US) {
		us = us == 0 ? BACKOFF_FIRST_US : 2 * us;
		backoff->doubled_us = now_us;
	}
	if (queued_us < us / 4 || queued_us < BACKOFF_FIRST_US)
		return 0;
	backoff->us = us;
	backoff->confirmed_us = now_us;
	return us;
}

/* One slow member says nothing about the other links. */
static void
note_slow(struct congestion *congestion, uint64_t member, uint64_t now_us)
{
	if (congestion->slow_member != member && now_us < congestion->slow_until_us)
		congestion->until_us = now_us + CONGESTED_US;
	congestion->slow_member = member;
	congestion->slow_until_us = now_us + BACKOFF_HALF_LIFE_US;
}

void
congestion_on_answer(
	struct congestion *congestion, const struct answer *answer, uint64_t now_us)
{
	struct member *member = members_find(congestion->members, answer->from);
	uint64_t delay_us = answer->delay_us;
	uint64_t queued_us;
	uint64_t justified_us;

	if (member == NULL || member->rtt_low_us == 0)
		return;
	queued_us = delay_us > member->rtt_low_us ? delay_us - member->rtt_low_us : 0;
	adapt_cap(congestion, answer->outstanding_count, queued_us);
	/* Outside a congestion, the member's usual jitter is no sign of a queue. */
	if (!congestion_is_present(congestion, now_us) &&
		delay_us <
			SLOW_ANSWER_US + members_response_time_us(
						 congestion->members, member, now_us))
		return;
	justified_us = adapt_backoff(member, queued_us, answer->is_duplicate, now_us);
	if (justified_us != 0 || (queued_us >= SLOW_ANSWER_US &&
					 congestion_is_present(congestion, now_us)))
		congestion->late_until_us = now_us + BACKOFF_HALF_LIFE_US;
	if (justified_us >= BACKOFF_LONG_US)
		note_slow(congestion, answer->from, now_us);
}

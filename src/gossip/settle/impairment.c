/* SPDX-License-Identifier: MIT */
#include "gossip/settle/impairment.h"

#include <stdint.h>

#include "base/heap.h"
#include "base/now.h"
#include "gossip/membership/loss.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/probe_time.h"
#include "gossip/settle/host.h"
#include "gossip/sync/pull.h"

/* A voter is unresponsive when so many further probes have failed. */
#define CHECK_COUNT 4

/* After so many, all members know, and the probes are rarer by this factor. */
#define QUICK_COUNT 12
#define SLOW_FACTOR 10

#define CONNECT_INTERVAL_US (5 * SECOND_US)
#define ASK_INTERVAL_US (20 * SECOND_US)

static const struct voter_seat *
find_seat(const struct voters *voters, uint64_t member)
{
	const struct voter *listed = voter_list_find(&voters->list, member);

	return listed != NULL ? &voters->seats[listed - voters->list.voters] : NULL;
}

enum voter_impairment
impairment_of(const struct voters *voters, const struct voter *voter)
{
	const struct member *member =
		members_find(voters->host->members, voter->member);
	const struct voter_seat *seat = find_seat(voters, voter->member);

	if (voters_state_of(voters, voter) != VOTER_PRESENT)
		return IMPAIRMENT_NONE;
	if (member->has_failing_disk)
		return IMPAIRMENT_DISK;
	if (member->is_unanswered && seat != NULL && seat->check_count > CHECK_COUNT)
		return IMPAIRMENT_UNRESPONSIVE;
	if (member->is_lossy ||
		(member->no_streams &&
			members_have_loss(voters->host->members, member)))
		return IMPAIRMENT_LOSS;
	return member->no_streams ? IMPAIRMENT_NO_TCP : IMPAIRMENT_NONE;
}

bool
impairment_silences(const struct voters *voters, const struct member *member)
{
	const struct voter *voter =
		member != NULL ? voter_list_find(&voters->list, member->short_id)
			       : NULL;

	return voter != NULL ? impairment_is_total(impairment_of(voters, voter))
			     : member != NULL && member->has_failing_disk;
}

bool
impairment_may_be_own(const struct voters *voters)
{
	const struct quorum_host *host = voters->host;

	return loss_is_possible(host->loss, host->now->mono_us);
}

bool
impairment_blames_link(const struct voters *voters, const struct member *member)
{
	return !impairment_may_be_own(voters) &&
	       member_has_bad_link(member, voters->host->now->mono_us);
}

bool
voters_is_usable(const struct voters *voters, const struct voter *voter)
{
	return voters_state_of(voters, voter) == VOTER_PRESENT &&
	       !impairment_is_total(impairment_of(voters, voter));
}

bool
voters_is_sound(const struct voters *voters, const struct voter *voter)
{
	return voters_state_of(voters, voter) == VOTER_PRESENT &&
	       impairment_of(voters, voter) == IMPAIRMENT_NONE;
}

size_t
voters_usable_count(const struct voters *voters)
{
	size_t count = 0;

	for (size_t i = 0; i < voters->list.count; i++)
		count += voters_is_usable(voters, &voters->list.voters[i]);
	return count;
}

static void
check(struct voters *voters, struct voter_seat *seat, const struct member *member)
{
	const struct quorum_host *host = voters->host;
	uint64_t now_us = host->now->mono_us;
	uint64_t interval_us = probes_verify_time_us(host->probes, member, now_us);

	/* The wait keeps the probes of a crashed voter from spreading. One that returns
	 * from the dead is probed at once. */
	if (seat->check_at_us == 0 && seat->check_count == 0)
		seat->check_at_us = now_us + 2 * interval_us;
	if (now_us < seat->check_at_us)
		return;
	probes_start(host->probes, PROBE_VOTER, member, now_us);
	if (seat->check_count == CHECK_COUNT)
		voters->version++;
	if (seat->check_count < QUICK_COUNT)
		seat->check_count++;
	else
		interval_us *= SLOW_FACTOR;
	seat->check_at_us = now_us + interval_us;
}

/* In an idle cluster, nothing else would show that TCP works again. */
static void
connect_again(struct voters *voters, struct voter_seat *seat, struct member *member)
{
	uint64_t now_us = voters->host->now->mono_us;

	if (now_us < seat->connect_at_us)
		return;
	seat->connect_at_us = now_us + CONNECT_INTERVAL_US;
	(void)pull_since(voters->host->exchanges, member, now_us - 1, false);
}

/* Nor that a vote is valid after all, because a clone of the voter had responded. */
static void
ask_again(struct voters *voters, struct voter_seat *seat, const struct member *member)
{
	uint64_t now_us = voters->host->now->mono_us;

	if (now_us < seat->ask_at_us)
		return;
	/* The leader normally replaces the voter before the first interval is over. */
	if (seat->ask_at_us != 0)
		voters_tell(voters, member->short_id, true);
	seat->ask_at_us = now_us + ASK_INTERVAL_US;
}

/* A voter that has died without responding may return over TCP, even after its member
 * has expired. It is unresponsive then until it responds. */
static void
watch(struct voters *voters, struct voter_seat *seat, struct member *member)
{
	if (member != NULL && seat->has_expired)
		member->is_unanswered = true;
	seat->has_expired = member == NULL && seat->check_count > CHECK_COUNT;
	if (member == NULL) {
		seat->check_at_us = 0;
	} else if (!member->is_unanswered) {
		voters->version += seat->check_count > CHECK_COUNT;
		seat->check_count = 0;
		seat->check_at_us = 0;
	} else if (member_is_live(member)) {
		check(voters, seat, member);
	} else {
		seat->check_count = CHECK_COUNT + 1;
		seat->check_at_us = 0;
	}
}

void
impairment_tick(struct voters *voters)
{
	for (size_t i = 0; i < voters->list.count; i++) {
		struct member *member = members_find(
			voters->host->members, voters->list.voters[i].member);
		bool is_live = member != NULL && member_is_live(member);

		if (is_live && member->no_streams)
			connect_again(voters, &voters->seats[i], member);
		if (is_live && voters->is_void[i])
			ask_again(voters, &voters->seats[i], member);
		watch(voters, &voters->seats[i], member);
	}
}

uint64_t
impairment_deadline(const struct voters *voters)
{
	uint64_t deadline_us = DEADLINE_NONE;

	for (size_t i = 0; i < voters->list.count; i++)
		if (voters->seats[i].check_at_us != 0 &&
			voters->seats[i].check_at_us < deadline_us)
			deadline_us = voters->seats[i].check_at_us;
	return deadline_us;
}

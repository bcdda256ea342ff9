/* SPDX-License-Identifier: MIT */
#include "gossip/membership/suspicion.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/min_max.h"

void
suspicions_init(struct suspicions *suspicions, const struct settings *settings)
{
	assert(settings->suspicion_min_us > 0 && settings->suspicion_max_factor > 0);
	*suspicions = (struct suspicions){.settings = settings};
	heap_init(&suspicions->timers);
}

void
suspicions_fini(struct suspicions *suspicions)
{
	heap_fini(&suspicions->timers);
}

static uint64_t
timeout_us(const struct suspicions *suspicions, size_t accuser_count, size_t live_count)
{
	double scale = live_count < 10 ? 1 : log10((double)live_count);
	double min = (double)suspicions->settings->suspicion_min_us;
	double max = min * scale * (double)suspicions->settings->suspicion_max_factor;

	assert(accuser_count > 0);
	/* Neither this node nor the suspect counts among those who could confirm. */
	size_t others = live_count > 2 ? live_count - 2 : 0;
	size_t wanted = others < CONFIRMATION_COUNT ? others : CONFIRMATION_COUNT;

	if (accuser_count > wanted)
		return (uint64_t)min;
	return (uint64_t)(max - (max - min) * log((double)accuser_count) /
					log((double)wanted + 1));
}

static bool
is_accuser(const struct suspicion *suspicion, uint64_t accuser)
{
	for (size_t i = 0; i < suspicion->accuser_count; i++)
		if (suspicion->accusers[i] == accuser)
			return true;
	return false;
}

void
suspicions_accuse(struct suspicions *suspicions, struct member *member,
	uint64_t accuser, size_t live_count, uint64_t now_us)
{
	struct suspicion *suspicion = member->suspicion;
	uint64_t due_us;

	assert(member_is_live(member));
	if (suspicion == NULL) {
		suspicion = mem_new(sizeof(*suspicion));
		suspicion->member = member;
		suspicion->start_us = now_us;
		member->suspicion = suspicion;
	}
	if (is_accuser(suspicion, accuser) ||
		suspicion->accuser_count > CONFIRMATION_COUNT)
		return;
	assert(suspicion->member == member);
	suspicion->accusers[suspicion->accuser_count++] = accuser;
	due_us = suspicion->start_us +
		 timeout_us(suspicions, suspicion->accuser_count, live_count);
	/* What is due in the past looks as if this node had not run since. */
	heap_set(&suspicions->timers, &suspicion->timer,
		due_us > now_us ? due_us : now_us);
}

uint64_t
suspicions_unconfirmed_until_us(const struct suspicions *suspicions,
	const struct members *members, const struct member *member)
{
	const struct suspicion *suspicion = member->suspicion;
	uint64_t span_us = timeout_us(suspicions, 1, members->live_count);
	uint64_t factor = suspicions->settings->health_max;
	uint64_t last_us;

	if (suspicion->accuser_count > 1 || member->told_dead ||
		members->live_count <= 2 || suspicions->settings->verifier_count == 0)
		return 0;
	if (!members->has_own_loss && factor > 1)
		factor = 1;
	last_us = suspicion->start_us + span_us * factor;
	return (members->heard_us < last_us ? members->heard_us : last_us) + span_us;
}

void
suspicions_clear(struct suspicions *suspicions, struct member *member)
{
	if (member->suspicion == NULL)
		return;
	assert(member->suspicion->member == member);
	heap_cancel(&suspicions->timers, &member->suspicion->timer);
	free(member->suspicion);
	member->suspicion = NULL;
}

struct member *
suspicions_next_due(struct suspicions *suspicions, uint64_t now_us)
{
	const struct suspicion *suspicion = timer_element(
		heap_pop_due(&suspicions->timers, now_us), struct suspicion, timer);

	return suspicion == NULL ? NULL : suspicion->member;
}

void
suspicions_delay(struct suspicions *suspicions, const struct members *members,
	uint64_t us, uint64_t now_us)
{
	assert(us > 0);
	for (size_t i = 0; i < members->live_count; i++) {
		struct suspicion *suspicion = members->live[i]->suspicion;

		if (suspicion == NULL)
			continue;

		uint64_t latest_us =
			now_us + timeout_us(suspicions, suspicion->accuser_count,
					 members->live_count);

		suspicion->start_us = min(suspicion->start_us + us, now_us);
		heap_set(&suspicions->timers, &suspicion->timer,
			min(suspicion->timer.at + us, latest_us));
	}
}

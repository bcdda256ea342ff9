/* SPDX-License-Identifier: MIT */
#include "gossip/membership/mass_failure.h"

#include "base/min_max.h"
#include "gossip/membership/health.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/types.h"

/* While so many members are suspected, or may be soon, a healthy node probes no more
 * silent relays: if it may be alone, and if others share the search. */
#define SILENT_COUNT_MAX 64
#define SILENT_COUNT_SHARED 3

/* So many members must be gone for a failure to be large. */
#define LARGE_COUNT 8

/* Even a node that loses most of its packets hears somebody within this time. */
#define ALONE_US (5 * SECOND_US)

static size_t
suspect_count(const struct probes *probes)
{
	return probes->members->state_count[MEMBER_SUSPECT];
}

/* --- signs --- */

bool
mass_failure_is_likely(const struct probes *probes, uint64_t now_us)
{
	return now_us < probes->likely_until_us;
}

bool
mass_failure_is_searching(const struct probes *probes, uint64_t now_us)
{
	return now_us < probes->search_until_us;
}

/* Returns the relay if nothing has come from it since it was asked, or else NULL. */
static const struct member *
find_silent(const struct probes *probes, const struct probe *probe, size_t index)
{
	const struct member *member =
		members_find(probes->members, probe->asked[index].member);

	return member != NULL && member->heard_us <= probe->asked_us ? member : NULL;
}

/* Packet loss must not look like a partition, so silent relays get more chances. */
void
mass_failure_on_retry(struct probes *probes, const struct probe *probe, uint64_t now_us)
{
	if (suspect_count(probes) + probes->silent_count != 1 ||
		mass_failure_is_likely(probes, now_us))
		return;
	for (size_t i = 0; i < probe->asked_count; i++) {
		const struct member *member = find_silent(probes, probe, i);

		if (member != NULL)
			probes_start(probes, PROBE_MEASURE, member, now_us);
	}
}

void
mass_failure_on_failed(
	struct probes *probes, const struct probe *probe, uint64_t now_us)
{
	size_t silent_count = 0;

	if (mass_join_is_on(probes->members, now_us))
		return;
	for (size_t i = 0; i < probe->asked_count; i++)
		silent_count += find_silent(probes, probe, i) != NULL;
	if (probe->rules->helpers == ASK_VERIFIERS &&
		(suspect_count(probes) > 1 || 4 * silent_count >= probe->asked_count))
		probes->likely_until_us = now_us + MASS_FAILURE_US;
	if (probe->rules->on_failure == FAIL_DEAD ||
		mass_failure_is_likely(probes, now_us))
		probes->search_until_us = now_us + MASS_FAILURE_US;
}

/* --- the search --- */

bool
mass_failure_is_shared(const struct probes *probes)
{
	return probes->live_count_before > probes->settings->direct_count_max;
}

bool
mass_failure_is_large(const struct probes *probes)
{
	return mass_failure_is_shared(probes) &&
	       probes->members->live_count + LARGE_COUNT <= probes->live_count_before;
}

/* A node with poor health has probably missed their responses, so it follows fewer. */
bool
mass_failure_may_follow(const struct probes *probes, const struct probe *probe)
{
	size_t count = suspect_count(probes) + probes->silent_count;

	if (probe->has_nack && mass_failure_is_shared(probes) &&
		count >= SILENT_COUNT_SHARED)
		return false;
	return count < health_share(&probes->health, SILENT_COUNT_MAX);
}

/* Only responses improve the local health, so a node that is cut off would search at
 * its slowest pace for minutes. */
static void
reset_health_if_alone(struct probes *probes, uint64_t now_us)
{
	uint64_t since_us = max(probes->members->heard_us, probes->stalled_us);

	if (probes->health.score == 0 || now_us - since_us < ALONE_US)
		return;
	probes->health.score = 0;
	probes->round_at_us = now_us;
}

/* A random search finds the last members late. Each has neighbours on the rings, which
 * have also measured it. Further rings wait, as they would repeat most of the work. */
void
mass_failure_tick(struct probes *probes, const struct overlay *overlay, uint64_t now_us)
{
	size_t ring_count = suspect_count(probes) == 0 ? overlay->ring_count : 1;

	reset_health_if_alone(probes, now_us);
	if (!mass_failure_is_searching(probes, now_us) ||
		probes->live_count_before < probes->members->live_count)
		probes->live_count_before = probes->members->live_count;
	if (!mass_failure_is_searching(probes, now_us) ||
		!mass_failure_is_shared(probes))
		return;
	for (size_t i = 0; i < 2 * ring_count; i++) {
		const struct member *member = overlay->places[i];
		uint64_t silence_us = (1 + i / 2) * probes->settings->probe_interval_us;

		if (member != NULL && member->state == MEMBER_ALIVE &&
			!member->is_doubted && now_us - member->heard_us > silence_us)
			(void)probes_challenge(probes, PROBE_DOUBT,
				members_find(probes->members, member->short_id), NULL,
				now_us);
	}
}

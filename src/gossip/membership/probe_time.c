/* SPDX-License-Identifier: MIT */
#include "gossip/membership/probe_time.h"

#include <assert.h>

#include "base/min_max.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/health.h"
#include "gossip/membership/mass_failure.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/settings.h"

/* A relay says that it heard nothing while its asker still waits: after Lifeguard's 80
 * % of the time that the asker has left, which is half of its timeout or more. */
#define NACK_TIME_US(timeout_us) ((timeout_us) / 2 / 5 * 4)

/* How often a relay pings until then. */
#define RELAY_ATTEMPT_COUNT 3

/* A PROBE_CHECK delays a broadcast, so it gets only this part of the timeout. A full
 * mesh, where that happens once, can afford a more thorough one. */
#define CHECK_SHARE 5

/* A node with poor health gives others more time. */
static uint64_t
stretch(const struct probes *probes, enum probe_timeout timeout, uint64_t span_us)
{
	return timeout == TIME_FIXED ? span_us
				     : health_stretch(&probes->health, span_us);
}

uint64_t
probe_answer_timeout_us(const struct probes *probes, const struct probe *probe)
{
	const struct settings *settings = probes->settings;
	uint64_t timeout = probe->response_us != 0 ? probe->response_us
						   : settings->probe_timeout_us /
							     settings->probe_attempts;

	assert(settings->probe_timeout_min_us <= settings->probe_timeout_us);
	timeout = max(timeout, settings->probe_timeout_min_us);
	/* The members that are asked to help need time as well. */
	if (timeout > settings->probe_timeout_us / 2)
		timeout = settings->probe_timeout_us / 2;
	return max(stretch(probes, probe->rules->timeout, timeout), probe->response_us);
}

/* A probe lasts for the first ping and at least one retry. */
static uint64_t
duration_us(
	const struct probes *probes, enum probe_timeout timeout, uint64_t response_us)
{
	uint64_t check_us = probes->settings->probe_timeout_us / CHECK_SHARE;

	if (timeout == TIME_SHORT)
		return response_us +
		       (mass_failure_is_shared(probes)
				       ? check_us
				       : stretch(probes, timeout, check_us));
	return max(stretch(probes, timeout, probes->settings->probe_timeout_us),
		2 * response_us);
}

uint64_t
probe_time_us(const struct probes *probes, const struct probe *probe)
{
	return duration_us(probes, probe->rules->timeout, probe->response_us);
}

uint64_t
probes_verify_time_us(
	const struct probes *probes, const struct member *member, uint64_t now_us)
{
	return duration_us(probes, probe_rules(PROBE_VERIFY)->timeout,
		members_response_time_us(probes->members, member, now_us));
}

uint64_t
probe_nack_time_us(const struct probes *probes, const struct probe *probe)
{
	return max(
		NACK_TIME_US(probes->settings->probe_timeout_us), probe->response_us);
}

uint64_t
probe_relay_interval_us(const struct probes *probes, const struct probe *probe)
{
	return probe_nack_time_us(probes, probe) / RELAY_ATTEMPT_COUNT + 1;
}

uint64_t
probe_repeat_interval_us(const struct probes *probes, const struct probe *probe)
{
	/* A check has no relays to make up for lost pings. */
	if (probe->rules->timeout == TIME_SHORT && !mass_failure_is_shared(probes))
		return probe_time_us(probes, probe) /
			       (2 * probes->settings->probe_attempts) +
		       1;
	return probe_time_us(probes, probe) /
	       (probe->is_brief ? 2 : probes->settings->probe_attempts);
}

/* A check delays a broadcast, so only distance extends it beyond the probe timeout. A
 * member that has not been measured may be as far away as the sender, and needs a
 * handshake. */
uint64_t
probe_check_response_us(const struct probes *probes, const struct probe *probe,
	const struct member *member, const struct member *sender)
{
	uint64_t timeout_us = probes->settings->probe_timeout_us;

	return max(min(probe->response_us, timeout_us),
		member->rtt_us != 0 ? 2 * member->rtt_low_us : 3 * sender->rtt_low_us);
}

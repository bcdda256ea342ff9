/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"

/* The timeouts of a probe, from its kind, the target's distance and the local health.
 */

/* Returns for how long the probe lasts. */
uint64_t probe_time_us(const struct probes *probes, const struct probe *probe);

/* Returns for how long a verification of the member lasts. */
uint64_t probes_verify_time_us(
	const struct probes *probes, const struct member *member, uint64_t now_us);

/* Returns how long to wait for the response to the first ping: RFC 6298's estimate. */
uint64_t probe_answer_timeout_us(
	const struct probes *probes, const struct probe *probe);

/* Return the time between the later pings of a probe, and between those of a relay. */
uint64_t probe_repeat_interval_us(
	const struct probes *probes, const struct probe *probe);
uint64_t probe_relay_interval_us(
	const struct probes *probes, const struct probe *probe);

/* Returns after how long a relay reports that the target has not responded. */
uint64_t probe_nack_time_us(const struct probes *probes, const struct probe *probe);

/* Returns the response time for a PROBE_CHECK of a death that `sender` has reported. */
uint64_t probe_check_response_us(const struct probes *probes, const struct probe *probe,
	const struct member *member, const struct member *sender);

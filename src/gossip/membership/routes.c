/* SPDX-License-Identifier: MIT */
#include "gossip/membership/routes.h"

#include <assert.h>

#include "base/now.h"

/* The same two addresses are compared again after so long at the earliest, and any two
 * when the last comparison is over. */
#define SAME_AGAIN_US (10 * SECOND_US)
#define AGAIN_US (1 * SECOND_US)

void
routes_compare(struct probes *probes, struct member *member, uint64_t now_us)
{
	assert(!address_is_none(&member->other));
	if (member->compared_us != 0 && now_us - member->compared_us < AGAIN_US)
		return;
	member->compared_us = now_us;
	probes_start(probes, PROBE_PATH, member, now_us);
}

void
routes_on_address(struct probes *probes, struct member *member,
	const struct address *address, uint64_t now_us)
{
	uint64_t since_us = now_us - member->compared_us;

	assert(!address_is_none(address));
	if (address_equal(address, &member->address))
		return;
	/* A host that had no network yet told its loopback address, which nobody else
	 * can use. */
	if (address_is_loopback(&member->address) && !address_is_loopback(address)) {
		member->address = *address;
		member->answers = false;
		return;
	}
	if (member->compared_us != 0 &&
		since_us < (address_equal(address, &member->other) ? SAME_AGAIN_US
								   : AGAIN_US))
		return;
	if (!address_equal(address, &member->other)) {
		member->other = *address;
		member->other_answers = false;
	}
	routes_compare(probes, member, now_us);
}

bool
routes_on_silence(struct member *member)
{
	struct address old = member->address;

	if (!member->other_answers)
		return false;
	assert(!address_is_none(&member->other));
	member->address = member->other;
	member->answers = true;
	member->rtt_low_us = 0;
	member->other = old;
	member->other_answers = false;
	return true;
}

bool
routes_is_proved(const struct member *member, const struct address *address)
{
	return address_equal(address, &member->address) ||
	       (member->other_answers && address_equal(address, &member->other));
}

/* SPDX-License-Identifier: MIT */
#include "gossip/membership/indirect.h"

#include <assert.h>

#include "base/mem.h"
#include "gossip/membership/mass_failure.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/outbox.h"
#include "gossip/types.h"
#include "wire/message.h"

bool
indirect_may_ask(const struct member *member, uint64_t target)
{
	return member->state == MEMBER_ALIVE && !member->is_doubted &&
	       member->short_id != target;
}

struct asked *
indirect_find(const struct probe *probe, uint64_t member)
{
	for (size_t i = 0; i < probe->asked_count; i++)
		if (probe->asked[i].member == member)
			return &probe->asked[i];
	return NULL;
}

/* Asks this member, which may be NULL, unless `wanted` members have been asked. */
static void
ask(struct probes *probes, struct probe *probe, const struct member *member,
	size_t wanted)
{
	struct message request = {
		.type = MESSAGE_PING_REQ,
		.ping_req = {.probe = probe->number, .target = probe->target},
	};

	if (probe->asked_count >= wanted || member == NULL ||
		member == probes->members->self ||
		!indirect_may_ask(member, probe->target) ||
		indirect_find(probe, member->short_id) != NULL)
		return;
	outbox_put(probes->outbox, &member->address, &request);
	probe->asked[probe->asked_count++].member = member->short_id;
}

static bool
is_in_zone(const struct member *member, const struct member *target)
{
	return member->zone_id == target->zone_id;
}

static bool
is_reached_directly(const struct member *member, const struct member *target)
{
	(void)target;
	return member->via == 0 && member->direct_us != 0;
}

/* Asks random members until there are so many. `is_suitable` may be NULL for any. */
static void
ask_until(struct probes *probes, struct probe *probe,
	bool (*is_suitable)(const struct member *member, const struct member *target),
	size_t wanted)
{
	const struct member *target = members_find(probes->members, probe->target);
	struct member_walk walk = members_walk(probes->members, probes->prng);
	const struct member *member;

	while (probe->asked_count < wanted &&
		(member = member_walk_next(&walk)) != NULL) {
		size_t count = probe->asked_count;

		if (is_suitable == NULL ||
			(target != NULL && is_suitable(member, target)))
			ask(probes, probe, member, wanted);
		/* One walk may stay among similar names, and so within one rack. */
		if (probe->rules->helpers == ASK_VERIFIERS &&
			probe->asked_count > count)
			walk = members_walk(probes->members, probes->prng);
	}
}

/* In a partial mesh, few members reach both ends. Guesses are limited, since all nodes
 * make the same one after a mass failure. */
static void
ask_likely_relays(struct probes *probes, struct probe *probe, size_t wanted)
{
	const struct members *members = probes->members;
	bool may_guess = probe->rules->helpers != ASK_RANDOM;

	if (members->indirect_count != 0)
		ask(probes, probe, members_find(members, members->last_relay), wanted);
	/* In a mass failure, the seed and the handshakes with new members would be
	 * bottlenecks. */
	if (probe->rules->helpers == ASK_VERIFIERS && mass_failure_is_shared(probes) &&
		members->state_count[MEMBER_SUSPECT] > 1)
		ask_until(probes, probe, is_reached_directly, wanted);
	if (may_guess && probe->asked_us >= probes->guess_at_us) {
		probes->guess_at_us =
			probe->asked_us + probes->settings->probe_timeout_us;
		ask(probes, probe, members_find(members, members->first_synced),
			wanted);
		ask(probes, probe, members_find(members, members->last_heard), wanted);
	}
	if (members->indirect_count != 0)
		ask_until(probes, probe, is_reached_directly, (wanted + 1) / 2);
}

void
indirect_ask(struct probes *probes, struct probe *probe, size_t wanted, uint64_t now_us)
{
	assert(probe->asked == NULL);
	probe->asked_us = now_us;
	probe->asked = mem_new_array(wanted, sizeof(*probe->asked));
	ask_likely_relays(probes, probe, wanted);
	ask_until(probes, probe, is_in_zone,
		probe->asked_count + (wanted - probe->asked_count + 1) / 2);
	ask_until(probes, probe, NULL, wanted);
}

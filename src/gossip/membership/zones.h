/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/membership/overlay.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/self.h"

/*
 * Finds out by round trips which members are near, when node.zone is not set. The
 * result is the zone in this node's member record, so all nodes see the same zones.
 *
 * A node takes the zone of a member that is near. If none of these has one, but some
 * members are far, it names a zone after the near member with the smallest id, itself
 * included. So nodes that start together choose the same name, and each writes its
 * record once more. While all members are near, nobody has a zone, and nothing is sent
 * for it. Who is near nobody needs no zone.
 *
 * A search takes a limited number of rounds. After one has failed, as on a network with
 * much jitter, the next ones are slower and ever further apart.
 *
 * A zone stays when the member goes that it is named after. Of two zones that turn out
 * to be near each other the one that comes first in the order of bytes remains. A node
 * that finds only far members in its zone, because its host has moved, leaves it.
 */
struct zones {
	const struct members *members;
	const struct overlay *overlay;
	struct probes *probes;
	struct self *self;
	size_t round_count;  /* for how many rounds this node has looked for a zone */
	size_t skip_count;   /* rounds to skip before the next one that measures */
	bool has_failed;     /* the last search found no zone */
	uint64_t rest_count; /* how often it has found none, or taken one */
	uint64_t look_at_us; /* when to look next */
};

/* Begins with the zone of this node's last run, if that was measured. */
void zones_restore(struct zones *zones, struct bytes zone, struct now now);

/* A round of probes has begun, so much later than planned. */
void zones_on_round(struct zones *zones, uint64_t late_us, struct now now);

/* SPDX-License-Identifier: MIT */
#include "gossip/membership/crossings.h"

#include "base/address.h"
#include "gossip/membership/members.h"
#include "gossip/types.h"

void
crossings_count(struct crossings *crossings, const struct member *member, size_t size)
{
	if (member != NULL && !members_share_zone(crossings->members, member))
		crossings->bytes += size;
}

void
crossings_count_datagram(struct crossings *crossings, const struct output *datagram)
{
	const struct members *members = crossings->members;
	const struct address *address = &datagram->address;
	uint64_t *sent_to =
		&crossings->sent_to[address_hash(address) % CROSSING_PLACE_COUNT];
	const struct member *member = members_find(members, *sent_to);

	if (!members_have_zones(members))
		return;
	/* Going through all members takes too long for each datagram. */
	if (member == NULL || !address_equal(&member->address, address)) {
		member = members_find_at(members, address);
		*sent_to = member == NULL ? 0 : member->short_id;
	}
	crossings_count(crossings, member, datagram->bytes.len);
}

/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/demand.h"

#include "base/budget.h"
#include "base/now.h"
#include "gossip/broadcast/broadcast_member.h"

/* In bytes a second. */
#define MEMBER_RATE (UINT64_C(2) << 20)
#define ALL_RATE (UINT64_C(8) << 20)

#define BURST_US (250 * MS_US)

void
demand_init(struct demand *demand)
{
	budget_init(&demand->all, ALL_RATE, BURST_US);
	budget_init(&demand->strangers, MEMBER_RATE, BURST_US);
}

void
demand_init_member(struct member *member)
{
	budget_init(&broadcast_member_edit(member)->demand, MEMBER_RATE, BURST_US);
}

void
demand_spend(struct demand *demand, struct member *member, size_t len, uint64_t now_us)
{
	budget_spend(&demand->all, len, now_us);
	budget_spend(member != NULL ? &broadcast_member_edit(member)->demand
				    : &demand->strangers,
		len, now_us);
}

bool
demand_is_spent(
	const struct demand *demand, const struct member *member, uint64_t now_us)
{
	return budget_is_spent(&demand->all, now_us) ||
	       budget_is_spent(member != NULL ? &broadcast_member_of(member)->demand
					      : &demand->strangers,
		       now_us);
}

/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/arrivals.h"

#include "base/err.h"
#include "base/heap.h"
#include "gossip/membership/mass_join.h"
#include "wire/member_info.h"
#include "wire/record.h"

void
arrivals_fini(struct arrivals *arrivals)
{
	news_fini(&arrivals->batch);
}

bool
arrivals_hold(struct arrivals *arrivals, const struct record *record,
	const struct news *news, uint64_t now_us)
{
	struct news batched = *news;
	struct member_info info;

	if (record->kind != RECORD_MEMBER || news->is_batched ||
		!mass_join_is_on(arrivals->members, now_us) ||
		member_info_read(record_value(record), &info) != ERR_OK ||
		info.claim != CLAIM_ALIVE)
		return false;
	batched.is_batched = true;
	news_add(&arrivals->batch, &batched);
	return true;
}

void
arrivals_release(struct arrivals *arrivals, struct news_list *news, uint64_t now_us)
{
	if (now_us < arrivals_deadline(arrivals))
		return;
	for (size_t i = 0; i < arrivals->batch.count; i++)
		news_add(news, &arrivals->batch.items[i]);
	news_fini(&arrivals->batch);
	arrivals->due_us = now_us + mass_join_delay_us(arrivals->members, now_us) / 2;
}

uint64_t
arrivals_deadline(const struct arrivals *arrivals)
{
	return arrivals->batch.count != 0 ? arrivals->due_us : DEADLINE_NONE;
}

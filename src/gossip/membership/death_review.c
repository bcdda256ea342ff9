/* SPDX-License-Identifier: MIT */
#include "gossip/membership/death_review.h"

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/min_max.h"
#include "base/now.h"
#include "gossip/membership/mass_failure.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/outbox.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "wire/message.h"
#include "gossip/types.h"
#include "gossip/settings.h"
#include "wire/record.h"

/* By then, a true death has been broadcast, and a false one refuted. */
#define PAUSE_FIRST_US (5 * SECOND_US)
#define PAUSE_MAX_US (300 * SECOND_US)

/* So many records fill about one packet. */
#define BATCH_COUNT 12

void
death_review_on_return(struct death_review *review, uint64_t now_us)
{
	review->at_us = min(review->at_us, now_us + PAUSE_FIRST_US);
	if (review->pass_count > 0)
		review->next_member = 0;
	review->pass_count = 0;
}

/* Returns false if the member is not dead, or has only just died. */
static bool
give_death(struct probes *probes, const struct member *member, const struct member *to)
{
	struct message message = {.type = MESSAGE_GIVE};
	struct record_view *view = &message.record.view;
	const struct record *record;

	if (member->state != MEMBER_DEAD)
		return false;
	record = store_find(
		probes->store, SPACE_MEMBERS, bytes_of(member->id, NODE_ID_SIZE));
	if (record == NULL)
		return false;
	*view = record_view(probes->store, record);
	return view->life_ms - view->left_ms >= PAUSE_FIRST_US / MS_US &&
	       outbox_put(probes->outbox, &to->address, &message);
}

void
death_review_step(struct death_review *review, struct probes *probes, uint64_t now_us)
{
	const struct members *members = probes->members;
	size_t others = members_other_live_count(members);
	const struct member *to;
	size_t count = 0;

	if (now_us < review->at_us || others == 0 ||
		!readiness_is_synced(probes->readiness) ||
		mass_failure_is_searching(probes, now_us))
		return;
	to = members_after_self(members, 1 + review->pass_count % others);
	while (count < BATCH_COUNT && review->next_member < members->count)
		count += give_death(probes, members->sorted[review->next_member++], to);
	if (review->next_member >= members->count) {
		review->next_member = 0;
		review->pass_count++;
	}
	if (review->pass_count > 0)
		review->at_us = now_us + backoff_us(PAUSE_FIRST_US, PAUSE_MAX_US,
						 review->pass_count - 1);
}

bool
death_review_ignores(const struct store *store, const struct record_view *view)
{
	return view->kind == RECORD_MEMBER && view->life_ms != 0 &&
	       store_find(store, SPACE_MEMBERS, view->key) == NULL &&
	       view->stamp >= store_stamp(store, view);
}

/* SPDX-License-Identifier: MIT */
#include "gossip/sync/completion.h"

#include <assert.h>

#include "base/backoff.h"
#include "base/now.h"
#include "gossip/broadcast/merge.h"
#include "gossip/membership/members.h"
#include "gossip/membership/remembered.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/stream_sync.h"
#include "gossip/sync/sync_member.h"
#include "gossip/types.h"

#define RETRY_MIN_US (1 * SECOND_US)
#define RETRY_MAX_US (60 * SECOND_US)

void
completion_note_cluster(struct exchanges *exchanges)
{
	exchanges->host.readiness->knows_cluster = true;
	remembered_activate(exchanges->host.members);
}

void
completion_on_state(struct exchanges *exchanges, struct member *member,
	const struct state_summary *state)
{
	struct sync_member *sync;

	if (!state->is_uninitialized && !exchanges->host.readiness->knows_cluster)
		completion_note_cluster(exchanges);
	if (member == NULL)
		return;
	sync = sync_member_edit(member);
	sync->is_synced = state->synced;
	sync->is_uninitialized = state->is_uninitialized;
	sync->was_uninitialized |= state->is_uninitialized;
}

void
completion_note_agreed(
	struct exchanges *exchanges, const struct member *member, uint64_t at_us)
{
	struct completion *completion = &exchanges->completion;

	if (at_us < completion->agreed_us)
		return;
	completion->agreed_us = at_us;
	completion->agreed_id = member->short_id;
}

void
completion_back_off(struct exchanges *exchanges)
{
	struct completion *completion = &exchanges->completion;

	completion->retry_at_us =
		exchanges->host.now->mono_us +
		backoff_us(RETRY_MIN_US, RETRY_MAX_US, completion->attempt_count++);
}

/* A cluster without any may have been bootstrapped after all states were lost, so its
 * lack of a key is no sign of a delete. Facts do not count: hosts set them at boot. */
static bool
has_history(const struct store *store)
{
	return store_has_shared_keys(store) || store->tombstones.count != 0;
}

/* Notes that this node has everything that the member had when it sent that summary. */
static void
note_complete(struct exchanges *exchanges, struct member *member, bool is_uninitialized,
	bool is_synced)
{
	struct sync_member *sync = sync_member_edit(member);
	struct completion *completion = &exchanges->completion;
	struct readiness *readiness = exchanges->host.readiness;
	enum init_state init = readiness_origin(readiness);

	assert(member != exchanges->host.members->self);
	sync->is_taken = true;
	completion->is_rejecting = false;
	if (is_uninitialized)
		return;
	if (init == INIT_NONE && completion->has_tombstones)
		init = INIT_LOCAL;
	if (init == INIT_NONE)
		return;
	if (init == INIT_LOCAL && sync->has_sent_tombstones && !sync->was_uninitialized)
		init = has_history(exchanges->host.store) ? INIT_JOINED
							  : INIT_JOINED_EMPTY;
	readiness_initialize(readiness, init);
	remembered_activate(exchanges->host.members);
	if (is_synced && !readiness_is_synced(readiness)) {
		outputs_notice(exchanges->outputs, NOTICE_SYNCED, member->name,
			&member->address);
		readiness_become_synced(readiness);
	}
}

void
completion_on_exchange(struct exchanges *exchanges, struct member *member,
	const struct exchange *exchange)
{
	struct sync_member *sync = sync_member_edit(member);
	const struct state_summary *state = &exchange->state;
	struct completion *completion = &exchanges->completion;

	/* A datagram may have brought a later summary, and initialization is final. */
	if (!sync->agreement_known || !state->is_uninitialized)
		sync->is_uninitialized = state->is_uninitialized;
	sync->was_uninitialized |= state->is_uninitialized;
	if (exchange->stream_sync->lists && !state->is_uninitialized)
		sync->has_sent_tombstones = completion->has_tombstones = true;
	if (exchanges->host.merge->rejected_keys != exchange->rejected_before) {
		completion->is_rejecting = true;
		completion_back_off(exchanges);
	} else if (exchange->peer.awaits) {
		/* The next attempt has to wait for the same fetches. */
		if (!readiness_is_synced(exchanges->host.readiness))
			completion->retry_at_us =
				2 * exchanges->host.now->mono_us - exchange->opened_us;
	} else {
		note_complete(
			exchanges, member, state->is_uninitialized, state->synced);
		completion_note_agreed(exchanges, member, exchange->opened_us);
	}
}

void
completion_on_agreement(struct exchanges *exchanges, struct member *member)
{
	const struct sync_member *sync = sync_member_of(member);

	note_complete(exchanges, member, sync->is_uninitialized, sync->is_synced);
}

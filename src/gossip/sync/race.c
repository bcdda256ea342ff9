/* SPDX-License-Identifier: MIT */
#include "gossip/sync/race.h"

#include "base/backoff.h"
#include "base/now.h"
#include "base/table.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/members.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/sync_member.h"

/* A first sync that takes this long gets a rival from a member that answers several
 * times as quickly. After a longer time any member will do. The times double with each
 * rival. */
#define RIVAL_AFTER_US (2 * SECOND_US)
#define RIVAL_ANYWAY_US (60 * SECOND_US)
#define RIVAL_MAX_US (600 * SECOND_US)
#define RIVAL_FACTOR 8
#define RIVAL_MARGIN_US (20 * MS_US)

/* For how long two syncs are compared. */
#define RACE_US (1 * SECOND_US)
#define RACE_ROUND_TRIP_COUNT 2

/* Encrypted streams deliver so much at a time. */
#define RACE_STEP_SIZE ((uint64_t)16 * 1024)

/* Finds the two oldest syncs from synced members that are making progress. */
static void
find_first_syncs(const struct exchanges *exchanges, const struct exchange *ret_syncs[2])
{
	const struct exchange *exchange;
	size_t cursor = 0;

	ret_syncs[0] = ret_syncs[1] = NULL;
	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL) {
		if (!exchange->outgoing || !exchange_repairs(exchange) ||
			exchange->task.is_exact || !exchange->state.synced ||
			exchange_peer_is_done(exchange) ||
			!exchange_is_moving(exchange))
			continue;
		if (ret_syncs[0] == NULL ||
			exchange->opened_us < ret_syncs[0]->opened_us) {
			ret_syncs[1] = ret_syncs[0];
			ret_syncs[0] = exchange;
		} else if (ret_syncs[1] == NULL ||
			   exchange->opened_us < ret_syncs[1]->opened_us) {
			ret_syncs[1] = exchange;
		}
	}
}

/* Members are judged by their longest response time, because a slow link is idle now
 * and then, and one ping at such a moment resets the estimate. */
static void
note_response_times(const struct members *members, uint64_t now_us)
{
	for (size_t i = 0; i < members->live_count; i++) {
		struct member *member = members->live[i];
		struct sync_member *sync = sync_member_edit(member);
		uint64_t time_us = members_response_time_us(members, member, now_us);

		if (member->rtt_us != 0 && time_us > sync->response_peak_us)
			sync->response_peak_us = time_us;
	}
}

/* If the source has a slow link, its queue shows in its round trip and not in those of
 * other members. If this node has, it shows in all. */
static void
find_rival(struct race *race, struct exchanges *exchanges, size_t symbol_count,
	const struct exchange *sync)
{
	const struct members *members = exchanges->host.members;
	const struct member *source = exchange_peer(sync);
	const struct member *best = NULL;
	uint64_t best_us = UINT64_MAX;
	uint64_t now_us = exchanges->host.now->mono_us;
	uint64_t age_us = now_us - sync->opened_us;
	uint64_t pause_us = backoff_us(RIVAL_AFTER_US, RIVAL_MAX_US, race->count);

	if (source == NULL || age_us < pause_us || now_us < race->next_us)
		return;
	for (size_t i = 0; i < members->live_count; i++) {
		const struct member *member = members->live[i];
		uint64_t peak_us = sync_member_of(member)->response_peak_us;

		if (member != source && sync_member_answers(members, member) &&
			peak_us != 0 && sync_member_of(member)->is_synced &&
			!member->fails_streams && peak_us < best_us) {
			best = member;
			best_us = peak_us;
		}
	}
	if (best == NULL)
		return;
	if (exchange_round_trip_us(sync) < RIVAL_FACTOR * best_us + RIVAL_MARGIN_US) {
		pause_us = backoff_us(RIVAL_ANYWAY_US, RIVAL_MAX_US, race->count);
		if (age_us < pause_us)
			return;
	}
	race->count++;
	race->next_us = now_us + pause_us;
	(void)exchanges_open(exchanges, &best->address, symbol_count);
}

void
race_advance(struct race *race, struct exchanges *exchanges, size_t symbol_count)
{
	uint64_t now_us = exchanges->host.now->mono_us;
	const struct exchange *syncs[2];

	find_first_syncs(exchanges, syncs);
	if (syncs[0] == NULL) {
		race->end_us = 0;
		return;
	}
	note_response_times(exchanges->host.members, now_us);
	if (syncs[1] == NULL) {
		race->end_us = 0;
		find_rival(race, exchanges, symbol_count, syncs[0]);
	} else if (race->end_us == 0 || race->streams[0] != syncs[0]->stream ||
		   race->streams[1] != syncs[1]->stream) {
		for (size_t i = 0; i < 2; i++) {
			race->streams[i] = syncs[i]->stream;
			race->lens[i] = syncs[i]->received_len;
		}
		race->end_us = now_us + RACE_US +
			       RACE_ROUND_TRIP_COUNT * syncs[1]->round_trip_us;
	} else if (now_us >= race->end_us) {
		uint64_t older_len = syncs[0]->received_len - race->lens[0];
		uint64_t later_len = syncs[1]->received_len - race->lens[1];

		race->end_us = 0;
		exchanges_abort(exchanges,
			race->streams[later_len > 4 * (older_len + RACE_STEP_SIZE)
					      ? 0
					      : 1]);
	}
}

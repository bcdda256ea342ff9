/* SPDX-License-Identifier: MIT */
#include "gossip/settle/quorum.h"

#include <stdcountof.h>
#include <stddef.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "gossip/membership/members.h"
#include "gossip/settings.h"
#include "gossip/settle/acceptor.h"
#include "gossip/settle/change.h"
#include "gossip/settle/freeze.h"
#include "gossip/settle/impairment.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "wire/limits.h"
#include "wire/member_info.h"

void
quorum_init(struct quorum *quorum, const struct quorum_host *host)
{
	quorum->host = *host;
	quorum->host.prng = &quorum->prng;
	prng_init(
		&quorum->prng, ~host->settings->seed ^ host->settings->identity.start);
	post_init(&quorum->post, &quorum->host);
	voters_init(&quorum->voters, &quorum->host, &quorum->post);
	leases_init(&quorum->leases, &quorum->post);
	promises_init(&quorum->promises, &quorum->voters, &quorum->leases);
	polls_init(&quorum->polls, &quorum->voters);
	locks_init(&quorum->locks, &quorum->polls, &quorum->leases);
	settlings_init(&quorum->settlings, &quorum->polls, &quorum->locks);
	leader_init(&quorum->leader, &quorum->promises);
}

void
quorum_fini(struct quorum *quorum)
{
	leader_fini(&quorum->leader);
	settlings_fini(&quorum->settlings);
	locks_fini(&quorum->locks);
	polls_fini(&quorum->polls);
	promises_fini(&quorum->promises);
	leases_fini(&quorum->leases);
	post_fini(&quorum->post);
}

/* --- rows --- */

static bool
is_lease_row(const struct row *row)
{
	return bytes_has_prefix(row->key, bytes_of_string(LEASE_ROW_PREFIX));
}

enum err
quorum_restore(struct quorum *quorum, const struct row *row)
{
	if (!quorum->host.settings->keeps)
		return ERR_OK;
	if (bytes_equal(row->key, bytes_of_string(VOTERS_ROW_KEY)))
		return voters_restore(&quorum->voters, row);
	return is_lease_row(row) ? leases_restore(&quorum->leases, row) : ERR_OK;
}

/* Whether this node has never known another one, except itself under former names. */
static bool
is_whole_cluster(const struct quorum *quorum)
{
	const struct members *members = quorum->host.members;
	uint64_t former = quorum->host.settings->identity.former;
	/* Any that has left may be one of those, and has not voted. */
	bool ignores_left = quorum->voters.was_single;

	for (size_t i = 0; i < members->count; i++) {
		const struct member *member = members->sorted[i];

		if (member != members->self && member->short_id != former &&
			!(ignores_left && member->state == MEMBER_LEFT))
			return false;
	}
	for (size_t i = 0; i < members->remembered.count; i++) {
		const struct remembered_peer *peer = &members->remembered.peers[i];

		if (short_id_of(peer->id) != former &&
			!(ignores_left && peer->state == PEER_LEFT))
			return false;
	}
	return true;
}

void
quorum_found(struct quorum *quorum)
{
	const struct quorum_host *host = &quorum->host;

	voters_found(&quorum->voters, hlc_issue(host->hlc, host->now->wall_ms, 0));
}

void
quorum_restored(struct quorum *quorum)
{
	const struct voters *voters = &quorum->voters;
	const struct settings *settings = quorum->host.settings;
	bool is_initialized = readiness_is_initialized(quorum->host.readiness);

	promises_inherit(&quorum->promises, voters->ceiling);
	/* Such a state is new to its cluster. As a voter, it would pause everybody's
	 * locks for the sake of leases that it has granted only itself. */
	if (settings->is_provisional && !is_initialized) {
		leases_end_unknown(&quorum->leases);
		return;
	}
	/* A voter that has lost some leases has lost its vote. */
	if (quorum->lacks_leases ||
		(voters->is_restored
				? settings->has_lost_writes && voters->list.count == 0
				: settings->up_ms != 0))
		leases_assume_unknown(&quorum->leases);
	/* A single host had no list in 0.7, and a renamed one has dropped it. */
	if (is_initialized && voters->list.count == 0 && is_whole_cluster(quorum))
		quorum_found(quorum);
}

void
quorum_fill_row(struct quorum *quorum, struct row *row)
{
	if (is_lease_row(row))
		leases_fill_row(&quorum->leases, row);
	else
		voters_fill_row(&quorum->voters, row);
}

void
quorum_note_rows(struct quorum *quorum)
{
	voters_save(&quorum->voters);
	leases_note_rows(&quorum->leases);
}

/* --- messages --- */

/* Whoever lacks the record or the list is sent it first, so that it has it when it
 * reads the answer. */
static void
answer(struct quorum *quorum, struct member *member, const struct message *request)
{
	struct post *post = &quorum->post;
	struct response response;
	const struct message *message = &response.message;

	if (!acceptor_answer(&quorum->promises, &request->settle, member, &response))
		return;
	if (message->promise.answer == PROMISE_NEWER)
		post_record(post, member->short_id, request->settle.key);
	if (!list_id_equal(request->settle.list, quorum->voters.list.id))
		voters_tell(&quorum->voters, member->short_id, false);
	/* Only a vote has to be durable, so others get by without their disk. */
	if (message->promise.answer != PROMISE_GIVEN ||
		(post->is_failing && !message->promise.is_vote))
		response.change = 0;
	post_send_flushed(post, member->short_id, message, response.change);
}

void
quorum_receive(
	struct quorum *quorum, struct member *member, const struct message *message)
{
	if (message->type == MESSAGE_PROPOSE) {
		answer(quorum, member, message);
	} else if (message->type == MESSAGE_VOTERS) {
		voters_receive(&quorum->voters, member->short_id, message);
		leader_receive(&quorum->leader, member, message);
	} else if (message->type == MESSAGE_CHANGE) {
		freeze_answer(&quorum->promises, member, message);
		leader_yield(&quorum->leader, member);
	} else if (message->type == MESSAGE_CHANGED) {
		change_receive(&quorum->leader.change, member->short_id, message);
	} else {
		polls_receive(&quorum->polls, member->short_id, message);
	}
}

void
quorum_end_turn(struct quorum *quorum)
{
	uint8_t space[WIRE_DATAGRAM_SIZE_MAX];
	struct message message;

	if (quorum->synced_list.id.epoch != 0) {
		voters_learn(&quorum->voters, &quorum->synced_list);
		quorum->synced_list.id = (struct list_id){0};
	}
	while (post_next_local(&quorum->post, space, &message))
		quorum_receive(quorum, quorum->host.members->self, &message);
}

/* --- time --- */

void
quorum_tick(struct quorum *quorum)
{
	leases_expire(&quorum->leases);
	impairment_tick(&quorum->voters);
	leader_tick(&quorum->leader);
	settlings_tick(&quorum->settlings);
	locks_tick(&quorum->locks);
	polls_tick(&quorum->polls);
}

uint64_t
quorum_deadline(const struct quorum *quorum)
{
	const uint64_t deadlines[] = {
		heap_deadline(&quorum->leases.ends),
		impairment_deadline(&quorum->voters),
		leader_deadline(&quorum->leader),
		settlings_deadline(&quorum->settlings),
		locks_deadline(&quorum->locks),
		polls_deadline(&quorum->polls),
	};
	uint64_t earliest = DEADLINE_NONE;

	for (size_t i = 0; i < countof(deadlines); i++)
		if (deadlines[i] < earliest)
			earliest = deadlines[i];
	return earliest;
}

void
quorum_check(const struct quorum *quorum)
{
	promises_check(&quorum->promises);
	leases_check(&quorum->leases);
	heap_check(&quorum->polls.timers);
	heap_check(&quorum->locks.timers);
	heap_check(&quorum->settlings.timers);
}

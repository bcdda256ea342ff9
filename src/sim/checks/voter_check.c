/* SPDX-License-Identifier: MIT */
#include "sim/checks/voter_check.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/settle/change.h"
#include "gossip/settle/voters.h"
#include "gossip/state/readiness.h"
#include "gossip/types.h"
#include "wire/member_info.h"

void
voter_check_fini(struct voter_check *check)
{
	free(check->lists);
}

const struct voter_list *
host_voters(const struct host *host)
{
	return &host->node->quorum.voters.list;
}

static const struct host *
find_host(const struct world *world, uint64_t member)
{
	for (size_t i = 0; i < world->count; i++)
		if (short_id_of(world->hosts[i]->disk.identity.id) == member)
			return world->hosts[i];
	return NULL;
}

static void
note_list(const struct voter_check *check, const struct host *host)
{
	const struct voter_list *list = host_voters(host);
	char names[WIRE_VOTER_COUNT_MAX * (sizeof(host->name) + 1)] = "";
	size_t len = 0;

	for (size_t i = 0; check->log->is_verbose && i < list->count; i++) {
		const struct host *voter =
			find_host(host->world, list->voters[i].member);

		len += (size_t)snprintf(names + len, sizeof(names) - len, " %s",
			voter != NULL ? voter->name : "?");
	}
	run_log_note(check->log, "%s has list %" PRIx64 "/%" PRIu64 ":%s", host->name,
		list->id.lineage, list->id.epoch, names);
}

static void
record(struct voter_check *check, const struct voter_list *list, bool had_list)
{
	for (size_t i = 0; i < check->count; i++) {
		const struct voter_list *other = &check->lists[i];

		if (!list_id_equal(list->id, other->id))
			continue;
		if (list->count != other->count ||
			memcmp(list->voters, other->voters,
				list->count * sizeof(*list->voters)) != 0)
			run_log_fail(check->log, "two voter lists have epoch %" PRIu64,
				list->id.epoch);
		return;
	}
	check->change_count += had_list;
	check->lists = mem_grow(
		check->lists, check->count, &check->size, sizeof(*check->lists));
	check->lists[check->count++] = *list;
}

void
voter_check_look(struct voter_check *check, const struct host *host)
{
	const struct quorum *quorum = &host->node->quorum;
	const struct voter_list *list = host_voters(host);
	struct voter_knowledge *known = &check->hosts[host->index];

	assert(host->index < VOTER_CHECK_HOST_COUNT_MAX);
	if (!list_id_equal(list->id, known->list.id)) {
		note_list(check, host);
		if (list->count > 0)
			record(check, list, known->list.count > 0);
		known->list = *list;
	}
	if (known->vote != quorum->voters.vote)
		run_log_note(check->log, "%s has a new vote ID", host->name);
	known->vote = quorum->voters.vote;
	known->accepted = quorum->voters.accepted;
	known->proposed.count = 0;
	if (quorum->leader.change.stage != CHANGE_IDLE)
		known->proposed = quorum->leader.change.next;
}

void
voter_check_describe(const struct voter_check *check)
{
	const struct world *world = check->log->world;

	for (size_t i = 0; i < world->count; i++) {
		const struct host *host = world->hosts[i];
		struct quorum_view view;

		if (host->node == NULL)
			continue;
		node_quorum(host->node, &view);
		note_list(check, host);
		run_log_note(check->log,
			"  present=%zu live=%zu synced=%d voter=%d frozen=%d "
			"accepted=%" PRIu64 " stage=%d stranded=%d merging=%d",
			view.present_count, host->node->members.live_count,
			readiness_is_synced(&host->node->readiness), view.is_voter,
			voters_is_frozen(&host->node->quorum.voters),
			check->hosts[i].accepted.id.epoch,
			(int)host->node->quorum.leader.change.stage, view.is_stranded,
			view.is_merging);
	}
}

static bool
survives(const struct voter_check *check, const struct voter_list *list,
	const struct host *lost, bool may_tie)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct host *host =
			find_host(check->log->world, list->voters[i].member);

		count += host != NULL && host != lost &&
			 check->hosts[host->index].vote == list->voters[i].vote;
	}
	return list->count == 0 || 2 * count + may_tie > list->count;
}

bool
voter_check_can_spare(
	const struct voter_check *check, const struct host *host, bool may_tie)
{
	for (size_t i = 0; i < check->log->world->count; i++) {
		const struct voter_knowledge *known = &check->hosts[i];

		if (!survives(check, &known->list, host, may_tie) ||
			!survives(check, &known->accepted, host, false) ||
			!survives(check, &known->proposed, host, false))
			return false;
	}
	return true;
}

bool
world_has_stable_voters(const struct world *world, const void *context)
{
	const struct voter_list *first = NULL;

	(void)context;
	for (size_t i = 0; i < world->count; i++) {
		const struct host *host = world->hosts[i];
		const struct quorum *quorum;

		if (host->node == NULL)
			continue;
		quorum = &host->node->quorum;
		if (first == NULL)
			first = host_voters(host);
		if (first->count == 0 ||
			!list_id_equal(first->id, host_voters(host)->id) ||
			voters_is_frozen(&quorum->voters) ||
			quorum->leader.change.stage != CHANGE_IDLE ||
			(voter_list_find(first, short_id_of(host->disk.identity.id)) !=
					NULL &&
				!voters_has_vote(&quorum->voters, first)))
			return false;
	}
	return true;
}

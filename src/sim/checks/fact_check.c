/* SPDX-License-Identifier: MIT */
#include "sim/checks/fact_check.h"

#include "base/bytes.h"
#include "base/heap.h"
#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/node_parts.h"
#include "gossip/state/store.h"
#include "sim/checks/rules.h"
#include "sim/setup/cluster.h"
#include "wire/record.h"

/* A node looks for facts to adopt every 5 s, but a renamed one first after 30 s. */
#define ADOPT_US (7 * SECOND_US)
#define RENAMED_ADOPT_US (32 * SECOND_US)

static const struct member *
find_namesake(const struct node *node)
{
	return members_find_namesake(&node->members, node->members.self);
}

/* A fact that expires leaves its own timestamp or none, or that of a tombstone which
 * the node has received and not yet compared with it. */
static bool
is_defended(struct fact_check *check, const struct node *node, unsigned key,
	const struct record *record)
{
	const struct held_fact *held = &check->held[key];
	const struct record_view view = {.key = bytes_of_string(check->names[key])};
	uint64_t stamp =
		record != NULL ? record->stamp : store_stamp(&node->store, &view);

	return run_log_check(check->log, RULE_FACT_DEFENDED,
		       record != NULL ? record->writer == held->writer
				      : stamp <= held->stamp ||
						node->store.now_ms >= held->end_ms) ||
	       run_log_excuse(check->log, EXEMPT_DEFENDED_LATER_DELETE,
		       held->was_deleted ||
			       (record == NULL && stamp >= held->defended_below)) ||
	       run_log_excuse(check->log, EXEMPT_DEFENDED_NAMESAKE,
		       find_namesake(node) != NULL &&
			       find_namesake(node)->heard_us != 0);
}

static bool
is_adopted_in_time(struct fact_check *check, const struct host *host,
	struct held_fact *held, bool is_foreign)
{
	uint64_t now_us = host->world->network.now_us;

	time_track(&held->foreign_us, is_foreign, now_us);
	time_track(&held->orphaned_us, is_foreign && find_namesake(host->node) == NULL,
		now_us);
	return !is_foreign ||
	       run_log_check(check->log, RULE_FACT_ADOPTED,
		       now_us - held->foreign_us < ADOPT_US) ||
	       run_log_excuse(check->log, EXEMPT_ADOPTED_NAMESAKE,
		       held->orphaned_us > now_us - ADOPT_US) ||
	       run_log_excuse(check->log, EXEMPT_ADOPTED_STALLED,
		       now_us - host->fault_us < ADOPT_US) ||
	       run_log_excuse(check->log, EXEMPT_ADOPTED_RENAMED,
		       host->settings.identity.former != 0 &&
			       now_us - held->foreign_us < RENAMED_ADOPT_US);
}

static void
remember(struct held_fact *held, const struct host *host, const struct record *record)
{
	if (held->life != host_life(host))
		held->foreign_us = held->orphaned_us = DEADLINE_NONE;
	held->life = host_life(host);
	held->was_deleted = false;
	held->writer = record != NULL ? record->writer : 0;
	if (record != NULL) {
		struct record_view view = record_view(&host->node->store, record);

		held->end_ms = view.life_ms != 0
				       ? host->node->store.now_ms + view.left_ms
				       : DEADLINE_NONE;
		held->stamp = record->stamp;
		held->defended_below = record->terms->defended_below;
	}
}

static void
follow(struct fact_check *check, const struct host *host, unsigned key,
	enum sight sight)
{
	const char *name = check->names[key];
	const struct record *record =
		store_find(&host->node->store, SPACE_KEYS, bytes_of_string(name));
	uint64_t self = host->node->members.self->short_id;
	struct held_fact *held = &check->held[key];

	if (sight == SIGHT_BEGUN)
		remember(held, host, record);
	else if (held->writer == self && !is_defended(check, host->node, key, record))
		run_log_fail(check->log, "%s did not defend %s", host->name, name);
	else if (!is_adopted_in_time(
			 check, host, held, record != NULL && record->writer != self))
		run_log_fail(check->log, "%s did not adopt %s", host->name, name);
}

/* One input can bring a delete and then a value, which no longer meets a fact. */
static void
on_write(void *context, const struct replacement *replacement)
{
	struct fact_check *check = context;
	const struct record *old = replacement->old;

	if (old == NULL || old->kind != RECORD_FACT || !replacement->view->deleted ||
		replacement->view->stamp < old->terms->defended_below)
		return;
	for (unsigned key = HISTORY_SHARED_COUNT; key < HISTORY_KEY_COUNT; key++)
		if (bytes_equal(record_key(old), bytes_of_string(check->names[key])))
			check->held[key].was_deleted = true;
}

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	(void)peer;
	(void)bytes;
	if (sight != SIGHT_BEGUN && sight != SIGHT_ENDED)
		return;
	host->node->store.observer = on_write;
	host->node->store.observer_context = observer;
	for (unsigned key = HISTORY_SHARED_COUNT; key < HISTORY_KEY_COUNT; key++)
		if (workload_owner(key) == host->index)
			follow((struct fact_check *)observer, host, key, sight);
}

void
fact_check_init(struct fact_check *check, struct world *world, struct run_log *log)
{
	*check = (struct fact_check){.observer = {.seen = on_seen}, .log = log};
	for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++)
		workload_name(key, check->names[key]);
	world_observe(world, &check->observer);
}

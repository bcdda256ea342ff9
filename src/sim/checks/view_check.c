/* SPDX-License-Identifier: MIT */
#include "sim/checks/view_check.h"

#include <stdcountof.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/mem.h"
#include "gossip/membership/members.h"
#include "gossip/node_parts.h"
#include "gossip/settings.h"
#include "gossip/state/owners.h"
#include "gossip/types.h"
#include "sim/checks/rules.h"
#include "sim/setup/cluster.h"
#include "sim/world/link.h"
#include "sim/world/network.h"

static void
fail(struct view_check *check, const struct host *host, const char *what, size_t other)
{
	run_log_fail(check->log, "at %.3f s, %s %s %s",
		(double)check->world->network.now_us / SECOND_US, host->name, what,
		check->world->hosts[other]->name);
}

static struct view_pair *
pair_of(const struct view_check *check, size_t viewer, size_t subject)
{
	return &check->pairs[viewer * check->world->count + subject];
}

/* --- what a host sees --- */

static bool
shows_keys_of(const struct host *host, uint64_t owner_id)
{
	const struct owner *owner = owners_find(&host->node->store.owners, owner_id);

	return owner != NULL && owner->is_live;
}

static void
check_pair(struct view_check *check, const struct host *host, size_t index)
{
	const struct view_host *subject = &check->hosts[index];
	const struct member *member = members_find(&host->node->members, subject->id);
	struct view_pair *pair = pair_of(check, host->index, index);
	uint64_t now_us = check->world->network.now_us;
	bool is_known = member != NULL && member->start == subject->start;
	bool is_live = is_known && member_is_live(member);
	bool is_shown =
		shows_keys_of(host, subject->id) && shows_keys_of(host, subject->start);

	/* A host whose clock has gone back can lose to the record of an earlier life.
	 */
	if (pair->was_shown &&
		!run_log_check(check->log, RULE_HEALTHY_SHOWN, is_live && is_shown) &&
		!run_log_excuse(check->log, EXEMPT_HEALTHY_EARLIER_INSTANCE,
			member != NULL && !is_known) &&
		!run_log_excuse(check->log, EXEMPT_HEALTHY_OUTVOTED,
			pair->shown_us < pair->undisputed_us))
		fail(check, host,
			is_live ? "hid the keys of the healthy host"
				: "saw the death of the healthy host",
			index);
	pair->was_shown = now_us >= pair->due_us && is_live && is_shown;
	if (is_shown)
		pair->shown_us = now_us;
	time_track(&pair->hidden_us, is_known && !is_shown, now_us);
	time_track(&pair->stale_us,
		subject->life == 0 && (is_live || is_shown) &&
			check->hosts[host->index].reaches_majority,
		now_us);
	if (pair->stale_us != DEADLINE_NONE &&
		now_us - pair->stale_us > VIEW_CHECK_DEATH_US)
		fail(check, host, "had not noticed the death of", index);
}

static void
check_host(struct view_check *check, const struct host *host)
{
	check->hosts[host->index].version = host->node->members.version;
	for (size_t i = 0; i < check->world->count; i++)
		if (i != host->index)
			check_pair(check, host, i);
}

static void
on_sight(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct view_check *check = (struct view_check *)observer;
	const struct view_host *view = &check->hosts[host->index];

	(void)peer;
	(void)bytes;
	if (sight == SIGHT_ENDED && view->life == host_life(host) &&
		view->version != host->node->members.version)
		check_host(check, host);
}

/* Whether another host may have sent an outdated record since this one started. */
static bool
may_be_misled(const struct view_check *check, const struct host *host, size_t subject)
{
	for (size_t i = 0; i < check->world->count; i++)
		if (i != host->index && pair_of(check, i, subject)->shown_us >=
						check->hosts[host->index].changed_us)
			return true;
	return false;
}

/* The peer's record does not count if the subject has refuted it before it stopped. */
static void
check_synced(struct view_check *check, const struct host *host, size_t peer)
{
	for (size_t i = 0; i < check->world->count; i++) {
		const struct view_host *subject = &check->hosts[i];
		uint64_t hidden_us = pair_of(check, peer, i)->hidden_us;

		if (subject->life == 0 &&
			hidden_us < check->hosts[host->index].life_us &&
			!run_log_check(check->log, RULE_DEAD_HIDDEN,
				!shows_keys_of(host, subject->start)) &&
			!run_log_excuse(check->log, EXEMPT_DEAD_REFUTED,
				hidden_us <= subject->changed_us) &&
			!run_log_excuse(check->log, EXEMPT_DEAD_MISLED,
				may_be_misled(check, host, i)))
			fail(check, host, "was synced with the keys of the dead host",
				i);
	}
}

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	static const char *const states[] = {
		[NOTICE_MEMBER_JOINED] = "alive",
		[NOTICE_MEMBER_SUSPECT] = "suspect",
		[NOTICE_MEMBER_REFUTED] = "alive again",
		[NOTICE_MEMBER_DEAD] = "dead",
		[NOTICE_MEMBER_LEFT] = "left",
	};
	struct view_check *check = (struct view_check *)observer;

	if (notice->kind < countof(states) && states[notice->kind] != NULL)
		run_log_note(check->log, "%s sees %s as %s", host->name, notice->member,
			states[notice->kind]);
	if (notice->kind == NOTICE_SYNCED && notice->member[0] != '\0')
		check_synced(check, host, world_index(notice->member));
}

/* --- who is healthy --- */

static bool
is_healthy(const struct host *host)
{
	const struct world *world = host->world;

	if (!host_is_running(host) || !host_is_synced(host) ||
		host->node->self.is_leaving || host->loss > 0 ||
		host->bytes_per_s != 0 || host->degraded)
		return false;
	for (size_t i = 0; i < world->count; i++)
		if (i != host->index &&
			memcmp(world->hosts[i]->disk.identity.id,
				host->disk.identity.id, NODE_ID_SIZE) == 0)
			return false;
	return true;
}

static bool
is_path_usual(const struct host *from, const struct host *to)
{
	const struct world *world = from->world;
	const struct path *path = paths_find(&world->paths, from->index, to->index);

	return link_is_open(from, to) &&
	       path->clogged_until_us <= world->network.now_us &&
	       path->reorder_us == world->paths.usual.reorder_us;
}

static bool
are_connected(const struct host *a, const struct host *b)
{
	return is_path_usual(a, b) && is_path_usual(b, a);
}

static bool
is_in_minority(const struct host *host)
{
	const struct world *world = host->world;
	int balance = 0;

	for (size_t i = 0; i < world->count; i++)
		if (host_is_running(world->hosts[i]))
			balance += are_connected(host, world->hosts[i]) ? 1 : -1;
	return balance < 0;
}

/* Whether most hosts cannot reach the subject, and one of them can tell the viewer. */
static bool
is_outvoted(const struct view_check *check, const struct host *viewer, size_t subject)
{
	struct host *const *hosts = check->world->hosts;

	for (size_t i = 0;
		check->hosts[subject].is_in_minority && i < check->world->count; i++)
		if (host_is_running(hosts[i]) && link_is_open(hosts[i], viewer) &&
			!are_connected(hosts[i], hosts[subject]))
			return true;
	return false;
}

static void
follow_host(struct view_check *check, const struct host *host)
{
	struct view_host *view = &check->hosts[host->index];
	const struct member *self =
		host->node != NULL ? host->node->members.self : NULL;

	view->is_healthy = is_healthy(host);
	view->is_in_minority = is_in_minority(host);
	if (view->life == host_life(host) &&
		(self == NULL || self->short_id == view->id))
		return;
	view->is_healthy = false;
	if (view->life != host_life(host))
		view->life_us = check->world->network.now_us;
	view->life = host_life(host);
	view->changed_us = check->world->network.now_us;
	if (self != NULL) {
		view->id = self->short_id;
		view->start = self->start;
	}
}

static void
follow_paths(struct view_check *check, const struct host *host)
{
	const struct world *world = check->world;
	struct view_host *view = &check->hosts[host->index];
	uint64_t due_us = world->network.now_us + VIEW_CHECK_RECOVERY_US;
	size_t count = 0;

	for (size_t i = 0; i < world->count; i++) {
		struct view_pair *pair = pair_of(check, host->index, i);
		bool reaches = view->is_healthy && check->hosts[i].is_healthy &&
			       are_connected(host, world->hosts[i]);

		time_track(&pair->due_us, reaches, due_us);
		time_track(&pair->undisputed_us,
			reaches && !is_outvoted(check, host, i), due_us);
		pair->was_shown &= reaches;
		count += reaches;
	}
	view->reaches_majority = count > world->count / 2;
}

bool
view_check_look(struct view_check *check)
{
	const struct world *world = check->world;

	for (size_t i = 0; i < world->count; i++)
		follow_host(check, world->hosts[i]);
	for (size_t i = 0; i < world->count; i++) {
		follow_paths(check, world->hosts[i]);
		if (world->hosts[i]->node != NULL)
			check_host(check, world->hosts[i]);
	}
	return run_log_is_clean(check->log);
}

void
view_check_init(struct view_check *check, struct world *world, struct run_log *log)
{
	*check = (struct view_check){
		.observer = {.seen = on_sight, .noticed = on_notice},
		.world = world,
		.log = log,
		.hosts = mem_new_array(world->count, sizeof(*check->hosts)),
		.pairs = mem_new_array(
			world->count * world->count, sizeof(*check->pairs)),
	};
	for (size_t i = 0; i < world->count; i++)
		follow_host(check, world->hosts[i]);
	(void)view_check_look(check);
	world_observe(world, &check->observer);
}

void
view_check_fini(struct view_check *check)
{
	if (check->world != NULL)
		world_unobserve(check->world, &check->observer);
	free(check->hosts);
	free(check->pairs);
}

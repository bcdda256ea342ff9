/* SPDX-License-Identifier: MIT */
#include "sim/checks/key_check.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/now.h"
#include "gossip/request.h"
#include "rotation/key_retirement.h"
#include "seal/keyring.h"
#include "base/bytes.h"
#include "sim/checks/rules.h"
#include "sim/world/host_keys.h"

/* Not GRACE_MS, so that a wrong value there is noticed. */
#define PERIOD_US (SECOND_US * 3600 * 24 * 30)

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct key_check *check = (struct key_check *)observer;
	const struct world *world = host->world;
	struct member_view view;

	(void)bytes;
	if (sight == SIGHT_RECEIVED &&
		node_get_member(host->node, peer->disk.identity.id, &view) &&
		member_view_is_live(&view))
		check->heard_us[host->index * world->count + peer->index] =
			world->network.now_us;
}

static bool
may_lock_out(const struct key_check *check, const struct host *host,
	const struct host *other, const struct key *key)
{
	const struct world *world = host->world;
	const uint64_t *replaced_us = table_find(&check->replaced, key->name);
	uint64_t heard_us = check->heard_us[host->index * world->count + other->index];

	if (run_log_excuse(check->log, EXEMPT_LOCKOUT_FORGOTTEN,
		    check->is_forgotten[host->index] ||
			    check->is_forgotten[other->index]))
		return true;
	return replaced_us != NULL &&
	       (run_log_excuse(check->log, EXEMPT_LOCKOUT_GRACE_EXPIRED,
			world->network.now_us >= *replaced_us + PERIOD_US) ||
		       run_log_excuse(check->log, EXEMPT_LOCKOUT_LONG_ABSENT,
			       *replaced_us >= heard_us + PERIOD_US));
}

/* Returns whether a chain of hosts with common keys leads from `its` to `next`, the new
 * keys of `host`. The best key travels along it. */
static bool
is_connected(
	const struct host *host, const struct keyring *next, const struct keyring *its)
{
	const struct world *world = host->world;
	const struct keyring **reached =
		mem_new_array(world->count, sizeof(struct keyring *));
	bool *is_reached = mem_new_array(world->count, sizeof(bool));
	size_t count = 1;
	size_t done = 0;

	reached[0] = next;
	is_reached[host->index] = true;
	for (; done < count && reached[done] != its; done++) {
		for (size_t i = 0; i < world->count; i++) {
			const struct keyring *file = world->hosts[i]->keys->file;

			if (!is_reached[i] && keyring_reaches(file, reached[done])) {
				is_reached[i] = true;
				reached[count++] = file;
			}
		}
	}
	free(reached);
	free(is_reached);
	return done < count;
}

static void
check_removal(struct key_check *check, const struct host *host,
	const struct keyring *next, const struct key *key)
{
	table_put(&check->removed, key->name + host->index, check);
	for (size_t i = 0; i < host->world->count; i++) {
		const struct host *other = host->world->hosts[i];
		const struct keyring *its = other->keys->file;

		if (keyring_find(its, key->name) == NULL ||
			run_log_check(check->log, RULE_NO_LOCKOUT,
				keyring_reaches(its, next)))
			continue;
		if (run_log_excuse(check->log, EXEMPT_LOCKOUT_MANUAL_KEY,
			    key_is_distrusted(next, key)) ||
			may_lock_out(check, host, other, key))
			check->has_lockout = true;
		else if (!run_log_excuse(check->log, EXEMPT_LOCKOUT_THIRD_HOST,
				 is_connected(host, next, its)))
			run_log_fail(check->log,
				"%s locks out %s by removing key %" PRIu32, host->name,
				other->name, key->number);
	}
}

static void
on_saving(
	struct observer *observer, const struct host *host, const struct keyring *next)
{
	struct key_check *check = (struct key_check *)observer;
	const struct keyring *file = host->keys->file;
	uint64_t now_us = host->world->network.now_us;

	for (size_t i = 0; i < keyring_count(next); i++) {
		const struct key *key = keyring_at(next, i);

		if (i > 0 && table_find(&check->replaced, key->name) == NULL)
			table_put(&check->replaced, key->name,
				mem_copy(&now_us, sizeof(now_us)));
		if (keyring_find(file, key->name) != NULL)
			continue;
		run_log_note(check->log, "%s saves key %" PRIu32 " (%04x)", host->name,
			key->number, key_id(key));
		if (table_find(&check->removed, key->name + host->index) != NULL)
			run_log_fail(check->log, "key %" PRIu32 " returns to %s",
				key->number, host->name);
	}
	for (size_t i = 0; i < keyring_count(file); i++) {
		const struct key *key = keyring_at(file, i);

		if (keyring_find(next, key->name) != NULL)
			continue;
		run_log_note(check->log, "%s removes key %" PRIu32 " (%04x)",
			host->name, key->number, key_id(key));
		check_removal(check, host, next, key);
	}
}

void
key_check_init(struct key_check *check, struct world *world, struct run_log *log)
{
	*check = (struct key_check){
		.observer = {.seen = on_seen, .saving = on_saving},
		.log = log,
		.is_forgotten = mem_new_array(world->count, sizeof(bool)),
		.heard_us =
			mem_new_array(world->count * world->count, sizeof(uint64_t)),
	};
	table_init(&check->replaced);
	table_init(&check->removed);
	world_observe(world, &check->observer);
}

void
key_check_fini(struct key_check *check, struct world *world)
{
	world_unobserve(world, &check->observer);
	table_fini_values(&check->replaced);
	table_fini(&check->removed);
	free(check->is_forgotten);
	free(check->heard_us);
}

bool
world_has_one_key(const struct world *world, const void *context)
{
	(void)context;
	for (size_t i = 0; i < world->count; i++) {
		const struct keyring *file = world->hosts[i]->keys->file;

		if (keyring_count(file) != 1 ||
			world->hosts[i]->keys->rotation.next != NULL ||
			!keyring_reaches(file, world->hosts[0]->keys->file))
			return false;
	}
	return true;
}

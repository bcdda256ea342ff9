/* SPDX-License-Identifier: MIT */
#include "sim/checks/ledger.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/state/store.h"
#include "gossip/types.h"
#include "sim/checks/rules.h"
#include "sim/checks/workload.h"
#include "sim/setup/cluster.h"
#include "sim/world/disk.h"
#include "sim/world/recording.h"
#include "wire/record.h"

static uint64_t
bit_of(size_t key)
{
	return UINT64_C(1) << key;
}

static bool
fail(struct ledger *ledger, size_t key, const char *what, const char *where)
{
	return run_log_fail(ledger->log, "the %s of %s %s %s",
		ledger->keys[key].is_deleted ? "delete" : "value",
		ledger->keys[key].name, what, where);
}

/* --- copies --- */

static bool
is_shown(const struct host *host, const struct ledger_key *key)
{
	struct item item;

	return node_get(host->node, bytes_of_string(key->name), false, &item) == ERR_OK;
}

static bool
is_in_memory(const struct host *host, const struct ledger_key *key)
{
	struct record_view view = {.key = bytes_of_string(key->name)};

	return host->node != NULL &&
	       store_stamp(&host->node->store, &view) == key->stamp;
}

static bool
is_on_disk(const struct host *host, const struct ledger_key *key)
{
	struct record_view view;

	return disk_find(&host->disk, bytes_of_string(key->name), &view) &&
	       view.stamp == key->stamp;
}

/* A running node must have loaded what its disk holds, so that disk counts only with
 * `any_disk`. */
static bool
has_copy(const struct ledger *ledger, const struct ledger_key *key, bool any_disk)
{
	for (size_t i = 0; i < ledger->world->count; i++) {
		const struct host *host = ledger->world->hosts[i];

		if (is_in_memory(host, key) ||
			((any_disk || host->node == NULL) && is_on_disk(host, key)))
			return true;
	}
	return false;
}

/* Returns those of the keys whose last write the running host holds. */
static uint64_t
held_of(const struct ledger *ledger, const struct host *host, uint64_t keys)
{
	for (size_t i = 0; i < ledger->key_count; i++)
		if ((keys & bit_of(i)) != 0 && !is_in_memory(host, &ledger->keys[i]))
			keys &= ~bit_of(i);
	return keys;
}

/* Returns whether the last write of the key is present, or need not be. */
static bool
check_write(struct ledger *ledger, size_t key, bool is_present)
{
	return run_log_check(ledger->log, RULE_DURABLE_WRITE, is_present) ||
	       run_log_excuse(ledger->log, EXEMPT_DURABLE_LOST,
		       (ledger->required & bit_of(key)) == 0);
}

/* --- the first sync of a state --- */

static void
add_source(struct ledger *ledger, const struct host *source)
{
	ledger->hosts[source->index].is_source = true;
	for (size_t i = 0; i < ledger->world->count; i++) {
		struct ledger_host *other = &ledger->hosts[i];

		if (other->is_receiver && i != source->index)
			other->owed = held_of(ledger, source, other->owed);
	}
}

static void
begin_life(struct ledger *ledger, const struct host *host)
{
	struct ledger_host *own = &ledger->hosts[host->index];

	*own = (struct ledger_host){
		.life = host_life(host),
		.is_receiver = !host_has_joined(host),
		.owed = ledger->required,
	};
	for (size_t i = 0; i < ledger->world->count && own->is_receiver; i++) {
		const struct host *other = ledger->world->hosts[i];

		if (other != host && host_is_initialized(other))
			own->owed = held_of(ledger, other, own->owed);
	}
}

static void
check_received(struct ledger *ledger, const struct host *host)
{
	struct ledger_host *own = &ledger->hosts[host->index];

	own->is_receiver = false;
	for (size_t i = 0; i < ledger->key_count; i++)
		if (!check_write(ledger, i, is_in_memory(host, &ledger->keys[i])) &&
			!run_log_excuse(ledger->log, EXEMPT_DURABLE_SOURCE_LACKED,
				(own->owed & bit_of(i)) == 0))
			fail(ledger, i, "is missing after the first sync of",
				host->name);
}

/* A node neither serves nor receives a sync before its first input. */
static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct ledger *ledger = (struct ledger *)observer;
	const struct ledger_host *own = &ledger->hosts[host->index];

	(void)peer;
	(void)bytes;
	if (sight != SIGHT_BEGUN && sight != SIGHT_ENDED)
		return;
	if (own->life != host_life(host))
		begin_life(ledger, host);
	if (!own->is_source && host_is_initialized(host))
		add_source(ledger, host);
	if (own->is_receiver && host_has_joined(host))
		check_received(ledger, host);
}

void
ledger_init(struct ledger *ledger, struct world *world, struct run_log *log)
{
	*ledger = (struct ledger){
		.observer = {.seen = on_seen},
		.world = world,
		.log = log,
		.hosts = mem_new_array(world->count, sizeof(*ledger->hosts)),
	};
	for (size_t i = 0; i < LEDGER_KEY_COUNT; i++)
		snprintf(ledger->keys[i].name, HISTORY_KEY_SIZE, "durable/%02zu", i);
	/* An exchange that is running already cannot bring the writes to come. */
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL)
			begin_life(ledger, world->hosts[i]);
	world_observe(world, &ledger->observer);
}

void
ledger_fini(struct ledger *ledger)
{
	world_unobserve(ledger->world, &ledger->observer);
	free(ledger->hosts);
}

/* --- writing --- */

static bool
write_durably(
	struct ledger *ledger, struct host *host, size_t key, enum input_kind kind)
{
	struct bytes name = bytes_of_string(ledger->keys[key].name);
	struct version version;
	struct input input = {
		.kind = kind, .key = name, .bytes = name, .ret_version = &version};

	if (host_ask(host, input) != ERR_OK)
		return false;
	disk_commit(&host->disk);
	ledger->keys[key].stamp = version.stamp;
	ledger->keys[key].written_us = ledger->world->network.now_us;
	ledger->required |= bit_of(key);
	for (size_t i = 0; i < ledger->world->count; i++)
		ledger->hosts[i].owed &= ~bit_of(key);
	if (host->settings.keeps && !is_on_disk(host, &ledger->keys[key]))
		fail(ledger, key, "was not committed on", host->name);
	return true;
}

void
ledger_set(struct ledger *ledger, struct host *host)
{
	if (ledger->key_count < LEDGER_KEY_COUNT &&
		write_durably(ledger, host, ledger->key_count, INPUT_SET))
		ledger->key_count++;
}

void
ledger_delete(struct ledger *ledger, struct host *host, struct prng *prng)
{
	size_t first = (size_t)prng_below(prng, ledger->key_count + 1);

	for (size_t i = 0; i < ledger->key_count; i++) {
		size_t index = (first + i) % ledger->key_count;
		struct ledger_key *key = &ledger->keys[index];

		if (key->is_deleted || !is_shown(host, key))
			continue;
		key->is_deleted = write_durably(ledger, host, index, INPUT_DELETE);
		return;
	}
}

/* --- checking --- */

bool
ledger_check(struct ledger *ledger)
{
	for (size_t i = 0; i < ledger->key_count; i++)
		if ((ledger->required & bit_of(i)) != 0 &&
			!check_write(
				ledger, i, has_copy(ledger, &ledger->keys[i], false)))
			return fail(ledger, i, "is lost on", "all hosts");
	return run_log_is_clean(ledger->log);
}

void
ledger_excuse(struct ledger *ledger)
{
	for (size_t i = 0; i < ledger->key_count; i++)
		if ((ledger->required & bit_of(i)) != 0 &&
			run_log_excuse(ledger->log, EXEMPT_DURABLE_LOST,
				!has_copy(ledger, &ledger->keys[i], true)))
			ledger->required &= ~bit_of(i);
}

static bool
check_shown(struct ledger *ledger, size_t key)
{
	bool is_deleted = ledger->keys[key].is_deleted;

	for (size_t i = 0; i < ledger->world->count; i++) {
		const struct host *host = ledger->world->hosts[i];

		if (!check_write(ledger, key,
			    is_shown(host, &ledger->keys[key]) != is_deleted))
			return fail(ledger, key,
				is_deleted ? "is undone on" : "is missing on",
				host->name);
	}
	return true;
}

bool
ledger_check_end(struct ledger *ledger)
{
	for (size_t i = 0; i < ledger->key_count; i++)
		if (!check_shown(ledger, i))
			return false;
	return ledger_check(ledger);
}

/* SPDX-License-Identifier: MIT */
/* The rules of history.h. */
#include "sim/checks/history.h"

#include "base/bytes.h"
#include "base/now.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "sim/checks/history_parts.h"
#include "sim/checks/workload.h"
#include "sim/world/world.h"

/* Hosts drop an expired value at slightly different times, so it is not compared in its
 * last thousandth, nor in its last seconds. */
#define FADE_SHARE 1000
#define FADE_MS (3 * SECOND_MS)

/* Whether its tombstone may be gone as well, so that older values may come back. */
static bool
is_over(const struct history *history, const struct entry *entry)
{
	return entry_may_be_gone(history, entry) &&
	       history_time_us(history) + HISTORY_MARGIN_US >= entry->older_until_us;
}

/* Whether a value with a time to live should have gone by now on all hosts. */
static bool
is_late(const struct history *history, const struct entry *entry)
{
	return entry->life_us != 0 &&
	       history_time_us(history) > entry_end_us(entry) + entry->late_us +
						  history->way_us + HISTORY_MARGIN_US;
}

/* The highest version of a key for which that holds. */
static struct version
highest_version(const struct history *history, unsigned key,
	bool (*holds)(const struct history *, const struct entry *))
{
	struct version highest = {0};

	for (size_t i = history->last[key]; i != 0; i = history->entries[i].before) {
		const struct entry *entry = &history->entries[i];

		if (holds(history, entry) &&
			history_compare(entry->version, highest) > 0)
			highest = entry->version;
	}
	return highest;
}

/* --- at any time --- */

/* Whether the value has expired on this host, earlier than elsewhere because of a wrong
 * clock at a restart, and its tombstone is not needed any more. */
static bool
has_expired_early(const struct history *history, const struct holding *held)
{
	const struct entry *entry = &history->entries[held->entry];
	uint64_t now_us = history_time_us(history) + HISTORY_MARGIN_US;

	return held->ends_us != 0 && now_us >= held->ends_us &&
	       now_us + entry->aged_us >= entry_end_us(entry) &&
	       now_us >= entry->older_until_us;
}

static bool
follow_key(struct history *history, const struct host *host, unsigned key)
{
	struct holding *held = &history->held[host->index][key];
	const struct sighting *shown = &history->shown[host->index][key];
	struct version before;
	size_t number;

	/* Facts of dead nodes are not checked, since any version may be held. */
	if (!shown->is_there)
		return true;
	number = history_find(history, key, shown->item.version);
	if (number == 0)
		return true;
	if (is_late(history, &history->entries[number]) && !host->stalled)
		return history_fail(history, host, key, "is there after its time");
	before = entry_version(history, &history->entries[held->entry]);
	if (held->entry != 0 && history_compare(shown->item.version, before) < 0 &&
		history_compare(before, highest_version(history, key, is_over)) > 0 &&
		!has_expired_early(history, held) &&
		history_is_keeper(history, host->index, held->entry))
		return history_fail(history, host, key, "has gone back");
	*held = history_holding(history, host, key, &shown->item);
	return true;
}

/* --- equal fingerprints --- */

/* Whether the value expires soon on that host. */
static bool
fades(const struct history *history, const struct host *host, unsigned key,
	const struct item *item)
{
	uint64_t now_ms = host->node->now.wall_ms;
	size_t number = history_find(history, key, item->version);
	uint64_t life_ms = history->entries[number].life_us / MS_US;

	return item->expires_ms != 0 &&
	       (number == 0 ||
		       item->expires_ms < now_ms + FADE_MS + life_ms / FADE_SHARE);
}

static bool
is_same(const struct sighting *a, const struct sighting *b)
{
	return a->is_there == b->is_there &&
	       a->item.version.stamp == b->item.version.stamp &&
	       bytes_equal(a->item.value, b->item.value);
}

static bool
compare_hosts(struct history *history, const struct host *a, const struct host *b)
{
	for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++) {
		const struct sighting *first = &history->shown[a->index][key];
		const struct sighting *second = &history->shown[b->index][key];

		if (!is_same(first, second) && !fades(history, a, key, &first->item) &&
			!fades(history, b, key, &second->item))
			return history_fail(history, a, key,
				"differs where fingerprints are equal");
	}
	return true;
}

/* Compares a host with the next one that has the same fingerprint. */
static bool
compare_with_next(struct history *history, const struct host *host)
{
	for (size_t i = host->index + 1; i < history->world->count; i++) {
		const struct host *next = history->world->hosts[i];

		if (next->node != NULL &&
			next->node->store.fingerprint == host->node->store.fingerprint)
			return compare_hosts(history, host, next);
	}
	return true;
}

static void
read_all(struct history *history, const struct host *host)
{
	for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++) {
		struct sighting *shown = &history->shown[host->index][key];

		*shown = (struct sighting){0};
		shown->is_there = host->node != NULL &&
				  history_read(history, host, key, false, &shown->item);
	}
}

bool
history_check(struct history *history)
{
	for (size_t i = 0; i < history->world->count; i++)
		read_all(history, history->world->hosts[i]);
	for (size_t i = 0; i < history->world->count; i++) {
		const struct host *host = history->world->hosts[i];

		if (host->node == NULL)
			continue;
		for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++)
			if (!follow_key(history, host, key))
				return false;
		if (!compare_with_next(history, host))
			return false;
	}
	return true;
}

/* --- the end --- */

/* Whether a newer write than this version must stand. */
static bool
is_outdone(const struct history *history, unsigned key, struct version version)
{
	struct version floor = highest_version(history, key, is_over);

	for (size_t i = history->last[key]; i != 0; i = history->entries[i].before) {
		const struct entry *entry = &history->entries[i];
		struct version above = entry_version(history, entry);

		if (!entry->excused && history_compare(above, version) > 0 &&
			history_compare(above, floor) > 0)
			return true;
	}
	return false;
}

/* A fact that its host has lost can still win by its timestamp, and then end: because
 * the others no longer know its node, or because the owner overwrites it with an older
 * value of its own that has a TTL. Writes with lower timestamps are gone with it. */
static bool
may_have_ended(const struct history *history, const struct entry *entry)
{
	return entry_may_be_gone(history, entry) ||
	       (entry->excused && workload_is_fact(entry->key));
}

static bool
check_key(struct history *history, const struct host *host, unsigned key)
{
	struct item item;
	size_t number;

	if (!history_read(history, host, key, !workload_is_fact(key), &item))
		return !is_outdone(history, key,
			       highest_version(history, key, may_have_ended)) ||
		       history_fail(history, host, key, "is gone");
	number = history_find(history, key, item.version);
	/* A renamed host takes over the facts of its former name. */
	if (number == 0 &&
		(!workload_is_fact(key) || workload_number(item.value) == 0 ||
			workload_number(item.value) > history->entry_count))
		return history_fail(history, host, key, "is what nobody wrote");
	/* Hosts may differ while a value expires. */
	return entry_may_be_gone(history, &history->entries[number]) ||
	       !is_outdone(history, key, item.version) ||
	       history_fail(
		       history, host, key, "is back, or older than what was written");
}

bool
history_check_end(struct history *history)
{
	/* All hosts have the same, so each key is looked at on one. */
	for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++) {
		size_t index = workload_is_fact(key) ? workload_owner(key) : 0;

		if (index < history->world->count &&
			!check_key(history, history->world->hosts[index], key))
			return false;
	}
	return history_check(history);
}

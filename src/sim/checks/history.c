/* SPDX-License-Identifier: MIT */
#include "sim/checks/history.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/state/owners.h"
#include "gossip/state/store.h"
#include "gossip/types.h"
#include "sim/checks/rules.h"
#include "sim/checks/workload.h"
#include "sim/world/disk.h"
#include "sim/world/recording.h"
#include "sim/world/world.h"
#include "wire/header.h"
#include "wire/record.h"

/* Hosts drop an expired value at slightly different times, so it is not compared in its
 * last thousandth, nor in its last seconds. */
#define FADE_SHARE 1000
#define FADE_MS (3 * SECOND_MS)

/* --- keys --- */

/* Reports a broken rule. Returns false. */
static bool
history_fail(struct history *history, const struct host *host, unsigned key,
	const char *what)
{
	return run_log_fail(
		history->log, "%s on %s %s", history->names[key], host->name, what);
}

static uint64_t
history_time_us(const struct history *history)
{
	return history->world->network.now_us;
}

/* Reads a key on a host, facts of dead nodes only if `hidden`. False when there is no
 * value. */
static bool
history_read(const struct history *history, const struct host *host, unsigned key,
	bool hidden, struct item *ret_item)
{
	return node_get(host->node, bytes_of_string(history->names[key]), hidden,
		       ret_item) == ERR_OK;
}

/* --- observing --- */

/* A node that changes its id leaves its facts to the copy that keeps the id. They go if
 * that is forgotten before the node has taken them over. A node without storage also
 * loses them if it restarts before that, since it receives no facts of dead nodes. */
static void
on_noticed(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	struct history *history = (struct history *)observer;

	if (notice->kind == NOTICE_ID_CHANGED &&
		(history->forgets || !host->settings.keeps))
		history_replace(history, host);
}

/* A fact ends with the node that wrote this copy of it, which may have adopted it. */
static void
follow_writer(struct history *history, const struct host *host, unsigned key)
{
	const struct store *store = &host->node->store;
	struct holding *held = &history->held[host->index][key];
	const struct record *copy =
		store_find(store, SPACE_KEYS, bytes_of_string(history->names[key]));

	if (copy != NULL)
		held->writer = copy->writer;
	else if (held->writer == 0)
		held->writer = history->entries[held->entry].writer;
	held->is_dropped |= owners_find(&store->owners, held->writer) == NULL;
}

/* A forgotten member may be known again after the next input. */
static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct history *history = (struct history *)observer;

	(void)peer;
	(void)bytes;
	if (sight != SIGHT_BEGUN)
		return;
	for (unsigned key = HISTORY_SHARED_COUNT; key < HISTORY_KEY_COUNT; key++)
		if (history->held[host->index][key].entry != 0 &&
			(history->forgets || history->has_forgotten_owner[key]))
			follow_writer(history, host, key);
}

void
history_init(struct history *history, struct world *world, struct run_log *log)
{
	*history = (struct history){
		.observer = {.seen = on_seen, .noticed = on_noticed},
		.world = world,
		.log = log,
		.entries = mem_new(sizeof(*history->entries)),
		.entry_size = 1,
		.held = mem_new_array(world->count, sizeof(*history->held)),
		.shown = mem_new_array(world->count, sizeof(*history->shown)),
	};
	for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++)
		workload_name(key, history->names[key]);
	world_observe(world, &history->observer);
}

void
history_fini(struct history *history)
{
	world_unobserve(history->world, &history->observer);
	free(history->entries);
	free(history->held);
	free(history->shown);
}

/* By stamp, then hash. */
static int
history_compare(struct version a, struct version b)
{
	if (a.stamp != b.stamp)
		return a.stamp < b.stamp ? -1 : 1;
	return a.hash < b.hash ? -1 : a.hash > b.hash;
}

/* --- lifetimes --- */

static uint64_t
entry_end_us(const struct entry *entry)
{
	return entry->written_us + entry->life_us;
}

/* Whether the write is a delete, or expires within that time. */
static bool
entry_ends_within(
	const struct history *history, const struct entry *entry, uint64_t span_us)
{
	return entry->deletes ||
	       (entry->life_us != 0 &&
		       history_time_us(history) + span_us >= entry_end_us(entry));
}

static bool
entry_is_gone(const struct history *history, const struct entry *entry)
{
	return entry_ends_within(history, entry, HISTORY_MARGIN_US);
}

/* Also if only a wrong clock may have made it expire. */
static bool
entry_may_be_gone(const struct history *history, const struct entry *entry)
{
	return entry_ends_within(history, entry, HISTORY_MARGIN_US + entry->early_us);
}

/* The number of the write to a key that has that version; 0 when nobody made it. A
 * tombstone has its stamp alone, or the next one after an expiry. */
static size_t
history_find(const struct history *history, unsigned key, struct version version)
{
	size_t number = history->last[key];

	for (; number != 0; number = history->entries[number].before) {
		const struct entry *entry = &history->entries[number];

		if (entry->version.stamp == version.stamp &&
			(entry->version.hash == version.hash ||
				(version.hash == 0 &&
					entry_may_be_gone(history, entry))))
			break;
		if (entry->version.stamp + 1 == version.stamp && version.hash == 0 &&
			!entry->deletes && entry_may_be_gone(history, entry))
			break;
	}
	return number;
}

/* The same for a value. A node may write a fact again with a higher stamp, so a fact is
 * also recognized by its value. */
static size_t
find_value(const struct history *history, unsigned key, struct version version,
	struct bytes value)
{
	size_t number = history_find(history, key, version);

	if (number != 0 || !workload_is_fact(key))
		return number;
	number = workload_number(value);
	return number <= history->entry_count && history->entries[number].key == key
		       ? number
		       : 0;
}

/* The version of a write as nodes compare it: at equal stamps a value wins against a
 * tombstone. */
static struct version
entry_version(const struct history *history, const struct entry *entry)
{
	return (struct version){entry->version.stamp,
		entry_may_be_gone(history, entry) ? 0 : entry->version.hash};
}

/* How long a write keeps the value that it replaced from coming back. The tombstone of
 * a value with a time to live is kept only until that would have expired, and likewise
 * for the values that the value had replaced. */
static uint64_t
older_until_us(const struct history *history, size_t replaced)
{
	const struct entry *entry = &history->entries[replaced];
	uint64_t latest_us = history_time_us(history) +
			     history->world->settings.tombstone_life_ms * MS_US;
	uint64_t until_us;

	if (replaced == 0)
		return 0;
	if (entry->life_us == 0 && !entry->deletes)
		return latest_us;
	until_us = entry_end_us(entry) > entry->older_until_us ? entry_end_us(entry)
							       : entry->older_until_us;
	return until_us < latest_us ? until_us : latest_us;
}

/* --- writing --- */

/* Adds a write to the history. The host must show it at once. */
static void
note(struct history *history, const struct host *host, const struct entry *entry)
{
	struct item item;
	bool found = history_read(history, host, entry->key, true, &item);

	if (found == entry->deletes ||
		(found && history_compare(item.version, entry->version) != 0))
		history_fail(
			history, host, entry->key, "does not reflect the latest write");
	history->entries = mem_grow(history->entries, ++history->entry_count,
		&history->entry_size, sizeof(*history->entries));
	history->entries[history->entry_count] = *entry;
	history->last[entry->key] = history->entry_count;
	run_log_note(history->log, "%s %s %s: write %zu", host->name,
		entry->deletes ? "deletes" : "sets", history->names[entry->key],
		history->entry_count);
}

static enum err
write_somehow(struct history *history, struct host *host, struct entry *entry,
	struct prng *prng)
{
	char value[WORKLOAD_VALUE_SIZE];
	struct input input = workload_draw(
		history->entry_count + 1, workload_is_fact(entry->key), value, prng);

	input.key = bytes_of_string(history->names[entry->key]);
	input.ret_version = &entry->version;
	entry->deletes = input.kind == INPUT_DELETE;
	if (!entry->deletes)
		entry->life_us = input.number * MS_US;
	return host_ask(host, input);
}

void
history_write(struct history *history, struct host *host, struct prng *prng)
{
	struct entry entry = {
		.written_us = history_time_us(history),
		.key = workload_draw_key(host->index, prng),
		.writer = host->node->members.self->short_id,
	};
	size_t replaced = 0;
	struct item item;

	entry.before = history->last[entry.key];
	if (history_read(history, host, entry.key, true, &item))
		replaced = history_find(history, entry.key, item.version);
	if (write_somehow(history, host, &entry, prng) != ERR_OK)
		return;
	entry.older_until_us = older_until_us(history, replaced);
	note(history, host, &entry);
}

/* --- losing --- */

/* What a running host holds if it shows that item. */
static struct holding
history_holding(const struct history *history, const struct host *host, unsigned key,
	const struct item *item)
{
	uint64_t left_ms = item->expires_ms - host->node->now.wall_ms;

	return (struct holding){
		.entry = find_value(history, key, item->version, item->value),
		.stands = true,
		.ends_us = item->expires_ms == 0
				   ? 0
				   : history_time_us(history) + left_ms * MS_US,
	};
}

static struct holding
look_at(const struct history *history, const struct host *host, unsigned key)
{
	struct bytes name = bytes_of_string(history->names[key]);
	struct record_view view = {.deleted = true};
	const struct holding *before = &history->held[host->index][key];
	struct version version = {0};
	struct holding now;
	struct item item;

	if (host->node == NULL) {
		if (disk_find(&host->disk, name, &view))
			version.stamp = view.stamp;
		if (!view.deleted)
			version.hash = record_hash(
				&view, header_cluster(host->settings.cluster));
	} else if (history_read(history, host, key, true, &item)) {
		return history_holding(history, host, key, &item);
	} else {
		version.stamp = store_stamp(
			&host->node->store, &(struct record_view){.key = name});
	}
	now = (struct holding){.entry = find_value(history, key, version, view.value),
		.stands = version.hash != 0,
		.writer = view.deleted ? 0 : view.writer};
	/* A value that ends too early in memory does so on the disk, too. */
	if (now.stands && now.entry == before->entry)
		now.ends_us = before->ends_us;
	return now;
}

void
history_look(struct history *history)
{
	for (size_t i = 0; i < history->world->count; i++)
		for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++)
			history->held[i][key] =
				look_at(history, history->world->hosts[i], key);
}

/* Whether the host keeps its copy of a write until that is replaced or expires. An
 * excused fact may be that of a former node of the host. */
static bool
history_is_keeper(const struct history *history, size_t host, size_t number)
{
	const struct entry *entry = &history->entries[number];

	return !history->forgets || !workload_is_fact(entry->key) ||
	       (workload_owner(entry->key) == host && !entry->excused);
}

/* Whether the copy is a value that a wrong clock has not made expire too early. */
static bool
is_intact(const struct history *history, const struct holding *holding)
{
	const struct entry *entry = &history->entries[holding->entry];

	return holding->stands &&
	       (holding->ends_us == 0 ||
		       holding->ends_us + entry->early_us + HISTORY_MARGIN_US >=
			       entry_end_us(entry));
}

/* Whether any host but one had the write when history_look() was called last: its
 * intact value if `intact`, else a tombstone will do. */
static bool
is_held(const struct history *history, size_t number, const struct host *except,
	bool intact)
{
	unsigned key = history->entries[number].key;

	for (size_t i = 0; i < history->world->count; i++) {
		const struct holding *holding = &history->held[i][key];

		if (history->world->hosts[i] != except && holding->entry == number &&
			(!intact || is_intact(history, holding)) &&
			history_is_keeper(history, i, number))
			return true;
	}
	return false;
}

/* Excuses a write that was lost and all older ones, since the lost write had replaced
 * those. */
static void
excuse_key(struct history *history, unsigned key, size_t lost)
{
	/* Also if it has expired since, it had replaced the writes that it outranked.
	 */
	struct version version = history->entries[lost].version;

	for (size_t i = history->last[key]; i != 0; i = history->entries[i].before)
		if (history_compare(entry_version(history, &history->entries[i]),
			    version) <= 0 &&
			!is_held(history, i, NULL, false))
			history->entries[i].excused = true;
}

void
history_replace(struct history *history, const struct host *host)
{
	for (size_t i = 1; i <= history->entry_count; i++) {
		struct entry *entry = &history->entries[i];

		if (workload_is_fact(entry->key) &&
			workload_owner(entry->key) == host->index)
			entry->excused = true;
	}
}

/* No host is left to correct those that expire a value too early. The last intact copy
 * may also have been replaced by a write that is now lost. */
static void
allow_early_ends(struct history *history, unsigned key)
{
	for (size_t i = history->last[key]; i != 0; i = history->entries[i].before)
		if (!is_held(history, i, NULL, true))
			history->entries[i].early_us = history->entries[i].aged_us;
}

void
history_lose(struct history *history, const struct host *host)
{
	struct holding before[HISTORY_KEY_COUNT];

	memcpy(before, history->held[host->index], sizeof(before));
	history_look(history);
	for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++) {
		size_t number = before[key].entry;

		if (number == 0)
			continue;
		allow_early_ends(history, key);
		if (!is_held(history, number, NULL, false))
			excuse_key(history, key, number);
	}
}

/* A host whose clock is far ahead at its start forgets the members that were gone, and
 * drops their facts. */
static bool
has_dropped_fact(const struct history *history, const struct host *host, size_t number)
{
	const struct entry *entry = &history->entries[number];

	return host->aged_ms > 0 && workload_is_fact(entry->key) &&
	       entry->writer != host->node->members.self->short_id &&
	       owners_find(&host->node->store.owners, entry->writer) == NULL;
}

/* A host that expires a value too early gets it back from others that still have it.
 * Until it reaches them, it may have an older one from somebody else. */
void
history_age(struct history *history, const struct host *host)
{
	for (unsigned key = 0; key < HISTORY_KEY_COUNT; key++) {
		struct holding *held = &history->held[host->index][key];
		struct entry *entry = &history->entries[held->entry];
		struct holding loaded;

		if (history->last[key] != 0 &&
			has_dropped_fact(history, host, history->last[key]))
			history->has_forgotten_owner[key] = true;
		if (held->entry != 0 && has_dropped_fact(history, host, held->entry)) {
			size_t number = held->entry;

			*held = (struct holding){0};
			if (!is_held(history, number, NULL, false))
				excuse_key(history, key, number);
		}
		if (held->entry == 0 || entry->life_us == 0)
			continue;
		if (host->aged_ms < 0)
			entry->late_us += (uint64_t)-host->aged_ms * MS_US;
		else if (!is_held(history, held->entry, host, true))
			entry->early_us += (uint64_t)host->aged_ms * MS_US;
		if (host->aged_ms > 0) {
			entry->aged_us += (uint64_t)host->aged_ms * MS_US;
			*held = (struct holding){0};
		}
		/* Its disk may be a clone of one on which the value has aged. */
		loaded = look_at(history, host, key);
		if (loaded.stands && loaded.entry == held->entry)
			held->ends_us = loaded.ends_us;
		allow_early_ends(history, key);
	}
}

/* --- checking --- */

/* Whether its tombstone may be gone as well, so that older values may come back. */
static bool
is_over(const struct history *history, const struct entry *entry)
{
	return entry_may_be_gone(history, entry) &&
	       history_time_us(history) + HISTORY_MARGIN_US >= entry->older_until_us;
}

/* Whether a value with a time to live should have gone by now on the host. */
static bool
is_late(struct history *history, const struct host *host, const struct entry *entry)
{
	uint64_t now_us = history_time_us(history);
	uint64_t due_us = entry_end_us(entry) + history->way_us + HISTORY_MARGIN_US;

	return entry->life_us != 0 &&
	       !run_log_check(history->log, RULE_EXPIRY, now_us <= due_us) &&
	       !run_log_excuse(history->log, EXEMPT_EXPIRY_WRONG_CLOCK,
		       now_us <= due_us + entry->late_us) &&
	       !run_log_excuse(history->log, EXEMPT_EXPIRY_STALLED, host->stalled);
}

/* The highest version of a key for which that holds. An expiry may also end the
 * concurrent writes that have the same stamp. */
static struct version
highest_version(const struct history *history, unsigned key,
	bool (*holds)(const struct history *, const struct entry *))
{
	struct version highest = {0};

	for (size_t i = history->last[key]; i != 0; i = history->entries[i].before) {
		const struct entry *entry = &history->entries[i];
		struct version version = entry->version;

		if (entry->life_us != 0)
			version.hash = UINT64_MAX;
		if (holds(history, entry) && history_compare(version, highest) > 0)
			highest = version;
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

/* Whether the entry is a fact of a node that another one has replaced on its host. The
 * timestamps of the two nodes' facts are unrelated. */
static bool
is_former_fact(const struct entry *entry, const struct entry *shown)
{
	return workload_is_fact(entry->key) && entry->excused &&
	       entry->writer != shown->writer;
}

/* Whether the host may show that write after the one that it held. */
static bool
may_follow(struct history *history, const struct host *host, const struct entry *shown)
{
	unsigned key = shown->key;
	const struct holding *held = &history->held[host->index][key];
	const struct entry *entry = &history->entries[held->entry];
	struct version before = entry_version(history, entry);
	bool may_forget = !history_is_keeper(history, host->index, held->entry) ||
			  (history->has_forgotten_owner[key] &&
				  workload_owner(key) != host->index);

	return run_log_check(history->log, RULE_NO_REVERT,
		       history_compare(shown->version, before) >= 0) ||
	       run_log_excuse(history->log, EXEMPT_REVERT_TOMBSTONE_EXPIRED,
		       history_compare(
			       before, highest_version(history, key, is_over)) <= 0) ||
	       run_log_excuse(history->log, EXEMPT_REVERT_WRONG_CLOCK,
		       has_expired_early(history, held)) ||
	       run_log_excuse(history->log, EXEMPT_REVERT_FORMER_NODE,
		       is_former_fact(entry, shown)) ||
	       run_log_excuse(history->log, EXEMPT_REVERT_OWNER_FORGOTTEN,
		       held->is_dropped && may_forget);
}

static bool
follow_key(struct history *history, const struct host *host, unsigned key)
{
	struct holding *held = &history->held[host->index][key];
	const struct sighting *shown = &history->shown[host->index][key];
	size_t number;

	/* Facts of dead nodes are not checked, since any version may be held. */
	if (!shown->is_there)
		return true;
	number = history_find(history, key, shown->item.version);
	if (number == 0)
		return true;
	if (number != held->entry)
		run_log_note(history->log, "%s shows %s: write %zu", host->name,
			history->names[key], number);
	if (is_late(history, host, &history->entries[number]))
		return history_fail(history, host, key, "is visible after expiry");
	if (held->entry != 0 && !may_follow(history, host, &history->entries[number]))
		return history_fail(history, host, key, "reverted to an older value");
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

		if (!run_log_check(
			    history->log, RULE_EQUAL_STATES, is_same(first, second)) &&
			!run_log_excuse(history->log, EXEMPT_EQUAL_EXPIRING,
				fades(history, a, key, &first->item) ||
					fades(history, b, key, &second->item)))
			return history_fail(
				history, a, key, "differs despite equal fingerprints");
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

/* Whether no write is newer than this version; excused ones count only `with_lost`. */
static bool
is_newest(const struct history *history, unsigned key, struct version version,
	bool with_lost)
{
	for (size_t i = history->last[key]; i != 0; i = history->entries[i].before) {
		const struct entry *entry = &history->entries[i];

		if ((with_lost || !entry->excused) &&
			history_compare(entry_version(history, entry), version) > 0)
			return false;
	}
	return true;
}

/* Whether that holds for a write than which only lost ones are newer. */
static bool
holds_for_newest(const struct history *history, unsigned key,
	bool (*holds)(const struct history *, const struct entry *))
{
	return is_newest(history, key, highest_version(history, key, holds), false);
}

static bool
may_win(struct history *history, unsigned key, struct version version)
{
	return run_log_check(history->log, RULE_LAST_WRITE,
		       is_newest(history, key, version, true)) ||
	       run_log_excuse(history->log, EXEMPT_LAST_LOST,
		       is_newest(history, key, version, false)) ||
	       run_log_excuse(history->log, EXEMPT_LAST_TOMBSTONE_EXPIRED,
		       holds_for_newest(history, key, is_over));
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
is_fact_value(const struct history *history, struct bytes value)
{
	size_t number = workload_number(value);

	return number <= history->entry_count &&
	       workload_is_fact(history->entries[number].key);
}

static bool
check_key(struct history *history, const struct host *host, unsigned key)
{
	struct item item;
	size_t number;

	if (!history_read(history, host, key, !workload_is_fact(key), &item))
		return may_win(history, key,
			       highest_version(history, key, entry_is_gone)) ||
		       run_log_excuse(history->log, EXEMPT_LAST_WRONG_CLOCK,
			       holds_for_newest(history, key, entry_may_be_gone)) ||
		       run_log_excuse(history->log, EXEMPT_LAST_LOST_FACT_WON,
			       holds_for_newest(history, key, may_have_ended)) ||
		       history_fail(history, host, key, "is missing");
	number = history_find(history, key, item.version);
	/* A renamed host takes over the facts of its former name. */
	if (number == 0 &&
		!run_log_excuse(history->log, EXEMPT_LAST_REWRITTEN_FACT,
			workload_is_fact(key) && is_fact_value(history, item.value)))
		return history_fail(history, host, key, "has an unknown value");
	/* Hosts may differ while a value expires. */
	return may_win(history, key, item.version) ||
	       run_log_excuse(history->log, EXEMPT_LAST_EXPIRING,
		       entry_may_be_gone(history, &history->entries[number])) ||
	       history_fail(history, host, key, "was resurrected or is outdated");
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

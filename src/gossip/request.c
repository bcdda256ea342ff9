/* SPDX-License-Identifier: MIT */
#include "gossip/node_parts.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/kept.h"
#include "gossip/compat.h"
#include "gossip/request.h"
#include "gossip/state/key.h"
#include "wire/limits.h"
#include "gossip/state/owners.h"
#include "wire/record.h"

/* --- versions --- */

static const char digits[] = "0123456789abcdef";

const char *
version_format(struct version version, char text[VERSION_TEXT_SIZE])
{
	for (size_t i = 16; i-- > 0; version.stamp >>= 4, version.hash >>= 4) {
		text[i] = digits[version.stamp & 15];
		text[17 + i] = digits[version.hash & 15];
	}
	text[16] = '-';
	text[VERSION_TEXT_SIZE - 1] = '\0';
	return text;
}

enum err
version_parse(const char *text, struct version *ret_version)
{
	struct version version;

	if (strlen(text) != VERSION_TEXT_SIZE - 1 || strspn(text, digits) != 16 ||
		text[16] != '-' || strspn(text + 17, digits) != 16)
		return ERR_INVALID;
	version.stamp = strtoull(text, NULL, 16);
	version.hash = strtoull(text + 17, NULL, 16);
	if (version.stamp == 0)
		return ERR_INVALID;
	*ret_version = version;
	return ERR_OK;
}

static struct version
version_of(const struct record *record)
{
	return (struct version){record->stamp, record->hash};
}

/* --- reading keys --- */

struct bytes
node_full_key(const struct node *node, struct bytes key, uint8_t space[FULL_KEY_SIZE])
{
	static const char self[] = "@self";
	const char *name = node->settings.name;
	size_t name_len = strlen(name);

	assert(name_len <= NODE_NAME_LEN_MAX);
	if (!bytes_has_prefix(key, bytes_of_string("@self/")) || key.len > KEY_LEN_MAX)
		return key;

	size_t rest_len = key.len - strlen(self);

	space[0] = '@';
	memcpy(space + 1, name, name_len);
	memcpy(space + 1 + name_len, key.data + strlen(self), rest_len);
	assert(1 + name_len + rest_len <= FULL_KEY_SIZE);
	return bytes_of(space, 1 + name_len + rest_len);
}

/* `all` also shows the facts of nodes that are not alive. */
static bool
is_shown(const struct node *node, const struct record *record, bool all)
{
	return record_is_shown(&node->store, record) ||
	       (all && record->kind == RECORD_FACT);
}

/* The name of the node that wrote it. An ephemeral key names the start of its writer.
 */
static const char *
origin_of(const struct node *node, const struct record *record)
{
	const struct member *origin =
		record->kind == RECORD_EPHEMERAL
			? members_find_start(&node->members, record->writer)
			: members_find(&node->members, record->writer);

	if (origin == NULL)
		origin = members_find(
			&node->members, compat_find_writer(node, record->writer));
	return origin == NULL ? "" : origin->name;
}

static void
describe(const struct node *node, const struct record *record, struct item *ret_item)
{
	struct record_view view = record_view(&node->store, record);

	assert(!record->deleted);
	*ret_item = (struct item){
		.key = view.key,
		.value = view.value,
		.version = version_of(record),
		.origin = origin_of(node, record),
		.modified_ms = hlc_stamp_ms(record->stamp),
		.expires_ms = view.life_ms == 0 ? 0 : node->now.wall_ms + view.left_ms,
		.life_ms = view.life_ms,
		.is_ephemeral = record->kind == RECORD_EPHEMERAL,
		.place = record,
	};
}

enum err
node_get(const struct node *node, struct bytes key, bool all, struct item *ret_item)
{
	uint8_t space[FULL_KEY_SIZE];
	const struct record *record;
	enum err err;

	key = node_full_key(node, key, space);
	err = key_check(key);
	if (err != ERR_OK)
		return err;
	record = store_find(&node->store, SPACE_KEYS, key);
	if (record == NULL || !is_shown(node, record, all))
		return ERR_NOT_FOUND;
	describe(node, record, ret_item);
	return ERR_OK;
}

bool
node_is_deleted(const struct node *node, struct bytes key)
{
	const struct record_view view = {.kind = RECORD_SHARED, .key = key};
	struct record_view winner;

	return store_find_winner(&node->store, &view, &winner) && winner.deleted;
}

/* To pass over so many keys takes a millisecond; then the caller may do other work. */
#define GAP_SIZE 10000

/* The first record that is shown, from that one on, or a gap. */
static bool
show_from(const struct node *node, const struct record *record, struct bytes prefix,
	bool all, struct item *ret_item)
{
	size_t passed_count = 0;

	while (record != NULL && bytes_has_prefix(record_key(record), prefix)) {
		bool is_there = is_shown(node, record, all);

		if (is_there || ++passed_count == GAP_SIZE) {
			describe(node, record, ret_item);
			ret_item->is_gap = !is_there;
			return true;
		}
		record = store_following(record);
	}
	return false;
}

bool
node_next(const struct node *node, struct bytes prefix, struct bytes after, bool all,
	struct item *ret_item)
{
	uint8_t space[FULL_KEY_SIZE];
	const struct record *record;

	prefix = node_full_key(node, prefix, space);
	if (bytes_compare(after, prefix) < 0)
		record = store_next_from(&node->store, SPACE_KEYS, prefix);
	else
		record = store_next(&node->store, SPACE_KEYS, after);
	return show_from(node, record, prefix, all, ret_item);
}

bool
node_following(
	const struct node *node, struct bytes prefix, bool all, struct item *item)
{
	uint8_t space[FULL_KEY_SIZE];

	assert(item->place != NULL);
	prefix = node_full_key(node, prefix, space);
	return show_from(node, store_following(item->place), prefix, all, item);
}

bool
node_next_own_ephemeral(const struct node *node, struct item *item)
{
	const struct owner *self =
		owners_find(&node->store.owners, node->members.self->start);
	const struct terms *next = item->place != NULL
					   ? LIST_NEXT(item->place->terms, entry)
					   : LIST_FIRST(&self->records);

	if (next != NULL)
		describe(node, next->record, item);
	return next != NULL;
}

/* --- being told of changes --- */

void
node_watch(struct node *node)
{
	node->store.shown = &node->shown;
	node->members.shown = &node->shown;
}

bool
node_next_change(struct node *node, struct change *ret_change)
{
	struct change change = {0};
	struct bytes name;
	enum kept table;

	if (!dirty_next(&node->shown, &table, &name))
		return false;
	if (table == KEPT_MEMBER) {
		assert(name.len >= NODE_ID_SIZE);
		memcpy(change.id, name.data, NODE_ID_SIZE);
		change.member =
			bytes_of(name.data + NODE_ID_SIZE, name.len - NODE_ID_SIZE);
	} else {
		change.key = name;
	}
	*ret_change = change;
	return true;
}

/* --- state of the node --- */

const char *
drop_name(enum drop drop)
{
	static const char *const names[DROP_COUNT] = {
		[DROP_MALFORMED] = "malformed",
		[DROP_VERSION] = "version",
		[DROP_FOREIGN] = "foreign",
		[DROP_REFLECTED] = "reflected",
		[DROP_STREAM] = "stream",
		[DROP_STREAM_LIMIT] = "stream_limit",
		[DROP_STREAM_CUT] = "stream_cut",
		[DROP_SKETCH] = "sketch",
		[DROP_RECORD] = "record",
		[DROP_FLOOD] = "flood",
		[DROP_OVERSIZED] = "oversized",
		[DROP_UNSENT] = "unsent",
		[DROP_OPEN] = "open",
		[DROP_FOREIGN_KEY] = "foreign_key",
		[DROP_DAMAGED] = "damaged",
		[DROP_REPEATED] = "repeated",
		[DROP_UNPROVED] = "unproved",
	};

	assert(drop < DROP_COUNT);
	return names[drop];
}

unsigned
node_feature_level(const struct node *node)
{
	return node->exchanges.synced ? roster_feature_level(&node->roster)
				      : WIRE_FEATURES_MIN;
}

void
node_status(const struct node *node, struct status *ret_status)
{
	const struct member *self = node->members.self;

	*ret_status = (struct status){
		.name = self->name,
		.cluster = node->settings.cluster,
		.address = self->address,
		.start = self->start,
		.leaving = node->self.is_leaving,
		.synced = node->exchanges.synced,
		.initialized = node->exchanges.readiness.init != INIT_NONE,
		.has_joined = node->exchanges.readiness.init >= INIT_JOINED,
		.synced_from_peer = node->exchanges.readiness.init == INIT_JOINED,
		.stale = join_is_stale(&node->join),
		.sync_state = join_sync_state(&node->join),
		.agree_count = anti_entropy_agree_count(&node->anti_entropy),
		.key_count = node->store.live_count[SPACE_KEYS],
		.tombstone_count = node->store.tombstones.count,
		.tombstones_left_out = node->store.tombstones.left_out,
		.state_size = node->store.size,
		.backlog_size = node->plumtree.pacing.pushes.size +
				node->plumtree.pacing.answers.size,
		.copies_left_out = node->plumtree.pacing.left_out,
		.state_size_max = node->settings.state_size_max,
		.key_size_max = node->settings.key_size_max,
		.value_size_max = node->settings.value_size_max,
		.member_count_max = node->settings.member_count_max,
		.fingerprint = node->store.fingerprint,
		.health = node->probes.health.score,
		.up_us = node->now.mono_us - node->join.start_us,
		.is_unasked = node->is_unasked,
		.foreign = node->merge.foreign,
		.outdated = node->merge.outdated,
		.stream_bytes_in = node->exchanges.bytes_in,
		.stream_bytes_out = node->exchanges.bytes_out,
		.border_bytes_out = node->members.crossings.bytes,
		.exchanges_started = node->exchanges.opened,
		.exchanges_done = node->exchanges.done,
		.records_applied = node->merge.applied,
		.records_duplicate = node->merge.duplicates,
		.last_stamp_ms = hlc_stamp_ms(node->hlc.last),
		.clock_offset_ms = clock_skew_offset_ms(&node->clock_skew, node->now),
		.clock_is_off = node->clock_skew.is_off,
		.write_rate_max = node->settings.write_rate_max,
		.feature_level = node_feature_level(node),
	};
	ret_status->left_out_count =
		roster_left_out(&node->roster, ret_status->left_out);
	memcpy(ret_status->id, self->id, NODE_ID_SIZE);
	memcpy(ret_status->members, node->members.state_count,
		sizeof(ret_status->members));
	memcpy(ret_status->drops, node->merge.drops, sizeof(ret_status->drops));
	if (node->holds_synced && ret_status->initialized) {
		ret_status->is_synced_held = ret_status->synced;
		ret_status->synced = ret_status->initialized = false;
		ret_status->sync_state = SYNC_FETCHING;
	}
}

void
node_hold_synced(struct node *node, bool holds)
{
	node->holds_synced = holds;
}

void
node_ask_around(struct node *node, struct now now)
{
	node_turn(node, now);
	anti_entropy_ask_around(&node->anti_entropy, now);
}

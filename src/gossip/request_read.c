/* SPDX-License-Identifier: MIT */
/* Local requests that read keys. */
#include "gossip/request.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/kept.h"
#include "gossip/compat.h"
#include "gossip/membership/members.h"
#include "gossip/node_parts.h"
#include "gossip/state/dirty.h"
#include "gossip/state/hlc.h"
#include "gossip/state/key.h"
#include "gossip/state/owners.h"
#include "gossip/state/store.h"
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
	struct bytes name = bytes_of_string(node->settings.name);

	assert(name.len <= NODE_NAME_LEN_MAX);
	if (!bytes_has_prefix(key, bytes_of_string("@self/")) || key.len > KEY_LEN_MAX)
		return key;

	struct bytes rest = bytes_after(key, strlen("@self"));

	assert(1 + name.len + rest.len <= FULL_KEY_SIZE);
	space[0] = '@';
	memcpy(space + 1, name.data, name.len);
	memcpy(space + 1 + name.len, rest.data, rest.len);
	return bytes_of(space, 1 + name.len + rest.len);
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

uint64_t
node_key_stamp(const struct node *node, struct bytes key)
{
	return store_stamp(
		&node->store, &(struct record_view){.kind = RECORD_SHARED, .key = key});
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
		change.member = bytes_after(name, NODE_ID_SIZE);
	} else {
		change.key = name;
	}
	*ret_change = change;
	return true;
}

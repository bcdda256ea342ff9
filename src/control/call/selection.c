/* SPDX-License-Identifier: MIT */
#include "control/call/selection.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/mem.h"
#include "control/call/call.h"
#include "control/call/item.h"
#include "control/clients/topics.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/settings.h"

struct selection {
	bool all;
	struct bytes fact; /* no data if the prefixes count */
	size_t count;
	struct bytes prefixes[]; /* in byte order, and none begins with another; the
				    texts follow the array */
};

/* --- making --- */

struct bytes
prefix_complete(
	const struct node *node, struct bytes prefix, uint8_t space[PREFIX_SIZE])
{
	uint8_t full[FULL_KEY_SIZE];
	uint8_t closed[KEY_LEN_MAX + 1];

	assert(prefix.len <= KEY_LEN_MAX);
	if (prefix.len > 1 && prefix.data[0] == '@' &&
		memchr(prefix.data, '/', prefix.len) == NULL) {
		memcpy(closed, prefix.data, prefix.len);
		closed[prefix.len] = '/';
		prefix = bytes_of(closed, prefix.len + 1);
	}
	prefix = node_full_key(node, prefix, full);
	assert(prefix.len <= PREFIX_SIZE);
	if (prefix.len > 0)
		memcpy(space, prefix.data, prefix.len);
	return bytes_of(space, prefix.len);
}

static int
compare(const void *a, const void *b)
{
	return bytes_compare(*(const struct bytes *)a, *(const struct bytes *)b);
}

/* Drops prefixes that begin with another one, so that no key comes twice. */
static void
order(struct selection *selection)
{
	struct bytes *prefixes = selection->prefixes;
	size_t count = 0;

	qsort(prefixes, selection->count, sizeof(*prefixes), compare);
	for (size_t i = 0; i < selection->count; i++)
		if (count == 0 || !bytes_has_prefix(prefixes[i], prefixes[count - 1]))
			prefixes[count++] = prefixes[i];
	selection->count = count;
}

static struct selection *
selection_new(
	const struct node *node, const json_t *prefix, struct bytes fact, bool all)
{
	size_t count = json_is_array(prefix) ? json_array_size(prefix) : 1;
	struct selection *selection =
		mem_new(sizeof(*selection) +
			count * (sizeof(struct bytes) + PREFIX_SIZE) + fact.len);
	uint8_t *texts = (uint8_t *)&selection->prefixes[count];

	selection->all = all;
	selection->count = count;
	for (size_t i = 0; i < count; i++) {
		const json_t *text =
			json_is_array(prefix) ? json_array_get(prefix, i) : prefix;

		selection->prefixes[i] = prefix_complete(node,
			bytes_of(json_string_value(text), json_string_length(text)),
			texts + i * PREFIX_SIZE);
	}
	order(selection);
	if (fact.data != NULL) {
		texts += count * PREFIX_SIZE;
		memcpy(texts, fact.data, fact.len);
		selection->fact = bytes_of(texts, fact.len);
	}
	return selection;
}

enum err
selection_read(struct call *call, struct selection **ret_selection)
{
	const struct args *args = &call->args;

	if (args->prefix != NULL && args->fact.data != NULL)
		return failure_set(&call->failure, ERR_INVALID,
			"\"prefix\" and \"fact\" are mutually exclusive");
	*ret_selection =
		selection_new(call_node(call), args->prefix, args->fact, args->all);
	return ERR_OK;
}

/* --- what is selected --- */

/* The length of "@NODE/", 0 for a key that is no fact. */
static size_t
owner_len(struct bytes key)
{
	const uint8_t *slash = key.len > 0 && key.data[0] == '@'
				       ? memchr(key.data, '/', key.len)
				       : NULL;

	return slash == NULL ? 0 : (size_t)(slash + 1 - key.data);
}

struct bytes
key_fact_name(struct bytes key)
{
	size_t len = owner_len(key);

	return len > 0 ? bytes_after(key, len) : (struct bytes){0};
}

void
selection_subscribe(const struct selection *selection, struct subscriber *subscriber)
{
	if (selection->fact.data != NULL)
		subscriber_add(subscriber, TOPIC_FACT, selection->fact);
	else
		for (size_t i = 0; i < selection->count; i++)
			subscriber_add(
				subscriber, TOPIC_PREFIX, selection->prefixes[i]);
}

bool
selection_has(const struct selection *selection, struct bytes key)
{
	if (selection->fact.data != NULL)
		return bytes_equal(key_fact_name(key), selection->fact);
	for (size_t i = 0; i < selection->count; i++)
		if (bytes_has_prefix(key, selection->prefixes[i]))
			return true;
	return false;
}

bool
selection_get(const struct selection *selection, const struct node *node,
	struct bytes key, struct item *ret_item)
{
	assert(selection_has(selection, key));
	return node_get(node, key, selection->all, ret_item) == ERR_OK;
}

/* --- walking --- */

/* Looks at one key of each node. */
static bool
next_fact(const struct selection *selection, const struct node *node,
	struct bytes after, struct item *ret_item)
{
	struct bytes fact = selection->fact;
	struct bytes from = after;
	uint8_t key[2 * FULL_KEY_SIZE];
	struct item item;

	while (node_next(node, bytes_of_string("@"), from, selection->all, &item)) {
		size_t len = owner_len(item.key);

		if (item.is_gap) {
			*ret_item = item;
			return true;
		}
		assert(len > 0 && len + fact.len <= sizeof(key));
		memcpy(key, item.key.data, len);
		memcpy(key + len, fact.data, fact.len);

		struct bytes wanted = bytes_of(key, len + fact.len);

		if (bytes_compare(after, wanted) < 0 &&
			node_get(node, wanted, selection->all, ret_item) == ERR_OK)
			return true;
		/* The first text after all that begin with "@NODE/". */
		key[len - 1] = '/' + 1;
		from = bytes_of(key, len);
	}
	return false;
}

/* Like node_next(). */
static bool
next(const struct selection *selection, const struct node *node, struct bytes after,
	struct item *ret_item)
{
	if (selection->fact.data != NULL)
		return next_fact(selection, node, after, ret_item);
	for (size_t i = 0; i < selection->count; i++)
		if (node_next(node, selection->prefixes[i], after, selection->all,
			    ret_item))
			return true;
	return false;
}

/* Like node_following(). */
static bool
following(const struct selection *selection, const struct node *node, struct item *item)
{
	struct bytes key = item->key;

	if (selection->fact.data == NULL)
		for (size_t i = 0; i < selection->count; i++)
			if (bytes_has_prefix(key, selection->prefixes[i]) &&
				node_following(node, selection->prefixes[i],
					selection->all, item))
				return true;
	return next(selection, node, key, item);
}

static void
set_last(struct walk *walk, struct bytes key)
{
	assert(key.len <= sizeof(walk->last));
	walk->len = key.len;
	if (key.len > 0)
		memcpy(walk->last, key.data, key.len);
}

void
walk_init(struct walk *walk, struct selection *selection, struct bytes after,
	uint64_t count_max)
{
	*walk = (struct walk){.selection = selection, .count_max = count_max};
	set_last(walk, after);
}

struct bytes
walk_last(const struct walk *walk)
{
	return bytes_of(walk->last, walk->len);
}

/* Shortens a text to whole characters; of other bytes up to three are lost. */
static bool
cut_value(struct item *item, uint64_t len_max)
{
	size_t len = (size_t)len_max;

	if (len_max == 0 || item->value.len <= len_max)
		return false;
	while (len > 0 && len + 3 > len_max && (item->value.data[len] & 0xc0) == 0x80)
		len--;
	item->value.len = len;
	return true;
}

static void
tell_item(struct call *call, const struct item *item, const char *notification)
{
	bool keys_only = call->args.keys_only;
	struct item told = *item;
	bool is_cut = cut_value(&told, call->args.value_max) && !keys_only;

	if (notification != NULL)
		call_notify(call, notification);
	else
		reply_open(call->reply, NULL, '{');
	item_write(&told, keys_only, call->now, call->reply);
	if (is_cut) {
		reply_bool(call->reply, "cut", true);
		reply_uint(call->reply, "size", item->value.len);
	}
	if (notification != NULL)
		call_end(call);
	else
		reply_close(call->reply, '}');
}

bool
walk_tell(
	struct walk *walk, struct call *call, const char *notification, size_t size_max)
{
	const struct node *node = call_node(call);
	struct item item;
	bool has_more = next(walk->selection, node, walk_last(walk), &item);

	while (has_more && walk->count < walk->count_max &&
		reply_len(call->reply) <= size_max) {
		set_last(walk, item.key);
		if (item.is_gap)
			break;
		tell_item(call, &item, notification);
		walk->count++;
		has_more = following(walk->selection, node, &item);
	}
	return has_more;
}

/* SPDX-License-Identifier: MIT */
#include "control/clients/feed.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "gossip/settings.h"

#define NUMBER_SIZE 8

struct entry {
	struct tree_node by_name;
	struct tree_node by_number;
	uint64_t number;
	uint8_t number_text[NUMBER_SIZE]; /* big-endian, so that it sorts */
	struct change change;             /* its texts are in `name` */
	size_t name_len;
	uint8_t name[]; /* 'k' and the key, or 'm', the id of the member and its name */
};

static struct bytes
name_of(const struct tree_node *node)
{
	const struct entry *entry = tree_element(node, const struct entry, by_name);

	return bytes_of(entry->name, entry->name_len);
}

static struct bytes
number_of(const struct tree_node *node)
{
	const struct entry *entry = tree_element(node, const struct entry, by_number);

	return bytes_of(entry->number_text, NUMBER_SIZE);
}

static struct bytes
write_number(uint64_t number, uint8_t text[NUMBER_SIZE])
{
	for (size_t i = NUMBER_SIZE; i-- > 0; number >>= 8)
		text[i] = (uint8_t)number;
	return bytes_of(text, NUMBER_SIZE);
}

void
feed_init(struct feed *feed)
{
	*feed = (struct feed){0};
	tree_init(&feed->by_name, name_of);
	tree_init(&feed->by_number, number_of);
}

static struct entry *
entry_new(const struct change *change)
{
	bool is_key = change->key.data != NULL;
	struct bytes text = is_key ? change->key : change->member;
	size_t head_len = is_key ? 1 : 1 + NODE_ID_SIZE;
	struct entry *entry = mem_new(sizeof(*entry) + head_len + text.len);

	entry->name[0] = is_key ? 'k' : 'm';
	entry->name_len = head_len + text.len;
	if (!is_key)
		memcpy(entry->name + 1, change->id, NODE_ID_SIZE);
	if (text.len > 0)
		memcpy(entry->name + head_len, text.data, text.len);
	text = bytes_of(entry->name + head_len, text.len);
	entry->change = *change;
	if (is_key)
		entry->change.key = text;
	else
		entry->change.member = text;
	return entry;
}

void
feed_add(struct feed *feed, const struct change *change)
{
	struct entry *entry = entry_new(change);
	struct entry *known =
		tree_element(tree_find(&feed->by_name, name_of(&entry->by_name)),
			struct entry, by_name);

	if (known != NULL) {
		free(entry);
		entry = known;
		tree_remove(&feed->by_number, &entry->by_number);
	} else {
		tree_insert(&feed->by_name, &entry->by_name);
	}
	entry->number = ++feed->last;
	write_number(entry->number, entry->number_text);
	tree_insert(&feed->by_number, &entry->by_number);
	assert(feed->by_name.count == feed->by_number.count);
}

const struct change *
feed_next(const struct feed *feed, uint64_t *number)
{
	uint8_t text[NUMBER_SIZE];
	const struct entry *entry =
		*number >= feed->last
			? NULL
			: tree_element(tree_find_after(&feed->by_number,
					       write_number(*number, text)),
				  const struct entry, by_number);

	if (entry == NULL)
		return NULL;
	assert(entry->number > *number);
	*number = entry->number;
	return &entry->change;
}

void
feed_forget(struct feed *feed, uint64_t number)
{
	struct entry *entry;

	while ((entry = tree_element(tree_first(&feed->by_number), struct entry,
			by_number)) != NULL &&
		entry->number <= number) {
		tree_remove(&feed->by_number, &entry->by_number);
		tree_remove(&feed->by_name, &entry->by_name);
		free(entry);
	}
}

void
feed_fini(struct feed *feed)
{
	feed_forget(feed, feed->last);
}

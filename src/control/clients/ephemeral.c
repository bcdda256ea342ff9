/* SPDX-License-Identifier: MIT */
#include "control/clients/ephemeral.h"

#include <assert.h>
#include <stdlib.h>

#include <event2/event.h>

#include "base/err.h"
#include "base/mem.h"
#include "control/rpc/reply.h"

static struct bytes
text_of(const struct ephemeral_key *key)
{
	return bytes_of(key->key, key->len);
}

static struct bytes
text_of_node(const struct tree_node *node)
{
	return text_of(tree_element(node, const struct ephemeral_key, node));
}

static struct ephemeral_key *
find(const struct tree *all, struct bytes key)
{
	return tree_element(tree_find(all, key), struct ephemeral_key, node);
}

void
ephemeral_init_all(struct tree *all)
{
	tree_init(all, text_of_node);
}

bool
ephemeral_has_room(const struct ephemeral_keys *keys, struct bytes key)
{
	const struct ephemeral_key *bound = find(keys->all, key);

	return keys->count < keys->count_max || (bound != NULL && bound->owner == keys);
}

bool
ephemeral_holds(
	const struct ephemeral_keys *keys, struct bytes key, struct version version)
{
	const struct ephemeral_key *bound = find(keys->all, key);

	return bound != NULL && bound->owner == keys &&
	       bound->version.hash == version.hash;
}

void
ephemeral_bind(struct ephemeral_keys *keys, struct bytes key, struct version version)
{
	struct ephemeral_key *bound = mem_new(sizeof(*bound) + key.len);

	ephemeral_unbind(keys, key);
	assert(keys->count < keys->count_max);
	bound->owner = keys;
	bound->version = version;
	bound->len = key.len;
	memcpy(bound->key, key.data, key.len);
	tree_insert(keys->all, &bound->node);
	LIST_INSERT_HEAD(&keys->bound, bound, entry);
	keys->count++;
}

static void
unbind(struct ephemeral_key *key)
{
	tree_remove(key->owner->all, &key->node);
	LIST_REMOVE(key, entry);
	key->owner->count--;
}

/* The client is told in a later turn: an answer may be half written now. */
static void
lose(struct ephemeral_key *key)
{
	struct ephemeral_keys *owner = key->owner;

	unbind(key);
	LIST_INSERT_HEAD(&owner->lost, key, entry);
	if (owner->again != NULL)
		event_active(owner->again, EV_TIMEOUT, 0);
}

void
ephemeral_unbind(struct ephemeral_keys *writer, struct bytes key)
{
	struct ephemeral_key *bound = find(writer->all, key);

	if (bound == NULL)
		return;
	if (bound->owner != writer) {
		lose(bound);
		return;
	}
	unbind(bound);
	free(bound);
}

void
ephemeral_bind_rest(struct ephemeral_keys *keys, const struct node *node)
{
	struct item item = {0};

	while (node_next_own_ephemeral(node, &item))
		ephemeral_bind(keys, item.key, item.version);
}

bool
ephemeral_returns(const struct ephemeral_keys *keys, const struct node *node,
	const struct write *write, struct version *ret_version)
{
	const struct ephemeral_key *bound =
		keys->count > 0 ? find(keys->all, write->key) : NULL;
	struct item item;

	if (bound == NULL || bound->owner != keys ||
		node_get(node, write->key, false, &item) != ERR_OK ||
		!bytes_equal(item.value, write->value))
		return false;
	*ret_version = item.version;
	return true;
}

void
ephemeral_compare(struct tree *all, struct bytes key, const struct node *node)
{
	struct ephemeral_key *bound = find(all, key);
	struct item item;

	if (bound != NULL && (node_get(node, key, false, &item) != ERR_OK ||
				     item.version.stamp != bound->version.stamp ||
				     item.version.hash != bound->version.hash))
		lose(bound);
}

void
ephemeral_lose(struct tree *all, struct bytes key)
{
	struct ephemeral_key *bound = find(all, key);

	if (bound != NULL)
		lose(bound);
}

void
ephemeral_tell(struct ephemeral_keys *keys, struct reply *reply)
{
	struct ephemeral_key *key;

	while ((key = LIST_FIRST(&keys->lost)) != NULL) {
		reply_begin_notification(reply, "kv.lost");
		reply_string(reply, "key", text_of(key));
		reply_end(reply);
		LIST_REMOVE(key, entry);
		free(key);
	}
}

bool
ephemeral_release(struct ephemeral_keys *keys, struct node *node, struct now now)
{
	bool had_any = keys->count > 0;
	struct ephemeral_key *key;

	while ((key = LIST_FIRST(&keys->bound)) != NULL) {
		unbind(key);
		if (node != NULL)
			node_release(node, text_of(key), key->version, now);
		free(key);
	}
	return had_any;
}

void
ephemeral_fini(struct ephemeral_keys *keys)
{
	struct reply nowhere = {0};

	assert(LIST_EMPTY(&keys->bound));
	ephemeral_tell(keys, &nowhere);
}

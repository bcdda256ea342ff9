/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/tree.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct event;
struct reply;

/*
 * The ephemeral keys of one connection, which deletes them when it ends. Should the
 * daemon end first, the other nodes know that these keys end with it. As soon as
 * somebody else writes or deletes such a key it is no longer bound to the connection,
 * which is told so by the notification kv.lost.
 */
struct ephemeral_key {
	struct tree_node node;
	LIST_ENTRY(ephemeral_key) entry;
	struct ephemeral_keys *owner;
	struct version version; /* that the connection wrote */
	size_t len;
	uint8_t key[];
};

LIST_HEAD(ephemeral_list, ephemeral_key);

struct ephemeral_keys {
	struct tree *all;    /* the ephemeral keys of all connections */
	struct event *again; /* of the connection, fires when a key is lost; or NULL */
	struct ephemeral_list bound;
	struct ephemeral_list lost; /* of which the client has not been told yet */
	size_t count;               /* of those bound */
	size_t count_max;
};

/* The tree of all connections of a server. */
void ephemeral_init_all(struct tree *all);

/* Call ephemeral_release() before, so that no key is bound any more. */
void ephemeral_fini(struct ephemeral_keys *keys);

/* Whether this key can be bound within the limit. One that the connection has already
 * can always be bound again. */
bool ephemeral_has_room(const struct ephemeral_keys *keys, struct bytes key);

/* Whether the key is bound to this connection, at that version. */
bool ephemeral_holds(
	const struct ephemeral_keys *keys, struct bytes key, struct version version);

/* Binds a key that the connection has just written at that version; there must be
 * room. */
void ephemeral_bind(
	struct ephemeral_keys *keys, struct bytes key, struct version version);

/* The connection `writer` has written or deleted the key, which is bound to none now.
 * Another connection that it was bound to is told. */
void ephemeral_unbind(struct ephemeral_keys *writer, struct bytes key);

/* Another node may have written the key: unbinds it unless it still has the version
 * that its connection wrote. */
void ephemeral_compare(struct tree *all, struct bytes key, const struct node *node);

/* The key was a lock that the node gives up: unbinds it. */
void ephemeral_lose(struct tree *all, struct bytes key);

/* Writes kv.lost for each key that was lost since the last time. */
void ephemeral_tell(struct ephemeral_keys *keys, struct reply *reply);

/* Binds the keys that the node has from before a reload. */
void ephemeral_bind_rest(struct ephemeral_keys *keys, const struct node *node);

/* Returns whether one of these keys has the value that is to be written, and its
 * version. Then it only needs to be bound. */
bool ephemeral_returns(const struct ephemeral_keys *keys, const struct node *node,
	const struct write *write, struct version *ret_version);

/* Deletes the keys that are bound, or only forgets them if `node` is NULL. False when
 * there were none. */
bool ephemeral_release(struct ephemeral_keys *keys, struct node *node, struct now now);

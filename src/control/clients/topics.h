/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/bytes.h"
#include "base/table.h"
#include "gossip/request.h"

struct connection;

/*
 * An index of what watches and requests wait for, so that an event costs nothing for
 * the clients that it does not concern.
 *
 * A topic is a kind and a text, of which only a hash is kept. So a subscriber may be
 * notified needlessly, and has to check what has happened.
 */
enum topic_kind {
	TOPIC_KEY,       /* this key has changed */
	TOPIC_PREFIX,    /* a key with this prefix has */
	TOPIC_FACT,      /* the fact with this name has, of any node */
	TOPIC_MEMBERS,   /* any member has */
	TOPIC_SYNCED,    /* the node is synced */
	TOPIC_CONVERGED, /* all live members have reported its state */
	TOPIC_ANY,       /* each control_wake() */
	TOPIC_KIND_COUNT,
};

/* For the kinds that name no key. */
#define TOPIC_NO_TEXT ((struct bytes){0})

#define TOPIC_LEN_MAX (FULL_KEY_SIZE + 1)

struct topics {
	struct table by_hash;
	size_t counts[TOPIC_KIND_COUNT];         /* of subscriptions */
	size_t prefix_counts[TOPIC_LEN_MAX + 1]; /* those to prefixes, by length */
};

/* Can be copied while it has no subscriptions. `notify` must not add or end any. */
struct subscriber {
	struct topics *topics;
	void (*notify)(struct connection *connection);
	struct connection *connection;
	SLIST_HEAD(, subscription) subscriptions;
};

void topics_init(struct topics *topics);

/* No subscription may be left. */
void topics_fini(struct topics *topics);

/* Notifies the subscribers, and returns whether there are any. */
bool topics_publish(
	const struct topics *topics, enum topic_kind kind, struct bytes text);

/* Does so for each prefix of the key, with one lookup for each length in use. */
bool topics_publish_prefixes(const struct topics *topics, struct bytes key);

void subscriber_add(
	struct subscriber *subscriber, enum topic_kind kind, struct bytes text);

/* Ends all its subscriptions. */
void subscriber_clear(struct subscriber *subscriber);

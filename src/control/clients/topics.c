/* SPDX-License-Identifier: MIT */
#include "control/clients/topics.h"

#include <assert.h>
#include <stdlib.h>

#include "base/hash.h"
#include "base/mem.h"

LIST_HEAD(topic, subscription);

struct subscription {
	LIST_ENTRY(subscription) of_topic;
	SLIST_ENTRY(subscription) of_subscriber;
	const struct subscriber *subscriber;
	enum topic_kind kind;
	size_t len;
	uint64_t hash;
};

void
topics_init(struct topics *topics)
{
	*topics = (struct topics){0};
	table_init(&topics->by_hash);
}

void
topics_fini(struct topics *topics)
{
	assert(table_count(&topics->by_hash) == 0);
	table_fini(&topics->by_hash);
}

bool
topics_publish(const struct topics *topics, enum topic_kind kind, struct bytes text)
{
	const struct subscription *subscription;
	const struct topic *topic;

	if (topics->counts[kind] == 0)
		return false;
	topic = table_find(&topics->by_hash, hash_bytes(text, kind));
	if (topic == NULL)
		return false;
	LIST_FOREACH(subscription, topic, of_topic)
	{
		subscription->subscriber->notify(subscription->subscriber->connection);
	}
	return true;
}

bool
topics_publish_prefixes(const struct topics *topics, struct bytes key)
{
	bool has_any = false;

	for (size_t len = 0; len <= key.len && len <= TOPIC_LEN_MAX; len++)
		if (topics->prefix_counts[len] > 0)
			has_any |= topics_publish(
				topics, TOPIC_PREFIX, bytes_of(key.data, len));
	return has_any;
}

void
subscriber_add(struct subscriber *subscriber, enum topic_kind kind, struct bytes text)
{
	struct subscription *subscription = mem_new(sizeof(*subscription));
	struct topics *topics = subscriber->topics;
	uint64_t hash = hash_bytes(text, kind);
	struct topic *topic = table_find(&topics->by_hash, hash);

	assert(text.len <= TOPIC_LEN_MAX);
	if (topic == NULL) {
		topic = mem_new(sizeof(*topic));
		table_put(&topics->by_hash, hash, topic);
	}
	*subscription = (struct subscription){
		.subscriber = subscriber, .kind = kind, .len = text.len, .hash = hash};
	LIST_INSERT_HEAD(topic, subscription, of_topic);
	SLIST_INSERT_HEAD(&subscriber->subscriptions, subscription, of_subscriber);
	topics->counts[kind]++;
	if (kind == TOPIC_PREFIX)
		topics->prefix_counts[text.len]++;
}

void
subscriber_clear(struct subscriber *subscriber)
{
	struct topics *topics = subscriber->topics;
	struct subscription *subscription;

	while ((subscription = SLIST_FIRST(&subscriber->subscriptions)) != NULL) {
		struct topic *topic = table_find(&topics->by_hash, subscription->hash);

		SLIST_REMOVE_HEAD(&subscriber->subscriptions, of_subscriber);
		LIST_REMOVE(subscription, of_topic);
		if (LIST_EMPTY(topic))
			free(table_remove(&topics->by_hash, subscription->hash));
		topics->counts[subscription->kind]--;
		if (subscription->kind == TOPIC_PREFIX)
			topics->prefix_counts[subscription->len]--;
		free(subscription);
	}
}

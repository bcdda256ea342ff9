/* SPDX-License-Identifier: MIT */
#include "control/methods/watch.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/call/gate.h"
#include "control/call/item.h"
#include "control/methods/methods.h"
#include "control/call/selection.h"
#include "control/clients/ephemeral.h"
#include "control/clients/feed.h"
#include "control/rpc/failure.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct watch {
	LIST_ENTRY(watch) entry;
	json_t *id;                  /* of the request, which names the watch */
	size_t size;                 /* of the request */
	struct selection *selection; /* NULL for members */
	struct subscriber subscriber;
	bool keys_only;

	/* While the client is being told what is there; else NULL. Changes of keys that
	 * it has not reached are passed over, since their turn comes. */
	const struct walk *walk;
};

/* --- telling of changes --- */

static bool
concerns(const struct watch *watch, const struct change *change)
{
	if (watch->selection == NULL || change->key.data == NULL)
		return watch->selection == NULL && change->key.data == NULL;
	return selection_has(watch->selection, change->key) &&
	       (watch->walk == NULL ||
		       bytes_compare(change->key, walk_last(watch->walk)) <= 0);
}

static void
tell_key(const struct watch *watch, const struct node *node, struct bytes key,
	struct now now, struct reply *reply)
{
	struct item item;

	if (selection_get(watch->selection, node, key, &item)) {
		item_write(&item, watch->keys_only, now, reply);
		return;
	}
	reply_string(reply, "key", key);
	reply_bool(reply, "gone", true);
}

/* node_quorum() goes through all members, so a series of changes shares one view. */
struct quorum_cache {
	bool is_valid;
	struct quorum_view view;
};

static void
tell_member(const struct node *node, const struct change *change,
	struct quorum_cache *quorum, struct now now, struct reply *reply)
{
	struct member_view view;

	if (node_get_member(node, change->id, &view)) {
		if (!quorum->is_valid)
			node_quorum(node, &quorum->view);
		quorum->is_valid = true;
		member_write(&view, &quorum->view, now, "member", reply);
		return;
	}
	reply_open(reply, "member", '{');
	reply_string(reply, "name", change->member);
	reply_hex(reply, "id", bytes_of(change->id, sizeof(change->id)));
	reply_close(reply, '}');
	reply_bool(reply, "gone", true);
}

static void
tell(const struct watch *watch, const struct control_host *host,
	const struct change *change, struct quorum_cache *quorum, struct reply *reply)
{
	struct now now = host->now(host->context);

	reply_begin_notification(
		reply, watch->selection != NULL ? "kv.changed" : "member.changed");
	reply_id(reply, "id", watch->id);
	if (watch->selection != NULL)
		tell_key(watch, host->node, change->key, now, reply);
	else
		tell_member(host->node, change, quorum, now, reply);
	reply_end(reply);
}

/* Returns whether a watch may be among the subscribers. */
static bool
publish(const struct topics *topics, const struct change *change)
{
	bool is_watched;

	if (change->key.data == NULL)
		return topics_publish(topics, TOPIC_MEMBERS, TOPIC_NO_TEXT);
	topics_publish(topics, TOPIC_KEY, change->key);
	is_watched = topics_publish(topics, TOPIC_FACT, key_fact_name(change->key));
	return topics_publish_prefixes(topics, change->key) || is_watched;
}

static void
forget_told(struct control *control)
{
	uint64_t read = control->feed.last;
	const struct watches *watches;

	LIST_FOREACH(watches, &control->behind, entry)
	{
		if (watches->read < read)
			read = watches->read;
	}
	feed_forget(&control->feed, read);
}

void
watches_take_changes(struct control *control)
{
	uint64_t last = control->feed.last;
	struct change change;

	while (node_next_change(control->host.node, &change)) {
		bool is_watched = publish(&control->topics, &change);

		if (control->is_ending)
			continue;
		if (change.key.data != NULL)
			ephemeral_compare(
				&control->ephemeral, change.key, control->host.node);
		if (is_watched)
			feed_add(&control->feed, &change);
	}
	if (control->feed.last != last || LIST_EMPTY(&control->behind))
		forget_told(control);
}

void
watches_fall_behind(struct watches *watches)
{
	if (watches->is_behind)
		return;
	watches->is_behind = true;
	watches->read = watches->control->feed.last;
	LIST_INSERT_HEAD(&watches->control->behind, watches, entry);
}

static void
catch_up(struct watches *watches)
{
	if (watches->is_behind)
		LIST_REMOVE(watches, entry);
	watches->is_behind = false;
}

bool
watches_tell(struct watches *watches, struct reply *reply)
{
	const struct feed *feed = &watches->control->feed;
	const struct change *change;
	const struct watch *watch;
	struct quorum_cache quorum;

	quorum.is_valid = false;
	while (reply_len(reply) <= CALL_OUTPUT_SIZE_MAX) {
		change = watches->is_behind ? feed_next(feed, &watches->read) : NULL;
		if (change == NULL) {
			catch_up(watches);
			return true;
		}
		LIST_FOREACH(watch, &watches->all, entry)
		{
			if (concerns(watch, change))
				tell(watch, &watches->control->host, change, &quorum,
					reply);
		}
	}
	return false;
}

/* --- beginning and ending --- */

static struct watch *
find(const struct watches *watches, const json_t *id)
{
	struct watch *watch;

	LIST_FOREACH(watch, &watches->all, entry)
	{
		if (json_equal(watch->id, id))
			return watch;
	}
	return NULL;
}

static void
watch_free(struct watches *watches, struct watch *watch)
{
	LIST_REMOVE(watch, entry);
	watches->count--;
	watches->size -= watch->size;
	if (watches->count == 0)
		catch_up(watches);
	subscriber_clear(&watch->subscriber);
	json_decref(watch->id);
	free(watch->selection);
	free(watch);
}

void
watches_fini(struct watches *watches)
{
	while (!LIST_EMPTY(&watches->all))
		watch_free(watches, LIST_FIRST(&watches->all));
}

static enum err
check_new(struct call *call)
{
	enum err err = call_allow_notifications(call);

	if (err != ERR_OK)
		return err;
	if (find(call->watches, call->id) != NULL)
		return failure_set(&call->failure, ERR_INVALID,
			"this connection already has a watch with this \"id\"; use a "
			"different one, or cancel that watch with kv.unwatch");
	return call_bind(call);
}

/* Changes until now are told to the watches that there are already; the new one begins
 * with the state as it is. */
static struct watch *
watch_new(struct call *call)
{
	struct watches *watches = call->watches;
	struct watch *watch = mem_new(sizeof(*watch));

	watch->subscriber = watches->subscriber;
	watch->id = json_deep_copy(call->id);
	LIST_INSERT_HEAD(&watches->all, watch, entry);
	watches->count++;
	watch->size = call->size;
	watches->size += watch->size;
	return watch;
}

/* --- kv.watch --- */

struct telling {
	struct watch *watch;
	struct walk walk;
};

/* Tells the next part of what is there. First come the changes of what was told. */
static enum err
tell_on(struct call *call)
{
	struct telling *telling = call->work;
	struct walk *walk = &telling->walk;

	watches_take_changes(call->control);
	if (!watches_tell(call->watches, call->reply) ||
		(walk_tell(walk, call, "kv.changed", CALL_OUTPUT_SIZE_MAX) &&
			walk->count < walk->count_max)) {
		call->next = tell_on;
		return ERR_OK;
	}
	telling->watch->walk = NULL;
	reply_uint(call_begin(call), "count", walk->count);
	call_end(call);
	return ERR_OK;
}

static enum err
watch_keys(struct call *call)
{
	struct selection *selection;
	struct telling *telling;
	enum err err = check_new(call);

	if (err == ERR_OK)
		err = selection_read(call, &selection);
	if (err != ERR_OK)
		return err;
	watches_take_changes(call->control);
	telling = mem_new(sizeof(*telling));
	walk_init(&telling->walk, selection, (struct bytes){0},
		call->args.changes_only ? 0 : UINT64_MAX);
	telling->watch = watch_new(call);
	telling->watch->selection = selection;
	telling->watch->keys_only = call->args.keys_only;
	telling->watch->walk = &telling->walk;
	selection_subscribe(selection, &telling->watch->subscriber);
	call->work = telling;
	return tell_on(call);
}

enum err
kv_watch(struct call *call)
{
	return call->args.changes_only ? watch_keys(call) : gate_pass(call, watch_keys);
}

enum err
member_watch(struct call *call)
{
	struct member_view view;
	struct quorum_view quorum;
	size_t cursor = 0;
	enum err err = check_new(call);

	if (err != ERR_OK)
		return err;
	watches_take_changes(call->control);
	if (!watches_tell(call->watches, call->reply)) {
		call->next = member_watch;
		return ERR_OK;
	}
	subscriber_add(&watch_new(call)->subscriber, TOPIC_MEMBERS, TOPIC_NO_TEXT);
	node_quorum(call_node(call), &quorum);
	while (node_next_member(call_node(call), &cursor, &view)) {
		call_notify(call, "member.changed");
		member_write(&view, &quorum, call->now, "member", call->reply);
		call_end(call);
	}
	reply_uint(call_begin(call), "count", cursor);
	call_end(call);
	return ERR_OK;
}

enum err
kv_unwatch(struct call *call)
{
	struct watch *watch = find(call->watches, call->args.id);

	if (watch == NULL)
		return failure_set(&call->failure, ERR_NOT_FOUND,
			"this connection has no watch with that \"id\"");
	watch_free(call->watches, watch);
	call_begin(call);
	call_end(call);
	return ERR_OK;
}

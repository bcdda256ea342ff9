/* SPDX-License-Identifier: MIT */
#include "client/watch.h"

#include <errno.h>
#include <stdlib.h>

#include "client/call.h"
#include "client/connection.h"
#include "client/ownership.h"
#include "client/session.h"
#include "client/standing.h"

/* The name that stands for RUMOR_READY among the news. No key is called that. */
#define READY ""

/* --- what was told, and what is new --- */

void
watch_fini(struct watch *watch)
{
	json_decref(watch->exact_keys);
	json_decref(watch->told);
	json_decref(watch->news);
	json_decref(watch->withheld);
	json_decref(watch->transient);
	node_state_fini(&watch->node);
}

void
watch_note_status(struct watch *watch, const struct node_state *node)
{
	watch->has_waited |= watch->node.status == NULL && !node->is_synced;
}

static const char *
source_of(const struct watch *watch, const char *name)
{
	bool is_transient = json_object_get(watch->transient, name) != NULL;

	return string_or(watch->withheld, name,
		is_transient ? watch->transient_source : watch->node.id);
}

/* Decides what it means if the listing lacks a name. False if memory is short. */
static bool
expect(struct watch *watch, const char *name, const struct node_state *node)
{
	const char *source = source_of(watch, name);

	if (!watch->never_withholds && !node_state_succeeds(node, source)) {
		return json_object_set_new_nocheck(
			       watch->withheld, name, json_string(source)) == 0;
	}
	json_object_del(watch->withheld, name);
	return json_object_set_new_nocheck(watch->news, name, json_null()) == 0;
}

bool
watch_begin(struct watch *watch, const struct node_state *node)
{
	const char *name;
	json_t *version;

	json_object_clear(watch->news);
	watch->is_held = json_object_size(watch->told) > 0;
	watch->is_ready = false;
	json_object_foreach(watch->told, name, version)
	{
		if (!expect(watch, name, node))
			return false;
	}
	node_state_read(&watch->node, node->status);
	source_make(watch->transient_source, node->id, true);
	watch->awaits_peer = false;
	return true;
}

void
watch_repeat(struct rumor *rumor, struct watch *watch, const char *key)
{
	/* No version equals this, and replacing a member allocates nothing. */
	json_object_set_new_nocheck(watch->told, key, json_false());
	connection_close(rumor, ENOMEM);
}

bool
watch_needs_peer(const struct watch *watch)
{
	return watch->awaits_peer || json_object_size(watch->withheld) > 0;
}

bool
watch_has_peer(const struct watch *watch, const struct node_state *node)
{
	return (node->is_from_peer && node->is_synced) ||
	       (node->matches_peer && !watch->node.matches_peer);
}

/* Returns what is different whenever a key or a member is different, as a new
 * reference. NULL if memory is short. */
static json_t *
version_of(const json_t *params)
{
	const json_t *member = json_object_get(params, "member");
	json_t *version = json_object_get(params, "version");

	if (member == NULL)
		return version != NULL ? json_incref(version) : json_null();
	return json_pack("[O?O?O?O?O?O?]", json_object_get(member, "name"),
		json_object_get(member, "state"), json_object_get(member, "address"),
		json_object_get(member, "start"), json_object_get(member, "zone"),
		json_object_get(member, "version"));
}

/* The daemon reports a key that begins with "@self/" by the name of its node. */
static bool
is_wanted(const struct watch *watch, const char *key)
{
	static const char self[] = "@self/";

	if (watch->exact_keys == NULL)
		return true;

	size_t len = strlen(watch->node.name);
	bool is_own = key[0] == '@' && strncmp(key + 1, watch->node.name, len) == 0 &&
		      key[len + 1] == '/';

	for (size_t i = 0; i < json_array_size(watch->exact_keys); i++) {
		const char *wanted =
			json_string_value(json_array_get(watch->exact_keys, i));

		if (strcmp(wanted, key) == 0 ||
			(is_own && strncmp(wanted, self, strlen(self)) == 0 &&
				strcmp(wanted + strlen(self), key + len + 2) == 0))
			return true;
	}
	return false;
}

bool
watch_take(struct watch *watch, json_t *params)
{
	const json_t *member = json_object_get(params, "member");
	const char *name = member != NULL ? string_or(member, "id", READY)
					  : string_or(params, "key", READY);
	bool is_gone = json_is_true(json_object_get(params, "gone"));
	const json_t *told = json_object_get(watch->told, name);
	json_auto_t *version = is_gone ? NULL : version_of(params);
	bool is_told = is_gone ? told == NULL : json_equal(told, version);
	bool is_valid = name[0] != '\0' && (is_gone || version != NULL);

	if (!is_valid)
		return false;
	if (!is_wanted(watch, name))
		return true;
	/* This is the id of a request that the program has not seen. */
	json_object_del(params, "id");
	json_object_del(watch->withheld, name);
	if (!is_told)
		return json_object_set_nocheck(watch->news, name, params) == 0;
	json_object_del(watch->news, name);
	return true;
}

bool
watch_complete(struct watch *watch)
{
	watch->is_held = false;
	return json_object_set_new_nocheck(watch->news, READY, json_true()) == 0;
}

bool
watch_has_news(const struct watch *watch)
{
	return !watch->is_held && json_object_size(watch->news) > 0;
}

/* --- telling --- */

/* Returns what the daemon would have said if it had been there when this went. */
static json_t *
make_gone(const char *name, const json_t *told)
{
	return json_is_array(told) ? json_pack("{s{sssO}sb}", "member", "id", name,
					     "name", json_array_get(told, 0), "gone", 1)
				   : json_pack("{sssb}", "key", name, "gone", 1);
}

/* Describes a change. `*ret_value` has to be freed after it. False if memory is short
 * or the value is not valid. */
static bool
describe(const struct watch *watch, const json_t *news, struct rumor_change *change,
	void **ret_value)
{
	const json_t *member = json_object_get(news, "member");

	*change = (struct rumor_change){.kind = RUMOR_READY};
	if (json_is_true(news))
		return true;
	change->kind =
		json_is_true(json_object_get(news, "gone")) ? RUMOR_GONE : RUMOR_SET;
	change->key = member != NULL ? string_or(member, "name", "")
				     : string_or(news, "key", "");
	change->object = member != NULL ? member : news;
	if (change->kind == RUMOR_GONE)
		return true;
	if (member != NULL) {
		change->value = string_or(member, "state", "");
		change->value_len = strlen(change->value);
		return true;
	}
	change->version = string_or(news, "version", "");
	if (watch->keys_only)
		return true;
	if (!rumor_value_get(news, ret_value, &change->value_len))
		return false;
	change->value = *ret_value;
	return true;
}

/* Notes that news were told. They may be freed by this. False if memory is short. */
static bool
note(struct watch *watch, const char *name, const struct rumor_change *change,
	const json_t *news)
{
	json_object_del(watch->transient, name);
	if (change->kind == RUMOR_SET && item_is_transient(news) &&
		json_object_set_new_nocheck(watch->transient, name, json_true()) != 0)
		return false;
	if (change->kind == RUMOR_READY)
		watch->is_ready = true;
	else if (change->kind == RUMOR_GONE)
		json_object_del(watch->told, name);
	else if (json_object_set_new_nocheck(watch->told, name, version_of(news)) != 0)
		return false;
	json_object_del(watch->news, name);
	return true;
}

/* Tells the oldest news. False if memory is short. */
static bool
tell_next(struct watch *watch)
{
	const char *name = json_object_iter_key(json_object_iter(watch->news));
	json_t *news = json_object_get(watch->news, name);
	struct rumor_change change;
	void *value = NULL;

	news = json_is_null(news) ? make_gone(name, json_object_get(watch->told, name))
				  : json_incref(news);

	bool is_sound = news != NULL && describe(watch, news, &change, &value) &&
			note(watch, name, &change, news);

	if (is_sound)
		watch->handler(watch->context, &change);
	free(value);
	json_decref(news);
	return is_sound;
}

void
watch_tell(struct rumor *rumor, struct standing *standing)
{
	struct watch *watch = &standing->watch;
	size_t count = json_object_size(watch->news);

	/* The handler may make calls, and these bring more news. */
	if (watch->is_telling)
		return;
	watch->is_telling = true;
	while (count-- > 0 && !standing->is_ended && watch_has_news(watch)) {
		if (!tell_next(watch)) {
			/* The next connection begins with what was not told. */
			json_object_clear(watch->news);
			connection_close(rumor, ENOMEM);
		}
	}
	watch->is_telling = false;
}

/* --- calls --- */

static enum rumor_result
make_params(struct rumor *rumor, const struct rumor_watch *watch, json_t **ret_params)
{
	json_error_t error;
	json_t *prefixes;
	json_t *params;

	if (watch->handler == NULL)
		return fail(
			rumor, RUMOR_INVALID, "invalid", "a watch requires a handler");
	for (size_t i = 0; watch->exact && i < watch->prefix_count; i++)
		if (watch->prefixes[i] != NULL && watch->prefixes[i][0] == '\0')
			return fail(rumor, RUMOR_INVALID, "invalid",
				"the key to watch is empty");
	prefixes = watch->prefix_count > 0 ? json_array() : NULL;
	for (size_t i = 0; i < watch->prefix_count; i++) {
		json_t *prefix = json_pack_ex(&error, 0, "s", watch->prefixes[i]);

		if (prefix == NULL || json_array_append_new(prefixes, prefix) != 0) {
			json_decref(prefixes);
			return prefix == NULL ? fail_pack(rumor, &error)
					      : fail_memory(rumor);
		}
	}
	params = json_pack_ex(&error, 0, "{so* ss* so* so*}", "prefix", prefixes,
		"fact", watch->fact, "keys_only", watch->keys_only ? json_true() : NULL,
		"all", watch->all ? json_true() : NULL);
	if (params == NULL)
		return fail_pack(rumor, &error);
	*ret_params = params;
	return RUMOR_OK;
}

static struct standing *
add_watch(struct rumor *rumor, const struct rumor_watch *watch, json_t *params)
{
	struct standing *standing = standing_add(
		rumor, watch->members ? "member.watch" : "kv.watch", params);

	if (standing == NULL)
		return NULL;
	standing->watch = (struct watch){
		.id = ++rumor->watch_id,
		.handler = watch->handler,
		.context = watch->context,
		.keys_only = watch->keys_only,
		.exact_keys = watch->exact
				      ? json_incref(json_object_get(params, "prefix"))
				      : NULL,
		.never_withholds = watch->no_hold,
		.told = json_object(),
		.news = json_object(),
		.withheld = json_object(),
		.transient = json_object(),
	};
	standing->is_ended =
		standing->watch.told == NULL || standing->watch.news == NULL ||
		standing->watch.withheld == NULL || standing->watch.transient == NULL;
	return standing->is_ended ? NULL : standing;
}

static enum rumor_result
read_status(struct rumor *rumor)
{
	json_auto_t *status = NULL;
	enum rumor_result result = rumor_call(rumor, "cluster.status", NULL, &status);

	if (result == RUMOR_OK)
		node_state_read(&rumor->node, status);
	return result;
}

/* Gives a daemon that has just started time to sync. Its status has the outcome. */
static enum rumor_result
await_sync(struct rumor *rumor, unsigned timeout_ms)
{
	json_auto_t *params =
		json_pack("{sb sI}", "synced", 1, "timeout_ms", (json_int_t)timeout_ms);
	json_auto_t *answer = NULL;
	enum rumor_result result =
		params != NULL ? rumor_call(rumor, "cluster.wait", params, &answer)
			       : fail_memory(rumor);

	return result == RUMOR_UNREACHABLE ? result : read_status(rumor);
}

/* Tells all that is there, or leaves that to rumor_process() if it is too early. */
static enum rumor_result
start(struct rumor *rumor, struct standing *standing)
{
	struct watch *watch = &standing->watch;
	json_t *answer;
	enum rumor_result result;

	if (!rumor->node.is_synced) {
		session_retry_later(rumor, &rumor->refusal_count);
		return fail(rumor, RUMOR_OK, "", "");
	}
	result = watch_begin(watch, &rumor->node)
			 ? call_queue(rumor, standing->method, standing->params)
			 : fail_memory(rumor);
	if (result != RUMOR_OK)
		return result;
	watch->tells_at_once = true;
	standing->request = rumor->id;
	result = call_wait(rumor, rumor->id, rumor->timeout_ms, false, &answer);
	if (result != RUMOR_OK)
		return result;
	json_decref(answer);
	if (!watch_complete(watch))
		return fail_memory(rumor);
	while (!watch->is_ready && !standing->is_ended && watch_has_news(watch))
		watch_tell(rumor, standing);
	watch->tells_at_once = false;
	return fail(rumor, RUMOR_OK, "", "");
}

enum rumor_result
rumor_watch(struct rumor *rumor, const struct rumor_watch *watch, unsigned *ret_id)
{
	unsigned timeout_ms =
		rumor->has_timeout ? rumor->timeout_ms : RUMOR_SYNC_TIMEOUT_MS;
	unsigned block_ms = watch->block_ms > 0 && watch->block_ms < timeout_ms
				    ? watch->block_ms
				    : timeout_ms;
	enum rumor_result result;
	bool has_waited;
	json_t *params = NULL;

	result = make_params(rumor, watch, &params);
	if (result != RUMOR_OK)
		return result;
	session_enter(rumor);
	result = call_begin(rumor);
	if (result == RUMOR_OK && !rumor->node.is_synced)
		result = read_status(rumor);
	has_waited = !rumor->node.is_synced;
	if (result == RUMOR_OK && has_waited)
		result = await_sync(rumor, block_ms);
	if (result == RUMOR_OK) {
		struct standing *standing = add_watch(rumor, watch, params);
		unsigned id = rumor->watch_id;

		if (ret_id != NULL)
			*ret_id = id;
		if (standing != NULL)
			standing->watch.has_waited = has_waited;
		result = standing != NULL ? start(rumor, standing) : fail_memory(rumor);
		if (result != RUMOR_OK)
			rumor_unwatch(rumor, id);
	}
	json_decref(params);
	session_leave(rumor);
	return result;
}

enum rumor_result
rumor_watch_async(
	struct rumor *rumor, const struct rumor_watch *watch, unsigned *ret_id)
{
	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);

	json_t *params = NULL;
	enum rumor_result result = make_params(rumor, watch, &params);

	if (result != RUMOR_OK)
		return result;
	session_enter(rumor);

	struct standing *standing = add_watch(rumor, watch, params);

	json_decref(params);
	if (standing != NULL) {
		if (ret_id != NULL)
			*ret_id = standing->watch.id;
		if (rumor->fd >= 0)
			standing_send(rumor);
		clear_error(rumor);
	} else {
		result = fail_memory(rumor);
	}
	session_leave(rumor);
	return result;
}

static struct standing *
find_standing(const struct rumor *rumor, unsigned id)
{
	struct standing *it = rumor->standing;

	while (it != NULL && (it->is_ended || it->watch.id != id))
		it = it->next;
	return id != 0 ? it : NULL;
}

struct watch *
watch_find(const struct rumor *rumor, unsigned id)
{
	struct standing *standing = find_standing(rumor, id);

	return standing != NULL ? &standing->watch : NULL;
}

enum rumor_watch_state
rumor_watch_status(const struct rumor *rumor, unsigned id)
{
	const struct standing *standing = find_standing(rumor, id);

	if (standing == NULL || ownership_is_lost(&rumor->ownership))
		return RUMOR_WATCH_NONE;
	if (!standing_is_sent(rumor, standing) || !standing->watch.is_ready)
		return RUMOR_WATCH_WAITING;
	return json_object_size(standing->watch.withheld) > 0 ? RUMOR_WATCH_HOLDING
							      : RUMOR_WATCH_CURRENT;
}

struct rumor_watch_info
rumor_watch_describe(const struct rumor *rumor, unsigned id)
{
	static const struct watch none;
	const struct watch *found = watch_find(rumor, id);
	const struct watch *watch = found != NULL ? found : &none;

	return (struct rumor_watch_info){
		.status = watch->node.status,
		.node = watch->node.name,
		.state_id = watch->node.id,
		.was_isolated = watch->node.is_cut_off || watch->node.is_alone,
		.has_waited = watch->has_waited,
		.is_listing = !watch->is_ready,
		.withheld_count = json_object_size(watch->withheld),
		.is_connected = rumor->fd >= 0,
		.is_initialized = rumor->node.is_initialized,
		.wait_reason = rumor->node.reason,
	};
}

const char *
rumor_watch_source(const struct rumor *rumor, unsigned id, const char *key)
{
	const struct watch *watch = watch_find(rumor, id);

	if (watch == NULL)
		return "";
	if (key != NULL)
		return source_of(watch, key);
	return json_object_size(watch->transient) == json_object_size(watch->told)
		       ? watch->transient_source
		       : watch->node.id;
}

void
rumor_watch_await_peer(struct rumor *rumor, unsigned id)
{
	struct watch *watch = watch_find(rumor, id);

	if (watch == NULL)
		return;
	session_enter(rumor);
	watch->awaits_peer = true;
	session_retry_later(rumor, &rumor->refusal_count);
	session_leave(rumor);
}

void
rumor_unwatch(struct rumor *rumor, unsigned id)
{
	struct standing *it = find_standing(rumor, id);

	if (it == NULL)
		return;
	session_enter(rumor);
	it->is_ended = true;
	/* Without memory the daemon goes on, and what it says is ignored. */
	if (standing_is_sent(rumor, it) && call_queue_unwatch(rumor, it->request))
		it->end_id = rumor->id;
	session_leave(rumor);
}

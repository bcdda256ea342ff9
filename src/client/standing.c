/* SPDX-License-Identifier: MIT */
#include "client/standing.h"

#include <errno.h>
#include <stdlib.h>

#include "client/call.h"
#include "client/connection.h"
#include "client/lease.h"
#include "client/node_state.h"
#include "client/session.h"
#include "client/watch.h"

/* --- the list --- */

/* A daemon is usually synced a second after its start, so the pause between two looks
 * at its status doubles only after so many. */
#define POLLS_PER_STEP 4

struct standing *
standing_add(struct rumor *rumor, const char *method, json_t *params)
{
	struct standing *standing = calloc(1, sizeof(*standing));
	struct standing **end = &rumor->standing;

	if (standing == NULL)
		return NULL;
	standing->method = method;
	standing->params = json_incref(params);
	while (*end != NULL)
		end = &(*end)->next;
	*end = standing;
	return standing;
}

void
standing_sweep(struct rumor *rumor)
{
	struct standing **at = &rumor->standing;

	while (*at != NULL) {
		struct standing *standing = *at;

		if (!standing->is_ended || standing->end_id > rumor->answered_id) {
			at = &standing->next;
			continue;
		}
		*at = standing->next;
		watch_fini(&standing->watch);
		json_decref(standing->params);
		free(standing);
	}
}

static bool
is_watch(const struct standing *standing)
{
	return standing->watch.handler != NULL;
}

static struct standing *
find_request(const struct rumor *rumor, json_int_t id)
{
	struct standing *standing = rumor->standing;

	while (standing != NULL && standing->request != id)
		standing = standing->next;
	/* Those that were not sent on this connection have lower ids, or none. */
	return id != 0 && id >= rumor->first_id ? standing : NULL;
}

bool
standing_is_sent(const struct rumor *rumor, const struct standing *standing)
{
	return standing->request != 0 && standing->request >= rumor->first_id;
}

/* Whether this request was that of a watch that has begun again. */
static bool
is_superseded(const struct rumor *rumor, json_int_t id)
{
	for (const struct standing *it = rumor->standing; it != NULL; it = it->next)
		if (id != 0 && it->former_request == id)
			return true;
	return false;
}

/* --- sending --- */

static void
send_request(struct rumor *rumor, struct standing *standing)
{
	if (is_watch(standing) && !watch_begin(&standing->watch, &rumor->node))
		session_retry_later(rumor, &rumor->refusal_count);
	else if (call_queue(rumor, standing->method, standing->params) == RUMOR_OK)
		standing->request = rumor->id;
	else
		session_retry_later(rumor, &rumor->refusal_count);
}

/* Sends the request of a watch if the state of the node allows it. Returns false if the
 * watch still waits for that state to change. */
static bool
advance_watch(struct rumor *rumor, struct standing *standing)
{
	if (standing_is_sent(rumor, standing)) {
		if (!watch_needs_peer(&standing->watch))
			return true;
		/* Notifications can lag behind the status, so only a new listing shows
		 * what the peer did not have. */
		if (!watch_has_peer(&standing->watch, &rumor->node) ||
			!call_queue_unwatch(rumor, standing->request))
			return false;
		standing->former_request = standing->request;
		standing->request = 0;
	}
	if (!rumor->node.is_synced)
		return false;
	send_request(rumor, standing);
	return true;
}

/* Sends what can be sent. Returns false if a watch is left waiting. */
static bool
advance(struct rumor *rumor)
{
	bool is_done = true;

	json_decref(rumor->refusal);
	rumor->refusal = NULL;
	for (struct standing *it = rumor->standing; it != NULL; it = it->next) {
		if (it->is_ended || it->has_condition || it->is_lost)
			continue;
		if (is_watch(it))
			is_done &= advance_watch(rumor, it);
		else if (!standing_is_sent(rumor, it))
			send_request(rumor, it);
	}
	return is_done;
}

void
standing_send(struct rumor *rumor)
{
	if (advance(rumor) || rumor->status_id != 0)
		return;
	/* cluster.wait would hold up the other calls on this connection. */
	if (call_queue(rumor, "cluster.status", NULL) == RUMOR_OK)
		rumor->status_id = rumor->id;
	else
		session_retry_later(rumor, &rumor->refusal_count);
}

/* --- receiving --- */

static void
take_refusal(struct rumor *rumor, json_t *answer)
{
	json_decref(rumor->refusal);
	rumor->refusal = json_incref(answer);
	session_retry_later(rumor, &rumor->refusal_count);
}

static void
take_status(struct rumor *rumor, json_t *answer)
{
	rumor->status_id = 0;
	if (answer_result(answer) != RUMOR_OK) {
		take_refusal(rumor, answer);
		return;
	}
	node_state_read(&rumor->node, json_object_get(answer, "result"));
	for (struct standing *it = rumor->standing; it != NULL; it = it->next)
		watch_note_status(&it->watch, &rumor->node);
	if (advance(rumor))
		return;

	unsigned step = rumor->refusal_count++ / POLLS_PER_STEP;

	session_retry_later(rumor, &step);
}

/* The next connection restores the key as this version, so that it cannot replace a
 * later write. Without the version the key is better given up. */
static void
note_version(struct standing *key, const json_t *written)
{
	key->is_lost |= json_object_set(key->params, "restores",
				json_object_get(written, "version")) != 0;
}

static void
take_restoration(struct rumor *rumor, struct standing *key, json_t *answer)
{
	enum rumor_result result = answer_result(answer);

	if (result == RUMOR_OK) {
		note_version(key, json_object_get(answer, "result"));
	} else if (result == RUMOR_CONFLICT) {
		key->is_lost = true;
	} else {
		/* After a downgrade to 0.7, the daemon does not know this param. */
		if (result == RUMOR_INVALID)
			json_object_del(key->params, "restores");
		key->request = 0;
		take_refusal(rumor, answer);
	}
}

void
standing_take_answer(struct rumor *rumor, json_int_t id, json_t *answer)
{
	struct standing *standing = find_request(rumor, id);

	if (id == rumor->status_id) {
		take_status(rumor, answer);
	} else if (standing == NULL || standing->is_ended) {
		return;
	} else if (!is_watch(standing)) {
		take_restoration(rumor, standing, answer);
	} else if (answer_result(answer) != RUMOR_OK) {
		standing->request = 0;
		take_refusal(rumor, answer);
	} else if (!watch_complete(&standing->watch)) {
		connection_close(rumor, ENOMEM);
	} else if (watch_needs_peer(&standing->watch)) {
		session_retry_later(rumor, &rumor->refusal_count);
	}
}

static struct standing *
find_ephemeral(const struct rumor *rumor, const json_t *key)
{
	struct standing *it = rumor->standing;

	while (it != NULL &&
		(it->is_ended || is_watch(it) ||
			!json_equal(json_object_get(it->params, "key"), key)))
		it = it->next;
	return it;
}

bool
standing_take_news(struct rumor *rumor, const char *method, json_t *params)
{
	struct standing *standing;

	if (strcmp(method, "kv.lost") == 0) {
		const json_t *key = json_object_get(params, "key");

		standing = find_ephemeral(rumor, key);
		if (standing != NULL)
			standing->is_lost = true;
		return leases_take_loss(rumor, key) || standing != NULL;
	}

	json_int_t id = json_integer_value(json_object_get(params, "id"));

	standing = find_request(rumor, id);
	if (standing == NULL || !is_watch(standing))
		return is_superseded(rumor, id);
	if (standing->is_ended)
		return true;
	/* The next connection begins with what is different from what was told. */
	if (!watch_take(&standing->watch, params))
		connection_close(rumor, ENOMEM);
	else if (standing->watch.tells_at_once)
		watch_tell(rumor, standing);
	return true;
}

/* --- telling --- */

/* Returns whether an ephemeral key is no longer held. */
static bool
is_lost(const struct rumor *rumor, const struct standing *standing)
{
	return standing->is_lost ||
	       (standing->has_condition && standing->request < rumor->first_id);
}

bool
standing_has_news(const struct rumor *rumor)
{
	for (const struct standing *it = rumor->standing; it != NULL; it = it->next)
		if (!it->is_ended && (is_lost(rumor, it) || watch_has_news(&it->watch)))
			return true;
	return false;
}

void
standing_tell(struct rumor *rumor)
{
	for (struct standing *it = rumor->standing; it != NULL; it = it->next) {
		if (it->is_ended)
			continue;
		if (is_watch(it)) {
			watch_tell(rumor, it);
		} else if (is_lost(rumor, it)) {
			it->is_ended = true;
			/* The params of the write have the key, too. */
			if (rumor->handler != NULL)
				rumor->handler(
					rumor->handler_context, "kv.lost", it->params);
		}
	}
}

/* --- ephemeral keys --- */

bool
ephemeral_is_held(const struct rumor *rumor, const json_t *key)
{
	return find_ephemeral(rumor, key) != NULL;
}

enum rumor_result
ephemeral_begin(struct rumor *rumor, const char *method, json_t *params,
	struct standing **ret_key)
{
	if (strcmp(method, "kv.set") != 0 ||
		!json_is_true(json_object_get(params, "ephemeral")))
		return RUMOR_OK;

	json_auto_t *copy = json_copy(params);
	struct standing *key =
		copy != NULL ? standing_add(rumor, "kv.set", copy) : NULL;

	if (key == NULL)
		return fail_memory(rumor);
	key->request = rumor->id + 1;
	key->has_condition = json_object_get(params, "if_version") != NULL ||
			     json_object_get(params, "if_absent") != NULL;
	*ret_key = key;
	return RUMOR_OK;
}

void
ephemeral_end(struct rumor *rumor, const char *method, const json_t *params,
	struct standing *key, const json_t *written)
{
	const json_t *name = json_object_get(params, "key");

	if (key != NULL && written != NULL)
		note_version(key, written);
	else if (key != NULL)
		key->is_ended = true;
	if (written == NULL ||
		(strcmp(method, "kv.set") != 0 && strcmp(method, "kv.delete") != 0))
		return;
	for (struct standing *it = rumor->standing; it != NULL; it = it->next)
		if (it != key && !is_watch(it) &&
			json_equal(json_object_get(it->params, "key"), name))
			it->is_ended = true;
}

/* SPDX-License-Identifier: MIT */
#include "client/lease.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/now.h"
#include "client/call.h"
#include "client/connection.h"
#include "client/session.h"
#include "format/lease_terms.h"
#include "os/clock.h"

/* The daemon's interval between renewals. */
#define RENEWAL_MS 1000

/* The pause before a request or a connection attempt is repeated. It is also the time
 * that a renewal is given to complete before it is polled for. */
#define RETRY_MS 50

/* What was learned longer ago shows that the program has not called the library in
 * time. The daemon then gets PATIENCE_MS to respond. */
#define STALE_MS 1500
#define PATIENCE_MS 1000

/* A resume delays the calls behind it, which by default wait 5 s. */
#define RESUME_MS_MIN 1000
#define RESUME_MS_MAX 4000

/* --- the list --- */

struct lease *
lease_add(struct rumor *rumor, json_t *params)
{
	json_int_t grace_ms = json_integer_value(json_object_get(params, "grace_ms"));
	json_int_t length_ms = json_integer_value(json_object_get(params, "lease_ms"));
	struct lease *lease = malloc(sizeof(*lease));
	json_t *copy = json_deep_copy(params);

	if (lease == NULL || copy == NULL) {
		free(lease);
		json_decref(copy);
		return NULL;
	}
	*lease = (struct lease){
		.next = rumor->leases,
		.params = copy,
		.length_ms = length_ms > 0 ? (unsigned)length_ms : LOCK_LIFE_MS,
		.request_id = rumor->id + 1,
		.request = LEASE_ACQUIRE,
		.sent_ms = clock_boot_ms(),
	};
	lease->grace_ms = grace_ms > 0
				  ? (unsigned)grace_ms
				  : (unsigned)lease_default_grace_ms(lease->length_ms);
	rumor->leases = lease;
	return lease;
}

void
leases_sweep(struct rumor *rumor)
{
	struct lease **at = &rumor->leases;

	while (*at != NULL) {
		struct lease *lease = *at;
		bool is_done = lease->state == LEASE_ENDED && lease->is_silent &&
			       lease->id == 0 && !lease->is_bound &&
			       lease->request_id == 0;

		if (!is_done && !rumor->is_closed) {
			at = &lease->next;
			continue;
		}
		*at = lease->next;
		json_decref(lease->params);
		json_decref(lease->grant);
		free(lease);
	}
}

json_t *
lease_key(const struct lease *lease)
{
	return json_object_get(lease->params, "key");
}

struct lease *
lease_find(const struct rumor *rumor, unsigned id)
{
	struct lease *it = rumor->leases;

	while (it != NULL && it->id != id)
		it = it->next;
	return id != 0 ? it : NULL;
}

struct lease *
lease_find_held(const struct rumor *rumor, const json_t *key)
{
	struct lease *it = rumor->leases;

	while (it != NULL &&
		(it->state != LEASE_HELD || !json_equal(lease_key(it), key)))
		it = it->next;
	return it;
}

/* --- ending --- */

uint64_t
lease_loss_ms(const struct lease *lease)
{
	return lease->deadline_ms > lease->grace_ms
		       ? lease->deadline_ms - lease->grace_ms
		       : 1;
}

/* The program may use its grace period, so a release has to wait for the deadline. */
static void
lose(struct lease *lease)
{
	if (lease->state != LEASE_HELD)
		return;
	lease->state = LEASE_ENDED;
	lease->due_ms = lease->deadline_ms;
}

static void
take_revocation(struct lease *lease)
{
	uint64_t latest_ms = clock_boot_ms() + lease->grace_ms;

	if (lease->deadline_ms > latest_ms)
		lease->deadline_ms = latest_ms;
	lease->is_bound = false;
	lease->is_revoked = true;
	lose(lease);
}

void
lease_abandon(struct lease *lease)
{
	lease->state = LEASE_ENDED;
	lease->is_silent = true;
	lease->deadline_ms = lease->due_ms = 0;
}

void
lease_forget(struct lease *lease)
{
	lease_abandon(lease);
	lease->is_bound = false;
}

/* --- requests --- */

/* Takes over `params`, which are NULL if memory was short. */
static enum rumor_result
queue(struct rumor *rumor, const char *method, json_t *params)
{
	enum rumor_result result =
		params != NULL ? call_queue(rumor, method, params) : fail_memory(rumor);

	json_decref(params);
	return result;
}

enum rumor_result
lease_queue_release(struct rumor *rumor, const struct lease *lease, unsigned timeout_ms)
{
	return queue(rumor, "lock.release",
		json_pack("{sO sI}", "key", lease_key(lease), "timeout_ms",
			(json_int_t)timeout_ms));
}

static enum rumor_result
queue_check(struct rumor *rumor, const struct lease *lease)
{
	return queue(rumor, "lock.check", json_pack("{sO}", "key", lease_key(lease)));
}

static enum rumor_result
queue_resume(struct rumor *rumor, const struct lease *lease, uint64_t now_ms)
{
	const json_t *first = lease->params;
	uint64_t loss_ms = lease_loss_ms(lease);
	uint64_t timeout_ms =
		loss_ms > now_ms + RESUME_MS_MIN ? loss_ms - now_ms : RESUME_MS_MIN;
	char token[24];

	if (timeout_ms > RESUME_MS_MAX)
		timeout_ms = RESUME_MS_MAX;
	snprintf(token, sizeof(token), "%" PRIu64, lease->token);
	return queue(rumor, "lock.acquire",
		json_pack("{sO sO* sO* ss sO* sO* ss sI ss sI}", "key",
			lease_key(lease), "value", json_object_get(first, "value"),
			"value_b64", json_object_get(first, "value_b64"), "wait",
			string_or(first, "wait", "majority"), "durable",
			json_object_get(first, "durable"), "lease_ms",
			json_object_get(first, "lease_ms"), "if_version",
			lease->version, "timeout_ms", (json_int_t)timeout_ms, "token",
			token, "grace_ms", (json_int_t)lease->grace_ms));
}

static bool
wants_to_send(const struct lease *lease)
{
	return lease->request_id == 0 &&
	       (lease->state == LEASE_HELD || lease->is_bound);
}

static void
send_next(struct rumor *rumor, struct lease *lease, uint64_t now_ms)
{
	if (lease->is_confirmed && now_ms - lease->sent_ms > STALE_MS)
		lease->patience_ms = now_ms + PATIENCE_MS;
	lease->is_confirmed = false;
	lease->due_ms = now_ms + RETRY_MS;
	if (!lease->is_bound && now_ms >= lease->deadline_ms) {
		lose(lease);
	} else if (lease->state == LEASE_ENDED) {
		/* The daemon finishes it in the background. */
		lease->is_bound = lease_queue_release(rumor, lease, 1) != RUMOR_OK;
	} else if (rumor->fd >= 0 &&
		   (lease->is_bound ? queue_check(rumor, lease)
				    : queue_resume(rumor, lease, now_ms)) == RUMOR_OK) {
		lease->request_id = rumor->id;
		lease->request = lease->is_bound ? LEASE_CHECK : LEASE_RESUME;
		lease->sent_ms = now_ms;
	}
}

void
leases_send(struct rumor *rumor)
{
	for (struct lease *it = rumor->leases; it != NULL; it = it->next) {
		uint64_t now_ms = clock_boot_ms();

		if (wants_to_send(it) && now_ms >= it->due_ms)
			send_next(rumor, it, now_ms);
	}
}

/* --- responses --- */

/* Returns when to poll: just after the next renewal, or soon if that is overdue. */
static uint64_t
next_check_ms(const struct lease *lease)
{
	uint64_t soonest_ms = lease->sent_ms + RETRY_MS;

	if (lease->deadline_ms + RENEWAL_MS + RETRY_MS < soonest_ms + lease->length_ms)
		return soonest_ms;
	return lease->deadline_ms + RENEWAL_MS + RETRY_MS - lease->length_ms;
}

static void
extend(struct lease *lease, const json_t *result)
{
	json_int_t lease_ms = json_integer_value(json_object_get(result, "lease_ms"));

	if (lease_ms > 0 && lease->sent_ms + (uint64_t)lease_ms > lease->deadline_ms)
		lease->deadline_ms = lease->sent_ms + (uint64_t)lease_ms;
	lease->is_confirmed = true;
	lease->due_ms = next_check_ms(lease);
	if (lease->request == LEASE_CHECK && lease_ms <= (json_int_t)lease->grace_ms)
		lose(lease);
}

static void
take_grant(struct rumor *rumor, struct lease *lease, json_t *result)
{
	/* A connection holds a key once. */
	for (struct lease *it = rumor->leases; it != NULL; it = it->next)
		if (it != lease && it->is_bound &&
			json_equal(lease_key(it), lease_key(lease)))
			lease_forget(it);
	lease->is_bound = true;
	snprintf(lease->version, sizeof(lease->version), "%s",
		string_or(result, "version", ""));
	if (lease->state == LEASE_PENDING) {
		lease->state = LEASE_HELD;
		lease->token = strtoull(string_or(result, "token", ""), NULL, 10);
		lease->grant = json_incref(result);
	} else if (clock_boot_ms() >= lease->deadline_ms) {
		/* Another holder may have come and gone, with a higher token. */
		lose(lease);
	}
	if (lease->state == LEASE_HELD)
		extend(lease, result);
}

static void
take_error(struct lease *lease, enum rumor_result result)
{
	if (result == RUMOR_NEGATIVE || result == RUMOR_CONFLICT)
		take_revocation(lease);
	lease->due_ms = lease->state == LEASE_ENDED ? lease->deadline_ms
						    : clock_boot_ms() + RETRY_MS;
}

bool
leases_take_answer(struct rumor *rumor, json_int_t id, const json_t *answer)
{
	json_t *result = json_object_get(answer, "result");
	struct lease *lease = rumor->leases;

	while (lease != NULL && lease->request_id != id)
		lease = lease->next;
	if (lease == NULL)
		return false;
	lease->request_id = 0;
	if (result == NULL)
		take_error(lease, answer_result(answer));
	else if (lease->request != LEASE_CHECK)
		take_grant(rumor, lease, result);
	else if (lease->state == LEASE_HELD)
		extend(lease, result);
	return true;
}

bool
leases_take_loss(struct rumor *rumor, const json_t *key)
{
	bool is_known = false;

	for (struct lease *it = rumor->leases; it != NULL; it = it->next) {
		if (it->is_bound && json_equal(lease_key(it), key)) {
			take_revocation(it);
			is_known = true;
		}
	}
	return is_known;
}

/* --- the connection --- */

void
leases_connect(struct rumor *rumor)
{
	for (struct lease *it = rumor->leases; it != NULL; it = it->next)
		it->due_ms = 0;
	leases_send(rumor);
}

void
leases_disconnect(struct rumor *rumor, bool is_by_client)
{
	for (struct lease *it = rumor->leases; it != NULL; it = it->next) {
		if (is_by_client && (it->is_bound || it->request_id != 0)) {
			it->deadline_ms = 0;
			lose(it);
		}
		if (it->is_bound)
			it->due_ms = 0;
		it->is_bound = false;
		it->request_id = 0;
	}
}

/* --- time --- */

/* Returns when the lease ends for lack of a response; 0 if it is not waiting for one.
 */
static uint64_t
give_up_ms(const struct lease *lease)
{
	uint64_t loss_ms = lease_loss_ms(lease);

	if (lease->state != LEASE_HELD || lease->is_confirmed)
		return 0;
	return loss_ms > lease->patience_ms ? loss_ms : lease->patience_ms;
}

static bool
wants_to_connect(const struct rumor *rumor)
{
	for (const struct lease *it = rumor->leases; it != NULL; it = it->next)
		if (it->state == LEASE_HELD && clock_boot_ms() >= it->due_ms)
			return true;
	return false;
}

void
leases_advance(struct rumor *rumor)
{
	/* After a failure, leases_send() schedules the next attempt. */
	if (rumor->fd < 0 && !rumor->is_closed && wants_to_connect(rumor))
		(void)session_connect(rumor, 0);
	leases_send(rumor);
	/* The response may be among what has not been read yet. */
	if (rumor->has_more)
		return;
	for (struct lease *it = rumor->leases; it != NULL; it = it->next)
		if (give_up_ms(it) != 0 && clock_boot_ms() >= give_up_ms(it))
			lose(it);
}

uint64_t
leases_wake_ms(const struct rumor *rumor, uint64_t time_ms)
{
	for (const struct lease *it = rumor->leases; it != NULL; it = it->next) {
		time_ms = earlier_ms(time_ms, give_up_ms(it));
		if (wants_to_send(it))
			time_ms = earlier_ms(
				time_ms, it->due_ms != 0 ? it->due_ms : WAKE_AT_ONCE);
	}
	return time_ms;
}

uint64_t
leases_end_ms(const struct rumor *rumor)
{
	uint64_t end_ms = 0;

	for (const struct lease *it = rumor->leases; it != nullptr; it = it->next) {
		if (it->state == LEASE_HELD)
			return UINT64_MAX;
		if (it->deadline_ms > end_ms)
			end_ms = it->deadline_ms;
	}
	return end_ms;
}

/* --- telling --- */

bool
leases_have_news(const struct rumor *rumor)
{
	for (const struct lease *it = rumor->leases; it != NULL; it = it->next)
		if (it->state == LEASE_ENDED && !it->is_silent)
			return true;
	return false;
}

void
leases_tell(struct rumor *rumor)
{
	for (struct lease *it = rumor->leases; it != NULL; it = it->next) {
		if (it->state != LEASE_ENDED || it->is_silent || rumor->is_closed)
			continue;
		it->is_silent = true;
		/* The params of the request have the key, too. */
		if (rumor->handler != NULL)
			rumor->handler(rumor->handler_context, "kv.lost", it->params);
	}
}

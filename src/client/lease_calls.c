/* SPDX-License-Identifier: MIT */
#include "client/lease_calls.h"

#include <string.h>

#include "client/call.h"
#include "client/connection.h"
#include "client/lease.h"
#include "client/session.h"
#include "os/clock.h"

static bool
asks_for_quorum(const json_t *params)
{
	return strcmp(string_or(params, "wait", "local"), "local") != 0;
}

static bool
is_acquisition(const char *method, const json_t *params)
{
	if (strcmp(method, "lock.acquire") == 0)
		return json_is_object(params);
	return strcmp(method, "kv.set") == 0 &&
	       json_is_true(json_object_get(params, "ephemeral")) &&
	       asks_for_quorum(params);
}

static enum rumor_result
update_version(struct rumor *rumor, const struct lease *lease, struct lease_call *call)
{
	const json_t *wanted = json_object_get(call->params, "if_version");
	uint64_t until_ms = clock_boot_ms() + rumor->timeout_ms;

	if (!json_equal(wanted, json_object_get(lease->grant, "version")))
		return RUMOR_OK;
	while (lease->state == LEASE_HELD && !lease->is_bound &&
		clock_boot_ms() < until_ms)
		session_step(rumor, until_ms);
	if (rumor->fd < 0)
		return connection_fail(rumor);

	json_t *copy = json_copy(call->params);

	json_decref(call->params);
	call->params = copy;
	return json_object_set_new(copy, "if_version", json_string(lease->version)) == 0
		       ? RUMOR_OK
		       : fail_memory(rumor);
}

enum rumor_result
lease_call_begin(struct rumor *rumor, const char *method, json_t *params,
	struct lease_call *call)
{
	bool acquires = is_acquisition(method, params);
	enum rumor_result result;

	*call = (struct lease_call){
		.params = json_incref(params),
		.is_release = strcmp(method, "kv.delete") == 0 ||
			      strcmp(method, "lock.release") == 0,
	};
	if (acquires || call->is_release || strcmp(method, "kv.set") == 0)
		call->replaced = lease_find_held(rumor, json_object_get(params, "key"));
	result = call_begin(rumor);
	if (result == RUMOR_OK && call->replaced != NULL)
		result = update_version(rumor, call->replaced, call);
	if (result != RUMOR_OK)
		return result;
	/* This keeps the deadlines current for a program that only makes calls. */
	leases_send(rumor);
	if (acquires && (call->acquired = lease_add(rumor, call->params)) == NULL)
		return fail_memory(rumor);
	return RUMOR_OK;
}

void
lease_call_end(struct rumor *rumor, struct lease_call *call, enum rumor_result result)
{
	/* After any other failure the program has meant to give the lock up, and a
	 * resume would keep it for ever. */
	bool is_rejected = result == RUMOR_CONFLICT || result == RUMOR_INVALID ||
			   result == RUMOR_DENIED;

	if (call->replaced != NULL && result == RUMOR_OK)
		lease_forget(call->replaced);
	else if (call->replaced != NULL && call->is_release && !is_rejected)
		lease_abandon(call->replaced);
	if (call->acquired != NULL && result != RUMOR_OK) {
		lease_abandon(call->acquired);
		if (call->acquired->request_id > rumor->id)
			call->acquired->request_id = 0; /* it was never queued */
	}
	json_decref(call->params);
}

static bool
is_immediate(const char *method, const json_t *params)
{
	return !asks_for_quorum(params) &&
	       (strcmp(method, "kv.get") == 0 || strcmp(method, "kv.list") == 0 ||
		       strcmp(method, "kv.set") == 0 ||
		       strcmp(method, "kv.delete") == 0);
}

unsigned
lease_call_timeout_ms(const struct rumor *rumor, const char *method,
	const json_t *params, unsigned timeout_ms)
{
	for (const struct lease *it = rumor->leases; it != NULL; it = it->next) {
		unsigned left_ms = (unsigned)poll_timeout_ms(lease_loss_ms(it));

		if (left_ms < RUMOR_TIMEOUT_MS)
			left_ms = RUMOR_TIMEOUT_MS;
		if (it->state == LEASE_HELD && left_ms < timeout_ms &&
			is_immediate(method, params))
			timeout_ms = left_ms;
	}
	return timeout_ms;
}

/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"
#include "client/watch.h"

/*
 * The requests that have to go on: watches and ephemeral keys. They are sent again on
 * each new connection.
 */

/* A request that is sent again on each new connection. */
struct standing {
	struct standing *next;
	const char *method; /* static */
	json_t *params;
	json_int_t request; /* its id; it was sent on this connection if that is at
			       least `first_id` */
	json_int_t former_request; /* that of a watch before it began again */
	bool is_ended;             /* will be removed when no handler is running, and */
	json_int_t end_id;         /* the request that ends it was answered */

	struct watch watch; /* has no handler if this is an ephemeral key */
	bool has_condition; /* so the key must not be written again */
	bool is_lost;       /* this has to be told */
};

/* Adds a request, which has not been sent. NULL if memory is short. */
struct standing *standing_add(struct rumor *rumor, const char *method, json_t *params);

/* Frees those that have ended. */
void standing_sweep(struct rumor *rumor);

/* Whether the request was sent on this connection. */
bool standing_is_sent(const struct rumor *rumor, const struct standing *standing);

/* Queues the requests that were not sent on this connection. Watches wait until the
 * daemon is synced, because until then it may lack keys, or have old values. Asks
 * for its status if a watch waits for that, or for a sync from a peer. */
void standing_send(struct rumor *rumor);

/* Handles the answer to a request that no call waits for. */
void standing_take_answer(struct rumor *rumor, json_int_t id, json_t *answer);

/* Handles a notification. Returns false if it does not belong to a standing request. */
bool standing_take_news(struct rumor *rumor, const char *method, json_t *params);

/* Returns whether there is something to tell, and tells it. */
bool standing_has_news(const struct rumor *rumor);
void standing_tell(struct rumor *rumor);

bool ephemeral_is_held(const struct rumor *rumor, const json_t *key);

/* For calls that may write a key. The first is called before the request is sent: if
 * that makes a key ephemeral it adds it as `*ret_key`. The second is called after the
 * answer, with this key or NULL, and with the result, or NULL after a failure. */
enum rumor_result ephemeral_begin(struct rumor *rumor, const char *method,
	json_t *params, struct standing **ret_key);
void ephemeral_end(struct rumor *rumor, const char *method, const json_t *params,
	struct standing *key, const json_t *written);

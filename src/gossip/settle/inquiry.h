/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "gossip/settle/host.h"
#include "gossip/settle/promises.h"
#include "gossip/types.h"
#include "wire/message.h"

struct member;

/* A VOTE or a PROMISE. */
struct response {
	struct message message;
	uint64_t change; /* it may be sent when this one is flushed */
};

/*
 * A request of a proposer, with what this node has under its key. These are the rules
 * for reservations and leases that acceptor.h and compat_acceptor.h share.
 */
struct inquiry {
	struct promises *promises;
	const struct quorum_host *host;
	const struct settle_request *request;
	struct member *asker;
	struct attempt attempt;
	uint64_t key; /* from lease_key_of() */
	struct version here;
	struct version named;
	uint64_t lease_ms;        /* the length that the request states, or 0 */
	struct promise *promise;  /* NULL when there is none */
	struct response response; /* without its type and its answer at first */
};

/* Also ends the reservation and the leases that a write has superseded. `attempt` is
 * the name that all requests of one attempt have. The request is borrowed. */
void inquiry_init(struct inquiry *inquiry, struct promises *promises,
	const struct settle_request *request, struct member *asker, uint64_t attempt);

/* Whether the request names a lease of the key. Its sender is the holder then, or takes
 * the lock over on purpose. */
bool inquiry_names_lease(const struct inquiry *inquiry);

/* Whether the key is reserved for this attempt, and for this very request. */
bool inquiry_has_reservation(const struct inquiry *inquiry);
bool inquiry_is_repeated(const struct inquiry *inquiry);

/* Each of these returns PROMISE_GIVEN, or the objection. */

/* Checks that this node has exactly the named version. */
enum promise_answer inquiry_compare(const struct inquiry *inquiry);

/* Checks that the named version may be replaced. Unless `is_exact`, it may also be
 * newer than that of this node. */
enum promise_answer inquiry_check_base(const struct inquiry *inquiry, bool is_exact);

/* Checks that nobody else has reserved or locked the key. */
enum promise_answer inquiry_check_free(struct inquiry *inquiry);

/* Reserves a key that is free, for as long as the request says. */
enum promise_answer inquiry_reserve(struct inquiry *inquiry);

/* Grants or extends the lease with that timestamp. The response waits for its row. */
enum promise_answer inquiry_grant(struct inquiry *inquiry, uint64_t stamp);

/* Handles SETTLE_HOLD. */
enum promise_answer inquiry_renew(struct inquiry *inquiry);

/* For a write that this node confirms: the response waits for the disk, and the
 * reservation is extended. */
void inquiry_note_written(struct inquiry *inquiry);

/* Handles SETTLE_RELEASE. */
void inquiry_release(struct inquiry *inquiry);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"

/*
 * The locks of a connection. Each has one deadline: the earliest time at which another
 * client can get it. It only advances by what the daemon reports, counted from when the
 * request was sent, so it is right even if the daemon hangs. The lock is lost when no
 * more than its grace period is left.
 *
 * The daemon renews the lease. This module polls for the deadline, resumes the lock on
 * a new connection, and releases a lock that the daemon still holds after the program
 * has given it up. Nothing here blocks.
 */

#define LEASE_VERSION_SIZE 64

enum lease_state {
	LEASE_PENDING, /* the first request has no response yet */
	LEASE_HELD,
	LEASE_ENDED, /* lost, released or never granted */
};

enum lease_request {
	LEASE_ACQUIRE,
	LEASE_RESUME,
	LEASE_CHECK,
};

struct lease {
	struct lease *next;
	unsigned id;    /* from rumor_lock() until rumor_unlock(), otherwise 0 */
	unsigned slot;  /* from 1 */
	json_t *params; /* of the first request */
	json_t *grant;  /* its result */
	char version[LEASE_VERSION_SIZE]; /* of the key; a resume changes it */
	uint64_t token;
	unsigned length_ms; /* of each renewal */
	unsigned grace_ms;

	enum lease_state state;
	uint64_t deadline_ms;
	bool is_bound;   /* the daemon holds the lock for this connection */
	bool is_revoked; /* the daemon has said that the lock is lost */
	bool is_silent;  /* no "kv.lost" is to be delivered, or it has been */

	json_int_t request_id; /* of the outstanding request; 0 if there is none */
	enum lease_request request;
	uint64_t sent_ms;     /* when the last request was sent */
	uint64_t due_ms;      /* when the next one is */
	bool is_confirmed;    /* nothing was tried since the daemon last confirmed it */
	uint64_t patience_ms; /* the daemon has at least until then to respond */
};

/* --- one lease --- */

/* Adds a lease for the request that is queued next, which has these params. NULL if
 * memory is short. It is valid until the outermost call leaves, or while it has an id.
 */
struct lease *lease_add(struct rumor *rumor, json_t *params);

/* Return the lease that has this id, and the one that is held for this key, or NULL. */
struct lease *lease_find(const struct rumor *rumor, unsigned id);
struct lease *lease_find_held(const struct rumor *rumor, const json_t *key);

json_t *lease_key(const struct lease *lease);

/* Returns when the lock is lost unless the deadline advances. */
uint64_t lease_loss_ms(const struct lease *lease);

/* Ends a lease without "kv.lost". If the daemon holds the lock, or grants it later, it
 * is released in the background. */
void lease_abandon(struct lease *lease);

/* The same for a lock that the daemon is known not to hold. */
void lease_forget(struct lease *lease);

/* Queues the request that releases a bound lease. */
enum rumor_result lease_queue_release(
	struct rumor *rumor, const struct lease *lease, unsigned timeout_ms);

/* --- all leases of a connection --- */

/* Queues the requests that are due. */
void leases_send(struct rumor *rumor);

/* Called after connecting, and when the socket is closed. The daemon releases the locks
 * of a connection that the client has closed, so these are lost at once. */
void leases_connect(struct rumor *rumor);
void leases_disconnect(struct rumor *rumor, bool is_by_client);

/* Handle a response, and the notification "kv.lost". They return false if no lease is
 * concerned. */
bool leases_take_answer(struct rumor *rumor, json_int_t id, const json_t *answer);
bool leases_take_loss(struct rumor *rumor, const json_t *key);

/* Reconnects and sends what is due, and ends the leases that have run out. Call it
 * after reading from the socket. */
void leases_advance(struct rumor *rumor);

/* Returns when leases_advance() is due, or `time_ms` if that is earlier. 0 is never. */
uint64_t leases_wake_ms(const struct rumor *rumor, uint64_t time_ms);

/* Returns until when the program may work under any of its locks: UINT64_MAX while one
 * is held, and otherwise the end of the last grace period, or 0. */
uint64_t leases_end_ms(const struct rumor *rumor);

/* Returns whether there is a "kv.lost" to deliver, and delivers it. */
bool leases_have_news(const struct rumor *rumor);
void leases_tell(struct rumor *rumor);

/* Frees the leases that need nothing more, or all once the session is closed. */
void leases_sweep(struct rumor *rumor);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"
#include "consul/feed.h"

struct event_base;
struct requester;

/*
 * Runs quorum reads and writes of single keys on the daemon, several at a time. An
 * operation ends only when the mirror reflects it, so that a client reads its own
 * writes. Operations wait while the mirror is not current: a daemon that has lost its
 * state may take itself for a cluster of one, and so for a quorum.
 *
 * An operation whose client has gone is withdrawn, and fails: it could replace a later
 * write.
 */
struct operations;

#define OPERATIONS_RUNNING_MAX 16

/* Reading it only shows that a quorum responds. */
#define OPERATION_PROBE_KEY "rumor-consul-probe"

enum operation_kind {
	OPERATION_GET,
	OPERATION_SET,
	OPERATION_DELETE,
	OPERATION_FLUSH, /* ignores its key */
};

struct operation_result {
	int status;        /* of HTTP; 200 unless there is an error */
	const char *error; /* valid until the handler returns; or NULL */
	bool is_conflict;  /* the condition did not hold, and nothing was written */
};

/* Called once, from the event loop. It may start operations. */
typedef void (*operation_handler)(void *context, const struct operation_result *result);

struct operation_request {
	enum operation_kind kind;
	const char *key; /* without the root */
	struct bytes value;
	const char *if_version; /* or NULL */
	bool if_absent;
	bool is_plain;            /* without a quorum */
	struct requester *client; /* or NULL; must last until the handler is called */
	operation_handler handler;
	void *context;
};

/* The feed must outlive the result. */
struct operations *operations_new(struct event_base *base,
	const struct consul_settings *settings, struct feed *feed);

/* Drops all operations without calling their handlers. */
void operations_free(struct operations *operations);

/* Copies the request. Reading or deleting an absent key is no error. */
void operations_start(
	struct operations *operations, const struct operation_request *request);

/* To be called when the mirror has changed. */
void operations_note_change(struct operations *operations);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "control/api/settings.h"
#include "control/clients/server.h"
#include "control/clients/topics.h"
#include "control/rpc/failure.h"
#include "control/rpc/params.h"
#include "gossip/types.h"

struct arena;
struct call;
struct caller;
struct ephemeral_keys;
struct holds;
struct watches;
struct seat;

/*
 * A method, or one step of it. It writes the result between call_begin() and
 * call_end(), or returns an error, for which failure_set() gives the text.
 *
 * When the answer cannot be completed at once, the step sets `next` or calls
 * call_wait() to say which function goes on, and returns ERR_OK. Until the answer is
 * complete its connection answers nothing else, so that answers stay in the order of
 * the requests.
 */
typedef enum err (*call_step)(struct call *call);

struct method {
	const char *name;
	enum access access; /* what the caller needs, see control/call/access.h */
	call_step handler;
	const struct param *params;
	const char *summary;
};

/* One request, from its line to the end of its answer. */
struct call {
	/* Of the connection. */
	struct control *control;
	int fd;
	struct ephemeral_keys *ephemeral;
	struct watches *watches;
	struct holds *holds;
	struct subscriber *subscriber; /* wakes the request that waits */
	struct seat *seat;
	const struct caller *caller;
	bool read_only;    /* methods that change anything are refused */
	bool must_hang_up; /* an error could not carry the ID that the client awaits */
	bool is_unheard;   /* the client has gone: further requests are notifications */

	/* Of the line. */
	size_t size;         /* in bytes; 0 once it is answered */
	struct arena *arena; /* owns the parsed line */
	json_t *batch;       /* the requests when it has an array of them, else NULL */
	size_t batch_pos;    /* which of them follows */
	bool batch_has_answer;
	uint64_t received_us; /* monotonic */

	const struct method *method;
	json_t *request;  /* `id` and the texts in `args` are parts of it */
	const json_t *id; /* NULL for a notification */
	struct args args;
	uint64_t began_us; /* monotonic */

	/* For the step that runs now. */
	struct now now;
	struct reply *reply;
	struct failure failure;
	bool is_held; /* see call_hold() */
	struct version written;

	bool is_dropped; /* the client has gone before the answer was complete */

	/* For the step that follows. */
	call_step next; /* NULL: the answer to this request is complete */
	/* Unless it is NULL, a change wakes the request only if this returns true. */
	bool (*is_ready)(const struct call *call);
	bool follows_node; /* it is counted in `control->wait_count` */
	bool has_topics;   /* see call_subscribe() */
	bool waits; /* for control_wake(), control_node_turned(), or this time: */
	uint64_t until_us; /* monotonic; DEADLINE_NONE = no time is set */
	void *work;        /* what the steps have to remember; freed at the end */
	void (*end)(struct call *call); /* called before that, also when the client has
					   gone; or NULL */
};

/* --- for methods --- */

/* What is written between these two is the result, an object. */
struct reply *call_begin(struct call *call);
void call_end(struct call *call);

/* Begins a notification that belongs to the answer, with the id of the request;
 * call_end() ends it. A method that does so asks call_allow_notifications() first: in a
 * batch, whose answers are one line, that is an error. */
struct reply *call_notify(struct call *call, const char *method);
enum err call_allow_notifications(struct call *call);

struct node *call_node(const struct call *call);

/* Whether enough output waits for the client. The step then sets `next` and returns;
 * that one runs when the client has read some. */
bool call_is_full(const struct call *call);

/* Has `next` run when the node or the disk has changed, or at `until_us` on the
 * monotonic clock. Changes of the node wake it only after call_follow_node(). */
void call_wait(struct call *call, call_step next, uint64_t until_us);
void call_follow_node(struct call *call);

/* Narrows this step's call_wait(), which must follow: only its time and the subscribed
 * topics wake the request. */
void call_subscribe(struct call *call, enum topic_kind kind, struct bytes text);

/* Returns the timeout of the request: its param, else the one beside its ID, which a
 * client library can send to any daemon, else `default_ms`. */
uint64_t call_timeout_ms(const struct call *call, uint64_t default_ms);

/* The limit of those that wait for a sync, a quorum or the disk. */
#define CALL_TIMEOUT_MS_MAX 60000

/* Runs the first real step of a request that had to wait, unless its client has given
 * it up meanwhile. */
enum err call_resume(struct call *call, call_step step);

/* If the request is durable, holds this step's response, also an error, until all
 * changes so far are on disk. `written` is zero if the request has made none of them.
 */
void call_hold(struct call *call, struct version written);

/* How long that may take by default. It has to be less than the 5 s that clients wait.
 */
#define DURABLE_TIMEOUT_MS 4000

/* Returns how an error says that the request has had no effect. */
const char *call_no_effect_text(const struct call *call);

/* To be called before the connection gets a watch, or its first ephemeral key.
 * ERR_QUOTA when its user has too many, see control/clients/seats.h. */
enum err call_bind(struct call *call);

/* --- for the connection --- */

/* With more output than this no further request of the connection is answered. */
#define CALL_OUTPUT_SIZE_MAX ((size_t)(32 * 1024))

/* Reads a request, or an array of them, from a line, and runs the first step of its
 * method. Whatever is wrong is answered with an error. */
void call_start(struct call *call, struct bytes line, uint64_t received_us,
	struct reply *reply);

/* Whether more has to be written before something else can be. */
bool call_is_open(const struct call *call);

/* Runs the next step of an answer that is not complete. */
void call_continue(struct call *call, struct reply *reply);

/* Whether the client has closed its socket. A client that has only ended its side still
 * wants its answers. */
bool call_has_lost_client(const struct call *call);

/* Gives up an answer that is not complete: the client has gone. The rest of a batch
 * stays open. */
void call_cancel(struct call *call);

/* Gives up the rest of a batch too. */
void call_drop(struct call *call);

/* Answers a line that exceeds `line_size_max`, and may be incomplete. */
void call_refuse_long(struct call *call, struct bytes line, struct reply *reply);

/* Answers an unread request whose connection is about to be closed to free memory. */
void call_refuse_displaced(struct call *call, struct reply *reply);

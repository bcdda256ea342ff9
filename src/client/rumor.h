/* SPDX-License-Identifier: MIT */
#ifndef RUMOR_H
#define RUMOR_H

/*
 * librumor: talk to the rumord on this host.
 *
 * A `struct rumor` is a connection to the daemon. It outlives restarts of the daemon:
 * it connects again by itself, and then watches and ephemeral keys are as before. Calls
 * block until the answer arrives or the timeout expires, except for rumor_process()
 * and those named *_async. Threads can use separate connections at the same time, but
 * only one thread at a time may use a connection. No call prints anything, exits, or
 * changes how signals are handled.
 *
 * If a blocking write gets no answer in time, the library hangs up, so that the daemon
 * skips the write unless it has begun. While the connection has locks, ephemeral keys
 * or asynchronous calls, writes of other keys use a second one for that.
 *
 * After fork(2), a connection belongs to the first process that uses it. Calls in the
 * others return RUMOR_INVALID with the reason "forked". A child that does not use it
 * should call rumor_close(), which then frees only its own copy.
 *
 * Handlers may call any function for their connection, also rumor_unwatch() and
 * rumor_close(). What they get is only valid until they return. Only a
 * rumor_notification_handler may not always do so.
 *
 * Structs that the caller fills have to be zero except for what is set, as with
 * designated initializers; later versions can then add members to them.
 *
 * Link with `pkg-config --cflags --libs rumor`. Full description: librumor(3).
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <jansson.h>

#ifdef __cplusplus
extern "C" {
#endif

#if (defined(__STDC_VERSION__) && __STDC_VERSION__ >= 202311L) || \
	(defined(__cplusplus) && __cplusplus >= 201703L)
#define RUMOR_NODISCARD [[nodiscard]]
#else
#define RUMOR_NODISCARD
#endif

/* The values are the same as the error codes of the control protocol and the exit
 * statuses of rumor(1). */
enum RUMOR_NODISCARD rumor_result {
	RUMOR_OK = 0,
	RUMOR_NEGATIVE = 1,    /* the key does not exist, or nothing matches */
	RUMOR_INVALID = 2,     /* the request is not valid */
	RUMOR_UNREACHABLE = 3, /* no daemon listens there, or it hung up */
	RUMOR_TIMEOUT = 4,
	RUMOR_CONFLICT = 5, /* the key does not have the wanted version */
	RUMOR_DENIED = 6,   /* by the file mode or by the daemon */
	RUMOR_REFUSED = 7,  /* too large, too many and the like */
};

/* The timeout that 0 stands for. */
#define RUMOR_TIMEOUT_MS 5000

/* Reads and writes of keys wait until the node has synced; otherwise they return
 * RUMOR_TIMEOUT with the reason "not_ready". With a timeout of 0 they wait up to this
 * long, and another second for the response. */
#define RUMOR_SYNC_TIMEOUT_MS 10000

struct rumor;

/* --- the connection --- */

/* Returns `path`, or if that is NULL or empty $RUMOR_SOCKET, or if that is not set or
 * empty the default path. */
const char *rumor_socket_path(const char *path);

/* Connects to rumor_socket_path(path), or if this is denied, to the read-only socket
 * `ro.sock` in the same directory. The timeout applies to connecting and to each later
 * call. Returns RUMOR_UNREACHABLE, RUMOR_DENIED or RUMOR_TIMEOUT with errno set if it
 * fails. Free the connection with rumor_close(). */
enum rumor_result rumor_open(
	const char *path, unsigned timeout_ms, struct rumor **ret_rumor);

/* Ends the connection, with its watches and ephemeral keys. Does nothing for NULL. */
void rumor_close(struct rumor *rumor);

/* Drops the connection, so that the daemon deletes its ephemeral keys and releases its
 * locks, even at the write rate limit. The rest is as after a restart of the daemon. */
void rumor_reconnect(struct rumor *rumor);

/* Returns whether this is a connection to the read-only socket. The daemon then refuses
 * all that would change anything. */
bool rumor_is_read_only(const struct rumor *rumor);

/* Changes how long each call may take. For a call that reads pages it applies to each
 * page. */
void rumor_set_timeout(struct rumor *rumor, unsigned timeout_ms);

/* Returns a descriptor for poll(2) and event loops, which remains the same until
 * rumor_close(). Call rumor_process() when it is readable. Do not read from it. */
int rumor_fd(const struct rumor *rumor);

/* Handles what the daemon has sent, and calls the handlers of watches. Never blocks.
 * Returns RUMOR_UNREACHABLE while no daemon runs, and another error if the daemon
 * refuses a watch or an ephemeral key after a restart. That is no reason to stop: the
 * descriptor becomes readable when it is time to try again. Does nothing when it is
 * called by a handler. */
enum rumor_result rumor_process(struct rumor *rumor);

/* Return why the last call on this connection failed: a sentence without a full stop,
 * and the word in `data.reason` of the protocol, for programs to compare. Both are ""
 * after RUMOR_OK, and valid until the next call. */
const char *rumor_error_text(const struct rumor *rumor);
const char *rumor_error_reason(const struct rumor *rumor);

/* Always false, since no call is answered from an incomplete state unless it asks for
 * that with RUMOR_LOCAL. */
bool rumor_is_incomplete(const struct rumor *rumor);
bool rumor_was_incomplete(const struct rumor *rumor);

/* --- keys --- */

/* Reads the value of a key; free() it. It is followed by a NUL that is not counted.
 * `ret_version` may be NULL; otherwise free() the version, too. Returns RUMOR_NEGATIVE
 * if the key does not exist. */
enum rumor_result rumor_get(struct rumor *rumor, const char *key, void **ret_value,
	size_t *ret_value_len, char **ret_version);

/* Which members have to agree to a write before it is made. */
enum rumor_settle {
	RUMOR_AT_ONCE = 0, /* none, but a majority for a condition on a shared key */
	RUMOR_MAJORITY,
	RUMOR_ALL,
	RUMOR_LOCAL, /* none, even for a condition; nor does it wait for a sync */
};

/* What to write. Optional members are left zero. */
struct rumor_write {
	const char *key;
	const void *value;
	size_t value_len;
	uint64_t ttl_ms;        /* the key expires after it; 0 = never */
	const char *if_version; /* only if the key has this version */
	bool if_absent;         /* only if the key does not exist */
	bool ephemeral;         /* the key is deleted when this connection ends */
	enum rumor_settle wait; /* ask these members first */
	size_t members;         /* must be 0 */
	void *reserved[4];
};

/* Sets a key. Returns RUMOR_CONFLICT if the key is not as `if_version` or `if_absent`
 * requires. `ret_version` may be NULL; otherwise free() the new version.
 *
 * With a quorum, RUMOR_CONFLICT means that nothing was written anywhere, and so does
 * RUMOR_TIMEOUT if rumor_error_reason() is "unsettled"; if it is "unknown" the key was
 * written, but too few members have confirmed it.
 *
 * An ephemeral key is written again after a restart of the daemon, unless the write had
 * a condition or the key was written meanwhile. With a quorum it is a lock, as from
 * rumor_lock() with the default grace period. The notification handler gets "kv.lost"
 * with the `key` when this connection no longer holds it. */
enum rumor_result rumor_set(
	struct rumor *rumor, const struct rumor_write *write, char **ret_version);

/* Deletes a key; if `if_version` is not NULL, only if the key has this version. Returns
 * RUMOR_NEGATIVE if the key does not exist, RUMOR_CONFLICT if it has another version.
 */
enum rumor_result rumor_delete(
	struct rumor *rumor, const char *key, const char *if_version);

/* Like rumor_get() and rumor_delete(), but with a quorum. The read sees every quorum
 * write that was acknowledged before it; the delete is a quorum write. */
enum rumor_result rumor_quorum_get(struct rumor *rumor, const char *key,
	enum rumor_settle wait, void **ret_value, size_t *ret_value_len,
	char **ret_version);
enum rumor_result rumor_quorum_delete(struct rumor *rumor, const char *key,
	const char *if_version, enum rumor_settle wait);

/* Called for each key; returns false to stop. */
typedef bool (*rumor_item_handler)(void *context, const char *key, const void *value,
	size_t value_len, const char *version);

/* Calls the handler for every key that begins with `prefix`, in byte order. Keys that
 * are written meanwhile may or may not be included. Also returns RUMOR_OK if there is
 * no such key, and if the handler stops. */
enum rumor_result rumor_list(struct rumor *rumor, const char *prefix,
	rumor_item_handler handler, void *context);

/* --- locks --- */

#define RUMOR_LOCK_LIMIT_MAX 1000
#define RUMOR_LOCK_GRACE_MS_MAX 12000
#define RUMOR_LOCK_LEASE_MS_MIN 5000
#define RUMOR_LOCK_LEASE_MS_MAX 15000

/* Which lock to acquire. Optional members are left zero. */
struct rumor_lock {
	const char *key;
	const void *value; /* stored in the key, to show others who holds it */
	size_t value_len;
	uint64_t wait_ms; /* how long to keep trying; 0 = once, UINT64_MAX = for ever */
	unsigned limit;   /* how many may hold it at a time; 0 = 1 */
	unsigned grace_ms; /* the time to stop after "kv.lost"; 0 = the lease less 5000,
			      and at least 2000 */
	size_t members;    /* must be 0 */
	/* New members share the reserved space, so that the size stays the same. */
	__extension__ union {
		void *reserved[4];
		struct {
			/* Called before each attempt, and every 200 ms while waiting.
			 * No attempt is made while it returns false. */
			bool (*is_eligible)(void *context);
			void *context;
			unsigned lease_ms; /* from 5000 to 15000; 0 = 15000 */
			char unused[2 * sizeof(void *) - sizeof(unsigned)];
		};
	};
};

/* Acquires a cluster-wide lock, or one of `limit` slots. Returns RUMOR_CONFLICT if it
 * is held, or with `wait_ms` RUMOR_TIMEOUT and the reason "held". While it waits, it
 * calls handlers as rumor_process() does.
 *
 * The lock is a lease that the daemon renews, and that survives a reload or a short
 * restart. If only `grace_ms` of it are left, rumor_process() calls the notification
 * handler with "kv.lost" and the `key`, even if the daemon hangs. The id is valid until
 * rumor_unlock(), also after a loss.
 *
 * With a `lease_ms`, the grace period must be from 2000 to the lease less 3000. */
enum rumor_result rumor_lock(
	struct rumor *rumor, const struct rumor_lock *lock, unsigned *ret_id);

/* Releases a lock, and waits until the next holder is sure to see this node's writes.
 * Returns RUMOR_CONFLICT if it was lost before. Whatever the result, the lock is no
 * longer held and the id no longer valid. */
enum rumor_result rumor_unlock(struct rumor *rumor, unsigned id);

/* These do not ask the daemon, and return 0 or NULL for an id that is not valid. */

/* Returns the fencing token, which is higher for each later holder of the same key. */
uint64_t rumor_lock_token(const struct rumor *rumor, unsigned id);

/* Returns the time until another client can get the lock at the earliest. */
unsigned rumor_lock_remaining_ms(const struct rumor *rumor, unsigned id);

/* Return the slot, from 1 to `limit`, and its key, which is valid as long as the id. */
unsigned rumor_lock_slot(const struct rumor *rumor, unsigned id);
const char *rumor_lock_key(const struct rumor *rumor, unsigned id);

/* Returns the result of lock.acquire, which is valid as long as the id. */
const json_t *rumor_lock_object(const struct rumor *rumor, unsigned id);

/* --- watches --- */

enum rumor_change_kind {
	RUMOR_SET = 1, /* the key has this value */
	RUMOR_GONE,    /* it was deleted, has expired, or its node has died */
	RUMOR_READY,   /* all that is there has been told */
};

struct rumor_change {
	enum rumor_change_kind kind;
	const char *key;      /* for members their name; NULL for RUMOR_READY */
	const void *value;    /* followed by a NUL; for members their state, such as
				 "alive"; NULL if gone or not asked for */
	size_t value_len;     /* without the NUL */
	const char *version;  /* NULL if gone, and for members */
	const json_t *object; /* all that the daemon has told about it, or NULL */
};

typedef void (*rumor_change_handler)(void *context, const struct rumor_change *change);

/* What to watch. Without prefixes and fact these are all keys. */
struct rumor_watch {
	const char *const *prefixes; /* the keys that begin with one of them */
	size_t prefix_count;
	const char *fact; /* the facts with this name, of all nodes */
	bool members;     /* the members of the cluster instead of keys */
	bool keys_only;   /* without values */
	bool all;         /* also keys that lists leave out, see kv.list */
	rumor_change_handler handler;
	void *context;
	/* New members share the reserved space, so that the size stays the same. */
	__extension__ union {
		void *reserved[4];
		struct {
			unsigned block_ms; /* the wait for a sync; 0 = the timeout */
			bool synced_only;  /* has no effect: every watch waits for that
					    */
			bool no_hold;      /* never withhold deletions */
			union {
				char unused[4 * sizeof(void *) - sizeof(unsigned) -
					    2 * sizeof(bool)];
				struct {
					bool exact; /* each prefix is a whole key */
					char still_unused[4 * sizeof(void *) -
							  sizeof(unsigned) -
							  3 * sizeof(bool)];
				};
			};
		};
	};
};

/* Calls the handler for all that is there, then once with RUMOR_READY, and returns. If
 * the daemon has just started, waits for it to receive what the cluster holds, but not
 * longer than the timeout. If the node is not synced by then, returns RUMOR_OK
 * without having called the handler: rumor_process() does that once it is.
 *
 * After that rumor_process() calls it for each change; other calls keep changes for
 * rumor_process(). Of several changes of one key only the last may be told.
 *
 * After a restart of the daemon, or another loss of the connection, only what is
 * different is told, and RUMOR_READY again. Nothing is told as gone because the daemon
 * is away or does not have all keys yet. If it has lost its state, what it lacks is
 * not gone until it has synced from a peer.
 *
 * `ret_id` may be NULL; it is set before the handler is called. If this fails there is
 * no watch. */
enum rumor_result rumor_watch(
	struct rumor *rumor, const struct rumor_watch *watch, unsigned *ret_id);

enum rumor_watch_state {
	RUMOR_WATCH_NONE = 0, /* there is no watch with this id */
	RUMOR_WATCH_WAITING,  /* for the daemon or its sync; RUMOR_READY will follow */
	RUMOR_WATCH_HOLDING,  /* changes are reported, but deletions wait for a peer */
	RUMOR_WATCH_CURRENT,
};

/* Returns the state of a watch, without asking the daemon. */
enum rumor_watch_state rumor_watch_status(const struct rumor *rumor, unsigned id);

/* The pointers are valid until the next call that contacts the daemon. */
struct rumor_watch_info {
	/* About the node when the latest listing began; NULL and "" before the first.
	 */
	const json_t *status; /* the result of cluster.status */
	const char *node;
	const char *state_id;
	bool was_isolated; /* it was cut off, or the only live member */

	bool has_waited; /* the node was not synced when the watch was created */
	bool is_listing; /* RUMOR_READY has yet to end that listing */
	size_t withheld_count;

	/* About the daemon now. */
	bool is_connected;
	bool is_initialized;     /* only known while there is a `wait_reason` */
	const char *wait_reason; /* why the node is not synced; otherwise "" */
	void *reserved[4];
};

/* Returns details of a watch, without asking the daemon. */
struct rumor_watch_info rumor_watch_describe(const struct rumor *rumor, unsigned id);

/*
 * A program that keeps its copy of the keys on disk has to withhold deletions across
 * its own restarts. It stores each key's source, a short text without spaces, and
 * refreshes that at each RUMOR_READY.
 */

/* Returns the source of a key that the watch has reported; valid like the above. For
 * NULL, returns one that serves for all of them while none is withheld. */
const char *rumor_watch_source(const struct rumor *rumor, unsigned id, const char *key);

/* Whether a key that was last seen in `source`, and that a node with this result of
 * cluster.status lacks, has been deleted. If not, the node may never have had it. The
 * `state_id` of a node is the source of its permanent keys. */
bool rumor_state_succeeds(const json_t *status, const char *source);

/* Has the watch repeat its listing, and so RUMOR_READY, after a sync from a peer. */
void rumor_watch_await_peer(struct rumor *rumor, unsigned id);

/* Ends a watch: its handler is not called any more. Does nothing if there is none with
 * this id. */
void rumor_unwatch(struct rumor *rumor, unsigned id);

/* --- any method: rumor-control(7) describes them --- */

/* Calls a method. `params` is an object or NULL, and remains owned by the caller. After
 * RUMOR_OK the caller has to json_decref() the result. If `params` has `timeout_ms`,
 * the call waits a second longer than that for the answer. */
enum rumor_result rumor_call(
	struct rumor *rumor, const char *method, json_t *params, json_t **ret_result);

/* Called for each notification that is part of an answer, while the call waits for it.
 * Then it must not use the connection. rumor_process() calls it with "kv.lost", and
 * then it may. */
typedef void (*rumor_notification_handler)(
	void *context, const char *method, const json_t *params);

/* Notifications are ignored without a handler, which is the default, and can be set by
 * NULL. */
void rumor_set_notification_handler(
	struct rumor *rumor, rumor_notification_handler handler, void *context);

/* Called for each item; returns false to stop. */
typedef bool (*rumor_object_handler)(void *context, const json_t *item);

/* Like rumor_list(), but with the items of the method kv.list. `params` are its params
 * without `after` and `limit`, or NULL, and remain owned by the caller. */
enum rumor_result rumor_list_objects(struct rumor *rumor, json_t *params,
	rumor_object_handler handler, void *context);

/* Returns the bytes of an item's `value` or `value_b64` as rumor_get() does. False if
 * it has no valid value, or with errno ENOMEM if memory is short. */
bool rumor_value_get(const json_t *item, void **ret_value, size_t *ret_value_len);

/* Adds a value to `params`, as `value` or `value_b64`. False if memory is short. */
bool rumor_value_put(json_t *params, const void *value, size_t value_len);

/* --- asynchronous calls: none of these blocks --- */

/* Like rumor_open(), but also succeeds while the daemon is absent; later calls connect.
 * Fails only for lack of memory or descriptors. */
enum rumor_result rumor_open_async(
	const char *path, unsigned timeout_ms, struct rumor **ret_rumor);

/* Like rumor_watch(), but rumor_process() delivers the initial listing, or returns the
 * error if the daemon rejects the watch. */
enum rumor_result rumor_watch_async(
	struct rumor *rumor, const struct rumor_watch *watch, unsigned *ret_id);

#define RUMOR_ASYNC_COUNT_MAX 16384

struct rumor_response {
	uint64_t id; /* from rumor_call_async() */
	enum rumor_result result;
	const json_t *object;     /* the method's result; NULL unless RUMOR_OK */
	const json_t *error;      /* the daemon's error object; NULL if it sent none */
	const char *error_text;   /* as from rumor_error_text() */
	const char *error_reason; /* as from rumor_error_reason() */
	bool is_incomplete;       /* always false */
};

typedef void (*rumor_response_handler)(
	void *context, const struct rumor_response *response);

struct rumor_request {
	const char *method;
	json_t *params;      /* an object or NULL; remains owned by the caller */
	unsigned timeout_ms; /* in all; 0 = that of rumor_call(), which each earlier
				response or listed item restarts */
	rumor_response_handler handler;
	rumor_notification_handler notification_handler; /* for streaming methods */
	void *context;
	/* New members share the reserved space, so that the size stays the same. */
	__extension__ union {
		void *reserved[4];
		struct {
			/* The daemon skips this write if the connection is closed
			 * before its turn. Implied while it holds a lock. */
			bool is_awaited;
			char unused[4 * sizeof(void *) - sizeof(bool)];
		};
	};
};

/* Starts a call. After RUMOR_OK, rumor_process() calls `handler` exactly once, also if
 * the daemon is absent, the connection is lost or the time is up, unless rumor_cancel()
 * or rumor_close() comes first. Both handlers may use the connection. `ret_id` may be
 * NULL; an id is never 0.
 *
 * For kv.watch and member.watch, the result arrives as the notification "watch.ready",
 * which stops the timeout, and `handler` gets the error that ends the watch.
 *
 * Returns RUMOR_REFUSED with the reason "queue_full" while too much is outstanding, and
 * RUMOR_INVALID for requests that create or change this connection's ephemeral keys or
 * locks. */
enum rumor_result rumor_call_async(
	struct rumor *rumor, const struct rumor_request *request, uint64_t *ret_id);

/* Ensures that no handler of this call runs any more, and ends it if it is a watch. The
 * daemon may still execute the request. Does nothing for an unknown id. */
void rumor_cancel(struct rumor *rumor, uint64_t id);

/* --- views --- */

/*
 * A copy of the keys under a prefix, which a background thread keeps current. It serves
 * the last values while the daemon is away. All functions but rumor_view_close() may be
 * called by many threads at once. Getting, listing, the status and the generation take
 * no lock, allocate nothing and make no system call.
 */
struct rumor_view;

enum rumor_view_state {
	RUMOR_VIEW_LOADING = 0, /* no complete listing yet; reads fail */
	RUMOR_VIEW_CURRENT,
	RUMOR_VIEW_WAITING, /* the daemon is down, hangs or has yet to sync */
	RUMOR_VIEW_HOLDING, /* it has lost its state; the keys that it lacks are kept */
	RUMOR_VIEW_STALE,   /* it is cut off from its cluster */
	RUMOR_VIEW_FORKED,  /* a parent process opened the view; reads fail */
};

/* Does not wait for the daemon; `path` is as for rumor_open(). Returns RUMOR_INVALID
 * for a bad prefix and RUMOR_REFUSED for lack of resources, with errno set. */
enum rumor_result rumor_view_open(
	const char *path, const char *prefix, struct rumor_view **ret_view);

/* Does not wait for the daemon. Does nothing for NULL, or in a forked child. */
void rumor_view_close(struct rumor_view *view);

/* Waits until the view can be read; 0 = RUMOR_SYNC_TIMEOUT_MS. After an error, which
 * rumor_view_status_text() explains, the view keeps trying. */
enum rumor_result rumor_view_wait(struct rumor_view *view, unsigned timeout_ms);

/* Copies a value and a NUL. `key` includes the prefix; `ret_value_len` may be NULL.
 * Returns RUMOR_NEGATIVE if the key is absent, RUMOR_UNREACHABLE while loading, and
 * RUMOR_INVALID outside the prefix or after fork(2). If the buffer is too small, sets
 * only the length and returns RUMOR_REFUSED. */
enum rumor_result rumor_view_get(const struct rumor_view *view, const char *key,
	void *buffer, size_t size, size_t *ret_value_len);

/* Like rumor_list(). `prefix` begins with that of the view, or is "" for all its keys.
 * The handler may read the view, and does not delay updates. */
enum rumor_result rumor_view_list(const struct rumor_view *view, const char *prefix,
	rumor_item_handler handler, void *context);

enum rumor_view_state rumor_view_status(const struct rumor_view *view);

/* Writes why the view is not current, or "" if it is. Returns `buffer`. */
const char *rumor_view_status_text(struct rumor_view *view, char *buffer, size_t size);

/* After keys or the state have changed, the generation advances and this eventfd(2)
 * becomes readable. Take the number, or read 8 bytes, before reading the keys. */
unsigned rumor_view_generation(const struct rumor_view *view);
int rumor_view_fd(const struct rumor_view *view);

#ifdef __cplusplus
}
#endif

#endif

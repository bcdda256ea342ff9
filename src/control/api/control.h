/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/err.h"
#include "base/now.h"
#include "control/api/history.h"
#include "control/api/invitation.h"
#include "control/api/keys.h"
#include "control/api/settings.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct event_base;
struct reload_report;

/*
 * The control protocol: JSON-RPC 2.0, one object a line, on Unix stream sockets. Reads
 * requests, looks the method up in the method table (control/methods/methods.c), and
 * answers in the order of the requests.
 */
struct control;

/* The state of the storage. */
struct disk {
	struct bytes state_id; /* unlike the node id, it survives a rename */
	uint64_t created_ms;   /* of the state, in Unix time; 0 if before release 0.8 */
	const char *path;      /* of the folder; NULL when nothing is kept */
	bool failing;          /* the disk refuses */
	const char *reason;    /* why it does; "" when it does not */
	uint64_t committed;    /* changes up to that commit are on disk, flushed */
	bool is_initialized;   /* the state on disk is */
	uint64_t commit_count;
	uint64_t failure_count;
	uint64_t commit_last_us; /* how long one took */
	uint64_t commit_longest_us;
	uint64_t waiting;        /* changes that are not on disk yet */
	uint64_t file_size;      /* bytes */
	uint64_t stale_since_ms; /* wall clock: of the state that was found on disk */
};

/* What the daemon itself measures, apart from the disk. */
struct strain {
	/* As they are on the wire, without IP and UDP headers. */
	uint64_t datagrams_in;
	uint64_t datagrams_out;
	uint64_t datagram_bytes_in;
	uint64_t datagram_bytes_out;
	uint64_t drops[DROP_COUNT]; /* what did not get as far as the node counts */

	bool is_insecure;           /* nothing is sealed */
	struct stray other_key;     /* who sent the last packet with another key */
	bool other_key_was_removed; /* that key is one that this host has had */
	struct stray open;          /* who sent the last one that was not sealed */
	struct stray legacy;        /* and the last one in the format of 0.3 or older */

	/* The longest time that the event loop did not look at its sockets. */
	uint64_t loop_longest_us; /* since the start */
	uint64_t loop_recent_us;  /* in the last minute or two */

	uint64_t log_dropped; /* lines lost, as their reader was too slow */
	uint64_t memory_used; /* bytes */
	uint64_t memory_max;  /* bytes; the limit that is reached first; 0: none */
	char absent[ENDPOINT_TEXT_SIZE]; /* node.bind, while the host does not have it;
					    else "" */

	const char
		*missing_file; /* why a file that a restart needs is missing, or NULL */

	/* The values of cluster.join, and which of these names have no address now. */
	const char *const *seeds;
	const bool *seeds_unknown;
	size_t seed_count;
};

/* What the daemon lends to the control protocol. Every call is made from the event
 * loop, and what it gives is valid until the end of the turn. */
struct control_host {
	void *context;
	struct node *node;

	struct now (*now)(void *context);

	/* For how long the current turn of the event loop has lasted. */
	uint64_t (*turn_us)(void *context);

	/* Called once after all requests of a turn, if one may have changed the node,
	 * and when a connection ends that has: take its outputs. */
	void (*flush)(void *context);

	/* Resolves and joins one address or name: ERR_INVALID for text of no such
	 * shape, ERR_BUSY when too many wait. */
	enum err (*join)(void *context, const char *address);

	/* Starts to leave and to stop; the daemon ends some moments later. */
	void (*leave)(void *context);

	/* Begins a reload, in place of one that is not decided yet. */
	void (*reload)(void *context);

	/* What has become of the last reload. The daemon calls control_wake() when its
	 * result is known. */
	const struct reload_report *(*reload_report)(void *context);

	/* The sockets of control_hand_over(), for all methods and for those that only
	 * read; -1 for none. The daemon closes them. */
	int listening[2];

	/* The daemon could not start after the last reload, and runs as before it. */
	bool reload_has_failed;

	/* The node was synced before the reload, so requests need not wait for a sync.
	 */
	bool was_synced;

	/* Called for each durable write, so it must be cheap. */
	void (*disk)(void *context, struct disk *ret_disk);

	/* Starts to commit all changes so far, and returns the number of that commit
	 * without waiting. The daemon calls control_wake() when a commit is done or has
	 * failed. */
	uint64_t (*commit)(void *context);

	/* Notes who has changed what: one line without its end, and without control
	 * characters. Only called with control.audit. */
	void (*audit)(void *context, struct bytes line);

	void (*strain)(void *context, struct strain *ret_strain);

	struct key_host keys;
	struct invitation_host invitations;
	struct history_host history;

	bool is_always_durable;  /* writes are durable by default */
	const char *software;    /* version */
	const char *credentials; /* the directory that systemd has filled, or NULL */
	uint64_t started_ms;     /* wall clock */
};

/* Listens. A socket file that nobody answers on is replaced; a live one is
 * ERR_DUPLICATE (another daemon runs). ERR_IO with errno set otherwise. In either case
 * `*ret_path` is the path in the settings that it is about. Copies the settings. The
 * process has to ignore SIGPIPE. */
enum err control_new(struct event_base *base, const struct control_settings *settings,
	const struct control_host *host, struct control **ret_control,
	const char **ret_path);

/* Sends what can be sent at once, closes every connection, removes the socket files. */
void control_free(struct control *control);

/* To be called before control_free() if the daemon starts again in place, as the same
 * start. Ephemeral keys stay then, and clients have some seconds to connect again for
 * them. If the sockets stay the same, who connects from now on waits for the next
 * control_new(), which `ret_listening` is for. */
void control_hand_over(
	struct control *control, bool keeps_sockets, int ret_listening[2]);

/* Returns whether a client has asked since the last call, which may ask more, has
 * connected and not asked yet, is sending a request, or is about to be answered, as
 * after a flush or by a quorum. */
bool control_expects_requests(struct control *control);

/* Returns whether responses wait for a commit. Those whose commit is not done by
 * control_free() are lost. */
bool control_awaits_commit(const struct control *control);

/* Returns whether requests no longer wait for the first sync. */
bool control_is_synced(struct control *control);

/* To be called before the node leaves: clients are told of no more changes and lost
 * keys. What a node takes with it is back after a restart, so it is no news on this
 * host. */
void control_stop_telling(struct control *control);

/* The node may have changed: answers that wait for it look again, in a later turn of
 * the loop. */
void control_node_turned(struct control *control);

/* A commit is done or has failed: answers that wait look again, except those that
 * wait only for keys or members. */
void control_wake(struct control *control);

/* The node gives up a lock: the connection that holds it is told, and no longer deletes
 * the key. */
void control_lost(struct control *control, struct bytes key);

/* One line for the service manager: whether the node is well, how many members are
 * alive, and its first problem. A longer text is cut. */
void control_describe(const struct control *control, char *text, size_t size);

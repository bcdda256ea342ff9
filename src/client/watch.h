/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/node_state.h"
#include "client/rumor.h"

/*
 * What a program was told, and what is new. After a loss of the connection the daemon
 * tells all again, and only what is different becomes news.
 *
 * A daemon that has lost its state knows nothing about what it lacks. Such deletions
 * are withheld until it has synced from a peer, and then the watch begins again.
 */
struct standing;

/* What a watch has told and still has to tell. Both objects have the names of keys or
 * the ids of members. */
struct watch {
	unsigned id;
	rumor_change_handler handler;
	void *context;
	bool keys_only;
	json_t *exact_keys; /* an array of the only keys to tell; NULL for all */
	json_t *told; /* the version of each, or what else shows that it is the same */
	json_t *news; /* where the daemon differs from `told`: what it said last, in the
			 order in which the changes began; null if it said nothing */
	bool is_held; /* `news` is not complete, so nothing is told */
	bool is_ready;   /* RUMOR_READY was told on this connection */
	bool is_telling; /* the handler is running */
	bool tells_at_once;

	struct node_state node; /* when the watch last began */
	json_t *withheld;       /* the names in `told` that this state has not had, each
				   with its source */
	json_t *transient;      /* the names in `told` that end with their hosts */
	char transient_source[SOURCE_SIZE]; /* in `node` */
	bool never_withholds;
	bool awaits_peer; /* see rumor_watch_await_peer() */

	bool has_waited; /* the daemon was not synced at first */
};

void watch_fini(struct watch *watch);

/* Returns NULL if there is no such watch. Valid until it is ended. */
struct watch *watch_find(const struct rumor *rumor, unsigned id);

/* Called with each status that arrives in the background. */
void watch_note_status(struct watch *watch, const struct node_state *node);

/* Has to be called before the request is sent: what was told is considered as gone, or
 * is withheld, until the daemon tells it again. False if memory is short. */
bool watch_begin(struct watch *watch, const struct node_state *node);

/* For a handler that had no memory for a key: reconnects, and reports it again. */
void watch_repeat(struct rumor *rumor, struct watch *watch, const char *key);

/* Whether the watch has to begin again after a sync from a peer. */
bool watch_needs_peer(const struct watch *watch);

/* Whether the node has had such a sync since the watch began. */
bool watch_has_peer(const struct watch *watch, const struct node_state *node);

/* Handles a notification. False if it is not valid or memory is short. */
bool watch_take(struct watch *watch, json_t *params);

/* All that is there was told by the daemon. False if memory is short. */
bool watch_complete(struct watch *watch);

bool watch_has_news(const struct watch *watch);

/* Tells the news that there are now, and stops if a handler ends the watch. */
void watch_tell(struct rumor *rumor, struct standing *standing);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/node_state.h"
#include "client/rumor.h"
#include "client/session.h"
#include "client/view_map.h"

/* The writer of a view: applies a watch to the map, and polls the daemon's status to
 * learn whether the map is current. Only one thread at a time may use it. */
struct view_feed {
	struct rumor *rumor;
	struct view_map *map;
	unsigned watch_id;
	json_t *refusal;        /* why the daemon rejects the watch, or NULL */
	struct node_state node; /* from the last status */
	uint64_t confirmed_ms;  /* when that was requested; 0 after a listing */
	uint64_t probe_ms;      /* when the last status request was sent */
	bool is_probing;        /* that request is outstanding */
	bool is_loaded;
	bool is_paused; /* until readers let go of replaced entries */
	bool has_changed;
};

struct view_report {
	enum rumor_view_state state;
	enum rumor_result result;   /* of a wait that ends now */
	bool has_changed;           /* the map, since the last report */
	char text[ERROR_TEXT_SIZE]; /* why the view is not current */
};

/* Fails like rumor_view_open(). Call view_feed_fini() even then. */
enum rumor_result view_feed_init(struct view_feed *feed, struct view_map *map,
	const char *path, const char *prefix);
void view_feed_fini(struct view_feed *feed);

/* Does what is due, without blocking. */
void view_feed_step(struct view_feed *feed, struct view_report *ret_report);

/* Waits until a step is due. Returns false if `stop_fd` is readable. */
bool view_feed_wait(const struct view_feed *feed, int stop_fd);

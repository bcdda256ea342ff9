/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gossip/membership/overlay.h"
#include "wire/message.h"

/*
 * How the latest records came here, and which neighbours are known to have them, so
 * that nobody is sent or told of a record that it has. A neighbour is a bit, its index
 * in the overlay, until the neighbours change.
 */
#define RECENT_COUNT 1024

struct delivery {
	uint64_t hash; /* of the record */
	uint64_t from; /* short id of who brought it first, 0 for this node itself */
	bool streamed; /* it came past the overlay, by a stripe or from another zone */
	enum course course; /* how far it goes from here */
	bool shed; /* a copy was dropped, so it is not announced: that would only
		      make others ask for it */
	uint64_t had_by[NEIGHBOUR_COUNT_MAX / 64 + 1];
	uint64_t asked;    /* who was last sent a request for it, 0 for nobody, */
	uint64_t asked_us; /* and when */
	uint64_t at_us;    /* when it was noted first */
};

struct recent {
	struct delivery items[RECENT_COUNT]; /* placed by hash */
	uint64_t now_us;                     /* of this turn, set by node_turn() */
	uint64_t synced_us; /* since when this node is synced, or now */
};

/* Remembers a record that has come or was written here, in place of an older one. When
 * it is known already nothing changes. The caller may add how it came. */
struct delivery *recent_note(struct recent *recent, uint64_t hash);

/* The neighbour with that index has the record. Does nothing when the record is none of
 * the latest. */
void recent_note_had(struct recent *recent, uint64_t hash, size_t neighbour);
bool recent_is_had(const struct recent *recent, uint64_t hash, size_t neighbour);

/* How far the record goes from here; everywhere when it is none of the latest. */
enum course recent_course(const struct recent *recent, uint64_t hash);

/* Since when this node has the record, on the monotonic clock; 0 when it is none of the
 * latest, or may have come late because this node was away. */
uint64_t recent_since(const struct recent *recent, uint64_t hash);

/* A copy of the record was dropped. Does nothing when it is none of the latest. */
void recent_note_shed(struct recent *recent, uint64_t hash);
bool recent_is_shed(const struct recent *recent, uint64_t hash);

/* Whether the record came a moment ago and may still be on its way to others, so that
 * they need not be sent it. */
bool recent_is_spreading(const struct recent *recent, uint64_t hash);

/* The neighbours have changed, so each index means another one. */
void recent_renumber(struct recent *recent);

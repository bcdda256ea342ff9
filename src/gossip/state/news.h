/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "wire/message.h"

/*
 * Records that are new to this node and are to be sent to others. Whoever applies a
 * record adds it; gossip/broadcast takes all of them at the end of the turn.
 */

/* A new record, named by its hash, since it may be replaced before it is sent. */
struct news {
	uint64_t hash;
	uint64_t from;      /* short id of the member that sent it, 0 for this node */
	uint8_t hops;       /* how many members passed it on before */
	enum course course; /* how far it is to go from here */
	bool is_batched;    /* see broadcast/arrivals.h */
};

struct news_list {
	struct news *items;
	size_t count;
	size_t size;
};

void news_add(struct news_list *list, const struct news *news);
void news_fini(struct news_list *list);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"
#include "gossip/request.h"

struct call;
struct subscriber;

/*
 * Which keys a request is about: those that begin with one of some prefixes, or one
 * fact of all nodes. All keys are visited in byte order.
 */
struct selection;

/* Room for a prefix, with the slash that may be added. */
#define PREFIX_SIZE (FULL_KEY_SIZE + 1)

/* Returns a prefix as keys are stored. "@web1" means the facts of that node, without
 * those of web10. */
struct bytes prefix_complete(
	const struct node *node, struct bytes prefix, uint8_t space[PREFIX_SIZE]);

/* Reads the params `prefix`, `fact` and `all` of the request; without them all keys are
 * selected. free() the selection. On an error the failure of the call is set. */
enum err selection_read(struct call *call, struct selection **ret_selection);

bool selection_has(const struct selection *selection, struct bytes key);

/* Subscribes to changes of the selected keys. */
void selection_subscribe(
	const struct selection *selection, struct subscriber *subscriber);

/* Returns NAME of "@NODE/NAME", or nothing if the key is not a fact. */
struct bytes key_fact_name(struct bytes key);

/* As node_get(), for a key that is selected. */
bool selection_get(const struct selection *selection, const struct node *node,
	struct bytes key, struct item *ret_item);

/*
 * The answer to a request that tells the selected keys, perhaps in several steps. Keys
 * may come and go between them, so it holds the last key that was told, not a position.
 */
struct walk {
	struct selection *selection; /* of the caller */
	uint64_t count;              /* of keys told */
	uint64_t count_max;          /* how many to tell */
	size_t len;
	uint8_t last[FULL_KEY_SIZE];
};

void walk_init(struct walk *walk, struct selection *selection, struct bytes after,
	uint64_t count_max);

/* The last key that was told or passed over. */
struct bytes walk_last(const struct walk *walk);

/* Tells the next keys, but none once the reply has more than `size_max` bytes. Each is
 * a notification of that name, or without one the element of an array. Returns whether
 * there are more keys. */
bool walk_tell(struct walk *walk, struct call *call, const char *notification,
	size_t size_max);

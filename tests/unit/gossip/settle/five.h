/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/request.h"
#include "lan.h"

/* Five nodes that know each other and settle writes of the key "key". */
#define FIVE 5

/* So long after its last word a node is known to be dead, and its locks have ended. */
#define FIVE_DEAD_MS 8000
#define FIVE_LOCK_MS 16000

extern struct lan five;

void five_set_up(void);
void five_tear_down(void);

/* Starts, or starts again, the node with that number. */
void five_start(unsigned number);

/* Cuts the node off from all others, or connects it again. */
void five_isolate(unsigned number, bool is_cut);

/* Conditions of writes. */
extern const struct write anyway;
extern const struct write if_absent;
extern const struct write lock;

/* Begins to settle a write on that node, and delivers what can be without time. */
enum err five_try_settle(
	unsigned number, const struct settle *settle, struct settling **ret_settling);

/* The same, of "key", which gets the name of the node. */
struct settling *five_begin(unsigned number, struct write write);

/* How far it is; then it is given up, if it is not done. */
struct settled five_end(unsigned number, struct settling *settling);

/* All at once, with a second between. */
struct settled five_settle(unsigned number, struct write write);

/* The version of the key on that node, which must have it. */
struct version five_version(unsigned number);

/* Fails the test unless all nodes that run have that value, NULL for none. */
void five_expect(const char *value);

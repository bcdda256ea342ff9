/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/sync/exchange.h"
#include "bench.h"
#include "run.h"

/* Two nodes, 1 and 2 of sample.h, and the two ends of a stream between them. */
#define OTHER 2
#define TOMBSTONE_LIFE_MS 60000

struct end {
	struct node *node;
	struct exchange *exchange;
	size_t sent_size;
};

extern struct end one;
extern struct end two;
extern uint64_t time_us; /* since the beginning */

void set_up(void);
void tear_down(void);

/* Starts the node of that end. */
void start(struct end *end, unsigned number);

/* Ends the exchange at that end, if there is one. */
void finish(struct end *end);

/* A new stream, which node 1 has opened: it tells its hashes, or begins with so many
 * symbols or as exchange.h says. */
void connect_ends(void);
void connect_with(size_t symbol_count);

/* Carries at most so many bytes one way; false when there are none. */
bool carry(struct end *from, struct end *to, size_t chunk_size);

/* Carries bytes both ways until nothing moves. */
void carry_all(size_t chunk_size);

/* A whole exchange. */
void reconcile(void);
void reconcile_with(size_t symbol_count);

/* --- somebody who says anything to node 1, as node 2 --- */

/* A stream that is or is not opened by node 1. */
void begin(bool outgoing, size_t symbol_count);

void say(const struct message *message);

/* One whose fields are all 0. */
void say_type(enum message_type type);

/* What was said, the header first, gets to node 1. */
enum err hear(void);

/* --- what the nodes have --- */

void set(struct end *end, const char *key, const char *value);
void erase(struct end *end, const char *key);
bool has(const struct end *end, const char *key, const char *value);
bool lacks(const struct end *end, const char *key);

/* Keys with that prefix and numbers; the text is valid until the next call. */
const char *key_of(const char *prefix, unsigned number);
void set_many(struct end *end, const char *prefix, unsigned count);
void erase_many(struct end *end, const char *prefix, unsigned count);

/* Both hold the same records, so many of them common keys, and know each other. */
void begin_with(unsigned common_count);

/* Whether both hold the same. */
bool agree(void);

void pass_ms(uint64_t ms);

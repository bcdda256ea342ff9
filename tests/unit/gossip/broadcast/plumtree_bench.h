/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/broadcast/plumtree.h"
#include "bench.h"
#include "run.h"

/* The broadcast of one node among three neighbours: 2, 3 and 4. */
#define IHAVE_INTERVAL_US (10 * MS_US)
#define GRAFT_TIMEOUT_US (50 * MS_US)
#define FORWARD_INTERVAL_US (4 * MS_US)

/* Up to so many are few. */
#define FEW_COUNT 8

/* For how long a lost datagram makes the node announce more. */
#define LOSSY_US (1 * SECOND_US)

/* While nothing is lost, the first announcement comes after so long. */
#define QUIET_US (20 * MS_US)

extern struct bench bench;
extern struct sent *sent;
extern struct plumtree *plumtree;

/* There are others than the neighbours, as far as this node knows. The links are as
 * after graft_all(). A datagram was just lost. */
void set_up(void);

/* The neighbours are all there are; all links are as they began. A datagram was just
 * lost. */
void set_up_few(void);

/* Lets time pass until nothing waits to be announced and losses are forgotten. Eager
 * links stay so, as if they were grafted again. */
void wait_until_quiet(void);

/* Makes every link one outside the tree that a GRAFT has just made eager. */
void graft_all(void);

void tear_down(void);

struct neighbour *link_to(unsigned number);
void make_lazy(unsigned number);

/* A record that has come over so many links. */
void tell_record(unsigned from, const struct record_view *view, uint8_t hops,
	enum course course);

/* A message with one hash. */
void tell_hash(unsigned from, enum message_type type, uint64_t hash);
void tell_prune(unsigned from);

/* A write of member 2, to the key with that number. */
struct record_view write_of_2(unsigned number);

uint64_t hash_of(const struct record_view *view);

/* It comes by a stream that member 2 has opened. */
void take_streamed(const struct record_view *view);

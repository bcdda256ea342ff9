/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/err.h"
#include "base/now.h"
#include "conf/conf.h"
#include "control/api/control.h"
#include "daemon/disk/persistence.h"
#include "daemon/loop/notices.h"
#include "daemon/loop/quorum_log.h"
#include "daemon/loop/turns.h"
#include "gossip/node.h"
#include "net/resolver.h"
#include "net/tcp.h"
#include "net/udp.h"
#include "seal/drop.h"

struct event;
struct keyring;
struct recorder;
struct sealer;

/*
 * Connects one node to the world: sockets, clock, name resolution, the disk and local
 * programs. A callback of the event loop reads the clocks, gives the node its input,
 * and carries out the outputs of the node until there are none. When the node has left
 * the cluster, the event loop ends.
 */
struct driver {
	struct event_base *base;
	struct node *node;
	struct udp *udp;
	struct tcp *tcp;
	struct resolver *resolver;
	struct event *timer;
	const struct conf *conf;
	struct keyring *keyring; /* set by the owner; NULL: nothing is sealed */
	struct sealer *sealer;   /* NULL as well */
	uint64_t packet_number;  /* set by the owner: what this start has sent before */
	struct seal_drops drops[SEAL_DROP_COUNT]; /* of packets and streams */
	bool *seeds_unknown; /* values of cluster.join that had no address last time */
	struct persistence persistence;
	struct recorder *recorder; /* NULL without history */
	struct control *control;   /* set by the owner, before the loop runs */
	bool has_outputs; /* there may be outputs, to be taken when the turn ends */
	bool wants_flush; /* one of them was OUTPUT_FLUSH */
	struct now now;   /* of the last input */
	uint64_t wall_ahead_us; /* by how much the wall clock is ahead, modulo 2^64 */
	uint64_t started_ms;
	struct notices notices;
	struct quorum_log quorum_log;
	bool has_abstained; /* after driver_was_put_back() */
	struct turns turns;
};

/* Opens the sockets. ERR_IO, with the reason logged, when that fails. */
enum err driver_open(
	struct driver *driver, struct event_base *base, const struct conf *conf);

/* The address where others probably reach this host. It may turn out wrong once they
 * answer. */
struct address driver_address(const struct driver *driver);

/* Returns the number of different values in cluster.join; each is resolved once. */
size_t driver_seed_count(const struct driver *driver);

/* Starts a node with these settings, on the open sockets, from the state on disk, which
 * is open as well. */
enum err driver_start(struct driver *driver, const struct settings *settings);

/* Returns whether others know more of this start than itself: the machine was put back
 * with its memory, or copied with it. */
bool driver_was_put_back(const struct driver *driver);

/* Returns the number of the last packet that was sent. */
uint64_t driver_packet_number(const struct driver *driver);

void driver_close(struct driver *driver);

/* Reads the clocks into `driver->now` and returns them. The first call after the event
 * loop has waited begins its turn, so every callback has to call this first. */
struct now driver_update_time(struct driver *driver);

/* To be called each time before the event loop waits. */
void driver_end_turn(struct driver *driver);

/* Has the node do what is due, carries out its outputs and plans its next tick: call it
 * after input. */
void driver_flush(struct driver *driver);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/prng.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "sim/checks/lock_check.h"
#include "sim/checks/outcome_check.h"
#include "sim/checks/register_check.h"
#include "sim/checks/run_log.h"
#include "sim/checks/voter_check.h"
#include "sim/world/world.h"

#define CLIENTS_PER_HOST 2
#define REGISTER_COUNT 2
#define LOCK_COUNT REGISTER_COUNT

/* Keys that share the guarantees of one voter list. Two clusters each have their own.
 */
enum key_set_id {
	KEYS_FIRST,
	KEYS_SECOND,
	KEY_SET_COUNT
};

struct key_set {
	char names[REGISTER_COUNT + 2 * LOCK_COUNT]
		  [16]; /* then the data of each lock */
	struct register_check registers[REGISTER_COUNT];
	struct lock_check locks[LOCK_COUNT];
};

enum client_state {
	CLIENT_IDLE,
	CLIENT_WRITING,
	CLIENT_READING,
	CLIENT_ACQUIRING,
	CLIENT_HOLDING,
	CLIENT_DETACHED, /* it holds a lock, but has lost its connection */
	CLIENT_RESUMING,
	CLIENT_RELEASING,
};

/* A program on a host. It does one thing at a time, and outlives its daemon. */
struct client {
	struct host *host;
	enum client_state state;
	uint64_t epoch; /* of the host, when it connected */
	struct key_set *keys;
	size_t key;
	struct settling *settling;
	uint64_t began_us; /* 0 if its timeout says nothing about the quorum */
	uint64_t timeout_us;
	struct register_write write; /* the last version of its operation */
	struct lock_view lock;       /* `until_us` is time of the world */
	uint64_t data;     /* the timestamp of its last write under the lock */
	uint64_t lease_ms; /* 0 for the default */
	uint64_t release_us;
	uint64_t acknowledged_us; /* when its last write was */
};

/* Clients that use quorum operations and locks at random, and check the results. */
struct clients {
	struct run_log *log;
	struct outcome_check *outcomes;
	struct prng prng;
	bool evicts; /* they also write the keys of locks without a quorum */
	struct key_set key_sets[KEY_SET_COUNT];
	struct client all[VOTER_CHECK_HOST_COUNT_MAX][CLIENTS_PER_HOST];
	uint64_t value_count;
	uint64_t write_count; /* that were acknowledged */
	uint64_t read_count;
	uint64_t lock_count;
	uint64_t resume_count;
};

void clients_init(
	struct clients *clients, struct outcome_check *outcomes, uint64_t seed);
void clients_fini(struct clients *clients);

/* To be called after each turn of a node. */
void clients_look(struct clients *clients, struct host *host);

/* Lets the clients of a host notice timeouts, renewals and the end of their daemon. */
void clients_poll(struct clients *clients, struct host *host);

/* Lets a client of the host take a random step with these keys. */
void clients_act(struct clients *clients, struct host *host, enum key_set_id id);

/* Ends the operations on a host and releases its locks. */
void clients_stop(struct clients *clients, struct host *host);

/* These start one operation of an idle client: a blind write, a read, or a lock. */
void client_write(
	struct clients *clients, struct client *client, enum key_set_id id, size_t key);
void client_read(
	struct clients *clients, struct client *client, enum key_set_id id, size_t key);
void client_acquire(
	struct clients *clients, struct client *client, enum key_set_id id, size_t key);

/* Releases the lock that the client holds. */
void client_release(struct clients *clients, struct client *client);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "rotation/rotation.h"
#include "rotation/key_history.h"
#include "sim/world/world.h"

/* The cluster keys of a host in a world that rotates, and their files. In other worlds
 * the hosts share one keyring, and have none of this. Snapshots do not include it. */
struct host_keys {
	struct keyring *file; /* may be changed while the host is down */
	uint8_t history[KEY_HISTORY_SIZE_MAX];
	size_t history_len;
	bool writes_fail; /* may be changed */

	struct keyring *keyring;
	struct rotation rotation; /* zero while the host is down */
};

/* The key file begins as a copy of the keyring. */
struct host_keys *host_keys_new(const struct keyring *keyring);
void host_keys_free(struct host_keys *keys);

/* Returns the keyring of a host in any world. */
struct keyring *host_keyring(const struct host *host);

/* Reads the files of a host that has a new node and sealer. */
void host_keys_start(struct host *host);

/* Completes the writes that a daemon waits for when it stops. */
void host_keys_save(struct host *host);

/* Gives the rotation a turn, and carries out its outputs. A write takes `flush_us`. */
void host_keys_turn(struct host *host);

/* Handles an EVENT_WRITTEN. */
void host_keys_written(struct host *host, const struct event *event);

/* Returns whether a key is in both keyrings, and the first one encrypts with it. */
bool keyring_reaches(const struct keyring *from, const struct keyring *to);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct exchange;
struct exchanges;
struct member;

/*
 * A pull is an exact exchange (stream_sync.h): afterwards this node has nothing older
 * than what the member had when it began, however busy the cluster is. Callers poll,
 * and share the pulls that began late enough for them.
 */
enum pull_state {
	PULL_DONE,
	PULL_WAITING, /* for a connection, or on one that has fallen silent */
	PULL_WORKING,
	PULL_FAILED, /* the last attempt did, or the member takes no streams; another
			one follows if the caller polls on */
};

/* Returns the state of a pull from the member that began after `since_us`, and starts
 * one if necessary. With `wants_tombstones` it also brings the deletes of keys that
 * this node lacks. */
enum pull_state pull_since(struct exchanges *exchanges, struct member *member,
	uint64_t since_us, bool wants_tombstones);

/* Handles the end of an exchange in which the member has sent everything. */
void pull_on_exchange(struct member *member, const struct exchange *exchange);

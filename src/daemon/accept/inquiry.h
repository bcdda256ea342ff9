/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "daemon/accept/contact.h"
#include "storage/storage.h"

struct conf;
struct event_base;
struct keyring;

/*
 * One round of attempts to reach the cluster of an invitation. The addresses are tried
 * in order, with overlap, until a daemon other than this one accepts the keys. That
 * daemon is then asked which single keys it accepts, and whether it accepts the keys
 * that this host has now.
 */
struct inquiry;

/* Everything is borrowed until inquiry_free(). */
struct inquiry_request {
	const struct endpoint *bind;
	const struct conf *invited; /* for cluster.name and cluster.join */
	const struct keyring *invited_keys;
	const struct keyring *own_keys; /* NULL to leave them untested */
	uint64_t own_start;

	/* Called once, from the event loop, and may free the inquiry. Without contact,
	 * `err` is ERR_DUPLICATE if all addresses lead to this daemon, ERR_FOREIGN if
	 * all others reject the keys, and ERR_UNREACHABLE otherwise. It is ERR_INVALID
	 * if the target has a key under another number, and ERR_DENIED if a
	 * daemon that accepts the keys is too old. */
	void (*done)(void *context, enum err err);
	void *context;
};

struct inquiry_result {
	const struct contact_view *target;
	struct keyring *keys; /* of the invitation, without those that were rejected */
	bool own_keys_tested;
	bool own_keys_work;
	char reason[STORAGE_REASON_SIZE]; /* why there is no contact so far, or "" */
};

struct inquiry *inquiry_new(
	struct event_base *base, const struct inquiry_request *request);
void inquiry_free(struct inquiry *inquiry);

const struct inquiry_result *inquiry_result(const struct inquiry *inquiry);

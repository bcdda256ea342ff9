/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/state/store.h"
#include "run.h"
#include "sample.h"

/* One store, for tests that write into it by hand; checked after each step. Its time is
 * NOW_MS until a test says otherwise. */
#define SIZE_MAX_DEFAULT 1000000
#define TOMBSTONE_LIFE_MS UINT64_C(3600000)
#define NOW_MS (SAMPLE_MONO_US / MS_US)

extern struct store store;

void set_up(void);
void tear_down(void);

/* Makes one that hashes as the others do. */
void make_store(struct store *made);

enum store_result apply(struct store *to, const struct record_view *view);

/* A shared key in the store above, written by member 1, or its delete. */
enum store_result put(uint64_t stamp, const char *key, const char *value);
enum store_result erase(uint64_t stamp, const char *key);

const struct record *find(const char *key);
bool holds(const char *key, const char *value);

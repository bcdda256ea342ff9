/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/pack.h"

/* Voter lists and leases, as they appear in messages and on disk. */

#define WIRE_VOTER_COUNT_MAX 5

/* How many retired lists a node remembers. */
#define WIRE_RETIRED_COUNT_MAX 4

/* The most leases in a message, which then fits in the smallest datagram. */
#define WIRE_LEASE_COUNT_MAX 6

/* Names a voter list. All zero stands for the time before the first one. */
struct list_id {
	uint64_t lineage; /* the timestamp at which the first of its lists was proposed
			   */
	uint64_t epoch;   /* counts the lists of the lineage, from 1 */
};

struct voter {
	uint64_t member; /* short id */
	uint64_t vote;   /* the vote ID of its state */
};

struct voter_list {
	struct list_id id;
	size_t count;
	struct voter voters[WIRE_VOTER_COUNT_MAX];
};

#define VOTER_LIST_LEN_MAX (8 + 10 + 1 + WIRE_VOTER_COUNT_MAX * 16)

/* Names a lease. Leases are ordered by the two fields. */
struct lease_id {
	uint64_t key;   /* the first 8 bytes of the key's digest; 0 for every key */
	uint64_t stamp; /* of the lock's record */
};

struct lease_view {
	struct lease_id id;
	uint64_t token;  /* the fencing token: the stamp of the first grant */
	uint64_t holder; /* its start */
	uint64_t left_ms;
	uint64_t length_ms; /* of each renewal; 0 if unknown. It is not on the wire */
};

#define LEASE_LEN_MAX (4 * 8 + 3)

/* Consecutive leases of a node. */
struct lease_page {
	bool has_more;
	size_t count;
	struct lease_view leases[WIRE_LEASE_COUNT_MAX];
};

static inline bool
list_id_equal(struct list_id a, struct list_id b)
{
	return a.lineage == b.lineage && a.epoch == b.epoch;
}

static inline bool
lease_id_equal(struct lease_id a, struct lease_id b)
{
	return a.key == b.key && a.stamp == b.stamp;
}

/* Returns the entry of a member, or NULL. */
const struct voter *voter_list_find(const struct voter_list *list, uint64_t member);

static inline size_t
voter_list_majority(const struct voter_list *list)
{
	return list->count / 2 + 1;
}

/* The readers mark `reader` as failed if the bytes are not valid. */
void list_id_write(struct writer *writer, struct list_id id);
struct list_id list_id_read(struct reader *reader);

void voter_list_write(struct writer *writer, const struct voter_list *list);
void voter_list_read(struct reader *reader, struct voter_list *ret_list);

void lease_write(struct writer *writer, const struct lease_view *lease);
struct lease_view lease_read(struct reader *reader);

void lease_page_write(struct writer *writer, const struct lease_page *page);
void lease_page_read(struct reader *reader, struct lease_page *ret_page);

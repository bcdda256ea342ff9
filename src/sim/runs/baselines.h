/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/runs/scenario.h"

/*
 * The baselines that reconcile compares sketches with: what other methods would send to
 * find the differences between two hosts, in both directions, without records and
 * headers.
 */

struct baselines {
	uint64_t full_bytes;
	uint64_t ranges_bytes;
	double ranges_round_trips;
};

/* Computes the costs while the hosts still differ. */
struct baselines baselines_measure(const struct trial *trial);

/* Adds the costs to the columns of the same names. */
void baselines_report(struct trial *trial, const struct baselines *baselines);

/* Hashes in ascending order. */
struct hash_set {
	const uint64_t *hashes;
	size_t count;
};

/* The sender lists all its hashes, and the receiver requests those that it lacks. */
uint64_t baselines_full(struct hash_set sender, struct hash_set receiver);

/* Range fingerprints (Meyer, "Range-Based Set Reconciliation", SRDS 2023): the sides
 * take turns to split each differing range into 16 parts, until the sender has at most
 * 16 hashes in it and lists them. */
uint64_t baselines_ranges(
	struct hash_set sender, struct hash_set receiver, double *ret_round_trips);

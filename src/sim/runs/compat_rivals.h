/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/runs/scenario.h"

/*
 * The deprecated columns of reconcile: what other methods would send to find the
 * differences between two hosts, in both directions, without records and headers.
 */

struct rivals {
	uint64_t full_bytes;
	uint64_t ranges_bytes;
	double ranges_round_trips;
	uint64_t vector_bytes;
};

/* Computes the costs while the hosts still differ. `holders` has the index of the host
 * that holds each of the differing records. */
struct rivals rivals_measure(const struct trial *trial, const uint8_t *holders);

/* Adds the costs to the columns of the same names. */
void rivals_report(struct trial *trial, const struct rivals *rivals);

/* Hashes in ascending order. */
struct hash_set {
	const uint64_t *hashes;
	size_t count;
};

/* The sender lists all its hashes, and the receiver requests those that it lacks. */
uint64_t rivals_full(struct hash_set sender, struct hash_set receiver);

/* Range fingerprints (Meyer, "Range-Based Set Reconciliation", SRDS 2023): the sides
 * take turns to split each differing range into 16 parts, until the sender has at most
 * 16 hashes in it and lists them. */
uint64_t rivals_ranges(
	struct hash_set sender, struct hash_set receiver, double *ret_round_trips);

/* Version vectors: both hosts send, for each writer, the intervals of sequence numbers
 * that they hold. The writers wrote in turn `common` records that both hosts hold, then
 * `difference` records with these `holders`. */
uint64_t rivals_vector(
	uint64_t writers, uint64_t common, const uint8_t *holders, uint64_t difference);

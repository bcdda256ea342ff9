/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "gossip/membership/members.h"

/*
 * Three trees that share the work when there are many writes (SplitStream, Castro et
 * al. 2003, §3.1). In a single tree only the inner nodes send: most nodes send
 * nothing, and some send five times what they get. So the writes are divided into
 * STRIPE_COUNT stripes, each with a tree of its own in which every node has up to
 * STRIPE_COUNT children. Each node is an inner node in one tree and a leaf in the
 * others, so overall it sends about as much as it gets.
 *
 * The trees follow from the list of live members alone, so no messages are needed to
 * build them: the live members whose place in their list has the same remainder are the
 * inner nodes of one tree, level by level as in a heap, and the others follow as
 * leaves. Where the views of two nodes differ, some records are sent twice and some do
 * not arrive, and are asked for when they are announced.
 */
#define STRIPE_COUNT 3

/* The stripe of a record, by its hash. */
size_t stripe_of(uint64_t hash);

/* The root of a tree, to which the origin of a write sends it; NULL when nobody is
 * live. */
struct member *stripe_root(const struct members *members, size_t stripe);

/* To whom a member passes on the writes of a stripe. Returns how many they are. */
size_t stripe_children(const struct members *members, const struct member *member,
	size_t stripe, struct member *ret_children[STRIPE_COUNT]);

/* A member that is too weak asks others to send in its place (RELIEVE). For how long
 * they do, and how often it asks meanwhile. */
#define RELIEVED_US (10 * SECOND_US)
#define RELIEF_INTERVAL_US (4 * SECOND_US)

/* To whom this node sends a write: to its own children, to the root when the write
 * begins here, and in place of those among them that are relieved to their children.
 * Returns how many they are. Further ones are left to announcements. */
#define STRIPE_TARGET_COUNT_MAX 32
size_t stripe_targets(const struct members *members, uint64_t hash, bool begins,
	uint64_t now_us, struct member *ret_targets[STRIPE_TARGET_COUNT_MAX]);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "gossip/broadcast/missing.h"
#include "gossip/broadcast/pacing.h"
#include "gossip/membership/probe.h"
#include "gossip/sync/datagram_sync.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/uploads.h"
#include "wire/message.h"

/*
 * Notices that a member has a different state, and starts a repair. Each ping and ack
 * has a fingerprint of the sender's state. If it differs, the member is asked again
 * after a short time, because a write may still be on its way. If it differs again, the
 * states are compared with sketches: in datagrams for a few records, over a stream for
 * more.
 *
 * If datagrams do not help, a stream is tried. It exchanges the hashes of all records,
 * and all tombstones, only if that is cheap or the difference between the two
 * fingerprints is the same as at the last repair. Fingerprints are sums of hashes, so a
 * write that reaches both nodes does not change their difference; while it changes,
 * writes are still arriving.
 */
struct anti_entropy {
	const struct settings *settings;
	struct members *members;
	struct store *store;
	struct probes *probes;
	struct exchanges *exchanges;
	struct datagram_sync *datagram_sync;
	const struct table *wanted;
	const struct uploads *uploads;
	const struct pacing *pacing;
	const struct missing_records *missing;
	uint64_t doubtful; /* the short id of the member to ask again; 0 for none */
	uint64_t gap; /* the difference of the fingerprints when it was last asked */
	size_t asked_count;
	size_t unanswered_count;
	bool follows_up;  /* only checks a repair, so others take precedence */
	uint64_t rare_us; /* the last repair in a mass join, or the first chance */
	uint64_t compare_at_us;  /* when to ask it; DEADLINE_NONE for never */
	uint64_t gap_seen;       /* the difference to the last member that differed */
	uint64_t exchange_at_us; /* no stream is opened before */
	size_t ask_around_next;  /* index of a live member */
};

/* Handles the state of a member that came in a PING, or in an ACK. `answer` describes
 * the ping that the ACK answers; it is NULL for a PING. */
void anti_entropy_on_state(struct anti_entropy *anti_entropy, struct member *member,
	const struct state_summary *state, const struct probe_answer *answer,
	struct now now);

/* Returns whether the last fingerprint from the member is that of this node now. */
bool anti_entropy_agrees(
	const struct anti_entropy *anti_entropy, const struct member *member);

/* Returns for how many other live members this is true. */
size_t anti_entropy_agree_count(const struct anti_entropy *anti_entropy);

/* The most members that anti_entropy_ask_around() pings. */
#define ASK_AROUND_COUNT_MAX 64

/* Pings live members whose last fingerprint was not that of this node. The next call
 * continues with others. */
void anti_entropy_ask_around(struct anti_entropy *anti_entropy, struct now now);

/* Called once in each probe interval. Pings a member that was last seen with another
 * state, if the probe schedule does not include it yet. */
void anti_entropy_on_round(struct anti_entropy *anti_entropy, struct now now);

/* Handles a SKETCH in a datagram from a member. */
void anti_entropy_on_sketch(struct anti_entropy *anti_entropy,
	const struct member *member, const struct message *message, struct now now);

/* Opens a stream to compare states with a member, and returns true. If a stream was
 * opened a moment ago or this node's link is full, returns false. `symbol_count` is
 * that of exchanges_open(). */
bool anti_entropy_with(struct anti_entropy *anti_entropy, const struct member *member,
	size_t symbol_count, struct now now);

void anti_entropy_tick(struct anti_entropy *anti_entropy, struct now now);
uint64_t anti_entropy_deadline(const struct anti_entropy *anti_entropy);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/table.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/message.h"
#include "wire/voters.h"

/*
 * One request about one key to all whose responses count, and those responses.
 * Datagrams get lost, so the request is repeated. Each request is a new round, and
 * responses to former rounds are ignored.
 *
 * A quorum is a majority of the voters. A client may ask for all live members too.
 */
struct polls {
	struct voters *voters;
	struct table by_id; /* the polls that are open */
	struct heap timers;
	struct list_id list;    /* when the polls were last woken for a new one */
	uint64_t contact_at_us; /* dead voters are not pinged again before */
};

/* The responses of the voters, or of all who were asked. */
struct tally {
	size_t asked;
	size_t needed;
	size_t counts[VOTE_ANSWER_COUNT]; /* of the latest answers */
};

struct respondent;

struct poll {
	struct polls *polls;
	bool asks_all; /* it needs all live members, beside the voters */
	/* Called after each response that changes something, and when the request is
	 * repeated. It may end or free the poll. */
	void (*proceed)(struct poll *poll, bool is_timer);
	struct settle_request request; /* its owner sets the fields about the write */

	/* The current round. */
	struct timer timer;
	uint64_t began_us;
	uint64_t reserved_us; /* when the reservations were last extended */
	size_t repeat_count;
	struct respondent *respondents; /* sorted by member */
	size_t size;
	struct tally voters;
	struct tally all;
	uint64_t stamp;  /* the highest that was reported */
	uint64_t holder; /* short id, when somebody has a lock */
};

/* Sets of answers, for poll_can_succeed(). */
#define ANSWER_BIT(answer) (1U << (answer))

void polls_init(struct polls *polls, struct voters *voters);
void polls_fini(struct polls *polls);

/* Handles a VOTE of that member. */
void polls_receive(struct polls *polls, uint64_t member, const struct message *message);

void polls_tick(struct polls *polls);
uint64_t polls_deadline(const struct polls *polls);

/* The key is borrowed. Free the poll with poll_fini(). */
void poll_init(struct poll *poll, struct polls *polls, bool asks_all, struct bytes key,
	void (*proceed)(struct poll *poll, bool is_timer));
void poll_fini(struct poll *poll);

/* Sets how many responses are needed. Returns false if no operation may begin: this
 * node has no voter list, cannot tell yet who the members are, or voters_are_mixed().
 */
bool poll_plan(struct poll *poll);

/* Begins a round. `version` is as promises_look() gives it. */
void poll_begin(struct poll *poll, enum settle_step step, struct version version,
	uint64_t life_ms);

/* Ignores further responses. The tallies stay. */
void poll_stop(struct poll *poll);

/* Stops the poll, and tells all who were asked that the attempt is over, without
 * waiting for responses. The next round is another attempt. */
void poll_release(struct poll *poll);

/* The same, but the next attempt has the same request ID. If that begins in this turn,
 * the voters pass the reservations on to it. */
void poll_restart(struct poll *poll);

/* Stops `poll`, so that `successor` continues its attempt. */
void poll_pass(struct poll *poll, struct poll *successor);

bool poll_is_open(const struct poll *poll);

/* Whether the round asks a voter list that has been replaced. */
bool poll_is_stale(const struct poll *poll);

/* Whether a quorum has given one of these answers. */
bool poll_has_quorum(const struct poll *poll, unsigned answers);

/* Whether a quorum is possible without those who have given one of these answers. */
bool poll_can_succeed(const struct poll *poll, unsigned answers);

/* The same, also without those who are dead and have not responded. */
bool poll_can_succeed_soon(const struct poll *poll, unsigned answers);

/* Repeats the request to those who have agreed if their reservations will soon expire,
 * which then last for PROMISE_LIFE_MS. */
void poll_keep_reservations(struct poll *poll);

/* Whether a live member may still be about to respond, given its round trip and this
 * much time for its disk. A voter that is known to give no votes is not awaited. */
bool poll_is_awaited(const struct poll *poll, uint64_t patience_us);

/* Whether no member that has yet to respond has sent any packet since that time.
 * Those with a bad link count as silent. */
bool poll_is_rest_silent(const struct poll *poll, uint64_t since_us);

/* For a poll that is planned: whether a majority of the voters has sent any packet
 * since that time. */
bool poll_hears_voters(const struct poll *poll, uint64_t since_us);

/* Returns what the round still needs of a voter. */
enum voter_delay poll_delay_of(const struct poll *poll, uint64_t member);

/* Whether all live members that were asked have agreed. */
bool poll_is_unanimous(const struct poll *poll);

/* For SETTLE_READ and SETTLE_COMPARE: counts those as agreed whose newer version, or
 * whose whole state, this node has got since. */
void poll_catch_up(struct poll *poll);

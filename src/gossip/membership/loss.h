/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/probe.h"

/*
 * Finds out whether this node loses many of its packets (decision 0037).
 *
 * When several probes need a retry, the node tests its link: for some seconds
 * it pings a few members, the witnesses. One that responds well ends the test, as the
 * loss is then elsewhere. The node is lossy if at least two respond badly. Pings count
 * as lost only once a later one is answered, so a dead witness proves nothing.
 *
 * A lossy node repeats the test just often enough to keep its flag.
 *
 * With a single live peer, that witness suffices, although either end may be at fault.
 * Such a result stands only until one of several witnesses responds well.
 */
#define LOSS_WITNESS_COUNT 4

struct loss_witness {
	uint64_t member; /* short id */
	int unanswered;  /* pings since its last response */
	int score;       /* rises if over a third of the pings are lost */
};

/* Begins zeroed. */
struct loss {
	unsigned retried_count; /* of recent probes, except of lossy members */
	struct loss_witness witnesses[LOSS_WITNESS_COUNT];
	size_t witness_count; /* 0 unless a test runs */
	unsigned ping_count;  /* sent to each of them */
	uint64_t next_us;     /* of a ping, or the earliest time of the next test */
	uint64_t lossy_until_us;
	bool is_ambiguous; /* that rests on a single witness */
};

/* A probe has reached its target: directly, or else through a helper. */
void loss_on_answer(
	struct loss *loss, const struct probe_answer *answer, bool is_direct);

void loss_tick(struct loss *loss, struct probes *probes, uint64_t now_us);
uint64_t loss_deadline(const struct loss *loss);

bool loss_is_high(const struct loss *loss, uint64_t now_us);

/* Whether it is high, or all witnesses of a running test have lost many pings. */
bool loss_is_likely(const struct loss *loss, uint64_t now_us);

/* Whether it is high, or a test has yet to show that it is not. */
bool loss_is_possible(const struct loss *loss, uint64_t now_us);

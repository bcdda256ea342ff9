/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct probes;
struct record_view;
struct store;

/*
 * Finds out whether members that this node lists as dead have left or been forgotten.
 * Anti-entropy does not, since the records of members that are gone are not compared.
 *
 * In a pass, this node gives its records of the dead to a live member, which responds
 * to each that loses with the one that wins. That is broadcast from here. Each pass
 * goes to the next member on the ring, after twice the pause. All but the first also
 * pause between their packets, so that idle traffic does not grow with the number of
 * the dead. The passes begin anew when a member returns, as it may have been on the
 * other side of a partition.
 *
 * Begins zeroed.
 */
struct death_review {
	uint64_t at_us;     /* when the next packet is due */
	size_t pass_count;  /* since a member has last returned */
	size_t next_member; /* the position of the pass in `members->sorted` */
};

/* A member that was dead is live again. */
void death_review_on_return(struct death_review *review, uint64_t now_us);

/* Sends the next packet of a pass that is due. */
void death_review_step(
	struct death_review *review, struct probes *probes, uint64_t now_us);

/* Returns whether a record in a GIVE is to be ignored, because it would add a member
 * that is gone. The sender may have declared a death long after the others, on which it
 * has expired by now. */
bool death_review_ignores(const struct store *store, const struct record_view *view);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "base/prng.h"
#include "format/kept.h"
#include "gossip/settle/host.h"
#include "gossip/settle/leader.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/locks.h"
#include "gossip/settle/poll.h"
#include "gossip/settle/post.h"
#include "gossip/settle/promises.h"
#include "gossip/settle/settling.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/message.h"
#include "wire/voters.h"

struct member;

/*
 * Quorum writes and locks (docs/protocol.md, §12; tests/model/ has the model). This
 * connects the modules of this directory to each other and to the node:
 *
 *	settling, locks   operations of this node, by requests to a quorum (poll)
 *	acceptor          how this node answers such requests
 *	promises, leases  what it has answered
 *	voters            who is asked
 *	leader, change    when and how this node replaces them (survey, selection)
 *	freeze            what this node has answered to such a change
 */
struct quorum {
	struct quorum_host host;
	struct prng prng;
	struct post post;
	struct voters voters;
	struct leases leases;
	struct promises promises;
	struct polls polls;
	struct locks locks;
	struct settlings settlings;
	struct leader leader;
	struct voter_list synced_list; /* received on a stream in this turn, or zero */
	/* The state was last written by 0.2 or older, which stored no leases. */
	bool lacks_leases;
};

/* This node must be a member already. */
void quorum_init(struct quorum *quorum, const struct quorum_host *host);
void quorum_fini(struct quorum *quorum);

/* Makes this node the only voter of a new lineage. */
void quorum_found(struct quorum *quorum);

/* --- rows of KEPT_OWN; see the functions in gossip/node.h --- */

enum err quorum_restore(struct quorum *quorum, const struct row *row);
void quorum_restored(struct quorum *quorum);

/* Provides the value of a row that was noted, unless it is removed. */
void quorum_fill_row(struct quorum *quorum, struct row *row);
void quorum_note_rows(struct quorum *quorum);

/* --- messages and time --- */

/* Handles a PROPOSE, VOTE, VOTERS, CHANGE or CHANGED. */
void quorum_receive(
	struct quorum *quorum, struct member *member, const struct message *message);

/* Delivers the messages that this node has sent to itself. */
void quorum_end_turn(struct quorum *quorum);

void quorum_tick(struct quorum *quorum);
uint64_t quorum_deadline(const struct quorum *quorum);

void quorum_describe(const struct quorum *quorum, struct quorum_view *ret_view);

void quorum_check(const struct quorum *quorum);

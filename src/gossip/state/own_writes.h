/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/budget.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "gossip/state/hlc.h"
#include "gossip/types.h"
#include "wire/record.h"

/*
 * The writes of this node: gives them a stamp, applies them and has them spread.
 *
 * Local programs may write so much a second, which may come all at once. Records of
 * other nodes are never refused for their rate, since the node that passes them on is
 * not the one that wrote them.
 *
 * A fact that a program writes can get a lower stamp than an earlier record of the same
 * host: the clock may be behind after a reinstallation or a snapshot restore. So the
 * fact is defended against the records that already existed when it was written. Their
 * stamps are at most the clock of the first synced member that is heard after the
 * write. A record with a higher stamp is a later write that this node has lost, and
 * wins.
 */
struct own_writes {
	struct store *store;
	struct news_list *news;
	struct hlc *hlc;
	struct budget writes; /* of local programs */
	size_t open_count;    /* facts that await own_writes_on_contact(), at most */
	struct user user;     /* see node_set_user() */
	bool is_applying;     /* the store is taking a write of this node */
};

/* Counts a write of a program against the limit. ERR_RATE when the limit is reached. */
enum err own_writes_admit(struct own_writes *own_writes, uint64_t now_us);

/* Writes a record that is held again, with what is left of its life. Does nothing when
 * it ends in this turn, or when another record counts more. */
void own_write_again(
	struct own_writes *own_writes, struct record_view *view, struct now now);

/* The clock has just observed that of a synced member. This sets the limit up to which
 * the facts written since the last call are defended. `self` is the short id of this
 * node. */
void own_writes_on_contact(struct own_writes *own_writes, uint64_t self);

/* Applies a record of this node and has it spread. A view without a stamp is given a
 * new one. `ret_hash` may be NULL. ERR_CONFLICT when the record that the key holds has
 * the largest stamp there is, so that nothing can replace it. */
enum err own_write(struct own_writes *own_writes, struct record_view *view,
	struct now now, uint64_t *ret_hash);

/* Like own_write(), for a new write whose stamp the caller has already issued. */
enum err own_write_issued(struct own_writes *own_writes, struct record_view *view,
	struct user user, uint64_t *ret_hash);

/* Deletes a key with a stamp that is only just above, so that whatever another node has
 * written meanwhile counts more. */
void own_delete(struct own_writes *own_writes, struct bytes key, struct now now);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "format/kept.h"
#include "gossip/settings.h"
#include "gossip/types.h"

/*
 * One member of a cluster as a state machine: no sockets, no clock, no files.
 *
 * Whoever drives it calls an input with the time of the turn, then takes outputs until
 * there are none, then sleeps until node_deadline(). Nothing calls back and nothing
 * re-enters. The time must not go back from one call to the next.
 *
 * What local programs ask of a node is in gossip/request.h.
 */
struct node;

/* Copies the settings. The node knows nobody yet. */
struct node *node_new(const struct settings *settings, struct now now);
void node_free(struct node *node);

/* --- what was kept: directly after node_new(), before anything else --- */

/* Takes back a row that node_next_row() once gave; tables come in their order. Records
 * that have ended, were deleted or belong to no known member are left out, and
 * node_next_row() tells to remove their rows. Rows of KEPT_OWN that are not the node's
 * are ignored. Rows of KEPT_TOMBSTONE may update or remove earlier ones. ERR_MALFORMED
 * for anything else. */
enum err node_restore(struct node *node, const struct row *row, struct now now);

/* Provides the value of the row OLD_WRITERS_KEY, which the node borrows for as long as
 * it answers requests. */
void node_set_old_writers(struct node *node, struct bytes old_writers);

/* Takes back a peer that node_next_peer() once gave. NULL stands for peers that could
 * not be read, and only tells the node that it has been in a cluster. */
void node_restore_peer(struct node *node, const struct remembered_peer *peer);

/* All rows and peers were taken back. Members that were alive then count as alive until
 * they do not answer, and some are asked at once what has changed since. */
void node_restored(struct node *node, struct now now);

/* Inputs can arrive from now on. The time that restoring took does not count as time in
 * which no peer has responded. */
void node_listening(struct node *node, struct now now);

/* --- datagrams and time --- */

/* A datagram came in. What is malformed, foreign, too old or too new is dropped and
 * counted. */
void node_receive(struct node *node, const struct address *from, struct bytes datagram,
	struct now now);

/* Does what is due by now, if anything is. */
void node_tick(struct node *node, struct now now);

/* When node_tick() should be called at the latest, on the monotonic clock;
 * DEADLINE_NONE when nothing is planned. */
uint64_t node_deadline(const struct node *node);

/* --- streams: reliable, ordered, numbered by the node --- */

/* Somebody opened a stream to this node. ERR_BUSY: refuse it. */
enum err node_stream_accept(struct node *node, const struct address *from,
	struct now now, uint32_t *ret_stream);

/* A stream asked for by OUTPUT_STREAM_OPEN is established. */
void node_stream_connected(struct node *node, uint32_t stream, struct now now);

/* Bytes came in, in any portions. Anything but ERR_OK: the peer broke the format; the
 * driver closes the stream, the node has forgotten it. */
enum err node_stream_receive(
	struct node *node, uint32_t stream, struct bytes bytes, struct now now);

/* Takes up to `size` bytes to send, as soon as the stream can carry them; 0 for none
 * now, OUTPUT_STREAM_WAKE tells when there are some again. */
size_t node_stream_fill(struct node *node, uint32_t stream, uint8_t *data, size_t size);

/* The stream is gone: closed by the peer, broken, or never established. */
void node_stream_closed(struct node *node, uint32_t stream, struct now now);

/* --- addresses that the driver finds --- */

/* One of the seeds was looked up: its addresses, or none when it has none now. */
void node_seed(struct node *node, const struct address *addresses, size_t count,
	struct now now);

/* Packets to a seed leave the host from that address, with the port of the node. */
void node_route(struct node *node, const struct address *source, struct now now);

/* --- what is to be kept, when settings.keeps --- */

/*
 * The state as rows for a disk. The driver asks for the next row when the disk can take
 * one; only then it is made, from the state as it is. So a slow disk costs the node no
 * more memory than the keys of what has changed.
 */

/* The next row that has changed since it was given last, valid until the next call on
 * the node; false when there is none. */
bool node_next_row(struct node *node, struct row *ret_row);

struct changes node_changes(const struct node *node);

/* Reports that the changes up to this number are flushed, and whether the disk fails.
 * OUTPUT_FLUSH asks for a flush. A call without news costs nothing. */
void node_flushed(struct node *node, uint64_t number, bool is_failing, struct now now);

/* Gives up the vote, because the node may have lost what it has promised. It votes
 * again once a change of the voters has readmitted it. */
void node_abstain(struct node *node, struct now now);

/* Has node_next_row() give all rows again, after those that have changed. */
void node_tell_all(struct node *node);

/* Estimates how many bytes all rows take on disk, to within about a tenth. */
uint64_t node_rows_size(const struct node *node);

/* What the driver keeps with the rows for the settings of the next start: the largest
 * stamp known so far, and for how long nodes have run on this state. */
uint64_t node_stamp(const struct node *node);
uint64_t node_up_ms(const struct node *node);

/* To be kept as well, but never before all rows that have changed until now. */
enum init_state node_init_state(const struct node *node);

/* Changes when the peers that node_next_peer() gives have to be kept again. */
uint64_t node_peers_version(const struct node *node);

/* --- outputs --- */

/* Ends the turn, which pushes the writes that are new in it, and takes the next output:
 * valid until the next call on this node, NULL when there is none. */
const struct output *node_take_output(struct node *node);

/* Asserts the invariants of all parts: for tests and the simulator. */
void node_check(const struct node *node);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/now.h"

struct outputs;

/*
 * Decides which takers of large records this node serves. Takers that share its link
 * all finish late, whereas one that has the link to itself soon serves others, so that
 * the holders double with each copy. So uploads wait in a queue for a slot, and there
 * is only one slot unless more of them raise the delivered rate.
 *
 * Socket buffers hide that rate, so takers send receipts. A slot allows one window of
 * unacknowledged bytes, a little more than the link needs. An upload that has less than
 * that left shares its slot with the next ones; on a fast network, all of them fit.
 *
 * The rate is measured in periods. While takers wait, the slots are doubled for one
 * period, and stay if the rate rises: then the takers were the bottleneck. Otherwise
 * the next trial waits for a while. A slot is removed when the oldest upload ends, and
 * all but one when the rate collapses.
 */

/* Offsets in the record: received <= sent <= size. */
struct upload {
	TAILQ_ENTRY(upload) entry;
	uint32_t stream;
	uint64_t host; /* of the taker; see address_host() */
	size_t size;
	size_t sent;
	size_t received;
	size_t limit;          /* how far it may send */
	uint64_t sampled_us;   /* when the part was sent that is timed; 0 for none */
	bool is_sampled_alone; /* no other upload had bytes in flight then */
	uint64_t busy_at_us;   /* when to send BUSY, if it still waits then */
	bool owes_busy;        /* that time has come, and the stream was woken */
};

struct uploads {
	const struct now *now;
	struct outputs *outputs;
	TAILQ_HEAD(, upload) queue;
	size_t slot_count;
	size_t waiting_count; /* of uploads without a slot */
	bool is_full;         /* another upload would have to wait */

	/* The round trip, with what other traffic has queued on the path. */
	uint64_t sample_us;    /* from a part with nothing ahead of it to its receipt */
	uint64_t sample_at_us; /* when the next one is taken */
	uint64_t farthest_us;  /* of the takers since the queue was empty, by pings */

	uint64_t period_us;    /* when the current period began */
	uint64_t received_len; /* since then */
	uint64_t rate;         /* in the last period, in bytes per second */
	uint64_t best_rate;    /* with these slots and takers, before a trial */
	size_t trial_count;    /* of the slots that were added for this period */
	uint64_t hold_until_us;
};

void uploads_init(
	struct uploads *uploads, const struct now *now, struct outputs *outputs);

/* Queues an upload whose stream, host, size and `sent` are set, for a taker with the
 * round trip `path_us`. Returns false if too many would wait ahead of it. The caller
 * owns it, and removes it before freeing it. */
bool uploads_add(struct uploads *uploads, struct upload *upload, uint64_t path_us);
void uploads_remove(struct uploads *uploads, struct upload *upload);

/* Returns the length of the next part, at most `len_max`, which the caller then adds to
 * `sent`. Returns 0 if none may be sent now; the stream is woken when that changes. */
size_t uploads_next_part(
	struct uploads *uploads, struct upload *upload, size_t len_max);

/* Returns whether the taker is to be sent BUSY now. */
bool uploads_take_busy(const struct uploads *uploads, struct upload *upload);

/* Handles a receipt. Returns false if it is not for bytes in flight. */
bool uploads_on_receipt(
	struct uploads *uploads, struct upload *upload, uint64_t offset);

void uploads_tick(struct uploads *uploads);
uint64_t uploads_deadline(const struct uploads *uploads);

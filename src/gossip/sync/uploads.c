/* SPDX-License-Identifier: MIT */
#include "gossip/sync/uploads.h"

#include <assert.h>

#include "base/heap.h"
#include "base/min_max.h"
#include "gossip/membership/distance.h"
#include "gossip/outputs.h"
#include "gossip/types.h"

/* The window covers the time that a taker may need for a receipt and two round trips,
 * so that the rate can grow. Of a queue that other traffic has built, only this much
 * counts twice: probes and locks wait behind the window. */
#define RECEIPT_DELAY_US (50 * MS_US)
#define QUEUE_GROWTH_US (100 * MS_US)
#define WINDOW_SIZE_MIN ((size_t)4 * 1024)
#define WINDOW_SIZE_MAX ((size_t)64 * 1024 * 1024)
#define WINDOW_PART_COUNT 3

/* The part that is timed, and by how much more than double the round trip can grow. */
#define SAMPLE_LEN ((size_t)512)
#define SAMPLE_STEP_US (20 * MS_US)

/* The time between two samples, each of which leaves the link idle for a round trip. */
#define SAMPLE_INTERVAL_US (2 * SECOND_US)
#define SAMPLE_ROUND_TRIP_COUNT 10

/* The window grows at most by this factor in a round trip, since the first receipts may
 * only reflect the burst of a token bucket. */
#define GROWTH_FACTOR 8

/* A period lasts this long plus three round trips. It ends with a receipt once it has
 * delivered enough for a measurement, or else after the timeout plus the time that this
 * needs at the best rate, counted as at least that of a very slow link. */
#define PERIOD_US (150 * MS_US)
#define PERIOD_LEN_MIN ((size_t)8 * 1024)
#define PERIOD_RATE_MIN 4096
#define PERIOD_TIMEOUT_US (500 * MS_US)

/* For how many periods there is no other trial after one has failed. */
#define HOLD_PERIOD_COUNT 16

/* A trial succeeds if each new slot brings this share of what an old one did. */
#define GAIN_PERCENT 40

/* Further takers are turned away, since each one costs a stream and its BUSY. */
#define WAITING_COUNT_MAX 8

/* Shorter than the silence after which either end suspects the path. */
#define BUSY_INTERVAL_US (800 * MS_US)

void
uploads_init(struct uploads *uploads, const struct now *now, struct outputs *outputs)
{
	*uploads = (struct uploads){.now = now, .outputs = outputs, .slot_count = 1};
	TAILQ_INIT(&uploads->queue);
}

/* --- the window --- */

static uint64_t
round_trip_us(const struct uploads *uploads)
{
	uint64_t us = max(uploads->sample_us, uploads->farthest_us);

	return min(us, RESPONSE_TIME_MAX_US);
}

static uint64_t
horizon_us(const struct uploads *uploads)
{
	uint64_t us = round_trip_us(uploads);
	uint64_t growth_us = uploads->farthest_us + QUEUE_GROWTH_US;

	return RECEIPT_DELAY_US + us + min(us, growth_us);
}

static uint64_t
period_length_us(const struct uploads *uploads)
{
	return PERIOD_US + 3 * round_trip_us(uploads);
}

static void
plan_sample(struct uploads *uploads)
{
	uploads->sample_at_us = uploads->now->mono_us + SAMPLE_INTERVAL_US +
				SAMPLE_ROUND_TRIP_COUNT * round_trip_us(uploads);
}

static uint64_t
rate_so_far(const struct uploads *uploads)
{
	uint64_t elapsed_us = uploads->now->mono_us - uploads->period_us;

	return uploads->received_len * SECOND_US /
	       max(elapsed_us, horizon_us(uploads) / GROWTH_FACTOR);
}

static size_t
window_size(const struct uploads *uploads)
{
	uint64_t rate = max(rate_so_far(uploads), uploads->rate);
	uint64_t size = max(rate * horizon_us(uploads) / SECOND_US, WINDOW_SIZE_MIN);

	return size < WINDOW_SIZE_MAX ? (size_t)size : WINDOW_SIZE_MAX;
}

static bool
is_waiting(const struct upload *upload)
{
	return upload->limit <= upload->received && upload->sent == upload->received &&
	       upload->sent < upload->size;
}

static void
wake(const struct uploads *uploads, const struct upload *upload)
{
	outputs_stream(uploads->outputs, OUTPUT_STREAM_WAKE, upload->stream, NULL);
}

/* Gives the slots to the first uploads. */
static void
schedule(struct uploads *uploads)
{
	size_t window = window_size(uploads);
	uint64_t room = (uint64_t)uploads->slot_count * window;
	struct upload *upload;

	uploads->waiting_count = 0;
	TAILQ_FOREACH(upload, &uploads->queue, entry)
	{
		size_t share = min(window, upload->size - upload->received);
		size_t limit = upload->received + (share < room ? share : (size_t)room);

		uploads->waiting_count += room == 0;
		room -= limit - upload->received;
		if (limit > upload->limit && limit > upload->sent)
			wake(uploads, upload);
		upload->limit = limit;
	}
	uploads->is_full = room == 0;
}

/* --- the number of slots --- */

static void
begin_period(struct uploads *uploads)
{
	uploads->period_us = uploads->now->mono_us;
	uploads->received_len = 0;
}

static bool
has_gained(const struct uploads *uploads, uint64_t rate, size_t added, size_t before)
{
	return rate > uploads->best_rate +
			      uploads->best_rate * GAIN_PERCENT / 100 * added / before;
}

static void
begin_trial(struct uploads *uploads)
{
	uploads->trial_count = min(uploads->slot_count, uploads->waiting_count);
	uploads->slot_count += uploads->trial_count;
}

static void
end_trial(struct uploads *uploads, uint64_t rate)
{
	size_t added = uploads->trial_count;

	uploads->trial_count = 0;
	if (has_gained(uploads, rate, added, uploads->slot_count - added))
		begin_trial(uploads);
	else
		uploads->slot_count -= added;
	if (uploads->trial_count == 0)
		uploads->hold_until_us = uploads->now->mono_us +
					 HOLD_PERIOD_COUNT * period_length_us(uploads);
}

static void
start_over(struct uploads *uploads)
{
	uploads->slot_count = 1;
	uploads->trial_count = 0;
	uploads->best_rate = uploads->hold_until_us = uploads->sample_at_us = 0;
}

/* Trials compare with the best rate, which losses and other traffic do not lower, once
 * it has stopped rising. If it is out of reach, the link or the takers have changed. */
static void
adjust_slots(struct uploads *uploads, uint64_t rate)
{
	if (uploads->trial_count != 0)
		end_trial(uploads, rate);
	else if (rate < uploads->best_rate / 2)
		start_over(uploads);
	else if (uploads->now->mono_us >= uploads->hold_until_us &&
		 !has_gained(uploads, rate, 1, 1))
		begin_trial(uploads);
	uploads->best_rate = max(uploads->best_rate, rate);
}

static void
end_period(struct uploads *uploads)
{
	struct upload *first = TAILQ_FIRST(&uploads->queue);
	uint64_t rate = rate_so_far(uploads);

	/* A taker that has stalled loses its place. */
	if (uploads->received_len == 0) {
		TAILQ_REMOVE(&uploads->queue, first, entry);
		TAILQ_INSERT_TAIL(&uploads->queue, first, entry);
		start_over(uploads);
	} else {
		adjust_slots(uploads, rate);
	}
	uploads->rate = rate;
	begin_period(uploads);
}

/* --- uploads --- */

static bool
has_host_before(const struct uploads *uploads, uint64_t host, const struct upload *end)
{
	const struct upload *upload = TAILQ_FIRST(&uploads->queue);

	while (upload != end && upload->host != host)
		upload = TAILQ_NEXT(upload, entry);
	return upload != end;
}

/* Returns the upload before which one of that host belongs; NULL for the end. A host's
 * first one passes the further ones of others, so that nobody can block the queue. */
static struct upload *
find_place(const struct uploads *uploads, uint64_t host, size_t *ret_waiting_count)
{
	bool is_first = !has_host_before(uploads, host, NULL);
	struct upload *upload;

	*ret_waiting_count = 0;
	TAILQ_FOREACH(upload, &uploads->queue, entry)
	{
		if (is_first && has_host_before(uploads, upload->host, upload))
			break;
		*ret_waiting_count += upload->limit == upload->received;
	}
	return upload;
}

bool
uploads_add(struct uploads *uploads, struct upload *upload, uint64_t path_us)
{
	size_t waiting_count;
	struct upload *next = find_place(uploads, upload->host, &waiting_count);

	assert(upload->sent < upload->size);
	if (waiting_count >= WAITING_COUNT_MAX)
		return false;
	if (TAILQ_EMPTY(&uploads->queue)) {
		begin_period(uploads);
		uploads->farthest_us = path_us;
		plan_sample(uploads);
	} else if (path_us > uploads->farthest_us) {
		uploads->farthest_us = path_us;
	}
	upload->received = upload->sent;
	upload->busy_at_us = uploads->now->mono_us;
	if (next != NULL)
		TAILQ_INSERT_BEFORE(next, upload, entry);
	else
		TAILQ_INSERT_TAIL(&uploads->queue, upload, entry);
	schedule(uploads);
	return true;
}

void
uploads_remove(struct uploads *uploads, struct upload *upload)
{
	/* The oldest upload is the slowest, for which a slot was added. */
	if (upload == TAILQ_FIRST(&uploads->queue) &&
		uploads->slot_count - uploads->trial_count > 1) {
		uploads->slot_count--;
		uploads->hold_until_us = 0;
	}
	TAILQ_REMOVE(&uploads->queue, upload, entry);
	if (TAILQ_EMPTY(&uploads->queue)) {
		/* An unfinished period shows only what the link can do at least. */
		if (rate_so_far(uploads) > uploads->rate)
			uploads->rate = rate_so_far(uploads);
		uploads->slot_count = 1;
		uploads->trial_count = 0;
	}
	schedule(uploads);
}

static bool
has_bytes_in_flight(const struct uploads *uploads)
{
	const struct upload *upload;

	TAILQ_FOREACH(upload, &uploads->queue, entry)
	{
		if (upload->sent != upload->received)
			return true;
	}
	return false;
}

size_t
uploads_next_part(struct uploads *uploads, struct upload *upload, size_t len_max)
{
	size_t len = min(len_max, window_size(uploads) / WINDOW_PART_COUNT);
	uint64_t now_us = uploads->now->mono_us;
	bool samples = now_us >= uploads->sample_at_us;

	if (upload->limit <= upload->sent || upload->sampled_us != 0)
		return 0;
	/* Receipts make room for a whole part, or empty the link for a sample. */
	if (upload->sent != upload->received &&
		(samples || len > upload->limit - upload->sent))
		return 0;
	if (samples) {
		len = min(len, SAMPLE_LEN);
		upload->sampled_us = now_us;
		upload->is_sampled_alone = !has_bytes_in_flight(uploads);
		plan_sample(uploads);
	}
	upload->busy_at_us = now_us;
	return min(len, upload->limit - upload->sent);
}

bool
uploads_take_busy(const struct uploads *uploads, struct upload *upload)
{
	upload->owes_busy = false;
	if (!is_waiting(upload) || uploads->now->mono_us < upload->busy_at_us)
		return false;
	upload->busy_at_us = uploads->now->mono_us + BUSY_INTERVAL_US;
	return true;
}

/* A part that TCP had to retransmit takes far longer than a round trip, so a long
 * sample needs others to confirm it. */
static void
take_sample(struct uploads *uploads, uint64_t sample_us)
{
	uint64_t most_us = 2 * round_trip_us(uploads) + SAMPLE_STEP_US;

	uploads->sample_us = min(sample_us, most_us);
	if (sample_us > most_us)
		uploads->sample_at_us = 0;
}

bool
uploads_on_receipt(struct uploads *uploads, struct upload *upload, uint64_t offset)
{
	uint64_t now_us = uploads->now->mono_us;

	if (offset <= upload->received || offset > upload->sent)
		return false;
	/* A window that covered its own queue would keep growing. */
	if (upload->sampled_us != 0 &&
		(upload->is_sampled_alone ||
			now_us - upload->sampled_us < uploads->sample_us))
		take_sample(uploads, now_us - upload->sampled_us);
	upload->sampled_us = 0;
	uploads->received_len += offset - upload->received;
	upload->received = (size_t)offset;
	if (uploads->received_len >= PERIOD_LEN_MIN &&
		now_us - uploads->period_us >= period_length_us(uploads))
		end_period(uploads);
	schedule(uploads);
	wake(uploads, upload);
	return true;
}

/* --- time --- */

static uint64_t
timeout_us(const struct uploads *uploads)
{
	uint64_t rate = max(uploads->best_rate, PERIOD_RATE_MIN);
	uint64_t needed_us =
		uploads->best_rate == 0 ? 0 : PERIOD_LEN_MIN * SECOND_US / rate;

	if (TAILQ_EMPTY(&uploads->queue))
		return DEADLINE_NONE;
	return uploads->period_us + period_length_us(uploads) + needed_us +
	       PERIOD_TIMEOUT_US;
}

static uint64_t
busy_due_us(const struct upload *upload)
{
	return is_waiting(upload) && !upload->owes_busy ? upload->busy_at_us
							: DEADLINE_NONE;
}

void
uploads_tick(struct uploads *uploads)
{
	struct upload *upload;

	if (uploads->now->mono_us >= timeout_us(uploads)) {
		end_period(uploads);
		schedule(uploads);
	}
	TAILQ_FOREACH(upload, &uploads->queue, entry)
	{
		if (uploads->now->mono_us < busy_due_us(upload))
			continue;
		upload->owes_busy = true;
		wake(uploads, upload);
	}
}

uint64_t
uploads_deadline(const struct uploads *uploads)
{
	uint64_t deadline_us = timeout_us(uploads);
	const struct upload *upload;

	TAILQ_FOREACH(upload, &uploads->queue, entry)
	{
		if (busy_due_us(upload) < deadline_us)
			deadline_us = busy_due_us(upload);
	}
	return deadline_us;
}

/* SPDX-License-Identifier: MIT */
#include "gossip/sync/uploads.h"

#include "base/heap.h"
#include "gossip/outputs.h"
#include "gossip/sync/fetch.h"
#include "run.h"

/*
 * A holder whose link is shared equally by the takers with bytes in flight, as far as
 * their own links allow. Rates are in bytes per millisecond, which is one step.
 */

#define TAKER_COUNT_MAX 10
#define SIZE 1000000
#define RATE ((size_t)500)
#define COPY_MS (SIZE / RATE)

struct taker {
	struct upload upload;
	size_t rate;
	size_t arrived;
	uint64_t done_ms;
	size_t busy_count;
};

static struct now now;
static struct outputs outputs;
static struct uploads uploads;
static struct taker takers[TAKER_COUNT_MAX];
static size_t taker_count;
static size_t link_rate;
static uint64_t elapsed_ms;
static size_t in_flight_max;

static void
set_up(void)
{
	now = (struct now){.mono_us = 100 * SECOND_US};
	outputs = (struct outputs){0};
	uploads_init(&uploads, &now, &outputs);
	taker_count = in_flight_max = 0;
	elapsed_ms = 0;
	link_rate = RATE;
}

static void
tear_down(void)
{
	outputs_fini(&outputs);
}

static bool
add_taker(size_t rate)
{
	struct taker *taker = &takers[taker_count++];

	*taker = (struct taker){
		.upload = {.stream = (uint32_t)taker_count, .size = SIZE},
		.rate = rate};
	return uploads_add(&uploads, &taker->upload, 0);
}

static void
send_parts(struct taker *taker)
{
	struct upload *upload = &taker->upload;
	size_t len;

	taker->busy_count += uploads_take_busy(&uploads, upload);
	while (upload->sent < SIZE) {
		len = SIZE - upload->sent < PART_SIZE ? SIZE - upload->sent : PART_SIZE;
		len = uploads_next_part(&uploads, upload, len);
		if (len == 0)
			break;
		upload->sent += len;
	}
}

static bool
can_take(const struct taker *taker, size_t taken)
{
	return taker->arrived < taker->upload.sent && taken < taker->rate;
}

static void
carry(void)
{
	size_t taken[TAKER_COUNT_MAX] = {0};
	size_t left = link_rate;

	for (size_t before = 0; left > 0 && left != before;) {
		before = left;
		for (size_t i = 0; i < taker_count && left > 0; i++) {
			if (!can_take(&takers[i], taken[i]))
				continue;
			takers[i].arrived++;
			taken[i]++;
			left--;
		}
	}
}

static void
acknowledge(struct taker *taker)
{
	struct upload *upload = &taker->upload;

	if (taker->arrived == upload->received ||
		(taker->arrived < upload->sent &&
			taker->arrived < upload->received + 1400))
		return;
	ck_assert(uploads_on_receipt(&uploads, upload, taker->arrived));
	if (taker->arrived < SIZE)
		return;
	taker->done_ms = elapsed_ms;
	uploads_remove(&uploads, upload);
}

/* Only a stream that was woken sends. */
static void
run_ms(uint64_t span_ms)
{
	for (uint64_t end_ms = elapsed_ms + span_ms; elapsed_ms < end_ms;) {
		const struct output *output;
		size_t in_flight = 0;

		if (now.mono_us >= uploads_deadline(&uploads))
			uploads_tick(&uploads);
		while ((output = outputs_next(&outputs)) != NULL)
			if (takers[output->stream - 1].done_ms == 0)
				send_parts(&takers[output->stream - 1]);
		now.mono_us += MS_US;
		elapsed_ms++;
		carry();
		for (size_t i = 0; i < taker_count; i++) {
			in_flight += takers[i].upload.sent - takers[i].arrived;
			acknowledge(&takers[i]);
		}
		if (in_flight > in_flight_max)
			in_flight_max = in_flight;
	}
}

static void
assert_done_by(size_t taker, uint64_t ms)
{
	ck_assert_uint_ne(takers[taker].done_ms, 0);
	ck_assert_uint_le(takers[taker].done_ms, ms);
}

START_TEST(a_full_link_serves_one_taker_after_the_other)
{
	for (size_t i = 0; i < 4; i++)
		ck_assert(add_taker(RATE));
	run_ms(5 * COPY_MS);
	for (size_t i = 0; i < 4; i++)
		assert_done_by(i, (i + 1) * COPY_MS + COPY_MS / 10);
	ck_assert_uint_eq(takers[0].busy_count, 0);
	ck_assert_uint_ge(takers[3].busy_count, 3 * COPY_MS / 1000);
	ck_assert_uint_le(in_flight_max, 150 * RATE);
	ck_assert_uint_eq(uploads_deadline(&uploads), DEADLINE_NONE);
}
END_TEST

START_TEST(slower_takers_are_served_together)
{
	link_rate = 10 * RATE;
	for (size_t i = 0; i < 6; i++)
		ck_assert(add_taker(RATE));
	run_ms(2 * COPY_MS);
	for (size_t i = 0; i < 6; i++)
		assert_done_by(i, COPY_MS * 3 / 2);
}
END_TEST

START_TEST(a_slow_or_stalled_taker_does_not_hold_up_the_others)
{
	ck_assert(add_taker(_i == 0 ? RATE / 16 : 0));
	for (size_t i = 1; i <= 3; i++)
		ck_assert(add_taker(RATE));
	run_ms(5 * COPY_MS);
	assert_done_by(1, COPY_MS * 3 / 2);
	assert_done_by(3, COPY_MS * 4);
}
END_TEST

START_TEST(nor_does_a_slow_taker_after_a_fast_one)
{
	ck_assert(add_taker(RATE));
	ck_assert(add_taker(RATE / 16));
	ck_assert(add_taker(RATE));
	run_ms(3 * COPY_MS);
	assert_done_by(2, COPY_MS * 3);
}
END_TEST

START_TEST(a_link_that_slows_down_returns_to_one_slot)
{
	link_rate = 2 * RATE;
	for (size_t i = 0; i < 2; i++)
		ck_assert(add_taker(RATE));
	run_ms(COPY_MS / 2);
	ck_assert_uint_eq(uploads.slot_count, 2);
	link_rate = RATE / 10;
	run_ms(8000);
	ck_assert_uint_eq(uploads.slot_count, 1);
}
END_TEST

START_TEST(a_full_queue_turns_takers_away)
{
	for (size_t i = 0; i < 9; i++)
		ck_assert(add_taker(RATE));
	ck_assert(uploads.is_full);
	ck_assert(!add_taker(RATE));
}
END_TEST

START_TEST(a_host_with_many_idle_streams_does_not_block_the_queue)
{
	struct taker *other = &takers[TAKER_COUNT_MAX - 1];

	for (size_t i = 0; i < TAKER_COUNT_MAX - 1; i++)
		ck_assert(add_taker(i == 0 ? 5 : 0));
	*other = (struct taker){
		.upload = {.stream = (uint32_t)++taker_count, .host = 2, .size = SIZE},
		.rate = RATE};
	ck_assert(uploads_add(&uploads, &other->upload, 0));
	run_ms(3 * COPY_MS);
	assert_done_by(TAKER_COUNT_MAX - 1, 3 * COPY_MS);
}
END_TEST

START_TEST(a_receipt_has_to_be_for_bytes_in_flight)
{
	struct upload *upload = &takers[0].upload;

	ck_assert(add_taker(0));
	run_ms(1);
	ck_assert(!uploads_on_receipt(&uploads, upload, 0));
	ck_assert(!uploads_on_receipt(&uploads, upload, upload->sent + 1));
	ck_assert(uploads_on_receipt(&uploads, upload, upload->sent));
	ck_assert(!uploads_on_receipt(&uploads, upload, upload->sent));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("uploads");
	TCase *tcase = add_case(suite, "uploads");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_full_link_serves_one_taker_after_the_other);
	tcase_add_test(tcase, slower_takers_are_served_together);
	tcase_add_loop_test(
		tcase, a_slow_or_stalled_taker_does_not_hold_up_the_others, 0, 2);
	tcase_add_test(tcase, nor_does_a_slow_taker_after_a_fast_one);
	tcase_add_test(tcase, a_link_that_slows_down_returns_to_one_slot);
	tcase_add_test(tcase, a_full_queue_turns_takers_away);
	tcase_add_test(tcase, a_host_with_many_idle_streams_does_not_block_the_queue);
	tcase_add_test(tcase, a_receipt_has_to_be_for_bytes_in_flight);
	return run_suite(suite);
}

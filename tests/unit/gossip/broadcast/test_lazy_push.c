/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/lazy_push.h"

#include "plumtree_bench.h"

/* Who is told of a write, and when, while nothing is lost and after a loss. */

/* After what time a write is announced while nothing is lost. */
#define SECOND_ROUND_US (60 * MS_US)
#define THIRD_ROUND_US (180 * MS_US)

/* How much later the node may wake up for the first and for the others. */
#define FIRST_SLACK_US (10 * MS_US)
#define SLACK_US (40 * MS_US)

#define ANNOUNCE_AGAIN_US (15 * MS_US)

#define NODE_COUNT 30

/* Who stands behind this node on a ring, and before it on the first one. */
static unsigned next[RING_COUNT_MAX];
static unsigned previous;

static unsigned
number_at(size_t place)
{
	const struct member *member = bench.node->overlay.places[place];

	for (unsigned i = 2; i <= NODE_COUNT; i++)
		if (bench_member(&bench, i) == member)
			return i;
	ck_abort_msg("nobody stands there");
	return 0;
}

static void
set_up_rings(void)
{
	set_up();
	for (unsigned i = 5; i <= NODE_COUNT; i++)
		sample_join(bench.node, i, bench_now(&bench));
	graft_all();
	ck_assert_uint_eq(bench.node->overlay.ring_count, 3);
	for (size_t ring = 0; ring < 3; ring++)
		next[ring] = number_at(2 * ring);
	previous = number_at(1);
	ck_assert_uint_ne(next[0], next[1]);
	ck_assert_uint_ne(next[0], next[2]);
	ck_assert_uint_ne(next[1], next[2]);
	for (size_t ring = 0; ring < 3; ring++)
		ck_assert_uint_ne(previous, next[ring]);
	wait_until_quiet();
}

/* Time passes until `at_us` after the write, and only these are told then; 0 for
 * nobody. */
static void
expect_told_at(uint64_t write_us, uint64_t at_us, unsigned first, unsigned second)
{
	bench_pass_us(&bench, write_us + at_us - bench.time_us - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 0), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 0),
		(size_t)(first != 0) + (second != 0));
	if (first != 0)
		ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, first), 1);
	if (second != 0)
		ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, second), 1);
}

/* --- while nothing is lost --- */

START_TEST(a_write_before_a_silence_is_announced_three_times)
{
	uint64_t write_us = bench.time_us;

	bench_set(&bench, "k", "v");
	expect_told_at(write_us, QUIET_US, next[0], 0);
	expect_told_at(write_us, SECOND_ROUND_US, next[1], previous);
	expect_told_at(write_us, THIRD_ROUND_US, next[2], previous);
	ck_assert_uint_eq(lazy_push_deadline(&plumtree->lazy_push), DEADLINE_NONE);
}
END_TEST

START_TEST(who_has_told_this_node_is_not_told)
{
	uint64_t write_us = bench.time_us;
	uint64_t hash = bench_set(&bench, "k", "v");

	expect_told_at(write_us, QUIET_US, next[0], 0);
	tell_hash(previous, MESSAGE_IHAVE, hash);
	expect_told_at(write_us, SECOND_ROUND_US, next[1], 0);
	expect_told_at(write_us, THIRD_ROUND_US, next[2], 0);
}
END_TEST

/* Whoever lacks the write before notices it by the next one's announcements. */
START_TEST(before_the_next_write_only_the_one_before_is_told)
{
	uint64_t write_us = bench.time_us;
	uint64_t next_us = write_us + SECOND_ROUND_US - MS_US;

	bench_set(&bench, "k", "v");
	expect_told_at(write_us, QUIET_US, next[0], 0);
	bench_pass_us(&bench, next_us - bench.time_us);
	bench_set(&bench, "l", "v");
	expect_told_at(write_us, SECOND_ROUND_US, previous, 0);
	expect_told_at(next_us, QUIET_US, next[0], 0);
}
END_TEST

START_TEST(while_writes_follow_each_other_one_ring_is_enough)
{
	size_t counts[3] = {0};

	for (unsigned i = 0; i < 20; i++) {
		bench_set(&bench, sample_name(i), "v");
		for (uint64_t us = 0; us < 50 * MS_US; us += MS_US) {
			bench_pass_us(&bench, MS_US);
			for (size_t ring = 0; ring < 3; ring++)
				counts[ring] +=
					sent_count(sent, MESSAGE_IHAVE, next[ring]);
		}
	}
	ck_assert_uint_eq(counts[0], 20);
	ck_assert_uint_eq(counts[1], 0);
	ck_assert_uint_eq(counts[2], 0);
}
END_TEST

START_TEST(writes_are_announced_together)
{
	uint64_t write_us = bench.time_us;

	bench_set(&bench, "k", "v");
	bench_pass_us(&bench, QUIET_US - 1);
	bench_set(&bench, "l", "v");
	expect_told_at(write_us, QUIET_US, next[0], 0);
	ck_assert_uint_eq(sent_message(sent, MESSAGE_IHAVE, next[0]).hashes.count, 2);
}
END_TEST

/* A node wakes up for the first announcement alone. The others go out when it does for
 * another reason, if that is soon. */
START_TEST(announcements_wait_for_another_reason_to_wake_up)
{
	uint64_t start_us = bench_now(&bench).mono_us;

	bench_set(&bench, "k", "v");
	ck_assert_uint_eq(lazy_push_deadline(&plumtree->lazy_push),
		start_us + QUIET_US + FIRST_SLACK_US);
	bench_pass_us(&bench, QUIET_US);
	ck_assert_uint_eq(lazy_push_deadline(&plumtree->lazy_push),
		start_us + SECOND_ROUND_US + SLACK_US);
}
END_TEST

/* --- after a loss --- */

START_TEST(a_loss_brings_announcements_forward)
{
	uint64_t write_us = bench.time_us;

	bench_set(&bench, "k", "v");
	make_lazy(next[1]);
	bench_pass_us(&bench, 2 * MS_US);
	plumtree_on_loss(plumtree, bench_now(&bench).mono_us);
	expect_told_at(write_us, 2 * MS_US + IHAVE_INTERVAL_US, next[1], 0);
	bench_pass_us(&bench, ANNOUNCE_AGAIN_US);
	ck_assert_uint_eq(
		sent_count(sent, MESSAGE_IHAVE, 0), bench.node->overlay.count);
}
END_TEST

START_TEST(who_is_asked_for_a_record_announces_others_soon)
{
	uint64_t write_us = bench.time_us;

	bench_set(&bench, "k", "v");
	make_lazy(next[1]);
	bench_pass_us(&bench, 2 * MS_US);
	tell_hash(next[0], MESSAGE_GRAFT, 77);
	expect_told_at(write_us, 2 * MS_US + IHAVE_INTERVAL_US, next[1], 0);
	ck_assert(!lazy_push_is_lossy(&plumtree->lazy_push, bench_now(&bench).mono_us));
}
END_TEST

START_TEST(a_record_that_was_requested_on_its_way_is_announced_soon)
{
	struct record_view view = write_of_2(2);
	uint64_t write_us = bench.time_us;

	make_lazy(next[1]);
	tell_record(next[0], &view, WIRE_HOPS_MAX, COURSE_WIDE);
	expect_told_at(write_us, IHAVE_INTERVAL_US, next[1], 0);
	ck_assert(!lazy_push_is_lossy(&plumtree->lazy_push, bench_now(&bench).mono_us));
}
END_TEST

START_TEST(a_loss_also_brings_the_second_announcement_forward)
{
	bench_set(&bench, "k", "v");
	bench_pass_us(&bench, QUIET_US);
	plumtree_on_loss(plumtree, bench_now(&bench).mono_us);
	bench_pass_us(&bench, ANNOUNCE_AGAIN_US);
	ck_assert_uint_eq(
		sent_count(sent, MESSAGE_IHAVE, 0), bench.node->overlay.count);
}
END_TEST

/* Probes member 2, and has it answer the latest ping after that time. Whether that
 * counts as a loss. */
static bool
is_lossy_after_answer(uint64_t us)
{
	struct message ack = {.type = MESSAGE_ACK};

	probes_start(&bench.node->probes, PROBE_ROUND, bench_member(&bench, 2),
		bench_now(&bench).mono_us);
	bench_take(&bench);
	ack.ping.probe = sent_message(sent, MESSAGE_PING, 2).ping.probe;
	bench_pass_us(&bench, us);
	if (sent_count(sent, MESSAGE_PING, 2) != 0)
		ack.ping.probe = sent_message(sent, MESSAGE_PING, 2).ping.probe;
	bench_tell(&bench, 2, &ack);
	return lazy_push_is_lossy(&plumtree->lazy_push, bench_now(&bench).mono_us);
}

START_TEST(a_ping_that_had_to_be_repeated_shows_a_loss)
{
	uint64_t timeout_us = bench.node->settings.probe_timeout_us;

	ck_assert(!is_lossy_after_answer(MS_US));
	ck_assert(is_lossy_after_answer(timeout_us / 5));
}
END_TEST

START_TEST(a_loss_soon_after_another_counts_for_twice_as_long)
{
	uint64_t write_us;

	plumtree_on_loss(plumtree, bench_now(&bench).mono_us);
	bench_pass_us(&bench, 2 * LOSSY_US);
	ck_assert(!lazy_push_is_lossy(&plumtree->lazy_push, bench_now(&bench).mono_us));
	plumtree_on_loss(plumtree, bench_now(&bench).mono_us);
	bench_pass_us(&bench, 2 * LOSSY_US - 1);
	ck_assert(lazy_push_is_lossy(&plumtree->lazy_push, bench_now(&bench).mono_us));
	/* What seems lost meanwhile may only be late. */
	plumtree_on_loss(plumtree, bench_now(&bench).mono_us);
	bench_pass_us(&bench, 1);
	write_us = bench.time_us;
	bench_set(&bench, "k", "v");
	expect_told_at(write_us, QUIET_US, next[0], 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("lazy push");
	TCase *tcase = add_case(suite, "lazy push");

	tcase_add_checked_fixture(tcase, set_up_rings, tear_down);
	tcase_add_test(tcase, a_write_before_a_silence_is_announced_three_times);
	tcase_add_test(tcase, who_has_told_this_node_is_not_told);
	tcase_add_test(tcase, before_the_next_write_only_the_one_before_is_told);
	tcase_add_test(tcase, while_writes_follow_each_other_one_ring_is_enough);
	tcase_add_test(tcase, writes_are_announced_together);
	tcase_add_test(tcase, announcements_wait_for_another_reason_to_wake_up);
	tcase_add_test(tcase, a_loss_brings_announcements_forward);
	tcase_add_test(tcase, who_is_asked_for_a_record_announces_others_soon);
	tcase_add_test(tcase, a_record_that_was_requested_on_its_way_is_announced_soon);
	tcase_add_test(tcase, a_loss_also_brings_the_second_announcement_forward);
	tcase_add_test(tcase, a_ping_that_had_to_be_repeated_shows_a_loss);
	tcase_add_test(tcase, a_loss_soon_after_another_counts_for_twice_as_long);
	return run_suite(suite);
}

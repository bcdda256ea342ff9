/* SPDX-License-Identifier: MIT */
#include "gossip/sync/join.h"

#include "bench.h"
#include "run.h"

#define JOIN_INTERVAL_US (2 * SECOND_US)
#define REJOIN_INTERVAL_US (30 * SECOND_US)
#define PROBE_INTERVAL_US SECOND_US

/* When lonely, seeds are looked up again after this at first. */
#define JOIN_AGAIN_US (200 * MS_US)

/* How long one seed is waited for alone, and others after it. */
#define ANSWER_US (300 * MS_US)
#define SETTLE_US SECOND_US

static struct bench bench;
static struct sent *sent = &bench.sent;
static struct join *join;

static void
init_with_randomness(bool has_seeds, uint64_t randomness)
{
	struct settings settings = sample_settings(1);

	settings.seed = randomness;
	settings.seed_count = has_seeds;
	settings.join_interval_us = JOIN_INTERVAL_US;
	settings.rejoin_interval_us = REJOIN_INTERVAL_US;
	settings.probe_interval_us = PROBE_INTERVAL_US;
	bench_init(&bench, &settings);
	join = &bench.node->join;
}

static void
init_with(bool has_seeds)
{
	init_with_randomness(has_seeds, 1);
}

static void
set_up(void)
{
	init_with(true);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static size_t
pending(void)
{
	return join->seeds.count - join->seeds.state_count[SEED_TRIED];
}

/* Of contact alone. */
static void
pass_us(uint64_t us)
{
	bench.time_us += us;
	node_turn(bench.node, bench_now(&bench));
	join_tick(join, bench_now(&bench));
	bench_take(&bench);
}

static size_t
resolved(void)
{
	return sent_output_count(sent, OUTPUT_RESOLVE);
}

static void
seed(unsigned number)
{
	struct address address = sample_address(number);

	node_seed(bench.node, &address, 1, bench_now(&bench));
	bench_take(&bench);
}

/* The numbers of the pings to the seeds that were asked last. */
static uint32_t numbers[SEED_COUNT_MAX + 2];

/* These are seeds, and are asked who they are. */
static void
ask(unsigned first, unsigned last)
{
	for (unsigned i = first; i <= last; i++)
		seed(i);
	pass_us(0);
	for (unsigned i = first; i <= last; i++) {
		ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, i), 1);
		numbers[i] = sent_message(sent, MESSAGE_PING, i).ping.probe;
	}
}

static void
answer(unsigned number)
{
	struct message message = {
		.type = MESSAGE_ACK,
		.ping = {.probe = numbers[number], .seen = sample_address(1)},
	};

	bench_tell(&bench, number, &message);
	pass_us(0);
}

/* The ping to that seed comes back to the node. */
static void
reflect_from(unsigned number)
{
	struct message message = {
		.type = MESSAGE_PING, .ping = {.probe = numbers[number]}};

	bench_tell(&bench, 1, &message);
}

/* Its own ping comes back to the node, and nobody else answers. */
static void
reflect(void)
{
	reflect_from(1);
	ck_assert_uint_eq(pending(), 1);
	for (int i = 0; i < 1000 && pending() != 0; i++)
		bench_pass_us(&bench, 5 * MS_US);
	ck_assert_uint_eq(pending(), 0);
}

static size_t
opened(void)
{
	return sent_output_count(sent, OUTPUT_STREAM_OPEN);
}

/* --- seeds --- */

START_TEST(seeds_are_looked_up_at_the_start)
{
	pass_us(0);
	ck_assert_uint_eq(resolved(), 1);
	pass_us(0);
	ck_assert_uint_eq(resolved(), 0);
}
END_TEST

START_TEST(without_seeds_nobody_is_looked_up)
{
	bench_fini(&bench);
	init_with(false);
	for (int i = 0; i < 100; i++) {
		pass_us(SECOND_US);
		ck_assert_uint_eq(resolved(), 0);
	}
}
END_TEST

START_TEST(seeds_that_do_not_answer_are_told_of_once)
{
	size_t notices = 0;

	for (int i = 0; i < 300; i++) {
		pass_us(SECOND_US / 10);
		notices += sent_notice_count(sent, NOTICE_UNANSWERED, "");
		ck_assert(i >= 100 || notices == 0);
		if (resolved() != 0)
			seed(2);
	}
	ck_assert_uint_eq(notices, 1);
	ck_assert(!readiness_is_synced(&bench.node->readiness));
}
END_TEST

START_TEST(a_seed_is_untried_until_its_lookup_has_ended)
{
	pass_us(0);
	ck_assert(!seeds_are_tried(&join->seeds));
	node_seed(bench.node, NULL, 0, bench_now(&bench));
	ck_assert(seeds_are_tried(&join->seeds));
}
END_TEST

START_TEST(whoever_is_the_only_seed_is_alone_by_choice)
{
	for (int i = 0; i < 300; i++) {
		pass_us(SECOND_US / 10);
		ck_assert_uint_eq(sent_notice_count(sent, NOTICE_UNANSWERED, ""), 0);
		if (resolved() != 0) {
			ask(1, 1);
			reflect();
		}
	}
	ck_assert_int_eq(first_sync_state(&bench.node->first_sync), SYNC_NO_CLUSTER);
}
END_TEST

START_TEST(whoever_cannot_look_up_the_others_is_not)
{
	for (int i = 0; i < 100; i++) {
		pass_us(SECOND_US / 10);
		if (resolved() != 0) {
			node_seed(bench.node, NULL, 0, bench_now(&bench));
			ask(1, 1);
			reflect();
		}
	}
	ck_assert(!readiness_is_synced(&bench.node->readiness));
}
END_TEST

/* Its name server is silent, so the other one may be anybody. */
START_TEST(whoever_waits_for_the_name_of_another_seed_is_not)
{
	bench.node->settings.seed_count = 2;
	pass_us(0);
	ask(1, 1);
	reflect();
	ck_assert(!readiness_is_synced(&bench.node->readiness));
	node_seed(bench.node, NULL, 0, bench_now(&bench));
	pass_us(JOIN_INTERVAL_US);
	ck_assert(!readiness_is_synced(&bench.node->readiness));
}
END_TEST

/* How long it is until seeds are looked up again, which then happens. */
static uint64_t
next_lookup_us(void)
{
	uint64_t wait_us = join->seeds_at_us - bench_now(&bench).mono_us;

	pass_us(wait_us);
	ck_assert_uint_eq(resolved(), 1);
	return wait_us;
}

/* Seeds are looked up again and again, between three quarters of the interval and all
 * of it apart. */
static void
expect_interval(uint64_t interval_us)
{
	uint64_t least_us = UINT64_MAX;
	uint64_t most_us = 0;

	for (int i = 0; i < 100; i++) {
		uint64_t wait_us = next_lookup_us();

		least_us = wait_us < least_us ? wait_us : least_us;
		most_us = wait_us > most_us ? wait_us : most_us;
	}
	ck_assert_uint_ge(least_us, interval_us / 4 * 3);
	ck_assert_uint_le(most_us, interval_us);
	ck_assert_uint_gt(most_us, least_us);
}

/* The first lookups follow soon, then twice as far apart each time. */
static void
expect_growing_intervals(void)
{
	for (uint64_t us = JOIN_AGAIN_US; us < JOIN_INTERVAL_US; us *= 2) {
		uint64_t wait_us = next_lookup_us();

		ck_assert_uint_ge(wait_us, us / 4 * 3);
		ck_assert_uint_le(wait_us, us);
	}
}

START_TEST(a_lonely_node_looks_for_its_seeds_for_ever)
{
	pass_us(0);
	expect_growing_intervals();
	expect_interval(JOIN_INTERVAL_US);
}
END_TEST

START_TEST(a_node_in_company_looks_for_its_seeds_now_and_then)
{
	readiness_begin(&bench.node->readiness, INIT_JOINED, true);
	remembered_activate(&bench.node->members);
	bench_join_up_to(&bench, 2);
	pass_us(0);
	expect_interval(REJOIN_INTERVAL_US);
}
END_TEST

START_TEST(who_has_lost_all_others_is_lonely)
{
	readiness_begin(&bench.node->readiness, INIT_JOINED, true);
	remembered_activate(&bench.node->members);
	pass_us(0);
	expect_growing_intervals();
	bench_join_up_to(&bench, 2);
	next_lookup_us();
	bench_bury(&bench, 2, MEMBER_DEAD);
	next_lookup_us();
	expect_growing_intervals();
	expect_interval(JOIN_INTERVAL_US);
}
END_TEST

/* --- contacting them --- */

/* A stream is opened to that member and to no other. */
static void
expect_opened(unsigned number)
{
	struct address address = sample_address(number);

	ck_assert_uint_eq(opened(), 1);
	ck_assert(address_equal(
		&sent_output(sent, OUTPUT_STREAM_OPEN)->address, &address));
}

/* The number of the one seed, up to `last`, that is contacted now. */
static unsigned
opened_to(unsigned last)
{
	ck_assert_uint_eq(opened(), 1);
	for (unsigned i = 2; i <= last; i++) {
		struct address address = sample_address(i);

		if (address_equal(
			    &sent_output(sent, OUTPUT_STREAM_OPEN)->address, &address))
			return i;
	}
	ck_abort_msg("nobody of them is contacted");
	return 0;
}

START_TEST(a_seed_is_reconciled_with)
{
	ask(2, 2);
	ck_assert_uint_eq(opened(), 0);
	answer(2);
	expect_opened(2);
	pass_us(0);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

/* Something may keep packets away. */
START_TEST(a_seed_that_does_not_answer_is_tried_over_a_stream)
{
	struct address address = sample_address(2);

	ask(2, 2);
	seeds_on_answer(&join->seeds, &address, 0);
	pass_us(0);
	expect_opened(2);
}
END_TEST

START_TEST(of_several_seeds_one_is_asked_and_the_next_when_it_takes_long)
{
	ask(2, 4);
	answer(3);
	expect_opened(3);
	answer(2);
	answer(4);
	for (int i = 0; i < 2; i++) {
		ck_assert_uint_le(
			join_deadline(join), bench_now(&bench).mono_us + ANSWER_US);
		pass_us(ANSWER_US - 1);
		ck_assert_uint_eq(opened(), 0);
		pass_us(1);
		ck_assert_uint_ne(opened_to(4), 3);
	}
	pass_us(ANSWER_US);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

START_TEST(the_next_seed_is_asked_when_one_fails)
{
	uint32_t stream;

	ask(2, 3);
	answer(2);
	opened_to(2);
	stream = sent_output(sent, OUTPUT_STREAM_OPEN)->stream;
	answer(3);
	node_stream_closed(bench.node, stream, bench_now(&bench));
	ck_assert_uint_le(join_deadline(join), bench_now(&bench).mono_us);
	pass_us(0);
	expect_opened(3);
}
END_TEST

/* The packet to the first one leaves first. */
START_TEST(which_seed_is_asked_first_is_a_matter_of_chance)
{
	size_t counts[5] = {0};

	for (uint64_t i = 0; i < 60; i++) {
		const struct output *output;

		bench_fini(&bench);
		init_with_randomness(true, i);
		for (unsigned j = 2; j <= 4; j++)
			seed(j);
		node_turn(bench.node, bench_now(&bench));
		join_tick(join, bench_now(&bench));
		do
			output = node_take_output(bench.node);
		while (output->kind != OUTPUT_DATAGRAM);
		for (unsigned j = 2; j <= 4; j++) {
			struct address address = sample_address(j);

			counts[j] += address_equal(&output->address, &address);
		}
	}
	for (unsigned i = 2; i <= 4; i++)
		ck_assert_uint_gt(counts[i], 8);
}
END_TEST

START_TEST(a_seed_told_twice_is_asked_once)
{
	for (int i = 0; i < 3; i++)
		seed(2);
	ck_assert_uint_eq(pending(), 1);
}
END_TEST

START_TEST(more_seeds_than_there_is_room_for_are_left_out)
{
	for (unsigned i = 2; i < 2 * SEED_COUNT_MAX; i++)
		seed(i);
	ck_assert_uint_eq(pending(), SEED_COUNT_MAX);
}
END_TEST

START_TEST(who_was_not_known_by_the_first_seed_is_contacted_a_little_later)
{
	ask(2, 5);
	answer(2);
	expect_opened(2);
	for (unsigned i = 3; i <= 5; i++)
		answer(i);
	readiness_begin(&bench.node->readiness, INIT_JOINED, true);
	remembered_activate(&bench.node->members);
	bench_join_up_to(&bench, 3);
	ck_assert_uint_le(join_deadline(join), bench_now(&bench).mono_us + SETTLE_US);
	pass_us(SETTLE_US - 1);
	ck_assert_uint_eq(opened(), 0);
	pass_us(1);
	ck_assert_uint_eq(opened(), 2);
	for (size_t i = 0; i < sent->output_count; i++) {
		struct address third = sample_address(3);
		const struct output *output = &sent->outputs[i].output;

		ck_assert(output->kind != OUTPUT_STREAM_OPEN ||
			  !address_equal(&output->address, &third));
	}
	ck_assert_uint_eq(pending(), 0);
}
END_TEST

/* The first may know the others. */
START_TEST(who_has_the_state_contacts_one_and_then_all_others)
{
	bench_fini(&bench);
	init_with(false);
	ask(2, 4);
	answer(2);
	expect_opened(2);
	answer(3);
	answer(4);
	pass_us(SETTLE_US - 1);
	ck_assert_uint_eq(opened(), 0);
	pass_us(1);
	ck_assert_uint_eq(opened(), 2);
}
END_TEST

/* Also at an address that it does not tell. */
START_TEST(a_seed_that_is_a_live_member_is_left_alone)
{
	struct address elsewhere = sample_address(9);

	bench_join_up_to(&bench, 2);
	ask(2, 2);
	answer(2);
	ck_assert_uint_eq(opened(), 0);
	node_seed(bench.node, &elsewhere, 1, bench_now(&bench));
	pass_us(0);
	numbers[2] = sent_message(sent, MESSAGE_PING, 9).ping.probe;
	answer(2);
	ck_assert_uint_eq(opened(), 0);
	ck_assert_uint_eq(pending(), 0);
}
END_TEST

START_TEST(a_seed_that_is_a_dead_member_is_contacted)
{
	bench_join_up_to(&bench, 2);
	bench_bury(&bench, 2, MEMBER_DEAD);
	ask(2, 2);
	answer(2);
	expect_opened(2);
}
END_TEST

START_TEST(a_node_is_no_seed_of_its_own)
{
	ask(1, 1);
	reflect();
	pass_us(0);
	ck_assert_uint_eq(opened(), 0);
	ck_assert_uint_eq(pending(), 0);
}
END_TEST

/* A stranger may have heard the ping. */
START_TEST(a_seed_that_answers_is_there_though_its_ping_came_back)
{
	ask(2, 2);
	reflect_from(2);
	ck_assert(!readiness_is_synced(&bench.node->readiness));
	answer(2);
	expect_opened(2);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("join");
	TCase *seeds = add_case(suite, "seeds");
	TCase *contacting = add_case(suite, "contacting");

	tcase_add_checked_fixture(seeds, set_up, tear_down);
	tcase_add_test(seeds, seeds_are_looked_up_at_the_start);
	tcase_add_test(seeds, without_seeds_nobody_is_looked_up);
	tcase_add_test(seeds, seeds_that_do_not_answer_are_told_of_once);
	tcase_add_test(seeds, a_seed_is_untried_until_its_lookup_has_ended);
	tcase_add_test(seeds, whoever_is_the_only_seed_is_alone_by_choice);
	tcase_add_test(seeds, whoever_cannot_look_up_the_others_is_not);
	tcase_add_test(seeds, whoever_waits_for_the_name_of_another_seed_is_not);
	tcase_add_test(seeds, a_lonely_node_looks_for_its_seeds_for_ever);
	tcase_add_test(seeds, a_node_in_company_looks_for_its_seeds_now_and_then);
	tcase_add_test(seeds, who_has_lost_all_others_is_lonely);
	tcase_add_checked_fixture(contacting, set_up, tear_down);
	tcase_add_test(contacting, a_seed_is_reconciled_with);
	tcase_add_test(contacting, a_seed_that_does_not_answer_is_tried_over_a_stream);
	tcase_add_test(contacting,
		of_several_seeds_one_is_asked_and_the_next_when_it_takes_long);
	tcase_add_test(contacting, the_next_seed_is_asked_when_one_fails);
	tcase_add_test(contacting, which_seed_is_asked_first_is_a_matter_of_chance);
	tcase_add_test(contacting, a_seed_told_twice_is_asked_once);
	tcase_add_test(contacting, more_seeds_than_there_is_room_for_are_left_out);
	tcase_add_test(contacting,
		who_was_not_known_by_the_first_seed_is_contacted_a_little_later);
	tcase_add_test(contacting, who_has_the_state_contacts_one_and_then_all_others);
	tcase_add_test(contacting, a_seed_that_is_a_live_member_is_left_alone);
	tcase_add_test(contacting, a_seed_that_is_a_dead_member_is_contacted);
	tcase_add_test(contacting, a_node_is_no_seed_of_its_own);
	tcase_add_test(
		contacting, a_seed_that_answers_is_there_though_its_ping_came_back);
	return run_suite(suite);
}

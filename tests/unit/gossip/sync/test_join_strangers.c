/* SPDX-License-Identifier: MIT */
#include "gossip/sync/join.h"

#include "bench.h"
#include "run.h"

/* What a node makes of pings from those it does not know. */

#define SETTLE_US SECOND_US

static struct bench bench;
static struct sent *sent = &bench.sent;
static struct join *join;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.seed_count = 1;
	bench_init(&bench, &settings);
	join = &bench.node->join;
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

static void
ping_from(unsigned number)
{
	bench_tell(&bench, number, &(struct message){.type = MESSAGE_PING});
}

static void
ping_from_port(unsigned number, uint16_t port)
{
	struct address address = sample_address(number);

	address.port = port;
	seeds_on_stranger(&join->seeds, &address);
}

/* It has lost its state, and they know of it from before. */
START_TEST(who_knows_nobody_joins_those_who_ping_it)
{
	bench_tell(&bench, 2, &(struct message){.type = MESSAGE_PING});
	pass_us(0);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
}
END_TEST

/* It has only ever met other uninitialized nodes. */
START_TEST(an_uninitialized_node_whose_members_are_dead_joins_a_stranger)
{
	bench_join_up_to(&bench, 2);
	bench_bury(&bench, 2, MEMBER_DEAD);
	bench_tell(&bench, 3,
		&(struct message){
			.type = MESSAGE_PING, .ping.state.is_uninitialized = true});
	pass_us(0);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 3), 1);
}
END_TEST

/* Else both would open a stream, and the newcomer get the whole state twice. */
START_TEST(who_is_the_first_lets_newcomers_join_by_themselves)
{
	readiness_begin(&bench.node->readiness, INIT_JOINED, true);
	remembered_activate(&bench.node->members);
	ping_from(2);
	pass_us(SETTLE_US - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
	pass_us(1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
}
END_TEST

/* It may just be new, and its record on its way. */
START_TEST(who_knows_others_asks_strangers_after_a_moment)
{
	readiness_begin(&bench.node->readiness, INIT_JOINED, true);
	remembered_activate(&bench.node->members);
	bench_join_up_to(&bench, 2);
	bench_tell(&bench, 3, &(struct message){.type = MESSAGE_PING});
	bench_tell(&bench, 4, &(struct message){.type = MESSAGE_PING});
	pass_us(SETTLE_US - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
	pass_us(1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 3), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 4), 1);
}
END_TEST

/* Else anybody could have this node connect to others. */
START_TEST(a_stranger_that_does_not_answer_is_left_alone)
{
	struct address address = sample_address(2);

	ping_from(2);
	pass_us(0);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	seeds_on_answer(&join->seeds, &address, 0);
	pass_us(10 * SECOND_US);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_OPEN), 0);
	ck_assert_uint_eq(pending(), 0);
}
END_TEST

START_TEST(strangers_of_one_host_keep_out_neither_others_nor_seeds)
{
	struct address other = sample_address(3);
	struct address seed = sample_address(4);
	size_t count = 0;

	for (unsigned i = 1; i <= 1000; i++)
		ping_from_port(2, (uint16_t)i);
	ck_assert_uint_le(pending(), HINT_COUNT_MAX);
	ping_from(3);
	for (size_t i = 0; i < pending(); i++)
		count += address_equal(&join->seeds.items[i].address, &other);
	ck_assert_uint_eq(count, 1);
	node_seed(bench.node, &seed, 1, bench_now(&bench));
	pass_us(0);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 4), 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("join strangers");
	TCase *tcase = add_case(suite, "strangers");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_knows_nobody_joins_those_who_ping_it);
	tcase_add_test(
		tcase, an_uninitialized_node_whose_members_are_dead_joins_a_stranger);
	tcase_add_test(tcase, who_is_the_first_lets_newcomers_join_by_themselves);
	tcase_add_test(tcase, who_knows_others_asks_strangers_after_a_moment);
	tcase_add_test(tcase, a_stranger_that_does_not_answer_is_left_alone);
	tcase_add_test(tcase, strangers_of_one_host_keep_out_neither_others_nor_seeds);
	return run_suite(suite);
}

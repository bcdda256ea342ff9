/* SPDX-License-Identifier: MIT */
#include "gossip/sync/race.h"

#include "gossip/membership/distance.h"
#include "gossip/node.h"
#include "gossip/sync/sync_member.h"
#include "run.h"
#include "stream_bench.h"

/* A newcomer has a slow first sync from SOURCE, and knows two more synced members. */
enum {
	SOURCE = 2,
	SECOND,
	THIRD
};

/* Round trips on a slow link. */
#define IDLE_US 300
#define QUEUED_US (300 * MS_US)

#define STEP_US (100 * MS_US)

static struct race race;
static uint32_t stream;

static void
measure(unsigned number, uint64_t rtt_us)
{
	struct member *member = bench_member(&bench, number);

	member->heard_us = bench_now(&bench).mono_us;
	sync_member_edit(member)->is_synced = true;
	member_measured(member, rtt_us);
}

static void
set_up(void)
{
	struct settings settings = sample_settings(1);
	struct address address = sample_address(SOURCE);

	settings.seed_count = 1;
	stream_bench_init(&settings);
	bench_join_up_to(&bench, THIRD);
	race = (struct race){0};
	ck_assert(exchanges_open(exchanges, &address, 0));
	bench_take(&bench);
	stream = sent_output(sent, OUTPUT_STREAM_OPEN)->stream;
	node_stream_connected(bench.node, stream, bench_now(&bench));
	say_header(SOURCE);
	message_write(&writer,
		&(struct message){.type = MESSAGE_STATE, .state = {.synced = true}});
	ck_assert_int_eq(hear(stream), ERR_OK);
	measure(SOURCE, QUEUED_US);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

/* Keeps the sync moving for up to so long. Returns whether a rival was opened. */
static bool
gets_rival_within(uint64_t seconds)
{
	for (uint64_t us = 0; us < seconds * SECOND_US && race.count == 0;
		us += STEP_US) {
		bench.time_us += STEP_US;
		ck_assert_int_eq(hear(stream), ERR_OK);
		race_advance(&race, exchanges, 0);
		bench_take(&bench);
	}
	return race.count != 0;
}

static void
assert_rival_is(unsigned number)
{
	struct address address = sample_address(number);

	ck_assert(address_equal(
		&sent_output(sent, OUTPUT_STREAM_OPEN)->address, &address));
}

START_TEST(an_idle_moment_of_the_own_link_starts_no_race)
{
	measure(SECOND, QUEUED_US);
	ck_assert(!gets_rival_within(5));
	measure(SECOND, IDLE_US);
	ck_assert(!gets_rival_within(54));
	/* After a minute, any member is tried. */
	ck_assert(gets_rival_within(2));
	assert_rival_is(SECOND);
}
END_TEST

START_TEST(the_rival_is_the_member_that_was_always_quick)
{
	measure(SECOND, QUEUED_US);
	ck_assert(!gets_rival_within(1));
	measure(SECOND, IDLE_US);
	measure(THIRD, 2 * MS_US);
	ck_assert(gets_rival_within(2));
	assert_rival_is(THIRD);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("race");
	TCase *tcase = add_case(suite, "race");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_idle_moment_of_the_own_link_starts_no_race);
	tcase_add_test(tcase, the_rival_is_the_member_that_was_always_quick);
	return run_suite(suite);
}

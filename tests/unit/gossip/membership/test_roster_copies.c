/* SPDX-License-Identifier: MIT */
#include "lan.h"
#include "roster_bench.h"

/* Two processes with one id, as after a disk was copied. */

/* The stamp of the last word of this node about itself. */
static uint64_t
own_stamp(void)
{
	ck_assert_int_eq(state_of(1), MEMBER_ALIVE);
	ck_assert_uint_eq(held(1).start, sample_start(1));
	return held_record(1)->stamp;
}

/* The process at the address of member 9 says that it is this node. */
static void
hear_rival(uint64_t start)
{
	hear_at((struct word){.about = 1, .claim = CLAIM_ALIVE, .start = start}, 9);
}

static void
expect_id_kept(void)
{
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_IDENTITY), 0);
	ck_assert_uint_eq(notices(NOTICE_ID_CHANGED, "n1"), 0);
	ck_assert_uint_eq(bench.node->members.self->short_id, sample_short_id(1));
	own_stamp();
}

START_TEST(of_two_processes_with_one_id_the_smaller_start_keeps_it)
{
	for (int i = 0; i < 4; i++) {
		uint64_t before = own_stamp();

		hear_rival(sample_start(1) + 1);
		expect_id_kept();
		ck_assert_uint_gt(own_stamp(), before + 1);
	}
}
END_TEST

/* A late word of an earlier life is heard once, and who is alive insists. */
START_TEST(an_earlier_life_of_a_node_does_not_cost_it_its_id)
{
	hear_rival(sample_start(1) - 1);
	expect_id_kept();
	hear_rival(sample_start(1) - 2);
	expect_id_kept();
}
END_TEST

START_TEST(the_larger_start_draws_another_id_and_goes_on)
{
	const struct member *self = bench.node->members.self;
	struct bytes key;
	const struct record *own;

	hear_rival(sample_start(1) - 1);
	hear_rival(sample_start(1) - 1);
	ck_assert_uint_eq(notices(NOTICE_ID_CHANGED, "n1"), 1);
	ck_assert_uint_ne(self->short_id, sample_short_id(1));
	ck_assert_mem_eq(
		sent_output(sent, OUTPUT_IDENTITY)->bytes.data, self->id, NODE_ID_SIZE);
	ck_assert_int_eq(self->state, MEMBER_ALIVE);

	key = bytes_of(self->id, NODE_ID_SIZE);
	own = store_find(&bench.node->store, SPACE_MEMBERS, key);
	ck_assert_ptr_nonnull(own);
	ck_assert_uint_eq(sent_record_count(sent, own->hash, 3), 1);
}
END_TEST

START_TEST(the_other_process_is_a_member_under_the_old_id)
{
	struct address address = sample_address(9);

	hear_rival(sample_start(1) - 1);
	hear_rival(sample_start(1) - 1);
	ck_assert_int_eq(state_of(1), MEMBER_ALIVE);
	ck_assert_ptr_ne(bench_member(&bench, 1), bench.node->members.self);
	ck_assert_uint_eq(held(1).start, sample_start(1) - 1);
	ck_assert(address_equal(&bench_member(&bench, 1)->address, &address));
	ck_assert_uint_eq(notices(NOTICE_NAME_CONFLICT, "n1"), 1);
}
END_TEST

/* Stamps far ahead of the time are not taken over by the clock. */
START_TEST(another_id_is_drawn_whatever_stamps_the_old_one_had)
{
	struct word word = {
		.about = 1,
		.claim = CLAIM_ALIVE,
		.start = sample_start(1) - 1,
		.stamp = UINT64_MAX - 8,
	};

	hear_at(word, 9);
	expect_id_kept();
	word.stamp += 4;
	hear_at(word, 9);
	ck_assert_uint_eq(notices(NOTICE_ID_CHANGED, "n1"), 1);
	ck_assert_int_eq(bench.node->members.self->state, MEMBER_ALIVE);
}
END_TEST

START_TEST(a_former_id_that_was_left_out_has_left_when_there_is_room)
{
	struct settings settings = sample_settings(1);

	settings.member_count_max = 1 + OTHER_COUNT;
	set_up_with(&settings);
	hear((struct word){.about = 9, .claim = CLAIM_ALIVE, .start = sample_start(1)});
	ck_assert_ptr_null(bench_member(&bench, 9));
	hear_death(2);
	bench_pass_us(&bench, SECOND_US);
	ck_assert_int_eq(state_of(9), MEMBER_LEFT);
	ck_assert_int_eq(held(9).claim, CLAIM_LEFT);
	tear_down();
}
END_TEST

/* --- real ones --- */

static struct lan lan;

/* Where the process with that number lives, and on a copy of whose disk. */
static void
begin_copy(unsigned number, unsigned of)
{
	struct settings settings = sample_settings(number);

	memcpy(settings.identity.id, sample_settings(of).identity.id, NODE_ID_SIZE);
	lan_start(&lan, number, &settings);
}

/* Three processes with one id on hosts of their own, that know of each other by the
 * first one. */
static void
begin_copies(void)
{
	lan_init(&lan);
	for (unsigned i = 1; i <= 4; i++) {
		begin_copy(i, i == 1 ? 1 : 2);
		if (i > 1)
			lan_join(&lan, i, 1);
	}
}

static unsigned
smallest_start(void)
{
	unsigned smallest = 2;

	for (unsigned i = 3; i <= 4; i++)
		if (sample_start(i) < sample_start(smallest))
			smallest = i;
	return smallest;
}

static const struct member *
self_of(unsigned number)
{
	return lan.nodes[number]->members.self;
}

START_TEST(all_copies_become_members_and_one_keeps_the_id)
{
	unsigned keeps = smallest_start();

	begin_copies();
	lan_run_ms(&lan, 10000);
	lan_expect_agreement(&lan);
	for (unsigned i = 1; i <= 4; i++) {
		ck_assert_uint_eq(lan.nodes[i]->members.live_count, 4);
		ck_assert_uint_eq(lan.nodes[i]->members.count, 4);
	}
	for (unsigned i = 2; i <= 4; i++) {
		ck_assert_int_eq(
			self_of(i)->short_id == sample_short_id(2), i == keeps);
		ck_assert(i == keeps ||
			  memcmp(lan.ids[i], self_of(i)->id, NODE_ID_SIZE) == 0);
	}
	lan_fini(&lan);
}
END_TEST

START_TEST(what_copies_have_written_stays)
{
	begin_copies();
	for (unsigned i = 2; i <= 4; i++) {
		lan_set(&lan, i, sample_name(i), "shared");
		lan_set(&lan, i, "@self/role", sample_name(i));
	}
	lan_run_ms(&lan, 40000);
	lan_expect_agreement(&lan);
	for (unsigned i = 1; i <= 4; i++) {
		lan_expect(&lan, i, "n2", "shared");
		lan_expect(&lan, i, "n3", "shared");
		lan_expect(&lan, i, "n4", "shared");
		lan_expect(&lan, i, "@n2/role", "n2");
		lan_expect(&lan, i, "@n3/role", "n3");
		lan_expect(&lan, i, "@n4/role", "n4");
	}
	lan_fini(&lan);
}
END_TEST

/* The process that ran before is known to be dead, or about to be. */
START_TEST(a_restart_keeps_its_id)
{
	struct settings settings = sample_settings(2);

	lan_init(&lan);
	begin_copy(1, 1);
	begin_copy(2, 2);
	lan_join(&lan, 2, 1);
	lan_run_ms(&lan, 3000);
	for (int i = 0; i < 20; i++) {
		settings.identity.start = settings.identity.start * 31 + 7;
		lan_start(&lan, 2, &settings);
		lan_join(&lan, 2, 1);
		lan_run_ms(&lan, (uint64_t)i % 5 * 1000);
	}
	lan_run_ms(&lan, 10000);
	lan_expect_agreement(&lan);
	ck_assert_uint_eq(self_of(2)->short_id, sample_short_id(2));
	ck_assert_uint_eq(lan.nodes[1]->members.count, 2);
	ck_assert_uint_eq(lan.notices[2][NOTICE_ID_CHANGED], 0);
	lan_fini(&lan);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("roster_copies");
	TCase *heard = add_case(suite, "as heard");
	TCase *places = add_case(suite, "places");
	TCase *lans = add_case(suite, "several nodes");

	tcase_add_checked_fixture(heard, set_up, tear_down);
	tcase_add_test(heard, of_two_processes_with_one_id_the_smaller_start_keeps_it);
	tcase_add_test(heard, an_earlier_life_of_a_node_does_not_cost_it_its_id);
	tcase_add_test(heard, the_larger_start_draws_another_id_and_goes_on);
	tcase_add_test(heard, the_other_process_is_a_member_under_the_old_id);
	tcase_add_test(heard, another_id_is_drawn_whatever_stamps_the_old_one_had);
	tcase_add_test(
		places, a_former_id_that_was_left_out_has_left_when_there_is_room);
	tcase_add_test(lans, all_copies_become_members_and_one_keeps_the_id);
	tcase_add_test(lans, what_copies_have_written_stays);
	tcase_add_test(lans, a_restart_keeps_its_id);
	return run_suite(suite);
}

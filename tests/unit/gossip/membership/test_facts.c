/* SPDX-License-Identifier: MIT */
#include "gossip/membership/facts.h"

#include <stdio.h>

#include "gossip/node.h"
#include "gossip/request.h"
#include "bench.h"
#include "rows.h"
#include "run.h"

/* After a start the others are given so long to be known. */
#define KNOWN_US (30 * SECOND_US)

static struct bench bench;
static struct rows disk;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.keeps = true;
	bench_init(&bench, &settings);
	bench_join_up_to(&bench, 3);
	rows_init(&disk);
}

static void
tear_down(void)
{
	rows_fini(&disk);
	bench_fini(&bench);
}

static void
set(const char *key, const char *value, uint64_t ttl_ms)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
		.ttl_ms = ttl_ms,
	};

	ck_assert_int_eq(node_set(bench.node, &write, bench_now(&bench), NULL), ERR_OK);
}

/* NULL for nothing. */
static void
expect(const char *key, const char *value)
{
	struct item item;
	enum err err = node_get(bench.node, bytes_of_string(key), false, &item);

	if (value == NULL) {
		ck_assert_msg(err == ERR_NOT_FOUND, "%s is there", key);
		return;
	}
	ck_assert_msg(err == ERR_OK, "%s is not there", key);
	ck_assert(bytes_equal(item.value, bytes_of_string(value)));
	ck_assert_str_eq(item.origin, bench.node->settings.name);
}

static void
drain(void)
{
	struct row row;

	while (node_take_output(bench.node) != NULL)
		continue;
	while (node_next_row(bench.node, &row))
		rows_put(&disk, &row);
}

/* Another process with the same id, and a smaller start, goes on speaking: the host is
 * a copy of that one. */
static void
meet_rival(const char *name)
{
	struct member_info info = sample_info(1);
	uint64_t start = bench.node->members.self->start;

	info.start = start - 1;
	info.name = bytes_of_string(name);
	for (uint64_t i = 1; i <= 2; i++) {
		struct member_space space;
		struct record_view view = sample_member(
			bench.node->members.self->stamp + 1, 1, &info, &space);

		sample_tell_record(bench.node, 2, &view, bench_now(&bench));
		drain();
	}
	ck_assert_uint_ne(bench.node->members.self->short_id, sample_short_id(1));
	ck_assert_uint_eq(bench.node->members.self->start, start);
}

static void
go_on(uint64_t us)
{
	bench.time_us += us;
	node_tick(bench.node, bench_now(&bench));
	drain();
}

/* The node is started again on what was kept, under that name. */
static void
start_again(const char *name)
{
	struct settings settings = sample_settings(1);

	drain();
	settings.keeps = true;
	settings.name = name;
	settings.stamp_last = node_stamp(bench.node);
	settings.up_ms = node_up_ms(bench.node);
	settings.identity.start++;
	/* As the daemon does when the state was kept under another name. */
	if (strcmp(name, "n1") != 0) {
		settings.identity = sample_settings(9).identity;
		settings.identity.former = sample_short_id(1);
		settings.identity.start++;
	}
	node_free(bench.node);
	bench.node = sample_node(&settings, bench_now(&bench));
	for (int table = 0; table < KEPT_COUNT; table++)
		for (size_t i = 0; i < disk.count; i++)
			if ((int)disk.rows[i].table == table)
				ck_assert_int_eq(node_restore(bench.node, &disk.rows[i],
							 bench_now(&bench)),
					ERR_OK);
	node_restored(bench.node, bench_now(&bench));
	drain();
}

/* The member with that number says goodbye. */
static void
part_from(unsigned number)
{
	struct member_info info = sample_info(number);
	struct member_space space;
	struct record_view view;

	info.claim = CLAIM_LEFT;
	view = sample_member(node_stamp(bench.node) + 1, number, &info, &space);
	view.life_ms = view.left_ms = 3600000;
	sample_tell_record(bench.node, 2, &view, bench_now(&bench));
}

/* --- another id --- */

START_TEST(facts_follow_their_node_to_another_id)
{
	const struct record *record;

	set("@self/role", "web", 0);
	set("shared", "v", 0);
	meet_rival("origin");
	go_on(0);
	expect("@n1/role", "web");
	record =
		store_find(&bench.node->store, SPACE_KEYS, bytes_of_string("@n1/role"));
	ck_assert_uint_eq(record->writer, bench.node->members.self->short_id);
	record = store_find(&bench.node->store, SPACE_KEYS, bytes_of_string("shared"));
	ck_assert_uint_eq(record->writer, sample_short_id(1));
}
END_TEST

/* Then nobody can tell whose they are. */
START_TEST(facts_stay_with_a_rival_that_has_the_name_as_well)
{
	const struct record *record;

	set("@self/role", "web", 0);
	meet_rival("n1");
	go_on(0);
	record =
		store_find(&bench.node->store, SPACE_KEYS, bytes_of_string("@n1/role"));
	ck_assert_uint_eq(record->writer, sample_short_id(1));
}
END_TEST

START_TEST(a_fact_that_ends_lasts_no_longer_for_that)
{
	set("@self/role", "web", 10000);
	go_on(4 * SECOND_US);
	meet_rival("origin");
	go_on(0);
	go_on(6 * SECOND_US - MS_US);
	expect("@n1/role", "web");
	go_on(MS_US);
	expect("@n1/role", NULL);
}
END_TEST

START_TEST(facts_that_end_just_then_are_not_brought_back)
{
	/* They are more than the disk of these tests holds. */
	bench_fini(&bench);
	bench_init(&bench, NULL);
	bench_join_up_to(&bench, 3);
	for (unsigned i = 0; i < 15000; i++) {
		char key[24];

		snprintf(key, sizeof(key), "@self/%u", i);
		set(key, "v", 10000);
	}
	bench.time_us += 10 * SECOND_US;
	meet_rival("origin");
	for (int i = 0; i < 30; i++)
		go_on(0);
	go_on(SECOND_US);
	ck_assert_uint_eq(bench.node->store.live_count[SPACE_KEYS], 0);
}
END_TEST

/* The fact of a departed member is hidden, so it leaves the fingerprint as it is. */
START_TEST(a_fact_that_arrives_late_in_an_idle_cluster_is_adopted)
{
	struct record_view fact = sample_shared(3, stamp_at_ms(0), "@n1/role", "web");

	fact.kind = RECORD_FACT;
	part_from(3);
	part_from(2);
	for (int i = 0; i < 4; i++)
		go_on(KNOWN_US);
	sample_tell_record(bench.node, 2, &fact, bench_now(&bench));
	expect("@n1/role", NULL);
	go_on(5 * SECOND_US);
	expect("@n1/role", "web");
	go_on(5 * SECOND_US);
	ck_assert_uint_eq(facts_deadline(&bench.node->facts), DEADLINE_NONE);
}
END_TEST

/* A node may hold the record of a death while it still takes the member for live. */
START_TEST(a_hidden_fact_is_adopted_once_its_writer_is_given_up)
{
	struct members *members = &bench.node->members;
	struct member *former;

	set("@self/role", "web", 0);
	meet_rival("n1");
	part_from(1);
	former = members_find(members, sample_short_id(1));
	member_set_state(members, former, MEMBER_SUSPECT);
	bench.time_us += 5 * SECOND_US;
	facts_tick(&bench.node->facts, bench_now(&bench));
	expect("@n1/role", NULL);
	member_set_state(members, former, MEMBER_LEFT);
	bench.time_us += 5 * SECOND_US;
	facts_tick(&bench.node->facts, bench_now(&bench));
	expect("@n1/role", "web");
	go_on(0);
}
END_TEST

/* --- another name --- */

START_TEST(facts_follow_their_node_to_another_name)
{
	set("@self/role", "web", 0);
	set("@self/zone", "a", 0);
	start_again("renamed");
	set("@self/zone", "b", 0);
	part_from(1);
	go_on(KNOWN_US);
	expect("@renamed/role", "web");
	expect("@renamed/zone", "b");
	expect("@n1/role", NULL);
}
END_TEST

/* The fact under the former name stays, and has less time left at each look. */
START_TEST(a_fact_with_a_ttl_is_taken_over_only_once)
{
	struct bytes key = bytes_of_string("@renamed/role");
	uint64_t hash;

	set("@self/role", "web", 3600 * SECOND_MS);
	start_again("renamed");
	part_from(1);
	go_on(KNOWN_US);
	expect("@renamed/role", "web");
	hash = store_find(&bench.node->store, SPACE_KEYS, key)->hash;
	for (int i = 0; i < 20; i++) {
		set("other", "changes the state", 0);
		go_on(5 * SECOND_US);
		ck_assert_uint_eq(
			store_find(&bench.node->store, SPACE_KEYS, key)->hash, hash);
	}
}
END_TEST

START_TEST(under_the_same_name_nothing_is_written_again)
{
	const struct record *record;
	uint64_t hash;

	set("@self/role", "web", 0);
	record =
		store_find(&bench.node->store, SPACE_KEYS, bytes_of_string("@n1/role"));
	hash = record->hash;
	start_again("n1");
	go_on(KNOWN_US);
	record =
		store_find(&bench.node->store, SPACE_KEYS, bytes_of_string("@n1/role"));
	ck_assert_uint_eq(record->hash, hash);
}
END_TEST

/* The disk is a copy of that of a host which is there as well. */
START_TEST(facts_of_who_has_the_old_name_are_left_alone)
{
	set("@self/role", "web", 0);
	start_again("copy");
	go_on(KNOWN_US);
	expect("@copy/role", NULL);
	ck_assert_ptr_nonnull(store_find(
		&bench.node->store, SPACE_KEYS, bytes_of_string("@n1/role")));
}
END_TEST

START_TEST(facts_of_an_original_that_ends_are_left_alone)
{
	struct message message = {.type = MESSAGE_PRUNE};

	set("@self/role", "web", 0);
	start_again("copy");
	sample_tell(bench.node, 1, &message, bench_now(&bench));
	part_from(1);
	go_on(KNOWN_US);
	expect("@copy/role", NULL);
}
END_TEST

static void
add_another_id(Suite *suite)
{
	TCase *tcase = add_case(suite, "another id");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, facts_follow_their_node_to_another_id);
	tcase_add_test(tcase, facts_stay_with_a_rival_that_has_the_name_as_well);
	tcase_add_test(tcase, a_fact_that_ends_lasts_no_longer_for_that);
	tcase_add_test(tcase, facts_that_end_just_then_are_not_brought_back);
	tcase_add_test(tcase, a_fact_that_arrives_late_in_an_idle_cluster_is_adopted);
	tcase_add_test(tcase, a_hidden_fact_is_adopted_once_its_writer_is_given_up);
}

static void
add_another_name(Suite *suite)
{
	TCase *tcase = add_case(suite, "another name");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, facts_follow_their_node_to_another_name);
	tcase_add_test(tcase, a_fact_with_a_ttl_is_taken_over_only_once);
	tcase_add_test(tcase, under_the_same_name_nothing_is_written_again);
	tcase_add_test(tcase, facts_of_who_has_the_old_name_are_left_alone);
	tcase_add_test(tcase, facts_of_an_original_that_ends_are_left_alone);
}

int
main(void)
{
	Suite *suite = suite_create("facts");

	add_another_id(suite);
	add_another_name(suite);
	return run_suite(suite);
}

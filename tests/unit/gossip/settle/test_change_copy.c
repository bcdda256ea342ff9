/* SPDX-License-Identifier: MIT */
/* The records that a voter change copies over streams. */
#include <check.h>

#include "gossip/node_parts.h"
#include "lan.h"
#include "run.h"
#include "sample.h"

/* The only old voter, and the only new one. */
enum {
	SOURCE = 1,
	TARGET,
	COORDINATOR
};

static struct lan lan;

static struct quorum *
quorum_of(unsigned number)
{
	return &lan.nodes[number]->quorum;
}

static void
set_up(void)
{
	lan_init(&lan);
	for (unsigned i = SOURCE; i <= COORDINATOR; i++) {
		struct settings settings = sample_settings(i);

		settings.keeps = true;
		if (i != SOURCE) {
			settings.voter_role = VOTER_ROLE_NEVER;
			settings.init = INIT_NONE;
		}
		lan_start(&lan, i, &settings);
		node_restored(lan.nodes[i], lan_now(&lan, i));
		if (i != SOURCE)
			lan_join(&lan, i, SOURCE);
	}
	lan_run_ms(&lan, 5000);
	ck_assert_uint_eq(quorum_of(COORDINATOR)->voters.list.count, 1);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

/* Stores a record without a broadcast. */
static void
plant(unsigned number, const struct record_view *view)
{
	struct store *store = &lan.nodes[number]->store;

	ck_assert_int_eq(
		store_apply(store, view, store_hash(store, view)), STORE_APPLIED);
}

/* A coordinator forwards what it has just pulled, so both cases matter. */
static void
expect_copied(struct record_view view, bool is_at_coordinator)
{
	const struct voters *target = &quorum_of(TARGET)->voters;
	const struct voter_list next = {
		.count = 1, .voters = {{target->owner, target->vote}}};

	plant(SOURCE, &view);
	if (is_at_coordinator)
		plant(COORDINATOR, &view);
	change_begin(&quorum_of(COORDINATOR)->leader.change, CHANGE_KIND_NORMAL, &next,
		0, 0);
	for (unsigned ms = 0; target->list.id.epoch == 1; ms++) {
		ck_assert_uint_lt(ms, 1000);
		lan_run_ms(&lan, 1);
	}
	ck_assert_uint_eq(store_stamp(&lan.nodes[TARGET]->store, &view), view.stamp);
}

START_TEST(the_new_list_has_the_records_of_the_old)
{
	expect_copied(sample_shared(SOURCE, stamp_at_ms(1), "key", "value"), _i == 1);
}
END_TEST

START_TEST(the_new_list_has_the_tombstones_of_the_old)
{
	expect_copied(sample_deleted(stamp_at_ms(1), "key"), _i == 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("change copy");
	TCase *rules = add_case(suite, "rules");

	tcase_add_checked_fixture(rules, set_up, tear_down);
	tcase_add_loop_test(rules, the_new_list_has_the_records_of_the_old, 0, 2);
	tcase_add_loop_test(rules, the_new_list_has_the_tombstones_of_the_old, 0, 2);
	return run_suite(suite);
}

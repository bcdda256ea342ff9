/* SPDX-License-Identifier: MIT */
#include "gossip/node_parts.h"

#include "gossip/sync/sync_member.h"

#include <stdcountof.h>
#include <stdio.h>

#include "lan.h"
#include "rows.h"
#include "run.h"
#include "sample.h"

/*
 * Whoever says that it is synced holds all that the cluster held when it started. Nodes
 * know each other by one seed each; every test is done with other randomness each time.
 */
#define KEY_COUNT 20

/* When the first may be synced where nobody was, and when all are. */
#define FIRST_MS 5000
#define ALL_MS 6000

static struct lan lan;
static uint64_t randomness;

static void
set_up(void)
{
	lan_init(&lan);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

static void
begin(unsigned number, unsigned seed)
{
	struct settings settings = sample_settings(number);

	settings.seed_count = seed != 0;
	settings.keeps = true;
	settings.seed = ++randomness;
	settings.identity.start ^= randomness;
	lan.seeds[number] = seed;
	lan_start(&lan, number, &settings);
}

static const char *
key_name(unsigned number)
{
	static char name[16];

	snprintf(name, sizeof(name), "k%u", number);
	return name;
}

static void
write_keys(unsigned number, unsigned first, unsigned count)
{
	for (unsigned i = first; i < first + count; i++)
		lan_set(&lan, number, key_name(i), "v");
}

static bool
is_synced(unsigned number)
{
	struct status status;

	node_status(lan.nodes[number], &status);
	return status.synced;
}

/* Until all nodes up to `last` are synced; whoever is has to have all keys. How long it
 * took the first of those that were not, and all. */
static void
run_until_synced(unsigned last, uint64_t *ret_first_ms, uint64_t *ret_all_ms)
{
	uint64_t ms = 0;
	unsigned count = 0;
	unsigned before = 0;

	for (unsigned i = 1; i <= last; i++)
		before += is_synced(i);
	*ret_first_ms = UINT64_MAX;
	for (; count < last; ms += 5) {
		ck_assert_uint_le(ms, 10 * ALL_MS);
		lan_run_ms(&lan, 5);
		count = 0;
		for (unsigned i = 1; i <= last; i++) {
			if (!is_synced(i))
				continue;
			count++;
			for (unsigned key = 0; key < KEY_COUNT; key++)
				lan_expect(&lan, i, key_name(key), "v");
		}
		if (count > before && ms < *ret_first_ms)
			*ret_first_ms = ms;
	}
	*ret_all_ms = ms;
}

/* --- beside somebody who was synced --- */

/* Whom each of the nodes 1 to 3 knows; node 1 is the one that has all. */
static const unsigned seeds[][4] = {
	{0, 0, 1, 1},
	{0, 0, 1, 2},
	{0, 0, 3, 1},
	{0, 2, 3, 2}, /* nobody who is new knows node 1, which looks for them */
};

START_TEST(two_newcomers_take_what_the_full_host_has)
{
	const unsigned *known = seeds[_i];
	uint64_t first_ms;
	uint64_t all_ms;

	for (int i = 0; i < 10; i++) {
		tear_down();
		set_up();
		begin(1, 0);
		write_keys(1, 0, KEY_COUNT);
		ck_assert(is_synced(1));
		if (known[1] != 0)
			lan.nodes[1]->join.seeds_at_us = lan_now(&lan, 1).mono_us;
		lan.seeds[1] = known[1];
		begin(2, known[2]);
		begin(3, known[3]);
		run_until_synced(3, &first_ms, &all_ms);
		ck_assert_uint_le(all_ms, ALL_MS);
	}
}
END_TEST

START_TEST(a_host_without_seeds_is_synced_at_once)
{
	begin(1, 0);
	ck_assert(is_synced(1));
	begin(2, 1);
	ck_assert(!is_synced(2));
}
END_TEST

/* --- where nobody was --- */

static struct rows disks[4];

static void
disk_rows(unsigned number)
{
	struct disk_rows *disk_rows = &lan.nodes[number]->disk_rows;

	rows_init(&disks[number]);
	node_tell_all(lan.nodes[number]);
	rows_take(&disks[number], disk_rows);
}

static void
restore(unsigned number, enum kept table)
{
	const struct rows *disk = &disks[number];

	for (size_t i = 0; i < disk->count; i++)
		if (disk->rows[i].table == table)
			ck_assert_int_eq(node_restore(lan.nodes[number], &disk->rows[i],
						 lan_now(&lan, number)),
				ERR_OK);
}

static void
begin_again(unsigned number, unsigned seed)
{
	begin(number, seed);
	restore(number, KEPT_TOMBSTONE);
	restore(number, KEPT_MEMBER);
	restore(number, KEPT_KEY);
	node_restored(lan.nodes[number], lan_now(&lan, number));
	rows_fini(&disks[number]);
}

/* Three hosts that are known to each other, each of which has written last. */
static void
cut_power(void)
{
	begin(1, 0);
	begin(2, 1);
	begin(3, 1);
	lan_run_ms(&lan, 8000);
	write_keys(1, 0, 5);
	lan_run_ms(&lan, 1000);
	lan_cut(&lan, 1, 2, true);
	lan_cut(&lan, 1, 3, true);
	lan_cut(&lan, 2, 3, true);
	write_keys(1, 5, 5);
	write_keys(2, 10, 5);
	write_keys(3, 15, 5);
	for (unsigned i = 1; i <= 3; i++)
		disk_rows(i);
	for (unsigned i = 1; i <= 3; i++)
		lan_kill(&lan, i);
	lan_cut(&lan, 1, 2, false);
	lan_cut(&lan, 1, 3, false);
	lan_cut(&lan, 2, 3, false);
}

START_TEST(after_a_power_cut_all_are_synced_with_what_any_of_them_has)
{
	uint64_t first_ms;
	uint64_t all_ms;

	for (int i = 0; i < 10; i++) {
		tear_down();
		set_up();
		cut_power();
		for (unsigned number = 1; number <= 3; number++)
			begin_again(number, number % 3 + 1);
		run_until_synced(3, &first_ms, &all_ms);
		ck_assert_uint_le(all_ms, 1000);
	}
}
END_TEST

static bool
is_missed(unsigned number, unsigned of)
{
	return sync_member_of(
		members_find(&lan.nodes[number]->members, sample_short_id(of)))
		->is_missed;
}

START_TEST(who_did_not_answer_after_a_power_cut_is_named_until_it_is_there)
{
	cut_power();
	begin_again(1, 2);
	lan_run_ms(&lan, ALL_MS);
	ck_assert(is_synced(1));
	lan_expect(&lan, 1, key_name(10), NULL);
	ck_assert(is_missed(1, 2));
	ck_assert(is_missed(1, 3));

	begin_again(2, 1);
	lan_run_ms(&lan, ALL_MS);
	ck_assert(is_synced(2));
	lan_expect(&lan, 1, key_name(10), "v");
	ck_assert(!is_missed(1, 2));
	ck_assert(is_missed(1, 3));
	rows_fini(&disks[3]);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("synced");
	TCase *beside = add_case(suite, "beside a full host");
	TCase *together = add_case(suite, "nobody was");

	tcase_add_checked_fixture(beside, set_up, tear_down);
	tcase_add_loop_test(beside, two_newcomers_take_what_the_full_host_has, 0,
		(int)countof(seeds));
	tcase_add_test(beside, a_host_without_seeds_is_synced_at_once);
	tcase_add_checked_fixture(together, set_up, tear_down);
	tcase_add_test(
		together, after_a_power_cut_all_are_synced_with_what_any_of_them_has);
	tcase_add_test(together,
		who_did_not_answer_after_a_power_cut_is_named_until_it_is_there);
	return run_suite(suite);
}

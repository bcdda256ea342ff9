/* SPDX-License-Identifier: MIT */
#include "store_bench.h"

#include <stdio.h>

#define SECOND UINT64_C(1000)
#define DAY_MS (24 * 3600 * SECOND)
#define CENTURY_MS (100 * 365 * DAY_MS)

/* For so long a delete is told with its key. */
#define TOLD_MS (30 * SECOND)

/* So many turns, a second apart, and every tombstone was looked at. */
#define SWEEP_TURNS TOMBSTONE_PART_COUNT

static void
tick_at(uint64_t ms)
{
	store_tick(&store, NOW_MS + ms);
	store_check(&store);
}

static void
sweep_from(uint64_t ms)
{
	for (uint64_t i = 0; i < SWEEP_TURNS; i++)
		tick_at(ms + i * SECOND);
}

static struct record_view
lasting(uint64_t stamp, const char *key, uint64_t life_ms)
{
	struct record_view view = sample_shared(1, stamp, key, "v");

	view.life_ms = life_ms;
	view.left_ms = life_ms;
	return view;
}

static void
put_for(uint64_t stamp, const char *key, uint64_t life_ms)
{
	struct record_view view = lasting(stamp, key, life_ms);

	ck_assert_int_eq(apply(&store, &view), STORE_APPLIED);
}

/* --- deletes --- */

START_TEST(a_delete_leaves_a_tombstone_that_no_fingerprint_knows)
{
	put(10, "other", "v");

	uint64_t before = store.fingerprint;

	put(11, "k", "v");
	ck_assert_uint_ne(store.fingerprint, before);
	ck_assert_int_eq(erase(12, "k"), STORE_APPLIED);
	ck_assert_uint_eq(store.fingerprint, before);
	ck_assert_uint_eq(store.tombstones.count, 1);
	ck_assert_uint_eq(store.live_count[SPACE_KEYS], 1);
	ck_assert_ptr_null(find("k"));
}
END_TEST

START_TEST(a_delete_is_told_with_its_key_for_a_while)
{
	struct record_view view = sample_deleted(12, "k");
	uint64_t hash = store_hash(&store, &view);

	apply(&store, &view);

	const struct record *record = store_find_hash(&store, hash);

	ck_assert_ptr_nonnull(record);
	ck_assert(record->deleted);
	ck_assert(bytes_equal(record_key(record), bytes_of_string("k")));
	tick_at(TOLD_MS);
	ck_assert_ptr_null(store_find_hash(&store, hash));
	ck_assert(store_knows(&store, hash));
}
END_TEST

START_TEST(a_delete_that_comes_twice_is_known)
{
	struct record_view view = sample_deleted(12, "k");
	struct record_view brief = sample_deleted(12, "l");

	brief.tomb_ms = 0;
	ck_assert_int_eq(apply(&store, &view), STORE_APPLIED);
	ck_assert_int_eq(apply(&store, &view), STORE_KNOWN);
	ck_assert_int_eq(apply(&store, &brief), STORE_APPLIED);
	ck_assert_int_eq(apply(&store, &brief), STORE_KNOWN);
}
END_TEST

START_TEST(a_write_older_than_the_delete_stays_deleted)
{
	erase(12, "k");
	ck_assert_int_eq(put(11, "k", "late"), STORE_OBSOLETE);
	ck_assert_ptr_null(find("k"));
}
END_TEST

START_TEST(a_write_newer_than_the_delete_brings_the_key_back)
{
	put(10, "k", "first");
	erase(11, "k");
	ck_assert_int_eq(put(12, "k", "again"), STORE_APPLIED);
	ck_assert(holds("k", "again"));
	ck_assert_uint_eq(store.tombstones.count, 0);
	ck_assert_int_eq(erase(11, "k"), STORE_OBSOLETE);
}
END_TEST

START_TEST(the_tombstone_of_a_permanent_key_does_not_expire)
{
	struct record_view view = sample_deleted(12, "k");

	view.tomb_ms = 0;
	put(11, "k", "v");
	apply(&store, &view);
	sweep_from(CENTURY_MS);
	ck_assert_int_eq(put(11, "k", "v"), STORE_OBSOLETE);
	ck_assert(store_find_winner(&store, &view, &view));
	ck_assert_uint_eq(view.tomb_ms, WIRE_LIFE_MAX_MS);
}
END_TEST

START_TEST(the_tombstone_of_a_deleted_value_outlasts_its_ttl_and_expires)
{
	struct record_view view = sample_deleted(12, "k");

	view.tomb_ms = 0;
	put_for(11, "k", 100 * SECOND);
	apply(&store, &view);
	tombstones_sweep_all(
		&store.tombstones, NOW_MS + 99 * SECOND + store.tombstone_life_ms);
	ck_assert_int_eq(put(11, "k", "v"), STORE_OBSOLETE);
	sweep_from(102 * SECOND + store.tombstone_life_ms);
	ck_assert_uint_eq(store.tombstones.count, 0);
}
END_TEST

START_TEST(who_deletes_says_how_long_to_remember_it)
{
	struct record_view view = sample_deleted(12, "k");

	view.tomb_ms = 1000 * SECOND;
	apply(&store, &view);
	tick_at(999 * SECOND);
	ck_assert_int_eq(put(11, "k", "v"), STORE_OBSOLETE);
	view = sample_deleted(13, "permanent");
	view.tomb_ms = WIRE_LIFE_MAX_MS - CENTURY_MS / 10;
	apply(&store, &view);
	sweep_from(WIRE_LIFE_MAX_MS);
	ck_assert_uint_eq(store.tombstones.count, 1);
	ck_assert_int_eq(put(11, "permanent", "v"), STORE_OBSOLETE);
}
END_TEST

/* --- lifetimes --- */

START_TEST(a_record_ends_at_its_time)
{
	put_for(1, "k", 100 * SECOND);
	tick_at(100 * SECOND - 1);
	ck_assert(holds("k", "v"));
	ck_assert_uint_eq(store_deadline_ms(&store), NOW_MS + 100 * SECOND);
	tick_at(100 * SECOND);
	ck_assert_ptr_null(find("k"));
	ck_assert_uint_eq(store.fingerprint, 0);
	ck_assert_uint_eq(store.size, 0);
	ck_assert_uint_eq(store_deadline_ms(&store), DEADLINE_NONE);
}
END_TEST

START_TEST(what_is_left_of_a_life_counts_not_its_length)
{
	struct record_view view = lasting(1, "k", 100 * SECOND);

	view.left_ms = 10 * SECOND;
	apply(&store, &view);
	tick_at(4 * SECOND);
	ck_assert_uint_eq(record_view(&store, find("k")).left_ms, 6 * SECOND);
	ck_assert_uint_eq(record_view(&store, find("k")).life_ms, 100 * SECOND);
	tick_at(10 * SECOND);
	ck_assert_ptr_null(find("k"));
}
END_TEST

START_TEST(a_record_that_is_about_to_end_is_not_compared)
{
	put_for(1, "short", 10 * SECOND);
	tick_at(9 * SECOND - 1);
	ck_assert_uint_ne(store.fingerprint, 0);
	tick_at(9 * SECOND);
	ck_assert_uint_eq(store.fingerprint, 0);
	ck_assert(holds("short", "v"));
	put_for(2, "long", 20000 * SECOND);
	tick_at(9 * SECOND + 19980 * SECOND - 1);
	ck_assert_uint_ne(store.fingerprint, 0);
	tick_at(9 * SECOND + 19980 * SECOND);
	ck_assert_uint_eq(store.fingerprint, 0);
	ck_assert(holds("long", "v"));
}
END_TEST

START_TEST(records_end_in_the_order_of_their_times)
{
	put_for(1, "late", 30 * SECOND);
	put_for(2, "early", 10 * SECOND);
	put_for(3, "middle", 20 * SECOND);
	tick_at(25 * SECOND);
	ck_assert_ptr_null(find("early"));
	ck_assert_ptr_null(find("middle"));
	ck_assert_ptr_nonnull(find("late"));
}
END_TEST

START_TEST(an_overwritten_record_takes_its_time_along)
{
	put_for(1, "k", 10 * SECOND);
	put(20, "k", "for ever");
	ck_assert_uint_eq(store_deadline_ms(&store), DEADLINE_NONE);
	tick_at(1000 * SECOND);
	ck_assert(holds("k", "for ever"));
}
END_TEST

START_TEST(what_has_ended_does_not_uncover_what_it_replaced)
{
	put(1, "k", "for ever");
	put_for(2, "k", 10 * SECOND);
	tick_at(10 * SECOND);
	ck_assert_ptr_null(find("k"));
	ck_assert_int_eq(put(1, "k", "for ever"), STORE_OBSOLETE);
	sweep_from(CENTURY_MS);
	ck_assert_int_eq(put(1, "k", "for ever"), STORE_OBSOLETE);
}
END_TEST

START_TEST(an_expired_key_leaves_a_tombstone_that_expires_too)
{
	put_for(2, "k", 10 * SECOND);
	tick_at(10 * SECOND);
	ck_assert_int_eq(put(1, "k", "earlier"), STORE_OBSOLETE);
	sweep_from(12 * SECOND + store.tombstone_life_ms);
	ck_assert_uint_eq(store.tombstones.count, 0);
}
END_TEST

START_TEST(a_record_that_comes_after_its_end_still_outdoes_older_ones)
{
	struct record_view view = lasting(2, "k", 10 * SECOND);

	put(1, "k", "for ever");
	view.left_ms = 0;
	ck_assert_int_eq(apply(&store, &view), STORE_APPLIED);
	ck_assert_ptr_null(find("k"));
	ck_assert_int_eq(put(1, "k", "for ever"), STORE_OBSOLETE);
}
END_TEST

START_TEST(who_ended_a_record_too_early_gets_it_back)
{
	struct record_view view = lasting(2, "k", 100 * SECOND);

	put(1, "k", "for ever");
	view.left_ms = 10 * SECOND;
	apply(&store, &view);
	tick_at(10 * SECOND);
	ck_assert_ptr_null(find("k"));
	view.left_ms = 50 * SECOND;
	ck_assert_int_eq(apply(&store, &view), STORE_APPLIED);
	ck_assert(holds("k", "v"));
}
END_TEST

START_TEST(many_that_end_together_take_several_turns_and_are_not_shown)
{
	char key[16];

	for (unsigned i = 0; i < 5000; i++) {
		struct record_view view;

		snprintf(key, sizeof(key), "k%u", i);
		view = lasting(1, key, 10 * SECOND);
		ck_assert_int_eq(store_apply(&store, &view, store_hash(&store, &view)),
			STORE_APPLIED);
	}
	tick_at(10 * SECOND);
	ck_assert_uint_gt(store.live_count[SPACE_KEYS], 0);
	for (const struct record *record =
			store_next(&store, SPACE_KEYS, (struct bytes){0});
		record != NULL; record = store_following(record))
		ck_assert(!record_is_shown(&store, record));
	ck_assert_uint_le(store_deadline_ms(&store), NOW_MS + 10 * SECOND);
	for (unsigned i = 0; i < 5; i++)
		tick_at(10 * SECOND);
	ck_assert_uint_eq(store.live_count[SPACE_KEYS], 0);
}
END_TEST

/* --- owners --- */

/* Member 2 says that of itself under this ID, from its `start`th start on. */
static void
tell_member_as(unsigned id, uint64_t stamp, enum member_claim claim, uint64_t start)
{
	struct member_space space;
	struct member_info info = sample_info(2);

	info.claim = claim;
	info.start += start;

	struct record_view view = sample_member(stamp, id, &info, &space);

	if (claim != CLAIM_ALIVE)
		view.life_ms = view.left_ms = 1000 * SECOND;
	ck_assert_int_eq(apply(&store, &view), STORE_APPLIED);
	tick_at(store.now_ms - NOW_MS);
}

static void
tell_member(uint64_t stamp, enum member_claim claim, uint64_t start)
{
	tell_member_as(2, stamp, claim, start);
}

static enum store_result
put_fact(uint64_t stamp, const char *key)
{
	struct record_view view = sample_shared(2, stamp, key, "fact");

	view.kind = RECORD_FACT;
	return apply(&store, &view);
}

static enum store_result
put_ephemeral(uint64_t stamp, const char *key, uint64_t start)
{
	struct record_view view = sample_shared(2, stamp, key, "here");

	view.kind = RECORD_EPHEMERAL;
	view.writer = sample_start(2) + start;
	return apply(&store, &view);
}

START_TEST(what_belongs_to_nobody_who_is_known_is_not_taken)
{
	ck_assert_int_eq(put_fact(10, "@n2/a"), STORE_REFUSED);
	ck_assert_int_eq(put_ephemeral(10, "e", 0), STORE_REFUSED);
	tell_member(1, CLAIM_ALIVE, 0);
	ck_assert_int_eq(put_fact(10, "@n2/a"), STORE_APPLIED);
	ck_assert_int_eq(put_ephemeral(10, "e", 0), STORE_APPLIED);
	ck_assert_int_eq(put_ephemeral(10, "f", 1), STORE_REFUSED);
	ck_assert(holds("@n2/a", "fact"));
	ck_assert(holds("e", "here"));
}
END_TEST

/* Or who knows its owner and who does not would differ for good. */
START_TEST(what_belongs_to_nobody_who_is_known_ends_what_it_replaced)
{
	put(9, "e", "before");
	ck_assert_int_eq(put_ephemeral(10, "e", 0), STORE_REFUSED);
	ck_assert_ptr_null(find("e"));
	ck_assert_int_eq(put(9, "e", "before"), STORE_OBSOLETE);
	put(11, "f", "later");
	ck_assert_int_eq(put_ephemeral(10, "f", 0), STORE_OBSOLETE);
	ck_assert(holds("f", "later"));
	tell_member(1, CLAIM_ALIVE, 0);
	ck_assert_int_eq(put_ephemeral(10, "e", 0), STORE_APPLIED);
}
END_TEST

START_TEST(what_belongs_to_the_dead_is_hidden_until_they_return)
{
	tell_member(1, CLAIM_ALIVE, 0);

	uint64_t alone = store.fingerprint;

	put_fact(10, "@n2/a");
	put_ephemeral(10, "e", 0);
	tell_member(2, CLAIM_DEAD, 0);
	ck_assert_ptr_nonnull(find("@n2/a"));
	ck_assert(!holds("@n2/a", "fact"));
	ck_assert(!holds("e", "here"));
	ck_assert_uint_eq(store.fingerprint, 0);
	ck_assert_int_eq(put_fact(10, "@n2/b"), STORE_APPLIED);
	ck_assert_int_eq(put_ephemeral(10, "f", 0), STORE_REFUSED);
	tell_member(3, CLAIM_ALIVE, 0);
	ck_assert(holds("@n2/a", "fact"));
	ck_assert(holds("@n2/b", "fact"));
	ck_assert(holds("e", "here"));
	ck_assert_uint_ne(store.fingerprint, alone);
}
END_TEST

START_TEST(an_ephemeral_key_goes_with_the_start_that_wrote_it)
{
	tell_member(1, CLAIM_ALIVE, 0);
	put_fact(10, "@n2/a");
	put_ephemeral(10, "e", 0);
	tell_member(2, CLAIM_ALIVE, 1);
	ck_assert_ptr_null(find("e"));
	ck_assert(holds("@n2/a", "fact"));
	ck_assert_int_eq(put_ephemeral(10, "e", 0), STORE_REFUSED);
	ck_assert_int_eq(put_ephemeral(11, "e", 1), STORE_APPLIED);
}
END_TEST

START_TEST(the_tombstones_of_ephemeral_keys_and_members_expire)
{
	struct record_view fact = sample_deleted(11, "@n2/a");

	fact.kind = RECORD_FACT;
	tell_member(1, CLAIM_ALIVE, 0);
	put_fact(10, "@n2/a");
	put_ephemeral(10, "e", 0);
	apply(&store, &fact);
	erase(11, "e");
	tell_member(2, CLAIM_LEFT, 0);
	sweep_from(TOMBSTONE_LIFE_MS / 2);
	ck_assert_uint_eq(store.tombstones.count, 3);
	sweep_from(CENTURY_MS);
	ck_assert_uint_eq(store.tombstones.count, 1);
	ck_assert_uint_eq(store_stamp(&store, &fact), 11);
}
END_TEST

/* After a disk was copied, the records of both IDs may arrive in any order. */
START_TEST(a_former_id_does_not_end_the_keys_of_its_instance)
{
	static const enum member_claim claims[] = {CLAIM_ALIVE, CLAIM_DEAD, CLAIM_LEFT};

	tell_member(1, CLAIM_ALIVE, 0);
	put_ephemeral(10, "e", 0);
	tell_member_as(3, 1, claims[_i], 0);
	ck_assert(holds("e", "here"));
	tell_member_as(3, 2, CLAIM_ALIVE, 1);
	ck_assert(holds("e", "here"));
	tell_member(2, CLAIM_ALIVE, 2);
	ck_assert_ptr_null(find("e"));
}
END_TEST

START_TEST(an_ephemeral_key_does_not_uncover_what_it_replaced)
{
	tell_member(1, CLAIM_ALIVE, 0);
	put(9, "e", "before");
	put_ephemeral(10, "e", 0);
	tell_member(2, CLAIM_ALIVE, 1);
	ck_assert_ptr_null(find("e"));
	ck_assert_int_eq(put(9, "e", "before"), STORE_OBSOLETE);
}
END_TEST

START_TEST(facts_go_when_their_node_is_forgotten)
{
	tell_member(1, CLAIM_ALIVE, 0);
	put_fact(10, "@n2/a");
	tell_member(2, CLAIM_DEAD, 0);
	tick_at(999 * SECOND);
	ck_assert_ptr_nonnull(find("@n2/a"));
	tick_at(1000 * SECOND);
	tick_at(1000 * SECOND);
	ck_assert_ptr_null(find("@n2/a"));
	ck_assert_uint_eq(store.live_count[SPACE_MEMBERS], 0);
	ck_assert_int_eq(put_fact(10, "@n2/a"), STORE_REFUSED);
	ck_assert_uint_eq(table_count(&store.owners.by_id), 0);
}
END_TEST

START_TEST(who_is_gone_is_not_compared)
{
	tell_member(1, CLAIM_ALIVE, 0);
	ck_assert_uint_ne(store.fingerprint, 0);
	tell_member(2, CLAIM_LEFT, 0);
	ck_assert_uint_eq(store.fingerprint, 0);
}
END_TEST

static void
add_deletes(Suite *suite)
{
	TCase *tcase = add_case(suite, "deletes");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_delete_leaves_a_tombstone_that_no_fingerprint_knows);
	tcase_add_test(tcase, a_delete_is_told_with_its_key_for_a_while);
	tcase_add_test(tcase, a_delete_that_comes_twice_is_known);
	tcase_add_test(tcase, a_write_older_than_the_delete_stays_deleted);
	tcase_add_test(tcase, a_write_newer_than_the_delete_brings_the_key_back);
	tcase_add_test(tcase, the_tombstone_of_a_permanent_key_does_not_expire);
	tcase_add_test(
		tcase, the_tombstone_of_a_deleted_value_outlasts_its_ttl_and_expires);
	tcase_add_test(tcase, who_deletes_says_how_long_to_remember_it);
}

static void
add_lifetimes(Suite *suite)
{
	TCase *tcase = add_case(suite, "lifetimes");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_record_ends_at_its_time);
	tcase_add_test(tcase, what_is_left_of_a_life_counts_not_its_length);
	tcase_add_test(tcase, a_record_that_is_about_to_end_is_not_compared);
	tcase_add_test(tcase, records_end_in_the_order_of_their_times);
	tcase_add_test(tcase, an_overwritten_record_takes_its_time_along);
	tcase_add_test(tcase, what_has_ended_does_not_uncover_what_it_replaced);
	tcase_add_test(tcase, an_expired_key_leaves_a_tombstone_that_expires_too);
	tcase_add_test(
		tcase, a_record_that_comes_after_its_end_still_outdoes_older_ones);
	tcase_add_test(tcase, who_ended_a_record_too_early_gets_it_back);
	tcase_add_test(
		tcase, many_that_end_together_take_several_turns_and_are_not_shown);
}

static void
add_owners(Suite *suite)
{
	TCase *tcase = add_case(suite, "owners");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_belongs_to_nobody_who_is_known_is_not_taken);
	tcase_add_test(
		tcase, what_belongs_to_nobody_who_is_known_ends_what_it_replaced);
	tcase_add_test(tcase, what_belongs_to_the_dead_is_hidden_until_they_return);
	tcase_add_test(tcase, an_ephemeral_key_goes_with_the_start_that_wrote_it);
	tcase_add_test(tcase, the_tombstones_of_ephemeral_keys_and_members_expire);
	tcase_add_loop_test(
		tcase, a_former_id_does_not_end_the_keys_of_its_instance, 0, 3);
	tcase_add_test(tcase, an_ephemeral_key_does_not_uncover_what_it_replaced);
	tcase_add_test(tcase, facts_go_when_their_node_is_forgotten);
	tcase_add_test(tcase, who_is_gone_is_not_compared);
}

int
main(void)
{
	Suite *suite = suite_create("store_lifetimes");

	add_deletes(suite);
	add_lifetimes(suite);
	add_owners(suite);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "store_bench.h"

#include <stdio.h>

/* --- what counts --- */

START_TEST(an_empty_store_has_nothing)
{
	ck_assert_ptr_null(find("k"));
	ck_assert_ptr_null(store_next(&store, SPACE_KEYS, (struct bytes){0}));
	ck_assert_uint_eq(store.fingerprint, 0);
	ck_assert_uint_eq(store_deadline_ms(&store), DEADLINE_NONE);
	store_tick(&store, UINT64_MAX / 2);
}
END_TEST

START_TEST(a_write_is_held_under_its_hash)
{
	struct record_view view = sample_shared(1, 10, "k", "v");
	uint64_t hash = store_hash(&store, &view);

	ck_assert(!store_knows(&store, hash));
	ck_assert_int_eq(apply(&store, &view), STORE_APPLIED);
	ck_assert(holds("k", "v"));
	ck_assert(store_knows(&store, hash));
	ck_assert_ptr_eq(store_find_hash(&store, hash), find("k"));
	ck_assert_uint_eq(store.live_count[SPACE_KEYS], 1);
	ck_assert_uint_eq(store.size, 2);
}
END_TEST

START_TEST(a_record_travels_as_it_was_written)
{
	struct record_view view = sample_shared(7, 10, "k", "value");

	view.life_ms = 5000;
	view.left_ms = 4000;
	view.tomb_ms = 3000;
	apply(&store, &view);

	struct record_view held = record_view(&store, find("k"));

	ck_assert_int_eq(held.kind, RECORD_SHARED);
	ck_assert(!held.deleted);
	ck_assert_uint_eq(held.writer, view.writer);
	ck_assert_uint_eq(held.stamp, 10);
	ck_assert_uint_eq(held.life_ms, 5000);
	ck_assert_uint_eq(held.left_ms, 4000);
	ck_assert_uint_eq(held.tomb_ms, 3000);
	ck_assert(bytes_equal(held.key, view.key));
	ck_assert(bytes_equal(held.value, view.value));
}
END_TEST

START_TEST(an_empty_value_is_a_value)
{
	put(10, "k", "");
	ck_assert(holds("k", ""));
	ck_assert_uint_eq(store.live_count[SPACE_KEYS], 1);
}
END_TEST

START_TEST(the_later_stamp_counts_whatever_comes_first)
{
	put(10, "a", "old");
	ck_assert_int_eq(put(11, "a", "new"), STORE_APPLIED);
	put(11, "b", "new");
	ck_assert_int_eq(put(10, "b", "old"), STORE_OBSOLETE);
	ck_assert(holds("a", "new"));
	ck_assert(holds("b", "new"));
}
END_TEST

START_TEST(at_equal_stamps_the_higher_hash_counts)
{
	struct record_view views[] = {
		sample_shared(1, 10, "k", "one"),
		sample_shared(2, 10, "k", "other"),
	};
	size_t higher = store_hash(&store, &views[1]) > store_hash(&store, &views[0]);

	ck_assert_int_eq(apply(&store, &views[1 - higher]), STORE_APPLIED);
	ck_assert_int_eq(apply(&store, &views[higher]), STORE_APPLIED);
	ck_assert_int_eq(apply(&store, &views[1 - higher]), STORE_OBSOLETE);
	ck_assert_ptr_eq(
		store_find_hash(&store, store_hash(&store, &views[higher])), find("k"));
}
END_TEST

START_TEST(at_equal_stamps_a_value_counts_before_a_delete)
{
	put(10, "a", "v");
	ck_assert_int_eq(erase(10, "a"), STORE_OBSOLETE);
	erase(10, "b");
	ck_assert_int_eq(put(10, "b", "v"), STORE_APPLIED);
	ck_assert(holds("a", "v"));
	ck_assert(holds("b", "v"));
}
END_TEST

START_TEST(what_came_too_late_is_known_but_not_held)
{
	struct record_view late = sample_shared(6, 10, "k", "old");
	uint64_t hash = store_hash(&store, &late);

	put(11, "k", "new");
	apply(&store, &late);
	ck_assert(store_knows(&store, hash));
	ck_assert_ptr_null(store_find_hash(&store, hash));
}
END_TEST

START_TEST(a_replaced_write_does_not_come_back)
{
	put(10, "k", "old");
	put(11, "k", "new");
	ck_assert_int_eq(put(10, "k", "old"), STORE_OBSOLETE);
	ck_assert(holds("k", "new"));
}
END_TEST

START_TEST(a_write_that_comes_twice_is_known)
{
	put(10, "k", "v");

	uint64_t before = store.fingerprint;

	ck_assert_int_eq(put(10, "k", "v"), STORE_KNOWN);
	ck_assert_uint_eq(store.fingerprint, before);
	ck_assert_uint_eq(store.live_count[SPACE_KEYS], 1);
}
END_TEST

/* Hashes can be aimed at. */
START_TEST(another_record_with_the_same_hash_changes_nothing)
{
	struct record_view deleted = sample_deleted(20, "b");

	put(10, "a", "v");
	ck_assert_int_eq(store_apply(&store, &deleted, find("a")->hash), STORE_KNOWN);
	ck_assert(holds("a", "v"));
	store_check(&store);
}
END_TEST

START_TEST(who_offers_what_does_not_count_is_told_what_does)
{
	struct record_view loser = sample_shared(2, 9, "k", "old");
	struct record_view winner;

	ck_assert(!store_find_winner(&store, &loser, &winner));
	put(10, "k", "new");
	ck_assert(store_find_winner(&store, &loser, &winner));
	ck_assert_uint_eq(winner.stamp, 10);
	ck_assert(bytes_equal(winner.value, bytes_of_string("new")));
	erase(11, "k");
	ck_assert(store_find_winner(&store, &loser, &winner));
	ck_assert(winner.deleted);
	ck_assert_uint_eq(winner.stamp, 11);
	ck_assert(bytes_equal(winner.key, bytes_of_string("k")));
	ck_assert_uint_gt(winner.tomb_ms, 0);
}
END_TEST

START_TEST(a_key_tells_the_stamp_that_is_to_be_outdone)
{
	struct record_view view = {.key = bytes_of_string("k")};

	ck_assert_uint_eq(store_stamp(&store, &view), 0);
	put(10, "k", "v");
	ck_assert_uint_eq(store_stamp(&store, &view), 10);
	erase(12, "k");
	ck_assert_uint_eq(store_stamp(&store, &view), 12);
}
END_TEST

/* --- fingerprints --- */

START_TEST(equal_states_have_equal_fingerprints_whatever_their_history)
{
	struct store twin;
	struct record_view a = sample_shared(1, 10, "a", "1");
	struct record_view old_b = sample_shared(6, 10, "b", "0");
	struct record_view b = sample_shared(1, 11, "b", "2");

	make_store(&twin);
	put(10, "a", "1");
	put(11, "b", "2");
	put(11, "c", "gone");
	erase(12, "c");
	apply(&twin, &old_b);
	apply(&twin, &b);
	ck_assert_uint_ne(twin.fingerprint, store.fingerprint);
	apply(&twin, &a);
	ck_assert_uint_eq(twin.fingerprint, store.fingerprint);
	store_fini(&twin);
}
END_TEST

START_TEST(another_value_under_the_same_stamp_is_another_fingerprint)
{
	struct store twin;
	struct record_view view = sample_shared(1, 10, "k", "w");

	make_store(&twin);
	put(10, "k", "v");
	apply(&twin, &view);
	ck_assert_uint_ne(twin.fingerprint, store.fingerprint);
	store_fini(&twin);
}
END_TEST

START_TEST(fingerprints_are_keyed_by_the_cluster)
{
	struct store foreign;
	struct record_view view = sample_shared(1, 10, "k", "v");

	store_init(&foreign, 2, SIZE_MAX_DEFAULT, TOMBSTONE_LIFE_MS);
	apply(&foreign, &view);
	put(10, "k", "v");
	ck_assert_uint_ne(foreign.fingerprint, store.fingerprint);
	store_fini(&foreign);
}
END_TEST

/* --- the limit --- */

static bool
has_room(const char *key, size_t value_len)
{
	struct record_view view = sample_shared(1, 20, key, "123456789");

	ck_assert_uint_le(value_len, view.value.len);
	view.value.len = value_len;
	return store_has_room(&store, &view);
}

static void
limit_size(size_t size_max)
{
	store_fini(&store);
	store_init(&store, 1, size_max, TOMBSTONE_LIFE_MS);
	store_tick(&store, NOW_MS);
}

START_TEST(a_state_may_be_exactly_as_large_as_its_limit)
{
	limit_size(5);
	ck_assert(has_room("a", 4));
	ck_assert(!has_room("a", 5));
	put(10, "a", "123");
	ck_assert(has_room("b", 0));
	ck_assert(!has_room("b", 1));
}
END_TEST

START_TEST(only_growth_counts_against_the_limit)
{
	limit_size(5);
	put(10, "a", "12345678");
	ck_assert(has_room("a", 8));
	ck_assert(has_room("a", 7));
	ck_assert(!has_room("a", 9));
}
END_TEST

START_TEST(what_others_wrote_is_taken_beyond_the_limit)
{
	limit_size(5);
	ck_assert_int_eq(put(10, "a", "1234"), STORE_APPLIED);
	ck_assert_int_eq(put(10, "b", "1234"), STORE_APPLIED);
	ck_assert_uint_eq(store.size, 10);
}
END_TEST

START_TEST(what_is_deleted_makes_room)
{
	limit_size(5);
	put(10, "a", "1234");
	ck_assert(!has_room("b", 4));
	erase(11, "a");
	ck_assert_uint_eq(store.size, 0);
	ck_assert(has_room("b", 4));
}
END_TEST

/* --- members --- */

static enum store_result
put_member(uint64_t stamp, enum member_claim claim)
{
	struct member_space space;
	struct member_info info = sample_info(1);

	info.claim = claim;

	struct record_view view = sample_member(stamp, 1, &info, &space);

	return apply(&store, &view);
}

START_TEST(of_a_member_the_later_word_counts_whatever_it_says)
{
	put_member(100, CLAIM_DEAD);
	ck_assert_int_eq(put_member(99, CLAIM_ALIVE), STORE_OBSOLETE);
	ck_assert_int_eq(put_member(101, CLAIM_ALIVE), STORE_APPLIED);
	ck_assert_int_eq(put_member(102, CLAIM_LEFT), STORE_APPLIED);
	ck_assert_int_eq(put_member(101, CLAIM_DEAD), STORE_OBSOLETE);
}
END_TEST

START_TEST(members_and_keys_are_apart)
{
	struct member_space space;
	struct member_info info = sample_info(1);
	struct record_view member = sample_member(10, 1, &info, &space);
	struct record_view key = sample_shared(9, 11, "", "v");

	key.key = member.key;
	apply(&store, &member);
	ck_assert_int_eq(apply(&store, &key), STORE_APPLIED);
	ck_assert_uint_eq(store.live_count[SPACE_KEYS], 1);
	ck_assert_uint_eq(store.live_count[SPACE_MEMBERS], 1);
	ck_assert_int_eq(
		store_find(&store, SPACE_MEMBERS, member.key)->kind, RECORD_MEMBER);
	ck_assert_int_eq(
		store_find(&store, SPACE_KEYS, member.key)->kind, RECORD_SHARED);
}
END_TEST

START_TEST(a_forgotten_member_does_not_bury_a_key)
{
	struct member_space space;
	struct member_info info = sample_info(1);
	struct record_view member = sample_member(10, 1, &info, &space);
	struct record_view key = sample_shared(9, 5, "", "v");

	member.deleted = true;
	member.value.len = 0;
	member.tomb_ms = 1000;
	key.key = member.key;
	ck_assert_int_eq(apply(&store, &member), STORE_APPLIED);
	ck_assert_int_eq(apply(&store, &key), STORE_APPLIED);
}
END_TEST

/* --- walking --- */

START_TEST(keys_come_in_the_order_of_their_bytes)
{
	static const char *const keys[] = {"B", "a", "a/", "a/b", "a0", "b"};

	for (size_t i = 6; i > 0; i--)
		put(i, keys[i - 1], "v");
	put(10, "a1", "v");
	erase(11, "a1");

	const struct record *record = store_next(&store, SPACE_KEYS, (struct bytes){0});

	for (size_t i = 0; i < 6; i++) {
		ck_assert(bytes_equal(record_key(record), bytes_of_string(keys[i])));
		record = store_next(&store, SPACE_KEYS, record_key(record));
	}
	ck_assert_ptr_null(record);
}
END_TEST

START_TEST(a_walk_can_begin_anywhere)
{
	put(1, "b", "v");
	put(2, "d", "v");

	struct record *b = store_find(&store, SPACE_KEYS, bytes_of_string("b"));
	struct record *d = store_find(&store, SPACE_KEYS, bytes_of_string("d"));

	ck_assert_ptr_eq(store_next_from(&store, SPACE_KEYS, bytes_of_string("b")), b);
	ck_assert_ptr_eq(store_next_from(&store, SPACE_KEYS, bytes_of_string("c")), d);
	ck_assert_ptr_eq(store_next(&store, SPACE_KEYS, bytes_of_string("b")), d);
	ck_assert_ptr_eq(store_next(&store, SPACE_KEYS, bytes_of_string("a")), b);
	ck_assert_ptr_null(store_next(&store, SPACE_KEYS, bytes_of_string("d")));
	ck_assert_ptr_null(store_next_from(&store, SPACE_KEYS, bytes_of_string("e")));
	ck_assert_ptr_null(store_next(&store, SPACE_MEMBERS, (struct bytes){0}));
}
END_TEST

static void
add_keys(Suite *suite)
{
	TCase *tcase = add_case(suite, "keys");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_empty_store_has_nothing);
	tcase_add_test(tcase, a_write_is_held_under_its_hash);
	tcase_add_test(tcase, a_record_travels_as_it_was_written);
	tcase_add_test(tcase, an_empty_value_is_a_value);
	tcase_add_test(tcase, the_later_stamp_counts_whatever_comes_first);
	tcase_add_test(tcase, at_equal_stamps_the_higher_hash_counts);
	tcase_add_test(tcase, at_equal_stamps_a_value_counts_before_a_delete);
	tcase_add_test(tcase, what_came_too_late_is_known_but_not_held);
	tcase_add_test(tcase, a_replaced_write_does_not_come_back);
	tcase_add_test(tcase, a_write_that_comes_twice_is_known);
	tcase_add_test(tcase, another_record_with_the_same_hash_changes_nothing);
	tcase_add_test(tcase, who_offers_what_does_not_count_is_told_what_does);
	tcase_add_test(tcase, a_key_tells_the_stamp_that_is_to_be_outdone);
	tcase_add_test(tcase, keys_come_in_the_order_of_their_bytes);
	tcase_add_test(tcase, a_walk_can_begin_anywhere);
}

static void
add_state(Suite *suite)
{
	TCase *tcase = add_case(suite, "state");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(
		tcase, equal_states_have_equal_fingerprints_whatever_their_history);
	tcase_add_test(
		tcase, another_value_under_the_same_stamp_is_another_fingerprint);
	tcase_add_test(tcase, fingerprints_are_keyed_by_the_cluster);
	tcase_add_test(tcase, a_state_may_be_exactly_as_large_as_its_limit);
	tcase_add_test(tcase, only_growth_counts_against_the_limit);
	tcase_add_test(tcase, what_others_wrote_is_taken_beyond_the_limit);
	tcase_add_test(tcase, what_is_deleted_makes_room);
}

static void
add_members(Suite *suite)
{
	TCase *tcase = add_case(suite, "members");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, of_a_member_the_later_word_counts_whatever_it_says);
	tcase_add_test(tcase, members_and_keys_are_apart);
	tcase_add_test(tcase, a_forgotten_member_does_not_bury_a_key);
}

/* --- walking --- */

static struct store_scan scan;

static bool
scan_finds(const char *key)
{
	const struct record *record = store_scan_next(&scan);

	return record != NULL && bytes_equal(record_key(record), bytes_of_string(key));
}

static void
put_all(const char *keys)
{
	static uint64_t stamp;

	for (; *keys != '\0'; keys++)
		put(++stamp, (char[]){*keys, '\0'}, "v");
}

START_TEST(a_scan_visits_all_in_key_order)
{
	put_all("cab");
	store_scan_init(&scan, &store, SPACE_KEYS, (struct bytes){0});
	ck_assert(scan_finds("a"));
	ck_assert(scan_finds("b"));
	ck_assert(scan_finds("c"));
	ck_assert_ptr_null(store_scan_next(&scan));
	store_scan_init(&scan, &store, SPACE_MEMBERS, (struct bytes){0});
	ck_assert(scan_finds("a"));
}
END_TEST

START_TEST(a_scan_starts_behind_a_key_that_may_be_absent)
{
	put_all("ace");
	store_scan_init(&scan, &store, SPACE_KEYS, bytes_of_string("c"));
	ck_assert(scan_finds("e"));
	store_scan_init(&scan, &store, SPACE_KEYS, bytes_of_string("b"));
	ck_assert(scan_finds("c"));
}
END_TEST

START_TEST(a_scan_goes_on_when_its_record_is_overwritten_or_gone)
{
	put_all("abc");
	store_scan_init(&scan, &store, SPACE_KEYS, (struct bytes){0});
	ck_assert(scan_finds("a"));
	put_all("a");
	ck_assert(scan_finds("b"));
	erase(100, "b");
	ck_assert_ptr_null(find("b"));
	ck_assert(scan_finds("c"));
}
END_TEST

START_TEST(a_scan_meets_what_comes_behind_it_only)
{
	put_all("bd");
	store_scan_init(&scan, &store, SPACE_KEYS, (struct bytes){0});
	ck_assert(scan_finds("b"));
	put_all("ac");
	ck_assert(scan_finds("c"));
	ck_assert(scan_finds("d"));
	ck_assert_ptr_null(store_scan_next(&scan));
	put_all("e");
	ck_assert(scan_finds("e"));
}
END_TEST

static void
add_scans(Suite *suite)
{
	TCase *tcase = add_case(suite, "scans");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_scan_visits_all_in_key_order);
	tcase_add_test(tcase, a_scan_starts_behind_a_key_that_may_be_absent);
	tcase_add_test(tcase, a_scan_goes_on_when_its_record_is_overwritten_or_gone);
	tcase_add_test(tcase, a_scan_meets_what_comes_behind_it_only);
}

/* --- many keys --- */

static struct bytes
numbered(size_t number)
{
	static char key[32];

	snprintf(key, sizeof(key), "key/%zu", number);
	return bytes_of_string(key);
}

/* Writes keys without the check after each. A stamp of 3 deletes them. */
static void
write_numbered(size_t count, size_t step, uint64_t stamp)
{
	for (size_t i = 0; i < count; i += step) {
		const char *key = (const char *)numbered(i).data;
		struct record_view view = stamp == 3
						  ? sample_deleted(stamp, key)
						  : sample_shared(1, stamp, key, "v");

		if (store_apply(&store, &view, store_hash(&store, &view)) !=
			STORE_APPLIED)
			ck_abort_msg("%s is not written", key);
	}
	store_check(&store);
}

static size_t
count_with_stamp(size_t count, uint64_t stamp)
{
	size_t matching = 0;

	for (size_t i = 0; i < count; i++) {
		const struct record *record =
			store_find(&store, SPACE_KEYS, numbered(i));

		matching += record != NULL && record->stamp == stamp &&
			    bytes_equal(record_key(record), numbered(i));
	}
	return matching;
}

/* Sizes at which deletes take the store below the threshold of its cache, and at which
 * all keys or only some fit in it. */
static const size_t key_counts[] = {300, 3000, 30000};

START_TEST(a_key_that_was_found_is_found_as_it_is_now)
{
	size_t count = key_counts[_i];

	write_numbered(count, 1, 1);
	ck_assert_uint_eq(count_with_stamp(count, 1), count);
	write_numbered(count, 2, 2);
	ck_assert_uint_eq(count_with_stamp(count, 2), count / 2);
	write_numbered(count, 3, 3);
	ck_assert_uint_eq(count_with_stamp(count, 1), count / 3);
	ck_assert_uint_eq(count_with_stamp(count, 2), count / 3);
	write_numbered(count, 1, 4);
	ck_assert_uint_eq(count_with_stamp(count, 4), count);
}
END_TEST

START_TEST(keys_in_order_are_found_without_a_search)
{
	write_numbered(3000, 1, 1);
	for (const struct record *record =
			store_next(&store, SPACE_KEYS, bytes_of(NULL, 0));
		record != NULL; record = store_following(record))
		ck_assert_ptr_eq(
			store_find_in_order(&store, SPACE_KEYS, record_key(record)),
			record);
	ck_assert_uint_eq(table_count(store.found), 1);
}
END_TEST

/* Stamp 2 replaces the previous result, and 3 deletes it. */
START_TEST(a_search_in_order_continues_after_a_change)
{
	write_numbered(10, 1, 1);
	ck_assert_ptr_nonnull(store_find_in_order(&store, SPACE_KEYS, numbered(4)));
	write_numbered(10, 2, (uint64_t)_i);
	ck_assert_ptr_eq(store.previous, store_find(&store, SPACE_KEYS, numbered(4)));
	for (size_t i = 5; i < 20; i++)
		ck_assert_ptr_eq(
			store_find_in_order(&store, SPACE_KEYS, numbered(i % 12)),
			store_find(&store, SPACE_KEYS, numbered(i % 12)));
}
END_TEST

START_TEST(the_cache_of_found_keys_is_small_and_is_freed)
{
	write_numbered(30000, 1, 1);
	ck_assert_uint_eq(count_with_stamp(30000, 1), 30000);
	ck_assert_uint_gt(table_size(store.found), 0);
	ck_assert_uint_le(table_size(store.found), 512 << 10);
	store_tick(&store, NOW_MS + 5000);
	ck_assert_uint_eq(table_size(store.found), 0);
}
END_TEST

static void
add_many(Suite *suite)
{
	TCase *tcase = add_case(suite, "many");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, a_key_that_was_found_is_found_as_it_is_now, 0, 3);
	tcase_add_test(tcase, keys_in_order_are_found_without_a_search);
	tcase_add_loop_test(tcase, a_search_in_order_continues_after_a_change, 2, 4);
	tcase_add_test(tcase, the_cache_of_found_keys_is_small_and_is_freed);
}

int
main(void)
{
	Suite *suite = suite_create("store");

	add_keys(suite);
	add_state(suite);
	add_members(suite);
	add_scans(suite);
	add_many(suite);
	return run_suite(suite);
}

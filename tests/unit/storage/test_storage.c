/* SPDX-License-Identifier: MIT */
#include "storage/storage.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "run.h"
#include "storage_bench.h"

static struct storage_bench bench;

static void
set_up(void)
{
	storage_bench_init(&bench);
}

static void
tear_down(void)
{
	storage_bench_fini(&bench);
}

/* --- rows --- */

START_TEST(rows_are_there_after_a_restart)
{
	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	put_text(&bench, KEPT_KEY, "b", "");
	put_text(&bench, KEPT_MEMBER, "a", "2");
	close_storage(&bench);

	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "a", "1");
	expect_text(&bench, KEPT_KEY, "b", "");
	expect_text(&bench, KEPT_MEMBER, "a", "2");
	expect_text(&bench, KEPT_TOMBSTONE, "a", NULL);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), 2);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_MEMBER), 1);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_TOMBSTONE), 0);
}
END_TEST

START_TEST(the_newest_change_of_a_row_wins)
{
	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	put_text(&bench, KEPT_KEY, "b", "1");
	flush_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "longer than before");
	remove_text(&bench, KEPT_KEY, "b");
	put_text(&bench, KEPT_KEY, "c", "1");
	remove_text(&bench, KEPT_KEY, "c");
	remove_text(&bench, KEPT_KEY, "d");
	put_text(&bench, KEPT_KEY, "d", "1");
	put_text(&bench, KEPT_KEY, "d", "2");
	remove_text(&bench, KEPT_KEY, "never there");
	close_storage(&bench);
	open_storage(&bench);
	close_storage(&bench);

	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "a", "longer than before");
	expect_text(&bench, KEPT_KEY, "b", NULL);
	expect_text(&bench, KEPT_KEY, "c", NULL);
	expect_text(&bench, KEPT_KEY, "d", "2");
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), 2);
}
END_TEST

START_TEST(rows_are_visited_in_key_order)
{
	static const char *const keys[] = {"a", "aa", "b", "\xff"};

	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "b", "b");
	put_text(&bench, KEPT_KEY, "\xff", "\xff");
	put_text(&bench, KEPT_KEY, "aa", "aa");
	put_text(&bench, KEPT_KEY, "a", "a");
	close_storage(&bench);
	open_storage(&bench);
	ck_assert_uint_eq(bench.read.count, 4);
	for (size_t i = 0; i < 4; i++) {
		const struct row *row = &bench.read.rows[i];

		ck_assert(bytes_equal(row->key, bytes_of_string(keys[i])));
		ck_assert(bytes_equal(row->key, row->value));
	}
}
END_TEST

#define ODD_KEY_COUNT 900

/* Keys that differ only after `shared` bytes, or only in how many NULs end them. */
static struct bytes
odd_key(uint8_t key[256], unsigned n, size_t shared)
{
	memset(key, 0, 256);
	memset(key, 'x', shared);
	key[shared] = (uint8_t)(n / 30 * 8);
	return bytes_of(key, shared + 1 + n % 30);
}

START_TEST(keys_with_long_common_beginnings_are_sorted_and_the_last_row_wins)
{
	static const size_t shared[] = {0, 7, 21, 200};
	uint32_t value[100] = {0};
	uint8_t key[256];

	open_storage(&bench);
	/* Enough for replaced rows to be dropped several times on the way. */
	for (value[0] = 0; value[0] < 10; value[0]++)
		for (unsigned i = 0; i < ODD_KEY_COUNT; i++)
			put_row(&bench, KEPT_KEY,
				odd_key(key, i * 7 % ODD_KEY_COUNT, shared[_i]),
				bytes_of(value, sizeof(value)));
	close_storage(&bench);
	open_storage(&bench);
	ck_assert_uint_eq(bench.read.told, ODD_KEY_COUNT);
	value[0]--;
	for (unsigned n = 0; n < ODD_KEY_COUNT; n++) {
		ck_assert(bytes_equal(
			bench.read.rows[n].key, odd_key(key, n, shared[_i])));
		ck_assert(bytes_equal(
			bench.read.rows[n].value, bytes_of(value, sizeof(value))));
	}
}
END_TEST

/* As when a state of another cluster is not to be used. */
START_TEST(whoever_starts_may_have_read_nothing_or_a_part)
{
	struct row row;

	open_storage(&bench);
	put_text(&bench, KEPT_MEMBER, "a", "1");
	put_text(&bench, KEPT_MEMBER, "b", "1");
	put_text(&bench, KEPT_KEY, "c", "1");
	close_storage(&bench);
	for (int table = KEPT_OWN; table < KEPT_COUNT; table++) {
		ck_assert_int_eq(
			storage_open(bench.folder, bench.reason, &bench.storage),
			ERR_OK);
		ck_assert(storage_next(bench.storage, (enum kept)table, &row) ==
			  (table >= KEPT_MEMBER));
		/* Another table begins anew. */
		for (int i = 0; i < 2; i++) {
			ck_assert(storage_next(bench.storage, KEPT_KEY, &row) ==
				  (table != KEPT_KEY || i > 0));
			ck_assert(storage_next(bench.storage, KEPT_MEMBER, &row));
			ck_assert(bytes_equal(row.key, bytes_of_string("a")));
		}
		if (table != KEPT_TOMBSTONE)
			ck_assert_int_eq(
				storage_start(bench.storage, bench.reason), ERR_OK);
		storage_close(bench.storage);
		bench.storage = NULL;
	}
}
END_TEST

/* Bytes that depend on the number and the place. */
static struct bytes
pattern(uint8_t *data, size_t len, unsigned number)
{
	for (size_t i = 0; i < len; i++)
		data[i] = (uint8_t)(number + i + i / 251);
	return bytes_of(data, len);
}

START_TEST(keys_and_values_have_all_lengths)
{
	static const size_t lens[] = {0, 1, 2000, 2040, 4096, 65536, 1 << 20, 3 << 20};
	static uint8_t data[3 << 20];
	uint8_t key[ROW_KEY_LEN_MAX];
	struct bytes value;

	memset(key, 'k', sizeof(key));
	open_storage(&bench);
	for (size_t i = 0; i < 8; i++) {
		put_row(&bench, KEPT_KEY, bytes_of(key, sizeof(key) - 72 * i),
			pattern(data, lens[i], (unsigned)i));
	}
	close_storage(&bench);
	open_storage(&bench);
	for (size_t i = 0; i < 8; i++) {
		value = read_row(&bench, KEPT_KEY, bytes_of(key, sizeof(key) - 72 * i));
		ck_assert(bytes_equal(value, pattern(data, lens[i], (unsigned)i)));
	}
}
END_TEST

/* --- transactions --- */

START_TEST(a_batch_is_as_much_as_should_be_written_together)
{
	static uint8_t data[1 << 20];
	struct row row = {
		.table = KEPT_KEY,
		.key = bytes_of_string("key"),
		.value = bytes_of(data, sizeof(data)),
	};
	size_t count = 1;

	open_storage(&bench);
	while (storage_put(bench.storage, &row))
		count++;
	ck_assert_uint_ge(count, 4);
	ck_assert_uint_le(count, 64);
}
END_TEST

START_TEST(an_empty_batch_is_a_commit_as_well)
{
	struct storage_state state;

	open_storage(&bench);
	flush_storage(&bench);
	flush_storage(&bench);
	storage_state(bench.storage, &state);
	ck_assert_uint_eq(state.commit_count, 2);
	ck_assert_uint_gt(state.file_size, 0);
	ck_assert_uint_ge(state.commit_longest_us, state.commit_last_us);
}
END_TEST

START_TEST(without_flushing_a_commit_is_not_flushed_until_asked)
{
	struct commit commit = {.number = 2};
	struct storage_state state;

	open_storage(&bench);
	flush_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	storage_commit(bench.storage, &commit);
	ck_assert(storage_wait(bench.storage));
	storage_state(bench.storage, &state);
	ck_assert_uint_eq(state.flushed, 1);
	bench.number = 2;
	flush_storage(&bench);
	close_storage(&bench);
	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "a", "1");
}
END_TEST

/* --- all anew --- */

static void
give_part(void)
{
	struct commit commit = {.number = ++bench.number, .flushes = true};

	storage_commit(bench.storage, &commit);
	ck_assert(storage_wait(bench.storage));
}

START_TEST(a_new_state_takes_the_place_of_the_old_one)
{
	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "old", "1");
	put_text(&bench, KEPT_KEY, "both", "1");
	flush_storage(&bench);
	storage_begin_rewrite(bench.storage);
	put_text(&bench, KEPT_KEY, "both", "2");
	give_part();
	put_text(&bench, KEPT_KEY, "new", "2");
	flush_storage(&bench);
	put_text(&bench, KEPT_KEY, "after", "2");
	close_storage(&bench);
	open_storage(&bench);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), 3);
	expect_text(&bench, KEPT_KEY, "both", "2");
	expect_text(&bench, KEPT_KEY, "old", NULL);
	expect_text(&bench, KEPT_KEY, "after", "2");
}
END_TEST

START_TEST(until_it_is_complete_both_count)
{
	struct storage_state state;

	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "old", "1");
	put_text(&bench, KEPT_KEY, "both", "1");
	put_text(&bench, KEPT_KEY, "gone", "1");
	flush_storage(&bench);
	storage_begin_rewrite(bench.storage);
	put_text(&bench, KEPT_KEY, "both", "2");
	remove_text(&bench, KEPT_KEY, "gone");
	give_part();
	storage_state(bench.storage, &state);
	ck_assert_uint_eq(state.flushed, bench.number);
	/* Whoever is cut short again and again loses nothing, either. */
	for (int i = 0; i < 3; i++) {
		char key[2] = {(char)('0' + i), '\0'};

		storage_close(bench.storage);
		expect_same_replay(&bench, KEPT_KEY);
		open_storage(&bench);
		expect_text(&bench, KEPT_KEY, "old", "1");
		expect_text(&bench, KEPT_KEY, "both", "2");
		expect_text(&bench, KEPT_KEY, "gone", NULL);
		ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), 2);
		storage_state(bench.storage, &state);
		ck_assert(state.is_rebuilding);
		put_text(&bench, KEPT_KEY, key, "3");
		give_part();
		storage_state(bench.storage, &state);
		ck_assert_uint_eq(state.flushed, 0);
	}
	flush_storage(&bench);
	close_storage(&bench);
	open_storage(&bench);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), 3);
	expect_text(&bench, KEPT_KEY, "2", "3");
}
END_TEST

/* --- size --- */

START_TEST(a_file_that_is_mostly_out_of_date_is_long)
{
	static uint8_t data[1 << 20];
	struct storage_state state;
	unsigned count = 0;

	open_storage(&bench);
	do {
		put_row(&bench, KEPT_KEY, bytes_of_string("key"),
			pattern(data, sizeof(data), count++));
		flush_storage(&bench);
		storage_state(bench.storage, &state);
	} while (!state.is_long);
	ck_assert_uint_gt(count, 20);
	ck_assert_uint_lt(count, 50);
	close_storage(&bench);

	open_storage(&bench);
	storage_state(bench.storage, &state);
	ck_assert(state.is_long);
	storage_begin_rewrite(bench.storage);
	put_row(&bench, KEPT_KEY, bytes_of_string("key"),
		pattern(data, sizeof(data), count));
	flush_storage(&bench);
	storage_state(bench.storage, &state);
	ck_assert(!state.is_long);
	ck_assert_uint_lt(state.file_size, 2 * sizeof(data));
	close_storage(&bench);
	open_storage(&bench);
	ck_assert(bytes_equal(read_row(&bench, KEPT_KEY, bytes_of_string("key")),
		pattern(data, sizeof(data), count)));
}
END_TEST

/* --- a model --- */

static uint64_t
next_random(uint64_t *state)
{
	*state = *state * UINT64_C(6364136223846793005) + 1442695040888963407u;
	return *state >> 33;
}

#define MODEL_KEYS 600

START_TEST(after_many_changes_all_is_as_it_was_given)
{
	static uint8_t data[6000];
	static unsigned model[MODEL_KEYS]; /* length of the value + 1; 0: none */
	uint64_t random = (uint64_t)_i + 1;
	size_t count = 0;
	char text[64];

	memset(model, 0, sizeof(model));
	for (unsigned round = 0; round < 12; round++) {
		open_storage(&bench);
		for (unsigned i = 0; i < 2000; i++) {
			unsigned n = (unsigned)next_random(&random) % MODEL_KEYS;
			bool removes = next_random(&random) % (round % 3 + 2) == 0;
			size_t len = next_random(&random) % 10 == 0 ? 5000 : 200;

			len = (size_t)(next_random(&random) % len);
			snprintf(text, sizeof(text), "%u/%0*u", n % 7, 20, n);
			model[n] = removes ? 0 : (unsigned)len + 1;
			if (removes) {
				remove_text(&bench, KEPT_KEY, text);
			} else {
				put_row(&bench, KEPT_KEY, bytes_of_string(text),
					pattern(data, len, n));
			}
			if (next_random(&random) % 500 == 0)
				flush_storage(&bench);
		}
		close_storage(&bench);
	}
	expect_same_replay(&bench, KEPT_KEY);
	open_storage(&bench);
	for (size_t i = 0; i < bench.read.count; i++) {
		const struct row *row = &bench.read.rows[i];
		char *end;
		unsigned n;

		snprintf(text, sizeof(text), "%.*s", (int)row->key.len - 2,
			(const char *)row->key.data + 2);
		n = (unsigned)strtoul(text, &end, 10);
		ck_assert_uint_lt(n, MODEL_KEYS);
		ck_assert_uint_eq(row->value.len + 1, model[n]);
		ck_assert(bytes_equal(row->value, pattern(data, row->value.len, n)));
		count++;
	}
	for (unsigned n = 0; n < MODEL_KEYS; n++)
		count -= model[n] > 0;
	ck_assert_uint_eq(count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("storage");
	TCase *tcase = add_case(suite, "storage");

	/* Much is flushed to a disk that others may be using. */
	tcase_set_timeout(tcase, 60);
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, rows_are_there_after_a_restart);
	tcase_add_test(tcase, the_newest_change_of_a_row_wins);
	tcase_add_test(tcase, rows_are_visited_in_key_order);
	tcase_add_loop_test(tcase,
		keys_with_long_common_beginnings_are_sorted_and_the_last_row_wins, 0,
		4);
	tcase_add_test(tcase, whoever_starts_may_have_read_nothing_or_a_part);
	tcase_add_test(tcase, keys_and_values_have_all_lengths);
	tcase_add_test(tcase, a_batch_is_as_much_as_should_be_written_together);
	tcase_add_test(tcase, an_empty_batch_is_a_commit_as_well);
	tcase_add_test(tcase, without_flushing_a_commit_is_not_flushed_until_asked);
	tcase_add_test(tcase, a_new_state_takes_the_place_of_the_old_one);
	tcase_add_test(tcase, until_it_is_complete_both_count);
	tcase_add_test(tcase, a_file_that_is_mostly_out_of_date_is_long);
	tcase_add_loop_test(tcase, after_many_changes_all_is_as_it_was_given, 0, 4);
	return run_suite(suite);
}

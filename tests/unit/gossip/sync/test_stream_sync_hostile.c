/* SPDX-License-Identifier: MIT */
#include "gossip/sync/stream_sync.h"

#include "base/hash.h"
#include "exchange_bench.h"

/* What a peer that is broken or means harm may say: the exchange ends, or comes to an
 * end that does none. */

#define HASH_COUNT_MAX (SKETCH_RANGE_COUNT * SKETCH_LENGTH)

/* How many are asked for at least. */
#define MORE_COUNT_MIN 24

/* A symbol of more items than one, which gives none of them away. */
static const struct symbol mixed = {1, 2};

static void
say_row(size_t range, size_t first, size_t count, bool last)
{
	struct message message = {
		.type = MESSAGE_SKETCH,
		.sketch = {.row = {(uint8_t)range, (uint16_t)first, (uint16_t)count},
			.last = last},
	};

	for (size_t i = 0; i < count; i++)
		message.sketch.symbols[i] = mixed;
	say(&message);
}

static void
say_more(size_t range, size_t first, size_t count)
{
	say(&(struct message){.type = MESSAGE_MORE,
		.more = {(uint8_t)range, (uint16_t)first, (uint16_t)count}});
}

/* Takes all that node 1 has to say; how many bytes. */
static size_t
listen(void)
{
	static uint8_t data[64 * 1024];
	size_t sum = 0;
	size_t len;

	while ((len = exchange_fill(one.exchange, data, sizeof(data))) > 0)
		sum += len;
	return sum;
}

/* --- symbols --- */

static const struct symbol_row wrong_rows[] = {
	{0, 0, 0},  /* no symbols */
	{0, 5, 3},  /* the same again */
	{0, 9, 3},  /* a gap */
	{0, 0, 8},  /* from the beginning again */
	{1, 0, 3},  /* a part, after the whole */
	{16, 8, 3}, /* a part from the middle on */
};

START_TEST(symbols_come_in_order_and_of_one_kind)
{
	struct symbol_row row = wrong_rows[_i];

	begin(false, 0);
	say_row(SKETCH_RANGE_ALL, 0, 8, false);
	ck_assert_int_eq(hear(), ERR_OK);
	say_row(row.range, row.first, row.count, false);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(the_whole_does_not_come_after_a_part)
{
	begin(false, 0);
	say_row(3, 0, 8, false);
	say_row(5, 0, 8, false);
	say_row(3, 8, 8, false);
	ck_assert_int_eq(hear(), ERR_OK);
	say_row(SKETCH_RANGE_ALL, 0, 8, false);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(each_symbol_may_not_be_called_the_last)
{
	begin(false, 0);
	say_row(SKETCH_RANGE_ALL, 0, 1, true);
	ck_assert_int_eq(hear(), ERR_OK);
	say_row(SKETCH_RANGE_ALL, 1, 1, true);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(no_symbols_come_that_were_not_asked_for)
{
	begin(false, 0);
	say_row(SKETCH_RANGE_ALL, 0, 10, true);
	ck_assert_int_eq(hear(), ERR_OK);
	say_row(SKETCH_RANGE_ALL, 10, MORE_COUNT_MIN, false);
	ck_assert_int_eq(hear(), ERR_OK);
	say_row(SKETCH_RANGE_ALL, 10 + MORE_COUNT_MIN, 1, true);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

/* How many ranges need more symbols that were not asked for yet. */
static size_t
short_count(void)
{
	const struct sketch_ranges *ranges = &one.exchange->stream_sync->ranges;
	size_t count = 0;

	for (size_t i = 0; i <= SKETCH_RANGE_COUNT; i++)
		count += ranges->ranges[i].said != ranges->ranges[i].end;
	return count;
}

START_TEST(all_parts_may_need_more_at_once)
{
	begin(false, 0);
	for (size_t range = 1; range <= SKETCH_RANGE_COUNT; range++)
		say_row(range, 0, 1, true);
	for (size_t range = 1; range <= SKETCH_RANGE_COUNT; range++)
		say_row(range, 1, MORE_COUNT_MIN, true);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(short_count(), SKETCH_RANGE_COUNT);
	listen();
	ck_assert_uint_eq(short_count(), 0);
}
END_TEST

START_TEST(who_tells_is_not_told)
{
	begin(true, 16);
	say_row(SKETCH_RANGE_ALL, 0, 8, false);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

static struct symbol
random_symbol(struct prng *prng)
{
	uint64_t item = prng_next(prng);
	bool fits = prng_below(prng, 2) == 0;
	uint64_t seed = one.node->store.seed;

	return (struct symbol){
		.sum = item,
		.check = (uint32_t)(fits ? hash_pair(item, 0, seed) : prng_next(prng)),
	};
}

/* Items of nobody are wanted at most. */
START_TEST(symbols_of_no_set_do_no_harm)
{
	uint64_t fingerprint = one.node->store.fingerprint;
	struct prng prng;

	prng_init(&prng, (uint64_t)_i);
	for (int round = 0; round < 30; round++) {
		struct message message = {.type = MESSAGE_SKETCH};
		enum err err = ERR_OK;

		begin(false, 0);
		while (err == ERR_OK && message.sketch.row.first < 2000) {
			message.sketch.row.count = (uint16_t)prng_below(&prng, 97);
			message.sketch.last = prng_below(&prng, 4) == 0;
			message.sketch.item_count = prng_below(&prng, INT32_MAX);
			for (size_t i = 0; i < message.sketch.row.count; i++)
				message.sketch.symbols[i] = random_symbol(&prng);
			say(&message);
			err = hear();
			message.sketch.row.first = (uint16_t)(message.sketch.row.first +
							      message.sketch.row.count);
			ck_assert_uint_lt(listen(), 128 * 1024);
		}
		ck_assert(err == ERR_OK || err == ERR_MALFORMED);
	}
	ck_assert_uint_eq(one.node->store.fingerprint, fingerprint);
}
END_TEST

/* --- questions for more --- */

static const struct symbol_row wrong_questions[] = {
	{0, 16, 0},    /* for none */
	{0, 0, 16},    /* for what was told */
	{0, 15, 2},    /* for some of that */
	{0, 17, 1},    /* for what is not next */
	{1, 1, 1},     /* the same of a part */
	{16, 4095, 1}, /* the last ones alone */
};

START_TEST(symbols_are_asked_for_in_order)
{
	struct symbol_row row = wrong_questions[_i];

	begin(true, 16);
	if (_i % 2 == 0)
		listen();
	say_more(row.range, row.first, row.count);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(all_symbols_are_told_once)
{
	size_t said;

	begin(true, 16);
	say_more(SKETCH_RANGE_ALL, 16, 4080);
	for (size_t range = 1; range <= SKETCH_RANGE_COUNT; range++)
		for (size_t first = 0; first < SKETCH_LENGTH; first += 64)
			say_more(range, first, 64);
	ck_assert_int_eq(hear(), ERR_OK);
	said = listen();
	ck_assert_uint_ge(said, 17 * SKETCH_LENGTH * 12);
	ck_assert_uint_lt(said, 17 * SKETCH_LENGTH * 13);
	for (size_t range = 0; range <= SKETCH_RANGE_COUNT; range++) {
		say_more(range, 4095, 1);
		ck_assert_int_eq(hear(), ERR_MALFORMED);
	}
}
END_TEST

START_TEST(nobody_asks_for_more_who_has_all)
{
	begin(true, 16);
	say_type(MESSAGE_READY);
	say_more(SKETCH_RANGE_ALL, 16, 1);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	begin(false, 0);
	say_row(SKETCH_RANGE_ALL, 0, 1, false);
	say_more(SKETCH_RANGE_ALL, 0, 1);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

/* --- hashes --- */

static uint8_t hashes[WIRE_HASH_COUNT_MAX * sizeof(uint64_t)];

static void
say_hashes(enum message_type type, size_t count)
{
	say(&(struct message){
		.type = type,
		.hashes = {.count = count,
			.bytes = bytes_of(hashes, count * sizeof(uint64_t))},
	});
}

static void
say_hash(enum message_type type, uint64_t hash)
{
	write_u64(&(struct writer){.data = hashes, .size = 8}, hash);
	say_hashes(type, 1);
}

/* Hashes of nothing, others each time. */
static void
invent_hashes(void)
{
	static struct prng prng;

	for (size_t i = 0; i < sizeof(hashes); i++)
		hashes[i] = (uint8_t)prng_next(&prng);
}

START_TEST(nobody_wants_more_than_there_is)
{
	begin(true, 16);
	for (size_t i = 0; i < HASH_COUNT_MAX; i += WIRE_HASH_COUNT_MAX) {
		say_hashes(MESSAGE_WANT, WIRE_HASH_COUNT_MAX);
		ck_assert_int_eq(hear(), ERR_OK);
	}
	say_hashes(MESSAGE_WANT, WIRE_HASH_COUNT_MAX);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

/* They are left out when too many wait. */
START_TEST(no_number_of_offers_takes_all_memory)
{
	begin(true, 16);
	for (int i = 0; i < 2000; i++) {
		invent_hashes();
		say_hashes(MESSAGE_OFFER, WIRE_HASH_COUNT_MAX);
		ck_assert_int_eq(hear(), ERR_OK);
	}
	ck_assert_uint_le(
		buffer_len(&one.exchange->stream_sync->wants), 64 * 1024 * 1024);
}
END_TEST

START_TEST(what_is_not_held_is_not_sent)
{
	begin(true, 16);
	ck_assert_uint_gt(listen(), 0);
	invent_hashes();
	say_hashes(MESSAGE_WANT, WIRE_HASH_COUNT_MAX);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(listen(), 0);
}
END_TEST

START_TEST(what_is_offered_and_not_held_is_asked_for)
{
	const struct record *record;

	set(&one, "k", "v");
	record = store_find(&one.node->store, SPACE_KEYS, bytes_of_string("k"));
	begin(true, 16);
	listen();
	say_hash(MESSAGE_OFFER, record->hash);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(listen(), 0);
	invent_hashes();
	say_hashes(MESSAGE_OFFER, 100);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_ge(listen(), 100 * sizeof(uint64_t));
}
END_TEST

START_TEST(what_is_being_fetched_is_not_asked_for_again)
{
	begin(true, 16);
	listen();
	sample_join(one.node, OTHER, at_us(time_us));
	fetches_add(&one.node->fetches, 77, sample_short_id(OTHER), 0);
	say_hash(MESSAGE_OFFER, 77);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(listen(), 0);
	ck_assert(one.exchange->peer.awaits);
}
END_TEST

START_TEST(a_list_ends_once)
{
	begin(false, 0);
	say_hashes(MESSAGE_LIST, WIRE_HASH_COUNT_MAX);
	say_hashes(MESSAGE_LIST, 1);
	ck_assert_int_eq(hear(), ERR_OK);
	say_hashes(MESSAGE_LIST, 1);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(only_who_has_told_its_list_is_told_tombstones)
{
	begin(false, 0);
	say_hashes(MESSAGE_LIST, 1);
	say_type(MESSAGE_TOMBSTONES);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

/* --- tombstones --- */

START_TEST(a_permanent_tombstone_arrives_as_such)
{
	uint8_t bytes[TOMBSTONE_LEN_MAX];
	struct writer tombstones = writer_of(bytes, sizeof(bytes));
	struct digest key = store_digest(SPACE_KEYS, bytes_of_string("k"));
	struct tombstone told = {.stamp = 5, .left_ms = WIRE_LIFE_MAX_MS};
	struct tomb tomb;

	memcpy(told.key, key.bytes, sizeof(told.key));
	tombstone_write(&tombstones, &told);
	begin(true, EXCHANGE_TELL);
	say(&(struct message){
		.type = MESSAGE_TOMBSTONES,
		.tombstones = writer_bytes(&tombstones),
	});
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert(tombstones_find(&one.node->store.tombstones, &key, &tomb));
	ck_assert_uint_eq(tomb_end_ms(&tomb), TOMBSTONE_PERMANENT);
}
END_TEST

/* What it has ended would be gone on this node alone. */
START_TEST(a_tombstone_does_not_end_what_is_held)
{
	uint8_t bytes[TOMBSTONE_LEN_MAX];
	struct writer tombstones = writer_of(bytes, sizeof(bytes));
	struct digest key = store_digest(SPACE_KEYS, bytes_of_string("k"));
	struct tombstone told = {.stamp = 5, .left_ms = 1000};

	set(&one, "k", "v");
	memcpy(told.key, key.bytes, sizeof(told.key));
	tombstone_write(&tombstones, &told);
	begin(true, EXCHANGE_TELL);
	say(&(struct message){
		.type = MESSAGE_TOMBSTONES,
		.tombstones = writer_bytes(&tombstones),
	});
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert(has(&one, "k", "v"));
}
END_TEST

/* --- the end --- */

START_TEST(the_end_comes_in_two_steps)
{
	begin(true, 16);
	say_type(MESSAGE_DONE);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	begin(true, 16);
	say_type(MESSAGE_READY);
	say_type(MESSAGE_READY);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	begin(true, 16);
	say_type(MESSAGE_READY);
	say_type(MESSAGE_DONE);
	say_type(MESSAGE_OFFER);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(who_tells_is_not_ready_before_the_other)
{
	begin(false, 0);
	say_row(SKETCH_RANGE_ALL, 0, 1, false);
	say_type(MESSAGE_READY);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(heads_and_questions_of_diffs_have_no_place)
{
	begin(true, 16);
	say_type(MESSAGE_LOOK);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	begin(true, 16);
	say(&(struct message){
		.type = MESSAGE_HEAD, .record.view = sample_shared(7, 1, "k", "")});
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	begin(true, 16);
	say(&(struct message){
		.type = MESSAGE_GIVE, .record.view = sample_shared(7, 1, "k", "v")});
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

static void
add_symbols(Suite *suite)
{
	TCase *tcase = add_case(suite, "symbols");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, symbols_come_in_order_and_of_one_kind, 0, 6);
	tcase_add_test(tcase, the_whole_does_not_come_after_a_part);
	tcase_add_test(tcase, each_symbol_may_not_be_called_the_last);
	tcase_add_test(tcase, no_symbols_come_that_were_not_asked_for);
	tcase_add_test(tcase, all_parts_may_need_more_at_once);
	tcase_add_test(tcase, who_tells_is_not_told);
	tcase_add_loop_test(tcase, symbols_of_no_set_do_no_harm, 0, 4);
	tcase_add_loop_test(tcase, symbols_are_asked_for_in_order, 0, 6);
	tcase_add_test(tcase, all_symbols_are_told_once);
	tcase_add_test(tcase, nobody_asks_for_more_who_has_all);
}

static void
add_lists(Suite *suite)
{
	TCase *tcase = add_case(suite, "hashes, tombstones and the end");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, nobody_wants_more_than_there_is);
	tcase_add_test(tcase, no_number_of_offers_takes_all_memory);
	tcase_add_test(tcase, what_is_not_held_is_not_sent);
	tcase_add_test(tcase, what_is_offered_and_not_held_is_asked_for);
	tcase_add_test(tcase, what_is_being_fetched_is_not_asked_for_again);
	tcase_add_test(tcase, a_list_ends_once);
	tcase_add_test(tcase, only_who_has_told_its_list_is_told_tombstones);
	tcase_add_test(tcase, a_permanent_tombstone_arrives_as_such);
	tcase_add_test(tcase, a_tombstone_does_not_end_what_is_held);
	tcase_add_test(tcase, the_end_comes_in_two_steps);
	tcase_add_test(tcase, who_tells_is_not_ready_before_the_other);
	tcase_add_test(tcase, heads_and_questions_of_diffs_have_no_place);
}

int
main(void)
{
	Suite *suite = suite_create("stream sync hostile");

	add_symbols(suite);
	add_lists(suite);
	return run_suite(suite);
}

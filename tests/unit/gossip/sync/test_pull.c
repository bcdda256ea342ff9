/* SPDX-License-Identifier: MIT */
#include "gossip/sync/pull.h"

#include <check.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "base/prng.h"
#include "base/table.h"
#include "gossip/membership/members.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/settings.h"
#include "gossip/state/store.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/stream_sync.h"
#include "gossip/types.h"
#include "lan.h"
#include "run.h"
#include "sample.h"
#include "wire/limits.h"
#include "wire/record.h"

/*
 * One node pulls from its peer. The tests write to the stores and carry the stream
 * themselves, so nothing but the pull moves a record.
 */
#define PULLER 1
#define PEER 2

#define KEY_COUNT 60
#define SEED_COUNT 18

static struct lan lan;
static uint64_t since_us;
static uint64_t last_stamp;
static bool wants_tombstones;
static uint32_t streams[PEER + 1];

static void
pass_ms(uint64_t ms)
{
	lan.elapsed_us += ms * MS_US;
	for (unsigned i = PULLER; i <= PEER; i++)
		node_turn(lan.nodes[i], lan_now(&lan, i));
}

static void
set_up(void)
{
	lan_init(&lan);
	for (unsigned i = PULLER; i <= PEER; i++) {
		struct settings settings = sample_settings(i);

		lan_start(&lan, i, &settings);
	}
	lan_join(&lan, PULLER, PEER);
	lan_run_ms(&lan, 3000);
	since_us = lan_now(&lan, PULLER).mono_us;
	last_stamp = stamp_at_ms(0);
	wants_tombstones = false;
	pass_ms(1);
}

static void
tear_down(void)
{
	for (unsigned i = PULLER; i <= PEER; i++)
		node_check(lan.nodes[i]);
	lan_fini(&lan);
}

/* --- keys --- */

static const char *
name_of(size_t key)
{
	static char name[32];

	snprintf(name, sizeof(name), "key%zu", key);
	return name;
}

static void
apply(unsigned node, const struct record_view *view)
{
	struct store *store = &lan.nodes[node]->store;

	ck_assert_int_eq(
		store_apply(store, view, store_hash(store, view)), STORE_APPLIED);
}

static struct record_view
set_key(unsigned node, size_t key)
{
	struct record_view view = sample_shared(PEER, ++last_stamp, name_of(key), "v");

	apply(node, &view);
	return view;
}

static void
set_on_both(size_t key)
{
	struct record_view view = set_key(PEER, key);

	apply(PULLER, &view);
}

static void
delete_key(unsigned node, size_t key)
{
	struct record_view view = sample_deleted(++last_stamp, name_of(key));

	apply(node, &view);
}

/* Of the record or the tombstone; 0 for neither. */
static uint64_t
stamp_of(unsigned node, size_t key)
{
	struct record_view view = sample_deleted(1, name_of(key));

	return store_stamp(&lan.nodes[node]->store, &view);
}

static bool
has_key(unsigned node, size_t key)
{
	return store_find(&lan.nodes[node]->store, SPACE_KEYS,
		       bytes_of_string(name_of(key))) != NULL;
}

/* --- the stream --- */

static enum pull_state
poll_pull(void)
{
	struct node *node = lan.nodes[PULLER];

	return pull_since(&node->exchanges,
		members_find(&node->members, sample_short_id(PEER)), since_us,
		wants_tombstones);
}

/* Discards the outputs of the puller. Returns the stream that it opens, or 0. */
static uint32_t
take_opened(void)
{
	const struct output *output;
	uint32_t stream = 0;

	while ((output = node_take_output(lan.nodes[PULLER])) != NULL)
		if (output->kind == OUTPUT_STREAM_OPEN)
			stream = output->stream;
	return stream;
}

static void
connect_stream(void)
{
	struct address from = sample_address(PULLER);

	streams[PULLER] = take_opened();
	ck_assert_uint_ne(streams[PULLER], 0);
	ck_assert_int_eq(node_stream_accept(lan.nodes[PEER], &from, lan_now(&lan, PEER),
				 &streams[PEER]),
		ERR_OK);
	node_stream_connected(
		lan.nodes[PULLER], streams[PULLER], lan_now(&lan, PULLER));
}

/* Carries up to `size` bytes in each direction. */
static void
carry(size_t size)
{
	uint8_t data[4096];

	ck_assert_uint_le(size, sizeof(data));
	for (unsigned from = PULLER; from <= PEER; from++) {
		unsigned to = PULLER + PEER - from;
		size_t len =
			node_stream_fill(lan.nodes[from], streams[from], data, size);

		if (len > 0)
			ck_assert_int_eq(
				node_stream_receive(lan.nodes[to], streams[to],
					bytes_of(data, len), lan_now(&lan, to)),
				ERR_OK);
	}
}

/* Until the peer has compared the states. */
static void
begin(void)
{
	ck_assert_int_eq(poll_pull(), PULL_WAITING);
	connect_stream();
	carry(4096);
	ck_assert_int_eq(poll_pull(), PULL_WORKING);
}

static void
finish(void)
{
	for (int i = 0; i < 10000 && poll_pull() == PULL_WORKING; i++)
		carry(4096);
	ck_assert_int_eq(poll_pull(), PULL_DONE);
}

/* --- what arrives --- */

START_TEST(records_and_deletes_of_known_keys_arrive)
{
	wants_tombstones = _i != 0;
	set_key(PEER, 0);
	set_on_both(1);
	set_key(PEER, 1);
	set_on_both(2);
	delete_key(PEER, 2);
	begin();
	finish();
	for (size_t key = 0; key < 3; key++)
		ck_assert_uint_eq(stamp_of(PULLER, key), stamp_of(PEER, key));
	ck_assert(!has_key(PULLER, 2));
}
END_TEST

START_TEST(other_tombstones_arrive_on_request)
{
	delete_key(PEER, 0);
	begin();
	finish();
	ck_assert_uint_eq(stamp_of(PULLER, 0), 0);
	wants_tombstones = true;
	begin();
	finish();
	ck_assert_uint_eq(stamp_of(PULLER, 0), last_stamp);
}
END_TEST

/* The puller has an older record than the delete. */
START_TEST(a_deleted_key_that_is_set_meanwhile_arrives)
{
	uint64_t deleted;

	wants_tombstones = _i != 0;
	for (size_t key = 0; key < KEY_COUNT; key++)
		set_on_both(key);
	delete_key(PEER, 0);
	deleted = last_stamp;
	begin();
	set_key(PEER, 0);
	finish();
	ck_assert_uint_ge(stamp_of(PULLER, 0), deleted);
}
END_TEST

/* Nodes stop comparing a record shortly before it expires. */
START_TEST(a_key_that_is_about_to_expire_arrives)
{
	struct record_view view = sample_shared(PEER, ++last_stamp, name_of(0), "v");

	wants_tombstones = true;
	view.life_ms = 3600 * SECOND_MS;
	view.left_ms = 3 * SECOND_MS;
	apply(PEER, &view);
	begin();
	finish();
	ck_assert(has_key(PULLER, 0));
}
END_TEST

/* Returns whether the key is deleted. */
static bool
change_at_random(struct prng *prng, size_t key)
{
	if (prng_below(prng, 3) == 0)
		delete_key(PEER, key);
	else
		set_key(PEER, key);
	return !has_key(PEER, key);
}

/* The peer changes a key after every few bytes, until the pull is done. */
START_TEST(nothing_is_older_than_at_the_start)
{
	uint64_t stamps[KEY_COUNT];
	bool was_deleted[KEY_COUNT];
	struct prng prng;

	prng_init(&prng, (uint64_t)_i);
	wants_tombstones = _i % 3 != 0;
	for (size_t key = 0; key < KEY_COUNT; key++) {
		if (prng_below(&prng, 4) != 0)
			set_on_both(key);
		was_deleted[key] =
			prng_below(&prng, 2) != 0 && change_at_random(&prng, key);
		stamps[key] = stamp_of(PEER, key);
	}
	ck_assert_int_eq(poll_pull(), PULL_WAITING);
	connect_stream();
	for (int i = 0; i < 10000 && poll_pull() != PULL_DONE; i++) {
		size_t key = (size_t)prng_below(&prng, KEY_COUNT);

		carry(1 + (size_t)prng_below(&prng, 100));
		was_deleted[key] |= change_at_random(&prng, key);
	}
	ck_assert_int_eq(poll_pull(), PULL_DONE);
	for (size_t key = 0; key < KEY_COUNT; key++) {
		/* Without tombstones, an absent key is as good as a deleted one. */
		if (wants_tombstones || !was_deleted[key] || has_key(PULLER, key))
			ck_assert_msg(stamp_of(PULLER, key) >= stamps[key],
				"%s is older", name_of(key));
	}
}
END_TEST

/* --- the whole state --- */

#define OLD_COUNT 5000
#define LONG_MS (3600 * SECOND_MS)

/* Adds a tombstone as another exchange would, without a delete. */
static void
bury(unsigned node, size_t key, uint64_t stamp, uint64_t life_ms)
{
	struct store *store = &lan.nodes[node]->store;

	store_bury(store, RECORD_SHARED, bytes_of_string(name_of(key)), stamp,
		store->now_ms + life_ms);
}

static uint64_t
stream_bytes(void)
{
	const struct exchanges *exchanges = &lan.nodes[PULLER]->exchanges;

	return exchanges->bytes_in + exchanges->bytes_out;
}

/* Until the peer has compared the states, but before it has sent anything. */
static void
begin_unanswered(void)
{
	uint8_t data[4096];
	size_t len;

	wants_tombstones = true;
	ck_assert_int_eq(poll_pull(), PULL_WAITING);
	connect_stream();
	len = node_stream_fill(lan.nodes[PULLER], streams[PULLER], data, sizeof(data));
	ck_assert_int_eq(node_stream_receive(lan.nodes[PEER], streams[PEER],
				 bytes_of(data, len), lan_now(&lan, PEER)),
		ERR_OK);
}

/* A list would take 8 bytes for each key, and 29 for each tombstone. */
START_TEST(shared_and_expired_entries_are_not_copied)
{
	uint64_t before = stream_bytes();
	size_t key = 1;

	wants_tombstones = true;
	for (size_t i = 0; i < OLD_COUNT; i++) {
		set_on_both(key++);
		bury(PEER, key, last_stamp, LONG_MS);
		bury(PULLER, key++, last_stamp, LONG_MS);
		bury(i % 2 == 0 ? PEER : PULLER, key++, last_stamp, 1);
	}
	pass_ms(2000);
	delete_key(PEER, 0);
	begin();
	finish();
	ck_assert_uint_eq(stamp_of(PULLER, 0), last_stamp);
	ck_assert_uint_lt(stream_bytes() - before, 15000);
}
END_TEST

/* They need more symbols, a sketch for each range, and a list. */
START_TEST(any_number_of_tombstones_arrives)
{
	static const size_t counts[] = {500, 6000, 60000};
	size_t arrived_count = 0;

	wants_tombstones = true;
	for (size_t key = 0; key < counts[_i]; key++)
		bury(PEER, key, last_stamp, LONG_MS);
	begin();
	finish();
	for (size_t key = 0; key < counts[_i]; key++)
		arrived_count += stamp_of(PULLER, key) == last_stamp;
	ck_assert_uint_eq(arrived_count, counts[_i]);
}
END_TEST

START_TEST(a_later_tombstone_of_the_same_key_arrives)
{
	wants_tombstones = true;
	delete_key(PULLER, 0);
	delete_key(PEER, 0);
	begin();
	finish();
	ck_assert_uint_eq(stamp_of(PULLER, 0), last_stamp);
}
END_TEST

START_TEST(a_tombstone_that_is_raised_meanwhile_arrives)
{
	delete_key(PEER, 0);
	begin_unanswered();
	bury(PEER, 0, last_stamp + 1, LONG_MS);
	carry(4096);
	finish();
	ck_assert_uint_ge(stamp_of(PULLER, 0), last_stamp);
}
END_TEST

/* It has replaced a permanent value, which must not return. */
START_TEST(a_key_that_expires_meanwhile_leaves_its_tombstone)
{
	struct record_view view = set_key(PEER, 0);

	view.stamp = ++last_stamp;
	view.life_ms = view.left_ms = 100;
	apply(PEER, &view);
	begin_unanswered();
	pass_ms(200);
	ck_assert(!has_key(PEER, 0));
	carry(4096);
	finish();
	ck_assert_uint_eq(stamp_of(PULLER, 0), last_stamp + 1);
}
END_TEST

/* Only a flood of other writes makes the puller check all of its keys. */
START_TEST(a_deleted_value_that_comes_from_elsewhere_meanwhile_is_removed)
{
	bool is_flooded = _i != 0;
	const struct exchange *exchange;
	struct record_view view = set_key(PEER, 0);

	delete_key(PEER, 0);
	begin_unanswered();
	apply(PULLER, &view);
	for (size_t i = 0; i < (is_flooded ? 40000 : 100); i++)
		set_key(PULLER, 1);
	exchange = table_find(&lan.nodes[PULLER]->exchanges.by_stream, streams[PULLER]);
	while (!exchange->stream_sync->ready_said)
		carry(16);
	ck_assert(exchange->stream_sync->tombstones.checks_all == is_flooded);
	finish();
	ck_assert(!has_key(PULLER, 0));
}
END_TEST

/* If the symbols run out, the peer gets a list, which omits it. */
START_TEST(a_deleted_value_that_is_about_to_expire_is_removed)
{
	struct record_view view = sample_shared(PEER, ++last_stamp, name_of(0), "v");

	wants_tombstones = true;
	view.life_ms = LONG_MS;
	view.left_ms = 3 * SECOND_MS;
	apply(PULLER, &view);
	delete_key(PEER, 0);
	if (_i != 0)
		ck_assert_ptr_nonnull(
			exchanges_start_through(&lan.nodes[PULLER]->exchanges,
				members_find(&lan.nodes[PULLER]->members,
					sample_short_id(PEER)),
				NULL,
				&(struct task){.symbol_count = EXCHANGE_TELL,
					.is_exact = true}));
	begin();
	finish();
	ck_assert(!has_key(PULLER, 0));
}
END_TEST

/* An interrupted exchange has left the tombstone beside an older value. */
START_TEST(a_tombstone_that_both_have_is_applied_too)
{
	struct record_view late;

	set_on_both(0);
	late = set_key(PEER, 0);
	delete_key(PEER, 0);
	bury(PULLER, 0, last_stamp, LONG_MS);
	begin_unanswered();
	carry(4096);
	apply(PULLER, &late);
	finish();
	ck_assert(!has_key(PULLER, 0));
}
END_TEST

/* --- who shares a pull --- */

START_TEST(callers_share_a_pull_that_began_late_enough)
{
	begin();
	ck_assert_uint_eq(take_opened(), 0);
	finish();
	ck_assert_uint_eq(take_opened(), 0);
}
END_TEST

START_TEST(a_pull_that_began_too_early_does_not_count)
{
	uint64_t first_us = since_us;

	begin();
	set_key(PEER, 0);
	finish();
	pass_ms(1);
	since_us = first_us + MS_US;
	begin();
	finish();
	ck_assert(has_key(PULLER, 0));
}
END_TEST

START_TEST(a_node_has_its_own_state)
{
	struct node *node = lan.nodes[PULLER];

	ck_assert_int_eq(
		pull_since(&node->exchanges, node->members.self, since_us, true),
		PULL_DONE);
	ck_assert_uint_eq(take_opened(), 0);
}
END_TEST

/* --- failures --- */

START_TEST(an_interrupted_pull_fails_and_is_retried_after_a_pause)
{
	for (size_t key = 0; key < KEY_COUNT; key++)
		set_key(PEER, key);
	begin();
	for (unsigned i = PULLER; i <= PEER; i++)
		node_stream_closed(lan.nodes[i], streams[i], lan_now(&lan, i));
	ck_assert_int_eq(poll_pull(), PULL_FAILED);
	ck_assert_uint_eq(take_opened(), 0);
	pass_ms(250);
	ck_assert_int_eq(poll_pull(), PULL_FAILED);
	connect_stream();
	carry(4096);
	finish();
	for (size_t key = 0; key < KEY_COUNT; key++)
		ck_assert(has_key(PULLER, key));
}
END_TEST

START_TEST(a_pull_that_was_silent_while_its_peer_was_away_is_replaced)
{
	struct member *peer =
		members_find(&lan.nodes[PULLER]->members, sample_short_id(PEER));

	set_key(PEER, 0);
	begin();
	ck_assert_int_eq(poll_pull(), PULL_WORKING);
	pass_ms(3000);
	ck_assert_int_eq(poll_pull(), PULL_WAITING);
	peer->back_us = lan_now(&lan, PULLER).mono_us;
	ck_assert_int_eq(poll_pull(), PULL_FAILED);
	ck_assert_uint_ne(take_opened(), 0);
}
END_TEST

START_TEST(a_pull_with_a_rejected_key_fails)
{
	begin();
	lan.nodes[PULLER]->merge.rejected_keys++;
	for (int i = 0; i < 10 && poll_pull() == PULL_WORKING; i++)
		carry(4096);
	ck_assert_int_eq(poll_pull(), PULL_FAILED);
}
END_TEST

/* A target of a voter change asks at the time of its ticket, and only once. */
START_TEST(a_peer_that_took_no_stream_is_tried_although_the_pull_fails_at_once)
{
	members_find(&lan.nodes[PULLER]->members, sample_short_id(PEER))->no_streams =
		true;
	since_us = lan_now(&lan, PULLER).mono_us;
	ck_assert_int_eq(poll_pull(), PULL_FAILED);
	ck_assert_uint_ne(take_opened(), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("pull");
	TCase *tests = add_case(suite, "two nodes");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_loop_test(tests, records_and_deletes_of_known_keys_arrive, 0, 2);
	tcase_add_test(tests, other_tombstones_arrive_on_request);
	tcase_add_loop_test(tests, a_deleted_key_that_is_set_meanwhile_arrives, 0, 2);
	tcase_add_test(tests, a_key_that_is_about_to_expire_arrives);
	tcase_add_loop_test(tests, nothing_is_older_than_at_the_start, 0, SEED_COUNT);
	tcase_add_test(tests, shared_and_expired_entries_are_not_copied);
	tcase_add_loop_test(tests, any_number_of_tombstones_arrives, 0, 3);
	tcase_add_test(tests, a_later_tombstone_of_the_same_key_arrives);
	tcase_add_test(tests, a_tombstone_that_is_raised_meanwhile_arrives);
	tcase_add_test(tests, a_key_that_expires_meanwhile_leaves_its_tombstone);
	tcase_add_loop_test(tests,
		a_deleted_value_that_comes_from_elsewhere_meanwhile_is_removed, 0, 2);
	tcase_add_loop_test(
		tests, a_deleted_value_that_is_about_to_expire_is_removed, 0, 2);
	tcase_add_test(tests, a_tombstone_that_both_have_is_applied_too);
	tcase_add_test(tests, callers_share_a_pull_that_began_late_enough);
	tcase_add_test(tests, a_pull_that_began_too_early_does_not_count);
	tcase_add_test(tests, a_node_has_its_own_state);
	tcase_add_test(tests, an_interrupted_pull_fails_and_is_retried_after_a_pause);
	tcase_add_test(tests, a_pull_with_a_rejected_key_fails);
	tcase_add_test(
		tests, a_pull_that_was_silent_while_its_peer_was_away_is_replaced);
	tcase_add_test(tests,
		a_peer_that_took_no_stream_is_tried_although_the_pull_fails_at_once);
	return run_suite(suite);
}

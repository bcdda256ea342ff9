/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/merge.h"

#include <stdcountof.h>

#include "gossip/request.h"
#include "gossip/state/store.h"
#include "bench.h"
#include "run.h"

#define VALUE_SIZE_MAX 100
#define STATE_SIZE_MAX 1000
#define MEMBER_COUNT_MAX 5

/* The node knows members 2, 3 and 4; records come from 2. */
static struct bench bench;
static struct merge *merge;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.value_size_max = VALUE_SIZE_MAX;
	settings.state_size_max = STATE_SIZE_MAX;
	settings.member_count_max = MEMBER_COUNT_MAX;
	settings.direct_count_max = 1;
	bench_init(&bench, &settings);
	bench_join_up_to(&bench, 4);
	bench_take(&bench);
	for (size_t i = 0; i < bench.node->overlay.count; i++) {
		bench.node->overlay.neighbours[i].eager = true;
		bench.node->overlay.neighbours[i].grafted_us =
			bench_now(&bench).mono_us;
	}
	merge = &bench.node->merge;
	merge->applied = 0;
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static struct source
source_of_2(void)
{
	return (struct source){
		.member = sample_short_id(2),
		.start = sample_start(2),
		.address = sample_address(2),
		.pass_on = true,
	};
}

static enum store_result
take_from(const struct record_view *view, const struct source *source)
{
	enum store_result result = merge_record(
		merge, view, bench_hash(&bench, view), source, bench_now(&bench));

	bench_take(&bench);
	return result;
}

static enum store_result
take(const struct record_view *view)
{
	struct source source = source_of_2();

	return take_from(view, &source);
}

static bool
holds(const char *key, const char *value)
{
	const struct record *record =
		store_find(&bench.node->store, SPACE_KEYS, bytes_of_string(key));

	return record != NULL &&
	       bytes_equal(record_value(record), bytes_of_string(value));
}

static void
expect_refusal(const struct record_view *view)
{
	uint64_t before = merge->drops->counts[DROP_RECORD];
	uint64_t fingerprint = bench.node->store.fingerprint;

	ck_assert_int_eq(take(view), STORE_REFUSED);
	ck_assert_uint_eq(merge->drops->counts[DROP_RECORD], before + 1);
	ck_assert_uint_eq(bench.node->store.fingerprint, fingerprint);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_RECORD, 0), 0);
}

START_TEST(a_new_record_is_applied_and_passed_on)
{
	struct record_view view = bench_write(&bench, 2, "k", "v");
	uint64_t hash = bench_hash(&bench, &view);

	ck_assert_int_eq(take(&view), STORE_APPLIED);
	ck_assert(holds("k", "v"));
	ck_assert_uint_eq(merge->applied, 1);
	ck_assert_uint_eq(sent_record_count(&bench.sent, hash, 3), 1);
	ck_assert_uint_eq(sent_record_count(&bench.sent, hash, 2), 0);
}
END_TEST

/* With how many hops a record goes on that came with so many. */
static uint8_t
hops_after(uint8_t hops, bool streamed)
{
	struct record_view view = bench_write(&bench, 2, "k", "v");
	struct source source = source_of_2();
	static uint64_t count;

	view.stamp += ++count;
	source.hops = hops;
	source.streamed = streamed;
	ck_assert_int_eq(take_from(&view, &source), STORE_APPLIED);
	return sent_message(&bench.sent, MESSAGE_RECORD, 3).record.hops;
}

START_TEST(each_node_on_the_way_is_a_hop)
{
	ck_assert_uint_eq(hops_after(0, false), 1);
	ck_assert_uint_eq(hops_after(7, false), 8);
	ck_assert_uint_eq(hops_after(WIRE_HOPS_MAX - 1, false), WIRE_HOPS_MAX);
	ck_assert_uint_eq(hops_after(WIRE_HOPS_MAX, false), WIRE_HOPS_MAX);
}
END_TEST

START_TEST(what_came_by_a_stream_begins_its_way_here)
{
	ck_assert_uint_eq(hops_after(0, true), 0);
	ck_assert_uint_eq(hops_after(7, true), 0);
}
END_TEST

START_TEST(what_the_neighbours_have_is_not_passed_on)
{
	struct record_view view = bench_write(&bench, 2, "k", "v");
	struct source source = source_of_2();

	source.pass_on = false;
	ck_assert_int_eq(take_from(&view, &source), STORE_APPLIED);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_RECORD, 0), 0);
}
END_TEST

/* Member 2 says that member 4 is dead; whether that is passed on. */
static bool
passes_on_death(uint64_t stamp, bool streamed)
{
	struct member_space space;
	struct member_info info = sample_info(4);
	struct source source = source_of_2();
	struct record_view view;

	info.claim = CLAIM_DEAD;
	view = sample_member(stamp, 4, &info, &space);
	view.life_ms = SECOND_MS;
	view.left_ms = SECOND_MS;
	source.streamed = streamed;
	ck_assert_int_eq(take_from(&view, &source), STORE_APPLIED);
	return sent_count(&bench.sent, MESSAGE_RECORD, 3) > 0;
}

/* It may be the word of a node that was cut off. */
START_TEST(a_death_that_was_read_in_a_state_is_not_passed_on)
{
	uint64_t stamp = (bench_now(&bench).wall_ms + 1) << 16;

	bench.node->readiness.state = READINESS_INITIALIZED;
	ck_assert(!passes_on_death(stamp, true));
	ck_assert(passes_on_death(stamp + 1, false));
}
END_TEST

START_TEST(a_record_that_is_held_is_a_duplicate)
{
	struct record_view view = bench_write(&bench, 2, "k", "v");

	take(&view);
	ck_assert_int_eq(take(&view), STORE_KNOWN);
	ck_assert_uint_eq(merge->duplicates, 1);
	ck_assert_uint_eq(merge->applied, 1);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_RECORD, 0), 0);
}
END_TEST

START_TEST(a_delete_is_passed_on_once)
{
	struct record_view view = sample_deleted(stamp_at_ms(0), "k");

	for (uint64_t i = 0; i < 2; i++) {
		view.tomb_ms = i * 1000;
		view.stamp++;
		ck_assert_int_eq(take(&view), STORE_APPLIED);
		ck_assert_uint_eq(
			sent_record_count(&bench.sent, bench_hash(&bench, &view), 3),
			1);
		ck_assert_int_eq(take(&view), STORE_KNOWN);
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_RECORD, 0), 0);
	}
}
END_TEST

START_TEST(a_record_that_comes_late_goes_no_further)
{
	struct record_view new = bench_write(&bench, 2, "k", "new");
	struct record_view old = bench_write(&bench, 3, "k", "old");

	old.stamp--;
	take(&new);
	ck_assert_int_eq(take(&old), STORE_OBSOLETE);
	ck_assert(holds("k", "new"));
	ck_assert_uint_eq(merge->applied, 1);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_RECORD, 0), 0);
}
END_TEST

START_TEST(a_key_against_the_rules_is_refused)
{
	static const char *const keys[] = {"", "a\nb", "\xff", "@web", "@/x"};

	for (size_t i = 0; i < countof(keys); i++) {
		struct record_view view = bench_write(&bench, 2, keys[i], "v");

		expect_refusal(&view);
	}
}
END_TEST

START_TEST(a_fact_is_one_by_its_name_and_by_its_kind)
{
	struct record_view shared = bench_write(&bench, 2, "@n2/role", "v");
	struct record_view fact = bench_write(&bench, 2, "role", "v");

	fact.kind = RECORD_FACT;
	expect_refusal(&shared);
	expect_refusal(&fact);
	fact.key = bytes_of_string("@n2/role");
	ck_assert_int_eq(take(&fact), STORE_APPLIED);
}
END_TEST

START_TEST(what_belongs_to_a_stranger_is_not_taken)
{
	struct record_view fact = bench_write(&bench, 9, "@n9/role", "v");

	fact.kind = RECORD_FACT;
	ck_assert_int_eq(take(&fact), STORE_REFUSED);
	ck_assert(!holds("@n9/role", "v"));
}
END_TEST

START_TEST(no_limit_of_this_node_keeps_out_what_others_hold)
{
	static char value[3 * VALUE_SIZE_MAX + 1];

	memset(value, 'v', sizeof(value) - 1);
	for (unsigned i = 0; i < 3 * STATE_SIZE_MAX / VALUE_SIZE_MAX; i++) {
		struct record_view view = bench_write(&bench, 2, sample_name(i), value);

		ck_assert_int_eq(take(&view), STORE_APPLIED);
	}
	ck_assert_uint_gt(bench.node->store.size, STATE_SIZE_MAX);
}
END_TEST

/* --- clocks --- */

START_TEST(no_stamp_is_refused)
{
	static const uint64_t stamps[] = {1, UINT64_C(1800000000000) << 17, UINT64_MAX};

	for (size_t i = 0; i < countof(stamps); i++) {
		struct record_view view = bench_write(&bench, 2, "k", "v");

		view.stamp = stamps[i];
		ck_assert_int_eq(take(&view), STORE_APPLIED);
	}
}
END_TEST

START_TEST(a_later_write_here_counts_more_than_what_came)
{
	struct record_view view = bench_write(&bench, 2, "k", "theirs");
	struct write write = {
		.key = bytes_of_string("k"),
		.value = bytes_of_string("ours"),
	};
	struct version version;

	view.stamp = stamp_at_ms(3600000);
	take(&view);
	ck_assert_int_eq(
		node_set(bench.node, &write, bench_now(&bench), &version), ERR_OK);
	ck_assert_uint_gt(version.stamp, view.stamp);
	ck_assert(holds("k", "ours"));
}
END_TEST

START_TEST(a_received_record_advances_the_clock)
{
	struct record_view view = bench_write(&bench, 2, "k", "theirs");

	view.stamp = stamp_at_ms(3600000);
	take(&view);
	ck_assert_uint_ge(node_stamp(bench.node), view.stamp);
}
END_TEST

/* --- what this node alone writes --- */

static struct version
set(const char *key, const char *value, bool is_ephemeral)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
		.is_ephemeral = is_ephemeral,
	};
	struct version version;

	ck_assert_int_eq(
		node_set(bench.node, &write, bench_now(&bench), &version), ERR_OK);
	bench_take(&bench);
	return version;
}

START_TEST(a_fact_that_another_had_under_this_name_is_outdone)
{
	struct version version = set("@self/role", "web", false);
	struct record_view other = bench_write(&bench, 2, "@n1/role", "db");

	other.kind = RECORD_FACT;
	other.stamp = version.stamp + 1000;
	take(&other);
	ck_assert(holds("@n1/role", "web"));
	ck_assert_uint_gt(store_stamp(&bench.node->store, &other), other.stamp);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_RECORD, 3), 1);
}
END_TEST

START_TEST(a_later_fact_is_taken_over_unless_another_name_wrote_it)
{
	struct version version = set("@self/role", "web", false);
	struct record_view other = bench_write(&bench, 2, "@n1/role", "db");
	uint64_t self = bench.node->members.self->short_id;
	const struct record *held;

	own_writes_on_contact(&bench.node->own_writes, self);
	other.kind = RECORD_FACT;
	other.stamp = version.stamp + 1000;
	take(&other);
	ck_assert(holds("@n1/role", "web"));

	/* An id that this node does not know. */
	other.writer = sample_short_id(9);
	other.stamp += 1000;
	take(&other);
	ck_assert(holds("@n1/role", "db"));
	held = store_find(&bench.node->store, SPACE_KEYS, other.key);
	ck_assert_uint_eq(held->writer, self);
	ck_assert_uint_eq(held->stamp, other.stamp + 1);
}
END_TEST

/* --- members --- */

static struct record_view
member_record(unsigned number, enum member_claim claim, struct member_space *space)
{
	struct member_info info = sample_info(number);
	struct record_view view;

	info.claim = claim;
	view = sample_member(stamp_at_ms(1000), number, &info, space);
	if (claim != CLAIM_ALIVE)
		view.life_ms = view.left_ms = 3600 * SECOND_MS;
	return view;
}

START_TEST(a_member_record_makes_a_member)
{
	struct member_space space;
	struct record_view view = member_record(5, CLAIM_ALIVE, &space);

	ck_assert_int_eq(take(&view), STORE_APPLIED);
	ck_assert_int_eq(bench_member(&bench, 5)->state, MEMBER_ALIVE);
	ck_assert_uint_eq(
		sent_notice_count(&bench.sent, NOTICE_MEMBER_JOINED, "n5"), 1);
	ck_assert_uint_eq(
		sent_record_count(&bench.sent, bench_hash(&bench, &view), 3), 1);
}
END_TEST

START_TEST(a_member_record_that_cannot_be_read_is_refused)
{
	struct member_space space;
	struct record_view view = member_record(5, CLAIM_ALIVE, &space);

	view.value.len--;
	expect_refusal(&view);
	ck_assert_ptr_null(bench_member(&bench, 5));
}
END_TEST

START_TEST(who_is_alive_is_not_forgotten_and_who_is_gone_is)
{
	struct member_space space;
	struct record_view view = member_record(5, CLAIM_ALIVE, &space);

	view.life_ms = view.left_ms = 1000;
	expect_refusal(&view);
	view = member_record(5, CLAIM_DEAD, &space);
	view.life_ms = view.left_ms = 0;
	expect_refusal(&view);
	view = member_record(5, CLAIM_LEFT, &space);
	ck_assert_int_eq(take(&view), STORE_APPLIED);
}
END_TEST

START_TEST(members_beyond_the_limit_are_held_as_records_only)
{
	struct member_space space;
	struct record_view view = member_record(5, CLAIM_ALIVE, &space);
	size_t notices = 0;

	take(&view);
	bench_member(&bench, 5)->is_proved = true;
	for (unsigned i = 6; i < 9; i++) {
		view = member_record(i, CLAIM_ALIVE, &space);
		ck_assert_int_eq(take(&view), STORE_APPLIED);
		ck_assert_ptr_null(bench_member(&bench, i));
		notices += sent_notice_count(
			&bench.sent, NOTICE_MEMBERS_FULL, sample_name(i));
	}
	ck_assert_uint_eq(notices, 1);
	view = member_record(5, CLAIM_DEAD, &space);
	view.stamp++;
	ck_assert_int_eq(take(&view), STORE_APPLIED);
	ck_assert_int_eq(bench_member(&bench, 5)->state, MEMBER_DEAD);
}
END_TEST

/* Whoever invents members may answer for them as well. */
START_TEST(a_host_with_many_members_makes_room_for_others)
{
	struct member_space space;
	struct record_view view = member_record(5, CLAIM_ALIVE, &space);
	size_t count = 0;

	take(&view);
	for (unsigned i = 3; i <= 5; i++) {
		bench_member(&bench, i)->address = sample_address(3);
		bench_member(&bench, i)->address.port = (uint16_t)i;
		bench_member(&bench, i)->is_proved = true;
	}
	view = member_record(6, CLAIM_ALIVE, &space);
	take(&view);
	bench_member(&bench, 6)->is_proved = true;
	view = member_record(7, CLAIM_ALIVE, &space);
	take(&view);
	ck_assert_ptr_nonnull(bench_member(&bench, 2));
	ck_assert_ptr_nonnull(bench_member(&bench, 6));
	for (unsigned i = 3; i <= 5; i++)
		count += bench_member(&bench, i) != NULL;
	ck_assert_uint_eq(count, 1);
	ck_assert_ptr_nonnull(bench_member(&bench, 7));
}
END_TEST

/* Members that one has invented, until no more are taken. */
static unsigned
invent(unsigned first)
{
	struct member_space space;
	struct record_view view = member_record(first, CLAIM_ALIVE, &space);

	while (take(&view) == STORE_APPLIED)
		view = member_record(++first, CLAIM_ALIVE, &space);
	return first;
}

START_TEST(who_speaks_for_itself_is_heard_among_any_number_of_invented_members)
{
	unsigned last = invent(100);
	struct member_space space;
	struct record_view view = member_record(last, CLAIM_ALIVE, &space);
	struct source source = source_of_2();

	ck_assert_uint_le(last, 100 + 4 * MEMBER_COUNT_MAX);
	ck_assert_uint_eq(merge->drops->counts[DROP_FLOOD], 1);
	source.start = sample_start(last);
	ck_assert_int_eq(take_from(&view, &source), STORE_APPLIED);
	view = member_record(101, CLAIM_ALIVE, &space);
	view.stamp++;
	ck_assert_int_eq(take(&view), STORE_APPLIED);
}
END_TEST

/* 4 times 64 MiB, or what is more. */
START_TEST(keys_of_others_have_a_limit_of_their_own)
{
	struct store *store = &bench.node->store;
	struct record_view view = sample_shared(2, stamp_at_ms(0), "old", "value");
	size_t size;
	size_t notices = 0;

	ck_assert_int_eq(take(&view), STORE_APPLIED);
	size = store->size;
	store->size += (size_t)256 * 1024 * 1024;
	for (unsigned i = 0; i < 3; i++) {
		view = sample_shared(2, stamp_at_ms(1), sample_name(i), "value");
		ck_assert_int_eq(take(&view), STORE_REFUSED);
		notices += sent_notice_count(&bench.sent, NOTICE_FLOODED, "");
	}
	ck_assert_uint_eq(notices, 1);
	ck_assert_uint_eq(merge->drops->counts[DROP_FLOOD], 3);
	view = sample_shared(2, stamp_at_ms(1), "old", "less");
	ck_assert_int_eq(take(&view), STORE_APPLIED);
	view = sample_deleted(stamp_at_ms(2), "old");
	ck_assert_int_eq(take(&view), STORE_APPLIED);
	store->size -= (size_t)256 * 1024 * 1024;
	ck_assert_uint_lt(store->size, size);
}
END_TEST

START_TEST(ephemeral_keys_of_others_have_a_reserve_beyond_that_limit)
{
	const size_t limit = (size_t)64 * 1024 * 1024;
	struct store *store = &bench.node->store;
	struct record_view view = sample_shared(2, stamp_at_ms(0), "lock", "value");
	struct record_view persistent = sample_shared(2, stamp_at_ms(1), "lock", "v");

	view.kind = RECORD_EPHEMERAL;
	view.writer = bench_member(&bench, 2)->start;
	store->size += 4 * limit;
	ck_assert_int_eq(take(&view), STORE_APPLIED);
	ck_assert_int_eq(take(&persistent), STORE_REFUSED);
	store->ephemeral_size += limit / 16;
	view.key = bytes_of_string("other");
	ck_assert_int_eq(take(&view), STORE_REFUSED);
	store->ephemeral_size -= limit / 16;
	store->size -= 4 * limit;
}
END_TEST

START_TEST(two_ids_that_begin_alike_are_one_member)
{
	struct member_space space;
	struct record_view view = member_record(2, CLAIM_DEAD, &space);
	size_t count = bench.node->members.count;

	space.id[NODE_ID_SIZE - 1] ^= 1;
	take(&view);
	ck_assert_int_eq(bench_member(&bench, 2)->state, MEMBER_DEAD);
	ck_assert_uint_eq(bench.node->members.count, count);
	ck_assert_uint_eq(bench.node->store.live_count[SPACE_MEMBERS], count);
	node_check(bench.node);
}
END_TEST

static void
add_keys(Suite *suite)
{
	TCase *tcase = add_case(suite, "keys");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_new_record_is_applied_and_passed_on);
	tcase_add_test(tcase, each_node_on_the_way_is_a_hop);
	tcase_add_test(tcase, what_came_by_a_stream_begins_its_way_here);
	tcase_add_test(tcase, what_the_neighbours_have_is_not_passed_on);
	tcase_add_test(tcase, a_death_that_was_read_in_a_state_is_not_passed_on);
	tcase_add_test(tcase, a_record_that_is_held_is_a_duplicate);
	tcase_add_test(tcase, a_delete_is_passed_on_once);
	tcase_add_test(tcase, a_record_that_comes_late_goes_no_further);
	tcase_add_test(tcase, a_key_against_the_rules_is_refused);
	tcase_add_test(tcase, a_fact_is_one_by_its_name_and_by_its_kind);
	tcase_add_test(tcase, what_belongs_to_a_stranger_is_not_taken);
	tcase_add_test(tcase, no_limit_of_this_node_keeps_out_what_others_hold);
}

static void
add_clocks(Suite *suite)
{
	TCase *tcase = add_case(suite, "clocks");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, no_stamp_is_refused);
	tcase_add_test(tcase, a_later_write_here_counts_more_than_what_came);
	tcase_add_test(tcase, a_received_record_advances_the_clock);
}

static void
add_own(Suite *suite)
{
	TCase *tcase = add_case(suite, "own");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_fact_that_another_had_under_this_name_is_outdone);
	tcase_add_test(tcase, a_later_fact_is_taken_over_unless_another_name_wrote_it);
}

static void
add_members(Suite *suite)
{
	TCase *tcase = add_case(suite, "members");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_member_record_makes_a_member);
	tcase_add_test(tcase, a_member_record_that_cannot_be_read_is_refused);
	tcase_add_test(tcase, who_is_alive_is_not_forgotten_and_who_is_gone_is);
	tcase_add_test(tcase, members_beyond_the_limit_are_held_as_records_only);
	tcase_add_test(tcase, a_host_with_many_members_makes_room_for_others);
	tcase_add_test(tcase,
		who_speaks_for_itself_is_heard_among_any_number_of_invented_members);
	tcase_add_test(tcase, keys_of_others_have_a_limit_of_their_own);
	tcase_add_test(
		tcase, ephemeral_keys_of_others_have_a_reserve_beyond_that_limit);
	tcase_add_test(tcase, two_ids_that_begin_alike_are_one_member);
}

int
main(void)
{
	Suite *suite = suite_create("merge");

	add_keys(suite);
	add_clocks(suite);
	add_own(suite);
	add_members(suite);
	return run_suite(suite);
}

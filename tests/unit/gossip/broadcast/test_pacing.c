/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/pacing.h"

#include "gossip/broadcast/stripes.h"
#include "gossip/broadcast/broadcast_member.h"
#include "bench.h"
#include "run.h"

/* A node with a byte budget among others. */
#define RATE 100000
#define VALUE_SIZE 1000

/* A record of that size in a packet of its own with all headers, within so much. */
#define COST_MIN 1040
#define COST_MAX 1120

/* What may be sent at once of what was not used, and for how long a copy waits. */
#define BURST_SIZE 4000
#define BACKLOG_SIZE (RATE / 4)

static struct bench bench;
static struct sent *sent = &bench.sent;
static struct pacing *pacing;

static void
init_with(uint64_t rate)
{
	struct settings settings = sample_settings(1);

	settings.byte_budget = (size_t)rate;
	settings.probe_interval_us = 3600 * SECOND_US;
	bench_init(&bench, &settings);
	bench.node->probes.round_at_us = UINT64_MAX;
	pacing = &bench.node->plumtree.pacing;
	bench_join_up_to(&bench, 7);
	bench_take(&bench);
	/* Until the change of neighbours no longer counts as a loss. */
	bench_pass_us(&bench, 12 * SECOND_US);
}

static void
set_up(void)
{
	init_with(RATE);
}

static void
tear_down(void)
{
	pacing_check(pacing);
	bench_fini(&bench);
}

/* A key of VALUE_SIZE bytes; the hash of the record. */
static uint64_t
write_large(const char *key)
{
	char value[VALUE_SIZE + 1];

	memset(value, 'v', VALUE_SIZE);
	value[VALUE_SIZE] = '\0';
	return bench_set(&bench, key, value);
}

static void
make_busy(void)
{
	pacing->busy_until_us = UINT64_MAX;
}

static void
tell_striped(unsigned from, const struct record_view *view)
{
	struct message message = {
		.type = MESSAGE_RECORD,
		.record = {.hops = 1, .course = COURSE_STRIPE, .view = *view},
	};

	bench_tell(&bench, from, &message);
}

/* --- the budget --- */

START_TEST(what_exceeds_the_budget_waits_and_leaves_at_its_rate)
{
	size_t count = 0;

	write_large("k");
	count = sent_count(sent, MESSAGE_RECORD, 0);
	ck_assert_uint_le(count, BURST_SIZE / COST_MIN + 1);
	ck_assert_uint_ge(count, BURST_SIZE / COST_MAX);
	ck_assert_uint_gt(pacing->pushes.size, 0);
	while (!send_queue_is_empty(&pacing->pushes)) {
		bench_pass_us(&bench, COST_MAX * SECOND_US / RATE);
		ck_assert_uint_ge(sent_count(sent, MESSAGE_RECORD, 0), 1);
		count += sent_count(sent, MESSAGE_RECORD, 0);
	}
	ck_assert_uint_eq(count, 6);
}
END_TEST

START_TEST(without_a_budget_nothing_waits)
{
	tear_down();
	init_with(0);
	for (int i = 0; i < 20; i++) {
		uint64_t hash = write_large("k");

		for (unsigned to = 2; to <= 7; to++)
			ck_assert_uint_eq(sent_record_count(sent, hash, to), 1);
		bench_pass_us(&bench, SECOND_US);
	}
}
END_TEST

/* The same, without making the node busy, so that it goes to all. */
static uint64_t
write_first(const char *key)
{
	pacing->load.rate = 0;
	return write_large(key);
}

START_TEST(what_is_superseded_while_it_waits_is_not_sent)
{
	uint64_t old = write_first("k");
	size_t before = sent_count(sent, MESSAGE_RECORD, 0);
	uint64_t new = write_large("k");
	size_t old_count = 0;
	size_t new_count = 0;

	ck_assert_uint_lt(before, 6);
	for (int i = 0; i < 100; i++) {
		for (unsigned to = 2; to <= 7; to++) {
			old_count += sent_record_count(sent, old, to);
			new_count += sent_record_count(sent, new, to);
		}
		bench_pass_us(&bench, 10 * MS_US);
	}
	ck_assert_uint_eq(old_count, 0);
	ck_assert_uint_eq(new_count, 6);
}
END_TEST

START_TEST(pings_do_not_wait_behind_records)
{
	struct message ping = {.type = MESSAGE_PING};

	write_large("a");
	write_large("b");
	ck_assert(budget_is_spent(&pacing->budget, bench_now(&bench).mono_us));
	bench_tell(&bench, 3, &ping);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_ACK, 3), 1);
}
END_TEST

START_TEST(no_more_waits_than_may_and_the_rest_is_counted)
{
	char key[] = "a";

	for (; key[0] <= 'z'; key[0]++)
		write_large(key);
	ck_assert_uint_le(pacing->pushes.size, BACKLOG_SIZE);
	ck_assert_uint_gt(pacing->left_out, 0);
	ck_assert(pacing_is_overloaded(pacing, bench_now(&bench).mono_us));
}
END_TEST

/* --- stripes --- */

START_TEST(many_writes_make_a_node_busy)
{
	uint64_t now_us = bench_now(&bench).mono_us;

	ck_assert(!pacing_is_busy(pacing, now_us));
	write_large("a");
	ck_assert(!pacing_is_busy(pacing, now_us));
	write_large("b");
	ck_assert(pacing_is_busy(pacing, now_us));
}
END_TEST

START_TEST(while_busy_a_write_goes_by_its_stripe)
{
	struct member *to[STRIPE_COUNT];
	const struct members *members = &bench.node->members;
	uint64_t hash;
	size_t count;

	make_busy();
	hash = bench_set(&bench, "k", "v");
	count = stripe_children(members, members->self, stripe_of(hash), to);
	if (stripe_root(members, stripe_of(hash)) != members->self)
		count++;
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), count);
	for (unsigned i = 2; i <= 7; i++)
		if (sent_count(sent, MESSAGE_RECORD, i) != 0)
			ck_assert_int_eq(
				sent_message(sent, MESSAGE_RECORD, i).record.course,
				COURSE_STRIPE);
}
END_TEST

START_TEST(what_comes_by_a_stripe_goes_on_by_it_busy_or_not)
{
	for (unsigned number = 1; number <= 3 * STRIPE_COUNT; number++) {
		struct member *to[STRIPE_COUNT];
		struct record_view view =
			bench_write(&bench, 2, sample_name(number), "v");
		size_t count =
			stripe_children(&bench.node->members, bench.node->members.self,
				stripe_of(bench_hash(&bench, &view)), to);
		size_t expected = count;

		for (size_t i = 0; i < count; i++)
			expected -= to[i]->short_id == sample_short_id(2);
		tell_striped(2, &view);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), expected);
		bench_pass_us(&bench, SECOND_US);
	}
}
END_TEST

START_TEST(what_comes_twice_by_stripes_says_nothing_about_links)
{
	struct record_view view = bench_write(&bench, 2, "k", "v");

	tell_striped(2, &view);
	tell_striped(3, &view);
	bench_tell_record(&bench, 4, &view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
}
END_TEST

START_TEST(what_came_by_a_stripe_is_announced_to_some)
{
	struct record_view view = bench_write(&bench, 2, "k", "v");

	tell_striped(2, &view);
	bench_pass_us(&bench, 150 * MS_US);
	ck_assert_uint_ge(sent_count(sent, MESSAGE_IHAVE, 0), 1);
	ck_assert_uint_le(sent_count(sent, MESSAGE_IHAVE, 0), 2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 2), 0);
}
END_TEST

static void
make_weak(void)
{
	pacing->weak_until_us = UINT64_MAX;
}

START_TEST(who_cannot_keep_up_asks_for_relief_and_passes_nothing_on)
{
	make_weak();
	for (unsigned i = 1; i <= 3 * STRIPE_COUNT; i++) {
		struct record_view view = bench_write(&bench, 2, sample_name(i), "v");

		tell_striped(3, &view);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_RELIEVE, 3), i == 1);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), 0);
	}
}
END_TEST

START_TEST(what_a_weak_node_writes_still_begins_its_way)
{
	make_weak();
	make_busy();
	bench_set(&bench, "k", "v");
	ck_assert_uint_ge(sent_count(sent, MESSAGE_RECORD, 0), 1);
}
END_TEST

START_TEST(a_member_that_asks_for_it_is_relieved_for_a_while)
{
	struct message message = {.type = MESSAGE_RELIEVE};

	bench_tell(&bench, 3, &message);
	ck_assert_uint_eq(
		broadcast_member_edit(bench_member(&bench, 3))->relieved_until_us,
		bench_now(&bench).mono_us + RELIEVED_US);
}
END_TEST

/* So many bytes of records come in at once. */
static void
note_records(size_t len)
{
	const struct record *record =
		store_find(&bench.node->store, SPACE_KEYS, bytes_of_string("k"));

	for (size_t i = 0; i < len / VALUE_SIZE; i++)
		pacing_note(pacing, record, 6, bench_now(&bench).mono_us);
}

START_TEST(getting_far_more_than_the_budget_makes_weak)
{
	write_large("k");
	note_records(RATE * 9 / 10);
	ck_assert(!pacing_is_weak(pacing, bench_now(&bench).mono_us));
	note_records(RATE / 10);
	ck_assert(pacing_is_weak(pacing, bench_now(&bench).mono_us));
}
END_TEST

/* --- answers --- */

START_TEST(what_is_asked_for_goes_after_what_is_pushed)
{
	uint64_t first = write_large("a");
	uint64_t second;

	bench_pass_us(&bench, SECOND_US);
	second = write_large("b");
	bench_tell_hash(&bench, 5, MESSAGE_GRAFT, first);
	ck_assert_uint_eq(sent_record_count(sent, first, 5), 0);
	while (!send_queue_is_empty(&pacing->pushes)) {
		ck_assert_uint_eq(sent_record_count(sent, first, 5), 0);
		bench_pass_us(&bench, COST_MIN * SECOND_US / RATE);
	}
	bench_pass_us(&bench, 2 * COST_MAX * SECOND_US / RATE);
	ck_assert_uint_eq(sent_record_count(sent, first, 5), 1);
	ck_assert_uint_eq(sent_record_count(sent, second, 5), 0);
}
END_TEST

/* --- streams --- */

START_TEST(a_stream_gets_a_piece_at_a_time_and_then_its_turn_again)
{
	uint64_t now_us = bench_now(&bench).mono_us;
	uint32_t stream = 0;
	size_t len = pacing_hold_stream(pacing, 7, 1 << 16, now_us);

	ck_assert_uint_gt(len, 0);
	ck_assert_uint_le(len, RATE / 50);
	for (int i = 0; i < 10; i++)
		pacing_count_stream(pacing, len, now_us);
	ck_assert_uint_eq(pacing_hold_stream(pacing, 7, 1 << 16, now_us), 0);
	ck_assert_uint_eq(pacing_hold_stream(pacing, 8, 1 << 16, now_us), 0);
	ck_assert_uint_eq(pacing_hold_stream(pacing, 7, 1 << 16, now_us), 0);
	ck_assert(!pacing_next_stream(pacing, now_us, &stream));
	now_us = pacing_deadline(pacing);
	ck_assert(pacing_next_stream(pacing, now_us, &stream));
	ck_assert_uint_eq(stream, 7);
	ck_assert(pacing_next_stream(pacing, now_us, &stream));
	ck_assert_uint_eq(stream, 8);
	ck_assert(!pacing_next_stream(pacing, now_us, &stream));
}
END_TEST

START_TEST(streams_get_a_part_even_while_records_wait)
{
	uint64_t now_us = bench_now(&bench).mono_us;
	uint64_t end_us = now_us + SECOND_US;
	size_t sum = 0;

	budget_spend(&pacing->budget, 100 * RATE, now_us);
	for (; now_us < end_us; now_us += MS_US) {
		size_t len = pacing_hold_stream(pacing, 7, 1 << 16, now_us);

		pacing_count_stream(pacing, len, now_us);
		sum += len;
	}
	ck_assert_uint_ge(sum, RATE / 10);
	ck_assert_uint_le(sum, RATE / 6);
}
END_TEST

START_TEST(without_a_budget_streams_take_what_they_can)
{
	tear_down();
	init_with(0);
	ck_assert_uint_eq(
		pacing_hold_stream(pacing, 7, 1 << 16, bench_now(&bench).mono_us),
		1 << 16);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("pacing");
	TCase *budget = add_case(suite, "the budget");
	TCase *stripes = add_case(suite, "stripes");
	TCase *others = add_case(suite, "answers and streams");

	tcase_add_checked_fixture(budget, set_up, tear_down);
	tcase_add_test(budget, what_exceeds_the_budget_waits_and_leaves_at_its_rate);
	tcase_add_test(budget, without_a_budget_nothing_waits);
	tcase_add_test(budget, what_is_superseded_while_it_waits_is_not_sent);
	tcase_add_test(budget, pings_do_not_wait_behind_records);
	tcase_add_test(budget, no_more_waits_than_may_and_the_rest_is_counted);

	tcase_add_checked_fixture(stripes, set_up, tear_down);
	tcase_add_test(stripes, many_writes_make_a_node_busy);
	tcase_add_test(stripes, while_busy_a_write_goes_by_its_stripe);
	tcase_add_test(stripes, what_comes_by_a_stripe_goes_on_by_it_busy_or_not);
	tcase_add_test(stripes, what_comes_twice_by_stripes_says_nothing_about_links);
	tcase_add_test(stripes, what_came_by_a_stripe_is_announced_to_some);
	tcase_add_test(
		stripes, who_cannot_keep_up_asks_for_relief_and_passes_nothing_on);
	tcase_add_test(stripes, what_a_weak_node_writes_still_begins_its_way);
	tcase_add_test(stripes, a_member_that_asks_for_it_is_relieved_for_a_while);
	tcase_add_test(stripes, getting_far_more_than_the_budget_makes_weak);

	tcase_add_checked_fixture(others, set_up, tear_down);
	tcase_add_test(others, what_is_asked_for_goes_after_what_is_pushed);
	tcase_add_test(others, a_stream_gets_a_piece_at_a_time_and_then_its_turn_again);
	tcase_add_test(others, streams_get_a_part_even_while_records_wait);
	tcase_add_test(others, without_a_budget_streams_take_what_they_can);
	return run_suite(suite);
}

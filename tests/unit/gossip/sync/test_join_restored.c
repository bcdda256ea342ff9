/* SPDX-License-Identifier: MIT */
#include "gossip/sync/join.h"

#include "gossip/sync/sync_member.h"

#include "bench.h"
#include "run.h"

/* A node that starts with the members of an earlier life. */

static struct bench bench;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.seed_count = 1;
	settings.join_interval_us = 2 * SECOND_US;
	bench_init(&bench, &settings);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static void
restore_member(unsigned number, enum member_claim claim)
{
	struct member_space space;
	struct member_info info = sample_info(number);
	struct record_view view;
	uint8_t value[sizeof(space) + 64 + RECORD_AGES_LEN_MAX];
	struct writer writer = writer_of(value, sizeof(value));
	struct row row = {.table = KEPT_MEMBER};

	info.claim = claim;
	view = sample_member(stamp_at_ms(0), number, &info, &space);
	view.life_ms = claim == CLAIM_ALIVE ? 0 : 3600 * SECOND_MS;
	view.left_ms = view.life_ms;
	row.key = view.key;
	record_write(&writer, &view);
	record_ages_write(&writer, &view);
	row.value = writer_bytes(&writer);
	ck_assert_int_eq(node_restore(bench.node, &row, bench_now(&bench)), ERR_OK);
}

struct traffic {
	size_t datagrams;
	size_t bytes;
	size_t streams;
};

static void
add_outputs(struct traffic *traffic)
{
	const struct output *output;

	while ((output = node_take_output(bench.node)) != NULL) {
		traffic->streams += output->kind == OUTPUT_STREAM_OPEN;
		if (output->kind != OUTPUT_DATAGRAM)
			continue;
		traffic->datagrams++;
		traffic->bytes += output->bytes.len;
	}
}

/* Nobody answers, which is when most are tried. */
START_TEST(of_a_thousand_members_known_before_few_are_asked_at_the_start)
{
	struct traffic traffic = {0};

	for (unsigned i = 2; i <= 1000; i++)
		restore_member(i, CLAIM_ALIVE);
	node_restored(bench.node, bench_now(&bench));
	ck_assert_uint_eq(bench.node->members.live_count, 1000);
	add_outputs(&traffic);
	for (int i = 0; i < 100; i++) {
		bench.time_us += 10 * MS_US;
		node_tick(bench.node, bench_now(&bench));
		add_outputs(&traffic);
	}
	ck_assert_uint_gt(traffic.datagrams, 0);
	ck_assert_uint_lt(traffic.datagrams, 150);
	ck_assert_uint_lt(traffic.bytes, 10000);
	ck_assert_uint_gt(traffic.streams, 0);
	ck_assert_uint_le(traffic.streams, 6);
}
END_TEST

/* Some may be back, and know more. */
START_TEST(those_who_were_gone_are_asked_when_nobody_else_is_known)
{
	struct traffic traffic = {0};

	restore_member(2, CLAIM_DEAD);
	restore_member(3, CLAIM_LEFT);
	node_restored(bench.node, bench_now(&bench));
	ck_assert(!readiness_is_synced(&bench.node->readiness));
	for (int i = 0; i < 100; i++) {
		bench.time_us += 10 * MS_US;
		node_tick(bench.node, bench_now(&bench));
		add_outputs(&traffic);
	}
	ck_assert_uint_eq(traffic.streams, 2);
	ck_assert(!readiness_is_synced(&bench.node->readiness));
}
END_TEST

START_TEST(a_slow_load_does_not_count_as_waiting_for_peers)
{
	restore_member(2, CLAIM_ALIVE);
	node_restored(bench.node, bench_now(&bench));
	bench.time_us += 20 * SECOND_US;
	node_listening(bench.node, bench_now(&bench));
	for (int i = 0; i < 49; i++)
		bench_pass_us(&bench, SECOND_US / 10);
	ck_assert(!readiness_is_synced(&bench.node->readiness));
}
END_TEST

/* There is nobody whose state it could take, and others may be gone for good. */
START_TEST(a_node_to_which_nobody_answers_is_synced_after_a_while)
{
	restore_member(2, CLAIM_ALIVE);
	restore_member(3, CLAIM_DEAD);
	restore_member(4, CLAIM_LEFT);
	node_restored(bench.node, bench_now(&bench));
	for (int i = 0; i < 49; i++)
		bench_pass_us(&bench, SECOND_US / 10);
	ck_assert(!readiness_is_synced(&bench.node->readiness));
	for (int i = 0; i < 4; i++)
		bench_pass_us(&bench, SECOND_US / 10);
	ck_assert(readiness_is_synced(&bench.node->readiness));
	ck_assert(sync_member_of(bench_member(&bench, 2))->is_missed);
	ck_assert(sync_member_of(bench_member(&bench, 3))->is_missed);
	ck_assert(!sync_member_of(bench_member(&bench, 4))->is_missed);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("join restored");
	TCase *restored = add_case(suite, "members of an earlier life");

	tcase_add_checked_fixture(restored, set_up, tear_down);
	tcase_add_test(
		restored, those_who_were_gone_are_asked_when_nobody_else_is_known);
	tcase_add_test(
		restored, a_node_to_which_nobody_answers_is_synced_after_a_while);
	tcase_add_test(restored,
		of_a_thousand_members_known_before_few_are_asked_at_the_start);
	tcase_add_test(restored, a_slow_load_does_not_count_as_waiting_for_peers);
	return run_suite(suite);
}

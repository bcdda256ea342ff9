/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdio.h>

#include "gossip/node_parts.h"
#include "gossip/sync/state_diff.h"
#include "lan.h"
#include "run.h"
#include "sample.h"

/*
 * Two nodes that know each other and get no datagrams any more, so that what is written
 * on one stays there, while streams between them work. The clock stands still unless a
 * test says otherwise.
 */
static struct lan lan;
static struct state_diff *diff;

static void
start(unsigned number)
{
	struct settings settings = sample_settings(number);

	lan_start(&lan, number, &settings);
}

static void
set_up(void)
{
	lan_init(&lan);
	start(1);
	start(2);
	lan_join(&lan, 2, 1);
	lan_run_ms(&lan, 5000);
	lan_expect_agreement(&lan);
	lan_set(&lan, 1, "both", "b");
	lan_set(&lan, 2, "both/too", "t");
	lan_settle(&lan);
	lan_expect_agreement(&lan);
	lan.mute = true;
	diff = NULL;
}

static void
end_diff(void)
{
	if (diff != NULL)
		node_end_diff(lan.nodes[1], diff, lan_now(&lan, 1));
	diff = NULL;
}

static void
tear_down(void)
{
	end_diff();
	lan_fini(&lan);
}

static enum err
begin(const char *member)
{
	return node_diff(
		lan.nodes[1], bytes_of_string(member), lan_now(&lan, 1), &diff);
}

/* Node 1 asks node 2. */
static void
look(void)
{
	ck_assert_int_eq(begin("n2"), ERR_OK);
	ck_assert_int_eq(diff->state, DIFF_RUNNING);
	lan_settle(&lan);
	ck_assert_int_eq(diff->state, DIFF_COMPLETE);
}

/* Begins a diff whose stream leads nowhere; its number. */
static uint32_t
look_into_the_void(void)
{
	ck_assert_int_eq(begin("n2"), ERR_OK);

	const struct output *output = node_take_output(lan.nodes[1]);

	ck_assert_int_eq(output->kind, OUTPUT_STREAM_OPEN);

	uint32_t stream = output->stream;

	node_stream_connected(lan.nodes[1], stream, lan_now(&lan, 1));
	return stream;
}

static struct discrepancy
only_discrepancy(void)
{
	look();
	ck_assert_uint_eq(diff->count, 1);
	return diff->items[0];
}

static struct version
version_on(unsigned number, const char *key)
{
	struct item item;

	ck_assert_int_eq(
		node_get(lan.nodes[number], bytes_of_string(key), false, &item),
		ERR_OK);
	return item.version;
}

static void
expect_version(struct version version, struct version wanted)
{
	ck_assert_uint_eq(version.stamp, wanted.stamp);
	ck_assert_uint_eq(version.hash, wanted.hash);
}

static void
expect_discrepancy(const struct discrepancy *discrepancy, const char *key,
	struct version ours, struct version theirs)
{
	ck_assert(bytes_equal(discrepancy->key, bytes_of_string(key)));
	ck_assert_ptr_null(discrepancy->member.data);
	expect_version(discrepancy->ours, ours);
	expect_version(discrepancy->theirs, theirs);
}

static const struct version none;

/* --- what differs --- */

START_TEST(nothing_differs_between_equals)
{
	look();
	ck_assert_uint_eq(diff->count, 0);
}
END_TEST

START_TEST(what_only_we_have_is_told)
{
	lan_set(&lan, 1, "k", "v");

	struct discrepancy discrepancy = only_discrepancy();

	expect_discrepancy(&discrepancy, "k", version_on(1, "k"), none);
	ck_assert(discrepancy.ours_is_newer);
}
END_TEST

START_TEST(what_only_they_have_is_told)
{
	lan_set(&lan, 2, "k", "v");

	struct discrepancy discrepancy = only_discrepancy();

	expect_discrepancy(&discrepancy, "k", none, version_on(2, "k"));
	ck_assert(!discrepancy.ours_is_newer);
}
END_TEST

START_TEST(the_later_of_two_versions_is_the_newer)
{
	unsigned first = _i == 0 ? 1 : 2;

	lan_set(&lan, first, "both", "first");
	lan.elapsed_us += MS_US;
	lan_set(&lan, 3 - first, "both", "second");

	struct discrepancy discrepancy = only_discrepancy();

	expect_discrepancy(
		&discrepancy, "both", version_on(1, "both"), version_on(2, "both"));
	ck_assert_int_eq(discrepancy.ours_is_newer, first == 2);
}
END_TEST

START_TEST(what_was_deleted_here_is_newer_here)
{
	lan_delete(&lan, 1, "both");

	struct discrepancy discrepancy = only_discrepancy();

	expect_discrepancy(&discrepancy, "both", none, version_on(2, "both"));
	ck_assert(discrepancy.ours_is_newer);
}
END_TEST

START_TEST(what_was_deleted_there_is_newer_there)
{
	lan_delete(&lan, 2, "both");

	struct discrepancy discrepancy = only_discrepancy();

	expect_discrepancy(&discrepancy, "both", version_on(1, "both"), none);
	ck_assert(!discrepancy.ours_is_newer);
}
END_TEST

/* Nobody can tell it from what was never there. */
START_TEST(what_was_deleted_there_long_ago_is_ours)
{
	lan_delete(&lan, 2, "both");
	for (int i = 0; i < TOMBSTONE_PART_COUNT; i++)
		tombstones_sweep(&lan.nodes[2]->store.tombstones, UINT64_MAX);

	struct discrepancy discrepancy = only_discrepancy();

	expect_discrepancy(&discrepancy, "both", version_on(1, "both"), none);
	ck_assert(discrepancy.ours_is_newer);
}
END_TEST

START_TEST(facts_are_told_with_their_owner)
{
	lan_set(&lan, 2, "@self/role", "db");

	struct discrepancy discrepancy = only_discrepancy();

	expect_discrepancy(&discrepancy, "@n2/role", none, version_on(2, "@n2/role"));
}
END_TEST

START_TEST(a_large_value_is_not_fetched_to_compare_it)
{
	static char value[200001];

	memset(value, 'v', sizeof(value) - 1);
	lan_set(&lan, 1, "ours", value);
	lan_set(&lan, 2, "theirs", value);

	uint64_t before = lan.nodes[1]->exchanges.bytes_in;

	look();
	ck_assert_uint_eq(diff->count, 2);
	ck_assert_uint_lt(lan.nodes[1]->exchanges.bytes_in - before, 20000);
}
END_TEST

START_TEST(thousands_of_differences_are_told_exactly)
{
	char key[16];

	for (int i = 0; i < 5000; i++) {
		snprintf(key, sizeof(key), "k%04d", i);
		lan_set(&lan, i % 2 == 0 ? 1 : 2, key, "v");
	}
	look();
	ck_assert_uint_eq(diff->count, 5000);
	for (int i = 0; i < 5000; i++) {
		snprintf(key, sizeof(key), "k%04d", i);
		ck_assert(bytes_equal(diff->items[i].key, bytes_of_string(key)));
		ck_assert_int_eq(diff->items[i].ours_is_newer, i % 2 == 0);
	}
}
END_TEST

/* --- members --- */

START_TEST(a_member_that_only_they_know_is_told_by_name)
{
	start(3);
	lan_cut(&lan, 1, 3, true);
	lan_cut(&lan, 1, 2, true);
	lan.mute = false;
	lan_join(&lan, 3, 2);
	lan_run_ms(&lan, 200);
	lan_cut(&lan, 1, 2, false);
	lan.mute = true;

	struct discrepancy discrepancy = only_discrepancy();
	struct settings settings = sample_settings(3);

	ck_assert(bytes_equal(discrepancy.member, bytes_of_string("n3")));
	ck_assert(bytes_equal(discrepancy.key,
		bytes_of(settings.identity.id, sizeof(settings.identity.id))));
	expect_version(discrepancy.ours, none);
	ck_assert(!discrepancy.ours_is_newer);
}
END_TEST

START_TEST(a_diff_changes_nothing)
{
	struct status before[3];
	struct status after;

	lan_set(&lan, 1, "ours", "v");
	lan_set(&lan, 2, "theirs", "v");
	lan_delete(&lan, 2, "both");
	for (unsigned i = 1; i <= 2; i++)
		node_status(lan.nodes[i], &before[i]);
	look();
	ck_assert_uint_eq(diff->count, 3);
	for (unsigned i = 1; i <= 2; i++) {
		node_check(lan.nodes[i]);
		node_status(lan.nodes[i], &after);
		ck_assert_uint_eq(after.fingerprint, before[i].fingerprint);
		ck_assert_uint_eq(after.key_count, before[i].key_count);
		ck_assert_uint_eq(after.exchanges_done, before[i].exchanges_done);
		ck_assert_uint_eq(after.records_applied, before[i].records_applied);
		ck_assert_uint_eq(after.drops[DROP_STREAM], 0);
	}
}
END_TEST

/* What one says on its side of a stream gets to the other. */
static void
pass(struct lan_side from, struct lan_side to)
{
	uint8_t bytes[65536];
	size_t len = node_stream_fill(
		lan.nodes[from.number], from.stream, bytes, sizeof(bytes));

	ck_assert_int_eq(node_stream_receive(lan.nodes[to.number], to.stream,
				 bytes_of(bytes, len), lan_now(&lan, to.number)),
		ERR_OK);
}

START_TEST(a_record_that_came_meanwhile_is_not_gone)
{
	struct lan_side us = {.number = 1};
	struct lan_side them = {.number = 2};
	struct address address = sample_address(1);

	lan_set(&lan, 2, "k", "v");
	us.stream = look_into_the_void();
	ck_assert_int_eq(node_stream_accept(lan.nodes[2], &address, lan_now(&lan, 2),
				 &them.stream),
		ERR_OK);
	pass(us, them);
	pass(them, us);
	lan.mute = false;
	lan_settle(&lan);
	lan_expect(&lan, 1, "k", "v");
	for (int round = 0; round < 2; round++) {
		pass(us, them);
		pass(them, us);
	}
	ck_assert_int_eq(diff->state, DIFF_COMPLETE);
	ck_assert_uint_eq(diff->count, 1);
	ck_assert(!diff->items[0].ours_is_newer);
}
END_TEST

/* --- whom to ask --- */

START_TEST(a_member_is_found_by_its_id)
{
	char id[2 * NODE_ID_SIZE + 1];
	struct settings settings = sample_settings(2);

	for (size_t i = 0; i < NODE_ID_SIZE; i++)
		snprintf(id + 2 * i, 3, "%02x", settings.identity.id[i]);
	ck_assert_int_eq(begin(id), ERR_OK);
	end_diff();
	id[2 * NODE_ID_SIZE - 1] = '\0';
	ck_assert_int_eq(begin(id), ERR_NOT_FOUND);
}
END_TEST

static const char *const nobody[] = {"", "n", "n1", "n22", "N2", "n9"};

START_TEST(only_other_live_members_are_found)
{
	ck_assert_int_eq(begin(nobody[_i]), ERR_NOT_FOUND);
	ck_assert_ptr_null(diff);
}
END_TEST

START_TEST(a_dead_member_is_not_asked)
{
	lan_kill(&lan, 2);
	lan_run_ms(&lan, 60000);
	ck_assert_int_eq(lan_state(&lan, 1, 2), MEMBER_DEAD);
	ck_assert_int_eq(begin("n2"), ERR_NOT_FOUND);
}
END_TEST

START_TEST(too_many_streams_leave_no_room)
{
	struct state_diff *others[256];
	size_t count = 0;

	for (; count < 256; count++)
		if (node_diff(lan.nodes[1], bytes_of_string("n2"), lan_now(&lan, 1),
			    &others[count]) != ERR_OK)
			break;
	ck_assert_uint_eq(count, lan.nodes[1]->settings.stream_count_max);
	ck_assert_int_eq(begin("n2"), ERR_BUSY);
	for (size_t i = 0; i < count; i++)
		node_end_diff(lan.nodes[1], others[i], lan_now(&lan, 1));
	lan_settle(&lan);
	look();
}
END_TEST

/* --- what goes wrong --- */

static void
expect_failure(enum err failure)
{
	ck_assert_int_eq(diff->state, DIFF_FAILED);
	ck_assert_int_eq(diff->failure, failure);
	ck_assert(!exchanges_are_opening(&lan.nodes[1]->exchanges));
}

START_TEST(a_member_that_cannot_be_reached_is_told)
{
	lan_cut(&lan, 1, 2, true);
	ck_assert_int_eq(begin("n2"), ERR_OK);
	lan_run_ms(&lan, 1000);
	expect_failure(ERR_UNREACHABLE);
}
END_TEST

static size_t
fill(uint32_t stream)
{
	uint8_t bytes[65536];

	return node_stream_fill(lan.nodes[1], stream, bytes, sizeof(bytes));
}

START_TEST(a_stream_that_breaks_is_told)
{
	uint32_t stream = look_into_the_void();

	ck_assert_uint_gt(fill(stream), 0);
	node_stream_closed(lan.nodes[1], stream, lan_now(&lan, 1));
	lan_settle(&lan);
	expect_failure(ERR_UNREACHABLE);
}
END_TEST

START_TEST(a_member_that_never_answers_is_given_up)
{
	uint32_t stream = look_into_the_void();

	ck_assert_uint_gt(fill(stream), 0);
	lan_run_ms(&lan, 59990);
	ck_assert_int_eq(diff->state, DIFF_RUNNING);
	lan_run_ms(&lan, 20);
	expect_failure(ERR_TIMEOUT);
	ck_assert_uint_eq(fill(stream), 0);
}
END_TEST

START_TEST(a_stream_that_is_never_established_is_given_up)
{
	ck_assert_int_eq(begin("n2"), ERR_OK);
	ck_assert_int_eq(node_take_output(lan.nodes[1])->kind, OUTPUT_STREAM_OPEN);
	lan_run_ms(&lan, 1500);
	lan_run_ms(&lan, 1); /* six round trips of a microsecond */
	expect_failure(ERR_UNREACHABLE);
}
END_TEST

/* What node 2 says on that stream instead of an answer. */
static enum err
hear(uint32_t stream, const struct message *message, unsigned from)
{
	uint8_t bytes[WIRE_BODY_LEN_MAX];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct header header = lan.nodes[1]->header;

	header.sender = sample_start(from);
	header_write(&writer, &header);
	message_write(&writer, message);
	ck_assert(!writer.failed);
	return node_stream_receive(
		lan.nodes[1], stream, writer_bytes(&writer), lan_now(&lan, 1));
}

START_TEST(an_answer_that_breaks_the_format_is_told)
{
	struct message message = {.type = MESSAGE_DONE};

	ck_assert_int_eq(hear(look_into_the_void(), &message, 2), ERR_MALFORMED);
	lan_settle(&lan);
	expect_failure(ERR_MALFORMED);
}
END_TEST

START_TEST(a_key_that_breaks_the_rules_is_not_told)
{
	struct message message = {
		.type = MESSAGE_HEAD,
		.record.view = sample_shared(5, 1, "a\nb", ""),
	};

	ck_assert_int_eq(hear(look_into_the_void(), &message, 2), ERR_MALFORMED);
	lan_settle(&lan);
	expect_failure(ERR_MALFORMED);
}
END_TEST

/* What says that everything was sent, after one key whose hash is no hash. */
START_TEST(a_hash_of_zero_is_no_reason_to_stop)
{
	struct message head = {
		.type = MESSAGE_HEAD,
		.record.view = sample_shared(5, 1, "k", ""),
	};
	uint32_t stream = look_into_the_void();

	ck_assert_int_eq(hear(stream, &head, 2), ERR_OK);
	state_diff_end(diff, ERR_OK);
	ck_assert_uint_eq(diff->count, 1);
	ck_assert_uint_eq(diff->items[0].theirs.stamp, 1);
}
END_TEST

START_TEST(records_are_not_taken_on_a_diff)
{
	struct message message = {
		.type = MESSAGE_RECORD,
		.record.view = sample_shared(5, 1, "k", "v"),
	};

	ck_assert_int_eq(hear(look_into_the_void(), &message, 2), ERR_MALFORMED);
	lan_expect(&lan, 1, "k", NULL);
}
END_TEST

START_TEST(a_diff_is_given_up_while_it_runs)
{
	uint32_t stream = look_into_the_void();

	end_diff();
	ck_assert_uint_eq(fill(stream), 0);
	ck_assert(!exchanges_are_opening(&lan.nodes[1]->exchanges));
	lan_settle(&lan);
	look();
}
END_TEST

START_TEST(a_diff_outlives_its_stream)
{
	lan_set(&lan, 1, "k", "v");
	look();
	lan_kill(&lan, 2);
	lan_run_ms(&lan, 60000);
	ck_assert_uint_eq(diff->count, 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("request diff");
	TCase *tcase = add_case(suite, "diffs");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, nothing_differs_between_equals);
	tcase_add_test(tcase, what_only_we_have_is_told);
	tcase_add_test(tcase, what_only_they_have_is_told);
	tcase_add_loop_test(tcase, the_later_of_two_versions_is_the_newer, 0, 2);
	tcase_add_test(tcase, what_was_deleted_here_is_newer_here);
	tcase_add_test(tcase, what_was_deleted_there_is_newer_there);
	tcase_add_test(tcase, what_was_deleted_there_long_ago_is_ours);
	tcase_add_test(tcase, facts_are_told_with_their_owner);
	tcase_add_test(tcase, a_large_value_is_not_fetched_to_compare_it);
	tcase_add_test(tcase, thousands_of_differences_are_told_exactly);
	tcase_add_test(tcase, a_member_that_only_they_know_is_told_by_name);
	tcase_add_test(tcase, a_diff_changes_nothing);
	tcase_add_test(tcase, a_record_that_came_meanwhile_is_not_gone);
	tcase_add_test(tcase, a_member_is_found_by_its_id);
	tcase_add_loop_test(
		tcase, only_other_live_members_are_found, 0, (int)countof(nobody));
	tcase_add_test(tcase, a_dead_member_is_not_asked);
	tcase_add_test(tcase, too_many_streams_leave_no_room);
	tcase_add_test(tcase, a_member_that_cannot_be_reached_is_told);
	tcase_add_test(tcase, a_stream_that_breaks_is_told);
	tcase_add_test(tcase, a_member_that_never_answers_is_given_up);
	tcase_add_test(tcase, a_stream_that_is_never_established_is_given_up);
	tcase_add_test(tcase, an_answer_that_breaks_the_format_is_told);
	tcase_add_test(tcase, a_key_that_breaks_the_rules_is_not_told);
	tcase_add_test(tcase, a_hash_of_zero_is_no_reason_to_stop);
	tcase_add_test(tcase, records_are_not_taken_on_a_diff);
	tcase_add_test(tcase, a_diff_is_given_up_while_it_runs);
	tcase_add_test(tcase, a_diff_outlives_its_stream);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
/* What a node does about releases that are too old; see "Versions" in docs/protocol.md.
 */
#include <stdcountof.h>

#include "format/lease_terms.h"
#include "gossip/request.h"
#include "gossip/sync/first_sync.h"
#include "run.h"
#include "sync/stream_bench.h"

/* Members 2 and 3 are current, and member 9 is the one whose level varies. */
static constexpr unsigned OLD = 9;

static void
set_up(void)
{
	stream_bench_init(nullptr);
	bench.node->probes.round_at_us = UINT64_MAX;
	bench_join_up_to(&bench, 3);
	bench_take(&bench);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static struct status
status(void)
{
	struct status result;

	node_status(bench.node, &result);
	return result;
}

static void
expect_refused(unsigned number)
{
	struct address address = sample_address(number);
	struct status now = status();

	ck_assert_uint_eq(now.drops[DROP_VERSION], 1);
	ck_assert_uint_eq(now.outdated.at_us, bench_now(&bench).mono_us);
	ck_assert(address_equal(&now.outdated.from, &address));
}

static void
say_level(unsigned from, uint8_t level)
{
	struct header header = bench.node->header;

	header.features = level;
	header.sender = sample_start(from);
	header_write(&writer, &header);
}

/* What was said arrives as a datagram. */
static void
hear_datagram(unsigned from)
{
	struct address address = sample_address(from);

	node_receive(bench.node, &address, writer_bytes(&writer), bench_now(&bench));
	writer.len = 0;
	bench_take(&bench);
}

/* The sealer gives an encrypted datagram a header of WIRE_FEATURES. */
static void
ping(unsigned from, uint8_t level)
{
	say_level(from, level);
	say(MESSAGE_PING);
	hear_datagram(from);
}

static struct record_view
record_of(unsigned number, uint8_t level, struct member_space *space)
{
	struct member_info info = sample_info(number);

	info.features = level;
	return sample_member(bench_now(&bench).wall_ms << 16, number, &info, space);
}

static void
add_old_member(uint8_t level)
{
	struct member_space space;
	struct record_view view = record_of(OLD, level, &space);

	bench_tell_record(&bench, 2, &view);
	ck_assert_ptr_nonnull(bench_member(&bench, OLD));
}

/* --- datagrams --- */

START_TEST(a_datagram_below_level_4_is_dropped)
{
	ping(OLD, (uint8_t)_i);
	ck_assert_uint_eq(sent->packet_count, 0);
	ck_assert_uint_eq(sent_notice_count(sent, NOTICE_OTHER_VERSION, ""), 1);
	expect_refused(OLD);
	ping(OLD, 4);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_ACK, OLD), 1);
}
END_TEST

START_TEST(a_datagram_of_an_old_member_is_dropped)
{
	add_old_member((uint8_t)_i);
	ping(OLD, WIRE_FEATURES);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_ACK, OLD), 0);
	expect_refused(OLD);
}
END_TEST

START_TEST(a_relayed_datagram_of_an_old_member_is_dropped)
{
	static const uint8_t prune[] = {MESSAGE_PRUNE, 0};

	add_old_member(3);
	bench_tell(&bench, 2,
		&(struct message){.type = MESSAGE_RELAY,
			.relay = {.hops = 1,
				.target = sample_short_id(1),
				.origin = sample_start(OLD),
				.messages = bytes_of(prune, sizeof(prune))}});
	expect_refused(OLD);
}
END_TEST

START_TEST(the_retired_quorum_messages_do_not_end_a_datagram)
{
	say_header(2);
	write_u8(&writer, (uint8_t)_i);
	write_blob(&writer, bytes_of_string("body"));
	say(MESSAGE_PING);
	hear_datagram(2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_ACK, 2), 1);
	ck_assert_uint_eq(status().drops[DROP_MALFORMED], 0);
}
END_TEST

/* --- streams --- */

static uint32_t
connect_opened(void)
{
	uint32_t stream = sent_output(sent, OUTPUT_STREAM_OPEN)->stream;

	node_stream_connected(bench.node, stream, bench_now(&bench));
	return stream;
}

static uint32_t
open_to(unsigned number)
{
	struct address address = sample_address(number);

	ck_assert(exchanges_open(exchanges, &address, 0));
	bench_take(&bench);
	return connect_opened();
}

START_TEST(a_stream_of_level_2_or_3_is_refused)
{
	say_level(OLD, (uint8_t)_i);
	ck_assert_int_eq(hear(bench_accept(&bench, OLD)), ERR_VERSION);
	expect_refused(OLD);
}
END_TEST

START_TEST(a_response_below_level_4_is_refused)
{
	uint32_t stream = open_to(OLD);

	say_level(OLD, (uint8_t)_i);
	ck_assert_int_eq(hear(stream), ERR_VERSION);
	expect_refused(OLD);
}
END_TEST

START_TEST(a_daemon_of_level_1_cannot_sync)
{
	say_level(OLD, 1);
	say(MESSAGE_STATE);
	ck_assert_int_eq(hear(bench_accept(&bench, OLD)), ERR_VERSION);
	expect_refused(OLD);
}
END_TEST

static const uint8_t large[2 * WIRE_UNQUEUED_SIZE_MAX];

START_TEST(rumor_accept_of_0_7_reads_the_whole_state)
{
	struct record_view view = bench_write(&bench, 2, "large", "");
	uint32_t stream = bench_accept(&bench, OLD);

	view.value = bytes_of(large, sizeof(large));
	ck_assert_int_eq(
		store_apply(&bench.node->store, &view, bench_hash(&bench, &view)),
		STORE_APPLIED);
	say_level(OLD, 1);
	say(MESSAGE_LIST);
	ck_assert_int_eq(hear(stream), ERR_OK);
	bench_pass_us(&bench, SECOND_US);
	ck_assert_uint_gt(fill(stream), sizeof(large));
	say(MESSAGE_READY);
	say(MESSAGE_DONE);
	ck_assert_int_eq(hear(stream), ERR_OK);
	ck_assert_uint_eq(status().drops[DROP_VERSION], 0);
}
END_TEST

/* A reload keeps the instance ID, so its datagrams look like those of the old release.
 */
START_TEST(a_member_that_a_reload_has_upgraded_is_heard_again)
{
	struct member_space space;
	struct record_view view;
	uint32_t stream;

	add_old_member(3);
	bench_bury(&bench, OLD, MEMBER_DEAD);
	ping(OLD, WIRE_FEATURES);
	for (int i = 0; sent_output_count(sent, OUTPUT_STREAM_OPEN) == 0; i++) {
		ck_assert_int_lt(i, 100);
		bench_pass_us(&bench, 100 * MS_US);
	}
	stream = connect_opened();
	view = record_of(OLD, WIRE_FEATURES, &space);
	say_header(OLD);
	say_record(&view);
	ck_assert_int_eq(hear(stream), ERR_OK);
	ping(OLD, WIRE_FEATURES);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_ACK, OLD), 1);
}
END_TEST

/* --- the quorum --- */

static struct quorum_view
quorum(void)
{
	struct quorum_view view;

	node_quorum(bench.node, &view);
	return view;
}

/* The members 2 and 3. */
static void
set_voters(void)
{
	const struct voter_list list = {.id = {1, 1},
		.count = 2,
		.voters = {{sample_short_id(2), 2}, {sample_short_id(3), 3}}};

	voters_learn(&bench.node->quorum.voters, &list);
}

static void
forget_old_member(void)
{
	size_t count;

	ck_assert_int_eq(node_forget(bench.node, bytes_of_string(sample_name(OLD)),
				 bench_now(&bench), &count),
		ERR_OK);
}

/* Returns how many such messages member 2 is sent within 3 s. */
static size_t
count_sent(enum message_type type)
{
	size_t count = 0;

	for (int i = 0; i < 300; i++) {
		bench_pass_us(&bench, 10 * MS_US);
		count += sent_count(sent, type, 2);
	}
	return count;
}

static struct settling *
begin(struct settle settle)
{
	struct settling *settling;

	settle.write.key = bytes_of_string("key");
	ck_assert_int_eq(
		node_settle(bench.node, &settle, bench_now(&bench), &settling), ERR_OK);
	return settling;
}

START_TEST(an_old_member_is_part_of_the_state)
{
	uint64_t fingerprint = status().fingerprint;

	add_old_member((uint8_t)_i);
	ck_assert_uint_ne(status().fingerprint, fingerprint);
	ck_assert_uint_eq(status().feature_level, (unsigned)_i);
}
END_TEST

static const struct settle operations[] = {
	{.kind = SETTLE_KIND_SET},
	{.kind = SETTLE_KIND_GET},
	{.kind = SETTLE_KIND_SET, .write.is_ephemeral = true},
};

START_TEST(no_operation_begins_until_a_member_of_level_1_is_forgotten)
{
	set_voters();
	add_old_member(1);
	bench_bury(&bench, OLD, MEMBER_DEAD);
	begin(operations[_i]);
	ck_assert_uint_eq(count_sent(MESSAGE_PROPOSE), 0);
	forget_old_member();
	ck_assert_uint_gt(count_sent(MESSAGE_PROPOSE), 0);
}
END_TEST

START_TEST(beside_a_member_of_level_1_no_quorum_is_reported)
{
	set_voters();
	ck_assert(quorum().has_quorum);
	add_old_member((uint8_t)_i);
	ck_assert(!quorum().has_quorum);
}
END_TEST

START_TEST(a_member_of_level_2_or_3_blocks_no_operation)
{
	set_voters();
	add_old_member((uint8_t)_i);
	begin(operations[0]);
	ck_assert_uint_gt(count_sent(MESSAGE_PROPOSE), 0);
	ck_assert(quorum().has_quorum);
}
END_TEST

/* --- starts --- */

/* Starts with storage, and a state that has only the record of this member. */
static void
start_with(unsigned number, uint8_t level)
{
	struct settings settings = sample_settings(1);
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct writer value = writer_of(data, sizeof(data));
	struct member_space space;
	struct record_view view;

	settings.keeps = true;
	stream_bench_init(&settings);
	view = record_of(number, level, &space);
	record_write(&value, &view);
	bench_fini(&bench);
	bench.node = sample_node(&settings, bench_now(&bench));
	exchanges = &bench.node->exchanges;
	ck_assert_int_eq(node_restore(bench.node,
				 &(struct row){.table = KEPT_MEMBER,
					 .key = view.key,
					 .value = writer_bytes(&value)},
				 bench_now(&bench)),
		ERR_OK);
	node_restored(bench.node, bench_now(&bench));
	bench_take(&bench);
}

START_TEST(a_start_keeps_the_old_members_of_its_state)
{
	start_with(OLD, (uint8_t)_i);
	ck_assert_uint_eq(bench_member(&bench, OLD)->announced_features, (unsigned)_i);
	ck_assert(node_has_too_old(bench.node));
	ck_assert(!quorum().has_quorum);
}
END_TEST

START_TEST(a_state_that_0_2_wrote_last_may_lack_leases)
{
	start_with(1, (uint8_t)_i);
	ck_assert_uint_eq(quorum().lock_wait_ms, _i == 1 ? LOCK_LIFE_MS : 0);
	ck_assert_uint_eq(status().feature_level, WIRE_FEATURES);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("old members");
	TCase *running = add_case(suite, "running");
	TCase *starts = add_case(suite, "starts");

	tcase_add_checked_fixture(running, set_up, tear_down);
	tcase_add_loop_test(running, a_datagram_below_level_4_is_dropped, 0, 4);
	tcase_add_loop_test(running, a_datagram_of_an_old_member_is_dropped, 0, 4);
	tcase_add_test(running, a_relayed_datagram_of_an_old_member_is_dropped);
	tcase_add_loop_test(
		running, the_retired_quorum_messages_do_not_end_a_datagram, 29, 31);
	tcase_add_loop_test(running, a_stream_of_level_2_or_3_is_refused, 2, 4);
	tcase_add_loop_test(running, a_response_below_level_4_is_refused, 0, 4);
	tcase_add_test(running, a_daemon_of_level_1_cannot_sync);
	tcase_add_test(running, rumor_accept_of_0_7_reads_the_whole_state);
	tcase_add_test(running, a_member_that_a_reload_has_upgraded_is_heard_again);
	tcase_add_loop_test(running, an_old_member_is_part_of_the_state, 0, 4);
	tcase_add_loop_test(running,
		no_operation_begins_until_a_member_of_level_1_is_forgotten, 0,
		countof(operations));
	tcase_add_loop_test(
		running, beside_a_member_of_level_1_no_quorum_is_reported, 0, 2);
	tcase_add_loop_test(
		running, a_member_of_level_2_or_3_blocks_no_operation, 2, 4);

	tcase_add_checked_fixture(starts, nullptr, tear_down);
	tcase_add_loop_test(starts, a_start_keeps_the_old_members_of_its_state, 0, 4);
	tcase_add_loop_test(starts, a_state_that_0_2_wrote_last_may_lack_leases, 1, 5);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "codec.h"
#include "golden_messages.h"
#include "gossip/outbox.h"
#include "gossip/request.h"
#include "roster_bench.h"
#include "seal/sealer.h"

/* The rules of "Versions" in docs/protocol.md: what later releases may add is
 * tolerated, and the level of the cluster is that of its oldest member. */

#define PACKET_SIZE_MIN 512

static const uint8_t future[MEMBER_INFO_LEN_MAX] = "fields of a later feature level";

/* --- extended messages --- */

static size_t
extension_len_max(const struct message *message)
{
	if (message->type == MESSAGE_PART || message->type == MESSAGE_RELAY)
		return 0;
	if (message->type == MESSAGE_IHAVE)
		return 7;
	if (message->type == MESSAGE_ACK && message->ping.agrees)
		return 14;
	return message->type == MESSAGE_TOMBSTONES ? 24 : sizeof(future);
}

/* Writes the message with `len` more bytes in its body. */
static void
write_extended(struct writer *writer, const struct message *message, size_t len)
{
	uint8_t data[GOLDEN_LEN_MAX];
	struct reader reader = reader_of(encode_message(data, sizeof(data), message));
	struct bytes body;

	write_u8(writer, read_u8(&reader));
	body = read_blob(&reader, sizeof(data));
	write_varint(writer, body.len + len);
	write_raw(writer, body);
	write_raw(writer, bytes_of(future, len));
	ck_assert(!writer->failed);
}

START_TEST(an_extension_does_not_change_a_message)
{
	struct room room;
	struct message message = golden_messages[_i].compose(&room);

	for (size_t len = 0; len <= extension_len_max(&message); len++) {
		uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
		struct writer writer = writer_of(data, sizeof(data));
		struct message back;

		write_extended(&writer, &message, len);
		ck_assert_int_eq(
			decode_message(writer_bytes(&writer), &back), MESSAGE_TAKEN);
		assert_same_message(&back, &message);
	}
}
END_TEST

START_TEST(a_node_answers_extended_pings)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	struct header header = bench.node->header;
	struct address from = sample_address(2);

	header.features = WIRE_FEATURES + 1;
	header.sender = sample_start(2);
	header_write(&writer, &header);
	for (uint32_t probe = 1; probe <= 2; probe++)
		write_extended(&writer,
			&(struct message){.type = MESSAGE_PING, .ping.probe = probe},
			9);
	node_receive(bench.node, &from, writer_bytes(&writer), bench_now(&bench));
	bench_take(&bench);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_ACK, 2), 2);
	ck_assert_uint_eq(bench.node->drops.counts[DROP_MALFORMED], 0);
}
END_TEST

/* --- extended member records --- */

/* The member announces itself with a later timestamp than all before. The record of one
 * that is too old comes from member 6. */
static void
announce(unsigned number, uint8_t level, struct bytes extension)
{
	struct member_info info = sample_info(number);
	struct member_space space;
	struct record_view view;

	bench.time_us += SECOND_US;
	info.features = level;
	info.extension = extension;
	view = sample_member(stamp_at_ms(bench.time_us / MS_US), number, &info, &space);
	bench_tell_record(&bench, level < WIRE_FEATURES_MIN ? 6 : number, &view);
}

START_TEST(a_member_with_an_extended_record_is_visible)
{
	announce(9, WIRE_FEATURES + 1, bytes_of(future, 100));
	ck_assert_int_eq(state_of(9), MEMBER_ALIVE);
	ck_assert_str_eq(bench_member(&bench, 9)->name, "n9");
	assert_same_bytes(held(9).extension, bytes_of(future, 100));
}
END_TEST

START_TEST(a_death_record_keeps_the_extension)
{
	announce(2, WIRE_FEATURES + 1, bytes_of(future, 100));
	ck_assert_int_eq(self_write_member(&bench.node->self, bench_member(&bench, 2),
				 CLAIM_DEAD, bench_now(&bench)),
		ERR_OK);
	ck_assert_int_eq(held(2).claim, CLAIM_DEAD);
	ck_assert_uint_eq(held(2).features, WIRE_FEATURES + 1);
	assert_same_bytes(held(2).extension, bytes_of(future, 100));
}
END_TEST

/* After a downgrade, the cluster still holds what the later release wrote. */
START_TEST(a_node_does_not_adopt_an_extension_of_its_own_record)
{
	struct member_info info = sample_info(1);
	struct member_space space;
	struct record_view view;

	info.start++;
	info.features = WIRE_FEATURES + 1;
	info.extension = bytes_of(future, 10);
	view = sample_member(stamp_at_ms(1000), 1, &info, &space);
	bench_tell_record(&bench, 2, &view);
	ck_assert_uint_gt(held_record(1)->stamp, view.stamp);
	ck_assert_uint_eq(held(1).features, WIRE_FEATURES);
	ck_assert_uint_eq(held(1).extension.len, 0);
}
END_TEST

START_TEST(the_longest_member_record_fits_in_the_smallest_datagram)
{
	const struct record_view view = {
		.kind = RECORD_MEMBER,
		.stamp = 1,
		.life_ms = WIRE_LIFE_MAX_MS,
		.left_ms = WIRE_LIFE_MAX_MS,
		.tomb_ms = WIRE_LIFE_MAX_MS,
		.key = bytes_of(future, WIRE_ID_SIZE),
		.value = bytes_of(future, MEMBER_INFO_LEN_MAX),
	};

	ck_assert_uint_le(
		WIRE_HEADER_SIZE + outbox_record_len(&view) + SEALER_OVERHEAD_MAX,
		PACKET_SIZE_MIN);
}
END_TEST

/* --- the level of the cluster --- */

static unsigned
level(void)
{
	return roster_feature_level(roster);
}

/* Member 2 is of release 0.2, and has that claim. */
static void
add_old_member(enum member_claim claim)
{
	ck_assert_uint_eq(level(), WIRE_FEATURES);
	announce(2, 1, bytes_of(NULL, 0));
	/* The death of a member that has just spoken is doubted. */
	bench.time_us += SECOND_US;
	if (claim != CLAIM_ALIVE)
		hear((struct word){.about = 2, .claim = claim, .level = 1});
	ck_assert_int_eq(held(2).claim, claim);
	ck_assert_uint_eq(level(), 1);
}

START_TEST(an_old_member_holds_the_level_until_it_is_upgraded)
{
	add_old_member((enum member_claim)_i);
	hear_restart(2);
	ck_assert_uint_eq(level(), WIRE_FEATURES);
}
END_TEST

START_TEST(an_absent_old_member_holds_the_level_until_it_is_forgotten)
{
	size_t count;

	add_old_member((enum member_claim)_i);
	ck_assert_int_eq(node_forget(bench.node, bytes_of_string("n2"),
				 bench_now(&bench), &count),
		ERR_OK);
	ck_assert_uint_eq(level(), WIRE_FEATURES);
}
END_TEST

START_TEST(a_dead_old_member_holds_the_level_until_its_record_expires)
{
	add_old_member(CLAIM_DEAD);
	bench_pass_us(&bench, (bench.node->settings.forget_after_ms - 1000) * MS_US);
	ck_assert_uint_eq(level(), 1);
	bench_pass_us(&bench, 2 * SECOND_US);
	ck_assert_uint_eq(level(), WIRE_FEATURES);
}
END_TEST

START_TEST(an_old_member_beyond_the_member_limit_holds_the_level)
{
	bench.node->members.count_max = bench.node->members.count;
	announce(9, 1, bytes_of(NULL, 0));
	announce(2, WIRE_FEATURES, bytes_of(NULL, 0));
	ck_assert_uint_eq(roster_left_out(roster, (char[NODE_NAME_LEN_MAX + 1]){0}), 1);
	ck_assert_uint_eq(level(), 1);
}
END_TEST

START_TEST(later_members_do_not_raise_the_level)
{
	for (unsigned number = 2; number <= 1 + OTHER_COUNT; number++)
		announce(number, WIRE_FEATURES + 1, bytes_of(NULL, 0));
	ck_assert_uint_eq(level(), WIRE_FEATURES);
}
END_TEST

/* --- faults in member records --- */

static void
set_disk(bool is_failing)
{
	node_flushed(bench.node, 0, is_failing, bench_now(&bench));
}

static struct member_view
view_of(unsigned number)
{
	struct member_view view;

	ck_assert(node_get_member(bench.node, bench_member(&bench, number)->id, &view));
	return view;
}

static const uint8_t disk_fault[] = {0x01};

START_TEST(a_failing_disk_is_announced_and_withdrawn_at_once)
{
	uint64_t version = bench.node->members.version;
	struct change change;

	node_watch(bench.node);
	set_disk(true);
	assert_same_bytes(held(1).extension, bytes_of(disk_fault, 1));
	ck_assert(view_of(1).has_failing_disk);
	ck_assert_uint_gt(bench.node->members.version, version);
	ck_assert(node_next_change(bench.node, &change));
	assert_same_bytes(change.member, bytes_of_string("n1"));
	set_disk(false);
	ck_assert_uint_eq(held(1).extension.len, 0);
	ck_assert(!view_of(1).has_failing_disk);
}
END_TEST

START_TEST(an_unchanged_fault_is_not_announced_again)
{
	uint64_t stamp;

	set_disk(true);
	stamp = held_record(1)->stamp;
	self_set_faults(&bench.node->self, true, false, bench_now(&bench));
	ck_assert_uint_eq(held_record(1)->stamp, stamp);
}
END_TEST

START_TEST(a_leave_has_no_faults)
{
	set_disk(true);
	node_leave(bench.node, bench_now(&bench));
	self_set_faults(&bench.node->self, true, true, bench_now(&bench));
	ck_assert_int_eq(held(1).claim, CLAIM_LEFT);
	ck_assert_uint_eq(held(1).extension.len, 0);
	ck_assert(!view_of(1).has_failing_disk);
}
END_TEST

/* A reload keeps the instance ID, and a failing disk may lack the last timestamp. */
START_TEST(a_fault_from_before_a_reload_is_withdrawn)
{
	announce(2, WIRE_FEATURES, bytes_of(NULL, 0));

	struct member_info info = held(1);
	struct member_space space;
	struct record_view view;

	info.extension = bytes_of(disk_fault, 1);
	view = sample_member(held_record(1)->stamp + 1, 1, &info, &space);
	bench_tell_record(&bench, 2, &view);
	ck_assert_uint_gt(held_record(1)->stamp, view.stamp);
	ck_assert_uint_eq(held(1).extension.len, 0);
}
END_TEST

/* Later releases may use the other bits, and add fields. */
START_TEST(the_faults_of_a_member_follow_its_record)
{
	const uint8_t extension[] = {(uint8_t)(0xfc | _i), 0xff};

	announce(2, WIRE_FEATURES, bytes_of(extension, sizeof(extension)));
	ck_assert_int_eq(view_of(2).has_failing_disk, (_i & 1) != 0);
	ck_assert_int_eq(view_of(2).is_lossy, (_i & 2) != 0);
	announce(2, WIRE_FEATURES, bytes_of(NULL, 0));
	ck_assert(!view_of(2).has_failing_disk && !view_of(2).is_lossy);
}
END_TEST

START_TEST(a_dead_member_shows_no_faults)
{
	announce(2, WIRE_FEATURES, bytes_of(disk_fault, 1));
	ck_assert_int_eq(self_write_member(&bench.node->self, bench_member(&bench, 2),
				 CLAIM_DEAD, bench_now(&bench)),
		ERR_OK);
	bench_bury(&bench, 2, MEMBER_DEAD);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	assert_same_bytes(held(2).extension, bytes_of(disk_fault, 1));
	ck_assert(!view_of(2).has_failing_disk);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("feature levels");
	TCase *alone = add_case(suite, "without members");
	TCase *cluster = add_case(suite, "with members");

	tcase_add_loop_test(
		alone, an_extension_does_not_change_a_message, 0, GOLDEN_MESSAGE_COUNT);
	tcase_add_test(alone, the_longest_member_record_fits_in_the_smallest_datagram);
	tcase_add_checked_fixture(cluster, set_up, tear_down);
	tcase_add_test(cluster, a_node_answers_extended_pings);
	tcase_add_test(cluster, a_member_with_an_extended_record_is_visible);
	tcase_add_test(cluster, a_death_record_keeps_the_extension);
	tcase_add_test(cluster, a_node_does_not_adopt_an_extension_of_its_own_record);
	tcase_add_loop_test(cluster, an_old_member_holds_the_level_until_it_is_upgraded,
		CLAIM_ALIVE, CLAIM_LEFT + 1);
	tcase_add_loop_test(cluster,
		an_absent_old_member_holds_the_level_until_it_is_forgotten, CLAIM_DEAD,
		CLAIM_LEFT + 1);
	tcase_add_test(
		cluster, a_dead_old_member_holds_the_level_until_its_record_expires);
	tcase_add_test(cluster, an_old_member_beyond_the_member_limit_holds_the_level);
	tcase_add_test(cluster, later_members_do_not_raise_the_level);
	tcase_add_test(cluster, a_failing_disk_is_announced_and_withdrawn_at_once);
	tcase_add_test(cluster, an_unchanged_fault_is_not_announced_again);
	tcase_add_test(cluster, a_leave_has_no_faults);
	tcase_add_test(cluster, a_fault_from_before_a_reload_is_withdrawn);
	tcase_add_loop_test(cluster, the_faults_of_a_member_follow_its_record, 0, 4);
	tcase_add_test(cluster, a_dead_member_shows_no_faults);
	return run_suite(suite);
}

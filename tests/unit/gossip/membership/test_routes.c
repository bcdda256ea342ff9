/* SPDX-License-Identifier: MIT */
#include "gossip/membership/routes.h"

#include "bench.h"
#include "run.h"

/* Member 2 is at its own address, and may be heard from that of number 9. */
#define OTHER 9

static struct bench bench;
static struct sent *sent = &bench.sent;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	bench_init(&bench, &settings);
	bench_join_up_to(&bench, 2);
	bench.node->probes.round_at_us = UINT64_MAX;
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

/* The member says that from the address of that number. */
static void
hear_from(unsigned at, const struct message *message)
{
	uint8_t datagram[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(datagram, sizeof(datagram));
	struct address address = sample_address(at);
	struct header header = bench.node->header;

	header.sender = sample_start(2);
	header_write(&writer, &header);
	message_write(&writer, message);
	node_receive(bench.node, &address, writer_bytes(&writer), bench_now(&bench));
	bench_take(&bench);
}

static void
ping_from(unsigned at)
{
	hear_from(at, &(struct message){.type = MESSAGE_PING});
}

static void
answer_from(unsigned at, uint32_t number)
{
	struct message message = {
		.type = MESSAGE_ACK,
		.ping = {.probe = number, .seen = sample_address(1)},
	};

	hear_from(at, &message);
}

static bool
is_at(unsigned number)
{
	struct address address = sample_address(number);

	return address_equal(&bench_member(&bench, 2)->address, &address);
}

/* For as long as the old address has to answer, without being late. */
static size_t
wait_for_the_old_one(void)
{
	size_t count = 0;

	for (int i = 0; i < 20; i++) {
		bench_pass_us(&bench, 50 * MS_US);
		count += sent_notice_count(sent, NOTICE_MEMBER_MOVED, sample_name(2));
	}
	return count;
}

START_TEST(who_is_heard_from_elsewhere_is_asked_at_both)
{
	ping_from(OTHER);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, OTHER), 1);
	ck_assert(is_at(2));
	ping_from(OTHER);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
}
END_TEST

START_TEST(an_address_that_answers_is_kept)
{
	uint32_t number;

	ping_from(OTHER);
	number = sent_message(sent, MESSAGE_PING, OTHER).ping.probe;
	answer_from(OTHER, number);
	answer_from(2, number);
	ck_assert_uint_eq(wait_for_the_old_one(), 0);
	ck_assert(is_at(2));
	ck_assert(routes_is_proved(
		bench_member(&bench, 2), &bench_member(&bench, 2)->other));
}
END_TEST

START_TEST(one_that_does_not_is_left_for_one_that_does)
{
	ping_from(OTHER);
	answer_from(OTHER, sent_message(sent, MESSAGE_PING, OTHER).ping.probe);
	ck_assert(is_at(2));
	ck_assert_uint_eq(wait_for_the_old_one(), 1);
	ck_assert(is_at(OTHER));
}
END_TEST

/* A forged packet moves nobody. */
START_TEST(one_that_only_speaks_is_not_taken)
{
	ping_from(OTHER);
	ck_assert_uint_eq(wait_for_the_old_one(), 0);
	ck_assert(is_at(2));
	ck_assert(!routes_is_proved(
		bench_member(&bench, 2), &bench_member(&bench, 2)->other));
}
END_TEST

START_TEST(who_told_a_loopback_address_is_where_it_is_heard)
{
	struct member *member = bench_member(&bench, 2);

	member->address =
		(struct address){.family = 4, .ip = {127, 0, 0, 1}, .port = 7117};
	ping_from(2);
	ck_assert(is_at(2));
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
}
END_TEST

/* What follows in the same packet is from nobody who is known. */
START_TEST(who_has_itself_forgotten_may_speak_on)
{
	uint8_t datagram[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(datagram, sizeof(datagram));
	struct address address = sample_address(2);
	struct header header = bench.node->header;
	const struct member *member = bench_member(&bench, 2);
	struct message forgotten = {
		.type = MESSAGE_RECORD,
		.record.view = {.kind = RECORD_MEMBER,
			.deleted = true,
			.stamp = member->stamp + 1,
			.key = bytes_of(member->id, NODE_ID_SIZE)},
	};

	bench_bury(&bench, 2, MEMBER_DEAD);
	header.sender = sample_start(2);
	header_write(&writer, &header);
	message_write(&writer, &forgotten);
	message_write(&writer, &(struct message){.type = MESSAGE_PING});
	ck_assert(!writer.failed);
	node_receive(bench.node, &address, writer_bytes(&writer), bench_now(&bench));
	bench_take(&bench);
	ck_assert_ptr_null(members_find(&bench.node->members, sample_short_id(2)));
	ck_assert_uint_eq(sent_count(sent, MESSAGE_ACK, 2), 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("routes");
	TCase *tcase = add_case(suite, "routes");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_is_heard_from_elsewhere_is_asked_at_both);
	tcase_add_test(tcase, an_address_that_answers_is_kept);
	tcase_add_test(tcase, one_that_does_not_is_left_for_one_that_does);
	tcase_add_test(tcase, one_that_only_speaks_is_not_taken);
	tcase_add_test(tcase, who_has_itself_forgotten_may_speak_on);
	tcase_add_test(tcase, who_told_a_loopback_address_is_where_it_is_heard);
	return run_suite(suite);
}

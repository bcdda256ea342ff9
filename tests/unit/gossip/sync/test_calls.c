/* SPDX-License-Identifier: MIT */
#include "gossip/sync/calls.h"

#include "gossip/node_parts.h"
#include "gossip/sync/tunnel.h"
#include "lan.h"
#include "run.h"
#include "sample.h"

/*
 * Two nodes, of which one cannot open streams to the other; packets go both ways.
 */
static struct lan lan;

static void
set_up(void)
{
	lan_init(&lan);
	for (unsigned i = 1; i <= 2; i++) {
		struct settings settings = sample_settings(i);

		lan_start(&lan, i, &settings);
	}
	lan_join(&lan, 2, 1);
	lan_run_ms(&lan, 3000);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

static struct member *
member_at(unsigned at, unsigned number)
{
	return members_find(&lan.nodes[at]->members, sample_short_id(number));
}

static void
write_large(unsigned at)
{
	static uint8_t value[20000];
	struct write write = {
		.key = bytes_of_string("large"),
		.value = bytes_of(value, sizeof(value)),
	};

	ck_assert_int_eq(
		node_set(lan.nodes[at], &write, lan_now(&lan, at), NULL), ERR_OK);
}

static bool
has_large(unsigned at)
{
	struct item item;

	return node_get(lan.nodes[at], bytes_of_string("large"), false, &item) ==
	       ERR_OK;
}

START_TEST(who_takes_no_streams_opens_them_when_asked)
{
	lan.refuses[1] = true;
	write_large(1);
	lan_run_ms(&lan, 1000);
	ck_assert(has_large(2));
	ck_assert(!member_at(2, 1)->no_streams);
	ck_assert_uint_eq(lan.notices[2][NOTICE_NO_STREAMS], 0);
}
END_TEST

/* Whoever sends it may choose any number. */
START_TEST(a_call_with_number_0_does_no_harm)
{
	calls_answer(&lan.nodes[1]->exchanges, member_at(1, 2), 0);
	lan_run_ms(&lan, 1000);
	node_check(lan.nodes[1]);
}
END_TEST

START_TEST(when_neither_side_can_that_is_told_once)
{
	lan.refuses[1] = true;
	lan.refuses[2] = true;
	write_large(1);
	lan_run_ms(&lan, 20000);
	ck_assert(!has_large(2));
	ck_assert(member_at(2, 1)->no_streams);
	ck_assert_uint_eq(lan.notices[2][NOTICE_NO_STREAMS], 1);
	lan.refuses[1] = false;
	lan_run_ms(&lan, 60000);
	ck_assert(has_large(2));
	ck_assert(!member_at(2, 1)->no_streams);
}
END_TEST

/* The stream was opened to the member's former life. */
START_TEST(a_restart_in_between_is_no_fault_of_the_network)
{
	struct settings settings = sample_settings(1);

	write_large(2);
	lan.refuses[1] = true;
	lan.refuses[2] = true;
	ck_assert(
		exchanges_open(&lan.nodes[2]->exchanges, &member_at(2, 1)->address, 0));
	lan_run_ms(&lan, 10);
	lan_kill(&lan, 1);
	settings.identity.start += 100;
	lan_start(&lan, 1, &settings);
	lan.refuses[1] = false;
	lan.refuses[2] = false;
	lan_join(&lan, 1, 2);
	lan_run_ms(&lan, 5000);
	ck_assert(has_large(1));
	ck_assert(!member_at(2, 1)->no_streams);
	ck_assert_uint_eq(lan.notices[2][NOTICE_NO_STREAMS], 0);
}
END_TEST

/* A suspect is tried over a stream. The call to open it from there was lost while the
 * wire was cut. */
START_TEST(a_short_silence_is_no_fault_either)
{
	lan.refuses[1] = true;
	lan_cut(&lan, 1, 2, true);
	while (lan_state(&lan, 2, 1) == MEMBER_ALIVE)
		lan_run_ms(&lan, 10);
	lan.refuses[1] = false;
	lan_cut(&lan, 1, 2, false);
	lan_run_ms(&lan, 20000);
	ck_assert_int_eq(lan_state(&lan, 2, 1), MEMBER_ALIVE);
	ck_assert_uint_eq(lan.notices[2][NOTICE_NO_STREAMS], 0);
}
END_TEST

/* The seed was no member yet when the only stream with it began. */
START_TEST(a_newcomer_uses_its_seed_as_a_relay)
{
	struct settings settings = sample_settings(3);

	lan_start(&lan, 3, &settings);
	lan.refuses[2] = lan.refuses[3] = true;
	lan.mute = true;
	ck_assert(
		exchanges_open(&lan.nodes[3]->exchanges, &member_at(1, 1)->address, 0));
	lan_run_ms(&lan, 30);
	lan.mute = false;
	lan_run_ms(&lan, 3000);
	ck_assert(
		exchanges_open(&lan.nodes[3]->exchanges, &member_at(3, 2)->address, 0));
	lan_run_ms(&lan, 5000);
	ck_assert_uint_eq(lan.notices[3][NOTICE_NO_STREAMS], 0);
	ck_assert_ptr_eq(tunnel_relay(&lan.nodes[3]->members, member_at(3, 2),
				 lan_now(&lan, 3).mono_us),
		member_at(3, 1));
}
END_TEST

/* Starts a third node, which gets the records but not the tombstone. */
static void
break_first_sync(void)
{
	struct settings settings = sample_settings(3);

	lan_set(&lan, 1, "deleted", "1");
	lan_delete(&lan, 1, "deleted");
	lan_run_ms(&lan, 40000);
	settings.init = INIT_NONE;
	lan_start(&lan, 3, &settings);
	ck_assert(exchanges_open(
		&lan.nodes[3]->exchanges, &member_at(1, 1)->address, 32));
	lan_settle(&lan);
}

/* On a slow link the first sync can break off, and further connections time out.
 * Datagrams then bring the remaining keys, but no tombstones. */
START_TEST(a_first_sync_does_not_end_without_tombstones)
{
	break_first_sync();
	lan.refuses[1] = lan.refuses[2] = lan.refuses[3] = true;
	lan_set(&lan, 1, "kept", "1");
	lan_run_ms(&lan, 30000);
	lan_expect_agreement(&lan);
	ck_assert(member_at(3, 1)->no_streams);
	ck_assert_int_eq(node_init_state(lan.nodes[3]), INIT_NONE);
	lan.refuses[1] = lan.refuses[2] = lan.refuses[3] = false;
	lan_run_ms(&lan, 10000);
	ck_assert_int_eq(node_init_state(lan.nodes[3]), INIT_JOINED);
	ck_assert_uint_eq(lan.nodes[3]->store.tombstones.count, 1);
}
END_TEST

START_TEST(it_turns_to_a_member_that_takes_streams)
{
	break_first_sync();
	lan.refuses[_i] = lan.refuses[3] = true;
	lan_run_ms(&lan, 10000);
	ck_assert_int_eq(node_init_state(lan.nodes[3]), INIT_JOINED);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("calls");
	TCase *tcase = add_case(suite, "streams the other way round");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_takes_no_streams_opens_them_when_asked);
	tcase_add_test(tcase, a_call_with_number_0_does_no_harm);
	tcase_add_test(tcase, when_neither_side_can_that_is_told_once);
	tcase_add_test(tcase, a_restart_in_between_is_no_fault_of_the_network);
	tcase_add_test(tcase, a_short_silence_is_no_fault_either);
	tcase_add_test(tcase, a_newcomer_uses_its_seed_as_a_relay);
	tcase_add_test(tcase, a_first_sync_does_not_end_without_tombstones);
	tcase_add_loop_test(tcase, it_turns_to_a_member_that_takes_streams, 1, 3);
	return run_suite(suite);
}

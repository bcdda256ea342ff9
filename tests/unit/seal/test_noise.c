/* SPDX-License-Identifier: MIT */
/* The failures of a handshake. tests/compat/noise.test compares it with flynn/noise. */
#include "seal/noise.h"

#include <string.h>

#include <sodium.h>

#include "run.h"

static const uint8_t psk[NOISE_KEY_SIZE] = {1};
static const uint8_t payload[4] = {1, 2, 3, 4};

static struct noise_setup setup;
static struct noise initiator;
static struct noise responder;
static uint8_t first[NOISE_OVERHEAD + sizeof(payload)];
static uint8_t second[sizeof(first)];
static uint8_t opened[sizeof(payload)];
static struct noise_keys keys[2];

static bool
read_first(size_t len)
{
	return noise_read_first(&responder, &setup, bytes_of(first, len), opened);
}

static bool
read_second(size_t len)
{
	return noise_read_second(&initiator, bytes_of(second, len), opened, &keys[0]);
}

static bool
write_second(void)
{
	return noise_write_second(
		&responder, bytes_of(payload, sizeof(payload)), second, &keys[1]);
}

static void
set_up(void)
{
	ck_assert_int_ge(sodium_init(), 0);
	setup = (struct noise_setup){bytes_of_string("prologue"), psk};
	noise_write_first(
		&initiator, &setup, bytes_of(payload, sizeof(payload)), first);
	ck_assert(read_first(sizeof(first)));
	ck_assert(write_second());
}

START_TEST(both_sides_get_the_same_keys)
{
	ck_assert(read_second(sizeof(second)));
	ck_assert_mem_eq(opened, payload, sizeof(payload));
	ck_assert_mem_eq(keys[0].send, keys[1].receive, NOISE_KEY_SIZE);
	ck_assert_mem_eq(keys[0].receive, keys[1].send, NOISE_KEY_SIZE);
	ck_assert_mem_ne(keys[0].send, keys[0].receive, NOISE_KEY_SIZE);
}
END_TEST

START_TEST(a_replayed_first_message_gets_other_keys)
{
	struct noise_keys before = keys[1];

	ck_assert(read_first(sizeof(first)));
	ck_assert(write_second());
	ck_assert_mem_ne(before.send, keys[1].send, NOISE_KEY_SIZE);
	ck_assert_mem_ne(before.receive, keys[1].receive, NOISE_KEY_SIZE);
}
END_TEST

/* Reading the first message gives all of the initiator's state but its private key. */
START_TEST(the_psk_and_a_recording_do_not_give_the_keys)
{
	ck_assert(read_first(sizeof(first)));
	ck_assert(!noise_read_second(
		&responder, bytes_of(second, sizeof(second)), opened, &keys[0]));
}
END_TEST

START_TEST(the_psk_and_the_prologue_must_agree)
{
	static const uint8_t other[NOISE_KEY_SIZE] = {2};

	if (_i == 0)
		setup.psk = other;
	else
		setup.prologue = bytes_of_string("another");
	ck_assert(!read_first(sizeof(first)));
}
END_TEST

START_TEST(a_damaged_message_fails_and_ends_no_handshake)
{
	for (size_t i = 0; i < sizeof(first); i++) {
		first[i] ^= 0x80;
		second[i] ^= 0x80;
		ck_assert(!read_first(sizeof(first)) && !read_second(sizeof(second)));
		first[i] ^= 0x80;
		second[i] ^= 0x80;
		ck_assert(!read_first(i) && !read_second(i));
	}
	ck_assert(read_second(sizeof(second)));
}
END_TEST

START_TEST(a_public_key_of_low_order_is_refused)
{
	memset(responder.re, 0, sizeof(responder.re));
	responder.re[0] = (uint8_t)_i;
	ck_assert(!write_second());
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("noise");
	TCase *tests = add_case(suite, "noise");

	tcase_add_checked_fixture(tests, set_up, NULL);
	tcase_add_test(tests, both_sides_get_the_same_keys);
	tcase_add_test(tests, a_replayed_first_message_gets_other_keys);
	tcase_add_test(tests, the_psk_and_a_recording_do_not_give_the_keys);
	tcase_add_loop_test(tests, the_psk_and_the_prologue_must_agree, 0, 2);
	tcase_add_test(tests, a_damaged_message_fails_and_ends_no_handshake);
	tcase_add_loop_test(tests, a_public_key_of_low_order_is_refused, 0, 2);
	return run_suite(suite);
}

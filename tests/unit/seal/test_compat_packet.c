/* SPDX-License-Identifier: MIT */
#include "seal/compat_packet.h"

#include <string.h>

#include "golden.h"
#include "run.h"

#define START UINT64_C(0x0807060504030201) /* of web1 in docs/protocol.md */

static struct keyring *keyring;

static void
set_up(void)
{
	uint8_t secret[KEY_SECRET_SIZE];

	for (uint8_t i = 0; i < sizeof(secret); i++)
		secret[i] = i;
	keyring = keyring_new("default");
	ck_assert_int_eq(keyring_add(keyring, 1, KEY_SHARED, secret), ERR_OK);
}

static void
tear_down(void)
{
	keyring_free(keyring);
}

/* Seals the golden PING, as it is sent to db1. */
static struct bytes
seal_ping(uint8_t *room, size_t size)
{
	struct golden ping = golden_load("ping");
	const struct packet packet = {
		.kind = COMPAT_DATAGRAM,
		.key = keyring_at(keyring, 0),
		.to = packet_to(UINT64_C(0x1817161514131211)),
		.start = START,
		.number = 1000,
		.body = golden_bytes(&ping),
	};

	return packet_seal(&packet, room, size);
}

START_TEST(the_golden_packet_is_sent_and_understood)
{
	struct golden ping = golden_load("ping");
	struct golden golden = golden_load("sealed");
	uint8_t sealed[GOLDEN_LEN_MAX];
	uint8_t opened[GOLDEN_LEN_MAX];
	struct packet packet;

	ck_assert(
		bytes_equal(seal_ping(sealed, sizeof(sealed)), golden_bytes(&golden)));
	ck_assert_int_eq(packet_open(keyring, golden_bytes(&golden), opened,
				 sizeof(opened), &packet),
		ERR_OK);
	ck_assert_uint_eq(packet.start, START);
	ck_assert_uint_eq(packet.number, 1000);
	ck_assert(bytes_equal(packet.body, golden_bytes(&ping)));
}
END_TEST

START_TEST(any_change_is_noticed)
{
	uint8_t sealed[GOLDEN_LEN_MAX];
	uint8_t opened[GOLDEN_LEN_MAX];
	struct bytes bytes = seal_ping(sealed, sizeof(sealed));
	struct packet packet;

	for (size_t bit = 0; bit < 8 * bytes.len; bit++) {
		sealed[bit / 8] ^= (uint8_t)(1 << bit % 8);
		ck_assert_int_ne(
			packet_open(keyring, bytes, opened, sizeof(opened), &packet),
			ERR_OK);
		sealed[bit / 8] ^= (uint8_t)(1 << bit % 8);
	}
	for (size_t len = 0; len < bytes.len; len++)
		ck_assert_int_ne(packet_open(keyring, bytes_of(sealed, len), opened,
					 sizeof(opened), &packet),
			ERR_OK);
}
END_TEST

START_TEST(what_is_no_packet_of_this_cluster_is_told_apart)
{
	uint8_t sealed[GOLDEN_LEN_MAX];
	uint8_t opened[GOLDEN_LEN_MAX];
	struct bytes bytes = seal_ping(sealed, sizeof(sealed));
	struct keyring *other = keyring_new("another");
	struct packet packet;

	/* The same key in another cluster is another key. */
	ck_assert_int_eq(
		keyring_add(other, 1, KEY_SHARED, keyring_at(keyring, 0)->secret),
		ERR_OK);
	ck_assert_int_eq(packet_open(other, bytes, opened, sizeof(opened), &packet),
		ERR_FOREIGN);
	ck_assert_int_eq(
		packet_open(keyring, bytes, opened, 1, &packet), ERR_MALFORMED);
	keyring_free(other);
}
END_TEST

static Suite *
packet_suite(void)
{
	Suite *suite = suite_create("packet");
	TCase *tests = add_case(suite, "packet");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_test(tests, the_golden_packet_is_sent_and_understood);
	tcase_add_test(tests, any_change_is_noticed);
	tcase_add_test(tests, what_is_no_packet_of_this_cluster_is_told_apart);
	return suite;
}

int
main(void)
{
	return run_suite(packet_suite());
}

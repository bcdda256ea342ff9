/* SPDX-License-Identifier: MIT */
#include "seal/session.h"

#include <string.h>

#include "golden.h"
#include "run.h"

#define HEAD_SIZE 10 /* with a number of two bytes */

static struct keyring *keyring;
static struct sessions sessions;
static struct session *session;

static void
set_up(void)
{
	keyring = keyring_new("default");
	sessions_init(&sessions, keyring, 1);
	memset(sessions.secret, 0, sizeof(sessions.secret));
	session = session_new(&sessions, 0);
	session->state = SESSION_OPEN;
	session->remote_index = 0x030201;
	for (uint8_t i = 0; i < NOISE_KEY_SIZE; i++)
		session->keys.send[i] = session->keys.receive[i] = i;
}

static void
tear_down(void)
{
	session_free(&sessions, session);
	sessions_fini(&sessions);
	keyring_free(keyring);
}

static struct bytes
seal(enum packet_type type, struct bytes body, uint8_t *room)
{
	const struct session_packet packet = {
		.type = type, .number = 1000, .body = body};

	return session_seal(&sessions, session, &packet, room);
}

START_TEST(the_golden_packet_is_sent_and_understood)
{
	struct golden ping = golden_load("ping");
	struct golden golden = golden_load("session");
	uint8_t room[GOLDEN_LEN_MAX];
	struct session_packet packet;

	ck_assert(bytes_equal(
		seal(PACKET_DATA, golden_bytes(&ping), room), golden_bytes(&golden)));
	ck_assert(session_open(&sessions, session, golden_bytes(&golden), room,
		sizeof(room), &packet));
	ck_assert_uint_eq(packet.number, 1000);
	ck_assert(bytes_equal(packet.body, golden_bytes(&ping)));
	ck_assert(!session_open(&sessions, session, golden_bytes(&golden), room,
		ping.len - 1, &packet));
}
END_TEST

START_TEST(a_data_packet_cannot_become_a_control_packet)
{
	uint8_t rooms[2][GOLDEN_LEN_MAX];
	struct bytes sealed = seal(PACKET_DATA, bytes_of_string("text"), rooms[0]);
	struct session_packet packet;

	rooms[0][0] = PACKET_CONTROL;
	ck_assert(!session_open(
		&sessions, session, sealed, rooms[1], GOLDEN_LEN_MAX, &packet));
}
END_TEST

/* With one nonce, the ciphertexts would differ exactly where the plaintexts do. */
START_TEST(a_repeated_number_reveals_only_whether_packets_are_identical)
{
	struct bytes text = bytes_of_string("the password is 1111");
	uint8_t rooms[4][GOLDEN_LEN_MAX];
	struct bytes first = seal(PACKET_DATA, text, rooms[0]);

	ck_assert(bytes_equal(seal(PACKET_DATA, text, rooms[1]), first));
	(void)seal(PACKET_DATA, bytes_of_string("the password is 1112"), rooms[2]);
	(void)seal(PACKET_CONTROL, text, rooms[3]);
	ck_assert_mem_ne(rooms[0] + HEAD_SIZE, rooms[2] + HEAD_SIZE, 16);
	ck_assert_mem_ne(rooms[0] + HEAD_SIZE, rooms[3] + HEAD_SIZE, 16);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("session");
	TCase *tests = add_case(suite, "session");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_test(tests, the_golden_packet_is_sent_and_understood);
	tcase_add_test(tests, a_data_packet_cannot_become_a_control_packet);
	tcase_add_test(
		tests, a_repeated_number_reveals_only_whether_packets_are_identical);
	return run_suite(suite);
}

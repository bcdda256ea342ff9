/* SPDX-License-Identifier: MIT */
#include "daemon/disk/peers_file.h"

#include "base/address.h"
#include "run.h"

#define ID "00112233445566778899aabbccddeeff"

START_TEST(a_line_is_parsed)
{
	struct remembered_peer peer;
	char address[ADDRESS_TEXT_SIZE];

	ck_assert_int_eq(
		peers_file_parse("left " ID " [2001:db8::2]:7118 90 db 1", &peer),
		ERR_OK);
	ck_assert_int_eq(peer.state, PEER_LEFT);
	ck_assert_uint_eq(peer.id[15], 0xff);
	ck_assert_str_eq(address_format(&peer.address, address), "[2001:db8::2]:7118");
	ck_assert_uint_eq(peer.lost_ms, 90000);
	ck_assert_str_eq(peer.name, "db 1");
}
END_TEST

static const char *const malformed[] = {
	"",
	"live",
	"gone " ID " 192.0.2.1:7117 0 a",
	"live 0011 192.0.2.1:7117 0 a",
	"live " ID "00 192.0.2.1:7117 0 a",
	"live " ID " web1:7117 0 a",
	"live " ID " 192.0.2.1 0 a",
	"live " ID " 192.0.2.1:7117 -1 a",
	"live " ID " 192.0.2.1:7117 99999999999999999999 a",
	"live " ID " 192.0.2.1:7117 0",
	"live " ID " 192.0.2.1:7117 0 ",
	"live " ID " 192.0.2.1:7117 0 a\x1b",
	"live " ID " 192.0.2.1:7117 0 \xff",
	"live " ID " 192.0.2.1:7117 0 " ID ID "x",
};

START_TEST(a_malformed_line_is_refused)
{
	struct remembered_peer peer;

	ck_assert_int_eq(peers_file_parse(malformed[_i], &peer), ERR_MALFORMED);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("peers_file");
	TCase *tcase = add_case(suite, "lines");

	tcase_add_test(tcase, a_line_is_parsed);
	tcase_add_loop_test(tcase, a_malformed_line_is_refused, 0,
		sizeof(malformed) / sizeof(malformed[0]));
	return run_suite(suite);
}

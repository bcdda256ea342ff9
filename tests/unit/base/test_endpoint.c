/* SPDX-License-Identifier: MIT */
#include "base/endpoint.h"

#include <stdcountof.h>

#include "run.h"

/* What is read, and what is written of it. */
static const struct {
	const char *text;
	const char *back;
} endpoints[] = {
	{"192.0.2.1", "192.0.2.1:7117"},
	{"[2001:db8::1]:7118", "[2001:db8::1]:7118"},
	{"[::]:7118", "[::]:7118"},
	{"eth1", "eth1:7117"},
	{"eth0.100", "eth0.100:7117"},
	{"br-lan:7118", "br-lan:7118"},
	{"fifteen-letters", "fifteen-letters:7117"},
	{"sixteen-letters-", NULL},
	{"", NULL},
	{"192.0.2", NULL},
	{"0eth", NULL},
	{"eth1:", NULL},
	{"eth1:0", "eth1:0"},
	{"eth1:65536", NULL},
	{"eth 1", NULL},
	{"eth/1", NULL},
};

START_TEST(endpoints_are_read_and_written)
{
	struct endpoint endpoint = {.address.port = 1};
	char text[ENDPOINT_TEXT_SIZE];
	enum err err = endpoint_parse(endpoints[_i].text, 7117, &endpoint);

	if (endpoints[_i].back == NULL) {
		ck_assert_int_eq(err, ERR_INVALID);
		ck_assert_uint_eq(endpoint.address.port, 1);
		return;
	}
	ck_assert_int_eq(err, ERR_OK);
	ck_assert_str_eq(endpoint_format(&endpoint, text), endpoints[_i].back);
}
END_TEST

START_TEST(an_interface_stands_for_all_its_addresses)
{
	struct endpoint endpoint;

	ck_assert_int_eq(endpoint_parse("eth1", 7117, &endpoint), ERR_OK);
	ck_assert_str_eq(endpoint.interface, "eth1");
	ck_assert(address_is_wildcard(&endpoint.address));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("endpoint");
	TCase *tcase = add_case(suite, "endpoints");

	tcase_add_loop_test(
		tcase, endpoints_are_read_and_written, 0, (int)countof(endpoints));
	tcase_add_test(tcase, an_interface_stands_for_all_its_addresses);
	return run_suite(suite);
}

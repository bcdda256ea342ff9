/* SPDX-License-Identifier: MIT */
#include "net/host_addresses.h"

#include "run.h"

#define COUNT_MAX 16

static struct address found[COUNT_MAX];

START_TEST(others_can_reach_what_is_found)
{
	const struct endpoint any = {.address = {.family = 6, .port = 7117}};
	size_t count = host_addresses(&any, found, COUNT_MAX);

	for (size_t i = 0; i < count; i++) {
		ck_assert(!address_is_none(&found[i]));
		ck_assert(!address_is_loopback(&found[i]));
		ck_assert(!address_is_wildcard(&found[i]));
		ck_assert_uint_eq(found[i].port, 7117);
	}
	ck_assert_uint_le(host_addresses(&any, found, 1), 1);
}
END_TEST

START_TEST(a_socket_for_ipv4_has_only_such)
{
	const struct endpoint any = {.address = {.family = 4, .port = 7117}};
	size_t count = host_addresses(&any, found, COUNT_MAX);

	for (size_t i = 0; i < count; i++)
		ck_assert_uint_eq(found[i].family, 4);
}
END_TEST

START_TEST(an_address_or_a_missing_interface_has_none)
{
	const struct endpoint one = {
		.address = {.family = 4, .ip = {10, 0, 0, 1}, .port = 7117}};
	const struct endpoint missing = {
		.address = {.family = 6, .port = 7117}, .interface = "missing0"};
	const struct endpoint loopback = {
		.address = {.family = 6, .port = 7117}, .interface = "lo"};

	ck_assert_uint_eq(host_addresses(&one, found, COUNT_MAX), 0);
	ck_assert_uint_eq(host_addresses(&missing, found, COUNT_MAX), 0);
	ck_assert_uint_eq(host_addresses(&loopback, found, COUNT_MAX), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("host_addresses");
	TCase *tcase = add_case(suite, "host_addresses");

	tcase_add_test(tcase, others_can_reach_what_is_found);
	tcase_add_test(tcase, a_socket_for_ipv4_has_only_such);
	tcase_add_test(tcase, an_address_or_a_missing_interface_has_none);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "base/shares.h"

#include "base/address.h"

#include "run.h"

static struct address
address_of(uint8_t host, uint16_t port)
{
	return (struct address){.ip = {10, 0, 0, host}, .port = port, .family = 4};
}

START_TEST(a_host_is_one_whatever_the_port)
{
	struct shares shares = {0};
	struct address one = address_of(1, 1);
	struct address same = address_of(1, 2);
	struct address other = address_of(2, 1);

	shares_add(&shares, address_host(&one), 3);
	shares_add(&shares, address_host(&same), 4);
	shares_add(&shares, address_host(&other), 0);
	ck_assert_uint_eq(shares_of(&shares, address_host(&one)), 7);
	ck_assert_uint_eq(shares_of(&shares, address_host(&same)), 7);
	ck_assert_uint_eq(shares_of(&shares, address_host(&other)), 0);
	shares_fini(&shares);
}
END_TEST

START_TEST(who_has_given_all_back_has_nothing)
{
	struct shares shares = {0};

	shares_add(&shares, 1, 3);
	shares_remove(&shares, 1, 2);
	ck_assert_uint_eq(shares_of(&shares, 1), 1);
	ck_assert_uint_eq(shares_max(&shares), 1);
	shares_remove(&shares, 1, 1);
	ck_assert_uint_eq(shares_max(&shares), 0);
	ck_assert_uint_eq(shares_of(&shares, 1), 0);
	ck_assert_uint_eq(table_count(&shares.by_owner), 0);
	shares_fini(&shares);
}
END_TEST

START_TEST(who_has_most_loses_the_thing_of_the_highest_rank)
{
	struct shares shares = {0};
	char things[4];

	shares_add_thing(&shares, 1, 1, 9, &things[0]);
	shares_add_thing(&shares, 2, 1, 1, &things[1]);
	shares_add_thing(&shares, 2, 1, 3, &things[2]);
	shares_add_thing(&shares, 2, 1, 2, &things[3]);
	ck_assert_ptr_eq(shares_find_last(&shares, 1), &things[2]);
	/* It would have fewer than the other then. */
	shares_add_thing(&shares, 1, 1, 0, NULL);
	ck_assert_ptr_null(shares_find_last(&shares, 1));
	ck_assert_ptr_null(shares_find_last(&shares, 2));
	shares_fini(&shares);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("shares");
	TCase *tcase = add_case(suite, "shares");

	tcase_add_test(tcase, a_host_is_one_whatever_the_port);
	tcase_add_test(tcase, who_has_given_all_back_has_nothing);
	tcase_add_test(tcase, who_has_most_loses_the_thing_of_the_highest_rank);
	return run_suite(suite);
}

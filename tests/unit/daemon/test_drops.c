/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/drops.h"

#include <stdcountof.h>

#include "bench.h"
#include "daemon/loop/driver.h"
#include "loop.h"
#include "run.h"

static struct driver driver;
static struct drops drops;

static void
drop_at(uint64_t second, enum err err, const char *from)
{
	struct address address = address_of(from);

	driver.now.mono_us = second * SECOND_US;
	seal_drop(driver.drops, err, &address);
	drops_look(&drops, &driver, NULL);
}

static const struct {
	uint64_t second;
	const char *from;
	bool is_blamed;
} closed[] = {
	{11, "198.51.100.1:7117", false},
	{11, "198.51.100.2:7117", true},
	{70, "198.51.100.1:7117", true},
};

START_TEST(the_key_of_a_refused_older_host_is_not_blamed)
{
	struct strain strain = {0};
	struct bench bench;

	bench_init(&bench, NULL);
	driver = (struct driver){.node = bench.node};
	drops = (struct drops){0};
	drop_at(10, ERR_DENIED, "198.51.100.1:40000");
	drop_at(closed[_i].second, ERR_FOREIGN, closed[_i].from);
	drops_fill(&drops, &strain);
	ck_assert_int_eq(
		drops.strays[SEAL_DROP_FOREIGN].told_us != 0, closed[_i].is_blamed);
	ck_assert_int_eq(strain.other_key.at_us != 0, closed[_i].is_blamed);
	bench_fini(&bench);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("drops");

	tcase_add_loop_test(add_case(suite, "legacy"),
		the_key_of_a_refused_older_host_is_not_blamed, 0, countof(closed));
	return run_suite(suite);
}

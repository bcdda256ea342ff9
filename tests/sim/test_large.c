/* SPDX-License-Identifier: MIT */
/*
 * Physics: 16 hosts on a local network, 0.3 to 1 ms one way, nothing lost, each of
 * which can send 12.5 MB a second, so that a value of 1 MiB takes one of them 84 ms.
 * Hosts crash while they give it away.
 */
#include "scene.h"
#include "sim/world/traffic.h"

#include <stdlib.h>

#include "run.h"
#include "base/mem.h"

#define HOST_COUNT 16
#define BANDWIDTH 12500000
#define VALUE_SIZE ((size_t)1 << 20)
#define KEY "large"
#define SMALL_KEY "small"

static struct world *world;

static void
set_up(void)
{
	struct path path = scene_local();

	world = scene_new(&path, HOST_COUNT, 1);
	for (size_t host = 0; host < HOST_COUNT; host++)
		world->hosts[host]->bytes_per_s = BANDWIDTH;
}

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static void
write_on(size_t host, const char *key, size_t size)
{
	uint8_t *value = mem_new(size);
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of(value, size),
	};

	memset(value, 'v', size);
	ck_assert_int_eq(node_set(world->hosts[host]->node, &write,
				 host_now(world->hosts[host]), NULL),
		ERR_OK);
	traffic_settle(world->hosts[host]);
	free(value);
}

struct goal {
	const char *key;
	size_t size;
	size_t count; /* of hosts that are to hold it */
};

static bool
holds(size_t host, const struct goal *goal)
{
	struct item item;
	struct node *node = world->hosts[host]->node;

	return node != NULL &&
	       node_get(node, bytes_of_string(goal->key), false, &item) == ERR_OK &&
	       item.value.len == goal->size;
}

static bool
is_reached(const struct world *unused, const void *context)
{
	const struct goal *goal = context;
	size_t count = 0;

	(void)unused;
	for (size_t host = 0; host < HOST_COUNT; host++)
		count += holds(host, goal);
	return count >= goal->count;
}

static void
wait_for(const struct goal *goal, uint64_t span_us)
{
	ck_assert_msg(world_run_until(world, is_reached, goal, span_us),
		"%s is not on %zu hosts", goal->key, goal->count);
}

static uint64_t
stream_bytes_in(void)
{
	uint64_t sum = 0;

	for (size_t host = 0; host < HOST_COUNT; host++) {
		struct status status;

		if (world->hosts[host]->node == NULL)
			continue;
		node_status(world->hosts[host]->node, &status);
		sum += status.stream_bytes_in;
	}
	return sum;
}

START_TEST(a_large_value_comes_to_each_once)
{
	struct goal all = {KEY, VALUE_SIZE, HOST_COUNT};
	uint64_t before = stream_bytes_in();

	write_on(0, KEY, VALUE_SIZE);
	wait_for(&all, 2 * SECOND_US);
	ck_assert_uint_le(
		stream_bytes_in() - before, (HOST_COUNT - 1) * VALUE_SIZE * 11 / 10);
}
END_TEST

START_TEST(small_writes_are_not_kept_waiting_by_a_large_one)
{
	struct goal one = {KEY, VALUE_SIZE, 2};
	struct goal small = {SMALL_KEY, 10, HOST_COUNT};

	write_on(0, KEY, VALUE_SIZE);
	wait_for(&one, SECOND_US);
	write_on(1, SMALL_KEY, 10);
	wait_for(&small, 20 * MS_US);
}
END_TEST

/* Whoever has it whole crashes, but for one, which then has it all to itself to give.
 */
START_TEST(givers_that_crash_are_replaced)
{
	struct goal some = {KEY, VALUE_SIZE, 4};
	struct goal rest = {KEY, VALUE_SIZE, 0};
	uint64_t before = stream_bytes_in();
	size_t crashed = 0;

	write_on(0, KEY, VALUE_SIZE);
	wait_for(&some, SECOND_US);
	for (size_t host = 0; host < HOST_COUNT && crashed < 3; host++) {
		if (holds(host, &some)) {
			host_crash(world->hosts[host]);
			crashed++;
		}
	}
	rest.count = HOST_COUNT - crashed;
	wait_for(&rest, 5 * SECOND_US);
	/* What came in part is not fetched again. */
	ck_assert_uint_le(
		stream_bytes_in() - before, (HOST_COUNT - 1) * VALUE_SIZE * 12 / 10);
}
END_TEST

START_TEST(a_value_whose_only_giver_stalls_comes_when_it_goes_on)
{
	struct goal two = {KEY, VALUE_SIZE, 2};
	struct goal all = {KEY, VALUE_SIZE, HOST_COUNT};

	write_on(0, KEY, VALUE_SIZE);
	world_run(world, 30 * MS_US);
	host_stall(world->hosts[0]);
	world_run(world, 500 * MS_US);
	ck_assert(!is_reached(world, &two));
	host_resume(world->hosts[0]);
	wait_for(&all, 3 * SECOND_US);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("large");
	TCase *tcase = add_case(suite, "large values");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_large_value_comes_to_each_once);
	tcase_add_test(tcase, small_writes_are_not_kept_waiting_by_a_large_one);
	tcase_add_test(tcase, givers_that_crash_are_replaced);
	tcase_add_test(tcase, a_value_whose_only_giver_stalls_comes_when_it_goes_on);
	return run_suite(suite);
}

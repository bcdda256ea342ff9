/* SPDX-License-Identifier: MIT */
/*
 * Physics: 16 hosts on a local network, 0.3 to 1 ms one way, nothing lost, each of
 * which can send 12.5 MB a second, so that a value of 1 MiB takes one of them 84 ms.
 * Hosts crash while they give it away. In the later cases three hosts have slow links,
 * or round trips of up to 2 s.
 */
#include "voting.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "format/lease_terms.h"
#include "run.h"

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
	for (size_t host = 0; host < world->count; host++)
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

	for (size_t host = 0; host < world->count; host++) {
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

/* --- slow links and long round trips --- */

#define BULK_SIZE 80000
#define BULK_COUNT 10
#define SEED_COUNT 8
#define SMALL_SIZE 200
#define SMALL_COUNT 4000

static const uint64_t rates[] = {8000, 32000};
static const uint64_t round_trips_ms[] = {300, 600, 1000, 2000};

static uint64_t seed = 1;
static size_t notices[NOTICE_LEAVE_DONE + 1];

static void
count_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	(void)observer;
	(void)host;
	notices[notice->kind]++;
}

static void
begin_world(uint64_t round_trip_ms)
{
	static struct observer observer = {.noticed = count_notice};
	uint64_t delay_us = round_trip_ms * MS_US / 2;
	struct path path = {.delay = delay_uniform(delay_us + 300, delay_us + 1000)};

	world = world_new(&path, seed);
	world->settings.keeps = true;
	memset(notices, 0, sizeof(notices));
	world_observe(world, &observer);
}

static void
tear_down_quiet(void)
{
	ck_assert_uint_eq(notices[NOTICE_NO_STREAMS], 0);
	ck_assert_uint_eq(notices[NOTICE_NO_PACKETS], 0);
	ck_assert_uint_eq(notices[NOTICE_UNANSWERED], 0);
	ck_assert_uint_eq(notices[NOTICE_MEMBER_DEAD], 0);
	tear_down();
}

static void
write_keys(size_t host, int count, size_t size)
{
	for (int i = 0; i < count; i++) {
		char key[32];

		snprintf(key, sizeof(key), "bulk/%d", i);
		write_on(host, key, size);
	}
}

static void
write_bulk(size_t host)
{
	write_keys(host, BULK_COUNT, BULK_SIZE);
}

static bool
all_agree(const struct world *unused, const void *context)
{
	(void)unused;
	(void)context;
	for (size_t i = 0; i < world->count; i++) {
		const struct node *node = world->hosts[i]->node;

		if (!readiness_is_synced(&node->readiness) ||
			node->members.live_count != world->count ||
			node->store.fingerprint !=
				world->hosts[0]->node->store.fingerprint)
			return false;
	}
	return true;
}

static void
await_agreement(uint64_t span_us)
{
	ck_assert(world_run_until(world, all_agree, NULL, span_us));
}

/* Its two peers fetch different values, and pass them on to each other. At a lower rate
 * two simulated streams would keep every datagram out of the queue, which TCP does not.
 */
START_TEST(a_slow_writer_sends_most_values_once)
{
	uint64_t size = (uint64_t)BULK_COUNT * BULK_SIZE;
	uint64_t rate = 48000;
	uint64_t total = 0;

	/* Their choices are random, so the limit is for the mean. */
	for (seed = 1; seed <= SEED_COUNT; seed++) {
		uint64_t began_us;
		uint64_t len;

		if (seed > 1)
			tear_down_quiet();
		begin_world(0);
		grow(world, 3);
		world->hosts[0]->bytes_per_s = rate;
		len = scene_status(world, 0).stream_bytes_out;
		began_us = world->network.now_us;
		write_bulk(0);
		await_agreement(2 * size * SECOND_US / rate);
		len = scene_status(world, 0).stream_bytes_out - len;
		ck_assert_uint_le(world->network.now_us - began_us,
			len * 11 / 10 * SECOND_US / rate);
		total += len;
	}
	ck_assert_uint_le(total / SEED_COUNT, size * 3 / 2);
}
END_TEST

START_TEST(a_newcomer_gets_the_state_from_one_of_its_slow_seeds)
{
	uint64_t size = (uint64_t)BULK_COUNT * BULK_SIZE;

	begin_world(0);
	grow(world, 3);
	write_bulk(0);
	await_agreement(SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->bytes_per_s = rates[_i];
	world->settings.seed_count = 3;
	world_add(world);
	await_agreement(size * 13 / 10 * SECOND_US / rates[_i]);
	ck_assert_uint_le(scene_status(world, 3).stream_bytes_in, size * 13 / 10);
}
END_TEST

START_TEST(a_newcomer_does_not_stay_with_a_slow_seed)
{
	begin_world(0);
	grow(world, 2);
	write_bulk(0);
	await_agreement(SECOND_US);
	world->hosts[0]->bytes_per_s = rates[0];
	world_add(world);
	await_agreement(20 * SECOND_US);
}
END_TEST

/* After the reload the members see a difference too, and one may open a stream before
 * the newcomer's own has made progress. */
START_TEST(an_interrupted_first_sync_gets_the_rest_once)
{
	const size_t newcomer = 5;
	/* About half of the keys sort before this one. */
	const struct goal half = {"bulk/3", SMALL_SIZE, newcomer + 1};

	seed = (uint64_t)_i;
	begin_world(100);
	grow(world, newcomer);
	write_keys(0, SMALL_COUNT, SMALL_SIZE);
	await_agreement(30 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->bytes_per_s = 64000;
	world_add(world);
	wait_for(&half, 30 * SECOND_US);
	host_reload(world->hosts[newcomer], 10 * MS_US);
	world_run(world, 20 * MS_US);
	await_agreement(60 * SECOND_US);
	ck_assert_uint_le(scene_status(world, newcomer).stream_bytes_in,
		SMALL_COUNT * SMALL_SIZE * 3 / 4);
}
END_TEST

START_TEST(distant_hosts_join_and_exchange_large_values)
{
	uint64_t round_trip_us = round_trips_ms[_i] * MS_US;

	begin_world(round_trips_ms[_i]);
	world_add(world);
	write_on(0, KEY, BULK_SIZE);
	world->settings.seed_count = 1;
	world_add(world);
	world_add(world);
	await_agreement(2 * SECOND_US + 15 * round_trip_us);
	write_bulk(1);
	await_agreement(2 * SECOND_US + 20 * round_trip_us);
	world_run(world, 60 * SECOND_US);
}
END_TEST

static void
grow_distant(size_t count)
{
	while (world->count < count) {
		world_add(world);
		world->settings.seed_count = 1;
	}
	ck_assert(world_run_until(world, has_full_list, NULL, 180 * SECOND_US));
	world_run(world, 10 * SECOND_US);
}

START_TEST(distant_voters_write_and_keep_a_lock)
{
	uint64_t round_trip_us = round_trips_ms[_i] * MS_US;
	struct host *host;

	begin_world(round_trips_ms[_i]);
	grow_distant(3);
	host = world->hosts[1];
	ck_assert_int_eq(quorum_write(host, "1", 3 * round_trip_us), ERR_OK);
	ck_assert_int_eq(
		finish(host, begin(host, lock_of("lock")), 4 * round_trip_us), ERR_OK);
	world_run(world, 120 * SECOND_US);
	ck_assert_int_eq(lock_at(host, "lock").state, LOCK_HELD);
}
END_TEST

/* The condition under which docs/consistency.md promises it. */
START_TEST(a_lock_survives_a_change_of_distant_voters)
{
	uint64_t round_trip_us = round_trips_ms[_i] * MS_US;
	struct settle lock = lock_of("lock");
	struct host *host;

	begin_world(round_trips_ms[_i]);
	grow_distant(3);
	host = world->hosts[1];
	lock.grace_ms = LOCK_LIFE_MS - 7 * round_trips_ms[_i];
	if (lock.grace_ms > lease_default_grace_ms(LOCK_LIFE_MS))
		lock.grace_ms = lease_default_grace_ms(LOCK_LIFE_MS);
	ck_assert_int_eq(finish(host, begin(host, lock), 4 * round_trip_us), ERR_OK);
	grow_distant(5);
	world_run(world, 60 * SECOND_US);
	ck_assert_int_eq(lock_at(host, "lock").state, LOCK_HELD);
	unlock(host, "lock");
	world_run(world, 4 * round_trip_us);
	host = world->hosts[4];
	ck_assert_int_eq(
		finish(host, begin(host, lock_of("lock")), 4 * round_trip_us), ERR_OK);
}
END_TEST

START_TEST(distant_rivals_all_get_their_turn)
{
	uint64_t round_trip_us = round_trips_ms[_i] * MS_US;
	struct settling *settlings[3];

	begin_world(round_trips_ms[_i]);
	grow_distant(3);
	for (size_t i = 0; i < 3; i++)
		settlings[i] = begin(world->hosts[i], write_of("key", "value"));
	world_run(world, 40 * round_trip_us);
	for (size_t i = 0; i < 3; i++) {
		enum err err = finish(world->hosts[i], settlings[i], 0);

		ck_assert_int_eq(err, ERR_OK);
	}
}
END_TEST

START_TEST(distant_hosts_that_start_together_bootstrap_once)
{
	for (seed = 1; seed <= SEED_COUNT; seed++) {
		if (seed > 1)
			tear_down_quiet();
		begin_world(round_trips_ms[_i]);
		world->settings.seed_count = 1;
		grow_distant(3);
		ck_assert_uint_eq(notices[NOTICE_BOOTSTRAPPED], 1);
	}
}
END_TEST

START_TEST(a_distant_seed_that_lost_its_state_does_not_bootstrap)
{
	begin_world(round_trips_ms[_i]);
	world->settings.seed_count = 1;
	grow_distant(3);
	write_on(1, KEY, BULK_SIZE);
	await_agreement(60 * SECOND_US);
	ck_assert_uint_eq(notices[NOTICE_BOOTSTRAPPED], 1);
	host_crash(world->hosts[0]);
	world_run(world, 60 * SECOND_US);
	host_replace_disk(world->hosts[0], NULL);
	host_restart(world->hosts[0]);
	world_run(world, 60 * SECOND_US);
	ck_assert(holds(0, &(struct goal){KEY, BULK_SIZE, 0}));
	ck_assert_uint_eq(notices[NOTICE_BOOTSTRAPPED], 1);
	notices[NOTICE_MEMBER_DEAD] = 0;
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
	tcase = add_case(suite, "slow links");
	tcase_add_checked_fixture(tcase, NULL, tear_down_quiet);
	tcase_add_test(tcase, a_slow_writer_sends_most_values_once);
	tcase_add_loop_test(
		tcase, a_newcomer_gets_the_state_from_one_of_its_slow_seeds, 0, 2);
	tcase_add_test(tcase, a_newcomer_does_not_stay_with_a_slow_seed);
	tcase_add_loop_test(tcase, an_interrupted_first_sync_gets_the_rest_once, 1, 11);
	tcase_add_loop_test(tcase, distant_hosts_join_and_exchange_large_values, 0, 4);
	tcase_add_loop_test(tcase, distant_voters_write_and_keep_a_lock, 0, 4);
	tcase_add_loop_test(tcase, a_lock_survives_a_change_of_distant_voters, 0, 4);
	tcase_add_loop_test(tcase, distant_rivals_all_get_their_turn, 0, 4);
	tcase_add_loop_test(
		tcase, a_distant_seed_that_lost_its_state_does_not_bootstrap, 0, 4);
	tcase_add_loop_test(
		tcase, distant_hosts_that_start_together_bootstrap_once, 0, 4);
	return run_suite(suite);
}

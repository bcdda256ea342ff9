/* SPDX-License-Identifier: MIT */
/*
 * Physics: 300 hosts, 0.3 to 1 ms one way, that all have the same three seeds.
 * Processing takes no time here, so the hosts start one after the other, as a busy seed
 * admits them.
 */
#include "scene.h"

#include "gossip/node_parts.h"
#include "run.h"

#define HOST_COUNT 300
#define START_INTERVAL_US (30 * MS_US)

struct counts {
	struct observer observer;
	size_t datagrams;
	size_t notices[NOTICE_LEAVE_DONE + 1];
};

static struct world *world;
static struct counts counts;

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	(void)observer;
	(void)host;
	(void)peer;
	(void)bytes;
	counts.datagrams += sight == SIGHT_SENT;
}

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	(void)observer;
	(void)host;
	counts.notices[notice->kind]++;
}

static void
count_anew(void)
{
	world_unobserve(world, &counts.observer);
	counts = (struct counts){.observer = {.seen = on_seen, .noticed = on_notice}};
	world_observe(world, &counts.observer);
}

static void
begin_unattended(uint64_t seed)
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	world->settings.keeps = true;
	world->settings.seed_count = 3;
	world->is_unattended = true;
	while (world->count < 3)
		world_add(world);
	world_observe(world, &counts.observer);
	count_anew();
}

static void
begin(uint64_t seed)
{
	begin_unattended(seed);
	host_bootstrap(world->hosts[0]);
}

static void
grow(uint64_t interval_us)
{
	while (world->count < HOST_COUNT) {
		world_add(world);
		world_run(world, interval_us);
	}
}

static void
tear_down(void)
{
	world_unobserve(world, &counts.observer);
	world_check(world);
	world_free(world);
}

static bool
are_synced(const struct world *all, const void *context)
{
	for (size_t i = 0; i < all->count; i++)
		if (!scene_status(all, i).synced)
			return false;
	return world_knows_all(all, context);
}

static void
expect_formed(void)
{
	for (int s = 0; !are_synced(world, NULL); s++) {
		ck_assert_int_lt(s, 30);
		world_run(world, SECOND_US);
	}
	ck_assert_uint_eq(counts.notices[NOTICE_MEMBER_DEAD], 0);
	fprintf(stderr, "# %zu datagrams per host\n", counts.datagrams / HOST_COUNT);
}

START_TEST(newcomers_cost_a_member_less_than_a_datagram_each)
{
	begin(1);
	grow(START_INTERVAL_US);
	expect_formed();
	ck_assert_uint_lt(counts.datagrams / HOST_COUNT, HOST_COUNT);
}
END_TEST

/* On any host, also one that is no seed. */
START_TEST(hosts_wait_quietly_for_a_bootstrap)
{
	begin_unattended((uint64_t)_i);
	grow(0);
	world_run(world, 15 * SECOND_US);
	count_anew();
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_lt(counts.datagrams / HOST_COUNT, 80);
	for (size_t i = 0; i < HOST_COUNT; i++) {
		ck_assert(!scene_status(world, i).initialized);
		ck_assert(scene_status(world, i).is_mass_join);
	}
	host_bootstrap(world->hosts[_i * HOST_COUNT / 2]);
	expect_formed();
	ck_assert_uint_eq(counts.notices[NOTICE_BOOTSTRAPPED], 1);
}
END_TEST

static bool
has_key(size_t host, const char *key)
{
	struct item item;

	return node_get(world->hosts[host]->node, bytes_of_string(key), false, &item) ==
	       ERR_OK;
}

/* Only the host that boots last has the key. */
START_TEST(after_a_power_failure_hosts_that_boot_later_are_not_sought)
{
	struct host *last;

	begin(1);
	grow(0);
	expect_formed();
	world_run(world, 20 * SECOND_US);
	last = world->hosts[HOST_COUNT - 1];
	last->side = 1;
	scene_write(world, last->index, "key", "value", 0);
	world_run(world, DISK_INTERVAL_US + MS_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		host_crash(world->hosts[i]);
	last->side = 0;
	count_anew();
	for (size_t i = 0; i < HOST_COUNT; i++) {
		host_restart(world->hosts[i]);
		world_run(world, START_INTERVAL_US / 2);
	}
	expect_formed();
	ck_assert_uint_lt(counts.datagrams / HOST_COUNT, HOST_COUNT);
	ck_assert_uint_eq(counts.notices[NOTICE_STALE], 0);
	ck_assert_uint_eq(counts.notices[NOTICE_BOOTSTRAPPED], 0);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert(has_key(i, "key"));
}
END_TEST

/* Four hosts a second restart, but none of the first ten. */
static void
churn(uint64_t span_us)
{
	static size_t next;

	for (uint64_t us = 0; us < span_us; us += SECOND_US / 4) {
		struct host *host = world->hosts[10 + next++ % (HOST_COUNT - 10)];

		host_crash(host);
		host_restart(host);
		world_run(world, SECOND_US / 4);
	}
}

START_TEST(endless_starts_delay_no_write_and_hide_no_crash)
{
	begin(1);
	grow(0);
	expect_formed();
	churn(10 * SECOND_US);

	scene_write(world, 5, "key", "value", 0);
	world_run(world, 250 * MS_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert(has_key(i, "key"));

	host_crash(world->hosts[6]);
	churn(12 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).members[MEMBER_DEAD], 1);

	world_run(world, 15 * SECOND_US);
	ck_assert_uint_eq(scene_live_count(world->hosts[6]), 0);
	host_crash(world->hosts[7]);
	world_run(world, 4 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).members[MEMBER_DEAD], 2);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("mass join");
	TCase *tcase = add_case(suite, "mass join");

	tcase_set_timeout(tcase, 120);
	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_test(tcase, newcomers_cost_a_member_less_than_a_datagram_each);
	tcase_add_loop_test(tcase, hosts_wait_quietly_for_a_bootstrap, 0, 2);
	tcase_add_test(
		tcase, after_a_power_failure_hosts_that_boot_later_are_not_sought);
	tcase_add_test(tcase, endless_starts_delay_no_write_and_hide_no_crash);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
/*
 * Physics: 5 hosts on a local network, 0.3 to 1 ms one way, that keep their state on
 * disk. It is committed each second. No host has seeds when it starts again.
 */
#include <stdio.h>

#include "gossip/node_parts.h"
#include "scene.h"
#include "sim/world/traffic.h"

#include "run.h"

#define HOST_COUNT 5

static struct world *world;

struct notices {
	struct observer observer;
	size_t counts[NOTICE_LEAVE_DONE + 1];
};

static struct notices notices;

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	(void)observer;
	(void)host;
	notices.counts[notice->kind]++;
}

static void
set_up_count(size_t count)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.keeps = true;
	scene_fill(world, count);
	notices = (struct notices){.observer = {.noticed = on_notice}};
	world_observe(world, &notices.observer);
}

static void
set_up(void)
{
	set_up_count(HOST_COUNT);
}

static void
tear_down(void)
{
	world_check(world);
	world_check_disks(world);
	world_free(world);
}

static void
set(size_t host, const char *key, const char *value, uint64_t ttl_ms)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
		.ttl_ms = ttl_ms,
	};
	struct version version;

	ck_assert_int_eq(node_set(world->hosts[host]->node, &write,
				 host_now(world->hosts[host]), &version),
		ERR_OK);
	traffic_settle(world->hosts[host]);
}

static void
erase(size_t host, const char *key)
{
	struct version version;

	ck_assert_int_eq(
		node_delete(world->hosts[host]->node, bytes_of_string(key),
			(struct version){0}, host_now(world->hosts[host]), &version),
		ERR_OK);
	traffic_settle(world->hosts[host]);
}

static bool
has(size_t host, const char *key, const char *value)
{
	struct item item;

	return node_get(world->hosts[host]->node, bytes_of_string(key), true, &item) ==
		       ERR_OK &&
	       bytes_equal(item.value, bytes_of_string(value));
}

static bool
all_have(const char *key, const char *value)
{
	for (size_t i = 0; i < world->count; i++)
		if (!has(i, key, value))
			return false;
	return true;
}

static bool
nobody_has(const char *key)
{
	struct item item;

	for (size_t i = 0; i < world->count; i++)
		if (node_get(world->hosts[i]->node, bytes_of_string(key), true,
			    &item) == ERR_OK)
			return false;
	return true;
}

static bool
is_synced(size_t host)
{
	struct status status;

	node_status(world->hosts[host]->node, &status);
	return status.synced;
}

static void
crash_all(void)
{
	for (size_t i = 0; i < world->count; i++)
		host_crash(world->hosts[i]);
}

/* One after the other within a second. */
static void
start_all(void)
{
	for (size_t i = 0; i < world->count; i++) {
		world_run(world, SECOND_US / world->count);
		host_restart(world->hosts[i]);
	}
}

static void
agree_within(uint64_t span_us)
{
	ck_assert(world_run_until(world, world_agrees, NULL, span_us));
}

/* --- all at once --- */

static void
restart_all(void)
{
	set(1, "k", "v", 0);
	world_run(world, 3 * SECOND_US);
	crash_all();
	world_run(world, 10 * SECOND_US);
	start_all();
	ck_assert(world_run_until(world, world_knows_all, NULL, SECOND_US));
	agree_within(3 * SECOND_US);
	ck_assert(all_have("k", "v"));
	world_run(world, 10 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	ck_assert_uint_eq(notices.counts[NOTICE_MEMBER_DEAD], 0);
	ck_assert_uint_eq(notices.counts[NOTICE_ID_CHANGED], 0);
	for (size_t i = 0; i < world->count; i++)
		ck_assert(is_synced(i));
}

START_TEST(a_cluster_killed_at_once_is_back_as_it_was)
{
	restart_all();
}
END_TEST

START_TEST(a_cluster_of_fifty_killed_at_once_is_back_as_it_was)
{
	set_up_count(50);
	restart_all();
	tear_down();
}
END_TEST

/* Each holds the others to be dead, and does not know their new instances. */
START_TEST(hosts_that_restarted_while_isolated_sync_as_soon_as_they_meet)
{
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = (unsigned)i;
	set(0, "key", "value", 0);
	world_run(world, 30 * SECOND_US);
	for (size_t i = 0; i < world->count; i++) {
		host_crash(world->hosts[i]);
		host_restart(world->hosts[i]);
	}
	world_run(world, 2 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = 0;
	world_run(world, 2 * SECOND_US);
	ck_assert(all_have("key", "value"));
}
END_TEST

START_TEST(what_one_host_alone_had_committed_is_not_lost)
{
	set(1, "k", "v", 0);
	world_run(world, 3 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		world->hosts[i]->side = i == 2;
	set(2, "only", "here", 0);
	world_run(world, 2 * SECOND_US);
	crash_all();
	for (size_t i = 0; i < HOST_COUNT; i++)
		world->hosts[i]->side = 0;
	start_all();
	agree_within(3 * SECOND_US);
	ck_assert(all_have("only", "here"));
	ck_assert(all_have("k", "v"));
}
END_TEST

/* --- one --- */

START_TEST(a_host_serves_what_it_had_before_it_meets_anybody)
{
	set(0, "k", "v", 0);
	world_run(world, 3 * SECOND_US);
	crash_all();
	host_restart(world->hosts[3]);
	ck_assert(has(3, "k", "v"));
	ck_assert(!is_synced(3));
}
END_TEST

START_TEST(a_crash_loses_the_last_second_until_somebody_is_met)
{
	set(3, "k", "early", 0);
	world_run(world, 3 * SECOND_US);
	set(3, "k", "late", 0);
	world_run(world, 100 * MS_US);
	host_crash(world->hosts[3]);
	world_run(world, 300 * MS_US);
	host_restart(world->hosts[3]);
	ck_assert(has(3, "k", "early"));
	agree_within(3 * SECOND_US);
	ck_assert(all_have("k", "late"));
	world_run(world, SECOND_US);
	ck_assert(is_synced(3));
}
END_TEST

START_TEST(a_stop_loses_nothing)
{
	world_run(world, 3 * SECOND_US);
	world->hosts[3]->side = 1;
	set(3, "k", "late", 0);
	host_stop(world->hosts[3]);
	host_restart(world->hosts[3]);
	ck_assert(has(3, "k", "late"));
	world->hosts[3]->side = 0;
	agree_within(5 * SECOND_US);
	ck_assert(all_have("k", "late"));
}
END_TEST

START_TEST(what_was_deleted_meanwhile_does_not_come_back)
{
	set(0, "k", "v", 0);
	world_run(world, 3 * SECOND_US);
	host_crash(world->hosts[3]);
	erase(0, "k");
	world_run(world, UINT64_C(2) * 3600 * SECOND_US);
	host_restart(world->hosts[3]);
	ck_assert(has(3, "k", "v"));
	agree_within(5 * SECOND_US);
	ck_assert(nobody_has("k"));
}
END_TEST

START_TEST(what_expired_meanwhile_is_gone_and_makes_no_difference)
{
	set(0, "k", "v", 5000);
	world_run(world, 3 * SECOND_US);
	host_crash(world->hosts[3]);
	world_run(world, 3 * SECOND_US);
	host_restart(world->hosts[3]);
	ck_assert(nobody_has("k"));
	agree_within(SECOND_US);
}
END_TEST

START_TEST(with_its_clock_set_back_a_host_writes_no_older_stamps)
{
	set(3, "k", "before", 0);
	world_run(world, 3 * SECOND_US);
	crash_all();
	world->hosts[3]->clock.offset_ms -= 3600 * (int64_t)SECOND_MS;
	host_restart(world->hosts[3]);
	set(3, "k", "after", 0);
	ck_assert(has(3, "k", "after"));
	world->hosts[3]->clock.offset_ms += 3600 * (int64_t)SECOND_MS;
	for (size_t i = 0; i < HOST_COUNT; i++)
		if (i != 3)
			host_restart(world->hosts[i]);
	world_run(world, 5 * SECOND_US);
	ck_assert(all_have("k", "after"));
}
END_TEST

START_TEST(one_of_many_does_not_flood_them_when_it_starts)
{
	uint64_t before;

	set_up_count(300);
	world_run(world, 3 * SECOND_US);
	host_crash(world->hosts[7]);
	world_run(world, 300 * MS_US);
	before = world->network.datagrams_sent;
	host_restart(world->hosts[7]);
	/* To three seeds and neighbours in its turn, not to all. */
	ck_assert_uint_lt(world->network.datagrams_sent - before, 40);
	agree_within(3 * SECOND_US);
	tear_down();
}
END_TEST

/* --- backups --- */

START_TEST(an_old_state_takes_what_came_after_it_and_drops_nothing)
{
	set(3, "old", "1", 0);
	set(3, "gone", "1", 0);
	world_run(world, 3 * SECOND_US);
	host_save(world->hosts[3]);
	set(3, "old", "2", 0);
	set(3, "new", "1", 0);
	erase(3, "gone");
	world_run(world, 30 * SECOND_US);
	set(3, "newer", "1", 0);
	world_run(world, 3 * SECOND_US);
	host_crash(world->hosts[3]);
	host_replace_disk(world->hosts[3], &world->hosts[3]->saved);
	host_restart(world->hosts[3]);
	ck_assert(has(3, "old", "1"));
	set(3, "newest", "1", 0);
	agree_within(5 * SECOND_US);
	ck_assert(all_have("old", "2"));
	ck_assert(all_have("new", "1"));
	ck_assert(all_have("newer", "1"));
	ck_assert(all_have("newest", "1"));
	ck_assert(nobody_has("gone"));
	ck_assert_uint_eq(notices.counts[NOTICE_ID_CHANGED], 0);
}
END_TEST

/* Without one that was saved, the backup is of before the first start. */
START_TEST(an_old_state_with_an_old_clock_loses_nothing_of_what_was_written)
{
	set(3, "before", "1", 0);
	world_run(world, 30 * SECOND_US);
	crash_all();
	world->hosts[3]->clock.offset_ms -= 60 * (int64_t)SECOND_MS;
	host_replace_disk(world->hosts[3], &world->hosts[3]->saved);
	host_restart(world->hosts[3]);
	set(3, "after", "1", 0);
	world->hosts[3]->clock.offset_ms += 60 * (int64_t)SECOND_MS;
	for (size_t i = 0; i < HOST_COUNT; i++)
		if (i != 3)
			host_restart(world->hosts[i]);
	world_run(world, 10 * SECOND_US);
	ck_assert(world_agrees(world, NULL));
	ck_assert(all_have("before", "1"));
	ck_assert(all_have("after", "1"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("restart");
	TCase *all = add_case(suite, "all at once");
	TCase *one = add_case(suite, "one");
	TCase *backups = add_case(suite, "backups");
	TCase *many = add_case(suite, "many");

	tcase_add_checked_fixture(all, set_up, tear_down);
	tcase_add_test(all, a_cluster_killed_at_once_is_back_as_it_was);
	tcase_add_test(
		all, hosts_that_restarted_while_isolated_sync_as_soon_as_they_meet);
	tcase_add_test(all, what_one_host_alone_had_committed_is_not_lost);
	tcase_add_checked_fixture(one, set_up, tear_down);
	tcase_add_test(one, a_host_serves_what_it_had_before_it_meets_anybody);
	tcase_add_test(one, a_crash_loses_the_last_second_until_somebody_is_met);
	tcase_add_test(one, a_stop_loses_nothing);
	tcase_add_test(one, what_was_deleted_meanwhile_does_not_come_back);
	tcase_add_test(one, what_expired_meanwhile_is_gone_and_makes_no_difference);
	tcase_add_test(one, with_its_clock_set_back_a_host_writes_no_older_stamps);
	tcase_add_checked_fixture(backups, set_up, tear_down);
	tcase_add_test(
		backups, an_old_state_takes_what_came_after_it_and_drops_nothing);
	tcase_add_test(backups,
		an_old_state_with_an_old_clock_loses_nothing_of_what_was_written);
	tcase_add_test(many, a_cluster_of_fifty_killed_at_once_is_back_as_it_was);
	tcase_add_test(many, one_of_many_does_not_flood_them_when_it_starts);
	return run_suite(suite);
}

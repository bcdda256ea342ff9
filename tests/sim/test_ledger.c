/* SPDX-License-Identifier: MIT */
/*
 * Physics: three hosts with disks on a local network, 0.3 to 1 ms one way, nothing
 * lost. The first host has no seeds and is the only seed of the others. The faults that
 * the ledger must report are made by changing the nodes' stores directly.
 */
#include "gossip/node_parts.h"
#include "scene.h"
#include "sim/checks/ledger.h"
#include "sim/world/traffic.h"

#include "run.h"

#define HOST_COUNT 3
#define WAIT_US (60 * SECOND_US)

static struct world *world;
static struct run_log run_log;
static struct ledger ledger;
static struct prng prng;

static void
converge(void)
{
	ck_assert(world_run_until(world, world_knows_all, NULL, WAIT_US));
	ck_assert(world_run_until(world, world_is_synced, NULL, WAIT_US));
	ck_assert(world_run_until(world, world_agrees, NULL, WAIT_US));
	world_run(world, 2 * DISK_INTERVAL_US);
}

static void
setup(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.keeps = true;
	world_add(world);
	world->settings.seed_count = 1;
	while (world->count < HOST_COUNT)
		world_add(world);
	run_log = (struct run_log){.world = world};
	ledger_init(&ledger, world, &run_log);
	prng_init(&prng, 1);
	converge();
}

static void
teardown(void)
{
	ledger_fini(&ledger);
	world_free(world);
}

static void
expect_fault(bool is_well, const char *text)
{
	ck_assert(!is_well);
	ck_assert_str_eq(run_log.fault, text);
}

/* All hosts get a key, which is then deleted while the last one is off. */
static void
delete_behind_last(void)
{
	ledger_set(&ledger, world->hosts[0]);
	converge();
	host_stop(world->hosts[HOST_COUNT - 1]);
	ledger_delete(&ledger, world->hosts[0], &prng);
	ck_assert(ledger.keys[0].is_deleted);
	converge();
}

static void
wipe(struct host *host)
{
	ck_assert_msg(ledger_check(&ledger), "%s", run_log.fault);
	host_stop(host);
	host_replace_disk(host, NULL);
	ledger_excuse(&ledger);
}

static void
drop_tombstone(struct host *host)
{
	struct digest digest = digest_of(bytes_of_string(ledger.keys[0].name));

	tombstones_remove(&host->node->store.tombstones, &digest);
	traffic_settle(host);
}

/* In both orders: the first host bootstraps at once, the second one joins. */
START_TEST(a_delete_survives_a_rolling_replacement)
{
	delete_behind_last();
	for (size_t i = 0; i < 2; i++) {
		struct host *host = world->hosts[(i + (size_t)_i) % 2];

		wipe(host);
		host_restart(host);
		converge();
		ck_assert(host_has_joined(host));
	}
	host_restart(world->hosts[2]);
	converge();
	ck_assert_msg(ledger_check_end(&ledger), "%s", run_log.fault);
	ck_assert_uint_eq(ledger.required, 1);
}
END_TEST

START_TEST(a_first_sync_without_a_tombstone_is_reported)
{
	delete_behind_last();
	wipe(world->hosts[1]);
	host_restart(world->hosts[1]);
	world_run(world, 0);
	drop_tombstone(world->hosts[0]);
	converge();
	ck_assert_str_eq(run_log.fault,
		"the delete of durable/00 is missing after the first sync of n1");
}
END_TEST

/* The host that missed the delete is back but cut off, so it might be the source. */
START_TEST(a_first_sync_owes_only_what_all_sources_hold)
{
	delete_behind_last();
	world->hosts[2]->side = 1;
	host_restart(world->hosts[2]);
	wipe(world->hosts[1]);
	host_restart(world->hosts[1]);
	world_run(world, 0);
	ck_assert(ledger.hosts[1].is_receiver);
	ck_assert_uint_eq(ledger.hosts[1].owed, 0);
	ck_assert_uint_eq(ledger.required, 1);
}
END_TEST

START_TEST(a_write_that_all_hosts_drop_is_reported)
{
	delete_behind_last();
	drop_tombstone(world->hosts[0]);
	ck_assert(ledger_check(&ledger));
	drop_tombstone(world->hosts[1]);
	expect_fault(
		ledger_check(&ledger), "the delete of durable/00 is lost on all hosts");
}
END_TEST

START_TEST(an_undone_delete_is_reported)
{
	delete_behind_last();
	drop_tombstone(world->hosts[0]);
	drop_tombstone(world->hosts[1]);
	world_run(world, WAIT_US);
	host_restart(world->hosts[2]);
	converge();
	expect_fault(
		ledger_check_end(&ledger), "the delete of durable/00 is undone on n0");
}
END_TEST

START_TEST(a_missing_value_is_reported)
{
	ledger_set(&ledger, world->hosts[0]);
	scene_write(world, 0, ledger.keys[0].name, NULL, 0);
	converge();
	expect_fault(
		ledger_check_end(&ledger), "the value of durable/00 is missing on n0");
}
END_TEST

START_TEST(only_the_loss_of_the_last_disk_excuses_a_write)
{
	struct host *host = world->hosts[1];

	host->side = 1;
	ledger_set(&ledger, host);
	host_crash(host);
	ledger_excuse(&ledger);
	ck_assert(ledger_check(&ledger));
	ck_assert_uint_eq(ledger.required, 1);
	host_replace_disk(host, NULL);
	ledger_excuse(&ledger);
	ck_assert_uint_eq(ledger.required, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("ledger");
	TCase *tcase = add_case(suite, "ledger");

	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_add_loop_test(tcase, a_delete_survives_a_rolling_replacement, 0, 2);
	tcase_add_test(tcase, a_first_sync_without_a_tombstone_is_reported);
	tcase_add_test(tcase, a_first_sync_owes_only_what_all_sources_hold);
	tcase_add_test(tcase, a_write_that_all_hosts_drop_is_reported);
	tcase_add_test(tcase, an_undone_delete_is_reported);
	tcase_add_test(tcase, a_missing_value_is_reported);
	tcase_add_test(tcase, only_the_loss_of_the_last_disk_excuses_a_write);
	return run_suite(suite);
}

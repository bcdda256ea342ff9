/* SPDX-License-Identifier: MIT */
/* Physics: up to seven hosts with disks on a local network, unless a test says more.
 * What `rumor wait --replicated` confirms, and when it must not; and the opposite
 * direction, for a quorum listing. */
#include "voting.h"

#include "run.h"

static const struct settle replication = {.kind = SETTLE_KIND_REPLICATE};
static const struct settle fetch = {.kind = SETTLE_KIND_FETCH};

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static enum err
replicate(struct host *host)
{
	return finish(host, begin(host, replication), 10 * SECOND_US);
}

/* Restarts a host with what it has flushed, and without contact to the others. */
static void
cut_power(struct host *host)
{
	host_crash(host);
	host->side = 1 + (unsigned)host->index;
	host_restart(host);
}

static struct version
version_at(const struct host *host, const char *key)
{
	return promises_look(&host->node->store, bytes_of_string(key));
}

/* With six or seven hosts, the one that asks is not a voter. */
START_TEST(the_data_survives_the_host_and_a_power_cut)
{
	static char large[100000];
	struct host *host;
	size_t needed_count;
	size_t copy_count = 0;

	world = voting_world((size_t)_i, 1);
	host = _i > VOTER_COUNT_MAX ? find_spare(world) : world->hosts[1];
	needed_count = view_of(host).needed_count - view_of(host).is_voter;
	scene_write(world, 0, "deleted", "value", 0);
	world_run(world, 3 * SECOND_US);
	host->side = 1;
	memset(large, 'x', sizeof(large) - 1);
	scene_write(world, host->index, "large", large, 0);
	scene_write(world, host->index, "deleted", NULL, 0);
	world_run(world, 200 * MS_US);
	host->side = 0;
	ck_assert_int_eq(replicate(host), ERR_OK);
	for (size_t i = 0; i < world->count; i++) {
		struct host *other = world->hosts[i];

		if (other == host || !view_of(other).is_voter)
			continue;
		cut_power(other);
		copy_count += version_at(other, "large").hash != 0 &&
			      version_at(other, "deleted").hash == 0;
	}
	ck_assert_uint_ge(copy_count, needed_count);
}
END_TEST

/* Without it, a host that is down with the key would bring it back. */
START_TEST(a_voter_gets_the_delete_of_a_key_that_it_never_had)
{
	world = voting_world(2, 1);
	world->hosts[1]->side = 1;
	scene_write(world, 1, "key", "value", 0);
	scene_write(world, 1, "key", NULL, 0);
	world_run(world, 60 * SECOND_US);
	world->hosts[1]->side = 0;
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(version_at(world->hosts[0], "key").stamp, 0);
	ck_assert_int_eq(replicate(world->hosts[1]), ERR_OK);
	cut_power(world->hosts[0]);
	ck_assert_uint_ne(version_at(world->hosts[0], "key").stamp, 0);
}
END_TEST

/* Round trips take 40 ms, and there are 100 writes a second. */
START_TEST(all_hosts_succeed_at_once_under_writes)
{
	struct settling *settlings[5];
	char key[16];

	world = world_new(&(struct path){.delay = delay_uniform(20000, 21000)}, 1);
	grow(world, 5);
	for (size_t step = 0; step < 300; step++) {
		snprintf(key, sizeof(key), "key/%zu", step);
		scene_write(world, step % 5, key, "value", 0);
		for (size_t i = 0; step == 100 && i < 5; i++)
			settlings[i] = begin(world->hosts[i], replication);
		world_run(world, 10 * MS_US);
	}
	for (size_t i = 0; i < 5; i++)
		ck_assert_int_eq(finish(world->hosts[i], settlings[i], 0), ERR_OK);
}
END_TEST

START_TEST(a_minority_is_not_enough)
{
	world = voting_world((size_t)_i, 1);
	for (size_t i = 0; i < world->count / 2; i++)
		world->hosts[i]->side = 1;
	ck_assert_int_eq(replicate(world->hosts[0]), ERR_TIMEOUT);
	world_run(world, 60 * SECOND_US);
	ck_assert_int_eq(replicate(world->hosts[0]), ERR_TIMEOUT);
}
END_TEST

START_TEST(the_only_voter_is_not_enough)
{
	world = voting_world(2, 1);
	stop_cleanly(world, 1, 1);
	ck_assert_int_eq(quorum_write(world->hosts[0], "value", QUORUM_US), ERR_OK);
	ck_assert_uint_eq(view_of(world->hosts[0]).voter_count, 1);
	ck_assert_int_eq(replicate(world->hosts[0]), ERR_TIMEOUT);
}
END_TEST

START_TEST(members_without_disks_are_not_enough)
{
	struct path path = scene_local();

	world = scene_new(&path, (size_t)_i, 1);
	ck_assert_int_eq(quorum_write(world->hosts[0], "value", QUORUM_US), ERR_OK);
	ck_assert_int_eq(replicate(world->hosts[0]), ERR_TIMEOUT);
}
END_TEST

START_TEST(it_continues_with_the_next_voters)
{
	struct settling *settling;
	struct host *host;

	world = voting_world(7, 1);
	host = find_spare(world);
	host->side = 1;
	settling = begin(host, replication);
	stop_cleanly(world, find_voter(world, 4)->index, 1);
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_gt(view_of(find_voter(world, 0)).epoch, view_of(host).epoch);
	host->side = 0;
	ck_assert_int_eq(finish(host, settling, 10 * SECOND_US), ERR_OK);
}
END_TEST

START_TEST(a_fetch_brings_what_the_host_has_missed)
{
	struct host *host;

	world = voting_world((size_t)_i, 1);
	host = _i > VOTER_COUNT_MAX ? find_spare(world) : world->hosts[1];
	host->side = 1;
	scene_write(world, (host->index + 1) % world->count, "missed", "value", 0);
	ck_assert_int_eq(finish(host, begin(host, fetch), 500 * MS_US), ERR_TIMEOUT);
	host->side = 0;
	ck_assert_int_eq(finish(host, begin(host, fetch), 10 * SECOND_US), ERR_OK);
	ck_assert_uint_ne(version_at(host, "missed").hash, 0);
}
END_TEST

START_TEST(the_only_voter_has_nothing_to_fetch)
{
	world = voting_world(2, 1);
	stop_cleanly(world, 1, 1);
	ck_assert_int_eq(
		finish(world->hosts[0], begin(world->hosts[0], fetch), QUORUM_US),
		ERR_OK);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("replication");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core, the_data_survives_the_host_and_a_power_cut, 2, 8);
	tcase_add_test(core, a_voter_gets_the_delete_of_a_key_that_it_never_had);
	tcase_add_test(core, all_hosts_succeed_at_once_under_writes);
	tcase_add_loop_test(core, a_minority_is_not_enough, 2, 6);
	tcase_add_test(core, the_only_voter_is_not_enough);
	tcase_add_loop_test(core, members_without_disks_are_not_enough, 1, 4);
	tcase_add_test(core, it_continues_with_the_next_voters);
	tcase_add_loop_test(core, a_fetch_brings_what_the_host_has_missed, 2, 8);
	tcase_add_test(core, the_only_voter_has_nothing_to_fetch);
	return run_suite(suite);
}

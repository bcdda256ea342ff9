/* SPDX-License-Identifier: MIT */
/* Physics: up to nine hosts with disks on a local network, unless a test says more.
 * Quorum reads and writes while a voter does not respond, or has missed a change. */
#include "voting.h"

#include "run.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

/* Rivals that have half of the other voters each must not both wait for that one. */
START_TEST(rival_writes_go_on_while_a_voter_is_silent)
{
	struct settling *settlings[9] = {0};
	struct host *silent;

	world = voting_world(9, (uint64_t)_i);
	silent = find_voter(world, 4);
	host_stall(silent);
	for (size_t i = 0; i < 9; i++)
		if (world->hosts[i] != silent)
			settlings[i] = begin(world->hosts[i], write_of("key", "rival"));
	world_run(world, SECOND_US);
	for (size_t i = 0; i < 9; i++)
		if (settlings[i] != NULL)
			ck_assert_int_eq(
				finish(world->hosts[i], settlings[i], 0), ERR_OK);
}
END_TEST

/* A silent host stays a live member for a minute. */
static void
delay_deaths(void)
{
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->node->settings.suspicion_min_us = 60 * SECOND_US;
}

/* One voter is frozen for long, so that all rivals have become patient. */
START_TEST(a_write_does_not_wait_long_for_a_voter_that_stays_silent)
{
	struct settling *settlings[9] = {0};
	struct host *frozen;
	size_t done_count = 0;

	world = voting_world(9, (uint64_t)_i);
	delay_deaths();
	frozen = find_voter(world, 2);
	host_stall(find_voter(world, 3));
	host_stall(find_voter(world, 4));
	frozen->node->quorum.voters.frozen_until_us =
		host_now(frozen).mono_us + 5 * SECOND_US;
	for (size_t i = 0; i < 9; i++)
		if (!world->hosts[i]->stalled)
			settlings[i] = begin(world->hosts[i], write_of("key", "rival"));
	world_run(world, 5 * SECOND_US + QUORUM_US / 2);
	for (size_t i = 0; i < 9; i++)
		if (settlings[i] != NULL)
			done_count +=
				finish(world->hosts[i], settlings[i], 0) == ERR_OK;
	ck_assert_uint_eq(done_count, 7);
}
END_TEST

/* Two voters are reserved for an attempt whose release was lost, and the last round
 * trip to the silent one was long. */
START_TEST(a_refused_write_does_not_keep_its_reservations_for_long)
{
	const struct attempt lost = {.asker = 1, .name = 1};
	struct settling *settling;
	struct host *silent;
	struct host *host;

	world = voting_world(5, (uint64_t)_i);
	delay_deaths();
	host = find_voter(world, 0);
	silent = find_voter(world, 4);
	ck_assert_int_eq(quorum_write(host, "first", QUORUM_US), ERR_OK);
	host_stall(silent);
	world_run(world, 10 * MS_US);
	members_find(&host->node->members, silent->node->members.self->short_id)
		->rtt_us = SECOND_US;
	for (size_t i = 2; i < 4; i++)
		ck_assert_ptr_nonnull(
			promises_reserve(&find_voter(world, i)->node->quorum.promises,
				lease_key_of(bytes_of_string("key")), &lost, 100));
	settling = begin(host, write_of("key", "slow"));
	ck_assert_int_eq(finish(host, settling, SECOND_US), ERR_OK);
}
END_TEST

/* The third voter of a write takes a higher ballot before the confirmation arrives. */
START_TEST(a_write_tries_again_if_only_a_silent_voter_could_confirm_it)
{
	struct settling *settling;
	struct host *host;
	struct host *third;

	world = voting_world(5, (uint64_t)_i);
	delay_deaths();
	host = find_voter(world, 0);
	third = find_voter(world, 2);
	host_stall(find_voter(world, 3));
	host_stall(find_voter(world, 4));
	world_run(world, 10 * MS_US);
	settling = begin(host, write_of("key", "value"));
	for (unsigned i = 0; node_settled(host->node, settling).version.stamp == 0;
		i++) {
		ck_assert_uint_lt(i, 10000);
		world_run(world, MS_US / 100);
	}
	promises_inherit(&third->node->quorum.promises,
		node_settled(host->node, settling).version.stamp + 1);
	ck_assert_int_eq(finish(host, settling, QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(a_write_asks_a_voter_that_becomes_a_member_again)
{
	struct path path = scene_local();
	struct host *host;

	world = world_new(&path, (uint64_t)_i);
	world->settings.forget_after_ms = 5 * SECOND_MS;
	grow(world, 3);
	host = world->hosts[0];
	host_crash(world->hosts[1]);
	host_crash(world->hosts[2]);
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(host->node->members.count, 1);

	/* The third voter seems to be live, and never responds. */
	host->node->settings.suspicion_min_us = 60 * SECOND_US;
	world->hosts[1]->settings.suspicion_min_us = 60 * SECOND_US;
	host_restart(world->hosts[2]);
	for (unsigned ms = 0; host->node->members.live_count == 1; ms++) {
		ck_assert_uint_lt(ms, 10000);
		world_run(world, MS_US);
	}
	host_crash(world->hosts[2]);
	host_restart(world->hosts[1]);
	ck_assert_int_eq(quorum_write(host, "back", QUORUM_US), ERR_OK);
}
END_TEST

/* The reader has neither the key nor its tombstone. Of the two voters that it reaches,
 * one has the tombstone and the other the key. */
START_TEST(a_read_returns_no_value_that_a_voter_has_deleted)
{
	struct settle erase = write_of("key", "");
	struct host **hosts;
	struct item item;

	world = voting_world(5, 1);
	hosts = world->hosts;
	hosts[4]->side = 1;
	ck_assert_int_eq(quorum_write(hosts[0], "deleted", QUORUM_US), ERR_OK);
	world_run(world, 20 * MS_US);
	hosts[3]->side = 2;
	paths_own(&world->paths, 0, 3)->cut = paths_own(&world->paths, 3, 0)->cut =
		true;
	erase.kind = SETTLE_KIND_DELETE;
	ck_assert_int_eq(finish(hosts[0], begin(hosts[0], erase), QUORUM_US), ERR_OK);
	world_run(world, 20 * MS_US);
	hosts[0]->side = hosts[3]->side = 1;
	expect_value(hosts[3], "key", "deleted");
	ck_assert(!node_is_deleted(hosts[4]->node, erase.write.key));
	ck_assert_int_eq(
		node_get(hosts[4]->node, erase.write.key, false, &item), ERR_NOT_FOUND);
	ck_assert_int_eq(quorum_read(hosts[4]), ERR_OK);
	ck_assert_int_eq(
		node_get(hosts[4]->node, erase.write.key, false, &item), ERR_NOT_FOUND);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("silent_voters");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core, rival_writes_go_on_while_a_voter_is_silent, 0, 20);
	tcase_add_loop_test(
		core, a_write_does_not_wait_long_for_a_voter_that_stays_silent, 0, 10);
	tcase_add_loop_test(core,
		a_write_tries_again_if_only_a_silent_voter_could_confirm_it, 0, 3);
	tcase_add_loop_test(
		core, a_write_asks_a_voter_that_becomes_a_member_again, 0, 5);
	tcase_add_test(core, a_read_returns_no_value_that_a_voter_has_deleted);
	tcase_add_loop_test(
		core, a_refused_write_does_not_keep_its_reservations_for_long, 0, 5);
	return run_suite(suite);
}

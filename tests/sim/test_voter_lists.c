/* SPDX-License-Identifier: MIT */
/* Physics: up to nine hosts with disks on a local network, unless a test says more. How
 * all members come to have one voter list, and what that costs. */
#include "voting.h"

#include "run.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

/* A copy of the voter's disk has responded in its name, and has since taken a new ID.
 */
START_TEST(an_idle_member_learns_that_a_vote_is_valid_after_all)
{
	struct host *spare;

	world = voting_world(7, 1);
	world_run(world, 10 * SECOND_US);
	spare = find_spare(world);
	voters_note_vote(&spare->node->quorum.voters,
		host_voters(spare)->voters[4].member, false);
	ck_assert_uint_eq(view_of(spare).present_count, 4);
	world_run(world, 25 * SECOND_US);
	ck_assert_uint_eq(view_of(spare).present_count, 5);
}
END_TEST

/* The old leader has stepped down, and its successor has missed the decision. */
START_TEST(a_leader_that_missed_its_list_is_told)
{
	struct voter_list next;
	struct host *successor;

	world = voting_world(5, 1);
	successor = find_voter(world, 1);
	next = *host_voters(successor);
	next.id.epoch++;
	next.voters[1] = next.voters[0];
	next.voters[0] = host_voters(successor)->voters[1];
	for (size_t i = 0; i < world->count; i++) {
		if (world->hosts[i] != successor)
			voters_learn(&world->hosts[i]->node->quorum.voters, &next);
		traffic_settle(world->hosts[i]);
	}
	world_run(world, 7 * SECOND_US);
	ck_assert_uint_eq(host_voters(successor)->id.epoch, next.id.epoch);
}
END_TEST

/* Stops five voters. The first `count` of them return with backups from before they
 * joined, and the operator bootstraps one of these. */
static void
refound(uint64_t seed, size_t count, struct host *ret_voters[5])
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	world->settings.keeps = true;
	world->is_unattended = true;
	while (world->count < 5) {
		struct host *host = world_add(world);

		host->side = (unsigned)host->index;
		world->settings.seed_count = 5;
	}
	world_run(world, 10 * SECOND_US);
	for (size_t i = 0; i < 5; i++) {
		host_save(world->hosts[i]);
		world->hosts[i]->side = 0;
	}
	host_bootstrap(world->hosts[0]);
	await_voters(world);
	world_run(world, 3 * SECOND_US);
	for (size_t i = 0; i < 5; i++)
		ret_voters[i] = find_voter(world, i);
	for (size_t i = 0; i < 5; i++)
		host_stop(world->hosts[i]);
	for (size_t i = 0; i < count; i++) {
		host_replace_disk(ret_voters[i], &ret_voters[i]->saved);
		ret_voters[i]->settings.has_lost_writes = true;
		host_restart(ret_voters[i]);
	}
	host_bootstrap(ret_voters[0]);
	await_voters(world);
}

/* The older list must not look like one to merge into. */
START_TEST(a_list_whose_voters_have_moved_on_blocks_nobody)
{
	struct host *voters[5];
	unsigned ms = 0;

	refound((uint64_t)_i, 4, voters);
	host_restart(voters[4]);
	while (host_voters(voters[4])->id.lineage !=
		host_voters(voters[0])->id.lineage) {
		ck_assert_uint_lt(ms++, 10000);
		world_run(world, MS_US);
	}
	ck_assert_uint_ge(view_of(voters[4]).present_count, 4);
	await_voters(world);
}
END_TEST

START_TEST(a_repair_does_not_wait_for_voters_with_another_list)
{
	struct host *voters[5];

	refound((uint64_t)_i, 2, voters);
	voters[2]->settings.has_lost_writes = true;
	for (size_t i = 2; i < 5; i++)
		host_restart(voters[i]);
	await_voters(world);
}
END_TEST

START_TEST(an_override_does_not_wait_for_voters_with_another_list)
{
	struct host *voters[5];

	refound((uint64_t)_i, 2, voters);
	host_restart(voters[2]);
	world_run(world, 20 * SECOND_US);
	expect_no_quorum(voters[2]);
	forget(voters[2], voters[3]->name);
	forget(voters[2], voters[4]->name);
	await_voters(world);
}
END_TEST

/* Hosts would otherwise swap such lists, and each swap cancels an override. */
START_TEST(a_list_of_unknown_voters_gives_way_only_to_known_ones)
{
	struct path path = scene_local();
	struct voter_list list = {
		.id = {.lineage = 1, .epoch = 1},
		.count = 1,
		.voters = {{.member = 1, .vote = 1}},
	};
	struct voters *voters;

	world = scene_new(&path, 2, 1);
	voters = &world->hosts[0]->node->quorum.voters;
	voters->list = list;
	list.id.lineage = 2;
	voters_learn(voters, &list);
	ck_assert_uint_eq(voters->list.id.lineage, 1);
	list.voters[0].member = world->hosts[1]->node->members.self->short_id;
	voters_learn(voters, &list);
	ck_assert_uint_eq(voters->list.id.lineage, 2);
}
END_TEST

static double
idle_bytes(size_t count, bool keeps)
{
	struct message_counter counter = {.observer = {.seen = count_messages}};
	struct path path = scene_local();
	double bytes;

	world_free(world);
	world = world_new(&path, 1);
	world->settings.keeps = keeps;
	scene_fill(world, count);
	world_run(world, 60 * SECOND_US);
	ck_assert_int_eq(view_of(world->hosts[0]).voter_count > 1, keeps);
	bytes = world->network.bytes_sent;
	world_observe(world, &counter.observer);
	world_run(world, 300 * SECOND_US);
	world_unobserve(world, &counter.observer);
	ck_assert_uint_eq(counter.count, 0);
	return world->network.bytes_sent - bytes;
}

START_TEST(voters_add_no_idle_traffic)
{
	size_t count = _i == 0 ? 3 : 9;
	double without;

	world = NULL;
	without = idle_bytes(count, false);
	ck_assert_double_eq_tol(idle_bytes(count, true), without, without / 100);
}
END_TEST

/* Only the operator can end this state, and it may last for days. */
START_TEST(a_list_without_a_majority_rarely_contacts_its_rival)
{
	struct message_counter counter = {.observer = {.seen = count_messages}};
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.seed_count = 6;
	for (unsigned i = 0; i < 6; i++)
		world_add(world)->side = i % 2;
	host_bootstrap(world->hosts[1]);
	world_run(world, 20 * SECOND_US);
	host_crash(world->hosts[0]);
	host_crash(world->hosts[2]);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = 0;
	world_run(world, 120 * SECOND_US);
	expect_no_quorum(world->hosts[4]);
	world_observe(world, &counter.observer);
	world_run(world, 60 * SECOND_US);
	world_unobserve(world, &counter.observer);
	ck_assert_uint_le(counter.count, 40);
	host_restart(world->hosts[0]);
	host_restart(world->hosts[2]);
	ck_assert(world_run_until(world, has_full_list, NULL, 10 * SECOND_US));
}
END_TEST

/* Each repair retires a lineage, and a node stores only the last few. */
START_TEST(a_late_message_does_not_revive_a_retired_list)
{
	struct message late = {.type = MESSAGE_VOTERS};
	struct voters *voters;
	struct list_id id;

	world = voting_world(2, (uint64_t)_i);
	voters = &world->hosts[0]->node->quorum.voters;
	for (size_t i = 0; i <= WIRE_RETIRED_COUNT_MAX; i++) {
		late.voters.list = voters->list;
		late.voters.retired_count = voters->retired_count;
		memcpy(late.voters.retired, voters->retired, sizeof(voters->retired));
		lose_vote(world->hosts[1]);
		world_run(world, 5 * SECOND_US);
	}
	id = voters->list.id;
	ck_assert_uint_eq(late.voters.retired_count, WIRE_RETIRED_COUNT_MAX);
	voters_receive(voters, world->hosts[1]->node->members.self->short_id, &late);
	ck_assert(list_id_equal(voters->list.id, id));
	ck_assert(voters_is_retired(voters, late.voters.list.id));
}
END_TEST

/* As a host that was restored from its memory, and was then told by the rival. */
START_TEST(a_merge_tells_members_that_the_leader_has_told_before)
{
	struct path path = scene_local();
	struct host *stray = NULL;
	struct host *rival;

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.seed_count = 9;
	for (unsigned i = 0; i < 9; i++)
		world_add(world)->side = i >= 7;
	host_bootstrap(world->hosts[7]);
	world_run(world, 20 * SECOND_US);
	rival = world->hosts[8];
	ck_assert_uint_eq(host_voters(rival)->count, 2);
	for (size_t i = 0; i < 7; i++)
		if (!view_of(world->hosts[i]).is_voter)
			stray = world->hosts[i];
	ck_assert_ptr_nonnull(stray);
	stray->node->quorum.voters.list = *host_voters(rival);
	world->hosts[7]->side = rival->side = 0;
	await_voters(world);
}
END_TEST

START_TEST(a_host_that_is_restored_to_before_the_first_list_asks_for_it)
{
	struct path path = scene_local();
	struct host *restored;

	world = world_new(&path, (uint64_t)_i);
	world->records = true;
	world->settings.keeps = true;
	world->settings.seed_count = 5;
	while (world->count < 4)
		world_add(world);
	restored = world_add(world);
	host_remember(restored);
	await_voters(world);
	world_run(world, 10 * SECOND_US);
	host_put_back(restored);
	ck_assert_uint_eq(view_of(restored).voter_count, 0);
	await_voters(world);
}
END_TEST

START_TEST(a_host_that_is_restored_with_its_memory_learns_the_new_list)
{
	struct path path = scene_local();
	struct host *restored;
	struct host *voter;

	world = world_new(&path, 1);
	world->records = true;
	grow(world, 8);
	restored = _i == 0 ? find_spare(world) : find_voter(world, 2);
	voter = find_voter(world, 1);
	host_remember(restored);
	host_crash(voter);
	world_run(world, 30 * SECOND_US);
	host_restart(voter);
	world_run(world, 30 * SECOND_US);
	host_put_back(restored);
	ck_assert_uint_lt(view_of(restored).epoch, view_of(voter).epoch);
	await_voters(world);
}
END_TEST

/* It has missed no record of another member. From the sixth case on it was declared
 * dead. */
START_TEST(a_restored_host_that_has_missed_only_the_list_learns_it)
{
	struct path path = scene_local();
	struct voter_list next;
	struct host *restored;
	struct host *leader;

	world = world_new(&path, (uint64_t)_i % 5);
	world->records = true;
	grow(world, 8);
	world_run(world, 30 * SECOND_US);
	restored = find_spare(world);
	leader = find_voter(world, 0);
	host_remember(restored);
	next = *host_voters(leader);
	next.id = (struct list_id){0};
	change_begin(
		&leader->node->quorum.leader.change, CHANGE_KIND_NORMAL, &next, 0, 0);
	traffic_settle(leader);
	world_run(world, 10 * SECOND_US);
	if (_i >= 5) {
		host_crash(restored);
		world_run(world, 5 * SECOND_US);
	}
	host_put_back(restored);
	ck_assert_uint_lt(view_of(restored).epoch, view_of(leader).epoch);
	ck_assert(world_run_until(world, has_full_list, NULL, 10 * SECOND_US));
}
END_TEST

/* Each leader has told all members its list, but half of them have lost it again. */
START_TEST(lineages_that_a_snapshot_has_separated_merge)
{
	struct path path = scene_local();
	struct voter_list other = {.count = VOTER_COUNT_MAX};
	bool is_restored[40] = {false};
	size_t count = 0;

	world = world_new(&path, (uint64_t)_i);
	world->records = true;
	grow(world, 40);
	other.id = host_voters(world->hosts[0])->id;
	other.id.lineage++;
	for (size_t i = 0; i < world->count; i++) {
		struct node *node = world->hosts[i]->node;

		is_restored[i] = i % 2 == 0 || view_of(world->hosts[i]).is_voter;
		if (is_restored[i])
			host_remember(world->hosts[i]);
		else if (count < other.count)
			other.voters[count++] = (struct voter){
				node->members.self->short_id, node->quorum.voters.vote};
	}
	for (size_t i = 0; i < world->count; i++) {
		struct voters *voters = &world->hosts[i]->node->quorum.voters;

		voters->list.count = 0;
		voters_learn(voters, &other);
		traffic_settle(world->hosts[i]);
	}
	await_voters(world);
	world_run(world, SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		if (is_restored[i])
			host_put_back(world->hosts[i]);
	ck_assert(!has_full_list(world, NULL));
	ck_assert(world_run_until(world, has_full_list, NULL, 15 * SECOND_US));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("voter_lists");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_test(core, a_leader_that_missed_its_list_is_told);
	tcase_add_loop_test(
		core, a_list_whose_voters_have_moved_on_blocks_nobody, 0, 3);
	tcase_add_loop_test(
		core, a_repair_does_not_wait_for_voters_with_another_list, 0, 3);
	tcase_add_loop_test(
		core, an_override_does_not_wait_for_voters_with_another_list, 0, 3);
	tcase_add_test(core, a_list_of_unknown_voters_gives_way_only_to_known_ones);
	tcase_add_loop_test(core, voters_add_no_idle_traffic, 0, 2);
	tcase_add_loop_test(
		core, a_list_without_a_majority_rarely_contacts_its_rival, 0, 3);
	tcase_add_loop_test(core, a_late_message_does_not_revive_a_retired_list, 0, 3);
	tcase_add_loop_test(
		core, a_merge_tells_members_that_the_leader_has_told_before, 0, 10);
	tcase_add_loop_test(core,
		a_host_that_is_restored_to_before_the_first_list_asks_for_it, 0, 5);
	tcase_add_loop_test(core,
		a_host_that_is_restored_with_its_memory_learns_the_new_list, 0, 2);
	tcase_add_loop_test(
		core, a_restored_host_that_has_missed_only_the_list_learns_it, 0, 10);
	tcase_add_loop_test(core, lineages_that_a_snapshot_has_separated_merge, 0, 5);
	tcase_add_test(core, an_idle_member_learns_that_a_vote_is_valid_after_all);
	return run_suite(suite);
}

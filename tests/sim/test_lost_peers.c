/* SPDX-License-Identifier: MIT */
/*
 * Physics: hosts with disks and without seeds on a local network, 0.3 to 1 ms one way,
 * nothing lost. The record of a dead member expires after 3 s.
 */
#include "gossip/membership/remembered.h"
#include "gossip/node_parts.h"
#include "scene.h"

#include "run.h"

#define HOST_COUNT 10
#define WAIT_US (600 * SECOND_US)

static struct world *world;

static void
setup(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.keeps = true;
	world->settings.forget_after_ms = 3 * SECOND_MS;
}

static void
teardown(void)
{
	world_free(world);
}

/* Members that joined after the loss do not remember the peer, and in a large cluster
 * each member remembers different ones. Each case leaves it to another member. */
START_TEST(a_peer_that_only_one_member_remembers_is_found)
{
	struct host *lost;
	uint64_t id;

	scene_fill(world, HOST_COUNT);
	lost = world->hosts[HOST_COUNT - 1];
	id = lost->node->members.self->short_id;
	host_crash(lost);
	host_replace_disk(lost, NULL);
	world_run(world, 20 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT - 1; i++) {
		struct members *members = &world->hosts[i]->node->members;

		ck_assert_ptr_null(members_find(members, id));
		if (i != (size_t)_i)
			remembered_forget(members, id);
	}
	host_restart(lost);
	ck_assert(world_run_until(world, world_knows_all, NULL, WAIT_US));
}
END_TEST

/* Two hosts wait for a first bootstrap. One is restarted without seeds, while its state
 * lists the other as a member. Remembering that one would rule out a bootstrap. */
START_TEST(an_uninitialized_node_remembers_no_uninitialized_peer)
{
	struct remembered_peer peer;
	size_t cursor = 0;
	struct host *host;

	world->settings.seed_count = 1;
	world->is_unattended = true;
	host = world_add(world);
	world_add(world);
	ck_assert(world_run_until(world, world_knows_all, NULL, SECOND_US));
	host_stop(host);
	host->settings.seed_count = 0;
	host_restart(host);
	world_run(world, 2 * SECOND_US);
	ck_assert(!host_is_initialized(host));
	ck_assert(!node_next_peer(host->node, &cursor, &peer));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("lost_peers");
	TCase *tcase = add_case(suite, "lost_peers");

	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_add_loop_test(tcase, a_peer_that_only_one_member_remembers_is_found, 0,
		HOST_COUNT - 1);
	tcase_add_test(tcase, an_uninitialized_node_remembers_no_uninitialized_peer);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
/* Physics: two hosts on a local network. One crashes, and the test later makes the
 * other take it for alive. */
#include "sim/checks/outcome_check.h"

#include "gossip/node_parts.h"
#include "scene.h"

#include "run.h"

#define LOOK_US (100 * MS_US)
#define FORGET_AFTER_MS (25 * SECOND_MS)

static struct world *world;
static struct run_log run_log;
static struct outcome_check outcomes;
static struct store *store;

/* The last record of the crashed host, which says that it is alive. */
static struct record_view alive;
static uint8_t id[NODE_ID_SIZE];
static uint8_t value[MEMBER_INFO_LEN_MAX];

static void
set_up(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.forget_after_ms = FORGET_AFTER_MS;
	scene_join(world, 2);
	world_run(world, 3 * SECOND_US);
	run_log = (struct run_log){.world = world};
	outcome_check_init(&outcomes, world, world->count, &run_log);
	store = &world->hosts[0]->node->store;
	memcpy(id, world->hosts[1]->node->members.self->id, sizeof(id));
	alive = record_view(
		store, store_find(store, SPACE_MEMBERS, bytes_of(id, sizeof(id))));
	memcpy(value, alive.value.data, alive.value.len);
	alive.key.data = id;
	alive.value.data = value;
	ck_assert(outcome_check_look(&outcomes));
	host_crash(world->hosts[1]);
	for (uint64_t us = 0; us < FORGET_AFTER_MS * MS_US; us += LOOK_US) {
		world_run(world, LOOK_US);
		ck_assert(outcome_check_look(&outcomes));
	}
}

static void
tear_down(void)
{
	world_free(world);
	outcome_check_fini(&outcomes);
}

static void
bring_back(void)
{
	alive.stamp += 2;
	ck_assert_int_eq(
		store_apply(store, &alive, store_hash(store, &alive)), STORE_APPLIED);
}

static bool
has_no_record(const struct world *, const void *)
{
	return store_find(store, SPACE_MEMBERS, alive.key) == NULL;
}

START_TEST(the_return_of_a_member_that_is_known_to_be_dead_is_reported)
{
	ck_assert(!has_no_record(world, NULL));
	bring_back();
	ck_assert(!outcome_check_look(&outcomes));
	ck_assert_str_eq(
		run_log.fault, "n0 shows the keys of n1, which receives nothing");
}
END_TEST

START_TEST(a_member_that_is_forgotten_between_two_looks_counts_as_new)
{
	ck_assert(world_run_until(world, has_no_record, NULL, 10 * SECOND_US));
	bring_back();
	ck_assert_msg(outcome_check_look(&outcomes), "%s", run_log.fault);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("outcome check");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, set_up, tear_down);
	tcase_add_test(
		core, the_return_of_a_member_that_is_known_to_be_dead_is_reported);
	tcase_add_test(
		core, a_member_that_is_forgotten_between_two_looks_counts_as_new);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
/*
 * Physics: three hosts, 0.3 to 1 ms one way. The first two are apart; the third is now
 * with the one and now with the other. Tombstones that expire live for two minutes.
 */
#include "gossip/node_parts.h"
#include "scene.h"

#include "run.h"

#define TOMBSTONE_LIFE_MS (120 * SECOND_MS)
#define APART_US (20 * SECOND_US)
#define SEED_COUNT 10

enum {
	A,
	B,
	C,
	HOST_COUNT,
};

static struct world *world;

static void
set_up_with(uint64_t seed)
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	world->settings.tombstone_life_ms = TOMBSTONE_LIFE_MS;
	scene_fill(world, HOST_COUNT);
}

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

/* Who is with whom for the next seconds. */
static void
be_on_sides(unsigned a, unsigned b, unsigned c)
{
	world->hosts[A]->side = a;
	world->hosts[B]->side = b;
	world->hosts[C]->side = c;
	world_run(world, 3 * SECOND_US);
}

static void
set(size_t host, const char *key, const char *value)
{
	scene_write(world, host, key, value, 0);
	world_run(world, SECOND_US);
}

static void
erase(size_t host, const char *key)
{
	scene_write(world, host, key, NULL, 0);
}

static bool
has(size_t host, const char *key, const char *value)
{
	struct item item;

	return node_get(world->hosts[host]->node, bytes_of_string(key), false, &item) ==
		       ERR_OK &&
	       bytes_equal(item.value, bytes_of_string(value));
}

/* Those who were apart hold each other for dead at first. */
static bool
meet(const struct world *unused, const void *hosts)
{
	const size_t *two = hosts;

	(void)unused;
	return world->hosts[two[0]]->node->store.fingerprint ==
	       world->hosts[two[1]]->node->store.fingerprint;
}

static void
wait_to_meet(size_t a, size_t b)
{
	size_t hosts[] = {a, b};

	ck_assert(world_run_until(world, meet, hosts, 60 * SECOND_US));
}

static bool
lacks(size_t host, const char *key)
{
	struct item item;

	return node_get(world->hosts[host]->node, bytes_of_string(key), true, &item) ==
	       ERR_NOT_FOUND;
}

static void
stay_apart(uint64_t span_us)
{
	be_on_sides(0, 1, 2);
	world_run(world, span_us);
}

/* All meet; what B deleted is gone, and what A wrote is there. */
static void
assert_all_is_well(void)
{
	be_on_sides(0, 0, 1);
	wait_to_meet(A, B);
	ck_assert(lacks(A, "x") && lacks(B, "x"));
	ck_assert(has(A, "a", "1") && has(B, "a", "1"));
	ck_assert(has(A, "b", "2") && has(B, "b", "2"));
	be_on_sides(0, 0, 0);
	world_run(world, 60 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert(lacks(i, "x") && has(i, "a", "1") && has(i, "b", "2"));
	ck_assert(world_agrees(world, NULL));
}

START_TEST(a_delete_holds_against_who_has_the_key_from_elsewhere)
{
	set_up_with((uint64_t)_i);
	be_on_sides(0, 1, 1);
	set(C, "x", "v");
	be_on_sides(0, 1, 0);
	wait_to_meet(A, C);
	ck_assert(has(A, "x", "v") && has(B, "x", "v"));
	set(A, "a", "1");
	erase(B, "x");
	set(B, "b", "2");
	stay_apart(APART_US);
	ck_assert(has(A, "x", "v") && has(C, "x", "v"));
	assert_all_is_well();
}
END_TEST

START_TEST(a_delete_holds_against_who_gets_the_key_after_it)
{
	set_up_with((uint64_t)_i);
	be_on_sides(0, 1, 1);
	set(C, "x", "v");
	be_on_sides(0, 1, 2);
	erase(B, "x");
	set(B, "b", "2");
	stay_apart(APART_US);
	be_on_sides(0, 1, 0);
	wait_to_meet(A, C);
	set(A, "a", "1");
	ck_assert(has(A, "x", "v") && lacks(B, "x"));
	stay_apart(APART_US);
	assert_all_is_well();
}
END_TEST

/* A later write to the key, made without knowing of the delete, is no old one. */
START_TEST(what_is_written_anew_meanwhile_lives)
{
	set_up_with((uint64_t)_i);
	set(C, "x", "v");
	be_on_sides(0, 1, 2);
	erase(B, "x");
	world_run(world, SECOND_US);
	set(A, "x", "w");
	stay_apart(APART_US);
	be_on_sides(0, 0, 0);
	world_run(world, 60 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert(has(i, "x", "w"));
}
END_TEST

START_TEST(a_delete_outlasts_the_tombstones_that_expire)
{
	set_up_with((uint64_t)_i);
	set(C, "x", "v");
	set(C, "y", "v");
	be_on_sides(0, 1, 2);
	erase(B, "x");
	set(A, "y", "w");
	stay_apart(5 * TOMBSTONE_LIFE_MS * MS_US);
	be_on_sides(0, 0, 0);
	world_run(world, 60 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert(lacks(i, "x") && has(i, "y", "w"));
	ck_assert(world_agrees(world, NULL));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("apart");
	TCase *tcase = add_case(suite, "apart");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_loop_test(tcase,
		a_delete_holds_against_who_has_the_key_from_elsewhere, 0, SEED_COUNT);
	tcase_add_loop_test(
		tcase, a_delete_holds_against_who_gets_the_key_after_it, 0, SEED_COUNT);
	tcase_add_loop_test(tcase, what_is_written_anew_meanwhile_lives, 0, SEED_COUNT);
	tcase_add_loop_test(
		tcase, a_delete_outlasts_the_tombstones_that_expire, 0, SEED_COUNT);
	return run_suite(suite);
}

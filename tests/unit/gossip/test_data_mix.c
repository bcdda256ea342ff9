/* SPDX-License-Identifier: MIT */
#include "gossip/node.h"

#include "base/prng.h"
#include "lan.h"
#include "run.h"
#include "sample.h"

/*
 * Everything that programs and hosts do, at random: lasting and ephemeral keys, facts
 * and lifetimes come and go, nodes start again without a state, wires are cut, clocks
 * are set. Whatever it was, once all is mended all nodes show the same and have nothing
 * more to say.
 */
#define NODE_COUNT 4
#define KEY_COUNT 6
#define STEP_COUNT 200
#define MENDED_MS 180000
#define HOUR_MS 3600000

static struct lan lan;
static struct prng prng;

static void
start(unsigned number)
{
	struct settings settings = sample_settings(number);

	settings.identity.start = prng_next(&prng) | 1;
	settings.seed = prng_next(&prng);
	settings.tombstone_life_ms = 30000;
	settings.forget_after_ms = 60000;
	settings.seed_count = 1;
	lan_start(&lan, number, &settings);
	lan.seeds[number] = 1 + number % NODE_COUNT;
	lan_join(&lan, number, lan.seeds[number]);
}

static unsigned
some_node(void)
{
	return 1 + (unsigned)prng_below(&prng, NODE_COUNT);
}

/* Now and then it is refused, as for a fact under a name that another has. */
static void
write_somewhere(void)
{
	static const char *const keys[KEY_COUNT] = {
		"a", "b", "c", "d", "@self/a", "@self/b"};
	unsigned number = some_node();
	size_t key = (size_t)prng_below(&prng, KEY_COUNT);
	struct write write = {
		.key = bytes_of_string(keys[key]),
		.value = bytes_of_string(sample_name((unsigned)prng_below(&prng, 99))),
	};
	struct touch touch = {.key = write.key};

	if (prng_below(&prng, 3) == 0)
		touch.ttl_ms = write.ttl_ms = 1 + prng_below(&prng, 20000);
	else
		write.is_ephemeral = key < 4 && prng_below(&prng, 3) == 0;
	switch (prng_below(&prng, 5)) {
	case 0:
		(void)!node_delete(lan.nodes[number], write.key, (struct version){0},
			lan_now(&lan, number), NULL);
		break;
	case 1:
		(void)!node_touch(
			lan.nodes[number], &touch, lan_now(&lan, number), NULL);
		break;
	default:
		(void)!node_set(lan.nodes[number], &write, lan_now(&lan, number), NULL);
	}
}

static void
disturb(void)
{
	unsigned a = some_node();
	unsigned b = some_node();

	switch (prng_below(&prng, 12)) {
	case 0:
		start(a);
		break;
	case 1:
		lan.wall_offset_ms[a] = prng_below(&prng, 2 * HOUR_MS) - HOUR_MS;
		break;
	case 2:
		lan.mute = prng_below(&prng, 2) == 0;
		break;
	case 3:
	case 4:
		if (a != b)
			lan_cut(&lan, a, b, prng_below(&prng, 3) != 0);
		break;
	default:
		break;
	}
}

static void
take_step(void)
{
	write_somewhere();
	disturb();
	if (prng_below(&prng, 2) == 0)
		lan_run_ms(&lan, prng_below(&prng, 3000));
	if (prng_below(&prng, 16) == 0)
		lan_run_ms(&lan, prng_below(&prng, 90000));
}

static void
mend_all(void)
{
	bool is_any_initialized = false;

	lan.mute = false;
	for (unsigned a = 1; a <= NODE_COUNT; a++)
		for (unsigned b = a + 1; b <= NODE_COUNT; b++)
			lan_cut(&lan, a, b, false);
	/* Nothing is kept, so the restarts may have lost every initialized state. */
	for (unsigned i = 1; i <= NODE_COUNT; i++)
		is_any_initialized |= node_init_state(lan.nodes[i]) != INIT_NONE;
	if (!is_any_initialized)
		ck_assert_int_eq(
			node_bootstrap(lan.nodes[1], lan_now(&lan, 1)), ERR_OK);
	lan_run_ms(&lan, MENDED_MS);
}

/* --- what must hold --- */

static void
expect_same_keys(unsigned a, unsigned b)
{
	struct bytes all = {0};
	struct item one = {0};
	struct item other = {0};
	bool is_there;

	do {
		is_there = node_next(lan.nodes[a], all, one.key, false, &one);
		ck_assert_int_eq(node_next(lan.nodes[b], all, other.key, false, &other),
			is_there);
		if (!is_there)
			return;
		ck_assert(bytes_equal(one.key, other.key));
		ck_assert(bytes_equal(one.value, other.value));
		ck_assert_uint_eq(one.version.stamp, other.version.stamp);
		ck_assert_uint_eq(one.version.hash, other.version.hash);
		ck_assert_str_eq(one.origin, other.origin);
	} while (is_there);
}

static void
expect_quiet(void)
{
	size_t applied[NODE_COUNT + 1];
	size_t stream_count = lan.stream_count;
	struct status status;

	for (unsigned i = 1; i <= NODE_COUNT; i++) {
		node_status(lan.nodes[i], &status);
		applied[i] = (size_t)status.records_applied;
	}
	lan_run_ms(&lan, MENDED_MS);
	ck_assert_uint_eq(lan.stream_count, stream_count);
	for (unsigned i = 1; i <= NODE_COUNT; i++) {
		node_status(lan.nodes[i], &status);
		ck_assert_uint_eq(status.records_applied, applied[i]);
		ck_assert(status.synced);
	}
}

START_TEST(whatever_happens_all_end_equal_and_quiet)
{
	prng_init(&prng, (uint64_t)_i);
	lan_init(&lan);
	for (unsigned i = 1; i <= NODE_COUNT; i++)
		start(i);
	lan_run_ms(&lan, 10000);
	for (size_t i = 0; i < STEP_COUNT; i++)
		take_step();
	mend_all();
	lan_expect_agreement(&lan);
	for (unsigned i = 1; i <= NODE_COUNT; i++) {
		expect_same_keys(1, i);
		for (unsigned j = 1; j <= NODE_COUNT; j++)
			ck_assert_int_eq(lan_state(&lan, i, j), MEMBER_ALIVE);
	}
	expect_quiet();
	lan_fini(&lan);
}
END_TEST

static void
add_mix(Suite *suite)
{
	TCase *tcase = add_case(suite, "mix");

	tcase_add_loop_test(tcase, whatever_happens_all_end_equal_and_quiet, 0, 20);
}

int
main(void)
{
	Suite *suite = suite_create("data_mix");

	add_mix(suite);
	return run_suite(suite);
}

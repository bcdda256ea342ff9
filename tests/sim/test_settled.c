/* SPDX-License-Identifier: MIT */
/*
 * Physics: three to seven hosts that settle writes and take locks at random, while
 * packets are lost, hosts are cut off, stop and start again, and clocks are wrong. Of
 * the writes on one version at most one is settled, and a lock has one holder.
 *
 * SEEDS and SEED in the environment say how many runs there are, and with which seed
 * the first one begins.
 */
#include <stdio.h>
#include <stdlib.h>

#include "gossip/request.h"
#include "scene.h"
#include "sim/world/traffic.h"

#include "run.h"

#define RUN_US (60 * SECOND_US)
#define SEED_COUNT 20

/* The first keys are counters, the others locks. */
#define COUNTER_COUNT 3
#define KEY_COUNT 5
#define WRITE_COUNT_MAX 4096

/* A program that has lost its lock, or its daemon, needs so long to end. */
#define END_US (5 * SECOND_US)

/* A program on a host. It does one thing at a time. */
struct program {
	struct host *host;
	struct settling *settling; /* NULL while it does nothing */
	size_t key;
	struct settle settle;
	char value[24];
	uint64_t until_us;
};

/* Who has a lock. */
struct holder {
	const struct program *program; /* NULL for nobody */
	struct version version;
	uint64_t until_us; /* when it ends; UINT64_MAX while all is well */
};

static struct scene {
	struct world *world;
	struct prng prng;
	struct program programs[16];
	size_t program_count;
	struct holder holders[KEY_COUNT];
	uint64_t replaced[KEY_COUNT][WRITE_COUNT_MAX]; /* versions, by settled writes */
	size_t settled_count[KEY_COUNT];
	size_t unknown_count[KEY_COUNT];
	size_t lock_count;
} scene;

static bool
is_in(unsigned one_in)
{
	return prng_below(&scene.prng, one_in) == 0;
}

static struct bytes
key_name(size_t key)
{
	static const char *const names[KEY_COUNT] = {"a", "b", "c", "lock1", "lock2"};

	return bytes_of_string(names[key]);
}

static bool
is_lock(size_t key)
{
	return key >= COUNTER_COUNT;
}

/* --- what programs do --- */

static void
begin(struct program *program, struct version version)
{
	struct host *host = program->host;
	uint64_t timeout_us = 100 * MS_US + prng_below(&scene.prng, 5 * SECOND_US);

	program->settle = (struct settle){
		.write = {.key = key_name(program->key),
			.value = bytes_of_string(program->value),
			.if_version = version,
			.if_absent = version.stamp == 0,
			.is_ephemeral = is_lock(program->key)},
	};
	program->until_us = scene.world->network.now_us + timeout_us;
	if (node_settle(host->node, &program->settle, host_now(host),
		    &program->settling) != ERR_OK)
		program->settling = NULL;
	traffic_settle(host);
}

static void
raise_counter(struct program *program)
{
	struct item item;
	struct version version = {0};
	unsigned long count = 0;

	if (node_get(program->host->node, key_name(program->key), false, &item) ==
		ERR_OK) {
		char text[24] = "";

		memcpy(text, item.value.data, item.value.len);
		count = strtoul(text, NULL, 10);
		version = item.version;
	}
	snprintf(program->value, sizeof(program->value), "%lu", count + 1);
	begin(program, version);
}

static void
use_lock(struct program *program)
{
	struct holder *holder = &scene.holders[program->key];
	struct host *host = program->host;

	if (holder->program != program ||
		holder->until_us <= scene.world->network.now_us) {
		begin(program, (struct version){0});
	} else if (holder->until_us == UINT64_MAX) {
		node_release(host->node, key_name(program->key), holder->version,
			host_now(host));
		traffic_settle(host);
		holder->program = NULL;
	} else {
		/* Its daemon has started again. */
		begin(program, holder->version);
	}
}

/* --- what must be --- */

static void
on_settled_counter(size_t key, uint64_t replaced)
{
	size_t *count = &scene.settled_count[key];

	for (size_t i = 0; i < *count; i++)
		ck_assert_msg(scene.replaced[key][i] != replaced,
			"two writes on one version are settled");
	ck_assert_uint_lt(*count, WRITE_COUNT_MAX);
	scene.replaced[key][(*count)++] = replaced;
}

static void
on_locked(const struct program *program, struct version version)
{
	struct holder *holder = &scene.holders[program->key];

	ck_assert_msg(holder->program == NULL || holder->program == program ||
			      holder->until_us <= scene.world->network.now_us,
		"%s has the lock that %s has", program->host->name,
		holder->program->host->name);
	*holder = (struct holder){program, version, UINT64_MAX};
	scene.lock_count++;
}

static void
look_at_program(struct program *program)
{
	struct host *host = program->host;
	struct settled settled;
	bool is_late = scene.world->network.now_us >= program->until_us;

	if (host->node == NULL || program->settling == NULL)
		return;
	settled = node_settled(host->node, program->settling);
	if (!settled.is_done && settled.failure == ERR_OK && !is_late)
		return;
	if (settled.is_done && is_lock(program->key))
		on_locked(program, settled.version);
	else if (settled.is_done)
		on_settled_counter(program->key, program->settle.write.if_version.hash);
	else if (settled.version.stamp != 0)
		scene.unknown_count[program->key]++;
	node_end_settle(host->node, program->settling, host_now(host));
	traffic_settle(host);
	program->settling = NULL;
}

/* The daemon has told the program that its lock is lost, or has ended. */
static void
lose(struct holder *holder)
{
	if (holder->program != NULL && holder->until_us == UINT64_MAX)
		holder->until_us = scene.world->network.now_us + END_US;
}

static void
on_lost(struct observer *observer, const struct host *host, struct bytes key)
{
	(void)observer;
	for (size_t i = 0; i < KEY_COUNT; i++)
		if (bytes_equal(key, key_name(i)) && scene.holders[i].program != NULL &&
			scene.holders[i].program->host == host)
			lose(&scene.holders[i]);
}

static struct observer observer = {.lost = on_lost};

/* --- faults --- */

static void
stop_or_start(void)
{
	struct world *world = scene.world;
	struct host *host = world->hosts[prng_below(&scene.prng, world->count)];

	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node == NULL) {
			host_restart(world->hosts[i]);
			return;
		}
	for (size_t i = 0; i < scene.program_count; i++)
		if (scene.programs[i].host == host)
			scene.programs[i].settling = NULL;
	for (size_t i = 0; i < KEY_COUNT; i++)
		if (scene.holders[i].program != NULL &&
			scene.holders[i].program->host == host)
			lose(&scene.holders[i]);
	host_stop(host);
	if (is_in(2))
		host_restart(host);
}

static void
cut_one_way(const struct host *from)
{
	size_t to = (size_t)prng_below(&scene.prng, scene.world->count);

	paths_own(&scene.world->paths, from->index, to)->cut = true;
}

static void
strike(void)
{
	struct world *world = scene.world;
	struct host *host = world->hosts[prng_below(&scene.prng, world->count)];

	switch (prng_below(&scene.prng, 7)) {
	case 0:
		host->side = host->side == 0 ? 1 + (unsigned)host->index % 2 : 0;
		break;
	case 1:
		for (size_t i = 0; i < world->count; i++)
			world->hosts[i]->side = 0;
		break;
	case 2:
		host->loss = is_in(2) ? 0 : prng_unit(&scene.prng) / 2;
		break;
	case 3:
		host_set_clock(
			host, (int64_t)prng_below(&scene.prng, 7200 * SECOND_MS) -
				      3600 * (int64_t)SECOND_MS);
		break;
	case 4:
		cut_one_way(host);
		break;
	case 5:
		paths_clear(&world->paths);
		break;
	default:
		stop_or_start();
		break;
	}
}

/* --- a run --- */

static void
set_up_with(uint64_t seed)
{
	struct path path = scene_local();

	scene = (struct scene){0};
	prng_init(&scene.prng, seed);
	path.loss = is_in(2) ? 0 : prng_unit(&scene.prng) / 10;
	path.duplicate = is_in(2) ? 0 : prng_unit(&scene.prng) / 10;
	path.reorder = is_in(2) ? 0 : prng_unit(&scene.prng) / 10;
	path.reorder_us = 20 * MS_US;
	scene.world = world_new(&path, seed);
	scene.world->settings.keeps = true;
	world_observe(scene.world, &observer);
	scene_fill(scene.world, 3 + (size_t)prng_below(&scene.prng, 5));
	scene.program_count = 2 * scene.world->count;
	for (size_t i = 0; i < scene.program_count; i++)
		scene.programs[i].host = scene.world->hosts[i / 2];
}

static void
step(void)
{
	struct program *program =
		&scene.programs[prng_below(&scene.prng, scene.program_count)];

	world_run(scene.world, prng_below(&scene.prng, 20 * MS_US));
	for (size_t i = 0; i < scene.program_count; i++)
		look_at_program(&scene.programs[i]);
	if (program->host->node == NULL || program->settling != NULL)
		return;
	program->key = (size_t)prng_below(&scene.prng, KEY_COUNT);
	if (is_lock(program->key))
		use_lock(program);
	else
		raise_counter(program);
}

static size_t
count_settled(void)
{
	size_t count = 0;

	for (size_t key = 0; key < COUNTER_COUNT; key++)
		count += scene.settled_count[key];
	return count;
}

static void
run(bool has_faults)
{
	while (scene.world->network.now_us < RUN_US) {
		step();
		if (has_faults && is_in(100))
			strike();
	}
	world_check(scene.world);
}

static uint64_t
number_of(const char *name, uint64_t usual)
{
	const char *text = getenv(name);

	return text == NULL ? usual : strtoull(text, NULL, 10);
}

START_TEST(one_write_on_a_version_is_settled_and_a_lock_has_one_holder)
{
	uint64_t seed = number_of("SEED", 1) + (uint64_t)_i;

	set_up_with(seed);
	run(true);
	ck_assert_uint_gt(count_settled(), 0);
	if (getenv("SEEDS") != NULL)
		printf("# seed %lu: %zu settled, %zu locks\n", (unsigned long)seed,
			count_settled(), scene.lock_count);
	world_free(scene.world);
}
END_TEST

/* Packets are lost all the same. */
START_TEST(without_faults_each_settled_write_counts)
{
	struct item item;

	set_up_with((uint64_t)_i);
	run(false);
	for (size_t key = 0; key < COUNTER_COUNT; key++) {
		size_t settled_count = scene.settled_count[key];
		char text[24] = "";
		size_t count;

		ck_assert_int_eq(node_get(scene.world->hosts[0]->node, key_name(key),
					 false, &item),
			ERR_OK);
		memcpy(text, item.value.data, item.value.len);
		count = strtoul(text, NULL, 10);
		ck_assert_uint_ge(count + 1, settled_count);
		ck_assert_uint_le(count,
			settled_count + scene.unknown_count[key] + scene.program_count);
		if (getenv("SEEDS") != NULL)
			printf("# %zu settled, %zu unknown, %zu at the end\n",
				settled_count, scene.unknown_count[key], count);
	}
	world_free(scene.world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("settled");
	TCase *core = add_case(suite, "core");

	tcase_add_loop_test(core,
		one_write_on_a_version_is_settled_and_a_lock_has_one_holder, 0,
		(int)number_of("SEEDS", SEED_COUNT));
	tcase_add_loop_test(core, without_faults_each_settled_write_counts, 0, 2);
	return run_suite(suite);
}

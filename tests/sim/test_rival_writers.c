/* SPDX-License-Identifier: MIT */
/* Physics: eight hosts with a round trip of 2 to 20 ms and a flush of 5 ms. All that
 * are healthy write one key, a third of the time with a value that needs TCP. */
#include <stdio.h>

#include "sim/runs/half_broken.h"
#include "voting.h"

#include "run.h"

#define HOST_COUNT 8
#define SEED_COUNT 10
#define PAUSE_MAX_US (2 * SECOND_US)
#define TIMEOUT_US (5 * SECOND_US)

static struct world *world;
static struct faults faults;
static struct half_broken bad;

static struct writer_client {
	struct settling *settling;
	uint64_t at_us; /* when its write has begun, or the next one will */
} clients[HOST_COUNT];

static size_t done_count;
static size_t unknown_count;
static uint64_t longest_us;

static void
advance(struct host *host)
{
	static const uint8_t large[3000];
	struct writer_client *client = &clients[host->index];
	struct settle write = write_of("key", "small");
	uint64_t now_us = world->network.now_us;
	struct settled settled;

	if (client->settling == NULL) {
		if (now_us < client->at_us)
			return;
		if (faults_one_in(&faults, 3))
			write.write.value = bytes_of(large, sizeof(large));
		*client = (struct writer_client){begin(host, write), now_us};
	}
	if (now_us - client->at_us > longest_us)
		longest_us = now_us - client->at_us;
	settled = node_settled(host->node, client->settling);
	if (!settled.is_done && settled.failure == ERR_OK)
		return;
	if (finish(host, client->settling, 0) == ERR_OK)
		done_count++;
	else
		unknown_count++;
	*client = (struct writer_client){
		.at_us = now_us + faults_draw(&faults, PAUSE_MAX_US)};
}

static void
write_for(uint64_t span_us)
{
	for (uint64_t us = 0; us < span_us; us += MS_US) {
		if (bad.host != NULL && us % (50 * MS_US) == 0)
			half_broken_step(&bad);
		for (size_t i = 0; i < HOST_COUNT; i++)
			if (world->hosts[i] != bad.host &&
				world->hosts[i]->node != NULL)
				advance(world->hosts[i]);
		world_run(world, MS_US);
	}
}

/* No host is half broken with BREAKAGE_COUNT. */
static void
run_seed(enum breakage breakage, uint64_t seed)
{
	struct host *victim;

	world = voting_world(HOST_COUNT, seed);
	world->paths.usual.delay = delay_uniform(MS_US, 10 * MS_US);
	world->flush_us = 5 * MS_US;
	world_run(world, 10 * SECOND_US);
	faults = (struct faults){.world = world};
	prng_init(&faults.prng, seed);
	memset(clients, 0, sizeof(clients));
	victim = find_voter(world, 4);
	bad.host = NULL;
	if (breakage != BREAKAGE_COUNT)
		half_broken_begin(&bad, &faults, find_voter(world, seed % 4), breakage);
	write_for(15 * SECOND_US);
	host_crash(victim);
	write_for(15 * SECOND_US);
	world_check(world);
	world_free(world);
}

/* Reservations expire and voters change, so an unknown outcome remains possible. */
START_TEST(rival_writes_succeed_beside_a_bad_voter_and_a_crash)
{
	for (uint64_t seed = 1; seed <= SEED_COUNT; seed++)
		run_seed((enum breakage)_i, seed);
	fprintf(stderr,
		"# a voter %s: %zu writes succeed, within %.1f s, and %zu are "
		"unknown\n",
		bad.host != NULL ? bad.text : "only crashes", done_count,
		(double)longest_us / SECOND_US, unknown_count);
	ck_assert_uint_lt(1000 * unknown_count, done_count);
	ck_assert_uint_lt(longest_us, TIMEOUT_US);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("rival_writers");
	TCase *core = add_case(suite, "core");

	tcase_add_loop_test(core, rival_writes_succeed_beside_a_bad_voter_and_a_crash,
		0, BREAKAGE_COUNT + 1);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
/*
 * What encryption adds in the simulator. Physics: a constant 10 ms one way, unless a
 * test says otherwise.
 */
#include "gossip/membership/distance.h"
#include "gossip/node_parts.h"
#include "scene.h"
#include "sim/checks/death_check.h"
#include "sim/runs/spread.h"
#include "sim/setup/cluster.h"
#include "sim/world/link.h"

#include "run.h"

#define ONE_WAY_US (10 * MS_US)

static const struct path plain = {.delay = {DELAY_UNIFORM, ONE_WAY_US, ONE_WAY_US}};

/* Records when things first happen. */
struct timeline {
	struct observer observer;
	uint64_t first_us[SIGHT_HANDSHAKE + 1];
};

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct timeline *timeline = (struct timeline *)observer;

	(void)peer;
	(void)bytes;
	if (timeline->first_us[sight] == 0)
		timeline->first_us[sight] = host->world->network.now_us;
}

/* The second host has just started, with the first as its seed. */
static struct world *
joining_new(const struct path *path, bool is_encrypted, struct timeline *timeline)
{
	struct world *world = world_new(path, 1);

	world->is_encrypted = is_encrypted;
	world_add(world);
	world_run(world, SECOND_US);
	*timeline = (struct timeline){.observer = {.seen = on_seen}};
	world_observe(world, &timeline->observer);
	world->settings.seed_count = 1;
	world_add(world);
	return world;
}

static uint64_t
between_us(const struct timeline *timeline, enum sight from, enum sight to)
{
	ck_assert_uint_ne(timeline->first_us[to], 0);
	return timeline->first_us[to] - timeline->first_us[from];
}

START_TEST(a_handshake_delays_the_first_datagram_and_each_stream_by_a_round_trip)
{
	uint64_t datagram_us[2];
	uint64_t stream_us[2];

	for (size_t i = 0; i < 2; i++) {
		struct timeline timeline;
		struct world *world = joining_new(&plain, i == 1, &timeline);

		world_run(world, SECOND_US);
		datagram_us[i] = between_us(&timeline, SIGHT_SENT, SIGHT_RECEIVED);
		stream_us[i] = between_us(&timeline, SIGHT_RECEIVED, SIGHT_HEARD);
		ck_assert_uint_eq(world->network.handshake_datagrams_sent, 2 * i);
		world_free(world);
	}
	ck_assert_uint_eq(datagram_us[0], ONE_WAY_US);
	ck_assert_uint_eq(datagram_us[1], 3 * ONE_WAY_US);
	ck_assert_uint_eq(stream_us[1], stream_us[0] + 2 * ONE_WAY_US);
}
END_TEST

START_TEST(the_first_datagram_crosses_a_slow_and_congested_link)
{
	const struct path far = {.delay = delay_uniform(SECOND_US, SECOND_US)};
	struct timeline timeline;
	struct world *world = joining_new(&far, true, &timeline);

	while (timeline.first_us[SIGHT_SENT] == 0)
		world_run(world, MS_US);
	/* The RESPONSE and the datagram each wait in a queue for 0.9 s. */
	for (size_t i = 0; i < 2; i++) {
		world->hosts[i]->bytes_per_s = 8000;
		world->hosts[i]->link_free_us =
			world->network.now_us + (1 + i) * 1900 * MS_US;
	}
	world_run(world, 8 * SECOND_US);
	ck_assert_uint_le(
		between_us(&timeline, SIGHT_SENT, SIGHT_RECEIVED), 5 * SECOND_US);
	world_free(world);
}
END_TEST

/* A ping of 21 bytes and an ACK of 12, each with 25 for encryption and 28 for IP and
 * UDP; the state in the ping may take a byte more. */
START_TEST(packets_have_their_real_size)
{
	struct world *world = scene_new_encrypted(&plain, 2, 1);
	struct network before;

	world_run(world, 10 * SECOND_US);
	before = world->network;
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_eq(world->network.datagrams_sent - before.datagrams_sent, 40);
	ck_assert_double_eq_tol((world->network.bytes_sent - before.bytes_sent) / 20,
		21 + 12 + 2 * (25 + 28), 1.5);
	world_free(world);
}
END_TEST

static struct world *
lossy_new(void)
{
	const struct path lossy = {.delay = delay_uniform(300, 1000), .loss = 0.25};

	return scene_new_encrypted(&lossy, 64, 1);
}

/* A ping that has waited for a handshake is no measure for the timeouts of requests. */
START_TEST(handshakes_under_loss_do_not_slow_down_later_writes)
{
	struct world *world = lossy_new();
	struct spread spread;

	world_run(world, 7 * SECOND_US);
	spread_init(&spread, world, 0);
	for (size_t i = 0; i < 30; i++) {
		spread_write(&spread, i, 64);
		world_run(world, 150 * MS_US);
		ck_assert(spread_is_complete(world, &spread));
	}
	spread_fini(&spread);
	world_free(world);
}
END_TEST

/* Several pings can wait for the same handshake, and seem to confirm a long round trip.
 */
START_TEST(handshakes_under_loss_do_not_slow_down_failure_detection)
{
	struct world *world = lossy_new();
	struct message farthest;

	world_run(world, 15 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		ck_assert(!members_tell_farthest(&world->hosts[i]->node->members,
			host_now(world->hosts[i]).mono_us, &farthest));
	world_free(world);
}
END_TEST

/* At 80 % loss, a handshake with a suspect or a relay rarely completes. */
START_TEST(a_lossy_host_declares_no_healthy_member_dead)
{
	const struct path local = scene_local();
	struct world *world = scene_new_encrypted(&local, 100, 1);
	struct death_check deaths;

	death_check_init(&deaths, world);
	for (size_t i = 50; i < 53; i++) {
		world->hosts[i]->degraded = true;
		world->hosts[i]->loss = 0.8;
	}
	world_run(world, 20 * SECOND_US);
	ck_assert_uint_eq(deaths.false_deaths, 0);
	world_unobserve(world, &deaths.observer);
	death_check_fini(&deaths);
	world_free(world);
}
END_TEST

/* The seeds demand cookies, so some of them get a newcomer's ping after its record. The
 * records of all members take 15 kB. */
START_TEST(cookies_do_not_break_up_a_mass_join)
{
	const struct path local = scene_local();
	struct world *world = world_new(&local, 1);
	double before;

	world->is_encrypted = true;
	while (world->count < 3) {
		world_add(world);
		world->settings.seed_count = world->count;
	}
	world_run(world, 5 * SECOND_US);
	before = world->network.bytes_sent;
	while (world->count < 300)
		world_add(world);
	ck_assert(world_run_until(world, world_knows_all, NULL, SECOND_US));
	ck_assert_double_le((world->network.bytes_sent - before) / 300, 2 * 15000);
	world_free(world);
}
END_TEST

START_TEST(an_encrypted_run_repeats)
{
	const struct path lossy = {.delay = delay_uniform(300, 1000), .loss = 0.1};
	uint64_t traces[2];

	for (size_t i = 0; i < 2; i++) {
		struct world *world = scene_new_encrypted(&lossy, 8, 1);

		traces[i] = world->network.trace;
		world_free(world);
	}
	ck_assert_uint_eq(traces[0], traces[1]);
}
END_TEST

START_TEST(spokes_reach_only_hubs)
{
	struct world *world = scene_new_encrypted(&plain, 4, 1);
	struct host **hosts = world->hosts;

	world->paths.hub_count = 2;
	paths_set_cut(&world->paths, 1, 3, true);
	for (size_t i = 0; i < 4; i++)
		for (size_t j = 0; j < 4; j++)
			ck_assert(link_is_open(hosts[i], hosts[j]) ==
				  (i == j || (i + j != 2 + 3 && i + j != 1 + 3)));
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("handshake");
	TCase *tcase = add_case(suite, "handshake");

	tcase_add_test(tcase,
		a_handshake_delays_the_first_datagram_and_each_stream_by_a_round_trip);
	tcase_add_test(tcase, the_first_datagram_crosses_a_slow_and_congested_link);
	tcase_add_test(tcase, packets_have_their_real_size);
	tcase_add_test(tcase, handshakes_under_loss_do_not_slow_down_later_writes);
	tcase_add_test(tcase, handshakes_under_loss_do_not_slow_down_failure_detection);
	tcase_add_test(tcase, a_lossy_host_declares_no_healthy_member_dead);
	tcase_add_test(tcase, cookies_do_not_break_up_a_mass_join);
	tcase_add_test(tcase, an_encrypted_run_repeats);
	tcase_add_test(tcase, spokes_reach_only_hubs);
	return run_suite(suite);
}

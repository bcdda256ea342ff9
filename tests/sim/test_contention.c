/* SPDX-License-Identifier: MIT */
/* Physics: three to thirty hosts with disks, with the round trip and the flush time of
 * each case. Nine clients increment one counter by conditional quorum writes, or
 * hundreds overwrite one key. */
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "voting.h"

#include "run.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

#define CLIENT_COUNT 9
#define TIMEOUT_US (5 * SECOND_US)

static const struct setting {
	size_t host_count;
	uint64_t rtt_us;
	uint64_t flush_us;
	bool reads_each_time; /* otherwise only after a conflict */
} settings[] = {
	{3, 10 * MS_US, MS_US, false},
	{3, 10 * MS_US, MS_US, true},
	{7, 10 * MS_US, MS_US, false},
	{7, 10 * MS_US, MS_US, true},
	{3, MS_US, MS_US, false},
	{3, MS_US, 30 * MS_US, false},
	{3, 10 * MS_US, 30 * MS_US, true},
	{7, MS_US, 600 * MS_US, false},
};

struct client {
	struct host *host;
	struct settling *settling;
	bool is_reading;
	uint64_t began_us;
	unsigned long value;
	struct version version;
	unsigned long increment_count;
};

static void
ask(struct client *client, bool is_reading)
{
	char value[24];
	struct settle settle;

	snprintf(value, sizeof(value), "%lu", client->value + 1);
	settle = write_of("key", value);
	settle.kind = is_reading ? SETTLE_KIND_GET : SETTLE_KIND_SET;
	if (!is_reading)
		settle.write.if_version = client->version;
	client->is_reading = is_reading;
	client->began_us = world->network.now_us;
	client->settling = begin(client->host, settle);
}

static void
read_counter(struct client *client)
{
	char text[24] = "";
	struct item item;

	ck_assert_int_eq(
		node_get(client->host->node, bytes_of_string("key"), false, &item),
		ERR_OK);
	memcpy(text, item.value.data, item.value.len);
	client->value = strtoul(text, NULL, 10);
	client->version = item.version;
}

static void
advance(struct client *client, bool reads_each_time)
{
	struct settled settled = node_settled(client->host->node, client->settling);
	bool is_late = world->network.now_us - client->began_us >= TIMEOUT_US;

	if (!settled.is_done && settled.failure == ERR_OK && !is_late)
		return;
	ck_assert_msg(settled.failure != ERR_TIMEOUT,
		"an outcome is unknown before the timeout");
	(void)finish(client->host, client->settling, 0);
	if (settled.is_done && client->is_reading) {
		read_counter(client);
	} else if (settled.is_done) {
		client->value++;
		client->version = settled.version;
		client->increment_count++;
	}
	ask(client, !settled.is_done || (!client->is_reading && reads_each_time));
}

START_TEST(no_outcome_is_unknown_and_every_client_makes_progress)
{
	const struct setting *setting = &settings[(size_t)_i % countof(settings)];
	struct client clients[CLIENT_COUNT] = {0};
	unsigned long total = 0;

	world = voting_world(setting->host_count, (uint64_t)_i);
	world->paths.usual.delay =
		delay_uniform(setting->rtt_us / 2, setting->rtt_us / 2);
	world->flush_us = setting->flush_us;
	world_run(world, 20 * SECOND_US);
	ck_assert_int_eq(quorum_write(world->hosts[0], "0", TIMEOUT_US), ERR_OK);
	for (size_t i = 0; i < CLIENT_COUNT; i++) {
		clients[i].host = world->hosts[i % world->count];
		ask(&clients[i], true);
	}
	for (uint64_t us = 0; us < 10 * SECOND_US; us += 200) {
		world_run(world, 200);
		for (size_t i = 0; i < CLIENT_COUNT; i++)
			advance(&clients[i], setting->reads_each_time);
	}
	for (size_t i = 0; i < CLIENT_COUNT; i++) {
		total += clients[i].increment_count +
			 (finish(clients[i].host, clients[i].settling, TIMEOUT_US) ==
					 ERR_OK &&
				 !clients[i].is_reading);
	}
	for (size_t i = 0; i < CLIENT_COUNT; i++)
		ck_assert(clients[i].increment_count > 0 ||
			  setting->flush_us > 100 * MS_US);
	ck_assert_int_eq(quorum_read(clients[0].host), ERR_OK);
	read_counter(&clients[0]);
	ck_assert_uint_eq(clients[0].value, total);
}
END_TEST

/* --- a crowd that writes one key without conditions --- */

#define CROWD_COUNT 300

struct crowd {
	size_t host_count;
	uint64_t rtt_us;
	uint64_t flush_us;
	uint64_t timeout_us;
};

/* By host. */
static size_t done_counts[CROWD_COUNT];
static size_t timeout_counts[CROWD_COUNT];

static void
write_again(struct client *client, uint64_t timeout_us)
{
	struct host *host = client->host;

	if (client->settling != NULL) {
		if (!node_settled(host->node, client->settling).is_done &&
			world->network.now_us - client->began_us < timeout_us)
			return;
		if (finish(host, client->settling, 0) == ERR_OK)
			done_counts[host->index]++;
		else
			timeout_counts[host->index]++;
	}
	client->began_us = world->network.now_us;
	client->settling = begin(host, write_of("key", "x"));
}

static size_t
sum_of(const size_t *counts)
{
	size_t sum = 0;

	for (size_t i = 0; i < world->count; i++)
		sum += counts[i];
	return sum;
}

static void
run_crowd(const struct crowd *crowd)
{
	struct client clients[CROWD_COUNT] = {0};

	memset(done_counts, 0, sizeof(done_counts));
	memset(timeout_counts, 0, sizeof(timeout_counts));
	world = voting_world(crowd->host_count, 1);
	world->paths.usual.delay =
		delay_uniform(crowd->rtt_us / 3, 2 * crowd->rtt_us / 3);
	world->flush_us = crowd->flush_us;
	world_run(world, 20 * SECOND_US);
	for (size_t i = 0; i < CROWD_COUNT; i++)
		clients[i].host = world->hosts[i % world->count];
	for (uint64_t us = 0; us < 15 * SECOND_US; us += MS_US) {
		/* Clients that begin together would also time out together. */
		for (size_t i = 0;
			i < CROWD_COUNT && i * crowd->timeout_us <= us * CROWD_COUNT;
			i++)
			write_again(&clients[i], crowd->timeout_us);
		world_run(world, MS_US);
	}
	fprintf(stderr, "# %zu hosts: %zu writes, %zu timeouts\n", world->count,
		sum_of(done_counts), sum_of(timeout_counts));
}

static const struct crowd crowds[] = {
	{3, 300, MS_US, 2 * SECOND_US},
	{7, MS_US, 2 * MS_US, 5 * SECOND_US},
	{30, MS_US, MS_US, 5 * SECOND_US},
	{3, 2 * MS_US, 4 * MS_US, 5 * SECOND_US},
};

START_TEST(a_crowd_takes_turns)
{
	run_crowd(&crowds[_i]);
	ck_assert_uint_le(sum_of(timeout_counts), sum_of(done_counts) / 100);
	for (size_t i = 0; i < world->count; i++) {
		ck_assert_uint_ge(
			done_counts[i], sum_of(done_counts) / world->count / 2);
		ck_assert(!view_of(world->hosts[i]).is_stalled[OPERATION_WRITE]);
	}
}
END_TEST

/* A write takes 25 ms, so no order can serve 300 within the timeout. */
START_TEST(a_crowd_that_is_too_large_makes_progress_and_is_reported)
{
	run_crowd(&(struct crowd){3, 10 * MS_US, 5 * MS_US, 2 * SECOND_US});
	ck_assert_uint_ge(sum_of(done_counts), 300);
	for (size_t i = 0; i < world->count; i++)
		ck_assert(view_of(world->hosts[i]).is_stalled[OPERATION_WRITE]);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("contention");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(
		core, no_outcome_is_unknown_and_every_client_makes_progress, 0, 16);
	tcase_add_loop_test(core, a_crowd_takes_turns, 0, countof(crowds));
	tcase_add_test(core, a_crowd_that_is_too_large_makes_progress_and_is_reported);
	return run_suite(suite);
}

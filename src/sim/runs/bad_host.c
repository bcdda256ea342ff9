/* SPDX-License-Identifier: MIT */
#include "sim/runs/bad_host.h"

#include <stdcountof.h>
#include <stddef.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "sim/world/recording.h"
#include "sim/world/traffic.h"

#define DURATION_US (35 * SECOND_US)
#define LEAVE_MAX_US (20 * SECOND_US)
#define LEAVING_US (3500 * MS_US)

/* A value of this size needs TCP. */
static const uint8_t large[4000];

static void
begin(struct bad_host_client *client)
{
	struct host *host = client->host;

	snprintf(client->key, sizeof(client->key), "%s/%s",
		client->is_lock ? "lock" : "key", host->name);
	client->began_us = host->world->network.now_us;
	/* A host whose state is full refuses at once. */
	(void)node_settle(host->node,
		&(struct settle){.write = {.key = bytes_of_string(client->key),
					 .value = bytes_of_string("value"),
					 .is_ephemeral = client->is_lock}},
		host_now(host), &client->settling);
}

static void
look(struct bad_host_run *run, struct bad_host_client *client)
{
	struct host *host = client->host;
	struct settled settled = node_settled(host->node, client->settling);
	bool has_result = settled.is_done || settled.failure != ERR_OK;

	if (!has_result &&
		host->world->network.now_us - client->began_us < run->timeout_us)
		return;
	node_end_settle(host->node, client->settling, host_now(host));
	client->settling = NULL;
	if (settled.is_done && client->is_lock)
		node_release(host->node, bytes_of_string(client->key), settled.version,
			host_now(host));
	if (has_result && settled.failure != ERR_TIMEOUT)
		outcome_check_result(run->check, host, client->is_lock);
	else
		outcome_check_timeout(
			run->check, host, client->is_lock, client->began_us);
}

static void
step_client(struct bad_host_run *run, struct bad_host_client *client)
{
	if (client->host->stalled)
		return;
	if (client->settling != NULL)
		look(run, client);
	else if (faults_one_in(run->bad.faults, 10))
		begin(client);
	traffic_settle(client->host);
}

void
bad_host_init(
	struct bad_host_run *run, struct faults *faults, struct outcome_check *check)
{
	const struct world *world = faults->world;
	size_t first = (size_t)faults_draw(faults, world->count);
	struct host *bad = world->hosts[first];
	struct host *user = world->hosts[(first + 1) % world->count];
	uint64_t leave_us = world->network.now_us + faults_draw(faults, LEAVE_MAX_US);
	bool is_clean = faults_one_in(faults, 2);

	*run = (struct bad_host_run){
		.check = check,
		.clients = {{.host = bad}, {.host = bad, .is_lock = true},
			{.host = user}, {.host = user, .is_lock = true}},
		.leave_us = is_clean ? leave_us : DEADLINE_NONE,
		.stop_us = leave_us + LEAVING_US,
	};
	run->timeout_us = faults_one_in(faults, 4) ? SECOND_US : 5 * SECOND_US;
	if (world->count > 2 && faults_one_in(faults, 2))
		run->leaver = world->hosts[(first + 2) % world->count];
	half_broken_begin(&run->bad, faults, bad,
		(enum breakage)faults_draw(faults, BREAKAGE_COUNT));
	half_broken_vary(
		&run->bad, faults_one_in(faults, 4) ? 1 : prng_unit(&faults->prng));
	/* It only makes the states differ, and the checks hold without it. */
	(void)host_ask(user, (struct input){.kind = INPUT_SET,
				     .key = bytes_of_string("large"),
				     .bytes = bytes_of(large, sizeof(large))});
}

bool
bad_host_step(struct bad_host_run *run)
{
	uint64_t now_us = run->bad.host->world->network.now_us;

	half_broken_step(&run->bad);
	for (size_t i = 0; i < countof(run->clients); i++)
		step_client(run, &run->clients[i]);
	if (run->leaver != NULL && now_us >= run->leave_us) {
		faults_note(run->bad.faults, run->leaver, "leaves");
		(void)host_ask(run->leaver, (struct input){.kind = INPUT_LEAVE});
		run->leave_us = DEADLINE_NONE;
	}
	if (run->leaver != NULL && now_us >= run->stop_us)
		faults_stop(run->bad.faults, run->leaver, false);
	return now_us - run->bad.began_us < DURATION_US;
}

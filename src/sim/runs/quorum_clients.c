/* SPDX-License-Identifier: MIT */
#include "sim/runs/quorum_clients.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "format/lease_terms.h"
#include "gossip/types.h"
#include "sim/world/recording.h"
#include "sim/world/traffic.h"

#define TIMEOUT_US (5 * SECOND_US)

/* By how much the clocks of a holder and a voter may differ in one lease. */
#define DRIFT_US (31 * MS_US)

static bool
is_in(struct clients *clients, unsigned one_in)
{
	return prng_below(&clients->prng, one_in) == 0;
}

static uint64_t
now_us(const struct client *client)
{
	return client->host->world->network.now_us;
}

static bool
is_lock(const struct client *client)
{
	return client->state >= CLIENT_ACQUIRING;
}

static const char *
name_of(const struct client *client)
{
	return client->keys
		->names[client->key + (is_lock(client) ? REGISTER_COUNT : 0)];
}

static struct bytes
key_of(const struct client *client)
{
	return bytes_of_string(name_of(client));
}

static struct bytes
data_key_of(const struct client *client)
{
	return bytes_of_string(
		client->keys->names[REGISTER_COUNT + LOCK_COUNT + client->key]);
}

static struct register_check *
register_of(const struct client *client)
{
	return &client->keys->registers[client->key];
}

static struct lock_check *
lock_of(const struct client *client)
{
	return &client->keys->locks[client->key];
}

static void
note(const struct clients *clients, const struct client *client, const char *what,
	uint64_t stamp)
{
	run_log_note(clients->log, "%s %s: %s %" PRIx64, client->host->name,
		name_of(client), what, stamp);
}

static struct version
version_of(const struct client *client, struct bytes key)
{
	struct item item;

	return node_get(client->host->node, key, false, &item) == ERR_OK
		       ? item.version
		       : (struct version){0};
}

void
clients_init(struct clients *clients, struct outcome_check *outcomes, uint64_t seed)
{
	struct run_log *log = outcomes->log;

	*clients = (struct clients){.log = log, .outcomes = outcomes};
	prng_init(&clients->prng, seed);
	clients->evicts = is_in(clients, 2);
	for (unsigned id = 0; id < KEY_SET_COUNT; id++) {
		struct key_set *keys = &clients->key_sets[id];

		for (unsigned i = 0; i < REGISTER_COUNT; i++) {
			snprintf(keys->names[i], sizeof(*keys->names), "%u/key%u", id,
				i);
			keys->registers[i] = (struct register_check){
				.log = log, .key = keys->names[i]};
		}
		for (unsigned i = 0; i < LOCK_COUNT; i++) {
			char *name = keys->names[REGISTER_COUNT + i];

			snprintf(name, sizeof(*keys->names), "%u/lock%u", id, i);
			snprintf(keys->names[REGISTER_COUNT + LOCK_COUNT + i],
				sizeof(*keys->names), "%u/data%u", id, i);
			keys->locks[i] = (struct lock_check){.log = log, .key = name};
		}
	}
}

void
clients_fini(struct clients *clients)
{
	for (size_t id = 0; id < KEY_SET_COUNT; id++) {
		for (size_t i = 0; i < REGISTER_COUNT; i++)
			register_check_fini(&clients->key_sets[id].registers[i]);
		for (size_t i = 0; i < LOCK_COUNT; i++)
			lock_check_fini(&clients->key_sets[id].locks[i]);
	}
}

/* --- holding a lock --- */

static void
hold(struct client *client, const struct lock_view *lock)
{
	uint64_t until_us = host_when(client->host, lock->until_us) - DRIFT_US;

	client->state = CLIENT_HOLDING;
	client->lock = *lock;
	client->lock.until_us = until_us;
	lock_check_hold(lock_of(client), lock->token, until_us);
}

void
client_release(struct clients *clients, struct client *client)
{
	note(clients, client, "releases", client->lock.token);
	lock_check_hold(lock_of(client), client->lock.token, 0);
	client->state = CLIENT_RELEASING;
	node_release(client->host->node, key_of(client), client->lock.version,
		host_now(client->host));
	traffic_settle(client->host);
}

static void
on_granted(struct clients *clients, struct client *client, struct version version)
{
	struct lock_view lock = node_lock(client->host->node, key_of(client));

	if (lock.state != LOCK_HELD || lock.version.hash != version.hash) {
		client->state = CLIENT_IDLE;
	} else if (client->state == CLIENT_ACQUIRING) {
		note(clients, client, "holds", lock.token);
		lock_check_grant(lock_of(client), lock.token,
			version_of(client, data_key_of(client)).stamp);
		hold(client, &lock);
		clients->lock_count++;
		client->data = 0;
		client->release_us =
			now_us(client) +
			prng_below(&clients->prng,
				is_in(clients, 4) ? 30 * SECOND_US : 300 * MS_US);
	} else if (lock.token != client->lock.token) {
		run_log_fail(clients->log, "%s: a resume changes the token",
			name_of(client));
	} else if (now_us(client) < client->lock.until_us) {
		note(clients, client, "resumes", version.stamp);
		hold(client, &lock);
		clients->resume_count++;
	} else {
		client->lock.version = version;
		client->data = 0;
		client_release(clients, client);
	}
}

static void
poll_lock(struct clients *clients, struct client *client)
{
	struct lock_view lock = node_lock(client->host->node, key_of(client));
	bool is_own = lock.state != LOCK_NONE &&
		      lock.version.hash == client->lock.version.hash;

	if (client->state == CLIENT_HOLDING && is_own && lock.state == LOCK_HELD) {
		hold(client, &lock);
	} else if (client->state == CLIENT_HOLDING || lock.state == LOCK_LOST) {
		note(clients, client, "loses", client->lock.token);
		client->state = CLIENT_IDLE;
	} else if (is_own) {
		client->lock.until_us = host_when(client->host, lock.until_us);
	} else {
		note(clients, client, "has released", client->lock.token);
		lock_check_hand_over(lock_of(client), client->lock.token, client->data,
			now_us(client) < client->lock.until_us);
		client->state = CLIENT_IDLE;
	}
}

static void
write_data(struct clients *clients, struct client *client)
{
	struct host *host = client->host;
	double loss = host->loss;
	struct version version;
	enum err err;

	/* Otherwise the broadcast would nearly always do the work of the handover. */
	if (is_in(clients, 2))
		host->loss = 1;
	err = host_ask(host, (struct input){.kind = INPUT_SET,
				     .key = data_key_of(client),
				     .bytes = bytes_of_string("data"),
				     .ret_version = &version});
	host->loss = loss;
	if (err != ERR_OK)
		return;
	client->data = version.stamp;
	note(clients, client, "sets its data to", version.stamp);
}

/* --- results --- */

static void
end_operation(struct client *client)
{
	node_end_settle(client->host->node, client->settling, host_now(client->host));
	client->settling = NULL;
	traffic_settle(client->host);
}

static void
note_outcome(struct clients *clients, const struct client *client, bool is_timeout)
{
	if (!is_timeout)
		outcome_check_result(clients->outcomes, client->host,
			client->state == CLIENT_ACQUIRING);
	else if (client->began_us != 0)
		outcome_check_timeout(clients->outcomes, client->host,
			client->state == CLIENT_ACQUIRING, client->began_us);
}

static void
give_up(struct client *client)
{
	client->state =
		client->state == CLIENT_RESUMING ? CLIENT_DETACHED : CLIENT_IDLE;
}

static void
note_write(struct clients *clients, struct client *client)
{
	struct version version =
		node_settled(client->host->node, client->settling).version;
	struct register_write *write = &client->write;

	if (version.stamp == write->version.stamp)
		return;
	note(clients, client, write->is_delete ? "deletes" : "writes", version.stamp);
	/* A retry is based on the unconfirmed write. */
	if (write->version.stamp != 0) {
		write->is_conditional = true;
		write->base = write->is_delete ? 0 : write->version.stamp;
	}
	write->version = version;
	register_check_write(register_of(client), write);
}

static void
look(struct clients *clients, struct client *client)
{
	struct settled settled = node_settled(client->host->node, client->settling);

	if (!settled.is_done && settled.failure == ERR_OK)
		return;
	end_operation(client);
	note_outcome(clients, client, settled.failure == ERR_TIMEOUT);
	if (!settled.is_done) {
		note(clients, client, "fails with error", settled.failure);
		if (settled.failure != ERR_TIMEOUT && settled.version.stamp != 0)
			run_log_fail(clients->log, "%s: a failed write was made",
				name_of(client));
		give_up(client);
	} else if (is_lock(client)) {
		on_granted(clients, client, settled.version);
	} else if (client->state == CLIENT_WRITING) {
		note(clients, client, "is acknowledged", settled.version.stamp);
		register_check_acknowledge(register_of(client), settled.version);
		clients->write_count++;
		client->acknowledged_us = now_us(client);
		client->state = CLIENT_IDLE;
	} else {
		struct version version = version_of(client, key_of(client));

		note(clients, client, "reads", version.stamp);
		register_check_read(register_of(client), version, client->write.floor);
		clients->read_count++;
		client->state = CLIENT_IDLE;
	}
}

/* Returns whether the daemon of the client responds. */
static bool
connect_to(struct client *client, struct host *host)
{
	client->host = host;
	if (client->epoch != host->epoch) {
		client->epoch = host->epoch;
		client->settling = NULL;
		client->state = client->state >= CLIENT_HOLDING &&
						client->state != CLIENT_RELEASING
					? CLIENT_DETACHED
					: CLIENT_IDLE;
	}
	return host_is_running(host);
}

void
clients_look(struct clients *clients, struct host *host)
{
	struct client *all = clients->all[host->index];

	/* One client may read what the other has written in the same turn. */
	for (size_t i = 0; i < CLIENTS_PER_HOST; i++)
		if (connect_to(&all[i], host) && all[i].state == CLIENT_WRITING)
			note_write(clients, &all[i]);
	for (size_t i = 0; i < CLIENTS_PER_HOST; i++)
		if (connect_to(&all[i], host) && all[i].settling != NULL)
			look(clients, &all[i]);
}

void
clients_poll(struct clients *clients, struct host *host)
{
	clients_look(clients, host);
	for (size_t i = 0; i < CLIENTS_PER_HOST; i++) {
		struct client *client = &clients->all[host->index][i];

		if (!connect_to(client, host))
			continue;
		if (client->settling != NULL && now_us(client) >= client->timeout_us) {
			note(clients, client, "times out in state", client->state);
			end_operation(client);
			note_outcome(clients, client, true);
			give_up(client);
		} else if (client->state == CLIENT_HOLDING ||
			   client->state == CLIENT_RELEASING) {
			poll_lock(clients, client);
		}
	}
}

/* --- requests --- */

static void
begin(struct clients *clients, struct client *client, struct settle settle)
{
	struct host *host = client->host;
	char value[24];

	snprintf(value, sizeof(value), "%" PRIu64, ++clients->value_count);
	settle.write.key = key_of(client);
	settle.write.value = bytes_of_string(value);
	settle.write.is_ephemeral = is_lock(client);
	client->timeout_us = now_us(client) + TIMEOUT_US;
	client->began_us =
		settle.asks_all || settle.token != 0 || settle.kind == SETTLE_KIND_GET
			? 0
			: now_us(client);
	if (node_settle(host->node, &settle, host_now(host), &client->settling) !=
		ERR_OK)
		give_up(client);
	traffic_settle(host);
	clients_look(clients, host);
}

static void
choose(struct clients *clients, struct client *client, enum client_state state,
	enum key_set_id id, size_t key)
{
	client->state = state;
	client->keys = &clients->key_sets[id];
	client->key = key;
	if (!is_lock(client))
		client->write = (struct register_write){
			.floor = register_of(client)->acknowledged};
}

void
client_write(
	struct clients *clients, struct client *client, enum key_set_id id, size_t key)
{
	choose(clients, client, CLIENT_WRITING, id, key);
	begin(clients, client, (struct settle){0});
}

void
client_read(
	struct clients *clients, struct client *client, enum key_set_id id, size_t key)
{
	choose(clients, client, CLIENT_READING, id, key);
	begin(clients, client, (struct settle){.kind = SETTLE_KIND_GET});
}

void
client_acquire(
	struct clients *clients, struct client *client, enum key_set_id id, size_t key)
{
	choose(clients, client, CLIENT_ACQUIRING, id, key);
	client->lease_ms = 0;
	if (is_in(clients, 2))
		client->lease_ms =
			is_in(clients, 2) ? LOCK_LIFE_MS_MIN : 2 * LOCK_LIFE_MS_MIN;
	begin(clients, client,
		(struct settle){.lease_ms = client->lease_ms,
			.grace_ms = is_in(clients, 2) ? 0 : SECOND_MS});
}

/* Replaces or deletes the version that this node has. */
static void
replace(struct clients *clients, struct client *client, enum key_set_id id, size_t key)
{
	struct settle settle = {.asks_all = is_in(clients, 16)};
	struct register_write *write = &client->write;
	struct version version;

	choose(clients, client, CLIENT_WRITING, id, key);
	version = version_of(client, key_of(client));
	register_check_read(register_of(client), version, 0);
	write->is_delete = version.stamp != 0 && is_in(clients, 6);
	write->is_conditional = !write->is_delete || is_in(clients, 2);
	write->base = version.stamp;
	settle.kind = write->is_delete ? SETTLE_KIND_DELETE : SETTLE_KIND_SET;
	settle.write.if_absent = version.stamp == 0;
	if (write->is_conditional)
		settle.write.if_version = version;
	begin(clients, client, settle);
}

/* A plain write evicts the holder of a lock, but must not let another one in early. */
static void
evict(struct clients *clients, struct client *client, enum key_set_id id, size_t key)
{
	const char *name = clients->key_sets[id].locks[key].key;
	struct input input = {.kind = INPUT_DELETE, .key = bytes_of_string(name)};

	if (is_in(clients, 2)) {
		input.kind = INPUT_SET;
		input.bytes = bytes_of_string("evicted");
		input.number = 100;
	}
	if (host_ask(client->host, input) == ERR_OK)
		run_log_note(clients->log, "%s %s: evicts the holder",
			client->host->name, name);
}

static void
start(struct clients *clients, struct client *client, enum key_set_id id)
{
	uint64_t choice = prng_below(&clients->prng, 12);
	size_t key = (size_t)prng_below(&clients->prng, REGISTER_COUNT);

	if (clients->evicts && is_in(clients, 40)) {
		evict(clients, client, id, key);
		return;
	}
	if (choice < 4)
		client_acquire(clients, client, id, key);
	else if (choice < 6)
		client_read(clients, client, id, key);
	else if (choice < 7)
		client_write(clients, client, id, key);
	else
		replace(clients, client, id, key);
	/* Some are given up halfway. */
	if (is_in(clients, 2))
		client->timeout_us =
			now_us(client) + (TIMEOUT_US >> prng_below(&clients->prng, 12));
	if (client->timeout_us < now_us(client) + SECOND_US)
		client->began_us = 0;
}

static void
resume(struct clients *clients, struct client *client)
{
	if (now_us(client) >= client->lock.until_us) {
		client->state = CLIENT_IDLE;
		return;
	}
	client->state = CLIENT_RESUMING;
	/* The plain writes of a holder whose daemon has crashed may be lost. */
	client->data = 0;
	begin(clients, client,
		(struct settle){.write.if_version = client->lock.version,
			.token = client->lock.token,
			.lease_ms = client->lease_ms});
}

static void
work(struct clients *clients, struct client *client)
{
	if (is_in(clients, 2))
		write_data(clients, client);
	if (now_us(client) >= client->release_us) {
		client_release(clients, client);
	} else if (is_in(clients, 40)) {
		note(clients, client, "is disconnected from", client->lock.token);
		node_abandon_lock(
			client->host->node, key_of(client), host_now(client->host));
		traffic_settle(client->host);
		client->state = CLIENT_DETACHED;
	}
}

void
clients_act(struct clients *clients, struct host *host, enum key_set_id id)
{
	struct client *client = &clients->all[host->index][prng_below(
		&clients->prng, CLIENTS_PER_HOST)];

	clients_poll(clients, host);
	if (!connect_to(client, host))
		return;
	if (client->state == CLIENT_IDLE)
		start(clients, client, id);
	else if (client->state == CLIENT_HOLDING)
		work(clients, client);
	else if (client->state == CLIENT_DETACHED)
		resume(clients, client);
}

void
clients_stop(struct clients *clients, struct host *host)
{
	clients_poll(clients, host);
	for (size_t i = 0; i < CLIENTS_PER_HOST; i++) {
		struct client *client = &clients->all[host->index][i];

		if (client->settling != NULL)
			end_operation(client);
		else if (client->state == CLIENT_HOLDING)
			client_release(clients, client);
		client->state = CLIENT_IDLE;
	}
}

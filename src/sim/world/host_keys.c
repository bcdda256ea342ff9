/* SPDX-License-Identifier: MIT */
#include "sim/world/host_keys.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "sim/world/link.h"
#include "base/bytes.h"
#include "sim/world/network.h"
#include "base/now.h"
#include "rotation/key_outputs.h"
#include "rotation/key_history.h"
#include "base/pack.h"
#include "base/err.h"
#include "sim/world/sealing.h"

struct host_keys *
host_keys_new(const struct keyring *keyring)
{
	struct host_keys *keys = mem_new(sizeof(*keys));

	keys->file = keyring_copy(keyring);
	keys->keyring = keyring_copy(keyring);
	return keys;
}

void
host_keys_free(struct host_keys *keys)
{
	if (keys == NULL)
		return;
	keyring_free(keys->file);
	keyring_free(keys->keyring);
	free(keys);
}

struct keyring *
host_keyring(const struct host *host)
{
	return host->keys != NULL ? host->keys->keyring : host->world->keyring;
}

bool
keyring_reaches(const struct keyring *from, const struct keyring *to)
{
	for (size_t i = 0; i < keyring_count(from); i++)
		if (key_is_used(keyring_at(from, i)) &&
			keyring_find(to, keyring_at(from, i)->name) != NULL)
			return true;
	return false;
}

static bool
on_notice(void *context, const struct key *over, struct bytes body,
	struct writer *response)
{
	struct host *host = context;

	return rotation_take_notice(
		&host->keys->rotation, over, body, response, host_now(host));
}

void
host_keys_start(struct host *host)
{
	struct host_keys *keys = host->keys;
	struct now now = host_now(host);

	keyring_replace(keys->keyring, keys->file);
	(void)key_history_read(&keys->rotation.history,
		bytes_of(keys->history, keys->history_len), now);
	rotation_start(&keys->rotation, host->node, host->sealer, keys->keyring, now);
	sealer_on_notice(host->sealer, on_notice, host);
}

static void
save_keys(struct host *host)
{
	const struct keyring *next = host->keys->rotation.next;

	for (struct observer *o = host->world->observers; o != NULL; o = o->next)
		if (o->saving != NULL)
			o->saving(o, host, next);
	keyring_replace(host->keys->file, next);
	keyring_keep(host->keys->file);
}

void
host_keys_save(struct host *host)
{
	struct host_keys *keys = host->keys;
	const struct key_history *history = &keys->rotation.history;
	struct writer writer = writer_of(keys->history, sizeof(keys->history));

	if (keys->writes_fail)
		return;
	if (keys->rotation.next != NULL)
		save_keys(host);
	if (history->is_saving || key_history_is_due_at_stop(history)) {
		key_history_write(history, host_now(host), &writer);
		keys->history_len = writer.len;
	}
}

void
host_keys_turn(struct host *host)
{
	struct rotation *rotation = &host->keys->rotation;
	struct world *world = host->world;
	struct key_output *output;

	rotation_turn(rotation, host_now(host));
	while ((output = key_outputs_take(&rotation->outputs)) != NULL) {
		struct bytes bytes = bytes_of(output->bytes, output->len);

		if (output->kind == KEY_OUTPUT_PACKET)
			sealing_transmit(host, link_find(world, &output->to), bytes);
		if (output->kind == KEY_OUTPUT_KEYS ||
			output->kind == KEY_OUTPUT_HISTORY)
			link_post(event_new(EVENT_WRITTEN, output->kind, bytes), host,
				host, world->network.now_us + world->flush_us);
		free(output);
	}
}

void
host_keys_written(struct host *host, const struct event *event)
{
	struct host_keys *keys = host->keys;
	enum err result = keys->writes_fail ? ERR_IO : ERR_OK;

	if (event->stream == KEY_OUTPUT_KEYS) {
		if (result == ERR_OK)
			save_keys(host);
		rotation_keys_written(&keys->rotation, result, "", host_now(host));
		return;
	}
	if (result == ERR_OK) {
		memcpy(keys->history, event->bytes, event->len);
		keys->history_len = event->len;
	}
	rotation_history_written(&keys->rotation, result, "");
}

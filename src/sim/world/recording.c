/* SPDX-License-Identifier: MIT */
#include "sim/world/recording.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "format/kept.h"
#include "gossip/types.h"

#define FILL_SIZE_MAX 65536

struct recording *
recording_new(const struct settings *settings, struct now start)
{
	struct recording *recording = mem_new(sizeof(*recording));

	recording->settings = *settings;
	recording->start = start;
	return recording;
}

void
recording_cut(struct recording *recording, size_t count)
{
	while (recording->count > count)
		free(recording->inputs[--recording->count]);
}

void
recording_free(struct recording *recording)
{
	if (recording == NULL)
		return;
	recording_cut(recording, 0);
	free(recording->inputs);
	free(recording);
}

static struct bytes
put(uint8_t **place, struct bytes bytes)
{
	uint8_t *begin = *place;

	if (bytes.len != 0)
		memcpy(begin, bytes.data, bytes.len);
	*place += bytes.len;
	return bytes_of(begin, bytes.len);
}

void
recording_add(struct recording *recording, const struct input *input)
{
	struct input *copy;
	uint8_t *place;

	if (recording == NULL)
		return;
	copy = mem_new(sizeof(*copy) + input->key.len + input->bytes.len);
	place = (uint8_t *)(copy + 1);
	*copy = *input;
	copy->key = put(&place, input->key);
	copy->bytes = put(&place, input->bytes);
	copy->ret_version = NULL;
	recording->inputs = mem_grow(recording->inputs, recording->count,
		&recording->size, sizeof(*recording->inputs));
	recording->inputs[recording->count++] = copy;
}

/* --- playing --- */

static enum err
write_key(struct node *node, const struct input *input)
{
	const struct write write = {
		.key = input->key,
		.value = input->bytes,
		.ttl_ms = input->number,
	};
	const struct touch touch = {.key = input->key, .ttl_ms = input->number};

	if (input->kind == INPUT_SET)
		return node_set(node, &write, input->now, input->ret_version);
	if (input->kind == INPUT_TOUCH)
		return node_touch(node, &touch, input->now, input->ret_version);
	return node_delete(
		node, input->key, (struct version){0}, input->now, input->ret_version);
}

/* Takes outputs of a node that were handled when they were taken for the first time. */
static void
take(struct node *node, const struct input *input)
{
	uint8_t filled[FILL_SIZE_MAX];
	struct row row;

	if (input->kind == INPUT_OUTPUT)
		node_take_output(node);
	else if (input->kind == INPUT_FILL)
		node_stream_fill(node, input->stream, filled, (size_t)input->number);
	else
		while (node_next_row(node, &row))
			;
}

static void
restore_peer(struct node *node, struct bytes bytes)
{
	struct remembered_peer peer;

	memcpy(&peer, bytes.data, sizeof(peer));
	node_restore_peer(node, &peer);
}

enum err
input_give(struct node *node, const struct input *input)
{
	const struct row row = {
		.table = input->table,
		.key = input->key,
		.value = input->bytes,
	};
	uint32_t stream;
	size_t count;

	switch (input->kind) {
	case INPUT_RESTORE:
		return node_restore(node, &row, input->now);
	case INPUT_RESTORE_PEER:
		restore_peer(node, input->bytes);
		break;
	case INPUT_RESTORED:
		node_restored(node, input->now);
		break;
	case INPUT_DATAGRAM:
		node_receive(node, &input->address, input->bytes, input->now);
		break;
	case INPUT_TICK:
		node_tick(node, input->now);
		break;
	case INPUT_ACCEPT:
		return node_stream_accept(node, &input->address, input->now, &stream);
	case INPUT_CONNECTED:
		node_stream_connected(node, input->stream, input->now);
		break;
	case INPUT_STREAM_BYTES:
		return node_stream_receive(
			node, input->stream, input->bytes, input->now);
	case INPUT_STREAM_CLOSED:
		node_stream_closed(node, input->stream, input->now);
		break;
	case INPUT_SEED:
		node_seed(node, &input->address, 1, input->now);
		break;
	case INPUT_FILL:
	case INPUT_OUTPUT:
	case INPUT_ROWS:
		take(node, input);
		break;
	case INPUT_FLUSHED:
	case INPUT_DISK_FAILS:
		node_flushed(node, input->number, input->kind == INPUT_DISK_FAILS,
			input->now);
		break;
	case INPUT_SET:
	case INPUT_DELETE:
	case INPUT_TOUCH:
		return write_key(node, input);
	case INPUT_LEAVE:
		node_stop(node, input->now);
		break;
	case INPUT_BOOTSTRAP:
		return node_bootstrap(node, input->now);
	case INPUT_FORGET:
		return node_forget(node, input->key, input->now, &count);
	}
	return ERR_OK;
}

struct node *
recording_play(const struct recording *recording)
{
	struct node *node = node_new(&recording->settings, recording->start);

	for (size_t i = 0; i < recording->count; i++)
		(void)input_give(node, recording->inputs[i]);
	return node;
}

/* SPDX-License-Identifier: MIT */
#include "gossip/settle/post.h"

#include <assert.h>
#include <string.h>

#include "base/pack.h"
#include "format/kept.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/outbox.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/state/dirty.h"
#include "gossip/state/key.h"
#include "gossip/state/store.h"
#include "gossip/types.h"
#include "wire/record.h"

#define QUEUE_SIZE_MAX ((size_t)8 << 20)

/* Precedes each message in a queue. */
struct envelope {
	uint64_t member;
	uint64_t number; /* of the change that it waits for */
	size_t len;
};

void
post_init(struct post *post, const struct quorum_host *host)
{
	*post = (struct post){.host = host};
	buffer_init(&post->local, QUEUE_SIZE_MAX);
	buffer_init(&post->unflushed, QUEUE_SIZE_MAX);
}

void
post_fini(struct post *post)
{
	buffer_fini(&post->local);
	buffer_fini(&post->unflushed);
}

static void
push(struct buffer *queue, struct envelope envelope, const struct message *message)
{
	uint8_t *place =
		buffer_reserve(queue, sizeof(envelope) + WIRE_DATAGRAM_SIZE_MAX);
	struct writer writer;

	if (place == NULL)
		return;
	writer = writer_of(place + sizeof(envelope), WIRE_DATAGRAM_SIZE_MAX);
	message_write(&writer, message);
	assert(!writer.failed);
	envelope.len = writer.len;
	memcpy(place, &envelope, sizeof(envelope));
	buffer_commit(queue, sizeof(envelope) + writer.len);
}

/* Takes the first message of a queue, unless it waits for a later change. */
static bool
pop(struct buffer *queue, uint64_t flushed, uint8_t space[WIRE_DATAGRAM_SIZE_MAX],
	uint64_t *ret_member, struct message *ret_message)
{
	struct bytes bytes = buffer_bytes(queue);
	struct envelope envelope;
	struct reader reader;

	if (bytes.len == 0)
		return false;
	memcpy(&envelope, bytes.data, sizeof(envelope));
	if (envelope.number > flushed)
		return false;
	memcpy(space, bytes.data + sizeof(envelope), envelope.len);
	buffer_consume(queue, sizeof(envelope) + envelope.len);
	reader = reader_of(bytes_of(space, envelope.len));
	*ret_member = envelope.member;
	return message_read(&reader, envelope.len, ret_message) == MESSAGE_TAKEN;
}

static bool
is_request(const struct message *message)
{
	return message->type == MESSAGE_PROPOSE || message->type == MESSAGE_CHANGE;
}

void
post_send(struct post *post, uint64_t member, const struct message *message)
{
	const struct members *members = post->host->members;
	const struct member *to = members_find(members, member);

	if (to == members->self) {
		push(&post->local, (struct envelope){.member = member}, message);
	} else if (to != NULL) {
		outbox_put(post->host->outbox, &to->address, message);
		/* A voter that receives nothing may still send other packets. */
		if (is_request(message))
			probes_on_request(post->host->probes, to, to->voted_us,
				post->host->now->mono_us);
	}
}

void
post_send_flushed(struct post *post, uint64_t member, const struct message *message,
	uint64_t number)
{
	if (number <= post->flushed) {
		post_send(post, member, message);
		return;
	}
	push(&post->unflushed, (struct envelope){.member = member, .number = number},
		message);
	if (number <= post->wanted)
		return;
	post->wanted = post_last_change(post);
	outputs_bytes(post->host->outputs, OUTPUT_FLUSH, bytes_of(NULL, 0));
}

void
post_record(struct post *post, uint64_t member, struct bytes key)
{
	const struct quorum_host *host = post->host;
	const struct member *to = members_find(host->members, member);
	const struct record_view wanted = {.kind = key_kind(key), .key = key};
	struct message message = {.type = MESSAGE_GIVE};

	if (to == NULL || to == host->members->self ||
		!store_find_winner(host->store, &wanted, &message.record.view))
		return;
	if (outbox_fits(host->outbox, &message.record.view))
		outbox_put(host->outbox, &to->address, &message);
	else
		outbox_put_hash(host->outbox, &to->address, MESSAGE_LARGE,
			store_hash(host->store, &message.record.view));
}

uint64_t
post_note_row(struct post *post, struct bytes name)
{
	if (post->host->settings->keeps)
		dirty_note(post->host->dirty, KEPT_OWN, name);
	return post_last_change(post);
}

uint64_t
post_last_change(const struct post *post)
{
	return post->host->settings->keeps ? post->host->dirty->changes.noted : 0;
}

void
post_on_flushed(struct post *post, uint64_t number, bool is_failing)
{
	uint8_t space[WIRE_DATAGRAM_SIZE_MAX];
	struct message message;
	uint64_t member;

	post->flushed = number;
	post->is_failing = is_failing;
	while (pop(&post->unflushed, number, space, &member, &message))
		post_send(post, member, &message);
}

bool
post_next_local(struct post *post, uint8_t space[WIRE_DATAGRAM_SIZE_MAX],
	struct message *ret_message)
{
	uint64_t member;

	return pop(&post->local, 0, space, &member, ret_message);
}

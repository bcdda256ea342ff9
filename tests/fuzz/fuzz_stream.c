/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "base/prng.h"
#include "fuzz.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "steps.h"
#include "subject.h"
#include "wire/header.h"
#include "wire/message.h"

/*
 * A node that gets any bytes on a stream, in any portions, and answers in between. Two
 * more get the same and do not answer, one of them in one portion: how a stream is cut
 * must make no difference.
 */

/* What a comparison begins with. */
#define SYMBOL_COUNT 16

static const struct address stranger = {
	.family = 4, .ip = {198, 51, 100, 7}, .port = 9};

static size_t
way_of(unsigned flags)
{
	if ((flags & STREAM_COMPARING) != 0)
		return SYMBOL_COUNT;
	return (flags & STREAM_ASKING) != 0 ? EXCHANGE_ASK : EXCHANGE_TELL;
}

static uint32_t
open_stream(struct subject *subject, unsigned flags)
{
	uint32_t stream;

	if ((flags & STREAM_HOLDING) != 0)
		(void)cast_hold_large(subject->node);
	if ((flags & STREAM_OUTGOING) == 0) {
		MUST(node_stream_accept(subject->node, &stranger, subject->now,
			     &stream) == ERR_OK);
		return stream;
	}
	MUST(exchanges_open(&subject->node->exchanges, &stranger, way_of(flags)));
	subject_wait(subject, 0);
	stream = subject->stream_last;
	MUST(stream != 0);
	node_stream_connected(subject->node, stream, subject->now);
	return stream;
}

/* What the node has said so far on the stream. */
struct said {
	uint8_t data[2 * 1024 * 1024];
	size_t len;
};

static void
fill(struct subject *subject, uint32_t stream, size_t size, struct said *said)
{
	size_t room = sizeof(said->data) - said->len;
	size_t len;

	len = node_stream_fill(subject->node, stream, said->data + said->len,
		size < room ? size : room);
	MUST(len <= size);
	said->len += len;
}

static bool
is_for_streams(enum message_type type)
{
	return type == MESSAGE_RECORD || type == MESSAGE_LARGE ||
	       (type >= MESSAGE_FETCH && type != MESSAGE_GIVE);
}

/* A header and messages that may stand on a stream, the last one perhaps cut. */
static void
check_said(const struct said *said)
{
	struct reader reader = reader_of(bytes_of(said->data, said->len));
	struct header header;
	struct message message;
	enum message_result result;

	if (said->len < WIRE_HEADER_SIZE)
		return;
	MUST(header_read(&reader, &header) == ERR_OK);
	/* The target of a RELAY repeats it. */
	if (said->len >= 2 * WIRE_HEADER_SIZE &&
		memcmp(said->data, said->data + WIRE_HEADER_SIZE, WIRE_HEADER_SIZE) ==
			0)
		MUST(header_read(&reader, &header) == ERR_OK);
	while ((result = message_read(&reader, WIRE_BODY_LEN_MAX, &message)) !=
		MESSAGE_PARTIAL) {
		MUST(result == MESSAGE_TAKEN);
		MUST(is_for_streams(message.type));
	}
}

/* Draws how much moves at a time; all of it without a seed. */
static size_t
draw_portion(struct prng *prng, unsigned seed)
{
	if (seed == 0)
		return SIZE_MAX;
	return 1 + (size_t)prng_below(prng, UINT64_C(1) << prng_below(prng, 14));
}

static void
hear_out(struct subject *subject, uint32_t stream, struct said *said)
{
	/* Twice, since the end is found out when there is no more to say. */
	fill(subject, stream, sizeof(said->data), said);
	fill(subject, stream, sizeof(said->data), said);
	check_said(said);
}

static enum err
play(struct subject *subject, unsigned flags, unsigned seed, bool answers,
	struct bytes bytes)
{
	static struct said said;
	uint32_t stream = open_stream(subject, flags);
	struct prng prng;
	enum err err = ERR_OK;

	said.len = 0;
	prng_init(&prng, seed);
	while (err == ERR_OK && bytes.len > 0) {
		size_t portion = draw_portion(&prng, seed);
		size_t len = portion < bytes.len ? portion : bytes.len;

		err = node_stream_receive(
			subject->node, stream, bytes_of(bytes.data, len), subject->now);
		bytes = bytes_of(bytes.data + len, bytes.len - len);
		if (answers)
			fill(subject, stream, draw_portion(&prng, seed), &said);
		subject_drain(subject);
	}
	if (answers)
		hear_out(subject, stream, &said);
	node_stream_closed(subject->node, stream, subject->now);
	subject_drain(subject);
	return err;
}

static void
must_be_equal(const struct subject *a, const struct subject *b)
{
	struct status status_a;
	struct status status_b;

	node_status(a->node, &status_a);
	node_status(b->node, &status_b);
	MUST(status_a.fingerprint == status_b.fingerprint);
	MUST(status_a.key_count == status_b.key_count);
	MUST(status_a.tombstone_count == status_b.tombstone_count);
	MUST(status_a.state_size == status_b.state_size);
	MUST(status_a.records_applied == status_b.records_applied);
	MUST(status_a.exchanges_done == status_b.exchanges_done);
	MUST(memcmp(status_a.drops, status_b.drops, sizeof(status_a.drops)) == 0);
	MUST(memcmp(status_a.members, status_b.members, sizeof(status_a.members)) == 0);
}

static void
play_silently(unsigned flags, unsigned seed, struct bytes bytes)
{
	struct subject cut;
	struct subject whole;

	subject_init(&cut, STRATEGY_PLUMTREE);
	subject_init(&whole, STRATEGY_PLUMTREE);
	MUST(play(&cut, flags, seed, false, bytes) ==
		play(&whole, flags, 0, false, bytes));
	must_be_equal(&cut, &whole);
	subject_fini(&cut);
	subject_fini(&whole);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct subject subject;
	struct bytes bytes;

	if (size < 3)
		return 0;
	bytes = bytes_of(data + 2, size - 2);
	subject_init(&subject, STRATEGY_PLUMTREE);
	(void)play(&subject, data[0], data[1], true, bytes);
	subject_wait(&subject, 3000);
	subject_fini(&subject);
	play_silently(data[0], data[1], bytes);
	return 0;
}

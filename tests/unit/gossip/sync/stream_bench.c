/* SPDX-License-Identifier: MIT */
#include "stream_bench.h"

#include "run.h"

struct bench bench;
struct sent *sent = &bench.sent;
struct exchanges *exchanges;
struct writer writer;

static uint8_t said[4096];

void
stream_bench_init(const struct settings *settings)
{
	bench_init(&bench, settings);
	exchanges = &bench.node->exchanges;
	writer = writer_of(said, sizeof(said));
}

enum err
hear(uint32_t stream)
{
	enum err err = node_stream_receive(
		bench.node, stream, writer_bytes(&writer), bench_now(&bench));

	ck_assert(!writer.failed);
	writer = writer_of(said, sizeof(said));
	bench_take(&bench);
	return err;
}

size_t
fill(uint32_t stream)
{
	uint8_t bytes[4096];
	size_t sum = 0;
	size_t len;

	while ((len = node_stream_fill(bench.node, stream, bytes, sizeof(bytes))) > 0)
		sum += len;
	bench_take(&bench);
	return sum;
}

void
say_header(unsigned from)
{
	struct header header = bench.node->header;

	header.sender = sample_start(from);
	header_write(&writer, &header);
}

void
say(enum message_type type)
{
	struct message message = {.type = type};

	message_write(&writer, &message);
}

void
say_record(const struct record_view *view)
{
	struct message message = {.type = MESSAGE_RECORD, .record = {.view = *view}};

	message_write(&writer, &message);
}

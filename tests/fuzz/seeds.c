/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>

#include "cast.h"
#include "golden.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/state/sketch.h"
#include "gossip/sync/exchange.h"
#include "steps.h"
#include "wire/header.h"
#include "wire/message.h"

/*
 * Writes the seeds of the fuzz targets into the folder given: the golden packets, and
 * what a node hears while it talks to two others.
 */

/* Messages, but for the last three. */
static const char *const golden_names[] = {"ping", "ack", "ack_agrees", "ping_req",
	"nack", "suspect", "record_shared", "record_fact", "record_ephemeral",
	"record_deleted", "record_member", "ihave", "prune", "fetch", "part", "sketch",
	"more", "tombstones", "state", "head", "reach", "reached", "propose", "vote",
	"voters", "change", "changed", "farthest", "relay", "receipt", "header",
	"member_info", "session"};

#define GOLDEN_COUNT countof(golden_names)
#define GOLDEN_MESSAGE_COUNT (GOLDEN_COUNT - 3)

/* Types whose bodies are like that of a golden packet, in datagrams. */
static const struct {
	const char *name;
	enum message_type type;
	const char *golden;
} alike[] = {
	{"relayed_ack", MESSAGE_RELAYED_ACK, "nack"},
	{"graft", MESSAGE_GRAFT, "ihave"},
	{"large", MESSAGE_LARGE, "ihave"},
	{"want", MESSAGE_WANT, "ihave"},
	{"offer", MESSAGE_OFFER, "ihave"},
	{"interest", MESSAGE_INTEREST, "ihave"},
	{"pull", MESSAGE_PULL, "prune"},
	{"relieve", MESSAGE_RELIEVE, "prune"},
	{"give", MESSAGE_GIVE, "record_shared"},
};

#define INPUT_SIZE_MAX 65536

static const char *folder;

static void
save(const char *target, const char *name, struct bytes bytes)
{
	char path[4096];
	FILE *file;

	snprintf(path, sizeof(path), "%s/%s/%s", folder, target, name);
	file = fopen(path, "wb");
	if (file == NULL || fwrite(bytes.data, 1, bytes.len, file) != bytes.len ||
		fclose(file) != 0) {
		perror(path);
		exit(1);
	}
}

static void
write_step(struct writer *writer, unsigned control, struct bytes bytes)
{
	write_u8(writer, (uint8_t)control);
	write_u16(writer, (uint16_t)bytes.len);
	write_raw(writer, bytes);
}

/* --- golden packets --- */

static bool
is_answer(unsigned type)
{
	return type == MESSAGE_ACK || type == MESSAGE_NACK ||
	       type == MESSAGE_RELAYED_ACK;
}

/* Twice, each time after a second, in which the node has pinged. */
static void
save_golden_datagram(const char *name, const struct golden *golden)
{
	struct golden header = golden_load("header");
	uint8_t datagram[2 * GOLDEN_LEN_MAX];
	uint8_t input[4 * GOLDEN_LEN_MAX];
	struct writer datagram_writer = writer_of(datagram, sizeof(datagram));
	struct writer writer = writer_of(input, sizeof(input));
	unsigned control = CAST_WEB1 | 5 << STEP_WAIT_SHIFT;

	if (is_answer(golden->data[0]))
		control |= STEP_ANSWER;
	write_raw(&datagram_writer, golden_bytes(&header));
	write_raw(&datagram_writer, golden_bytes(golden));
	write_u8(&writer,
		golden->data[0] == MESSAGE_PULL ? STRATEGY_PULL : STRATEGY_PLUMTREE);
	write_step(&writer, control, writer_bytes(&datagram_writer));
	write_step(&writer, control | STEP_AGREE, writer_bytes(&datagram_writer));
	save("datagram", name, writer_bytes(&writer));
}

static void
save_golden(void)
{
	for (size_t i = 0; i < GOLDEN_COUNT; i++) {
		struct golden golden = golden_load(golden_names[i]);

		save("message", golden_names[i], golden_bytes(&golden));
		if (i < GOLDEN_MESSAGE_COUNT && !cast_is_for_streams(golden.data[0]))
			save_golden_datagram(golden_names[i], &golden);
	}
	for (size_t i = 0; i < countof(alike); i++) {
		struct golden golden = golden_load(alike[i].golden);

		golden.data[0] = (uint8_t)alike[i].type;
		save_golden_datagram(alike[i].name, &golden);
	}
}

/* --- what else may happen to a node --- */

static void
write_local_step(struct writer *writer, const char *key, const char *value)
{
	uint8_t bytes[64];
	struct writer step = writer_of(bytes, sizeof(bytes));

	write_blob(&step, bytes_of_string(key));
	write_raw(&step, bytes_of_string(value));
	write_step(writer, STEP_LOCAL, writer_bytes(&step));
}

/* More members than have a link to everybody else; then the node writes and leaves. */
static void
save_crowd(const char *seed, enum strategy strategy)
{
	uint8_t input[4096];
	struct writer writer = writer_of(input, sizeof(input));

	write_u8(&writer, (uint8_t)strategy);
	for (uint8_t i = 1; i <= 12; i++) {
		struct settings settings = cast_settings(CAST_WEB1);
		uint8_t datagram[WIRE_DATAGRAM_SIZE_MAX];
		char name[] = "crowd?";
		size_t len;

		name[5] = (char)('a' + i);
		settings.name = name;
		settings.identity.id[0] = i;
		settings.identity.id[7] = (uint8_t)(i * 37);
		settings.identity.start = i;
		settings.address.port = i;
		len = cast_introduce(&settings, datagram, sizeof(datagram), 0);
		write_step(&writer, CAST_WEB1, bytes_of(datagram, len));
	}
	write_local_step(&writer, "key", "value");
	write_local_step(&writer, "", "");
	save("datagram", seed, writer_bytes(&writer));
}

static void
write_message_step(struct writer *writer, const struct message *message)
{
	struct golden header = golden_load("header");
	struct writer datagram = writer_of(header.data, sizeof(header.data));

	datagram.len = header.len;
	message_write(&datagram, message);
	write_step(writer, CAST_WEB1, writer_bytes(&datagram));
}

/* Another process with the id of the node, that began earlier, and goes on. */
static void
save_clone(void)
{
	struct settings settings = cast_settings(CAST_SELF);
	uint8_t datagram[WIRE_DATAGRAM_SIZE_MAX];
	uint8_t input[4 * WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(input, sizeof(input));

	settings.identity.start = 7;
	settings.address.port++;
	write_u8(&writer, STRATEGY_PLUMTREE);
	for (uint64_t i = 1; i <= 3; i++) {
		size_t len = cast_introduce(&settings, datagram, sizeof(datagram), i);

		write_step(&writer, CAST_WEB1 | 5 << STEP_WAIT_SHIFT,
			bytes_of(datagram, len));
	}
	save("datagram", "clone", writer_bytes(&writer));
}

/* The hash of a key that the node has at its start. */
static uint64_t
hash_of_own(const char *key)
{
	struct settings settings = cast_settings(CAST_SELF);
	struct node *node = cast_node(&settings);
	uint64_t hash =
		store_find(&node->store, SPACE_KEYS, bytes_of_string(key))->hash;

	node_free(node);
	return hash;
}

/* Somebody holds nothing, asks for a record, and gives one that is older. */
static void
save_differences(void)
{
	uint64_t room;
	uint8_t input[8 * GOLDEN_LEN_MAX];
	struct writer writer = writer_of(input, sizeof(input));
	struct message message = {.type = MESSAGE_SKETCH, .sketch.row.count = 16};

	write_u8(&writer, STRATEGY_PLUMTREE);
	write_message_step(&writer, &message);
	message = (struct message){.type = MESSAGE_WANT, .hashes = hash_list_of(&room)};
	hash_list_add(&message.hashes, hash_of_own("app/primary"));
	write_message_step(&writer, &message);
	message = (struct message){.type = MESSAGE_GIVE,
		.record.view = {.kind = RECORD_SHARED,
			.stamp = 1,
			.writer = 1,
			.key = bytes_of_string("app/primary")}};
	write_message_step(&writer, &message);
	save("datagram", "differences", writer_bytes(&writer));
}

/* Somebody opens a stream and says these, and that it is done. */
static void
save_said(const char *name, const struct message *said, size_t count)
{
	static uint8_t input[4 * WIRE_DATAGRAM_SIZE_MAX];
	struct golden header = golden_load("header");
	struct golden state = golden_load("state");
	struct writer writer = writer_of(input, sizeof(input));

	write_u16(&writer, 7 << 8);
	write_raw(&writer, golden_bytes(&header));
	write_raw(&writer, golden_bytes(&state));
	for (size_t i = 0; i < count; i++)
		message_write(&writer, &said[i]);
	message_write(&writer, &(struct message){.type = MESSAGE_READY});
	message_write(&writer, &(struct message){.type = MESSAGE_DONE});
	save("stream", name, writer_bytes(&writer));
}

/* Symbols of records that the node lacks, as many as it takes to find them or fewer. */
static void
save_symbols(const char *name, uint8_t range, uint16_t count, bool last)
{
	struct message message = {.type = MESSAGE_SKETCH};
	struct sketch sketch;

	sketch_init(&sketch, header_cluster(cast_settings(CAST_SELF).cluster));
	sketch_reset(&sketch, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	for (uint64_t i = 1; i <= 30; i++)
		sketch_add(&sketch, i * UINT64_C(0x9e3779b97f4a7c15));
	message.sketch.row = (struct symbol_row){.range = range, .count = count};
	message.sketch.last = last;
	message.sketch.item_count = sketch.item_count;
	sketch_read(&sketch, range, 0, count, message.sketch.symbols);
	sketch_fini(&sketch);
	save_said(name, &message, 1);
}

/* A look at what the node holds, which wants to know of one record of it, and says one
 * that it lacks. */
static void
save_look(void)
{
	uint64_t room;
	struct message said[] = {
		{.type = MESSAGE_LOOK, .more = {.count = 96}},
		{.type = MESSAGE_WANT, .hashes = hash_list_of(&room)},
		{.type = MESSAGE_HEAD,
			.record = {.hash = 77,
				.view = {.kind = RECORD_SHARED,
					.stamp = 1,
					.writer = 1,
					.key = bytes_of_string("key")}}},
	};

	hash_list_add(&said[1].hashes, hash_of_own("app/primary"));
	save_said("look", said, countof(said));
}

/* A taker that queues for a record, and acknowledges it. */
static void
save_queued_fetch(void)
{
	static const uint8_t padding[600];
	uint8_t input[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(input, sizeof(input));
	struct settings settings = cast_settings(CAST_SELF);
	struct node *node = cast_node(&settings);
	struct header header = node->header;

	header.sender = cast_settings(CAST_WEB1).identity.start;
	write_u16(&writer, STREAM_HOLDING | 1 << 8);
	header_write(&writer, &header);
	message_write(&writer, &(struct message){.type = MESSAGE_FETCH,
				       .fetch.hash = cast_hold_large(node)});
	/* An unknown message lets the node respond before the receipts arrive. */
	write_u8(&writer, 200);
	write_blob(&writer, bytes_of(padding, sizeof(padding)));
	for (uint64_t offset = 1; offset <= 4096; offset *= 2)
		message_write(&writer,
			&(struct message){.type = MESSAGE_RECEIPT, .receipt = offset});
	node_free(node);
	save("stream", "queued_fetch", writer_bytes(&writer));
}

/* A stream that asks to be relayed to `target`, and continues without waiting. */
static void
save_relayed(const char *name, enum cast target)
{
	uint8_t input[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(input, sizeof(input));
	struct golden header = golden_load("header");
	struct golden state = golden_load("state");
	struct settings settings = cast_settings(target);
	struct message request = {.type = MESSAGE_RELAY,
		.relay = {.target = short_id_of(settings.identity.id),
			.origin = cast_settings(CAST_WEB1).identity.start}};

	write_u16(&writer, 7 << 8);
	write_raw(&writer, golden_bytes(&header));
	message_write(&writer, &request);
	write_raw(&writer, golden_bytes(&header));
	write_raw(&writer, golden_bytes(&state));
	message_write(&writer, &(struct message){.type = MESSAGE_READY});
	message_write(&writer, &(struct message){.type = MESSAGE_DONE});
	save("stream", name, writer_bytes(&writer));
}

/* --- a voter --- */

static struct message
load_message(const char *name, struct golden *ret_golden)
{
	struct message message;
	struct reader reader;

	*ret_golden = golden_load(name);
	reader = reader_of(golden_bytes(ret_golden));
	if (message_read(&reader, GOLDEN_LEN_MAX, &message) != MESSAGE_TAKEN)
		exit(1);
	return message;
}

/* Writes the rows of a node that votes in the golden list and has the golden lease.
 * Returns that list. */
static struct voter_list
write_voter_rows(struct writer *writer)
{
	struct settings settings = cast_settings(CAST_SELF);
	struct golden golden;
	struct voter_list list = load_message("voters", &golden).voters.list;
	struct lease_page page = load_message("change", &golden).change.page;
	struct node *node;
	struct row row;

	settings.keeps = true;
	node = node_new(&settings, cast_start);
	list.voters[list.count++] = list.voters[0];
	list.voters[0] =
		(struct voter){node->members.self->short_id, node->quorum.voters.vote};
	voters_learn(&node->quorum.voters, &list);
	leases_write(&node->quorum.leases, &page);
	write_u8(writer, DATAGRAM_STORAGE | STRATEGY_PLUMTREE);
	while (node_next_row(node, &row)) {
		if (row.table != KEPT_OWN)
			continue;
		write_blob(writer, row.key);
		write_blob(writer, row.value);
	}
	write_u8(writer, 0);
	node_free(node);
	return list;
}

/* Each step of a request. */
static void
save_voter_requests(void)
{
	uint8_t input[4096];
	struct writer writer = writer_of(input, sizeof(input));
	struct golden golden;
	struct message message = load_message("propose", &golden);

	(void)write_voter_rows(&writer);
	for (int step = 0; step < PROPOSE_STEP_COUNT; step++) {
		message.settle.step = (enum settle_step)step;
		write_message_step(&writer, &message);
	}
	save("datagram", "voter_requests", writer_bytes(&writer));
}

/* The steps of a change, before `end`. */
static void
save_voter_change(const char *name, enum change_step end)
{
	uint8_t input[4096];
	struct writer writer = writer_of(input, sizeof(input));
	struct golden golden;
	struct message message = load_message("voters", &golden);
	struct voter_list next = write_voter_rows(&writer);

	write_message_step(&writer, &message);
	message = load_message("change", &golden);
	next.id.epoch++;
	message.change.next = next;
	for (unsigned step = 0; step < end; step++) {
		message.change.step = (enum change_step)step;
		write_message_step(&writer, &message);
	}
	save("datagram", name, writer_bytes(&writer));
}

/* A pull, with a voter list. */
static void
save_exact(void)
{
	struct golden golden;
	const struct message said[] = {
		{.type = MESSAGE_EXACT},
		{.type = MESSAGE_LIST},
		load_message("voters", &golden),
		{.type = MESSAGE_RECORD,
			.record.view = {.kind = RECORD_SHARED,
				.deleted = true,
				.stamp = UINT64_MAX - 1,
				.key = bytes_of_string("app/primary"),
				.tomb_ms = 1000}},
	};

	save_said("exact", said, countof(said));
}

/* A pull of the whole state by a peer that has nothing. */
static void
save_whole(void)
{
	const struct message said[] = {
		{.type = MESSAGE_EXACT},
		{.type = MESSAGE_WHOLE},
		{.type = MESSAGE_SKETCH, .sketch = {.row.count = 32, .last = true}},
	};

	save_said("whole", said, countof(said));
}

/* --- what a node hears --- */

/* How many are saved. */
static size_t stream_count;

/* Three nodes whose packets arrive at once and in order. */
struct world {
	struct node *nodes[CAST_COUNT];
	struct now now;
	bool mute;         /* packets are lost */
	uint64_t heard_us; /* when the last step was */
	size_t step_count;
	uint8_t input[INPUT_SIZE_MAX];
	struct writer steps;
};

static enum cast
who_is_at(const struct address *address)
{
	for (int i = 0; i < CAST_COUNT; i++) {
		struct settings settings = cast_settings((enum cast)i);

		if (address_equal(&settings.address, address))
			return (enum cast)i;
	}
	return CAST_COUNT;
}

/* The nearest wait that a step can tell. */
static unsigned
wait_control(uint64_t ms)
{
	unsigned exponent = 0;

	while (exponent < STEP_WAIT_MASK && UINT64_C(1) << 2 * exponent < ms)
		exponent++;
	return exponent << STEP_WAIT_SHIFT;
}

static void
record_step(struct world *world, enum cast from, struct bytes datagram)
{
	unsigned control = (unsigned)from |
			   wait_control((world->now.mono_us - world->heard_us) / MS_US);

	if (world->step_count++ >= STEP_COUNT_MAX)
		return;
	if (is_answer(datagram.data[WIRE_HEADER_SIZE]))
		control |= STEP_ANSWER;
	write_step(&world->steps, control, datagram);
	world->heard_us = world->now.mono_us;
}

static void
deliver(struct world *world, enum cast from, const struct output *output)
{
	enum cast to = who_is_at(&output->address);
	struct settings settings = cast_settings(from);
	uint8_t datagram[WIRE_DATAGRAM_SIZE_MAX];
	size_t len = output->bytes.len;

	if (to == CAST_COUNT || world->mute)
		return;
	memcpy(datagram, output->bytes.data, len);
	if (to == CAST_SELF)
		record_step(world, from, bytes_of(datagram, len));
	node_receive(world->nodes[to], &settings.address, bytes_of(datagram, len),
		world->now);
}

/* One direction of a stream, as far as it goes; false when nothing moved. */
static bool
carry(struct world *world, const enum cast ends[2], const uint32_t numbers[2], int from,
	struct writer *heard)
{
	static uint8_t data[INPUT_SIZE_MAX];
	int to = 1 - from;
	size_t len = node_stream_fill(
		world->nodes[ends[from]], numbers[from], data, sizeof(data));

	if (len == 0)
		return false;
	if (ends[to] == CAST_SELF)
		write_raw(heard, bytes_of(data, len));
	return node_stream_receive(world->nodes[ends[to]], numbers[to],
		       bytes_of(data, len), world->now) == ERR_OK;
}

/* How the node began. */
static uint8_t
flags_of(const struct world *world, enum cast from, uint32_t number)
{
	const struct exchange *exchange =
		table_find(&world->nodes[from]->exchanges.by_stream, number);

	if (from != CAST_SELF)
		return 0;
	if (exchange->task.symbol_count == EXCHANGE_ASK)
		return STREAM_OUTGOING | STREAM_ASKING;
	return exchange->task.symbol_count == EXCHANGE_TELL
		       ? STREAM_OUTGOING
		       : STREAM_OUTGOING | STREAM_COMPARING;
}

static void
carry_all(struct world *world, enum cast from, uint32_t number, enum cast to)
{
	static uint8_t input[INPUT_SIZE_MAX];
	struct settings settings = cast_settings(from);
	struct writer heard = writer_of(input, sizeof(input));
	enum cast ends[2] = {from, to};
	uint32_t numbers[2] = {number};
	char name[32];

	write_u8(&heard, flags_of(world, from, number));
	write_u8(&heard, (uint8_t)stream_count);
	if (node_stream_accept(world->nodes[to], &settings.address, world->now,
		    &numbers[1]) != ERR_OK)
		return;
	node_stream_connected(world->nodes[from], number, world->now);
	for (bool first = true, second = true; first || second;) {
		first = carry(world, ends, numbers, 0, &heard);
		second = carry(world, ends, numbers, 1, &heard);
	}
	node_stream_closed(world->nodes[from], number, world->now);
	node_stream_closed(world->nodes[to], numbers[1], world->now);
	if (from != CAST_SELF && to != CAST_SELF)
		return;
	snprintf(name, sizeof(name), "exchange_%zu", ++stream_count);
	save("stream", name, writer_bytes(&heard));
}

/* Does what one node wants done; false when it wants nothing. */
static bool
serve(struct world *world, enum cast cast)
{
	const struct output *output = node_take_output(world->nodes[cast]);

	if (output == NULL)
		return false;
	if (output->kind == OUTPUT_DATAGRAM)
		deliver(world, cast, output);
	if (output->kind == OUTPUT_STREAM_OPEN &&
		who_is_at(&output->address) != CAST_COUNT)
		carry_all(world, cast, output->stream, who_is_at(&output->address));
	return true;
}

static void
settle(struct world *world)
{
	for (bool busy = true; busy;) {
		busy = false;
		for (int i = 0; i < CAST_COUNT; i++)
			busy |= serve(world, (enum cast)i);
	}
}

static void
pass(struct world *world, uint64_t ms)
{
	for (uint64_t i = 0; i < ms; i++) {
		world->now.mono_us += MS_US;
		world->now.wall_ms++;
		for (int j = 0; j < CAST_COUNT; j++)
			node_tick(world->nodes[j], world->now);
		settle(world);
	}
}

static void
write_key(struct world *world, enum cast cast, const char *key, const char *value)
{
	struct write write = {
		.key = bytes_of_string(key), .value = bytes_of_string(value)};

	if (node_set(world->nodes[cast], &write, world->now, NULL) != ERR_OK)
		exit(1);
	settle(world);
}

static void
meet(struct world *world, enum cast cast, enum cast other)
{
	struct settings settings = cast_settings(other);

	node_seed(world->nodes[cast], &settings.address, 1, world->now);
	settle(world);
}

static void
delete_key(struct world *world, enum cast cast, const char *key)
{
	if (node_delete(world->nodes[cast], bytes_of_string(key), (struct version){0},
		    world->now, NULL) != ERR_OK)
		exit(1);
	settle(world);
}

static void
world_begin(struct world *world)
{
	*world = (struct world){.now = cast_start, .heard_us = cast_start.mono_us};
	world->steps = writer_of(world->input, sizeof(world->input));
	write_u8(&world->steps, STRATEGY_PLUMTREE);
	for (int i = 0; i < CAST_COUNT; i++) {
		struct settings settings = cast_settings((enum cast)i);

		world->nodes[i] = cast_node(&settings);
	}
}

static void
world_end(struct world *world, const char *name)
{
	save("datagram", name, writer_bytes(&world->steps));
	for (int i = 0; i < CAST_COUNT; i++)
		node_free(world->nodes[i]);
}

static void
save_conversation(void)
{
	static struct world world;

	world_begin(&world);
	meet(&world, CAST_SELF, CAST_WEB1);
	meet(&world, CAST_DB1, CAST_SELF);
	pass(&world, 1500);
	write_key(&world, CAST_WEB1, "app/db/primary", "db1");
	write_key(&world, CAST_DB1, "app/db/primary", "db2");
	pass(&world, 1000);
	delete_key(&world, CAST_WEB1, "app/db/primary");
	meet(&world, CAST_DB1, CAST_SELF);
	node_leave(world.nodes[CAST_DB1], world.now);
	pass(&world, 2000);
	world_end(&world, "conversation");
}

/* What is written and deleted gets to nobody at first. */
static void
save_lost_writes(void)
{
	static struct world world;

	world_begin(&world);
	write_key(&world, CAST_WEB1, "app/old", "v");
	meet(&world, CAST_SELF, CAST_WEB1);
	pass(&world, 300);
	world.mute = true;
	write_key(&world, CAST_WEB1, "app/db/primary", "db1");
	write_key(&world, CAST_SELF, "app/queue", "q1");
	delete_key(&world, CAST_WEB1, "app/old");
	world.mute = false;
	pass(&world, 4000);
	world_end(&world, "lost_writes");
}

/* More than datagrams are for. Of those who find that out, the one that tells its
 * symbols differs from the one that solves them. */
static void
save_many_lost_writes(void)
{
	static struct world world;
	char key[16];

	world_begin(&world);
	meet(&world, CAST_SELF, CAST_WEB1);
	pass(&world, 300);
	for (int i = 0; i < 400; i++) {
		snprintf(key, sizeof(key), "%d", i);
		write_key(&world, CAST_WEB1, key, "v");
	}
	pass(&world, 2000);
	world.mute = true;
	for (int i = 0; i < 100; i++) {
		snprintf(key, sizeof(key), "%d", i);
		write_key(&world, i % 2 == 0 ? CAST_WEB1 : CAST_SELF, key, "w");
		snprintf(key, sizeof(key), "%d", i + 100);
		delete_key(&world, i % 2 == 0 ? CAST_WEB1 : CAST_SELF, key);
	}
	world.mute = false;
	pass(&world, 4000);
	world_end(&world, "many_lost_writes");
}

int
main(int argc, char **argv)
{
	if (argc != 2) {
		fprintf(stderr, "usage: seeds FOLDER\n");
		return 2;
	}
	folder = argv[1];
	save_golden();
	save_crowd("crowd", STRATEGY_PLUMTREE);
	save_crowd("crowd_push", STRATEGY_PUSH);
	save_crowd("crowd_push_pull", STRATEGY_PUSH_PULL);
	save_clone();
	save_differences();
	save_symbols("symbols", SKETCH_RANGE_ALL, WIRE_SYMBOL_COUNT_MAX, true);
	save_symbols("symbols_few", SKETCH_RANGE_ALL, 4, true);
	save_symbols("symbols_range", 3, 8, false);
	save_look();
	save_queued_fetch();
	save_relayed("relay_to_self", CAST_SELF);
	save_relayed("relay_onward", CAST_DB1);
	save_voter_requests();
	save_voter_change("voter_change", CHANGE_STEP_COUNT);
	save_voter_change("voter_recovery", CHANGE_DECIDE);
	save_exact();
	save_whole();
	save_conversation();
	save_lost_writes();
	save_many_lost_writes();
	return 0;
}

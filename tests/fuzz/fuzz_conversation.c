/* SPDX-License-Identifier: MIT */
#include "alter.h"
#include "base/buffer.h"
#include "base/prng.h"
#include "cast.h"
#include "disk.h"
#include "fuzz.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "wire/header.h"
#include "wire/limits.h"

/*
 * Two nodes that talk, and somebody between them who alters a message now and then. So
 * a node gets messages that are wrong at any point of a conversation, where the other
 * targets only get as far as an input knows what the node has said.
 */

/* Some times the longest pause between two repairs. */
#define AGREEMENT_TIME_US (300 * SECOND_US)

#define INSTANT_TURN_COUNT_MAX 8
#define LINK_COUNT_MAX 16
#define IDLE_TIMEOUT_US (15 * SECOND_US)
#define BUFFER_SIZE_MAX (4 * 1024 * 1024)
#define VALUE_SIZE_MAX 65536

struct side {
	struct node *node;
	struct disk disk;
	struct address address;
	struct state_diff *diff;   /* NULL for none */
	struct settling *settling; /* the same */
};

/* A stream between the two. */
struct link {
	bool is_open;
	uint64_t moved_us; /* when something was said last */
	struct end {
		uint32_t stream;
		struct buffer said; /* by this side, and not passed on yet */
		bool has_begun;     /* its header was passed on */
	} ends[2];
};

struct conversation {
	struct alterer alterer;
	struct prng prng; /* cuts the streams into portions */
	struct now now;
	struct side sides[2];
	struct link links[LINK_COUNT_MAX];
};

static unsigned
choose(struct conversation *conversation, unsigned count)
{
	return alterer_choose(&conversation->alterer, count);
}

/* --- streams --- */

/* Closes a stream, and tells each side that did not do so itself. */
static void
close_link(struct conversation *conversation, struct link *link, const struct side *by)
{
	link->is_open = false;
	for (int i = 0; i < 2; i++) {
		const struct side *side = &conversation->sides[i];

		buffer_fini(&link->ends[i].said);
		if (side != by)
			node_stream_closed(
				side->node, link->ends[i].stream, conversation->now);
	}
}

static void
open_link(struct conversation *conversation, int from, uint32_t stream)
{
	const struct side *caller = &conversation->sides[from];
	const struct side *called = &conversation->sides[!from];
	struct link *link = conversation->links;
	bool is_refused = choose(conversation, 8) == 1;
	uint32_t accepted;

	while (link < conversation->links + LINK_COUNT_MAX && link->is_open)
		link++;
	if (is_refused || link == conversation->links + LINK_COUNT_MAX ||
		node_stream_accept(called->node, &caller->address, conversation->now,
			&accepted) != ERR_OK) {
		node_stream_closed(caller->node, stream, conversation->now);
		return;
	}
	*link = (struct link){.is_open = true, .moved_us = conversation->now.mono_us};
	link->ends[from].stream = stream;
	link->ends[!from].stream = accepted;
	buffer_init(&link->ends[0].said, BUFFER_SIZE_MAX);
	buffer_init(&link->ends[1].said, BUFFER_SIZE_MAX);
	node_stream_connected(caller->node, stream, conversation->now);
}

/* How much moves at a time: often little, and up to 64 KiB. */
static size_t
draw_portion(struct prng *prng)
{
	return 1 + (size_t)prng_below(prng, UINT64_C(1) << prng_below(prng, 17));
}

/* Takes what a node says on a stream. Returns what the other gets of it. */
static struct bytes
listen(struct conversation *conversation, struct node *node, struct end *end)
{
	static uint8_t data[BUFFER_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	size_t size = draw_portion(&conversation->prng);
	uint8_t *room = buffer_reserve(&end->said, size);

	MUST(room != NULL);
	buffer_commit(&end->said, node_stream_fill(node, end->stream, room, size));
	if (!end->has_begun && buffer_len(&end->said) >= WIRE_HEADER_SIZE) {
		write_raw(&writer,
			bytes_of(buffer_bytes(&end->said).data, WIRE_HEADER_SIZE));
		buffer_consume(&end->said, WIRE_HEADER_SIZE);
		end->has_begun = true;
	}
	if (end->has_begun)
		buffer_consume(&end->said, alterer_pass(&conversation->alterer,
						   buffer_bytes(&end->said), &writer));
	return writer_bytes(&writer);
}

static void
carry_stream(struct conversation *conversation, struct link *link, int from)
{
	const struct side *to = &conversation->sides[!from];
	struct bytes bytes =
		listen(conversation, conversation->sides[from].node, &link->ends[from]);

	if (bytes.len > 0)
		link->moved_us = conversation->now.mono_us;
	while (link->is_open && bytes.len > 0) {
		size_t len = 1 + (size_t)prng_below(&conversation->prng, bytes.len);

		if (node_stream_receive(to->node, link->ends[!from].stream,
			    bytes_of(bytes.data, len), conversation->now) != ERR_OK)
			close_link(conversation, link, to);
		bytes = bytes_of(bytes.data + len, bytes.len - len);
	}
}

static void
carry_streams(struct conversation *conversation)
{
	for (int i = 0; i < LINK_COUNT_MAX; i++) {
		struct link *link = &conversation->links[i];

		for (int from = 0; from < 2 && link->is_open; from++)
			carry_stream(conversation, link, from);
		if (link->is_open &&
			conversation->now.mono_us - link->moved_us >= IDLE_TIMEOUT_US)
			close_link(conversation, link, NULL);
	}
}

/* --- what a node wants done --- */

static void
carry_datagram(struct conversation *conversation, int from, struct bytes datagram)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));

	write_raw(&writer, bytes_of(datagram.data, WIRE_HEADER_SIZE));
	alterer_pass(&conversation->alterer,
		bytes_of(datagram.data + WIRE_HEADER_SIZE,
			datagram.len - WIRE_HEADER_SIZE),
		&writer);
	node_receive(conversation->sides[!from].node,
		&conversation->sides[from].address, writer_bytes(&writer),
		conversation->now);
}

static void
finish_stream(struct conversation *conversation, int from, uint32_t stream)
{
	for (int i = 0; i < LINK_COUNT_MAX; i++) {
		struct link *link = &conversation->links[i];

		if (!link->is_open || link->ends[from].stream != stream)
			continue;
		carry_stream(conversation, link, from);
		if (link->is_open)
			close_link(conversation, link, &conversation->sides[from]);
	}
}

static void
serve(struct conversation *conversation, int from)
{
	const struct output *output;

	while ((output = node_take_output(conversation->sides[from].node)) != NULL)
		if (output->kind == OUTPUT_DATAGRAM)
			carry_datagram(conversation, from, output->bytes);
		else if (output->kind == OUTPUT_STREAM_OPEN)
			open_link(conversation, from, output->stream);
		else if (output->kind == OUTPUT_STREAM_CLOSE)
			finish_stream(conversation, from, output->stream);
		else if (output->kind == OUTPUT_FLUSH)
			disk_flush(&conversation->sides[from].disk,
				conversation->sides[from].node, conversation->now);
		else if (output->kind == OUTPUT_RESOLVE)
			node_seed(conversation->sides[from].node,
				&conversation->sides[!from].address, 1,
				conversation->now);
}

/* What is due gets done: the quorum protocol must not make a driver spin. */
static void
tick(struct conversation *conversation, int from)
{
	struct node *node = conversation->sides[from].node;
	int count = 0;

	do {
		MUST(count++ < INSTANT_TURN_COUNT_MAX);
		node_tick(node, conversation->now);
		serve(conversation, from);
	} while (quorum_deadline(&node->quorum) <= conversation->now.mono_us);
}

static void
pass_us(struct conversation *conversation, uint64_t us)
{
	struct now *now = &conversation->now;

	now->mono_us += us;
	now->wall_ms = cast_start.wall_ms + (now->mono_us - cast_start.mono_us) / MS_US;
	for (int i = 0; i < 2; i++)
		tick(conversation, i);
	carry_streams(conversation);
}

/* --- what local programs do --- */

static void
write_keys(struct conversation *conversation, const struct side *side)
{
	static const uint8_t value[VALUE_SIZE_MAX];
	static const struct {
		unsigned count;
		size_t value_size;
	} amounts[] = {
		{1, 4}, {1, 2000}, {1, VALUE_SIZE_MAX}, {8, 60}, {100, 4}, {1000, 4}};
	unsigned amount = choose(conversation, 6);
	unsigned first = choose(conversation, 256);
	const char *prefix = choose(conversation, 4) == 1 ? "@self/" : "";
	bool deletes = choose(conversation, 4) == 1;
	char key[32];

	for (unsigned i = 0; i < amounts[amount].count; i++) {
		struct write write = {
			.value = bytes_of(value, amounts[amount].value_size),
			.ttl_ms = i % 8 == 1 ? 1000 : 0,
			.is_ephemeral = i % 8 == 2,
		};

		snprintf(key, sizeof(key), "%s%u", prefix, first + i);
		write.key = bytes_of_string(key);
		if (deletes)
			(void)!node_delete(side->node, write.key, (struct version){0},
				conversation->now, NULL);
		else
			(void)!node_set(side->node, &write, conversation->now, NULL);
	}
}

static void
end_diff(struct conversation *conversation, struct side *side)
{
	if (side->diff != NULL)
		node_end_diff(side->node, side->diff, conversation->now);
	side->diff = NULL;
}

static void
end_settle(struct conversation *conversation, struct side *side)
{
	if (side->settling != NULL)
		node_end_settle(side->node, side->settling, conversation->now);
	side->settling = NULL;
}

static void
settle_key(struct conversation *conversation, struct side *side)
{
	unsigned choice = choose(conversation, 32);
	unsigned kind = choice % 8;
	struct settle settle = {
		.write = {.key = bytes_of_string(kind % 2 == 0 ? "1" : "2"),
			.if_absent = kind == 2,
			.is_ephemeral = kind > 3},
		.asks_all = kind == 3,
	};

	if (choice >= 24 && kind < 4)
		settle.kind = kind < 2 ? SETTLE_KIND_GET : SETTLE_KIND_DELETE;
	/* A lock of this node is resumed. */
	if (choice >= 24 && kind >= 4) {
		struct lock_view lock = node_lock(side->node, settle.write.key);

		settle.write.if_version = lock.version;
		settle.token = lock.token;
	}
	end_settle(conversation, side);
	if (node_settle(side->node, &settle, conversation->now, &side->settling) !=
		ERR_OK)
		side->settling = NULL;
}

static void
release_lock(struct conversation *conversation, const struct side *side)
{
	struct bytes key = bytes_of_string(choose(conversation, 2) == 0 ? "1" : "2");
	struct lock_view lock = node_lock(side->node, key);

	if (lock.state == LOCK_HELD)
		node_release(side->node, key, lock.version, conversation->now);
}

/* As an operator does once neither node has a cluster. */
static void
bootstrap_if_needed(struct conversation *conversation, struct side *side)
{
	for (int i = 0; i < 2; i++)
		if (readiness_is_initialized(&conversation->sides[i].node->readiness))
			return;
	MUST(node_bootstrap(side->node, conversation->now) == ERR_OK);
}

/* The node ends without a word, and starts again with nothing but its quorum rows. */
static void
restart(struct conversation *conversation, struct side *side)
{
	struct node *former = side->node;
	struct settings settings = former->settings;

	for (int i = 0; i < LINK_COUNT_MAX; i++)
		if (conversation->links[i].is_open)
			close_link(conversation, &conversation->links[i], side);
	end_diff(conversation, side);
	end_settle(conversation, side);
	settings.identity.start++;
	settings.has_lost_writes = settings.keeps && choose(conversation, 4) == 1;
	side->node = node_new(&settings, conversation->now);
	if (settings.keeps)
		MUST(disk_restore(&side->disk, side->node, conversation->now) ==
			ERR_OK);
	node_free(former);
	bootstrap_if_needed(conversation, side);
}

/* Another process says that it is one of the nodes, or a third one. */
static void
pretend(struct conversation *conversation, const struct side *side)
{
	static const uint64_t laters_ms[] = {
		0, 1000, UINT64_C(1) << 47, (UINT64_C(1) << 47) + 1000};
	struct settings settings =
		cast_settings((enum cast)choose(conversation, CAST_COUNT));
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	size_t len;

	settings.identity.start += choose(conversation, 4) - UINT64_C(2);
	len = cast_introduce(
		&settings, data, sizeof(data), laters_ms[choose(conversation, 4)]);
	node_receive(
		side->node, &settings.address, bytes_of(data, len), conversation->now);
}

static void
act(struct conversation *conversation)
{
	static const size_t symbol_counts[] = {EXCHANGE_TELL, EXCHANGE_ASK, 16, 300};
	unsigned action = choose(conversation, 32);
	unsigned which = choose(conversation, 2);
	struct side *side = &conversation->sides[which];
	const struct side *other = &conversation->sides[!which];
	struct quorum_view view;
	struct link *link;

	switch (action) {
	case 1:
	case 2:
	case 3:
		write_keys(conversation, side);
		break;
	case 4:
		end_diff(conversation, side);
		(void)!node_diff(side->node,
			bytes_of_string(other->node->settings.name), conversation->now,
			&side->diff);
		break;
	case 5:
		end_diff(conversation, side);
		break;
	case 6:
	case 7:
		(void)exchanges_open(&side->node->exchanges, &other->address,
			symbol_counts[choose(conversation, 4)]);
		break;
	case 8:
		link = &conversation->links[choose(conversation, LINK_COUNT_MAX)];
		if (link->is_open)
			close_link(conversation, link, NULL);
		break;
	case 9:
		if (choose(conversation, 8) == 1)
			node_leave(side->node, conversation->now);
		break;
	case 10:
		restart(conversation, side);
		break;
	case 11: /* Its packets come from another address. */
		side->address.port ^= 1;
		break;
	case 12:
		pretend(conversation, side);
		break;
	case 13:
		node_check(side->node);
		node_quorum(side->node, &view);
		break;
	case 14:
	case 15:
		settle_key(conversation, side);
		break;
	case 16:
		end_settle(conversation, side);
		break;
	case 17:
		release_lock(conversation, side);
		break;
	}
}

/* --- the whole --- */

static void
begin(struct conversation *conversation, struct bytes input)
{
	*conversation = (struct conversation){.now = cast_start};
	alterer_init(&conversation->alterer, input);
	prng_init(&conversation->prng, choose(conversation, 256));
	for (int i = 0; i < 2; i++) {
		struct settings settings =
			cast_settings(i == 0 ? CAST_SELF : CAST_WEB1);
		struct side *side = &conversation->sides[i];
		unsigned choice = choose(conversation, 16);

		settings.strategy = (enum strategy)(choice % 4);
		settings.init = INIT_NONE;
		settings.keeps = choice < 12;
		settings.value_size_max = VALUE_SIZE_MAX;
		settings.state_size_max = 1024 * 1024;
		settings.stream_count_max = 4 + choose(conversation, 8);
		settings.tombstone_life_ms =
			choose(conversation, 2) == 1 ? 1000 : 60000;
		side->node = cast_node(&settings);
		if (settings.keeps)
			node_restored(side->node, conversation->now);
		side->address = settings.address;
		write_keys(conversation, side);
	}
	bootstrap_if_needed(conversation, &conversation->sides[0]);
}

static bool
is_talking(const struct conversation *conversation)
{
	for (int i = 0; i < LINK_COUNT_MAX; i++)
		if (conversation->links[i].is_open)
			return true;
	return false;
}

/* Two nodes with storage become voters first, undisturbed. Few inputs would get so far.
 */
static void
wait_for_voters(struct conversation *conversation)
{
	const struct side *sides = conversation->sides;
	struct alterer *alterer = &conversation->alterer;
	struct reader choices = alterer->choices;
	uint64_t unaltered_count = alterer->unaltered_count;
	uint64_t end_us = conversation->now.mono_us + AGREEMENT_TIME_US;

	if (!sides[0].node->settings.keeps || !sides[1].node->settings.keeps)
		return;
	alterer->choices = reader_of(bytes_of(NULL, 0));
	alterer->unaltered_count = UINT64_MAX;
	while (sides[0].node->quorum.voters.list.count < 2 ||
		sides[1].node->quorum.voters.list.count < 2) {
		MUST(conversation->now.mono_us < end_us);
		pass_us(conversation,
			is_talking(conversation) ? 5 * MS_US : 100 * MS_US);
	}
	alterer->choices = choices;
	alterer->unaltered_count = unaltered_count;
}

/* Whether one of them leaves, or an altered record has made up a third member. Nobody
 * speaks for that one, so the two may go on to see it differently. */
static bool
may_differ(const struct conversation *conversation)
{
	for (int i = 0; i < 2; i++) {
		const struct node *node = conversation->sides[i].node;

		if (node->self.is_leaving || node->store.live_count[SPACE_MEMBERS] > 2)
			return true;
	}
	return false;
}

/* Otherwise both have the same state in the end, whatever was altered. */
static void
wait_for_agreement(struct conversation *conversation)
{
	const struct side *sides = conversation->sides;
	uint64_t end_us = conversation->now.mono_us + AGREEMENT_TIME_US;

	while (sides[0].node->store.fingerprint != sides[1].node->store.fingerprint &&
		!may_differ(conversation)) {
		MUST(conversation->now.mono_us < end_us);
		pass_us(conversation,
			is_talking(conversation) ? 5 * MS_US : 300 * MS_US);
	}
}

static void
end(struct conversation *conversation)
{
	for (int i = 0; i < LINK_COUNT_MAX; i++)
		if (conversation->links[i].is_open)
			close_link(conversation, &conversation->links[i], NULL);
	for (int i = 0; i < 2; i++) {
		struct side *side = &conversation->sides[i];

		end_diff(conversation, side);
		end_settle(conversation, side);
		node_check(side->node);
		node_free(side->node);
	}
	alterer_fini(&conversation->alterer);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const uint64_t waits_us[] = {20000, 50, 2000, 300000, 3000000};
	struct conversation conversation;

	begin(&conversation, bytes_of(data, size));
	wait_for_voters(&conversation);
	while (reader_left(&conversation.alterer.choices) > 0) {
		act(&conversation);
		pass_us(&conversation, waits_us[choose(&conversation, 16) % 5]);
	}
	wait_for_agreement(&conversation);
	end(&conversation);
	return 0;
}

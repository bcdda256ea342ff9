/* SPDX-License-Identifier: MIT */
#include "exchange_bench.h"

#include <stdio.h>

#include "gossip/node.h"
#include "gossip/request.h"
#include "gossip/sync/exchange.h"

struct end one;
struct end two;
uint64_t time_us;

void
start(struct end *end, unsigned number)
{
	struct settings settings = sample_settings(number);

	settings.tombstone_life_ms = TOMBSTONE_LIFE_MS;
	*end = (struct end){.node = sample_node(&settings, at_us(time_us))};
}

void
finish(struct end *end)
{
	exchange_free(end->exchange);
	end->exchange = NULL;
	node_check(end->node);
}

void
set_up(void)
{
	time_us = 0;
	start(&one, 1);
	start(&two, OTHER);
}

void
tear_down(void)
{
	finish(&one);
	finish(&two);
	node_free(one.node);
	node_free(two.node);
}

/* --- the stream --- */

void
connect_with(size_t symbol_count)
{
	struct address one_address = sample_address(1);
	struct address two_address = sample_address(OTHER);

	finish(&one);
	finish(&two);
	one.exchange =
		exchange_new(&one.node->exchanges.host, 7, &two_address, true, true);
	two.exchange =
		exchange_new(&two.node->exchanges.host, 8, &one_address, false, true);
	one.exchange->task.symbol_count = symbol_count;
	one.sent_size = two.sent_size = 0;
	exchange_begin(one.exchange);
}

void
connect_ends(void)
{
	connect_with(EXCHANGE_TELL);
}

bool
carry(struct end *from, struct end *to, size_t chunk_size)
{
	static uint8_t chunk[4096];
	size_t len = exchange_fill(from->exchange, chunk, chunk_size);

	from->sent_size += len;
	node_turn(to->node, at_us(time_us));
	ck_assert_int_eq(exchange_receive(to->exchange, bytes_of(chunk, len)), ERR_OK);
	return len > 0;
}

void
carry_all(size_t chunk_size)
{
	bool moved = true;

	while (moved) {
		moved = carry(&one, &two, chunk_size);
		moved |= carry(&two, &one, chunk_size);
	}
	ck_assert(exchange_is_done(one.exchange));
	ck_assert(exchange_is_done(two.exchange));
	node_check(one.node);
	node_check(two.node);
}

void
reconcile_with(size_t symbol_count)
{
	connect_with(symbol_count);
	carry_all(4096);
}

void
reconcile(void)
{
	reconcile_with(EXCHANGE_TELL);
}

/* --- what anybody may say --- */

static uint8_t said[256 * 1024];
static struct writer writer;

void
begin(bool outgoing, size_t symbol_count)
{
	struct address address = sample_address(OTHER);

	finish(&one);
	one.exchange =
		exchange_new(&one.node->exchanges.host, 7, &address, outgoing, true);
	one.exchange->task.symbol_count = symbol_count;
	if (outgoing)
		exchange_begin(one.exchange);
	writer = writer_of(said, sizeof(said));
	header_write(&writer, &two.node->header);
}

void
say(const struct message *message)
{
	message_write(&writer, message);
	ck_assert(!writer.failed);
}

void
say_type(enum message_type type)
{
	say(&(struct message){.type = type});
}

enum err
hear(void)
{
	enum err err;

	node_turn(one.node, at_us(time_us));
	err = exchange_receive(one.exchange, writer_bytes(&writer));
	writer = writer_of(said, sizeof(said));
	return err;
}

/* --- what the nodes have --- */

void
set(struct end *end, const char *key, const char *value)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
	};

	ck_assert_int_eq(node_set(end->node, &write, at_us(time_us), NULL), ERR_OK);
}

void
erase(struct end *end, const char *key)
{
	ck_assert_int_eq(node_delete(end->node, bytes_of_string(key),
				 (struct version){0}, at_us(time_us), NULL),
		ERR_OK);
}

bool
has(const struct end *end, const char *key, const char *value)
{
	struct item item;
	enum err err = node_get(end->node, bytes_of_string(key), false, &item);

	return err == ERR_OK && bytes_equal(item.value, bytes_of_string(value));
}

bool
lacks(const struct end *end, const char *key)
{
	struct item item;

	return node_get(end->node, bytes_of_string(key), true, &item) == ERR_NOT_FOUND;
}

bool
agree(void)
{
	return one.node->store.fingerprint == two.node->store.fingerprint;
}

void
pass_ms(uint64_t ms)
{
	time_us += ms * MS_US;
	node_tick(one.node, at_us(time_us));
	node_tick(two.node, at_us(time_us));
}

const char *
key_of(const char *prefix, unsigned number)
{
	static char key[32];

	snprintf(key, sizeof(key), "%s%u", prefix, number);
	return key;
}

void
set_many(struct end *end, const char *prefix, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		set(end, key_of(prefix, i), "v");
}

void
erase_many(struct end *end, const char *prefix, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		erase(end, key_of(prefix, i));
}

void
begin_with(unsigned common_count)
{
	set_many(&one, "common", common_count);
	reconcile();
	ck_assert(agree());
}

/* SPDX-License-Identifier: MIT */
#include "sealers.h"

#include <string.h>

#include <check.h>

#include "base/now.h"
#include "wire/limits.h"

struct end ends[END_COUNT];
struct recorded recorded[RECORDED_COUNT_MAX];
size_t sent_count;
size_t delivered_count;
uint64_t now_us;

void
record(const struct address *from, const struct address *to, struct bytes packet)
{
	struct recorded *place = &recorded[sent_count++];

	ck_assert_uint_lt(sent_count, RECORDED_COUNT_MAX);
	place->from = *from;
	place->to = *to;
	place->len = packet.len;
	memmove(place->data, packet.data, packet.len);
}

struct bytes
recorded_bytes(size_t place)
{
	ck_assert_uint_lt(place, sent_count);
	return bytes_of(recorded[place].data, recorded[place].len);
}

static void
on_send(void *context, const struct address *to, struct bytes packet)
{
	const struct end *end = context;

	record(&end->address, to, packet);
}

static void
on_receive(void *context, const struct address *from, struct bytes datagram)
{
	struct end *end = context;

	(void)from;
	end->received_count++;
	memcpy(end->last, datagram.data, datagram.len);
	end->last_len = datagram.len;
}

static struct header
header_of(const struct end *end)
{
	return (struct header){.version = WIRE_VERSION,
		.cluster = header_cluster("test"),
		.sender = end->start};
}

void
end_restart(size_t index, uint64_t start)
{
	struct end *end = &ends[index];

	sealer_free(end->sealer);
	end->start = start;
	end->received_count = 0;
	memset(end->drops, 0, sizeof(end->drops));
	end->sealer = sealer_new(&(struct sealer_settings){
		.keyring = end->keyring,
		.drops = end->drops,
		.header = header_of(end),
		.peer_count_max = 8,
		.hooks = {on_send, on_receive, end},
	});
}

void
end_reload(size_t index)
{
	struct end *end = &ends[index];
	uint64_t number = sealer_number(end->sealer);
	struct buffer saved;

	sealer_save(end->sealer, &saved);
	end_restart(index, end->start);
	sealer_go_on(end->sealer, number);
	sealer_restore(end->sealer, buffer_bytes(&saved));
	buffer_fini(&saved);
}

const struct key *
end_add_key(size_t index, uint32_t number, enum key_kind kind)
{
	const uint8_t secret[KEY_SECRET_SIZE] = {(uint8_t)number};
	struct keyring *keyring = ends[index].keyring;
	size_t place = 0;

	ck_assert_int_eq(keyring_add(keyring, number, kind, secret), ERR_OK);
	keyring_keep(keyring);
	while (keyring_at(keyring, place)->number != number)
		place++;
	return keyring_at(keyring, place);
}

void
ends_set_up(void)
{
	now_us = 100 * SECOND_US;
	sent_count = delivered_count = 0;
	for (size_t i = 0; i < END_COUNT; i++) {
		ends[i] = (struct end){
			.keyring = keyring_new("test"),
			.address = {.family = 4,
				.ip = {192, 0, 2, (uint8_t)i},
				.port = 7117},
		};
		(void)end_add_key(i, 1, KEY_SHARED);
		end_restart(i, i + 1);
	}
}

void
ends_tear_down(void)
{
	for (size_t i = 0; i < END_COUNT; i++) {
		sealer_free(ends[i].sealer);
		keyring_free(ends[i].keyring);
	}
}

void
say_at(size_t from, const struct address *to, const char *text)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	struct header header = header_of(&ends[from]);

	header_write(&writer, &header);
	write_raw(&writer, bytes_of_string(text));
	sealer_send(ends[from].sealer, to, writer_bytes(&writer), now_us);
}

void
say(size_t from, size_t to, const char *text)
{
	say_at(from, &ends[to].address, text);
}

void
deliver(size_t place)
{
	for (size_t i = 0; i < END_COUNT; i++)
		if (address_equal(&ends[i].address, &recorded[place].to))
			sealer_receive(ends[i].sealer, &recorded[place].from,
				recorded_bytes(place), now_us);
}

void
deliver_after(uint64_t delay_us)
{
	size_t count = sent_count;

	now_us += delay_us;
	while (delivered_count < count)
		deliver(delivered_count++);
}

void
deliver_all(void)
{
	while (delivered_count < sent_count)
		deliver(delivered_count++);
}

void
lose_all(void)
{
	delivered_count = sent_count;
}

void
meet(size_t from, size_t to)
{
	say(from, to, "hello");
	deliver_all();
	say(to, from, "hello");
	deliver_all();
	ck_assert_uint_gt(ends[from].received_count, 0);
	ck_assert_uint_gt(ends[to].received_count, 0);
	ends[from].received_count = ends[to].received_count = 0;
	now_us += SECOND_US;
}

size_t
count_type(size_t first, uint8_t type)
{
	size_t count = 0;

	for (size_t i = first; i < sent_count; i++)
		count += recorded[i].data[0] == type;
	return count;
}

uint64_t
drop_count(size_t index, enum seal_drop why)
{
	return ends[index].drops[why].count;
}

struct bytes
end_last_text(size_t index)
{
	return bytes_after(
		bytes_of(ends[index].last, ends[index].last_len), WIRE_HEADER_SIZE);
}

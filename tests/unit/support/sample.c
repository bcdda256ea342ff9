/* SPDX-License-Identifier: MIT */
#include "sample.h"

#include <stdio.h>

#include <check.h>

#include "conf/conf.h"
#include "gossip/broadcast/merge.h"
#include "gossip/membership/members.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/outputs.h"
#include "gossip/state/store.h"
#include "wire/header.h"

/* Numbers are spread, so that neither ids nor starts come in order. */
#define SPREAD UINT64_C(0x9e3779b97f4a7c15)

struct now
at_us(uint64_t us)
{
	return (struct now){
		.mono_us = SAMPLE_MONO_US + us,
		.wall_ms = SAMPLE_WALL_MS + us / MS_US,
	};
}

struct now
at_ms(uint64_t ms)
{
	return at_us(ms * MS_US);
}

uint64_t
stamp_at_ms(uint64_t ms)
{
	return (SAMPLE_WALL_MS + ms) << 16;
}

const char *
sample_name(unsigned number)
{
	static char names[4][16];
	static size_t used;
	char *name = names[used++ % 4];

	snprintf(name, sizeof(names[0]), "n%u", number);
	return name;
}

struct address
sample_address(unsigned number)
{
	return (struct address){
		.ip = {10, 0, (uint8_t)(number >> 8), (uint8_t)number},
		.port = WIRE_PORT,
		.family = 4,
	};
}

static void
write_id(unsigned number, uint8_t id[NODE_ID_SIZE])
{
	struct writer writer = writer_of(id, NODE_ID_SIZE);

	write_u64(&writer, number * SPREAD);
	write_u64(&writer, number);
}

uint64_t
sample_short_id(unsigned number)
{
	uint8_t id[NODE_ID_SIZE];

	write_id(number, id);
	return short_id_of(id);
}

uint64_t
sample_start(unsigned number)
{
	return (number * SPREAD) ^ UINT64_C(0x55);
}

struct settings
sample_settings(unsigned number)
{
	struct settings settings = settings_default();

	settings.name = sample_name(number);
	settings.zone = "z";
	settings.software = "test";
	settings.cluster = "tests";
	settings.address = sample_address(number);
	settings.seed = number;
	write_id(number, settings.identity.id);
	settings.identity.start = sample_start(number);
	return settings;
}

struct record_view
sample_shared(unsigned writer, uint64_t stamp, const char *key, const char *value)
{
	return (struct record_view){
		.kind = RECORD_SHARED,
		.stamp = stamp,
		.writer = sample_short_id(writer),
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
	};
}

struct record_view
sample_deleted(uint64_t stamp, const char *key)
{
	return (struct record_view){
		.kind = RECORD_SHARED,
		.deleted = true,
		.stamp = stamp,
		.key = bytes_of_string(key),
		.tomb_ms = 24 * 3600 * SECOND_MS,
	};
}

struct member_info
sample_info(unsigned number)
{
	return (struct member_info){
		.start = sample_start(number),
		.claim = CLAIM_ALIVE,
		.address = sample_address(number),
		.features = WIRE_FEATURES,
		.name = bytes_of_string(sample_name(number)),
		.zone = bytes_of_string("z"),
		.software = bytes_of_string("test"),
	};
}

struct record_view
sample_member(uint64_t stamp, unsigned number, const struct member_info *info,
	struct member_space *space)
{
	struct writer writer = writer_of(space->value, sizeof(space->value));

	write_id(number, space->id);
	member_info_write(&writer, info);
	ck_assert(!writer.failed);
	return (struct record_view){
		.kind = RECORD_MEMBER,
		.stamp = stamp,
		.key = bytes_of(space->id, sizeof(space->id)),
		.value = writer_bytes(&writer),
	};
}

void
sample_join(struct node *node, unsigned number, struct now now)
{
	sample_join_zone(node, number, "z", now);
}

void
sample_join_zone(struct node *node, unsigned number, const char *zone, struct now now)
{
	struct member_space space;
	struct member_info info = sample_info(number);
	struct record_view view;
	uint64_t hash;
	struct source source = {
		.member = sample_short_id(number),
		.start = info.start,
		.address = info.address,
	};

	info.zone = bytes_of_string(zone);
	view = sample_member(now.wall_ms << 16, number, &info, &space);
	hash = store_hash(&node->store, &view);
	node_turn(node, now);
	ck_assert_int_eq(
		merge_record(&node->merge, &view, hash, &source, now), STORE_APPLIED);
	members_find(&node->members, sample_short_id(number))->is_proved = true;
	while (outputs_next(&node->outputs) != NULL)
		continue;
}

void
sample_tell(
	struct node *node, unsigned from, const struct message *message, struct now now)
{
	uint8_t datagram[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(datagram, sizeof(datagram));
	struct address address = sample_address(from);
	struct header header = node->header;
	struct message sent = *message;

	/* Whoever answers names the address that it answers to. */
	if (sent.type == MESSAGE_ACK && address_is_none(&sent.ping.seen))
		sent.ping.seen = node->members.self->address;
	header.sender = sample_start(from);
	header_write(&writer, &header);
	message_write(&writer, &sent);
	ck_assert(!writer.failed);
	node_receive(node, &address, writer_bytes(&writer), now);
}

void
sample_tell_record(struct node *node, unsigned from, const struct record_view *view,
	struct now now)
{
	struct message message = {
		.type = MESSAGE_RECORD,
		.record = {.hops = 0, .view = *view},
	};

	sample_tell(node, from, &message, now);
}

struct node *
sample_node(const struct settings *settings, struct now now)
{
	struct settings own = *settings;

	if (own.seed_count == 0 && own.init == INIT_UNRECORDED)
		own.init = INIT_LOCAL;
	return node_new(&own, now);
}

/* SPDX-License-Identifier: MIT */
#include "gossip/outbox.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/pack.h"

struct packet {
	struct packet *next;
	struct route route;
	size_t len;
	uint8_t bytes[WIRE_DATAGRAM_SIZE_MAX];
};

void
outbox_init(struct outbox *outbox, const struct header *header, size_t packet_size_max)
{
	assert(packet_size_max <= WIRE_DATAGRAM_SIZE_MAX);
	*outbox = (struct outbox){
		.header = *header,
		.packet_size_max = packet_size_max,
	};
	table_init(&outbox->open);
}

static void
free_list(struct packet *packet)
{
	while (packet != NULL) {
		struct packet *next = packet->next;

		free(packet);
		packet = next;
	}
}

void
outbox_fini(struct outbox *outbox)
{
	free_list(outbox->first);
	free_list(outbox->free);
	free(outbox->taken);
	table_fini(&outbox->open);
}

static uint64_t
route_hash(const struct route *route)
{
	return address_hash(&route->next) ^ route->target;
}

static bool
route_equal(const struct route *a, const struct route *b)
{
	return a->target == b->target && a->is_trial == b->is_trial &&
	       address_equal(&a->next, &b->next);
}

static struct packet *
packet_new(struct outbox *outbox, const struct route *route)
{
	struct packet *packet = outbox->free;
	struct writer writer;

	if (packet != NULL)
		outbox->free = packet->next;
	else
		packet = mem_new(sizeof(*packet));
	packet->next = NULL;
	packet->route = *route;
	writer = writer_of(packet->bytes, outbox->packet_size_max);
	header_write(&writer, &outbox->header);
	assert(!writer.failed);
	packet->len = writer.len;
	return packet;
}

/* From now on the packet takes further messages for its address. */
static void
open_packet(struct outbox *outbox, struct packet *packet)
{
	assert(packet->next == NULL && packet->len >= WIRE_HEADER_SIZE);
	if (outbox->last != NULL)
		outbox->last->next = packet;
	else
		outbox->first = packet;
	outbox->last = packet;
	table_put(&outbox->open, route_hash(&packet->route), packet);
}

static void
free_packet(struct outbox *outbox, struct packet *packet)
{
	packet->next = outbox->free;
	outbox->free = packet;
}

/* Returns the length that the packet may have with this message. */
static size_t
len_max(const struct outbox *outbox, const struct packet *packet,
	const struct message *message)
{
	size_t size = outbox->packet_size_max;
	bool is_first = packet->len == WIRE_HEADER_SIZE;

	if (packet->route.target == 0)
		return is_first && message->type == MESSAGE_RELAY
			       ? WIRE_DATAGRAM_SIZE_MAX
			       : size;
	if (!is_first)
		return size - WIRE_RELAY_OVERHEAD;
	return size + WIRE_RELAY_OVERHEAD <= WIRE_DATAGRAM_SIZE_MAX
		       ? size
		       : WIRE_DATAGRAM_SIZE_MAX - WIRE_RELAY_OVERHEAD;
}

static bool
append(struct outbox *outbox, struct packet *packet, const struct message *message)
{
	struct writer writer =
		writer_of(packet->bytes, len_max(outbox, packet, message));

	if (packet->len > writer.size)
		return false;
	writer.len = packet->len;
	message_write(&writer, message);
	if (writer.failed)
		return false;
	outbox->put_size += writer.len - packet->len;
	packet->len = writer.len;
	return true;
}

size_t
outbox_record_len(const struct record_view *record)
{
	bool has_ages = record->life_ms != 0 || record->deleted ||
			record->kind == RECORD_EPHEMERAL;

	return OUTBOX_RECORD_OVERHEAD + record_len(record) +
	       (has_ages ? RECORD_AGES_LEN_MAX : 0);
}

bool
outbox_fits(const struct outbox *outbox, const struct record_view *record)
{
	return WIRE_HEADER_SIZE + outbox_record_len(record) <= outbox->packet_size_max;
}

bool
outbox_put_via(
	struct outbox *outbox, const struct route *route, const struct message *message)
{
	struct packet *packet = table_find(&outbox->open, route_hash(route));

	assert(route->next.port != 0);
	if (packet != NULL && route_equal(&packet->route, route) &&
		append(outbox, packet, message))
		return true;
	packet = packet_new(outbox, route);
	if (!append(outbox, packet, message)) {
		free_packet(outbox, packet);
		return false;
	}
	outbox->put_size += WIRE_HEADER_SIZE + OUTBOX_PACKET_OVERHEAD;
	if (route->target != 0)
		outbox->put_size += WIRE_RELAY_OVERHEAD;
	open_packet(outbox, packet);
	return true;
}

bool
outbox_put(
	struct outbox *outbox, const struct address *to, const struct message *message)
{
	struct route route = outbox->find_route != NULL
				     ? outbox->find_route(outbox->route_context, to)
				     : route_direct(to);

	return outbox_put_via(outbox, &route, message);
}

bool
outbox_put_record(struct outbox *outbox, const struct address *to,
	const struct record_view *record, uint8_t hops, enum course course)
{
	struct message message = {
		.type = MESSAGE_RECORD,
		.record = {.hops = hops, .course = course, .view = *record},
	};

	return outbox_put(outbox, to, &message);
}

/* Replaces the messages of a packet by a RELAY that contains them. */
static void
wrap(const struct outbox *outbox, struct packet *packet)
{
	uint8_t messages[WIRE_DATAGRAM_SIZE_MAX];
	size_t len = packet->len - WIRE_HEADER_SIZE;
	struct writer writer = writer_of(packet->bytes, sizeof(packet->bytes));
	struct message relay = {
		.type = MESSAGE_RELAY,
		.relay = {.is_trial = packet->route.is_trial,
			.target = packet->route.target,
			.origin = outbox->header.sender,
			.messages = bytes_of(messages, len)},
	};

	memcpy(messages, packet->bytes + WIRE_HEADER_SIZE, len);
	writer.len = WIRE_HEADER_SIZE;
	message_write(&writer, &relay);
	assert(!writer.failed);
	packet->len = writer.len;
}

bool
outbox_next(struct outbox *outbox, struct address *ret_to, struct bytes *ret_datagram)
{
	struct packet *packet = outbox->first;
	uint64_t place;

	if (outbox->taken != NULL)
		free_packet(outbox, outbox->taken);
	outbox->taken = packet;
	if (packet == NULL)
		return false;
	assert(packet->len > WIRE_HEADER_SIZE && packet->len <= WIRE_DATAGRAM_SIZE_MAX);
	place = route_hash(&packet->route);
	if (table_find(&outbox->open, place) == packet)
		table_remove(&outbox->open, place);
	outbox->first = packet->next;
	if (outbox->first == NULL)
		outbox->last = NULL;
	if (packet->route.target != 0)
		wrap(outbox, packet);
	*ret_to = packet->route.next;
	*ret_datagram = bytes_of(packet->bytes, packet->len);
	return true;
}

/* --- lists of hashes --- */

struct hash_sender
hash_sender_of(struct outbox *outbox, const struct address *to, enum message_type type)
{
	return (struct hash_sender){.outbox = outbox, .to = *to, .type = type};
}

void
hash_sender_add(struct hash_sender *sender, uint64_t hash)
{
	assert(sender->count < WIRE_HASH_BATCH_COUNT);
	sender->hashes[sender->count++] = hash;
	if (sender->count == WIRE_HASH_BATCH_COUNT)
		hash_sender_flush(sender);
}

static void
send_hashes(const struct hash_sender *sender)
{
	uint8_t bytes[sizeof(sender->hashes)];
	struct message message = {.type = sender->type, .hashes = hash_list_of(bytes)};

	assert(sender->count <= WIRE_HASH_BATCH_COUNT);
	for (size_t i = 0; i < sender->count; i++)
		hash_list_add(&message.hashes, sender->hashes[i]);
	outbox_put(sender->outbox, &sender->to, &message);
}

void
hash_sender_flush(struct hash_sender *sender)
{
	if (sender->count != 0)
		send_hashes(sender);
	sender->count = 0;
}

void
outbox_put_hash(struct outbox *outbox, const struct address *to, enum message_type type,
	uint64_t hash)
{
	struct hash_sender sender = hash_sender_of(outbox, to, type);

	hash_sender_add(&sender, hash);
	hash_sender_flush(&sender);
}

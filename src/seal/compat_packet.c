/* SPDX-License-Identifier: MIT */
#include "seal/compat_packet.h"

#include <assert.h>
#include <string.h>

#include "base/pack.h"

uint16_t
packet_to(uint64_t start)
{
	return (uint16_t)(1 + start % UINT16_MAX);
}

size_t
packet_overhead(uint64_t number)
{
	return 1 + 2 + 2 + 8 + varint_len(number) + SIV_SIZE;
}

static void
make_salt(const struct packet *packet, uint8_t salt[SIV_SALT_SIZE])
{
	struct writer writer = writer_of(salt, SIV_SALT_SIZE);

	write_u64(&writer, packet->start);
	write_u32(&writer, (uint32_t)packet->number);
	write_u16(&writer, (uint16_t)(packet->number >> 32));
	assert(writer.len == SIV_SALT_SIZE);
}

struct bytes
packet_seal(const struct packet *packet, uint8_t *room, size_t size)
{
	struct writer writer = writer_of(room, size);
	size_t len = packet_overhead(packet->number) + packet->body.len;
	uint8_t salt[SIV_SALT_SIZE];
	uint8_t *vector;

	assert(len <= size);
	write_u8(&writer, (uint8_t)packet->kind);
	write_u16(&writer, key_id(packet->key));
	write_u16(&writer, packet->to);
	write_u64(&writer, packet->start);
	write_varint(&writer, packet->number);
	vector = room + writer.len;
	if (packet->body.len > 0)
		memcpy(vector + SIV_SIZE, packet->body.data, packet->body.len);
	make_salt(packet, salt);
	siv_seal(&packet->key->packets, writer_bytes(&writer), salt, vector + SIV_SIZE,
		packet->body.len, vector);
	return bytes_of(room, len);
}

enum err
packet_open(const struct keyring *keyring, struct bytes bytes, uint8_t *room,
	size_t size, struct packet *ret_packet)
{
	struct reader reader = reader_of(bytes);
	uint8_t kind = read_u8(&reader);
	uint16_t id = read_u16(&reader);
	uint8_t salt[SIV_SALT_SIZE];
	struct bytes head;
	struct bytes vector;
	struct bytes body;

	ret_packet->kind = (enum packet_kind)kind;
	ret_packet->key = keyring_find_id(keyring, id);
	ret_packet->key_id = id;
	ret_packet->to = read_u16(&reader);
	ret_packet->start = read_u64(&reader);
	ret_packet->number = read_varint(&reader);
	head = bytes_of(bytes.data, reader.pos);
	vector = read_raw(&reader, SIV_SIZE);
	body = read_raw(&reader, reader_left(&reader));
	if (reader.failed || body.len > size || ret_packet->start == 0 ||
		(kind != COMPAT_DATAGRAM && kind != COMPAT_CONTROL))
		return ERR_MALFORMED;
	if (ret_packet->key == NULL)
		return ERR_FOREIGN;
	if (body.len > 0)
		memcpy(room, body.data, body.len);
	ret_packet->body = bytes_of(room, body.len);
	make_salt(ret_packet, salt);
	if (!siv_open(
		    &ret_packet->key->packets, head, salt, room, body.len, vector.data))
		return ERR_MALFORMED;
	return ERR_OK;
}

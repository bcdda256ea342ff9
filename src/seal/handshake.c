/* SPDX-License-Identifier: MIT */
#include "seal/handshake.h"

#include <assert.h>

#include "seal/cipher.h"

static_assert(RESPONSE_SIZE <= INIT_SIZE, "a replayed INIT amplifies nothing");

struct noise_setup
handshake_setup(const struct key *key, uint32_t index, uint8_t room[PROLOGUE_SIZE_MAX])
{
	struct writer writer = writer_of(room, PROLOGUE_SIZE_MAX);

	write_raw(&writer, bytes_of_string("rumord datagrams"));
	write_u64(&writer, key->name);
	write_index(&writer, index);
	assert(!writer.failed);
	return (struct noise_setup){.prologue = writer_bytes(&writer), .psk = key->psk};
}

struct bytes
handshake_sign(const struct key *key, struct writer *writer)
{
	write_u64(writer, cipher_hash(key->handshakes, writer_bytes(writer)));
	assert(!writer->failed);
	return writer_bytes(writer);
}

bool
handshake_is_signed(const struct key *key, struct bytes packet)
{
	struct reader reader = reader_of(packet);
	struct bytes content;

	if (packet.len < HANDSHAKE_MAC_SIZE)
		return false;
	content = read_raw(&reader, packet.len - HANDSHAKE_MAC_SIZE);
	return read_u64(&reader) == cipher_hash(key->handshakes, content);
}

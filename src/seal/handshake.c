/* SPDX-License-Identifier: MIT */
#include "seal/handshake.h"

#include <assert.h>

#include "seal/cipher.h"

static_assert(RESPONSE_SIZE <= INIT_SIZE, "a replayed INIT amplifies nothing");

/* The label keeps a handshake from being accepted by the other transport. */
static struct writer
begin_prologue(
	const char *label, const struct key *key, uint8_t room[PROLOGUE_SIZE_MAX])
{
	struct writer writer = writer_of(room, PROLOGUE_SIZE_MAX);

	write_raw(&writer, bytes_of_string(label));
	write_u64(&writer, key->name);
	return writer;
}

static struct noise_setup
setup_with(const struct writer *prologue, const struct key *key)
{
	assert(!prologue->failed);
	return (struct noise_setup){
		.prologue = writer_bytes(prologue), .psk = key->psk};
}

struct noise_setup
handshake_setup(const struct key *key, uint32_t index, uint8_t room[PROLOGUE_SIZE_MAX])
{
	struct writer prologue = begin_prologue("rumord datagrams", key, room);

	write_index(&prologue, index);
	return setup_with(&prologue, key);
}

struct noise_setup
handshake_stream_setup(const struct key *key, uint8_t room[PROLOGUE_SIZE_MAX])
{
	struct writer prologue = begin_prologue("rumord stream", key, room);

	return setup_with(&prologue, key);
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

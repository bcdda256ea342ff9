/* SPDX-License-Identifier: MIT */
#include "seal/session.h"

#include <assert.h>
#include <stdlib.h>

#include <sodium.h>

#include "base/mem.h"

#define INDEX_MASK 0xffffff

#define RENEW_AFTER_US (SECOND_US * 18 * 3600)
#define RENEW_SPREAD_S (4 * 3600)

void
sessions_init(struct sessions *sessions, const struct keyring *keyring, uint64_t start)
{
	*sessions = (struct sessions){
		.keyring = keyring,
		.cipher = keyring_cipher(keyring),
		.start = start,
	};
	table_init(&sessions->by_index);
	sessions->cipher->random(sessions->secret, sizeof(sessions->secret));
}

void
sessions_fini(struct sessions *sessions)
{
	assert(table_count(&sessions->by_index) == 0);
	table_fini(&sessions->by_index);
	sodium_memzero(sessions->secret, sizeof(sessions->secret));
}

static uint64_t
hash_pair(const struct sessions *sessions, uint64_t first, uint64_t second)
{
	uint8_t data[16];
	struct writer writer = writer_of(data, sizeof(data));

	write_u64(&writer, first);
	write_u64(&writer, second);
	return cipher_hash(sessions->secret, writer_bytes(&writer));
}

struct session *
sessions_find(const struct sessions *sessions, uint32_t index)
{
	return table_find(&sessions->by_index, index);
}

struct session *
session_new(struct sessions *sessions, uint32_t index)
{
	struct session *session = mem_new(sizeof(*session));

	while (index == 0 || sessions_find(sessions, index) != NULL)
		index = hash_pair(sessions, sessions->start, sessions->drawn_count++) &
			INDEX_MASK;
	session->index = index;
	table_put(&sessions->by_index, index, session);
	return session;
}

void
session_free(struct sessions *sessions, struct session *session)
{
	if (session == NULL)
		return;
	table_remove(&sessions->by_index, session->index);
	sodium_memzero(session, sizeof(*session));
	free(session);
}

const struct key *
session_key(
	const struct sessions *sessions, const struct session *session, uint64_t now_us)
{
	if (now_us - session->since_us >= SESSION_LIFE_US)
		return NULL;
	return keyring_find(sessions->keyring, session->key);
}

/* The random index spreads out the handshakes of a cluster that has started at once. */
bool
session_is_old(const struct session *session, uint64_t now_us)
{
	return now_us - session->since_us >=
	       RENEW_AFTER_US + session->index % RENEW_SPREAD_S * SECOND_US;
}

/* --- packets --- */

void
write_index(struct writer *writer, uint32_t index)
{
	write_u16(writer, (uint16_t)index);
	write_u8(writer, (uint8_t)(index >> 16));
}

uint32_t
read_index(struct reader *reader)
{
	uint32_t low = read_u16(reader);

	return low | (uint32_t)read_u8(reader) << 16;
}

size_t
session_overhead(uint64_t number)
{
	return 1 + SESSION_INDEX_SIZE + varint_len(number) + 4 + NOISE_TAG_SIZE;
}

static void
make_nonce(uint64_t number, uint32_t salt, uint8_t nonce[CIPHER_NONCE_SIZE])
{
	struct writer writer = writer_of(nonce, CIPHER_NONCE_SIZE);

	write_u64(&writer, number);
	write_u32(&writer, salt);
	write_u32(&writer, 0);
	write_u64(&writer, 0);
}

/* A VM that is restored from a snapshot repeats its packet numbers. The salt keeps it
 * from using one nonce for two different packets. */
static uint32_t
salt_of(const struct sessions *sessions, const struct session_packet *packet)
{
	return (uint32_t)hash_pair(sessions, packet->number << 1 | (packet->type & 1),
		cipher_hash(sessions->secret, packet->body));
}

struct bytes
session_seal(const struct sessions *sessions, const struct session *session,
	const struct session_packet *packet, uint8_t *room)
{
	struct writer writer = writer_of(room, SESSION_OVERHEAD_MAX);
	uint32_t salt = salt_of(sessions, packet);
	uint8_t nonce[CIPHER_NONCE_SIZE];

	assert(session->state == SESSION_OPEN);
	write_u8(&writer, (uint8_t)packet->type);
	write_index(&writer, session->remote_index);
	write_varint(&writer, packet->number);
	write_u32(&writer, salt);
	make_nonce(packet->number, salt, nonce);
	sessions->cipher->encrypt(session->keys.send, nonce, writer_bytes(&writer),
		packet->body, room + writer.len);
	return bytes_of(room, writer.len + packet->body.len + NOISE_TAG_SIZE);
}

bool
session_open(const struct sessions *sessions, const struct session *session,
	struct bytes bytes, uint8_t *room, size_t size,
	struct session_packet *ret_packet)
{
	struct reader reader = reader_of(bytes);
	uint8_t nonce[CIPHER_NONCE_SIZE];
	size_t len;

	assert(session->state != SESSION_INITIATING);
	ret_packet->type = (enum packet_type)read_u8(&reader);
	(void)read_index(&reader);
	ret_packet->number = read_varint(&reader);
	make_nonce(ret_packet->number, read_u32(&reader), nonce);
	len = reader_left(&reader);
	if (len < NOISE_TAG_SIZE || len - NOISE_TAG_SIZE > size)
		return false;
	ret_packet->body = bytes_of(room, len - NOISE_TAG_SIZE);
	return sessions->cipher->decrypt(session->keys.receive, nonce,
		bytes_of(bytes.data, reader.pos), bytes_after(bytes, reader.pos), room);
}

/* SPDX-License-Identifier: MIT */
#include <assert.h>
#include <string.h>

#include "base/address.h"
#include "base/buffer.h"
#include "base/bytes.h"
#include "base/pack.h"
#include "seal/noise.h"
#include "seal/peers.h"
#include "seal/sealer.h"
#include "seal/sealer_parts.h"
#include "seal/session.h"
#include "seal/window.h"

/*
 * What a sealer passes to its successor, which may be another build. After a version
 * byte come the peers, from the one that was heard longest ago. Handshakes that are
 * under way are lost.
 */
#define SAVED_VERSION 2

#define PEER_SIZE_MAX 1024

uint64_t
sealer_number(const struct sealer *sealer)
{
	return sealer->number;
}

void
sealer_go_on(struct sealer *sealer, uint64_t number)
{
	assert(sealer->number == 0);
	sealer->number = number;
	/* Peers may still use the indexes of half-open sessions, which are lost. */
	sealer->sessions.drawn_count = number << 20;
}

/* --- saving --- */

static void
write_session(struct writer *writer, const struct session *session)
{
	write_index(writer, session->index);
	write_index(writer, session->remote_index);
	write_u64(writer, session->key);
	write_u64(writer, session->since_us);
	write_raw(writer, bytes_of(session->keys.send, NOISE_KEY_SIZE));
	write_raw(writer, bytes_of(session->keys.receive, NOISE_KEY_SIZE));
}

static void
write_peer(struct writer *writer, const struct peer *peer)
{
	write_u64(writer, peer->start);
	write_u64(writer, peer->key);
	write_u64(writer, peer->uses);
	write_u64(writer, peer->window.reached);
	for (size_t i = 0; i < WINDOW_WORD_COUNT; i++)
		write_u64(writer, peer->window.words[i]);
	for (size_t i = PEER_ADDRESS_COUNT; i-- > 0;) {
		const struct address *address = &peer->addresses[i];

		write_u8(writer, address->family);
		write_u16(writer, address->port);
		write_raw(writer, bytes_of(address->ip, sizeof(address->ip)));
	}
	for (size_t i = PEER_SESSION_COUNT; i-- > 0;)
		if (peer->sessions[i] != NULL)
			write_session(writer, peer->sessions[i]);
	write_index(writer, 0);
}

void
sealer_save(const struct sealer *sealer, struct buffer *ret_saved)
{
	const struct peer *peer;

	buffer_init(ret_saved, 1 + sealer->settings.peer_count_max * PEER_SIZE_MAX);
	ret_saved->is_secret = true;
	*buffer_reserve(ret_saved, 1) = SAVED_VERSION;
	buffer_commit(ret_saved, 1);
	TAILQ_FOREACH_REVERSE(peer, &sealer->peers.order, peer_list, link)
	{
		struct writer writer = writer_of(
			buffer_reserve(ret_saved, PEER_SIZE_MAX), PEER_SIZE_MAX);

		write_peer(&writer, peer);
		assert(!writer.failed);
		buffer_commit(ret_saved, writer.len);
	}
}

/* --- restoring --- */

static void
read_into(struct reader *reader, uint8_t *data, size_t len)
{
	struct bytes bytes = read_raw(reader, len);

	if (!reader->failed)
		memcpy(data, bytes.data, len);
}

static void
read_sessions(struct sealer *sealer, struct reader *reader, struct peer *peer)
{
	uint32_t index;

	while ((index = read_index(reader)) != 0) {
		struct session *session = session_new(&sealer->sessions, index);

		session->start = peer->start;
		session->remote_index = read_index(reader);
		session->key = read_u64(reader);
		session->since_us = read_u64(reader);
		read_into(reader, session->keys.send, NOISE_KEY_SIZE);
		read_into(reader, session->keys.receive, NOISE_KEY_SIZE);
		if (reader->failed)
			session_free(&sealer->sessions, session);
		else
			peer_add_session(&sealer->peers, peer, session);
	}
}

static void
read_peer(struct sealer *sealer, struct reader *reader, struct peer *peer)
{
	peer->key = read_u64(reader);
	peer->uses = read_u64(reader);
	peer->window.reached = read_u64(reader);
	for (size_t i = 0; i < WINDOW_WORD_COUNT; i++)
		peer->window.words[i] = read_u64(reader);
	for (size_t i = 0; i < PEER_ADDRESS_COUNT; i++) {
		struct address address = {.family = read_u8(reader)};

		address.port = read_u16(reader);
		read_into(reader, address.ip, sizeof(address.ip));
		if (!reader->failed && !address_is_none(&address))
			peers_heard(&sealer->peers, peer, &address);
	}
	read_sessions(sealer, reader, peer);
}

void
sealer_restore(struct sealer *sealer, struct bytes saved)
{
	struct reader reader = reader_of(saved);
	uint64_t start;

	if (read_u8(&reader) != SAVED_VERSION)
		return;
	while ((start = read_u64(&reader)) != 0 &&
		peers_find(&sealer->peers, start) == NULL)
		read_peer(sealer, &reader, peers_add(&sealer->peers, start));
}

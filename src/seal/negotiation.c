/* SPDX-License-Identifier: MIT */
#include "seal/negotiation.h"

#include <stdbool.h>

#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/drop.h"
#include "seal/handshake.h"
#include "seal/initiator.h"
#include "seal/keyring.h"
#include "seal/peers.h"
#include "seal/responder.h"
#include "seal/sealer_parts.h"
#include "seal/session.h"

/* The shortest time between two repetitions of a handshake packet. */
#define REPEAT_AFTER_US (10 * MS_US)

/* Forged requests can replace a session only this often. */
#define REPLACE_AFTER_US (100 * MS_US)

/* A RESPONSE from another address may have been relayed to outrun the right one, so it
 * only counts if that has not come for so long. */
#define ELSEWHERE_AFTER_US (1 * SECOND_US)

/* --- beginning a handshake --- */

/* Sends an INIT under one key or, for NULL, under each key in use. */
static void
send_init(struct sealer *sealer, struct attempt *attempt, const struct key *only)
{
	const struct keyring *keyring = sealer->settings.keyring;
	uint8_t room[INIT_SIZE + COOKIE_SIZE];

	for (size_t i = 0; i < keyring_count(keyring); i++) {
		const struct key *key = keyring_at(keyring, i);

		if (key_is_used(key) && (only == NULL || key == only))
			sealer_emit(sealer, &attempt->to,
				attempt_write_init(
					&sealer->initiator, attempt, key, room));
	}
}

static void
note_sending(const struct sealer *sealer, struct attempt *attempt)
{
	attempt->sent_us = sealer->now_us;
	attempt->awaits_reply = true;
}

/* Returns whether the attempt may send now, and notes that it does. */
static bool
is_due(const struct sealer *sealer, struct attempt *attempt)
{
	if (attempt->sent_us != 0 &&
		sealer->now_us - attempt->sent_us < REPEAT_AFTER_US)
		return false;
	note_sending(sealer, attempt);
	return true;
}

void
negotiation_connect(struct sealer *sealer, const struct address *to, struct bytes body)
{
	struct attempt *attempt = initiator_get(&sealer->initiator, to, sealer->now_us);

	attempt_queue(&sealer->initiator, attempt, body, sealer->now_us);
	if (is_due(sealer, attempt))
		send_init(sealer, attempt, NULL);
}

void
negotiation_review(
	struct sealer *sealer, const struct peer *peer, const struct address *to)
{
	const struct keyring *keyring = sealer->settings.keyring;
	const struct session *session =
		peer_session(&sealer->peers, peer, sealer->now_us);
	const struct key *key = peer_common_key(peer, keyring);
	struct attempt *attempt;
	bool has_old_key;

	if (session == NULL)
		return;
	has_old_key =
		key != NULL && key_is_better(key, keyring_find(keyring, session->key));
	if (!has_old_key && !session_is_old(session, sealer->now_us))
		return;
	attempt = initiator_get(&sealer->initiator, to, sealer->now_us);
	if (is_due(sealer, attempt))
		send_init(sealer, attempt, key);
}

/* --- unauthenticated replies ---
 *
 * Each has an effect only once for a packet that this node has sent. */

void
negotiation_request(
	const struct sealer *sealer, const struct address *to, uint32_t index)
{
	uint8_t room[1 + SESSION_INDEX_SIZE];
	struct writer writer = writer_of(room, sizeof(room));

	write_u8(&writer, PACKET_UNKNOWN);
	write_index(&writer, index);
	sealer_emit(sealer, to, writer_bytes(&writer));
}

/* Anyone can forge an UNKNOWN, so it ends no session. */
static void
take_unknown(struct sealer *sealer, const struct address *from, uint32_t index)
{
	struct peer *peer = peers_find_at(&sealer->peers, from);
	const struct session *session;
	struct attempt *attempt;

	if (peer == NULL || !peer->has_sent)
		return;
	session = peer_session(&sealer->peers, peer, sealer->now_us);
	if (session == NULL || session->remote_index != index ||
		sealer->now_us - session->since_us < REPLACE_AFTER_US)
		return;
	peer->has_sent = false;
	attempt = initiator_get(&sealer->initiator, from, sealer->now_us);
	note_sending(sealer, attempt);
	send_init(sealer, attempt, NULL);
}

static void
take_cookie(struct sealer *sealer, struct attempt *attempt, const struct address *from,
	struct reader *reader)
{
	uint64_t cookie = read_u64(reader);

	if (reader->failed || !address_equal(from, &attempt->to))
		return;
	attempt->cookie = cookie;
	if (attempt->awaits_reply)
		send_init(sealer, attempt, NULL);
	attempt->awaits_reply = false;
}

/* --- Noise messages --- */

static void
take_init(struct sealer *sealer, const struct address *from, struct bytes packet)
{
	struct seal_drops *drops = sealer->settings.drops;
	struct init_outcome outcome;
	enum err err = responder_take_init(
		&sealer->responder, from, packet, sealer->now_us, &outcome);

	if (err == ERR_OK)
		sealer_emit(sealer, from, outcome.reply);
	else
		seal_drop(drops, err, from);
	if (err == ERR_FOREIGN) {
		drops[SEAL_DROP_FOREIGN].has_key_id = true;
		drops[SEAL_DROP_FOREIGN].claimed_id = outcome.key_id;
	}
}

/* A RESPONSE verifies the address that the INIT was sent to, wherever it comes from. */
static void
take_response(struct sealer *sealer, struct attempt *attempt,
	const struct address *from, struct bytes packet)
{
	struct session *session;
	uint8_t tick;

	if (!address_equal(from, &attempt->to) &&
		sealer->now_us - attempt->since_us < ELSEWHERE_AFTER_US)
		return;
	session = attempt_take_response(
		&sealer->initiator, attempt, packet, sealer->now_us, &tick);
	if (session != NULL)
		sealer_complete(sealer, attempt, session, tick);
	else
		seal_drop(sealer->settings.drops, ERR_MALFORMED, from);
}

void
negotiation_receive(
	struct sealer *sealer, const struct address *from, struct bytes packet)
{
	struct reader reader = reader_of(packet);
	uint8_t type = read_u8(&reader);
	uint32_t index = read_index(&reader);
	struct attempt *attempt = initiator_find(&sealer->initiator, index);

	if (type == PACKET_INIT)
		take_init(sealer, from, packet);
	else if (reader.failed)
		seal_drop(sealer->settings.drops, ERR_MALFORMED, from);
	else if (type == PACKET_UNKNOWN)
		take_unknown(sealer, from, index);
	else if (attempt != NULL && type == PACKET_RESPONSE)
		take_response(sealer, attempt, from, packet);
	else if (attempt != NULL)
		take_cookie(sealer, attempt, from, &reader);
}

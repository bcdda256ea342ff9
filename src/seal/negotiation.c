/* SPDX-License-Identifier: MIT */
#include "seal/negotiation.h"

#include <stdbool.h>

#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/compat_datagrams.h"
#include "seal/drop.h"
#include "seal/handshake.h"
#include "seal/initiator.h"
#include "seal/keyring.h"
#include "seal/peers.h"
#include "seal/questions.h"
#include "seal/responder.h"
#include "seal/sealed_stream.h"
#include "seal/sealer_parts.h"
#include "seal/session.h"
#include "wire/limits.h"

/* The shortest time between two repetitions of a handshake packet. */
#define REPEAT_AFTER_US (10 * MS_US)

/* A peer of unknown level that ignores INIT for so long may run an older release. */
#define PROBE_AFTER_US (100 * MS_US)

/* One that ignores both formats for so long is absent, and gets the old one less often.
 */
#define ABSENT_AFTER_US (20 * SECOND_US)
#define PROBE_ABSENT_US (800 * MS_US)

/* Forged requests can replace a session only this often. */
#define REPLACE_AFTER_US (100 * MS_US)

/* A RESPONSE from another address may have been relayed to outrun the right one, so it
 * only counts if that has not come for so long. */
#define ELSEWHERE_AFTER_US (1 * SECOND_US)

enum level {
	LEVEL_UNKNOWN,
	LEVEL_OLD,
	LEVEL_NOISE,
};

static enum level
announced_level(
	const struct sealer *sealer, const struct address *address, uint64_t start)
{
	const struct sealer_hooks *hooks = &sealer->settings.hooks;
	unsigned level;

	if (!sealer->settings.allows_legacy)
		return LEVEL_NOISE;
	level = hooks->level(hooks->context, address, start);
	if (level == 0)
		return LEVEL_UNKNOWN;
	return level < WIRE_FEATURES_NOISE ? LEVEL_OLD : LEVEL_NOISE;
}

static enum level
expected_level(
	const struct sealer *sealer, const struct peer *peer, const struct address *to)
{
	return peer != NULL && peer->is_legacy ? LEVEL_OLD
					       : announced_level(sealer, to, 0);
}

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

/* Returns whether to try the old format on a peer of unknown level, and notes that. */
static bool
is_probe_due(const struct sealer *sealer, struct attempt *attempt)
{
	uint64_t age_us = sealer->now_us - attempt->since_us;

	if (age_us < PROBE_AFTER_US ||
		(age_us > ABSENT_AFTER_US &&
			sealer->now_us - attempt->probed_us < PROBE_ABSENT_US))
		return false;
	attempt->probed_us = sealer->now_us;
	return true;
}

void
negotiation_connect(struct sealer *sealer, const struct peer *peer,
	const struct address *to, struct bytes body)
{
	struct attempt *attempt = initiator_get(&sealer->initiator, to, sealer->now_us);
	enum level level;

	attempt_queue(&sealer->initiator, attempt, body, sealer->now_us);
	if (!is_due(sealer, attempt))
		return;
	level = expected_level(sealer, peer, to);
	if (level != LEVEL_OLD)
		send_init(sealer, attempt, NULL);
	if (level == LEVEL_OLD ||
		(level == LEVEL_UNKNOWN && is_probe_due(sealer, attempt)))
		compat_challenge(sealer, attempt);
}

static bool
is_silent(const struct sealer *sealer, const struct peer *peer)
{
	return sealer->now_us - peer->heard_us > HANDSHAKE_US;
}

/* After a downgrade, the member record may still say level 3 for a while, so only a
 * change to it means an upgrade. That keeps the start if it is done by a reload. */
static void
review_legacy(const struct sealer *sealer, struct peer *peer, const struct address *to)
{
	enum level level = announced_level(sealer, to, peer->start);

	if (level == LEVEL_UNKNOWN)
		level = announced_level(sealer, to, 0);
	if ((level == LEVEL_NOISE && !peer->may_announce_noise) ||
		(level != LEVEL_OLD && is_silent(sealer, peer)))
		peer->is_legacy = false;
	peer->may_announce_noise = level == LEVEL_NOISE;
}

/* An older release drops the packets of a session without a reply. */
static bool
may_be_downgraded(
	const struct sealer *sealer, const struct peer *peer, const struct address *to)
{
	enum level level = announced_level(sealer, to, peer->start);

	return level == LEVEL_OLD ||
	       (level == LEVEL_UNKNOWN && is_silent(sealer, peer));
}

void
negotiation_review(struct sealer *sealer, struct peer *peer, const struct address *to)
{
	const struct keyring *keyring = sealer->settings.keyring;
	const struct session *session =
		peer_session(&sealer->peers, peer, sealer->now_us);
	const struct key *key = peer_common_key(peer, keyring);
	struct attempt *attempt;
	bool renews;
	bool probes;

	if (peer->is_legacy)
		review_legacy(sealer, peer, to);
	if (session == NULL)
		return;
	renews = session_is_old(session, sealer->now_us) ||
		 (key != NULL &&
			 key_is_better(key, keyring_find(keyring, session->key)));
	probes = may_be_downgraded(sealer, peer, to);
	if (!renews && !probes)
		return;
	attempt = initiator_get(&sealer->initiator, to, sealer->now_us);
	if (!is_due(sealer, attempt))
		return;
	if (renews)
		send_init(sealer, attempt, key);
	if (probes)
		compat_challenge(sealer, attempt);
}

enum stream_offer
sealer_stream_offer(struct sealer *sealer, const struct address *to)
{
	static const enum stream_offer offers[] = {
		[LEVEL_UNKNOWN] = STREAM_NOISE_FIRST,
		[LEVEL_OLD] = STREAM_LEGACY_FIRST,
		[LEVEL_NOISE] = STREAM_NOISE_ONLY,
	};

	return offers[expected_level(sealer, peers_find_at(&sealer->peers, to), to)];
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

static void
repeat_init(struct sealer *sealer, struct attempt *attempt)
{
	if (attempt->awaits_reply)
		send_init(sealer, attempt, NULL);
	attempt->awaits_reply = false;
}

void
negotiation_requested(struct sealer *sealer, const struct address *from, uint32_t index)
{
	struct peer *peer = peers_find_at(&sealer->peers, from);
	const struct session *session =
		peer != NULL ? peer_session(&sealer->peers, peer, sealer->now_us)
			     : NULL;
	struct attempt *attempt = initiator_find_at(&sealer->initiator, from);
	bool is_meant = session != NULL ? session->remote_index == index &&
						  sealer->now_us - session->since_us >=
							  REPLACE_AFTER_US
					: peer != NULL && peer->is_legacy && index == 0;

	if (session == NULL && attempt != NULL && index == 0 && attempt->awaits_reply) {
		repeat_init(sealer, attempt);
	} else if (is_meant && peer->has_sent) {
		peer->has_sent = false;
		attempt = initiator_get(&sealer->initiator, from, sealer->now_us);
		note_sending(sealer, attempt);
		send_init(sealer, attempt, NULL);
	}
}

static void
take_cookie(struct sealer *sealer, struct attempt *attempt, const struct address *from,
	struct reader *reader)
{
	uint64_t cookie = read_u64(reader);

	if (reader->failed || !address_equal(from, &attempt->to))
		return;
	attempt->cookie = cookie;
	repeat_init(sealer, attempt);
}

/* --- Noise messages --- */

static void
take_init(struct sealer *sealer, const struct address *from, struct bytes packet)
{
	struct init_outcome outcome;
	enum err err = responder_take_init(
		&sealer->responder, from, packet, sealer->now_us, &outcome);

	if (err != ERR_OK)
		sealer_reject(sealer, err, from, outcome.key_id);
	else
		sealer_emit(sealer, from, outcome.reply);
}

/* A RESPONSE verifies the address that the INIT was sent to, wherever it comes from. */
static void
take_response(struct sealer *sealer, struct attempt *attempt,
	const struct address *from, struct bytes packet)
{
	const struct keyring *keyring = sealer->settings.keyring;
	struct session *session;
	struct peer *peer;
	uint8_t tick;

	if (!address_equal(from, &attempt->to) &&
		sealer->now_us - attempt->since_us < ELSEWHERE_AFTER_US)
		return;
	session = attempt_take_response(
		&sealer->initiator, attempt, packet, sealer->now_us, &tick);
	if (session == NULL) {
		seal_drop(sealer->settings.drops, ERR_MALFORMED, from);
		return;
	}
	peer = peers_open(&sealer->peers, session, &attempt->to, sealer->now_us);
	key_note_better(keyring, &peer->key, keyring_find(keyring, session->key));
	sealer_release(sealer, &sealer->moved, peer, &attempt->to);
	sealer_flush(sealer, attempt, peer, tick, session);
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
		negotiation_requested(sealer, from, index);
	else if (attempt != NULL && type == PACKET_RESPONSE)
		take_response(sealer, attempt, from, packet);
	else if (attempt != NULL)
		take_cookie(sealer, attempt, from, &reader);
}

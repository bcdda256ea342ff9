/* SPDX-License-Identifier: MIT */
#include "seal/sealer.h"

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>

#include <sodium.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "seal/held.h"
#include "seal/initiator.h"
#include "seal/negotiation.h"
#include "seal/peer_control.h"
#include "seal/peers.h"
#include "seal/responder.h"
#include "seal/sealer_parts.h"
#include "seal/session.h"
#include "seal/window.h"
#include "wire/limits.h"

#define TICK_INTERVAL_US (10 * SECOND_US)

static_assert(SESSION_OVERHEAD_MAX - WIRE_HEADER_SIZE <= SEALER_OVERHEAD_MAX,
	"a sealed datagram is not longer than announced");

/* --- life --- */

struct sealer *
sealer_new(const struct sealer_settings *settings)
{
	struct sealer *sealer = mem_new(sizeof(*sealer));
	size_t count_max = settings->peer_count_max;

	sealer->settings = *settings;
	sessions_init(&sealer->sessions, settings->keyring, settings->header.sender);
	initiator_init(&sealer->initiator, &sealer->sessions, count_max);
	responder_init(&sealer->responder, &sealer->sessions, count_max);
	peers_init(&sealer->peers, &sealer->sessions, count_max);
	held_init(&sealer->moved);
	return sealer;
}

void
sealer_free(struct sealer *sealer)
{
	if (sealer == NULL)
		return;
	held_fini(&sealer->moved);
	peers_fini(&sealer->peers);
	responder_fini(&sealer->responder);
	initiator_fini(&sealer->initiator);
	sessions_fini(&sealer->sessions);
	free(sealer);
}

void
sealer_tick(struct sealer *sealer, uint64_t now_us)
{
	if (now_us < sealer->tick_at_us)
		return;
	sealer->tick_at_us = now_us + TICK_INTERVAL_US;
	initiator_expire(&sealer->initiator, now_us);
	responder_expire(&sealer->responder, now_us);
	peers_expire(&sealer->peers, now_us);
}

/* --- sending --- */

void
sealer_emit(const struct sealer *sealer, const struct address *to, struct bytes packet)
{
	const struct sealer_hooks *hooks = &sealer->settings.hooks;

	if (packet.len > 0)
		hooks->send(hooks->context, to, packet);
}

static struct bytes
seal_in(struct sealer *sealer, struct session *session, bool is_control,
	struct bytes body)
{
	const struct session_packet packet = {
		.type = is_control ? PACKET_CONTROL : PACKET_DATA,
		.number = ++sealer->number,
		.body = body,
	};

	return session_seal(&sealer->sessions, session, &packet, sealer->out);
}

struct bytes
sealer_seal(
	struct sealer *sealer, struct peer *peer, bool is_control, struct bytes body)
{
	struct session *session = peer_session(&sealer->peers, peer, sealer->now_us);

	peer->has_sent = true;
	return session != NULL ? seal_in(sealer, session, is_control, body)
			       : bytes_of(NULL, 0);
}

void
sealer_send(struct sealer *sealer, const struct address *to, struct bytes datagram,
	uint64_t now_us)
{
	struct peer *peer = peers_find_at(&sealer->peers, to);
	struct bytes packet = bytes_of(NULL, 0);
	struct bytes body;

	assert(datagram.len >= WIRE_HEADER_SIZE &&
		datagram.len <= SEALER_DATAGRAM_SIZE_MAX);
	sealer->now_us = now_us;
	body = bytes_after(datagram, WIRE_HEADER_SIZE);
	if (peer != NULL) {
		negotiation_review(sealer, peer, to);
		packet = sealer_seal(sealer, peer, false, body);
	}
	if (packet.len > 0)
		sealer_emit(sealer, to, packet);
	else
		negotiation_connect(sealer, to, body);
}

/* --- authentic packets --- */

/* Writes the header of a plain datagram before the body. */
static struct bytes
plain_datagram(
	struct sealer *sealer, const struct peer *peer, const struct arrival *arrival)
{
	struct writer writer = writer_of(sealer->plain, WIRE_HEADER_SIZE);
	struct header header = sealer->settings.header;

	header.sender = peer->start;
	header_write(&writer, &header);
	assert(!writer.failed);
	return bytes_of(sealer->plain, WIRE_HEADER_SIZE + arrival->body.len);
}

/* Handles a packet from an address at which its peer is verified. */
static void
take_verified(struct sealer *sealer, struct peer *peer, const struct arrival *arrival)
{
	const struct sealer_hooks *hooks = &sealer->settings.hooks;
	struct keyring *keyring = sealer->settings.keyring;

	if (!window_take(&peer->window, arrival->number)) {
		seal_drop(sealer->settings.drops, ERR_DUPLICATE, arrival->from);
		peer_report_duplicate(sealer, peer, arrival->from);
		return;
	}
	peers_heard(&sealer->peers, peer, arrival->from);
	key_note_better(keyring, &peer->key, arrival->key);
	key_note_better(keyring, &peer->uses, arrival->key);
	/* Somebody else uses the key already. */
	sealer->has_new_key |= keyring_use(keyring, arrival->key->name);
	/* A copy of this machine has the same start, and may have sent more. */
	if (peer->start == sealer->settings.header.sender)
		sealer->was_put_back |= arrival->number > sealer->number;
	if (arrival->is_control) {
		peer_control_take(sealer, peer, arrival);
	} else {
		peer_give_key(sealer, peer, arrival->from);
		hooks->receive(hooks->context, arrival->from,
			plain_datagram(sealer, peer, arrival));
	}
}

/* --- new sessions --- */

/* Gives a session to its peer, and delivers what has come from the address that its
 * handshake has verified. */
static struct peer *
open_session(
	struct sealer *sealer, struct session *session, const struct address *verified)
{
	const struct sealer_hooks *hooks = &sealer->settings.hooks;
	struct peer *peer = peers_open(&sealer->peers, session, verified);
	struct held_datagram *datagram;

	while ((datagram = held_take(&sealer->moved, peer->start, verified,
			sealer->now_us)) != nullptr) {
		if (window_take(&peer->window, datagram->number))
			hooks->receive(hooks->context, verified,
				bytes_of(datagram->data, datagram->len));
		free(datagram);
	}
	return peer;
}

void
sealer_complete(struct sealer *sealer, struct attempt *attempt, struct session *session,
	uint8_t tick)
{
	const struct keyring *keyring = sealer->settings.keyring;
	const struct address *to = &attempt->to;
	struct peer *peer = open_session(sealer, session, to);
	bool is_confirmed = false;
	struct bytes body;

	key_note_better(keyring, &peer->key, keyring_find(keyring, session->key));
	while (attempt_dequeue(
		&sealer->initiator, attempt, tick, sealer->now_us, &body)) {
		sealer_emit(sealer, to, seal_in(sealer, session, false, body));
		is_confirmed = true;
	}
	/* The responder waits for a packet, even if there is no data. */
	if (!is_confirmed)
		sealer_emit(
			sealer, to, seal_in(sealer, session, true, bytes_of(NULL, 0)));
	attempt_end(&sealer->initiator, attempt);
}

/* --- receiving --- */

static void
take_authentic(
	struct sealer *sealer, struct session *session, const struct arrival *arrival)
{
	struct peer *peer = session->owner;

	if (session->state == SESSION_HALF_OPEN) {
		struct address verified =
			responder_confirm(&sealer->responder, session);

		peer = open_session(sealer, session, &verified);
	}
	if (peer_is_at(peer, arrival->from)) {
		take_verified(sealer, peer, arrival);
		return;
	}
	/* A NAT has chosen a new port, the peer was cloned, or this is a replay. */
	if (!window_is_new(&peer->window, arrival->number))
		seal_drop(sealer->settings.drops, ERR_DUPLICATE, arrival->from);
	else if (!arrival->is_control)
		held_put(&sealer->moved, peer->start, arrival->number, arrival->from,
			plain_datagram(sealer, peer, arrival), sealer->now_us);
	negotiation_request(sealer, arrival->from, session->index);
}

static void
take_transport(struct sealer *sealer, const struct address *from, struct bytes bytes)
{
	struct reader reader = reader_of(bytes_after(bytes, 1));
	uint32_t index = read_index(&reader);
	struct session *session = sessions_find(&sealer->sessions, index);
	const struct key *key = NULL;
	struct session_packet packet;

	if (index == 0 || bytes.len < session_overhead(0)) {
		seal_drop(sealer->settings.drops, ERR_MALFORMED, from);
		return;
	}
	if (session != NULL && session->state != SESSION_INITIATING)
		key = session_key(&sealer->sessions, session, sealer->now_us);
	if (key == NULL) {
		seal_drop(sealer->settings.drops, ERR_TIMEOUT, from);
		negotiation_request(sealer, from, index);
		return;
	}
	if (!session_open(&sealer->sessions, session, bytes,
		    sealer->plain + WIRE_HEADER_SIZE, SEALER_BODY_SIZE_MAX, &packet)) {
		/* After a restart, the index may be that of another session. */
		seal_drop(sealer->settings.drops, ERR_MALFORMED, from);
		negotiation_request(sealer, from, index);
		return;
	}
	take_authentic(sealer, session,
		&(struct arrival){
			.from = from,
			.key = key,
			.number = packet.number,
			.is_control = packet.type == PACKET_CONTROL,
			.body = packet.body,
		});
}

void
sealer_receive(struct sealer *sealer, const struct address *from, struct bytes packet,
	uint64_t now_us)
{
	uint8_t type = packet.len > 0 ? packet.data[0] : 0;

	sealer->now_us = now_us;
	if (type == PACKET_DATA || type == PACKET_CONTROL)
		take_transport(sealer, from, packet);
	else if (type >= PACKET_INIT && type <= PACKET_UNKNOWN)
		negotiation_receive(sealer, from, packet);
	else if (type == LEGACY_DATAGRAM)
		seal_drop(sealer->settings.drops, ERR_DENIED, from);
	else if (type != LEGACY_PROBE)
		seal_drop(sealer->settings.drops,
			type == WIRE_VERSION ? ERR_VERSION : ERR_MALFORMED, from);
	/* There may have been a key in it. */
	if (type == PACKET_CONTROL)
		sodium_memzero(sealer->plain, sizeof(sealer->plain));
}

/* --- looking --- */

uint64_t
sealer_key_of(const struct sealer *sealer, uint64_t start)
{
	const struct peer *peer = peers_find(&sealer->peers, start);

	return peer != NULL ? peer->uses : 0;
}

bool
sealer_has_peer_at(const struct sealer *sealer, const struct address *address)
{
	return peers_find_at(&sealer->peers, address) != NULL;
}

bool
sealer_has_new_key(struct sealer *sealer)
{
	bool has_new_key = sealer->has_new_key;

	sealer->has_new_key = false;
	return has_new_key;
}

bool
sealer_was_put_back(const struct sealer *sealer)
{
	return sealer->was_put_back;
}

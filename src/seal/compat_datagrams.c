/* SPDX-License-Identifier: MIT */
#include "seal/compat_datagrams.h"

#include <assert.h>

#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/compat_packet.h"
#include "seal/drop.h"
#include "seal/initiator.h"
#include "seal/keyring.h"
#include "seal/negotiation.h"
#include "seal/peer_control.h"
#include "seal/peers.h"
#include "seal/questions.h"
#include "seal/sealer.h"
#include "seal/sealer_parts.h"
#include "seal/window.h"
#include "wire/limits.h"

/*
 * CONTROL_ASK     u64 challenge; then padding, to make room for the answer
 * CONTROL_ANSWER  u64 challenge, varint age; u64 challenge, or nothing
 */
#define ASK_SIZE_MIN (1 + 8 + 1)
#define ASK_MARK 1 /* the first byte of the padding */

static_assert(PACKET_OVERHEAD_MAX - WIRE_HEADER_SIZE <= SEALER_OVERHEAD_MAX,
	"a sealed datagram is not longer than announced");

/* A packet that came in. */
struct incoming {
	struct arrival arrival;
	size_t len;
	uint16_t to;
};

/* --- sealing --- */

static struct bytes
seal(struct sealer *sealer, const struct key *key, enum packet_kind kind, uint16_t to,
	struct bytes body)
{
	uint64_t second = sealer->now_us / SECOND_US;
	struct compat_first *first = &sealer->compat.firsts[second % 2];
	const struct packet packet = {
		.kind = kind,
		.key = key,
		.to = to,
		.start = sealer->settings.header.sender,
		.number = ++sealer->number,
		.body = body,
	};

	if (first->second != second)
		*first = (struct compat_first){second, packet.number};
	return packet_seal(&packet, sealer->out, sizeof(sealer->out));
}

/* Returns the number of the first packet that may still be on its way. */
static uint64_t
first_recent(const struct sealer *sealer)
{
	uint64_t second = sealer->now_us / SECOND_US;
	uint64_t number = sealer->number + 1;

	for (size_t i = 0; i < 2; i++) {
		const struct compat_first *first = &sealer->compat.firsts[i];

		if (first->second + 1 >= second && first->number != 0 &&
			first->number < number)
			number = first->number;
	}
	return number;
}

struct bytes
compat_seal(struct sealer *sealer, const struct peer *peer, bool is_control,
	struct bytes body)
{
	const struct key *key = peer_common_key(peer, sealer->settings.keyring);

	if (key == NULL)
		return bytes_of(NULL, 0);
	return seal(sealer, key, is_control ? COMPAT_CONTROL : COMPAT_DATAGRAM,
		packet_to(peer->start), body);
}

/* --- challenges --- */

static void
write_ask(uint64_t challenge, uint8_t body[COMPAT_PADDED_SIZE])
{
	struct writer writer = writer_of(body, COMPAT_PADDED_SIZE);

	write_u8(&writer, CONTROL_ASK);
	write_u64(&writer, challenge);
	write_u8(&writer, ASK_MARK);
}

/* The answer echoes the challenge, which names the attempt and the tick. */
void
compat_challenge(struct sealer *sealer, const struct attempt *attempt)
{
	const struct keyring *keyring = sealer->settings.keyring;
	uint8_t body[COMPAT_PADDED_SIZE] = {0};

	write_ask((uint64_t)attempt->challenge << 32 | attempt->session->index << 8 |
			  attempt_tick(attempt->sent_us),
		body);
	for (size_t i = 0; i < keyring_count(keyring); i++)
		if (key_is_used(keyring_at(keyring, i)))
			sealer_emit(sealer, &attempt->to,
				seal(sealer, keyring_at(keyring, i), COMPAT_CONTROL,
					TO_ANYBODY, bytes_of(body, sizeof(body))));
}

static struct attempt *
find_attempt(const struct sealer *sealer, uint64_t challenge)
{
	struct attempt *attempt =
		initiator_find(&sealer->initiator, (uint32_t)challenge >> 8);

	return attempt != NULL && attempt->challenge == challenge >> 32 ? attempt
									: NULL;
}

/* --- replies --- */

static bool
is_for_this_start(const struct sealer *sealer, const struct incoming *in)
{
	return in->to == packet_to(sealer->settings.header.sender);
}

/* Returns the peer if the packet is for this start, and if it came from an address
 * where the peer has proved to be. */
static struct peer *
proved_peer(const struct sealer *sealer, const struct incoming *in)
{
	struct peer *peer = peers_find(&sealer->peers, in->arrival.start);

	return peer != NULL && peer->is_legacy && peer_is_at(peer, in->arrival.from) &&
			       is_for_this_start(sealer, in)
		       ? peer
		       : NULL;
}

/* Returns how many bytes a control packet can contain if it has to be no longer than
 * the packet that it answers. */
static size_t
room(const struct sealer *sealer, const struct incoming *in)
{
	size_t overhead = packet_overhead(sealer->number + 1);

	return in->len > overhead ? in->len - overhead : 0;
}

static void
reply(struct sealer *sealer, const struct incoming *in, struct bytes body)
{
	const struct arrival *arrival = &in->arrival;

	sealer_emit(sealer, arrival->from,
		seal(sealer, arrival->key, COMPAT_CONTROL, packet_to(arrival->start),
			body));
}

static uint64_t
question(const struct sealer *sealer, const struct arrival *arrival)
{
	return question_for(
		&sealer->questions, arrival->start, arrival->from, sealer->now_us);
}

/* Sends as much of a padded body as there is room for, if that is enough. */
static void
reply_padded(struct sealer *sealer, const struct incoming *in,
	const uint8_t body[COMPAT_PADDED_SIZE], size_t len_min)
{
	size_t len = room(sealer, in);

	if (len >= len_min)
		reply(sealer, in,
			bytes_of(body,
				len < COMPAT_PADDED_SIZE ? len : COMPAT_PADDED_SIZE));
}

/* Asks the sender of a packet to prove that it is alive. */
static void
ask(struct sealer *sealer, const struct incoming *in)
{
	uint8_t body[COMPAT_PADDED_SIZE] = {0};

	if (room(sealer, in) < ASK_SIZE_MIN ||
		!question_is_due(&sealer->questions, in->arrival.start,
			in->arrival.from, sealer->now_us))
		return;
	write_ask(question(sealer, &in->arrival), body);
	reply_padded(sealer, in, body, ASK_SIZE_MIN);
}

/* The sender may have been restored from a snapshot that is older than its upgrade. */
static void
report_reached(struct sealer *sealer, const struct incoming *in, uint64_t number)
{
	uint8_t body[COMPAT_PADDED_SIZE] = {0};
	struct writer writer = writer_of(body, sizeof(body));

	write_u8(&writer, CONTROL_REACHED);
	write_varint(&writer, number);
	reply_padded(sealer, in, body, writer.len);
}

/* Answers a challenge. If there is room, adds one if the sender is not proved, or if a
 * late packet has made a former start the peer at its address again. */
static void
answer(struct sealer *sealer, const struct incoming *in, uint64_t challenge)
{
	uint8_t body[COMPAT_PADDED_SIZE];
	struct writer writer = writer_of(body, sizeof(body));
	const struct peer *peer = proved_peer(sealer, in);

	write_u8(&writer, CONTROL_ANSWER);
	write_u64(&writer, challenge);
	write_varint(&writer, sealer->number + 1 - first_recent(sealer));
	if ((peer == NULL || peer != peers_find_at(&sealer->peers, in->arrival.from)) &&
		writer.len + 8 <= room(sealer, in))
		write_u64(&writer, question(sealer, &in->arrival));
	if (!writer.failed && writer.len <= room(sealer, in))
		reply(sealer, in, writer_bytes(&writer));
}

/* --- receiving --- */

/* Returns the peer that has sent an answer, whose packets count from `first` on, or
 * NULL. An answer that was held back until after an upgrade must not undo that. */
static struct peer *
prove(struct sealer *sealer, const struct incoming *in, uint64_t first)
{
	struct peer *peer = peers_find(&sealer->peers, in->arrival.start);

	if (peer == NULL) {
		peer = peers_add(&sealer->peers, in->arrival.start, first);
	} else if (!peer->is_legacy && in->arrival.number <= peer->window.reached) {
		report_reached(sealer, in, peer->window.reached);
		return NULL;
	}
	if (!peer->is_legacy)
		peer_make_legacy(&sealer->peers, peer, first);
	return peer;
}

/* A start has proved to be alive, and at which address. What it sent lately counts, and
 * nothing older. */
static void
take_answer(struct sealer *sealer, const struct incoming *in, struct reader *reader)
{
	const struct arrival *arrival = &in->arrival;
	uint64_t challenge = read_u64(reader);
	uint64_t age = read_varint_max(reader, arrival->number);
	uint64_t asked = reader_left(reader) > 0 ? read_u64(reader) : 0;
	struct attempt *attempt = find_attempt(sealer, challenge);
	const struct address *proved = attempt != NULL ? &attempt->to : arrival->from;
	struct peer *peer;

	if (reader->failed ||
		(attempt == NULL && !question_was(&sealer->questions, challenge,
					    arrival->start, proved, sealer->now_us)))
		return;
	peer = prove(sealer, in, arrival->number - age);
	if (peer == NULL)
		return;
	peers_verify(&sealer->peers, peer, proved, sealer->now_us);
	negotiation_review(sealer, peer, proved);
	/* A replayed answer does not show that its sender is still alive. */
	if (window_is_new(&peer->window, arrival->number)) {
		sealer_release(sealer, &sealer->compat.held, peer, proved);
		question_close(&sealer->questions, arrival->start, proved);
	}
	key_note_better(sealer->settings.keyring, &peer->key, arrival->key);
	if (proved_peer(sealer, in) == NULL)
		ask(sealer, in);
	else if (sealer_accept(sealer, peer, arrival) && asked != 0)
		answer(sealer, in, asked);
	if (attempt != NULL)
		sealer_flush(sealer, attempt, peer, (uint8_t)challenge, NULL);
}

/* A datagram is kept until its sender has answered. What was sent to another start is
 * of no use here: somebody may have recorded it. */
static void
take_unproved(struct sealer *sealer, const struct incoming *in)
{
	const struct sealer_hooks *hooks = &sealer->settings.hooks;

	if (!in->arrival.is_control) {
		if (in->to == TO_ANYBODY || is_for_this_start(sealer, in)) {
			sealer_hold(sealer, &sealer->compat.held, &in->arrival);
		} else {
			seal_drop(
				sealer->settings.drops, ERR_TIMEOUT, in->arrival.from);
			hooks->sought(hooks->context);
		}
	}
	ask(sealer, in);
}

static void
take_packet(struct sealer *sealer, const struct incoming *in)
{
	const struct address *from = in->arrival.from;
	struct reader reader = reader_of(in->arrival.body);
	uint8_t type = in->arrival.is_control ? read_u8(&reader) : 0;
	uint64_t challenge = type == CONTROL_ASK ? read_u64(&reader) : 0;
	struct peer *peer = proved_peer(sealer, in);

	if (type == CONTROL_ASK && read_u8(&reader) == ASK_MARK) {
		/* One side or both take the other for an older release. */
		negotiation_request(sealer, from, 0);
		negotiation_requested(sealer, from, 0);
	} else if (!sealer->settings.allows_legacy) {
		seal_drop(sealer->settings.drops, ERR_DENIED, from);
		negotiation_request(sealer, from, 0);
	} else if (type == CONTROL_ASK) {
		answer(sealer, in, challenge);
	} else if (type == CONTROL_ANSWER) {
		take_answer(sealer, in, &reader);
	} else if (peer != NULL) {
		(void)sealer_accept(sealer, peer, &in->arrival);
	} else {
		take_unproved(sealer, in);
	}
}

void
compat_receive(struct sealer *sealer, const struct address *from, struct bytes bytes)
{
	struct packet packet;
	enum err err = packet_open(sealer->settings.keyring, bytes,
		sealer->plain + WIRE_HEADER_SIZE, SEALER_BODY_SIZE_MAX, &packet);

	if (err != ERR_OK) {
		sealer_reject(sealer, err, from, packet.key_id);
		return;
	}
	/* An answer would say that this node has the key for good. Who does not know
	 * which keys it has sends the same packet under the others, too. */
	if (!packet.key->is_kept || packet.start == sealer->settings.header.sender)
		return;
	take_packet(sealer, &(struct incoming){
				    .arrival = {.from = from,
					    .key = packet.key,
					    .start = packet.start,
					    .number = packet.number,
					    .is_control = packet.kind == COMPAT_CONTROL,
					    .body = packet.body},
				    .len = bytes.len,
				    .to = packet.to,
			    });
}

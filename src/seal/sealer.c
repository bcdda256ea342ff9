/* SPDX-License-Identifier: MIT */
#include "seal/sealer.h"

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/contacts.h"
#include "seal/drop.h"
#include "seal/held.h"
#include "seal/keyring.h"
#include "seal/packet.h"
#include "seal/peers.h"
#include "seal/questions.h"
#include "seal/window.h"
#include "wire/header.h"
#include "wire/limits.h"

#define CONTROL_SIZE_MAX 64
#define ASK_SIZE_MIN (1 + 8 + 1)        /* with room for the shortest answer */
#define ANSWER_SIZE_MAX (1 + 8 + 3 + 8) /* an ASK is as long, if it may be */

static_assert(PACKET_OVERHEAD_MAX - WIRE_HEADER_SIZE <= SEALER_OVERHEAD_MAX,
	"a sealed datagram is not longer than announced");

/* Nobody sends so many packets, whatever others say. */
#define NUMBER_MAX (UINT64_C(1) << 62)

/* How often a peer is told something unasked at most. */
#define TELL_AGAIN_US (1 * SECOND_US)

#define NOTICE_SIZE_MAX (1 + 8 + SEALER_NOTICE_SIZE_MAX)

static_assert(NOTICE_SIZE_MAX + PACKET_OVERHEAD_MAX <= SEALER_DATAGRAM_SIZE_MAX,
	"a notice fits into a packet");

/* The first byte in a control packet. */
enum control {
	CONTROL_ASK = 1,     /* u64 question; then zeros, to make room for the answer */
	CONTROL_ANSWER = 2,  /* u64 question, varint age; u64 question, or nothing */
	CONTROL_REACHED = 3, /* varint number of your last packet that has arrived */
	CONTROL_KEY = 4,     /* u32 number, u64 name; the secret, or nothing */
	CONTROL_NOTICE = 5,  /* u64 token, body */
	CONTROL_RESPONSE = 6, /* u64 token of the notice, body */
};

#define PACKET_SIZE_MAX (SEALER_DATAGRAM_SIZE_MAX + SEALER_OVERHEAD_MAX)

/* The first packet that was sent in a second. */
struct first {
	uint64_t second;
	uint64_t number;
};

struct sealer {
	struct keyring *keyring;
	struct header header;
	uint64_t number; /* of the last packet sent */
	struct first firsts[2];
	struct questions questions;
	struct peers peers;
	struct held held;
	struct contacts contacts;
	struct seal_drops *drops;
	sealer_notice_handler on_notice;
	void *context;
	bool has_new_key;
	bool was_put_back;
	struct bytes packets[2 * KEY_COUNT_MAX];
	uint8_t introductions[KEY_COUNT_MAX][PACKET_OVERHEAD_MAX + ANSWER_SIZE_MAX];
	uint8_t out[KEY_COUNT_MAX][PACKET_SIZE_MAX];
	uint8_t plain[SEALER_DATAGRAM_SIZE_MAX]; /* of the last packet that came in */
};

/* A packet that came in. */
struct arrival {
	const struct address *from;
	size_t len;
	uint64_t now_us;
	struct packet packet;
};

/* --- life --- */

struct sealer *
sealer_new(struct keyring *keyring, const struct header *header, size_t peer_count_max,
	struct seal_drops drops[SEAL_DROP_COUNT])
{
	struct sealer *sealer = mem_new(sizeof(*sealer));

	sealer->keyring = keyring;
	sealer->header = *header;
	sealer->drops = drops;
	questions_init(&sealer->questions, keyring_cipher(keyring));
	peers_init(&sealer->peers, peer_count_max);
	held_init(&sealer->held);
	return sealer;
}

void
sealer_free(struct sealer *sealer)
{
	if (sealer == NULL)
		return;
	peers_fini(&sealer->peers);
	held_fini(&sealer->held);
	free(sealer);
}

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
}

/* --- sealing --- */

/* The next packet has its own number. */
static void
count_packet(struct sealer *sealer, uint64_t now_us)
{
	uint64_t second = now_us / SECOND_US;
	struct first *first = &sealer->firsts[second % 2];

	sealer->number++;
	if (first->second != second)
		*first = (struct first){second, sealer->number};
}

/* Returns the number of the first packet that may still be on its way. */
static uint64_t
first_recent(const struct sealer *sealer, uint64_t now_us)
{
	uint64_t second = now_us / SECOND_US;
	uint64_t number = sealer->number + 1;

	for (size_t i = 0; i < 2; i++) {
		const struct first *first = &sealer->firsts[i];

		if (first->second + 1 >= second && first->number != 0 &&
			first->number < number)
			number = first->number;
	}
	return number;
}

/* Seals the packet with the last number. `out` has room for it. */
static struct bytes
seal(const struct sealer *sealer, const struct key *key, enum packet_kind kind,
	uint16_t to, struct bytes body, uint8_t *out)
{
	const struct packet packet = {
		.kind = kind,
		.key = key,
		.to = to,
		.start = sealer->header.sender,
		.number = sealer->number,
		.body = body,
	};

	return packet_seal(&packet, out, PACKET_OVERHEAD_MAX + body.len);
}

/* Returns a key that is used here and that the peer has as well, or NULL. While the
 * best that it has is not on disk here yet, this is the one that its packets come with.
 */
static const struct key *
common_key(const struct sealer *sealer, const struct peer *peer)
{
	const struct key *best = keyring_find(sealer->keyring, peer->key);
	const struct key *heard = keyring_find(sealer->keyring, peer->uses);

	if (best != NULL && key_is_used(best))
		return best;
	return heard != NULL && key_is_used(heard) ? heard : NULL;
}

/* Appends a packet for each key in use to the `count` that there are. Returns the new
 * count. */
static size_t
seal_with_all(struct sealer *sealer, enum packet_kind kind, uint16_t to,
	struct bytes body, size_t count)
{
	for (size_t i = 0; i < keyring_count(sealer->keyring); i++) {
		const struct key *key = keyring_at(sealer->keyring, i);

		if (!key_is_used(key))
			continue;
		sealer->packets[count] = seal(sealer, key, kind, to, body,
			kind == PACKET_CONTROL ? sealer->introductions[i]
					       : sealer->out[i]);
		count++;
	}
	return count;
}

/* A challenge is no longer than the packet that causes it, so a short datagram alone
 * would never be accepted. This report has no effect other than the challenge. */
static size_t
introduce(struct sealer *sealer, uint64_t now_us)
{
	static const uint8_t body[ANSWER_SIZE_MAX] = {CONTROL_REACHED};

	count_packet(sealer, now_us);
	return seal_with_all(
		sealer, PACKET_CONTROL, TO_ANYBODY, bytes_of(body, sizeof(body)), 0);
}

size_t
sealer_seal(struct sealer *sealer, const struct address *to, struct bytes datagram,
	uint64_t now_us, const struct bytes **ret_packets)
{
	const struct peer *peer = peers_find_at(&sealer->peers, to);
	const struct key *common = peer != NULL ? common_key(sealer, peer) : NULL;
	uint16_t receiver = peer != NULL ? packet_to(peer->start) : TO_ANYBODY;
	struct bytes body = bytes_after(datagram, WIRE_HEADER_SIZE);
	size_t count = 0;

	assert(datagram.len >= WIRE_HEADER_SIZE &&
		datagram.len <= SEALER_DATAGRAM_SIZE_MAX);
	*ret_packets = sealer->packets;
	if (peer == NULL && body.len < ANSWER_SIZE_MAX)
		count = introduce(sealer, now_us);
	count_packet(sealer, now_us);
	if (peer == NULL)
		contacts_add(&sealer->contacts, to, sealer->number, now_us);
	if (common == NULL)
		return seal_with_all(sealer, PACKET_DATAGRAM, receiver, body, count);
	sealer->packets[0] =
		seal(sealer, common, PACKET_DATAGRAM, receiver, body, sealer->out[0]);
	return 1;
}

/* Seals a control packet for a peer; empty if there is no common key. */
static struct bytes
seal_control(struct sealer *sealer, const struct peer *peer, struct bytes body,
	uint64_t now_us)
{
	const struct key *key = common_key(sealer, peer);

	if (key == NULL)
		return bytes_of(NULL, 0);
	count_packet(sealer, now_us);
	return seal(sealer, key, PACKET_CONTROL, packet_to(peer->start), body,
		sealer->out[0]);
}

/* --- replies --- */

/* Returns the peer if the packet is for this start, and if it came from an address
 * where the peer has proved to be. */
static struct peer *
proved_peer(const struct sealer *sealer, const struct arrival *arrival)
{
	struct peer *peer = peers_find(&sealer->peers, arrival->packet.start);

	return peer != NULL && peer_is_at(peer, arrival->from) &&
			       arrival->packet.to == packet_to(sealer->header.sender)
		       ? peer
		       : NULL;
}

/* Returns how many bytes a control packet can contain if it has to be no longer than
 * the packet that it answers. */
static size_t
room(const struct sealer *sealer, const struct arrival *arrival)
{
	size_t overhead = packet_overhead(sealer->number + 1);

	return arrival->len > overhead ? arrival->len - overhead : 0;
}

static void
reply(struct sealer *sealer, const struct arrival *arrival, struct bytes body,
	struct opened *ret_opened)
{
	count_packet(sealer, arrival->now_us);
	ret_opened->reply = seal(sealer, arrival->packet.key, PACKET_CONTROL,
		packet_to(arrival->packet.start), body, sealer->out[0]);
}

/* Replies with something that calls for an answer, and fills the packet up with zeros
 * so that there is room for that. Sends nothing if there is no room for itself. */
static void
reply_filled(struct sealer *sealer, const struct arrival *arrival,
	const struct writer *writer, struct opened *ret_opened)
{
	uint8_t body[ANSWER_SIZE_MAX] = {0};
	size_t len = room(sealer, arrival);

	if (len < writer->len)
		return;
	assert(!writer->failed && writer->len <= sizeof(body));
	memcpy(body, writer->data, writer->len);
	reply(sealer, arrival, bytes_of(body, len < sizeof(body) ? len : sizeof(body)),
		ret_opened);
}

static uint64_t
question(const struct sealer *sealer, const struct arrival *arrival)
{
	return question_for(&sealer->questions, arrival->packet.start, arrival->from,
		arrival->now_us);
}

/* Asks the sender of a packet to prove that it is alive. */
static void
ask(struct sealer *sealer, const struct arrival *arrival, struct opened *ret_opened)
{
	uint8_t body[ANSWER_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));

	if (room(sealer, arrival) < ASK_SIZE_MIN ||
		!question_is_due(&sealer->questions, arrival->packet.start,
			arrival->from, arrival->now_us))
		return;
	write_u8(&writer, CONTROL_ASK);
	write_u64(&writer, question(sealer, arrival));
	reply_filled(sealer, arrival, &writer, ret_opened);
}

/* Answers a question. If there is room, asks one as well if the sender is not proved,
 * or if a late packet has made a former start the peer at its address again. */
static void
answer(struct sealer *sealer, const struct arrival *arrival, uint64_t number,
	struct opened *ret_opened)
{
	uint8_t body[ANSWER_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));
	uint64_t recent = first_recent(sealer, arrival->now_us);
	uint64_t held =
		contacts_take(&sealer->contacts, arrival->from, arrival->now_us);
	const struct peer *peer = proved_peer(sealer, arrival);

	write_u8(&writer, CONTROL_ANSWER);
	write_u64(&writer, number);
	write_varint(&writer, sealer->number + 1 - (held < recent ? held : recent));
	if ((peer == NULL || peer != peers_find_at(&sealer->peers, arrival->from)) &&
		writer.len + 8 <= room(sealer, arrival))
		write_u64(&writer, question(sealer, arrival));
	if (!writer.failed && writer.len <= room(sealer, arrival))
		reply(sealer, arrival, writer_bytes(&writer), ret_opened);
}

/* Returns whether a peer can be told something again that it has not asked for, and
 * notes that it is. */
static bool
may_tell(uint64_t *told_us, uint64_t now_us)
{
	if (*told_us != 0 && now_us - *told_us < TELL_AGAIN_US)
		return false;
	*told_us = now_us;
	return true;
}

/* A packet has come twice. Its sender may have been put back with its memory, and then
 * counts the same numbers again. */
static void
tell_reached(struct sealer *sealer, const struct arrival *arrival, struct peer *peer,
	struct opened *ret_opened)
{
	uint8_t body[CONTROL_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));

	write_u8(&writer, CONTROL_REACHED);
	write_varint(&writer, peer->window.reached);
	if (may_tell(&peer->told_reached_us, arrival->now_us))
		reply_filled(sealer, arrival, &writer, ret_opened);
}

/* Gives a peer the best key if it is not known to have it. */
static void
give_key(struct sealer *sealer, const struct arrival *arrival, struct peer *peer,
	struct opened *ret_opened)
{
	const struct key *best = keyring_best(sealer->keyring);
	const struct key *its = keyring_find(sealer->keyring, peer->key);
	uint8_t body[CONTROL_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));

	if (best == NULL || its == NULL || !key_is_better(best, its) ||
		!may_tell(&peer->gave_key_us, arrival->now_us))
		return;
	write_u8(&writer, CONTROL_KEY);
	write_u32(&writer, best->number);
	write_u64(&writer, best->name);
	if (best->kind == KEY_SHARED)
		write_raw(&writer, bytes_of(best->secret, sizeof(best->secret)));
	reply(sealer, arrival, writer_bytes(&writer), ret_opened);
	sodium_memzero(body, sizeof(body));
}

/* --- peers --- */

/* Replaces the name of a worse key. */
static void
note_key(const struct sealer *sealer, uint64_t *name, const struct key *key)
{
	const struct key *old = keyring_find(sealer->keyring, *name);

	if (old == NULL || key_is_better(key, old))
		*name = key->name;
}

/* Returns the peer that has sent a packet, if the packet counts, or NULL. Others are
 * asked. */
static struct peer *
accept(struct sealer *sealer, const struct arrival *arrival, struct opened *ret_opened)
{
	struct peer *peer = proved_peer(sealer, arrival);

	if (peer == NULL) {
		ask(sealer, arrival, ret_opened);
		return NULL;
	}
	if (!window_take(&peer->window, arrival->packet.number)) {
		seal_drop(sealer->drops, ERR_DUPLICATE, arrival->from);
		tell_reached(sealer, arrival, peer, ret_opened);
		return NULL;
	}
	peers_heard(&sealer->peers, peer, arrival->from);
	note_key(sealer, &peer->key, arrival->packet.key);
	note_key(sealer, &peer->uses, arrival->packet.key);
	/* Somebody else uses the key already. */
	sealer->has_new_key |= keyring_use(sealer->keyring, arrival->packet.key->name);
	return peer;
}

/* --- notices --- */

void
sealer_on_notice(struct sealer *sealer, sealer_notice_handler handler, void *context)
{
	sealer->on_notice = handler;
	sealer->context = context;
}

struct bytes
sealer_seal_notice(struct sealer *sealer, uint64_t start, uint64_t token,
	struct bytes body, uint64_t now_us, struct address *ret_to)
{
	const struct peer *peer = peers_find(&sealer->peers, start);
	uint8_t notice[NOTICE_SIZE_MAX];
	struct writer writer = writer_of(notice, sizeof(notice));

	if (peer == NULL)
		return bytes_of(NULL, 0);
	write_u8(&writer, CONTROL_NOTICE);
	write_u64(&writer, token);
	write_raw(&writer, body);
	assert(!writer.failed);
	*ret_to = peer->addresses[0];
	return seal_control(sealer, peer, writer_bytes(&writer), now_us);
}

/* Handles an authenticated notice or response. Returns the packet to send back, which
 * may be empty. */
static struct bytes
take_notice(struct sealer *sealer, struct peer *peer, const struct packet *packet,
	uint64_t now_us)
{
	struct reader reader = reader_of(packet->body);
	uint8_t type = read_u8(&reader);
	uint64_t token = read_u64(&reader);
	struct bytes body = read_raw(&reader, reader_left(&reader));
	uint8_t response[NOTICE_SIZE_MAX];
	struct writer writer = writer_of(response, sizeof(response));

	write_u8(&writer, CONTROL_RESPONSE);
	write_u64(&writer, token);
	if (reader.failed || sealer->on_notice == NULL ||
		!sealer->on_notice(sealer->context, packet->key, body, &writer))
		return bytes_of(NULL, 0);
	assert(!writer.failed);
	if (type == CONTROL_NOTICE)
		return seal_control(sealer, peer, writer_bytes(&writer), now_us);
	peer->response = token;
	return bytes_of(NULL, 0);
}

uint64_t
sealer_response_of(const struct sealer *sealer, uint64_t start)
{
	const struct peer *peer = peers_find(&sealer->peers, start);

	return peer != NULL ? peer->response : 0;
}

/* --- control packets --- */

/* A start has proved to be alive, and at which address. What it sent lately counts, and
 * nothing older. */
static void
take_answer(struct sealer *sealer, const struct arrival *arrival, struct reader *reader,
	struct opened *ret_opened)
{
	uint64_t start = arrival->packet.start;
	uint64_t question = read_u64(reader);
	uint64_t age = read_varint_max(reader, arrival->packet.number);
	uint64_t asked = reader_left(reader) > 0 ? read_u64(reader) : 0;
	struct peer *peer = peers_find(&sealer->peers, start);

	if (reader->failed || !question_was(&sealer->questions, question, start,
				      arrival->from, arrival->now_us))
		return;
	if (peer == NULL)
		peer = peers_add(&sealer->peers, start, arrival->packet.number - age);
	peers_heard(&sealer->peers, peer, arrival->from);
	/* A replayed answer does not show that its sender is still alive. */
	if (window_is_new(&peer->window, arrival->packet.number)) {
		held_release(&sealer->held, start, arrival->from, &peer->window,
			arrival->now_us);
		question_close(&sealer->questions, start, arrival->from);
	}
	if (accept(sealer, arrival, ret_opened) != NULL && asked != 0)
		answer(sealer, arrival, asked, ret_opened);
}

/* The peer has received that packet of this start. Later ones count at once. */
static void
take_reached(struct sealer *sealer, const struct arrival *arrival,
	struct reader *reader, struct opened *ret_opened)
{
	uint64_t number = read_varint(reader);

	if (accept(sealer, arrival, ret_opened) == NULL || reader->failed ||
		number <= sealer->number || number > NUMBER_MAX)
		return;
	sealer->was_put_back = true;
	sealer->number = number;
}

/* The peer has a better key than it has heard from this node. */
static void
take_key(struct sealer *sealer, const struct arrival *arrival, struct reader *reader,
	struct opened *ret_opened)
{
	struct peer *peer = accept(sealer, arrival, ret_opened);
	uint32_t number = read_u32(reader);
	uint64_t name = read_u64(reader);
	struct bytes secret = read_raw(reader, reader_left(reader));

	if (peer == NULL || reader->failed || number == 0)
		return;
	if (secret.len == KEY_SECRET_SIZE &&
		keyring_receive(sealer->keyring, arrival->packet.key, number,
			secret.data) == ERR_OK)
		sealer->has_new_key = true;
	sealer->has_new_key |= keyring_use(sealer->keyring, name);

	const struct key *key = keyring_find(sealer->keyring, name);

	if (key != NULL)
		note_key(sealer, &peer->key, key);
}

static void
take_control(
	struct sealer *sealer, const struct arrival *arrival, struct opened *ret_opened)
{
	struct reader reader = reader_of(arrival->packet.body);
	uint8_t type = read_u8(&reader);
	struct peer *peer;

	if (arrival->packet.start == sealer->header.sender)
		return;
	switch (type) {
	case CONTROL_ASK:
		answer(sealer, arrival, read_u64(&reader), ret_opened);
		break;
	case CONTROL_ANSWER:
		take_answer(sealer, arrival, &reader, ret_opened);
		break;
	case CONTROL_REACHED:
		take_reached(sealer, arrival, &reader, ret_opened);
		break;
	case CONTROL_KEY:
		take_key(sealer, arrival, &reader, ret_opened);
		break;
	case CONTROL_NOTICE:
	case CONTROL_RESPONSE:
		peer = accept(sealer, arrival, ret_opened);
		if (peer != NULL)
			ret_opened->reply = take_notice(
				sealer, peer, &arrival->packet, arrival->now_us);
		break;
	default:
		break; /* of a later version */
	}
}

/* --- opening --- */

/* Writes the header of a plain datagram before the body. */
static struct bytes
plain_datagram(struct sealer *sealer, const struct arrival *arrival)
{
	struct writer writer = writer_of(sealer->plain, WIRE_HEADER_SIZE);
	struct header header = sealer->header;

	header.sender = arrival->packet.start;
	header_write(&writer, &header);
	assert(!writer.failed);
	return bytes_of(sealer->plain, WIRE_HEADER_SIZE + arrival->packet.body.len);
}

/* Keeps a datagram until its sender has answered. What was sent to another start is of
 * no use here: somebody may have recorded it. Returns whether it is kept. */
static bool
hold(struct sealer *sealer, const struct arrival *arrival, struct bytes datagram)
{
	const struct packet *packet = &arrival->packet;

	if (packet->to != TO_ANYBODY &&
		packet->to != packet_to(sealer->header.sender)) {
		seal_drop(sealer->drops, ERR_TIMEOUT, arrival->from);
		return false;
	}
	held_put(&sealer->held, packet->start, packet->number, arrival->from, datagram,
		arrival->now_us);
	return true;
}

static void
take_datagram(
	struct sealer *sealer, const struct arrival *arrival, struct opened *ret_opened)
{
	struct bytes datagram = plain_datagram(sealer, arrival);
	struct peer *peer;

	if (arrival->packet.start == sealer->header.sender) {
		/* It comes from this node itself, or from a copy of its machine, which
		 * may have sent more. */
		sealer->was_put_back |= arrival->packet.number > sealer->number;
		ret_opened->datagram = datagram;
		return;
	}
	if (proved_peer(sealer, arrival) == NULL)
		ret_opened->is_for_former_start = !hold(sealer, arrival, datagram);
	peer = accept(sealer, arrival, ret_opened);
	if (peer != NULL) {
		ret_opened->datagram = datagram;
		give_key(sealer, arrival, peer, ret_opened);
	}
}

void
sealer_open(struct sealer *sealer, const struct address *from, struct bytes packet,
	uint64_t now_us, struct opened *ret_opened)
{
	struct arrival arrival = {.from = from, .len = packet.len, .now_us = now_us};
	enum err err =
		packet_open(sealer->keyring, packet, sealer->plain + WIRE_HEADER_SIZE,
			sizeof(sealer->plain) - WIRE_HEADER_SIZE, &arrival.packet);

	*ret_opened = (struct opened){0};
	if (err != ERR_OK) {
		seal_drop(sealer->drops, err, from);
		if (err == ERR_FOREIGN) {
			sealer->drops[SEAL_DROP_FOREIGN].has_key_id = true;
			sealer->drops[SEAL_DROP_FOREIGN].claimed_id =
				arrival.packet.key_id;
		}
	} else if (!arrival.packet.key->is_kept) {
		/* An answer would say that this node has the key for good. Who does not
		 * know which keys it has sends the same packet under the others, too.
		 */
	} else if (arrival.packet.kind == PACKET_DATAGRAM) {
		take_datagram(sealer, &arrival, ret_opened);
	} else {
		take_control(sealer, &arrival, ret_opened);
		/* There may have been a key in it. */
		sodium_memzero(sealer->plain, sizeof(sealer->plain));
	}
}

bool
sealer_next_held(
	struct sealer *sealer, struct address *ret_from, struct bytes *ret_datagram)
{
	const struct held_datagram *held = held_next(&sealer->held);

	if (held == NULL)
		return false;
	*ret_from = held->from;
	*ret_datagram = bytes_of(held->data, held->len);
	return true;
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

/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"
#include "fuzz.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "seal/sealer_parts.h"
#include "steady.h"
#include "wire/limits.h"

/*
 * Two nodes send each other datagrams. An attacker loses, repeats, redirects and
 * changes their packets and sends any bytes. A compromised member sends any bytes under
 * the right key: as a handshake with a valid MAC, or in a session. The nodes get new
 * keys, restart and reload.
 *
 * Whatever happens, what a node hears from the other one was sent by it, and is heard
 * once; an unverified address gets no more bytes than it has sent; and the two can
 * communicate once they are left alone.
 */

enum step {
	STEP_SEND,    /* who; bytes */
	STEP_DELIVER, /* which packet, to whom, from its sender or from elsewhere */
	STEP_CHANGE,  /* the same; where, how */
	STEP_RAW,     /* to whom; bytes */
	STEP_WAIT,    /* 8^n ms */
	STEP_ROTATE,  /* who */
	STEP_RESTART, /* who */
	STEP_RELOAD,  /* who */
	STEP_SIGNED,  /* to whom; bytes */
	STEP_CONTROL, /* to whom; bytes */
	STEP_SETTLE,  /* all packets are delivered in order */
	STEP_COUNT,
};

#define TEXT_LEN_MAX 255
#define WIRE_COUNT 64
#define STEP_COUNT_MAX 1024
#define FINAL_ROUND_COUNT 4
#define SENT_COUNT_MAX (STEP_COUNT_MAX + 2 * FINAL_ROUND_COUNT)

static const uint8_t secret[KEY_SECRET_SIZE] = {1, 2, 3};

static const struct address stranger = {
	.family = 4, .ip = {198, 51, 100, 7}, .port = 9};

/* The third side is the compromised member. */
#define SIDE_COUNT 3
#define LIAR (&sides[2])

struct side {
	struct keyring *keyring;
	struct sealer *sealer;
	struct seal_drops drops[SEAL_DROP_COUNT];
	struct header header;
	struct address address;
	uint8_t heard_count[SENT_COUNT_MAX]; /* by this start */
};

struct wired {
	struct address from;
	struct address to;
	size_t len;
	uint8_t data[SEALER_DATAGRAM_SIZE_MAX + SEALER_OVERHEAD_MAX];
};

/* What a node has sent: its content begins with the place in `sent`. */
struct sent {
	uint64_t start;
	size_t len;
	uint8_t data[TEXT_LEN_MAX + 2];
};

static struct side sides[SIDE_COUNT];
static struct wired wire[WIRE_COUNT]; /* the last packets that were sent */
static size_t wire_count;
static size_t settled_count;
static struct sent sent[SENT_COUNT_MAX];
static size_t sent_count;
static uint64_t starts;
static bool has_liar;       /* the compromised member has said something */
static size_t stranger_len; /* of what the stranger was sent for its last packet */
static uint64_t now_us;

/* --- what must hold --- */

static void
on_send(void *context, const struct address *to, struct bytes packet)
{
	const struct side *side = context;
	struct wired *place = &wire[wire_count++ % WIRE_COUNT];

	MUST(packet.len <= sizeof(place->data));
	place->from = side->address;
	place->to = *to;
	place->len = packet.len;
	memcpy(place->data, packet.data, packet.len);
	if (address_equal(to, &stranger))
		stranger_len += packet.len;
}

static void
on_receive(void *context, const struct address *from, struct bytes datagram)
{
	struct side *side = context;
	struct reader reader = reader_of(datagram);
	struct header header;
	size_t place;

	(void)from;
	MUST(header_read(&reader, &header) == ERR_OK);
	MUST(header.cluster == side->header.cluster);
	if (header.sender == LIAR->header.sender)
		return;
	place = read_u16(&reader);
	MUST(!reader.failed && place < sent_count);
	MUST(header.sender == sent[place].start);
	MUST(bytes_equal(bytes_after(datagram, WIRE_HEADER_SIZE),
		bytes_of(sent[place].data, sent[place].len)));
	MUST(side->heard_count[place]++ == 0);
}

/* By relaying a handshake, as a NAT does, the stranger verifies its address. That stays
 * so when the node's own datagrams no longer go to that peer. */
static bool
is_stranger_verified(const struct side *side)
{
	const struct peer *peer;

	TAILQ_FOREACH(peer, &side->sealer->peers.order, link)
	{
		if (peer_is_at(peer, &stranger))
			return true;
	}
	return false;
}

/* An INIT went there while the address was verified, and a reply may repeat it once. */
static bool
awaits_stranger(const struct side *side)
{
	const struct attempt *attempt =
		initiator_find_at(&side->sealer->initiator, &stranger);

	return attempt != NULL && attempt->awaits_reply;
}

static void
deliver(struct side *side, const struct address *from, struct bytes packet)
{
	bool was_verified = is_stranger_verified(side) || awaits_stranger(side);

	stranger_len = 0;
	sealer_receive(side->sealer, from, packet, now_us);
	MUST(was_verified || is_stranger_verified(side) || stranger_len <= packet.len);
	MUST(has_liar || !sealer_was_put_back(side->sealer));
	if (sealer_has_new_key(side->sealer))
		keyring_keep(side->keyring);
}

/* --- the nodes --- */

static void
renew(struct side *side)
{
	sealer_free(side->sealer);
	side->sealer = sealer_new(&(struct sealer_settings){
		.keyring = side->keyring,
		.drops = side->drops,
		.header = side->header,
		.peer_count_max = 3,
		.hooks = {on_send, on_receive, side},
	});
}

static void
start(struct side *side)
{
	side->header.sender = ++starts;
	renew(side);
	memset(side->heard_count, 0, sizeof(side->heard_count));
}

static void
reload(struct side *side)
{
	uint64_t number = sealer_number(side->sealer);
	struct buffer saved;

	sealer_save(side->sealer, &saved);
	renew(side);
	sealer_go_on(side->sealer, number);
	sealer_restore(side->sealer, buffer_bytes(&saved));
	buffer_fini(&saved);
}

static void
set_up(void)
{
	steady_random();
	now_us = 1000 * SECOND_US;
	wire_count = settled_count = sent_count = 0;
	starts = 0;
	has_liar = false;
	for (size_t i = 0; i < SIDE_COUNT; i++) {
		struct side *side = &sides[i];

		*side = (struct side){
			.keyring = keyring_new("fuzz"),
			.header = {.version = WIRE_VERSION,
				.cluster = header_cluster("fuzz")},
			.address = {.family = 4,
				.ip = {192, 0, 2, (uint8_t)i},
				.port = 7117},
		};
		MUST(keyring_add(side->keyring, 1, KEY_SHARED, secret) == ERR_OK);
		keyring_keep(side->keyring);
		start(side);
	}
}

static void
tear_down(void)
{
	for (size_t i = 0; i < SIDE_COUNT; i++) {
		sealer_free(sides[i].sealer);
		keyring_free(sides[i].keyring);
	}
}

static void
send(struct side *side, const struct side *to, struct bytes text)
{
	struct sent *place = &sent[sent_count];
	uint8_t data[WIRE_HEADER_SIZE + sizeof(place->data)];
	struct writer writer = writer_of(data, sizeof(data));

	MUST(sent_count < SENT_COUNT_MAX);
	header_write(&writer, &side->header);
	write_u16(&writer, (uint16_t)sent_count++);
	write_raw(&writer, text);
	MUST(!writer.failed);
	place->start = side->header.sender;
	place->len = writer.len - WIRE_HEADER_SIZE;
	memcpy(place->data, data + WIRE_HEADER_SIZE, place->len);
	sealer_tick(side->sealer, now_us);
	sealer_send(side->sealer, &to->address, writer_bytes(&writer), now_us);
}

/* Replies must not cause replies without end. */
static void
settle(void)
{
	for (size_t count = 0; settled_count < wire_count; count++) {
		struct wired packet;

		MUST(count < 20 * (size_t)WIRE_COUNT);
		if (wire_count - settled_count > WIRE_COUNT)
			settled_count = wire_count - WIRE_COUNT;
		packet = wire[settled_count++ % WIRE_COUNT];
		for (size_t i = 0; i < SIDE_COUNT; i++)
			if (address_equal(&packet.to, &sides[i].address))
				deliver(&sides[i], &packet.from,
					bytes_of(packet.data, packet.len));
	}
}

static void
check_recovery(struct side *from, const struct side *to)
{
	for (size_t round = 0; round < FINAL_ROUND_COUNT; round++) {
		now_us += 2 * SECOND_US;
		send(from, to, bytes_of(NULL, 0));
		settle();
	}
	MUST(to->heard_count[sent_count - 1] == 1);
}

/* --- the stranger --- */

static void
pass_on(struct reader *input, bool changed)
{
	size_t count = wire_count < WIRE_COUNT ? wire_count : WIRE_COUNT;
	struct wired packet;
	unsigned way;

	if (count == 0)
		return;
	packet = wire[(wire_count - 1 - read_u8(input) % count) % WIRE_COUNT];
	way = read_u8(input);
	if ((way & 2) != 0)
		packet.from = stranger;
	else if ((way & 4) != 0)
		packet.from = sides[1 - way % 2].address;
	if (changed) {
		packet.data[read_u16(input) % packet.len] ^= read_u8(input);
		packet.len -= read_u8(input) % packet.len;
	}
	deliver(&sides[way % 2], &packet.from, bytes_of(packet.data, packet.len));
}

/* --- the compromised member --- */

static void
send_signed(struct side *to, struct bytes bytes)
{
	uint8_t data[TEXT_LEN_MAX + HANDSHAKE_MAC_SIZE];
	struct writer writer = writer_of(data, sizeof(data));

	write_raw(&writer, bytes);
	deliver(to, &LIAR->address,
		handshake_sign(keyring_at(LIAR->keyring, 0), &writer));
}

static void
send_control(struct side *to, struct bytes bytes)
{
	struct peer *peer;

	has_liar = true;
	send(LIAR, to, bytes_of(NULL, 0));
	settle();
	peer = peers_find(&LIAR->sealer->peers, to->header.sender);
	if (peer != NULL)
		sealer_emit(LIAR->sealer, &to->address,
			sealer_seal(LIAR->sealer, peer, true, bytes));
	settle();
}

/* --- steps --- */

static void
rotate(struct side *side)
{
	/* Too many keys, or numbers, are refused. */
	if (keyring_make(side->keyring) == ERR_OK)
		keyring_keep(side->keyring);
}

static void
take_step(struct reader *input)
{
	enum step step = read_u8(input) % STEP_COUNT;
	struct side *side;
	size_t who;

	if (step == STEP_DELIVER || step == STEP_CHANGE) {
		pass_on(input, step == STEP_CHANGE);
		return;
	}
	who = read_u8(input);
	side = &sides[who % 2];
	if (step == STEP_SEND)
		send(side, &sides[1 - who % 2], read_blob(input, TEXT_LEN_MAX));
	else if (step == STEP_RAW)
		deliver(side, &stranger, read_blob(input, SIZE_MAX));
	else if (step == STEP_WAIT)
		now_us += MS_US << 3 * (who % 10);
	else if (step == STEP_ROTATE)
		rotate(side);
	else if (step == STEP_RESTART)
		start(side);
	else if (step == STEP_RELOAD)
		reload(side);
	else if (step == STEP_SIGNED)
		send_signed(side, read_blob(input, TEXT_LEN_MAX));
	else if (step == STEP_CONTROL)
		send_control(side, read_blob(input, TEXT_LEN_MAX));
	else
		settle();
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader input = reader_of(bytes_of(data, size));

	set_up();
	for (size_t i = 0; i < STEP_COUNT_MAX && reader_left(&input) > 0; i++)
		take_step(&input);
	settled_count = wire_count;
	if (!has_liar) {
		check_recovery(&sides[0], &sides[1]);
		check_recovery(&sides[1], &sides[0]);
	}
	tear_down();
	return 0;
}

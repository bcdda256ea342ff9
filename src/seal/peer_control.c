/* SPDX-License-Identifier: MIT */
#include "seal/peer_control.h"

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/keyring.h"
#include "seal/negotiation.h"
#include "seal/peers.h"
#include "seal/sealer.h"
#include "seal/sealer_parts.h"

#define CONTROL_SIZE_MAX 64
#define NOTICE_SIZE_MAX (1 + 8 + SEALER_NOTICE_SIZE_MAX)

static_assert(NOTICE_SIZE_MAX <= SEALER_BODY_SIZE_MAX, "a notice fits into a packet");

/* Nobody sends so many packets, whatever others say. */
#define NUMBER_MAX (UINT64_C(1) << 62)

/* How often a peer is told something unasked at most. */
#define TELL_AGAIN_US (1 * SECOND_US)

static void
send_control(struct sealer *sealer, struct peer *peer, const struct address *to,
	struct bytes body)
{
	sealer_emit(sealer, to, sealer_seal(sealer, peer, true, body));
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

/* --- duplicates --- */

void
peer_report_duplicate(
	struct sealer *sealer, struct peer *peer, const struct address *to)
{
	uint8_t body[CONTROL_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));

	write_u8(&writer, CONTROL_REACHED);
	write_varint(&writer, peer->window.reached);
	if (may_tell(&peer->told_reached_us, sealer->now_us))
		send_control(sealer, peer, to, writer_bytes(&writer));
}

/* The peer has received that packet of this start. Later ones count at once. */
static void
take_reached(struct sealer *sealer, struct reader *reader)
{
	uint64_t number = read_varint(reader);

	if (reader->failed || number <= sealer->number || number > NUMBER_MAX)
		return;
	sealer->was_put_back = true;
	sealer->number = number;
}

/* --- keys --- */

void
peer_give_key(struct sealer *sealer, struct peer *peer, const struct address *to)
{
	const struct key *best = keyring_best(sealer->settings.keyring);
	const struct key *its = keyring_find(sealer->settings.keyring, peer->key);
	uint8_t body[CONTROL_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));

	if (best == NULL || its == NULL || !key_is_better(best, its) ||
		!may_tell(&peer->gave_key_us, sealer->now_us))
		return;
	write_u8(&writer, CONTROL_KEY);
	write_u32(&writer, best->number);
	write_u64(&writer, best->name);
	if (best->kind == KEY_SHARED)
		write_raw(&writer, bytes_of(best->secret, sizeof(best->secret)));
	send_control(sealer, peer, to, writer_bytes(&writer));
	sodium_memzero(body, sizeof(body));
}

/* The peer has a better key than it has heard from this node. */
static void
take_key(struct sealer *sealer, struct peer *peer, const struct arrival *arrival,
	struct reader *reader)
{
	struct keyring *keyring = sealer->settings.keyring;
	uint32_t number = read_u32(reader);
	uint64_t name = read_u64(reader);
	struct bytes secret = read_raw(reader, reader_left(reader));
	const struct key *key;

	if (reader->failed || number == 0)
		return;
	if (secret.len == KEY_SECRET_SIZE &&
		keyring_receive(keyring, arrival->key, number, secret.data) == ERR_OK)
		sealer->has_new_key = true;
	sealer->has_new_key |= keyring_use(keyring, name);
	key = keyring_find(keyring, name);
	if (key == NULL)
		return;
	key_note_better(keyring, &peer->key, key);
	negotiation_review(sealer, peer, arrival->from);
}

/* --- notices --- */

void
sealer_on_notice(struct sealer *sealer, sealer_notice_handler handler, void *context)
{
	sealer->on_notice = handler;
	sealer->notice_context = context;
}

struct bytes
sealer_seal_notice(struct sealer *sealer, uint64_t start, uint64_t token,
	struct bytes body, uint64_t now_us, struct address *ret_to)
{
	struct peer *peer = peers_find(&sealer->peers, start);
	uint8_t notice[NOTICE_SIZE_MAX];
	struct writer writer = writer_of(notice, sizeof(notice));

	if (peer == NULL)
		return bytes_of(NULL, 0);
	sealer->now_us = now_us;
	write_u8(&writer, CONTROL_NOTICE);
	write_u64(&writer, token);
	write_raw(&writer, body);
	assert(!writer.failed);
	*ret_to = peer->addresses[0];
	return sealer_seal(sealer, peer, true, writer_bytes(&writer));
}

static void
take_notice(struct sealer *sealer, struct peer *peer, const struct arrival *arrival)
{
	struct reader reader = reader_of(arrival->body);
	uint8_t type = read_u8(&reader);
	uint64_t token = read_u64(&reader);
	struct bytes body = read_raw(&reader, reader_left(&reader));
	uint8_t response[NOTICE_SIZE_MAX];
	struct writer writer = writer_of(response, sizeof(response));

	write_u8(&writer, CONTROL_RESPONSE);
	write_u64(&writer, token);
	if (reader.failed || sealer->on_notice == NULL ||
		!sealer->on_notice(sealer->notice_context, arrival->key, body, &writer))
		return;
	assert(!writer.failed);
	if (type == CONTROL_NOTICE)
		send_control(sealer, peer, arrival->from, writer_bytes(&writer));
	else
		peer->response = token;
}

uint64_t
sealer_response_of(const struct sealer *sealer, uint64_t start)
{
	const struct peer *peer = peers_find(&sealer->peers, start);

	return peer != NULL ? peer->response : 0;
}

void
peer_control_take(
	struct sealer *sealer, struct peer *peer, const struct arrival *arrival)
{
	struct reader reader = reader_of(arrival->body);

	switch (read_u8(&reader)) {
	case CONTROL_REACHED:
		take_reached(sealer, &reader);
		break;
	case CONTROL_KEY:
		take_key(sealer, peer, arrival, &reader);
		break;
	case CONTROL_NOTICE:
	case CONTROL_RESPONSE:
		take_notice(sealer, peer, arrival);
		break;
	default:
		break; /* of a later version */
	}
}

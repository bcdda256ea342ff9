/* SPDX-License-Identifier: MIT */
#include "seal/initiator.h"

#include <assert.h>
#include <stdlib.h>

#include <sodium.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/keyring.h"
#include "seal/noise.h"

/* An attempt outlives its queue, so that the rare pings to a dead member count as
 * retries and cost no new keys. */
#define ATTEMPT_LIFE_US (600 * SECOND_US)

#define TICK_US (100 * MS_US)

#define ENTRY_HEAD_SIZE (8 + 2)
#define QUEUE_SIZE_MAX ((size_t)256 << 10)
#define QUEUED_SIZE_MAX ((size_t)8 << 20) /* of all attempts */

/* --- the queue --- */

/* Takes the oldest datagram if it was queued before `until_us`. */
static bool
take_before(struct initiator *initiator, struct attempt *attempt, uint64_t until_us,
	struct bytes *ret_body)
{
	struct reader reader = reader_of(buffer_bytes(&attempt->queue));
	uint64_t queued_us = read_u64(&reader);

	if (reader.failed || queued_us >= until_us)
		return false;
	*ret_body = read_raw(&reader, read_u16(&reader));
	buffer_consume(&attempt->queue, reader.pos);
	initiator->queued_size -= reader.pos;
	return true;
}

static void
discard_older(struct initiator *initiator, struct attempt *attempt, uint64_t age_us,
	uint64_t now_us)
{
	struct bytes body;

	while (now_us > age_us &&
		take_before(initiator, attempt, now_us - age_us, &body))
		;
}

static bool
has_room(const struct initiator *initiator, const struct attempt *attempt, size_t size)
{
	return buffer_len(&attempt->queue) + size <= QUEUE_SIZE_MAX &&
	       initiator->queued_size + size <= QUEUED_SIZE_MAX;
}

/* An attempt may always queue one datagram, so dead addresses block no live one. */
void
attempt_queue(struct initiator *initiator, struct attempt *attempt, struct bytes body,
	uint64_t now_us)
{
	size_t size = ENTRY_HEAD_SIZE + body.len;
	struct writer writer;
	struct bytes lost;

	while (!has_room(initiator, attempt, size) &&
		take_before(initiator, attempt, UINT64_MAX, &lost))
		;
	writer = writer_of(buffer_reserve(&attempt->queue, size), size);
	write_u64(&writer, now_us);
	write_u16(&writer, (uint16_t)body.len);
	write_raw(&writer, body);
	buffer_commit(&attempt->queue, size);
	initiator->queued_size += size;
}

/* A response echoes the tick, and so shows which of the repeated INITs has arrived. */
static uint8_t
attempt_tick(uint64_t now_us)
{
	return (uint8_t)(now_us / TICK_US);
}

bool
attempt_dequeue(struct initiator *initiator, struct attempt *attempt, uint8_t tick,
	uint64_t now_us, struct bytes *ret_body)
{
	uint64_t age_us = ((uint8_t)(attempt_tick(now_us) - tick) + 1U) * TICK_US;

	discard_older(initiator, attempt, age_us < HANDSHAKE_US ? age_us : HANDSHAKE_US,
		now_us);
	return take_before(initiator, attempt, UINT64_MAX, ret_body);
}

/* --- attempts --- */

void
initiator_init(struct initiator *initiator, struct sessions *sessions, size_t count_max)
{
	*initiator = (struct initiator){.sessions = sessions, .count_max = count_max};
	table_init(&initiator->by_address);
	TAILQ_INIT(&initiator->order);
}

void
initiator_fini(struct initiator *initiator)
{
	while (!TAILQ_EMPTY(&initiator->order))
		attempt_end(initiator, TAILQ_FIRST(&initiator->order));
	table_fini(&initiator->by_address);
}

static void
offer_free(struct offer *offer)
{
	if (offer != NULL)
		sodium_memzero(offer, sizeof(*offer));
	free(offer);
}

void
attempt_end(struct initiator *initiator, struct attempt *attempt)
{
	for (size_t i = 0; i < KEY_COUNT_MAX; i++)
		offer_free(attempt->offers[i]);
	session_free(initiator->sessions, attempt->session);
	initiator->queued_size -= buffer_len(&attempt->queue);
	buffer_fini(&attempt->queue);
	table_remove(&initiator->by_address, address_hash(&attempt->to));
	TAILQ_REMOVE(&initiator->order, attempt, link);
	free(attempt);
}

void
initiator_expire(struct initiator *initiator, uint64_t now_us)
{
	struct attempt *next;

	for (struct attempt *attempt = TAILQ_FIRST(&initiator->order); attempt != NULL;
		attempt = next) {
		next = TAILQ_NEXT(attempt, link);
		discard_older(initiator, attempt, HANDSHAKE_US, now_us);
		if (now_us - attempt->since_us > ATTEMPT_LIFE_US)
			attempt_end(initiator, attempt);
		else if (buffer_len(&attempt->queue) == 0)
			buffer_fini(&attempt->queue);
	}
}

struct attempt *
initiator_find(const struct initiator *initiator, uint32_t index)
{
	const struct session *session = sessions_find(initiator->sessions, index);

	return session != NULL && session->state == SESSION_INITIATING ? session->owner
								       : NULL;
}

struct attempt *
initiator_find_at(const struct initiator *initiator, const struct address *to)
{
	return table_find(&initiator->by_address, address_hash(to));
}

struct attempt *
initiator_get(struct initiator *initiator, const struct address *to, uint64_t now_us)
{
	struct attempt *attempt = initiator_find_at(initiator, to);

	if (attempt != NULL)
		return attempt;
	if (table_count(&initiator->by_address) >= initiator->count_max)
		attempt_end(initiator, TAILQ_FIRST(&initiator->order));
	attempt = mem_new(sizeof(*attempt));
	attempt->to = *to;
	attempt->since_us = now_us;
	attempt->session = session_new(initiator->sessions, 0);
	attempt->session->owner = attempt;
	buffer_init(&attempt->queue, QUEUE_SIZE_MAX);
	table_put(&initiator->by_address, address_hash(to), attempt);
	TAILQ_INSERT_TAIL(&initiator->order, attempt, link);
	return attempt;
}

/* --- packets --- */

static struct offer *
offer_new(const struct sessions *sessions, const struct attempt *attempt,
	const struct key *key)
{
	struct offer *offer = mem_new(sizeof(*offer));
	uint8_t prologue[PROLOGUE_SIZE_MAX];
	struct noise_setup setup =
		handshake_setup(key, attempt->session->index, prologue);
	uint8_t payload[FIRST_PAYLOAD_SIZE];
	struct writer writer = writer_of(payload, sizeof(payload));

	write_u64(&writer, sessions->start);
	offer->key = key->name;
	sessions->cipher->write_first(
		&offer->noise, &setup, writer_bytes(&writer), offer->message);
	return offer;
}

/* There is a slot for each key of the keyring, once those of removed keys are free. */
static const struct offer *
get_offer(
	const struct sessions *sessions, struct attempt *attempt, const struct key *key)
{
	struct offer **vacant = NULL;

	for (size_t i = 0; i < KEY_COUNT_MAX; i++) {
		struct offer *offer = attempt->offers[i];

		if (offer != NULL && offer->key == key->name)
			return offer;
		if (offer == NULL ||
			keyring_find(sessions->keyring, offer->key) == NULL)
			vacant = &attempt->offers[i];
	}
	assert(vacant != NULL);
	offer_free(*vacant);
	*vacant = offer_new(sessions, attempt, key);
	return *vacant;
}

struct bytes
attempt_write_init(const struct initiator *initiator, struct attempt *attempt,
	const struct key *key, uint8_t room[INIT_SIZE + COOKIE_SIZE])
{
	const struct offer *offer = get_offer(initiator->sessions, attempt, key);
	struct writer writer = writer_of(room, INIT_SIZE + COOKIE_SIZE);

	write_u8(&writer, PACKET_INIT);
	write_u16(&writer, key_id(key));
	write_index(&writer, attempt->session->index);
	write_u8(&writer, attempt_tick(attempt->sent_us));
	write_u8(&writer, 0); /* makes it as long as the RESPONSE */
	write_raw(&writer, bytes_of(offer->message, sizeof(offer->message)));
	if (attempt->cookie != 0)
		write_u64(&writer, attempt->cookie);
	return handshake_sign(key, &writer);
}

/* The MAC shows which offer was accepted. */
static const struct offer *
find_accepted(const struct keyring *keyring, const struct attempt *attempt,
	struct bytes packet)
{
	for (size_t i = 0; i < KEY_COUNT_MAX; i++) {
		const struct offer *offer = attempt->offers[i];
		const struct key *key =
			offer != NULL ? keyring_find(keyring, offer->key) : NULL;

		if (key != NULL && handshake_is_signed(key, packet))
			return offer;
	}
	return NULL;
}

struct session *
attempt_take_response(const struct initiator *initiator, struct attempt *attempt,
	struct bytes packet, uint64_t now_us, uint8_t *ret_tick)
{
	const struct sessions *sessions = initiator->sessions;
	const struct offer *offer = find_accepted(sessions->keyring, attempt, packet);
	struct session *session = attempt->session;
	struct reader reader = reader_of(packet);
	uint8_t payload[SECOND_PAYLOAD_SIZE];

	if (offer == NULL || packet.len != RESPONSE_SIZE)
		return NULL;
	(void)read_raw(&reader, 1 + SESSION_INDEX_SIZE);
	*ret_tick = read_u8(&reader);
	if (!sessions->cipher->read_second(&offer->noise,
		    read_raw(&reader, SECOND_MESSAGE_SIZE), payload, &session->keys))
		return NULL;
	reader = reader_of(bytes_of(payload, sizeof(payload)));
	session->start = read_u64(&reader);
	session->remote_index = read_index(&reader);
	if (session->start == 0)
		return NULL;
	session->key = offer->key;
	session->since_us = now_us;
	attempt->session = NULL;
	return session;
}

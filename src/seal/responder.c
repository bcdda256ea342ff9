/* SPDX-License-Identifier: MIT */
#include "seal/responder.h"

#include <assert.h>
#include <stdlib.h>

#include <sodium.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/cipher.h"
#include "seal/keyring.h"
#include "seal/noise.h"

/* How often the cookie of an address changes. */
static constexpr uint64_t COOKIE_PERIOD_US = 2 * SECOND_US;

struct half_open {
	TAILQ_ENTRY(half_open) link;
	uint64_t id; /* of its INIT, see read_init() */
	struct address from;
	struct session *session;
	uint8_t message[SECOND_MESSAGE_SIZE]; /* for a repeated INIT */
};

struct init {
	const struct key *key;
	uint32_t index;
	uint8_t tick;
	struct bytes message;
	uint64_t cookie; /* 0 = none */
	uint64_t id;
};

void
responder_init(struct responder *responder, struct sessions *sessions, size_t count_max)
{
	*responder = (struct responder){
		.sessions = sessions,
		.count_max = HALF_OPEN_FREE_COUNT + count_max,
	};
	sessions->cipher->random(
		responder->cookie_secret, sizeof(responder->cookie_secret));
	table_init(&responder->by_init);
	TAILQ_INIT(&responder->order);
}

static void
half_open_free(struct responder *responder, struct half_open *half_open)
{
	session_free(responder->sessions, half_open->session);
	table_remove(&responder->by_init, half_open->id);
	TAILQ_REMOVE(&responder->order, half_open, link);
	free(half_open);
}

void
responder_fini(struct responder *responder)
{
	while (!TAILQ_EMPTY(&responder->order))
		half_open_free(responder, TAILQ_FIRST(&responder->order));
	table_fini(&responder->by_init);
}

/* A session stays as long as its slot is not needed: if the confirmation was lost, the
 * initiator's next packet may come much later. */
void
responder_expire(struct responder *responder, uint64_t now_us)
{
	struct half_open *next;

	for (struct half_open *half_open = TAILQ_FIRST(&responder->order);
		half_open != NULL; half_open = next) {
		next = TAILQ_NEXT(half_open, link);
		if (session_key(responder->sessions, half_open->session, now_us) ==
			NULL)
			half_open_free(responder, half_open);
	}
}

struct address
responder_confirm(struct responder *responder, struct session *session)
{
	struct half_open *half_open = session->owner;
	struct address from = half_open->from;

	assert(session->state == SESSION_HALF_OPEN);
	half_open->session = NULL;
	half_open_free(responder, half_open);
	return from;
}

/* --- cookies ---
 *
 * A cookie is a keyed hash of address and time, so nothing is stored for an initiator
 * that never returns it. */

static uint64_t
cookie_for(
	const struct responder *responder, const struct address *from, uint64_t at_us)
{
	uint8_t data[sizeof(from->ip) + 2 + 8];
	struct writer writer = writer_of(data, sizeof(data));

	write_raw(&writer, bytes_of(from->ip, sizeof(from->ip)));
	write_u16(&writer, from->port);
	write_u64(&writer, at_us / COOKIE_PERIOD_US);
	return cipher_hash(responder->cookie_secret, writer_bytes(&writer));
}

/* A cookie is valid for HANDSHAKE_US, and up to one period more. */
static bool
is_cookie_valid(const struct responder *responder, uint64_t cookie,
	const struct address *from, uint64_t now_us)
{
	for (uint64_t age_us = 0; age_us <= HANDSHAKE_US; age_us += COOKIE_PERIOD_US)
		if (cookie == cookie_for(responder, from, now_us - age_us))
			return true;
	return false;
}

/* --- INIT --- */

static enum err
read_init(const struct sessions *sessions, const struct address *from,
	struct bytes packet, struct init *ret_init, uint16_t *ret_key_id)
{
	struct reader reader = reader_of(packet);

	if (packet.len != INIT_SIZE && packet.len != INIT_SIZE + COOKIE_SIZE)
		return ERR_MALFORMED;
	(void)read_u8(&reader);
	*ret_key_id = read_u16(&reader);
	ret_init->key = keyring_find_id(sessions->keyring, *ret_key_id);
	ret_init->index = read_index(&reader);
	ret_init->tick = read_u8(&reader);
	(void)read_u8(&reader); /* padding */
	ret_init->message = read_raw(&reader, FIRST_MESSAGE_SIZE);
	ret_init->cookie = packet.len > INIT_SIZE ? read_u64(&reader) : 0;
	if (ret_init->key == NULL)
		return ERR_FOREIGN;
	if (!handshake_is_signed(ret_init->key, packet))
		return ERR_MALFORMED;
	/* It is the same for the repetitions of an INIT from one address. */
	ret_init->id = cipher_hash(sessions->secret, ret_init->message) ^
		       address_hash(from) ^ ret_init->key->name ^ ret_init->index;
	return ERR_OK;
}

/* Returns whether the INIT may have a session, and makes room for it. */
static bool
admit(struct responder *responder, const struct address *from, const struct init *init,
	uint64_t now_us)
{
	while (table_count(&responder->by_init) >= HALF_OPEN_FREE_COUNT) {
		struct half_open *oldest = TAILQ_FIRST(&responder->order);

		if (now_us - oldest->session->since_us <= HANDSHAKE_US)
			break;
		half_open_free(responder, oldest);
	}
	if (table_count(&responder->by_init) < HALF_OPEN_FREE_COUNT)
		return true;
	if (!is_cookie_valid(responder, init->cookie, from, now_us))
		return false;
	if (table_count(&responder->by_init) >= responder->count_max)
		half_open_free(responder, TAILQ_FIRST(&responder->order));
	return true;
}

/* Does the responder's half of the Noise handshake. */
static bool
exchange_keys(const struct sessions *sessions, const struct init *init,
	struct half_open *half_open)
{
	struct session *session = half_open->session;
	uint8_t prologue[PROLOGUE_SIZE_MAX];
	struct noise_setup setup = handshake_setup(init->key, init->index, prologue);
	uint8_t theirs[FIRST_PAYLOAD_SIZE];
	uint8_t ours[SECOND_PAYLOAD_SIZE];
	struct reader reader = reader_of(bytes_of(theirs, sizeof(theirs)));
	struct writer writer = writer_of(ours, sizeof(ours));
	struct noise noise;
	bool is_valid;

	write_u64(&writer, sessions->start);
	write_index(&writer, session->index);
	is_valid =
		sessions->cipher->read_first(&noise, &setup, init->message, theirs) &&
		sessions->cipher->write_second(&noise, writer_bytes(&writer),
			half_open->message, &session->keys);
	sodium_memzero(&noise, sizeof(noise));
	if (!is_valid)
		return false;
	session->start = read_u64(&reader);
	return session->start != 0;
}

static struct half_open *
half_open_new(struct responder *responder, const struct address *from,
	const struct init *init, uint64_t now_us)
{
	struct half_open *half_open = mem_new(sizeof(*half_open));
	struct session *session = session_new(responder->sessions, 0);

	session->state = SESSION_HALF_OPEN;
	session->owner = half_open;
	session->key = init->key->name;
	session->remote_index = init->index;
	session->since_us = now_us;
	half_open->id = init->id;
	half_open->from = *from;
	half_open->session = session;
	table_put(&responder->by_init, init->id, half_open);
	TAILQ_INSERT_TAIL(&responder->order, half_open, link);
	return half_open;
}

enum err
responder_take_init(struct responder *responder, const struct address *from,
	struct bytes packet, uint64_t now_us, struct init_outcome *ret_outcome)
{
	struct writer writer = writer_of(ret_outcome->room, sizeof(ret_outcome->room));
	struct half_open *half_open;
	struct init init;
	enum err err;

	*ret_outcome = (struct init_outcome){0};
	err = read_init(responder->sessions, from, packet, &init, &ret_outcome->key_id);
	/* A response would say that this node has the key for good. */
	if (err != ERR_OK || !init.key->is_kept)
		return err;
	half_open = table_find(&responder->by_init, init.id);
	if (half_open == NULL && !admit(responder, from, &init, now_us)) {
		write_u8(&writer, PACKET_COOKIE);
		write_index(&writer, init.index);
		write_u64(&writer, cookie_for(responder, from, now_us));
		ret_outcome->reply = writer_bytes(&writer);
		return ERR_OK;
	}
	if (half_open == NULL) {
		half_open = half_open_new(responder, from, &init, now_us);
		if (!exchange_keys(responder->sessions, &init, half_open)) {
			half_open_free(responder, half_open);
			return ERR_MALFORMED;
		}
	}
	write_u8(&writer, PACKET_RESPONSE);
	write_index(&writer, init.index);
	write_u8(&writer, init.tick);
	write_raw(&writer, bytes_of(half_open->message, sizeof(half_open->message)));
	ret_outcome->reply = handshake_sign(init.key, &writer);
	return ERR_OK;
}

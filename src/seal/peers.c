/* SPDX-License-Identifier: MIT */
#include "seal/peers.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void
peers_init(struct peers *peers, struct sessions *sessions, size_t count_max)
{
	assert(count_max > 0);
	*peers = (struct peers){.sessions = sessions, .count_max = count_max};
	table_init(&peers->by_start);
	table_init(&peers->by_address);
	TAILQ_INIT(&peers->order);
}

static void
end_sessions(struct peers *peers, struct peer *peer)
{
	for (size_t i = 0; i < PEER_SESSION_COUNT; i++) {
		session_free(peers->sessions, peer->sessions[i]);
		peer->sessions[i] = NULL;
	}
}

void
peers_fini(struct peers *peers)
{
	struct peer *peer;

	TAILQ_FOREACH(peer, &peers->order, link)
	{
		end_sessions(peers, peer);
	}
	table_fini_values(&peers->by_start);
	table_fini(&peers->by_address);
}

struct peer *
peers_find(const struct peers *peers, uint64_t start)
{
	return table_find(&peers->by_start, start);
}

struct peer *
peers_find_at(const struct peers *peers, const struct address *address)
{
	return table_find(&peers->by_address, address_hash(address));
}

bool
peer_is_at(const struct peer *peer, const struct address *address)
{
	return address_index(peer->addresses, PEER_ADDRESS_COUNT, address) <
	       PEER_ADDRESS_COUNT;
}

/* Another peer may be at that address now. */
static void
leave_address(
	struct peers *peers, const struct peer *peer, const struct address *address)
{
	if (peers_find_at(peers, address) == peer)
		table_remove(&peers->by_address, address_hash(address));
}

static void
forget(struct peers *peers, struct peer *peer)
{
	for (size_t i = 0; i < PEER_ADDRESS_COUNT; i++)
		leave_address(peers, peer, &peer->addresses[i]);
	end_sessions(peers, peer);
	table_remove(&peers->by_start, peer->start);
	TAILQ_REMOVE(&peers->order, peer, link);
	free(peer);
}

struct peer *
peers_add(struct peers *peers, uint64_t start)
{
	struct peer *peer = mem_new(sizeof(*peer));

	assert(peers_find(peers, start) == NULL);
	if (table_count(&peers->by_start) >= peers->count_max)
		forget(peers, TAILQ_LAST(&peers->order, peer_list));
	peer->start = start;
	table_put(&peers->by_start, start, peer);
	TAILQ_INSERT_HEAD(&peers->order, peer, link);
	return peer;
}

void
peers_heard(struct peers *peers, struct peer *peer, const struct address *from)
{
	size_t place = address_index(peer->addresses, PEER_ADDRESS_COUNT, from);

	if (place == PEER_ADDRESS_COUNT) {
		place--;
		leave_address(peers, peer, &peer->addresses[place]);
	}
	memmove(&peer->addresses[1], &peer->addresses[0],
		place * sizeof(peer->addresses[0]));
	peer->addresses[0] = *from;
	table_put(&peers->by_address, address_hash(from), peer);
	TAILQ_REMOVE(&peers->order, peer, link);
	TAILQ_INSERT_HEAD(&peers->order, peer, link);
}

/* If another peer was at the address, it has probably restarted, so its other addresses
 * need a handshake too. */
static void
verify(struct peers *peers, struct peer *peer, const struct address *address)
{
	const struct peer *former = peers_find_at(peers, address);

	if (former != NULL && former != peer)
		for (size_t i = 0; i < PEER_ADDRESS_COUNT; i++)
			leave_address(peers, former, &former->addresses[i]);
	peers_heard(peers, peer, address);
}

/* --- sessions --- */

void
peer_add_session(struct peers *peers, struct peer *peer, struct session *session)
{
	session->state = SESSION_OPEN;
	session->owner = peer;
	for (size_t i = 0; i < PEER_SESSION_COUNT && session != NULL; i++) {
		struct session *older = peer->sessions[i];

		peer->sessions[i] = session;
		session = older;
	}
	session_free(peers->sessions, session);
}

/* No packet can have been recorded in a new session, so any number may come first. */
struct peer *
peers_open(struct peers *peers, struct session *session, const struct address *verified)
{
	struct peer *peer = peers_find(peers, session->start);

	if (peer == NULL)
		peer = peers_add(peers, session->start);
	peer_add_session(peers, peer, session);
	verify(peers, peer, verified);
	return peer;
}

struct session *
peer_session(const struct peers *peers, const struct peer *peer, uint64_t now_us)
{
	const struct key *best_key = NULL;
	struct session *best = NULL;

	for (size_t i = 0; i < PEER_SESSION_COUNT; i++) {
		struct session *session = peer->sessions[i];
		const struct key *key =
			session != NULL ? session_key(peers->sessions, session, now_us)
					: NULL;

		if (key != NULL && (best == NULL || key_is_better(key, best_key))) {
			best = session;
			best_key = key;
		}
	}
	return best;
}

void
peers_expire(struct peers *peers, uint64_t now_us)
{
	struct peer *peer;

	TAILQ_FOREACH(peer, &peers->order, link)
	{
		for (size_t i = 0; i < PEER_SESSION_COUNT; i++) {
			struct session *session = peer->sessions[i];

			if (session != NULL &&
				session_key(peers->sessions, session, now_us) == NULL) {
				session_free(peers->sessions, session);
				peer->sessions[i] = NULL;
			}
		}
	}
}

/* --- cluster keys --- */

const struct key *
peer_common_key(const struct peer *peer, const struct keyring *keyring)
{
	const struct key *best = keyring_find(keyring, peer->key);
	const struct key *heard = keyring_find(keyring, peer->uses);

	if (best != NULL && key_is_used(best))
		return best;
	return heard != NULL && key_is_used(heard) ? heard : NULL;
}

void
key_note_better(const struct keyring *keyring, uint64_t *name, const struct key *key)
{
	const struct key *old = keyring_find(keyring, *name);

	if (old == NULL || key_is_better(key, old))
		*name = key->name;
}

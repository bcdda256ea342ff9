/* SPDX-License-Identifier: MIT */
#include "sim/world/sealing.h"

#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/err.h"
#include "gossip/node_parts.h"
#include "seal/packet.h"
#include "seal/sealed_stream.h"
#include "seal/sealer.h"
#include "seal/siv.h"
#include "sim/world/host_keys.h"
#include "sim/world/link.h"
#include "sim/world/recording.h"
#include "sim/world/traffic.h"
#include "wire/limits.h"

/* --- a cipher that does nothing --- */

/* NOLINTBEGIN(readability-non-const-parameter): struct cipher gives the types */

static void
leave_plain(const struct siv_key *key, struct bytes head,
	const uint8_t salt[SIV_SALT_SIZE], uint8_t *data, size_t len,
	uint8_t ret_vector[SIV_SIZE])
{
	(void)key, (void)head, (void)salt, (void)data, (void)len;
	memset(ret_vector, 0, SIV_SIZE);
}

static bool
accept_plain(const struct siv_key *key, struct bytes head,
	const uint8_t salt[SIV_SALT_SIZE], uint8_t *data, size_t len,
	const uint8_t vector[SIV_SIZE])
{
	(void)key, (void)head, (void)salt, (void)data, (void)len, (void)vector;
	return true;
}

/* NOLINTEND(readability-non-const-parameter) */

static void
fill_zeros(void *data, size_t len)
{
	memset(data, 0, len);
}

struct keyring *
sealing_keyring_new(void)
{
	static const struct cipher none = {leave_plain, accept_plain, fill_zeros};
	static const uint8_t secret[KEY_SECRET_SIZE];
	struct keyring *keyring = keyring_new_with_cipher("", &none);

	if (keyring_add(keyring, 1, KEY_SHARED, secret) != ERR_OK)
		abort();
	keyring_keep(keyring);
	return keyring;
}

/* --- hosts --- */

void
sealing_start(struct host *host)
{
	if (!host->world->is_encrypted)
		return;
	host->sealer = sealer_new(host_keyring(host), &host->node->header,
		2 * host->settings.member_count_max, host->drops);
	if (host->is_reloading)
		sealer_go_on(host->sealer, host->handed_number);
	else if (host->snapshot.recording != NULL &&
		 host->recording == host->snapshot.recording)
		sealer_go_on(host->sealer, host->packet_number);
}

void
sealing_stop(struct host *host)
{
	if (host->sealer != NULL && host->recording == host->snapshot.recording)
		host->packet_number = sealer_number(host->sealer);
	if (host->sealer != NULL && host->is_reloading)
		host->handed_number = sealer_number(host->sealer);
	sealer_free(host->sealer);
	host->sealer = NULL;
}

size_t
sealing_wire_size(const struct host *host, struct bytes datagram)
{
	size_t size = DATAGRAM_OVERHEAD + datagram.len;

	if (host->sealer == NULL)
		return size;
	return size - WIRE_HEADER_SIZE + packet_overhead(sealer_number(host->sealer));
}

size_t
sealing_stream_size(const struct world *world, size_t len)
{
	size_t chunk_count = (len + CHUNK_LEN_MAX - 1) / CHUNK_LEN_MAX;

	return !world->is_encrypted ? len : len + chunk_count * CHUNK_OVERHEAD;
}

void
sealing_transmit(struct host *host, const struct host *to, struct bytes packet)
{
	struct network *network = &host->world->network;

	network->datagrams_sent++;
	network->bytes_sent += (double)(packet.len + DATAGRAM_OVERHEAD);
	if (host->sealer != NULL && packet.data[0] == PACKET_CONTROL) {
		network->handshake_datagrams_sent++;
		traffic_show(host, to, SIGHT_HANDSHAKE, packet);
	}
	if (to != NULL)
		link_send(host, to, packet);
}

void
sealing_send(struct host *host, const struct address *to, struct bytes datagram)
{
	const struct host *peer = link_find(host->world, to);
	const struct bytes *packets = &datagram;
	size_t count = 1;

	if (host->sealer != NULL) {
		if (!sealer_has_peer_at(host->sealer, to))
			traffic_show(host, peer, SIGHT_CONTACT, datagram);
		count = sealer_seal(
			host->sealer, to, datagram, host_now(host).mono_us, &packets);
	}
	traffic_show(host, peer, SIGHT_SENT, datagram);
	for (size_t i = 0; i < count; i++)
		sealing_transmit(host, peer, packets[i]);
}

static void
give(struct host *host, const struct host *from, const struct address *address,
	struct bytes datagram)
{
	host_give(host, (struct input){.kind = INPUT_DATAGRAM,
				.address = *address,
				.bytes = datagram});
	traffic_show(host, from, SIGHT_RECEIVED, datagram);
}

void
sealing_receive(struct host *host, const struct host *from, struct bytes packet)
{
	struct opened opened = {.datagram = packet};
	struct address address;
	struct bytes held;

	if (host->sealer != NULL)
		sealer_open(host->sealer, &from->address, packet,
			host_now(host).mono_us, &opened);
	if (opened.is_for_former_start)
		host_give(host, (struct input){.kind = INPUT_SOUGHT});
	if (opened.reply.len > 0)
		sealing_transmit(
			host, link_find(host->world, &from->address), opened.reply);
	if (opened.datagram.len > 0)
		give(host, from, &from->address, opened.datagram);
	while (host->sealer != NULL && sealer_next_held(host->sealer, &address, &held))
		give(host, from, &address, held);
}

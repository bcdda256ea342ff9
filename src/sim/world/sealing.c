/* SPDX-License-Identifier: MIT */
#include "sim/world/sealing.h"

#include <stdlib.h>

#include "base/address.h"
#include "base/buffer.h"
#include "base/err.h"
#include "gossip/node_parts.h"
#include "seal/sealed_stream.h"
#include "seal/sealer.h"
#include "seal/session.h"
#include "sim/world/host_keys.h"
#include "sim/world/link.h"
#include "sim/world/null_cipher.h"
#include "sim/world/recording.h"
#include "sim/world/traffic.h"
#include "wire/limits.h"

struct keyring *
sealing_keyring_new(void)
{
	static const uint8_t secret[KEY_SECRET_SIZE];
	struct keyring *keyring = keyring_new_with_cipher("", null_cipher());

	if (keyring_add(keyring, 1, KEY_SHARED, secret) != ERR_OK)
		abort();
	keyring_keep(keyring);
	return keyring;
}

/* --- what a sealer calls ---
 *
 * A node returns no error for these inputs. */

static void
on_sealed(void *context, const struct address *to, struct bytes packet)
{
	struct host *host = context;

	sealing_transmit(host, link_find(host->world, to), packet);
}

static void
on_opened(void *context, const struct address *from, struct bytes datagram)
{
	struct host *host = context;

	(void)host_give(host,
		(struct input){
			.kind = INPUT_DATAGRAM, .address = *from, .bytes = datagram});
	traffic_show(host, host->sender, SIGHT_RECEIVED, datagram);
}

/* --- hosts --- */

void
sealing_start(struct host *host)
{
	if (!host->world->is_encrypted)
		return;
	host->sealer = sealer_new(&(struct sealer_settings){
		.keyring = host_keyring(host),
		.drops = host->drops,
		.header = host->node->header,
		.peer_count_max = 2 * host->settings.member_count_max,
		.hooks = {.send = on_sealed, .receive = on_opened, .context = host},
	});
	if (host->is_reloading) {
		sealer_go_on(host->sealer, host->handed_number);
		sealer_restore(host->sealer, buffer_bytes(&host->handed_sessions));
		buffer_fini(&host->handed_sessions);
	} else if (host->snapshot.recording != NULL &&
		   host->recording == host->snapshot.recording) {
		sealer_go_on(host->sealer, host->packet_number);
	}
}

void
sealing_stop(struct host *host)
{
	if (host->sealer != NULL && host->recording == host->snapshot.recording)
		host->packet_number = sealer_number(host->sealer);
	if (host->sealer != NULL && host->is_reloading) {
		host->handed_number = sealer_number(host->sealer);
		buffer_fini(&host->handed_sessions);
		sealer_save(host->sealer, &host->handed_sessions);
	}
	sealer_free(host->sealer);
	host->sealer = NULL;
}

size_t
sealing_wire_size(const struct host *host, struct bytes datagram)
{
	size_t size = DATAGRAM_OVERHEAD + datagram.len;

	if (host->sealer == NULL)
		return size;
	return size - WIRE_HEADER_SIZE + session_overhead(sealer_number(host->sealer));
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
	if (host->sealer != NULL && packet.data[0] != PACKET_DATA) {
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

	if (host->sealer != NULL && !sealer_has_peer_at(host->sealer, to))
		traffic_show(host, peer, SIGHT_CONTACT, datagram);
	if (host->sealer != NULL) {
		sealer_tick(host->sealer, host_now(host).mono_us);
		sealer_send(host->sealer, to, datagram, host_now(host).mono_us);
	} else {
		sealing_transmit(host, peer, datagram);
	}
	traffic_show(host, peer, SIGHT_SENT, datagram);
}

void
sealing_receive(struct host *host, const struct host *from, struct bytes packet)
{
	host->sender = from;
	if (host->sealer != NULL)
		sealer_receive(
			host->sealer, &from->address, packet, host_now(host).mono_us);
	else
		on_opened(host, &from->address, packet);
}

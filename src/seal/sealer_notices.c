/* SPDX-License-Identifier: MIT */
#include <assert.h>

#include "base/bytes.h"
#include "base/pack.h"
#include "seal/packet.h"
#include "seal/peers.h"
#include "seal/sealer.h"
#include "seal/sealer_parts.h"

#define NOTICE_SIZE_MAX (1 + 8 + SEALER_NOTICE_SIZE_MAX)

static_assert(NOTICE_SIZE_MAX + PACKET_OVERHEAD_MAX <= SEALER_DATAGRAM_SIZE_MAX,
	"a notice fits into a packet");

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
	return sealer_seal_control(sealer, peer, writer_bytes(&writer), now_us);
}

struct bytes
sealer_take_notice(struct sealer *sealer, struct peer *peer,
	const struct packet *packet, uint64_t now_us)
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
		return sealer_seal_control(sealer, peer, writer_bytes(&writer), now_us);
	peer->response = token;
	return bytes_of(NULL, 0);
}

uint64_t
sealer_response_of(const struct sealer *sealer, uint64_t start)
{
	const struct peer *peer = peers_find(&sealer->peers, start);

	return peer != NULL ? peer->response : 0;
}

/* SPDX-License-Identifier: MIT */
#include "gossip/sync/exchange.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/state/hlc.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/patience.h"
#include "gossip/sync/peer.h"
#include "gossip/sync/state_diff.h"
#include "wire/header.h"
#include "wire/limits.h"
#include "wire/message.h"
#include "wire/voters.h"

/* How many steps may produce nothing to send before other streams get their turn. */
#define IDLE_STEP_COUNT 8

/* When all places are taken, a stream that a peer has opened can be closed if the peer
 * has not asked for what it lacks, or finished within these times plus the round trips
 * of a whole exchange. */
#define STATE_TIME_US (5 * SECOND_US)
#define EXCHANGE_TIME_US (60 * SECOND_US)
#define EXCHANGE_ROUND_TRIP_COUNT 4

struct exchange *
exchange_new(const struct exchange_host *host, uint32_t stream,
	const struct address *address, bool outgoing, bool pass_on)
{
	struct exchange *exchange = mem_new(sizeof(*exchange));

	assert(stream != 0);
	exchange->stream = stream;
	exchange->opened_us = host->now->mono_us;
	patience_begin(&exchange->patience, exchange->opened_us);
	exchange->outgoing = outgoing;
	exchange->rejected_before = host->merge->rejected_keys;
	exchange->peer.host = host;
	exchange->peer.source.address = *address;
	exchange->peer.source.streamed = true;
	exchange->peer.source.pass_on = pass_on;
	buffer_init(&exchange->peer.buffer, PEER_BACKLOG_MAX + 2 * PEER_LEN_MAX +
						    WIRE_BODY_LEN_MAX +
						    WIRE_MESSAGE_OVERHEAD_MAX);
	buffer_init(&exchange->in, 2 * (WIRE_BODY_LEN_MAX + WIRE_MESSAGE_OVERHEAD_MAX));
	return exchange;
}

void
exchange_free(struct exchange *exchange)
{
	if (exchange == NULL)
		return;
	if (exchange->task.fetch != NULL) {
		assert(exchange->task.fetch->stream == exchange->stream);
		exchange->task.fetch->stream = 0;
	}
	if (exchange->task.diff != NULL) {
		assert(exchange->task.diff->stream == exchange->stream);
		state_diff_end(exchange->task.diff, ERR_UNREACHABLE);
		exchange->task.diff->stream = 0;
	}
	if (exchange->tunnel.partner != NULL)
		exchange->tunnel.partner->tunnel.partner = NULL;
	buffer_fini(&exchange->tunnel.queue);
	buffer_fini(&exchange->in);
	buffer_fini(&exchange->peer.buffer);
	stream_sync_free(exchange->stream_sync);
	transfer_free(exchange->transfer);
	free(exchange);
}

void
exchange_set_task(struct exchange *exchange, const struct task *task)
{
	assert(exchange->task.fetch == NULL && exchange->task.diff == NULL);
	exchange->task = *task;
	if (task->fetch != NULL)
		task->fetch->stream = exchange->stream;
	if (task->diff != NULL)
		task->diff->stream = exchange->stream;
}

struct member *
exchange_peer(const struct exchange *exchange)
{
	const struct peer *peer = &exchange->peer;

	return members_find_start(peer->host->members, peer->source.start);
}

struct member *
exchange_next_hop(const struct exchange *exchange)
{
	uint64_t hop = exchange->tunnel.hop;

	return members_find(exchange->peer.host->members,
		hop != 0 ? hop : exchange->peer.source.member);
}

bool
exchange_peer_is_done(const struct exchange *exchange)
{
	return exchange->stream_sync != NULL && exchange->stream_sync->peer_done;
}

bool
exchange_repairs(const struct exchange *exchange)
{
	return exchange->transfer == NULL && exchange->task.fetch == NULL &&
	       exchange->task.diff == NULL && !exchange->tunnel.is_leg &&
	       (exchange->stream_sync == NULL || !exchange->stream_sync->heads_only);
}

bool
exchange_is_cut(const struct exchange *exchange)
{
	bool repairs = exchange->header_seen && exchange_repairs(exchange);

	return buffer_len(&exchange->in) != 0 ||
	       (repairs && !exchange_peer_is_done(exchange));
}

bool
exchange_is_done(const struct exchange *exchange)
{
	if (buffer_len(&exchange->peer.buffer) != 0)
		return false;
	if (exchange->tunnel.is_leg)
		return exchange->tunnel.partner == NULL &&
		       buffer_len(&exchange->tunnel.queue) == 0;
	if (exchange->transfer != NULL)
		return transfer_is_done(exchange->transfer);
	return exchange_peer_is_done(exchange) && exchange->stream_sync->done_said;
}

/* Returns whether the peer has asked for all that it lacks. */
static bool
is_under_way(const struct exchange *exchange)
{
	if (exchange->transfer != NULL)
		return exchange->transfer->asked;
	return exchange->tunnel.is_leg ||
	       (exchange->stream_sync != NULL && exchange->stream_sync->peer_ready);
}

uint64_t
exchange_round_trip_us(const struct exchange *exchange)
{
	const struct peer *peer = &exchange->peer;
	const struct members *members = peer->host->members;
	uint64_t us = members_response_time_us(members,
		members_find(members, peer->source.member), peer->host->now->mono_us);

	if (us < exchange->round_trip_us)
		us = exchange->round_trip_us;
	return us < RESPONSE_TIME_MAX_US ? us : RESPONSE_TIME_MAX_US;
}

uint64_t
exchange_stalls_at_us(const struct exchange *exchange)
{
	return patience_end_us(&exchange->patience, exchange_round_trip_us(exchange));
}

bool
exchange_is_moving(const struct exchange *exchange)
{
	return exchange->begun &&
	       exchange->peer.host->now->mono_us < exchange_stalls_at_us(exchange);
}

/* Returns until when an exchange keeps its place in any case. */
static uint64_t
due_us(const struct exchange *exchange)
{
	uint64_t patient_us = exchange_stalls_at_us(exchange);
	uint64_t end_us = exchange->opened_us +
			  EXCHANGE_ROUND_TRIP_COUNT * exchange_round_trip_us(exchange) +
			  (is_under_way(exchange) ? EXCHANGE_TIME_US : STATE_TIME_US);

	/* How long it takes to connect is limited; see calls.h. */
	if (exchange->outgoing)
		return exchange->begun ? patient_us : UINT64_MAX;
	return end_us < patient_us ? end_us : patient_us;
}

uint64_t
exchange_overdue_us(const struct exchange *exchange, uint64_t now_us)
{
	uint64_t due = due_us(exchange);

	return now_us > due ? now_us - due : 0;
}

size_t
exchange_size(const struct exchange *exchange)
{
	size_t size = exchange->in.size + exchange->peer.buffer.size +
		      exchange->tunnel.queue.size;

	if (exchange->stream_sync != NULL)
		size += stream_sync_size(exchange->stream_sync);
	if (exchange->transfer != NULL && exchange->transfer->data != NULL)
		size += exchange->transfer->upload.size;
	return size;
}

void
exchange_check(const struct exchange *exchange)
{
	const struct stream_sync *sync = exchange->stream_sync;
	const struct task *task = &exchange->task;
	uint32_t stream = exchange->stream;

	assert(sync == NULL || exchange->transfer == NULL);
	assert(exchange->begun || (sync == NULL && exchange->transfer == NULL));
	assert(task->fetch == NULL || task->fetch->stream == stream);
	assert(task->diff == NULL || task->diff->stream == stream);
	assert(task->fetch == NULL || task->diff == NULL);
	assert(exchange->outgoing || (task->fetch == NULL && task->diff == NULL));
	assert(exchange->begun || !exchange->header_seen);
	assert(exchange->transfer == NULL || exchange->transfer->fetch == task->fetch);
	assert(sync == NULL || sync->diff == task->diff);
	assert(exchange->tunnel.partner == NULL ||
		exchange->tunnel.partner->tunnel.partner == exchange);
	if (sync != NULL)
		stream_sync_check(sync);
}

/* --- saying --- */

void
exchange_say_header(struct exchange *exchange)
{
	uint8_t bytes[WIRE_HEADER_SIZE];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct peer *peer = &exchange->peer;
	enum err err;

	header_write(&writer, peer->host->header);
	err = buffer_append(&peer->buffer, writer_bytes(&writer));
	assert(err == ERR_OK);
}

static void
say_state(struct exchange *exchange)
{
	struct peer *peer = &exchange->peer;
	struct message message = {
		.type = MESSAGE_STATE,
		.state = probes_summary(peer->host->probes),
	};

	peer_say(peer, &message, 8 + 10 + 6);
}

/* A node that syncs for the first time must not believe that there are no voters. */
static void
say_voters(struct exchange *exchange)
{
	const struct voter_list *list = exchange->peer.host->voters;
	struct message message = {.type = MESSAGE_VOTERS};

	if (exchange->stream_sync == NULL || !exchange->header_seen || list == NULL ||
		list->id.epoch == 0)
		return;
	message.voters.list = *list;
	peer_say(&exchange->peer, &message, 3 + 8 + VOTER_LIST_LEN_MAX + 1);
}

static void
begin_comparison(struct exchange *exchange, struct stream_sync *stream_sync)
{
	assert(exchange->stream_sync == NULL && exchange->transfer == NULL);
	exchange->stream_sync = stream_sync;
	stream_sync->is_exact = exchange->task.is_exact;
	stream_sync->ranges.is_whole = exchange->task.is_whole || exchange->is_whole;
	if (exchange->is_exact)
		stream_sync_tap(stream_sync);
	say_state(exchange);
	say_voters(exchange);
}

/* Names the CALL that this stream answers. */
static void
say_call(struct exchange *exchange)
{
	struct message message = {
		.type = MESSAGE_CALL,
		.answer = {.probe = exchange->call_number},
	};

	assert(exchange->call_number != 0);
	peer_say(&exchange->peer, &message, sizeof(exchange->call_number));
	exchange->call_number = 0;
}

void
exchange_begin(struct exchange *exchange)
{
	uint64_t now_us = exchange->peer.host->now->mono_us;

	assert(!exchange->begun);
	exchange->begun = true;
	if (exchange->outgoing && exchange->round_trip_us == 0)
		exchange->round_trip_us = now_us - exchange->opened_us;
	patience_begin(&exchange->patience, now_us);
	exchange_say_header(exchange);
	if (exchange->outgoing)
		exchange_say_first(exchange);
	else if (exchange->call_number != 0)
		say_call(exchange);
}

void
exchange_say_first(struct exchange *exchange)
{
	const struct task *task = &exchange->task;
	struct peer *peer = &exchange->peer;

	assert(exchange->begun && exchange->outgoing);
	if (exchange->tunnel.hop != 0) {
		peer_say(peer, &exchange->tunnel.request, WIRE_RELAY_OVERHEAD);
		if (exchange->tunnel.is_leg)
			return;
		exchange_say_header(exchange);
	}
	if (task->is_exact)
		peer_say(peer, &(struct message){.type = MESSAGE_EXACT}, 0);
	if (task->is_whole)
		peer_say(peer, &(struct message){.type = MESSAGE_WHOLE}, 0);
	if (task->fetch != NULL)
		exchange->transfer = transfer_new(peer, exchange->stream, task->fetch);
	else
		begin_comparison(exchange,
			stream_sync_new(peer, task->symbol_count, task->diff));
}

/* Adds the next message. Returns false if there is nothing to send now. */
static bool
say(struct exchange *exchange)
{
	if (exchange->tunnel.is_leg)
		return exchange->begun && tunnel_say(exchange);
	if (exchange->transfer != NULL)
		return transfer_say(exchange->transfer);
	return exchange->stream_sync != NULL && stream_sync_say(exchange->stream_sync);
}

size_t
exchange_fill(struct exchange *exchange, uint8_t *data, size_t size)
{
	struct peer *peer = &exchange->peer;
	size_t wanted = size < PEER_LEN_MAX ? size : PEER_LEN_MAX;
	int steps = IDLE_STEP_COUNT;
	size_t len_before = buffer_len(&peer->buffer);

	while (len_before < wanted && steps > 0 && say(exchange)) {
		steps -= buffer_len(&peer->buffer) == len_before;
		len_before = buffer_len(&peer->buffer);
	}
	exchange->goes_on = steps == 0 && len_before == 0;

	struct bytes ready = buffer_bytes(&peer->buffer);
	size_t len = ready.len < size ? ready.len : size;

	if (len != 0)
		memcpy(data, ready.data, len);
	buffer_consume(&peer->buffer, len);
	return len;
}

/* --- taking --- */

/* The level that `rumor accept` of 0.7 announces. */
static constexpr uint8_t INVITEE_FEATURES = 1;

void
exchange_go_inside(
	struct exchange *exchange, const struct address *address, uint64_t member)
{
	exchange->tunnel.is_inside = true;
	exchange->header_seen = false;
	exchange->peer.source.start = 0;
	exchange->peer.source.address = *address;
	exchange->peer.source.member = member;
}

/* Returns whether the next header is that of a relay, and not of the peer. */
static bool
expects_relay(const struct exchange *exchange)
{
	const struct tunnel *tunnel = &exchange->tunnel;

	return tunnel->hop != 0 && !tunnel->is_leg && !tunnel->is_inside;
}

static enum err
take_header(struct exchange *exchange)
{
	const struct header *own = exchange->peer.host->header;
	struct reader reader = reader_of(buffer_bytes(&exchange->in));
	struct header header;

	if (reader.len == 0)
		return ERR_OK;
	if (reader.len < WIRE_HEADER_SIZE && reader.data[0] == WIRE_VERSION)
		return ERR_OK;

	enum err err = header_read(&reader, &header);

	if (err != ERR_OK)
		return err;
	if (header.cluster != own->cluster)
		return ERR_FOREIGN;
	if (header.sender == own->sender)
		return ERR_DUPLICATE;
	exchange->is_invitee =
		header.features == INVITEE_FEATURES && !exchange->outgoing;
	if (header.features < WIRE_FEATURES_MIN && !exchange->is_invitee)
		return ERR_VERSION;
	buffer_consume(&exchange->in, WIRE_HEADER_SIZE);
	if (expects_relay(exchange)) {
		exchange->tunnel.is_inside = true;
		return take_header(exchange);
	}
	exchange->header_seen = true;
	exchange->peer.source.start = header.sender;
	say_voters(exchange);
	if (!exchange->begun)
		exchange_begin(exchange);
	return ERR_OK;
}

/* Starts the kind of exchange that the peer's first message asks for. */
static void
choose_way(struct exchange *exchange, const struct message *message)
{
	struct peer *peer = &exchange->peer;

	if (exchange->stream_sync != NULL || exchange->transfer != NULL)
		return;
	if (message->type == MESSAGE_FETCH)
		exchange->transfer = transfer_new(peer, exchange->stream, NULL);
	else if (message->type == MESSAGE_SKETCH || message->type == MESSAGE_LIST ||
		 message->type == MESSAGE_RECORD || message->type == MESSAGE_MORE ||
		 message->type == MESSAGE_LOOK)
		begin_comparison(exchange, stream_sync_new_answer(peer, message->type));
}

/* A complete fetch does not wait until the giver has its last receipt. */
static enum err
take_for_transfer(struct exchange *exchange, const struct message *message)
{
	struct transfer *transfer = exchange->transfer;
	struct fetch *fetch = exchange->task.fetch;
	enum err err = transfer_take(transfer, message);

	if (message->type == MESSAGE_BUSY)
		patience_begin(&exchange->patience, exchange->peer.host->now->mono_us);
	if (fetch != NULL && fetch->complete && transfer->receipt != 0) {
		fetch->stream = 0;
		exchange->task.fetch = transfer->fetch = NULL;
	}
	return err;
}

/* A daemon of 0.2 announces the same level as an invitee, but sends other messages. */
static bool
may_come_from_invitee(const struct message *message)
{
	return (message->type == MESSAGE_LIST && message->hashes.count == 0) ||
	       message->type == MESSAGE_READY || message->type == MESSAGE_DONE;
}

static enum err
take_message(struct exchange *exchange, const struct message *message)
{
	const struct member *peer = exchange_peer(exchange);

	assert(exchange->begun && exchange->header_seen);
	if (exchange->is_invitee && !may_come_from_invitee(message))
		return ERR_VERSION;
	exchange->peer.source.member = peer == NULL ? 0 : peer->short_id;
	if (message->type == MESSAGE_STATE) {
		hlc_observe(exchange->peer.host->hlc, message->state.stamp);
		exchange->state = message->state;
		exchange->has_state = true;
		return ERR_OK;
	}
	if (message->type == MESSAGE_VOTERS) {
		if (exchange->peer.host->synced_voters != NULL)
			*exchange->peer.host->synced_voters = message->voters.list;
		return ERR_OK;
	}
	if (message->type == MESSAGE_EXACT) {
		exchange->is_exact = true;
		return ERR_OK;
	}
	if (message->type == MESSAGE_WHOLE) {
		exchange->is_whole = true;
		return ERR_OK;
	}
	if (message->type == MESSAGE_CALL && exchange->stream_sync == NULL &&
		exchange->transfer == NULL) {
		exchange->call_number = message->answer.probe;
		return ERR_OK;
	}
	if (message->type == MESSAGE_RELAY) {
		if (exchange->outgoing || exchange->tunnel.is_inside ||
			exchange->stream_sync != NULL || exchange->transfer != NULL ||
			message->relay.messages.len != 0)
			return ERR_MALFORMED;
		exchange->tunnel.request = *message;
		exchange->tunnel.request.relay.messages = bytes_of(NULL, 0);
		exchange->tunnel.is_requested = true;
		return ERR_OK;
	}
	choose_way(exchange, message);
	if (exchange->transfer != NULL)
		return take_for_transfer(exchange, message);
	if (exchange->stream_sync != NULL)
		return stream_sync_take(exchange->stream_sync, message);
	return ERR_MALFORMED;
}

static enum err
take_messages(struct exchange *exchange)
{
	struct reader reader = reader_of(buffer_bytes(&exchange->in));
	struct message message;
	enum err err = ERR_OK;

	/* What follows a CALL or a RELAY waits until that is accepted. */
	while (err == ERR_OK && exchange->call_number == 0 &&
		!exchange->tunnel.is_requested) {
		enum message_result result =
			message_read(&reader, WIRE_BODY_LEN_MAX, &message);

		if (result == MESSAGE_PARTIAL)
			break;
		if (result == MESSAGE_BAD || exchange_peer_is_done(exchange))
			err = ERR_MALFORMED;
		else if (result == MESSAGE_TAKEN)
			err = take_message(exchange, &message);
	}
	buffer_consume(&exchange->in, reader.pos);
	return err;
}

enum err
exchange_receive(struct exchange *exchange, struct bytes bytes)
{
	do {
		size_t part =
			bytes.len < WIRE_BODY_LEN_MAX ? bytes.len : WIRE_BODY_LEN_MAX;

		if (buffer_append(&exchange->in, bytes_of(bytes.data, part)) != ERR_OK)
			return ERR_MALFORMED;
		bytes = bytes_after(bytes, part);

		enum err err = ERR_OK;

		if (!exchange->header_seen)
			err = take_header(exchange);
		if (err == ERR_OK && exchange->header_seen)
			err = exchange->tunnel.is_leg ? tunnel_forward(exchange)
						      : take_messages(exchange);
		if (err != ERR_OK)
			return err;
	} while (bytes.len > 0);
	return ERR_OK;
}

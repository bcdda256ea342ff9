/* SPDX-License-Identifier: MIT */
#include "gossip/sync/transfer.h"

#include <assert.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/pack.h"
#include "gossip/broadcast/merge.h"
#include "gossip/membership/members.h"
#include "gossip/state/store.h"
#include "gossip/sync/datagram_sync.h"
#include "gossip/sync/fetch.h"
#include "wire/limits.h"

/* Size, offset and ages of a PART; hash and offset of a FETCH; a RECEIPT. */
#define PART_OVERHEAD_MAX (10 + 10 + RECORD_AGES_LEN_MAX)
#define FETCH_LEN_MAX (8 + 10)
#define RECEIPT_LEN_MAX 10

struct transfer *
transfer_new(struct peer *peer, uint32_t stream, struct fetch *fetch)
{
	struct transfer *transfer = mem_new(sizeof(*transfer));

	transfer->peer = peer;
	transfer->is_taker = fetch != NULL;
	transfer->fetch = fetch;
	transfer->upload.stream = stream;
	return transfer;
}

void
transfer_free(struct transfer *transfer)
{
	if (transfer == NULL)
		return;
	assert(!transfer->is_taker || transfer->data == NULL);
	if (transfer->is_queued)
		uploads_remove(transfer->peer->host->uploads, &transfer->upload);
	free(transfer->data);
	free(transfer);
}

bool
transfer_is_done(const struct transfer *transfer)
{
	const struct upload *upload = &transfer->upload;

	if (transfer->is_taker)
		return transfer->fetch != NULL && transfer->fetch->complete;
	return transfer->is_over ||
	       (transfer->asked &&
		       (transfer->is_queued ? upload->received : upload->sent) ==
			       upload->size);
}

/* --- saying --- */

static bool
say_fetch(struct transfer *transfer)
{
	struct message message = {
		.type = MESSAGE_FETCH,
		.fetch = {transfer->fetch->hash, transfer->fetch->len},
	};

	assert(!transfer->fetch->complete);
	transfer->asked = true;
	peer_say(transfer->peer, &message, FETCH_LEN_MAX);
	return true;
}

static bool
say_receipt(struct transfer *transfer)
{
	struct message message = {
		.type = MESSAGE_RECEIPT, .receipt = transfer->receipt};

	if (transfer->receipt == 0)
		return false;
	transfer->receipt = 0;
	peer_say(transfer->peer, &message, RECEIPT_LEN_MAX);
	return true;
}

static bool
say_busy(struct transfer *transfer)
{
	peer_say(transfer->peer, &(struct message){.type = MESSAGE_BUSY}, 0);
	return true;
}

/* Returns the record that was asked for; NULL if this node does not have it any more.
 */
static const struct record *
find_record(const struct transfer *transfer)
{
	const struct record *record =
		store_find_hash(transfer->peer->host->store, transfer->hash);

	return record == NULL || record->deleted ? NULL : record;
}

/* The copy outlasts the record, but a taker that waits needs none. */
static bool
copy_record(struct transfer *transfer)
{
	const struct store *store = transfer->peer->host->store;
	const struct record *record = find_record(transfer);
	struct record_view view;
	struct writer writer;

	if (record == NULL)
		return false;
	view = record_view(store, record);
	transfer->asked_ms = store->now_ms;
	transfer->view =
		(struct record_view){.left_ms = view.left_ms, .tomb_ms = view.tomb_ms};
	transfer->data = mem_new(transfer->upload.size);
	writer = writer_of(transfer->data, transfer->upload.size);
	record_write(&writer, &view);
	return !writer.failed && writer.len == transfer->upload.size;
}

/* Returns what is left of an age now. A large record can take so long that this
 * matters. */
static uint64_t
left_by_now(const struct transfer *transfer, uint64_t age_ms)
{
	uint64_t spent_ms = transfer->peer->host->store->now_ms - transfer->asked_ms;

	assert(transfer->peer->host->store->now_ms >= transfer->asked_ms);
	return age_ms > spent_ms ? age_ms - spent_ms : 0;
}

static bool
say_part(struct transfer *transfer, size_t len)
{
	struct upload *upload = &transfer->upload;
	struct message message = {.type = MESSAGE_PART};

	if (transfer->data == NULL && !copy_record(transfer)) {
		transfer->is_over = true;
		return false;
	}
	message.part.size = upload->size;
	message.part.offset = upload->sent;
	message.part.left_ms = left_by_now(transfer, transfer->view.left_ms);
	message.part.tomb_ms = left_by_now(transfer, transfer->view.tomb_ms);
	message.part.bytes = bytes_of(transfer->data + upload->sent, len);
	peer_say(transfer->peer, &message, PART_OVERHEAD_MAX + len);
	upload->sent += len;
	return true;
}

bool
transfer_say(struct transfer *transfer)
{
	struct uploads *uploads = transfer->peer->host->uploads;
	struct upload *upload = &transfer->upload;
	size_t len = upload->size - upload->sent;

	assert(upload->sent <= upload->size);
	if (transfer->is_taker)
		return transfer->asked ? say_receipt(transfer) : say_fetch(transfer);
	if (len == 0 || transfer->is_over)
		return false;
	len = len < PART_SIZE ? len : PART_SIZE;
	if (!transfer->is_queued)
		return say_part(transfer, len);
	if (uploads_take_busy(uploads, upload))
		return say_busy(transfer);
	len = uploads_next_part(uploads, upload, len);
	return len != 0 && say_part(transfer, len);
}

/* --- taking --- */

/* Handles a request for a record. If this node does not have it any more, the stream is
 * closed without an answer. */
static enum err
on_fetch(struct transfer *transfer, const struct message *message)
{
	const struct exchange_host *host = transfer->peer->host;
	struct upload *upload = &transfer->upload;
	const struct member *taker =
		members_find(host->members, transfer->peer->source.member);
	const struct record *record;
	struct record_view view;

	if (transfer->is_taker || transfer->asked)
		return ERR_MALFORMED;
	transfer->asked = true;
	transfer->hash = message->fetch.hash;
	record = find_record(transfer);
	if (record == NULL)
		return ERR_OK;
	view = record_view(host->store, record);
	upload->size = record_len(&view);
	/* An offset beyond the end cannot be of this record, so send all of it. */
	if (message->fetch.offset < upload->size)
		upload->sent = (size_t)message->fetch.offset;
	if (upload->size <= WIRE_UNQUEUED_SIZE_MAX)
		return ERR_OK;
	upload->host = address_host(&transfer->peer->source.address);
	transfer->is_queued = uploads_add(
		host->uploads, upload, taker == NULL ? 0 : taker->rtt_low_us);
	if (!transfer->is_queued)
		transfer->is_over = say_busy(transfer);
	return ERR_OK;
}

static enum err
on_receipt(struct transfer *transfer, const struct message *message)
{
	return transfer->is_queued && uploads_on_receipt(transfer->peer->host->uploads,
					      &transfer->upload, message->receipt)
		       ? ERR_OK
		       : ERR_MALFORMED;
}

static enum err
on_busy(struct transfer *transfer)
{
	struct fetch *fetch = transfer->fetch;

	if (fetch == NULL || fetch->complete)
		return ERR_MALFORMED;
	transfer->answered = true;
	if (fetch->queued_us == 0)
		fetch->queued_us = transfer->peer->host->now->mono_us;
	return ERR_OK;
}

static bool
part_fits(const struct fetch *fetch, const struct message *message)
{
	uint64_t size = message->part.size;

	if (fetch->size == 0 ? size == 0 || size > WIRE_BODY_LEN_MAX
			     : size != fetch->size)
		return false;
	return message->part.offset == fetch->len && message->part.bytes.len != 0 &&
	       message->part.bytes.len <= size - fetch->len;
}

/* A comparison may not show the holder what wins, as with the fact of a former member.
 */
static void
correct_holder(const struct transfer *transfer, const struct record_view *loser)
{
	const struct exchange_host *host = transfer->peer->host;
	const struct member *holder =
		members_find_start(host->members, transfer->peer->source.start);

	if (holder != NULL)
		datagram_sync_correct(host->datagram_sync, &holder->address, loser);
}

static enum err
take_whole(struct transfer *transfer, const struct message *last)
{
	const struct exchange_host *host = transfer->peer->host;
	struct fetch *fetch = transfer->fetch;
	struct reader reader = reader_of(bytes_of(fetch->data, fetch->size));
	struct record_view view;

	assert(fetch->len == fetch->size);
	if (record_read(&reader, &view) != ERR_OK || reader_left(&reader) != 0 ||
		store_hash(host->store, &view) != fetch->hash)
		return ERR_MALFORMED;
	view.left_ms =
		last->part.left_ms < view.life_ms ? last->part.left_ms : view.life_ms;
	view.tomb_ms = last->part.tomb_ms;
	fetch->complete = true;
	if (merge_record(host->merge, &view, fetch->hash, &transfer->peer->source,
		    *host->now) == STORE_OBSOLETE)
		correct_holder(transfer, &view);
	return ERR_OK;
}

/* Handles a part. If the size differs or the bytes are not the record, all of them are
 * dropped; otherwise the parts of the next giver would be added to wrong ones. */
static enum err
on_part(struct transfer *transfer, const struct message *message)
{
	struct fetch *fetch = transfer->fetch;
	enum err err;

	if (fetch == NULL || fetch->complete)
		return ERR_MALFORMED;
	if (fetch->size != 0 && message->part.size != fetch->size)
		fetch_clear(fetch);
	if (!part_fits(fetch, message))
		return ERR_MALFORMED;
	assert(fetch->len <= fetch->size);
	if (fetch->size == 0) {
		fetch->size = (size_t)message->part.size;
		fetch->data = mem_new(fetch->size);
	}
	/* The time in the queue says nothing about the link. */
	if (fetch->queued_us != 0) {
		fetch->queued_us = 0;
		fetch->began_us = transfer->peer->host->now->mono_us;
		fetch->gained_len = 0;
	}
	memcpy(fetch->data + fetch->len, message->part.bytes.data,
		message->part.bytes.len);
	fetch->len += message->part.bytes.len;
	fetch->gained_len += message->part.bytes.len;
	transfer->answered = true;
	if (fetch->size > WIRE_UNQUEUED_SIZE_MAX)
		transfer->receipt = fetch->len;
	if (fetch->len < fetch->size)
		return ERR_OK;
	err = take_whole(transfer, message);
	fetch_clear(fetch);
	return err;
}

enum err
transfer_take(struct transfer *transfer, const struct message *message)
{
	if (message->type == MESSAGE_FETCH)
		return on_fetch(transfer, message);
	if (message->type == MESSAGE_PART)
		return on_part(transfer, message);
	if (message->type == MESSAGE_RECEIPT)
		return on_receipt(transfer, message);
	if (message->type == MESSAGE_BUSY)
		return on_busy(transfer);
	return ERR_MALFORMED;
}

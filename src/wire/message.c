/* SPDX-License-Identifier: MIT */
#include "wire/message.h"

#include <assert.h>

#include "base/err.h"
#include "wire/member_info.h"
#include "wire/voters.h"

/* The lower bits of a stamp count writes within a millisecond. A summary leaves them
 * out. */
#define STAMP_COUNTER_BITS 16

/* The shortest encodings of a state summary and of a tombstone. Fewer bytes at the end
 * of a body are an extension. */
#define SUMMARY_LEN_MIN (8 + 1 + 6)
#define TOMBSTONE_LEN_MIN (WIRE_KEY_HASH_SIZE + 8 + 1)

/* Passes over the fields of a body, and writes or reads each of them. */
struct codec {
	struct writer *writer; /* NULL to read */
	struct reader *reader;
};

static void
code_u32(const struct codec *codec, uint32_t *field)
{
	if (codec->writer != NULL)
		write_u32(codec->writer, *field);
	else
		*field = read_u32(codec->reader);
}

static void
code_u64(const struct codec *codec, uint64_t *field)
{
	if (codec->writer != NULL)
		write_u64(codec->writer, *field);
	else
		*field = read_u64(codec->reader);
}

/* A number above `max` is not valid. */
static void
code_varint(const struct codec *codec, uint64_t *field, uint64_t max)
{
	if (codec->writer != NULL)
		write_varint(codec->writer, *field);
	else
		*field = read_varint_max(codec->reader, max);
}

/* The bytes up to the end of the body. */
static void
code_rest(const struct codec *codec, struct bytes *field)
{
	if (codec->writer != NULL)
		write_raw(codec->writer, *field);
	else
		*field = read_raw(codec->reader, reader_left(codec->reader));
}

/* An uninitialized node sends one of the last three times, which every release ignores
 * as being after the year 4000. The last one tells an empty node of 0.7 that a cluster
 * exists, so that it does not start one by itself. */
#define TIME_LAST ((UINT64_C(1) << 48) - 1)
#define TIME_UNINITIALIZED_MIN (TIME_LAST - 2)

static void
code_summary(const struct codec *codec, struct state_summary *state)
{
	code_u64(codec, &state->fingerprint);
	if (codec->writer != NULL) {
		uint64_t time = state->is_uninitialized
					? TIME_LAST
					: state->stamp >> STAMP_COUNTER_BITS;

		write_varint(codec->writer, state->record_count << 1 | state->synced);
		write_u32(codec->writer, (uint32_t)time);
		write_u16(codec->writer, (uint16_t)(time >> 32));
	} else {
		uint64_t count = read_varint(codec->reader);
		uint64_t time = read_u32(codec->reader);

		time |= (uint64_t)read_u16(codec->reader) << 32;
		state->record_count = count >> 1;
		state->synced = (count & 1) != 0;
		state->is_uninitialized = time >= TIME_UNINITIALIZED_MIN;
		state->stamp = state->is_uninitialized ? 0 : time << STAMP_COUNTER_BITS;
	}
}

static void
code_ping(const struct codec *codec, struct message *message)
{
	code_u32(codec, &message->ping.probe);
	code_summary(codec, &message->ping.state);
}

static void
code_ack(const struct codec *codec, struct message *message)
{
	code_u32(codec, &message->ping.probe);
	code_varint(codec, &message->ping.wall_ms, UINT64_MAX);
	if (codec->writer == NULL)
		message->ping.agrees = reader_left(codec->reader) < SUMMARY_LEN_MIN;
	if (message->ping.agrees)
		return;
	code_summary(codec, &message->ping.state);
	if (codec->writer != NULL) {
		address_write(codec->writer, &message->ping.seen);
	} else {
		message->ping.seen = address_read(codec->reader);
		codec->reader->failed |= address_is_none(&message->ping.seen);
	}
}

static void
code_ping_req(const struct codec *codec, struct message *message)
{
	code_u32(codec, &message->ping_req.probe);
	code_u64(codec, &message->ping_req.target);
}

static void
code_answer(const struct codec *codec, struct message *message)
{
	code_u32(codec, &message->answer.probe);
}

static void
code_suspect(const struct codec *codec, struct message *message)
{
	code_u64(codec, &message->suspect.member);
	code_u64(codec, &message->suspect.stamp);
}

/* Above the bits of the hops. */
#define COURSE_SHIFT 6

static void
code_record(const struct codec *codec, struct message *message)
{
	struct record_view *record = &message->record.view;

	if (codec->writer != NULL) {
		write_u8(codec->writer,
			(uint8_t)(message->record.hops | message->record.course
								 << COURSE_SHIFT));
		record_write(codec->writer, record);
		record_ages_write(codec->writer, record);
	} else {
		uint8_t way = read_u8(codec->reader);

		message->record.hops = way & WIRE_HOPS_MAX;
		message->record.course = (enum course)(way >> COURSE_SHIFT);
		if (record_read(codec->reader, record) == ERR_OK)
			record_ages_read(codec->reader, record);
		else
			codec->reader->failed = true;
	}
}

static void
code_head(const struct codec *codec, struct message *message)
{
	code_u64(codec, &message->record.hash);
	code_record(codec, message);
}

static void
code_hashes(const struct codec *codec, struct message *message)
{
	struct hash_list *hashes = &message->hashes;

	code_rest(codec, &hashes->bytes);
	if (codec->writer == NULL) {
		hashes->count = hashes->bytes.len / sizeof(uint64_t);
		hashes->bytes.len = hashes->count * sizeof(uint64_t);
		codec->reader->failed |= hashes->count > WIRE_HASH_COUNT_MAX;
	}
}

static void
code_tombstones(const struct codec *codec, struct message *message)
{
	struct reader entries;
	struct tombstone tombstone;

	code_rest(codec, &message->tombstones);
	if (codec->writer == NULL) {
		entries = reader_of(message->tombstones);
		while (reader_left(&entries) >= TOMBSTONE_LEN_MIN &&
			tombstone_next(&entries, &tombstone))
			continue;
		message->tombstones.len = entries.pos;
		codec->reader->failed |= entries.failed;
	}
}

static void
code_state(const struct codec *codec, struct message *message)
{
	code_summary(codec, &message->state);
}

/* Passes over which symbols are meant. The last one has to be within the longest
 * sketch. */
static void
code_row(const struct codec *codec, struct symbol_row *row, size_t range_max,
	size_t count_max)
{
	if (codec->writer != NULL) {
		write_u8(codec->writer, row->range);
		write_varint(codec->writer, row->first);
		write_varint(codec->writer, row->count);
	} else {
		row->range = read_u8(codec->reader);
		row->first = (uint16_t)read_varint_max(
			codec->reader, WIRE_SKETCH_LENGTH_MAX);
		row->count = (uint16_t)read_varint_max(codec->reader, count_max);
		if (row->range > range_max ||
			row->first + row->count > WIRE_SKETCH_LENGTH_MAX)
			codec->reader->failed = true;
	}
}

static void
code_sketch(const struct codec *codec, struct message *message)
{
	struct symbol_row *row = &message->sketch.row;

	code_row(codec, row, WIRE_RANGE_COUNT, WIRE_SYMBOL_COUNT_MAX);
	if (codec->writer != NULL) {
		write_u8(codec->writer, message->sketch.last);
		write_varint(codec->writer, message->sketch.item_count);
		write_blob(codec->writer, message->sketch.levels);
	} else {
		uint8_t last = read_u8(codec->reader);

		message->sketch.last = last == 1;
		codec->reader->failed |= last > 1;
		message->sketch.item_count = read_varint_max(codec->reader, INT64_MAX);
		message->sketch.levels = read_blob(codec->reader, WIRE_LEVELS_SIZE_MAX);
	}
	for (size_t i = 0; i < row->count; i++) {
		code_u64(codec, &message->sketch.symbols[i].sum);
		code_u32(codec, &message->sketch.symbols[i].check);
	}
}

static void
code_more(const struct codec *codec, struct message *message)
{
	code_row(codec, &message->more, WIRE_RANGE_ITEMS, WIRE_SKETCH_LENGTH_MAX);
}

static void
code_fetch(const struct codec *codec, struct message *message)
{
	code_u64(codec, &message->fetch.hash);
	code_varint(codec, &message->fetch.offset, UINT64_MAX);
}

static void
code_part(const struct codec *codec, struct message *message)
{
	code_varint(codec, &message->part.size, UINT64_MAX);
	code_varint(codec, &message->part.offset, UINT64_MAX);
	code_varint(codec, &message->part.left_ms, WIRE_LIFE_MAX_MS);
	code_varint(codec, &message->part.tomb_ms, WIRE_LIFE_MAX_MS);
	code_rest(codec, &message->part.bytes);
}

static void
code_receipt(const struct codec *codec, struct message *message)
{
	code_varint(codec, &message->receipt, UINT64_MAX);
}

/* A number below `count`, as a byte. */
static unsigned
code_choice(const struct codec *codec, unsigned choice, unsigned count)
{
	if (codec->writer != NULL) {
		write_u8(codec->writer, (uint8_t)choice);
		return choice;
	}
	choice = read_u8(codec->reader);
	codec->reader->failed |= choice >= count;
	return choice;
}

static void
code_flag(const struct codec *codec, bool *field)
{
	if (codec->writer != NULL)
		write_u8(codec->writer, *field);
	else
		*field = code_choice(codec, 0, 2) != 0;
}

static void
code_list_id(const struct codec *codec, struct list_id *id)
{
	if (codec->writer != NULL)
		list_id_write(codec->writer, *id);
	else
		*id = list_id_read(codec->reader);
}

static void
code_voter_list(const struct codec *codec, struct voter_list *list)
{
	if (codec->writer != NULL)
		voter_list_write(codec->writer, list);
	else
		voter_list_read(codec->reader, list);
}

/* The field is optional, and whatever follows the key is never a format error. */
static void
code_lease_length(const struct codec *codec, uint64_t *lease_ms)
{
	if (codec->writer == NULL) {
		struct reader rest = *codec->reader;

		*lease_ms = read_varint(&rest);
		if (rest.failed)
			*lease_ms = 0;
	} else if (*lease_ms != 0) {
		write_varint(codec->writer, *lease_ms);
	}
}

static void
code_propose(const struct codec *codec, struct message *message)
{
	if (codec->writer == NULL)
		memset(&message->settle, 0, sizeof(message->settle));
	code_u64(codec, &message->settle.ballot);
	code_u32(codec, &message->settle.round);
	message->settle.step = (enum settle_step)code_choice(
		codec, message->settle.step, PROPOSE_STEP_COUNT);
	code_varint(codec, &message->settle.life_ms, WIRE_PROMISE_MAX_MS);
	code_u64(codec, &message->settle.stamp);
	code_u64(codec, &message->settle.hash);
	code_list_id(codec, &message->settle.list);
	code_flag(codec, &message->settle.ignores_list);
	code_flag(codec, &message->settle.is_blind);
	code_u64(codec, &message->settle.proposal);
	code_varint(codec, &message->settle.token, UINT64_MAX);
	code_varint(codec, &message->settle.fingerprint, UINT64_MAX);
	code_varint(codec, &message->settle.ticket, UINT64_MAX);
	if (codec->writer != NULL) {
		write_blob(codec->writer, message->settle.key);
	} else {
		message->settle.key = read_blob(codec->reader, WIRE_KEY_LEN_MAX);
		codec->reader->failed |= message->settle.key.len == 0;
	}
	code_lease_length(codec, &message->settle.lease_ms);
}

static void
code_vote(const struct codec *codec, struct message *message)
{
	if (codec->writer == NULL)
		memset(&message->promise, 0, sizeof(message->promise));
	code_u64(codec, &message->promise.ballot);
	code_u32(codec, &message->promise.round);
	message->promise.answer = (enum promise_answer)code_choice(
		codec, message->promise.answer, VOTE_ANSWER_COUNT);
	code_u64(codec, &message->promise.stamp);
	code_u64(codec, &message->promise.holder);
	code_flag(codec, &message->promise.is_vote);
	code_u64(codec, &message->promise.hash);
	code_varint(codec, &message->promise.ticket, UINT64_MAX);
}

static void
code_voters(const struct codec *codec, struct message *message)
{
	uint64_t count;

	if (codec->writer == NULL)
		memset(&message->voters, 0, sizeof(message->voters));
	count = message->voters.retired_count;
	code_flag(codec, &message->voters.wants_reply);
	code_flag(codec, &message->voters.has_quorum);
	message->voters.candidacy = (enum candidacy)code_choice(
		codec, message->voters.candidacy, CANDIDACY_COUNT);
	code_u64(codec, &message->voters.vote);
	code_voter_list(codec, &message->voters.list);
	code_varint(codec, &count, WIRE_RETIRED_COUNT_MAX);
	message->voters.retired_count = (size_t)count;
	for (size_t i = 0; i < count; i++)
		code_list_id(codec, &message->voters.retired[i]);
}

/* The fields that CHANGE and CHANGED begin with. */
static void
code_change_step(const struct codec *codec, struct message *message)
{
	if (codec->writer == NULL)
		memset(&message->change, 0, sizeof(message->change));
	message->change.step = (enum change_step)code_choice(
		codec, message->change.step, CHANGE_STEP_COUNT);
	code_u64(codec, &message->change.ballot);
	code_voter_list(codec, &message->change.next);
	code_u64(codec, &message->change.stamp);
	code_varint(codec, &message->change.ticket, UINT64_MAX);
	code_u64(codec, &message->change.cursor.key);
	code_u64(codec, &message->change.cursor.stamp);
	if (codec->writer != NULL)
		lease_page_write(codec->writer, &message->change.page);
	else
		lease_page_read(codec->reader, &message->change.page);
}

static void
code_change(const struct codec *codec, struct message *message)
{
	code_change_step(codec, message);
	code_list_id(codec, &message->change.list);
}

static void
code_changed(const struct codec *codec, struct message *message)
{
	code_change_step(codec, message);
	message->change.result = (enum change_result)code_choice(
		codec, message->change.result, CHANGE_RESULT_COUNT);
	code_flag(codec, &message->change.is_vote);
	code_u64(codec, &message->change.fingerprint);
}

static void
code_reach(const struct codec *codec, struct message *message)
{
	code_u64(codec, &message->reach.hash);
}

static void
code_reached(const struct codec *codec, struct message *message)
{
	code_u64(codec, &message->reached.hash);
	code_flag(codec, &message->reached.has);
	code_varint(codec, &message->reached.age_us, INT64_MAX);
}

static void
code_farthest(const struct codec *codec, struct message *message)
{
	code_varint(codec, &message->farthest.rtt_ms, UINT32_MAX);
	code_varint(codec, &message->farthest.age_ms, UINT32_MAX);
}

/* Above the bits of the hops. */
#define RELAY_TRIAL (WIRE_RELAY_HOPS_MAX + 1)

static void
code_relay(const struct codec *codec, struct message *message)
{
	if (codec->writer != NULL) {
		write_u8(codec->writer,
			message->relay.hops |
				(message->relay.is_trial ? RELAY_TRIAL : 0));
	} else {
		unsigned flags = code_choice(codec, 0, 2 * RELAY_TRIAL);

		message->relay.hops = flags & WIRE_RELAY_HOPS_MAX;
		message->relay.is_trial = (flags & RELAY_TRIAL) != 0;
	}
	code_u64(codec, &message->relay.target);
	code_u64(codec, &message->relay.origin);
	code_rest(codec, &message->relay.messages);
}

/* The body of each type; types without a row have none. A body that is not valid marks
 * the reader as failed. */
static void (*const message_bodies[MESSAGE_TYPE_COUNT])(
	const struct codec *codec, struct message *message) = {
	[MESSAGE_PING] = code_ping,
	[MESSAGE_ACK] = code_ack,
	[MESSAGE_PING_REQ] = code_ping_req,
	[MESSAGE_NACK] = code_answer,
	[MESSAGE_RELAYED_ACK] = code_answer,
	[MESSAGE_SUSPECT] = code_suspect,
	[MESSAGE_RECORD] = code_record,
	[MESSAGE_IHAVE] = code_hashes,
	[MESSAGE_GRAFT] = code_hashes,
	[MESSAGE_LARGE] = code_hashes,
	[MESSAGE_FETCH] = code_fetch,
	[MESSAGE_PART] = code_part,
	[MESSAGE_SKETCH] = code_sketch,
	[MESSAGE_MORE] = code_more,
	[MESSAGE_LIST] = code_hashes,
	[MESSAGE_WANT] = code_hashes,
	[MESSAGE_OFFER] = code_hashes,
	[MESSAGE_GIVE] = code_record,
	[MESSAGE_TOMBSTONES] = code_tombstones,
	[MESSAGE_STATE] = code_state,
	[MESSAGE_LOOK] = code_more,
	[MESSAGE_HEAD] = code_head,
	[MESSAGE_CALL] = code_answer,
	[MESSAGE_REACH] = code_reach,
	[MESSAGE_REACHED] = code_reached,
	[MESSAGE_PROPOSE] = code_propose,
	[MESSAGE_VOTE] = code_vote,
	[MESSAGE_VOTERS] = code_voters,
	[MESSAGE_CHANGE] = code_change,
	[MESSAGE_CHANGED] = code_changed,
	[MESSAGE_FARTHEST] = code_farthest,
	[MESSAGE_RELAY] = code_relay,
	[MESSAGE_RECEIPT] = code_receipt,
	[MESSAGE_INTEREST] = code_hashes,
};

/* The length precedes the body, but is only known afterwards. So the body is written
 * after one free byte, which is enough for a length below 128, and moved if its length
 * needs more. */
void
message_write(struct writer *writer, const struct message *message)
{
	write_u8(writer, (uint8_t)message->type);
	if (writer->failed || writer->size - writer->len < 1) {
		writer->failed = true;
		return;
	}

	size_t length_at = writer->len;
	struct writer body =
		writer_of(writer->data + length_at + 1, writer->size - length_at - 1);

	if (message_bodies[message->type] != NULL) {
		/* Only a reader changes the message. */
		message_bodies[message->type](&(struct codec){.writer = &body},
			(struct message *)(uintptr_t)message);
	}

	size_t length_len = varint_len(body.len);

	if (body.failed || writer->size - length_at < length_len + body.len) {
		writer->failed = true;
		return;
	}
	memmove(writer->data + length_at + length_len, body.data, body.len);
	write_varint(writer, body.len);
	writer->len += body.len;
}

/* A daemon of 0.7 sends the retired types while it remembers a member of 0.2. */
bool
message_type_is_known(unsigned type)
{
	return type != 0 && type != 29 && type != 30 && type < MESSAGE_TYPE_COUNT;
}

enum message_result
message_read(struct reader *reader, size_t body_len_max, struct message *ret_message)
{
	struct reader ahead = *reader;
	unsigned type = read_u8(&ahead);
	uint64_t body_len = read_varint(&ahead);

	if (ahead.failed) {
		/* Either the message is cut short, or its length is not a valid number
		 * and more bytes would not help. */
		bool length_is_whole = reader_left(reader) >= WIRE_MESSAGE_OVERHEAD_MAX;

		return length_is_whole ? MESSAGE_BAD : MESSAGE_PARTIAL;
	}
	if (body_len > body_len_max)
		return MESSAGE_BAD;
	if (body_len > reader_left(&ahead))
		return MESSAGE_PARTIAL;

	struct reader body = reader_of(read_raw(&ahead, (size_t)body_len));

	*reader = ahead;
	if (!message_type_is_known(type))
		return MESSAGE_SKIPPED;
	ret_message->type = (enum message_type)type;
	if (message_bodies[type] != NULL)
		message_bodies[type](&(struct codec){.reader = &body}, ret_message);
	/* Bytes that remain are fields of a later feature level. */
	return body.failed ? MESSAGE_BAD : MESSAGE_TAKEN;
}

/* --- lists of hashes --- */

struct hash_list
hash_list_of(void *data)
{
	return (struct hash_list){.bytes = bytes_of(data, 0)};
}

void
hash_list_add(struct hash_list *list, uint64_t hash)
{
	/* `bytes` is const for readers, but here it is the memory that the caller lent
	 * to hash_list_of(). */
	struct writer writer = writer_of(
		(uint8_t *)(uintptr_t)list->bytes.data + list->bytes.len, sizeof(hash));

	assert(list->count < WIRE_HASH_COUNT_MAX);
	write_u64(&writer, hash);
	list->bytes.len += sizeof(hash);
	list->count++;
}

uint64_t
hash_at(const struct hash_list *list, size_t index)
{
	struct reader reader = reader_of(bytes_of(
		list->bytes.data + index * sizeof(uint64_t), sizeof(uint64_t)));

	return read_u64(&reader);
}

/* --- tombstones --- */

void
tombstone_write(struct writer *writer, const struct tombstone *tombstone)
{
	write_raw(writer, bytes_of(tombstone->key, sizeof(tombstone->key)));
	write_u64(writer, tombstone->stamp);
	write_varint(writer, tombstone->left_ms);
}

bool
tombstone_next(struct reader *tombstones, struct tombstone *ret_tombstone)
{
	struct tombstone tombstone;
	struct bytes key;

	if (tombstones->failed || reader_left(tombstones) == 0)
		return false;
	key = read_raw(tombstones, sizeof(tombstone.key));
	tombstone.stamp = read_u64(tombstones);
	tombstone.left_ms = read_varint_max(tombstones, WIRE_LIFE_MAX_MS);
	if (tombstone.stamp == 0)
		tombstones->failed = true;
	if (tombstones->failed)
		return false;
	memcpy(tombstone.key, key.data, key.len);
	*ret_tombstone = tombstone;
	return true;
}

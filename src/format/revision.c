/* SPDX-License-Identifier: MIT */
#include "format/revision.h"

#include <assert.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/pack.h"

/* Followed by the key, both origins and the value. Compaction reads every revision, so
 * the fields are copied as a whole. */
struct revision_head {
	uint64_t time_ms;
	uint64_t seen_ms;
	uint64_t behind_ms;
	uint64_t after_stamp;
	uint64_t after_hash;
	uint64_t before_stamp;
	uint64_t before_hash;
	uint32_t user;
	uint32_t value_len;
	uint32_t key_len;
	uint8_t after_origin_len;
	uint8_t before_origin_len;
	uint8_t op;
	uint8_t flags;
};

#define FLAG_CUT 1
#define FLAG_WAS_TRANSIENT 2
#define FLAG_SPARE 4

static_assert(sizeof(struct revision_head) == 72, "a revision has no padding");

#define GAP_HEAD_SIZE 19
#define CHECKPOINT_SUM_SIZE 9

/* Appends an entry, and returns a writer for its encoding. */
static struct writer
add_entry(struct buffer *queue, enum history_kind kind, size_t len)
{
	const struct history_head head = {kind, (uint32_t)len};
	uint8_t *room = buffer_reserve(queue, sizeof(head) + len);

	assert(room != NULL);
	buffer_commit(queue, sizeof(head) + len);
	memcpy(room, &head, sizeof(head));
	return writer_of(room + sizeof(head), len);
}

bool
history_next(struct bytes *queue, enum history_kind *ret_kind, struct bytes *ret_data)
{
	struct history_head head;

	if (queue->len == 0)
		return false;
	memcpy(&head, queue->data, sizeof(head));
	assert(sizeof(head) + head.len <= queue->len);
	*ret_kind = (enum history_kind)head.kind;
	*ret_data = bytes_of(queue->data + sizeof(head), head.len);
	queue->data += sizeof(head) + head.len;
	queue->len -= sizeof(head) + head.len;
	return true;
}

struct bytes
history_top_prefix(struct bytes key)
{
	const uint8_t *slash = key.len > 0 ? memchr(key.data, '/', key.len) : NULL;

	return bytes_of(key.data, slash == NULL ? 0 : (size_t)(slash - key.data) + 1);
}

uint8_t
history_bucket(struct bytes key)
{
	return (uint8_t)(hash_bytes(history_top_prefix(key), 0) % HISTORY_BUCKET_COUNT);
}

/* --- revisions --- */

size_t
revision_size(const struct revision *revision)
{
	return sizeof(struct history_head) + sizeof(struct revision_head) +
	       revision->key.len + revision->after.origin.len +
	       revision->before.origin.len + revision->value.len;
}

void
revision_put(struct buffer *queue, const struct revision *revision)
{
	const struct revision_head head = {
		.time_ms = revision->time_ms,
		.seen_ms = revision->seen_ms,
		.behind_ms = revision->behind_ms,
		.after_stamp = revision->after.stamp,
		.after_hash = revision->after.hash,
		.before_stamp = revision->before.stamp,
		.before_hash = revision->before.hash,
		.user = revision->user,
		.value_len = (uint32_t)revision->value.len,
		.key_len = (uint32_t)revision->key.len,
		.after_origin_len = (uint8_t)revision->after.origin.len,
		.before_origin_len = (uint8_t)revision->before.origin.len,
		.op = (uint8_t)revision->op,
		.flags = (uint8_t)((revision->is_cut ? FLAG_CUT : 0) |
				   (revision->is_spare ? FLAG_SPARE : 0) |
				   (revision->was_transient ? FLAG_WAS_TRANSIENT : 0)),
	};
	struct writer writer = add_entry(queue, HISTORY_REVISION,
		revision_size(revision) - sizeof(struct history_head));

	write_raw(&writer, bytes_of(&head, sizeof(head)));
	write_raw(&writer, revision->key);
	write_raw(&writer, revision->after.origin);
	write_raw(&writer, revision->before.origin);
	write_raw(&writer, revision->value);
}

bool
revision_read(struct bytes data, struct revision *ret_revision)
{
	struct revision_head head;
	const uint8_t *key;
	const uint8_t *origins;

	if (data.len < sizeof(head))
		return false;
	memcpy(&head, data.data, sizeof(head));
	if (head.op >= REVISION_OP_COUNT || head.key_len == 0 ||
		head.key_len > REVISION_KEY_LEN_MAX ||
		head.after_origin_len > REVISION_ORIGIN_LEN_MAX ||
		head.before_origin_len > REVISION_ORIGIN_LEN_MAX ||
		(uint64_t)head.value_len + head.key_len + head.after_origin_len +
				head.before_origin_len !=
			data.len - sizeof(head))
		return false;
	key = data.data + sizeof(head);
	origins = key + head.key_len;
	*ret_revision = (struct revision){
		.key = bytes_of(key, head.key_len),
		.op = (enum revision_op)head.op,
		.time_ms = head.time_ms,
		.seen_ms = head.seen_ms,
		.behind_ms = head.behind_ms,
		.user = head.user,
		.is_cut = (head.flags & FLAG_CUT) != 0,
		.is_spare = (head.flags & FLAG_SPARE) != 0,
		.was_transient = (head.flags & FLAG_WAS_TRANSIENT) != 0,
		.after = {head.after_stamp, head.after_hash,
			bytes_of(origins, head.after_origin_len)},
		.before = {head.before_stamp, head.before_hash,
			bytes_of(origins + head.after_origin_len,
				head.before_origin_len)},
		.value =
			bytes_of(data.data + data.len - head.value_len, head.value_len),
	};
	return true;
}

void
revision_cut(struct revision *revision)
{
	revision->is_cut = true;
	revision->before = (struct revision_version){0};
	revision->value = (struct bytes){0};
}

/* --- gaps --- */

void
gap_put(struct buffer *queue, const struct gap *gap)
{
	struct writer writer =
		add_entry(queue, HISTORY_GAP, GAP_HEAD_SIZE + gap->name.len);

	write_u8(&writer, (uint8_t)gap->scope);
	write_u8(&writer, (uint8_t)gap->reason);
	write_u8(&writer, gap->bucket);
	write_u64(&writer, gap->from_ms);
	write_u64(&writer, gap->until_ms);
	write_raw(&writer, gap->name);
}

bool
gap_read(struct bytes data, struct gap *ret_gap)
{
	struct reader reader = reader_of(data);
	uint8_t scope = read_u8(&reader);
	uint8_t reason = read_u8(&reader);
	struct gap gap = {.bucket = read_u8(&reader)};

	gap.from_ms = read_u64(&reader);
	gap.until_ms = read_u64(&reader);
	gap.name = read_raw(&reader, reader_left(&reader));
	if (reader.failed || scope >= GAP_SCOPE_COUNT || reason >= GAP_REASON_COUNT ||
		gap.name.len > REVISION_KEY_LEN_MAX)
		return false;
	gap.scope = (enum gap_scope)scope;
	gap.reason = (enum gap_reason)reason;
	*ret_gap = gap;
	return true;
}

/* --- checkpoints --- */

void
checkpoint_put(struct buffer *queue, const struct checkpoint *checkpoint)
{
	size_t len = sizeof(checkpoint->up_ms) + sizeof(checkpoint->apart_ms) +
		     sizeof(checkpoint->dead_ms) + sizeof(checkpoint->dead_sum);
	struct writer writer;

	for (size_t i = 0; i < HISTORY_BUCKET_COUNT; i++)
		len += checkpoint->has[i] ? CHECKPOINT_SUM_SIZE : 0;
	writer = add_entry(queue, HISTORY_CHECKPOINT, len);
	write_u64(&writer, checkpoint->up_ms);
	write_u64(&writer, checkpoint->apart_ms);
	write_u64(&writer, checkpoint->dead_ms);
	write_u64(&writer, checkpoint->dead_sum);
	for (size_t i = 0; i < HISTORY_BUCKET_COUNT; i++) {
		if (!checkpoint->has[i])
			continue;
		write_u8(&writer, (uint8_t)i);
		write_u64(&writer, checkpoint->sums[i]);
	}
}

bool
checkpoint_read(struct bytes data, struct checkpoint *ret_checkpoint)
{
	struct reader reader = reader_of(data);
	struct checkpoint checkpoint = {.up_ms = read_u64(&reader)};

	checkpoint.apart_ms = read_u64(&reader);
	checkpoint.dead_ms = read_u64(&reader);
	checkpoint.dead_sum = read_u64(&reader);
	while (reader_left(&reader) > 0) {
		uint8_t bucket = read_u8(&reader);

		checkpoint.has[bucket] = true;
		checkpoint.sums[bucket] = read_u64(&reader);
	}
	if (!reader.failed)
		*ret_checkpoint = checkpoint;
	return !reader.failed;
}

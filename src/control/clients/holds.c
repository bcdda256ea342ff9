/* SPDX-License-Identifier: MIT */
#include "control/clients/holds.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/mem.h"
#include "control/api/control.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"

#define COMMIT_UNKNOWN UINT64_MAX

struct hold {
	TAILQ_ENTRY(hold) entry;
	uint64_t position; /* see `base` */
	size_t len;
	uint64_t commit;
	json_t *id; /* owns `write.id` */
	struct held_write write;
};

void
holds_init(struct holds *holds, struct buffer *output)
{
	*holds = (struct holds){.output = output};
	TAILQ_INIT(&holds->all);
}

static void
hold_free(struct holds *holds, struct hold *hold)
{
	TAILQ_REMOVE(&holds->all, hold, entry);
	holds->has_binding &= !holds_are_empty(holds);
	json_decref(hold->id);
	free(hold);
}

void
holds_discard(struct holds *holds)
{
	while (!holds_are_empty(holds))
		hold_free(holds, TAILQ_FIRST(&holds->all));
	holds_consume(holds, buffer_len(holds->output));
}

void
holds_add(struct holds *holds, size_t start, const struct held_write *write)
{
	struct hold *hold = mem_new(sizeof(*hold));

	*hold = (struct hold){
		.position = holds->base + start,
		.len = buffer_len(holds->output) - start,
		.commit = COMMIT_UNKNOWN,
		.id = json_deep_copy(write->id),
		.write = *write,
	};
	hold->write.id = hold->id;
	TAILQ_INSERT_TAIL(&holds->all, hold, entry);
}

void
holds_set_commit(struct holds *holds, uint64_t commit)
{
	for (struct hold *hold = TAILQ_LAST(&holds->all, hold_list);
		hold != NULL && hold->commit == COMMIT_UNKNOWN;
		hold = TAILQ_PREV(hold, hold_list, entry))
		hold->commit = commit;
}

bool
holds_are_empty(const struct holds *holds)
{
	return TAILQ_EMPTY(&holds->all);
}

static size_t
offset_of(const struct holds *holds, const struct hold *hold)
{
	return (size_t)(hold->position - holds->base);
}

bool
holds_end_output(const struct holds *holds)
{
	const struct hold *last = TAILQ_LAST(&holds->all, hold_list);

	return last != NULL &&
	       offset_of(holds, last) + last->len == buffer_len(holds->output);
}

uint64_t
holds_deadline(const struct holds *holds)
{
	assert(!holds_are_empty(holds));
	return TAILQ_FIRST(&holds->all)->write.until_us;
}

bool
holds_are_due(const struct holds *holds, const struct disk *disk, uint64_t now_us)
{
	const struct hold *first = TAILQ_FIRST(&holds->all);

	return first != NULL && (disk->committed >= first->commit || disk->failing ||
					now_us >= first->write.until_us);
}

/* Replaces `len` bytes where the held output begins. What follows keeps its position.
 */
static void
splice_output(struct holds *holds, size_t len, struct bytes text)
{
	struct buffer *output = holds->output;
	size_t offset = holds_sendable(holds).len;
	uint8_t *at;

	(void)buffer_reserve(output, text.len);
	at = output->data + output->start + offset;
	memmove(at + text.len, at + len, buffer_len(output) - offset - len);
	memcpy(at, text.data, text.len);
	output->end = output->end - len + text.len;
	holds->base = holds->base + len - text.len;
}

static void
fail_first(struct holds *holds, const struct disk *disk)
{
	const struct hold *hold = TAILQ_FIRST(&holds->all);
	bool has_element = hold->write.follows_element;
	char version[VERSION_TEXT_SIZE];
	struct failure failure = {0};
	struct buffer text;
	struct reply reply = {
		.output = &text,
		.has_element = hold->write.is_element ? &has_element : NULL,
	};

	(void)failure_set(&failure, disk->failing ? ERR_IO : ERR_TIMEOUT,
		"written as %s, so other hosts may have the write, but not committed "
		"to disk: %s",
		version_format(hold->write.version, version),
		disk->failing ? disk->reason : "the flush timed out");
	buffer_init(&text, SIZE_MAX / 2);
	failure_reply(&failure, hold->id, &reply);
	splice_output(holds, hold->len, buffer_bytes(&text));
	buffer_fini(&text);
}

size_t
holds_release(struct holds *holds, const struct disk *disk, uint64_t now_us)
{
	size_t failed_count = 0;

	while (holds_are_due(holds, disk, now_us)) {
		struct hold *first = TAILQ_FIRST(&holds->all);

		if (disk->committed < first->commit) {
			fail_first(holds, disk);
			failed_count++;
		}
		hold_free(holds, first);
	}
	return failed_count;
}

struct bytes
holds_sendable(const struct holds *holds)
{
	struct bytes bytes = buffer_bytes(holds->output);

	if (!holds_are_empty(holds))
		bytes.len = offset_of(holds, TAILQ_FIRST(&holds->all));
	return bytes;
}

void
holds_consume(struct holds *holds, size_t len)
{
	assert(len <= holds_sendable(holds).len);
	buffer_consume(holds->output, len);
	holds->base += len;
}

void
holds_overtake(struct holds *holds, struct bytes lines)
{
	const struct hold *first = TAILQ_FIRST(&holds->all);

	/* A batch is one line, and the loss of a key must follow its grant. */
	if (first == NULL || first->write.follows_element || holds->has_binding)
		(void)buffer_append(holds->output, lines);
	else
		splice_output(holds, 0, lines);
}

/* SPDX-License-Identifier: MIT */
#include "control/clients/holds.h"

#include <assert.h>
#include <string.h>

#include "base/err.h"
#include "control/api/control.h"
#include "control/clients/server.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"

#define COMMIT_UNKNOWN UINT64_MAX

struct hold {
	uint64_t position; /* see `base` */
	size_t len;
	uint64_t commit;
	json_t *id; /* of the request */
	struct held_write write;
};

static size_t
count_holds(const struct holds *holds)
{
	return buffer_len(&holds->queue) / sizeof(struct hold);
}

/* Returns the array of all holds. There must be one. */
static struct hold *
first_hold(const struct holds *holds)
{
	const struct buffer *queue = &holds->queue;

	assert(!holds_are_empty(holds));
	return (void *)(queue->data + queue->start);
}

static void
drop_first(struct holds *holds)
{
	json_decref(first_hold(holds)->id);
	buffer_consume(&holds->queue, sizeof(struct hold));
	if (holds_are_empty(holds)) {
		LIST_REMOVE(holds, entry);
		buffer_fini(&holds->queue);
		holds->has_binding = false;
	}
}

void
holds_discard(struct holds *holds)
{
	while (!holds_are_empty(holds))
		drop_first(holds);
	holds_consume(holds, buffer_len(holds->output));
}

void
holds_add(struct holds *holds, const json_t *id, size_t start,
	const struct held_write *write)
{
	struct hold hold = {
		.position = holds->base + start,
		.len = buffer_len(holds->output) - start,
		.commit = COMMIT_UNKNOWN,
		.id = json_deep_copy(id),
		.write = *write,
	};

	if (holds_are_empty(holds)) {
		buffer_init(&holds->queue, SIZE_MAX / 2);
		LIST_INSERT_HEAD(&holds->control->holding, holds, entry);
	}
	(void)buffer_append(&holds->queue, bytes_of(&hold, sizeof(hold)));
}

bool
holds_are_empty(const struct holds *holds)
{
	return buffer_len(&holds->queue) == 0;
}

static size_t
offset_of(const struct holds *holds, const struct hold *hold)
{
	return (size_t)(hold->position - holds->base);
}

bool
holds_end_output(const struct holds *holds)
{
	if (holds_are_empty(holds))
		return false;

	const struct hold *last = &first_hold(holds)[count_holds(holds) - 1];

	return offset_of(holds, last) + last->len == buffer_len(holds->output);
}

uint64_t
holds_deadline(const struct holds *holds)
{
	return first_hold(holds)->write.until_us;
}

static bool
is_due(const struct holds *holds, const struct disk *disk, uint64_t now_us)
{
	if (holds_are_empty(holds))
		return false;

	const struct hold *first = first_hold(holds);

	return disk->committed >= first->commit || disk->failing ||
	       now_us >= first->write.until_us;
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
	const struct hold *hold = first_hold(holds);
	bool has_element = hold->write.follows_element;
	enum err err = disk->failing ? ERR_IO : ERR_TIMEOUT;
	const char *why = disk->failing ? disk->reason : "the flush timed out";
	char version[VERSION_TEXT_SIZE];
	struct failure failure = {0};
	struct buffer text;
	struct reply reply = {
		.output = &text,
		.has_element = hold->write.is_element ? &has_element : NULL,
	};

	if (hold->write.version.stamp == 0)
		(void)failure_set(&failure, err,
			"nothing to write, but earlier changes are not committed to "
			"disk: %s",
			why);
	else
		(void)failure_set(&failure, err,
			"written as %s, so other hosts may have the write, but not "
			"committed to disk: %s",
			version_format(hold->write.version, version), why);
	buffer_init(&text, SIZE_MAX / 2);
	failure_reply(&failure, hold->id, &reply);
	splice_output(holds, hold->len, buffer_bytes(&text));
	buffer_fini(&text);
	holds->control->counters.requests_failed++;
}

void
holds_release(struct holds *holds)
{
	const struct control_host *host = &holds->control->host;
	struct disk disk;
	uint64_t now_us;

	if (holds_are_empty(holds))
		return;
	host->disk(host->context, &disk);
	now_us = host->now(host->context).mono_us;
	while (is_due(holds, &disk, now_us)) {
		if (disk.committed < first_hold(holds)->commit)
			fail_first(holds, &disk);
		drop_first(holds);
	}
}

struct bytes
holds_sendable(const struct holds *holds)
{
	struct bytes bytes = buffer_bytes(holds->output);

	if (!holds_are_empty(holds))
		bytes.len = offset_of(holds, first_hold(holds));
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
	/* A batch is one line, and the loss of a key must follow its grant. */
	if (holds_are_empty(holds) || first_hold(holds)->write.follows_element ||
		holds->has_binding)
		(void)buffer_append(holds->output, lines);
	else
		splice_output(holds, 0, lines);
}

/* --- all connections --- */

void
holds_commit_all(struct control *control)
{
	uint64_t commit = control->host.commit(control->host.context);
	struct holds *holds;

	LIST_FOREACH(holds, &control->holding, entry)
	{
		for (size_t i = count_holds(holds);
			i > 0 && first_hold(holds)[i - 1].commit == COMMIT_UNKNOWN; i--)
			first_hold(holds)[i - 1].commit = commit;
	}
	/* A write may have changed nothing that is not on disk. */
	holds_wake_due(control);
}

void
holds_wake_due(struct control *control)
{
	const struct control_host *host = &control->host;
	struct holds *holds;
	struct disk disk;
	uint64_t now_us;

	if (!control_awaits_commit(control))
		return;
	host->disk(host->context, &disk);
	now_us = host->now(host->context).mono_us;
	LIST_FOREACH(holds, &control->holding, entry)
	{
		if (is_due(holds, &disk, now_us))
			holds->wake(holds->connection);
	}
}

bool
control_awaits_commit(const struct control *control)
{
	return !LIST_EMPTY(&control->holding);
}

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "format/revision.h"

/* What the control protocol asks of the history, and what it gets. */

#define HISTORY_MESSAGE_SIZE 512

enum history_action {
	HISTORY_LIST,  /* all revisions */
	HISTORY_GET,   /* the revision that replaced `version` */
	HISTORY_UNDO,  /* the last revision of each key */
	HISTORY_SINCE, /* the first revision of each key after `time_ms` */
	HISTORY_PURGE,
};

struct history_request {
	enum history_action action;
	struct bytes key;
	bool is_prefix;
	bool has_values;    /* for HISTORY_LIST */
	struct bytes after; /* only keys above this one */
	struct revision_version version;
	uint64_t time_ms;
	uint64_t dead_sum; /* node_dead_sum() */
};

/* A page of revisions, ordered by key and then from old to new. It ends with the last
 * revision of a key. Both lists are queues of format/revision.h. */
struct history_page {
	enum err err; /* ERR_IO, with a message */
	char message[HISTORY_MESSAGE_SIZE];
	struct buffer revisions;
	struct buffer gaps;                 /* all that concern any requested key */
	uint8_t next[REVISION_KEY_LEN_MAX]; /* `after` for the next page */
	size_t next_len;                    /* 0 on the last page */
	uint64_t purged_count;
};

struct history_stats {
	bool is_enabled;
	bool is_failing;
	char message[HISTORY_MESSAGE_SIZE]; /* why it is failing */
	uint64_t revision_count;            /* in the file */
	uint64_t gap_count;
	uint64_t file_size;
	uint64_t size_max;

	/* Revisions since the start. */
	uint64_t recorded_count;
	uint64_t dropped_count; /* because the queue was full, or the disk failed */
	uint64_t evicted_count; /* because of the size limit */
};

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/history_query.h"
#include "format/revision.h"
#include "storage/file_window.h"
#include "storage/history.h"
#include "storage/history_gaps.h"
#include "storage/journal.h"
#include "storage/journal_reader.h"

/*
 * The history file: a journal whose rows are the entries of format/revision.h, with the
 * kind as their key. All rows count, in the order of the file. Only the gaps and the
 * last checkpoint are kept in memory. All functions wait for the disk.
 */

/* Written when a daemon starts or stops recording. */
struct history_session {
	uint64_t state_id;
	uint64_t node_id;
	uint64_t closed_up_ms; /* node_up_ms() + 1 at a clean stop, else 0 */
};

struct history_file {
	const struct history_settings *settings;
	char *path;
	char *new_path; /* during a rewrite */

	/* `reader.journal` is the open file, or closed if there is none. The extents
	 * are its valid batches. */
	struct journal_reader reader;
	bool needs_rewrite; /* nothing can be appended */
	bool needs_summary; /* the file lacks gaps that are in memory */
	bool has_excluded;  /* it has revisions from before they were excluded */
	bool is_flushed;
	uint64_t rewritten_size;

	struct gaps gaps;
	struct checkpoint checkpoint;
	struct history_session session;
	uint64_t oldest_ms; /* the lowest `seen_ms`; UINT64_MAX without revisions */
	uint64_t
		step_ms; /* recent steps of the wall clock, which do not count as age */
	struct history_stats stats;
};

/* Reads the file, if there is one, and adds gaps for all that has happened to the state
 * without it. Damage is a gap too. */
void history_file_open(
	struct history_file *file, const struct history_settings *settings);
void history_file_close(struct history_file *file);

/* Finds the intact batches again, after a scan has met damage. */
void history_file_salvage(struct history_file *file, uint64_t now_ms);

/* Continues with a complete journal that has been renamed to the path of the file. */
void history_file_adopt(struct history_file *file, const struct journal *journal);

/* How many bytes of entries the file may hold. */
uint64_t history_file_capacity(const struct history_file *file);

/* Appends a queue of entries. After an error the caller retries, or drops the queue,
 * which replaces its revisions by gaps. */
enum err history_file_append(struct history_file *file, struct bytes queue);
void history_file_drop(struct history_file *file, struct bytes queue);

enum err history_file_flush(struct history_file *file);

/* Sets `is_failing`, and a message with errno. Returns ERR_IO. */
enum err history_file_fail(
	struct history_file *file, const char *verb, const char *path);

/* Adds an entry, or a queue of them, to a commit. */
void history_put(struct batches *batches, enum history_kind kind, struct bytes data);
void history_put_queue(struct batches *batches, struct bytes queue);

/* Adds the session, the gaps and the checkpoint to a commit. */
void history_put_summary(const struct history_file *file, struct batches *batches);

/* Whether the settings forbid keeping a revision. */
bool history_is_expired(const struct history_file *file,
	const struct revision *revision, uint64_t now_ms);
bool history_is_excluded(const struct history_settings *settings, struct bytes key);

/* How many versions of a key the file keeps. One is spare, since the write of a revert
 * may push the version that it restores over the limit. */
size_t history_kept_count(const struct history_settings *settings);

/* Whether the request is about the key. */
bool history_matches(const struct history_request *request, struct bytes key);

/* Reads the rows in order, and verifies each batch. */
struct history_scan {
	const struct history_file *file;
	struct file_window window;
	size_t extent;
	uint64_t at;        /* of the next batch */
	struct bytes batch; /* the rest of the current one */
	bool is_damaged;    /* the scan has ended early */
};

void history_scan_init(struct history_scan *scan, const struct history_file *file);
void history_scan_fini(struct history_scan *scan);

/* Returns the next revision and its encoding, which are valid until the next call. */
bool history_scan_next(struct history_scan *scan, struct revision *ret_revision,
	struct bytes *ret_data);

/* The offset at which the last row ends, as does the value of its revision. */
uint64_t history_scan_offset(const struct history_scan *scan);

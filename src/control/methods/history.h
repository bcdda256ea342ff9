/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/history_query.h"
#include "format/revision.h"

/* A timestamp has the milliseconds above its counter. */
#define STAMP_COUNTER_BITS 16

struct call;
struct reply;

/* What the history.* methods share. */

typedef enum err (*history_answer)(struct call *call,
	const struct history_request *request, const struct history_page *page);

/* Completes the request with the params `key`, `prefix` and `after`, and has `answer`
 * respond once the page is there. */
enum err history_ask(
	struct call *call, struct history_request request, history_answer answer);

/* Remove the first entry from the lists of a page; false at the end. */
bool history_next_revision(struct bytes *queue, struct revision *ret_revision);
bool history_next_gap(struct bytes *queue, struct gap *ret_gap);

void history_write_version(
	struct reply *reply, const char *name, const struct revision_version *version);
void history_write_gap(struct reply *reply, const char *name, const struct gap *gap);

/* Returns a clause in the past tense. */
const char *gap_reason_text(enum gap_reason reason);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "release/format/sha256.h"

/*
 * The control value of a release, which says what each host should run. It is one key,
 * so that no follower sees half of a step.
 */

#define PREVIOUS_COUNT_MAX 10

/* The largest integer that every JSON library represents exactly. */
#define SERIAL_MAX ((UINT64_C(1) << 53) - 1)

/* All zero is the state before the first push. */
struct control_value {
	uint64_t serial;
	struct sha256 stable;
	struct sha256 candidate; /* set during a rollout */
	json_t *admitted;        /* the hosts that run it, as the keys of an object */
	uint64_t batch;          /* hosts per step; 0 for all */
	uint64_t pause_ms;       /* between steps */
	json_t *skipped;     /* the hosts that are not waited for, like `admitted` */
	bool has_pusher_key; /* so without such a key the rollout is abandoned */
	struct {
		struct sha256 digest;
		bool is_rolled_back;    /* so a plain rollback skips it */
	} previous[PREVIOUS_COUNT_MAX]; /* newest first */
	size_t previous_count;
	json_t *document; /* as last parsed or encoded, with any signature */
};

/* Leaves the value all zero. */
void control_value_fini(struct control_value *value);

/* Reads a document, which may be NULL, and keeps a reference to it. Does not verify the
 * signature. Returns NULL, or what is wrong. */
const char *control_value_parse(
	json_t *document, const char *name, struct control_value *ret_value);

/* Replaces `document` by an unsigned one with the current fields. */
void control_value_encode(struct control_value *value, const char *name);

/* Returns the text that the signature covers, which is all of `document` but the
 * signature, including unknown fields; free() it. */
char *control_value_signed_text(const struct control_value *value);

/* Returns NULL if it has none. */
const char *control_value_signature(const struct control_value *value);

/* Whether the documents are equal, apart from their signatures. */
bool control_value_equal(const struct control_value *a, const struct control_value *b);

bool control_value_admits(const struct control_value *value, const char *node);

/* Returns the release that a host should run. */
const struct sha256 *control_value_target(
	const struct control_value *value, const char *node);

bool control_value_refers_to(
	const struct control_value *value, const struct sha256 *digest);

/* Whether the history shows that one release came before another. A release that it
 * does not list, such as a candidate, is the latest. */
bool control_value_precedes(const struct control_value *value,
	const struct sha256 *older, const struct sha256 *newer);

/* Whether the release is the stable one, or was. */
bool control_value_has_promoted(
	const struct control_value *value, const struct sha256 *digest);

bool control_value_is_rolled_back(
	const struct control_value *value, const struct sha256 *digest);

/* Returns the release that a plain rollback restores, or NULL. */
const struct sha256 *control_value_predecessor(const struct control_value *value);

/* Returns only the stable and the previous releases, as they will be at the end of any
 * staged rollback. The result needs no control_value_fini(). */
struct control_value control_value_history(const struct control_value *value);

/* Counts the releases that a name selects: "stable", "candidate", or at least four
 * digits of a hash. If there is exactly one, stores it. */
size_t control_value_select(
	const struct control_value *value, const char *text, struct sha256 *ret_digest);

/* --- steps; they change neither the serial nor the document --- */

void control_value_admit(struct control_value *value, const char *node);
void control_value_drop_candidate(struct control_value *value);

/* Adds a new candidate to the previous releases, as rolled back in favour of `target`.
 */
void control_value_roll_back_candidate(
	struct control_value *value, const struct sha256 *target);

/* Makes a release the stable one, and ends any rollout. If it is a previous one, those
 * after it are marked as rolled back. */
void control_value_promote(struct control_value *value, struct sha256 digest);

/* Whether a serial that nobody has vouched for is less than a year ahead of `now_ms`.
 * Only such serials are carried on, so that a forged one cannot use up the range. */
bool serial_is_plausible(uint64_t serial, uint64_t now_ms);

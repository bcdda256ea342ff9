/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "client/rumor.h"
#include "release/bundle/repository.h"
#include "release/format/sha256.h"

/*
 * The records of releases that have failed, or were aborted, replaced or rolled back.
 * They only inform people, so they are plain keys beside the control value, which
 * thus stays small. rumor-release(1) has their fields.
 */
#define WITHDRAWAL_COUNT_MAX 20

struct withdrawal {
	struct sha256 digest;
	const char *state;  /* "failed", "aborted", "replaced" or "rolled-back" */
	const char *reason; /* may be NULL */
	const char *author; /* of the withdrawal */
};

/* Writes a record, and removes the oldest. Call it while the bundle exists. Warns of a
 * failure. */
void withdrawals_add(
	const struct repository *repository, const struct withdrawal *withdrawal);

/* Add the valid records to an array, the latest first; remove one; remove all but the
 * latest `count`. None of these reports a failure. */
enum rumor_result withdrawals_list(
	const struct repository *repository, json_t *records);
enum rumor_result withdrawals_remove(
	const struct repository *repository, const char *hash);
enum rumor_result withdrawals_trim(const struct repository *repository, size_t count);

/* Returns the latest record that has this text in a field, or NULL. */
json_t *withdrawals_find(const json_t *records, const char *field, const char *text);

/* Returns a phrase such as "rolled back by ann@web1 at TIME"; free() it. */
char *withdrawal_describe(const json_t *record);

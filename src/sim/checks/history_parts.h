/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/request.h"
#include "gossip/types.h"
#include "sim/checks/history.h"
#include "sim/world/world.h"

/* What history.c, which records writes and losses, shares with history_check.c. */

/* Reports a broken rule. Returns false. */
bool history_fail(struct history *history, const struct host *host, unsigned key,
	const char *what);

uint64_t history_time_us(const struct history *history);

/* Reads a key on a host, facts of dead nodes only if `hidden`. False when there is no
 * value. */
bool history_read(const struct history *history, const struct host *host, unsigned key,
	bool hidden, struct item *ret_item);

/* By stamp, then hash. */
int history_compare(struct version a, struct version b);

uint64_t entry_end_us(const struct entry *entry);

/* Whether the write is a delete, or may have expired somewhere. */
bool entry_may_be_gone(const struct history *history, const struct entry *entry);

/* The number of the write to a key that has that version; 0 when nobody made it. A
 * tombstone has its stamp alone. */
size_t history_find(
	const struct history *history, unsigned key, struct version version);

/* The version of a write as nodes compare it: at equal stamps a value wins against a
 * tombstone. */
struct version entry_version(const struct history *history, const struct entry *entry);

/* What a running host holds if it shows that item. */
struct holding history_holding(const struct history *history, const struct host *host,
	unsigned key, const struct item *item);

/* Whether the host keeps its copy of a write until that is replaced or expires. An
 * excused fact may be that of a former node of the host. */
bool history_is_keeper(const struct history *history, size_t host, size_t number);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/api/settings.h"

struct call;
struct method;
struct reply;

/*
 * Whether a caller may use a method. The table of methods says what each of them does
 * (enum access), and the params which keys it is about.
 *
 * Keys are told or changed only if a rule allows it for all that the request is about.
 * A list or a watch is never shortened to what the caller may read: it would look
 * complete.
 *
 * A rule that denies wins, except against admin, and against a rule that is narrower:
 * by its prefix, or by its subject (user, group, all), and wider by neither.
 */

/* Returns what the table of methods says, unless history.access requires more. */
enum access access_required(
	const struct control_settings *settings, const struct method *method);

/* To be called when the params are read, before the method runs. ERR_DENIED with a text
 * that says which group or rule is missing. */
enum err access_check(struct call *call);

bool access_may_read_all(const struct call *call);

/* Writes what the caller may do as the members "access" and "denied". */
void access_write(const struct call *call, struct reply *reply);

/* "read", "write" or "admin". */
const char *access_name(enum access access);

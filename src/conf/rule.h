/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/api/settings.h"

/* Reads one rule of control.rules, such as "user:alice write app/". It keeps `text`. If
 * the text is no rule, returns ERR_INVALID and writes the reason, which has room for
 * CONF_REASON_SIZE bytes. */
enum err rule_parse(const char *text, struct control_rule *ret_rule, char *reason);

/* Finds the number of the user or group. ERR_NOT_FOUND if this host has none of that
 * name. May wait for a directory service. */
enum err rule_resolve(struct control_rule *rule);

/*
 * Appends the built-in rules, resolved, to the configured ones.
 *
 * The groups rumord-write and rumord-read always have theirs. The default rules, for
 * the group rumord and for all users, apply only if none is configured: a configured
 * list is complete, and grants nothing to existing accounts that it does not name.
 *
 * A private daemon gets no rule: one that an ordinary user runs without a read-only
 * socket.
 */
void rules_add_builtin(struct control_settings *settings);

/* Returns the text of a default rule that the configured rules displace without naming
 * its subject, or NULL. `cursor` starts at 0. Call it before rules_add_builtin(). */
const char *rules_next_displaced(
	const struct control_settings *settings, size_t *cursor);

/* Returns how many of the rules are not built in. */
size_t rules_count_configured(const struct control_rules *rules);

/* Whether the list has a rule with the same words as `text`. */
bool rules_contain(const struct control_rules *rules, const char *text);

void rules_fini(struct control_rules *rules);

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

/* Whether the list has a rule with the same words as `text`. */
bool rules_contain(const struct control_rules *rules, const char *text);

void rules_fini(struct control_rules *rules);

/* SPDX-License-Identifier: MIT */
#include "control/call/access.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "control/call/call.h"
#include "control/call/selection.h"
#include "control/clients/caller.h"
#include "control/rpc/failure.h"
#include "control/rpc/params.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"

const char *
access_name(enum access access)
{
	static const char *const names[] = {
		[ACCESS_STATUS] = "read",
		[ACCESS_READ] = "read",
		[ACCESS_WRITE] = "write",
		[ACCESS_ADMIN] = "admin",
	};

	return names[access];
}

/* --- what to tell who is denied --- */

/* Up to the first slash, since programs tend to need more than one key. */
static struct bytes
suggested_prefix(struct bytes keys)
{
	const uint8_t *slash = keys.len > 0 ? memchr(keys.data, '/', keys.len) : NULL;

	if (slash != NULL)
		keys.len = (size_t)(slash - keys.data) + 1;
	return bytes_has_control(keys) ? (struct bytes){0} : keys;
}

#define RULES_SIZE 96

/* Writes the rules that are about the caller, as many as there is room for. */
static void
list_rules(const struct caller *caller, char text[RULES_SIZE])
{
	size_t len = (size_t)snprintf(text, RULES_SIZE, "none");

	for (size_t i = 0; i < caller->rule_count && len < RULES_SIZE; i++) {
		len = i == 0 ? 0 : len;
		len += (size_t)snprintf(text + len, RULES_SIZE - len, "%s\"%s\"",
			i == 0 ? "only " : ", ", caller->rules[i]->text);
	}
}

static enum err
deny(struct call *call, enum access access, struct bytes keys)
{
	const struct caller *caller = call->caller;
	struct bytes prefix = suggested_prefix(keys);
	char rules[RULES_SIZE];

	list_rules(caller, rules);
	return failure_set(&call->failure, ERR_DENIED,
		"%s requires a rule like \"user:%ju %s%s%.*s\" in control.rules, which "
		"has %s for user %ju",
		call->method->name, (uintmax_t)caller->uid, access_name(access),
		prefix.len > 0 ? " " : "", (int)(prefix.len < 60 ? prefix.len : 60),
		prefix.len > 0 ? (const char *)prefix.data : "", rules,
		(uintmax_t)caller->uid);
}

/* Whether the caller can ask for fewer keys. */
static bool
takes_prefix(const struct method *method)
{
	for (const struct param *param = method->params; param->name != NULL; param++)
		if (param->type == PARAM_PREFIX)
			return true;
	return false;
}

/* The caller may have some of the keys, but not all that were asked for. */
static enum err
deny_rest(struct call *call, const struct control_rule *rule)
{
	return failure_set(&call->failure, ERR_DENIED,
		"the rule \"%.80s\" does not cover all of these keys; use the prefix "
		"\"%.80s\"",
		rule->text, rule->prefix);
}

/* --- checking --- */

/* Checks the right to all keys that begin with `keys`, which may be a whole key. */
static enum err
check_keys(struct call *call, enum access access, struct bytes keys)
{
	const struct caller *caller = call->caller;
	const struct control_rule *narrower = NULL;

	for (size_t i = 0; i < caller->rule_count; i++) {
		const struct control_rule *rule = caller->rules[i];
		uint8_t space[PREFIX_SIZE];
		struct bytes prefix = prefix_complete(
			call_node(call), bytes_of_string(rule->prefix), space);

		if (rule->access < access)
			continue;
		if (bytes_has_prefix(keys, prefix))
			return ERR_OK;
		if (narrower == NULL && takes_prefix(call->method) &&
			bytes_has_prefix(prefix, keys))
			narrower = rule;
	}
	return narrower != NULL ? deny_rest(call, narrower) : deny(call, access, keys);
}

static enum err
check_key(struct call *call, enum access access, struct bytes key)
{
	uint8_t space[FULL_KEY_SIZE];

	return check_keys(call, access, node_full_key(call_node(call), key, space));
}

static enum err
check_prefix(struct call *call, enum access access, const json_t *prefix)
{
	uint8_t space[PREFIX_SIZE];

	return check_keys(call, access,
		prefix_complete(call_node(call),
			bytes_of(json_string_value(prefix), json_string_length(prefix)),
			space));
}

/* Checks all keys that the params name. */
static enum err
check_named(struct call *call, enum access access)
{
	const struct args *args = &call->args;
	size_t count = json_array_size(args->prefix);
	enum err err = ERR_OK;

	if (args->key.data != NULL)
		err = check_key(call, access, args->key);
	if (err == ERR_OK && args->gone.data != NULL)
		err = check_key(call, access, args->gone);
	if (err == ERR_OK && args->fact.data != NULL)
		err = check_keys(call, access, bytes_of_string("@"));
	if (err == ERR_OK && json_is_string(args->prefix))
		err = check_prefix(call, access, args->prefix);
	for (size_t i = 0; i < count && err == ERR_OK; i++)
		err = check_prefix(call, access, json_array_get(args->prefix, i));
	return err;
}

static bool
names_keys(const struct args *args)
{
	return args->key.data != NULL || args->gone.data != NULL ||
	       args->fact.data != NULL || args->prefix != NULL;
}

enum err
access_check(struct call *call)
{
	enum access access = call->method->access;

	if (call->read_only && access >= ACCESS_WRITE) {
		failure_set(&call->failure, ERR_DENIED,
			"%s is not allowed on the read-only socket",
			call->method->name);
		call->failure.reason = "read_only";
		return ERR_DENIED;
	}
	if (call->caller->may_all)
		return ERR_OK;
	if (names_keys(&call->args) && access < ACCESS_ADMIN)
		return check_named(call, access > ACCESS_READ ? access : ACCESS_READ);
	/* Each rule allows to read something, and so to see the status. */
	if (access == ACCESS_STATUS && call->caller->rule_count > 0)
		return ERR_OK;
	return check_keys(call, access, (struct bytes){0});
}

/* --- telling --- */

static void
write_right(struct reply *reply, enum access access, const char *prefix)
{
	reply_open(reply, NULL, '{');
	reply_text(reply, "access", access_name(access));
	reply_text(reply, "prefix", prefix);
	reply_close(reply, '}');
}

void
access_write(const struct call *call, struct reply *reply)
{
	const struct caller *caller = call->caller;
	enum access most = call->read_only ? ACCESS_READ : ACCESS_ADMIN;

	reply_open(reply, "access", '[');
	if (caller->may_all)
		write_right(reply, most, "");
	for (size_t i = 0; i < caller->rule_count; i++) {
		const struct control_rule *rule = caller->rules[i];

		write_right(
			reply, rule->access < most ? rule->access : most, rule->prefix);
	}
	reply_close(reply, ']');
}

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

/* For the quoted rules, and for the count of the others after them. */
#define RULES_LEN_MAX 96
#define RULES_SIZE (RULES_LEN_MAX + 32)

/* Writes the configured rules that are about the caller, as many as fit in whole. */
static void
list_rules(const struct caller *caller, char text[RULES_SIZE])
{
	size_t count = 0;
	size_t len = 0;
	size_t i = 0;

	while (count < caller->rule_count && !caller->rules[count]->is_builtin)
		count++;
	for (; i < count; i++) {
		size_t added = (size_t)snprintf(text + len, RULES_SIZE - len,
			"%s\"%s\"", i == 0 ? "only " : ", ", caller->rules[i]->text);

		if (len + added > RULES_LEN_MAX)
			break;
		len += added;
	}
	if (count == 0)
		snprintf(text, RULES_SIZE, "none");
	else if (i == 0)
		snprintf(text, RULES_SIZE, "%zu other rule%s", count,
			count > 1 ? "s" : "");
	else if (i < count)
		snprintf(text + len, RULES_SIZE - len, " and %zu more", count - i);
}

/* Returns the built-in rule of the least group that has the access, or NULL. */
static const struct control_rule *
find_group_rule(const struct control_rules *rules, enum access access)
{
	const struct control_rule *least = nullptr;

	for (size_t i = 0; i < rules->count; i++) {
		const struct control_rule *rule = &rules->items[i];

		if (rule->is_builtin && rule->whom == RULE_FOR_GROUP &&
			rule->access >= access &&
			(least == nullptr || rule->access < least->access))
			least = rule;
	}
	return least;
}

#define ADVICE_SIZE 128

/* Writes how to get the access to all keys without a new rule. */
static void
advise(const struct call *call, enum access access, char text[ADVICE_SIZE])
{
	const struct control_rule *rule =
		find_group_rule(&call->control->settings.rules, access);
	const char *name;

	if (rule == nullptr) {
		snprintf(text, ADVICE_SIZE, "use sudo");
		return;
	}
	name = strchr(rule->text, ':') + 1;
	snprintf(text, ADVICE_SIZE, "use sudo, or join the group %.*s%s",
		(int)strcspn(name, " "), name,
		rule->id == RULE_ID_NONE ? " (create it, then run rumor reload)" : "");
}

/* A rule is suggested only where there are some, since the first one would displace the
 * defaults. */
static enum err
deny(struct call *call, enum access access, struct bytes keys)
{
	const struct control_rules *all = &call->control->settings.rules;
	uintmax_t uid = call->caller->uid;
	struct bytes prefix = suggested_prefix(keys);
	char advice[ADVICE_SIZE];
	char rules[RULES_SIZE];

	advise(call, access, advice);
	if (all->count > 0 && all->items[0].is_builtin)
		return failure_set(&call->failure, ERR_DENIED,
			"%s is denied to user %ju; %s", call->method->name, uid,
			advice);
	list_rules(call->caller, rules);
	return failure_set(&call->failure, ERR_DENIED,
		"%s requires a rule like \"user:%ju %s%s%.*s\" in control.rules, which "
		"has %s for user %ju; otherwise %s",
		call->method->name, uid, access_name(access), prefix.len > 0 ? " " : "",
		(int)(prefix.len < 60 ? prefix.len : 60),
		prefix.len > 0 ? (const char *)prefix.data : "", rules, uid, advice);
}

/* Whether the caller can ask for fewer keys. */
static bool
takes_prefix(const struct method *method)
{
	for (const struct param *param = method->params; param->name != NULL; param++)
		if (param->type == PARAM_PREFIX || param->type == PARAM_ONE_PREFIX)
			return true;
	return false;
}

/* The caller may have some of the keys, but not all that were asked for. */
static enum err
deny_rest(struct call *call, enum access access, const struct control_rule *rule)
{
	char advice[ADVICE_SIZE];

	advise(call, access, advice);
	return failure_set(&call->failure, ERR_DENIED,
		"the rule \"%.80s\" does not cover all of these keys; use the prefix "
		"\"%.80s\"; otherwise %s",
		rule->text, rule->prefix, advice);
}

static enum err
deny_by_rule(struct call *call, const struct control_rule *denial)
{
	return failure_set(&call->failure, ERR_DENIED,
		"%s is denied to user %ju by the rule \"%.120s\" in control.rules%s%s",
		call->method->name, (uintmax_t)call->caller->uid, denial->text,
		denial->whom != RULE_FOR_ALL && denial->id == RULE_ID_NONE
			? ", which applies to all because its name is unknown"
			: "",
		call->args.key.data == NULL && takes_prefix(call->method)
			? "; use a prefix that does not include these keys"
			: "");
}

/* --- checking --- */

static struct bytes
prefix_of(const struct call *call, const struct control_rule *rule,
	uint8_t space[PREFIX_SIZE])
{
	return prefix_complete(call_node(call), bytes_of_string(rule->prefix), space);
}

/* Whether a rule allows the access, or with ACCESS_STATUS anything, to any key. */
static bool
has_grant(const struct caller *caller, enum access access)
{
	for (size_t i = 0; i < caller->rule_count; i++)
		if (!caller->rules[i]->denies && caller->rules[i]->access >= access)
			return true;
	return false;
}

static bool
is_exception(const struct call *call, const struct control_rule *rule,
	const struct control_rule *denial)
{
	static const int ranks[] = {
		[RULE_FOR_ALL] = 0, [RULE_FOR_GROUP] = 1, [RULE_FOR_USER] = 2};
	uint8_t spaces[2][PREFIX_SIZE];
	struct bytes allowed = prefix_of(call, rule, spaces[0]);
	struct bytes denied = prefix_of(call, denial, spaces[1]);
	int rank = ranks[rule->whom] - ranks[denial->whom];

	return !rule->denies && bytes_has_prefix(allowed, denied) && rank >= 0 &&
	       (rank > 0 || allowed.len > denied.len);
}

/* Whether an exception covers `keys`, a key or prefix within the denied one. */
static bool
is_excepted(const struct call *call, enum access access,
	const struct control_rule *denial, struct bytes keys)
{
	const struct caller *caller = call->caller;
	uint8_t space[PREFIX_SIZE];

	for (size_t i = 0; i < caller->rule_count; i++) {
		const struct control_rule *rule = caller->rules[i];

		if (rule->access >= access && is_exception(call, rule, denial) &&
			bytes_has_prefix(keys, prefix_of(call, rule, space)))
			return true;
	}
	return false;
}

/* Which keys a request is about. */
enum extent {
	EXTENT_KEY,
	EXTENT_PREFIX,
	EXTENT_FACT, /* the param `fact` of every node; the prefix is "@" */
};

/* Whether a denied prefix that is longer than `keys` has some of them. */
static bool
reaches_into(const struct call *call, struct bytes keys, enum extent extent,
	struct bytes denied)
{
	const uint8_t *slash;

	if (extent == EXTENT_KEY || !bytes_has_prefix(denied, keys))
		return false;
	if (extent == EXTENT_PREFIX)
		return true;
	slash = memchr(denied.data, '/', denied.len);
	return slash == NULL ||
	       bytes_has_prefix(call->args.fact,
		       bytes_of(slash + 1,
			       (size_t)(denied.data + denied.len - slash) - 1));
}

/* Returns the first rule that denies the access to any of the keys, or NULL. */
static const struct control_rule *
find_denial(const struct call *call, enum access access, struct bytes keys,
	enum extent extent)
{
	const struct caller *caller = call->caller;

	for (size_t i = 0; i < caller->rule_count; i++) {
		const struct control_rule *rule = caller->rules[i];
		uint8_t space[PREFIX_SIZE];
		struct bytes denied;

		if (!rule->denies || rule->access > access)
			continue;
		denied = prefix_of(call, rule, space);
		if (bytes_has_prefix(keys, denied)
				? !is_excepted(call, access, rule, keys)
				: reaches_into(call, keys, extent, denied) &&
					  !is_excepted(call, access, rule, denied))
			return rule;
	}
	return nullptr;
}

/* Whether one rule allows the access to all of the keys. If not, `*ret_narrower` is a
 * configured one that allows it to some, or NULL. */
static bool
is_granted(const struct call *call, enum access access, struct bytes keys,
	const struct control_rule **ret_narrower)
{
	const struct caller *caller = call->caller;

	*ret_narrower = nullptr;
	for (size_t i = 0; i < caller->rule_count; i++) {
		const struct control_rule *rule = caller->rules[i];
		uint8_t space[PREFIX_SIZE];
		struct bytes prefix = prefix_of(call, rule, space);

		if (rule->denies || rule->access < access)
			continue;
		if (bytes_has_prefix(keys, prefix))
			return true;
		if (*ret_narrower == NULL && !rule->is_builtin &&
			bytes_has_prefix(prefix, keys))
			*ret_narrower = rule;
	}
	return false;
}

static enum err
check_keys(struct call *call, enum access access, struct bytes keys, enum extent extent)
{
	const struct control_rule *rule;

	if (!is_granted(call, access, keys, &rule))
		return rule != NULL && takes_prefix(call->method)
			       ? deny_rest(call, access, rule)
			       : deny(call, access, keys);
	rule = find_denial(call, access, keys, extent);
	return rule != NULL ? deny_by_rule(call, rule) : ERR_OK;
}

static enum err
check_key(struct call *call, enum access access, struct bytes key)
{
	uint8_t space[FULL_KEY_SIZE];

	return check_keys(
		call, access, node_full_key(call_node(call), key, space), EXTENT_KEY);
}

static enum err
check_prefix(struct call *call, enum access access, const json_t *prefix)
{
	uint8_t space[PREFIX_SIZE];

	return check_keys(call, access,
		prefix_complete(call_node(call),
			bytes_of(json_string_value(prefix), json_string_length(prefix)),
			space),
		EXTENT_PREFIX);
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
		err = check_keys(call, access, bytes_of_string("@"), EXTENT_FACT);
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

/* Old values may be secrets that have been replaced for that reason. */
static bool
is_about_history(const struct method *method)
{
	return bytes_has_prefix(
		bytes_of_string(method->name), bytes_of_string("history."));
}

enum access
access_required(const struct control_settings *settings, const struct method *method)
{
	if (settings->history_needs_write && is_about_history(method) &&
		method->access < ACCESS_WRITE)
		return ACCESS_WRITE;
	return method->access;
}

static bool
is_admin(const struct caller *caller)
{
	return caller->may_all || has_grant(caller, ACCESS_ADMIN);
}

bool
access_may_read_all(const struct call *call)
{
	const struct bytes all = {0};
	const struct control_rule *narrower;

	return is_admin(call->caller) ||
	       (is_granted(call, ACCESS_READ, all, &narrower) &&
		       find_denial(call, ACCESS_READ, all, EXTENT_PREFIX) == NULL);
}

enum err
access_check(struct call *call)
{
	enum access access = access_required(&call->control->settings, call->method);

	if (call->read_only &&
		(access >= ACCESS_WRITE || is_about_history(call->method))) {
		return failure_set_as(&call->failure, ERR_DENIED, "read_only",
			"%s is not allowed on the read-only socket",
			call->method->name);
	}
	if (is_admin(call->caller))
		return ERR_OK;
	if (names_keys(&call->args) && access < ACCESS_ADMIN)
		return check_named(call, access > ACCESS_READ ? access : ACCESS_READ);
	/* Whoever may read something may see the status. */
	if (access == ACCESS_STATUS && has_grant(call->caller, ACCESS_STATUS))
		return ERR_OK;
	return check_keys(call, access, (struct bytes){0}, EXTENT_PREFIX);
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

static void
write_denial(
	const struct call *call, const struct control_rule *denial, struct reply *reply)
{
	const struct caller *caller = call->caller;

	reply_open(reply, NULL, '{');
	reply_text(reply, "access", access_name(denial->access));
	reply_text(reply, "prefix", denial->prefix);
	reply_open(reply, "except", '[');
	for (size_t i = 0; i < caller->rule_count; i++)
		if (is_exception(call, caller->rules[i], denial))
			write_right(reply, caller->rules[i]->access,
				caller->rules[i]->prefix);
	reply_close(reply, ']');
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

		if (!rule->denies)
			write_right(reply, rule->access < most ? rule->access : most,
				rule->prefix);
	}
	reply_close(reply, ']');
	reply_open(reply, "denied", '[');
	for (size_t i = 0; i < caller->rule_count; i++)
		if (caller->rules[i]->denies && !has_grant(caller, ACCESS_ADMIN))
			write_denial(call, caller->rules[i], reply);
	reply_close(reply, ']');
}

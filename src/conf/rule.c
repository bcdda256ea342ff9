/* SPDX-License-Identifier: MIT */
#include "conf/rule.h"

#include <assert.h>
#include <grp.h>
#include <pwd.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "conf/value.h"
#include "gossip/settings.h"

/* Longer than the name of any user or group. */
#define NAME_SIZE 256

#define FORM "WHO RIGHT [PREFIX], such as `user:alice write app/`"

#define DAEMON_USER "rumord"

static const char *const permanent_rules[] = {
	"group:rumord-read read",
	"group:rumord-write write",
};

static const char *const default_rules[] = {
	"group:rumord admin",
	"all read service/",
};

/* Reads the word at `*at`, and moves that to what follows it. */
static struct bytes
next_word(const char **at)
{
	struct bytes word = bytes_of(*at, strcspn(*at, " "));

	*at += word.len;
	*at += strspn(*at, " ");
	return word;
}

static bool
is(struct bytes word, const char *text)
{
	return bytes_equal(word, bytes_of_string(text));
}

/* Whether the word begins so and goes on. */
static bool
begins(struct bytes word, const char *start)
{
	return !is(word, start) && bytes_has_prefix(word, bytes_of_string(start));
}

static bool
read_whom(struct bytes word, struct control_rule *rule)
{
	if (is(word, "all"))
		rule->whom = RULE_FOR_ALL;
	else if (begins(word, "user:"))
		rule->whom = RULE_FOR_USER;
	else if (begins(word, "group:"))
		rule->whom = RULE_FOR_GROUP;
	else
		return false;
	return word.len < NAME_SIZE;
}

static bool
read_access(struct bytes word, struct control_rule *rule)
{
	rule->denies = is(word, "deny") || is(word, "deny-write");
	if (is(word, "read") || is(word, "deny"))
		rule->access = ACCESS_READ;
	else if (is(word, "write") || is(word, "deny-write"))
		rule->access = ACCESS_WRITE;
	else if (is(word, "admin"))
		rule->access = ACCESS_ADMIN;
	else
		return false;
	return true;
}

enum err
rule_parse(const char *text, struct control_rule *ret_rule, char *reason)
{
	struct control_rule rule = {.text = text, .id = RULE_ID_NONE};
	const char *wrong = NULL;

	rule.prefix = text;
	if (!read_whom(next_word(&rule.prefix), &rule))
		wrong = "must begin with user:NAME, group:NAME or all; expected " FORM;
	else if (!read_access(next_word(&rule.prefix), &rule))
		wrong = "must grant read, write or admin, or be deny or deny-write; "
			"expected " FORM;
	else if (rule.access == ACCESS_ADMIN && rule.prefix[0] != '\0')
		wrong = "has a prefix, but admin applies to all keys";
	else if (strchr(rule.prefix, ' ') != NULL)
		wrong = "has more than one prefix; write one rule per prefix";
	else if (strlen(rule.prefix) > KEY_LEN_MAX ||
		 bytes_has_control(bytes_of_string(rule.prefix)))
		wrong = "has a prefix that no key can match";
	else if (rule.denies && rule.prefix[0] != '\0' &&
		 rule.prefix[strlen(rule.prefix) - 1] == '*')
		wrong = "has a pattern, which would deny nothing; omit the `*`";
	else if (rule.denies && rule.prefix[0] != '\0' &&
		 strchr(";]", rule.prefix[strlen(rule.prefix) - 1]) != nullptr)
		wrong = "ends in punctuation, so it would deny nothing; remove that";
	if (wrong != NULL) {
		snprintf(reason, CONF_REASON_SIZE, "`%.60s` %s", text, wrong);
		return ERR_INVALID;
	}
	*ret_rule = rule;
	return ERR_OK;
}

static bool
read_number(const char *name, uint32_t *ret_id)
{
	char *end;
	unsigned long number = strtoul(name, &end, 10);

	if (name[strspn(name, "0123456789")] != '\0' || number >= RULE_ID_NONE)
		return false;
	*ret_id = (uint32_t)number;
	return true;
}

enum err
rule_resolve(struct control_rule *rule)
{
	char name[NAME_SIZE];
	const char *colon = strchr(rule->text, ':');

	if (rule->whom == RULE_FOR_ALL)
		return ERR_OK;
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(colon + 1, " "), colon + 1);
	if (read_number(name, &rule->id))
		return ERR_OK;
	if (rule->whom == RULE_FOR_USER) {
		const struct passwd *user = getpwnam(name);

		rule->id = user != NULL ? user->pw_uid : RULE_ID_NONE;
	} else {
		const struct group *group = getgrnam(name);

		rule->id = group != NULL ? group->gr_gid : RULE_ID_NONE;
	}
	return rule->id != RULE_ID_NONE ? ERR_OK : ERR_NOT_FOUND;
}

/* --- built-in rules --- */

static bool
is_private(const struct control_settings *settings)
{
	const struct passwd *user;

	if (settings->read_only_path[0] != '\0' || geteuid() == 0)
		return false;
	user = getpwnam(DAEMON_USER);
	return user == nullptr || user->pw_uid != geteuid();
}

static struct control_rule
builtin_rule(const char *text)
{
	char reason[CONF_REASON_SIZE];
	struct control_rule rule;
	enum err err = rule_parse(text, &rule, reason);

	assert(err == ERR_OK);
	/* A container may lack the groups. */
	(void)rule_resolve(&rule);
	rule.is_builtin = true;
	return rule;
}

/* A daemon without the socket for all users is not meant for them. */
static bool
is_offered(const struct control_settings *settings, const struct control_rule *rule)
{
	return rule->whom != RULE_FOR_ALL || settings->read_only_path[0] != '\0';
}

static void
append(struct control_rules *rules, struct control_rule rule)
{
	rules->items = mem_resize(rules->items, rules->count + 1, sizeof(rule));
	rules->items[rules->count++] = rule;
}

void
rules_add_builtin(struct control_settings *settings)
{
	struct control_rules *rules = &settings->rules;
	bool has_defaults = rules->count == 0;

	if (is_private(settings))
		return;
	for (size_t i = 0; i < countof(permanent_rules); i++)
		append(rules, builtin_rule(permanent_rules[i]));
	for (size_t i = 0; i < countof(default_rules) && has_defaults; i++) {
		struct control_rule rule = builtin_rule(default_rules[i]);

		if (is_offered(settings, &rule))
			append(rules, rule);
	}
}

static bool
names_subject(const struct control_rules *rules, const struct control_rule *rule)
{
	for (size_t i = 0; i < rules->count; i++)
		if (rules->items[i].whom == rule->whom &&
			rules->items[i].id == rule->id)
			return true;
	return false;
}

const char *
rules_next_displaced(const struct control_settings *settings, size_t *cursor)
{
	if (settings->rules.count == 0 || is_private(settings))
		return nullptr;
	while (*cursor < countof(default_rules)) {
		struct control_rule rule = builtin_rule(default_rules[(*cursor)++]);
		bool has_subject = rule.whom == RULE_FOR_ALL || rule.id != RULE_ID_NONE;

		if (has_subject && is_offered(settings, &rule) &&
			!names_subject(&settings->rules, &rule))
			return rule.text;
	}
	return nullptr;
}

/* --- lists --- */

size_t
rules_count_configured(const struct control_rules *rules)
{
	size_t count = rules->count;

	while (count > 0 && rules->items[count - 1].is_builtin)
		count--;
	return count;
}

static bool
has_same_words(const char *text, const char *other)
{
	while (*text != '\0' || *other != '\0')
		if (!bytes_equal(next_word(&text), next_word(&other)))
			return false;
	return true;
}

bool
rules_contain(const struct control_rules *rules, const char *text)
{
	for (size_t i = 0; i < rules->count; i++)
		if (has_same_words(rules->items[i].text, text))
			return true;
	return false;
}

void
rules_fini(struct control_rules *rules)
{
	free(rules->items);
	free(rules->text);
}

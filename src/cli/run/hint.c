/* SPDX-License-Identifier: MIT */
#include "cli/run/hint.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/report.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/prefix.h"

#define TIMEOUT_MS 250

/* Returns NULL if that fails. */
static struct rumor *
open_probe(const struct invocation *invocation)
{
	struct rumor *rumor = NULL;
	const char *path = invocation_given(invocation, "socket");

	return rumor_open(path, TIMEOUT_MS, &rumor) == RUMOR_OK ? rumor : NULL;
}

/* Returns as prefix_probe(). */
static enum rumor_result
probe(struct rumor *rumor, enum hint_kind kind, const char *text)
{
	if (rumor == NULL || strcmp(rumor_error_reason(rumor), "timeout") == 0 ||
		strcmp(rumor_error_reason(rumor), "not_ready") == 0)
		return RUMOR_UNREACHABLE;
	return kind == HINT_PREFIX ? prefix_probe(rumor, text) : key_probe(rumor, text);
}

static bool
matches(struct rumor *rumor, enum hint_kind kind, const char *text)
{
	return probe(rumor, kind, text) == RUMOR_OK;
}

/* --- spellings --- */

static bool
ends_with(const char *text, char character)
{
	return text[0] != '\0' && text[strlen(text) - 1] == character;
}

bool
hint_has_empty_part(const char *key)
{
	return key[0] == '/' || ends_with(key, '/') || strstr(key, "//") != NULL;
}

/* Returns the text with one leading slash, and without a doubled one. A key also loses
 * a final slash, and a prefix a final "*". */
static char *
make_absolute(enum hint_kind kind, const char *text)
{
	char *path = mem_new(strlen(text) + 2);
	size_t len = 1;

	path[0] = '/';
	if (strncmp(text, "./", 2) == 0)
		text++;
	for (; *text != '\0'; text++)
		if (*text != '/' || path[len - 1] != '/')
			path[len++] = *text;
	if (len > 1 && path[len - 1] == (kind == HINT_KEY ? '/' : '*'))
		path[len - 1] = '\0';
	return path;
}

/* Returns advice if another spelling matches, or NULL. */
static char *
advise_spelling(struct rumor *rumor, enum hint_kind kind, const char *text)
{
	char *path = make_absolute(kind, text);
	const char *spellings[] = {path + 1, path};
	char *advice = NULL;

	for (size_t i = 0; i < 2 && advice == NULL; i++) {
		if (strcmp(spellings[i], text) == 0 ||
			!matches(rumor, kind, spellings[i]))
			continue;
		/* To "apps/$APP/", the advice "apps/" would be all applications. */
		if (strlen(text) > 1 && strcmp(text + strlen(text) - 2, "//") == 0)
			advice = mem_copy_string("it " HINT_EMPTY_PART);
		else if (spellings[i][0] == '\0')
			advice = mem_copy_string(
				"keys need no leading slash; see rumor list");
		else
			advice = mem_format("did you mean %s?", spellings[i]);
	}
	free(path);
	return advice;
}

static const char *
subtree_command(const char *name)
{
	if (strcmp(name, "del") == 0)
		return "del --prefix";
	return strcmp(name, "watch") == 0 ? "watch" : "list";
}

/* Returns advice if a key was taken for a prefix or the reverse, or NULL. */
static char *
advise_kind(const struct invocation *invocation, struct rumor *rumor,
	enum hint_kind kind, const char *text)
{
	size_t len = strlen(text);
	char *advice = NULL;

	while (len > 0 && strchr("/*", text[len - 1]) != NULL)
		len--;

	char *other = mem_format("%.*s%s", (int)len, text, kind == HINT_KEY ? "/" : "");

	if (kind == HINT_PREFIX && matches(rumor, HINT_KEY, other))
		advice = mem_format("did you mean the key %s?", other);
	if (kind == HINT_KEY && matches(rumor, HINT_PREFIX, other))
		advice = mem_format("for the keys below it, use rumor %s %s",
			subtree_command(invocation->command->name), other);
	free(other);
	return advice;
}

/* --- messages --- */

static const char *
absence_text(enum hint_kind kind)
{
	return kind == HINT_KEY ? "no such key:" : "no key begins with";
}

enum rumor_result
hint_report_absent(
	const struct invocation *invocation, enum hint_kind kind, const char *text)
{
	if (invocation_given(invocation, "allow-empty") != NULL) {
		hint_warn_if_misspelled(invocation, kind, text);
		return RUMOR_OK;
	}
	if (text[0] == '\0')
		return report(RUMOR_NEGATIVE, "no keys found");
	if (kind == HINT_PREFIX && strchr(text, '*') != NULL)
		return report(RUMOR_NEGATIVE,
			"no key begins with %s; prefixes are not patterns, so omit the "
			"*",
			text);

	struct rumor *rumor = open_probe(invocation);
	char *advice = advise_spelling(rumor, kind, text);

	if (advice == NULL)
		advice = advise_kind(invocation, rumor, kind, text);
	report_note("%s %s%s%s", absence_text(kind), text, advice != NULL ? "; " : "",
		advice != NULL ? advice : "");
	free(advice);
	rumor_close(rumor);
	return RUMOR_NEGATIVE;
}

/* A script may well treat both a key and its subtree as optional. */
static bool
can_mean_other_kind(
	const struct invocation *invocation, enum hint_kind kind, const char *text)
{
	return kind == HINT_KEY ? ends_with(text, '/') || ends_with(text, '*')
				: invocation_given(invocation, "allow-empty") == NULL;
}

/* Returns advice if the text matches nothing, but something like it does; else NULL. */
static char *
advise_if_misspelled(
	const struct invocation *invocation, enum hint_kind kind, const char *text)
{
	struct rumor *rumor = open_probe(invocation);
	char *advice = advise_spelling(rumor, kind, text);

	if (advice == NULL && can_mean_other_kind(invocation, kind, text))
		advice = advise_kind(invocation, rumor, kind, text);
	if (advice != NULL && probe(rumor, kind, text) != RUMOR_NEGATIVE) {
		free(advice);
		advice = NULL;
	}
	rumor_close(rumor);
	return advice;
}

enum rumor_result
hint_check_spelling(
	const struct invocation *invocation, enum hint_kind kind, const char *text)
{
	char *advice = advise_if_misspelled(invocation, kind, text);

	if (advice == NULL)
		return RUMOR_OK;
	report_note("%s %s; %s", absence_text(kind), text, advice);
	free(advice);
	return RUMOR_INVALID;
}

void
hint_warn_if_misspelled(
	const struct invocation *invocation, enum hint_kind kind, const char *text)
{
	(void)hint_check_spelling(invocation, kind, text);
}

enum rumor_result
hint_check_removal(
	const struct invocation *invocation, const char *verb, const char *prefix)
{
	if (prefix[0] == '\0')
		return report_usage(
			invocation, "an empty prefix would %s every key", verb);
	if (prefix_is_open(prefix) || ends_with(prefix, '/'))
		return RUMOR_OK;

	struct rumor *rumor = open_probe(invocation);
	char *subtree = mem_format("%s/", prefix);
	enum rumor_result result = RUMOR_OK;

	if (matches(rumor, HINT_PREFIX, subtree))
		result = report_usage(invocation,
			"%s is a whole name, but would also %s longer ones; use %s",
			prefix, verb, subtree);
	free(subtree);
	rumor_close(rumor);
	return result;
}

enum rumor_result
hint_check_subtree(const struct invocation *invocation, const char *prefix)
{
	struct rumor *rumor = open_probe(invocation);
	char *subtree = prefix_close(prefix);
	bool is_part_of_names = probe(rumor, HINT_PREFIX, subtree) == RUMOR_NEGATIVE &&
				probe(rumor, HINT_KEY, prefix) == RUMOR_NEGATIVE &&
				matches(rumor, HINT_PREFIX, prefix);

	if (is_part_of_names)
		report_note(
			"no key is %s or below %s; for the others that begin with it, "
			"give their names from rumor list --keys %s",
			prefix, subtree, prefix);
	free(subtree);
	rumor_close(rumor);
	return is_part_of_names ? RUMOR_NEGATIVE : RUMOR_OK;
}

/* Whether keys with the same first part exist only without the leading slash. */
static bool
has_stray_root(const struct invocation *invocation, const char *key)
{
	struct rumor *rumor = open_probe(invocation);
	char *root = mem_format("%.*s", (int)strcspn(key + 1, "/") + 2, key);
	enum hint_kind kind = ends_with(root, '/') ? HINT_PREFIX : HINT_KEY;
	bool is_stray = probe(rumor, kind, root) == RUMOR_NEGATIVE &&
			matches(rumor, kind, root + 1);

	free(root);
	rumor_close(rumor);
	return is_stray;
}

enum rumor_result
hint_check_new_key(struct invocation *invocation)
{
	const char *key = invocation->operands[0];
	const char *rest = key + (key[0] == '/');

	/* A URL is meant as it is. */
	if (!hint_has_empty_part(key) || strstr(key, "://") != NULL ||
		invocation_given(invocation, "allow-empty") != NULL)
		return RUMOR_OK;
	if (rest[0] != '\0' && !hint_has_empty_part(rest))
		return has_stray_root(invocation, key)
			       ? report_usage(invocation,
					 "the leading slash would be part of the key "
					 "%s; did you mean %s?",
					 key, rest)
			       : RUMOR_OK;

	json_auto_t *params = json_pack("{ss}", "key", key);
	json_auto_t *item = nullptr;
	enum rumor_result result = daemon_ask(invocation, "kv.get", params, &item);

	return result == RUMOR_NEGATIVE
		       ? report_usage(invocation, "the key %s " HINT_EMPTY_PART, key)
		       : result;
}

bool
hint_names_program(const char *operand)
{
	char *word = mem_format("%.*s", (int)strcspn(operand, " "), operand);
	bool is_program = getenv("PATH") != NULL && child_is_runnable(word);

	free(word);
	return is_program;
}

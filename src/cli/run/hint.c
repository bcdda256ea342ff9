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
	json_auto_t *item = nullptr;

	if (rumor == NULL || strcmp(rumor_error_reason(rumor), "timeout") == 0 ||
		strcmp(rumor_error_reason(rumor), "not_ready") == 0)
		return RUMOR_UNREACHABLE;
	if (kind == HINT_PREFIX)
		return prefix_probe(rumor, text);

	return probe_result(
		daemon_try(rumor, "kv.get", json_pack("{ss}", "key", text), &item));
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
		advice =
			spellings[i][0] != '\0'
				? mem_format("did you mean %s?", spellings[i])
				: mem_copy_string(
					  "keys need no leading slash; see rumor list");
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

void
hint_warn_if_misspelled(
	const struct invocation *invocation, enum hint_kind kind, const char *text)
{
	struct rumor *rumor = open_probe(invocation);
	char *advice = advise_spelling(rumor, kind, text);

	if (advice == NULL && can_mean_other_kind(invocation, kind, text))
		advice = advise_kind(invocation, rumor, kind, text);
	if (advice != NULL && probe(rumor, kind, text) == RUMOR_NEGATIVE)
		report_note("warning: %s %s; %s", absence_text(kind), text, advice);
	free(advice);
	rumor_close(rumor);
}

/* Whether keys with the same first part exist only without the leading slash. */
static bool
has_stray_root(struct rumor *rumor, const char *key)
{
	char *root = mem_format("%.*s", (int)strcspn(key + 1, "/") + 2, key);
	enum hint_kind kind = ends_with(root, '/') ? HINT_PREFIX : HINT_KEY;
	bool is_stray = probe(rumor, kind, root) == RUMOR_NEGATIVE &&
			matches(rumor, kind, root + 1);

	free(root);
	return is_stray;
}

void
hint_warn_of_new_key(const struct invocation *invocation, const char *key)
{
	/* A URL is meant as it is. */
	if (!hint_has_empty_part(key) || strstr(key, "://") != NULL)
		return;

	struct rumor *rumor = open_probe(invocation);
	bool is_new = probe(rumor, HINT_KEY, key) == RUMOR_NEGATIVE;

	if (is_new && hint_has_empty_part(key + (key[0] == '/')))
		report_note("warning: the key %s has an empty part; check for an extra "
			    "slash "
			    "or an unset variable",
			key);
	else if (is_new && has_stray_root(rumor, key))
		report_note("warning: the leading slash is part of the key %s; did you "
			    "mean %s?",
			key, key + 1);
	rumor_close(rumor);
}

bool
hint_names_program(const char *operand)
{
	char *word = mem_format("%.*s", (int)strcspn(operand, " "), operand);
	bool is_program = getenv("PATH") != NULL && child_is_runnable(word);

	free(word);
	return is_program;
}

/* --- overreach --- */

void
overreach_note(struct overreach *overreach, const char *key)
{
	char next = prefix_strip(overreach->prefix, key)[0];

	if (next == '/')
		overreach->has_subtree = true;
	else if (next != '\0' && overreach->sibling == NULL)
		overreach->sibling = mem_copy_string(key);
}

void
overreach_finish(struct overreach *overreach, bool advises_revert)
{
	if (overreach->has_subtree && overreach->sibling != NULL &&
		prefix_is_open(overreach->prefix))
		report_note(
			"warning: the prefix %s also matches keys such as %s; use %s/ "
			"for "
			"the subtree alone%s",
			overreach->prefix, overreach->sibling, overreach->prefix,
			advises_revert ? ", and rumor revert to restore a key" : "");
	free(overreach->sibling);
}

/* SPDX-License-Identifier: MIT */
#include "cli/exec/environment.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/exec/protected.h"
#include "cli/run/events.h"
#include "release/format/layout.h"

/* The limits of Linux for one variable with its NUL, and for all of them. */
#define VARIABLE_SIZE_MAX ((size_t)128 << 10)
#define TOTAL_SIZE_MAX ((size_t)6 << 20)

bool
environment_is_name(const char *name)
{
	const char *at = name;

	while (isalnum((unsigned char)*at) || *at == '_')
		at++;
	return at > name && *at == '\0' && !isdigit((unsigned char)name[0]);
}

/* All facts of a node include those that rumor itself writes. As variables, each query
 * and each release would restart the program. */
static bool
selects(const char *prefix, const char *key)
{
	size_t len = strlen(prefix);

	if (strncmp(key, prefix, len) != 0)
		return false;
	if (key[0] != '@' || strchr(key, '/') != key + len - 1)
		return true;

	struct bytes fact = bytes_of_string(key + len);

	return !bytes_has_prefix(fact, bytes_of_string(ANSWER_FACT)) &&
	       !bytes_has_prefix(fact, bytes_of_string(RELEASE_ROOT));
}

/* Returns `prefix_count` if none fits. */
static size_t
find_prefix(const struct environment_rules *rules, const char *key)
{
	size_t best = rules->prefix_count;
	size_t best_len = 0;

	for (size_t i = 0; i < rules->prefix_count; i++) {
		size_t len = strlen(rules->prefixes[i]);

		if (len >= best_len && selects(rules->prefixes[i], key)) {
			best = i;
			best_len = len;
		}
	}
	return best;
}

static char *
make_name(const struct environment_rules *rules, const char *rest)
{
	char *name = mem_copy_string(rest);

	for (char *at = name; *at != '\0'; at++) {
		if (rules->upcases)
			*at = (char)toupper((unsigned char)*at);
		if (rules->sanitizes && !isalnum((unsigned char)*at))
			*at = '_';
	}
	return name;
}

static bool
is_allowed(const struct environment_rules *rules, const char *name)
{
	for (size_t i = 0; i < json_array_size(rules->allowed); i++)
		if (strcmp(json_string_value(json_array_get(rules->allowed, i)),
			    name) == 0)
			return true;
	return !variable_is_protected(name);
}

/* Never quotes the value, which may be a secret. */
static json_t *
find_problem(
	const struct environment_rules *rules, const char *name, const json_t *value)
{
	if (!environment_is_name(name)) {
		return json_sprintf("\"%s\" is not a valid variable name%s", name,
			isalpha((unsigned char)name[0]) ? " (see --sanitize)" : "");
	}
	if (!is_allowed(rules, name))
		return json_sprintf(
			"%s is protected; to set it, add --allow %s", name, name);
	if (strlen(json_string_value(value)) != json_string_length(value))
		return json_string("a variable cannot contain a NUL byte");
	if (strlen(name) + json_string_length(value) + 2 > VARIABLE_SIZE_MAX)
		return json_string("a variable cannot exceed 128 KiB");
	return NULL;
}

/* A key, and the index of its prefix. */
struct source {
	size_t prefix;
	const char *key;
	const json_t *value;
};

/* Those that take precedence come first. */
static int
compare_sources(const void *first, const void *second)
{
	const struct source *a = first;
	const struct source *b = second;

	if (a->prefix != b->prefix)
		return a->prefix > b->prefix ? -1 : 1;
	return strcmp(a->key, b->key);
}

/* `owners` maps the names that are taken to their keys. A key that is skipped takes its
 * name too: the value that it was meant to override would be wrong. */
static void
add_source(struct environment *environment, const struct environment_rules *rules,
	const struct source *source, json_t *owners)
{
	char *name =
		make_name(rules, source->key + strlen(rules->prefixes[source->prefix]));
	const char *owner = json_string_value(json_object_get(owners, name));
	json_t *problem = NULL;

	if (owner == NULL) {
		json_object_set_new(owners, name, json_string(source->key));
		problem = find_problem(rules, name, source->value);
	} else if (find_prefix(rules, owner) == source->prefix) {
		problem = json_sprintf("%s is also the variable %s", owner, name);
	}
	if (problem != NULL) {
		json_object_set_new(environment->problems, source->key, problem);
	} else if (owner == NULL) {
		char *text =
			mem_format("%s=%s", name, json_string_value(source->value));

		json_object_set_new(
			environment->variables, name, json_string_nocheck(text));
		environment->key_count++;
		free(text);
	}
	free(name);
}

void
environment_init(struct environment *environment, const struct environment_rules *rules,
	json_t *keys)
{
	struct source *sources =
		mem_new_array(json_object_size(keys) + 1, sizeof(*sources));
	json_t *owners = json_object();
	size_t count = 0;
	const char *key;
	json_t *value;

	*environment = (struct environment){
		.variables = json_object(), .problems = json_object()};
	for (char *const *at = rules->inherited; *at != NULL; at++) {
		char *name = mem_format("%.*s", (int)strcspn(*at, "="), *at);

		json_object_set_new_nocheck(
			environment->variables, name, json_string_nocheck(*at));
		free(name);
	}
	json_object_foreach(keys, key, value)
	{
		sources[count] = (struct source){find_prefix(rules, key), key, value};
		count += sources[count].prefix < rules->prefix_count;
	}
	qsort(sources, count, sizeof(*sources), compare_sources);
	for (size_t i = 0; i < count; i++)
		add_source(environment, rules, &sources[i], owners);
	json_decref(owners);
	free(sources);
}

void
environment_fini(struct environment *environment)
{
	json_decref(environment->variables);
	json_decref(environment->problems);
}

static size_t
vector_size(const struct environment *environment)
{
	size_t size = sizeof(char *);
	const char *name;
	json_t *text;

	json_object_foreach(environment->variables, name, text)
	{
		size += sizeof(char *) + json_string_length(text) + 1;
	}
	return size;
}

bool
environment_fits(const struct environment *environment, char *const *command_line)
{
	/* The kernel adds the paths of the program and of its interpreter. */
	size_t size = vector_size(environment) + (size_t)2 * PATH_MAX;

	for (char *const *at = command_line; *at != NULL; at++)
		size += sizeof(char *) + strlen(*at) + 1;
	return size <= (size_t)sysconf(_SC_ARG_MAX) && size <= TOTAL_SIZE_MAX;
}

char **
environment_vector(const struct environment *environment)
{
	char **vector = mem_new(vector_size(environment));
	char *room = (char *)(vector + json_object_size(environment->variables) + 1);
	size_t count = 0;
	const char *name;
	json_t *text;

	json_object_foreach(environment->variables, name, text)
	{
		vector[count++] = room;
		room = mempcpy(
			room, json_string_value(text), json_string_length(text) + 1);
	}
	return vector;
}

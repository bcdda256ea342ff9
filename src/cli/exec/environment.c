/* SPDX-License-Identifier: MIT */
#include "cli/exec/environment.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/exec/protected.h"

/* The limits of Linux for one variable with its NUL, and for all of them. */
#define VARIABLE_SIZE_MAX ((size_t)128 << 10)
#define TOTAL_SIZE_MAX ((size_t)6 << 20)

bool
environment_is_name(const char *name)
{
	const char *at = name;

	while (isalnum((unsigned char)*at) || *at == '_' || *at == '.' || *at == '-')
		at++;
	return at > name && *at == '\0' && !isdigit((unsigned char)name[0]);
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

/* `owners` maps each name that is taken to the index of its key. A key that is skipped
 * takes its name too: the value that it was meant to override would be wrong. */
static void
add_key(struct environment *environment, const struct environment_rules *rules,
	const struct layer_key *keys, size_t index, json_t *owners)
{
	const struct layer_key *source = &keys[index];
	char *name = make_name(rules, source->name);
	const json_t *taken = json_object_get(owners, name);
	const struct layer_key *owner =
		taken != NULL ? &keys[json_integer_value(taken)] : NULL;
	json_t *problem = NULL;

	if (owner == NULL) {
		json_object_set_new(owners, name, json_integer((json_int_t)index));
		problem = find_problem(rules, name, source->value);
	} else if (owner->prefix == source->prefix) {
		problem = json_sprintf("%s is also the variable %s", owner->key, name);
	}
	if (problem != NULL) {
		json_object_set_new(environment->problems, source->key, problem);
	} else if (owner == NULL) {
		char *text =
			mem_format("%s=%s", name, json_string_value(source->value));

		json_object_set_new(
			environment->variables, name, json_string_nocheck(text));
		json_object_set_new(environment->provided, name, json_true());
		environment->key_count++;
		free(text);
	}
	/* A key that another overrides counts, as long as the variable is set. */
	if (problem == NULL && json_object_get(environment->provided, name) != NULL) {
		json_object_set_new(environment->provided, source->key, json_true());
		json_object_set_new(environment->provided, source->name, json_true());
	}
	free(name);
}

void
environment_init(struct environment *environment, const struct environment_rules *rules,
	const struct layer_key *keys)
{
	json_auto_t *owners = json_object();

	*environment = (struct environment){
		.variables = json_object(),
		.problems = json_object(),
		.provided = json_object(),
	};
	for (char *const *at = rules->inherited; *at != NULL; at++) {
		json_object_setn_new_nocheck(environment->variables, *at,
			strcspn(*at, "="), json_string_nocheck(*at));
	}
	for (size_t i = 0; keys[i].key != NULL; i++)
		add_key(environment, rules, keys, i, owners);
}

void
environment_fini(struct environment *environment)
{
	json_decref(environment->variables);
	json_decref(environment->problems);
	json_decref(environment->provided);
}

static size_t
vector_size(json_t *variables)
{
	size_t size = sizeof(char *);
	const char *name;
	json_t *text;

	json_object_foreach(variables, name, text)
	{
		size += sizeof(char *) + json_string_length(text) + 1;
	}
	return size;
}

bool
environment_fits(const struct environment *environment, char *const *command_line)
{
	/* The kernel adds the paths of the program and of its interpreter. */
	size_t size = vector_size(environment->variables) + (size_t)2 * PATH_MAX;

	for (char *const *at = command_line; *at != NULL; at++)
		size += sizeof(char *) + strlen(*at) + 1;
	return size <= (size_t)sysconf(_SC_ARG_MAX) && size <= TOTAL_SIZE_MAX;
}

char **
environment_vector(json_t *variables)
{
	char **vector = mem_new(vector_size(variables));
	char *room = (char *)(vector + json_object_size(variables) + 1);
	size_t count = 0;
	const char *name;
	json_t *text;

	json_object_foreach(variables, name, text)
	{
		vector[count++] = room;
		room = mempcpy(
			room, json_string_value(text), json_string_length(text) + 1);
	}
	return vector;
}

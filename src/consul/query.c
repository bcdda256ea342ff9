/* SPDX-License-Identifier: MIT */
#include "consul/query.h"

#include <errno.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "consul/duration.h"

#define NO_SESSIONS                                                                 \
	"sessions and locks are not supported, since they could have two holders; " \
	"use rumor lock"

/* One with a `name` takes it from the rest of the path. */
static const struct {
	const char *path;
	enum query_endpoint endpoint;
	const char *name;
} routes[] = {
	{"/v1/kv/", QUERY_KV, "key"},
	{"/v1/catalog/nodes", QUERY_NODES, NULL},
	{"/v1/catalog/node/", QUERY_NODE, "node"},
	{"/v1/catalog/services", QUERY_SERVICES, NULL},
	{"/v1/catalog/service/", QUERY_SERVICE, "service"},
	{"/v1/health/service/", QUERY_HEALTH, "service"},
	{"/v1/health/state/", QUERY_CHECKS, "state"},
	{"/v1/health/checks/", QUERY_SERVICE_CHECKS, "service"},
	{"/v1/health/node/", QUERY_NODE_CHECKS, "node"},
	{"/v1/catalog/datacenters", QUERY_DATACENTERS, NULL},
	{"/v1/agent/self", QUERY_SELF, NULL},
	{"/v1/status/leader", QUERY_LEADER, NULL},
	{"/v1/status/peers", QUERY_PEERS, NULL},
};

#define NO_REGISTRATION "registration is not supported; use rumor service"

static const char *const refusals[][2] = {
	{"/v1/session/", NO_SESSIONS},
	{"/v1/txn", "transactions are not supported; put related data in one value"},
	{"/v1/agent/service/", NO_REGISTRATION},
	{"/v1/agent/check/", NO_REGISTRATION},
	{"/v1/catalog/register", NO_REGISTRATION},
	{"/v1/catalog/deregister", NO_REGISTRATION},
};

enum parameter {
	PARAMETER_ACQUIRE,
	PARAMETER_CACHED,
	PARAMETER_CAS,
	PARAMETER_CONSISTENT,
	PARAMETER_DC,
	PARAMETER_FILTER,
	PARAMETER_FLAGS,
	PARAMETER_INDEX,
	PARAMETER_KEYS,
	PARAMETER_NEAR,
	PARAMETER_PASSING,
	PARAMETER_PRETTY,
	PARAMETER_RAW,
	PARAMETER_RECURSE,
	PARAMETER_RELEASE,
	PARAMETER_SEPARATOR,
	PARAMETER_STALE,
	PARAMETER_TAG,
	PARAMETER_TOKEN,
	PARAMETER_WAIT,
	PARAMETER_COUNT,
};

/* In the order of the enum. */
static const char *const parameter_names[PARAMETER_COUNT] = {"acquire", "cached", "cas",
	"consistent", "dc", "filter", "flags", "index", "keys", "near", "passing",
	"pretty", "raw", "recurse", "release", "separator", "stale", "tag", "token",
	"wait"};

/* Takes ownership of the message, and returns false. */
static bool
fail_owned(struct query *query, int status, char *message)
{
	query->error_status = status;
	query->error = message;
	return false;
}

static bool
fail(struct query *query, int status, const char *message)
{
	return fail_owned(query, status, mem_copy_string(message));
}

/* --- text --- */

static bool
starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool
is_empty(const char *text)
{
	return text == NULL || text[0] == '\0';
}

/* In place. A plus sign stands for `plus`. */
static char *
decode(char *text, char plus)
{
	char *to = text;

	for (const char *at = text; *at != '\0'; at++, to++) {
		if (*at == '%') {
			const char digits[] = {at[1], at[2], '\0'};

			*to = (char)strtoul(digits, NULL, 16);
			at += 2;
		} else if (*at == '+') {
			*to = plus;
		} else {
			*to = *at;
		}
	}
	*to = '\0';
	return text;
}

static void
merge_slashes(char *path)
{
	char *to = path;

	for (const char *at = path; *at != '\0'; at++)
		if (at[0] != '/' || at[1] != '/')
			*to++ = *at;
	*to = '\0';
}

static bool
has_dot_segment(const char *path)
{
	for (const char *at = strstr(path, "/."); at != NULL;
		at = strstr(at + 1, "/.")) {
		size_t len = strcspn(at + 1, "/");

		if (len == 1 || (len == 2 && at[2] == '.'))
			return true;
	}
	return false;
}

static bool
parse_number(const char *text, uint64_t *ret_number)
{
	if (text[0] == '\0' || text[strspn(text, "0123456789")] != '\0')
		return false;
	errno = 0;
	*ret_number = strtoull(text, NULL, 10);
	return errno == 0;
}

static bool
is_true(const char *text)
{
	return text[0] == '\0' || strcmp(text, "1") == 0 ||
	       strcasecmp(text, "t") == 0 || strcasecmp(text, "true") == 0;
}

static bool
is_false(const char *text)
{
	return strcmp(text, "0") == 0 || strcasecmp(text, "f") == 0 ||
	       strcasecmp(text, "false") == 0;
}

/* --- the path --- */

/* Sets `*ret_name` to what the name stands for, if the endpoint has one. */
static bool
read_path(struct query *query, const char *path, const char **ret_name)
{
	/* Clients and proxies would resolve these, and so reach another key. */
	if (has_dot_segment(path))
		return fail(query, 400, "invalid path: it has a . or .. segment");
	for (size_t i = 0; i < countof(routes); i++) {
		if (!starts_with(path, routes[i].path))
			continue;
		query->endpoint = routes[i].endpoint;
		query->name = path + strlen(routes[i].path);
		*ret_name = routes[i].name;
		if (routes[i].name != NULL || query->name[0] == '\0')
			return true;
	}
	for (size_t i = 0; i < countof(refusals); i++)
		if (starts_with(path, refusals[i][0]))
			return fail(query, 501, refusals[i][1]);
	return fail_owned(query, 501,
		mem_format(
			"the endpoint %s is not supported; see rumor-consul(8)", path));
}

/* As Consul does for any method. The parameters are still encoded. */
static bool
check_final_slash(struct query *query, const char *path, const char *parameters)
{
	for (size_t i = 0; i < countof(routes); i++)
		if (starts_with(routes[i].path, path) &&
			strcmp(routes[i].path + strlen(path), "/") == 0)
			return fail_owned(query, 301,
				is_empty(parameters)
					? mem_format("%s/", path)
					: mem_format("%s/?%s", path, parameters));
	return true;
}

static bool
check_method(struct query *query)
{
	if (query->method == QUERY_GET ||
		(query->endpoint == QUERY_KV && query->method != QUERY_OTHER))
		return true;
	return fail(query, 405, "this method is not allowed");
}

/* --- the parameters --- */

/* Fills in the first value of each parameter, and all tags. */
static bool
split_parameters(struct query *query, char *rest, const char *values[PARAMETER_COUNT])
{
	while (rest != NULL) {
		char *value = strsep(&rest, "&");
		const char *name = decode(strsep(&value, "="), ' ');
		const char *text = value != NULL ? decode(value, ' ') : "";
		size_t i = 0;

		if (name[0] == '\0' && value == NULL)
			continue;
		while (i < PARAMETER_COUNT && strcmp(name, parameter_names[i]) != 0)
			i++;
		if (i == PARAMETER_COUNT)
			return fail_owned(query, 501,
				mem_format("the parameter '%s' is not supported; see "
					   "rumor-consul(8)",
					name));
		if (i == PARAMETER_TAG && query->tag_count == QUERY_TAG_COUNT_MAX)
			return fail(query, 400, "too many tags: the limit is 32");
		if (i == PARAMETER_TAG)
			query->tags[query->tag_count++] = text;
		if (values[i] == NULL)
			values[i] = text;
	}
	return true;
}

static bool
check_support(struct query *query, const char *const values[PARAMETER_COUNT])
{
	const char *flags = values[PARAMETER_FLAGS];

	if (values[PARAMETER_ACQUIRE] != NULL || values[PARAMETER_RELEASE] != NULL)
		return fail(query, 501, NO_SESSIONS);
	if (!is_empty(values[PARAMETER_FILTER]))
		return fail(query, 501, "filters are not supported; select by tag");
	if (flags != NULL && strcmp(flags, "0") != 0)
		return fail(query, 501, "flags other than 0 cannot be stored");
	return true;
}

static bool
read_read_parameters(struct query *query, const char *const values[PARAMETER_COUNT])
{
	const char *index = values[PARAMETER_INDEX];
	const char *wait = values[PARAMETER_WAIT];
	const char *passing = values[PARAMETER_PASSING];

	/* Spring Cloud Consul sends -1 for "none". */
	if (!is_empty(index) && strcmp(index, "-1") != 0 &&
		!parse_number(index, &query->index))
		return fail(query, 400, "Invalid index");
	if (!is_empty(wait) &&
		!duration_parse(wait, QUERY_WAIT_US_MAX, &query->wait_us))
		return fail(query, 400, "Invalid wait time");
	if (query->wait_us == 0)
		query->wait_us = QUERY_WAIT_US_DEFAULT;
	if (passing != NULL && !is_true(passing) && !is_false(passing))
		return fail(query, 400, "Invalid value for ?passing");
	query->is_passing_only = passing != NULL && is_true(passing);
	query->is_consistent = values[PARAMETER_CONSISTENT] != NULL;
	if (query->is_consistent && values[PARAMETER_STALE] != NULL)
		return fail(query, 400, "stale and consistent exclude each other");
	query->is_raw = values[PARAMETER_RAW] != NULL;
	query->is_keys_only = values[PARAMETER_KEYS] != NULL;
	query->is_recursive = values[PARAMETER_RECURSE] != NULL;
	query->separator = values[PARAMETER_SEPARATOR];
	return true;
}

static bool
read_write_parameters(struct query *query, const char *const values[PARAMETER_COUNT])
{
	const char *recurse = values[PARAMETER_RECURSE];

	query->has_cas = values[PARAMETER_CAS] != NULL;
	if (query->has_cas && !parse_number(values[PARAMETER_CAS], &query->cas))
		return fail(query, 400, "invalid cas: expected an index");
	query->is_recursive = query->method == QUERY_DELETE && recurse != NULL;
	if (query->is_recursive && query->has_cas)
		return fail(query, 400, "cas and recurse exclude each other");
	/* Consul would delete the tree even for recurse=false. */
	if (query->is_recursive && !is_true(recurse))
		return fail(query, 400, "to delete a single key, omit recurse");
	return true;
}

static bool
read_parameters(struct query *query, char *text)
{
	const char *values[PARAMETER_COUNT] = {0};

	if (!split_parameters(query, text, values) || !check_support(query, values))
		return false;
	query->token = values[PARAMETER_TOKEN];
	query->datacenter =
		is_empty(values[PARAMETER_DC]) ? NULL : values[PARAMETER_DC];
	return query->method == QUERY_GET ? read_read_parameters(query, values)
					  : read_write_parameters(query, values);
}

static char *
skip_authority(char *target)
{
	char *slashes = target[0] != '/' ? strstr(target, "://") : NULL;

	return slashes != NULL ? slashes + 3 + strcspn(slashes + 3, "/") : target;
}

bool
query_parse(struct query *query, enum query_method method, const char *target)
{
	*query = (struct query){.method = method, .text = mem_copy_string(target)};

	char *parameters = query->text;
	char *path = decode(skip_authority(strsep(&parameters, "?")), '+');
	bool has_empty_segment = strstr(path, "//") != NULL;
	const char *name = NULL;

	merge_slashes(path);
	if (!check_final_slash(query, path, parameters) ||
		!read_path(query, path, &name) || !check_method(query) ||
		!read_parameters(query, parameters))
		return false;
	/* In a script, app/$EMPTY/ would otherwise select all of app/. */
	if (method == QUERY_DELETE && query->is_recursive && has_empty_segment)
		return fail(query, 400, "invalid prefix: it has repeated slashes");
	if (name != NULL && query->name[0] == '\0' && !query_has_prefix(query))
		return fail_owned(query, 400, mem_format("Missing %s name", name));
	return true;
}

void
query_fini(struct query *query)
{
	free(query->text);
	free(query->error);
}

bool
query_has_prefix(const struct query *query)
{
	return query->endpoint == QUERY_KV &&
	       (query->is_recursive || query->is_keys_only);
}

bool
query_is_single_key(const struct query *query)
{
	return query->endpoint == QUERY_KV && !query_has_prefix(query);
}

bool
query_is_about_self(const struct query *query)
{
	return query->endpoint >= QUERY_DATACENTERS;
}

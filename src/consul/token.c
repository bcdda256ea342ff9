/* SPDX-License-Identifier: MIT */
#include "consul/token.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include <event2/http.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "consul/query.h"
#include "http/target.h"
#include "os/text_file.h"

#define FILE_SIZE_MAX 4096
#define BEARER "Bearer "

char *
token_parse(char *text)
{
	text_simplify(text);

	const char *start = text + strspn(text, " \n");
	const char *end = start;

	while (*end > ' ' && *end <= '~')
		end++;
	if (end == start || end[strspn(end, " \n")] != '\0')
		return NULL;
	return mem_format("%.*s", (int)(end - start), start);
}

static bool
is_public(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
	       (status.st_mode & S_IROTH) != 0;
}

char *
token_read(const char *path, char **ret_token)
{
	struct text text;
	bool is_read = text_read_file(&text, path, FILE_SIZE_MAX) == ERR_OK;
	char *token = is_read ? token_parse(text.data) : NULL;
	char *error = NULL;

	if (!is_read) {
		error = mem_format("cannot read the token: %s", text.error);
	} else if (token == NULL) {
		error = mem_format(
			"invalid token in %s: expected one line of printable "
			"ASCII without spaces",
			path);
	} else if (is_public(path)) {
		error = mem_format("every user can read the token in %s; replace it, "
				   "and run: chmod o= %s",
			path, path);
		free(token);
	} else {
		*ret_token = token;
	}
	text_fini(&text);
	return error;
}

static bool
matches(const char *token, const char *given)
{
	size_t len = strlen(token);
	volatile unsigned char difference = 0;

	if (given == NULL || strlen(given) != len)
		return false;
	for (size_t i = 0; i < len; i++)
		difference |= (unsigned char)(token[i] ^ given[i]);
	return difference == 0;
}

static const char *
bearer_of(const char *value)
{
	if (value == NULL || strncasecmp(value, BEARER, strlen(BEARER)) != 0)
		return NULL;
	value += strlen(BEARER);
	return value + strspn(value, " ");
}

bool
token_is_presented(
	const char *token, const struct evkeyvalq *headers, const char *parameter)
{
	return matches(token, evhttp_find_header(headers, "X-Consul-Token")) ||
	       matches(token,
		       bearer_of(evhttp_find_header(headers, "Authorization"))) ||
	       matches(token, parameter);
}

static bool
is_in_target(const char *token, const char *target)
{
	struct query query = {0};
	bool is_found = target_is_valid(target) &&
			query_parse(&query, QUERY_PUT, target) &&
			matches(token, query.token);

	query_fini(&query);
	return is_found;
}

bool
token_is_in_line(const char *token, struct bytes line)
{
	while (line.len > 0 && line.data[line.len - 1] <= ' ')
		line.len--;

	char *name = mem_new(line.len + 1);
	char *value = memcpy(name, line.data, line.len);
	bool is_found = false;

	strsep(&value, ": ");
	if (value != NULL) {
		value += strspn(value, " \t");
		if (strcmp(name, "PUT") == 0)
			is_found = is_in_target(token, strsep(&value, " "));
		else if (strcasecmp(name, "X-Consul-Token") == 0)
			is_found = matches(token, value);
		else if (strcasecmp(name, "Authorization") == 0)
			is_found = matches(token, bearer_of(value));
	}
	free(name);
	return is_found;
}

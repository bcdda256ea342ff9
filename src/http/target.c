/* SPDX-License-Identifier: MIT */
#include "http/target.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/queue.h>

#include <event2/http.h>
#include <event2/keyvalq_struct.h>

#include "base/bytes.h"
#include "base/mem.h"

static bool
has_valid_escapes(const char *text)
{
	for (const char *at = strchr(text, '%'); at != NULL; at = strchr(at + 1, '%'))
		if (!isxdigit((unsigned char)at[1]) || !isxdigit((unsigned char)at[2]))
			return false;
	return true;
}

bool
target_is_valid(const char *target)
{
	size_t len = 0;
	char *decoded = evhttp_uridecode(target, 0, &len);
	bool is_text = decoded != NULL && strlen(decoded) == len &&
		       bytes_is_utf8(bytes_of(decoded, len));

	free(decoded);
	return is_text && has_valid_escapes(target) && strchr(target, '#') == NULL;
}

/* libevent decodes the values of a query, but not the names. */
static bool
has_name(const struct evkeyval *field, const char *name)
{
	char *decoded = evhttp_uridecode(field->key, 1, NULL);
	bool is_equal = decoded != NULL && strcasecmp(decoded, name) == 0;

	free(decoded);
	return is_equal;
}

bool
target_find_parameter(const char *query, const char *name, char **ret_value)
{
	struct evkeyvalq fields;
	const struct evkeyval *field;
	const char *value = NULL;
	bool is_ambiguous = false;

	if (evhttp_parse_query_str(query != NULL ? query : "", &fields) != 0)
		return false;
	TAILQ_FOREACH(field, &fields, next)
	{
		if (!has_name(field, name))
			continue;
		is_ambiguous |= value != NULL && strcmp(value, field->value) != 0;
		value = field->value;
	}
	if (!is_ambiguous)
		*ret_value = value != NULL ? mem_copy_string(value) : NULL;
	evhttp_clear_headers(&fields);
	return !is_ambiguous;
}

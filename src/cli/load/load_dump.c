/* SPDX-License-Identifier: MIT */
#include <ctype.h>
#include <inttypes.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "cli/load/dump.h"
#include "cli/load/load_json.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"
#include "format/field.h"

/* Reads dumps (see dump.h), and other objects with "key" and "value". */

/* As in kv.set. */
#define TTL_MS_MAX 9007199254740991.0

/* --- members that are not read --- */

/* Those that are read, and those that only describe a key. */
static const char *const known_members[] = {"key", "value", "version", "origin",
	"modified", "value_b64", "expires", "ttl_ms", "age_ms", "ephemeral", "comment",
	"_comment", "description", "note"};

#define USE_TTL "use \"ttl_ms\" or \"expires\""
#define USE_BASE64 "use \"value_b64\" for base64"
#define USE_DEL "load cannot delete a key; use rumor del"

/* Members without which the key would be stored wrong. Only whole words match, so that
 * annotations such as "lease_holder" are accepted. */
static const struct misleading_member {
	const char *names;
	const char *values; /* NULL for any that is set */
	bool is_lifetime;
	const char *advice;
} misleading_members[] = {
	{"ttl ttls ttlsec ttlsecs ttlseconds ttlms ttlmillis lease leaseid expire "
	 "expires expiry expiration expireat expiresat expirein expiresin expiresms",
		NULL, true, USE_TTL},
	{"base64", NULL, false, USE_BASE64},
	{"encoding", "base64 base64url hex", false, USE_BASE64},
	{"delete deleted", NULL, false, USE_DEL},
	{"op operation action verb", "del delete deleted deletetree deletecas", false,
		USE_DEL},
};

/* Whether the text, in lower case and without "_" and "-", is one of the words. */
static bool
is_one_of(const char *text, const char *words)
{
	for (; *words != '\0'; words += *words == ' ') {
		const char *at = text + strspn(text, "_-");
		const char *end = words + strcspn(words, " ");

		for (; words < end && tolower((unsigned char)*at) == *words; words++)
			at += 1 + strspn(at + 1, "_-");
		if (words == end && *at == '\0')
			return true;
		words = end;
	}
	return false;
}

static bool
misleads(const struct misleading_member *member, const json_t *object, const char *name)
{
	if (member->is_lifetime &&
		(load_json_is_set(json_object_get(object, "expires")) ||
			load_json_is_set(json_object_get(object, "ttl_ms"))))
		return false;
	return is_one_of(name, member->names) &&
	       load_json_is_set(json_object_get(object, name)) &&
	       (member->values == NULL ||
		       is_one_of(field_text(object, name), member->values));
}

static bool
check_member(struct load_source *source, uint64_t line, const json_t *object,
	const char *name)
{
	char warning[128];

	for (size_t i = 0; i < countof(known_members); i++)
		if (strcmp(name, known_members[i]) == 0)
			return true;
	if (strcmp(name, "cut") == 0 && load_json_is_set(json_object_get(object, name)))
		return load_source_fail(
			source, line, "the value is truncated (\"cut\")");
	for (size_t i = 0; i < countof(misleading_members); i++) {
		if (misleads(&misleading_members[i], object, name)) {
			return load_source_fail(source, line,
				"the field \"%.64s\" is not supported; %s", name,
				misleading_members[i].advice);
		}
	}
	snprintf(
		warning, sizeof(warning), "ignoring the unknown field \"%.64s\"", name);
	load_source_warn(source, line, warning);
	return true;
}

static bool
check_members(struct load_source *source, uint64_t line, json_t *object)
{
	const json_t *ephemeral = json_object_get(object, "ephemeral");
	const char *name;
	const json_t *value;

	if (load_json_is_set(ephemeral) && !json_is_true(ephemeral))
		return load_source_fail(
			source, line, "\"ephemeral\" must be true or false");
	json_object_foreach(object, name, value)
	{
		if (!check_member(source, line, object, name))
			return false;
	}
	return true;
}

/* --- items --- */

/* With both members, as in `list --json`, "ttl_ms" was only right when it was written.
 */
static bool
read_lifetime(struct load_source *source, const json_t *object, struct load_item *item)
{
	const json_t *expires = json_object_get(object, "expires");
	const json_t *ttl = json_object_get(object, "ttl_ms");
	double ttl_ms = json_number_value(ttl);

	if (expires != NULL && !json_is_null(expires)) {
		if (!timestamp_parse(
			    field_text(object, "expires"), &item->expires_ms)) {
			return load_source_fail(source, item->line,
				"\"expires\" is not an RFC 3339 time such as "
				"2026-11-23T18:42:07Z");
		}
		/* 0 would mean never. */
		item->expires_ms += item->expires_ms == 0;
		return true;
	}
	if (ttl == NULL || json_is_null(ttl))
		return true;
	if (!json_is_number(ttl) || ttl_ms < 0 || ttl_ms > TTL_MS_MAX ||
		ttl_ms != (double)(uint64_t)ttl_ms) {
		return load_source_fail(source, item->line,
			"\"ttl_ms\" must be an integer from 0 to %.0f", TTL_MS_MAX);
	}
	item->ttl_ms = (uint64_t)ttl_ms;
	return true;
}

static bool
take_item(struct load_parser *parser, uint64_t line, json_t *object)
{
	struct load_source *source = &parser->source;
	const json_t *key = json_object_get(object, "key");
	const json_t *text = json_object_get(object, "value");
	const json_t *base64 = json_object_get(object, "value_b64");
	struct load_item item = {
		.key = load_json_bytes(key),
		.value = load_json_bytes(text),
		.version = load_json_bytes(json_object_get(object, "version")),
		.line = line,
	};

	if (!json_is_string(key))
		return load_source_fail(
			source, line, "\"key\" is missing or not a string");
	if (json_is_null(base64))
		base64 = NULL;
	if (json_is_string(text) == (base64 != NULL)) {
		return load_source_fail(source, line,
			"expected either \"value\" or \"value_b64\", as a string%s",
			text == NULL && json_object_size(object) > 1
				? "; to import a nested object, use --format json"
				: "");
	}
	if (!check_members(source, line, object) ||
		!read_lifetime(source, object, &item))
		return false;

	void *decoded = load_json_base64(base64, &item.value);

	if (base64 != NULL && decoded == NULL)
		return load_source_fail(source, line, "\"value_b64\" is not base64");
	if (field_is_true(object, "ephemeral"))
		parser->item_count++;
	else
		load_parser_emit(parser, &item);
	free(decoded);
	return true;
}

/* --- the dump --- */

static bool
take_header(struct load_parser *parser, uint64_t line, const json_t *object)
{
	double format = json_number_value(json_object_get(object, "format"));
	const char *prefix = field_text(object, "prefix");

	if (parser->has_header || parser->has_end || parser->item_count > 0)
		return load_source_fail(&parser->source, line,
			"unexpected dump header in the middle of the input");
	if (format != DUMP_FORMAT) {
		return load_source_fail(&parser->source, line,
			"unsupported dump format %g; expected %d", format, DUMP_FORMAT);
	}
	parser->has_header = true;
	parser->state_id = mem_copy_string(field_text(object, "state_id"));
	parser->is_incomplete = field_is_true(object, "incomplete");
	if (prefix[0] != '\0')
		parser->dump_prefix = mem_copy_string(prefix);
	return true;
}

static bool
take_end(struct load_parser *parser, uint64_t line, const json_t *object)
{
	const json_t *count = json_object_get(object, "count");

	parser->has_end = true;
	if (count == NULL || json_number_value(count) == (double)parser->item_count)
		return true;
	return load_source_fail(&parser->source, line,
		"%s lines: found %" PRIu64 " keys, expected %.0f",
		json_number_value(count) > (double)parser->item_count ? "missing"
								      : "extra",
		parser->item_count, json_number_value(count));
}

static bool
take_object(struct load_parser *parser, uint64_t line, json_t *object)
{
	const char *mark = field_text(object, "dump");

	if (strcmp(mark, "begin") == 0)
		return take_header(parser, line, object);
	if (parser->has_end)
		return load_source_fail(&parser->source, line,
			"unexpected data after the dump trailer");
	if (strcmp(mark, "end") == 0)
		return take_end(parser, line, object);

	enum load_format format = load_format_of(object);

	/* After other items, an object without a key is more likely a typing error. */
	if (format == FORMAT_CONSUL || format == FORMAT_ETCD ||
		(format == FORMAT_JSON && parser->item_count == 0 &&
			!parser->has_header && !parser->is_closed))
		return load_parser_fail_format(parser, line, format);
	return take_item(parser, line, object);
}

static bool
read_object(struct load_parser *parser)
{
	return load_json_take(parser, take_object);
}

bool
load_read_dump(struct load_parser *parser)
{
	struct load_source *source = &parser->source;

	if (!load_json_each(parser, read_object))
		return false;
	if (parser->has_header && !parser->has_end) {
		return load_source_fail(source, source->line - (source->column == 0),
			"the dump is truncated: no trailer after this line");
	}
	return true;
}

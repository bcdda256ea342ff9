/* SPDX-License-Identifier: MIT */
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_rules.h"
#include "cli/load/load_source.h"
#include "fuzz.h"

/*
 * The input of `rumor load`, read as each format. It is refused with a reason, or its
 * items have lines of the input in order. What is read as a nested object is JSON for
 * jansson, too.
 */

struct seen {
	uint64_t line;
	uint64_t hash; /* makes the sanitizers check each byte */
};

static void
take_item(void *context, const struct load_item *item)
{
	static const struct load_rules rules = {
		.node = "n", .key_len_max = 16, .value_len_max = 64};
	struct seen *seen = context;
	char reason[LOAD_REASON_SIZE];

	MUST(item->line >= seen->line);
	MUST(item->ttl_ms == 0 || item->expires_ms == 0);
	seen->line = item->line;
	seen->hash = hash_bytes(item->key, hash_bytes(item->value, seen->hash));
	if (!load_rules_refuse(&rules, item, reason))
		MUST(item->key.len > 0 && bytes_is_utf8(item->key));
}

static bool
has_non_ascii(const uint8_t *data, size_t size)
{
	for (size_t i = 0; i < size; i++)
		if (data[i] == 0 || data[i] >= 0x80)
			return true;
	return false;
}

/* jansson knows neither Unicode's spaces nor a NUL in a name. */
static void
check_is_json(const uint8_t *data, size_t size)
{
	json_error_t error;

	if (data[0] != '{')
		return;

	json_t *value = json_loadb((const char *)data, size,
		JSON_DISABLE_EOF_CHECK | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL,
		&error);

	MUST(value != NULL || json_error_code(&error) == json_error_null_byte_in_key ||
		json_error_code(&error) == json_error_stack_overflow ||
		has_non_ascii(data, size));
	json_decref(value);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	if (size == 0)
		return 0;

	void *copy = mem_copy(data, size);

	for (enum load_format format = 0; format < FORMAT_UNKNOWN; format++) {
		struct seen seen = {.line = 1};
		FILE *file = fmemopen(copy, size, "r");

		MUST(file != NULL);

		struct load_parser *parser = load_parser_new(file, take_item, &seen);

		parser->expands = size % 2 == 0;

		bool is_ok = load_parser_run(parser, format);

		MUST(is_ok != load_source_failed(&parser->source));
		MUST(seen.line <= size + 1 && parser->source.error_line <= size + 1);
		if (is_ok && format == FORMAT_JSON)
			check_is_json(data, size);
		load_parser_free(parser);
		MUST(fclose(file) == 0);
	}
	free(copy);
	return 0;
}

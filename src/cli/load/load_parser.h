/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/bytes.h"
#include "cli/load/load_source.h"

/*
 * Turns the input of `load` into items, one at a time. It checks the syntax, but not
 * whether the daemon accepts a key. Errors and warnings are left in the source.
 */

enum load_format {
	FORMAT_DUMP, /* a dump, or other objects with "key" and "value" */
	FORMAT_CONSUL,
	FORMAT_ETCD,
	FORMAT_ENV,
	FORMAT_JSON, /* a nested object */
	FORMAT_UNKNOWN,
};

/* Enough for the largest value of a .env file with each byte escaped. */
#define ENV_ENTRY_LEN_MAX ((size_t)2100 << 10)

#define LOAD_CONVERSION_ADVICE                                                        \
	"convert it to JSON for --format json, but first quote values such as 1.10, " \
	"007 and no, which converters change"

struct load_item {
	struct bytes key;
	struct bytes value;
	struct bytes version; /* in the dump; empty if it has none */
	const char *refusal; /* a constant: why it cannot be stored as meant; or NULL */
	uint64_t line;
	uint64_t expires_ms; /* 0 for never */
	uint64_t ttl_ms; /* from the write on; 0 if none, or if there is `expires_ms` */
};

struct load_parser {
	/* The item is only valid during the call. */
	void (*emit)(void *context, const struct load_item *item);
	/* Optional. Gets each empty object within a nested one, without a value. */
	void (*emit_empty)(void *context, const struct load_item *item);
	void *context;
	bool expands;           /* references in a .env file; may be set */
	bool checks_round_trip; /* of a nested object; may be set */
	bool refuses_null;      /* emits it with a refusal; may be set */
	struct load_source source;
	json_t *names; /* the paths in the current nested object; true for objects */

	/* What the input says about itself. */
	uint64_t item_count;
	uint64_t altered_count; /* of the values that fail the round trip */
	bool has_header;        /* it begins like a dump */
	char *dump_prefix;      /* from that header; NULL if the dump has all keys */
	char *state_id;         /* from that header, or "" */
	bool is_incomplete;     /* the header says that keys may be missing */
	bool has_end;           /* it ends like a dump */
	bool is_closed;         /* it ends with the bracket of a whole document */
	bool has_value;         /* an etcd export has at least one value */
	bool is_too_long;       /* the error is that the text of an item is too long */
};

/* Returns the format with this name for --format, or FORMAT_UNKNOWN. */
enum load_format load_format_find(const char *name);

/* Returns the name for --format of each format below FORMAT_UNKNOWN. */
const char *load_format_name(enum load_format format);

/* Returns the format that a text is recognizably in, or else `expected`. */
enum load_format load_format_guess(const char *text, enum load_format expected);

/* Whether FORMAT_JSON reads the bytes as a number, boolean or array, and stores them
 * unchanged, and a reader that keeps numbers in doubles changes none of them. */
bool load_nested_is_literal(struct bytes value);

/* The file remains the caller's. */
struct load_parser *load_parser_new(
	FILE *file, void (*emit)(void *, const struct load_item *), void *context);
void load_parser_free(struct load_parser *parser);

/* Reads the whole input. Returns false after an error. */
bool load_parser_run(struct load_parser *parser, enum load_format format);

/* --- for the formats; those that return bool return false after an error --- */

bool load_read_dump(struct load_parser *parser);
bool load_read_consul(struct load_parser *parser);
bool load_read_etcd(struct load_parser *parser);
bool load_read_env(struct load_parser *parser);
bool load_read_nested(struct load_parser *parser);

void load_parser_emit(struct load_parser *parser, const struct load_item *item);

bool load_parser_fail_too_long(struct load_parser *parser, uint64_t line);

/* Fails, and names the option that reads the format that was `found`. */
bool load_parser_fail_format(
	struct load_parser *parser, uint64_t line, enum load_format found);

/* Returns the format that an object most likely belongs to, or FORMAT_UNKNOWN. */
enum load_format load_format_of(const json_t *object);

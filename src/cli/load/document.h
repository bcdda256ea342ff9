/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"
#include "cli/load/load_parser.h"

/*
 * Writes keys as a nested JSON object or as a .env file, from which the parsers of
 * `load` read the same names and bytes. The text is built in memory, so that the caller
 * can discard it if a key is refused.
 */

struct document;

/* `format` is FORMAT_JSON or FORMAT_ENV. */
struct document *document_new(enum load_format format, bool has_only_strings);

void document_free(struct document *document);

/* Adds a value. Names are UTF-8, and come in byte order. Returns NULL, or a constant
 * that says why the format cannot hold it. */
const char *document_add(
	struct document *document, const char *name, struct bytes value);

/* The same for valid JSON, which is written as it is, in a document of FORMAT_JSON. A
 * name without a slash may also come out of order. */
const char *document_add_json(
	struct document *document, const char *name, struct bytes json);

/* Ends the text, which lives as long as the document. Returns NULL, or a name because
 * of which `load` would take that text for another format; it is set in both cases. */
const char *document_finish(struct document *document, struct bytes *ret_text);

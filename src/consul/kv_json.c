/* SPDX-License-Identifier: MIT */
#include "consul/kv_json.h"

#include <inttypes.h>
#include <string.h>

#include "base/base64.h"
#include "base/bytes.h"

/* A listing can have 100,000 keys, so this file does not build jansson's objects. */

/* The daemon admits only keys of UTF-8 without control characters. */
static void
write_key(struct bytes key, FILE *stream)
{
	putc_unlocked('"', stream);
	for (size_t i = 0; i < key.len; i++) {
		if (key.data[i] == '"' || key.data[i] == '\\')
			putc_unlocked('\\', stream);
		putc_unlocked(key.data[i], stream);
	}
	putc_unlocked('"', stream);
}

/* Consul reports an empty value as null. */
static void
write_value(struct bytes value, FILE *stream)
{
	char text[4096 + 1];
	const size_t part_len_max = sizeof(text) / 4 * 3;

	if (value.len == 0) {
		fputs("null", stream);
		return;
	}
	fputc('"', stream);
	while (value.len > 0) {
		size_t len = value.len < part_len_max ? value.len : part_len_max;

		base64_encode(bytes_of(value.data, len), text);
		(void)fwrite(text, 1, base64_encoded_len(len), stream);
		value = bytes_after(value, len);
	}
	fputc('"', stream);
}

static void
write_entry(const struct mirror_entry *entry, FILE *stream)
{
	fputs("{\"LockIndex\":0,\"Key\":", stream);
	write_key(bytes_of(entry->key, entry->key_len), stream);
	fputs(",\"Flags\":0,\"Value\":", stream);
	write_value(mirror_value(entry), stream);
	fprintf(stream, ",\"CreateIndex\":%" PRIu64 ",\"ModifyIndex\":%" PRIu64 "}",
		entry->create_index, entry->modify_index);
}

/* Returns the key up to and including the first separator after the prefix. */
static struct bytes
cut_key(const struct mirror_entry *entry, const struct query *query)
{
	const char *separator = query->separator != NULL ? query->separator : "";
	const char *found =
		separator[0] != '\0'
			? strstr(entry->key + strlen(query->name), separator)
			: NULL;

	return bytes_of(entry->key,
		found != NULL ? (size_t)(found - entry->key) + strlen(separator)
			      : entry->key_len);
}

static void
write_listing(const struct mirror_entry *first, const struct query *query, FILE *stream)
{
	struct bytes last = {0};

	for (const struct mirror_entry *it = first; it != NULL;
		it = mirror_next(it, query->name)) {
		struct bytes key = cut_key(it, query);

		if (query->is_keys_only && bytes_equal(key, last))
			continue;
		last = key;
		if (it != first)
			fputc(',', stream);
		if (query->is_keys_only)
			write_key(key, stream);
		else
			write_entry(it, stream);
	}
}

bool
kv_json_write(const struct mirror *mirror, const struct query *query, FILE *stream)
{
	bool is_listing = query_has_prefix(query);
	const struct mirror_entry *entry =
		is_listing ? mirror_first(mirror, query->name, NULL)
			   : mirror_find(mirror, query->name);

	/* Consul makes an exception for the names of all keys. */
	if (entry == NULL && !(query->is_keys_only && query->name[0] == '\0'))
		return false;
	if (entry != NULL && !is_listing && query->is_raw) {
		(void)fwrite(mirror_value(entry).data, 1, entry->value_len, stream);
		return true;
	}
	fputc('[', stream);
	if (is_listing)
		write_listing(entry, query, stream);
	else if (entry != NULL)
		write_entry(entry, stream);
	fputc(']', stream);
	return true;
}

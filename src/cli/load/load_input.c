/* SPDX-License-Identifier: MIT */
#include "cli/load/load_input.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "cli/args/report.h"
#include "cli/load/load_source.h"
#include "cli/run/events.h"
#include "cli/run/prefix.h"
#include "format/event_key.h"
#include "os/clock.h"
#include "release/format/layout.h"
#include "service/format/registry.h"

#define PROGRESS_INTERVAL 256

struct reading {
	struct load_input *input;
	struct load_parser *parser;
	bool is_file;             /* a regular one */
	uint64_t file_size;       /* 0 if unknown */
	uint64_t unmatched_count; /* of keys that --strip leaves out */
	uint64_t outside_count;   /* of keys that --mirror leaves out */
};

void
load_input_fini(struct load_input *input)
{
	load_entries_fini(&input->entries);
	free(input->scope);
}

/* --- items --- */

static bool
is_under(const char *prefix, struct bytes key)
{
	if (!prefix_is_open(prefix))
		return bytes_has_prefix(key, bytes_of_string(prefix));

	char *text = mem_format("%.*s", (int)key.len, (const char *)key.data);
	bool is_covered = strncmp(text, prefix, strlen(prefix)) == 0 &&
			  prefix_covers(prefix, text);

	free(text);
	return is_covered;
}

static bool
is_rooted(struct bytes key)
{
	return bytes_has_prefix(key, bytes_of_string("/"));
}

/* Puts --prefix before what --strip has left of a key, with one slash between two
 * names. Returns the memory of the new key, which ends with a NUL. */
static char *
add_prefix(const struct load_input *input, struct bytes *key)
{
	size_t len = strlen(input->prefix);
	bool is_at_slash = len == 0 || input->prefix[len - 1] == '/';
	/* Most keys of etcd begin with a slash. After a closed --strip, or in a nested
	 * object, one stands for an empty name. */
	bool is_separator =
		prefix_is_open(input->strip) ||
		(len > 0 && input->strip[0] == '\0' && input->format != FORMAT_JSON);
	char *joined = mem_new(len + strlen("/") + key->len + 1);

	memcpy(joined, input->prefix, len);
	if (is_rooted(*key) && is_at_slash && is_separator)
		*key = bytes_after(*key, 1);
	else if (!is_rooted(*key) && key->len > 0 && prefix_is_open(input->prefix))
		joined[len++] = '/';
	if (key->len > 0)
		memcpy(joined + len, key->data, key->len);
	*key = bytes_of(joined, len + key->len);
	return joined;
}

static bool
matches(const char *const *patterns, const char *key)
{
	for (; *patterns != nullptr; patterns++)
		if (fnmatch(*patterns, key, 0) == 0)
			return true;
	return false;
}

/* Whether a key of another system would get a meaning here, such as that of a healthy
 * instance or a fact. A prefix is the user's choice. */
static bool
is_reserved(const struct load_input *input, const char *key)
{
	static const char *const reserved[] = {ANSWERING_ROOT "*", QUESTION_ROOT "*",
		EVENT_ROOT "*", FOLLOWING_ROOT "*", RELEASE_ROOT "*", SERVICE_ROOT "*",
		"@*", nullptr};
	/* What `dump --format json` has without a prefix: facts, releases, their
	 * followers, and the status and maintenance of services. */
	static const char *const exported[] = {"@*", FOLLOWING_ROOT "*/*",
		RELEASE_ROOT "*/*", SERVICE_ROOT "*[:+]*", nullptr};

	if (input->format == FORMAT_DUMP || input->prefix[0] != '\0')
		return false;
	if (input->format == FORMAT_JSON && matches(exported, key))
		return fnmatch("@self/*", key, 0) == 0;
	return matches(reserved, key);
}

static void
add_entry(struct load_input *input, const struct load_item *item, bool was_rooted)
{
	char space[LOAD_FULL_KEY_SIZE];
	char reason[LOAD_REASON_SIZE];
	struct bytes key = load_rules_full_key(input->rules, item->key, space);
	const struct entry *earlier = load_entries_find(&input->entries, key);
	bool collides = earlier != nullptr && earlier->was_rooted != was_rooted;
	struct entry *entry = load_entries_add(&input->entries, item, key);

	entry->was_rooted = was_rooted;
	if (entry_has_expired(entry, clock_wall_ms()))
		entry->fate = FATE_EXPIRED;
	else if (event_key_is_generated(
			 entry->key, item->expires_ms != 0 || item->ttl_ms != 0))
		entry->fate = FATE_EVENT;
	else if (load_rules_refuse(input->rules, item, reason))
		entry_refuse(entry, reason);
	else if (item->refusal != nullptr)
		entry_refuse(entry, item->refusal);
	else if (collides)
		entry_refuse(entry,
			"two keys get this name, one of them with a leading "
			"slash; load those separately with --strip /");
	else if (is_reserved(input, entry->key))
		entry_refuse(entry, "rumor itself acts on this key; use --prefix");
}

static void
take_item(void *context, const struct load_item *read)
{
	struct reading *reading = context;
	struct load_input *input = reading->input;
	const struct load_parser *parser = reading->parser;
	struct load_item item = *read;

	/* A dump has the cluster's time, and the rest of the load this host's. */
	if (item.expires_ms != 0)
		item.expires_ms = (uint64_t)max(INT64_C(1),
			(int64_t)item.expires_ms - input->rules->clock_error_ms);
	if (parser->item_count % PROGRESS_INTERVAL == 0)
		report_progress("read", parser->item_count, parser->source.size,
			reading->file_size);
	if (!is_under(input->strip, item.key)) {
		reading->unmatched_count++;
		return;
	}
	/* Then --prefix was more likely meant to select keys. */
	if (input->format == FORMAT_DUMP && input->prefix[0] != '\0' &&
		input->strip[0] == '\0' && is_under(input->prefix, item.key))
		item.refusal = "the key already had this prefix; omit --prefix, or to "
			       "select keys, give it to --strip too";
	item.key = bytes_after(item.key, strlen(input->strip));

	bool was_rooted = is_rooted(item.key);
	char *joined = add_prefix(input, &item.key);

	if (input->mirror == nullptr || is_under(input->mirror, item.key))
		add_entry(input, &item, was_rooted);
	else
		reading->outside_count++;
	free(joined);
}

/* --- the input as a whole --- */

static enum rumor_result
report_error(const struct reading *reading)
{
	const struct load_source *source = &reading->parser->source;
	const char *name = reading->input->name;
	enum rumor_result result =
		reading->parser->is_too_long ? RUMOR_REFUSED : RUMOR_INVALID;

	if (source->read_errno != 0)
		return report(result, "cannot read %s: %s", name, source->error);
	if (source->error_line == 0)
		return report(result, "%s %s", name, source->error);
	return report(
		result, "%s:%" PRIu64 ": %s", name, source->error_line, source->error);
}

/* Only a dump of other keys, or a bare trailer, can say that a prefix has no keys.
 * Elsewhere that is more likely a failed export, or a wrong prefix. */
static enum rumor_result
check_mirror_has_keys(const struct reading *reading)
{
	const struct load_input *input = reading->input;
	const struct load_parser *parser = reading->parser;
	bool has_others = reading->outside_count > 0;

	if (input->entries.tree.count > 0 ||
		(parser->has_header ? parser->item_count > 0
				    : parser->has_end && !has_others))
		return RUMOR_OK;
	return report(RUMOR_INVALID,
		"%s has no key under %s, so --mirror would remove all such keys; %s",
		input->name, input->mirror,
		has_others ? "use --prefix to prepend a prefix"
			   : "if you mean that, use rumor del --prefix");
}

static enum rumor_result
check_mirror(const struct reading *reading)
{
	const struct load_input *input = reading->input;
	const struct load_parser *parser = reading->parser;
	char *subtree = prefix_close(input->mirror);
	bool is_in_scope = strncmp(subtree, input->scope, strlen(input->scope)) == 0;

	free(subtree);
	if (parser->is_incomplete) {
		return report(RUMOR_INVALID,
			"%s is a dump of an uninitialized node; --mirror would remove "
			"the keys that it lacks",
			input->name);
	}
	if (!is_in_scope) {
		return report(RUMOR_INVALID,
			"%s only has keys that begin with %s; --mirror %s would remove "
			"keys that it does not cover; use --mirror %s",
			input->name, input->scope, input->mirror, input->scope);
	}
	if (input->format == FORMAT_DUMP && !parser->has_end && !parser->is_closed) {
		return report(RUMOR_INVALID,
			"%s may be truncated, so nothing was loaded; end it with the "
			"line {\"dump\":\"end\"}",
			input->name);
	}
	if (input->format != FORMAT_DUMP && !parser->is_closed && !reading->is_file) {
		return report(RUMOR_INVALID,
			"%s may be truncated, so nothing was loaded; for --mirror, "
			"save it to a file first",
			input->name);
	}
	return check_mirror_has_keys(reading);
}

static enum rumor_result
check_whole(const struct reading *reading)
{
	const struct load_input *input = reading->input;
	const struct load_parser *parser = reading->parser;

	if (input->format == FORMAT_DUMP && parser->item_count == 0 && !parser->has_end)
		return report(RUMOR_INVALID, "%s has no keys", input->name);
	if (input->strip[0] != '\0' &&
		input->entries.tree.count + reading->outside_count == 0)
		return report(RUMOR_INVALID, "%s has no key under %s (--strip)",
			input->name, input->strip);
	/* etcd omits an empty value, so this cannot be told from --keys-only. */
	if (input->format == FORMAT_ETCD && parser->item_count > 0 &&
		!parser->has_value)
		return report(RUMOR_INVALID,
			"%s has no values; export it without --keys-only, or if they "
			"are all empty, add \"value\":\"\" to a key",
			input->name);
	return input->mirror != NULL ? check_mirror(reading) : RUMOR_OK;
}

void
load_input_warn(const char *name, const struct load_parser *parser)
{
	for (size_t i = 0; i < parser->source.warning_count; i++) {
		const struct source_warning *warning = &parser->source.warnings[i];
		char times[48] = "";

		if (warning->count > 1)
			snprintf(times, sizeof(times), " (%" PRIu64 " times)",
				warning->count);
		report_note("%s:%" PRIu64 ": warning: %s%s", name, warning->line,
			warning->text, times);
	}
	if (parser->altered_count > 0)
		report_note(
			"warning: dump --format json would not give back %" PRIu64
			" of the values; to keep the file as it is, store it as one "
			"value: rumor set KEY <FILE",
			parser->altered_count);
}

static void
report_warnings(const struct reading *reading)
{
	const struct load_input *input = reading->input;
	const struct load_parser *parser = reading->parser;

	load_input_warn(input->name, parser);
	if (input->format != FORMAT_DUMP && parser->item_count == 0)
		report_note("warning: %s has no keys", input->name);
	if (input->entries.replaced_count > 0) {
		report_note("duplicate keys (the last occurrence wins): %" PRIu64
			    ", such as %.512s",
			input->entries.replaced_count,
			input->entries.last_duplicate->key);
	}
	if (reading->unmatched_count > 0) {
		report_note("skipped keys outside %s: %" PRIu64, input->strip,
			reading->unmatched_count);
	}
	if (reading->outside_count > 0) {
		report_note("skipped keys outside %s: %" PRIu64, input->mirror,
			reading->outside_count);
	}
}

/* Returns what the options make of the prefix of a dump, which may be NULL. */
static char *
find_scope(const struct load_input *input, const char *dump_prefix)
{
	struct bytes rest = bytes_of_string(dump_prefix != nullptr ? dump_prefix : "");

	if (rest.len <= strlen(input->strip) || !is_under(input->strip, rest))
		return prefix_close(input->prefix);
	rest = bytes_after(rest, strlen(input->strip));
	return add_prefix(input, &rest);
}

enum rumor_result
load_input_read(struct load_input *input, FILE *file)
{
	struct reading reading = {.input = input};
	struct load_parser *parser = load_parser_new(file, take_item, &reading);
	enum rumor_result result;
	struct stat status;

	reading.parser = parser;
	reading.is_file = fstat(fileno(file), &status) == 0 && S_ISREG(status.st_mode);
	reading.file_size = reading.is_file ? (uint64_t)status.st_size : 0;
	parser->expands = input->expands;
	parser->checks_round_trip = true;
	parser->refuses_null = input->overwrites && input->mirror == nullptr;

	bool is_read = load_parser_run(parser, input->format);

	report_progress_end();
	input->scope = find_scope(input, parser->dump_prefix);
	result = is_read ? check_whole(&reading) : report_error(&reading);
	if (result == RUMOR_OK)
		report_warnings(&reading);
	load_parser_free(parser);
	return result;
}

/* SPDX-License-Identifier: MIT */
#include "cli/load/backup.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "format/field.h"
#include "os/clock.h"

#define CUT_OFF "this node may be cut off (see rumor status)"
#define LOST_STATE "seems to be from a lost state or another cluster"

static void
take_item(void *context, const struct load_item *item)
{
	struct backup *backup = context;
	char space[LOAD_FULL_KEY_SIZE];
	char *name = mem_format("%s%.*s", backup->prefix, (int)item->key.len,
		(const char *)item->key.data);
	struct bytes key =
		load_rules_full_key(&backup->rules, bytes_of_string(name), space);

	if (!load_rules_is_foreign(&backup->rules, key) &&
		(item->expires_ms == 0 || item->expires_ms > clock_wall_ms()))
		load_entries_add(&backup->entries, item, key);
	free(name);
}

/* An error is no failure, since a damaged file may still be the only backup. */
static void
parse(struct backup *backup, FILE *file, enum load_format format, const char *prefix)
{
	struct load_parser *parser = load_parser_new(file, take_item, backup);

	backup->prefix = prefix;

	bool is_whole = load_parser_run(parser, format);

	if (parser->has_header) {
		backup->state_id = mem_copy_string(parser->state_id);
		backup->is_damaged = !is_whole;
	}
	load_parser_free(parser);
}

enum rumor_result
backup_read(struct backup *backup, enum load_format format, const char *prefix,
	const json_t *status)
{
	FILE *file = backup->path != nullptr ? fopen(backup->path, "re") : nullptr;

	if (file == nullptr && backup->path != nullptr && errno != ENOENT)
		return report(RUMOR_INVALID, "cannot read %s: %s", backup->path,
			strerror(errno));
	load_entries_init(&backup->entries);
	if (file == nullptr)
		return RUMOR_OK;

	struct stat file_status;

	if (fstat(fileno(file), &file_status) == 0)
		backup->written_ms = (uint64_t)file_status.st_mtim.tv_sec * 1000 +
				     (uint64_t)file_status.st_mtim.tv_nsec / 1'000'000;
	backup->rules.node = field_text(json_object_get(status, "node"), "name");
	parse(backup, file, FORMAT_DUMP, "");
	if (format != FORMAT_DUMP && fseek(file, 0, SEEK_SET) == 0)
		parse(backup, file, format, prefix);
	(void)fclose(file);
	return RUMOR_OK;
}

/* Whether the time in a field is not after that of the file. */
static bool
precedes_file(const struct backup *backup, const json_t *object, const char *field)
{
	uint64_t time_ms = 0;

	(void)timestamp_parse(field_text(object, field), &time_ms);
	return time_ms <= backup->written_ms;
}

void
backup_compare(struct backup *backup, const json_t *item)
{
	struct entry *entry = load_entries_find(
		&backup->entries, bytes_of_string(field_text(item, "key")));

	if (entry == nullptr)
		return;

	bool is_same = entry_has_value(entry, item);

	backup->found_count++;
	backup->found_fact_count += entry->full_key.data[0] == '@';
	backup->same_count += is_same;
	/* An export has no versions, so only its time tells of them. */
	if (backup->state_id == nullptr) {
		bool is_older = precedes_file(backup, item, "modified");

		backup->shares_write |= is_older && is_same;
		backup->is_behind |= is_older && !is_same;
		return;
	}

	/* Versions are hexadecimal digits of one length. */
	int order = strcmp(
		field_text(item, "version"), (const char *)entry->item.version.data);

	backup->shares_write |= order == 0;
	backup->is_behind |= order < 0 && !is_same;
}

/* The ID of a state is that of its node, unless the node has been renamed. */
static enum rumor_result
find_member(struct invocation *invocation, const char *id, bool *is_found)
{
	json_auto_t *list = nullptr;
	enum rumor_result result =
		daemon_ask(invocation, "member.list", nullptr, &list);
	const json_t *members = json_object_get(list, "items");

	for (size_t i = 0; i < json_array_size(members); i++)
		*is_found |=
			strcmp(field_text(json_array_get(members, i), "id"), id) == 0;
	return result;
}

static enum rumor_result
refuse(const struct backup *backup, const char *cause)
{
	return report(RUMOR_CONFLICT,
		"%s was not replaced: it has values that this node lacks, and %s; "
		"move it aside, and load it if you need them",
		backup->path, cause);
}

/* No peer returns a node's facts to it after a state loss. */
static bool
has_lost_facts(const struct backup *backup, const json_t *status)
{
	const struct entry *entry;
	size_t count = 0;

	TAILQ_FOREACH(entry, &backup->entries.list, link)
	{
		count += entry->full_key.data[0] == '@';
	}
	return backup->found_fact_count < count &&
	       !precedes_file(backup, json_object_get(status, "node"), "state_created");
}

/* An export names neither its state nor its prefix, and is often just a program's
 * input. So it is kept only on evidence. */
static enum rumor_result
check_export(const struct backup *backup, const json_t *status)
{
	if (daemon_may_be_cut_off(status) &&
		(backup->is_behind || backup->found_count < backup->entries.tree.count))
		return refuse(backup, CUT_OFF);
	if (backup->shares_write || backup->is_behind ||
		precedes_file(backup, json_object_get(status, "node"), "state_created"))
		return RUMOR_OK;
	return refuse(backup, LOST_STATE);
}

enum rumor_result
backup_check(const struct backup *backup, struct invocation *invocation,
	const json_t *status)
{
	const char *id = backup->state_id;
	size_t count = backup->entries.tree.count;

	if (backup->same_count == count && !backup->is_damaged)
		return RUMOR_OK;
	if (has_lost_facts(backup, status))
		return refuse(backup, LOST_STATE);
	if (id == nullptr)
		return check_export(backup, status);
	if (backup->is_behind)
		return refuse(backup, "they are newer than those here");
	if (strcmp(id, field_text(json_object_get(status, "node"), "state_id")) == 0 ||
		(id[0] == '\0' && backup->shares_write))
		return RUMOR_OK;
	if (daemon_may_be_cut_off(status))
		return refuse(backup, CUT_OFF);

	/* A salvaged state shares writes too, and only peers repair its losses. */
	bool has_peers = field_count(json_object_get(status, "members"), "alive") > 1;
	bool is_same_cluster = backup->shares_write;
	enum rumor_result result =
		is_same_cluster ? RUMOR_OK
				: find_member(invocation, id, &is_same_cluster);

	if (result != RUMOR_OK || (is_same_cluster && has_peers))
		return result;
	return refuse(backup, LOST_STATE);
}

void
backup_fini(struct backup *backup)
{
	load_entries_fini(&backup->entries);
	free(backup->state_id);
}

/* SPDX-License-Identifier: MIT */
#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/folder.h"
#include "cli/run/daemon.h"
#include "cli/run/follow.h"
#include "cli/run/subscription.h"
#include "client/node_state.h"
#include "client/rumor.h"
#include "client/watch.h"
#include "os/option.h"

/* The source of files of release 0.2 that the node knew nothing about. */
#define SOURCE_LOST "lost"

struct mirror {
	struct rumor *rumor;
	struct folder folder;
	bool has_program; /* which reads the rows */
	const char *prefix;
	size_t skipped_len; /* of the prefix, which is not part of the names of files */
	json_t *names;      /* those that are there at the start; NULL after it */
	json_t *blocked;   /* those that cannot be files, since others are below them */
	json_t *postponed; /* those that found no room before old files were removed */

	/* Deletions are withheld here instead of in the watch, since files outlive it.
	 */
	struct subscription subscription;
	bool never_withholds;
	json_t *missing; /* the names whose keys the node lacks, but may never have had
			  */
	bool knows_old_files; /* the node has the key of a file without a source */
	char ready_id[STATE_ID_SIZE]; /* of the state at the last RUMOR_READY */
};

static void
report_refusal(const struct mirror *mirror, const char *name, int error)
{
	const char *path = mirror->folder.path;

	if (error == EINVAL) {
		report(RUMOR_OK, "the key %.*s%s is not a valid file name in %s",
			(int)mirror->skipped_len, mirror->prefix, name, path);
	} else if (error == EEXIST) {
		report(RUMOR_OK,
			"skipping %s/%s, which rumor mirror did not create; use "
			"--overwrite to replace it",
			path, name);
	} else {
		report(RUMOR_OK, "cannot write %s/%s: %s", path, name, strerror(error));
	}
}

/* Returns what is wrong with the disk, or RUMOR_OK also if there can be no such file.
 */
static enum rumor_result
judge(const struct mirror *mirror, const char *name, enum rumor_result result)
{
	int error = errno;

	if (result != RUMOR_OK)
		report_refusal(mirror, name, error);
	return result == RUMOR_REFUSED ? RUMOR_OK : result;
}

/* Returns the name of a folder that a file is in, for each in turn: the first if `last`
 * is NULL. Frees `last`. NULL after the last one. */
static char *
next_folder(const char *name, char *last)
{
	size_t last_len = last != NULL ? strlen(last) + 1 : 0;
	const char *slash = strchr(name + last_len, '/');

	free(last);
	return slash == NULL ? NULL : mem_format("%.*s", (int)(slash - name), name);
}

static enum rumor_result
put(struct mirror *mirror, const char *name, struct bytes value, bool *ret_is_new)
{
	enum rumor_result result = folder_put(&mirror->folder, name, value, ret_is_new);

	if (result == RUMOR_REFUSED && errno == EISDIR)
		json_object_set_new(mirror->blocked, name, json_true());
	if (result == RUMOR_INVALID && errno == ENOSPC && mirror->names != NULL) {
		json_object_set_new(mirror->postponed, name, json_true());
		return RUMOR_OK;
	}
	return judge(mirror, name, result);
}

/* Removes the files that are in the way of a folder for this one. The keys `a` and
 * `a/b` cannot both be files; which of them is does not depend on which came first. */
static enum rumor_result
make_way(struct mirror *mirror, const char *name)
{
	enum rumor_result result = RUMOR_OK;

	for (char *folder = next_folder(name, NULL); folder != NULL;
		folder = next_folder(name, folder)) {
		if (result != RUMOR_OK || !folder_has(&mirror->folder, folder))
			continue;
		json_object_set_new(mirror->blocked, folder, json_true());
		report(RUMOR_OK, "replacing the file %s with a directory for %s",
			folder, name);
		result = judge(mirror, folder, folder_remove(&mirror->folder, folder));
	}
	return result;
}

/* Makes a file of a key that could not be one before. */
static enum rumor_result
put_again(struct mirror *mirror, const char *name)
{
	char *key =
		mem_format("%.*s%s", (int)mirror->skipped_len, mirror->prefix, name);
	void *value;
	size_t value_len;
	bool is_new;
	enum rumor_result result = RUMOR_OK;

	json_object_del(mirror->blocked, name);
	if (rumor_get(mirror->rumor, key, &value, &value_len, NULL) == RUMOR_OK) {
		result = put(mirror, name, bytes_of(value, value_len), &is_new);
		free(value);
	}
	free(key);
	return result;
}

static enum rumor_result
remove_file(struct mirror *mirror, const char *name)
{
	enum rumor_result result =
		judge(mirror, name, folder_remove(&mirror->folder, name));

	json_object_del(mirror->blocked, name);
	for (char *folder = next_folder(name, NULL); folder != NULL;
		folder = next_folder(name, folder))
		if (result == RUMOR_OK &&
			json_object_get(mirror->blocked, folder) != NULL &&
			!folder_has_subfolder(&mirror->folder, folder))
			result = put_again(mirror, folder);
	return result;
}

static enum rumor_result
report_list(const struct mirror *mirror)
{
	return report(RUMOR_INVALID, "cannot write to %s: %s", mirror->folder.path,
		strerror(errno));
}

/* Whether a key that the node lacks has been deleted. */
static bool
is_deleted(const struct mirror *mirror, const struct node_state *node, const char *name)
{
	const char *source = folder_has(&mirror->folder, name)
				     ? folder_source_of(&mirror->folder, name)
				     : mirror->ready_id;

	return mirror->never_withholds || node_state_succeeds(node, source) ||
	       (source[0] == '\0' && mirror->knows_old_files);
}

/* Removes the file of a key that the node lacks, or notes it as missing. */
static enum rumor_result
take_absence(struct mirror *mirror, const struct node_state *node, const char *name,
	FILE *row)
{
	if (!is_deleted(mirror, node, name)) {
		json_object_set_new_nocheck(mirror->missing, name, json_true());
		return RUMOR_OK;
	}
	json_object_del(mirror->missing, name);
	if (mirror->has_program) {
		fprintf(row, "gone\t%.*s%s\n", (int)mirror->skipped_len, mirror->prefix,
			name);
	}
	return remove_file(mirror, name);
}

/* Removes the files of keys that went while no mirror ran, or were missing before. */
static enum rumor_result
remove_old(struct mirror *mirror, const struct node_state *node, FILE *row)
{
	json_t *old = json_copy(
		mirror->names != NULL ? mirror->folder.made : mirror->missing);
	enum rumor_result result = RUMOR_OK;
	const char *name;
	json_t *value;

	json_object_foreach(old, name, value)
	{
		if (result == RUMOR_OK && name[strlen(name) - 1] != '/' &&
			json_object_get(mirror->names, name) == NULL)
			result = take_absence(mirror, node, name, row);
	}
	json_decref(old);
	json_decref(mirror->names);
	mirror->names = NULL;
	return result;
}

/* Records that the node has the keys of all files but the missing ones. */
static bool
record_sources(struct mirror *mirror, const struct node_state *node)
{
	struct folder *folder = &mirror->folder;
	json_t *made = json_copy(folder->made);
	bool is_done = true;
	const char *name;
	json_t *value;

	json_object_foreach(mirror->missing, name, value)
	{
		if (is_done && folder_source_of(folder, name)[0] == '\0')
			is_done = folder_set_source(folder, SOURCE_LOST) &&
				  folder_adopt(folder, name);
	}
	json_object_foreach(made, name, value)
	{
		const char *last = folder_source_of(folder, name);
		char source[SOURCE_SIZE];

		source_make(source, node->id, source_is_transient(last));
		if (is_done && json_object_get(mirror->missing, name) == NULL &&
			strcmp(source, last) != 0)
			is_done = folder_set_source(folder, source) &&
				  folder_adopt(folder, name);
	}
	json_decref(made);
	return is_done;
}

/* The node has listed all its keys: at the start, after a restart, or after the sync
 * that missing keys have waited for. */
static enum rumor_result
take_ready(struct mirror *mirror, struct watch *watch, FILE *row)
{
	const struct node_state node = watch->node;
	enum rumor_result result = remove_old(mirror, &node, row);
	const char *name;
	json_t *value;

	json_object_foreach(mirror->postponed, name, value) if (result == RUMOR_OK)
		result = put_again(mirror, name);
	json_object_clear(mirror->postponed);
	if (result != RUMOR_OK)
		return result;
	if (!record_sources(mirror, &node))
		return report_list(mirror);
	if (json_object_size(mirror->missing) > 0) {
		watch_await_peer(mirror->rumor, watch);
		if (strcmp(mirror->ready_id, node.id) != 0) {
			report(RUMOR_OK,
				"this node has a new state that lacks the keys for "
				"files in %s (%zu); keeping them until it has synced "
				"from a peer. If this is a new cluster, run with "
				"--no-hold",
				mirror->folder.path, json_object_size(mirror->missing));
		}
	}
	memcpy(mirror->ready_id, node.id, sizeof(node.id));
	return RUMOR_OK;
}

static enum rumor_result
take_key(struct mirror *mirror, const struct rumor_change *change, FILE *row)
{
	const char *name = change->key + mirror->skipped_len;
	bool is_new = false;
	enum rumor_result result;

	if (mirror->names != NULL)
		json_object_set_new(mirror->names, name, json_true());
	json_object_del(mirror->missing, name);
	mirror->knows_old_files |= folder_has(&mirror->folder, name) &&
				   folder_source_of(&mirror->folder, name)[0] == '\0';
	result = folder_can_have(name) ? make_way(mirror, name) : RUMOR_OK;
	if (result == RUMOR_OK) {
		result = put(mirror, name, bytes_of(change->value, change->value_len),
			&is_new);
	}
	if (is_new && mirror->has_program)
		fprintf(row, "set\t%s\n", change->key);
	return result != RUMOR_OK || folder_adopt(&mirror->folder, name)
		       ? result
		       : report_list(mirror);
}

static enum rumor_result
write_row(void *context, const struct rumor_change *change, FILE *row)
{
	struct mirror *mirror = context;
	struct watch *watch = watch_find(mirror->rumor, mirror->subscription.id);
	char source[SOURCE_SIZE];

	source_make(source, watch->node.id,
		change->kind == RUMOR_SET && item_is_transient(change->object));
	if (!folder_set_source(&mirror->folder, source))
		return report_list(mirror);
	if (change->kind == RUMOR_READY)
		return take_ready(mirror, watch, row);
	if (change->kind == RUMOR_SET)
		return take_key(mirror, change, row);
	return take_absence(
		mirror, &watch->node, change->key + mirror->skipped_len, row);
}

static enum rumor_result
run(struct invocation *invocation)
{
	const char *prefix = invocation->operands[0];
	const char *slash = strrchr(prefix, '/');
	struct mirror mirror = {
		.has_program = invocation->command_line != NULL,
		.prefix = prefix,
		.skipped_len = slash != NULL ? (size_t)(slash + 1 - prefix) : 0,
		.subscription = {.never_withholds = true},
		.never_withholds = invocation_has(invocation, "no-hold"),
	};
	const struct follower follower = {
		.watch = {.prefixes = &prefix, .prefix_count = 1},
		.subscription = &mirror.subscription,
		.write_row = write_row,
		.context = &mirror,
		.has_ready_rows = true,
	};
	enum rumor_result result = daemon_await(invocation, invocation->timeout_ms);

	if (result != RUMOR_OK)
		return result;
	result = folder_open(&mirror.folder, invocation->operands[1]);
	if (result != RUMOR_OK)
		return result;
	mirror.rumor = invocation->rumor;
	mirror.folder.overwrites = invocation_has(invocation, "overwrite");
	mirror.names = json_object();
	mirror.blocked = json_object();
	mirror.postponed = json_object();
	mirror.missing = json_object();
	result = follow(invocation, &follower);
	json_decref(mirror.names);
	json_decref(mirror.blocked);
	json_decref(mirror.postponed);
	json_decref(mirror.missing);
	folder_close(&mirror.folder);
	return result;
}

static const struct option_entry options[] = {
	{.name = "overwrite",
		.summary = "also replace files that rumor mirror did not create"},
	{.name = "no-hold",
		.summary = "remove files even if the node has lost its state"},
	{0},
};

const struct command command_mirror = {
	.name = "mirror",
	.operands = "PREFIX DIRECTORY [-- PROGRAM...]",
	.summary = "mirror keys to files in a directory",
	.text = "Writes each key that begins with PREFIX to a file in DIRECTORY, and "
		"keeps the files up to date. PREFIX is stripped up to its last slash; "
		"further slashes create subdirectories. Each file is replaced "
		"atomically, and removed when its key is gone, even if that happened "
		"while the command was not running. Other files are left alone. "
		"PROGRAM runs at startup and after changes, as for `rumor watch`.",
	.options = options,
	.run = run,
};

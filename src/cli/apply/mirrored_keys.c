/* SPDX-License-Identifier: MIT */
#include "cli/apply/mirrored_keys.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/apply/ledger.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"

/* The source of a missing key for which the ledger names none, as in those of 0.2. */
#define SOURCE_LOST "lost"

static char *
key_of(const struct mirrored_keys *keys, const char *name)
{
	char *typed = mem_format("%.*s%s", (int)keys->skipped_len, keys->prefix, name);
	char *key = daemon_full_key(typed, supervisor_info(keys->supervisor).node);

	free(typed);
	return key;
}

/* Skips as many components of the key as the prefix has complete ones. */
static const char *
name_of(const struct mirrored_keys *keys, const char *key)
{
	for (const char *at = keys->prefix; (at = strchr(at, '/')) != NULL; at++) {
		key += strcspn(key, "/");
		key += *key == '/';
	}
	return key;
}

static const char *
source_of(const struct mirrored_keys *keys, const char *key)
{
	return rumor_watch_source(
		keys->supervisor->loop.rumor, keys->supervisor->watch_id, key);
}

static void
note_change(struct mirrored_keys *keys)
{
	if (keys->is_ready)
		batch_note_change(keys->batch, loop_now());
}

/* --- keys that the node lacks --- */

static bool
is_deleted(const struct mirrored_keys *keys, const char *name)
{
	const char *source = ledger_source_of(applier_ledger(keys->applier), name);

	return keys->never_withholds ||
	       rumor_state_succeeds(supervisor_info(keys->supervisor).status, source) ||
	       (source[0] == '\0' && keys->knows_old_files);
}

/* Removes the file, or notes it as missing. */
static void
take_absence(struct mirrored_keys *keys, const char *name)
{
	if (!is_deleted(keys, name)) {
		json_object_set_new_nocheck(keys->missing, name, json_true());
		return;
	}
	applier_unset(keys->applier, name);
	json_object_del(keys->missing, name);
	note_change(keys);
}

bool
mirrored_keys_keeps(const struct mirrored_keys *keys, const char *name)
{
	return json_object_get(keys->missing, name) != NULL || !is_deleted(keys, name);
}

/* Decides on each file that has no key, and records that the node has the other keys.
 */
static void
review_files(struct mirrored_keys *keys)
{
	struct ledger *ledger = applier_ledger(keys->applier);

	for (const struct ledger_entry *entry = ledger_first(ledger); entry != NULL;
		entry = ledger_next(entry)) {
		const char *name = entry->name;
		const char *last = entry->source != NULL ? entry->source : "";

		if (file_name_is_directory(name))
			continue;
		if (json_object_get(keys->missing, name) != NULL ||
			(entry->inode != 0 && !applier_has(keys->applier, name)))
			take_absence(keys, name);
		if (json_object_get(keys->missing, name) != NULL) {
			ledger_set_source(
				ledger, name, last[0] != '\0' ? last : SOURCE_LOST);
		} else if (applier_has(keys->applier, name)) {
			char *key = key_of(keys, name);

			ledger_set_source(ledger, name, source_of(keys, key));
			free(key);
		}
	}
}

/* --- the watch --- */

/* The node has listed all its keys: at the start, after a restart, or after the sync
 * that missing keys have waited for. */
static void
take_ready(struct mirrored_keys *keys)
{
	const struct invocation *invocation = keys->supervisor->invocation;
	const char *id = supervisor_info(keys->supervisor).state_id;

	review_files(keys);
	if (json_object_size(keys->missing) > 0) {
		rumor_watch_await_peer(invocation->rumor, keys->supervisor->watch_id);
		if (keys->ready_id == NULL || strcmp(keys->ready_id, id) != 0) {
			report_note(
				"this node has a new state that lacks the keys for "
				"files in %s "
				"(%zu, such as %s); keeping them until it has synced "
				"from a peer. "
				"If this is a "
				"new cluster, run with --no-hold",
				invocation->operands[1],
				json_object_size(keys->missing),
				json_object_iter_key(json_object_iter(keys->missing)));
		}
	}
	free(keys->ready_id);
	keys->ready_id = mem_copy_string(id);
	if (keys->is_ready) {
		/* The sources must be on disk before this state can be lost in turn. */
		ledger_flush(applier_ledger(keys->applier));
		batch_note_reconnection(keys->batch);
	}
	keys->is_ready = true;
}

static void
take_key(
	struct mirrored_keys *keys, const struct rumor_change *change, const char *name)
{
	struct ledger *ledger = applier_ledger(keys->applier);

	keys->has_seen_key = true;
	keys->knows_old_files |=
		ledger_owns(ledger, name) && ledger_source_of(ledger, name)[0] == '\0';
	ledger_set_source(ledger, name, source_of(keys, change->key));
	json_object_del(keys->missing, name);
	applier_set(keys->applier, name, bytes_of(change->value, change->value_len),
		APPLIER_ANY_MODE);
	note_change(keys);
}

static void
on_change(void *context, const struct rumor_change *change)
{
	struct mirrored_keys *keys = context;

	if (change->kind == RUMOR_READY) {
		take_ready(keys);
		return;
	}

	const char *name = name_of(keys, change->key);

	if (file_name_is_valid(name) && change->kind == RUMOR_SET) {
		take_key(keys, change, name);
	} else if (file_name_is_valid(name)) {
		take_absence(keys, name);
	} else if (change->kind == RUMOR_SET) {
		keys->has_invalid_name = true;
		report_note("the key %s is not a valid file name in %s", change->key,
			keys->supervisor->invocation->operands[1]);
	}
}

void
mirrored_keys_add_row(struct mirrored_keys *keys, const char *name, bool is_removed)
{
	const struct invocation *invocation = keys->supervisor->invocation;
	char *key;
	char *row;

	if (invocation->command_line == NULL)
		return;
	/* The first run of a running mirror lists only the keys that exist. */
	if (is_removed && keys->batch->run_count == 0 &&
		!invocation_has(invocation, "once") &&
		!invocation_has(invocation, "if-changed"))
		return;
	key = key_of(keys, name);
	row = mem_format("%s\t%s\n", is_removed ? "gone" : "set", key);
	batch_put(keys->batch, name, bytes_of_string(row));
	free(row);
	free(key);
}

enum rumor_result
mirrored_keys_start(struct mirrored_keys *keys, struct updater *updater)
{
	struct supervisor *supervisor = &updater->supervisor;
	const struct invocation *invocation = supervisor->invocation;
	const char *prefix = invocation->operands[0];
	const char *slash = strrchr(prefix, '/');

	*keys = (struct mirrored_keys){
		.applier = updater->applier,
		.supervisor = supervisor,
		.batch = &updater->batch,
		.prefix = prefix,
		.skipped_len = slash != NULL ? (size_t)(slash + 1 - prefix) : 0,
		.never_withholds = invocation_has(invocation, "no-hold"),
		.missing = json_object(),
	};
	if (invocation->command_line == NULL && !invocation_has(invocation, "check"))
		keys->batch->window_ms = 0;
	return supervisor_watch(supervisor, (struct rumor_watch){
						    .prefixes = &keys->prefix,
						    .prefix_count = 1,
						    .handler = on_change,
						    .context = keys,
						    .no_hold = true,
					    });
}

void
mirrored_keys_fini(struct mirrored_keys *keys)
{
	json_decref(keys->missing);
	free(keys->ready_id);
}

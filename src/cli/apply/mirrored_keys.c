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
#include "cli/run/prefix.h"

#define HOLD_ADVICE "run with --no-hold"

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

static void
note_change(struct mirrored_keys *keys)
{
	if (keys->is_ready)
		batch_note_change(keys->batch, loop_now());
}

/* --- the files of an earlier run --- */

static void
find_missing(struct mirrored_keys *keys)
{
	for (const struct ledger_entry *entry =
			ledger_first(applier_ledger(keys->applier));
		entry != NULL; entry = ledger_next(entry))
		if (entry->inode != 0 && !file_name_is_directory(entry->name) &&
			!applier_has(keys->applier, entry->name))
			json_object_set_new_nocheck(
				keys->missing, entry->name, json_true());
}

static void
remove_missing(struct mirrored_keys *keys)
{
	const char *name;
	json_t *value;

	json_object_foreach(keys->missing, name, value)
	{
		applier_unset(keys->applier, name);
		note_change(keys);
	}
	json_object_clear(keys->missing);
}

static void
report_missing(const struct mirrored_keys *keys)
{
	report_note("this node has a new state that lacks the keys for files in %s "
		    "(%zu, such as %s); keeping them until it has synced from a "
		    "peer. If this is a new cluster, " HOLD_ADVICE,
		keys->supervisor->invocation->operands[1],
		json_object_size(keys->missing),
		json_object_iter_key(json_object_iter(keys->missing)));
}

/* --- the watch --- */

/* The node has listed all its keys: at the start, after a restart, or after the sync
 * that missing keys have waited for. */
static void
take_ready(struct mirrored_keys *keys)
{
	if (!keys->is_ready)
		find_missing(keys);
	if (!updater_must_hold(keys->updater, json_object_size(keys->missing) > 0))
		remove_missing(keys);
	else if (!keys->is_ready)
		report_missing(keys);
	if (keys->is_ready) {
		/* The source must be on disk before this state can be lost in turn. */
		ledger_flush(applier_ledger(keys->applier));
		batch_note_reconnection(keys->batch);
	}
	keys->is_ready = true;
}

static void
take_key(
	struct mirrored_keys *keys, const struct rumor_change *change, const char *name)
{
	keys->has_seen_key = true;
	json_object_del(keys->missing, name);
	applier_set(keys->applier, name, bytes_of(change->value, change->value_len),
		APPLIER_ANY_MODE);
	note_change(keys);
}

/* An open prefix names one key, so that "blog" does not publish "blog-db/password".
 * Stops the command if it was evidently meant to select more. */
static bool
is_selected(struct mirrored_keys *keys, const char *key, const char *name)
{
	if (!prefix_is_one_key(keys->prefix))
		return prefix_covers(keys->prefix, key);
	if (strcmp(name, keys->prefix + keys->skipped_len) == 0)
		return true;
	if (!keys->supervisor->is_stopped &&
		(prefix_covers(keys->prefix, key) ||
			ledger_owns(applier_ledger(keys->applier), name)))
		supervisor_stop(keys->supervisor,
			report_usage(keys->supervisor->invocation,
				"%s means one key, and not %s; " MIRRORED_KEYS_ADVICE,
				keys->prefix, key));
	return false;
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

	if (!is_selected(keys, change->key, name))
		return;
	if (file_name_is_valid(name) && change->kind == RUMOR_SET) {
		take_key(keys, change, name);
	} else if (file_name_is_valid(name)) {
		applier_unset(keys->applier, name);
		note_change(keys);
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
		.updater = updater,
		.applier = updater->applier,
		.supervisor = supervisor,
		.batch = &updater->batch,
		.prefix = prefix,
		.skipped_len = slash != NULL ? (size_t)(slash + 1 - prefix) : 0,
		.never_withholds = invocation_has(invocation, "no-hold"),
		.missing = json_object(),
	};
	supervisor->hold_advice = HOLD_ADVICE;
	if (invocation->command_line == NULL && !invocation_has(invocation, "check"))
		keys->batch->window_ms = 0;
	return supervisor_watch(supervisor, (struct rumor_watch){
						    .prefixes = &keys->prefix,
						    .prefix_count = 1,
						    .handler = on_change,
						    .context = keys,
						    .no_hold = keys->never_withholds,
					    });
}

void
mirrored_keys_fini(struct mirrored_keys *keys)
{
	json_decref(keys->missing);
}

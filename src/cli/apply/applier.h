/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"

/*
 * Keeps a set of files in a directory, for `mirror`, `render` and `release follow`.
 *
 * The caller describes changes to the set. applier_apply() saves an undo log, renames
 * the changed files into place and runs the check; if that fails, or the process is
 * killed, the previous files are restored, and the check runs on those: it may have
 * rendered files of its own. The caller then runs the reload program.
 * Files change only within applier_apply() and applier_repair().
 *
 * Functions that wait wait in the caller's supervisor, so watch handlers are called
 * meanwhile; these may call applier_set(), applier_unset() and applier_unset_all(),
 * which take effect in the next applier_apply(). On a caught signal they stop the
 * programs, restore unchecked files and end the process.
 */
struct applier;
struct file;
struct ledger;

/* The options that applier_open() reads. */
/* clang-format off */
#define APPLIER_OPTIONS \
	{.name = "check", .argument = "COMMAND", .is_repeatable = true, \
		.summary = "restore the old files if this shell command fails"}, \
	{.name = "mode", .argument = "MODE", .summary = "give the files this octal mode"}, \
	{.name = "owner", .argument = "USER[:GROUP]", .summary = "give the files this owner"}, \
	{.name = "overwrite", .summary = "also replace files that rumor did not create"}, \
	{.name = "state-dir", .argument = "DIRECTORY", \
		.summary = "keep rumor's own files in this directory"}
/* clang-format on */

/* For a file that keeps its mode, or gets the default. */
#define APPLIER_ANY_MODE (-1)

struct applier_setup {
	const char *path; /* of the directory; created if its parent exists */
	const char *name; /* of the release if strict; the mirrored prefix; or `file` */

	/* Optional. The only name that is ever set. State and lock then belong to this
	 * file, so that others can use the directory, and it is never skipped. */
	const char *file;
	struct supervisor *supervisor; /* need not be connected before the first check;
				its loop's `check` and `output` belong to the applier */

	/* Apply all changes or none: a file that cannot be written fails the whole set
	 * instead of being skipped. Also captures the output of programs. */
	bool is_strict;

	/* Optional. Whether to keep the files of an earlier run that are not in the
	 * set.
	 */
	bool (*keeps)(void *context);
	/* Optional. Called for each file that was written or unset, after the check. */
	void (*on_change)(void *context, const char *name, bool is_removed);
	/* Optional. Called before the check runs on files that were restored. */
	void (*on_undo)(void *context);
	void *context;

	/* Optional. Collects the warnings that are printed about completed changes; see
	 * cli/apply/warnings.h. */
	json_t *warnings;
};

enum applier_outcome {
	APPLIER_UNCHANGED, /* the directory already had these files */
	APPLIER_CHANGED,
	APPLIER_REJECTED, /* by the check; the previous files are back */
	APPLIER_FAILED,   /* a file cannot be written; the previous files are back */
};

/* Validates the options, as applier_open() does, but the user and group of --owner only
 * if it `finds_owner`. Reports a usage error. */
enum rumor_result applier_check_options(
	const struct invocation *invocation, bool finds_owner);

/* Validates the options, locks the directory and undoes an interrupted change. Needs no
 * daemon. Reports a failure; RUMOR_CONFLICT means that the directory is in use, or has
 * the files of a mirror or of another release. */
enum rumor_result applier_open(const struct invocation *invocation,
	const struct applier_setup *setup, struct applier **ret_applier);
void applier_close(struct applier *applier);

/* Whether a change to this directory was interrupted, which applier_open() would undo.
 */
bool applier_was_interrupted(
	const struct invocation *invocation, const struct applier_setup *setup);

/* Opens the directory again if it has been replaced, as applier_apply() does. Reports a
 * failure. */
bool applier_prepare(struct applier *applier);

/* Returns the mode of --mode, or APPLIER_ANY_MODE. */
int applier_chosen_mode(const struct applier *applier);

/* --- the set of files --- */

/* Adds or replaces a file, and copies the content. `mode` has permission bits only, or
 * is APPLIER_ANY_MODE; --mode overrides it. A name that fails file_name_is_valid() is
 * never written. */
void applier_set(
	struct applier *applier, const char *name, struct bytes content, int mode);
void applier_set_link(struct applier *applier, const char *name, const char *target);
void applier_unset(struct applier *applier, const char *name);
void applier_unset_all(struct applier *applier);

/* Adds a file from file_new_foreign(), and takes it over. */
void applier_set_foreign(struct applier *applier, struct file *file);

/* Limits the permissions of the subdirectories that the applier has created. Takes over
 * an object with a number for each name, such as "a/b/"; 0 leaves a mode as it is. A
 * wider limit than before restores what the narrower one has removed. */
void applier_set_directory_modes(struct applier *applier, json_t *modes);

bool applier_has(const struct applier *applier, const char *name);

/* Forgets the changes that have not been applied. */
void applier_discard(struct applier *applier);

/* Applies all changes, and removes the files of earlier runs that are not in the set.
 * The check runs if a file has changed, and in the first call. After a failure, which
 * is reported, the changes stay pending for the next call. */
enum applier_outcome applier_apply(struct applier *applier);

/* The same, but the changes stay even if the check fails. */
enum applier_outcome applier_force(struct applier *applier);

/* Undoes outside changes to the applied files or their directory, with the check, and
 * leaves pending changes alone. Call it after each event: it looks
 * only when a scan is due, and otherwise returns APPLIER_UNCHANGED. */
enum applier_outcome applier_repair(struct applier *applier);

/* Returns when applier_repair() is due. */
uint64_t applier_scan_ms(const struct applier *applier);

/* Whether the last failure came from a concurrent change to the directory. */
bool applier_was_disturbed(const struct applier *applier);

/* Returns how many files the last applier_apply() could not write under their names. */
size_t applier_skipped_count(const struct applier *applier);

/* --- programs --- */

/* Runs a program, or if that is NULL a shell command, and returns the exit status; see
 * cli/apply/programs.h. A failure is reported. */
int applier_run(
	struct applier *applier, char *const *command_line, const char *command);

/* Unless strict: whether files have changed since applier_note_reload(), also in an
 * earlier run. */
bool applier_needs_reload(const struct applier *applier);
void applier_note_reload(struct applier *applier);

/* Why the last call failed: a message and, if strict, the end of the program's output.
 * Valid UTF-8 of at most 4 KiB, until the next call. */
const char *applier_error(const struct applier *applier);

/* --- the caller's own state --- */

/* Returns the prefix that the files of a mirror came from if that is another one, until
 * the first successful applier_apply(). Otherwise NULL. */
const char *applier_former_prefix(const struct applier *applier);

/* Return the descriptors of the directory, and of the one in which the caller may keep
 * files whose names begin with ".rumor-mirror-". They change when a directory has been
 * replaced. */
int applier_directory(const struct applier *applier);
int applier_state_directory(const struct applier *applier);

/* Gives access to the source of the files. Changes are written with the next apply. */
struct ledger *applier_ledger(struct applier *applier);

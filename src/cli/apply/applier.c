/* SPDX-License-Identifier: MIT */
#include "cli/apply/applier.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/backoff.h"
#include "base/mem.h"
#include "base/now.h"
#include "cli/apply/access_options.h"
#include "cli/apply/directory.h"
#include "cli/apply/failure.h"
#include "cli/apply/file_name.h"
#include "cli/apply/file_set.h"
#include "cli/apply/ledger.h"
#include "cli/apply/plan.h"
#include "cli/apply/programs.h"
#include "cli/apply/transaction.h"
#include "cli/apply/warnings.h"
#include "cli/args/report.h"
#include "cli/io/file_access.h"
#include "cli/run/loop.h"
#include "os/clock.h"

/* Outside changes are found by polling, which unlike inotify(7) also sees mounts,
 * renamed parents and network file systems. A large directory is scanned less often, so
 * that this takes at most 1 % of a processor. */
#define SCAN_INTERVAL_MS 1000
#define SCAN_DUTY_FACTOR 100
#define SCAN_BACKOFF_MAX_MS 60000

/* After this many repairs in a row, something changes the files all the time, such as
 * the reload program itself, and scans back off. */
#define REPAIR_COUNT_MAX 20

/* For the check of the restored files while the process is being stopped. */
#define LAST_CHECK_MS 5000

#define MIRROR_USER "mirror "
#define RENDER_USER "render "
#define RELEASE_USER "release "

struct applier {
	struct applier_setup setup;
	char *user;           /* for the ledger */
	const json_t *checks; /* an array of shell commands, or NULL */
	struct access_choice choice;
	mode_t withheld; /* the permissions that new files and directories lack */
	bool overwrites;
	bool must_check_directories; /* once, if the files are for other users */
	struct directory directory;

	struct file_set applied;
	struct file_set applying; /* changes that are being applied */
	struct file_set pending;  /* later ones */
	json_t *applied_modes;    /* of directories; each may be NULL */
	json_t *pending_modes;
	json_t *disowned; /* the names of another user's files, until the first change
			   */
	bool is_forced;   /* the running transaction */
	bool has_applied;
	bool is_unknown; /* the directory has been opened since its files were compared
			  */

	uint64_t scan_ms;      /* when the next scan is due */
	unsigned repair_count; /* of scans in a row that found a change */
	unsigned backoff_count;

	size_t skipped_count;
	struct failure failure;
};

/* --- errors --- */

static const char *
likely_cause(int error)
{
	switch (error) {
	case EISDIR:
		return " (it exists as one, or other files need it as their directory)";
	case ENOTDIR:
		return " (a file or symbolic link has the name of its directory)";
	case EPERM:
		return " (only root can keep or set another owner)";
	default:
		return "";
	}
}

static enum applier_outcome
fail_to_write(struct applier *applier, const char *name, int error)
{
	const char *path = applier->setup.path;

	if (name == NULL)
		failure_report(&applier->failure, error, "cannot write to %s: %s", path,
			strerror(error));
	else
		failure_report(&applier->failure, error, "cannot write %s/%s: %s%s",
			path, name, strerror(error), likely_cause(error));
	return APPLIER_FAILED;
}

/* Whether the other changes are applied if one file cannot be written. */
static bool
skips_files(const struct applier *applier)
{
	return !applier->setup.is_strict && applier->setup.file == NULL;
}

static void
report_collision(struct applier *applier, const char *name, const char *change)
{
	bool is_strict = applier->setup.is_strict;
	bool skips = skips_files(applier);
	struct failure earlier = applier->failure;

	failure_report(&applier->failure, EEXIST,
		"%s %s/%s, which rumor%s did not create; use --overwrite to "
		"replace it%s%s",
		skips ? "skipping" : "cannot write", applier->setup.path, name,
		skips ? " mirror" : "", change != NULL ? ", but that changes its " : "",
		change != NULL ? change : "");
	/* The option applies to all of them, so the pusher has to see them all. */
	if (is_strict && applier->skipped_count > 1)
		failure_add_output(&applier->failure, earlier.text);
}

static void
on_refusal(void *context, struct file *file, int error, const char *change)
{
	struct applier *applier = context;
	bool is_strict = applier->setup.is_strict;

	/* Something newer of the host is in the way, which must not block an undo. */
	if (file->is_foreign) {
		report_note("warning: cannot restore %s/%s: %s", applier->setup.path,
			file->name, strerror(error));
		return;
	}
	applier->skipped_count++;
	if (file->refusal == error && !is_strict)
		return;
	file->refusal = error;
	if (error == EEXIST)
		report_collision(applier, file->name, change);
	else
		fail_to_write(applier, file->name, error);
}

const char *
applier_error(const struct applier *applier)
{
	return applier->failure.text;
}

bool
applier_was_disturbed(const struct applier *applier)
{
	int error = applier->failure.number;

	return error == ENOENT || error == EEXIST || error == ENOTDIR ||
	       error == EISDIR || error == ENOTEMPTY;
}

size_t
applier_skipped_count(const struct applier *applier)
{
	return applier->skipped_count;
}

/* --- programs --- */

static int
end_if_signalled(struct applier *applier, int status)
{
	if (status == PROGRAMS_SIGNALLED)
		loop_end_by_signal(&applier->setup.supervisor->loop);
	return status;
}

int
applier_run(struct applier *applier, char *const *command_line, const char *command)
{
	const struct program program = {
		.command_line = command_line,
		.command = command,
		.name = command_line != NULL ? command_line[0] : command,
		.effect = "",
		.is_captured = applier->setup.is_strict,
	};

	return end_if_signalled(applier,
		programs_run(applier->setup.supervisor, program, &applier->failure));
}

bool
applier_needs_reload(const struct applier *applier)
{
	return applier->directory.ledger.needs_reload;
}

void
applier_note_reload(struct applier *applier)
{
	ledger_set_needs_reload(&applier->directory.ledger, false);
	/* If this is lost, a restart only reloads once more. */
	ledger_write(&applier->directory.ledger);
}

/* --- the set of files --- */

void
applier_set(struct applier *applier, const char *name, struct bytes content, int mode)
{
	file_set_put(&applier->pending,
		file_new(name, content, mode < 0 ? -1 : mode & 0777));
}

void
applier_set_link(struct applier *applier, const char *name, const char *target)
{
	struct file *file = file_new(name, bytes_of_string(target), -1);

	file->is_link = true;
	file_set_put(&applier->pending, file);
}

void
applier_set_foreign(struct applier *applier, struct file *file)
{
	file_set_put(&applier->pending, file);
}

void
applier_set_directory_modes(struct applier *applier, json_t *modes)
{
	json_decref(applier->pending_modes);
	applier->pending_modes = modes;
}

void
applier_unset(struct applier *applier, const char *name)
{
	file_set_put(&applier->pending, file_new_removal(name));
}

void
applier_unset_all(struct applier *applier)
{
	const struct file_set *const sets[] = {&applier->applied, &applier->applying};

	file_set_clear(&applier->pending);
	for (size_t i = 0; i < 2; i++)
		for (const struct file *file = file_set_first(sets[i]); file != NULL;
			file = file_set_next(file))
			applier_unset(applier, file->name);
}

static const struct file *
find_latest(const struct applier *applier, const char *name)
{
	const struct file *file = file_set_find(&applier->pending, name);

	if (file == NULL)
		file = file_set_find(&applier->applying, name);
	return file != NULL ? file : file_set_find(&applier->applied, name);
}

bool
applier_has(const struct applier *applier, const char *name)
{
	const struct file *file = find_latest(applier, name);

	return file != NULL && !file->is_removal;
}

void
applier_discard(struct applier *applier)
{
	file_set_clear(&applier->pending);
	applier_set_directory_modes(applier, json_incref(applier->applied_modes));
}

/* Adds a removal to `changes` for each owned file that is in no set. */
static void
add_leftovers(struct applier *applier, struct file_set *changes)
{
	const struct applier_setup *setup = &applier->setup;

	for (const struct ledger_entry *entry =
			ledger_first(&applier->directory.ledger);
		entry != NULL; entry = ledger_next(entry))
		if (entry->inode != 0 && !file_name_is_directory(entry->name) &&
			find_latest(applier, entry->name) == NULL &&
			(setup->keeps == NULL || !setup->keeps(setup->context)))
			file_set_put(changes, file_new_removal(entry->name));
}

/* Makes the changes part of the applied files. */
static void
accept_changes(struct applier *applier, struct file_set *changes)
{
	const struct applier_setup *setup = &applier->setup;
	struct ledger *ledger = &applier->directory.ledger;

	for (struct file *file; (file = file_set_first(changes)) != NULL;) {
		struct file *old = file_set_find(&applier->applied, file->name);

		file_set_take(changes, file);
		if (!file->is_removal && !file->is_given_up &&
			file_name_is_valid(file->name)) {
			file_set_put(&applier->applied, file);
			continue;
		}
		if (setup->on_change != NULL && file->is_removal)
			setup->on_change(setup->context, file->name, true);
		if (old != NULL)
			free(file_set_take(&applier->applied, old));
		ledger_set_inode(ledger, file->name, 0);
		free(file);
	}
}

/* Makes the changes pending again, unless they have been superseded. */
static void
return_changes(struct applier *applier, struct file_set *changes)
{
	for (struct file *file; (file = file_set_first(changes)) != NULL;) {
		file_set_take(changes, file);
		if (file_set_find(&applier->pending, file->name) == NULL)
			file_set_put(&applier->pending, file);
		else
			free(file);
	}
}

/* --- one transaction --- */

static enum applier_outcome
undo(struct applier *applier, struct transaction *transaction,
	enum applier_outcome outcome)
{
	if (transaction_undo(transaction))
		return outcome;
	failure_report(&applier->failure, errno,
		"cannot restore the previous files in %s: %s", applier->setup.path,
		strerror(errno));
	return APPLIER_FAILED;
}

/* Runs the checks in order until one fails, and returns its exit status. */
static int
run_checks(struct applier *applier, struct program check, struct failure *failure)
{
	const char *name = check.name;
	size_t count = json_array_size(applier->checks);
	int status = 0;

	check.is_captured = applier->setup.is_strict;
	for (size_t i = 0; i < count && status == 0; i++) {
		char *numbered = mem_format("%s (%zu of %zu)", name, i + 1, count);

		check.command = json_string_value(json_array_get(applier->checks, i));
		check.name = count > 1 ? numbered : name;
		status = programs_run(applier->setup.supervisor, check, failure);
		free(numbered);
	}
	return status;
}

/* Returns the exit status. */
static int
check_new_files(struct applier *applier, const struct transaction *transaction)
{
	bool can_undo = transaction->count > 0 && !applier->is_forced;
	const struct program check = {
		.name = "the check",
		.effect = can_undo ? "; restoring the previous files" : "",
	};

	return run_checks(applier, check, &applier->failure);
}

/* Undoes a transaction that the check has seen. The first failure is the one to keep.
 */
static enum applier_outcome
undo_and_check(struct applier *applier, struct transaction *transaction, int status)
{
	const struct applier_setup *setup = &applier->setup;
	const struct program check = {
		.name = "the check of the restored files",
		.effect = "",
		.limit_ms = status == PROGRAMS_SIGNALLED ? LAST_CHECK_MS : 0,
	};
	enum applier_outcome outcome = undo(applier, transaction, APPLIER_REJECTED);
	struct failure unused;

	if (outcome == APPLIER_REJECTED && transaction->count > 0 &&
		applier->checks != NULL) {
		if (setup->on_undo != NULL)
			setup->on_undo(setup->context);
		end_if_signalled(applier, run_checks(applier, check, &unused));
	}
	end_if_signalled(applier, status);
	return outcome;
}

static void
finish(struct applier *applier, const struct transaction *transaction,
	const struct file_set *adopted)
{
	const struct applier_setup *setup = &applier->setup;

	for (const struct file *file = file_set_first(adopted); file != NULL;
		file = file_set_next(file))
		ledger_set_inode(transaction->ledger, file->name, file->signature);
	for (size_t i = 0; i < transaction->count; i++) {
		const struct step *step = &transaction->steps[i];

		if (setup->is_strict && step->kind == STEP_REMOVE)
			report_note("removed %s/%s", setup->path, step->name);
		if (setup->on_change != NULL &&
			(step->kind == STEP_CREATE || step->kind == STEP_REPLACE))
			setup->on_change(setup->context, step->name, false);
	}
}

static void
report_warnings(struct applier *applier, json_t *warnings)
{
	for (size_t i = 0; i < json_array_size(applier->disowned); i++) {
		const char *name =
			json_string_value(json_array_get(applier->disowned, i));

		if (!applier_has(applier, name))
			warnings_add(warnings, WARNING_CONTENT,
				"%s: kept this file of another mirror or release; "
				"remove it unless it is needed",
				name);
	}
	json_array_clear(applier->disowned);
	if (applier->must_check_directories)
		directory_warn_of_closed(&applier->directory, warnings);
	applier->must_check_directories = false;
	warnings_print(warnings, NULL, applier->setup.path);
	if (applier->setup.warnings != NULL)
		json_object_update(applier->setup.warnings, warnings);
}

static enum applier_outcome
carry_out(struct applier *applier, const struct plan_request *request,
	struct transaction *transaction, struct file_set *adopted, bool is_quiet)
{
	bool is_planned = plan_make(request, transaction, adopted);

	if (is_planned && !skips_files(applier) && applier->skipped_count > 0)
		return APPLIER_FAILED;
	if (transaction->count > 0 && !applier->setup.is_strict)
		ledger_set_needs_reload(transaction->ledger, true);
	if (!is_planned || !transaction_perform(transaction)) {
		applier->failure.number = errno;
		if (!is_quiet)
			fail_to_write(applier, transaction->failed_name, errno);
		return undo(applier, transaction, APPLIER_FAILED);
	}

	bool needs_check = transaction->count > 0 || !applier->has_applied;
	int status = needs_check ? check_new_files(applier, transaction) : 0;

	if (status == PROGRAMS_SIGNALLED || (status != 0 && !applier->is_forced))
		return undo_and_check(applier, transaction, status);
	if (!transaction_commit(transaction)) {
		fail_to_write(applier, NULL, errno);
		undo_and_check(applier, transaction, 0);
		return APPLIER_FAILED;
	}
	finish(applier, transaction, adopted);
	return transaction->count > 0 ? APPLIER_CHANGED : APPLIER_UNCHANGED;
}

static bool
is_success(enum applier_outcome outcome)
{
	return outcome == APPLIER_CHANGED || outcome == APPLIER_UNCHANGED;
}

/* Empties `changes` if it succeeds. If it `is_quiet`, a write error is not reported. */
static enum applier_outcome
transact(struct applier *applier, struct file_set *changes, bool checks_all,
	bool is_quiet)
{
	struct directory *directory = &applier->directory;
	const struct plan_request request = {
		.path = directory->path,
		.access = directory->access,
		.choice = applier->choice,
		.overwrites = applier->overwrites,
		.last_run = directory->last_run,
		.warnings = json_object(),
		.applied = &applier->applied,
		.changes = changes,
		.checks_all = checks_all,
		.directory_modes = changes == &applier->applying
					   ? applier->pending_modes
					   : applier->applied_modes,
		.on_refusal = on_refusal,
		.context = applier,
	};
	struct transaction transaction;
	struct file_set adopted;
	bool needed_reload = directory->ledger.needs_reload;
	enum applier_outcome outcome;

	transaction_init(&transaction, directory->fd, &directory->ledger);
	transaction.withheld = applier->withheld;
	file_set_init(&adopted);
	outcome = carry_out(applier, &request, &transaction, &adopted, is_quiet);
	transaction_fini(&transaction);
	file_set_clear(&adopted);
	if (is_success(outcome)) {
		accept_changes(applier, changes);
		report_warnings(applier, request.warnings);
	}
	json_decref(request.warnings);
	if (outcome == APPLIER_REJECTED && !needed_reload)
		applier_note_reload(applier);
	return outcome;
}

/* --- applying --- */

bool
applier_prepare(struct applier *applier)
{
	applier->skipped_count = 0;
	return directory_prepare(
		&applier->directory, &applier->is_unknown, &applier->failure);
}

/* Applies one change on its own. A name that the file system rejects is skipped. */
static bool
apply_one(struct applier *applier, struct file *file)
{
	struct file_set one;
	bool is_done;

	file_set_init(&one);
	file_set_put(&one, file_set_take(&applier->applying, file));
	is_done = is_success(transact(applier, &one, false, true));
	if (!is_done && plan_is_refusal(applier->failure.number) &&
		!applier_was_disturbed(applier)) {
		on_refusal(applier, file, applier->failure.number, NULL);
		file_set_clear(&one);
		return true;
	}
	if (!is_done)
		fail_to_write(applier, file->name, applier->failure.number);
	return_changes(applier, &one);
	return is_done;
}

/* Without a check, files need not change together. Removals come first, and each file
 * frees its backup for the next, so this needs less space than one transaction. */
static enum applier_outcome
apply_singly(struct applier *applier)
{
	struct file *next;

	if (!applier_prepare(applier))
		return APPLIER_FAILED;
	for (int is_removal = 1; is_removal >= 0; is_removal--) {
		for (struct file *file = file_set_first(&applier->applying);
			file != NULL; file = next) {
			next = file_set_next(file);
			if (file->is_removal == is_removal && !apply_one(applier, file))
				return APPLIER_FAILED;
		}
	}
	return APPLIER_CHANGED;
}

enum applier_outcome
applier_apply(struct applier *applier)
{
	bool may_split = applier->checks == NULL && skips_files(applier);
	enum applier_outcome outcome;

	if (!applier_prepare(applier))
		return APPLIER_FAILED;
	applier->applying = applier->pending;
	file_set_init(&applier->pending);
	if (applier->is_unknown)
		add_leftovers(applier, &applier->applying);
	may_split &= applier->applying.tree.count > 0;
	outcome = transact(applier, &applier->applying, applier->is_unknown, may_split);
	if (outcome == APPLIER_FAILED && may_split)
		outcome = apply_singly(applier);
	return_changes(applier, &applier->applying);
	if (!is_success(outcome))
		return outcome;
	if (!applier->has_applied)
		applier->scan_ms = loop_now() + SCAN_INTERVAL_MS;
	json_decref(applier->applied_modes);
	applier->applied_modes = json_incref(applier->pending_modes);
	ledger_set_user(&applier->directory.ledger, applier->user);
	applier->has_applied = true;
	applier->is_unknown = false;
	/* The files are in place, and nothing that is left to record is needed to own
	 * them. After a failure the next flush writes all of it. */
	ledger_flush(&applier->directory.ledger);
	return outcome;
}

enum applier_outcome
applier_force(struct applier *applier)
{
	applier->is_forced = true;

	enum applier_outcome outcome = applier_apply(applier);

	applier->is_forced = false;
	return outcome;
}

static enum applier_outcome
repair(struct applier *applier)
{
	struct file_set leftovers;
	enum applier_outcome outcome;

	if (!applier_prepare(applier))
		return APPLIER_FAILED;
	file_set_init(&leftovers);
	if (applier->is_unknown)
		add_leftovers(applier, &leftovers);
	outcome = transact(applier, &leftovers, true, false);
	file_set_clear(&leftovers);
	applier->is_unknown &= !is_success(outcome);
	ledger_flush(&applier->directory.ledger);
	if (outcome == APPLIER_CHANGED)
		report_note("undid an outside change in %s", applier->setup.path);
	return outcome;
}

enum applier_outcome
applier_repair(struct applier *applier)
{
	uint64_t began_us = clock_us(CLOCK_THREAD_CPUTIME_ID);
	uint64_t cost_ms;
	uint64_t pause_ms;
	enum applier_outcome outcome;

	if (!applier->has_applied || loop_now() < applier->scan_ms)
		return APPLIER_UNCHANGED;
	outcome = repair(applier);
	cost_ms = (clock_us(CLOCK_THREAD_CPUTIME_ID) - began_us) / MS_US;
	applier->repair_count =
		outcome == APPLIER_UNCHANGED ? 0 : applier->repair_count + 1;
	applier->backoff_count =
		is_success(outcome) && applier->repair_count <= REPAIR_COUNT_MAX
			? 0
			: applier->backoff_count + 1;
	pause_ms = backoff_us(
		SCAN_INTERVAL_MS, SCAN_BACKOFF_MAX_MS, applier->backoff_count);
	if (outcome == APPLIER_UNCHANGED && pause_ms < cost_ms * SCAN_DUTY_FACTOR)
		pause_ms = cost_ms * SCAN_DUTY_FACTOR;
	applier->scan_ms =
		loop_now() +
		(pause_ms < SCAN_BACKOFF_MAX_MS ? pause_ms : SCAN_BACKOFF_MAX_MS);
	return outcome;
}

uint64_t
applier_scan_ms(const struct applier *applier)
{
	uint64_t now_ms = loop_now();

	/* A caller that puts off a scan is woken up again. */
	return applier->scan_ms > now_ms ? applier->scan_ms : now_ms + SCAN_INTERVAL_MS;
}

/* --- opening and closing --- */

static enum rumor_result
read_options(const struct invocation *invocation, bool finds_owner,
	struct access_choice *ret_choice)
{
	const char *state_path = invocation_option(invocation, "state-dir");
	enum rumor_result result =
		access_options_read(invocation, finds_owner, ret_choice);

	/* An unset shell variable must not disable the check. */
	if (result == RUMOR_OK && invocation_has_blank(invocation, "check"))
		return report_usage(invocation, "--check needs a command");
	if (result == RUMOR_OK && state_path != NULL && state_path[0] == '\0')
		return report_usage(invocation, "--state-dir needs a directory");
	return result;
}

enum rumor_result
applier_check_options(const struct invocation *invocation, bool finds_owner)
{
	struct access_choice choice;

	return read_options(invocation, finds_owner, &choice);
}

static void
disown_files(struct applier *applier)
{
	struct ledger *ledger = &applier->directory.ledger;

	applier->disowned = json_array();
	for (const struct ledger_entry *entry = ledger_first(ledger); entry != NULL;
		entry = ledger_next(entry))
		if (entry->inode != 0 && !file_name_is_directory(entry->name))
			json_array_append_new(
				applier->disowned, json_string_nocheck(entry->name));
	ledger_disown_all(ledger);
}

/* The files of another user become the host's, or they would be removed as leftovers. A
 * mirror may change its prefix. */
static enum rumor_result
claim_directory(struct applier *applier)
{
	struct ledger *ledger = &applier->directory.ledger;
	const char *user = ledger->user != NULL ? ledger->user : "mirror";
	bool is_other = applier->setup.is_strict ? strcmp(user, applier->user) != 0
						 : strncmp(user, RELEASE_USER,
							   strlen(RELEASE_USER)) == 0;

	if (is_other && ledger_has_files(ledger) && !applier->overwrites) {
		return report(RUMOR_CONFLICT,
			"%s has the files of the %s; use --overwrite to replace them",
			applier->setup.path, user);
	}
	if (is_other)
		disown_files(applier);
	if (applier->setup.is_strict || !ledger_has_files(ledger))
		ledger_set_user(ledger, applier->user);
	return RUMOR_OK;
}

const char *
applier_former_prefix(const struct applier *applier)
{
	const char *user = applier->directory.ledger.user;

	return user != NULL && strcmp(user, applier->user) != 0 &&
			       strncmp(user, MIRROR_USER, strlen(MIRROR_USER)) == 0
		       ? user + strlen(MIRROR_USER)
		       : NULL;
}

static const char *
user_kind(const struct applier_setup *setup)
{
	if (setup->is_strict)
		return RELEASE_USER;
	return setup->file != NULL ? RENDER_USER : MIRROR_USER;
}

/* Keys are closed to other users, so their files are too, unless --mode opens them. A
 * release brings its own modes. */
static void
withhold_from_others(struct applier *applier)
{
	struct access_choice choice = applier->choice;
	bool is_open = choice.mode >= 0 && (choice.mode & S_IRWXO) != 0;

	if (applier->setup.is_strict)
		return;
	applier->must_check_directories =
		is_open || (choice.uid != (uid_t)-1 && choice.uid != geteuid()) ||
		(choice.gid != (gid_t)-1 && choice.gid != getegid());
	if (is_open)
		return;
	applier->withheld = S_IRWXO;
	applier->directory.ledger.file.mode &= ~applier->withheld;
	/* The directory itself does not get the owner, who must be able to enter it. */
	if (choice.uid == (uid_t)-1 && choice.gid == (gid_t)-1)
		applier->directory.mode &= ~applier->withheld;
}

enum rumor_result
applier_open(const struct invocation *invocation, const struct applier_setup *setup,
	struct applier **ret_applier)
{
	struct access_choice choice;
	enum rumor_result result = read_options(invocation, true, &choice);
	struct applier *applier;

	if (result != RUMOR_OK)
		return result;
	applier = mem_new(sizeof(*applier));
	applier->setup = *setup;
	applier->user = mem_format("%s%s", user_kind(setup), setup->name);
	applier->checks = invocation_arguments(invocation, "check");
	applier->choice = choice;
	applier->overwrites = invocation_has(invocation, "overwrite");
	directory_init(&applier->directory, setup->path,
		invocation_option(invocation, "state-dir"), setup->file);
	withhold_from_others(applier);
	file_set_init(&applier->applied);
	file_set_init(&applier->applying);
	file_set_init(&applier->pending);
	if (applier_prepare(applier))
		result = claim_directory(applier);
	else
		result = applier->failure.number == EAGAIN ? RUMOR_CONFLICT
							   : RUMOR_INVALID;
	if (result != RUMOR_OK) {
		applier_close(applier);
		return result;
	}
	*ret_applier = applier;
	return RUMOR_OK;
}

void
applier_close(struct applier *applier)
{
	directory_fini(&applier->directory);
	file_set_clear(&applier->applied);
	file_set_clear(&applier->pending);
	json_decref(applier->applied_modes);
	json_decref(applier->pending_modes);
	json_decref(applier->disowned);
	free(applier->user);
	free(applier);
}

bool
applier_was_interrupted(
	const struct invocation *invocation, const struct applier_setup *setup)
{
	const char *state_path = invocation_option(invocation, "state-dir");

	return directory_has_undo_log(setup->path, setup->file) ||
	       (state_path != NULL && directory_has_undo_log(state_path, setup->file));
}

int
applier_chosen_mode(const struct applier *applier)
{
	return applier->choice.mode;
}

int
applier_state_directory(const struct applier *applier)
{
	return applier->directory.state_fd;
}

int
applier_directory(const struct applier *applier)
{
	return applier->directory.fd;
}

struct ledger *
applier_ledger(struct applier *applier)
{
	return &applier->directory.ledger;
}

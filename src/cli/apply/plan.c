/* SPDX-License-Identifier: MIT */
#include "cli/apply/plan.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/apply/ledger.h"
#include "cli/apply/warnings.h"
#include "os/file.h"

/* A later change to a file can get the same timestamp for this long. */
#define TIMESTAMP_GRANULARITY_S 2

struct plan {
	const struct plan_request *request;
	struct transaction *transaction;
	struct ledger *ledger;
	struct file_set *adopted;
	json_t *planned; /* the step of each removal and new directory, by name */
	dev_t device;
	time_t now;
	char *access_change; /* of the file that is being visited, or NULL */

	/* The directory of the last name. */
	struct parent parent;
	char *directory;            /* its name; NULL for none */
	struct file_access *access; /* NULL for the top, or if it does not exist yet */
	bool is_new;
};

bool
plan_is_refusal(int error)
{
	return error == EEXIST || error == EINVAL || error == EILSEQ ||
	       error == EISDIR || error == ELOOP || error == ENAMETOOLONG ||
	       error == ENOTDIR || error == EXDEV;
}

static bool
fail(int error)
{
	errno = error;
	return false;
}

/* --- what is wanted and planned --- */

static bool
has_wanted_below(const struct plan *plan, const char *directory)
{
	const struct plan_request *request = plan->request;
	const struct file *file = NULL;

	while ((file = file_set_next_below(request->changes, directory, file)) != NULL)
		if (!file->is_removal && file_name_is_valid(file->name))
			return true;
	while ((file = file_set_next_below(request->applied, directory, file)) != NULL)
		if (file_set_find(request->changes, file->name) == NULL)
			return true;
	return false;
}

static struct step *
find_step(const struct plan *plan, const char *name)
{
	const json_t *index = json_object_get(plan->planned, name);

	return index != NULL ? &plan->transaction->steps[json_integer_value(index)]
			     : NULL;
}

static struct step *
add_step(struct plan *plan, enum step_kind kind, const char *name)
{
	json_object_set_new_nocheck(plan->planned, name,
		json_integer((json_int_t)plan->transaction->count));
	return transaction_add(plan->transaction, kind, name);
}

/* --- looking at the directory --- */

static bool
look(struct plan *plan, const char *name, struct stat *ret_status)
{
	return parent_open(&plan->parent, name) &&
	       fstatat(plan->parent.fd, plan->parent.leaf, ret_status,
		       AT_SYMLINK_NOFOLLOW) == 0;
}

/* Opens what look() has found. */
static int
open_found(const struct plan *plan)
{
	return openat(plan->parent.fd, plan->parent.leaf,
		O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
}

static struct access_choice
choice_for(const struct plan *plan, int mode, bool is_directory)
{
	struct access_choice choice = plan->request->choice;

	choice.mode = is_directory ? -1 : choice.mode >= 0 ? choice.mode : mode;
	return choice;
}

/* The host's own file returns as it was, whatever the options say. */
static struct access_choice
choice_for_file(const struct plan *plan, const struct file *file)
{
	struct access_choice choice =
		file->is_foreign ? ACCESS_NOT_CHOSEN : choice_for(plan, -1, false);
	struct file_access *access = file_access_parse(file->access);

	if (file->is_link || choice.mode < 0)
		choice.mode = file->mode;
	if (access != NULL) {
		choice.uid = access->uid;
		choice.gid = access->gid;
	}
	file_access_free(access);
	return choice;
}

/* Reads the access of what look() has found in the entered directory, and remembers it
 * for when that is gone. */
static struct file_access *
observe(struct plan *plan, const char *name, const struct stat *status, int mode)
{
	int fd = open_found(plan);
	struct file_access *access = file_access_read(fd, status);
	bool is_directory = S_ISDIR(status->st_mode);
	char *text =
		file_access_is_default(access, is_directory,
			plan->access != NULL ? plan->access : plan->request->access,
			choice_for(plan, mode, is_directory),
			plan->transaction->withheld)
			? NULL
			: file_access_format(access);

	ledger_set_access(plan->ledger, name, text);
	free(text);
	if (fd >= 0)
		close(fd);
	return access;
}

/* Whoever can write to the directory can edit the ledger, so it grants no set-id bits.
 */
static struct file_access *
remembered_access(const struct plan *plan, const char *name)
{
	struct file_access *access =
		file_access_parse(ledger_access_of(plan->ledger, name));

	if (access != NULL && !file_name_is_directory(name))
		access->mode &= 0777;
	return access;
}

/* --- the modes of directories --- */

/* Returns the permissions that a directory may have; 0 for any. */
static mode_t
mode_limit_of(const struct plan *plan, const char *name)
{
	return (mode_t)json_integer_value(
		json_object_get(plan->request->directory_modes, name));
}

/* Returns the permissions that a directory would have if no limit had been applied. If
 * somebody has changed its mode since then, that is their choice. */
static mode_t
full_mode_of(const struct plan *plan, const char *name, mode_t mode)
{
	const struct ledger_entry *entry = ledger_find(plan->ledger, name);

	mode &= 0777;
	return entry != NULL && entry->set_mode != 0 && entry->set_mode == mode
		       ? entry->full_mode
		       : mode;
}

static void
limit_new_directory(const struct plan *plan, struct step *step)
{
	mode_t limit = mode_limit_of(plan, step->name);

	if (limit == 0)
		return;
	if (step->access == NULL) {
		step->full_mode = 0777 & ~file_access_umask();
		step->mode = limit & ~file_access_umask();
		return;
	}
	step->full_mode = full_mode_of(plan, step->name, step->access->mode);
	step->mode = step->full_mode & limit;
	step->access->mode = (step->access->mode & 07000) | step->mode;
}

static void
add_mode_change(
	struct plan *plan, const char *name, const struct stat *status, mode_t mode)
{
	struct step *step = transaction_add(plan->transaction, STEP_CHMOD, name);

	step->access = file_access_read(-1, status);
	step->access->mode = status->st_mode & 0777;
	step->full_mode = full_mode_of(plan, name, status->st_mode);
	step->mode = mode;
	step->is_early = (mode & ~status->st_mode) == 0;
}

/* Permissions are removed before the new files appear, and added after the old ones
 * have gone. */
static void
limit_directory(struct plan *plan, const char *name)
{
	mode_t limit = mode_limit_of(plan, name);
	struct stat status;

	if (limit == 0)
		ledger_set_modes(plan->ledger, name, 0, 0);
	if (limit == 0 || !ledger_owns(plan->ledger, name) ||
		find_step(plan, name) != NULL || !look(plan, name, &status) ||
		!S_ISDIR(status.st_mode))
		return;

	mode_t old = status.st_mode & 0777;
	mode_t new = full_mode_of(plan, name, old) & limit;

	if (old != new)
		warnings_add(plan->request->warnings, WARNING_ACCESS,
			"%s: changed its mode from %04o to %04o", name, old, new);
	if ((old & ~new) != 0)
		add_mode_change(plan, name, &status, old & new);
	if ((new & ~old) != 0)
		add_mode_change(plan, name, &status, new);
}

static void
limit_directories(struct plan *plan)
{
	const char *name;
	json_t *limit;

	json_object_foreach(plan->request->directory_modes, name, limit)
		limit_directory(plan, name);
}

/* --- directories --- */

/* Plans the removal of a file that has the name of a directory that is needed. */
static bool
clear_way(struct plan *plan, const char *directory)
{
	char *name = mem_format("%.*s", (int)strlen(directory) - 1, directory);
	struct step *step = find_step(plan, name);

	if (step == NULL && ledger_owns(plan->ledger, directory))
		warnings_add(plan->request->warnings, WARNING_CONTENT,
			"%s: replaced the host's own file by a directory", name);
	if (step == NULL && (ledger_owns(plan->ledger, name) ||
				    ledger_owns(plan->ledger, directory)))
		step = add_step(plan, STEP_REMOVE, name);
	if (step != NULL)
		step->is_early = true;
	free(name);
	return step != NULL || fail(ENOTDIR);
}

/* Enters a subdirectory of the entered one. */
static bool
enter_one(struct plan *plan, const char *name, bool creates)
{
	const struct step *planned = find_step(plan, name);
	struct file_access *access = NULL;
	struct stat status;

	if (planned != NULL && planned->kind == STEP_MKDIR) {
		plan->is_new = true;
		return true;
	}

	bool exists = !plan->is_new && look(plan, name, &status);

	if (!exists && !plan->is_new && errno != ENOENT)
		return false;
	if (exists && S_ISDIR(status.st_mode)) {
		/* Files cannot be renamed between file systems. */
		if (status.st_dev != plan->device)
			return fail(EXDEV);
		access = observe(plan, name, &status, -1);
	} else if (!creates) {
		return fail(ENOENT);
	} else if (exists && !clear_way(plan, name)) {
		return false;
	} else {
		struct step *step = add_step(plan, STEP_MKDIR, name);

		step->is_early = plan->is_new = true;
		step->access = remembered_access(plan, name);
		step->choice = choice_for(plan, -1, true);
		limit_new_directory(plan, step);
	}
	file_access_free(plan->access);
	plan->access = access;
	return true;
}

static void
leave(struct plan *plan)
{
	free(plan->directory);
	file_access_free(plan->access);
	plan->directory = NULL;
	plan->access = NULL;
	plan->is_new = false;
}

/* Enters the parent of a name. If it `creates`, it plans the missing directories. */
static bool
enter(struct plan *plan, const char *name, bool creates)
{
	size_t len = file_name_parent_len(name);
	bool is_entered = true;
	char *directory;

	if (plan->directory != NULL && strlen(plan->directory) == len &&
		memcmp(plan->directory, name, len) == 0)
		return true;
	leave(plan);
	directory = mem_new(len + 1);
	for (size_t i = 0; is_entered && i < len; i++) {
		directory[i] = name[i];
		is_entered = name[i] != '/' || enter_one(plan, directory, creates);
	}

	int error = errno;

	plan->directory = directory;
	if (!is_entered)
		leave(plan);
	return is_entered || fail(error);
}

/* Whether all entries of the directory that look() has found are planned for removal.
 */
static bool
will_be_empty(const struct plan *plan, const char *name)
{
	int fd = open_found(plan);
	DIR *stream = fd >= 0 ? fdopendir(fd) : NULL;
	bool is_empty = stream != NULL;

	for (const struct dirent *entry;
		is_empty && (entry = readdir(stream)) != NULL;) {
		char *child = mem_format("%s%s/", name, entry->d_name);

		if (find_step(plan, child) == NULL) {
			child[strlen(child) - 1] = '\0';
			is_empty = find_step(plan, child) != NULL ||
				   strcmp(entry->d_name, ".") == 0 ||
				   strcmp(entry->d_name, "..") == 0;
		}
		free(child);
	}
	if (stream != NULL)
		closedir(stream);
	else if (fd >= 0)
		close(fd);
	return is_empty;
}

/* Plans the removal of a directory if it will be empty. Returns whether it will be
 * gone. */
static bool
remove_directory(struct plan *plan, const char *name)
{
	struct stat status;

	if (find_step(plan, name) != NULL)
		return true;
	if (!enter(plan, name, false) || !look(plan, name, &status)) {
		if (errno != ENOENT)
			return false;
		ledger_set_inode(plan->ledger, name, 0);
		return true;
	}
	if (!S_ISDIR(status.st_mode) || !will_be_empty(plan, name) ||
		has_wanted_below(plan, name))
		return false;

	struct file_access *access = observe(plan, name, &status, -1);

	add_step(plan, STEP_RMDIR, name)->access = access;
	return true;
}

/* Plans the removal of the owned directories above a name that are no longer needed. */
static void
prune(struct plan *plan, const char *name)
{
	char *directory = mem_copy_string(name);

	do
		directory[file_name_parent_len(directory)] = '\0';
	while (directory[0] != '\0' && ledger_owns(plan->ledger, directory) &&
		remove_directory(plan, directory));
	free(directory);
}

/* Call it when all directories have been pruned. */
static void
warn_of_kept(struct plan *plan, const char *name)
{
	char *directory = mem_copy_string(name);
	struct stat status;

	do
		directory[file_name_parent_len(directory)] = '\0';
	while (find_step(plan, directory) != NULL);
	if (ledger_owns(plan->ledger, directory) &&
		!has_wanted_below(plan, directory) && look(plan, directory, &status))
		warnings_add(plan->request->warnings, WARNING_CONTENT,
			"%s: kept the directory, because it has other files",
			directory);
	free(directory);
}

/* --- files --- */

/* Returns 0 for a file that could still change without a new signature. */
static uint64_t
signature_of(const struct plan *plan, const struct stat *status)
{
	const uint64_t parts[] = {status->st_ino, (uint64_t)status->st_size,
		(uint64_t)status->st_ctim.tv_sec, (uint64_t)status->st_ctim.tv_nsec};

	if (llabs((long long)plan->now - status->st_ctim.tv_sec) <=
		TIMESTAMP_GRANULARITY_S)
		return 0;
	return hash_bytes(bytes_of(parts, sizeof(parts)), 0);
}

static bool
has_target(const struct plan *plan, struct bytes target)
{
	char *found = link_read_at(plan->parent.fd, plan->parent.leaf);
	bool is_same = found != NULL && bytes_equal(bytes_of_string(found), target);

	free(found);
	return is_same;
}

static bool
has_content(const struct plan *plan, const struct stat *status, struct bytes content)
{
	if (!S_ISREG(status->st_mode) || (uint64_t)status->st_size != content.len)
		return false;

	struct buffer found;

	buffer_init(&found, content.len);

	bool is_same = file_read_at(plan->parent.fd, plan->parent.leaf, &found) &&
		       bytes_equal(buffer_bytes(&found), content);

	buffer_fini(&found);
	return is_same;
}

static bool
is_equal(const struct plan *plan, const struct stat *status, const struct file *file)
{
	return file->is_link ? has_target(plan, file->content)
			     : has_content(plan, status, file->content);
}

/* The content that an earlier process wrote is unknown, but it wrote the ledger after
 * it. */
static bool
is_edited(const struct plan *plan, const char *name, const struct stat *status)
{
	const struct file *applied = file_set_find(plan->request->applied, name);
	struct timespec last_run = plan->request->last_run;

	if (applied != NULL)
		return !is_equal(plan, status, applied);
	if (status->st_mtim.tv_sec == last_run.tv_sec)
		return status->st_mtim.tv_nsec > last_run.tv_nsec;
	return last_run.tv_sec != 0 && status->st_mtim.tv_sec > last_run.tv_sec;
}

/* Warns if what look() has found is somebody else's work. */
static void
warn_of_loss(const struct plan *plan, const char *name, const struct stat *status,
	const char *action)
{
	json_t *warnings = plan->request->warnings;
	const char *type = S_ISLNK(status->st_mode) ? "symbolic link" : "file";

	if (!ledger_owns(plan->ledger, name))
		warnings_add(warnings, WARNING_CONTENT, "%s: %s the host's own %s",
			name, action, type);
	else if (is_edited(plan, name, status))
		warnings_add(warnings, WARNING_CONTENT,
			"%s: %s a %s that was edited on this host", name, action, type);
}

/* Version control tracks whether a file is executable, so a change of only that is
 * intended. */
static char *
describe_access_change(
	const struct plan *plan, const struct file *file, const struct stat *status)
{
	struct access_choice choice = choice_for_file(plan, file);

	if (file->is_foreign || !S_ISREG(status->st_mode))
		return NULL;
	if (ledger_owns(plan->ledger, file->name) &&
		(((mode_t)choice.mode ^ status->st_mode) & 07666) == 0)
		choice.mode = -1;
	return access_choice_describe(choice, status);
}

static bool
plan_removal(struct plan *plan, const char *name)
{
	struct stat status;

	if (!ledger_owns(plan->ledger, name))
		return true;
	if (!enter(plan, name, false) || !look(plan, name, &status))
		return errno == ENOENT || plan_is_refusal(errno);
	if (S_ISREG(status.st_mode))
		file_access_free(observe(plan, name, &status, -1));
	if (S_ISDIR(status.st_mode)) {
		warnings_add(plan->request->warnings, WARNING_CONTENT,
			"%s: kept a directory that has replaced the file", name);
		return true;
	}
	warn_of_loss(plan, name, &status, "removed");
	add_step(plan, STEP_REMOVE, name);
	return true;
}

static void
add_write(struct plan *plan, enum step_kind kind, const struct file *file,
	struct file_access *access)
{
	struct step *step = transaction_add(plan->transaction, kind, file->name);

	if (file->access[0] != '\0') {
		file_access_free(access);
		access = file_access_parse(file->access);
	}
	step->access = access != NULL ? access : remembered_access(plan, file->name);
	step->choice = choice_for_file(plan, file);
	step->content = file->content;
	step->is_link = file->is_link;
}

static void
adopt(struct plan *plan, const char *name, const struct stat *status)
{
	struct file *file;

	if (ledger_owns(plan->ledger, name)) {
		ledger_set_inode(plan->ledger, name, status->st_ino);
		return;
	}
	file = file_new_removal(name);
	file->signature = status->st_ino;
	file_set_put(plan->adopted, file);
}

/* For a name that something other than a directory has. */
static bool
plan_replacement(struct plan *plan, struct file *file, const struct stat *status)
{
	struct access_choice choice = choice_for_file(plan, file);
	uint64_t signature = signature_of(plan, status);
	struct file_access *access = NULL;

	if (signature != 0 && signature == file->signature)
		return true;

	bool is_same = is_equal(plan, status, file);
	bool is_widened =
		choice.mode >= 0 && ((mode_t)choice.mode & ~status->st_mode) != 0;

	plan->access_change = describe_access_change(plan, file, status);
	if (!ledger_owns(plan->ledger, file->name) && !plan->request->overwrites &&
		(!is_same || is_widened))
		return fail(EEXIST);
	if (!is_same)
		warn_of_loss(plan, file->name, status, "replaced");
	if (plan->access_change != NULL)
		warnings_add(plan->request->warnings, WARNING_ACCESS,
			"%s: changed its %s", file->name, plan->access_change);
	if (S_ISREG(status->st_mode)) {
		access = observe(plan, file->name, status, file->mode);
	} else if (S_ISLNK(status->st_mode) && file->mode < 0 && !file->is_link &&
		   ledger_access_of(plan->ledger, file->name) == NULL) {
		/* Not for a release, which could have chosen the target. */
		char *path = mem_format("%s/%s", plan->request->path, file->name);

		access = file_access_of_link(path);
		free(path);
	}
	if (is_same && access_choice_is_met(choice, status)) {
		file_access_free(access);
		adopt(plan, file->name, status);
		file->signature = signature;
	} else {
		add_write(plan, STEP_REPLACE, file, access);
	}
	return true;
}

static bool
has_long_component(const char *name)
{
	for (size_t len; *name != '\0'; name += len + (name[len] == '/')) {
		len = strcspn(name, "/");
		if (len > NAME_MAX)
			return true;
	}
	return false;
}

/* `directory` is the name of the file with a slash. */
static bool
plan_write(struct plan *plan, struct file *file, const char *directory)
{
	struct stat status;

	if (!file_name_is_valid(file->name))
		return fail(EINVAL);
	if (has_long_component(file->name))
		return fail(ENAMETOOLONG);
	if (has_wanted_below(plan, directory))
		return fail(EISDIR);
	if (!enter(plan, file->name, true))
		return false;
	if (!plan->is_new && look(plan, file->name, &status)) {
		if (!S_ISDIR(status.st_mode))
			return plan_replacement(plan, file, &status);
		if ((!ledger_owns(plan->ledger, file->name) &&
			    !ledger_owns(plan->ledger, directory)) ||
			!remove_directory(plan, directory))
			return fail(EISDIR);
	} else if (!plan->is_new && errno != ENOENT) {
		return false;
	}
	add_write(plan, STEP_CREATE, file, NULL);
	return true;
}

static bool
visit(struct plan *plan, struct file *file)
{
	char *directory = mem_format("%s/", file->name);
	int error = plan_write(plan, file, directory) ? 0 : errno;

	free(directory);
	if (error == 0)
		file->refusal = 0;
	else if (plan_is_refusal(error))
		plan->request->on_refusal(
			plan->request->context, file, error, plan->access_change);
	else
		plan->transaction->failed_name = file->name;
	free(plan->access_change);
	plan->access_change = NULL;
	return error == 0 || plan_is_refusal(error) || fail(error);
}

/* --- the whole plan --- */

/* Collects the applied files that are named like a directory above a change: it may
 * displace them, or make room for them. */
static void
collect_ancestors(const struct plan *plan, const char *name, json_t *names)
{
	const struct plan_request *request = plan->request;
	char *ancestor = mem_copy_string(name);

	for (char *slash; (slash = strrchr(ancestor, '/')) != NULL;) {
		*slash = '\0';
		if (file_set_find(request->applied, ancestor) != NULL &&
			file_set_find(request->changes, ancestor) == NULL)
			json_object_set_new_nocheck(names, ancestor, json_true());
	}
	free(ancestor);
}

static bool
plan_applied(struct plan *plan)
{
	const struct plan_request *request = plan->request;
	json_auto_t *names = json_object();
	bool is_done = true;
	const char *name;
	json_t *value;

	for (struct file *file = request->checks_all ? file_set_first(request->applied)
						     : NULL;
		is_done && file != NULL; file = file_set_next(file))
		is_done = file_set_find(request->changes, file->name) != NULL ||
			  visit(plan, file);
	for (struct file *file = request->checks_all ? NULL
						     : file_set_first(request->changes);
		file != NULL && request->applied->tree.count > 0;
		file = file_set_next(file))
		collect_ancestors(plan, file->name, names);
	json_object_foreach(names, name, value)
	{
		is_done = is_done && visit(plan, file_set_find(request->applied, name));
	}
	return is_done;
}

/* Whether a change ends a run of removals from one directory. */
static bool
is_last_removal(const struct file *file)
{
	const struct file *next = file_set_next(file);
	size_t len = file_name_parent_len(file->name);
	bool has_sibling = next != NULL && next->is_removal &&
			   strncmp(next->name, file->name, len) == 0 &&
			   file_name_parent_len(next->name) == len;

	return file->is_removal && !has_sibling;
}

static bool
plan_changes(struct plan *plan)
{
	struct file *first = file_set_first(plan->request->changes);

	for (struct file *file = first; file != NULL; file = file_set_next(file))
		if (file->is_removal && !plan_removal(plan, file->name))
			return false;
	for (struct file *file = first; file != NULL; file = file_set_next(file))
		if (is_last_removal(file))
			prune(plan, file->name);
	for (struct file *file = first; file != NULL; file = file_set_next(file))
		if (is_last_removal(file))
			warn_of_kept(plan, file->name);
	for (struct file *file = first; file != NULL; file = file_set_next(file))
		if (!file->is_removal && !visit(plan, file))
			return false;
	return true;
}

bool
plan_make(const struct plan_request *request, struct transaction *transaction,
	struct file_set *adopted)
{
	struct plan plan = {
		.request = request,
		.transaction = transaction,
		.ledger = transaction->ledger,
		.adopted = adopted,
		.now = time(NULL),
	};
	struct stat status;

	if (fstat(transaction->directory, &status) != 0)
		return false;
	plan.device = status.st_dev;
	plan.planned = json_object();
	parent_init(&plan.parent, transaction->directory);

	int error = plan_changes(&plan) && plan_applied(&plan) ? 0 : errno;

	if (error == 0)
		limit_directories(&plan);
	parent_close(&plan.parent);
	leave(&plan);
	json_decref(plan.planned);
	return error == 0 || fail(error);
}

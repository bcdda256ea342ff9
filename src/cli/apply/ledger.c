/* SPDX-License-Identifier: MIT */
#include "cli/apply/ledger.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "cli/apply/file_access.h"
#include "cli/apply/file_name.h"
#include "os/file.h"

#define TEMPORARY_NAME LEDGER_NAME ".new"

/* The file is rewritten when it has this many lines more than three for each entry. */
#define STALE_LINE_COUNT 100

/* --- entries --- */

static struct ledger_entry *
entry_of(const struct tree_node *node)
{
	return tree_element(node, struct ledger_entry, node);
}

static struct bytes
key_of(const struct tree_node *node)
{
	assert(node != NULL);
	return bytes_of_string(entry_of(node)->name);
}

struct ledger_entry *
ledger_find(const struct ledger *ledger, const char *name)
{
	return entry_of(tree_find(&ledger->entries, bytes_of_string(name)));
}

struct ledger_entry *
ledger_first(const struct ledger *ledger)
{
	return entry_of(tree_first(&ledger->entries));
}

struct ledger_entry *
ledger_next(const struct ledger_entry *entry)
{
	return entry_of(tree_next(&entry->node));
}

static struct ledger_entry *
find_or_add(struct ledger *ledger, const char *name)
{
	struct ledger_entry *entry = ledger_find(ledger, name);
	size_t size = strlen(name) + 1;

	if (entry == NULL) {
		entry = mem_new(sizeof(*entry) + size);
		memcpy(entry->name, name, size);
		tree_insert(&ledger->entries, &entry->node);
	}
	return entry;
}

static void
remove_entry(struct ledger *ledger, struct ledger_entry *entry)
{
	tree_remove(&ledger->entries, &entry->node);
	free(entry->access);
	free(entry);
}

static void
remove_if_empty(struct ledger *ledger, struct ledger_entry *entry)
{
	if (entry->inode == 0 && entry->source == NULL && entry->access == NULL)
		remove_entry(ledger, entry);
}

/* Equal sources have one address. */
static const char *
intern(struct ledger *ledger, const char *source)
{
	if (source == NULL || source[0] == '\0')
		return NULL;
	if (json_object_get(ledger->sources, source) == NULL) {
		json_object_set_new_nocheck(
			ledger->sources, source, json_string_nocheck(source));
	}
	return json_string_value(json_object_get(ledger->sources, source));
}

bool
ledger_owns(const struct ledger *ledger, const char *name)
{
	const struct ledger_entry *entry = ledger_find(ledger, name);

	return entry != NULL && entry->inode != 0;
}

const char *
ledger_source_of(const struct ledger *ledger, const char *name)
{
	const struct ledger_entry *entry = ledger_find(ledger, name);

	return entry != NULL && entry->source != NULL ? entry->source : "";
}

const char *
ledger_access_of(const struct ledger *ledger, const char *name)
{
	const struct ledger_entry *entry = ledger_find(ledger, name);

	return entry != NULL ? entry->access : NULL;
}

/* --- changes --- */

static void
add_line(struct ledger *ledger, const char *start, const char *middle, const char *end)
{
	const char *const parts[] = {start, middle, " ", end, "\n"};

	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++)
		if (buffer_append(&ledger->unwritten, bytes_of_string(parts[i])) !=
			ERR_OK)
			abort();
	ledger->line_count++;
}

static void
add_owner_line(struct ledger *ledger, const struct ledger_entry *entry)
{
	char inode[24];

	if (entry->inode != 0 && entry->source != ledger->last_source) {
		add_line(ledger, "state", "",
			entry->source != NULL ? entry->source : "");
		ledger->last_source = entry->source;
	}
	snprintf(inode, sizeof(inode), "%" PRIu64, entry->inode);
	add_line(ledger, inode, "", entry->name);
}

void
ledger_set_user(struct ledger *ledger, const char *user)
{
	if (ledger->user != NULL && strcmp(ledger->user, user) == 0)
		return;
	free(ledger->user);
	ledger->user = mem_copy_string(user);
	ledger->user[strcspn(user, "\n")] = '\0';
	add_line(ledger, "for", "", ledger->user);
}

bool
ledger_has_files(const struct ledger *ledger)
{
	const struct ledger_entry *entry = ledger_first(ledger);

	while (entry != NULL && entry->inode == 0)
		entry = ledger_next(entry);
	return entry != NULL;
}

void
ledger_set_inode(struct ledger *ledger, const char *name, uint64_t inode)
{
	struct ledger_entry *entry = find_or_add(ledger, name);

	if (entry->inode != inode) {
		entry->inode = inode;
		add_owner_line(ledger, entry);
	}
	remove_if_empty(ledger, entry);
}

void
ledger_set_source(struct ledger *ledger, const char *name, const char *source)
{
	struct ledger_entry *entry = find_or_add(ledger, name);
	const char *last = entry->source;

	entry->source = intern(ledger, source);
	if (entry->source != last && entry->inode != 0)
		add_owner_line(ledger, entry);
	remove_if_empty(ledger, entry);
}

void
ledger_disown_all(struct ledger *ledger)
{
	struct ledger_entry *next;

	for (struct ledger_entry *entry = ledger_first(ledger); entry != NULL;
		entry = next) {
		next = ledger_next(entry);
		entry->source = NULL;
		ledger_set_inode(ledger, entry->name, 0);
	}
}

void
ledger_set_access(struct ledger *ledger, const char *name, const char *access)
{
	const char *last = ledger_access_of(ledger, name);
	struct ledger_entry *entry;

	if (last == access ||
		(last != NULL && access != NULL && strcmp(last, access) == 0))
		return;
	entry = find_or_add(ledger, name);
	free(entry->access);
	entry->access = access != NULL ? mem_copy_string(access) : NULL;
	add_line(ledger, "access ", access != NULL ? access : "-", name);
	remove_if_empty(ledger, entry);
}

/* --- the file --- */

/* Unlike that of flock(2), this lock is not inherited by programs. */
static bool
lock(int fd)
{
	struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};

	if (fcntl(fd, F_SETLK, &whole) == 0)
		return true;
	errno = errno == EACCES ? EAGAIN : errno;
	return false;
}

static void
add_all_lines(struct ledger *ledger)
{
	size_t removed_count = 0;
	struct ledger_entry *next;

	buffer_clear(&ledger->unwritten);
	ledger->last_source = NULL;
	ledger->line_count = 0;
	if (ledger->user != NULL)
		add_line(ledger, "for", "", ledger->user);
	for (struct ledger_entry *entry = ledger_first(ledger); entry != NULL;
		entry = next) {
		next = ledger_next(entry);
		if (entry->inode == 0 && entry->source == NULL &&
			++removed_count > LEDGER_REMOVED_MAX) {
			remove_entry(ledger, entry);
			continue;
		}
		if (entry->inode != 0)
			add_owner_line(ledger, entry);
		if (entry->access != NULL)
			add_line(ledger, "access ", entry->access, entry->name);
	}
}

/* The new file is locked before it has its name. */
static bool
rewrite(struct ledger *ledger)
{
	struct stat status;
	struct file_access *access = fstat(ledger->fd, &status) == 0
					     ? file_access_read(ledger->fd, &status)
					     : NULL;

	add_all_lines(ledger);
	unlinkat(ledger->directory, TEMPORARY_NAME, 0);

	int fd = openat(ledger->directory, TEMPORARY_NAME,
		O_RDWR | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0600);

	/* If the owner cannot be kept, the file stays private. */
	if (fd >= 0)
		file_access_apply(fd, access, ACCESS_NOT_CHOSEN);
	file_access_free(access);

	bool is_renamed = fd >= 0 && lock(fd) &&
			  file_write_all(fd, buffer_bytes(&ledger->unwritten)) &&
			  fsync(fd) == 0 &&
			  renameat(ledger->directory, TEMPORARY_NAME, ledger->directory,
				  LEDGER_NAME) == 0;
	int error = errno;

	if (is_renamed) {
		close(ledger->fd);
		ledger->fd = fd;
		return directory_flush(ledger->directory);
	}
	if (fd >= 0)
		close(fd);
	unlinkat(ledger->directory, TEMPORARY_NAME, 0);
	errno = error;
	return false;
}

bool
ledger_flush(struct ledger *ledger)
{
	struct bytes lines = buffer_bytes(&ledger->unwritten);
	bool is_done;

	if (ledger->needs_rewrite ||
		ledger->line_count > 3 * ledger->entries.count + STALE_LINE_COUNT) {
		is_done = rewrite(ledger);
	} else {
		is_done = lines.len == 0 || (file_write_all(ledger->fd, lines) &&
						    fdatasync(ledger->fd) == 0);
	}

	int error = errno;

	buffer_clear(&ledger->unwritten);
	ledger->needs_rewrite = !is_done;
	ledger->size = lseek(ledger->fd, 0, SEEK_END);
	errno = error;
	return is_done;
}

static void
read_line(struct ledger *ledger, char *line, const char **source)
{
	char *rest = strchr(line, ' ');
	char *name;
	uint64_t inode = strtoull(line, &name, 10);

	if (rest == NULL)
		return;
	*rest++ = '\0';
	if (strcmp(line, "for") == 0) {
		ledger_set_user(ledger, rest);
	} else if (strcmp(line, "state") == 0) {
		*source = intern(ledger, rest);
	} else if (strcmp(line, "access") == 0 && (name = strchr(rest, ' ')) != NULL) {
		*name++ = '\0';
		if (file_name_is_valid_entry(name))
			ledger_set_access(ledger, name, rest[0] == '-' ? NULL : rest);
	} else if (name == rest - 1 && file_name_is_valid_entry(rest)) {
		ledger_set_source(ledger, rest, inode != 0 ? *source : NULL);
		ledger_set_inode(ledger, rest, inode);
	}
}

/* A last line without a newline was cut short by a crash. */
static bool
read_file(struct ledger *ledger)
{
	struct buffer text;
	const char *source = NULL;
	bool is_read;
	char *end;

	buffer_init(&text, SIZE_MAX / 2);
	is_read = file_read_all(ledger->fd, &text) &&
		  buffer_append(&text, bytes_of("", 1)) == ERR_OK;
	for (char *line = (char *)text.data;
		is_read && (end = strchr(line, '\n')) != NULL; line = end + 1) {
		*end = '\0';
		read_line(ledger, line, &source);
	}
	/* A rewrite needs free space, so an intact file is continued. */
	ledger->needs_rewrite = is_read && buffer_len(&text) > 1 &&
				text.data[buffer_len(&text) - 2] != '\0';
	ledger->last_source = source;
	buffer_clear(&ledger->unwritten);
	buffer_fini(&text);
	return is_read;
}

/* What this process knows is newer than a file that somebody has put in place. */
static void
merge(struct ledger *ledger, const struct ledger *known)
{
	if (known->user != NULL)
		ledger_set_user(ledger, known->user);
	for (const struct ledger_entry *entry = ledger_first(known); entry != NULL;
		entry = ledger_next(entry)) {
		if (entry->source != NULL)
			ledger_set_source(ledger, entry->name, entry->source);
		if (entry->inode != 0)
			ledger_set_inode(ledger, entry->name, entry->inode);
		if (entry->access != NULL)
			ledger_set_access(ledger, entry->name, entry->access);
	}
}

static bool
open_file(struct ledger *ledger)
{
	ledger->fd = openat(ledger->directory, LEDGER_NAME,
		O_RDWR | O_CREAT | O_APPEND | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC,
		0644);
	if (ledger->fd < 0 || !lock(ledger->fd))
		return false;
	ledger->size = lseek(ledger->fd, 0, SEEK_END);
	/* The holder of the lock has just rewritten the file. */
	if (!ledger_is_in_place(ledger)) {
		errno = EAGAIN;
		return false;
	}
	unlinkat(ledger->directory, TEMPORARY_NAME, 0);
	return read_file(ledger);
}

bool
ledger_open(struct ledger *ledger, int directory)
{
	struct ledger opened;

	/* Closing it later would release the new lock if it is the same file. */
	if (ledger->fd >= 0)
		close(ledger->fd);
	ledger->fd = -1;
	ledger_init(&opened);
	opened.directory = directory;
	if (!open_file(&opened)) {
		int error = errno;

		ledger_fini(&opened);
		errno = error;
		return false;
	}
	merge(&opened, ledger);
	ledger_fini(ledger);
	*ledger = opened;
	return true;
}

bool
ledger_is_in_place(const struct ledger *ledger)
{
	struct stat opened;
	struct stat named;

	return ledger->fd >= 0 && fstat(ledger->fd, &opened) == 0 &&
	       fstatat(ledger->directory, LEDGER_NAME, &named, AT_SYMLINK_NOFOLLOW) ==
		       0 &&
	       opened.st_ino == named.st_ino && opened.st_size == ledger->size;
}

void
ledger_init(struct ledger *ledger)
{
	*ledger = (struct ledger){.sources = json_object(), .directory = -1, .fd = -1};
	tree_init(&ledger->entries, key_of);
	buffer_init(&ledger->unwritten, SIZE_MAX / 2);
}

void
ledger_fini(struct ledger *ledger)
{
	while (ledger->entries.root != NULL)
		remove_entry(ledger, ledger_first(ledger));
	json_decref(ledger->sources);
	free(ledger->user);
	buffer_fini(&ledger->unwritten);
	if (ledger->fd >= 0)
		close(ledger->fd);
}

/* SPDX-License-Identifier: MIT */
#include "cli/apply/ledger.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"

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
	if (entry->inode == 0 && entry->access == NULL)
		remove_entry(ledger, entry);
}

bool
ledger_owns(const struct ledger *ledger, const char *name)
{
	const struct ledger_entry *entry = ledger_find(ledger, name);

	return entry != NULL && entry->inode != 0;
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

	for (size_t i = 0; i < countof(parts); i++)
		if (buffer_append(&ledger->unwritten, bytes_of_string(parts[i])) !=
			ERR_OK)
			abort();
	ledger->line_count++;
}

static void
add_owner_line(struct ledger *ledger, const struct ledger_entry *entry)
{
	char inode[24];

	snprintf(inode, sizeof(inode), "%" PRIu64, entry->inode);
	add_line(ledger, inode, "", entry->name);
}

static void
add_modes_line(struct ledger *ledger, const struct ledger_entry *entry)
{
	char modes[24];

	snprintf(modes, sizeof(modes), "%o %o", entry->full_mode, entry->set_mode);
	add_line(ledger, "modes ", modes, entry->name);
}

static void
set_text(struct ledger *ledger, const char *keyword, char **field, const char *text)
{
	if (*field != NULL && strcmp(*field, text) == 0)
		return;
	free(*field);
	*field = mem_format("%.*s", (int)strcspn(text, "\n"), text);
	add_line(ledger, keyword, "", *field);
}

void
ledger_set_user(struct ledger *ledger, const char *user)
{
	set_text(ledger, "for", &ledger->user, user);
}

void
ledger_set_place(struct ledger *ledger, const char *place)
{
	set_text(ledger, "in", &ledger->place, place);
}

void
ledger_set_source(struct ledger *ledger, const char *source)
{
	/* A second line would mean that the files have different sources. */
	ledger->needs_rewrite |=
		ledger->source != NULL && strcmp(ledger->source, source) != 0;
	set_text(ledger, "state", &ledger->source, source);
}

/* The source of a transient key extends that of the permanent keys, which is then the
 * stricter. */
void
ledger_add_source(struct ledger *ledger, const char *source)
{
	const char *known = ledger->source;

	if (source[0] == '\0' || (known != NULL && strstr(source, known) == source))
		return;
	ledger_set_source(ledger, known == NULL || strstr(known, source) == known
					  ? source
					  : LEDGER_SOURCE_UNKNOWN);
}

void
ledger_set_needs_reload(struct ledger *ledger, bool needs_reload)
{
	if (ledger->needs_reload != needs_reload)
		add_line(ledger, "reload", "", needs_reload ? "1" : "0");
	ledger->needs_reload = needs_reload;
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
ledger_disown_all(struct ledger *ledger)
{
	struct ledger_entry *next;

	for (struct ledger_entry *entry = ledger_first(ledger); entry != NULL;
		entry = next) {
		next = ledger_next(entry);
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

void
ledger_set_modes(struct ledger *ledger, const char *name, mode_t full, mode_t set)
{
	struct ledger_entry *entry = ledger_find(ledger, name);

	if (full == set)
		full = set = 0;
	if (entry == NULL || (entry->full_mode == full && entry->set_mode == set))
		return;
	entry->full_mode = full;
	entry->set_mode = set;
	add_modes_line(ledger, entry);
}

/* --- the file --- */

static void
add_all_lines(struct ledger *ledger)
{
	size_t removed_count = 0;
	struct ledger_entry *next;

	buffer_clear(&ledger->unwritten);
	ledger->line_count = 0;
	if (ledger->user != NULL)
		add_line(ledger, "for", "", ledger->user);
	if (ledger->place != NULL)
		add_line(ledger, "in", "", ledger->place);
	if (ledger->source != NULL)
		add_line(ledger, "state", "", ledger->source);
	if (ledger->needs_reload)
		add_line(ledger, "reload", "", "1");
	for (struct ledger_entry *entry = ledger_first(ledger); entry != NULL;
		entry = next) {
		next = ledger_next(entry);
		if (entry->inode == 0 && ++removed_count > LEDGER_REMOVED_MAX) {
			remove_entry(ledger, entry);
			continue;
		}
		if (entry->inode != 0)
			add_owner_line(ledger, entry);
		if (entry->access != NULL)
			add_line(ledger, "access ", entry->access, entry->name);
		if (entry->set_mode != 0)
			add_modes_line(ledger, entry);
	}
}

static bool
save(struct ledger *ledger, bool is_durable)
{
	bool is_done =
		!ledger->needs_rewrite &&
		ledger->line_count <= 3 * ledger->entries.count + STALE_LINE_COUNT &&
		state_file_append(
			&ledger->file, buffer_bytes(&ledger->unwritten), is_durable);

	if (!is_done) {
		add_all_lines(ledger);
		is_done = state_file_replace(
			&ledger->file, buffer_bytes(&ledger->unwritten), true);
	}
	ledger->needs_rewrite &= !is_done;
	buffer_clear(&ledger->unwritten);
	return is_done;
}

bool
ledger_flush(struct ledger *ledger)
{
	return save(ledger, true);
}

bool
ledger_write(struct ledger *ledger)
{
	return save(ledger, false);
}

static void
read_modes(struct ledger *ledger, char *text)
{
	mode_t full = (mode_t)strtoul(text, &text, 8) & 0777;
	mode_t set = (mode_t)strtoul(text, &text, 8) & 0777;

	if (*text == ' ')
		ledger_set_modes(ledger, text + 1, full, set);
}

/* An incomplete line was cut short by a crash, and may name another file. */
static bool
read_line(void *context, const struct state_line *state_line)
{
	struct ledger *ledger = context;
	char *line = state_line->text;
	char *rest = strchr(line, ' ');
	char *name;
	uint64_t inode = strtoull(line, &name, 10);

	if (rest == NULL || !state_line->is_complete)
		return true;
	*rest++ = '\0';
	if (strcmp(line, "for") == 0) {
		ledger_set_user(ledger, rest);
	} else if (strcmp(line, "in") == 0) {
		ledger_set_place(ledger, rest);
	} else if (strcmp(line, "reload") == 0) {
		ledger_set_needs_reload(ledger, rest[0] != '0');
	} else if (strcmp(line, "modes") == 0) {
		read_modes(ledger, rest);
	} else if (strcmp(line, "state") == 0) {
		ledger_add_source(ledger, rest);
	} else if (strcmp(line, "access") == 0 && (name = strchr(rest, ' ')) != NULL) {
		*name++ = '\0';
		if (file_name_is_valid_entry(name))
			ledger_set_access(ledger, name, rest[0] == '-' ? NULL : rest);
	} else if (name == rest - 1 && file_name_is_valid_entry(rest)) {
		ledger_set_inode(ledger, rest, inode);
	}
	return true;
}

/* What this process knows is newer than a file that somebody has put in place. */
static void
merge(struct ledger *ledger, const struct ledger *known)
{
	if (known->user != NULL)
		ledger_set_user(ledger, known->user);
	if (known->place != NULL)
		ledger_set_place(ledger, known->place);
	if (known->source != NULL)
		ledger_set_source(ledger, known->source);
	if (known->needs_reload)
		ledger_set_needs_reload(ledger, true);
	for (const struct ledger_entry *entry = ledger_first(known); entry != NULL;
		entry = ledger_next(entry)) {
		if (entry->inode != 0)
			ledger_set_inode(ledger, entry->name, entry->inode);
		if (entry->access != NULL)
			ledger_set_access(ledger, entry->name, entry->access);
		if (entry->set_mode != 0)
			ledger_set_modes(
				ledger, entry->name, entry->full_mode, entry->set_mode);
	}
}

bool
ledger_open(struct ledger *ledger, int directory)
{
	struct ledger opened;

	/* Closing it later would release the new lock if it is the same file. */
	state_file_close(&ledger->file);
	ledger_init(&opened);
	opened.file.directory = directory;
	opened.file.mode = ledger->file.mode;
	/* Like an incomplete line, damage only disowns files. */
	if (!state_file_open(&opened.file) ||
		(!state_file_read(&opened.file, read_line, &opened) &&
			errno != EILSEQ)) {
		int error = errno;

		ledger_fini(&opened);
		errno = error;
		return false;
	}
	buffer_clear(&opened.unwritten);
	merge(&opened, ledger);
	ledger_fini(ledger);
	*ledger = opened;
	return true;
}

void
ledger_init(struct ledger *ledger)
{
	*ledger = (struct ledger){
		.file = {-1, LEDGER_NAME, ".new", STATE_LOCK_OWN, .mode = 0644},
	};
	tree_init(&ledger->entries, key_of);
	buffer_init(&ledger->unwritten, SIZE_MAX / 2);
}

void
ledger_fini(struct ledger *ledger)
{
	while (ledger->entries.root != NULL)
		remove_entry(ledger, ledger_first(ledger));
	free(ledger->source);
	free(ledger->user);
	free(ledger->place);
	buffer_fini(&ledger->unwritten);
	state_file_close(&ledger->file);
}

/* SPDX-License-Identifier: MIT */
#include "cli/run/editor.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/text.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/child.h"
#include "os/file.h"

/* Leaves room for the suffixes that editors add. */
#define NAME_LEN_MAX 200

/* The editor may have got the same signal, and a second one would keep vim from saving
 * its swap file. */
#define STOP_DELAY_MS 1000

#define OPEN_DIRECTORY_COUNT_MAX 8

/* Returns NULL if the variable is empty. */
static const char *
read_variable(const char *name)
{
	const char *value = getenv(name);

	return value != NULL && value[0] != '\0' ? value : NULL;
}

/* Returns NULL if there is no editor that could work. */
static const char *
find_command(void)
{
	if (read_variable("VISUAL") != NULL)
		return read_variable("VISUAL");
	if (read_variable("EDITOR") != NULL)
		return read_variable("EDITOR");
	/* vi would take the input for keystrokes. */
	if (isatty(STDIN_FILENO) != 1)
		return NULL;
	return child_is_runnable("editor") ? "editor" : "vi";
}

/* Editors choose their syntax by the name. */
static const char *
choose_name(const char *key)
{
	const char *slash = strrchr(key, '/');
	const char *name = slash != NULL ? slash + 1 : key;
	size_t len = strspn(name, ENV_VARIABLE_CHARACTERS ".-");

	return name[len] == '\0' && strspn(name, ".") < len && len <= NAME_LEN_MAX
		       ? name
		       : "value";
}

static bool
create_file(const char *path, struct bytes text)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	bool is_written = fd >= 0 && file_write_all(fd, text);

	return fd >= 0 && close(fd) == 0 && is_written;
}

void
editor_init(struct editor *editor, const struct invocation *invocation)
{
	*editor = (struct editor){0};
	loop_init(&editor->loop, invocation);
	loop_catch_signals(&editor->loop);
}

static enum rumor_result
create_files(struct editor *editor, const char *name, struct bytes text)
{
	const char *parent =
		read_variable("TMPDIR") != NULL ? read_variable("TMPDIR") : "/tmp";
	char *directory = mem_format("%s/rumor-edit.XXXXXX", parent);

	if (mkdtemp(directory) == NULL) {
		report_note("cannot create a directory in %s: %s; set TMPDIR", parent,
			strerror(errno));
		free(directory);
		return RUMOR_INVALID;
	}
	editor->directory = directory;

	char *path = mem_format("%s/%s", directory, name);
	char *copy = mem_format("%s" EDITOR_COPY_SUFFIX, path);

	if (create_file(path, text) && create_file(copy, text)) {
		editor->path = path;
	} else {
		report_note("cannot write %s: %s", path, strerror(errno));
		free(path);
	}
	free(copy);
	return editor->path != NULL ? RUMOR_OK : RUMOR_INVALID;
}

/* The traps leave it to the editor what a signal for the whole job means. */
static void
start_shell(struct editor *editor, const char *command)
{
	char *script = mem_format("trap : HUP INT QUIT TERM; %s \"$@\"", command);
	const char *const words[] = {"/bin/sh", "-c", script, "sh", editor->path, NULL};

	child_start(&editor->loop.child,
		&(struct child_setup){
			.command_line = child_words(words),
			.output = output_is_terminal() ? 0 : STDERR_FILENO,
		});
	free(script);
}

/* Returns the signal that has asked the command to exit meanwhile, or 0. */
static int
await_exit(struct loop *loop)
{
	uint64_t stop_ms = 0;
	int number = 0;

	while (child_runs(&loop->child)) {
		/* A message about an absent daemon would garble the editor's screen. */
		loop->has_complained = true;

		enum event event = loop_next(loop, stop_ms);
		bool is_keystroke = loop->is_group_wide && loop->signal != SIGHUP;

		if (event == EVENT_SIGNAL && !is_keystroke) {
			number = loop->signal;
			stop_ms = loop_now() + STOP_DELAY_MS;
		} else if (event == EVENT_TIME) {
			child_stop(&loop->child);
			stop_ms = 0;
		}
	}
	return number;
}

static enum rumor_result
report_signal(int number)
{
	// NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): an exit status
	return report((enum rumor_result)(128 + number), "stopped by a signal: %s",
		strsignal(number));
}

enum rumor_result
editor_run(struct editor *editor, const char *key, struct bytes text)
{
	const char *command = find_command();

	if (command == NULL)
		return report(RUMOR_INVALID,
			"standard input is not a terminal; use ssh -t, "
			"or set VISUAL to a command that needs none");
	if (create_files(editor, choose_name(key), text) != RUMOR_OK)
		return RUMOR_INVALID;
	start_shell(editor, command);

	int number = await_exit(&editor->loop);

	if (number != 0)
		return report_signal(number);
	if (editor->loop.status != 0)
		return report(RUMOR_INVALID, "the editor (%s) exited with status %d",
			command, editor->loop.status);
	return RUMOR_OK;
}

enum rumor_result
editor_check_signals(struct editor *editor)
{
	return loop_next(&editor->loop, loop_now()) == EVENT_SIGNAL
		       ? report_signal(editor->loop.signal)
		       : RUMOR_OK;
}

static int
remove_entry(
	const char *path, const struct stat *status, int type, struct FTW *position)
{
	(void)status;
	(void)type;
	(void)position;
	return remove(path);
}

void
editor_fini(struct editor *editor, bool keeps_text)
{
	if (editor->directory != NULL && !keeps_text &&
		nftw(editor->directory, remove_entry, OPEN_DIRECTORY_COUNT_MAX,
			FTW_DEPTH | FTW_PHYS) != 0)
		report_note("warning: cannot remove %s: %s", editor->directory,
			strerror(errno));
	loop_fini(&editor->loop);
	free(editor->directory);
	free(editor->path);
}

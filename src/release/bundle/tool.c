/* SPDX-License-Identifier: MIT */
#include "release/bundle/tool.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/printable.h"
#include "cli/run/child.h"
#include "os/file.h"

#define ERRORS_LEN_MAX 512

struct tool_file
tool_file_open(struct bytes content)
{
	/* The tool inherits it, and ssh-keygen refuses a key that others can read. */
	struct tool_file file = {.fd = memfd_create("tool", 0)};

	if (file.fd >= 0 &&
		(fchmod(file.fd, 0600) != 0 || !file_write_all(file.fd, content)))
		tool_file_close(&file);
	snprintf(file.path, sizeof(file.path), "/proc/self/fd/%d", file.fd);
	return file;
}

void
tool_file_close(struct tool_file *file)
{
	if (file->fd >= 0)
		close(file->fd);
	file->fd = -1;
}

char *
tool_file_rename(const struct tool_file *file, char *message, const char *name)
{
	size_t done = 0;
	const char *at;

	while (message != NULL && (at = strstr(message + done, file->path)) != NULL) {
		char *renamed = mem_format("%.*s%s%s", (int)(at - message), message,
			name, at + strlen(file->path));

		done = (size_t)(at - message) + strlen(name);
		free(message);
		message = renamed;
	}
	return message;
}

/* Returns the content of a file as a string, and closes it. */
static char *
take_text(int fd)
{
	off_t size = fd >= 0 ? lseek(fd, 0, SEEK_END) : 0;
	char *text = mem_new(size > 0 ? (size_t)size + 1 : 1);

	if (size > 0 && pread(fd, text, (size_t)size, 0) < 0)
		text[0] = '\0';
	if (fd >= 0)
		close(fd);
	return text;
}

static char *
make_line(const char *log)
{
	char *text = mem_copy_string(log);
	size_t len = strnlen(text, ERRORS_LEN_MAX);

	for (size_t i = 0; i < len; i++)
		if (text[i] == '\r' || text[i] == '\n')
			text[i] = ' ';
	while (len > 0 && text[len - 1] == ' ')
		len--;
	text[len] = '\0';

	char *line = printable_string(text);

	free(text);
	return line;
}

struct tool_run
tool_run(const char *const *arguments, const char *const *environment,
	struct bytes input)
{
	int output = memfd_create("output", MFD_CLOEXEC);
	int errors = memfd_create("errors", MFD_CLOEXEC);
	int saved = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
	struct tool_run run = {.status = CHILD_NOT_RUNNABLE};
	struct child child;

	child_init(&child);
	if (output >= 0 && saved >= 0 && dup2(errors, STDERR_FILENO) >= 0) {
		child_start(&child, &(struct child_setup){
					    .command_line = child_words(arguments),
					    .environment = environment,
					    .has_input = true,
					    .input = input,
					    .output = output,
				    });
		dup2(saved, STDERR_FILENO);
		run.status = child_wait(&child);
	}
	if (saved >= 0)
		close(saved);
	run.output = take_text(output);
	run.log = take_text(errors);
	run.errors = make_line(run.log);
	return run;
}

void
tool_run_fini(struct tool_run *run)
{
	free(run->output);
	free(run->errors);
	free(run->log);
}

/* SPDX-License-Identifier: MIT */
/*
 * Runs `rumor release follow` for rumor-release@NAME.service, with the settings in a
 * file that rumor-release(1) describes:
 *
 *   follow-release RUMOR NAME FILE
 *
 * An EnvironmentFile= would ignore a misspelled setting, and so drop a check without
 * notice. Exit status 2 means that the settings are invalid, and keeps systemd from
 * restarting the service.
 */
#include <errno.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "os/text_file.h"

#define EXIT_INVALID 2

#define FILE_SIZE_MAX ((size_t)1 << 20)
#define SETTING_COUNT_MAX 32

struct setting {
	char *name;
	char *value;
	char quote; /* that enclosed the value, or NUL */
};

struct settings {
	const char *path;
	unsigned line; /* that is being read; otherwise 0 */
	struct setting all[SETTING_COUNT_MAX];
	size_t count;
};

__attribute__((format(printf, 2, 3))) static _Noreturn void
refuse(const struct settings *settings, const char *format, ...)
{
	char reason[512];
	va_list args;

	va_start(args, format);
	vsnprintf(reason, sizeof(reason), format, args);
	va_end(args);
	/* A precision of 0 prints nothing for the number 0. */
	fprintf(stderr, "%s%s%.0u: %s; see rumor-release(1)\n", settings->path,
		settings->line > 0 ? ":" : "", settings->line,
		printable_string(reason));
	_exit(EXIT_INVALID);
}

static const char *
find(const struct settings *settings, const char *name)
{
	for (size_t i = 0; i < settings->count; i++)
		if (strcmp(settings->all[i].name, name) == 0)
			return settings->all[i].value;
	return NULL;
}

/* --- values --- */

static bool
is_check(const char *name)
{
	return strcmp(name, "check") == 0 || strcmp(name, "health") == 0;
}

static bool
is_command(const char *name)
{
	return is_check(name) || strcmp(name, "reload") == 0;
}

static bool
is_flag(const char *name)
{
	return strcmp(name, "json") == 0 || strcmp(name, "overwrite") == 0 ||
	       strcmp(name, "outside-links") == 0;
}

/* The shell prints the error. If it cannot be run, the command gets the benefit of the
 * doubt. */
static bool
has_syntax_error(char *command)
{
	char shell[] = "/bin/sh";
	char options[] = "-nc";
	char *const words[] = {shell, options, command, NULL};
	int status;
	pid_t pid;

	return posix_spawn(&pid, shell, NULL, NULL, words, environ) == 0 &&
	       waitpid(pid, &status, 0) == pid && WIFEXITED(status) &&
	       WEXITSTATUS(status) != 0;
}

/* Returns the error if a value has the syntax of another kind of file, or NULL. */
static const char *
find_foreign_syntax(struct setting setting)
{
	const char *value = setting.value;

	if (is_command(setting.name))
		return value[0] == '#' ? "this command is only a comment; remove the "
					 "`#` or the line"
				       : NULL;
	if (setting.quote != '\'' && strpbrk(value, "$`") != NULL)
		return "variables and backticks are not expanded; write the value in "
		       "full, or use single quotes if it is intended";
	if (setting.quote != '\0')
		return NULL;
	if (strchr(value, ';') != NULL)
		return "the `;` is part of this value; remove the semicolon, or quote "
		       "the value if it is intended";
	if (strpbrk(value, "{}()=,*#'\"\\") != NULL || strstr(value, " /") != NULL ||
		strstr(value, "\t/") != NULL || strstr(value, " -") != NULL)
		return "the rest of the line is part of this value, with its "
		       "punctuation; remove what does not belong, or quote the value "
		       "if it is intended";
	return NULL;
}

static void
check_characters(const struct settings *settings, struct setting setting)
{
	const char *suspicion = NULL;

	for (const char *at = setting.value; *at != '\0'; at += text_char_len(at)) {
		size_t space_len = text_space_len(at);

		if (space_len == 0 && bytes_has_control(bytes_of(at, 1)))
			refuse(settings, "%s contains a control character",
				setting.name);
		if (space_len > 0 && at[space_len] == '#' && !is_command(setting.name))
			refuse(settings, "a comment needs its own line");
		if (space_len > 0 && (unsigned char)*at >= 0x80)
			suspicion = "this value contains a no-break space or an "
				    "invisible character; retype it";
		if (text_curly_quote_len(at) > 0)
			suspicion = "curly quotes are part of this value; use straight "
				    "quotes (\")";
	}
	/* The shell rejects a wrong command, but a follower creates any directory. */
	if (suspicion != NULL && is_command(setting.name))
		fprintf(stderr, "%s:%u: warning: %s\n", settings->path, settings->line,
			suspicion);
	else if (suspicion != NULL && setting.quote == '\0')
		refuse(settings, "%s", suspicion);
}

static void
check_value(const struct settings *settings, struct setting setting)
{
	const char *error = find_foreign_syntax(setting);

	if (setting.value[0] == '\0')
		refuse(settings, "%s has no value", setting.name);
	check_characters(settings, setting);
	if (error != NULL)
		refuse(settings, "%s", error);
	if (is_command(setting.name) && has_syntax_error(setting.value))
		refuse(settings, "%s is not a valid shell command", setting.name);
	if (is_flag(setting.name) && strcmp(setting.value, "yes") != 0 &&
		strcmp(setting.value, "no") != 0)
		refuse(settings, "%s must be yes or no", setting.name);
	if (strcmp(setting.name, "state-dir") == 0 && setting.value[0] != '/')
		refuse(settings, "state-dir must be an absolute path, not '%s'",
			setting.value);
}

/* --- the file --- */

static char *
copy_text(struct bytes text)
{
	return mem_format("%.*s", (int)text.len, (const char *)text.data);
}

/* Removes quotes that enclose all of a value. */
static struct bytes
unquote(struct bytes value)
{
	bool is_quoted = value.len >= 2 &&
			 (value.data[0] == '"' || value.data[0] == '\'') &&
			 memchr(value.data + 1, value.data[0], value.len - 1) ==
				 value.data + value.len - 1;

	return is_quoted ? bytes_of(value.data + 1, value.len - 2) : value;
}

static void
read_line(struct settings *settings, struct bytes line)
{
	const uint8_t *equals = memchr(line.data, '=', line.len);
	size_t name_len = equals != NULL ? (size_t)(equals - line.data) : 0;
	char *name = copy_text(text_trim(bytes_of(line.data, name_len)));

	if (name[0] == '\0' || name[0] == '-' ||
		name[strspn(name, "abcdefghijklmnopqrstuvwxyz-")] != '\0')
		refuse(settings, "expected SETTING = VALUE, found '%s'",
			copy_text(line));
	if (!is_check(name) && find(settings, name) != NULL)
		refuse(settings, "%s is set twice", name);
	if (settings->count == SETTING_COUNT_MAX)
		refuse(settings, "too many settings");

	struct bytes typed = text_trim(bytes_after(line, name_len + 1));
	struct bytes value = unquote(typed);
	struct setting setting = {.name = name, .value = copy_text(value)};

	if (value.len < typed.len)
		setting.quote = (char)typed.data[0];
	check_value(settings, setting);
	settings->all[settings->count++] = setting;
}

static void
read_file(struct settings *settings)
{
	struct stat status;
	struct text text;

	if (stat(settings->path, &status) == 0 && !S_ISREG(status.st_mode))
		refuse(settings, "not a regular file");

	enum err err = text_read_file(&text, settings->path, FILE_SIZE_MAX);

	if (err == ERR_NOT_FOUND) {
		fprintf(stderr,
			"%s does not exist: create it with the line 'directory = "
			"PATH'; see rumor-release(1)\n",
			settings->path);
		_exit(EXIT_INVALID);
	}
	if (err != ERR_OK) {
		fprintf(stderr, "%s\n", text.error);
		_exit(err == ERR_IO ? EX_TEMPFAIL : EXIT_INVALID);
	}
	for (const char *at = text.data; *at != '\0';) {
		struct bytes line = text_trim(text_next_line(&at));

		settings->line++;
		if (line.len > 0 && line.data[0] != '#')
			read_line(settings, line);
	}
	settings->line = 0;
	text_fini(&text);
}

/* --- the command --- */

/* Returns the option for a setting, or NULL if it has none. */
static char *
make_option(struct setting setting)
{
	if (is_flag(setting.name))
		return strcmp(setting.value, "yes") == 0
			       ? mem_format("--%s", setting.name)
			       : NULL;
	if (strcmp(setting.name, "directory") == 0 ||
		strcmp(setting.name, "reload") == 0)
		return NULL;
	return mem_format("--%s=%s", setting.name, setting.value);
}

static _Noreturn void
execute(const struct settings *settings, char *rumor, char *name)
{
	const char *directory = find(settings, "directory");
	const char *reload = find(settings, "reload");
	char *words[SETTING_COUNT_MAX + 10] = {
		rumor, mem_copy_string("release"), mem_copy_string("follow"), name};
	size_t count = 4;

	if (directory == NULL)
		refuse(settings, "directory is not set");
	if (directory[0] != '/')
		refuse(settings, "directory must be an absolute path, not '%s'",
			directory);
	words[count++] = mem_copy_string(directory);
	for (size_t i = 0; i < settings->count; i++) {
		words[count] = make_option(settings->all[i]);
		count += words[count] != NULL;
	}
	if (reload != NULL) {
		words[count++] = mem_copy_string("--");
		words[count++] = mem_copy_string("/bin/sh");
		words[count++] = mem_copy_string("-c");
		words[count] = mem_copy_string(reload);
	}
	if (setenv("RUMOR_TEMPFAIL", "1", 1) == 0)
		execvp(rumor, words);
	fprintf(stderr, "cannot run %s: %s\n", rumor, strerror(errno));
	_exit(EX_TEMPFAIL);
}

int
main(int argc, char **argv)
{
	if (argc != 4) {
		fputs("usage: follow-release RUMOR NAME FILE\n", stderr);
		return EXIT_INVALID;
	}

	struct settings settings = {.path = argv[3]};

	read_file(&settings);
	execute(&settings, argv[1], argv[2]);
}

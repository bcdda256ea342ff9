/* SPDX-License-Identifier: MIT */
#include "daemon/process/reload.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "control/api/control.h"
#include "daemon/disk/persistence.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "os/log.h"
#include "os/pid1.h"

/* The program that runs now, if its file was removed. */
#define SAME_PROGRAM "/proc/self/exe"

/* Together with the check, this is the time for which `rumor reload` waits. */
#define DISK_WAIT_US (20 * SECOND_US)

/* A check reads a journal that is cached by then, at more than 1 GB/s. */
static const struct timeval check_time = {.tv_sec = 10};

/* The largest output that is read, in bytes. */
#define OUTPUT_SIZE_MAX ((size_t)1 << 20)

#define LINE_SIZE 4096

/* Of the file in memory that gets the output of the check, in every release. */
#define OUTPUT_NAME "configuration"

/* Tells the check that the daemon which reloads refuses feature levels below 4. */
#define STRICT_VARIABLE "RUMORD_REQUIRES_LEVEL_4"

/* --- the report --- */

static void
clear(struct reload_report *report)
{
	for (size_t i = 0; i < report->message_count; i++)
		free(report->messages[i]);
	for (size_t i = 0; i < report->change_count; i++) {
		free(report->changes[i].key);
		free(report->changes[i].before);
		free(report->changes[i].after);
	}
	free(report->messages);
	free(report->changes);
	*report = (struct reload_report){.result = ERR_BUSY};
}

static void
add_message(struct reload_report *report, const char *text)
{
	report->messages = mem_resize(
		report->messages, report->message_count + 1, sizeof(*report->messages));
	report->messages[report->message_count++] = mem_copy_string(text);
}

/* Adds a reason why the daemon goes on as it was. */
__attribute__((format(printf, 2, 3))) static void
refuse(struct reload_report *report, const char *format, ...)
{
	char text[LINE_SIZE];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	add_message(report, text);
	report->result = ERR_INVALID;
}

static void
add_change(struct reload_report *report, const char *key, const char *before,
	const char *after)
{
	report->changes = mem_resize(
		report->changes, report->change_count + 1, sizeof(*report->changes));
	report->changes[report->change_count++] = (struct reload_change){
		.key = mem_copy_string(key),
		.before = mem_copy_string(before),
		.after = mem_copy_string(after),
	};
}

/* --- what the check has written --- */

/* Returns the text of a file in memory, as UTF-8; free() it. */
static char *
read_output(int fd)
{
	char *text = mem_new(OUTPUT_SIZE_MAX + 1);
	ssize_t size = pread(fd, text, OUTPUT_SIZE_MAX, 0);
	size_t len = size > 0 ? (size_t)size : 0;

	if (!bytes_is_utf8(bytes_of(text, len)))
		for (size_t i = 0; i < len; i++)
			if ((unsigned char)text[i] >= 0x80)
				text[i] = '?';
	return text;
}

static void
read_messages(struct reload *reload)
{
	static const char name[] = "rumord: ";
	char *text = read_output(reload->mistakes);
	char *rest = text;
	const char *line;

	while ((line = strsep(&rest, "\n")) != NULL) {
		if (strncmp(line, name, strlen(name)) == 0)
			line += strlen(name);
		if (line[0] != '\0')
			add_message(&reload->report, line);
	}
	free(text);
}

static bool
has_keys(const struct driver *driver)
{
	struct status status;

	node_status(driver->node, &status);
	return status.key_count + status.tombstone_count > 0;
}

/* Compares the value of a key with that which the daemon has. A key that only the new
 * program knows counts as empty before. */
static void
compare(struct reload *reload, const char *name, const char *value, const char *origin)
{
	struct reload_report *report = &reload->report;
	const struct conf *conf = reload->driver->conf;
	const struct conf_key *key = conf_key_find(name);
	const char *before = key != NULL ? conf_text(conf, key) : "";

	if (strcmp(value, before) == 0)
		return;
	add_change(report, name, before, value);
	if (strcmp(name, "storage.path") == 0)
		refuse(report, "%s: %s: %s -> %s requires a restart of rumord", origin,
			name, before, value);
	if (strcmp(name, "cluster.name") == 0 && has_keys(reload->driver))
		refuse(report,
			"%s: %s: the stored keys belong to cluster %s; restore the "
			"setting, or stop rumord and move %s aside to start without "
			"them",
			origin, name, before, conf->storage.path);
}

static void
read_keys(struct reload *reload)
{
	char *text = read_output(reload->output);
	char *rest = text;
	char *line;

	while ((line = strsep(&rest, "\n")) != NULL) {
		const char *name = strsep(&line, "=");
		const char *value = strsep(&line, "\t");

		if (line != NULL)
			compare(reload, name, value, line);
	}
	free(text);
}

/* --- the decision --- */

/* Adds what is in the way although the configuration is good. */
static void
look_at_disk(struct reload *reload)
{
	struct disk disk;

	persistence_disk(&reload->driver->persistence, &disk);
	if (disk.path == NULL)
		refuse(&reload->report, "the state is not on disk (storage.path); "
					"restart rumord instead, which discards it");
	else if (disk.failing)
		refuse(&reload->report, "unsaved changes would be lost: %s",
			disk.reason);
}

static void
decide(struct reload *reload, int status)
{
	struct reload_report *report = &reload->report;

	report->result = ERR_OK;
	if (WIFEXITED(status))
		read_keys(reload);
	/* Such a change also makes the check of the state fail, less clearly. */
	if (report->result != ERR_OK && WEXITSTATUS(status) != 0)
		return;
	read_messages(reload);
	if (WIFEXITED(status) && WEXITSTATUS(status) == 0) {
		look_at_disk(reload);
		return;
	}
	report->result = ERR_INVALID;
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
		refuse(report, "rumord --check timed out; a disk may be hanging");
	else if (WIFSIGNALED(status))
		refuse(report, "rumord --check: %s", strsignal(WTERMSIG(status)));
	else if (report->message_count == 0)
		refuse(report, "rumord --check failed with status %d",
			WEXITSTATUS(status));
}

void
reload_require_key_file(struct reload *reload, const struct keys *keys)
{
	struct reload_report *report = &reload->report;
	struct conf conf = *keys->conf;
	struct keys next = {.conf = &conf, .folder = keys->folder};

	if (report->result != ERR_OK || keys->keyring == NULL ||
		reload_changes(reload, "security.insecure"))
		return;
	for (size_t i = 0; i < report->change_count; i++)
		if (strcmp(report->changes[i].key, "security.key_file") == 0)
			conf.security.key_file = report->changes[i].after;
	keys_find_file(&next);
	if (next.path != NULL && access(next.path, F_OK) != 0)
		refuse(report,
			"the key file %s does not exist, and a new key would cut this "
			"host off from its cluster; restore the file, or restart "
			"rumord to generate one",
			next.path);
	free(next.path);
}

/* --- the child process --- */

static void
forget_child(struct reload *reload)
{
	if (reload->ended == NULL)
		return;
	event_free(reload->ended);
	event_free(reload->late);
	close(reload->output);
	close(reload->mistakes);
	reload->ended = NULL;
	pid1_resume_reaping();
}

static void
on_late(evutil_socket_t fd, short what, void *context)
{
	const struct reload *reload = context;

	(void)fd;
	(void)what;
	kill(reload->child, SIGKILL);
}

static void
on_ended(evutil_socket_t signal, short what, void *context)
{
	struct reload *reload = context;
	int status = 0;
	pid_t child;

	(void)signal;
	(void)what;
	/* Checks that were given up come as well, and orphans in process 1. */
	while ((child = waitpid(-1, &status, WNOHANG)) > 0 && child != reload->child)
		;
	if (child <= 0)
		return;
	decide(reload, status);
	forget_child(reload);
	reload->done(reload->context);
}

/* Returns the environment of the check; free() it. */
static char **
copy_environment(void)
{
	static char strict[] = STRICT_VARIABLE "=yes";
	size_t count = 0;
	char **copy;

	while (environ[count] != nullptr)
		count++;
	copy = mem_new_array(count + 2, sizeof(*copy));
	memcpy(copy, environ, count * sizeof(*copy));
	copy[count] = strict;
	return copy;
}

/* Runs the program with the daemon's own arguments and those for a check. Returns an
 * error number. */
static int
spawn(struct reload *reload)
{
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	size_t count = 0;
	sigset_t none;
	sigset_t all;
	char **environment = copy_environment();
	char **argv;
	int error;

	while (reload->argv[count] != NULL)
		count++;
	argv = mem_new_array(count + 3, sizeof(*argv));
	memcpy(argv + 2, reload->argv, count * sizeof(*argv));
	argv[0] = argv[2];
	argv[1] = (char[]){"--print-config"};
	argv[2] = (char[]){"--check"};
	sigemptyset(&none);
	sigfillset(&all);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setsigdefault(&attributes, &all);
	posix_spawnattr_setflags(
		&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, reload->output, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&actions, reload->mistakes, STDERR_FILENO);
	error = posix_spawnp(
		&reload->child, argv[0], &actions, &attributes, argv, environment);
	if (error != 0)
		error = posix_spawn(&reload->child, SAME_PROGRAM, &actions, &attributes,
			argv, environment);
	posix_spawn_file_actions_destroy(&actions);
	posix_spawnattr_destroy(&attributes);
	free(environment);
	free(argv);
	return error;
}

void
reload_check(struct reload *reload)
{
	reload_fini(reload);
	persistence_secure(&reload->driver->persistence);
	reload->disk_until_us = reload->driver->now.mono_us + DISK_WAIT_US;
	reload_turn(reload);
}

void
reload_turn(struct reload *reload)
{
	bool is_securing = persistence_is_securing(&reload->driver->persistence);
	int error;

	if (reload->disk_until_us == 0 ||
		(is_securing && reload->driver->now.mono_us < reload->disk_until_us))
		return;
	reload->disk_until_us = 0;
	if (is_securing) {
		refuse(&reload->report, "the journal is still being written or "
					"verified; try again later");
		reload->done(reload->context);
		return;
	}
	reload->output = memfd_create(OUTPUT_NAME, MFD_CLOEXEC);
	reload->mistakes = memfd_create("mistakes", MFD_CLOEXEC);
	error = reload->output < 0 || reload->mistakes < 0 ? errno : 0;
	pid1_pause_reaping();
	reload->ended = event_new(reload->driver->base, SIGCHLD, EV_SIGNAL | EV_PERSIST,
		on_ended, reload);
	reload->late = evtimer_new(reload->driver->base, on_late, reload);
	event_add(reload->ended, NULL);
	event_add(reload->late, &check_time);
	error = error != 0 ? error : spawn(reload);
	if (error == 0)
		return;
	refuse(&reload->report, "cannot run %s: %s", reload->argv[0], strerror(error));
	forget_child(reload);
	reload->done(reload->context);
}

bool
reload_changes(const struct reload *reload, const char *prefix)
{
	const struct reload_report *report = &reload->report;

	for (size_t i = 0; i < report->change_count; i++)
		if (strncmp(report->changes[i].key, prefix, strlen(prefix)) == 0)
			return true;
	return false;
}

void
reload_fini(struct reload *reload)
{
	if (reload->ended != NULL)
		kill(reload->child, SIGKILL);
	forget_child(reload);
	clear(&reload->report);
}

bool
reload_is_checking(void)
{
	static const char name[] = "/memfd:" OUTPUT_NAME " (deleted)";
	char path[sizeof(name)];
	ssize_t len = readlink("/proc/self/fd/1", path, sizeof(path));

	return len == (ssize_t)strlen(name) && memcmp(path, name, strlen(name)) == 0;
}

bool
reload_is_from_laxer_release(void)
{
	return reload_is_checking() && getenv(STRICT_VARIABLE) == nullptr;
}

void
reload_program(char *argv[])
{
	log_flush();
	execvp(argv[0], argv);
	execv(SAME_PROGRAM, argv);
	log_message(LOG_ERR, "cannot start %s: %s", argv[0], strerror(errno));
}

/* SPDX-License-Identifier: MIT */
#include "cli/run/descendants.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/args/report.h"

struct process {
	char name[16];
	pid_t parent; /* 0 if the process has gone */
	pid_t session;
	unsigned long long start; /* in clock ticks since the boot */
	bool is_zombie;
	bool is_guard;
};

/* Returns the number in a field of /proc/PID/stat, counted as in proc_pid_stat(5).
 * `name_end` is the last character of the second field. */
static unsigned long long
read_field(const char *name_end, unsigned number)
{
	const char *space = name_end;

	for (unsigned i = 2; i < number && space != NULL; i++)
		space = strchr(space + 1, ' ');
	return space != NULL ? strtoull(space, NULL, 10) : 0;
}

static struct process
read_process(pid_t pid)
{
	struct process process = {0};
	char path[64];
	char line[512];

	snprintf(path, sizeof(path), "/proc/%ld/stat", (long)pid);

	FILE *file = fopen(path, "re");
	size_t len = file != NULL ? fread(line, 1, sizeof(line) - 1, file) : 0;

	if (file != NULL)
		(void)fclose(file);
	line[len] = '\0';

	/* "PID (NAME) STATE PARENT GROUP SESSION ...": NAME can contain any character.
	 */
	const char *field = strrchr(line, ')');

	if (field == NULL || strlen(field) <= 4)
		return process;

	const char *name = line + strcspn(line, "(") + 1;

	snprintf(process.name, sizeof(process.name), "%.*s", (int)(field - name), name);
	process.is_zombie = field[2] == 'Z';
	process.is_guard = strstr(line, " (" GUARD_NAME ") ") != NULL;
	process.parent = (pid_t)read_field(field, 4);
	process.session = (pid_t)read_field(field, 6);
	process.start = read_field(field, 22);
	return process;
}

/* No descendant is older than this process, which began at `start`. Following every
 * process up to init would take so long on a busy host that checks time out. */
static bool
is_descendant(pid_t pid, unsigned long long start)
{
	pid_t self = getpid();
	struct process process = read_process(pid);

	while (process.parent > 1 && process.parent != self && process.start >= start)
		process = read_process(process.parent);
	return process.parent == self;
}

static unsigned long long
own_start(void)
{
	return read_process(getpid()).start;
}

/* Returns 0 after the last one, and if `processes` is NULL. */
static pid_t
next_descendant(DIR *processes)
{
	unsigned long long start = own_start();
	const struct dirent *entry;

	while (processes != NULL && (entry = readdir(processes)) != NULL) {
		pid_t pid = (pid_t)strtoul(entry->d_name, NULL, 10);

		if (pid > 0 && is_descendant(pid, start))
			return pid;
	}
	return 0;
}

static bool
is_guarded(pid_t pid)
{
	while (pid > 1 && pid != getpid()) {
		struct process process = read_process(pid);

		if (process.is_guard)
			return true;
		pid = process.parent;
	}
	return false;
}

bool
descendant_signal(pid_t pid, int number)
{
	return kill(pid, number) == 0 || errno != EPERM || read_process(pid).is_zombie;
}

pid_t
descendants_signal(int number, pid_t except, bool spares_guarded)
{
	DIR *processes = opendir("/proc");
	pid_t survivor = 0;
	pid_t pid;

	while ((pid = next_descendant(processes)) != 0) {
		if (pid == except || (spares_guarded && is_guarded(pid)))
			continue;
		if (!descendant_signal(pid, number) && survivor == 0)
			survivor = pid;
	}
	if (processes != NULL)
		closedir(processes);
	return survivor;
}

void
descendant_report_survivor(pid_t pid, const char *consequence)
{
	struct process process = read_process(pid);

	report_note(
		"cannot stop process %ld (%s), which belongs to another user; %s (run "
		"rumor itself with sudo, not its program)",
		(long)pid, process.name, consequence);
}

static bool
runs_in(pid_t pid, pid_t session)
{
	struct process process = read_process(pid);

	return process.parent != 0 && !process.is_zombie && process.session == session;
}

pid_t
descendants_find(pid_t session, pid_t hint)
{
	if (hint != 0 && runs_in(hint, session) && is_descendant(hint, own_start()))
		return hint;

	DIR *processes = opendir("/proc");
	pid_t pid;

	do
		pid = next_descendant(processes);
	while (pid != 0 && !runs_in(pid, session));
	if (processes != NULL)
		closedir(processes);
	return pid;
}

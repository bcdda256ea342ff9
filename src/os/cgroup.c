/* SPDX-License-Identifier: MIT */
#include "os/cgroup.h"

#include <fcntl.h>
#include <stdbool.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Of a folder, and of a file in it. */
#define PATH_SIZE 4352
#define FILE_NAME_SIZE 32

/* Nothing here allocates: it has to work when no memory is left. */

/* Where the memory of cgroups is told, in version 1 and 2, see cgroups(7). */
static const struct layout {
	const char *controller; /* as in the second field of /proc/self/cgroup */
	const char *root;
	const char *hard;
	const char *soft; /* the soft limit of version 1 does not throttle */
	const char *used;
	const char *files[2]; /* in memory.stat: what the system can drop */
} layouts[] = {
	{"", "/sys/fs/cgroup", "memory.max", "memory.high", "memory.current",
		{"\ninactive_file ", "\nactive_file "}},
	{"memory", "/sys/fs/cgroup/memory", "memory.limit_in_bytes", NULL,
		"memory.usage_in_bytes",
		{"\ntotal_inactive_file ", "\ntotal_active_file "}},
};

#define LAYOUT_COUNT countof(layouts)

/* The text of a small file, "" when there is none. */
static void
read_text(const char *path, char *text, size_t size)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t len = fd < 0 ? 0 : read(fd, text, size - 1);

	text[len > 0 ? len : 0] = '\0';
	if (fd >= 0)
		close(fd);
}

static void
read_file(const char *folder, const char *name, char *text, size_t size)
{
	char path[PATH_SIZE + FILE_NAME_SIZE];

	snprintf(path, sizeof(path), "%s/%s", folder, name);
	read_text(path, text, size);
}

/* The number in the line that begins with that word. */
static uint64_t
find_number(const char *text, const char *word)
{
	const char *at = strstr(text, word);

	return at == NULL ? 0 : strtoull(at + strlen(word), NULL, 10);
}

/* Returns 0 if there is none. */
static uint64_t
read_limit(const char *folder, const char *name)
{
	char text[32];
	uint64_t limit;

	if (name == NULL)
		return 0;
	read_file(folder, name, text, sizeof(text));
	limit = strtoull(text, NULL, 10);
	return limit > INT64_MAX / 2 ? 0 : limit;
}

static uint64_t
read_used(const struct layout *layout, const char *folder)
{
	char text[PATH_SIZE];
	uint64_t files;
	uint64_t used;

	read_file(folder, "memory.stat", text, sizeof(text));
	files = find_number(text, layout->files[0]) +
		find_number(text, layout->files[1]);
	read_file(folder, layout->used, text, sizeof(text));
	used = strtoull(text, NULL, 10);
	return used > files ? used - files : 0;
}

/* Negative beyond the limit. */
static int64_t
room_of(const struct memory_pressure *pressure)
{
	return pressure->limit == 0 ? INT64_MAX
				    : (int64_t)(pressure->limit - pressure->used);
}

/* Adds the limits of one cgroup. Its siblings can fill the soft limit of a parent that
 * is larger than its own, and the kernel then throttles them all. */
static void
look_at(const struct layout *layout, const char *folder, struct memory_limits *limits)
{
	struct memory_pressure hard = {.limit = read_limit(folder, layout->hard)};
	struct memory_pressure soft = {.limit = read_limit(folder, layout->soft)};

	if (hard.limit == 0 && soft.limit == 0)
		return;
	hard.used = soft.used = read_used(layout, folder);
	if (hard.limit != 0 &&
		(limits->hard.limit == 0 || hard.limit < limits->hard.limit))
		limits->hard = hard;
	if (room_of(&soft) < room_of(&limits->soft))
		limits->soft = soft;
}

/* In a container a part of the path may not be there, but its end is. */
static void
look_upwards(const struct layout *layout, char *path, struct memory_limits *limits)
{
	char *last;

	/* The root itself, which must not be read twice. */
	if (strcmp(path, "/") == 0)
		path[0] = '\0';
	do {
		char folder[PATH_SIZE];

		snprintf(folder, sizeof(folder), "%s%s", layout->root, path);
		look_at(layout, folder, limits);
		last = strrchr(path, '/');
		if (last != NULL)
			*last = '\0';
	} while (last != NULL);
}

struct memory_limits
memory_limits(void)
{
	struct memory_limits limits = {0};
	char text[PATH_SIZE];
	char *rest = text;

	read_text("/proc/self/cgroup", text, sizeof(text));
	while (rest != NULL) {
		char *path = strsep(&rest, "\n"); /* after "number:controllers:" */
		const char *controller;

		strsep(&path, ":");
		controller = strsep(&path, ":");
		for (size_t i = 0; i < LAYOUT_COUNT && path != NULL; i++)
			if (strcmp(layouts[i].controller, controller) == 0)
				look_upwards(&layouts[i], path, &limits);
	}
	if (room_of(&limits.soft) >= room_of(&limits.hard))
		limits.soft = (struct memory_pressure){0};
	return limits;
}

struct memory_pressure
memory_first_limit(struct memory_limits limits)
{
	return limits.soft.limit != 0 ? limits.soft : limits.hard;
}

struct memory_pressure
memory_pressure(void)
{
	return memory_first_limit(memory_limits());
}

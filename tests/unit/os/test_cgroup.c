/* SPDX-License-Identifier: MIT */
#include "os/cgroup.h"

#include <errno.h>
#include <stdcountof.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "run.h"

#define FILE_COUNT_MAX 6

#define OWN "/sys/fs/cgroup/a.slice/b.service/memory."
#define PARENT "/sys/fs/cgroup/a.slice/memory."
#define OLD "/sys/fs/cgroup/memory/old/memory."

static const struct scene {
	const char *files[FILE_COUNT_MAX][2];
	uint64_t hard;
	struct memory_pressure first;
} scenes[] = {
	{{{OWN "max", "max\n"}, {OWN "high", "max\n"}}, 0, {0, 0}},
	{{{OWN "high", "100\n"}, {OWN "current", "90\n"},
		 {OWN "stat", "anon 1\ninactive_file 20\nactive_file 10\n"}},
		0, {60, 100}},
	{{{OWN "max", "200\n"}, {OWN "high", "100\n"}, {OWN "current", "150\n"}}, 200,
		{150, 100}},
	/* This soft limit is never exceeded. */
	{{{OWN "max", "100\n"}, {OWN "high", "100\n"}}, 100, {0, 100}},
	{{{PARENT "max", "100\n"}, {OWN "max", "300\n"}, {OWN "high", "200\n"}}, 100,
		{0, 100}},
	{{{PARENT "high", "100\n"}, {OWN "max", "200\n"}}, 200, {0, 100}},
	/* Other services use the memory of the parent. */
	{{{PARENT "high", "1000\n"}, {PARENT "current", "990\n"}, {OWN "high", "100\n"},
		 {OWN "current", "10\n"}},
		0, {990, 1000}},
	{{{PARENT "high", "1000\n"}, {PARENT "current", "500\n"}, {OWN "high", "100\n"},
		 {OWN "current", "10\n"}},
		0, {10, 100}},
	{{{OLD "limit_in_bytes", "200\n"}, {OLD "soft_limit_in_bytes", "100\n"}}, 200,
		{0, 200}},
	{{{OLD "limit_in_bytes", "9223372036854771712\n"}}, 0, {0, 0}},
};

static const struct scene *scene;

static const char *
text_of(const char *path)
{
	if (strcmp(path, "/proc/self/cgroup") == 0)
		return "4:memory:/old\n0::/a.slice/b.service\n";
	for (size_t i = 0; i < FILE_COUNT_MAX && scene->files[i][0] != NULL; i++)
		if (strcmp(scene->files[i][0], path) == 0)
			return scene->files[i][1];
	return NULL;
}

// NOLINTBEGIN(bugprone-reserved-identifier): ld --wrap requires these names
int __wrap_open(const char *path, int flags, ...);
int __wrap_open64(const char *path, int flags, ...);

int
__wrap_open(const char *path, int flags, ...)
{
	const char *text = text_of(path);
	int fd;

	(void)flags;
	if (text == NULL) {
		errno = ENOENT;
		return -1;
	}
	fd = memfd_create("cgroup", 0);
	ck_assert_int_gt(pwrite(fd, text, strlen(text), 0), 0);
	return fd;
}

int
__wrap_open64(const char *path, int flags, ...)
{
	return __wrap_open(path, flags);
}
// NOLINTEND(bugprone-reserved-identifier)

START_TEST(the_limit_that_is_reached_first_is_reported)
{
	scene = &scenes[_i];

	struct memory_pressure first = memory_pressure();

	ck_assert_uint_eq(first.used, scene->first.used);
	ck_assert_uint_eq(first.limit, scene->first.limit);
	ck_assert_uint_eq(memory_limits().hard.limit, scene->hard);
	ck_assert_uint_eq(memory_limits().soft.limit,
		first.limit == scene->hard ? 0 : first.limit);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cgroup");

	tcase_add_loop_test(add_case(suite, "limits"),
		the_limit_that_is_reached_first_is_reported, 0, countof(scenes));
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "cli/apply/applier.h"

#include <check.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdcountof.h>
#include <jansson.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/prng.h"
#include "cli/apply/ledger.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "os/option.h"
#include "run.h"

#define ACL_NAME "system.posix_acl_access"
#define KILLED 99

/* The applier has the subdirectory `in` of this one; nothing may change beside it. */
static char around[] = "/tmp/test-applier-XXXXXX";
static const struct option_entry options[] = {APPLIER_OPTIONS, {0}};
static const struct command command = {.name = "mirror", .options = options};
static struct invocation invocation = {.command = &command};
static struct applier *applier;
static bool is_strict;

/* --- faults: the process dies, or gets an error, in the nth call that changes the disk
 */

static int calls_until_fault;
static int fault_error; /* 0 to die */
static bool has_no_links;
static time_t clock_offset_s;

static bool
is_faulty(void)
{
	if (calls_until_fault == 0 || --calls_until_fault > 0)
		return false;
	if (fault_error == 0)
		_exit(KILLED);
	errno = fault_error;
	return true;
}

int
fsync(int fd)
{
	(void)fd;
	return is_faulty() ? -1 : 0;
}

int
fdatasync(int fildes)
{
	return fsync(fildes);
}

int
syncfs(int fd)
{
	return fsync(fd);
}

int
renameat(int oldfd, const char *old, int newfd, const char *new)
{
	return is_faulty() ? -1
			   : (int)syscall(SYS_renameat2, oldfd, old, newfd, new, 0);
}

int
linkat(int fromfd, const char *from, int tofd, const char *to, int flags)
{
	errno = EPERM;
	return has_no_links || is_faulty()
		       ? -1
		       : (int)syscall(SYS_linkat, fromfd, from, tofd, to, flags);
}

int
unlinkat(int fd, const char *name, int flag)
{
	return fault_error == 0 && is_faulty()
		       ? -1
		       : (int)syscall(SYS_unlinkat, fd, name, flag);
}

int
mkdirat(int fd, const char *path, mode_t mode)
{
	return is_faulty() ? -1 : (int)syscall(SYS_mkdirat, fd, path, mode);
}

/* Lets the tests skip the wait for a scan. */
int
clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	struct timeval now;

	(void)clock_id;
	gettimeofday(&now, NULL);
	*tp = (struct timespec){now.tv_sec + clock_offset_s, (long)now.tv_usec * 1000};
	return 0;
}

/* --- the fixture --- */

static void
open_applier(void)
{
	const struct applier_setup setup = {
		.path = "in", .name = "test", .is_strict = is_strict};

	ck_assert_int_eq(applier_open(&invocation, &setup, &applier), RUMOR_OK);
}

static void
reopen(void)
{
	applier_close(applier);
	open_applier();
}

static void
reopen_with(const char *option, const char *argument)
{
	json_object_set_new(invocation.options, option, json_string(argument));
	reopen();
}

static int
remove_entry(const char *path, const struct stat *status, int type, struct FTW *at)
{
	(void)status;
	(void)type;
	(void)at;
	return remove(path);
}

static void
remove_tree(const char *path)
{
	nftw(path, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
}

static void
set_up(void)
{
	umask(022);
	ck_assert_ptr_nonnull(mkdtemp(around));
	ck_assert_int_eq(chdir(around), 0);
	ck_assert_ptr_nonnull(freopen("messages", "we", stderr));
	invocation.options = json_object();
	open_applier();
}

static void
tear_down(void)
{
	applier_close(applier);
	json_decref(invocation.options);
	remove_tree(around);
}

/* --- helpers. A set of files is written "NAME=CONTENT LINK=>TARGET " --- */

static void
set(const char *name, const char *content)
{
	if (content[0] == '>')
		applier_set_link(applier, name, content + 1);
	else
		applier_set(applier, name, bytes_of_string(content), APPLIER_ANY_MODE);
}

static void
set_all(const char *files)
{
	char *copy = mem_copy_string(files);

	applier_unset_all(applier);
	for (char *rest = copy; *rest != '\0';) {
		const char *name = strsep(&rest, "=");

		set(name, strsep(&rest, " "));
	}
	free(copy);
}

static void
apply(const char *files)
{
	set_all(files);
	ck_assert_int_le(applier_apply(applier), APPLIER_CHANGED);
}

static enum applier_outcome
scan(void)
{
	clock_offset_s += 61;
	return applier_repair(applier);
}

static void
write_file(const char *path, const char *content)
{
	FILE *file = fopen(path, "we");

	ck_assert_ptr_nonnull(file);
	fputs(content, file);
	ck_assert_int_eq(fclose(file), 0);
}

static const char *
content_of(const char *path)
{
	static char content[256];
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t len = fd >= 0 ? read(fd, content, sizeof(content) - 1) : 0;

	content[len > 0 ? len : 0] = '\0';
	if (fd >= 0)
		close(fd);
	return content;
}

static struct stat
status_of(const char *path)
{
	struct stat status;

	ck_assert_msg(lstat(path, &status) == 0, "no %s", path);
	return status;
}

static unsigned
mode_of(const char *path)
{
	return status_of(path).st_mode & 07777;
}

/* Lists all but the ledger, with empty directories as "NAME/ ". */
static void
list_into(FILE *stream, const char *path) // NOLINT(misc-no-recursion): a small tree
{
	char target[16] = ">";

	if (readlink(path, target + 1, sizeof(target) - 2) > 0 && is_strict) {
		fprintf(stream, "%s=%s ", path + strlen("in/"), target);
		return;
	}

	struct dirent **entries;
	int count = scandir(path, &entries, NULL, alphasort);

	if (count < 0) {
		fprintf(stream, "%s=%s ", path + strlen("in/"), content_of(path));
		return;
	}
	if (count == 2 && strcmp(path, "in") != 0)
		fprintf(stream, "%s/ ", path + strlen("in/"));
	for (int i = 0; i < count; i++) {
		const char *name = entries[i]->d_name;
		char *child = mem_format("%s/%s", path, name);

		if (strspn(name, ".") < strlen(name) &&
			strcmp(child, "in/" LEDGER_NAME) != 0)
			list_into(stream, child);
		free(child);
		free(entries[i]);
	}
	free(entries);
}

static const char *
listing(void)
{
	static char text[4096];
	FILE *stream = fmemopen(memset(text, 0, sizeof(text)), sizeof(text), "w");

	list_into(stream, "in");
	ck_assert_int_eq(fclose(stream), 0);
	return text;
}

/* --- files --- */

START_TEST(files_are_created_replaced_and_removed)
{
	apply("a=1 b/c/d=2 b/e=3 ");
	ck_assert_str_eq(listing(), "a=1 b/c/d=2 b/e=3 ");

	ino_t replaced = status_of("in/a").st_ino;
	ino_t kept = status_of("in/b/e").st_ino;

	apply("a=22 b/e=3 ");
	ck_assert_str_eq(listing(), "a=22 b/e=3 ");
	ck_assert_uint_ne(status_of("in/a").st_ino, replaced);
	ck_assert_uint_eq(status_of("in/b/e").st_ino, kept);
	set("a", "22");
	ck_assert_int_eq(applier_apply(applier), APPLIER_UNCHANGED);

	/* A directory that was there before stays. */
	ck_assert_int_eq(mkdir("in/other", 0755), 0);
	apply("b/e=3 other/f=4 ");
	reopen();
	apply("");
	ck_assert_str_eq(listing(), "other/ ");
}
END_TEST

START_TEST(a_directory_wins_over_a_file_of_its_name)
{
	apply("a=1 ");
	set("a/b", "2");
	ck_assert_int_eq(applier_apply(applier), APPLIER_CHANGED);
	ck_assert_str_eq(listing(), "a/b=2 ");
	ck_assert_uint_eq(applier_skipped_count(applier), 1);
	ck_assert_ptr_nonnull(strstr(applier_error(applier), "as their directory"));
	applier_unset(applier, "a/b");
	ck_assert_int_eq(applier_apply(applier), APPLIER_CHANGED);
	ck_assert_str_eq(listing(), "a=1 ");
}
END_TEST

START_TEST(nothing_outside_is_touched)
{
	static const char *const names[] = {"..", ".", "", "/", "/x", "x/", "a//b",
		"../x", "a/../../x", "a/./b", "a\nb", "link/x", "file-link",
		".rumor-mirror", ".rumor-mirror.new", ".rumor-mirror.undo/log"};
	char long_name[300] = "";

	ck_assert_int_eq(mkdir("out", 0755), 0);
	write_file("out/file", "outside");
	ck_assert_int_eq(symlink("../out", "in/link"), 0);
	ck_assert_int_eq(symlink("../out/file", "in/file-link"), 0);
	for (size_t i = 0; i < countof(names); i++)
		set(names[i], "bad");
	set(memset(long_name, 'n', sizeof(long_name) - 1), "bad");
	ck_assert_int_eq(applier_apply(applier), APPLIER_UNCHANGED);
	ck_assert_uint_eq(applier_skipped_count(applier), countof(names) + 1);
	apply("");
	ck_assert_str_eq(listing(), "file-link=outside link/file=outside ");
	ck_assert_int_ne(access("x", F_OK), 0);

	/* Neither does a forged ledger or undo log lead outside. */
	ck_assert_int_eq(mkdir("in/.rumor-mirror.undo", 0700), 0);
	write_file(
		"in/.rumor-mirror.undo/log", "1\nc 0 - link/file\nc 0 - ../out/file\n");
	write_file("in/" LEDGER_NAME, "1 ../out/file\n1 link/file\n");
	reopen();
	apply("");
	ck_assert_str_eq(listing(), "file-link=outside link/file=outside ");
}
END_TEST

START_TEST(a_ledger_of_0_7_gets_the_strictest_of_its_sources)
{
	static const char *const cases[][2] = {
		{"state \n1 d/\nstate aa\n2 d/f\n", "aa"},
		{"state aa+\n1 e\nstate aa\n2 f\nstate aa+\n3 g\n", "aa"},
		{"state aa\n1 kept\nstate bb\n2 new\nstate bb\n",
			LEDGER_SOURCE_UNKNOWN},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		write_file("in/" LEDGER_NAME, cases[i][0]);
		reopen();
		ck_assert_str_eq(applier_ledger(applier)->source, cases[i][1]);
		ledger_set_source(applier_ledger(applier), "cc");
		ck_assert(ledger_flush(applier_ledger(applier)));
		reopen();
		ck_assert_str_eq(applier_ledger(applier)->source, "cc");
	}
}
END_TEST

START_TEST(what_others_have_made_stays_unless_it_is_equal)
{
	write_file("in/equal", "1");
	write_file("in/theirs", "theirs");
	apply("equal=1 theirs=ours theirs/below=2 ");
	ck_assert_str_eq(listing(), "equal=1 theirs=theirs ");
	apply("equal=2 theirs=ours ");
	ck_assert_str_eq(listing(), "equal=2 theirs=theirs ");
	apply("");
	ck_assert_str_eq(listing(), "theirs=theirs ");

	/* A skipped file appears when the name is free. */
	apply("theirs=ours ");
	ck_assert_int_eq(unlink("in/theirs"), 0);
	ck_assert_int_eq(scan(), APPLIER_CHANGED);
	ck_assert_str_eq(listing(), "theirs=ours ");
}
END_TEST

START_TEST(a_strict_applier_writes_all_files_or_none)
{
	is_strict = true;
	reopen();
	apply("a=1 ");
	write_file("in/theirs", "theirs");
	set_all("a=2 b/c=2 theirs=2 ");
	ck_assert_int_eq(applier_apply(applier), APPLIER_FAILED);
	ck_assert_ptr_nonnull(strstr(applier_error(applier), "in/theirs"));
	ck_assert_str_eq(listing(), "a=1 theirs=theirs ");

	/* A repair neither applies the pending changes nor forgets them. */
	ck_assert_int_eq(unlink("in/a"), 0);
	ck_assert_int_eq(unlink("in/theirs"), 0);
	ck_assert_int_eq(scan(), APPLIER_CHANGED);
	ck_assert_str_eq(listing(), "a=1 ");
	ck_assert_int_eq(applier_apply(applier), APPLIER_CHANGED);
	ck_assert_str_eq(listing(), "a=2 b/c=2 theirs=2 ");

	/* Before the first success, it is not known which files are wanted. */
	reopen();
	ck_assert_int_eq(scan(), APPLIER_UNCHANGED);
	ck_assert_str_eq(listing(), "a=2 b/c=2 theirs=2 ");
}
END_TEST

START_TEST(repairs_back_off_if_the_files_never_stay)
{
	int repair_count = 0;

	apply("a=1 ");
	for (int second = 0; second < 300; second++) {
		write_file("in/a", "edited");
		clock_offset_s++;
		repair_count += applier_repair(applier) == APPLIER_CHANGED;
	}
	ck_assert_int_ge(repair_count, 25);
	ck_assert_int_le(repair_count, 35);
}
END_TEST

START_TEST(a_ledger_of_release_0_2_is_read_and_stays_small)
{
	applier_close(applier);
	ck_assert_int_eq(mkdir("in/sub", 0755), 0);
	write_file("in/sub/old", "1");
	write_file("in/disowned", "1");
	write_file("in/" LEDGER_NAME,
		"7 sub/\n8 sub/old\n9 disowned\n0 disowned\n5 disowned");
	open_applier();
	for (int i = 0; i < 300; i++)
		apply(i % 2 == 0 ? "" : "often=1 ");
	ck_assert_str_eq(listing(), "disowned=1 often=1 ");
	ck_assert_int_lt(status_of("in/" LEDGER_NAME).st_size, 2000);
	reopen();
	ck_assert_uint_eq(ledger_find(applier_ledger(applier), "often")->inode,
		status_of("in/often").st_ino);
}
END_TEST

START_TEST(a_mirror_and_a_release_do_not_share_files)
{
	struct applier_setup other = {.path = "in", .name = "test", .is_strict = !_i};

	is_strict = _i;
	reopen();
	apply("a=1 b=1 ");
	applier_close(applier);
	ck_assert_int_eq(applier_open(&invocation, &other, &applier), RUMOR_CONFLICT);
	other.is_strict = true;
	other.name = "another";
	ck_assert_int_eq(applier_open(&invocation, &other, &applier), RUMOR_CONFLICT);
	json_object_set_new(invocation.options, "overwrite", json_string(""));
	ck_assert_int_eq(applier_open(&invocation, &other, &applier), RUMOR_OK);
	apply("b=2 c=2 ");
	ck_assert_str_eq(listing(), "a=1 b=2 c=2 ");
	apply("");
	ck_assert_str_eq(listing(), "a=1 ");
}
END_TEST

START_TEST(only_one_process_has_a_directory)
{
	int status;

	/* The lock moves with each rewrite of the ledger. */
	for (int i = 0; i < 300; i++)
		apply(i % 2 == 0 ? "" : "often=1 ");

	pid_t other = fork();

	if (other == 0)
		_exit((int)applier_open(&invocation,
			&(struct applier_setup){.path = "in", .name = "test"},
			&applier));
	ck_assert_int_eq(waitpid(other, &status, 0), other);
	ck_assert_int_eq(WEXITSTATUS(status), RUMOR_CONFLICT);
}
END_TEST

/* --- access --- */

/* user::rw-, user:33:r--, group::---, mask::r--, other::--- */
static const uint8_t acl[] = {2, 0, 0, 0, 1, 0, 6, 0, 255, 255, 255, 255, 2, 0, 4, 0,
	33, 0, 0, 0, 4, 0, 0, 0, 255, 255, 255, 255, 16, 0, 4, 0, 255, 255, 255, 255,
	32, 0, 0, 0, 255, 255, 255, 255};

static bool
has_acl(const char *path)
{
	uint8_t found[sizeof(acl)];

	return getxattr(path, ACL_NAME, found, sizeof(found)) == sizeof(acl) &&
	       memcmp(found, acl, sizeof(acl)) == 0;
}

static void
restrict_files(void)
{
	apply("acl=1 key=1 private/key=1 public=1 ");
	ck_assert_int_eq(setxattr("in/acl", ACL_NAME, acl, sizeof(acl), 0), 0);
	ck_assert_int_eq(chmod("in/key", 0600), 0);
	ck_assert_int_eq(chmod("in/private", 02750), 0);
	ck_assert_int_eq(chmod("in/public", 0644), 0);
	ck_assert_int_eq(chmod("in", 0710), 0);
}

static void
assert_restricted(void)
{
	ck_assert(has_acl("in/acl"));
	ck_assert_uint_eq(mode_of("in/key"), 0600);
	ck_assert_uint_eq(mode_of("in/private"), 02750);
	ck_assert_uint_eq(mode_of("in/public"), 0644);
	ck_assert_uint_eq(mode_of("in"), 0710);
}

static const struct {
	bool is_strict;
	const char *mode; /* the option */
	mode_t file;
	mode_t directory;
} new_modes[] = {
	{false, nullptr, 0640, 0750},
	{false, "600", 0600, 0750},
	{false, "644", 0644, 0755},
	{true, nullptr, 0644, 0755},
};

START_TEST(new_files_of_keys_are_closed_to_others)
{
	is_strict = new_modes[_i].is_strict;
	if (new_modes[_i].mode != nullptr)
		json_object_set_new(
			invocation.options, "mode", json_string(new_modes[_i].mode));
	remove_tree("in");
	reopen();
	apply("sub/key=1 ");
	ck_assert_uint_eq(mode_of("in/sub/key"), new_modes[_i].file);
	ck_assert_uint_eq(mode_of("in/sub"), new_modes[_i].directory);
	ck_assert_uint_eq(mode_of("in"), new_modes[_i].directory);
	ck_assert_uint_eq(mode_of("in/" LEDGER_NAME), new_modes[_i].directory & 0666);
}
END_TEST

START_TEST(access_outlives_a_change_and_a_removal)
{
	restrict_files();
	apply("acl=2 key=2 private/key=2 public=2 ");
	assert_restricted();
	apply("");
	ck_assert_str_eq(listing(), "");
	reopen();
	apply("acl=3 key=3 private/key=3 public=3 ");
	assert_restricted();
}
END_TEST

START_TEST(access_outlives_the_directory)
{
	restrict_files();
	ck_assert_int_eq(scan(), APPLIER_UNCHANGED);
	remove_tree("in");
	ck_assert_int_eq(scan(), APPLIER_CHANGED);
	assert_restricted();
}
END_TEST

START_TEST(only_a_new_file_inherits_the_default_acl)
{
	apply("sub/old=1 ");
	ck_assert_int_eq(
		setxattr("in/sub", "system.posix_acl_default", acl, sizeof(acl), 0), 0);
	ck_assert_int_eq(chmod("in/sub/old", 0640), 0);
	apply("sub/new=2 sub/old=2 ");
	ck_assert(has_acl("in/sub/new"));
	ck_assert_int_lt(getxattr("in/sub/old", ACL_NAME, NULL, 0), 0);
}
END_TEST

START_TEST(a_replaced_link_is_as_private_as_its_target)
{
	ck_assert_int_eq(mkdir("closed", 0700), 0);
	write_file("closed/key", "old");
	write_file("secret", "old");
	ck_assert_int_eq(chmod("secret", 0640), 0);
	ck_assert_int_eq(symlink("../closed/key", "in/a"), 0);
	ck_assert_int_eq(symlink("../secret", "in/b"), 0);
	ck_assert_int_eq(symlink("/dev/null", "in/c"), 0);
	ck_assert_int_eq(symlink("nowhere", "in/d"), 0);
	reopen_with("overwrite", "");
	apply("a=1 b=1 c=1 d=1 ");
	ck_assert_uint_eq(mode_of("in/a"), 0600);
	ck_assert_uint_eq(mode_of("in/b"), 0640);
	ck_assert_uint_eq(mode_of("in/c"), 0640);
	ck_assert_uint_eq(mode_of("in/d"), 0640);
	ck_assert_str_eq(content_of("secret"), "old");
}
END_TEST

START_TEST(a_file_of_a_release_takes_no_access_from_a_link)
{
	write_file("target", "0");
	ck_assert_int_eq(setxattr("target", ACL_NAME, acl, sizeof(acl), 0), 0);
	apply("a=>../target ");
	applier_set(applier, "a", bytes_of_string("1"), 0640);
	ck_assert_int_eq(applier_apply(applier), APPLIER_CHANGED);
	ck_assert_uint_eq(mode_of("in/a"), 0640);
	ck_assert(!has_acl("in/a"));
}
END_TEST

START_TEST(a_chosen_mode_is_enforced_on_own_files)
{
	applier_set(applier, "script", bytes_of_string("1"), 04755);
	ck_assert_int_eq(applier_apply(applier), APPLIER_CHANGED);
	ck_assert_uint_eq(mode_of("in/script"), 0755);
	write_file("in/theirs", "1");
	ck_assert_int_eq(chmod("in/theirs", 0600), 0);
	reopen_with("mode", "640");
	apply("script=1 theirs=1 ");
	ck_assert_uint_eq(mode_of("in/script"), 0640);
	ck_assert_uint_eq(mode_of("in/theirs"), 0600);
	ck_assert_int_eq(chmod("in/script", 0666), 0);
	ck_assert_int_eq(scan(), APPLIER_CHANGED);
	ck_assert_uint_eq(mode_of("in/script"), 0640);
	apply("");
	json_object_clear(invocation.options);
	reopen();
	apply("script=1 ");
	ck_assert_uint_eq(mode_of("in/script"), 0640);
}
END_TEST

/* --- faults --- */

#define OLD "a=1 b/c=1 d=1 e/f/g=1 k/l=>../a k/m=1 k/n=>m same=1 theirs=0 "
#define NEW "a=2 b=2 d/e=2 h/i/j=2 k/l=2 k/m=>l k/o=>l same=1 theirs=2 "

static void
set_new(void)
{
	set_all(NEW);
	applier_set_directory_modes(applier, json_pack("{si}", "k/", 0705));
}

static void
start_from_old(int variant)
{
	is_strict = true;
	has_no_links = variant == 1;
	applier_close(applier);
	remove_tree("in");
	remove_tree("state");
	if (variant == 2)
		json_object_set_new(
			invocation.options, "state-dir", json_string("state"));
	open_applier();
	applier_set_directory_modes(applier, json_pack("{si}", "k/", 0750));
	apply("a=1 b/c=1 d=1 e/f/g=1 k/l=>../a k/m=1 k/n=>m same=1 ");
	write_file("in/theirs", "0");
	ck_assert_int_eq(chmod("in/e/f", 0700), 0);
	reopen_with("overwrite", "");
}

/* Whether the directory has the old files. If not, it must have the new ones. */
static bool
is_old_or_new(void)
{
	bool is_old = strcmp(listing(), OLD) == 0;

	if (is_old)
		ck_assert_uint_eq(mode_of("in/e/f"), 0700);
	else
		ck_assert_str_eq(listing(), NEW);
	ck_assert_uint_eq(mode_of("in/k"), is_old ? 0750 : 0705);
	/* Exactly the right files are owned. */
	apply("");
	ck_assert_str_eq(listing(), is_old ? "theirs=0 " : "");
	return is_old;
}

/* Returns whether a process that recovers and perhaps applies the new files was killed.
 */
static bool
is_killed_at(int call, bool applies)
{
	int status;
	pid_t child = fork();

	if (child == 0) {
		const struct applier_setup setup = {
			.path = "in", .name = "test", .is_strict = true};

		calls_until_fault = call;
		if (applier_open(&invocation, &setup, &applier) != RUMOR_OK)
			_exit(1);
		if (applies)
			set_new();
		_exit(applies && applier_apply(applier) != APPLIER_CHANGED);
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert(WIFEXITED(status) && WEXITSTATUS(status) != 1);
	return WEXITSTATUS(status) == KILLED;
}

START_TEST(a_kill_at_any_point_leaves_the_old_files_or_the_new)
{
	int old_count = 0;
	bool was_killed = true;

	for (int call = 1; was_killed; call++) {
		start_from_old(_i);
		applier_close(applier);
		was_killed = is_killed_at(call, true);
		/* So is the recovery. */
		is_killed_at(2 + call % 23, false);
		open_applier();
		old_count += is_old_or_new();
	}
	ck_assert_int_gt(old_count, 20);
}
END_TEST

START_TEST(an_error_at_any_point_leaves_the_old_files)
{
	int old_count = 0;

	fault_error = EIO;
	for (int call = 1; calls_until_fault == 0; call++) {
		start_from_old(_i);
		set_new();
		calls_until_fault = call;

		bool has_failed = applier_apply(applier) == APPLIER_FAILED;
		int left = calls_until_fault;

		calls_until_fault = 0;
		ck_assert_str_eq(listing(), has_failed ? OLD : NEW);
		reopen();
		old_count += is_old_or_new();
		calls_until_fault = left;
	}
	calls_until_fault = 0;
	ck_assert_int_gt(old_count, 20);
}
END_TEST

/* --- random changes from inside and outside --- */

static const char *const names[] = {"a", "a/b", "a/b/c", "a/d", "e", "f/g", "f/h"};
#define NAME_COUNT countof(names)

static void
interfere(struct prng *prng, const char *name)
{
	char *path = mem_format("in/%s", name);

	switch (prng_below(prng, 8)) {
	case 0:
		write_file(path, "x");
		break;
	case 1:
		ck_assert_int_eq(unlink(path) + symlink("nowhere", path), 0);
		break;
	case 2:
		ck_assert_int_eq(unlink(path) + mkdir(path, 0755), 0);
		break;
	case 3:
		ck_assert_int_eq(unlink(path) + mkfifo(path, 0644), 0);
		break;
	case 4:
		write_file("in/" LEDGER_NAME, "garbage");
		break;
	case 5:
		ck_assert_int_eq(unlink("in/" LEDGER_NAME), 0);
		break;
	default:
		*strrchr(path, '/') = '\0';
		remove_tree(path);
		if (strcmp(path, "in") != 0 && prng_below(prng, 2) == 0)
			write_file(path, "x");
	}
	free(path);
}

/* Writes the listing for these contents, of which "" is no file. Returns a name in it.
 */
static const char *
expect(char contents[NAME_COUNT][2], char *text)
{
	const char *last = NULL;

	*text = '\0';
	for (size_t i = 0; i < NAME_COUNT; i++) {
		size_t len = strlen(names[i]);
		bool is_file = contents[i][0] != '\0';

		for (size_t j = i + 1; j < NAME_COUNT; j++)
			is_file &= contents[j][0] == '\0' ||
				   strncmp(names[i], names[j], len) != 0 ||
				   names[j][len] != '/';
		if (is_file) {
			text += snprintf(text, 16, "%s=%s ", names[i], contents[i]);
			last = last == NULL || contents[i][0] % 2 == 0 ? names[i]
								       : last;
		}
	}
	return last;
}

START_TEST(the_directory_converges)
{
	char contents[NAME_COUNT][2] = {""};
	char expected[NAME_COUNT * 16];
	struct prng prng;

	prng_init(&prng, (uint64_t)_i);
	for (int round = 0; round < 150; round++) {
		for (uint64_t left = 1 + prng_below(&prng, 4); left > 0; left--) {
			size_t i = (size_t)prng_below(&prng, NAME_COUNT);

			contents[i][0] = "\0\0\0001234"[prng_below(&prng, 7)];
			if (contents[i][0] != '\0')
				set(names[i], contents[i]);
			else
				applier_unset(applier, names[i]);
		}
		ck_assert_int_le(applier_apply(applier), APPLIER_CHANGED);

		const char *name = expect(contents, expected);

		ck_assert_str_eq(listing(), expected);
		if (name == NULL || prng_below(&prng, 2) == 0)
			continue;
		interfere(&prng, name);
		ck_assert_int_le(scan(), APPLIER_CHANGED);
		ck_assert_str_eq(listing(), expected);
		ck_assert_int_eq(scan(), APPLIER_UNCHANGED);
	}
	/* Check cannot report a test that seems to take hours. */
	clock_offset_s = 0;
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("applier");
	TCase *tcase = add_case(suite, "applier");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, files_are_created_replaced_and_removed);
	tcase_add_test(tcase, a_directory_wins_over_a_file_of_its_name);
	tcase_add_test(tcase, nothing_outside_is_touched);
	tcase_add_test(tcase, a_ledger_of_0_7_gets_the_strictest_of_its_sources);
	tcase_add_test(tcase, what_others_have_made_stays_unless_it_is_equal);
	tcase_add_test(tcase, a_strict_applier_writes_all_files_or_none);
	tcase_add_test(tcase, repairs_back_off_if_the_files_never_stay);
	tcase_add_test(tcase, a_ledger_of_release_0_2_is_read_and_stays_small);
	tcase_add_loop_test(tcase, a_mirror_and_a_release_do_not_share_files, 0, 2);
	tcase_add_test(tcase, only_one_process_has_a_directory);
	tcase_add_loop_test(
		tcase, new_files_of_keys_are_closed_to_others, 0, countof(new_modes));
	tcase_add_test(tcase, access_outlives_a_change_and_a_removal);
	tcase_add_test(tcase, access_outlives_the_directory);
	tcase_add_test(tcase, only_a_new_file_inherits_the_default_acl);
	tcase_add_test(tcase, a_replaced_link_is_as_private_as_its_target);
	tcase_add_test(tcase, a_file_of_a_release_takes_no_access_from_a_link);
	tcase_add_test(tcase, a_chosen_mode_is_enforced_on_own_files);
	tcase_add_loop_test(
		tcase, a_kill_at_any_point_leaves_the_old_files_or_the_new, 0, 3);
	tcase_add_loop_test(tcase, an_error_at_any_point_leaves_the_old_files, 0, 3);
	tcase_add_loop_test(tcase, the_directory_converges, 1, 4);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include <fcntl.h>
#include <ftw.h>
#include <stdcountof.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/applier.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "os/file.h"
#include "release/bundle/bundle.h"
#include "fuzz.h"
#include "release/follow/unpack.h"
#include "scratch.h"

/*
 * Installs a series of bundles with links in a real directory, and then withdraws them.
 * Nothing changes outside, no new link leads there unless that is permitted, and the
 * host ends with the tree that it had.
 *
 * The first byte selects the options. Each further pair adds a name to the next bundle,
 * as a file or link; a pair that begins with "!" installs it. The words are fixed, so
 * that even a faulty build stays within the scratch directory.
 */

#define INPUT_SIZE_MAX 80

static const char *const names[] = {"a", "d", "d/a", "d/e", "d/e/a", "d/secret", "own",
	"own/secret", "exit", "exit/secret", "host/file", "host/a"};
static const char *const targets[] = {"a", "./a", "d", "d/a", "../a", "../../a", "e/a",
	"..", "../out", "../out/secret", "d/e/..", "d/../../out/secret", "exit/secret",
	"d/secret", "own"};

static const struct option_entry options[] = {
	APPLIER_OPTIONS, {.name = "outside-links"}, {0}};
static const struct command command = {.name = "follow", .options = options};

/* Durability is not tested here, and takes most of the time. */
int
fsync(int fd)
{
	(void)fd;
	return 0;
}

int
fdatasync(int fildes)
{
	return fsync(fildes);
}

/* --- trees --- */

static json_t *visited;

static int
describe_entry(const char *path, const struct stat *status, int type, struct FTW *at)
{
	char content[16] = "";
	char *target = link_read_at(AT_FDCWD, path);
	int fd = type == FTW_F ? open(path, O_RDONLY | O_CLOEXEC) : -1;

	if (fd >= 0) {
		MUST(read(fd, content, sizeof(content) - 1) >= 0);
		close(fd);
	}
	if (strncmp(path + at->base, ".rumor-mirror", strlen(".rumor-mirror")) != 0)
		json_object_set_new(visited, path,
			json_sprintf("%o %s", status->st_mode,
				target != NULL ? target : content));
	free(target);
	return 0;
}

static json_t *
describe(const char *path)
{
	visited = json_object();
	MUST(nftw(path, describe_entry, 8, FTW_PHYS) == 0);
	return visited;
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
make_host(void)
{
	static const char *const directories[] = {
		"top", "top/in", "top/in/host", "top/out"};
	static const char *const files[] = {
		"top/a", "top/in/own", "top/in/host/file", "top/out/secret"};

	for (size_t i = 0; i < countof(directories); i++)
		MUST(mkdir(directories[i], 0755) == 0);
	for (size_t i = 0; i < countof(files); i++)
		scratch_write(files[i], bytes_of_string("host"));
	MUST(symlink("../out", "top/in/exit") == 0);
}

/* --- bundles --- */

static void
add_item(json_t *files, uint8_t name, uint8_t kind)
{
	const char *path = names[name % countof(names)];

	if (kind % 2 == 0)
		json_array_append_new(
			files, json_pack("{ss ss ss}", "path", path, "mode", "0644",
				       "value", kind % 4 == 0 ? "host" : "new"));
	else
		json_array_append_new(
			files, json_pack("{ss ss}", "path", path, "link",
				       targets[kind / 2 % countof(targets)]));
}

static void
check_file(const struct bundle *bundle, const struct bundle_file *file)
{
	char *path = mem_format("top/in/%s", file->path);
	char *resolved = realpath(path, NULL);
	struct stat status;

	MUST(lstat(path, &status) == 0 && S_ISLNK(status.st_mode) == file->is_link);
	if (!file->is_link || bundle_contains_target(bundle, file))
		MUST(resolved != NULL && strstr(resolved, "/top/in/") != NULL);
	free(resolved);
	free(path);
}

/* Whether a link leads inside, or is the host's own. */
static bool
is_permitted(const struct bundle *bundle, const struct bundle_file *file)
{
	return !file->is_link || bundle_contains_target(bundle, file) ||
	       (strcmp(file->path, "exit") == 0 &&
		       strcmp(file->content, "../out") == 0);
}

static void
install(struct unpacker *unpacker, json_t *files, uint8_t mode)
{
	json_t *document = json_pack("{si ss sO s[{ss ss}]}", "format", 2, "name",
		"app", "files", files, "directories", "path", "d", "mode",
		mode % 2 == 0 ? "0755" : "0700");
	char *text = json_dumps(document, JSON_COMPACT);
	json_t *before = describe("top");
	struct bundle bundle = {0};
	struct failure failure;
	bool is_installed =
		bundle_parse(bytes_of_string(text), "app", NULL, &bundle) == NULL &&
		unpack_bundle(unpacker, &bundle, &failure) <= APPLIER_CHANGED;
	json_t *after = describe("top");
	const char *path;
	json_t *entry;

	for (size_t i = 0; is_installed && i < bundle.file_count; i++) {
		check_file(&bundle, &bundle.files[i]);
		MUST(invocation_has(unpacker->invocation, "outside-links") ||
			is_permitted(&bundle, &bundle.files[i]));
	}
	MUST(is_installed || json_equal(before, after));
	json_object_foreach(after, path, entry)
		MUST(strncmp(path, "top/in/", 7) == 0 ||
			json_equal(entry, json_object_get(before, path)));
	json_decref(after);
	json_decref(before);
	bundle_fini(&bundle);
	free(text);
	json_decref(document);
}

static void
install_all(struct unpacker *unpacker, const uint8_t *data, size_t size)
{
	json_t *files = json_array();
	struct failure failure;

	for (size_t i = 0; i + 1 < size; i += 2) {
		if (data[i] != '!') {
			add_item(files, data[i], data[i + 1]);
			continue;
		}
		install(unpacker, files, data[i + 1]);
		json_array_clear(files);
	}
	json_decref(files);
	MUST(unpack_bundle(unpacker, &(struct bundle){0}, &failure) <= APPLIER_CHANGED);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	if (size == 0 || size > INPUT_SIZE_MAX)
		return 0;

	const char *operands[] = {"app", "top/in"};
	struct invocation invocation = {
		.command = &command, .operands = operands, .options = json_object()};
	const struct applier_setup setup = {
		.path = "top/in", .name = "app", .is_strict = true};
	static const struct follower_state state;
	struct unpacker unpacker = {.invocation = &invocation, .state = &state};
	int start = open(".", O_PATH | O_CLOEXEC);

	MUST(fchdir(scratch_directory()) == 0);
	if ((data[0] & 1) != 0)
		json_object_set_new(
			invocation.options, "outside-links", json_string(""));
	if ((data[0] & 2) != 0)
		json_object_set_new(invocation.options, "overwrite", json_string(""));
	make_host();

	json_t *original = describe("top");

	MUST(applier_open(&invocation, &setup, &unpacker.applier) == RUMOR_OK);
	install_all(&unpacker, data + 1, size - 1);
	applier_close(unpacker.applier);
	MUST(json_equal(original, describe("top")));
	MUST(nftw("top", remove_entry, 8, FTW_DEPTH | FTW_PHYS) == 0 &&
		fchdir(start) == 0);
	json_decref(visited);
	json_decref(original);
	json_decref(invocation.options);
	close(start);
	return 0;
}

/* SPDX-License-Identifier: MIT */
#include "faulty_disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/prng.h"

#define BLOCK 4096
#define BLOCK_MAX 2048
#define FILE_MAX 64
#define LISTING_MAX 64
#define PATH_SIZE 128

static const char *const names[] = {"state.journal", "state.journal.new",
	"state.journal.tmp", "state.journal.damaged", "state.journal.new.damaged"};

#define NAME_COUNT countof(names)

enum fate {
	OLD,
	NEW,
	GARBAGE,
	FATE_COUNT
};

struct file {
	ino_t inode;
	int fd; /* keeps the inode number in use */
	size_t durable_size;
	uint8_t *durable[BLOCK_MAX]; /* NULL for zeros */
	bool is_dirty[BLOCK_MAX];
	bool is_stuck[BLOCK_MAX];
};

struct listing {
	struct file *files[NAME_COUNT];
};

static struct {
	const char *folder;
	bool (*before)(void);
	bool is_on;
	bool is_frozen;
	ino_t bad_inode;
	off_t bad_at;
	struct prng prng;
	struct file *files[FILE_MAX];
	size_t file_count;
	struct listing listings[LISTING_MAX]; /* since the directory was flushed */
	size_t listing_count;
} disk;

static void
require(bool condition)
{
	if (!condition)
		abort();
}

static const char *
path_of(const char *folder, size_t name, char path[PATH_SIZE])
{
	require(snprintf(path, PATH_SIZE, "%s/%s", folder, names[name]) < PATH_SIZE);
	return path;
}

static ssize_t
write_really(int fd, const void *data, size_t size, off_t at)
{
	// NOLINTNEXTLINE(performance-no-int-to-ptr): drops the const for struct iovec
	struct iovec part = {(void *)(uintptr_t)data, size};

	return pwritev(fd, &part, 1, at);
}

/* --- files --- */

static size_t
cached_size(const struct file *file)
{
	struct stat status;

	require(fstat(file->fd, &status) == 0 &&
		status.st_size <= (off_t)BLOCK * BLOCK_MAX);
	return (size_t)status.st_size;
}

/* All blocks often share their fate: a mix would rarely hit the worst case. */
static enum fate
draw_fate(uint64_t common)
{
	return (enum fate)(
		common < FATE_COUNT ? common : prng_below(&disk.prng, FATE_COUNT));
}

static void
make_block(const struct file *file, size_t block, enum fate fate, uint8_t data[BLOCK])
{
	memset(data, 0, BLOCK);
	if (fate == NEW && !file->is_stuck[block])
		require(pread(file->fd, data, BLOCK, (off_t)(block * BLOCK)) >= 0);
	else if (fate == GARBAGE)
		for (size_t i = 0; i < BLOCK; i += sizeof(uint64_t))
			memcpy(data + i, &(uint64_t){prng_next(&disk.prng)},
				sizeof(uint64_t));
	else if (file->durable[block] != NULL)
		memcpy(data, file->durable[block], BLOCK);
}

static void
flush_file(struct file *file, bool fails)
{
	uint64_t common = prng_below(&disk.prng, FATE_COUNT + 2);
	uint8_t data[BLOCK];

	for (size_t block = 0; block < BLOCK_MAX; block++) {
		enum fate fate;

		if (!file->is_dirty[block])
			continue;
		fate = fails ? draw_fate(common) : NEW;
		make_block(file, block, fate, data);
		free(file->durable[block]);
		file->durable[block] = mem_copy(data, BLOCK);
		file->is_dirty[block] = false;
		file->is_stuck[block] |=
			fate != NEW && block * BLOCK >= file->durable_size;
	}
	file->durable_size = cached_size(file);
}

static struct file *
find_file(ino_t inode)
{
	for (size_t i = 0; i < disk.file_count; i++)
		if (disk.files[i]->inode == inode)
			return disk.files[i];
	return NULL;
}

static struct file *
file_of(int fd)
{
	struct stat status;

	require(fstat(fd, &status) == 0);
	return find_file(status.st_ino);
}

/* --- the directory --- */

static void
note_listing(void)
{
	struct listing listing = {0};
	char path[PATH_SIZE];
	struct stat status;

	for (size_t name = 0; name < NAME_COUNT; name++) {
		if (stat(path_of(disk.folder, name, path), &status) != 0)
			continue;
		if (find_file(status.st_ino) == NULL) {
			struct file *file = mem_new(sizeof(*file));

			require(disk.file_count < FILE_MAX);
			file->inode = status.st_ino;
			file->fd = open(path, O_RDONLY | O_CLOEXEC);
			disk.files[disk.file_count++] = file;
		}
		listing.files[name] = find_file(status.st_ino);
	}
	if (disk.listing_count > 0 &&
		memcmp(&listing, &disk.listings[disk.listing_count - 1],
			sizeof(listing)) == 0)
		return;
	require(disk.listing_count < LISTING_MAX);
	disk.listings[disk.listing_count++] = listing;
}

void
faulty_disk_start(const char *folder, uint64_t seed, bool (*before)(void))
{
	faulty_disk_stop();
	disk.folder = folder;
	disk.before = before;
	prng_init(&disk.prng, seed);
	note_listing();
	for (size_t i = 0; i < disk.file_count; i++) {
		struct file *file = disk.files[i];

		memset(file->is_dirty, true, (cached_size(file) + BLOCK - 1) / BLOCK);
		flush_file(file, false);
	}
	disk.is_on = true;
}

void
faulty_disk_stop(void)
{
	for (size_t i = 0; i < disk.file_count; i++) {
		for (size_t block = 0; block < BLOCK_MAX; block++)
			free(disk.files[i]->durable[block]);
		close(disk.files[i]->fd);
		free(disk.files[i]);
	}
	memset(&disk, 0, sizeof(disk));
}

void
faulty_disk_freeze(bool is_frozen)
{
	disk.is_frozen = is_frozen;
}

void
faulty_disk_break_block(const char *path, uint64_t at)
{
	struct stat status;

	require(stat(path, &status) == 0);
	disk.bad_inode = status.st_ino;
	disk.bad_at = (off_t)(at - at % BLOCK);
}

static void
cut_file(const struct file *file, const char *path)
{
	static const uint8_t zeros[BLOCK];
	uint64_t common = prng_below(&disk.prng, FATE_COUNT + 2);
	size_t size =
		prng_below(&disk.prng, 4) == 0 ? file->durable_size : cached_size(file);
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	uint8_t data[BLOCK];

	for (size_t block = 0; block * BLOCK < size; block++) {
		make_block(file, block, file->is_dirty[block] ? draw_fate(common) : OLD,
			data);
		if (memcmp(data, zeros, BLOCK) != 0)
			require(write_really(fd, data, BLOCK, (off_t)(block * BLOCK)) ==
				BLOCK);
	}
	require(ftruncate(fd, (off_t)size) == 0);
	close(fd);
}

void
faulty_disk_cut(const char *to_folder)
{
	const struct listing *listing;
	char path[PATH_SIZE];

	note_listing();
	listing = &disk.listings[prng_below(&disk.prng, disk.listing_count)];
	for (size_t name = 0; name < NAME_COUNT; name++) {
		unlink(path_of(to_folder, name, path));
		if (listing->files[name] != NULL)
			cut_file(listing->files[name], path);
	}
}

void
faulty_disk_move(const char *folder, const char *to_folder)
{
	char from[PATH_SIZE];
	char to[PATH_SIZE];

	for (size_t name = 0; name < NAME_COUNT; name++) {
		unlink(path_of(to_folder, name, to));
		require(renameat(AT_FDCWD, path_of(folder, name, from), AT_FDCWD, to) ==
				0 ||
			errno == ENOENT);
	}
}

/* --- operations --- */

static bool
operation_fails(void)
{
	bool fails;

	if (disk.is_frozen)
		return true;
	note_listing();
	disk.is_on = false;
	fails = disk.before();
	disk.is_on = true;
	return fails;
}

static int
result_of(bool fails)
{
	errno = EIO;
	return fails ? -1 : 0;
}

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's
ssize_t __wrap_pwrite(int fd, const void *data, size_t size, off_t at);
ssize_t __wrap_pwrite64(int fd, const void *data, size_t size, off_t at);
ssize_t __wrap_pread(int fd, void *data, size_t size, off_t at);
ssize_t __wrap_pread64(int fd, void *data, size_t size, off_t at);
int __wrap_fsync(int fd);
int __wrap_fdatasync(int fd);
int __wrap_rename(const char *from, const char *to);

ssize_t
__wrap_pwrite(int fd, const void *data, size_t size, off_t at)
{
	struct file *file;
	bool fails;

	if (!disk.is_on)
		return write_really(fd, data, size, at);
	fails = operation_fails();
	if (disk.is_frozen)
		return result_of(true);
	file = file_of(fd);
	require(file != NULL && (size_t)at + size <= (size_t)BLOCK * BLOCK_MAX);
	if (fails)
		size = (size_t)prng_below(&disk.prng, size / BLOCK + 1) * BLOCK;
	require(write_really(fd, data, size, at) == (ssize_t)size);
	for (size_t block = (size_t)at / BLOCK;
		size > 0 && block * BLOCK < (size_t)at + size; block++)
		file->is_dirty[block] = true;
	errno = prng_below(&disk.prng, 2) == 0 ? EIO : ENOSPC;
	return fails ? -1 : (ssize_t)size;
}

ssize_t
__wrap_pwrite64(int fd, const void *data, size_t size, off_t at)
{
	return __wrap_pwrite(fd, data, size, at);
}

ssize_t
__wrap_pread(int fd, void *data, size_t size, off_t at)
{
	struct stat status;

	if (disk.bad_inode != 0 && at < disk.bad_at + BLOCK &&
		at + (off_t)size > disk.bad_at && fstat(fd, &status) == 0 &&
		status.st_ino == disk.bad_inode)
		return result_of(true);
	return preadv(fd, &(struct iovec){data, size}, 1, at);
}

ssize_t
__wrap_pread64(int fd, void *data, size_t size, off_t at)
{
	return __wrap_pread(fd, data, size, at);
}

int
__wrap_fsync(int fd)
{
	bool fails;

	if (!disk.is_on)
		return 0;
	fails = operation_fails();
	if (disk.is_frozen)
		return result_of(true);
	if (file_of(fd) != NULL) {
		flush_file(file_of(fd), fails);
	} else if (!fails) {
		disk.listing_count = 0;
		note_listing();
	}
	return result_of(fails);
}

int
__wrap_fdatasync(int fd)
{
	return __wrap_fsync(fd);
}

int
__wrap_rename(const char *from, const char *to)
{
	if (disk.is_on && operation_fails())
		return result_of(true);
	return renameat(AT_FDCWD, from, AT_FDCWD, to);
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)

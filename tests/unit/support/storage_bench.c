/* SPDX-License-Identifier: MIT */
#include "storage_bench.h"

#include <dirent.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "run.h"

void
storage_bench_init(struct storage_bench *bench)
{
	bool has_memory = access("/dev/shm", W_OK) == 0;

	*bench = (struct storage_bench){.folder = "/tmp/test_storage.XXXXXX"};
	if (has_memory) {
		snprintf(bench->folder, sizeof(bench->folder),
			"/dev/shm/test_storage.XXXXXX");
	}
	ck_assert_ptr_nonnull(mkdtemp(bench->folder));
}

void
storage_bench_fini(struct storage_bench *bench)
{
	DIR *folder = opendir(bench->folder);
	const struct dirent *entry;

	close_storage(bench);
	ck_assert_ptr_nonnull(folder);
	while ((entry = readdir(folder)) != NULL)
		remove(storage_path(bench, entry->d_name));
	closedir(folder);
	rmdir(bench->folder);
	rows_fini(&bench->read);
}

static enum err
take_replayed(void *context, const struct row *row)
{
	rows_put(context, row);
	return ERR_OK;
}

void
expect_same_replay(struct storage_bench *bench, enum kept table)
{
	static struct rows replayed;
	struct storage *storage;
	struct row row;
	size_t count = 0;

	rows_init(&replayed);
	ck_assert_int_eq(
		storage_inspect(bench->folder, false, bench->reason, &storage), ERR_OK);
	ck_assert_int_eq(
		storage_replay(storage, table, take_replayed, &replayed), ERR_OK);
	for (; storage_next(storage, table, &row); count++) {
		const struct row *found = rows_find(&replayed, table, row.key);

		ck_assert(found != NULL && bytes_equal(found->value, row.value));
	}
	ck_assert_uint_gt(count, 0);
	ck_assert_uint_eq(replayed.count, count);
	storage_close(storage);
	rows_fini(&replayed);
}

enum err
try_storage(struct storage_bench *bench)
{
	enum err err = storage_open(bench->folder, bench->reason, &bench->storage);
	struct row row;

	rows_fini(&bench->read);
	rows_init(&bench->read);
	if (err != ERR_OK)
		return err;
	for (int table = 0; table < KEPT_COUNT; table++)
		while (storage_next(bench->storage, (enum kept)table, &row))
			rows_put(&bench->read, &row);
	err = storage_start(bench->storage, bench->reason);
	if (err != ERR_OK) {
		storage_close(bench->storage);
		bench->storage = NULL;
	}
	return err;
}

void
open_storage(struct storage_bench *bench)
{
	enum err err = try_storage(bench);
	struct storage_state state;

	ck_assert_msg(err == ERR_OK, "%s: %s", err_name(err), bench->reason);
	storage_state(bench->storage, &state);
	if (state.is_lost) {
		storage_begin_rewrite(bench->storage);
		put_read_rows(bench);
	}
}

void
put_read_rows(struct storage_bench *bench)
{
	for (size_t i = 0; i < bench->read.count; i++)
		storage_put(bench->storage, &bench->read.rows[i]);
}

enum err
verify_storage(struct storage_bench *bench, size_t ret_rows[KEPT_COUNT])
{
	struct storage *storage = NULL;
	enum err err = storage_inspect(bench->folder, false, bench->reason, &storage);

	if (err == ERR_OK)
		err = storage_count(storage, bench->reason, ret_rows);
	storage_close(storage);
	return err;
}

void
close_storage(struct storage_bench *bench)
{
	if (bench->storage != NULL) {
		struct storage_state state;

		bench->is_complete = storage_wait(bench->storage);
		storage_state(bench->storage, &state);
		if (bench->is_complete && !state.is_lost) {
			commit_storage(bench);
			bench->is_complete = storage_wait(bench->storage);
		}
	}
	storage_close(bench->storage);
	bench->storage = NULL;
}

const char *
storage_path(const struct storage_bench *bench, const char *name)
{
	static char path[512];

	snprintf(path, sizeof(path), "%s/%s", bench->folder, name);
	return path;
}

void
put_row(struct storage_bench *bench, enum kept table, struct bytes key,
	struct bytes value)
{
	struct row row = {.table = table, .key = key, .value = value};

	if (!storage_put(bench->storage, &row))
		flush_storage(bench);
}

void
put_text(struct storage_bench *bench, enum kept table, const char *key,
	const char *value)
{
	put_row(bench, table, bytes_of_string(key), bytes_of_string(value));
}

void
remove_text(struct storage_bench *bench, enum kept table, const char *key)
{
	struct row row = {
		.table = table,
		.removed = true,
		.key = bytes_of_string(key),
	};

	storage_put(bench->storage, &row);
}

/* --- what was read --- */

struct bytes
read_row(const struct storage_bench *bench, enum kept table, struct bytes key)
{
	const struct row *row = rows_find(&bench->read, table, key);

	ck_assert_msg(
		row != NULL, "%.*s is not there", (int)key.len, (const char *)key.data);
	return row->value;
}

void
expect_text(const struct storage_bench *bench, enum kept table, const char *key,
	const char *value)
{
	struct bytes found;

	if (value == NULL) {
		ck_assert_msg(
			rows_find(&bench->read, table, bytes_of_string(key)) == NULL,
			"%s is there", key);
		return;
	}
	found = read_row(bench, table, bytes_of_string(key));
	ck_assert_msg(bytes_equal(found, bytes_of_string(value)), "%s is %.*s", key,
		(int)found.len, (const char *)found.data);
}

void
commit_storage(struct storage_bench *bench)
{
	struct commit commit = {
		.number = ++bench->number,
		.flushes = true,
		.ends_rewrite = true,
	};

	storage_commit(bench->storage, &commit);
}

void
flush_storage(struct storage_bench *bench)
{
	struct storage_state state;

	commit_storage(bench);
	ck_assert(storage_wait(bench->storage));
	storage_state(bench->storage, &state);
	ck_assert(!state.busy && !state.failing && !state.is_lost);
	ck_assert_uint_eq(state.flushed, bench->number);
}

struct storage_state
wait_for_failures(struct storage_bench *bench, uint64_t count)
{
	struct pollfd poll_fd = {.fd = storage_fd(bench->storage), .events = POLLIN};
	struct storage_state state;

	storage_state(bench->storage, &state);
	while (!state.is_lost && state.failure_count < count) {
		ck_assert_int_eq(poll(&poll_fd, 1, scaled(30000)), 1);
		storage_state(bench->storage, &state);
	}
	return state;
}

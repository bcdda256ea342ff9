/* SPDX-License-Identifier: MIT */
#include "disk_rows_bench.h"

struct disk_rows disk_rows;
struct rows disk;

/* The state as it was taken back from the disk, by another process. */
struct store again;
struct disk_rows keep_again;

struct settings
settings_of(uint64_t up_ms, uint64_t off_ms)
{
	struct settings settings = sample_settings(1);

	settings.keeps = true;
	settings.up_ms = up_ms;
	settings.off_ms = off_ms;
	return settings;
}

struct now
now_of(const struct store *of)
{
	return (struct now){.mono_us = of->now_ms * MS_US, .wall_ms = SAMPLE_WALL_MS};
}

void
set_up_keep(void)
{
	struct settings settings = settings_of(0, 0);

	set_up();
	disk_rows_init(&disk_rows, &store, &settings, now_of(&store));
	rows_init(&disk);
}

void
restore_table(enum kept table)
{
	for (size_t i = disk.count; i-- > 0;) {
		uint64_t stamp;

		if (disk.rows[i].table == table)
			ck_assert_int_eq(
				disk_rows_restore(&keep_again, &disk.rows[i], &stamp),
				ERR_OK);
	}
}

/* Takes the state back after it was off for so long. */
void
start_again(uint64_t off_ms)
{
	struct settings settings = settings_of(disk_rows_up_ms(&disk_rows), off_ms);

	rows_take(&disk, &disk_rows);
	store_init(&again, 1, SIZE_MAX_DEFAULT, TOMBSTONE_LIFE_MS);
	store_tick(&again, LATER_MS);
	disk_rows_init(&keep_again, &again, &settings, now_of(&again));
	for (int table = 0; table < KEPT_COUNT; table++)
		restore_table((enum kept)table);
	store_check(&again);
}

void
end_again(void)
{
	disk_rows_fini(&keep_again);
	store_fini(&again);
}

/* What was told makes up the state, whatever the test did. */
void
check_disk(void)
{
	start_again(0);
	ck_assert_uint_eq(again.fingerprint, store.fingerprint);
	ck_assert_uint_eq(again.tombstones.count, store.tombstones.count);
	ck_assert_uint_eq(again.size, store.size);
	ck_assert_uint_eq(again.spaces[SPACE_KEYS].count, rows_count(&disk, KEPT_KEY));
	ck_assert_uint_eq(again.tombstones.count, rows_count(&disk, KEPT_TOMBSTONE));
	end_again();
}

void
tear_down_keep(void)
{
	check_disk();
	disk_rows_fini(&disk_rows);
	rows_fini(&disk);
	tear_down();
}

const struct row *
find_row(const char *key)
{
	return rows_find(&disk, KEPT_KEY, bytes_of_string(key));
}

enum store_result
put_for(uint64_t stamp, const char *key, uint64_t life_ms)
{
	struct record_view view = sample_shared(1, stamp, key, "v");

	view.life_ms = view.left_ms = life_ms;
	return apply(&store, &view);
}

/* SPDX-License-Identifier: MIT */
#include "storage/storage.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/prng.h"
#include "faulty_disk.h"
#include "format/kept.h"
#include "run.h"
#include "storage_bench.h"

/*
 * Runs a seeded workload once for each of its writes, flushes and renames, and injects
 * a fault there. Whatever a power cut leaves at that moment or later must open, with
 * every write that was acknowledged. SEED=N selects other workloads.
 */

#define KEY_COUNT 12
#define STEP_COUNT 24
#define TIME_MAX 256

/* After a fault, the power is cut at each of so many operations. */
#define RECOVERY_OPERATIONS 16

enum fault {
	FAULT_ERROR,         /* the operation fails, and the process goes on */
	FAULT_ERROR_RESTART, /* it fails, and the process restarts without a reboot */
	FAULT_KILL,          /* the process is killed before it */
	FAULT_POWER_CUT,     /* the host reboots before it */
	FAULT_COUNT,
};

static struct storage_bench bench;
static struct storage_bench image;
static struct storage_bench reboot;

static struct {
	uint64_t seed;
	struct prng prng;
	enum fault fault;
	size_t fault_at; /* the number of the operation; SIZE_MAX for none */
	size_t operation_count;
	bool is_dead; /* the process has ended, and its operations have no effect */

	/* The version of each key at each time: 0 if it is absent. */
	uint32_t history[TIME_MAX][KEY_COUNT];
	size_t now;
	size_t acknowledged;
	uint32_t last_version;
	bool is_changed[KEY_COUNT];
	size_t rewritten; /* keys that the rewrite has; KEY_COUNT if there is none */
} run;

/* --- rows --- */

/* Some commits share a block, and some outgrow the room in the file. */
static struct bytes
value_of(uint32_t version)
{
	static uint8_t data[400000];
	uint64_t state = run.seed + version;
	uint64_t kind = prng_step(&state) % 24;
	size_t len = kind == 0   ? sizeof(data)
		     : kind == 1 ? 150000
		     : kind < 6  ? 9000
				 : 500;

	len -= (size_t)(prng_step(&state) % (len / 4));
	memset(data, (int)version, len);
	memcpy(data, &version, sizeof(version));
	return bytes_of(data, len);
}

static void
put_key(size_t key)
{
	uint32_t version = run.history[run.now][key];
	uint8_t name = (uint8_t)key;
	struct row row = {
		.table = KEPT_KEY,
		.removed = version == 0,
		.key = bytes_of(&name, 1),
		.value = version == 0 ? bytes_of(NULL, 0) : value_of(version),
	};

	storage_put(bench.storage, &row);
}

static void
read_versions(struct storage *storage, uint32_t versions[KEY_COUNT])
{
	struct row row;

	memset(versions, 0, KEY_COUNT * sizeof(*versions));
	while (storage_next(storage, KEPT_KEY, &row)) {
		uint32_t version;

		memcpy(&version, row.value.data, sizeof(version));
		if (!bytes_equal(row.value, value_of(version)))
			ck_abort_msg("operation %zu: a wrong value", run.fault_at);
		versions[row.key.data[0]] = version;
	}
}

static bool
has_lost_writes(struct storage *storage)
{
	struct row row;

	ck_assert(!storage_next(storage, KEPT_OWN, &row));
	return storage_lost_writes(storage) != NULL;
}

static void
expect_acknowledged(const uint32_t versions[KEY_COUNT])
{
	for (size_t key = 0; key < KEY_COUNT; key++) {
		size_t time = run.acknowledged;

		while (time <= run.now && run.history[time][key] != versions[key])
			time++;
		if (time > run.now)
			ck_abort_msg(
				"fault at operation %zu, seen at %zu: key %zu is lost",
				run.fault_at, run.operation_count, key);
	}
}

/* --- faults --- */

static void
try_power_cut(void)
{
	uint32_t versions[KEY_COUNT] = {0};
	struct storage *storage = NULL;
	enum err err;

	faulty_disk_cut(image.folder);
	err = storage_inspect(image.folder, false, image.reason, &storage);
	if (err == ERR_OK)
		read_versions(storage, versions);
	else if (err != ERR_NOT_FOUND)
		ck_abort_msg("fault at operation %zu, seen at %zu: %s", run.fault_at,
			run.operation_count, image.reason);
	/* The image is a copy, which must be recognized at any point of a rewrite. */
	if (err == ERR_OK && !has_lost_writes(storage))
		ck_abort_msg("operation %zu: an undetected copy", run.operation_count);
	storage_close(storage);
	expect_acknowledged(versions);
}

static bool
before_operation(void)
{
	size_t number = run.operation_count++;

	if (run.is_dead) {
		faulty_disk_freeze(true);
		return true;
	}
	if (run.fault_at == SIZE_MAX || number - run.fault_at < RECOVERY_OPERATIONS)
		try_power_cut();
	if (number != run.fault_at)
		return false;
	run.is_dead = run.fault != FAULT_ERROR;
	if (run.fault == FAULT_POWER_CUT)
		faulty_disk_cut(reboot.folder);
	if (run.fault == FAULT_KILL || run.fault == FAULT_POWER_CUT)
		faulty_disk_freeze(true);
	return true;
}

/* --- the workload, which uses the storage as the daemon does --- */

static void
advance(void)
{
	ck_assert_uint_lt(run.now + 1, TIME_MAX);
	memcpy(run.history[run.now + 1], run.history[run.now], sizeof(run.history[0]));
	run.now++;
}

static void
restart(void)
{
	storage_close(bench.storage);
	if (run.is_dead && run.fault == FAULT_POWER_CUT) {
		faulty_disk_move(reboot.folder, bench.folder);
		faulty_disk_start(
			bench.folder, run.seed + run.fault_at, before_operation);
	}
	run.is_dead = false;
	faulty_disk_freeze(false);
	if (storage_open(bench.folder, bench.reason, &bench.storage) != ERR_OK)
		ck_abort_msg("fault at operation %zu: %s", run.fault_at, bench.reason);
	if (has_lost_writes(bench.storage) && run.fault != FAULT_POWER_CUT)
		ck_abort_msg("fault at operation %zu: the state %s", run.fault_at,
			storage_lost_writes(bench.storage));
	advance();
	read_versions(bench.storage, run.history[run.now]);
	run.now--;
	expect_acknowledged(run.history[run.now + 1]);
	run.now++;
	ck_assert_int_eq(storage_start(bench.storage, bench.reason), ERR_OK);
	memset(run.is_changed, 0, sizeof(run.is_changed));
	run.rewritten = KEY_COUNT;
}

static struct storage_state
wait_for_storage(void)
{
	struct storage_state state;

	while (!storage_wait(bench.storage) && !run.is_dead)
		;
	storage_state(bench.storage, &state);
	return state;
}

static void
commit(bool flushes, bool compacts)
{
	struct storage_state state = wait_for_storage();

	if (state.is_lost || (compacts && run.rewritten == KEY_COUNT)) {
		storage_begin_rewrite(bench.storage);
		run.rewritten = 0;
	}
	for (size_t i = 0; i < KEY_COUNT / 3 && run.rewritten < KEY_COUNT; i++) {
		if (run.history[run.now][run.rewritten] != 0)
			run.is_changed[run.rewritten] = true;
		run.rewritten++;
	}
	for (size_t key = 0; key < KEY_COUNT; key++)
		if (run.is_changed[key])
			put_key(key);
	memset(run.is_changed, 0, sizeof(run.is_changed));
	storage_commit(
		bench.storage, &(struct commit){.number = run.now,
				       .flushes = flushes,
				       .ends_rewrite = run.rewritten == KEY_COUNT});
	state = wait_for_storage();
	if (state.flushed > run.acknowledged) {
		run.acknowledged = (size_t)state.flushed;
		if (run.operation_count > run.fault_at && !run.is_dead)
			try_power_cut();
	}
}

static void
step(void)
{
	uint64_t kind = prng_below(&run.prng, 12);
	bool flushes = prng_below(&run.prng, 4) != 0;

	advance();
	for (uint64_t i = 1 + prng_below(&run.prng, 3); i > 0; i--) {
		size_t key = (size_t)prng_below(&run.prng, KEY_COUNT);

		run.history[run.now][key] =
			prng_below(&run.prng, 4) == 0 ? 0 : ++run.last_version;
		run.is_changed[key] = true;
	}
	commit(flushes, kind < 2);
	if (kind == 2 && !run.is_dead && run.rewritten == KEY_COUNT &&
		!wait_for_storage().is_lost) {
		storage_scrub(bench.storage);
		wait_for_storage();
	}
	if (kind == 3 || run.is_dead)
		restart();
}

/* Returns the number of operations. */
static size_t
run_workload(uint64_t seed, enum fault fault, size_t fault_at)
{
	memset(&run, 0, sizeof(run));
	run.seed = seed;
	run.fault = fault;
	run.fault_at = fault_at;
	prng_init(&run.prng, seed);
	storage_bench_init(&bench);
	faulty_disk_start(bench.folder, seed + fault_at, before_operation);
	restart();
	for (size_t i = 0; i < STEP_COUNT; i++)
		step();
	/* The storage has to recover. */
	for (size_t i = 0; i < 8 && run.acknowledged < run.now; i++) {
		commit(true, false);
		if (run.is_dead)
			restart();
	}
	ck_assert_uint_eq(run.acknowledged, run.now);
	storage_close(bench.storage);
	bench.storage = NULL;
	faulty_disk_stop();
	storage_bench_fini(&bench);
	return run.operation_count;
}

static uint64_t
seed_of(int index)
{
	const char *text = getenv("SEED");
	uint64_t seed = text != NULL ? strtoull(text, NULL, 10) : 0;

	return seed * 1000 + (uint64_t)index;
}

START_TEST(a_power_cut_at_any_operation_keeps_what_was_acknowledged)
{
	ck_assert_uint_gt(run_workload(seed_of(_i), FAULT_ERROR, SIZE_MAX), STEP_COUNT);
}
END_TEST

START_TEST(a_fault_at_any_operation_keeps_what_was_acknowledged)
{
	enum fault fault = (enum fault)(_i % FAULT_COUNT);
	size_t count = run_workload(seed_of(_i), fault, SIZE_MAX);

	for (size_t at = 0; at < count; at++)
		run_workload(seed_of(_i), fault, at);
}
END_TEST

static void
set_up(void)
{
	storage_bench_init(&image);
	storage_bench_init(&reboot);
}

static void
tear_down(void)
{
	storage_bench_fini(&image);
	storage_bench_fini(&reboot);
}

int
main(void)
{
	Suite *suite = suite_create("storage_power");
	TCase *tcase = add_case(suite, "storage_power");

	tcase_set_timeout(tcase, 300);
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(
		tcase, a_power_cut_at_any_operation_keeps_what_was_acknowledged, 0, 20);
	tcase_add_loop_test(tcase, a_fault_at_any_operation_keeps_what_was_acknowledged,
		0, FAULT_COUNT);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
/* The daemon reports a change as stored only after the journal has been flushed. */
#include "daemon/disk/persistence.h"

#include <event2/event.h>
#include <poll.h>
#include <stdatomic.h>

#include "conf/conf.h"
#include "daemon/loop/driver.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "loop.h"
#include "net/udp.h"
#include "run.h"
#include "sample.h"
#include "storage_bench.h"

static struct storage_bench bench;
static struct conf *conf;
static struct driver driver;
static atomic_bool holds_flushes;
static atomic_bool is_flush_held;

// NOLINTBEGIN(bugprone-reserved-identifier): ld --wrap requires these names
int __wrap_fdatasync(int fd);
void __wrap_control_node_turned(struct control *control);
void __wrap_control_wake(struct control *control);

int
__wrap_fdatasync(int fd)
{
	(void)fd;
	while (holds_flushes) {
		is_flush_held = true;
		poll(NULL, 0, 1);
	}
	return 0;
}

void
__wrap_control_node_turned(struct control *control)
{
	(void)control;
}

void
__wrap_control_wake(struct control *control)
{
	(void)control;
}
// NOLINTEND(bugprone-reserved-identifier)

static bool
is_idle(void)
{
	return !driver.persistence.state.busy;
}

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	storage_bench_init(&bench);
	conf = conf_new();
	/* On 127.0.0.1, a client may have the TCP port that UDP has chosen. */
	conf->node.bind.address = (struct address){.family = 4, .ip = {127, 0, 1, 2}};
	conf->storage.path = bench.folder;
	conf->storage.interval_us = 3600 * SECOND_US;
	conf->history.enabled = false;
	ck_assert_int_eq(persistence_open(&driver.persistence, conf,
				 driver_update_time(&driver)),
		ERR_OK);
	ck_assert_int_eq(driver_open(&driver, event_base_new(), conf), ERR_OK);
	settings.address = udp_address(driver.udp);
	settings.keeps = true;
	ck_assert_int_eq(driver_start(&driver, &settings), ERR_OK);
	driver_flush(&driver);
	ck_assert(loop_until(driver.base, is_idle));
}

static void
tear_down(void)
{
	ck_assert(persistence_close(&driver.persistence, driver.now, false));
	driver_close(&driver);
	event_base_free(driver.base);
	conf_free(conf);
	storage_bench_fini(&bench);
}

/* Returns the number of the change. */
static uint64_t
write_key(void)
{
	const struct write write = {
		.key = bytes_of_string("k"),
		.value = bytes_of_string("v"),
	};

	ck_assert_int_eq(
		node_set(driver.node, &write, driver_update_time(&driver), NULL),
		ERR_OK);
	return node_changes(driver.node).noted;
}

static uint64_t
reported_to_clients(void)
{
	struct disk disk;

	persistence_disk(&driver.persistence, &disk);
	return disk.committed;
}

static uint64_t
reported_to_voter(void)
{
	return driver.node->quorum.post.flushed;
}

static void
expect_report_after_flush(uint64_t (*reported)(void), uint64_t change)
{
	struct storage_state state;

	driver_flush(&driver);
	do {
		poll(NULL, 0, 1);
		storage_state(driver.persistence.storage, &state);
	} while (state.busy && !is_flush_held);
	ck_assert(is_flush_held);
	driver_flush(&driver);
	ck_assert_uint_lt(reported(), change);
	holds_flushes = false;
	ck_assert(loop_until(driver.base, is_idle));
	ck_assert_uint_ge(reported(), change);
}

START_TEST(a_durable_write_waits_for_the_flush)
{
	uint64_t change = write_key();

	conf->storage.sync = _i;
	holds_flushes = true;
	ck_assert_uint_eq(persistence_commit(&driver.persistence), change);
	expect_report_after_flush(reported_to_clients, change);
}
END_TEST

START_TEST(a_vote_waits_for_the_flush)
{
	uint64_t change = write_key();

	conf->storage.sync = _i;
	holds_flushes = true;
	outputs_bytes(&driver.node->outputs, OUTPUT_FLUSH, bytes_of(NULL, 0));
	expect_report_after_flush(reported_to_voter, change);
}
END_TEST

START_TEST(a_clean_stop_saves_all_writes)
{
	write_key();
	ck_assert(persistence_close(&driver.persistence, driver.now, false));
	open_storage(&bench);
	ck_assert_uint_gt(read_row(&bench, KEPT_KEY, bytes_of_string("k")).len, 0);
}
END_TEST

/* Returns a time at which the last commit was more than an interval ago. */
static struct now
defer_after_a_pause(void)
{
	struct now now = driver_update_time(&driver);

	now.mono_us += 2 * conf->storage.interval_us;
	persistence_defer(&driver.persistence, now);
	write_key();
	persistence_turn(&driver.persistence, now);
	ck_assert(is_idle());
	return now;
}

START_TEST(further_input_does_not_prolong_a_deferral)
{
	struct now now = defer_after_a_pause();

	now.mono_us += 20 * MS_US;
	persistence_defer(&driver.persistence, now);
	persistence_turn(&driver.persistence, now);
	ck_assert(!is_idle());
}
END_TEST

START_TEST(a_deferral_ends_within_the_interval)
{
	struct now now;

	conf->storage.interval_us = 10 * MS_US;
	now = defer_after_a_pause();
	now.mono_us += conf->storage.interval_us;
	persistence_turn(&driver.persistence, now);
	ck_assert(!is_idle());
}
END_TEST

START_TEST(an_awaited_commit_is_not_deferred)
{
	struct now now = defer_after_a_pause();

	persistence_hurry(&driver.persistence);
	persistence_turn(&driver.persistence, now);
	ck_assert(!is_idle());
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("persistence");
	TCase *tests = add_case(suite, "persistence");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_loop_test(
		tests, a_durable_write_waits_for_the_flush, 0, STORAGE_SYNC_NEVER + 1);
	tcase_add_loop_test(
		tests, a_vote_waits_for_the_flush, 0, STORAGE_SYNC_NEVER + 1);
	tcase_add_test(tests, a_clean_stop_saves_all_writes);
	tcase_add_test(tests, further_input_does_not_prolong_a_deferral);
	tcase_add_test(tests, a_deferral_ends_within_the_interval);
	tcase_add_test(tests, an_awaited_commit_is_not_deferred);
	return run_suite(suite);
}

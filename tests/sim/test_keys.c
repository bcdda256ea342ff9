/* SPDX-License-Identifier: MIT */
#include "sim/checks/key_check.h"

#include "run.h"
#include "scene.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "sim/runs/scenario.h"
#include "sim/world/host_keys.h"
#include "sim/world/traffic.h"

/* Physics: four hosts with disks on a local network, or by seed as in `rumor-sim keys`.
 */

#define DAY_US (SECOND_US * 3600 * 24)
#define SETTLE_US (30 * SECOND_US)

static struct world *world;
static struct host **hosts;
static struct run_log run_log;
static struct key_check check;

static void
set_up(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->is_encrypted = true;
	world->rotates = true;
	world->settings.keeps = true;
	scene_fill(world, 4);
	hosts = world->hosts;
	run_log = (struct run_log){.world = world};
	key_check_init(&check, world, &run_log);
	world_run(world, SETTLE_US);
}

static void
tear_down(void)
{
	ck_assert_str_eq(run_log.fault, "");
	key_check_fini(&check, world);
	world_free(world);
}

static void
begin_rotation(struct host *host)
{
	struct key_request request = {.change = KEY_CHANGE_ROTATE};
	char reason[KEY_REQUEST_REASON_SIZE];

	request.random[1] = (uint8_t)keyring_best(host->keys->file)->number;
	ck_assert_int_eq(
		rotation_change(&host->keys->rotation, &request, reason), ERR_OK);
	traffic_settle(host);
}

static void
rotate(struct host *host)
{
	begin_rotation(host);
	world_run(world, SETTLE_US);
}

static void
stop(struct host *host)
{
	host_stop(host);
	world_run(world, SETTLE_US);
}

static void
start(struct host *host)
{
	host_restart(host);
	world_run(world, SETTLE_US);
}

static void
suspend(struct host *host, uint64_t duration_us)
{
	host_stall(host);
	world_run(world, duration_us);
	host_resume(host);
	world_run(world, 4 * SETTLE_US);
}

static size_t
key_count(const struct host *host)
{
	return keyring_count(host->keys->file);
}

START_TEST(a_write_is_lost_in_a_crash_but_not_in_a_stop)
{
	begin_rotation(hosts[0]);
	host_crash(hosts[0]);
	ck_assert_uint_eq(key_count(hosts[0]), 1);
	begin_rotation(hosts[1]);
	host_stop(hosts[1]);
	ck_assert_uint_eq(key_count(hosts[1]), 2);
}
END_TEST

START_TEST(a_host_without_a_common_key_gets_no_stream)
{
	stop(hosts[3]);
	keyring_remove(hosts[3]->keys->file, keyring_best(world->keyring)->name);
	ck_assert_int_eq(
		keyring_make_from(hosts[3]->keys->file, (uint8_t[KEY_SECRET_SIZE]){7}),
		ERR_OK);
	keyring_keep(hosts[3]->keys->file);
	start(hosts[3]);
	ck_assert_uint_eq(scene_status(world, 3).stream_bytes_in, 0);
}
END_TEST

START_TEST(a_reload_keeps_the_start_and_is_not_taken_for_a_replay)
{
	uint64_t start_before = scene_status(world, 0).start;

	host_reload(hosts[0], 100 * MS_US);
	ck_assert_ptr_null(hosts[0]->node);
	world_run(world, SETTLE_US);
	ck_assert_uint_eq(scene_status(world, 0).start, start_before);
	ck_assert(world_knows_all(world, NULL));
	for (size_t i = 0; i < SEAL_DROP_COUNT; i++)
		ck_assert_uint_eq(hosts[1]->drops[i].count, 0);
}
END_TEST

START_TEST(an_old_key_is_kept_for_30_days)
{
	stop(hosts[3]);
	stop(hosts[2]);
	stop(hosts[1]);
	rotate(hosts[0]);
	for (int days = 1; days <= 30; days++) {
		ck_assert_uint_eq(key_count(hosts[0]), 2);
		suspend(hosts[0], DAY_US);
	}
	ck_assert_uint_eq(key_count(hosts[0]), 1);
}
END_TEST

START_TEST(a_returning_member_brings_no_removed_key_back)
{
	stop(hosts[3]);
	rotate(hosts[0]);
	stop(hosts[2]);
	(void)rotation_forget(
		&hosts[0]->keys->rotation, bytes_of_string("n2"), host_now(hosts[0]));
	rotate(hosts[0]);
	ck_assert_uint_eq(key_count(hosts[0]), 2);
	start(hosts[2]);
	ck_assert_uint_eq(keyring_best(hosts[2]->keys->file)->number, 3);
}
END_TEST

/* The host that was cut off lists the leaver as dead, until its record is deleted. */
START_TEST(a_leave_that_expired_during_a_partition_is_not_taken_for_a_forget)
{
	hosts[0]->side = 1;
	world_run(world, SETTLE_US);
	ck_assert_int_eq(
		host_ask(hosts[3], (struct input){.kind = INPUT_LEAVE}), ERR_OK);
	world_run(world, SECOND_US);
	stop(hosts[3]);
	rotate(hosts[0]);
	world_run(world, DAY_US / 12);
	hosts[0]->side = 0;
	world_run(world, 10 * SETTLE_US);
	ck_assert_uint_eq(key_count(hosts[0]), 2);
	start(hosts[3]);
	ck_assert(world_knows_all(world, NULL));
}
END_TEST

/* Before the next rotation, the host may restart again, and the records of the others
 * may expire. */
START_TEST(a_restarted_host_keeps_the_key_that_the_others_have_moved_to)
{
	bool restarts_again = (_i & 1) != 0;
	bool do_records_expire = (_i & 2) != 0;

	begin_rotation(hosts[0]);
	world_run(world, 10 * MS_US);
	hosts[0]->keys->writes_fail = true;
	world_run(world, SETTLE_US);
	ck_assert_uint_eq(key_count(hosts[0]), 2);
	ck_assert_uint_eq(key_count(hosts[1]), 1);
	for (size_t i = 0; i < world->count; i++)
		host_crash(hosts[i]);
	hosts[0]->keys->writes_fail = false;
	start(hosts[0]);
	if (restarts_again) {
		stop(hosts[0]);
		start(hosts[0]);
	}
	if (do_records_expire)
		suspend(hosts[0], 5 * DAY_US);
	rotate(hosts[0]);
	ck_assert(keyring_reaches(hosts[1]->keys->file, hosts[0]->keys->file));
}
END_TEST

START_TEST(restarts_between_rotations_do_not_fill_the_keyring)
{
	for (size_t i = 1; i < world->count; i++)
		stop(hosts[i]);
	for (int i = 0; i < KEY_COUNT_MAX; i++) {
		rotate(hosts[0]);
		suspend(hosts[0], DAY_US);
		stop(hosts[0]);
		start(hosts[0]);
	}
	ck_assert_uint_eq(key_count(hosts[0]), 2);
}
END_TEST

static bool
is_lost_for_all(const struct world *of, const void *host)
{
	(void)of;
	return scene_live_count(host) == 0;
}

/* The loop shifts the loss against the rounds of probes, and their interval shifts
 * those against the looks. Host 0 never hears the member, so it does not know its key.
 */
START_TEST(a_key_that_comes_just_after_a_loss_is_not_kept_for_that_member)
{
	paths_set_cut(&world->paths, 0, 3, true);
	for (size_t i = 0; i < world->count; i++) {
		hosts[i]->settings.forget_after_ms = SECOND_MS;
		hosts[i]->settings.probe_interval_us = 1300 * MS_US;
		host_stop(hosts[i]);
		start(hosts[i]);
	}
	world_run(world, (uint64_t)_i * 125 * MS_US);
	node_leave(hosts[3]->node, host_now(hosts[3]));
	traffic_settle(hosts[3]);
	ck_assert(world_run_until(world, is_lost_for_all, hosts[3], SETTLE_US));
	host_stop(hosts[3]);
	world_run(world, 20 * MS_US);
	begin_rotation(hosts[0]);
	world_run(world, 500 * MS_US);
	rotate(hosts[0]);
	ck_assert_uint_eq(key_count(hosts[0]), 2);
}
END_TEST

static uint64_t
left_days(const struct host *host, size_t place)
{
	uint64_t name = keyring_at(host->keys->file, place)->name;

	return graces_find(&host->keys->rotation.history.graces, name)->left_ms *
	       MS_US / DAY_US;
}

START_TEST(a_downtime_shortens_only_the_periods_that_began_before_it)
{
	stop(hosts[3]);
	rotate(hosts[0]);
	for (size_t i = 0; i < 3; i++)
		host_stop(hosts[i]);
	world_run(world, 20 * DAY_US);
	start(hosts[0]);
	rotate(hosts[0]);
	start(hosts[1]);
	ck_assert_uint_eq(left_days(hosts[0], 1), 29);
	ck_assert_uint_eq(left_days(hosts[0], 2), 9);
}
END_TEST

START_TEST(a_period_that_begins_after_a_suspend_is_not_shortened_by_it)
{
	stop(hosts[3]);
	begin_rotation(hosts[0]);
	for (size_t i = 0; i < 3; i++)
		host_stall(hosts[i]);
	world_run(world, 20 * DAY_US);
	for (size_t i = 0; i < 3; i++)
		host_resume(hosts[i]);
	world_run(world, SETTLE_US);
	ck_assert_uint_eq(left_days(hosts[1], 1), 29);
}
END_TEST

/* The notice is the first input after the suspend. Its sender has counted that time. */
START_TEST(a_suspend_is_not_counted_again_after_a_notice)
{
	uint8_t body[SEALER_NOTICE_SIZE_MAX];
	uint8_t response[SEALER_NOTICE_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));
	struct writer responder = writer_of(response, sizeof(response));
	struct rotation *rotation = &hosts[0]->keys->rotation;
	struct graces theirs;

	stop(hosts[3]);
	rotate(hosts[0]);
	theirs = rotation->history.graces;
	for (size_t i = 0; i < 3; i++)
		host_stall(hosts[i]);
	world_run(world, 20 * DAY_US);
	graces_age(&theirs, 20 * DAY_US / MS_US);
	write_u64(&writer, 0);
	graces_write(&theirs, &writer);
	forgotten_write(&rotation->history.forgotten, 1, &writer);
	ck_assert(rotation_take_notice(rotation, keyring_best(rotation->keyring),
		writer_bytes(&writer), &responder, host_now(hosts[0])));
	for (size_t i = 0; i < 3; i++)
		host_resume(hosts[i]);
	world_run(world, SETTLE_US);
	ck_assert_uint_eq(key_count(hosts[1]), 2);
	ck_assert_uint_eq(left_days(hosts[1], 1), 9);
}
END_TEST

/* Returns the trace. */
static uint64_t
expect_success(int count, const char *const *arguments, uint64_t seed)
{
	struct options options;
	struct trial trial = {
		.options = &options, .strategy = "plumtree", .seed = seed};

	options_init(&options, COMMAND_KEYS);
	ck_assert(options_parse(&options, count, arguments));
	trial_run(&trial, &keys_scenario);
	ck_assert(!trial.has_failed);
	if (options.rotates)
		ck_assert(trial_summary(&trial, "false_deaths") < 1);
	trial_fini(&trial);
	return trial.trace;
}

START_TEST(keys_rotate_under_random_faults)
{
	(void)expect_success(0, NULL, (uint64_t)_i);
}
END_TEST

START_TEST(a_rotation_with_reloads_and_loss_kills_nobody_and_repeats)
{
	static const char *const arguments[] = {
		"--nodes=20", "--loss=10", "--duration=20s", "--rotate", "--reload=20"};

	ck_assert_uint_eq(
		expect_success(5, arguments, 1), expect_success(5, arguments, 1));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("keys");
	TCase *tcase = add_case(suite, "four hosts");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_write_is_lost_in_a_crash_but_not_in_a_stop);
	tcase_add_test(tcase, a_host_without_a_common_key_gets_no_stream);
	tcase_add_test(tcase, a_reload_keeps_the_start_and_is_not_taken_for_a_replay);
	tcase_add_test(tcase, an_old_key_is_kept_for_30_days);
	tcase_add_test(tcase, a_returning_member_brings_no_removed_key_back);
	tcase_add_test(tcase,
		a_leave_that_expired_during_a_partition_is_not_taken_for_a_forget);
	tcase_add_loop_test(tcase,
		a_restarted_host_keeps_the_key_that_the_others_have_moved_to, 0, 4);
	tcase_add_test(tcase, restarts_between_rotations_do_not_fill_the_keyring);
	tcase_add_loop_test(tcase,
		a_key_that_comes_just_after_a_loss_is_not_kept_for_that_member, 0, 8);
	tcase_add_test(
		tcase, a_downtime_shortens_only_the_periods_that_began_before_it);
	tcase_add_test(
		tcase, a_period_that_begins_after_a_suspend_is_not_shortened_by_it);
	tcase_add_test(tcase, a_suspend_is_not_counted_again_after_a_notice);
	tcase = add_case(suite, "by seed");
	tcase_add_loop_test(tcase, keys_rotate_under_random_faults, 1, 25);
	tcase_add_test(
		tcase, a_rotation_with_reloads_and_loss_kills_nobody_and_repeats);
	return run_suite(suite);
}

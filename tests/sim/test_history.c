/* SPDX-License-Identifier: MIT */
/*
 * Physics: nine hosts on a local network, 0.3 to 1 ms one way, nothing lost. What the
 * sweep must tell of is made up: hosts are cut off, or the history says what was not
 * so.
 */
#include "base/mem.h"
#include "gossip/node_parts.h"
#include "scene.h"
#include "sim/checks/history.h"
#include "sim/world/traffic.h"

#include "run.h"

/* The last one tells nothing of itself. */
#define HOST_COUNT (HISTORY_OWNER_COUNT + 1)

static struct world *world;
static struct run_log run_log;
static struct history history;

static void
set_up_world(bool keeps)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.keeps = keeps;
	scene_fill(world, HOST_COUNT);
	run_log = (struct run_log){.world = world};
	history_init(&history, world, &run_log);
}

static void
setup(void)
{
	set_up_world(false);
}

static void
setup_with_disks(void)
{
	set_up_world(true);
}

static void
teardown(void)
{
	history_fini(&history);
	world_free(world);
}

/* Writes on the first host until one sets a shared key, for ever or for a day, and lets
 * it come everywhere. */
static struct entry *
set_one(bool ends)
{
	struct prng prng;
	const struct entry *entry;

	prng_init(&prng, 1);
	do {
		history_write(&history, world->hosts[0], &prng);
		entry = &history.entries[history.entry_count];
	} while (history.entry_count == 0 || entry->deletes ||
		 entry->key >= HISTORY_SHARED_COUNT ||
		 (ends ? entry->life_us < 3600 * SECOND_US : entry->life_us != 0));
	world_run(world, SECOND_US / 4);
	ck_assert(history_check(&history));
	ck_assert(history_check_end(&history));
	return &history.entries[history.entry_count];
}

static void
expect_fault(bool well, const char *text)
{
	ck_assert(!well);
	ck_assert_msg(strstr(run_log.fault, text) != NULL, "%s", run_log.fault);
	run_log.fault[0] = '\0';
}

/* The last host is cut off and writes until it has set or deleted that key; what else
 * it writes does not count. */
static struct entry *
write_apart(unsigned key, bool deletes)
{
	const struct entry *entry;
	struct prng prng;

	prng_init(&prng, 3);
	world->hosts[HOST_COUNT - 1]->side = 1;
	do {
		history_write(&history, world->hosts[HOST_COUNT - 1], &prng);
		entry = &history.entries[history.entry_count];
	} while (entry->key != key || entry->deletes != deletes || entry->life_us != 0);
	for (size_t i = 1; i < history.entry_count; i++)
		history.entries[i].excused |= history.entries[i].key != key;
	return &history.entries[history.entry_count];
}

START_TEST(a_key_that_goes_back_is_told)
{
	unsigned key = set_one(false)->key;

	write_apart(key, false);
	ck_assert(history_check(&history));
	/* As if the first host had known of that. */
	history.held[0][key].entry = history.entry_count;
	expect_fault(history_check(&history), "on n0 reverted to an older value");
}
END_TEST

START_TEST(a_delete_must_hold_for_as_long_as_its_tombstone_lives)
{
	struct entry *entry = write_apart(set_one(false)->key, true);

	expect_fault(history_check_end(&history), "was resurrected");
	ck_assert_uint_eq(run_log.cases.counts[EXEMPT_LAST_TOMBSTONE_EXPIRED], 0);
	entry->older_until_us = 0;
	ck_assert_msg(history_check_end(&history), "%s", run_log.fault);
	ck_assert_uint_eq(run_log.cases.counts[EXEMPT_LAST_TOMBSTONE_EXPIRED], 1);
}
END_TEST

START_TEST(what_stays_after_its_time_is_told)
{
	struct entry *entry = set_one(true);

	entry->life_us = 1;
	world_run(world, 2 * HISTORY_MARGIN_US);
	expect_fault(history_check(&history), "after expiry");
	expect_fault(history_check_end(&history), "after expiry");
}
END_TEST

START_TEST(a_write_that_is_missing_is_told)
{
	struct entry *entry = set_one(false);

	/* Behind the back of the history. */
	scene_write(world, 0, history.names[entry->key], NULL, 0);
	world_run(world, SECOND_US);
	expect_fault(history_check_end(&history), "is missing");
}
END_TEST

START_TEST(what_nobody_wrote_is_told)
{
	const struct entry *entry = set_one(false);

	scene_write(world, 0, history.names[entry->key], "", 0);
	world_run(world, SECOND_US);
	expect_fault(history_check_end(&history), "unknown value");
}
END_TEST

START_TEST(what_a_host_loses_before_anybody_has_it_is_excused)
{
	struct prng prng;

	set_one(false);
	prng_init(&prng, 2);
	world->hosts[1]->side = 1;
	for (int i = 0; i < 30; i++)
		history_write(&history, world->hosts[1], &prng);
	history_look(&history);
	host_crash(world->hosts[1]);
	history_lose(&history, world->hosts[1]);
	ck_assert(history.entries[history.entry_count].excused);
	world->hosts[1]->side = 0;
	host_restart(world->hosts[1]);
	ck_assert(world_run_until(world, world_agrees, NULL, 30 * SECOND_US));
	ck_assert_msg(history_check_end(&history), "%s", run_log.fault);
}
END_TEST

/* The first host is cut off, so that no other host gets its writes. */
START_TEST(a_fact_that_is_lost_after_it_got_a_new_stamp_is_excused)
{
	struct host *host = world->hosts[0];
	const struct entry *entry;
	struct record_view view;
	struct prng prng;

	prng_init(&prng, 1);
	host->side = 1;
	do {
		history_write(&history, host, &prng);
		entry = &history.entries[history.entry_count];
	} while (entry->key < HISTORY_SHARED_COUNT || entry->deletes);
	view = record_view(&host->node->store,
		store_find(&host->node->store, SPACE_KEYS,
			bytes_of_string(history.names[entry->key])));
	view.stamp++;
	ck_assert_int_eq(
		own_write(&host->node->own_writes, &view, host_now(host), NULL),
		ERR_OK);
	history_look(&history);
	history_lose(&history, host);
	ck_assert(!entry->excused);
	host_crash(host);
	history_lose(&history, host);
	ck_assert(entry->excused);
}
END_TEST

/* Writes on the first host until it has set its first fact for ever. */
static void
set_fact(struct prng *prng)
{
	size_t count = history.entry_count;
	const struct entry *entry;

	do {
		history_write(&history, world->hosts[0], prng);
		entry = &history.entries[history.entry_count];
	} while (history.entry_count == count || entry->key != HISTORY_SHARED_COUNT ||
		 entry->deletes || entry->life_us != 0);
}

/* The history looks at a host before each of its inputs. */
static void
give_all_an_input(void)
{
	scene_write(world, 4, "other", "", 0);
	world_run(world, 10 * MS_US);
}

/* The second host is taken to have held a newer fact than it shows. In the second case
 * it does not know the first writer of that, but still knows the writer of its copy. */
START_TEST(a_fact_must_not_go_back_while_its_writer_is_known)
{
	struct prng prng;

	prng_init(&prng, 1);
	history.forgets = true;
	set_fact(&prng);
	world_run(world, SECOND_US);
	world->hosts[0]->side = 1;
	set_fact(&prng);
	history.held[1][HISTORY_SHARED_COUNT].entry = history.entry_count;
	history.entries[history.entry_count].writer += (uint64_t)_i;
	give_all_an_input();
	expect_fault(history_check(&history), "on n1 reverted");
}
END_TEST

static void
apply(struct store *store, struct record_view view)
{
	ck_assert_int_eq(
		store_apply(store, &view, store_hash(store, &view)), STORE_APPLIED);
}

static struct record_view
fact_on(const struct host *host)
{
	const struct store *store = &host->node->store;

	return record_view(
		store, store_find(store, SPACE_KEYS,
			       bytes_of_string(history.names[HISTORY_SHARED_COUNT])));
}

/* The host may drop that copy at its start, before the history sees it in memory. */
START_TEST(a_fact_on_a_disk_has_the_writer_of_that_copy)
{
	struct host *host = world->hosts[1];
	uint64_t adopter = world->hosts[2]->node->members.self->short_id;
	struct record_view adopted;
	struct prng prng;

	prng_init(&prng, 1);
	set_fact(&prng);
	world_run(world, SECOND_US);
	world->hosts[1]->side = 1;
	adopted = fact_on(world->hosts[0]);
	adopted.writer = adopter;
	adopted.stamp++;
	apply(&host->node->store, adopted);
	traffic_settle(host);
	host_stop(host);
	history_look(&history);
	ck_assert_uint_eq(history.held[1][HISTORY_SHARED_COUNT].writer, adopter);
}
END_TEST

/* The third host adopts a fact, and the second one forgets it. The fourth has an older
 * value, whose writer is still known. */
START_TEST(a_fact_may_go_back_once_the_node_that_adopted_it_is_forgotten)
{
	const struct member *adopter = world->hosts[2]->node->members.self;
	struct store *store = &world->hosts[1]->node->store;
	struct record_view adopted;
	struct prng prng;

	prng_init(&prng, 1);
	history.forgets = true;
	set_fact(&prng);
	world_run(world, SECOND_US);
	world->hosts[3]->side = 1;
	set_fact(&prng);
	world_run(world, SECOND_US / 4);
	ck_assert(history_check(&history));
	adopted = fact_on(world->hosts[0]);
	adopted.writer = adopter->short_id;
	adopted.stamp++;
	apply(store, adopted);
	give_all_an_input();
	apply(store, (struct record_view){.kind = RECORD_MEMBER,
			     .deleted = true,
			     .stamp = adopter->stamp + 1,
			     .key = bytes_of(adopter->id, NODE_ID_SIZE)});
	/* The first input drops the fact, and the history sees that at the second. */
	give_all_an_input();
	give_all_an_input();
	apply(store, fact_on(world->hosts[3]));
	ck_assert_msg(history_check(&history), "%s", run_log.fault);
	ck_assert_uint_eq(run_log.cases.counts[EXEMPT_REVERT_OWNER_FORGOTTEN], 1);
}
END_TEST

/* Adds an older write of the key to the history, and returns its record. */
static struct record_view
add_older(const struct store *store, struct entry newer)
{
	struct record_view view = {
		.kind = RECORD_SHARED,
		.stamp = newer.version.stamp - 1,
		.writer = 1,
		.key = bytes_of_string(history.names[newer.key]),
	};

	history.entries = mem_grow(history.entries, ++history.entry_count,
		&history.entry_size, sizeof(newer));
	history.entries[history.entry_count] = (struct entry){
		.version = {view.stamp, store_hash(store, &view)},
		.key = newer.key,
		.before = history.last[newer.key],
	};
	history.last[newer.key] = history.entry_count;
	return view;
}

/* Makes the host show an older write of the key. */
static void
bring_back_older(struct host *host, struct entry newer)
{
	struct store *store = &host->node->store;

	apply(store, add_older(store, newer));
}

static void
reboot_with_clock(struct host *host, int64_t ahead_ms)
{
	host_stop(host);
	host_boot(host);
	host_set_clock(host, ahead_ms);
	history_look(&history);
	host_restart(host);
}

static void
evict_tombstone(struct host *host, unsigned key)
{
	struct digest digest = digest_of(bytes_of_string(history.names[key]));

	tombstones_remove(&host->node->store.tombstones, &digest);
}

/* A host reboots with a clock that is almost a day ahead, so a value with a TTL of a
 * day expires there seconds later. In the second case the history does not learn of the
 * wrong clock, and in the third the value had replaced one that must not come back yet.
 */
START_TEST(only_a_wrong_clock_excuses_a_value_that_expires_early)
{
	struct entry *entry = set_one(true);
	struct host *host = world->hosts[HOST_COUNT - 1];

	entry->older_until_us = _i == 2 ? 3600 * SECOND_US : 0;
	host->side = 1;
	reboot_with_clock(host, (int64_t)(entry->life_us / MS_US) - 5000);
	if (_i != 1)
		history_age(&history, host);
	ck_assert_msg(history_check(&history), "%s", run_log.fault);
	world_run(world, 6 * SECOND_US);
	evict_tombstone(host, entry->key);
	bring_back_older(host, *entry);
	if (_i == 0)
		ck_assert_msg(history_check(&history), "%s", run_log.fault);
	else
		expect_fault(history_check(&history), "reverted to an older value");
}
END_TEST

/* A value expires on one host, which reboots with a clock that is two days ahead. The
 * other hosts lose their copies before they can return it, so the write that it had
 * replaced stays gone too. In the second case one of them keeps its copy. */
START_TEST(an_early_expiry_is_excused_once_no_other_copy_is_left)
{
	const struct entry *entry = set_one(true);
	struct host *aged = world->hosts[0];

	for (size_t i = 1; i < history.entry_count; i++)
		history.entries[i].excused = true;
	aged->side = 1;
	reboot_with_clock(aged, 2 * (int64_t)(entry->life_us / MS_US));
	history_age(&history, aged);
	for (size_t i = _i == 0 ? 1 : 2; i < HOST_COUNT; i++) {
		host_stop(world->hosts[i]);
		history_look(&history);
		host_replace_disk(world->hosts[i], NULL);
		history_lose(&history, world->hosts[i]);
		world->hosts[i]->side = 2;
		host_restart(world->hosts[i]);
	}
	add_older(&aged->node->store, *entry);
	if (_i == 0)
		ck_assert_msg(history_check_end(&history), "%s", run_log.fault);
	else
		expect_fault(history_check_end(&history), "is missing");
}
END_TEST

/* The same for copies that are replaced by clones of the aged host's disk, on which the
 * value has seconds left. In the second case one host keeps its own disk. */
START_TEST(an_early_expiry_is_excused_on_clones_of_an_aged_disk)
{
	const struct entry *entry = set_one(true);
	struct host *aged = world->hosts[0];

	for (size_t i = 1; i < history.entry_count; i++)
		history.entries[i].excused = true;
	world->hosts[1]->side = 1;
	reboot_with_clock(aged, (int64_t)(entry->life_us / MS_US) - 5000);
	history_age(&history, aged);
	history_look(&history);
	host_stop(aged);
	for (size_t i = _i == 0 ? 1 : 2; i < HOST_COUNT; i++) {
		history_look(&history);
		host_stop(world->hosts[i]);
		host_replace_disk(world->hosts[i], &aged->disk);
		history_lose(&history, world->hosts[i]);
		host_restart(world->hosts[i]);
		history_age(&history, world->hosts[i]);
	}
	host_restart(aged);
	world_run(world, 6 * SECOND_US);
	add_older(&aged->node->store, *entry);
	if (_i == 0)
		ck_assert_msg(history_check_end(&history), "%s", run_log.fault);
	else
		expect_fault(history_check_end(&history), "is missing");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("history");
	TCase *tcase = add_case(suite, "history");

	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_add_test(tcase, a_key_that_goes_back_is_told);
	tcase_add_test(tcase, a_delete_must_hold_for_as_long_as_its_tombstone_lives);
	tcase_add_test(tcase, what_stays_after_its_time_is_told);
	tcase_add_test(tcase, a_write_that_is_missing_is_told);
	tcase_add_test(tcase, what_nobody_wrote_is_told);
	tcase_add_test(tcase, what_a_host_loses_before_anybody_has_it_is_excused);
	tcase_add_test(tcase, a_fact_that_is_lost_after_it_got_a_new_stamp_is_excused);
	tcase_add_loop_test(
		tcase, a_fact_must_not_go_back_while_its_writer_is_known, 0, 2);
	tcase_add_test(
		tcase, a_fact_may_go_back_once_the_node_that_adopted_it_is_forgotten);
	tcase = add_case(suite, "disks");
	tcase_add_checked_fixture(tcase, setup_with_disks, teardown);
	tcase_add_test(tcase, a_fact_on_a_disk_has_the_writer_of_that_copy);
	tcase_add_loop_test(
		tcase, only_a_wrong_clock_excuses_a_value_that_expires_early, 0, 3);
	tcase_add_loop_test(
		tcase, an_early_expiry_is_excused_once_no_other_copy_is_left, 0, 2);
	tcase_add_loop_test(
		tcase, an_early_expiry_is_excused_on_clones_of_an_aged_disk, 0, 2);
	return run_suite(suite);
}

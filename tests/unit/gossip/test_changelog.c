/* SPDX-License-Identifier: MIT */
#include "gossip/changelog.h"

#include "base/buffer.h"
#include "base/bytes.h"
#include "conf/conf.h"
#include "format/revision.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "run.h"

#define START_MS UINT64_C(1800000000000)
#define QUEUE_SIZE 4096

static struct node *node;
static struct changelog *changelog;
static struct buffer queue;

static void
set_up(void)
{
	const struct now now = {SECOND_US, START_MS};
	struct settings settings = settings_default();
	struct checkpoint checkpoint;

	settings.identity = (struct identity){.id = {1}, .start = 1};
	settings.name = "web1";
	settings.address =
		(struct address){.ip = {127, 0, 0, 1}, .port = 7117, .family = 4};
	node = node_new(&settings, now);
	changelog = changelog_new(
		node, &(struct changelog_settings){.queue_size_max = QUEUE_SIZE});
	ck_assert_int_eq(node_bootstrap(node, now), ERR_OK);
	changelog_start(changelog, &checkpoint);
}

static void
tear_down(void)
{
	buffer_fini(&queue);
	changelog_free(changelog);
	node_free(node);
}

static void
pass(uint64_t seconds)
{
	for (uint64_t i = 0; i < seconds; i++) {
		node->now.mono_us += SECOND_US;
		node->now.wall_ms += SECOND_MS;
		changelog_turn(changelog);
	}
}

/* Applies a write of another node. */
static void
receive(const char *key, uint64_t written_ms, bool is_broadcast)
{
	static uint64_t counter;
	const struct record_view view = {
		.kind = RECORD_SHARED,
		.stamp = (written_ms << HLC_COUNTER_BITS) + ++counter,
		.writer = 2,
		.key = bytes_of_string(key),
	};

	node->merge.is_broadcast = is_broadcast;
	ck_assert_int_eq(
		store_apply(&node->store, &view, store_hash(&node->store, &view)),
		STORE_APPLIED);
}

/* Takes the queue, and returns its last entry of that kind. */
static struct bytes
last_of(enum history_kind wanted)
{
	struct bytes found = {0};
	enum history_kind kind;
	struct bytes rest;
	struct bytes data;

	if (changelog_size(changelog) > 0) {
		buffer_fini(&queue);
		queue = changelog_take(changelog);
	}
	for (rest = buffer_bytes(&queue); history_next(&rest, &kind, &data);)
		if (kind == wanted)
			found = data;
	return found;
}

static struct revision
last_revision(void)
{
	struct revision revision;

	ck_assert(revision_read(last_of(HISTORY_REVISION), &revision));
	return revision;
}

START_TEST(a_flood_overflows_only_its_own_bucket)
{
	struct gap gap;

	for (int i = 0; i < 100; i++)
		receive("busy/k", START_MS, true);
	receive("quiet/k", START_MS, true);
	ck_assert_uint_le(changelog_size(changelog), QUEUE_SIZE);
	ck_assert_uint_gt(changelog_dropped_count(changelog), 50);
	ck_assert(bytes_equal(last_revision().key, bytes_of_string("quiet/k")));
	ck_assert(gap_read(last_of(HISTORY_GAP), &gap));
	ck_assert(gap.scope == GAP_BUCKET && gap.reason == GAP_OVERFLOW);
	ck_assert_uint_eq(gap.bucket, history_bucket(bytes_of_string("busy/")));
	ck_assert_uint_gt(gap.until_ms, START_MS);
}
END_TEST

START_TEST(the_gap_of_a_join_covers_the_keys_of_its_last_millisecond)
{
	struct gap gap;

	pass(1);
	receive("ahead/k", node->now.wall_ms + SECOND_MS, false);
	readiness_initialize(&node->readiness, INIT_JOINED);
	changelog_turn(changelog);
	ck_assert(gap_read(last_of(HISTORY_GAP), &gap));
	ck_assert_int_eq(gap.reason, GAP_JOINED);
	ck_assert_uint_gt(gap.until_ms, last_revision().time_ms);
}
END_TEST

START_TEST(a_write_is_dated_by_its_timestamp_if_that_can_be_true)
{
	pass(100);
	receive("repaired", START_MS, false);
	ck_assert_uint_eq(last_revision().time_ms, START_MS);
	receive("delayed", START_MS + 90000, true);
	ck_assert_uint_eq(last_revision().time_ms, START_MS + 90000);
	receive("slow clock", START_MS, true);
	ck_assert_uint_eq(last_revision().time_ms, START_MS + 100000);
	receive("fast clock", START_MS + 200000, false);
	ck_assert_uint_eq(last_revision().time_ms, START_MS + 100000);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("changelog");
	TCase *tcase = add_case(suite, "changelog");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_flood_overflows_only_its_own_bucket);
	tcase_add_test(
		tcase, the_gap_of_a_join_covers_the_keys_of_its_last_millisecond);
	tcase_add_test(tcase, a_write_is_dated_by_its_timestamp_if_that_can_be_true);
	return run_suite(suite);
}

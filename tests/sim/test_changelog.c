/* SPDX-License-Identifier: MIT */
/*
 * Physics: a local network, 0.3 to 1 ms one way. Nothing is lost, unless a test cuts
 * hosts off or loses a tenth of the datagrams. The first host writes, and the last one
 * keeps a changelog.
 */
#include "gossip/changelog.h"

#include <stdcountof.h>
#include <stdio.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "format/revision.h"
#include "gossip/membership/members.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/sync/completion.h"
#include "scene.h"

#include "run.h"

#define SEED_COUNT 5

static struct world *world;
static struct host *recording;
static struct changelog *changelog;

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	(void)observer;
	(void)peer;
	(void)bytes;
	if (host == recording && sight == SIGHT_ENDED && changelog != NULL)
		changelog_turn(changelog);
}

static void
start_changelog(void)
{
	struct checkpoint checkpoint;

	changelog = changelog_new(recording->node,
		&(struct changelog_settings){.queue_size_max = 16 << 20});
	changelog_start(changelog, &checkpoint);
}

static void
run_ms(uint64_t span_ms)
{
	world_run(world, span_ms * MS_US);
}

static void
set_up(size_t count, int seed)
{
	static struct observer observer = {.seen = on_seen};
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)seed + 1);
	world->settings.keeps = true;
	scene_fill(world, count);
	recording = world->hosts[count - 1];
	start_changelog();
	world_observe(world, &observer);
	run_ms(70000 + 170 * (uint64_t)seed);
}

static void
tear_down(void)
{
	changelog_free(changelog);
	changelog = NULL;
	world_free(world);
}

static uint64_t
mark(void)
{
	uint64_t time_ms;

	run_ms(5);
	time_ms = host_now(recording).wall_ms;
	run_ms(5);
	return time_ms;
}

/* Moves the hosts from `first` on to a side of the network. */
static void
move(size_t first, unsigned side)
{
	for (size_t i = first; i < world->count; i++)
		world->hosts[i]->side = side;
}

static void
converge(void)
{
	ck_assert(world_run_until(world, world_agrees, NULL, 60 * SECOND_US));
}

/* A revision is doubtful if it does not tell what its key held at the time. */
struct doubts {
	size_t count;
	size_t doubtful_count;
	bool is_first_doubtful;
};

/* Takes the queue, and counts the revisions after that time. */
static struct doubts
doubts_since(uint64_t time_ms)
{
	struct buffer queue = changelog_take(changelog);
	struct bytes rest = buffer_bytes(&queue);
	struct doubts doubts = {0};
	struct revision revision;
	enum history_kind kind;
	struct bytes data;

	while (history_next(&rest, &kind, &data)) {
		bool is_doubtful;

		if (kind != HISTORY_REVISION || !revision_read(data, &revision) ||
			revision.time_ms <= time_ms)
			continue;
		is_doubtful = revision.behind_ms != 0 && revision.behind_ms < time_ms;
		doubts.doubtful_count += is_doubtful;
		if (doubts.count++ == 0)
			doubts.is_first_doubtful = is_doubtful;
	}
	buffer_fini(&queue);
	return doubts;
}

static const struct outage {
	size_t host_count;
	size_t first_apart; /* this host and the later ones are cut off */
	uint64_t before_ms; /* from the cut to the first write */
	uint64_t after_ms;  /* from the second write to the end of the cut */
	bool keeps_writing; /* so the first value to arrive is a fresh broadcast */
	bool is_stalled;
} outages[] = {
	{2, 1, 9000, 3000, false, false},
	{2, 1, 9000, 3000, true, false},
	{2, 1, 0, 1700, false, false},
	{2, 1, 0, 1700, true, false},
	{2, 1, 0, 7000, false, true},
	{2, 1, 0, 7000, true, true},
	{5, 4, 0, 15000, false, false},
	{5, 3, 0, 15000, false, false},
	{5, 3, 0, 15000, true, false},
	{5, 1, 0, 2500, false, false},
	{5, 1, 0, 15000, true, false},
	{5, 1, 60000, 60000, false, false},
};

#define OUTAGE_COUNT ((int)countof(outages))

START_TEST(a_value_that_an_outage_has_hidden_leaves_a_gap)
{
	const struct outage *outage = &outages[_i % OUTAGE_COUNT];
	uint64_t time_ms;

	set_up(outage->host_count, _i / OUTAGE_COUNT);
	move(outage->first_apart, 1);
	if (outage->is_stalled)
		host_stall(recording);
	run_ms(outage->before_ms);
	scene_write(world, 0, "k", "hidden", 0);
	time_ms = mark();
	scene_write(world, 0, "k", "later", 0);
	run_ms(outage->after_ms);
	if (outage->keeps_writing)
		scene_write(world, 0, "k", "later", 0);
	move(0, 0);
	if (outage->is_stalled)
		host_resume(recording);
	for (int i = 0; outage->keeps_writing && i < 100; i++) {
		scene_write(world, 0, "k", "later", 0);
		run_ms(50);
	}
	converge();
	ck_assert(doubts_since(time_ms).is_first_doubtful);

	/* Later writes tell what preceded them, even back into the outage. */
	run_ms(10000);
	scene_write(world, 0, "other", "fresh", 0);
	converge();
	ck_assert_uint_eq(doubts_since(time_ms).doubtful_count, 0);
}
END_TEST

/* Takes the queue, and updates the checkpoint if it has one. */
static void
take_checkpoint(struct checkpoint *checkpoint)
{
	struct buffer queue = changelog_take(changelog);
	struct bytes rest = buffer_bytes(&queue);
	enum history_kind kind;
	struct bytes data;

	while (history_next(&rest, &kind, &data))
		if (kind == HISTORY_CHECKPOINT)
			ck_assert(checkpoint_read(data, checkpoint));
	buffer_fini(&queue);
}

/* The history file joins the two runs; see storage/history_gaps.h. */
START_TEST(a_checkpoint_says_since_when_the_node_is_cut_off)
{
	struct checkpoint checkpoint = {0};
	uint64_t cut_ms;

	set_up(5, 0);
	cut_ms = mark();
	move(_i == 0 ? 4 : 3, 1);
	run_ms(20000);
	for (int is_healed = 0; is_healed < 2; is_healed++) {
		take_checkpoint(&checkpoint);
		if (is_healed) {
			ck_assert_uint_eq(checkpoint.apart_ms, 0);
			ck_assert_uint_eq(checkpoint.dead_ms, 0);
		} else {
			/* Only a node that hears nobody has an outage of its own. */
			uint64_t since_ms =
				_i == 0 ? checkpoint.apart_ms : checkpoint.dead_ms;

			ck_assert_uint_le(since_ms, cut_ms);
			ck_assert_uint_gt(since_ms, cut_ms - 5000);
		}
		move(0, 0);
		run_ms(30000);
	}
}
END_TEST

/* As if the recording host had just compared its state with that one. */
static void
agree_with(size_t index)
{
	struct node *node = recording->node;
	uint64_t id = world->hosts[index]->node->members.self->short_id;

	completion_note_agreed(
		&node->exchanges, members_find(&node->members, id), node->now.mono_us);
}

START_TEST(only_the_member_that_has_returned_ends_an_outage_at_once)
{
	struct checkpoint checkpoint = {0};
	struct node *node;
	uint64_t id;

	set_up(5, 0);
	node = recording->node;
	id = world->hosts[0]->node->members.self->short_id;
	world->hosts[0]->side = 1;
	run_ms(15000);
	world->hosts[0]->side = 0;
	for (int i = 0;
		i < 600000 && members_find(&node->members, id)->state != MEMBER_ALIVE;
		i++)
		world_run(world, 100);
	changelog_turn(changelog);
	agree_with(1);
	take_checkpoint(&checkpoint);
	ck_assert_uint_ne(checkpoint.apart_ms, 0);
	agree_with(0);
	take_checkpoint(&checkpoint);
	ck_assert_uint_eq(checkpoint.apart_ms, 0);
}
END_TEST

START_TEST(a_dead_member_casts_no_doubt_on_the_writes_of_others)
{
	uint64_t time_ms;

	set_up(5, _i);
	host_crash(world->hosts[1]);
	run_ms(60000);
	time_ms = mark();
	scene_write(world, 0, "k", "1", 0);
	run_ms(60000);
	/* Nor does it prolong the outage of another. */
	world->hosts[2]->side = 1;
	run_ms(15000);
	world->hosts[2]->side = 0;
	for (int i = 0; i < 50; i++) {
		scene_write(world, 0, "k", "2", 0);
		run_ms(100);
	}
	ck_assert_uint_eq(doubts_since(time_ms).doubtful_count, 0);
}
END_TEST

START_TEST(a_restart_can_tell_whether_a_dead_member_has_returned)
{
	struct checkpoint checkpoint = {0};

	set_up(5, 0);
	world->hosts[0]->side = 1;
	run_ms(30000);
	take_checkpoint(&checkpoint);
	ck_assert_uint_eq(checkpoint.apart_ms, 0);
	ck_assert_uint_ne(checkpoint.dead_ms, 0);
	changelog_free(changelog);
	changelog = NULL;
	host_stop(recording);
	/* It returns, or stays dead. */
	world->hosts[0]->side = _i == 0 ? 0 : 1;
	run_ms(60000);
	host_restart(recording);
	for (int i = 0; i < 10000 && !readiness_is_synced(&recording->node->readiness);
		i++)
		run_ms(1);
	ck_assert_int_eq(node_dead_sum(recording->node) == checkpoint.dead_sum, _i);
}
END_TEST

START_TEST(packet_loss_leaves_no_gap)
{
	struct doubts doubts;
	uint64_t time_ms;
	char key[16];

	set_up(_i % 2 == 0 ? 2 : 5, _i);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->loss = 0.05;
	run_ms(10000);
	for (int round = 0; round < 20; round++) {
		size_t count = round == 0 ? 3000 : 5;

		time_ms = mark();
		for (size_t i = 0; i < count; i++) {
			snprintf(key, sizeof(key), "k/%zu", i);
			scene_write(world, 0, key, round % 2 == 0 ? "1" : NULL, 0);
		}
		converge();
		doubts = doubts_since(time_ms);
		ck_assert_uint_eq(doubts.count, count);
		ck_assert_uint_eq(doubts.doubtful_count, 0);
		run_ms(700);
	}
}
END_TEST

/* The gap of a join is recorded only when its sync is complete. */
START_TEST(a_key_that_arrives_during_a_join_is_doubtful_at_once)
{
	static struct observer observer = {.seen = on_seen};
	struct path path = scene_local();
	uint64_t time_ms;

	world = world_new(&path, 1);
	world->settings.seed_count = 0;
	for (size_t i = 0; i < 2; i++)
		recording = world_add(world);
	host_bootstrap(recording);
	run_ms(1000);
	start_changelog();
	world_observe(world, &observer);
	scene_write(world, 0, "k", "1", 0);
	time_ms = mark();
	scene_write(world, 0, "k", "2", 0);
	node_seed(recording->node, &world->hosts[0]->address, 1, host_now(recording));
	scene_write(world, 1, "@self/joining", "yes", 0);
	converge();
	ck_assert(doubts_since(time_ms).is_first_doubtful);

	run_ms(3000);
	time_ms = mark();
	scene_write(world, 0, "new", "1", 0);
	converge();
	ck_assert_uint_eq(doubts_since(time_ms).doubtful_count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("changelog");
	TCase *tcase = add_case(suite, "changelog");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_loop_test(tcase, a_value_that_an_outage_has_hidden_leaves_a_gap, 0,
		OUTAGE_COUNT * SEED_COUNT);
	tcase_add_loop_test(
		tcase, a_checkpoint_says_since_when_the_node_is_cut_off, 0, 2);
	tcase_add_loop_test(
		tcase, a_dead_member_casts_no_doubt_on_the_writes_of_others, 0, 2);
	tcase_add_test(tcase, only_the_member_that_has_returned_ends_an_outage_at_once);
	tcase_add_loop_test(
		tcase, a_restart_can_tell_whether_a_dead_member_has_returned, 0, 2);
	tcase_add_loop_test(tcase, packet_loss_leaves_no_gap, 0, SEED_COUNT);
	tcase_add_test(tcase, a_key_that_arrives_during_a_join_is_doubtful_at_once);
	return run_suite(suite);
}

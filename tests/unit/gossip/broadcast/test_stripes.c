/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/stripes.h"

#include "gossip/broadcast/broadcast_member.h"

#include "bench.h"
#include "run.h"

#define COUNT_MAX 50

static struct bench bench;

static void
set_up(void)
{
	bench_init(&bench, NULL);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

/* What the live member at that place would pass on to; all have the same view. */
static size_t
children_of(size_t place, size_t stripe, struct member *children[STRIPE_COUNT])
{
	const struct members *members = &bench.node->members;

	return stripe_children(members, members->live[place], stripe, children);
}

static size_t
place_of(const struct member *member)
{
	const struct members *members = &bench.node->members;

	for (size_t i = 0; i < members->live_count; i++)
		if (members->live[i] == member)
			return i;
	ck_abort_msg("not live");
}

/* Counts how often each is reached from the root; the depth. */
static size_t
reach(const struct member *from, size_t stripe, size_t times[COUNT_MAX])
{
	struct member *children[STRIPE_COUNT];
	size_t place = place_of(from);
	size_t count = children_of(place, stripe, children);
	size_t depth_max = 0;

	times[place]++;
	ck_assert_uint_eq(times[place], 1);
	for (size_t i = 0; i < count; i++) {
		size_t depth = 1 + reach(children[i], stripe, times);

		depth_max = depth > depth_max ? depth : depth_max;
	}
	return depth_max;
}

START_TEST(a_stripe_reaches_everybody_once)
{
	for (unsigned count = 1; count <= COUNT_MAX; count++) {
		if (count > 1)
			sample_join(bench.node, count, bench_now(&bench));
		for (size_t stripe = 0; stripe < STRIPE_COUNT; stripe++) {
			size_t times[COUNT_MAX] = {0};
			size_t depth = reach(stripe_root(&bench.node->members, stripe),
				stripe, times);

			for (size_t i = 0; i < count; i++)
				ck_assert_uint_eq(times[i], 1);
			ck_assert_uint_le(depth, 4);
		}
	}
}
END_TEST

/* How much the member at that place sends over all stripes, for one write of each. */
static size_t
work_of(size_t place)
{
	struct member *children[STRIPE_COUNT];
	size_t work = 0;

	for (size_t stripe = 0; stripe < STRIPE_COUNT; stripe++)
		work += children_of(place, stripe, children);
	return work;
}

START_TEST(nobody_has_more_work_than_the_others)
{
	bench_join_up_to(&bench, 48);
	for (size_t i = 0; i < 48; i++)
		ck_assert_uint_le(work_of(i), STRIPE_COUNT);
	for (unsigned i = 49; i <= COUNT_MAX; i++)
		sample_join(bench.node, i, bench_now(&bench));
	for (size_t i = 0; i < COUNT_MAX; i++)
		ck_assert_uint_le(work_of(i), 2 * STRIPE_COUNT);
}
END_TEST

START_TEST(who_leaves_passes_nothing_on)
{
	struct member *children[STRIPE_COUNT];

	bench_join_up_to(&bench, 9);
	member_set_state(&bench.node->members, bench.node->members.self, MEMBER_LEFT);
	for (size_t stripe = 0; stripe < STRIPE_COUNT; stripe++)
		ck_assert_uint_eq(stripe_children(&bench.node->members,
					  bench.node->members.self, stripe, children),
			0);
	member_set_state(&bench.node->members, bench.node->members.self, MEMBER_ALIVE);
}
END_TEST

START_TEST(writes_go_by_all_stripes)
{
	size_t counts[STRIPE_COUNT] = {0};
	struct record_view view = sample_shared(1, 1, "k", "v");

	for (; view.stamp <= 3000; view.stamp++)
		counts[stripe_of(bench_hash(&bench, &view))]++;
	for (size_t stripe = 0; stripe < STRIPE_COUNT; stripe++) {
		ck_assert_uint_gt(counts[stripe], 850);
		ck_assert_uint_lt(counts[stripe], 1150);
	}
}
END_TEST

/* Who is given a write of this node whose stripe has this root. */
static size_t
targets_of(uint64_t hash, bool begins, struct member *targets[STRIPE_TARGET_COUNT_MAX])
{
	return stripe_targets(
		&bench.node->members, hash, begins, bench_now(&bench).mono_us, targets);
}

START_TEST(who_is_relieved_has_the_part_done_by_who_gives_to_it)
{
	struct member *before[STRIPE_TARGET_COUNT_MAX];
	struct member *targets[STRIPE_TARGET_COUNT_MAX];
	struct member *children[STRIPE_COUNT];
	uint64_t hash = 1;
	struct member *root;
	size_t count;
	size_t child_count;

	bench_join_up_to(&bench, 20);
	while (stripe_root(&bench.node->members, stripe_of(hash)) ==
		bench.node->members.self)
		hash++;
	root = stripe_root(&bench.node->members, stripe_of(hash));
	count = targets_of(hash, true, before);
	child_count =
		stripe_children(&bench.node->members, root, stripe_of(hash), children);
	broadcast_member_edit(root)->relieved_until_us = bench_now(&bench).mono_us + 1;
	ck_assert_uint_eq(targets_of(hash, true, targets), count + child_count);
	for (size_t i = 0; i < child_count; i++)
		ck_assert_ptr_eq(targets[count + i], children[i]);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(targets_of(hash, true, targets), count);
}
END_TEST

START_TEST(who_does_the_part_of_all_has_a_limit)
{
	struct member *targets[STRIPE_TARGET_COUNT_MAX];

	bench_join_up_to(&bench, COUNT_MAX);
	for (unsigned i = 2; i <= COUNT_MAX; i++)
		broadcast_member_edit(bench_member(&bench, i))->relieved_until_us =
			UINT64_MAX;
	ck_assert_uint_le(targets_of(1, true, targets), STRIPE_TARGET_COUNT_MAX);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stripes");
	TCase *tcase = add_case(suite, "stripes");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_stripe_reaches_everybody_once);
	tcase_add_test(tcase, nobody_has_more_work_than_the_others);
	tcase_add_test(tcase, who_leaves_passes_nothing_on);
	tcase_add_test(tcase, who_is_relieved_has_the_part_done_by_who_gives_to_it);
	tcase_add_test(tcase, who_does_the_part_of_all_has_a_limit);
	tcase_add_test(tcase, writes_go_by_all_stripes);
	return run_suite(suite);
}

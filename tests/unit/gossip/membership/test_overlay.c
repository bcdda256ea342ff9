/* SPDX-License-Identifier: MIT */
#include "gossip/membership/overlay.h"

#include "base/prng.h"
#include "run.h"
#include "sample.h"
#include "view.h"

static struct view views[VIEW_MEMBER_COUNT + 1];

static void
come(struct view *view, unsigned number)
{
	view_come(view, number, "z");
}

/* The neighbours that are not there for the tree alone. */
static size_t
count_on_rings(const struct overlay *overlay)
{
	size_t count = 0;

	for (size_t i = 0; i < overlay->count; i++)
		count += !overlay->neighbours[i].is_branch ||
			 overlay_is_adjacent(overlay, &overlay->neighbours[i]);
	return count;
}

static void
set_up(void)
{
	view_init(&views[1], 1, "z");
}

static void
tear_down(void)
{
	view_fini(&views[1]);
}

START_TEST(a_lonely_node_has_no_neighbours)
{
	overlay_check(&views[1].overlay);
	ck_assert_uint_eq(views[1].overlay.count, 0);
}
END_TEST

START_TEST(among_few_everybody_is_a_neighbour)
{
	for (unsigned i = 2; i <= VIEW_DIRECT_COUNT; i++)
		come(&views[1], i);
	ck_assert_uint_eq(views[1].overlay.count, VIEW_DIRECT_COUNT - 1);
	for (unsigned i = 2; i <= VIEW_DIRECT_COUNT; i++)
		ck_assert_ptr_nonnull(view_neighbour(&views[1], i));
	ck_assert_ptr_null(view_neighbour(&views[1], 1));
}
END_TEST

START_TEST(among_many_there_are_two_on_each_ring_at_most)
{
	for (unsigned i = 2; i <= VIEW_DIRECT_COUNT + 1; i++)
		come(&views[1], i);
	ck_assert_uint_le(count_on_rings(&views[1].overlay), 2 * VIEW_RING_COUNT);
	for (unsigned i = VIEW_DIRECT_COUNT + 2; i <= 100; i++)
		come(&views[1], i);
	ck_assert_uint_le(count_on_rings(&views[1].overlay), 2 * VIEW_RING_COUNT);
	ck_assert_uint_ge(views[1].overlay.count, 2);
}
END_TEST

/* The short id of the member that comes first going up the ring from this node, or
 * down. */
static uint64_t
nearest(const struct view *view, size_t ring, bool up)
{
	uint64_t own = view->members.self->ring_hash[ring];
	const struct member *best = NULL;
	uint64_t best_steps = UINT64_MAX;

	for (size_t i = 0; i < view->members.count; i++) {
		const struct member *member = view->members.sorted[i];
		uint64_t place = member->ring_hash[ring];
		uint64_t steps = up ? place - own : own - place;

		if (member != view->members.self && steps <= best_steps) {
			best = member;
			best_steps = steps;
		}
	}
	ck_assert_ptr_nonnull(best);
	return best->short_id;
}

START_TEST(the_neighbours_stand_next_on_the_rings)
{
	struct overlay *overlay = &views[1].overlay;

	for (unsigned i = 2; i <= 100; i++)
		come(&views[1], i);
	for (size_t ring = 0; ring < VIEW_RING_COUNT; ring++) {
		ck_assert_ptr_nonnull(
			overlay_find(overlay, nearest(&views[1], ring, true)));
		ck_assert_ptr_nonnull(
			overlay_find(overlay, nearest(&views[1], ring, false)));
	}
}
END_TEST

START_TEST(a_dead_neighbour_makes_room_for_the_next)
{
	for (unsigned i = 2; i <= 50; i++)
		come(&views[1], i);
	for (unsigned i = 2; i <= 40; i++) {
		view_go(&views[1], i, i % 2 == 0 ? MEMBER_DEAD : MEMBER_LEFT);
		ck_assert_ptr_null(view_neighbour(&views[1], i));
		ck_assert_uint_ge(views[1].overlay.count, 2);
	}
}
END_TEST

START_TEST(when_few_are_left_everybody_is_a_neighbour_again)
{
	for (unsigned i = 2; i <= 20; i++)
		come(&views[1], i);
	for (unsigned i = VIEW_DIRECT_COUNT + 1; i <= 20; i++)
		view_go(&views[1], i, MEMBER_DEAD);
	ck_assert_uint_eq(views[1].overlay.count, VIEW_DIRECT_COUNT - 1);
}
END_TEST

START_TEST(next_to_a_suspect_stands_another_neighbour)
{
	struct overlay *overlay = &views[1].overlay;
	struct member *first;
	const struct member *second;
	size_t count;

	for (unsigned i = 2; i <= 50; i++)
		come(&views[1], i);
	count = overlay->count;
	first = members_find(&views[1].members, nearest(&views[1], 0, true));
	overlay_find(overlay, first->short_id)->eager = true;
	member_set_state(&views[1].members, first, MEMBER_SUSPECT);
	overlay_remove(overlay, first);
	overlay_check(overlay);
	second = overlay->places[0];
	ck_assert_ptr_ne(second, first);
	ck_assert(overlay_find(overlay, first->short_id)->eager);
	ck_assert_ptr_nonnull(overlay_find(overlay, second->short_id));

	member_set_state(&views[1].members, first, MEMBER_ALIVE);
	overlay_add(overlay, first);
	overlay_check(overlay);
	ck_assert_ptr_eq(overlay->places[0], first);
	ck_assert(overlay_find(overlay, first->short_id)->eager);
	ck_assert_uint_eq(overlay->count, count);
}
END_TEST

START_TEST(when_most_are_suspects_the_others_are_neighbours)
{
	for (unsigned i = 2; i <= 50; i++)
		come(&views[1], i);
	for (unsigned i = 4; i <= 50; i++)
		view_go(&views[1], i, MEMBER_SUSPECT);
	ck_assert_ptr_nonnull(view_neighbour(&views[1], 2));
	ck_assert_ptr_nonnull(view_neighbour(&views[1], 3));
	ck_assert_uint_le(count_on_rings(&views[1].overlay), 2 + 2 * VIEW_RING_COUNT);
	view_go(&views[1], 2, MEMBER_SUSPECT);
	view_go(&views[1], 3, MEMBER_SUSPECT);
	ck_assert_uint_le(count_on_rings(&views[1].overlay), 2 * VIEW_RING_COUNT);
}
END_TEST

START_TEST(a_link_begins_lazy)
{
	come(&views[1], 2);
	ck_assert(!view_neighbour(&views[1], 2)->eager);
	ck_assert(!view_neighbour(&views[1], 2)->pushes);
}
END_TEST

START_TEST(a_link_stays_as_it_is_when_others_come_and_go)
{
	come(&views[1], 2);
	come(&views[1], 3);
	*view_neighbour(&views[1], 2) = (struct neighbour){
		.member = view_member(&views[1], 2),
		.eager = true,
		.was_lazy = true,
		.pushes = true,
		.pruned_us = 77,
	};
	come(&views[1], 4);
	view_go(&views[1], 3, MEMBER_DEAD);
	ck_assert(view_neighbour(&views[1], 2)->eager);
	ck_assert(view_neighbour(&views[1], 2)->was_lazy);
	ck_assert(view_neighbour(&views[1], 2)->pushes);
	ck_assert_uint_eq(view_neighbour(&views[1], 2)->pruned_us, 77);
}
END_TEST

START_TEST(who_comes_back_begins_anew)
{
	come(&views[1], 2);
	view_neighbour(&views[1], 2)->pushes = true;
	view_neighbour(&views[1], 2)->pruned_us = 77;
	view_go(&views[1], 2, MEMBER_DEAD);
	come(&views[1], 2);
	ck_assert(!view_neighbour(&views[1], 2)->pushes);
	ck_assert_uint_eq(view_neighbour(&views[1], 2)->pruned_us, 0);
}
END_TEST

static void
come_all(unsigned last)
{
	for (unsigned i = 2; i <= last; i++)
		come(&views[1], i);
}

START_TEST(changes_of_the_neighbours_are_counted)
{
	struct view *view = &views[1];
	uint64_t count = view->overlay.change_count;

	come(view, 2);
	ck_assert_uint_gt(view->overlay.change_count, count);
	count = view->overlay.change_count;
	view_go(view, 2, MEMBER_DEAD);
	ck_assert_uint_gt(view->overlay.change_count, count);
	come_all(60);
	count = view->overlay.change_count;
	for (unsigned i = 2; i <= 30; i++)
		if (view_neighbour(view, i) == NULL)
			view_go(view, i, MEMBER_LEFT);
	ck_assert_uint_eq(view->overlay.change_count, count);
}
END_TEST

START_TEST(a_node_that_leaves_keeps_its_neighbours)
{
	struct members *members = &views[1].members;

	for (unsigned i = 2; i <= VIEW_DIRECT_COUNT + 1; i++)
		come(&views[1], i);

	size_t count = views[1].overlay.count;

	member_set_state(members, members->self, MEMBER_LEFT);
	overlay_check(&views[1].overlay);
	ck_assert_uint_eq(views[1].overlay.count, count);
	view_go(&views[1], 2, MEMBER_DEAD);
	come(&views[1], 2);
}
END_TEST

START_TEST(the_neighbours_follow_from_the_members_alone)
{
	struct prng prng;
	bool present[61] = {false};

	prng_init(&prng, (uint64_t)_i);
	for (int step = 0; step < 2000; step++) {
		unsigned number = 2 + (unsigned)prng_below(&prng, 59);
		bool grows = step / 200 % 2 == 0;

		if (!present[number] && prng_below(&prng, 4) < (grows ? 3 : 1)) {
			come(&views[1], number);
			present[number] = true;
		} else if (present[number]) {
			view_go(&views[1], number, MEMBER_DEAD);
			present[number] = false;
		}
	}
}
END_TEST

START_TEST(a_node_with_another_id_stands_elsewhere)
{
	struct view *view = &views[1];
	uint8_t id[NODE_ID_SIZE] = {9, 8, 7};

	come_all(60);
	members_rename_self(&view->members, id);
	overlay_move_self(&view->overlay);
	overlay_check(&view->overlay);
	for (size_t ring = 0; ring < VIEW_RING_COUNT; ring++)
		ck_assert_ptr_nonnull(
			overlay_find(&view->overlay, nearest(view, ring, true)));
}
END_TEST

START_TEST(no_setting_makes_more_neighbours_than_there_is_room_for)
{
	struct view *view = &views[1];

	overlay_init(&view->overlay, &view->members, RING_COUNT_MAX, DIRECT_COUNT_MAX);
	for (unsigned i = 2; i <= 100; i++)
		come(view, i);
	ck_assert_uint_le(view->overlay.count, NEIGHBOUR_COUNT_MAX);
}
END_TEST

/* --- all nodes together --- */

static void
all_know_all(unsigned count)
{
	for (unsigned i = 1; i <= count; i++) {
		if (i != 1)
			view_init(&views[i], i, "z");
		for (unsigned j = count; j >= 1; j--)
			if (i != j)
				come(&views[i], j);
	}
}

static void
forget_all(unsigned count)
{
	for (unsigned i = 2; i <= count; i++)
		view_fini(&views[i]);
}

START_TEST(neighbours_are_mutual)
{
	const unsigned count = 60;

	all_know_all(count);
	for (unsigned i = 1; i <= count; i++)
		for (unsigned j = 1; j <= count; j++)
			ck_assert_int_eq(view_neighbour(&views[i], j) != NULL,
				view_neighbour(&views[j], i) != NULL);
	forget_all(count);
}
END_TEST

static bool
is_branch(unsigned from, unsigned to)
{
	const struct neighbour *neighbour = view_neighbour(&views[from], to);

	return neighbour != NULL && neighbour->is_branch;
}

/* Returns the size of the subtree, and fails if it has a cycle or is too deep. */
static size_t
walk_tree(unsigned count, unsigned at, unsigned from, size_t hops)
{
	size_t size = 1;

	ck_assert_uint_le(hops, 10);
	for (unsigned i = 1; i <= count; i++) {
		if (i == from || !is_branch(at, i))
			continue;
		ck_assert(is_branch(i, at));
		size += walk_tree(count, i, at, hops + 1);
	}
	return size;
}

START_TEST(the_branches_form_a_shallow_spanning_tree_after_each_death)
{
	const unsigned count = 60;

	all_know_all(count);
	for (unsigned last = count; last > VIEW_DIRECT_COUNT; last--) {
		ck_assert_uint_eq(walk_tree(last, 1, 0, 0), last);
		for (unsigned i = 1; i < last; i++)
			view_go(&views[i], last, MEMBER_DEAD);
	}
	forget_all(count);
}
END_TEST

START_TEST(a_suspicion_leaves_the_tree_alone)
{
	const unsigned count = 30;

	all_know_all(count);
	for (unsigned i = 2; i <= count; i++)
		view_go(&views[1], i, MEMBER_SUSPECT);
	ck_assert_uint_eq(walk_tree(count, 1, 0, 0), count);
	forget_all(count);
}
END_TEST

static size_t
reach_from_first(unsigned count, size_t *ret_hops)
{
	unsigned queue[VIEW_MEMBER_COUNT];
	size_t hops[VIEW_MEMBER_COUNT + 1] = {0};
	size_t queued = 0;

	queue[queued++] = 1;
	for (size_t next = 0; next < queued; next++) {
		unsigned i = queue[next];

		*ret_hops = hops[i];
		for (unsigned j = 2; j <= count; j++) {
			if (hops[j] != 0 || view_neighbour(&views[i], j) == NULL)
				continue;
			hops[j] = hops[i] + 1;
			queue[queued++] = j;
		}
	}
	return queued;
}

START_TEST(everybody_is_reached_in_a_few_hops)
{
	size_t hops = 0;

	all_know_all(VIEW_MEMBER_COUNT);
	ck_assert_uint_eq(
		reach_from_first(VIEW_MEMBER_COUNT, &hops), VIEW_MEMBER_COUNT);
	ck_assert_uint_le(hops, 6);
	forget_all(VIEW_MEMBER_COUNT);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("overlay");
	TCase *tcase = add_case(suite, "overlay");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_lonely_node_has_no_neighbours);
	tcase_add_test(tcase, among_few_everybody_is_a_neighbour);
	tcase_add_test(tcase, among_many_there_are_two_on_each_ring_at_most);
	tcase_add_test(tcase, the_neighbours_stand_next_on_the_rings);
	tcase_add_test(tcase, a_dead_neighbour_makes_room_for_the_next);
	tcase_add_test(tcase, when_few_are_left_everybody_is_a_neighbour_again);
	tcase_add_test(tcase, next_to_a_suspect_stands_another_neighbour);
	tcase_add_test(tcase, when_most_are_suspects_the_others_are_neighbours);
	tcase_add_test(tcase, a_link_begins_lazy);
	tcase_add_test(tcase, a_link_stays_as_it_is_when_others_come_and_go);
	tcase_add_test(tcase, who_comes_back_begins_anew);
	tcase_add_test(tcase, changes_of_the_neighbours_are_counted);
	tcase_add_test(tcase, a_node_that_leaves_keeps_its_neighbours);
	tcase_add_loop_test(tcase, the_neighbours_follow_from_the_members_alone, 0, 4);
	tcase_add_test(tcase, a_node_with_another_id_stands_elsewhere);
	tcase_add_test(tcase, no_setting_makes_more_neighbours_than_there_is_room_for);
	tcase_add_test(tcase, neighbours_are_mutual);
	tcase_add_test(
		tcase, the_branches_form_a_shallow_spanning_tree_after_each_death);
	tcase_add_test(tcase, a_suspicion_leaves_the_tree_alone);
	tcase_add_test(tcase, everybody_is_reached_in_a_few_hops);
	return run_suite(suite);
}

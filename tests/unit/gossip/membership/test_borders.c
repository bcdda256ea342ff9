/* SPDX-License-Identifier: MIT */
#include "gossip/membership/borders.h"

#include <stdio.h>

#include "base/prng.h"
#include "run.h"
#include "view.h"

/* Nodes that know the same of each other, each with a view of its own. */
#define NODE_COUNT 40

static struct view views[NODE_COUNT + 1];

/* What all think of each, but itself. */
static enum member_state states[NODE_COUNT + 1];
static unsigned count;

/* "z3", in static storage. */
static const char *
zone_name(unsigned number)
{
	static char names[NODE_COUNT][16];

	snprintf(names[number], sizeof(names[number]), "z%u", number);
	return names[number];
}

static void
come(unsigned number, const char *zone)
{
	states[number] = MEMBER_ALIVE;
	for (unsigned i = 1; i <= count; i++)
		view_come(&views[i], number, zone);
}

static void
go(unsigned number, enum member_state state)
{
	states[number] = state;
	for (unsigned i = 1; i <= count; i++)
		if (i != number)
			view_go(&views[i], number, state);
}

/* So many nodes, in turn in each of so many zones. */
static void
begin(unsigned node_count, unsigned zone_count)
{
	count = node_count;
	for (unsigned i = 1; i <= count; i++)
		view_init(&views[i], i, zone_name(i % zone_count));
	for (unsigned i = 1; i <= count; i++)
		come(i, zone_name(i % zone_count));
}

static void
tear_down(void)
{
	for (unsigned i = 1; i <= count; i++)
		view_fini(&views[i]);
	count = 0;
}

/* Whether the first of these nodes has such a link to the second. */
static bool
is_linked(unsigned from, unsigned to, enum neighbour_link link)
{
	const struct neighbour *neighbour = view_neighbour(&views[from], to);

	return neighbour != NULL &&
	       (neighbour->link == link || (neighbour->link & link) != 0);
}

/* The node that has such a link to the other zone; there has to be exactly one. */
static unsigned
find_end(const char *zone, const char *other, enum neighbour_link link)
{
	unsigned end = 0;

	for (unsigned i = 1; i <= count; i++) {
		for (unsigned j = 1; j <= count; j++) {
			const struct view *view = &views[i];

			if (states[i] != MEMBER_ALIVE ||
				strcmp(view->members.self->zone, zone) != 0 ||
				strcmp(view_member(view, j)->zone, other) != 0 ||
				!is_linked(i, j, link))
				continue;
			ck_assert_uint_eq(end, 0);
			end = i;
		}
	}
	ck_assert_uint_ne(end, 0);
	return end;
}

/* --- what follows from the members --- */

/* Those who are suspected see themselves in another way than the others. */
static void
expect_agreement(void)
{
	for (unsigned i = 1; i <= count; i++)
		for (unsigned j = 1; j < i; j++)
			for (enum neighbour_link link = LINK_INSIDE;
				link <= LINK_SPARE && states[i] == MEMBER_ALIVE &&
				states[j] == MEMBER_ALIVE;
				link++)
				ck_assert_int_eq(
					is_linked(i, j, link), is_linked(j, i, link));
}

/* Whether a write reaches all from the first that is alive, over the spare links or
 * over the main ones. */
static void
expect_reached(enum neighbour_link across)
{
	unsigned queue[NODE_COUNT];
	bool seen[NODE_COUNT + 1] = {false};
	size_t queued = 0;
	size_t alive_count = 0;

	for (unsigned i = 1; i <= count; i++) {
		if (states[i] == MEMBER_ALIVE && alive_count++ == 0) {
			queue[queued++] = i;
			seen[i] = true;
		}
	}
	for (size_t next = 0; next < queued; next++) {
		for (unsigned j = 1; j <= count; j++) {
			if (seen[j] || states[j] != MEMBER_ALIVE ||
				(!is_linked(queue[next], j, LINK_INSIDE) &&
					!is_linked(queue[next], j, across)))
				continue;
			seen[j] = true;
			queue[queued++] = j;
		}
	}
	ck_assert_uint_eq(queued, alive_count);
}

START_TEST(both_sides_agree_on_the_links)
{
	struct prng prng;

	prng_init(&prng, (uint64_t)_i);
	begin(24, 1 + (unsigned)_i);
	for (int step = 0; step < 200; step++) {
		unsigned number = 2 + (unsigned)prng_below(&prng, count - 1);
		unsigned zone = (unsigned)prng_below(&prng, 1 + (unsigned)_i);

		if (states[number] != MEMBER_ALIVE || prng_below(&prng, 3) == 0)
			come(number, zone_name(zone));
		else
			go(number, prng_below(&prng, 2) == 0 ? MEMBER_SUSPECT
							     : MEMBER_DEAD);
		expect_agreement();
		expect_reached(LINK_MAIN);
	}
}
END_TEST

START_TEST(the_spare_link_has_other_ends)
{
	begin(24, 3);
	for (unsigned i = 0; i < 3; i++)
		for (unsigned j = 0; j < 3; j++)
			if (i != j)
				ck_assert_uint_ne(
					find_end(zone_name(i), zone_name(j), LINK_MAIN),
					find_end(zone_name(i), zone_name(j),
						LINK_SPARE));
	expect_reached(LINK_SPARE);
}
END_TEST

START_TEST(the_links_to_several_zones_have_several_ends)
{
	size_t end_count = 0;

	begin(NODE_COUNT, 8);
	for (unsigned i = 1; i <= count; i++)
		for (unsigned j = 1; j <= count; j++)
			if (i % 8 == 0 && is_linked(i, j, LINK_MAIN)) {
				end_count++;
				break;
			}
	ck_assert_uint_ge(end_count, 3);
}
END_TEST

START_TEST(a_single_member_is_the_end_of_both_links)
{
	begin(6, 1);
	come(1, "lonely");
	ck_assert_uint_eq(find_end("lonely", "z0", LINK_MAIN), 1);
	ck_assert_uint_eq(find_end("lonely", "z0", LINK_SPARE), 1);
	ck_assert_uint_ne(find_end("z0", "lonely", LINK_MAIN),
		find_end("z0", "lonely", LINK_SPARE));
}
END_TEST

START_TEST(two_single_members_have_one_link_that_is_both)
{
	begin(2, 2);
	for (unsigned i = 1; i <= 2; i++) {
		ck_assert(is_linked(i, 3 - i, LINK_MAIN));
		ck_assert(is_linked(i, 3 - i, LINK_SPARE));
	}
}
END_TEST

/* --- ends that go --- */

START_TEST(whoever_has_the_spare_link_replaces_a_suspect)
{
	unsigned first;
	unsigned second;

	begin(12, 2);
	first = find_end("z0", "z1", LINK_MAIN);
	second = find_end("z0", "z1", LINK_SPARE);
	go(first, MEMBER_SUSPECT);
	ck_assert_uint_eq(find_end("z0", "z1", LINK_MAIN), second);
	ck_assert_uint_ne(find_end("z0", "z1", LINK_SPARE), second);
	come(first, "z0");
	ck_assert_uint_eq(find_end("z0", "z1", LINK_MAIN), first);
	ck_assert_uint_eq(find_end("z0", "z1", LINK_SPARE), second);
	go(first, MEMBER_DEAD);
	ck_assert_uint_eq(find_end("z0", "z1", LINK_MAIN), second);
}
END_TEST

START_TEST(a_zone_keeps_its_link_while_its_only_member_is_suspected)
{
	unsigned end;

	begin(6, 1);
	come(1, "lonely");
	end = find_end("z0", "lonely", LINK_MAIN);
	go(1, MEMBER_SUSPECT);
	ck_assert_uint_eq(find_end("z0", "lonely", LINK_MAIN), end);
	go(1, MEMBER_DEAD);
	ck_assert(!is_linked(end, 1, LINK_MAIN));
}
END_TEST

/* Its last record has to cross, and it may take some time to leave. */
START_TEST(a_node_that_leaves_keeps_its_links)
{
	unsigned end;
	struct view *view;

	begin(12, 2);
	end = find_end("z0", "z1", LINK_MAIN);
	view = &views[end];
	member_set_state(&view->members, view->members.self, MEMBER_LEFT);
	overlay_check(&view->overlay);
	for (unsigned i = 1; i <= count; i++)
		if (i != end && !is_linked(end, i, LINK_MAIN))
			view_go(view, i, MEMBER_DEAD);
	ck_assert_uint_eq(find_end("z0", "z1", LINK_MAIN), end);
}
END_TEST

/* Nobody has heard it yet. */
START_TEST(a_newcomer_that_is_awaited_has_no_link)
{
	struct member *member;

	begin(6, 1);
	go(1, MEMBER_DEAD);
	for (unsigned i = 2; i <= count; i++) {
		member = view_member(&views[i], 1);
		member_set_awaited(&views[i].members, member, 1);
		view_come(&views[i], 1, "lonely");
		ck_assert_uint_eq(views[i].overlay.borders.count, 0);
	}
	for (unsigned i = 2; i <= count; i++) {
		member = view_member(&views[i], 1);
		member_set_awaited(&views[i].members, member, 0);
		view_come(&views[i], 1, "lonely");
		ck_assert_uint_eq(views[i].overlay.borders.count, 1);
	}
}
END_TEST

START_TEST(who_changes_the_zone_gives_up_the_link)
{
	unsigned first;
	unsigned second;

	begin(12, 2);
	first = find_end("z0", "z1", LINK_MAIN);
	second = find_end("z0", "z1", LINK_SPARE);
	come(first, "z1");
	expect_agreement();
	ck_assert_uint_eq(find_end("z0", "z1", LINK_MAIN), second);
	ck_assert(is_linked(first, find_end("z1", "z0", LINK_MAIN), LINK_INSIDE) ||
		  find_end("z1", "z0", LINK_MAIN) == first);
}
END_TEST

START_TEST(a_zone_ends_with_its_last_member)
{
	begin(12, 1);
	come(1, "lonely");
	come(1, "z0");
	expect_agreement();
	for (unsigned i = 1; i <= count; i++)
		ck_assert_uint_eq(views[i].overlay.borders.count, 0);
}
END_TEST

/* --- more zones than there is room for --- */

START_TEST(many_zones_count_as_fewer)
{
	begin(NODE_COUNT, NODE_COUNT);
	expect_agreement();
	expect_reached(LINK_MAIN);
	for (unsigned i = 1; i <= count; i++) {
		ck_assert(views[i].overlay.borders.is_folded);
		ck_assert_uint_lt(views[i].overlay.borders.count, ZONE_COUNT_MAX);
	}
	for (unsigned i = ZONE_COUNT_MAX + 2; i <= count; i++)
		go(i, MEMBER_DEAD);
	ck_assert(!views[1].overlay.borders.is_folded);
	ck_assert_uint_eq(views[1].overlay.borders.count, ZONE_COUNT_MAX);
	expect_agreement();
	expect_reached(LINK_MAIN);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("borders");
	TCase *tcase = add_case(suite, "borders");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_loop_test(tcase, both_sides_agree_on_the_links, 0, 5);
	tcase_add_test(tcase, the_spare_link_has_other_ends);
	tcase_add_test(tcase, the_links_to_several_zones_have_several_ends);
	tcase_add_test(tcase, a_single_member_is_the_end_of_both_links);
	tcase_add_test(tcase, two_single_members_have_one_link_that_is_both);
	tcase_add_test(tcase, whoever_has_the_spare_link_replaces_a_suspect);
	tcase_add_test(tcase, a_zone_keeps_its_link_while_its_only_member_is_suspected);
	tcase_add_test(tcase, a_node_that_leaves_keeps_its_links);
	tcase_add_test(tcase, a_newcomer_that_is_awaited_has_no_link);
	tcase_add_test(tcase, who_changes_the_zone_gives_up_the_link);
	tcase_add_test(tcase, a_zone_ends_with_its_last_member);
	tcase_add_test(tcase, many_zones_count_as_fewer);
	return run_suite(suite);
}

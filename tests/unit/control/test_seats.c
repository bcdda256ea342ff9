/* SPDX-License-Identifier: MIT */
#include "control/clients/seats.h"

#include "run.h"

#define COUNT_MAX 16
#define BOND_COUNT_MAX 12
#define SIZE_LIMIT 100

struct connection {
	struct seat seat;
};

static struct seats seats;
static struct connection connections[COUNT_MAX];

static void
set_up(void)
{
	seats = (struct seats){.count_max = COUNT_MAX, .size_max = SIZE_LIMIT};
}

/* The connections from `first` to `last` come, all of one user. */
static void
fill(size_t first, size_t last, uid_t uid)
{
	for (size_t i = first; i <= last; i++) {
		ck_assert_ptr_null(seats_find_idlest(&seats));
		seat_take(&connections[i].seat, &seats, uid, &connections[i]);
	}
}

/* Returns how many of them could get a bond. */
static size_t
bind_all(size_t first, size_t last)
{
	size_t count = 0;

	for (size_t i = first; i <= last; i++)
		count += seat_add_bond(&connections[i].seat);
	return count;
}

static void
empty(void)
{
	for (size_t i = 0; i < COUNT_MAX; i++)
		if (connections[i].seat.seats != NULL)
			seat_leave(&connections[i].seat);
	ck_assert_uint_eq(seats.count, 0);
	ck_assert_uint_eq(seats.bond_count, 0);
	ck_assert(TAILQ_EMPTY(&seats.all));
}

START_TEST(who_has_most_loses_what_was_quiet_longest)
{
	fill(0, 4, 1);
	fill(5, 14, 2);
	fill(15, 15, 3);
	ck_assert_ptr_eq(seats_find_idlest(&seats), &connections[5]);
	seat_touch(&connections[5].seat, 0, 0);
	ck_assert_ptr_eq(seats_find_idlest(&seats), &connections[6]);
	seat_leave(&connections[6].seat);
	ck_assert_ptr_null(seats_find_idlest(&seats));
	connections[6].seat.seats = NULL;
	empty();
}
END_TEST

START_TEST(among_equal_users_the_least_recently_used_is_closed)
{
	fill(0, 7, 0);
	fill(8, 15, 1);
	ck_assert_ptr_eq(seats_find_idlest(&seats), &connections[0]);
	for (size_t i = 0; i <= 7; i++)
		seat_touch(&connections[i].seat, 0, 0);
	ck_assert_ptr_eq(seats_find_idlest(&seats), &connections[8]);
	empty();
}
END_TEST

START_TEST(connections_with_bonds_are_not_closed)
{
	fill(0, 15, 1);
	ck_assert(seat_add_bond(&connections[0].seat));
	ck_assert(seat_add_bond(&connections[0].seat));
	ck_assert_uint_eq(seats.bond_count, 2);
	seat_set_bonds(&connections[0].seat, 1);
	seat_touch(&connections[0].seat, 0, 0);
	ck_assert_ptr_eq(seats_find_idlest(&seats), &connections[1]);
	seat_set_bonds(&connections[0].seat, 0);
	for (size_t i = 1; i < COUNT_MAX; i++)
		seat_touch(&connections[i].seat, 0, 0);
	ck_assert_ptr_eq(seats_find_idlest(&seats), &connections[0]);
	empty();
}
END_TEST

START_TEST(one_user_leaves_as_many_bonds_to_others)
{
	fill(0, 9, 1);
	fill(10, 15, 2);
	ck_assert_uint_eq(bind_all(0, 9), BOND_COUNT_MAX / 2);
	ck_assert(!seat_add_bond(&connections[0].seat));
	ck_assert_uint_eq(bind_all(10, 15), BOND_COUNT_MAX / 4);
	seat_leave(&connections[0].seat);
	seat_take(&connections[0].seat, &seats, 3, &connections[0]);
	ck_assert(seat_add_bond(&connections[0].seat));
	empty();
}
END_TEST

START_TEST(there_is_always_one_to_close)
{
	for (uid_t uid = 0; uid < COUNT_MAX; uid++)
		fill(uid, uid, uid);
	ck_assert_uint_eq(bind_all(0, COUNT_MAX - 1), BOND_COUNT_MAX);
	ck_assert_ptr_nonnull(seats_find_idlest(&seats));
	empty();
}
END_TEST

START_TEST(who_holds_most_memory_loses_what_was_quiet_longest)
{
	fill(0, 4, 1);
	fill(5, 6, 2);
	for (size_t i = 1; i <= 4; i++)
		seat_touch(&connections[i].seat, 10, 0);
	seat_touch(&connections[5].seat, 35, 0);
	seat_touch(&connections[1].seat, 25, 0);
	ck_assert_ptr_null(seats_find_holder(&seats));
	seat_touch(&connections[6].seat, 11, 0);
	ck_assert_ptr_eq(seats_find_holder(&seats), &connections[2]);
	seat_touch(&connections[2].seat, 0, 0);
	ck_assert_ptr_null(seats_find_holder(&seats));

	/* It does not matter whether a connection has bonds. */
	ck_assert(seat_add_bond(&connections[3].seat));
	seat_touch(&connections[2].seat, 11, 0);
	ck_assert_ptr_eq(seats_find_holder(&seats), &connections[3]);
	empty();
	ck_assert_uint_eq(seats.size, 0);
}
END_TEST

START_TEST(idle_connections_survive_memory_pressure)
{
	fill(0, 3, 1);
	/* A watcher, a lock holder with a small request, and two slow readers. */
	seat_touch(&connections[0].seat, 0, 30);
	seat_touch(&connections[1].seat, 1, 0);
	seat_touch(&connections[2].seat, 29, 1);
	seat_touch(&connections[3].seat, 50, 1);
	ck_assert_ptr_eq(seats_find_holder(&seats), &connections[2]);
	empty();
}
END_TEST

START_TEST(watches_that_fill_the_memory_are_closed_by_size)
{
	fill(0, 2, 1);
	fill(3, 3, 2);
	seat_touch(&connections[3].seat, 45, 0);
	seat_touch(&connections[0].seat, 1, 1);
	seat_touch(&connections[1].seat, 0, 20);
	seat_touch(&connections[2].seat, 0, 40);
	ck_assert_ptr_eq(seats_find_holder(&seats), &connections[2]);
	empty();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("seats");
	TCase *tcase = add_case(suite, "seats");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, who_has_most_loses_what_was_quiet_longest);
	tcase_add_test(tcase, among_equal_users_the_least_recently_used_is_closed);
	tcase_add_test(tcase, connections_with_bonds_are_not_closed);
	tcase_add_test(tcase, one_user_leaves_as_many_bonds_to_others);
	tcase_add_test(tcase, there_is_always_one_to_close);
	tcase_add_test(tcase, who_holds_most_memory_loses_what_was_quiet_longest);
	tcase_add_test(tcase, idle_connections_survive_memory_pressure);
	tcase_add_test(tcase, watches_that_fill_the_memory_are_closed_by_size);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "control/clients/seats.h"

#include <assert.h>

/* Replaces `*held`, a part of the user's share, by `amount`. */
static void
set_part(struct shares *shares, uid_t uid, size_t *held, size_t amount)
{
	if (amount > *held)
		shares_add(shares, uid, amount - *held);
	else if (amount < *held)
		shares_remove(shares, uid, *held - amount);
	*held = amount;
}

struct connection *
seats_find_idlest(const struct seats *seats)
{
	const struct seat *seat = TAILQ_FIRST(&seats->all);
	size_t most;

	if (seats->count < seats->count_max)
		return NULL;
	most = shares_max(&seats->idle);
	assert(most > 0);
	while (seat->bond_count > 0 || shares_of(&seats->idle, seat->uid) < most)
		seat = TAILQ_NEXT(seat, entry);
	return seat->connection;
}

struct connection *
seats_find_holder(const struct seats *seats)
{
	const struct seat *largest = NULL;
	const struct seat *seat;
	size_t small_size;
	size_t most;

	if (seats->size <= seats->size_max)
		return NULL;
	most = shares_max(&seats->sizes);
	/* Buffers up to this size add up to at most half of the user's memory. */
	small_size = most / 2 / seats->count;
	TAILQ_FOREACH(seat, &seats->all, entry)
	{
		if (shares_of(&seats->sizes, seat->uid) < most)
			continue;
		if (seat->buffered_size > small_size)
			return seat->connection;
		if (largest == NULL || seat->size > largest->size)
			largest = seat;
	}
	assert(largest != NULL);
	return largest->connection;
}

void
seat_take(struct seat *seat, struct seats *seats, uid_t uid,
	struct connection *connection)
{
	assert(seats->count < seats->count_max);
	*seat = (struct seat){.seats = seats, .uid = uid, .connection = connection};
	if (seats->count++ == 0)
		TAILQ_INIT(&seats->all);
	TAILQ_INSERT_TAIL(&seats->all, seat, entry);
	shares_add(&seats->idle, uid, 1);
}

void
seat_leave(struct seat *seat)
{
	struct seats *seats = seat->seats;

	seat_touch(seat, 0, 0);
	seat_set_bonds(seat, 0);
	TAILQ_REMOVE(&seats->all, seat, entry);
	shares_remove(&seats->idle, seat->uid, 1);
	if (--seats->count > 0)
		return;
	shares_fini(&seats->idle);
	shares_fini(&seats->bonds);
	shares_fini(&seats->sizes);
}

void
seat_touch(struct seat *seat, size_t buffered_size, size_t watch_size)
{
	struct seats *seats = seat->seats;
	size_t size = buffered_size + watch_size;

	seat->buffered_size = buffered_size;
	TAILQ_REMOVE(&seats->all, seat, entry);
	TAILQ_INSERT_TAIL(&seats->all, seat, entry);
	seats->size += size - seat->size;
	set_part(&seats->sizes, seat->uid, &seat->size, size);
}

void
seat_set_bonds(struct seat *seat, size_t count)
{
	struct seats *seats = seat->seats;
	size_t idle_count = seat->bond_count == 0;

	set_part(&seats->idle, seat->uid, &idle_count, count == 0);
	seats->bond_count += count - seat->bond_count;
	set_part(&seats->bonds, seat->uid, &seat->bond_count, count);
}

bool
seat_add_bond(struct seat *seat)
{
	const struct seats *seats = seat->seats;
	size_t free_count = seats->count_max / 4 * 3 - seats->bond_count;

	if (shares_of(&seats->bonds, seat->uid) >= free_count)
		return false;
	seat_set_bonds(seat, seat->bond_count + 1);
	return true;
}

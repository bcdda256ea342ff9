/* SPDX-License-Identifier: MIT */
#include "control/clients/seats.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"

struct seat_user {
	LIST_ENTRY(seat_user) entry;
	uid_t uid;
	size_t idle_count;
	size_t bond_count;
	size_t size;
	TAILQ_HEAD(, seat) seats; /* the quietest first */
};

static struct seat_user *
find_user(struct seats *seats, uid_t uid)
{
	struct seat_user *user;

	LIST_FOREACH(user, &seats->users, entry)
	{
		if (user->uid == uid)
			return user;
	}
	user = mem_new(sizeof(*user));
	user->uid = uid;
	TAILQ_INIT(&user->seats);
	LIST_INSERT_HEAD(&seats->users, user, entry);
	return user;
}

struct connection *
seats_find_idlest(const struct seats *seats)
{
	const struct seat_user *user;
	const struct seat_user *most = NULL;
	const struct seat *seat;

	if (seats->count < seats->count_max)
		return NULL;
	LIST_FOREACH(user, &seats->users, entry)
	{
		if (most == NULL || user->idle_count > most->idle_count)
			most = user;
	}
	assert(most != NULL && most->idle_count > 0);
	seat = TAILQ_FIRST(&most->seats);
	while (seat->bond_count > 0)
		seat = TAILQ_NEXT(seat, entry);
	return seat->connection;
}

struct connection *
seats_find_holder(const struct seats *seats)
{
	const struct seat_user *user;
	const struct seat_user *most = NULL;
	const struct seat *seat;

	if (seats->size <= seats->size_max)
		return NULL;
	LIST_FOREACH(user, &seats->users, entry)
	{
		if (most == NULL || user->size > most->size)
			most = user;
	}
	assert(most != NULL && most->size > 0);
	seat = TAILQ_FIRST(&most->seats);
	while (seat->size == 0)
		seat = TAILQ_NEXT(seat, entry);
	return seat->connection;
}

void
seat_take(struct seat *seat, struct seats *seats, uid_t uid,
	struct connection *connection)
{
	assert(seats->count < seats->count_max);
	*seat = (struct seat){
		.seats = seats,
		.user = find_user(seats, uid),
		.connection = connection,
	};
	seats->count++;
	seat->user->idle_count++;
	TAILQ_INSERT_TAIL(&seat->user->seats, seat, entry);
}

void
seat_leave(struct seat *seat)
{
	struct seat_user *user = seat->user;

	seat_touch(seat, 0);
	seat_set_bonds(seat, 0);
	TAILQ_REMOVE(&user->seats, seat, entry);
	user->idle_count--;
	seat->seats->count--;
	if (!TAILQ_EMPTY(&user->seats))
		return;
	LIST_REMOVE(user, entry);
	free(user);
}

void
seat_touch(struct seat *seat, size_t size)
{
	struct seat_user *user = seat->user;

	TAILQ_REMOVE(&user->seats, seat, entry);
	TAILQ_INSERT_TAIL(&user->seats, seat, entry);
	user->size += size - seat->size;
	seat->seats->size += size - seat->size;
	seat->size = size;
}

void
seat_set_bonds(struct seat *seat, size_t count)
{
	struct seat_user *user = seat->user;

	user->idle_count += (size_t)(count == 0) - (seat->bond_count == 0);
	user->bond_count += count - seat->bond_count;
	seat->seats->bond_count += count - seat->bond_count;
	seat->bond_count = count;
}

bool
seat_add_bond(struct seat *seat)
{
	const struct seats *seats = seat->seats;
	size_t free_count = seats->count_max / 4 * 3 - seats->bond_count;

	if (seat->user->bond_count >= free_count)
		return false;
	seat_set_bonds(seat, seat->bond_count + 1);
	return true;
}

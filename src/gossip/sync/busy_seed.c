/* SPDX-License-Identifier: MIT */
#include "gossip/sync/busy_seed.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/table.h"
#include "gossip/membership/members.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"

/* A connection that took longer has met packet loss, or this host is overloaded. */
#define ROUND_TRIP_MAX_US (500 * MS_US)

/* Retries would only add to the load of a seed that has a connection queued. */
#define PAUSE_US (5 * SECOND_US)

/* A busy seed is forgotten after this time. */
#define REMEMBERED_US (120 * SECOND_US)

void
busy_seeds_fini(struct busy_seeds *seeds)
{
	free(seeds->items);
}

bool
busy_seed_has_queued(const struct exchange *exchange)
{
	return exchange->task.is_to_seed && !exchange->header_seen &&
	       !exchange->is_refused && (exchange->heard_us != 0 || exchange->begun);
}

/* When an idle seed would have responded: it takes a round trip each to connect, to
 * agree on keys, and to exchange headers. Returns 0 unless the connection is queued. */
static uint64_t
due_us(const struct exchange *exchange)
{
	uint64_t round_trip_us = exchange->connect_us < ROUND_TRIP_MAX_US
					 ? exchange->connect_us
					 : ROUND_TRIP_MAX_US;

	if (!busy_seed_has_queued(exchange))
		return 0;
	return exchange->opened_us + exchange->connect_us + 2 * round_trip_us;
}

static bool
is_overdue(const struct exchange *exchange, uint64_t now_us)
{
	return due_us(exchange) != 0 &&
	       now_us >= due_us(exchange) + BUSY_SEED_QUEUED_US;
}

/* Such a seed has responded, if only to another node. */
static bool
is_member(const struct exchanges *exchanges, const struct address *address)
{
	return members_find_at(exchanges->host.members, address) != NULL;
}

static bool
is_awaited(const struct exchanges *exchanges, const struct busy_seed *seed)
{
	return exchanges->host.now->mono_us < seed->until_us &&
	       !is_member(exchanges, &seed->address);
}

/* Removes this seed, and all that are no longer awaited. */
static void
take_out(struct exchanges *exchanges, const struct address *address)
{
	struct busy_seeds *seeds = &exchanges->busy_seeds;
	size_t kept_count = 0;

	for (size_t i = 0; i < seeds->count; i++)
		if (is_awaited(exchanges, &seeds->items[i]) &&
			!address_equal(address, &seeds->items[i].address))
			seeds->items[kept_count++] = seeds->items[i];
	seeds->count = kept_count;
}

void
busy_seed_on_end(struct exchanges *exchanges, const struct exchange *exchange)
{
	struct busy_seeds *seeds = &exchanges->busy_seeds;
	const struct address *address = &exchange->peer.source.address;
	uint64_t now_us = exchanges->host.now->mono_us;
	bool is_busy = is_overdue(exchange, now_us);

	if (is_busy || exchange->header_seen)
		take_out(exchanges, address);
	if (!is_busy)
		return;
	seeds->items = mem_grow(
		seeds->items, seeds->count, &seeds->size, sizeof(*seeds->items));
	seeds->items[seeds->count++] =
		(struct busy_seed){*address, now_us + REMEMBERED_US};
}

const struct address *
busy_seed_find(const struct exchanges *exchanges)
{
	const struct busy_seeds *seeds = &exchanges->busy_seeds;
	const struct exchange *exchange;
	size_t cursor = 0;

	for (size_t i = 0; i < seeds->count; i++)
		if (is_awaited(exchanges, &seeds->items[i]))
			return &seeds->items[i].address;
	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (is_overdue(exchange, exchanges->host.now->mono_us) &&
			!is_member(exchanges, &exchange->peer.source.address))
			return &exchange->peer.source.address;
	return NULL;
}

uint64_t
busy_seed_pause_until_us(const struct exchanges *exchanges)
{
	const struct exchange *exchange;
	size_t cursor = 0;
	uint64_t latest_us = 0;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (due_us(exchange) > latest_us)
			latest_us = due_us(exchange);
	return latest_us != 0 ? latest_us + PAUSE_US : 0;
}

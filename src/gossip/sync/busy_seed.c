/* SPDX-License-Identifier: MIT */
#include "gossip/sync/busy_seed.h"

#include <stddef.h>

#include "base/table.h"
#include "gossip/membership/members.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"

/* Retries would only add to the load of a seed that has a connection queued. */
#define PAUSE_US (5 * SECOND_US)

/* A busy seed that accepts no connection for so long has gone. */
#define GONE_US (120 * SECOND_US)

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
	return busy_seed_has_queued(exchange)
		       ? exchange->opened_us + 3 * exchange->round_trip_us
		       : 0;
}

static uint64_t
latest_due_us(const struct exchanges *exchanges)
{
	size_t cursor = 0;
	uint64_t latest_us = 0;
	const struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (due_us(exchange) > latest_us)
			latest_us = due_us(exchange);
	return latest_us;
}

static bool
is_overdue(uint64_t at_us, uint64_t now_us)
{
	return at_us != 0 && now_us >= at_us + BUSY_SEED_QUEUED_US;
}

/* Only a response clears a busy seed. Connections may be lost, and one that is refused
 * may have met the seed's restart. */
void
busy_seed_on_end(struct exchanges *exchanges, const struct exchange *exchange)
{
	struct busy_seed *seed = &exchanges->busy_seed;
	const struct address *address = &exchange->peer.source.address;
	uint64_t now_us = exchanges->host.now->mono_us;

	if (is_overdue(due_us(exchange), now_us))
		*seed = (struct busy_seed){*address, now_us};
	else if (exchange->header_seen && address_equal(address, &seed->address))
		seed->unanswered_us = 0;
}

bool
busy_seed_exists(const struct exchanges *exchanges)
{
	const struct busy_seed *seed = &exchanges->busy_seed;
	uint64_t now_us = exchanges->host.now->mono_us;

	return is_overdue(latest_due_us(exchanges), now_us) ||
	       (seed->unanswered_us != 0 && now_us - seed->unanswered_us < GONE_US &&
		       members_find_at(exchanges->host.members, &seed->address) ==
			       NULL);
}

uint64_t
busy_seed_pause_until_us(const struct exchanges *exchanges)
{
	uint64_t latest_us = latest_due_us(exchanges);

	return latest_us != 0 ? latest_us + PAUSE_US : 0;
}

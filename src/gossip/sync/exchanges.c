/* SPDX-License-Identifier: MIT */
#include "gossip/sync/exchanges.h"

#include <assert.h>

#include "base/buffer.h"
#include "base/heap.h"
#include "base/shares.h"
#include "base/table.h"
#include "gossip/drop_counters.h"
#include "gossip/membership/crossings.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/roster.h"
#include "gossip/membership/routes.h"
#include "gossip/membership/self.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/calls.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/patience.h"
#include "gossip/sync/pull.h"
#include "gossip/sync/state_diff.h"
#include "gossip/sync/sync_member.h"
#include "gossip/sync/tunnel.h"
#include "gossip/types.h"

/* A group of newcomers is complete when no other one has arrived for GATHER_QUIET_US,
 * and at the latest after GATHER_US. */
#define GATHER_QUIET_US (20 * MS_US)
#define GATHER_US (200 * MS_US)

/* The memory for all exchanges together. */
#define STREAMS_SIZE_MAX ((size_t)256 * 1024 * 1024)

/* The memory that is added for each record of this node: a peer may name them all, and
 * a single one that does always has room. */
#define SIZE_EACH 64

/* How many streams there may be in a second to addresses that have not answered yet. */
#define TOLD_RATE_MAX 10

/* After this time `rumor diff` fails as soon as its stream stalls. */
#define DIFF_TIME_US (60 * SECOND_US)

/* A repair that takes longer than this is not duplicated by others, as long as it
 * brings 1 kB of new records a second. */
#define LONG_STREAM_US (250 * MS_US)
#define GAINED_BYTE_US (1 * MS_US)

/* A small repair with a host that is not overloaded ends within this time. */
#define PROMPT_US (1 * SECOND_US)
#define PROMPT_ROUND_TRIP_COUNT 8

/* A repair that has brought so much that was known already probably duplicates one. */
#define KNOWN_SIZE_MAX 1024

void
exchanges_init(struct exchanges *exchanges, const struct exchange_host *host,
	struct self *self, struct roster *roster, struct outputs *outputs,
	const struct settings *settings)
{
	*exchanges = (struct exchanges){
		.host = *host,
		.self = self,
		.roster = roster,
		.outputs = outputs,
		.count_max = settings->stream_count_max,
		.size_max = STREAMS_SIZE_MAX,
		.gathered_at_us = DEADLINE_NONE,
	};
	budget_init(&exchanges->told, TOLD_RATE_MAX, SECOND_US);
	table_init(&exchanges->by_stream);
}

void
exchanges_fini(struct exchanges *exchanges)
{
	size_t cursor = 0;
	struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		exchange_free(exchange);
	table_fini(&exchanges->by_stream);
	busy_seeds_fini(&exchanges->busy_seeds);
}

/* Adds an exchange under the next free number. */
static struct exchange *
add(struct exchanges *exchanges, const struct address *address, bool outgoing)
{
	/* What a newcomer receives is not new to the others. What it sends may be, and
	 * the other side of the stream passes that on. */
	bool pass_on = readiness_is_synced(exchanges->host.readiness) || !outgoing;
	struct exchange *exchange;

	assert(table_count(&exchanges->by_stream) < exchanges->count_max);
	do
		exchanges->stream_next++;
	while (exchanges->stream_next == 0 ||
		table_find(&exchanges->by_stream, exchanges->stream_next) != NULL);
	exchange = exchange_new(
		&exchanges->host, exchanges->stream_next, address, outgoing, pass_on);
	table_put(&exchanges->by_stream, exchange->stream, exchange);
	return exchange;
}

static void
wake(struct exchanges *exchanges, const struct exchange *exchange)
{
	outputs_stream(exchanges->outputs, OUTPUT_STREAM_WAKE, exchange->stream, NULL);
}

static void
end(struct exchanges *exchanges, struct exchange *exchange)
{
	const struct exchange *removed =
		table_remove(&exchanges->by_stream, exchange->stream);

	assert(removed == exchange);
	busy_seed_on_end(exchanges, exchange);
	if (exchange->tunnel.partner != NULL)
		wake(exchanges, exchange->tunnel.partner);
	exchanges->size -= exchange->size;
	exchange_free(exchange);
}

static void
close_stream(struct exchanges *exchanges, struct exchange *exchange)
{
	outputs_stream(exchanges->outputs, OUTPUT_STREAM_CLOSE, exchange->stream, NULL);
	end(exchanges, exchange);
}

/* Returns the repair that this node has opened to this address, or NULL. */
static struct exchange *
find_open_to(const struct exchanges *exchanges, const struct address *address)
{
	size_t cursor = 0;
	struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (exchange->outgoing && exchange_repairs(exchange) &&
			address_equal(&exchange->peer.source.address, address))
			return exchange;
	return NULL;
}

bool
exchanges_are_open_with(const struct exchanges *exchanges, const struct member *member)
{
	size_t cursor = 0;
	const struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (exchange_peer(exchange) == member && exchange_repairs(exchange))
			return true;
	return false;
}

/* A peer can only hold up other repairs for as long as it delivers new records, except
 * the one that this node has chosen for its first sync. */
static bool
is_catching_up(const struct exchanges *exchanges, const struct exchange *exchange)
{
	const struct stream_sync *sync = exchange->stream_sync;
	uint64_t age_us = exchanges->host.now->mono_us - exchange->opened_us;

	return sync != NULL && !sync->heads_only && !sync->peer_done &&
	       age_us >= LONG_STREAM_US && exchange_is_moving(exchange) &&
	       ((exchange->outgoing &&
			!readiness_is_synced(exchanges->host.readiness)) ||
		       sync->gained_len >= age_us / GAINED_BYTE_US);
}

bool
exchanges_are_catching_up(const struct exchanges *exchanges, uint64_t record_count)
{
	size_t cursor = 0;
	const struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (is_catching_up(exchanges, exchange) &&
			exchange->state.record_count <= record_count)
			return true;
	return false;
}

uint64_t
exchanges_moving_until_us(const struct exchanges *exchanges)
{
	size_t cursor = 0;
	uint64_t until_us = 0;
	const struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (exchange->outgoing && exchange->begun &&
			exchange_repairs(exchange) &&
			exchange_stalls_at_us(exchange) > until_us)
			until_us = exchange_stalls_at_us(exchange);
	return until_us;
}

bool
exchanges_are_opening(const struct exchanges *exchanges)
{
	size_t cursor = 0;
	const struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (exchange->outgoing && !exchange->is_refused &&
			!exchange->tunnel.is_leg)
			return true;
	return false;
}

static struct exchange *
find_overdue(const struct exchanges *exchanges)
{
	uint64_t worst_us = 0;
	struct exchange *worst = NULL;
	size_t cursor = 0;
	struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL) {
		uint64_t us =
			exchange_overdue_us(exchange, exchanges->host.now->mono_us);

		if (us > worst_us) {
			worst_us = us;
			worst = exchange;
		}
	}
	return worst;
}

/* With all places taken, returns the exchange to end for one with that address: the one
 * that is most overdue, or else the oldest with the host that has the most, if this
 * leaves that host at least as many as the other. Returns NULL if nobody has to go. */
static struct exchange *
find_last(const struct exchanges *exchanges, const struct address *address)
{
	uint64_t now_us = exchanges->host.now->mono_us;
	struct shares shares = {0};
	size_t cursor = 0;
	struct exchange *last = find_overdue(exchanges);
	struct exchange *exchange;

	if (last != NULL)
		return last;
	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		shares_add_thing(&shares, address_host(&exchange->peer.source.address),
			1, now_us - exchange->opened_us, exchange);
	last = shares_find_last(&shares, address_host(address));
	shares_fini(&shares);
	return last;
}

/* Returns the exchange to end because all together take too much memory: the largest
 * one with the host that takes the most. Returns NULL if they do not. */
static struct exchange *
find_largest(const struct exchanges *exchanges)
{
	size_t record_count = table_count(&exchanges->host.store->by_hash);
	struct shares shares = {0};
	size_t cursor = 0;
	struct exchange *exchange;

	if (exchanges->size <= exchanges->size_max + SIZE_EACH * record_count)
		return NULL;
	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		shares_add_thing(&shares, address_host(&exchange->peer.source.address),
			exchange->size, exchange->size, exchange);
	exchange = shares_find_last(&shares, 0);
	shares_fini(&shares);
	assert(exchange != NULL);
	return exchange;
}

/* If all places are taken, ends an exchange for one with that address. Returns false if
 * nobody has to go. */
static bool
make_room(struct exchanges *exchanges, const struct address *address)
{
	struct exchange *last;

	if (table_count(&exchanges->by_stream) < exchanges->count_max)
		return true;
	last = find_last(exchanges, address);
	if (last == NULL)
		return false;
	exchanges->host.drops->counts[DROP_STREAM_LIMIT]++;
	close_stream(exchanges, last);
	return true;
}

/* Notes how much memory an exchange takes now, and ends some if it is too much. */
static void
note_size(struct exchanges *exchanges, struct exchange *exchange)
{
	size_t size = exchange_size(exchange);

	exchanges->size += size - exchange->size;
	exchange->size = size;
	while ((exchange = find_largest(exchanges)) != NULL) {
		exchanges->host.drops->counts[DROP_STREAM_LIMIT]++;
		close_stream(exchanges, exchange);
	}
}

/* Returns whether a stream can be opened to this member now. An operator who asks for a
 * comparison means that address. */
static bool
may_connect(
	struct exchanges *exchanges, const struct member *peer, const struct task *task)
{
	uint64_t now_us = exchanges->host.now->mono_us;

	if (peer == NULL || peer->answers || task->diff != NULL)
		return true;
	if (budget_is_spent(&exchanges->told, now_us))
		return false;
	budget_spend(&exchanges->told, 1, now_us);
	return true;
}

/* `peer` and `relay` may be NULL. */
static struct exchange *
start(struct exchanges *exchanges, const struct address *address,
	const struct member *peer, const struct member *relay, const struct task *task)
{
	struct exchange *exchange;

	if (!may_connect(exchanges, relay != NULL ? relay : peer, task) ||
		!make_room(exchanges, address))
		return NULL;
	exchange = add(exchanges, address, true);
	exchange_set_task(exchange, task);
	exchange->peer.source.member = peer == NULL ? 0 : peer->short_id;
	exchange->opened_to = peer == NULL ? 0 : peer->start;
	if (!readiness_is_synced(exchanges->host.readiness))
		self_send_member(
			exchanges->self, exchanges->host.members->self, address);
	if (relay != NULL)
		tunnel_through(exchange, relay);
	outputs_stream(exchanges->outputs, OUTPUT_STREAM_OPEN, exchange->stream,
		relay != NULL ? &relay->address : address);
	return exchange;
}

struct exchange *
exchanges_start(struct exchanges *exchanges, const struct address *address,
	const struct task *task)
{
	const struct exchange_host *host = &exchanges->host;
	const struct member *peer = members_find_at(host->members, address);

	return start(exchanges, address, peer,
		peer == NULL ? NULL
			     : tunnel_relay(host->members, peer, host->now->mono_us),
		task);
}

struct exchange *
exchanges_start_through(struct exchanges *exchanges, const struct member *member,
	const struct member *relay, const struct task *task)
{
	return start(exchanges, &member->address, member, relay, task);
}

static bool
open_once(struct exchanges *exchanges, const struct address *address, struct task task)
{
	if (find_open_to(exchanges, address) != NULL ||
		exchanges_start(exchanges, address, &task) == NULL)
		return false;
	exchanges->opened++;
	return true;
}

bool
exchanges_open(
	struct exchanges *exchanges, const struct address *address, size_t symbol_count)
{
	return open_once(
		exchanges, address, (struct task){.symbol_count = symbol_count});
}

void
exchanges_open_to_seed(struct exchanges *exchanges, const struct address *address,
	size_t symbol_count, uint64_t pinged_us, bool has_responded)
{
	struct exchange *open = find_open_to(exchanges, address);

	if (has_responded && open != NULL && open->task.is_blind && !open->begun &&
		!busy_seed_has_queued(open) && open->opened_us < pinged_us)
		close_stream(exchanges, open);
	(void)open_once(exchanges, address,
		(struct task){.symbol_count = symbol_count,
			.is_to_seed = true,
			.is_blind = !has_responded});
}

bool
exchanges_are_queued(const struct exchanges *exchanges, const struct address *address)
{
	const struct exchange *open = find_open_to(exchanges, address);

	return open != NULL && busy_seed_has_queued(open);
}

enum err
exchanges_accept(
	struct exchanges *exchanges, const struct address *from, uint32_t *ret_stream)
{
	if (!make_room(exchanges, from)) {
		exchanges->host.drops->counts[DROP_STREAM_LIMIT]++;
		return ERR_BUSY;
	}
	*ret_stream = add(exchanges, from, false)->stream;
	return ERR_OK;
}

void
exchanges_connected(struct exchanges *exchanges, uint32_t stream)
{
	struct exchange *exchange = table_find(&exchanges->by_stream, stream);

	if (exchange == NULL)
		return;
	exchange_begin(exchange);
	wake(exchanges, exchange);
}

/* Handles the end of a repair, when the peer has sent everything. A member that this
 * node could connect to is ready to receive records. */
static void
finish(struct exchanges *exchanges, const struct exchange *exchange)
{
	struct member *peer = exchange_peer(exchange);
	uint64_t now_us = exchanges->host.now->mono_us;

	assert(exchange->header_seen && exchange_peer_is_done(exchange));
	exchanges->done++;
	exchanges->fetched += exchange->outgoing;
	if (peer == NULL)
		return;
	/* A first host without a default route announces its loopback address. It sends
	 * a newcomer no writes until that has pinged it. */
	if (exchange->outgoing && address_is_loopback(&peer->address) &&
		!address_is_loopback(&exchange->peer.source.address))
		routes_on_address(exchanges->host.probes, peer,
			&exchange->peer.source.address, now_us);
	if (exchange->outgoing)
		roster_admit(exchanges->roster, peer);
	else if (peer->rtt_us == 0 && now_us < member_is_new_until_us(peer))
		probes_start(exchanges->host.probes, PROBE_MEASURE, peer, now_us);
	roster_on_reached(exchanges->roster, peer,
		now_us - exchange->opened_us <
			PROMPT_US + PROMPT_ROUND_TRIP_COUNT * exchange->round_trip_us,
		*exchanges->host.now);
	completion_on_exchange(exchanges, peer, exchange);
	pull_on_exchange(peer, exchange);
}

static void
count_drop(struct exchanges *exchanges, const struct exchange *exchange, enum err err)
{
	if (err == ERR_FOREIGN || err == ERR_VERSION)
		drop_count_stray(exchanges->host.drops,
			err == ERR_FOREIGN ? DROP_FOREIGN : DROP_VERSION,
			&exchange->peer.source.address, *exchanges->host.now);
	else if (err == ERR_DUPLICATE)
		exchanges->host.drops->counts[DROP_REFLECTED]++;
	else if (err != ERR_TOO_LARGE)
		exchanges->host.drops->counts[DROP_STREAM]++;
	else if (exchange->tunnel.is_leg)
		exchanges->host.drops->counts[DROP_STREAM_LIMIT]++;
}

/* A node that is joining does not pass on what it receives: the others have it. */
static void
note_newness(const struct exchanges *exchanges, struct exchange *exchange)
{
	if (!readiness_is_synced(exchanges->host.readiness) &&
		exchange->state.record_count > 1)
		exchange->peer.source.pass_on = false;
}

/* --- newcomers --- */

static bool
is_newcomer(const struct exchange *exchange)
{
	const struct member *peer = exchange_peer(exchange);

	return !exchange->outgoing &&
	       (peer == NULL || peer->awaited_us != 0 || !member_is_live(peer));
}

/* Extends the time of the group for another newcomer. */
static void
gather(struct exchanges *exchanges)
{
	uint64_t now_us = exchanges->host.now->mono_us;
	uint64_t latest_us;

	if (exchanges->gathered_at_us == DEADLINE_NONE)
		exchanges->gather_from_us = now_us;
	latest_us = exchanges->gather_from_us + GATHER_US;
	exchanges->gathered_at_us = now_us + GATHER_QUIET_US < latest_us
					    ? now_us + GATHER_QUIET_US
					    : latest_us;
}

/* Notes that a stream to or from the peer was connected. */
static void
note_established(const struct exchange *exchange)
{
	struct member *peer = exchange_peer(exchange);

	if (peer == NULL)
		return;
	peer->fails_streams = false;
	peer->no_streams = false;
	peer->is_proved = true;
	peer->answers |= exchange->outgoing && !exchange->tunnel.is_inside &&
			 address_equal(&peer->address, &exchange->peer.source.address);
}

/* Returns whether a peer begins a repair that would bring what another one is bringing
 * already. It tries again later, unless it depends on this one. */
static bool
is_redundant(const struct exchanges *exchanges, const struct exchange *exchange)
{
	return !exchange->outgoing && exchange->stream_sync != NULL &&
	       exchange_repairs(exchange) && !exchange->is_exact &&
	       exchange->state.synced &&
	       exchanges_are_catching_up(exchanges, exchange->state.record_count);
}

/* Returns whether a repair is better left to the other one. A node that is not synced
 * keeps the stream that it has chosen; race.h decides between two of those. */
static bool
gives_way(const struct exchanges *exchanges, const struct exchange *exchange,
	const struct exchange *other)
{
	const struct stream_sync *sync = exchange->stream_sync;

	if (!is_catching_up(exchanges, other))
		return false;
	if (!readiness_is_synced(exchanges->host.readiness))
		return !exchange->outgoing && other->outgoing && other->state.synced;
	return sync->known_len >= KNOWN_SIZE_MAX &&
	       other->stream_sync->gained_len > sync->gained_len;
}

/* Repairs that begin together pass is_redundant(). Returns whether this one has to end
 * because another brings the same records. */
static bool
is_overtaken(const struct exchanges *exchanges, const struct exchange *exchange)
{
	const struct stream_sync *sync = exchange->stream_sync;
	const struct exchange *other;
	size_t cursor = 0;

	if (sync == NULL || sync->heads_only || sync->peer_done || sync->is_exact ||
		sync->is_tapping || !exchange->state.synced)
		return false;
	while ((other = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (gives_way(exchanges, exchange, other))
			return true;
	return false;
}

static enum err
take(struct exchanges *exchanges, struct exchange *exchange, struct bytes bytes)
{
	bool was_comparing = exchange->stream_sync != NULL;
	bool was_known = exchange->header_seen;
	bool was_done = exchange_peer_is_done(exchange);
	enum err err = exchange_receive(exchange, bytes);
	bool has_rest = (exchange->call_number != 0 || exchange->tunnel.is_requested) &&
			buffer_len(&exchange->in) > 0;
	uint32_t stream = exchange->stream;

	/* The sync may be cut short, but its members stay known. */
	if (exchange->has_state)
		completion_on_state(exchanges, NULL, &exchange->state);
	if (!was_done && exchange_peer_is_done(exchange) && exchange_repairs(exchange))
		finish(exchanges, exchange);
	if (err != ERR_OK) {
		count_drop(exchanges, exchange, err);
		if (exchange->task.diff != NULL)
			state_diff_end(exchange->task.diff, err);
		end(exchanges, exchange);
		return err;
	}
	if (!was_known)
		note_established(exchange);
	tunnel_on_received(exchange);
	if ((exchange->call_number != 0 && !calls_take(exchanges, exchange)) ||
		(!was_comparing && is_redundant(exchanges, exchange)) ||
		is_overtaken(exchanges, exchange)) {
		end(exchanges, exchange);
		return ERR_NOT_FOUND;
	}
	if (exchange->tunnel.is_requested && !tunnel_accept(exchanges, exchange)) {
		if (table_find(&exchanges->by_stream, stream) != NULL)
			end(exchanges, exchange);
		return ERR_NOT_FOUND;
	}
	if (!was_known && exchange->header_seen && is_newcomer(exchange))
		gather(exchanges);
	note_newness(exchanges, exchange);
	wake(exchanges, exchange);
	/* What a leg receives is kept and sent by its partner. */
	if (exchange->tunnel.partner != NULL) {
		exchange = exchange->tunnel.partner;
		wake(exchanges, exchange);
	}
	note_size(exchanges, exchange);
	if (!has_rest)
		return ERR_OK;
	exchange = table_find(&exchanges->by_stream, stream);
	return exchange == NULL ? ERR_NOT_FOUND
				: take(exchanges, exchange, bytes_of(NULL, 0));
}

enum err
exchanges_receive(struct exchanges *exchanges, uint32_t stream, struct bytes bytes)
{
	struct exchange *exchange = table_find(&exchanges->by_stream, stream);
	uint64_t now_us = exchanges->host.now->mono_us;
	struct member *peer;

	if (exchange == NULL)
		return ERR_NOT_FOUND;
	peer = members_find(exchanges->host.members, exchange->peer.source.member);
	if (peer != NULL) {
		sync_member_edit(peer)->streamed_us = now_us;
		/* TCP cannot keep sending without receiving. The first bytes of a
		 * tunnel are the relay's. */
		if (exchange->tunnel.hop == 0 || exchange->header_seen)
			peer->deaf_us = 0;
	}
	if (exchange->outgoing && !exchange->begun) {
		exchange->round_trip_us = now_us - exchange->opened_us;
		if (exchange->heard_us == 0)
			exchange->connect_us = exchange->round_trip_us;
	}
	if (exchange->begun && now_us - exchange->opened_us >= LONG_STREAM_US)
		exchanges->busy_us = now_us;
	exchanges->bytes_in += bytes.len;
	exchange->received_len += bytes.len;
	exchange->heard_us = now_us;
	patience_extend(&exchange->patience,
		bytes.len == 0 ? PATIENCE_SEGMENT_SIZE : bytes.len, now_us);
	return bytes.len == 0 ? ERR_OK : take(exchanges, exchange, bytes);
}

/* --- speaking --- */

/* Keeps back the records for a newcomer until its group is complete. */
static void
hold_back(const struct exchanges *exchanges, struct exchange *exchange)
{
	if (exchange->stream_sync == NULL || exchange->is_gathered)
		return;
	exchange->is_gathered =
		exchanges->gathered_at_us == DEADLINE_NONE || !is_newcomer(exchange);
	exchange->stream_sync->is_held = !exchange->is_gathered;
}

size_t
exchanges_fill(struct exchanges *exchanges, uint32_t stream, uint8_t *data, size_t size)
{
	struct exchange *exchange = table_find(&exchanges->by_stream, stream);
	size_t len;

	if (exchange == NULL)
		return 0;
	hold_back(exchanges, exchange);
	len = exchange_fill(exchange, data, size);
	assert(len <= size);
	patience_extend(&exchange->patience, len, exchanges->host.now->mono_us);
	exchanges->bytes_out += len;
	crossings_count(exchanges->host.crossings, exchange_peer(exchange), len);
	if (exchange_is_done(exchange))
		close_stream(exchanges, exchange);
	else
		note_size(exchanges, exchange);
	return len;
}

void
exchanges_abort(struct exchanges *exchanges, uint32_t stream)
{
	struct exchange *exchange = table_find(&exchanges->by_stream, stream);

	assert(exchange != NULL && exchange->outgoing);
	close_stream(exchanges, exchange);
}

void
exchanges_closed(struct exchanges *exchanges, uint32_t stream)
{
	struct exchange *exchange = table_find(&exchanges->by_stream, stream);

	if (exchange == NULL)
		return;
	busy_seed_on_end(exchanges, exchange);
	if (!calls_on_refused(exchanges, exchange))
		return;
	tunnel_on_failed(exchange);
	exchanges->host.drops->counts[DROP_STREAM_CUT] += exchange_is_cut(exchange);
	if (exchange->task.fetch != NULL && exchange->header_seen)
		exchange->task.fetch->denied = !exchange->transfer->answered;
	end(exchanges, exchange);
}

/* Returns an exchange that was interrupted; NULL if there is none. */
static struct exchange *
next_to_go_on(const struct exchanges *exchanges)
{
	size_t cursor = 0;
	struct exchange *exchange;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (exchange->goes_on)
			return exchange;
	return NULL;
}

static void
end_gathering(struct exchanges *exchanges)
{
	size_t cursor = 0;
	const struct exchange *exchange;

	assert(exchanges->gathered_at_us != DEADLINE_NONE);
	exchanges->gathered_at_us = DEADLINE_NONE;
	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (!exchange->is_gathered)
			wake(exchanges, exchange);
}

static uint64_t
due_us(const struct exchange *exchange)
{
	uint64_t end_us = exchange->opened_us + DIFF_TIME_US;
	uint64_t stall_us;

	if (!exchange->begun || exchange->task.diff == NULL)
		return calls_due_us(exchange);
	stall_us = exchange_stalls_at_us(exchange);
	return stall_us > end_us ? stall_us : end_us;
}

/* Returns the exchange that has waited too long for its peer first, or will; NULL if
 * there is none. */
static struct exchange *
next_due(const struct exchanges *exchanges)
{
	size_t cursor = 0;
	struct exchange *exchange;
	struct exchange *first = NULL;
	uint64_t first_us = DEADLINE_NONE;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (due_us(exchange) < first_us) {
			first = exchange;
			first_us = due_us(exchange);
		}
	return first;
}

void
exchanges_tick(struct exchanges *exchanges, struct now now)
{
	struct exchange *exchange = next_to_go_on(exchanges);

	if (exchange != NULL) {
		exchange->goes_on = false;
		wake(exchanges, exchange);
	}
	if (now.mono_us >= exchanges->gathered_at_us)
		end_gathering(exchanges);
	while ((exchange = next_due(exchanges)) != NULL &&
		now.mono_us >= due_us(exchange)) {
		if (!exchange->begun) {
			calls_continue(exchanges, exchange);
			continue;
		}
		assert(exchange->task.diff != NULL);
		state_diff_end(exchange->task.diff, ERR_TIMEOUT);
		exchanges_abort(exchanges, exchange->stream);
	}
}

uint64_t
exchanges_deadline(const struct exchanges *exchanges)
{
	const struct exchange *exchange = next_due(exchanges);
	uint64_t deadline_us = exchange == NULL ? DEADLINE_NONE : due_us(exchange);

	if (next_to_go_on(exchanges) != NULL)
		return exchanges->host.now->mono_us;
	return exchanges->gathered_at_us < deadline_us ? exchanges->gathered_at_us
						       : deadline_us;
}

void
exchanges_check(const struct exchanges *exchanges)
{
	size_t cursor = 0;
	size_t size = 0;
	const struct exchange *exchange;

	table_check(&exchanges->by_stream);
	assert(table_count(&exchanges->by_stream) <= exchanges->count_max);
	assert(exchanges->gather_from_us <= exchanges->gathered_at_us);
	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL) {
		assert(table_find(&exchanges->by_stream, exchange->stream) == exchange);
		exchange_check(exchange);
		size += exchange->size;
	}
	assert(exchanges->size == size);
}

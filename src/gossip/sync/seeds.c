/* SPDX-License-Identifier: MIT */
#include "gossip/sync/seeds.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "base/now.h"
#include "base/shares.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/remembered.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/state/readiness.h"
#include "gossip/sync/busy_seed.h"
#include "gossip/sync/stream_sync.h"
#include "gossip/types.h"

/* A seed that is contacted becomes a member within so many round trips. */
#define CONTACT_RTT_COUNT 5

/* How long to wait for one seed before the next is asked, and how long seeds have to
 * become known as members before they are contacted, too. */
#define ANSWER_US (300 * MS_US)
#define ANSWER_ROUND_TRIP_COUNT 3
#define SETTLE_US (1 * SECOND_US)

/* The size of the first sketch for comparing a restored state, and for a node that
 * probably has the same state. */
#define RESTORED_SYMBOL_COUNT 256
#define REDIAL_SYMBOL_COUNT 8

/* How many streams a synced node opens to silent addresses at a time. */
#define SILENT_COUNT_MAX 4

/* How many missing addresses a quick lookup pings. */
#define QUICK_COUNT_MAX 2

void
seeds_init(struct seeds *seeds, const struct settings *settings,
	struct exchanges *exchanges, struct prng *prng)
{
	*seeds = (struct seeds){
		.settings = settings,
		.exchanges = exchanges,
		.prng = prng,
	};
}

void
seeds_fini(struct seeds *seeds)
{
	free(seeds->items);
}

static const struct members *
members_of(const struct seeds *seeds)
{
	return seeds->exchanges->host.members;
}

static uint64_t
now_us(const struct seeds *seeds)
{
	return seeds->exchanges->host.now->mono_us;
}

/* --- the table --- */

static struct seed *
find(struct seeds *seeds, const struct address *address)
{
	for (size_t i = 0; i < seeds->count; i++)
		if (address_equal(&seeds->items[i].address, address))
			return &seeds->items[i];
	return NULL;
}

static struct seed *
find_first(struct seeds *seeds, enum seed_state state)
{
	for (size_t i = 0; i < seeds->count && seeds->state_count[state] != 0; i++)
		if (seeds->items[i].state == state)
			return &seeds->items[i];
	return NULL;
}

static void
set_state(struct seeds *seeds, struct seed *seed, enum seed_state state)
{
	seeds->state_count[seed->state]--;
	seeds->state_count[state]++;
	seed->state = state;
}

static void
remove_seed(struct seeds *seeds, struct seed *seed)
{
	size_t after = --seeds->count - (size_t)(seed - seeds->items);

	seeds->state_count[seed->state]--;
	memmove(seed, seed + 1, after * sizeof(*seed));
}

/* Returns the copy at the end of the table, or NULL if there is no room. */
static struct seed *
append(struct seeds *seeds, struct seed seed)
{
	if (seeds->count == SEED_COUNT_MAX) {
		struct seed *tried = find_first(seeds, SEED_TRIED);

		if (tried == NULL)
			tried = find_first(seeds, SEED_SILENT);
		if (tried == NULL)
			return NULL;
		remove_seed(seeds, tried);
	}
	seeds->items = mem_grow(seeds->items, seeds->count, &seeds->size, sizeof(seed));
	seeds->items[seeds->count] = seed;
	seeds->state_count[seed.state]++;
	return &seeds->items[seeds->count++];
}

/* Ends an attempt. A listed address then queues behind the others. */
static void
finish(struct seeds *seeds, struct seed *seed)
{
	struct seed copy = *seed;

	remove_seed(seeds, seed);
	copy.state = SEED_TRIED;
	if (copy.kind == SEED_LISTED)
		append(seeds, copy);
}

/* Whether this node has joined in a mass join. It then leaves alone the seeds that are
 * members: they have enough to do, and any member can serve its sync. */
static bool
is_one_of_many(const struct seeds *seeds)
{
	return seeds->exchanges->fetched != 0 &&
	       mass_join_is_on(members_of(seeds), now_us(seeds));
}

/* Returns the live member that answered last at this address, or NULL. In a mass join a
 * seed may be too busy for pings, so it suffices that a member has the address. */
static const struct member *
member_at(const struct seeds *seeds, const struct seed *seed)
{
	const struct member *member =
		members_find_start(members_of(seeds), seed->start);

	if (member == NULL && is_one_of_many(seeds))
		return members_find_at(members_of(seeds), &seed->address);
	return member != NULL && member_is_live(member) ? member : NULL;
}

/* --- lookups --- */

void
seeds_look_up(struct seeds *seeds, bool is_quick)
{
	for (size_t i = seeds->count; i-- > 0;)
		if (seeds->items[i].state == SEED_TRIED &&
			seeds->items[i].lookup != seeds->lookup.number)
			remove_seed(seeds, &seeds->items[i]);
	seeds->lookup.number++;
	seeds->lookup.done_count = 0;
	seeds->lookup.has_failed = false;
	seeds->lookup.is_quick = is_quick;
	seeds->lookup.is_behind = seeds->state_count[SEED_NEW] != 0;
	seeds->lookup.quick_left = QUICK_COUNT_MAX;
	outputs_bytes(seeds->exchanges->outputs, OUTPUT_RESOLVE, bytes_of(NULL, 0));
}

/* Of many missing addresses a quick lookup takes those that were tried longest ago. */
static bool
takes_quickly(struct seeds *seeds, const struct seed *seed)
{
	size_t older_count = 0;

	if (seeds->lookup.quick_left == 0 || member_at(seeds, seed) != NULL)
		return false;
	for (const struct seed *other = seeds->items; other < seed; other++)
		older_count +=
			other->state == SEED_TRIED && member_at(seeds, other) == NULL;
	if (older_count >= seeds->lookup.quick_left)
		return false;
	seeds->lookup.quick_left--;
	return true;
}

static bool
spares_members(const struct seeds *seeds)
{
	return readiness_is_synced(seeds->exchanges->host.readiness) ||
	       is_one_of_many(seeds);
}

/* Whether failure detection would notice that another node has taken the address. */
static bool
is_probed(const struct seeds *seeds, const struct seed *seed)
{
	const struct member *member = member_at(seeds, seed);

	return spares_members(seeds) && member != NULL &&
	       members_of(seeds)->live_count > 1 && member->state == MEMBER_ALIVE &&
	       address_equal(&seed->address, &member->told[0]);
}

static void
take_listed(struct seeds *seeds, const struct address *address, bool is_configured)
{
	bool is_quick = is_configured && seeds->lookup.is_quick;
	struct seed *seed = find(seeds, address);

	if (seed == NULL)
		seed = append(seeds, (struct seed){.address = *address});
	if (seed == NULL)
		return;
	seed->kind = SEED_LISTED;
	seed->lookup = seeds->lookup.number;
	if ((is_configured && is_probed(seeds, seed)) ||
		exchanges_are_queued(seeds->exchanges, address))
		return;
	/* One that waits for its stream may have started since, but those that were
	 * never pinged come first. */
	if ((seed->state == SEED_SILENT && !seeds->lookup.is_behind) ||
		(seed->state == SEED_TRIED &&
			(!is_quick || takes_quickly(seeds, seed)))) {
		seed->is_quick = is_quick && seed->state == SEED_TRIED;
		set_state(seeds, seed, SEED_NEW);
	}
}

void
seeds_on_resolved(struct seeds *seeds, const struct address *addresses, size_t count)
{
	size_t seed_count = seeds->settings->seed_count;

	/* What comes after the configured seeds is from `rumor join`. */
	for (size_t i = 0; i < count; i++)
		take_listed(
			seeds, &addresses[i], seeds->lookup.done_count < seed_count);
	seeds->lookup.done_count++;
	seeds->lookup.has_failed |= count == 0;
	if (seeds->lookup.has_failed || seeds->lookup.done_count >= seed_count)
		seeds->is_resolved = !seeds->lookup.has_failed;
}

/* Returns whether the last lookup has returned the address, or may still do so. */
static bool
is_current(const struct seeds *seeds, const struct seed *seed)
{
	return seed->kind == SEED_LISTED &&
	       (seed->lookup == seeds->lookup.number ||
		       seeds->lookup.done_count < seeds->settings->seed_count);
}

bool
seeds_are_self(const struct seeds *seeds)
{
	for (size_t i = 0; i < seeds->count; i++)
		if (is_current(seeds, &seeds->items[i]) &&
			seeds->items[i].start != members_of(seeds)->self->start)
			return false;
	return seeds->settings->seed_count == 0 || seeds->is_resolved;
}

uint64_t
seeds_round_trip_us(const struct seeds *seeds)
{
	const struct member *member =
		members_find_start(members_of(seeds), seeds->tried_start);

	return member != NULL && member->rtt_us != 0
		       ? min(seeds->round_trip_us, member->rtt_us)
		       : seeds->round_trip_us;
}

bool
seeds_are_pending(const struct seeds *seeds, uint64_t now_us)
{
	for (size_t i = 0; i < seeds->count; i++)
		if (seeds->items[i].state < SEED_SILENT &&
			members_find_at(members_of(seeds), &seeds->items[i].address) ==
				NULL)
			return true;
	if (seeds->late_start != 0 &&
		members_find_start(members_of(seeds), seeds->late_start) == NULL)
		return true;
	return (seeds->settings->seed_count != 0 && !seeds->is_resolved) ||
	       now_us - seeds->tried_us <
		       CONTACT_RTT_COUNT * seeds_round_trip_us(seeds);
}

/* While no peer is lost, an address without an answer is usually one that this host
 * cannot reach at all. */
bool
seeds_are_missing(const struct seeds *seeds)
{
	bool is_any_missing = !seeds->is_resolved;
	bool is_any_live = false;

	if (seeds->settings->seed_count == 0)
		return false;
	for (size_t i = 0; i < seeds->count; i++) {
		if (!is_current(seeds, &seeds->items[i]))
			continue;
		if (member_at(seeds, &seeds->items[i]) != NULL)
			is_any_live = true;
		else
			is_any_missing = true;
	}
	return !is_any_live ||
	       (is_any_missing && remembered_sought_count(members_of(seeds)) != 0);
}

bool
seeds_are_tried(const struct seeds *seeds)
{
	return seeds->lookup.done_count >= seeds->settings->seed_count &&
	       seeds->state_count[SEED_TRIED] == seeds->count &&
	       !exchanges_are_opening(seeds->exchanges);
}

/* --- other addresses --- */

/* Returns false if there are too many hints, and none gives way to that address. */
static bool
make_room_for_hint(struct seeds *seeds, const struct address *address)
{
	struct shares shares = {0};
	struct seed *last = NULL;
	size_t count = 0;

	for (size_t i = 0; i < seeds->count; i++) {
		struct seed *seed = &seeds->items[i];

		if (seed->kind != SEED_HINT)
			continue;
		shares_add_thing(&shares, address_host(&seed->address), 1, 0, seed);
		count++;
	}
	if (count >= HINT_COUNT_MAX)
		last = shares_find_last(&shares, address_host(address));
	shares_fini(&shares);
	if (last != NULL)
		remove_seed(seeds, last);
	return count < HINT_COUNT_MAX || last != NULL;
}

void
seeds_try(struct seeds *seeds, const struct address *address, enum seed_kind kind)
{
	struct seed *seed = find(seeds, address);

	assert(kind != SEED_LISTED);
	if (seed != NULL && (seed->state == SEED_TRIED || seed->state == SEED_SILENT)) {
		seed->is_quick = kind == SEED_HINT && seed->state == SEED_TRIED;
		set_state(seeds, seed, SEED_NEW);
	} else if (seed == NULL &&
		   (kind != SEED_HINT || make_room_for_hint(seeds, address))) {
		append(seeds, (struct seed){.address = *address, .kind = kind});
	}
}

/* Returns whether a node that is not synced has nobody to sync from but a stranger. */
static bool
needs_stranger(const struct seeds *seeds)
{
	const struct readiness *readiness = seeds->exchanges->host.readiness;

	return members_of(seeds)->live_count == 1 ||
	       (!readiness_is_initialized(readiness) && readiness->knows_cluster &&
		       !exchanges_are_opening(seeds->exchanges));
}

/* A newcomer can ping before its member record arrives here. So it is only contacted
 * after a moment, if it is still unknown then. */
void
seeds_on_stranger(struct seeds *seeds, const struct address *address)
{
	bool is_synced = readiness_is_synced(seeds->exchanges->host.readiness);

	if (members_are_full(members_of(seeds)) ||
		(!is_synced && !needs_stranger(seeds)))
		return;
	if (is_synced && seeds->count == seeds->state_count[SEED_TRIED])
		seeds->tried_us = now_us(seeds);
	seeds_try(seeds, address, SEED_HINT);
}

/* --- contact --- */

void
seeds_on_answer(struct seeds *seeds, const struct address *address, uint64_t start)
{
	struct seed *seed = find(seeds, address);

	if (seed == NULL && start != 0)
		seeds->late_start = start;
	if (seed == NULL)
		return;
	seed->start = start;
	seed->round_trip_us = start == 0 ? 0 : now_us(seeds) - seed->asked_us;
	if (start == members_of(seeds)->self->start ||
		(start == 0 && (seed->kind == SEED_HINT || seed->is_quick)))
		finish(seeds, seed);
	else
		set_state(seeds, seed, start == 0 ? SEED_SILENT : SEED_ANSWERED);
}

size_t
seeds_symbol_count(const struct seeds *seeds)
{
	return seeds->is_restored && readiness_is_initialized(
					     seeds->exchanges->host.readiness)
		       ? RESTORED_SYMBOL_COUNT
		       : EXCHANGE_TELL;
}

/* Returns whether the address leads to a live member of which it is not the own. */
static bool
is_alias(const struct seeds *seeds, const struct seed *seed)
{
	const struct member *member = member_at(seeds, seed);

	return member != NULL && is_current(seeds, seed) &&
	       !address_is_loopback(&seed->address) &&
	       !address_equal(&seed->address, &member->told[0]);
}

void
seeds_redial(struct seeds *seeds)
{
	const struct seed *chosen = NULL;
	size_t count = 0;

	for (size_t i = 0; i < seeds->count; i++)
		if (is_alias(seeds, &seeds->items[i]) &&
			prng_below(seeds->prng, ++count) == 0)
			chosen = &seeds->items[i];
	if (chosen != NULL)
		(void)exchanges_open(seeds->exchanges, &chosen->address,
			readiness_is_synced(seeds->exchanges->host.readiness)
				? REDIAL_SYMBOL_COUNT
				: seeds_symbol_count(seeds));
}

/* Pings new addresses. The first is random, so that nodes that join at the same time do
 * not all fetch the state from the same seed. */
static void
ask(struct seeds *seeds)
{
	struct seed *batch[SEED_ASKED_COUNT_MAX];
	size_t room = SEED_ASKED_COUNT_MAX - seeds->state_count[SEED_ASKED];
	size_t count = 0;
	size_t first;

	for (size_t i = 0; i < seeds->count && count < room; i++)
		if (seeds->items[i].state == SEED_NEW)
			batch[count++] = &seeds->items[i];
	if (count == 0)
		return;
	first = (size_t)prng_below(seeds->prng, count);
	for (size_t i = 0; i < count; i++) {
		struct seed *seed = batch[(first + i) % count];

		set_state(seeds, seed, SEED_ASKED);
		seed->asked_us = now_us(seeds);
		probes_ask(seeds->exchanges->host.probes, &seed->address,
			seed->is_quick || busy_seed_find(seeds->exchanges) != NULL,
			now_us(seeds));
	}
}

/* While this node is joining, members from before the start do not count as known,
 * because they may have more than it has. */
static bool
is_known(const struct seeds *seeds, const struct seed *seed)
{
	const struct exchanges *exchanges = seeds->exchanges;
	bool from_before = seeds->is_restored && !spares_members(seeds) &&
			   !exchanges->completion.is_rejecting;

	return !from_before && member_at(seeds, seed) != NULL;
}

/* Returns when a node that is joining may contact the next address: the state should
 * not come from several at once, unless connecting takes long or the sync stalls. */
static uint64_t
next_contact_us(const struct seeds *seeds)
{
	uint64_t moving_us = exchanges_moving_until_us(seeds->exchanges);
	uint64_t answer_us = seeds->tried_us + ANSWER_US +
			     ANSWER_ROUND_TRIP_COUNT * seeds_round_trip_us(seeds);

	if (!exchanges_are_opening(seeds->exchanges))
		return 0;
	if (seeds->state_count[SEED_ANSWERED] == 0 &&
		answer_us < busy_seed_pause_until_us(seeds->exchanges))
		answer_us = busy_seed_pause_until_us(seeds->exchanges);
	return moving_us > answer_us ? moving_us : answer_us;
}

/* Contacts unknown nodes, before silent addresses. A node that is joining contacts one
 * at a time. */
static void
contact(struct seeds *seeds)
{
	size_t silent_left = SILENT_COUNT_MAX;

	while (silent_left > 0) {
		struct seed *seed = find_first(seeds, SEED_ANSWERED);

		if (seed == NULL)
			seed = find_first(seeds, SEED_SILENT);
		if (seed == NULL ||
			(!readiness_is_synced(seeds->exchanges->host.readiness) &&
				now_us(seeds) < next_contact_us(seeds)))
			return;
		silent_left -= seed->state == SEED_SILENT;
		if (!is_known(seeds, seed)) {
			seeds->tried_us = now_us(seeds);
			seeds->tried_start = seed->start;
			seeds->round_trip_us = seed->round_trip_us;
			exchanges_open_to_seed(seeds->exchanges, &seed->address,
				seeds_symbol_count(seeds), seed->asked_us,
				seed->state == SEED_ANSWERED);
		}
		finish(seeds, seed);
	}
}

/* A synced node first gives unknown seeds some time to become known. */
uint64_t
seeds_deadline(const struct seeds *seeds)
{
	const size_t *counts = seeds->state_count;
	bool can_ask =
		counts[SEED_NEW] != 0 && counts[SEED_ASKED] < SEED_ASKED_COUNT_MAX;

	if (!can_ask && counts[SEED_ANSWERED] + counts[SEED_SILENT] == 0)
		return DEADLINE_NONE;
	if (readiness_is_synced(seeds->exchanges->host.readiness))
		return seeds->tried_us + SETTLE_US;
	return can_ask ? 0 : next_contact_us(seeds);
}

void
seeds_tick(struct seeds *seeds)
{
	if (now_us(seeds) < seeds_deadline(seeds))
		return;
	ask(seeds);
	contact(seeds);
}

void
seeds_check(const struct seeds *seeds)
{
	size_t counts[SEED_STATE_COUNT] = {0};

	assert(seeds->count <= SEED_COUNT_MAX);
	for (size_t i = 0; i < seeds->count; i++)
		counts[seeds->items[i].state]++;
	assert(memcmp(counts, seeds->state_count, sizeof(counts)) == 0);
	assert(counts[SEED_ASKED] <= SEED_ASKED_COUNT_MAX);
}

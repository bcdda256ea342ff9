/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/merge.h"

#include <assert.h>
#include <string.h>

#include "base/bytes.h"
#include "base/pack.h"
#include "gossip/broadcast/plumtree.h"
#include "gossip/membership/hearsay.h"
#include "gossip/membership/members.h"
#include "gossip/outbox.h"
#include "gossip/state/hlc.h"
#include "gossip/state/key.h"
#include "gossip/state/news.h"
#include "gossip/state/own_writes.h"
#include "gossip/state/owners.h"
#include "gossip/types.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/message.h"

/* A record that came past the overlay, or from another zone, starts its way over the
 * overlay here. */
static uint8_t
hops_here(const struct source *source)
{
	assert(source->hops <= WIRE_HOPS_MAX);
	if (source->streamed || source->course == COURSE_ACROSS)
		return 0;
	return source->hops == WIRE_HOPS_MAX ? WIRE_HOPS_MAX
					     : (uint8_t)(source->hops + 1);
}

/* The fact of this node that the record would delete, or replace with a value written
 * under another id. NULL when there is none. */
static const struct record *
find_contradicted(const struct merge *merge, const struct record_view *view)
{
	const struct member *self = merge->members->self;
	const struct record *held;

	if (view->kind != RECORD_FACT || view->writer == self->short_id ||
		!bytes_equal(key_owner_name(view->key), bytes_of_string(self->name)))
		return NULL;
	held = store_find(merge->store, SPACE_KEYS, view->key);
	if (held == NULL || held->writer != self->short_id || held->stamp > view->stamp)
		return NULL;
	return held;
}

/* Whether the record is a later write of this host than the fact that it holds, as
 * after a restore from a backup or a snapshot. */
static bool
is_later_write(const struct merge *merge, const struct record_view *view,
	const struct record *held)
{
	const struct member *writer = members_find(merge->members, view->writer);

	return view->stamp >= held->terms->defended_below &&
	       (view->deleted || writer == NULL ||
		       strcmp(writer->name, merge->members->self->name) == 0);
}

/* Refuses a record that contradicts a fact of this node, and writes the later of the
 * two values as its own. The stamp is only just higher, so that any later write wins.
 */
static bool
is_refuted(struct merge *merge, const struct record_view *view, struct now now)
{
	const struct record *held = find_contradicted(merge, view);
	const struct member *namesake;
	bool is_later;

	if (held == NULL)
		return false;
	assert(held->kind == RECORD_FACT);
	is_later = is_later_write(merge, view, held);
	if (is_later && (view->deleted || (view->life_ms != 0 && view->left_ms == 0)))
		return false;
	namesake = members_find_namesake(merge->members, merge->members->self);
	if (namesake == NULL) {
		struct record_view own =
			is_later ? *view : record_view(merge->store, held);

		own.writer = held->writer;
		own.stamp = view->stamp + (view->stamp != UINT64_MAX);
		own_write_again(merge->own_writes, &own, now);
	}
	/* A namesake that was never heard may be what an earlier installation has left.
	 * When that is known to be dead, the record is offered again. */
	return namesake == NULL || namesake->heard_us == 0;
}

/* Of members that only others tell of, so many times as many records are taken as there
 * may be members, and twice that of those that speak for themselves. So new nodes are
 * heard, whatever one that was taken over has written or invented. */
#define MEMBERS_FACTOR 4

static bool
can_take(const struct merge *merge, const struct record_view *view,
	const struct member_info *info, const struct source *source)
{
	size_t count_max = MEMBERS_FACTOR * merge->settings->member_count_max;

	if (view->kind != RECORD_MEMBER)
		return store_can_take(merge->store, view);
	if (info->start == source->start)
		count_max *= 2;
	return view->deleted || merge->store->live_count[SPACE_MEMBERS] < count_max ||
	       store_find(merge->store, SPACE_MEMBERS, view->key) != NULL;
}

/* Stores the death that would have followed this record, had it come in time. The
 * member gets it to refute, and the sender because its record now loses. */
static void
store_as_death(const struct merge *merge, const struct record_view *view,
	struct member_info info, struct now now)
{
	uint8_t value[MEMBER_INFO_LEN_MAX];
	struct writer writer = writer_of(value, sizeof(value));
	struct record_view death = *view;

	info.claim = CLAIM_DEAD;
	member_info_write(&writer, &info);
	assert(!writer.failed);
	death.value = writer_bytes(&writer);
	death.stamp++;
	death.life_ms = death.left_ms = hearsay_death_ttl_ms(merge->settings, false);
	if (store_apply(merge->store, &death, store_hash(merge->store, &death)) !=
		STORE_APPLIED)
		return;
	roster_take(merge->roster, &death, false, now);
	outbox_put_record(
		merge->roster->probes->outbox, &info.address, &death, 0, COURSE_WIDE);
}

static bool
is_doubtful(const struct merge *merge, const struct record_view *view,
	const struct member_info *info, const struct source *source, struct now now)
{
	const struct hearsay hearsay = {.view = view,
		.info = info,
		.sender = source->member,
		.sender_start = source->start,
		.is_broadcast = !source->streamed};

	if (view->kind != RECORD_MEMBER)
		return false;
	if (hearsay_doubt_return(merge->roster->probes, &hearsay, now))
		store_as_death(merge, view, *info, now);
	return hearsay_challenge(merge->roster->probes, &hearsay, now.mono_us);
}

enum store_result
merge_record(struct merge *merge, const struct record_view *view, uint64_t hash,
	const struct source *source, struct now now)
{
	struct member_info info = {0};
	enum store_result result;
	bool is_hearsay;
	bool is_news;

	if (!record_is_sound(view, &info)) {
		merge->drops->counts[DROP_RECORD]++;
		return STORE_REFUSED;
	}
	hlc_observe(merge->hlc, view->stamp);
	if (!can_take(merge, view, &info, source)) {
		merge->rejected_keys += view->kind != RECORD_MEMBER;
		drop_count_stray(merge->drops, DROP_FLOOD, &source->address, now);
		return STORE_REFUSED;
	}
	if (is_refuted(merge, view, now) ||
		is_doubtful(merge, view, &info, source, now))
		return STORE_REFUSED;
	merge->is_broadcast = !source->streamed;
	result = store_apply(merge->store, view, hash);
	if (result == STORE_KNOWN)
		merge->duplicates++;
	if (result != STORE_APPLIED)
		return result;
	merge->applied++;
	if (source->streamed)
		plumtree_on_streamed(merge->plumtree, hash);
	/* A node that was cut off takes all others for dead. So when the state of
	 * another node says that a member is dead, that is asked before anybody else is
	 * told. */
	is_hearsay = source->streamed && info.claim == CLAIM_DEAD;
	if (source->pass_on && !is_hearsay)
		news_add(merge->news, &(struct news){.hash = hash,
					      .from = source->member,
					      .hops = hops_here(source),
					      .course = source->course == COURSE_ACROSS
								? COURSE_WITHIN
								: source->course});
	/* Of what comes past the overlay only what a node says of itself is news. The
	 * rest is old: it was part of the state of the sender. */
	is_news = source->pass_on && (!source->streamed || info.start == source->start);
	if (view->kind == RECORD_MEMBER)
		roster_take(merge->roster, view, is_news, now);
	return STORE_APPLIED;
}

/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/plumtree.h"

#include <assert.h>
#include <stdcountof.h>

#include "base/heap.h"
#include "base/now.h"
#include "gossip/broadcast/broadcast_member.h"
#include "gossip/broadcast/congestion.h"
#include "gossip/broadcast/source.h"
#include "gossip/broadcast/stripes.h"
#include "gossip/membership/borders.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/settings.h"
#include "gossip/state/news.h"
#include "gossip/state/store.h"
#include "wire/limits.h"
#include "wire/record.h"

/* One PRUNE answers a burst of duplicates. It may be lost, so duplicates after this
 * time are answered again. */
#define PRUNE_INTERVAL_US (20 * MS_US)

/* How long a link between members of the tree stays eager after a GRAFT. This outlasts
 * the detection of a crash, which repairs the tree. */
#define GRAFTED_US (5 * SECOND_US)

/* How many turns of pushing may follow each other without a wait. */
#define FORWARD_BURST_COUNT 16

/* For how long this node gives others more time after its own records had to wait, and
 * at how many nodes on the way a record may have to wait. */
#define CROWDED_US (200 * MS_US)
#define CROWDED_HOP_COUNT 10

/* How long to wait at least for an announced record while nothing is lost. */
#define QUIET_PATIENCE_US (20 * MS_US)

/* What a question costs that a member has caused by an announcement: as much as a
 * packet of its own. */
#define QUESTION_SIZE 100

void
plumtree_init(struct plumtree *plumtree, const struct settings *settings,
	const struct store *store, struct members *members, struct overlay *overlay,
	struct outbox *outbox, struct news_list *news)
{
	*plumtree = (struct plumtree){
		.settings = settings,
		.store = store,
		.members = members,
		.overlay = overlay,
		.outbox = outbox,
		.news = news,
		.arrivals.members = members,
	};
	lazy_push_init(&plumtree->lazy_push, settings, store, overlay, outbox,
		&plumtree->recent);
	demand_init(&plumtree->demand);
	pacing_init(
		&plumtree->pacing, settings, store, members, outbox, &plumtree->recent);
	missing_init(&plumtree->missing, settings, members);
}

void
plumtree_fini(struct plumtree *plumtree)
{
	arrivals_fini(&plumtree->arrivals);
	missing_fini(&plumtree->missing);
	lazy_push_fini(&plumtree->lazy_push);
	pacing_fini(&plumtree->pacing);
}

static bool
is_congested(const struct plumtree *plumtree, uint64_t now_us)
{
	return congestion_is_present(&plumtree->missing.congestion, now_us);
}

/* Returns whether missing records point to an overload, and not to random loss. */
static bool
is_strained(const struct plumtree *plumtree, uint64_t now_us)
{
	return pacing_is_busy(&plumtree->pacing, now_us) ||
	       is_congested(plumtree, now_us);
}

/* --- who has what --- */

static void
note_had(struct plumtree *plumtree, const struct neighbour *neighbour, uint64_t hash)
{
	if (neighbour != NULL)
		recent_note_had(&plumtree->recent, hash,
			(size_t)(neighbour - plumtree->overlay->neighbours));
}

/* When neighbours have changed, `recent` numbers them anew. Invalidates pointers to
 * neighbours. */
static void
see_changes(struct plumtree *plumtree)
{
	overlay_refresh(plumtree->overlay);
	if (plumtree->change_count == plumtree->overlay->change_count)
		return;
	assert(plumtree->change_count < plumtree->overlay->change_count);
	plumtree->change_count = plumtree->overlay->change_count;
	recent_renumber(&plumtree->recent);
}

static void
make_lazy(struct neighbour *neighbour)
{
	neighbour->eager = false;
	neighbour->was_lazy = true;
	neighbour->pushes = false;
}

static void
make_eager(struct plumtree *plumtree, uint64_t short_id, uint64_t now_us)
{
	struct neighbour *neighbour = overlay_find(plumtree->overlay, short_id);

	if (neighbour == NULL)
		return;
	neighbour->eager = true;
	neighbour->grafted_us = now_us;
}

/* A grafted link closes a cycle with the tree. Its duplicates may all arrive over
 * branches, which cannot be pruned. */
static void
expire_grafts(struct overlay *overlay, uint64_t now_us)
{
	for (size_t i = 0; i < overlay->count; i++) {
		struct neighbour *neighbour = &overlay->neighbours[i];

		if (neighbour->eager && now_us - neighbour->grafted_us >= GRAFTED_US)
			make_lazy(neighbour);
	}
}

void
plumtree_on_loss(struct plumtree *plumtree, uint64_t now_us)
{
	lazy_push_insure(&plumtree->lazy_push, now_us);
}

/* --- pushing --- */

static void
send_large(struct plumtree *plumtree, const struct record *record,
	const struct address *to)
{
	outbox_put_hash(plumtree->outbox, to, MESSAGE_LARGE, record->hash);
}

/* Whether a record goes over that link at once. */
static bool
is_pushed_to(const struct overlay *overlay, const struct neighbour *neighbour,
	const struct news *news)
{
	if (neighbour->link != LINK_INSIDE)
		return neighbour->link != LINK_SPARE && news->course == COURSE_WIDE;
	return overlay->direct ? news->hops == 0
			       : neighbour->is_branch || neighbour->eager;
}

/* Pushes know no flow control, but requests do. So a congested node only announces the
 * writes of others within its zone. For longer, it does so for what anti-entropy has
 * brought: most nodes have that, and the pushes would start the congestion anew. */
static bool
is_left_to_requests(const struct plumtree *plumtree, const struct record *record,
	const struct news *news, uint64_t now_us)
{
	if (news->from == 0 || record->kind == RECORD_MEMBER)
		return false;
	return news->hops == 0 && news->course == COURSE_WIDE
		       ? congestion_is_recent(&plumtree->missing.congestion, now_us)
		       : is_congested(plumtree, now_us);
}

static void
push_eagerly(struct plumtree *plumtree, const struct record *record,
	const struct news *news, bool skips_zone)
{
	struct overlay *overlay = plumtree->overlay;
	struct record_view view = record_view(plumtree->store, record);
	bool large = !outbox_fits(plumtree->outbox, &view);

	assert(record->hash == news->hash);
	/* `recent` knows neighbours by their present numbers. */
	assert(plumtree->change_count == overlay->change_count);
	for (size_t i = 0; i < overlay->count; i++) {
		struct neighbour *neighbour = &overlay->neighbours[i];
		bool is_inside = neighbour->link == LINK_INSIDE;
		bool eager = is_pushed_to(overlay, neighbour, news);

		if (neighbour->member->short_id == news->from ||
			recent_is_had(&plumtree->recent, news->hash, i))
			continue;
		if (large) {
			if (is_inside ? overlay_is_adjacent(overlay, neighbour) : eager)
				send_large(
					plumtree, record, &neighbour->member->address);
			continue;
		}
		if (eager && !(is_inside && skips_zone))
			pacing_send(&plumtree->pacing, record, neighbour->member,
				news->hops, is_inside ? news->course : COURSE_ACROSS);
		else
			neighbour->was_lazy = true;
	}
}

/* Whether one more turn of pushing may begin: one in each forward interval, and up to
 * FORWARD_BURST_COUNT of them in a row after a pause. */
static bool
may_forward(struct plumtree *plumtree, uint64_t now_us)
{
	uint64_t interval_us = plumtree->settings->forward_interval_us;
	uint64_t earliest_us = plumtree->forward_at_us;

	if (now_us < earliest_us) {
		plumtree->crowded_until_us = now_us + CROWDED_US;
		return false;
	}
	if (now_us - earliest_us > FORWARD_BURST_COUNT * interval_us)
		earliest_us = now_us - FORWARD_BURST_COUNT * interval_us;
	plumtree->forward_at_us = earliest_us + interval_us;
	assert(plumtree->forward_at_us <= now_us + interval_us);
	return true;
}

/* Whether a record goes by its stripe: it came by one, or comes from here while this
 * node is busy. Records that come past the overlay meanwhile are only announced, since
 * most nodes have them. */
static bool
is_by_stripe(const struct plumtree *plumtree, const struct record *record,
	const struct news *news, uint64_t now_us)
{
	struct record_view view = record_view(plumtree->store, record);

	if (record->kind == RECORD_MEMBER || !outbox_fits(plumtree->outbox, &view))
		return false;
	return news->course == COURSE_STRIPE ||
	       (news->hops == 0 && news->course == COURSE_WIDE &&
		       pacing_is_busy(&plumtree->pacing, now_us));
}

/* A weak node sends only what was written here: others pass on the rest in its
 * place. */
static void
pass_by_stripe(struct plumtree *plumtree, const struct record *record,
	const struct news *news, uint64_t now_us)
{
	const struct members *members = plumtree->members;
	struct member *to[STRIPE_TARGET_COUNT_MAX];
	size_t count =
		stripe_targets(members, record->hash, news->hops == 0, now_us, to);

	assert(record->kind != RECORD_MEMBER);
	if (news->hops != 0 && pacing_is_weak(&plumtree->pacing, now_us))
		return;
	for (size_t i = 0; i < count; i++)
		if (to[i] != members->self && to[i]->short_id != news->from &&
			to[i]->short_id != record->writer)
			pacing_send(&plumtree->pacing, record, to[i], news->hops,
				COURSE_STRIPE);
}

static void
pass_on(struct plumtree *plumtree, const struct record *record, const struct news *news,
	uint64_t now_us)
{
	bool is_striped = is_by_stripe(plumtree, record, news, now_us);
	bool is_left = is_left_to_requests(plumtree, record, news, now_us);
	uint64_t sent_us = now_us;

	/* It may be on its way to others as well. */
	recent_note(&plumtree->recent, news->hash)->course = news->course;
	pacing_note(&plumtree->pacing, record, overlay_count_max(plumtree->overlay),
		now_us);
	if (!is_striped)
		push_eagerly(plumtree, record, news, is_left);
	else if (news->course == COURSE_STRIPE || news->from == 0)
		pass_by_stripe(plumtree, record, news, now_us);
	if (news->is_batched)
		return;
	if (is_striped)
		sent_us += pacing_delay_us(&plumtree->pacing);
	lazy_push_add(&plumtree->lazy_push, news,
		is_striped || is_left || is_congested(plumtree, now_us), sent_us,
		now_us);
	if (news->hops == WIRE_HOPS_MAX)
		lazy_push_hurry(&plumtree->lazy_push, now_us);
}

/* Passes on the new member records, or all others. */
static void
pass_on_all(struct plumtree *plumtree, bool members, uint64_t now_us)
{
	for (size_t i = 0; i < plumtree->news->count; i++) {
		const struct news *news = &plumtree->news->items[i];
		const struct record *record =
			store_find_hash(plumtree->store, news->hash);

		if (record != NULL && (record->kind == RECORD_MEMBER) == members &&
			!arrivals_hold(&plumtree->arrivals, record, news, now_us))
			pass_on(plumtree, record, news, now_us);
	}
}

void
plumtree_flush(struct plumtree *plumtree, uint64_t now_us)
{
	see_changes(plumtree);
	arrivals_release(&plumtree->arrivals, plumtree->news, now_us);
	if (plumtree->news->count != 0 && may_forward(plumtree, now_us)) {
		expire_grafts(plumtree->overlay, now_us);
		pass_on_all(plumtree, true, now_us);
		pass_on_all(plumtree, false, now_us);
		plumtree->news->count = 0;
	}
	assert(plumtree->news->count == 0 || now_us < plumtree->forward_at_us);
	pacing_flush(&plumtree->pacing, now_us);
}

/* --- asking --- */

/* How long to wait for a record that a member has announced, before asking for it. */
static uint64_t
patience_us(const struct plumtree *plumtree, const struct member *member, bool is_lossy,
	uint64_t now_us)
{
	const struct settings *settings = plumtree->settings;
	uint64_t us = settings->graft_timeout_us;

	/* Without a tree it never comes by itself. */
	if (settings->strategy != STRATEGY_PLUMTREE)
		return 0;
	us += congestion_backoff_us(member, now_us);
	/* While everybody is a neighbour, the copy from the origin arrives before any
	 * announcement. From another zone both take as long. */
	if (member != NULL && !plumtree->overlay->direct &&
		members_share_zone(plumtree->members, member))
		us += member->rtt_us * (is_lossy ? 1 : 2);
	if (now_us < plumtree->crowded_until_us)
		us += CROWDED_HOP_COUNT * settings->forward_interval_us;
	if (pacing_is_busy(&plumtree->pacing, now_us))
		return us + missing_patience_us(&plumtree->missing);
	/* While nothing is lost, it probably comes by itself. */
	if (!is_lossy && us < QUIET_PATIENCE_US)
		return QUIET_PATIENCE_US;
	return us;
}

void
plumtree_on_ihave(struct plumtree *plumtree, uint64_t from,
	const struct message *message, uint64_t now_us)
{
	const struct member *member = members_find(plumtree->members, from);
	bool is_lossy = lazy_push_is_lossy(&plumtree->lazy_push, now_us);
	const struct neighbour *neighbour;

	see_changes(plumtree);
	neighbour = overlay_find(plumtree->overlay, from);
	for (size_t i = 0; i < message->hashes.count; i++) {
		uint64_t hash = hash_at(&message->hashes, i);

		if (store_knows(plumtree->store, hash)) {
			note_had(plumtree, neighbour, hash);
			continue;
		}
		missing_hurry(&plumtree->missing, hash,
			now_us + patience_us(plumtree, member, true, now_us));
		missing_add(&plumtree->missing, hash, from, now_us,
			patience_us(plumtree, member, is_lossy, now_us));
	}
}

void
plumtree_on_large(struct plumtree *plumtree, uint64_t from, uint64_t hash)
{
	note_had(plumtree, overlay_find(plumtree->overlay, from), hash);
	missing_end(&plumtree->missing, hash);
}

static void
ask(struct plumtree *plumtree, const struct missing *missing, uint64_t now_us)
{
	struct member *member = members_find(plumtree->members, missing->asked);
	bool is_spent = demand_is_spent(&plumtree->demand, member, now_us);

	if (store_knows(plumtree->store, missing->hash) ||
		(is_spent && missing->announcer_count == 1)) {
		missing_end(&plumtree->missing, missing->hash);
		return;
	}
	if (member == NULL || is_spent ||
		pacing_is_overloaded(&plumtree->pacing, now_us))
		return;
	demand_spend(&plumtree->demand, member, QUESTION_SIZE, now_us);
	if (!is_strained(plumtree, now_us)) {
		plumtree_on_loss(plumtree, now_us);
		make_eager(plumtree, missing->asked, now_us);
	}
	outbox_put_hash(
		plumtree->outbox, &member->address, MESSAGE_GRAFT, missing->hash);
}

/* How far a record goes from a member that has asked for it: while this node is busy,
 * by its stripe. */
static enum course
course_from(const struct plumtree *plumtree, const struct member *member, uint64_t hash,
	bool busy)
{
	if (busy)
		return COURSE_STRIPE;
	if (!borders_is_inside(&plumtree->overlay->borders, member))
		return COURSE_ACROSS;
	return recent_course(&plumtree->recent, hash);
}

static void
answer(struct plumtree *plumtree, const struct member *member, uint64_t hash, bool busy)
{
	const struct record *record = store_find_hash(plumtree->store, hash);
	struct record_view view;

	if (record == NULL)
		return;
	view = record_view(plumtree->store, record);
	if (outbox_fits(plumtree->outbox, &view))
		pacing_answer(&plumtree->pacing, record, member,
			course_from(plumtree, member, hash, busy));
	else
		send_large(plumtree, record, &member->address);
}

void
plumtree_on_graft(struct plumtree *plumtree, const struct member *member,
	const struct message *message, uint64_t now_us)
{
	bool busy = pacing_is_busy(&plumtree->pacing, now_us);

	assert(member_is_live(member));
	if (!is_strained(plumtree, now_us)) {
		make_eager(plumtree, member->short_id, now_us);
		lazy_push_hurry(&plumtree->lazy_push, now_us);
	}
	for (size_t i = 0; i < message->hashes.count; i++)
		answer(plumtree, member, hash_at(&message->hashes, i), busy);
}

static bool
asked_lately(const struct neighbour *neighbour, uint64_t now_us)
{
	return !neighbour->eager && now_us - neighbour->pruned_us < PRUNE_INTERVAL_US;
}

static void
on_delivery(struct neighbour *neighbour, uint64_t now_us)
{
	/* A push that has crossed our PRUNE does not show that the link delivers: the
	 * sender will stop. */
	if (neighbour == NULL || asked_lately(neighbour, now_us))
		return;
	neighbour->pushes = true;
}

void
plumtree_on_streamed(struct plumtree *plumtree, uint64_t hash)
{
	missing_end(&plumtree->missing, hash);
	recent_note(&plumtree->recent, hash)->streamed = true;
}

/* A copy from another member than the first shows a link that is not needed (Plumtree
 * §3.3), unless the first came past the tree. */
static void
on_duplicate(struct plumtree *plumtree, struct neighbour *neighbour,
	const struct address *address, uint64_t now_us)
{
	struct message prune = {.type = MESSAGE_PRUNE};

	/* The sender then has another tree, whose branches it does not prune. */
	if (mass_join_is_on(plumtree->members, now_us))
		return;
	if (neighbour != NULL) {
		if (neighbour->is_branch || asked_lately(neighbour, now_us))
			return;
		make_lazy(neighbour);
		neighbour->pruned_us = now_us;
	}
	outbox_put(plumtree->outbox, address, &prune);
}

/* Times the answer to the last request, also if the record has come already. */
static void
note_answer(struct plumtree *plumtree, uint64_t from, uint64_t hash, uint64_t now_us)
{
	const struct missing *missing = missing_find(&plumtree->missing, hash);
	struct delivery *delivery = recent_note(&plumtree->recent, hash);

	if (missing != NULL) {
		delivery->asked = missing->asked;
		delivery->asked_us = missing->asked_us;
	}
	if (from != 0 && from == delivery->asked)
		congestion_on_answer(&plumtree->missing.congestion,
			&(struct answer){.from = from,
				.delay_us = now_us - delivery->asked_us,
				.outstanding_count = plumtree->missing.requested_count,
				.is_duplicate = missing == NULL},
			now_us);
}

/* Members that have announced a record have it. */
static void
note_announcers(struct plumtree *plumtree, uint64_t hash)
{
	const struct missing *missing = missing_find(&plumtree->missing, hash);

	for (size_t i = 0; missing != NULL && i < missing->announcer_count; i++)
		note_had(plumtree,
			overlay_find(plumtree->overlay, missing->announcers[i]), hash);
}

void
plumtree_on_record(struct plumtree *plumtree, const struct source *source,
	uint64_t hash, bool is_new, uint64_t now_us)
{
	struct delivery *delivery = recent_note(&plumtree->recent, hash);
	struct neighbour *neighbour;

	see_changes(plumtree);
	neighbour = overlay_find(plumtree->overlay, source->member);
	note_announcers(plumtree, hash);
	note_answer(plumtree, source->member, hash, now_us);
	missing_end(&plumtree->missing, hash);
	note_had(plumtree, neighbour, hash);
	if (source->course == COURSE_ACROSS) {
		/* Links to other zones stay as they are. */
		delivery->streamed = true;
	} else if (is_new) {
		delivery->from = source->member;
		on_delivery(neighbour, now_us);
	} else if (plumtree->settings->strategy == STRATEGY_PLUMTREE &&
		   delivery->from != source->member && !delivery->streamed &&
		   overlay_can_spare(plumtree->overlay, neighbour)) {
		on_duplicate(plumtree, neighbour, &source->address, now_us);
	}
}

/* Asks the sender of a record that this node cannot pass on to do that in its place for
 * a while. */
static void
ask_for_relief(struct plumtree *plumtree, uint64_t from, uint64_t now_us)
{
	struct message message = {.type = MESSAGE_RELIEVE};
	struct member *member = members_find(plumtree->members, from);
	uint64_t *asked_us;

	if (member == NULL)
		return;
	asked_us = &broadcast_member_edit(member)->relief_asked_us;
	if (*asked_us != 0 && now_us - *asked_us < RELIEF_INTERVAL_US)
		return;
	*asked_us = now_us;
	outbox_put(plumtree->outbox, &member->address, &message);
}

void
plumtree_on_striped(
	struct plumtree *plumtree, uint64_t from, uint64_t hash, uint64_t now_us)
{
	note_answer(plumtree, from, hash, now_us);
	missing_come(&plumtree->missing, hash, from, now_us);
	recent_note(&plumtree->recent, hash)->streamed = true;
	note_had(plumtree, overlay_find(plumtree->overlay, from), hash);
	if (pacing_is_weak(&plumtree->pacing, now_us))
		ask_for_relief(plumtree, from, now_us);
}

void
plumtree_on_prune(struct plumtree *plumtree, uint64_t from)
{
	struct neighbour *neighbour = overlay_find(plumtree->overlay, from);

	/* A neighbour that asks not to be pushed to does not push to this node
	 * either. */
	if (neighbour != NULL)
		make_lazy(neighbour);
}

/* --- time --- */

void
plumtree_tick(struct plumtree *plumtree, uint64_t now_us)
{
	bool busy = pacing_is_busy(&plumtree->pacing, now_us);
	const struct missing *missing;

	see_changes(plumtree);
	lazy_push_tick(&plumtree->lazy_push, now_us);
	while ((missing = missing_next_due(&plumtree->missing, now_us, busy)) != NULL)
		ask(plumtree, missing, now_us);
}

uint64_t
plumtree_deadline(const struct plumtree *plumtree)
{
	const uint64_t deadlines[] = {
		arrivals_deadline(&plumtree->arrivals),
		lazy_push_deadline(&plumtree->lazy_push),
		heap_deadline(&plumtree->missing.timers),
		pacing_deadline(&plumtree->pacing),
		plumtree->news->count == 0 ? DEADLINE_NONE : plumtree->forward_at_us,
	};
	uint64_t earliest = DEADLINE_NONE;

	for (size_t i = 0; i < countof(deadlines); i++)
		if (deadlines[i] < earliest)
			earliest = deadlines[i];
	return earliest;
}

void
plumtree_check(const struct plumtree *plumtree)
{
	assert(plumtree->change_count <= plumtree->overlay->change_count);
	lazy_push_check(&plumtree->lazy_push);
	missing_check(&plumtree->missing);
	pacing_check(&plumtree->pacing);
}

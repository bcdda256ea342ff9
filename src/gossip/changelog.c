/* SPDX-License-Identifier: MIT */
#include "gossip/changelog.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "format/revision.h"
#include "gossip/membership/members.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/outage.h"
#include "gossip/settings.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/sync_member.h"
#include "wire/limits.h"
#include "wire/record.h"

static_assert(REVISION_KEY_LEN_MAX == WIRE_KEY_LEN_MAX, "a revision holds any key");
static_assert(REVISION_ORIGIN_LEN_MAX == WIRE_NAME_LEN_MAX, "and any node name");

/* No broadcast takes so long: the clock of the writer is behind. */
#define SKEW_MS (30 * SECOND_MS)

/* How long the initial sync of a node that was alone may take. */
#define JOIN_MS (60 * SECOND_MS)

#define NEVER UINT64_MAX

struct changelog {
	struct node *node;
	struct changelog_settings settings;
	bool is_started;

	struct buffer queue;
	size_t queued[HISTORY_BUCKET_COUNT];    /* bytes */
	uint64_t lost_ms[HISTORY_BUCKET_COUNT]; /* the latest dropped revision */
	uint64_t dropped_count;
	struct checkpoint checkpoint; /* the next one */
	bool is_changed;              /* since the last one */

	struct outage outage;
	enum init_state init; /* as of the last turn */
	uint64_t alone_ms;    /* when it last knew no other member, or 0 */
	bool has_skipped;     /* keys of the initial sync */
	uint64_t offline_ms;  /* since when it is down or not synced, or NEVER */
};

/* --- what the node may have missed --- */

/* The end of a gap is exclusive. A key from a fast clock is dated by its arrival, which
 * can be in the millisecond in which the join ends. */
static void
put_gap(struct changelog *changelog, enum gap_reason reason, uint64_t from_ms)
{
	uint64_t until_ms = changelog->node->now.wall_ms + (reason == GAP_JOINED);

	gap_put(&changelog->queue,
		&(struct gap){
			.reason = reason, .from_ms = from_ms, .until_ms = until_ms});
}

static bool
is_alone(const struct node *node)
{
	return node->members.count == 1 && node->members.remembered.count == 0;
}

/* Whether the node has just got the keys of a cluster whose past it has not seen. */
static bool
has_joined(const struct changelog *changelog, enum init_state init)
{
	const struct node *node = changelog->node;

	if (init == changelog->init)
		return false;
	if (changelog->init != INIT_NONE)
		return init == INIT_JOINED &&
		       node->now.wall_ms <= changelog->alone_ms + JOIN_MS;
	return init == INIT_JOINED || changelog->has_skipped ||
	       (node->members.count > 1 && node->store.tombstones.count > 0);
}

/* Whether a record may come from such a cluster before has_joined() says so. */
static bool
is_joining(const struct changelog *changelog, const struct member *writer)
{
	const struct node *node = changelog->node;

	return readiness_origin(&node->readiness) == INIT_LOCAL &&
	       node->exchanges.completion.agreed_us == 0 &&
	       node->now.wall_ms <= changelog->alone_ms + JOIN_MS &&
	       (writer == NULL || !sync_member_of(writer)->was_uninitialized);
}

bool
changelog_turn(struct changelog *changelog)
{
	const struct node *node = changelog->node;
	enum init_state init = readiness_origin(&node->readiness);
	struct checkpoint *checkpoint = &changelog->checkpoint;
	struct outage *outage = &changelog->outage;
	uint64_t apart_ms;

	outage_follow(outage);
	if (is_alone(node))
		changelog->alone_ms = node->now.wall_ms;
	if (has_joined(changelog, init))
		put_gap(changelog, GAP_JOINED, 0);
	/* Unlike a founder, it cannot know whether the cluster has always been empty.
	 */
	else if (changelog->init == INIT_NONE && init == INIT_JOINED_EMPTY)
		put_gap(changelog, GAP_STARTED, 0);
	changelog->init = init;
	if (changelog->offline_ms != NEVER && readiness_is_synced(&node->readiness)) {
		put_gap(changelog, GAP_OFFLINE, changelog->offline_ms);
		changelog->offline_ms = NEVER;
	}
	apart_ms = outage_apart_ms(outage);
	if (apart_ms == checkpoint->apart_ms &&
		outage->dead_ms == checkpoint->dead_ms &&
		outage->dead_sum == checkpoint->dead_sum)
		return false;
	checkpoint->apart_ms = apart_ms;
	checkpoint->dead_ms = outage->dead_ms;
	checkpoint->dead_sum = outage->dead_sum;
	changelog->is_changed = true;
	return true;
}

/* --- revisions --- */

static struct bytes
name_of(const struct member *member)
{
	return bytes_of_string(member != NULL ? member->name : "");
}

static const struct member *
writer_of_view(const struct node *node, const struct record_view *view)
{
	if (node->own_writes.is_applying)
		return node->members.self;
	return view->kind == RECORD_EPHEMERAL
		       ? members_find_start(&node->members, view->writer)
		       : members_find(&node->members, view->writer);
}

static bool
is_permanent(const struct record *record)
{
	return record != NULL && record->kind == RECORD_SHARED && record->terms == NULL;
}

/* A remote write counts at its timestamp, unless that is evidently not when it was
 * written: it lies in the future, or far back for a fresh broadcast, or comes from
 * node_touch(), which only increments the previous one. */
static uint64_t
time_of_remote(const struct changelog *changelog, const struct replacement *replacement,
	enum revision_op op)
{
	const struct node *node = changelog->node;
	const struct record *old = replacement->old;
	uint64_t stamp = replacement->view->stamp;
	uint64_t stamp_ms = hlc_stamp_ms(stamp);
	uint64_t now_ms = node->now.wall_ms;
	bool is_touch = old != NULL && stamp == old->stamp + 1 &&
			(op == REVISION_CREATE || op == REVISION_TRANSIENT);

	if (is_touch || stamp_ms >= now_ms ||
		(node->merge.is_broadcast && now_ms - stamp_ms > SKEW_MS &&
			!outage_explains(&changelog->outage, stamp_ms)))
		return now_ms;
	return stamp_ms;
}

static bool
is_excluded(const struct changelog *changelog, struct bytes key)
{
	for (size_t i = 0; i < changelog->settings.excluded_count; i++)
		if (bytes_has_prefix(
			    key, bytes_of_string(changelog->settings.excluded[i])))
			return true;
	return false;
}

static void
enqueue(struct changelog *changelog, const struct revision *revision, uint8_t bucket)
{
	size_t size_max = changelog->settings.queue_size_max;
	size_t size = revision_size(revision);

	if (changelog_size(changelog) + size <= size_max &&
		changelog->queued[bucket] + size <= size_max / 2) {
		changelog->queued[bucket] += size;
		revision_put(&changelog->queue, revision);
		return;
	}
	changelog->dropped_count++;
	if (changelog->lost_ms[bucket] <= revision->time_ms)
		changelog->lost_ms[bucket] = revision->time_ms + 1;
}

static void
record(struct changelog *changelog, const struct replacement *replacement,
	enum revision_op op, uint8_t bucket)
{
	const struct node *node = changelog->node;
	const struct own_writes *own = &node->own_writes;
	const struct record_view *view = replacement->view;
	const struct record *old = replacement->old;
	const struct member *writer = writer_of_view(node, view);
	struct revision revision = {
		.key = view->key,
		.op = op,
		.time_ms = node->now.wall_ms,
		.seen_ms = node->now.wall_ms,
		.user = own->is_applying && own->user.is_known ? own->user.id
							       : REVISION_NO_USER,
		.after = {view->stamp, replacement->hash, name_of(writer)},
	};

	if (op != REVISION_CREATE) {
		revision.before = (struct revision_version){old->stamp, old->hash,
			name_of(members_find(&node->members, old->writer))};
		revision.value = record_value(old);
	} else if (old != NULL) {
		revision.was_transient = record_is_shown(&node->store, old);
	}
	if (!own->is_applying) {
		outage_follow(&changelog->outage);
		revision.time_ms = time_of_remote(changelog, replacement, op);
		revision.behind_ms = is_joining(changelog, writer)
					     ? 1
					     : outage_behind_ms(&changelog->outage,
						       revision.time_ms, writer);
	}
	enqueue(changelog, &revision, bucket);
}

static void
on_replacement(void *context, const struct replacement *replacement)
{
	struct changelog *changelog = context;
	const struct node *node = changelog->node;
	const struct record_view *view = replacement->view;
	bool was = is_permanent(replacement->old);
	bool is = view->kind == RECORD_SHARED && !view->deleted && view->life_ms == 0;
	enum revision_op op = was ? REVISION_CHANGE : REVISION_CREATE;
	uint8_t bucket;

	if (!was && !is)
		return;
	if (!is)
		op = view->deleted ? REVISION_DELETE : REVISION_TRANSIENT;
	bucket = history_bucket(view->key);
	changelog->checkpoint.sums[bucket] +=
		(is ? replacement->hash : 0) - (was ? replacement->old->hash : 0);
	changelog->is_changed = changelog->checkpoint.has[bucket] = true;
	if (!changelog->is_started)
		return;
	if (!was && !node->own_writes.is_applying &&
		!readiness_is_initialized(&node->readiness))
		changelog->has_skipped = true;
	else if (!is_excluded(changelog, view->key))
		record(changelog, replacement, op, bucket);
}

/* --- the queue --- */

struct changelog *
changelog_new(struct node *node, const struct changelog_settings *settings)
{
	struct changelog *changelog = mem_new(sizeof(*changelog));

	changelog->node = node;
	changelog->settings = *settings;
	buffer_init(&changelog->queue, SIZE_MAX / 2);
	node->store.observer = on_replacement;
	node->store.observer_context = changelog;
	return changelog;
}

void
changelog_free(struct changelog *changelog)
{
	if (changelog == NULL)
		return;
	changelog->node->store.observer = NULL;
	buffer_fini(&changelog->queue);
	free(changelog);
}

static void
clear_checkpoint(struct changelog *changelog)
{
	memset(changelog->checkpoint.has, 0, sizeof(changelog->checkpoint.has));
	changelog->is_changed = false;
}

void
changelog_start(struct changelog *changelog, struct checkpoint *ret_checkpoint)
{
	const struct node *node = changelog->node;
	uint64_t now_ms = node->now.wall_ms;
	uint64_t away_ms = node->settings.away_ms;

	*ret_checkpoint = changelog->checkpoint;
	ret_checkpoint->up_ms = node->settings.up_ms;
	clear_checkpoint(changelog);
	changelog->is_started = true;
	changelog->init = readiness_origin(&node->readiness);
	changelog->alone_ms = is_alone(node) ? now_ms : 0;
	changelog->has_skipped =
		changelog->init == INIT_NONE && node->store.live_count[SPACE_KEYS] > 0;
	changelog->offline_ms = NEVER;
	if (is_alone(node) || changelog->init == INIT_NONE) {
		outage_init(&changelog->outage, changelog->node, 0);
		return;
	}
	/* The gap is extended when the node is synced, unless it stops before. */
	changelog->offline_ms = now_ms > away_ms ? now_ms - away_ms : 1;
	put_gap(changelog, GAP_OFFLINE, changelog->offline_ms);
	outage_init(&changelog->outage, changelog->node, changelog->offline_ms);
}

static void
put_checkpoint(struct changelog *changelog)
{
	for (size_t i = 0; i < HISTORY_BUCKET_COUNT; i++) {
		if (changelog->lost_ms[i] == 0)
			continue;
		gap_put(&changelog->queue, &(struct gap){.scope = GAP_BUCKET,
						   .reason = GAP_OVERFLOW,
						   .bucket = (uint8_t)i,
						   .until_ms = changelog->lost_ms[i]});
		changelog->lost_ms[i] = 0;
	}
	changelog->checkpoint.up_ms = node_up_ms(changelog->node);
	checkpoint_put(&changelog->queue, &changelog->checkpoint);
	clear_checkpoint(changelog);
}

void
changelog_checkpoint(struct changelog *changelog)
{
	changelog_turn(changelog);
	if (changelog->is_changed &&
		changelog_size(changelog) < changelog->settings.queue_size_max)
		put_checkpoint(changelog);
}

size_t
changelog_size(const struct changelog *changelog)
{
	return buffer_len(&changelog->queue);
}

struct buffer
changelog_take(struct changelog *changelog)
{
	struct buffer queue;

	changelog_turn(changelog);
	if (changelog->is_changed)
		put_checkpoint(changelog);
	queue = changelog->queue;
	buffer_init(&changelog->queue, SIZE_MAX / 2);
	memset(changelog->queued, 0, sizeof(changelog->queued));
	return queue;
}

uint64_t
changelog_dropped_count(const struct changelog *changelog)
{
	return changelog->dropped_count;
}

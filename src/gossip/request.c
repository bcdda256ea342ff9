/* SPDX-License-Identifier: MIT */
#include "gossip/node_parts.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/kept.h"
#include "gossip/compat.h"
#include "gossip/membership/remembered.h"
#include "gossip/request.h"
#include "gossip/settle/leader.h"
#include "gossip/settle/locks.h"
#include "gossip/settle/settling.h"
#include "gossip/state/key.h"
#include "gossip/state/owners.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/state_diff.h"
#include "gossip/sync/sync_member.h"
#include "gossip/sync/tunnel.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/message.h"
#include "wire/record.h"

/* --- versions --- */

static const char digits[] = "0123456789abcdef";

const char *
version_format(struct version version, char text[VERSION_TEXT_SIZE])
{
	for (size_t i = 16; i-- > 0; version.stamp >>= 4, version.hash >>= 4) {
		text[i] = digits[version.stamp & 15];
		text[17 + i] = digits[version.hash & 15];
	}
	text[16] = '-';
	text[VERSION_TEXT_SIZE - 1] = '\0';
	return text;
}

enum err
version_parse(const char *text, struct version *ret_version)
{
	struct version version;

	if (strlen(text) != VERSION_TEXT_SIZE - 1 || strspn(text, digits) != 16 ||
		text[16] != '-' || strspn(text + 17, digits) != 16)
		return ERR_INVALID;
	version.stamp = strtoull(text, NULL, 16);
	version.hash = strtoull(text + 17, NULL, 16);
	if (version.stamp == 0)
		return ERR_INVALID;
	*ret_version = version;
	return ERR_OK;
}

static struct version
version_of(const struct record *record)
{
	return (struct version){record->stamp, record->hash};
}

/* --- reading keys --- */

struct bytes
node_full_key(const struct node *node, struct bytes key, uint8_t space[FULL_KEY_SIZE])
{
	static const char self[] = "@self";
	const char *name = node->settings.name;
	size_t name_len = strlen(name);

	assert(name_len <= NODE_NAME_LEN_MAX);
	if (!bytes_has_prefix(key, bytes_of_string("@self/")) || key.len > KEY_LEN_MAX)
		return key;

	size_t rest_len = key.len - strlen(self);

	space[0] = '@';
	memcpy(space + 1, name, name_len);
	memcpy(space + 1 + name_len, key.data + strlen(self), rest_len);
	assert(1 + name_len + rest_len <= FULL_KEY_SIZE);
	return bytes_of(space, 1 + name_len + rest_len);
}

/* `all` also shows the facts of nodes that are not alive. */
static bool
is_shown(const struct node *node, const struct record *record, bool all)
{
	return record_is_shown(&node->store, record) ||
	       (all && record->kind == RECORD_FACT);
}

/* The name of the node that wrote it. An ephemeral key names the start of its writer.
 */
static const char *
origin_of(const struct node *node, const struct record *record)
{
	const struct member *origin =
		record->kind == RECORD_EPHEMERAL
			? members_find_start(&node->members, record->writer)
			: members_find(&node->members, record->writer);

	if (origin == NULL)
		origin = members_find(
			&node->members, compat_find_writer(node, record->writer));
	return origin == NULL ? "" : origin->name;
}

static void
describe(const struct node *node, const struct record *record, struct item *ret_item)
{
	struct record_view view = record_view(&node->store, record);

	assert(!record->deleted);
	*ret_item = (struct item){
		.key = view.key,
		.value = view.value,
		.version = version_of(record),
		.origin = origin_of(node, record),
		.modified_ms = hlc_stamp_ms(record->stamp),
		.expires_ms = view.life_ms == 0 ? 0 : node->now.wall_ms + view.left_ms,
		.life_ms = view.life_ms,
		.is_ephemeral = record->kind == RECORD_EPHEMERAL,
		.place = record,
	};
}

enum err
node_get(const struct node *node, struct bytes key, bool all, struct item *ret_item)
{
	uint8_t space[FULL_KEY_SIZE];
	const struct record *record;
	enum err err;

	key = node_full_key(node, key, space);
	err = key_check(key);
	if (err != ERR_OK)
		return err;
	record = store_find(&node->store, SPACE_KEYS, key);
	if (record == NULL || !is_shown(node, record, all))
		return ERR_NOT_FOUND;
	describe(node, record, ret_item);
	return ERR_OK;
}

bool
node_is_deleted(const struct node *node, struct bytes key)
{
	const struct record_view view = {.kind = RECORD_SHARED, .key = key};
	struct record_view winner;

	return store_find_winner(&node->store, &view, &winner) && winner.deleted;
}

uint64_t
node_key_stamp(const struct node *node, struct bytes key)
{
	return store_stamp(
		&node->store, &(struct record_view){.kind = RECORD_SHARED, .key = key});
}

/* To pass over so many keys takes a millisecond; then the caller may do other work. */
#define GAP_SIZE 10000

/* The first record that is shown, from that one on, or a gap. */
static bool
show_from(const struct node *node, const struct record *record, struct bytes prefix,
	bool all, struct item *ret_item)
{
	size_t passed_count = 0;

	while (record != NULL && bytes_has_prefix(record_key(record), prefix)) {
		bool is_there = is_shown(node, record, all);

		if (is_there || ++passed_count == GAP_SIZE) {
			describe(node, record, ret_item);
			ret_item->is_gap = !is_there;
			return true;
		}
		record = store_following(record);
	}
	return false;
}

bool
node_next(const struct node *node, struct bytes prefix, struct bytes after, bool all,
	struct item *ret_item)
{
	uint8_t space[FULL_KEY_SIZE];
	const struct record *record;

	prefix = node_full_key(node, prefix, space);
	if (bytes_compare(after, prefix) < 0)
		record = store_next_from(&node->store, SPACE_KEYS, prefix);
	else
		record = store_next(&node->store, SPACE_KEYS, after);
	return show_from(node, record, prefix, all, ret_item);
}

bool
node_following(
	const struct node *node, struct bytes prefix, bool all, struct item *item)
{
	uint8_t space[FULL_KEY_SIZE];

	assert(item->place != NULL);
	prefix = node_full_key(node, prefix, space);
	return show_from(node, store_following(item->place), prefix, all, item);
}

bool
node_next_own_ephemeral(const struct node *node, struct item *item)
{
	const struct owner *self =
		owners_find(&node->store.owners, node->members.self->start);
	const struct terms *next = item->place != NULL
					   ? LIST_NEXT(item->place->terms, entry)
					   : LIST_FIRST(&self->records);

	if (next != NULL)
		describe(node, next->record, item);
	return next != NULL;
}

/* --- being told of changes --- */

void
node_watch(struct node *node)
{
	node->store.shown = &node->shown;
	node->members.shown = &node->shown;
}

bool
node_next_change(struct node *node, struct change *ret_change)
{
	struct change change = {0};
	struct bytes name;
	enum kept table;

	if (!dirty_next(&node->shown, &table, &name))
		return false;
	if (table == KEPT_MEMBER) {
		assert(name.len >= NODE_ID_SIZE);
		memcpy(change.id, name.data, NODE_ID_SIZE);
		change.member = bytes_after(name, NODE_ID_SIZE);
	} else {
		change.key = name;
	}
	*ret_change = change;
	return true;
}

/* --- members --- */

const char *
member_state_name(enum member_state state)
{
	static const char *const names[MEMBER_STATE_COUNT] = {
		[MEMBER_ALIVE] = "alive",
		[MEMBER_SUSPECT] = "suspect",
		[MEMBER_DEAD] = "dead",
		[MEMBER_LEFT] = "left",
	};

	assert(state < MEMBER_STATE_COUNT);
	return names[state];
}

/* For how long the member is gone, and when it will be forgotten. */
static void
view_end(const struct node *node, const struct member *member, struct member_view *view)
{
	const struct record *record = store_find(
		&node->store, SPACE_MEMBERS, bytes_of(member->id, NODE_ID_SIZE));
	struct record_view end;

	assert(!member_is_live(member));
	if (record == NULL)
		return;
	end = record_view(&node->store, record);
	view->gone_ms = end.life_ms - end.left_ms;
	/* Others may have told any lifetime. */
	if (view->gone_ms > node->now.wall_ms)
		view->gone_ms = node->now.wall_ms;
	view->forget_ms = end.left_ms;
	view->is_replaced = member->short_id == node->facts.former ||
			    members_find_namesake(&node->members, member) != NULL;
}

static void
view_member(const struct node *node, const struct member *member,
	struct member_view *ret_view)
{
	const struct sync_member *sync = sync_member_of(member);
	/* While no stream works, a relay for them is only being tried. */
	const struct member *relay =
		member->no_streams
			? members_relay(&node->members, member)
			: tunnel_relay(&node->members, member, node->now.mono_us);

	assert(member->state < MEMBER_STATE_COUNT);
	*ret_view = (struct member_view){
		.name = member->name,
		.zone = member->zone,
		.software = member->software,
		.feature_level = member->features,
		.address = member->address,
		.state = member->state,
		.start = member->start,
		.is_self = member == node->members.self,
		.rtt_known = member->rtt_us != 0,
		.rtt_us = member->rtt_us,
		.heard_us = member->heard_us,
		.agreement_known = sync->agreement_known,
		.agrees = anti_entropy_agrees(&node->anti_entropy, member),
		.is_missed = sync->is_missed,
		.name_conflict = member_is_live(member) &&
				 members_find_namesake(&node->members, member) != NULL,
		.differs_us = sync->gap == 0 ? 0 : sync->told_us - sync->gap_since_us,
		.by_streams = member->by_streams,
		.no_streams = member->no_streams,
		.via = relay != NULL && member_is_live(member) ? relay->name : NULL,
	};
	memcpy(ret_view->id, member->id, NODE_ID_SIZE);
	if (!member_is_live(member))
		view_end(node, member, ret_view);
}

bool
node_next_member(const struct node *node, size_t *cursor, struct member_view *ret_view)
{
	if (*cursor >= node->members.count)
		return false;
	view_member(node, node->members.sorted[(*cursor)++], ret_view);
	return true;
}

bool
node_get_member(const struct node *node, const uint8_t id[NODE_ID_SIZE],
	struct member_view *ret_view)
{
	const struct member *member = members_find(&node->members, short_id_of(id));

	if (member == NULL || memcmp(member->id, id, NODE_ID_SIZE) != 0)
		return false;
	view_member(node, member, ret_view);
	return true;
}

bool
node_next_peer(
	const struct node *node, size_t *cursor, struct remembered_peer *ret_peer)
{
	if (*cursor >= node->members.remembered.count)
		return false;
	*ret_peer = node->members.remembered.peers[(*cursor)++];
	return true;
}

enum err
node_bootstrap(struct node *node, struct now now)
{
	node_turn(node, now);
	return join_bootstrap(&node->join);
}

/* Forgets remembered peers whose records have expired, and returns how many. The delete
 * makes the other nodes forget them too. */
static size_t
forget_peers(struct node *node, struct bytes text)
{
	const struct remembered *list = &node->members.remembered;
	size_t count = 0;

	for (size_t i = list->count; i-- > 0;) {
		struct remembered_peer peer = list->peers[i];
		struct member member = {.name = peer.name};
		struct record_view view = {
			.kind = RECORD_MEMBER,
			.deleted = true,
			.key = bytes_of(peer.id, NODE_ID_SIZE),
		};

		memcpy(member.id, peer.id, NODE_ID_SIZE);
		if (!member_is_called(&member, text) ||
			members_find(&node->members, short_id_of(peer.id)) != NULL)
			continue;
		/* A node without the state cannot tell whether the peer is alive. */
		if (node->exchanges.synced)
			(void)!own_write(&node->own_writes, &view, node->now, NULL);
		remembered_forget(&node->members, short_id_of(peer.id));
		count++;
	}
	return count;
}

enum err
node_forget(struct node *node, struct bytes member, struct now now, size_t *ret_count)
{
	struct members *members = &node->members;
	bool is_any_live = false;
	size_t count;

	node_turn(node, now);
	count = forget_peers(node, member);
	for (size_t i = members->count; i-- > 0;) {
		struct member *one = members->sorted[i];

		if (!member_is_called(one, member))
			continue;
		if (member_is_live(one) || one == members->self)
			is_any_live = true;
		else if (roster_forget(&node->roster, one, now) == ERR_OK)
			count++;
	}
	if (leader_forget(&node->quorum.leader, member) && count == 0)
		count = 1;
	if (count == 0)
		return is_any_live ? ERR_CONFLICT : ERR_NOT_FOUND;
	*ret_count = count;
	return ERR_OK;
}

void
node_leave(struct node *node, struct now now)
{
	node_turn(node, now);
	node->store.owners.leaver = node->members.self->short_id;
	leader_leave(&node->quorum.leader);
	assert(node->self.is_leaving);
}

/* --- what a member holds otherwise --- */

static const struct member *
find_other(const struct members *members, struct bytes text)
{
	for (size_t i = 0; i < members->live_count; i++)
		if (members->live[i] != members->self &&
			member_is_called(members->live[i], text))
			return members->live[i];
	return NULL;
}

enum err
node_diff(struct node *node, struct bytes member, struct now now,
	struct state_diff **ret_diff)
{
	const struct member *other = find_other(&node->members, member);
	struct state_diff *diff;

	node_turn(node, now);
	if (other == NULL)
		return ERR_NOT_FOUND;
	diff = state_diff_new();
	if (exchanges_start(&node->exchanges, &other->address,
		    &(struct task){.diff = diff}) == NULL) {
		state_diff_free(diff);
		return ERR_BUSY;
	}
	assert(diff->stream != 0 && diff->state == DIFF_RUNNING);
	*ret_diff = diff;
	return ERR_OK;
}

void
node_end_diff(struct node *node, struct state_diff *diff, struct now now)
{
	node_turn(node, now);
	if (diff->stream != 0)
		exchanges_abort(&node->exchanges, diff->stream);
	state_diff_free(diff);
}

/* --- how a write spreads --- */

enum err
node_reach(struct node *node, struct bytes key, struct now now, struct item *ret_item)
{
	enum err err;

	node_turn(node, now);
	err = node_get(node, key, true, ret_item);
	if (err != ERR_OK)
		return err;
	if (node->reach.hash != 0)
		return ERR_BUSY;
	reach_begin(&node->reach, ret_item->version.hash, now.mono_us);
	return ERR_OK;
}

bool
node_reached(const struct node *node, struct reached *ret_reached)
{
	*ret_reached = reach_look(&node->reach);
	return store_find_hash(&node->store, node->reach.hash) != NULL;
}

void
node_end_reach(struct node *node)
{
	reach_end(&node->reach);
}

/* --- state of the node --- */

const char *
drop_name(enum drop drop)
{
	static const char *const names[DROP_COUNT] = {
		[DROP_MALFORMED] = "malformed",
		[DROP_VERSION] = "version",
		[DROP_FOREIGN] = "foreign",
		[DROP_REFLECTED] = "reflected",
		[DROP_STREAM] = "stream",
		[DROP_STREAM_LIMIT] = "stream_limit",
		[DROP_STREAM_CUT] = "stream_cut",
		[DROP_SKETCH] = "sketch",
		[DROP_RECORD] = "record",
		[DROP_FLOOD] = "flood",
		[DROP_OVERSIZED] = "oversized",
		[DROP_UNSENT] = "unsent",
		[DROP_OPEN] = "open",
		[DROP_FOREIGN_KEY] = "foreign_key",
		[DROP_DAMAGED] = "damaged",
		[DROP_REPEATED] = "repeated",
		[DROP_UNPROVED] = "unproved",
	};

	assert(drop < DROP_COUNT);
	return names[drop];
}

unsigned
node_feature_level(const struct node *node)
{
	return node->exchanges.synced ? roster_feature_level(&node->roster)
				      : WIRE_FEATURES_MIN;
}

void
node_status(const struct node *node, struct status *ret_status)
{
	const struct member *self = node->members.self;

	*ret_status = (struct status){
		.name = self->name,
		.cluster = node->settings.cluster,
		.address = self->address,
		.start = self->start,
		.leaving = node->self.is_leaving,
		.synced = node->exchanges.synced,
		.initialized = node->exchanges.readiness.init != INIT_NONE,
		.has_joined = node->exchanges.readiness.init >= INIT_JOINED,
		.synced_from_peer = node->exchanges.readiness.init == INIT_JOINED,
		.stale = join_is_stale(&node->join),
		.sync_state = join_sync_state(&node->join),
		.agree_count = anti_entropy_agree_count(&node->anti_entropy),
		.key_count = node->store.live_count[SPACE_KEYS],
		.tombstone_count = node->store.tombstones.count,
		.tombstones_left_out = node->store.tombstones.left_out,
		.state_size = node->store.size,
		.backlog_size = node->plumtree.pacing.pushes.size +
				node->plumtree.pacing.answers.size,
		.copies_left_out = node->plumtree.pacing.left_out,
		.state_size_max = node->settings.state_size_max,
		.key_size_max = node->settings.key_size_max,
		.value_size_max = node->settings.value_size_max,
		.member_count_max = node->settings.member_count_max,
		.fingerprint = node->store.fingerprint,
		.health = node->probes.health.score,
		.up_us = node->now.mono_us - node->join.start_us,
		.is_unasked = node->is_unasked,
		.foreign = node->drops.foreign,
		.outdated = node->drops.outdated,
		.stream_bytes_in = node->exchanges.bytes_in,
		.stream_bytes_out = node->exchanges.bytes_out,
		.border_bytes_out = node->crossings.bytes,
		.exchanges_started = node->exchanges.opened,
		.exchanges_done = node->exchanges.done,
		.records_applied = node->merge.applied,
		.records_duplicate = node->merge.duplicates,
		.last_stamp_ms = hlc_stamp_ms(node->hlc.last),
		.clock_offset_ms = clock_skew_offset_ms(&node->clock_skew, node->now),
		.clock_is_off = node->clock_skew.is_off,
		.write_rate_max = node->settings.write_rate_max,
		.feature_level = node_feature_level(node),
	};
	ret_status->left_out_count =
		roster_left_out(&node->roster, ret_status->left_out);
	memcpy(ret_status->id, self->id, NODE_ID_SIZE);
	memcpy(ret_status->members, node->members.state_count,
		sizeof(ret_status->members));
	memcpy(ret_status->drops, node->drops.counts, sizeof(ret_status->drops));
	if (node->holds_synced && ret_status->initialized) {
		ret_status->is_synced_held = ret_status->synced;
		ret_status->synced = ret_status->initialized = false;
		ret_status->sync_state = SYNC_FETCHING;
	}
}

void
node_hold_synced(struct node *node, bool holds)
{
	node->holds_synced = holds;
}

void
node_ask_around(struct node *node, struct now now)
{
	node_turn(node, now);
	anti_entropy_ask_around(&node->anti_entropy, now);
}

void
node_ping(struct node *node, const uint8_t id[NODE_ID_SIZE], struct now now)
{
	const struct member *member;

	node_turn(node, now);
	member = members_find(&node->members, short_id_of(id));
	if (member != NULL && member != node->members.self)
		probes_start(&node->probes, PROBE_MEASURE, member, now.mono_us);
}

/* --- what may be written --- */

static enum err
check_owner(const struct node *node, struct bytes key)
{
	const struct member *self = node->members.self;

	if (!key_is_owned(key))
		return ERR_OK;
	if (!bytes_equal(key_owner_name(key), bytes_of_string(self->name)))
		return ERR_NOT_OWNER;
	/* Two nodes with the same name would overwrite each other's facts. */
	return members_find_namesake(&node->members, self) == NULL ? ERR_OK
								   : ERR_DUPLICATE;
}

static enum err
check_write(const struct node *node, struct bytes key)
{
	enum err err = key_check(key);

	if (err != ERR_OK)
		return err;
	if (key.len > node->settings.key_size_max)
		return ERR_TOO_LARGE;
	if (node->self.is_leaving)
		return ERR_LEFT;
	return check_owner(node, key);
}

static const struct record *
find_shown(const struct node *node, struct bytes key)
{
	const struct record *record = store_find(&node->store, SPACE_KEYS, key);

	return record != NULL && record_is_shown(&node->store, record) ? record : NULL;
}

static enum err
check_condition(const struct node *node, struct bytes key, struct version if_version,
	bool if_absent)
{
	const struct record *record;

	if (if_version.stamp == 0 && !if_absent)
		return ERR_OK;
	record = find_shown(node, key);
	if_version = node_resolve_version(node, key, if_version);
	if (if_absent && record != NULL)
		return ERR_CONFLICT;
	if (if_version.stamp != 0 &&
		(record == NULL || record->stamp != if_version.stamp ||
			record->hash != if_version.hash))
		return ERR_CONFLICT;
	return ERR_OK;
}

/* A time to live as the life of a record, which has a limit. */
static uint64_t
life_of(uint64_t ttl_ms)
{
	return ttl_ms < WIRE_LIFE_MAX_MS ? ttl_ms : WIRE_LIFE_MAX_MS;
}

static enum err
check_value(const struct node *node, const struct write *write, struct bytes key)
{
	if (write->is_ephemeral && (key_is_owned(key) || write->ttl_ms != 0))
		return ERR_INVALID;
	if (write->value.len > node->settings.value_size_max)
		return ERR_TOO_LARGE;
	return store_has_room(&node->store, key, write->value.len) ? ERR_OK : ERR_QUOTA;
}

/* Reads what is to be written, and checks that it may be. `space` is for its key. */
static enum err
read_write(const struct node *node, const struct write *write,
	uint8_t space[FULL_KEY_SIZE], struct record_view *ret_view)
{
	struct record_view view = {
		.key = node_full_key(node, write->key, space),
		.value = write->value,
		.life_ms = life_of(write->ttl_ms),
	};
	enum err err = check_write(node, view.key);

	if (err == ERR_OK)
		err = check_value(node, write, view.key);
	if (err == ERR_OK)
		err = check_condition(
			node, view.key, write->if_version, write->if_absent);
	if (err != ERR_OK)
		return err;
	view.kind = key_kind(view.key);
	view.writer = node->members.self->short_id;
	if (write->is_ephemeral) {
		view.kind = RECORD_EPHEMERAL;
		view.writer = node->members.self->start;
	}
	*ret_view = view;
	return ERR_OK;
}

/* --- writing --- */

void
node_set_user(struct node *node, struct user user)
{
	node->own_writes.user = user;
}

static enum err
write_unmetered(
	struct node *node, struct record_view *view, struct version *ret_version)
{
	uint64_t hash;
	enum err err;

	assert(!node->self.is_leaving);
	err = own_write(&node->own_writes, view, node->now, &hash);
	if (err == ERR_OK && ret_version != NULL)
		*ret_version = (struct version){view->stamp, hash};
	return err;
}

static enum err
write_key(struct node *node, struct record_view *view, struct version *ret_version)
{
	enum err err = own_writes_admit(&node->own_writes, node->now.mono_us);

	return err == ERR_OK ? write_unmetered(node, view, ret_version) : err;
}

/* An uninitialized node cannot check a condition. Such a write is accepted, but must
 * not replace a version that the node has not seen. */
static bool
is_unfounded(const struct node *node, const struct write *write,
	const struct record_view *view)
{
	return node->exchanges.readiness.init == INIT_NONE &&
	       view->kind == RECORD_SHARED &&
	       (write->if_absent || write->if_version.stamp != 0);
}

enum err
node_set(struct node *node, const struct write *write, struct now now,
	struct version *ret_version)
{
	uint8_t space[FULL_KEY_SIZE];
	struct record_view view;
	enum err err;

	node_turn(node, now);
	err = read_write(node, write, space, &view);
	if (err != ERR_OK)
		return err;
	if (is_unfounded(node, write, &view)) {
		view.stamp = store_stamp(&node->store, &view);
		view.stamp += view.stamp != UINT64_MAX;
	}
	return write_key(node, &view, ret_version);
}

/* Whether this node may write a key that is there, at that version. */
static enum err
check_rewrite(const struct node *node, struct bytes key, struct version if_version)
{
	enum err err = check_write(node, key);

	if (err != ERR_OK)
		return err;
	if (find_shown(node, key) == NULL)
		return ERR_NOT_FOUND;
	return check_condition(node, key, if_version, false);
}

enum err
node_delete(struct node *node, struct bytes key, struct version if_version,
	struct now now, struct version *ret_version)
{
	uint8_t space[FULL_KEY_SIZE];
	struct record_view view = {
		.key = node_full_key(node, key, space),
		.deleted = true,
	};
	enum err err;

	node_turn(node, now);
	view.kind = key_kind(view.key);
	err = check_rewrite(node, view.key, if_version);
	return err == ERR_OK ? write_key(node, &view, ret_version) : err;
}

enum err
node_touch(struct node *node, const struct touch *touch, struct now now,
	struct version *ret_version)
{
	uint8_t space[FULL_KEY_SIZE];
	struct record_view view = {
		.key = node_full_key(node, touch->key, space),
		.life_ms = life_of(touch->ttl_ms),
		.writer = node->members.self->short_id,
	};
	const struct record *touched;
	enum err err;

	node_turn(node, now);
	view.kind = key_kind(view.key);
	err = check_rewrite(node, view.key, touch->if_version);
	if (err != ERR_OK)
		return err;
	touched = store_find(&node->store, SPACE_KEYS, view.key);
	assert(touched != NULL);
	view.value = record_value(touched);
	/* The stamp is only just above, so that a write of another node meanwhile
	 * counts more. */
	view.stamp = touched->stamp + (touched->stamp != UINT64_MAX);
	return touch->is_renewal ? write_unmetered(node, &view, ret_version)
				 : write_key(node, &view, ret_version);
}

void
node_release(
	struct node *node, struct bytes key, struct version version, struct now now)
{
	node_turn(node, now);
	/* A key that is gone, or was written by others, needs no delete. */
	if (check_rewrite(node, key, version) == ERR_OK &&
		!locks_release(&node->quorum.locks, key, version))
		own_delete(&node->own_writes, key, now);
}

/* --- quorum operations --- */

/* Checks an operation apart from its condition, which is for the quorum to judge. */
static enum err
read_settle(struct node *node, const struct settle *settle,
	uint8_t space[FULL_KEY_SIZE], struct record_view *ret_view)
{
	struct write write = settle->write;
	enum err err;

	if (settle->kind == SETTLE_KIND_SET) {
		write.if_absent = false;
		write.if_version = (struct version){0};
		err = read_write(node, &write, space, ret_view);
	} else {
		ret_view->key = node_full_key(node, write.key, space);
		err = key_check(ret_view->key);
		if (err != ERR_OK || settle->kind == SETTLE_KIND_GET)
			return err;
		ret_view->kind = key_kind(ret_view->key);
		ret_view->deleted = true;
		err = check_write(node, ret_view->key);
	}
	return err == ERR_OK ? own_writes_admit(&node->own_writes, node->now.mono_us)
			     : err;
}

enum err
node_settle(struct node *node, const struct settle *settle, struct now now,
	struct settling **ret_settling)
{
	const struct write *write = &settle->write;
	uint8_t space[FULL_KEY_SIZE];
	struct settling_task task = {
		.is_read = settle->kind == SETTLE_KIND_GET,
		/* Nobody takes a lock from its holder, unless he names it. */
		.has_condition = write->is_ephemeral || write->if_absent ||
				 write->if_version.stamp != 0,
		.terms = {settle->asks_all, settle->member_count},
		.token = settle->token,
		.grace_ms = settle->grace_ms != 0 ? settle->grace_ms : LOCK_GRACE_MS,
		.user = node->own_writes.user,
	};
	enum err err;

	assert(task.grace_ms <= LOCK_GRACE_MS_MAX);
	assert(task.token == 0 ||
		(write->is_ephemeral && write->if_version.stamp != 0));
	node_turn(node, now);
	err = read_settle(node, settle, space, &task.view);
	if (err != ERR_OK)
		return err;
	if (node->members.count > 1 &&
		WIRE_HEADER_SIZE + PROPOSE_OVERHEAD_MAX + task.view.key.len >
			node->settings.packet_size_max)
		return ERR_TOO_LARGE;
	task.version = node_resolve_version(node, task.view.key, write->if_version);
	*ret_settling = settling_new(&node->quorum.settlings, &task);
	return ERR_OK;
}

struct settled
node_settled(const struct node *node, const struct settling *settling)
{
	struct settled settled = settling_look(settling);
	const struct member *holder = members_find(&node->members, settled.holder_id);

	settled.holder = holder != NULL ? holder->name : "";
	return settled;
}

void
node_end_settle(struct node *node, struct settling *settling, struct now now)
{
	node_turn(node, now);
	settling_end(settling);
}

void
node_abandon_lock(struct node *node, struct bytes key, struct now now)
{
	struct lock_task task = {.key = key, .version = node_lock(node, key).version};

	node_turn(node, now);
	if (node_lock(node, key).state == LOCK_HELD)
		locks_let_expire(&node->quorum.locks, &task);
}

struct lock_view
node_lock(const struct node *node, struct bytes key)
{
	return locks_look(&node->quorum.locks, key);
}

void
node_quorum(const struct node *node, struct quorum_view *ret_view)
{
	quorum_describe(&node->quorum, ret_view);
}

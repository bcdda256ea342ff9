/* SPDX-License-Identifier: MIT */
/* Local requests that write keys, with or without a quorum. */
#include "gossip/request.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/lease_terms.h"
#include "gossip/membership/members.h"
#include "gossip/node_parts.h"
#include "gossip/settle/locks.h"
#include "gossip/settle/quorum.h"
#include "gossip/settle/settling.h"
#include "gossip/state/hlc.h"
#include "gossip/state/key.h"
#include "gossip/state/own_writes.h"
#include "gossip/state/owners.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "wire/limits.h"
#include "wire/message.h"
#include "wire/record.h"

/* A restore and its delete each raise the timestamp by one, and a client may have
 * missed the responses to several restores. */
#define RESTORE_RAISE_MAX 16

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
check_value(const struct node *node, const struct write *write,
	const struct record_view *view)
{
	if (write->is_ephemeral && (key_is_owned(view->key) || write->ttl_ms != 0))
		return ERR_INVALID;
	if (write->value.len > node->settings.value_size_max)
		return ERR_TOO_LARGE;
	return store_has_room(&node->store, view) ? ERR_OK : ERR_QUOTA;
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

	if (err != ERR_OK)
		return err;
	view.kind = key_kind(view.key);
	view.writer = node->members.self->short_id;
	if (write->is_ephemeral) {
		view.kind = RECORD_EPHEMERAL;
		view.writer = node->members.self->start;
	}
	err = check_value(node, write, &view);
	if (err == ERR_OK)
		err = check_condition(
			node, view.key, write->if_version, write->if_absent);
	if (err == ERR_OK)
		*ret_view = view;
	return err;
}

/* --- writing --- */

void
node_set_user(struct node *node, struct user user)
{
	node->own_writes.user = user;
}

static enum err
write_key(struct node *node, struct record_view *view, struct version *ret_version)
{
	enum err err = own_writes_admit(&node->own_writes, node->now.mono_us);
	uint64_t hash;

	assert(!node->self.is_leaving);
	if (err == ERR_OK)
		err = own_write(&node->own_writes, view, node->now, &hash);
	if (err == ERR_OK && ret_version != NULL)
		*ret_version = (struct version){view->stamp, hash};
	return err;
}

/* An uninitialized node cannot check a condition. Such a write is accepted, but must
 * not replace a version that the node has not seen. */
static bool
is_unfounded(const struct node *node, const struct write *write,
	const struct record_view *view)
{
	return !readiness_is_initialized(&node->readiness) &&
	       view->kind == RECORD_SHARED &&
	       (write->if_absent || write->if_version.stamp != 0);
}

/* Whether the key has been written since the version that `view` restores. An older
 * permanent value counts too: this state never had that version, so it may be that of
 * another cluster, and the key's end would delete the value. */
static bool
is_superseded(const struct node *node, const struct record_view *view,
	struct version restored)
{
	const struct record *record = store_find(&node->store, SPACE_KEYS, view->key);
	uint64_t known = store_stamp(&node->store, view);

	if (known < restored.stamp)
		return record != NULL && record->kind != RECORD_EPHEMERAL;
	if (record != NULL && record->hash == restored.hash)
		return false;
	if (known - restored.stamp > RESTORE_RAISE_MAX)
		return true;
	return record != NULL &&
	       (record->kind != RECORD_EPHEMERAL ||
		       !bytes_equal(record_value(record), view->value));
}

/* Returns the timestamp for a restore, or 0 for an ordinary one. A version from the
 * future gets that, or a client could make a key that nobody can replace. */
static uint64_t
restored_stamp(const struct node *node, const struct record_view *view, uint64_t stamp)
{
	uint64_t known = store_stamp(&node->store, view);
	uint64_t deleted = stamp + 1;

	if (hlc_stamp_ms(stamp) > node->now.wall_ms &&
		hlc_stamp_ms(stamp) > hlc_stamp_ms(node->own_writes.hlc->last))
		return 0;
	return (known > deleted ? known : deleted) + 1;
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
	if (write->restores.stamp != 0) {
		assert(write->is_ephemeral);
		if (is_superseded(node, &view, write->restores))
			return ERR_CONFLICT;
		view.stamp = restored_stamp(node, &view, write->restores.stamp);
	} else if (is_unfounded(node, write, &view)) {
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
	/* A touch makes an ephemeral key persistent. */
	if (!store_has_room(&node->store, &view))
		return ERR_QUOTA;
	/* The stamp is only just above, so that a write of another node meanwhile
	 * counts more. */
	view.stamp = touched->stamp + (touched->stamp != UINT64_MAX);
	return write_key(node, &view, ret_version);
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

static bool
is_about_state(const struct settle *settle)
{
	return settle->kind == SETTLE_KIND_REPLICATE ||
	       settle->kind == SETTLE_KIND_FETCH;
}

/* Checks an operation apart from its condition, which is for the quorum to judge. */
static enum err
read_settle(struct node *node, const struct settle *settle,
	uint8_t space[FULL_KEY_SIZE], struct record_view *ret_view)
{
	struct write write = settle->write;
	enum err err;

	if (is_about_state(settle)) {
		/* A request must name a key, although this one does not affect it. */
		ret_view->key = bytes_of_string("quorum");
		return ERR_OK;
	}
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
	uint64_t lease_ms = settle->lease_ms != 0 ? settle->lease_ms : LOCK_LIFE_MS;
	struct settling_task task = {
		.is_read = settle->kind == SETTLE_KIND_GET ||
			   settle->kind == SETTLE_KIND_FETCH,
		.is_replication = is_about_state(settle),
		/* Nobody takes a lock from its holder, unless he names it. */
		.has_condition = write->is_ephemeral || write->if_absent ||
				 write->if_version.stamp != 0,
		.asks_all = settle->asks_all,
		.token = settle->token,
		.lease_ms = lease_ms,
		.grace_ms = settle->grace_ms != 0 ? settle->grace_ms
						  : lease_default_grace_ms(lease_ms),
		.user = node->own_writes.user,
	};
	enum err err;

	assert(lease_ms >= LOCK_LIFE_MS_MIN && lease_ms <= LOCK_LIFE_MS);
	assert(task.grace_ms <= LOCK_GRACE_MS_MAX(lease_ms));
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
	if (task.token != 0 && locks_would_shorten(&node->quorum.locks, task.view.key,
				       task.token, lease_ms))
		return ERR_INVALID;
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

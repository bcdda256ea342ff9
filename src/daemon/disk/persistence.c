/* SPDX-License-Identifier: MIT */
#include "daemon/disk/persistence.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <syslog.h>

#include <event2/event.h>

#include "daemon/disk/own_rows.h"
#include "format/kept.h"
#include "gossip/types.h"
#include "os/clock.h"
#include "os/log.h"
#include "wire/member_info.h"

/* The value of storage.path that saves nothing. */
#define PATH_NONE "none"

/* If nothing changes for so long the clocks are saved alone. */
#define CLOCK_INTERVAL_US (600 * SECOND_US)

/* Longer than a broadcast takes in a LAN. */
#define DEFERRAL_US (20 * MS_US)

/* How much one turn of the event loop takes from the node, so that it stays short. */
#define TURN_ROWS_MAX 1000
#define TURN_SIZE_MAX ((size_t)512 << 10)

/* A commit is buffered in memory until it is written. It holds at most this share of
 * the state plus a minimum, so that saving fits under a limit that the state fits in.
 */
#define COMMIT_SHARE 16
#define COMMIT_SIZE_MIN ((uint64_t)1 << 20)

/* How often the state of the storage is read while it writes. A disk that hangs causes
 * no event. */
#define LOOK_INTERVAL_US SECOND_US

/* The file is rewritten when it exceeds the state by half and this much. Under steady
 * overwrites of a small state that would be too often, so there is a pause. */
#define SHRINK_SLACK ((uint64_t)1 << 20)
#define SHRINK_PAUSE_US (5 * SECOND_US)

/* How often the last commit may fail. The first may have begun before the end. */
#define FINISH_FAILURES_MAX 3

static void
fill_random(void *data, size_t size)
{
	if (getrandom(data, size, 0) != (ssize_t)size)
		abort();
}

static struct identity
identity_new(void)
{
	struct identity identity = {0};

	fill_random(identity.id, sizeof(identity.id));
	fill_random(&identity.start, sizeof(identity.start));
	identity.start |= 1;
	return identity;
}

/* --- opening --- */

bool
persistence_is_kept(const struct conf *conf)
{
	return strcmp(conf->storage.path, PATH_NONE) != 0;
}

enum err
persistence_open(
	struct persistence *persistence, const struct conf *conf, struct now now)
{
	char reason[STORAGE_REASON_SIZE];
	enum err err;

	*persistence = (struct persistence){
		.conf = conf,
		.path = conf->storage.path,
		.identity = identity_new(),
		.created_ms = now.wall_ms,
		.clock = clock_row_at(now),
	};
	memcpy(persistence->state_id, persistence->identity.id, NODE_ID_SIZE);
	if (!persistence_is_kept(conf))
		return ERR_OK;
	/* If the disk hangs now this message says what the daemon is waiting for. */
	log_message(LOG_INFO, "loading the state from %s", persistence->path);
	err = storage_open(persistence->path, reason, &persistence->storage);
	if (err == ERR_OK) {
		const char *warning;

		for (size_t i = 0;
			(warning = storage_warning(persistence->storage, i)) != NULL;
			i++)
			log_message(LOG_WARNING, "%s", warning);
		err = own_rows_read(persistence, reason);
		persistence->is_new =
			persistence->stale_since_ms == 0 || persistence->is_foreign;
	}
	if (err != ERR_OK)
		log_message(LOG_ERR, "%s", reason);
	else if (persistence->lost_writes == NULL)
		persistence->lost_writes = storage_lost_writes(persistence->storage);
	return err;
}

void
persistence_name(struct persistence *persistence, const char *name)
{
	struct identity *identity = &persistence->identity;

	if (persistence->name[0] != '\0' && strcmp(persistence->name, name) != 0) {
		log_message(LOG_NOTICE,
			"the state in %s belongs to node %s; %s continues with it as a "
			"separate member",
			persistence->path, persistence->name, name);
		/* If the id changes again before the facts of the former one have gone,
		 * they still belong to the first. */
		if (identity->former == 0)
			identity->former = short_id_of(identity->id);
		if (persistence->former_name[0] == '\0')
			memcpy(persistence->former_name, persistence->name,
				sizeof(persistence->name));
		persistence->has_former_name = true;
		fill_random(identity->id, NODE_ID_SIZE);
		if (persistence->lost_writes == NULL)
			persistence->lost_writes = "was saved under another node name";
	}
	snprintf(persistence->name, sizeof(persistence->name), "%s", name);
}

static enum err
restore_row(void *context, const struct row *row)
{
	struct persistence *persistence = context;

	return node_restore(persistence->node, row, persistence->now);
}

static enum err
restore_table(struct persistence *persistence, enum kept table)
{
	enum err err = ERR_OK;
	struct row row;

	if (table == KEPT_TOMBSTONE)
		return storage_replay(
			persistence->storage, table, restore_row, persistence);
	while (err == ERR_OK && storage_next(persistence->storage, table, &row))
		err = restore_row(persistence, &row);
	return err;
}

static enum err
restore_rows(struct persistence *persistence)
{
	enum err err = ERR_OK;

	node_set_old_writers(persistence->node, own_rows_old_writers(persistence));
	for (int table = KEPT_OWN; table < KEPT_COUNT && err == ERR_OK; table++)
		err = restore_table(persistence, (enum kept)table);
	return err;
}

/* --- writing --- */

static void
take_state(struct persistence *persistence)
{
	struct storage_state before = persistence->state;
	const struct storage_state *state = &persistence->state;

	storage_state(persistence->storage, &persistence->state);
	if (!state->busy && !state->failing && !state->is_lost && !state->is_rebuilding)
		persistence->is_init_saved = persistence->init_given > INIT_NONE;
	persistence->is_compacting &= state->busy || persistence->is_rewriting;
	persistence->peers.is_due |=
		state->is_lost && !before.is_lost && !state->failing;
	if (state->failing && !before.failing)
		log_message(LOG_ERR, "%s; continuing in memory and retrying",
			state->reason);
	if (!state->failing && before.failing)
		log_message(LOG_NOTICE, "resumed writing to %s", persistence->path);
	if (state->is_lost && !before.is_lost && !state->failing)
		log_message(LOG_ERR, "%s; rewriting it from memory", state->reason);
}

/* A bootstrap or a first sync is committed at once. */
static bool
has_new_init(const struct persistence *persistence)
{
	return persistence->init_given != node_init_state(persistence->node);
}

static bool
has_rows(const struct persistence *persistence)
{
	struct changes changes = node_changes(persistence->node);

	return changes.told != changes.noted || changes.lost ||
	       persistence->state.is_lost || persistence->is_rewriting ||
	       persistence->is_due || has_new_init(persistence);
}

static bool
is_hurried(const struct persistence *persistence)
{
	return persistence->hurry > persistence->state.flushed;
}

/* A rewrite that is not needed must not fill the disk. */
static bool
can_compact(const struct persistence *persistence)
{
	const struct storage_state *state = &persistence->state;
	uint64_t size = node_rows_size(persistence->node);
	uint64_t limit = size + size / 2 + SHRINK_SLACK;

	return !persistence->is_rewriting &&
	       (state->file_size > limit || state->has_large_batch) &&
	       state->free_size > limit;
}

static bool
can_scrub(const struct persistence *persistence)
{
	return persistence->is_scrub_due &&
	       persistence->state.commit_count > persistence->scrub_after &&
	       !persistence->is_rewriting && !persistence->state.is_lost;
}

/* When to write next. */
static uint64_t
due_us(const struct persistence *persistence)
{
	const struct conf *conf = persistence->conf;
	uint64_t next_us = persistence->given_us + conf->storage.interval_us;

	if (persistence->is_filling || is_hurried(persistence) ||
		has_new_init(persistence) || persistence->is_scrub_due ||
		persistence->is_compaction_due || persistence->state.is_lost)
		return 0;
	if (!has_rows(persistence))
		return can_compact(persistence)
			       ? persistence->shrink_from_us
			       : persistence->given_us + CLOCK_INTERVAL_US;
	return next_us > persistence->deferred_us ? next_us : persistence->deferred_us;
}

/* Gives the batch to the storage. `is_all` means that the node has no more rows. */
static void
commit(struct persistence *persistence, bool is_all)
{
	struct commit commit = {
		.number = persistence->is_partial && !is_all
				  ? 0
				  : node_changes(persistence->node).told,
		.flushes = is_hurried(persistence) || persistence->is_scrub_due ||
			   persistence->conf->storage.sync != STORAGE_SYNC_NEVER,
		.state_size = node_rows_size(persistence->node),
		.ends_rewrite = is_all,
	};

	if (is_all) {
		own_rows_put(persistence);
		persistence->is_rewriting = persistence->is_partial = false;
		persistence->is_due = false;
	}
	if (persistence->committing != NULL)
		persistence->committing(persistence->committing_context);
	storage_commit(persistence->storage, &commit);
	persistence->state.busy = true;
	persistence->given_us = persistence->now.mono_us;
	persistence->is_filling = !is_all;
	persistence->filled_size = 0;
}

static void
begin_rewrite(struct persistence *persistence, bool is_partial)
{
	persistence->is_rewriting = true;
	persistence->is_partial = is_partial;
	persistence->is_compacting |= persistence->is_compaction_due;
	persistence->is_compaction_due = false;
	persistence->state.is_rebuilding |= persistence->state.is_lost;
	persistence->state.is_lost = persistence->state.is_long = false;
	persistence->state.has_large_batch = false;
	node_tell_all(persistence->node);
	storage_begin_rewrite(persistence->storage);
	own_rows_put_old_writers(persistence);
}

static void
rewrite_if_due(struct persistence *persistence)
{
	uint64_t now_us = persistence->now.mono_us;

	if (persistence->state.is_lost || node_changes(persistence->node).lost) {
		begin_rewrite(persistence, true);
	} else if (persistence->state.is_long ||
		   (persistence->is_compaction_due && !persistence->is_rewriting)) {
		begin_rewrite(persistence, false);
	} else if (now_us >= persistence->shrink_from_us && can_compact(persistence)) {
		persistence->shrink_from_us = now_us + SHRINK_PAUSE_US;
		begin_rewrite(persistence, false);
	}
}

static void
scrub(struct persistence *persistence)
{
	storage_scrub(persistence->storage);
	persistence->is_scrub_due = false;
	persistence->state.busy = persistence->state.is_scrubbing = true;
}

/* Adds some rows to the batch. Commits it when there are no more rows, when it is large
 * enough, or when a client waits for a row that is in it. */
static void
fill(struct persistence *persistence)
{
	uint64_t filled_max =
		COMMIT_SIZE_MIN + node_rows_size(persistence->node) / COMMIT_SHARE;
	size_t size = 0;
	struct row row;

	assert(!persistence->state.busy);
	rewrite_if_due(persistence);
	persistence->is_filling = true;
	for (size_t i = 0; i < TURN_ROWS_MAX && size < TURN_SIZE_MAX; i++) {
		if (!node_next_row(persistence->node, &row)) {
			commit(persistence, true);
			return;
		}
		size += row.value.len;
		persistence->filled_size += row.key.len + row.value.len;
		if (!storage_put(persistence->storage, &row) ||
			persistence->filled_size >= filled_max) {
			commit(persistence, false);
			return;
		}
	}
	if (is_hurried(persistence) && !persistence->is_partial &&
		node_changes(persistence->node).told >= persistence->hurry)
		commit(persistence, false);
}

/* Sets the timer to when the next commit is due, or the storage has to be looked at. */
static void
plan(struct persistence *persistence)
{
	uint64_t now_us = persistence->now.mono_us;
	uint64_t wake_us = persistence->state.busy ? now_us + LOOK_INTERVAL_US
						   : due_us(persistence);
	struct timeval wait;

	if (wake_us >= persistence->wake_us)
		return;
	persistence->wake_us = wake_us;
	wait = timeval_of(wake_us > now_us ? wake_us - now_us : 0);
	event_add(persistence->wake, &wait);
}

void
persistence_turn(struct persistence *persistence, struct now now)
{
	if (persistence->wake == NULL)
		return;
	persistence->now = now;
	if (!persistence->state.busy && can_scrub(persistence))
		scrub(persistence);
	if (!persistence->state.busy && due_us(persistence) <= now.mono_us)
		fill(persistence);
	plan(persistence);
	peers_file_turn(&persistence->peers, now.mono_us);
}

static void
on_wake(evutil_socket_t fd, short what, void *context)
{
	struct persistence *persistence = context;

	(void)fd;
	(void)what;
	persistence->wake_us = UINT64_MAX;
	take_state(persistence);
	persistence->changed(persistence->context);
}

/* --- starting and ending --- */

enum err
persistence_start(struct persistence *persistence, struct event_base *base,
	struct node *node, struct now now)
{
	char reason[STORAGE_REASON_SIZE];
	struct storage *storage = persistence->storage;
	enum err err;

	persistence->node = node;
	persistence->now = now;
	if (storage == NULL)
		return ERR_OK;
	if (!persistence->is_foreign && restore_rows(persistence) != ERR_OK)
		err = own_rows_refuse(persistence, reason);
	else
		err = storage_start(storage, reason);
	if (err != ERR_OK) {
		log_message(LOG_ERR, "%s", reason);
		return err;
	}
	peers_file_start(&persistence->peers, persistence->path,
		persistence->conf->settings.cluster, base, node);
	node_restored(node, now);
	storage_state(storage, &persistence->state);
	if (persistence->was_provisional && node_init_state(node) == INIT_NONE)
		log_message(LOG_NOTICE,
			"the state in %s has never had a peer and has no shared keys; "
			"it is uninitialized until it finds the cluster",
			persistence->path);
	if (persistence->lost_writes != NULL)
		log_message(LOG_WARNING,
			"the state in %s %s and may lack flushed writes; giving up "
			"its vote",
			persistence->path, persistence->lost_writes);
	if (persistence->state.is_lost || persistence->is_foreign ||
		persistence->lost_writes != NULL)
		begin_rewrite(persistence, true);
	/* Commit at once, to find out whether the disk can be written. */
	persistence->is_due = true;
	persistence->wake_us = UINT64_MAX;
	persistence->wake = event_new(
		base, storage_fd(storage), EV_READ | EV_PERSIST, on_wake, persistence);
	return ERR_OK;
}

void
persistence_secure(struct persistence *persistence)
{
	if (persistence->wake == NULL)
		return;
	persistence->is_due = persistence->is_scrub_due = true;
	persistence->scrub_after =
		persistence->state.commit_count + persistence->state.busy;
	event_active(persistence->wake, EV_TIMEOUT, 0);
}

bool
persistence_is_securing(const struct persistence *persistence)
{
	const struct storage_state *state = &persistence->state;

	/* A compaction may last as long as writers outrun the disk, and replaces the
	 * file. */
	return !state->failing &&
	       ((persistence->is_scrub_due && !persistence->is_rewriting) ||
		       state->is_scrubbing || state->is_lost || state->is_rebuilding);
}

void
persistence_compact(struct persistence *persistence)
{
	/* It must not fill the disk. */
	persistence->is_compaction_due =
		persistence->state.free_size / 2 >
		node_rows_size(persistence->node) + SHRINK_SLACK;
}

bool
persistence_is_compacting(const struct persistence *persistence)
{
	return !persistence->state.failing &&
	       (persistence->is_compaction_due || persistence->is_compacting);
}

/* Writes all changes. Returns false if the disk fails. */
static bool
write_all(struct persistence *persistence)
{
	const struct storage_state *state = &persistence->state;
	uint64_t failures = state->failure_count + FINISH_FAILURES_MAX;

	while (storage_wait(persistence->storage)) {
		take_state(persistence);
		if (!has_rows(persistence))
			return true;
		if (state->failure_count >= failures)
			return false;
		while (!state->busy)
			fill(persistence);
	}
	take_state(persistence);
	return false;
}

void
persistence_flush(struct persistence *persistence)
{
	persistence_hurry(persistence);
	(void)write_all(persistence);
}

/* The memory may be the only intact copy of the state, and is about to go. */
static bool
finish(struct persistence *persistence, struct now now, bool is_reload)
{
	bool is_scrubbed = is_reload && !persistence->is_scrub_due;

	persistence->now = now;
	persistence->shrink_from_us = UINT64_MAX;
	persistence_secure(persistence);
	if (!write_all(persistence))
		return false;
	if (is_scrubbed)
		return true;
	scrub(persistence);
	/* A scrub that takes too long loses nothing. */
	return !storage_wait(persistence->storage) || write_all(persistence);
}

bool
persistence_close(struct persistence *persistence, struct now now, bool is_reload)
{
	bool complete =
		persistence->wake == NULL || finish(persistence, now, is_reload);

	if (!complete)
		log_message(LOG_ERR,
			"%s; unsaved changes are lost unless other members have them",
			persistence->state.failing ? persistence->state.reason
						   : "timed out saving the state");
	peers_file_close(&persistence->peers, complete);
	if (persistence->wake != NULL)
		event_free(persistence->wake);
	storage_close(persistence->storage);
	free(persistence->old_writers);
	*persistence = (struct persistence){0};
	return complete;
}

void
persistence_mark_rolled_back(struct persistence *persistence)
{
	if (persistence->is_rolled_back)
		return;
	persistence->is_rolled_back = true;
	persistence_secure(persistence);
}

void
persistence_identify(struct persistence *persistence, struct bytes id)
{
	memcpy(persistence->identity.id, id.data, NODE_ID_SIZE);
	persistence->identity.former = 0;
	persistence->is_due = true;
}

void
persistence_hurry(struct persistence *persistence)
{
	persistence->hurry = node_changes(persistence->node).noted;
}

void
persistence_defer(struct persistence *persistence, struct now now)
{
	uint64_t interval_us = persistence->conf->storage.interval_us;

	if (!has_rows(persistence))
		persistence->deferred_us =
			now.mono_us +
			(interval_us < DEFERRAL_US ? interval_us : DEFERRAL_US);
}

/* --- for the control protocol --- */

uint64_t
persistence_commit(struct persistence *persistence)
{
	persistence_hurry(persistence);
	persistence_turn(persistence, persistence->now);
	return persistence->hurry;
}

void
persistence_disk(const struct persistence *persistence, struct disk *ret_disk)
{
	const struct storage_state *state = &persistence->state;
	struct bytes state_id = bytes_of(persistence->state_id, NODE_ID_SIZE);

	*ret_disk = (struct disk){.state_id = state_id,
		.created_ms = persistence->created_ms,
		.reason = state->reason};
	if (persistence->storage == NULL)
		return;
	*ret_disk = (struct disk){
		.state_id = state_id,
		.created_ms = persistence->created_ms,
		.path = persistence->path,
		.failing = state->failing,
		.reason = state->reason,
		.committed = state->flushed,
		.is_initialized = persistence->is_init_saved,
		.commit_count = state->commit_count,
		.failure_count = state->failure_count,
		.commit_last_us = state->commit_last_us,
		.commit_longest_us = state->commit_longest_us,
		.file_size = state->file_size,
		.stale_since_ms = persistence->stale_since_ms,
	};
	if (state->busy || has_rows(persistence)) {
		uint64_t noted = node_changes(persistence->node).noted;

		/* At least 1: the rows of the daemon have no numbers. */
		ret_disk->waiting = noted > state->flushed ? noted - state->flushed : 1;
	}
}

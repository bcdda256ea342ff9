/* SPDX-License-Identifier: MIT */
#include "rotation/key_retirement.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include <sodium.h>

#include "base/address.h"
#include "base/err.h"
#include "base/min_max.h"
#include "base/now.h"
#include "base/pack.h"
#include "rotation/key_forgotten.h"
#include "rotation/key_grace.h"
#include "rotation/key_history.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "rotation/key_outputs.h"
#include "seal/keyring.h"
#include "seal/sealer.h"

/* How many members are sent a notice in one look. */
#define NOTICE_COUNT_MAX 32

/* How many members are pinged in one look, or which part of them if that is more, and
 * after how long a silence. */
#define PING_COUNT 4
#define PING_SHARE 64
#define PING_AFTER_US (5 * SECOND_US)

/* Allows for the time that failure detection and the spread of a key take. */
#define SLACK_MS (60 * SECOND_MS)

static_assert(
	8 + GRACES_SIZE_MAX + 1 <= SEALER_NOTICE_SIZE_MAX, "a table fits a notice");

/* --- keys and members --- */

bool
key_is_distrusted(const struct keyring *keyring, const struct key *key)
{
	for (size_t i = 0; i < keyring_count(keyring); i++) {
		const struct key *other = keyring_at(keyring, i);

		if (other->kind == KEY_BY_HAND && key_is_better(other, key))
			return true;
	}
	return false;
}

static bool
is_old(const struct keyring *keyring, const struct key *key)
{
	return key_is_used(key) && key != keyring_best(keyring);
}

static bool
deserves_grace(const struct keyring *keyring, const struct key *key)
{
	return is_old(keyring, key) && !key_is_distrusted(keyring, key);
}

/* Returns the worst key that can have a grace period, or NULL. */
static const struct key *
oldest_deserving(const struct keyring *keyring)
{
	for (size_t i = keyring_count(keyring); i-- > 0;)
		if (deserves_grace(keyring, keyring_at(keyring, i)))
			return keyring_at(keyring, i);
	return NULL;
}

/* Returns the best key that a member was heard with, or NULL. */
static const struct key *
key_of(const struct retirement *retirement, const struct member_view *view)
{
	return view->is_self ? keyring_best(retirement->keyring)
			     : keyring_find(retirement->keyring,
				       sealer_key_of(retirement->sealer, view->start));
}

static bool
has_better(const struct retirement *retirement, const struct member_view *view,
	const struct key *key)
{
	const struct key *its = key_of(retirement, view);

	return its != NULL && key_is_better(its, key);
}

/* Returns whether a member has been absent since an older key was replaced, which is
 * kept for it. It cannot have this key then, so rotations during its absence do not
 * fill the keyring. */
static bool
has_older(const struct retirement *retirement, const struct key *key, const char *name,
	uint64_t absent_ms)
{
	const struct graces *graces = &retirement->history->graces;

	for (size_t i = 0; i < graces->count; i++) {
		const struct grace *grace = &graces->items[i];
		const struct key *other = keyring_find(retirement->keyring, grace->key);

		if (other != NULL && key_is_better(key, other) &&
			graces_await(graces, grace->key, name) &&
			absent_ms + SLACK_MS >= GRACE_MS - grace->left_ms)
			return true;
	}
	return false;
}

/* Identifies what a member has responded to. A member that changes to a better key may
 * start another grace period, so it is asked again. */
static uint64_t
token_for(const struct retirement *retirement, const struct key *its)
{
	return its->name + key_history_version(retirement->history) + 1;
}

/* Returns whether a member that was heard with a key has not responded to any notice
 * since. It may know of absent members that this node does not know. */
static bool
owes_response(const struct retirement *retirement, const struct member_view *view)
{
	uint64_t response = sealer_response_of(retirement->sealer, view->start);

	return response - key_of(retirement, view)->name >
	       key_history_version(retirement->history) + 1;
}

/* Returns whether an absent member may need the key, if it is unknown which one that
 * has. It may have any key that this host had at its loss, and may have removed the
 * older ones. */
static bool
unheard_may_need(const struct retirement *retirement, const struct key *key,
	const char *name, uint64_t absent_ms)
{
	uint64_t lag_ms = retirement->now.mono_us / MS_US -
			  node_now(retirement->node).mono_us / MS_US;

	return key_history_age_ms(retirement->history, key->name, retirement->now) >
		       absent_ms + lag_ms ||
	       !has_older(retirement, key, name, absent_ms);
}

/* Such a member is about to be removed, and only its remembered peer still ages. */
static bool
has_expired(const struct member_view *view)
{
	return !member_view_is_live(view) && view->forget_ms == 0;
}

/* Returns whether the key has to stay for this member. */
static bool
may_need(const struct retirement *retirement, const struct member_view *view,
	const struct key *key)
{
	if (member_view_is_live(view))
		return !has_better(retirement, view, key);
	if (view->is_replaced ||
		forgotten_has(&retirement->history->forgotten, view->name))
		return false;
	if (has_better(retirement, view, key))
		return deserves_grace(retirement->keyring, key) &&
		       owes_response(retirement, view);
	if (key_of(retirement, view) == NULL)
		return !has_expired(view) &&
		       unheard_may_need(retirement, key, view->name, view->gone_ms);
	return key_of(retirement, view) == key ||
	       !has_older(retirement, key, view->name, view->gone_ms);
}

/* --- absentees --- */

static void
add_absentee(struct retirement *retirement, const struct key *key, const char *name,
	uint64_t absent_ms)
{
	if (absent_ms < GRACE_MS &&
		!forgotten_has(&retirement->history->forgotten, name))
		graces_add(&retirement->history->graces, key->name, name);
}

static void
collect_members(struct retirement *retirement, const struct key *key)
{
	struct graces *graces = &retirement->history->graces;
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(retirement->node, &cursor, &view)) {
		const struct grace *grace = graces_find(graces, key->name);

		if (!member_view_is_live(&view) && may_need(retirement, &view, key))
			add_absentee(retirement, key, view.name, view.gone_ms);
		else if (!view.is_replaced && has_better(retirement, &view, key))
			(void)graces_release(graces, key->name, view.name);
		/* A host that cannot save new keys gets a new period when it stops. */
		else if (grace != NULL && grace->left_ms == 0 &&
			 member_view_is_live(&view) && key_of(retirement, &view) == key)
			graces_remove(graces, key->name);
	}
}

/* Adds the members whose records have expired. */
static void
collect_peers(struct retirement *retirement, const struct key *key)
{
	const struct node *node = retirement->node;
	struct remembered_peer peer;
	struct member_view view;
	size_t cursor = 0;

	while (node_next_peer(node, &cursor, &peer))
		if (peer.state != PEER_LIVE &&
			(!node_get_member(node, peer.id, &view) ||
				has_expired(&view)) &&
			unheard_may_need(retirement, key, peer.name, peer.lost_ms))
			add_absentee(retirement, key, peer.name, peer.lost_ms);
}

/* Returns for how long only `rumor forget` can end the record of a member that is gone.
 * A dead member may really have left during a partition. Once that record has expired,
 * its tombstone ends the death record too. */
static uint64_t
certain_life_ms(const struct member_view *view)
{
	return min(view->forget_ms, LEFT_LIFE_MS - min(view->gone_ms, LEFT_LIFE_MS));
}

/* A member record that is gone before its time was removed by `rumor forget`. Records
 * expire by the node's time, which lags after a suspend until the node's next input. */
static void
release_forgotten(
	struct retirement *retirement, struct absentee *absentee, uint64_t now_us)
{
	struct key_history *history = retirement->history;
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(retirement->node, &cursor, &view)) {
		if (strcmp(view.name, absentee->name) != 0)
			continue;
		absentee->record_until_us =
			member_view_is_live(&view)
				? 0
				: now_us + certain_life_ms(&view) * MS_US;
		return;
	}
	if (absentee->record_until_us <= now_us + SLACK_MS * MS_US)
		return;
	(void)graces_release(&history->graces, absentee->key, absentee->name);
	/* The host on which the command ran may have stopped. */
	if (!forgotten_has(&history->forgotten, absentee->name))
		forgotten_add(&history->forgotten, absentee->name, retirement->now);
}

void
retirement_collect(struct retirement *retirement)
{
	const struct keyring *keyring = retirement->keyring;
	struct graces *graces = &retirement->history->graces;
	struct status status;

	node_status(retirement->node, &status);
	/* The oldest key comes first, see has_older(). */
	for (size_t i = keyring_count(keyring); i-- > 0;) {
		const struct key *key = keyring_at(keyring, i);
		bool was_held = graces_hold(graces, key->name);

		if (!deserves_grace(keyring, key))
			continue;
		collect_peers(retirement, key);
		collect_members(retirement, key);
		if (!was_held && graces_hold(graces, key->name))
			key_outputs_log(retirement->outputs, KEY_OUTPUT_NOTICE,
				"keeping key %" PRIu32 " for absent members for up to "
				"30 days; see rumor keys list",
				key->number);
	}
	for (size_t i = 0; i < graces->absentee_count; i++)
		if (!graces->absentees[i].is_released)
			release_forgotten(
				retirement, &graces->absentees[i], status.up_us);
	retirement->collected_for = keyring_best(keyring)->name;
}

static bool
is_called(const uint8_t id[NODE_ID_SIZE], const char *name, struct bytes text)
{
	char digits[2 * NODE_ID_SIZE + 1];

	sodium_bin2hex(digits, sizeof(digits), id, NODE_ID_SIZE);
	return bytes_equal(text, bytes_of_string(name)) ||
	       bytes_equal(text, bytes_of_string(digits));
}

/* Returns whether the text names an absentee that is not a live member again. */
static bool
is_meant(const struct node *node, const char *name, struct bytes text)
{
	bool is_named = bytes_equal(text, bytes_of_string(name));
	struct remembered_peer peer;
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(node, &cursor, &view)) {
		if (strcmp(view.name, name) != 0)
			continue;
		if (member_view_is_live(&view))
			return false;
		is_named |= is_called(view.id, name, text);
	}
	for (cursor = 0; node_next_peer(node, &cursor, &peer);)
		is_named |=
			strcmp(peer.name, name) == 0 && is_called(peer.id, name, text);
	return is_named;
}

static void
note_forgotten(struct retirement *retirement, const char *name, struct bytes text)
{
	if (is_meant(retirement->node, name, text))
		forgotten_add(&retirement->history->forgotten, name, retirement->now);
}

bool
retirement_forget(struct retirement *retirement, struct bytes member)
{
	struct graces *graces = &retirement->history->graces;
	const struct node *node = retirement->node;
	struct remembered_peer peer;
	struct member_view view;
	size_t cursor = 0;
	bool was_kept = false;

	while (node_next_member(node, &cursor, &view))
		if (is_called(view.id, view.name, member))
			note_forgotten(retirement, view.name, member);
	for (cursor = 0; node_next_peer(node, &cursor, &peer);)
		note_forgotten(retirement, peer.name, member);
	for (size_t i = 0; i < graces->absentee_count; i++) {
		const struct absentee *absentee = &graces->absentees[i];

		note_forgotten(retirement, absentee->name, member);
		if (is_meant(node, absentee->name, member))
			was_kept |=
				graces_release(graces, absentee->key, absentee->name);
	}
	return was_kept;
}

/* A record that says "alive" may be older than the `rumor forget`, so only a packet
 * from the member counts. */
static void
note_returns(struct retirement *retirement)
{
	struct member_view view;
	size_t cursor = 0;

	while (node_next_live_member(retirement->node, &cursor, &view))
		if (!view.is_self && forgotten_hear(&retirement->history->forgotten,
					     view.name, view.heard_us, retirement->now))
			key_outputs_log(retirement->outputs, KEY_OUTPUT_INFO,
				"forgotten member %s has rejoined", view.name);
}

/* --- notices --- */

/* The forgotten members get the room that the grace periods leave. */
static void
write_notice(const struct retirement *retirement, struct writer *writer)
{
	size_t end = writer->len + SEALER_NOTICE_SIZE_MAX;

	write_u64(writer, retirement->history->downtime_ms);
	graces_write(&retirement->history->graces, writer);
	forgotten_write(&retirement->history->forgotten, end - writer->len, writer);
}

bool
retirement_take_notice(struct retirement *retirement, const struct key *over,
	struct bytes body, struct writer *response)
{
	struct key_history *history = retirement->history;
	const struct keyring *keyring = retirement->keyring;
	struct reader reader = reader_of(body);
	uint64_t downtime_ms = read_u64(&reader);
	struct now now = retirement->now;
	struct forgotten forgotten;
	struct graces theirs;

	if (graces_read(&reader, &theirs) != ERR_OK ||
		forgotten_read(&reader, now, &forgotten) != ERR_OK)
		return false;
	if (!key_is_distrusted(keyring, over))
		forgotten_merge(&history->forgotten, &forgotten, now);
	for (size_t i = 0; i < theirs.count; i++) {
		const struct key *key = keyring_find(keyring, theirs.items[i].key);

		if (key != NULL && deserves_grace(keyring, key) &&
			key_is_better(over, key))
			graces_merge(&history->graces, &theirs, key->name);
	}
	if (downtime_ms < history->downtime_ms)
		history->downtime_ms = downtime_ms;
	retirement->has_compared = true;
	write_notice(retirement, response);
	return oldest_deserving(keyring) == NULL ||
	       retirement->collected_for == keyring_best(keyring)->name;
}

/* Returns whether a member has to get this node's table. One that only uses `oldest`,
 * which may be NULL, has nothing to say about grace periods. */
static bool
is_recipient(const struct retirement *retirement, const struct member_view *view,
	const struct key *oldest)
{
	if (view->is_self || !member_view_is_live(view) ||
		key_of(retirement, view) == NULL)
		return false;
	return retirement->history->forgotten.count > 0 ||
	       (oldest != NULL && has_better(retirement, view, oldest));
}

/* Sends this node's table to the members that have not responded to it, and returns
 * whether there are none. */
static bool
send_notices(struct retirement *retirement, const struct key *oldest)
{
	uint8_t body[SEALER_NOTICE_SIZE_MAX];
	struct writer writer = writer_of(body, sizeof(body));
	size_t first = retirement->next_member;
	struct member_view view;
	size_t cursor = 0;
	size_t sent = 0;
	bool is_complete = true;

	write_notice(retirement, &writer);
	retirement->next_member = 0;
	while (node_next_live_member(retirement->node, &cursor, &view)) {
		struct address to;
		struct bytes packet;
		uint64_t token;

		if (!is_recipient(retirement, &view, oldest))
			continue;
		token = token_for(retirement, key_of(retirement, &view));
		if (sealer_response_of(retirement->sealer, view.start) == token)
			continue;
		is_complete = false;
		if (cursor <= first || sent == NOTICE_COUNT_MAX)
			continue;
		packet = sealer_seal_notice(retirement->sealer, view.start, token,
			writer_bytes(&writer), retirement->now.mono_us, &to);
		if (packet.len > 0)
			key_outputs_add(retirement->outputs, KEY_OUTPUT_PACKET, packet)
				->to = to;
		if (++sent == NOTICE_COUNT_MAX)
			retirement->next_member = cursor;
	}
	return is_complete;
}

/* --- deciding --- */

/* Returns the cursor of the member after this node, and counts all members. */
static size_t
find_successor(const struct node *node, size_t *ret_count)
{
	struct member_view view;
	size_t successor = 0;

	for (*ret_count = 0; node_next_member(node, ret_count, &view);)
		if (view.is_self)
			successor = *ret_count;
	return successor;
}

static bool
is_any_unconfirmed(const struct retirement *retirement)
{
	struct member_view view;
	size_t cursor = 0;

	while (node_next_live_member(retirement->node, &cursor, &view))
		if (key_of(retirement, &view) != keyring_best(retirement->keyring))
			return true;
	return false;
}

/* An old key stays until every member was heard with a better one. In a large cluster
 * the probes alone could take hours for that. Each node begins with its successor, or
 * all handshakes would queue at the same few members. */
static void
ping_unconfirmed(struct retirement *retirement)
{
	const struct keyring *keyring = retirement->keyring;
	struct member_view view;
	size_t sent = 0;
	size_t first;
	size_t count;

	if (keyring_best(keyring) == keyring_at(keyring, keyring_count(keyring) - 1) ||
		!is_any_unconfirmed(retirement))
		return;
	first = find_successor(retirement->node, &count);
	for (size_t i = 0;
		i < count && (sent < PING_COUNT || sent < count / PING_SHARE); i++) {
		size_t cursor = (first + retirement->next_ping++) % count;

		if (node_next_member(retirement->node, &cursor, &view) &&
			member_view_is_live(&view) &&
			key_of(retirement, &view) != keyring_best(keyring) &&
			retirement->now.mono_us - view.heard_us >= PING_AFTER_US) {
			node_ping(retirement->node, view.id, retirement->now);
			sent++;
		}
	}
	if (sent > 0)
		key_outputs_add(
			retirement->outputs, KEY_OUTPUT_PINGED, bytes_of(NULL, 0));
}

/* Returns whether some member may need the key: a live one, or any if `counts_absent`.
 */
static bool
is_needed(
	const struct retirement *retirement, const struct key *key, bool counts_absent)
{
	struct member_view view;
	size_t cursor = 0;

	while (counts_absent ? node_next_member(retirement->node, &cursor, &view)
			     : node_next_live_member(retirement->node, &cursor, &view))
		if (may_need(retirement, &view, key))
			return true;
	return false;
}

/* All members have responded. The time in which this daemon was stopped counts as far
 * as all of them were stopped too, so that one wrong clock cannot end a grace period.
 * Forgotten members are released only now, as another member may know of a return. */
static void
apply_responses(struct retirement *retirement)
{
	const struct keyring *keyring = retirement->keyring;
	struct key_history *history = retirement->history;

	if (retirement->has_compared && history->downtime_ms > 0) {
		graces_age_restored(&history->graces, history->downtime_ms);
		history->downtime_ms = 0;
		history->graces.version++;
	}
	for (size_t i = 0; i < history->graces.absentee_count; i++) {
		const struct absentee *absentee = &history->graces.absentees[i];

		if (forgotten_has(&history->forgotten, absentee->name))
			(void)graces_release(
				&history->graces, absentee->key, absentee->name);
	}
	for (size_t i = 0; i < keyring_count(keyring); i++)
		if (!is_needed(retirement, keyring_at(keyring, i), false))
			graces_close(&history->graces, keyring_at(keyring, i)->name);
}

/* Returns the worst key that no member needs, or NULL. */
static const struct key *
find_unneeded(const struct retirement *retirement)
{
	const struct keyring *keyring = retirement->keyring;

	for (size_t i = keyring_count(keyring); i-- > 0;) {
		const struct key *key = keyring_at(keyring, i);

		if (is_old(keyring, key) &&
			!graces_hold(&retirement->history->graces, key->name) &&
			!is_needed(retirement, key, true))
			return key;
	}
	return NULL;
}

void
retirement_set_time(struct retirement *retirement, struct now now)
{
	uint64_t elapsed_ms = now.mono_us > retirement->aged_us
				      ? (now.mono_us - retirement->aged_us) / MS_US
				      : 0;

	retirement->now = now;
	graces_age(&retirement->history->graces, elapsed_ms);
	retirement->aged_us += elapsed_ms * MS_US;
}

const struct key *
retirement_look(struct retirement *retirement)
{
	const struct key *oldest = oldest_deserving(retirement->keyring);
	uint64_t last_candidate = retirement->candidate;
	const struct key *key;
	struct status status;
	bool is_complete;

	retirement->candidate = 0;
	if (keyring_count(retirement->keyring) == 1 &&
		retirement->history->forgotten.count == 0)
		return NULL;
	/* A node that is not synced may not know all members. */
	node_status(retirement->node, &status);
	if (!status.synced)
		return NULL;
	ping_unconfirmed(retirement);
	note_returns(retirement);
	retirement_collect(retirement);
	is_complete = send_notices(retirement, oldest);
	if (is_complete)
		apply_responses(retirement);
	key = find_unneeded(retirement);
	if (key == NULL)
		return NULL;
	/* Packets may still be on their way, so this takes two looks. */
	retirement->candidate = key->name;
	return key->name == last_candidate &&
			       (is_complete ||
				       !deserves_grace(retirement->keyring, key))
		       ? key
		       : NULL;
}

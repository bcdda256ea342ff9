/* SPDX-License-Identifier: MIT */
#include "rotation/rotation.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "format/key_change.h"
#include "gossip/request.h"
#include "rotation/key_grace.h"
#include "seal/keyring.h"
#include "seal/sealer.h"

/* How long members can have the disk write what they give, and how long one that has
 * refused is left alone. */
#define WRITE_INTERVAL_US (1 * SECOND_US)
#define RETRY_INTERVAL_US (10 * SECOND_US)

#define LOOK_INTERVAL_US (1 * SECOND_US)

void
rotation_start(struct rotation *rotation, struct node *node, struct sealer *sealer,
	struct keyring *keyring, struct now now)
{
	rotation->keyring = keyring;
	rotation->history.saved_us = now.mono_us;
	key_history_note(&rotation->history, keyring, now);
	rotation->retirement = (struct retirement){
		.node = node,
		.sealer = sealer,
		.keyring = keyring,
		.history = &rotation->history,
		.outputs = &rotation->outputs,
		.aged_us = now.mono_us,
	};
}

void
rotation_fini(struct rotation *rotation)
{
	while (rotation->outputs.first != NULL)
		free(key_outputs_take(&rotation->outputs));
	keyring_free(rotation->next);
	*rotation = (struct rotation){0};
}

/* --- writing --- */

/* Returns a key that still has a grace period although it may be compromised, or NULL.
 */
static const struct key *
find_distrusted(const struct rotation *rotation, const struct keyring *keyring)
{
	for (size_t i = 0; i < keyring_count(keyring); i++) {
		const struct key *key = keyring_at(keyring, i);

		if (graces_find(&rotation->history.graces, key->name) != NULL &&
			key_is_distrusted(keyring, key))
			return key;
	}
	return NULL;
}

/* Takes over `next`. Keys in a grace period are left out if a better key came by hand.
 */
static void
write_keys(struct rotation *rotation, struct keyring *next)
{
	assert(rotation->next == NULL);
	for (const struct key *key; (key = find_distrusted(rotation, next)) != NULL;) {
		if (!rotation->has_warned)
			key_outputs_log(&rotation->outputs, KEY_OUTPUT_NOTICE,
				"removing key %" PRIu32
				": a manually added key ends its grace period",
				key->number);
		keyring_revoke(next, key->name);
	}
	rotation->next = next;
	key_outputs_add(&rotation->outputs, KEY_OUTPUT_KEYS, bytes_of(NULL, 0));
}

/* The keys of `next` count from now on. */
static void
take_next(struct rotation *rotation, struct now now)
{
	const struct key *old = keyring_best(rotation->keyring);
	uint64_t old_name = old->name;
	const struct key *best;

	rotation->has_warned = false;
	keyring_keep(rotation->next);
	keyring_replace(rotation->keyring, rotation->next);
	best = keyring_best(rotation->keyring);
	if (best->name != old_name)
		key_outputs_log(&rotation->outputs, KEY_OUTPUT_NOTICE,
			"encrypting with key %" PRIu32, best->number);
	key_history_note(&rotation->history, rotation->keyring, now);
	/* The response to a rotation names the absent members. */
	if (rotation->change_is_open)
		retirement_collect(&rotation->retirement);
}

void
rotation_note_unsaved(struct rotation *rotation, const char *reason)
{
	if (!rotation->has_warned)
		key_outputs_log(&rotation->outputs, KEY_OUTPUT_WARNING,
			"cannot save the new cluster keys, retrying: %s", reason);
	rotation->has_warned = true;
	rotation->is_changed = true;
}

void
rotation_keys_written(
	struct rotation *rotation, enum err result, const char *reason, struct now now)
{
	retirement_set_time(&rotation->retirement, now);
	if (result == ERR_OK) {
		take_next(rotation, now);
	} else if (!rotation->change_is_open) {
		rotation_note_unsaved(rotation, reason);
		rotation->write_us = now.mono_us + RETRY_INTERVAL_US;
	}
	keyring_free(rotation->next);
	rotation->next = NULL;
	rotation->change_is_open = false;
}

void
rotation_history_written(struct rotation *rotation, enum err result, const char *reason)
{
	struct key_history *history = &rotation->history;

	if (result != ERR_OK && !history->has_failed && history->graces.count > 0)
		key_outputs_log(&rotation->outputs, KEY_OUTPUT_WARNING,
			"cannot save the grace periods of old keys, retrying: %s",
			reason);
	key_history_end_save(history, result != ERR_OK);
}

/* --- what members change --- */

/* Only who manages the credential can put a new key there. */
static void
tell_given(struct rotation *rotation)
{
	if (rotation->is_changed)
		key_outputs_log(&rotation->outputs, KEY_OUTPUT_WARNING,
			"the cluster has a new key, but this host still uses the old "
			"one; copy the key file from a trusted host into the "
			"credential rumord.key and restart rumord");
	rotation->is_changed = false;
}

/* A member that returns offers its best key, which may have been replaced and removed
 * meanwhile. */
static void
drop_outdated_offer(struct keyring *keyring)
{
	for (size_t i = 0; i < keyring_count(keyring); i++) {
		const struct key *key = keyring_at(keyring, i);

		if (!key->is_kept && key_is_better(keyring_best(keyring), key))
			keyring_remove(keyring, key->name);
	}
}

static bool
may_write(const struct rotation *rotation, struct now now)
{
	return !rotation->is_given && now.mono_us >= rotation->write_us &&
	       rotation->next == NULL;
}

static void
remove_outdated(struct rotation *rotation, struct now now)
{
	const struct key *key = retirement_look(&rotation->retirement);
	struct keyring *next;

	if (rotation->is_changed || !may_write(rotation, now))
		return;
	rotation->is_changed = find_distrusted(rotation, rotation->keyring) != NULL;
	if (key == NULL)
		return;
	key_outputs_log(&rotation->outputs, KEY_OUTPUT_NOTICE,
		"removing key %" PRIu32 ": all members use a newer one", key->number);
	next = keyring_copy(rotation->keyring);
	if (key_is_distrusted(rotation->keyring, key))
		keyring_revoke(next, key->name);
	else
		keyring_remove(next, key->name);
	write_keys(rotation, next);
}

static void
write_history(struct rotation *rotation, struct now now)
{
	uint8_t data[KEY_HISTORY_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));

	key_history_write(&rotation->history, now, &writer);
	assert(!writer.failed);
	key_outputs_add(&rotation->outputs, KEY_OUTPUT_HISTORY, writer_bytes(&writer));
}

void
rotation_turn(struct rotation *rotation, struct now now)
{
	retirement_set_time(&rotation->retirement, now);
	if (sealer_has_new_key(rotation->retirement.sealer)) {
		drop_outdated_offer(rotation->keyring);
		rotation->is_changed = true;
	}
	if (rotation->is_given)
		tell_given(rotation);
	if (rotation->is_changed && may_write(rotation, now)) {
		rotation->is_changed = false;
		rotation->write_us = now.mono_us + WRITE_INTERVAL_US;
		write_keys(rotation, keyring_copy(rotation->keyring));
	}
	if (now.mono_us >= rotation->look_us) {
		rotation->look_us = now.mono_us + LOOK_INTERVAL_US;
		remove_outdated(rotation, now);
	}
	if (key_history_begin_save(&rotation->history, now))
		write_history(rotation, now);
}

bool
rotation_take_notice(struct rotation *rotation, const struct key *over,
	struct bytes body, struct writer *response, struct now now)
{
	retirement_set_time(&rotation->retirement, now);
	return retirement_take_notice(&rotation->retirement, over, body, response);
}

/* --- what an administrator changes --- */

/* Whether members would go on to seal with a key that this host does not have any more,
 * since they know that it had the key. */
static bool
is_missed(const struct rotation *rotation, const struct keyring *next)
{
	uint64_t best = keyring_best(rotation->keyring)->name;
	struct member_view view;
	size_t cursor = 0;

	if (keyring_find(next, best) != NULL)
		return false;
	while (node_next_member(rotation->retirement.node, &cursor, &view))
		if (!view.is_self &&
			sealer_key_of(rotation->retirement.sealer, view.start) == best)
			return true;
	return false;
}

enum err
rotation_change(struct rotation *rotation, const struct key_request *request,
	char reason[KEY_REQUEST_REASON_SIZE])
{
	struct keyring *next = keyring_copy(rotation->keyring);
	enum err err = key_request_apply(request, next, reason);

	if (err == ERR_OK && request->change != KEY_CHANGE_USE_ONLY &&
		is_missed(rotation, next)) {
		snprintf(reason, KEY_REQUEST_REASON_SIZE,
			"members still use this key to reach this host; "
			"replace it first with rumor keys rotate");
		err = ERR_INVALID;
	}
	if (err != ERR_OK) {
		keyring_free(next);
		return err;
	}
	rotation->change_is_open = true;
	write_keys(rotation, next);
	return ERR_OK;
}

bool
rotation_forget(struct rotation *rotation, struct bytes member, struct now now)
{
	retirement_set_time(&rotation->retirement, now);
	return retirement_forget(&rotation->retirement, member);
}

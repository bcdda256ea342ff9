/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_changes.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "base/err.h"
#include "daemon/disk/file_writer.h"
#include "daemon/keyring/key_file.h"
#include "daemon/keyring/key_grace.h"
#include "daemon/keyring/key_retirement.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "storage/folder.h"
#include "storage/storage.h"

#define NOT_SEALED                                                                    \
	"encryption is disabled (security.insecure = true); remove that setting and " \
	"restart rumord"

static_assert(KEY_VIEW_COUNT_MAX == KEY_COUNT_MAX, "all keys can be listed");
static_assert(KEY_REASON_SIZE == STORAGE_REASON_SIZE,
	"a reason of one fits into that of the other");

static_assert(KEY_VIEW_ABSENT_MAX == ABSENTEE_COUNT_MAX, "all absentees can be listed");

/* --- looking --- */

static void
view_grace(const struct graces *graces, struct key_view *view)
{
	const struct grace *grace = graces_find(graces, view->name);

	if (!graces_hold(graces, view->name))
		return;
	view->grace_ms = grace->left_ms;
	view->has_more_absent = grace->has_more;
	for (size_t i = 0; i < graces->absentee_count; i++) {
		const struct absentee *absentee = &graces->absentees[i];

		if (absentee->key == view->name && !absentee->is_released)
			view->absent[view->absent_count++] = absentee->name;
	}
}

static size_t
list(void *context, struct key_view views[KEY_VIEW_COUNT_MAX])
{
	static const char *const kinds[KEY_KIND_COUNT] = {"shared", "by-hand", "spare"};
	const struct keys *keys = context;
	size_t count = keys->keyring != NULL ? keyring_count(keys->keyring) : 0;

	for (size_t i = 0; i < count; i++) {
		const struct key *key = keyring_at(keys->keyring, i);

		views[i] = (struct key_view){
			.number = key->number,
			.name = key->name,
			.kind = kinds[key->kind],
			.is_best = key == keyring_best(keys->keyring),
		};
		view_grace(&keys->history.graces, &views[i]);
	}
	return count;
}

static uint64_t
heard_with(void *context, uint64_t start)
{
	const struct keys *keys = context;

	return sealer_key_of(keys->driver->sealer, start);
}

static bool
forget(void *context, struct bytes member)
{
	struct keys *keys = context;

	return keys->keyring != NULL && retirement_forget(&keys->retirement, member);
}

/* --- changes of the keyring --- */

static void
explain_full(char *reason)
{
	explain(reason,
		"the limit of %d cluster keys is reached; see rumor keys list for who "
		"needs the old ones, and remove one with rumor keys remove, which "
		"locks out hosts that have no other",
		KEY_COUNT_MAX);
}

/* A key that was added by hand may replace one that was stolen. What the thief can read
 * must not bring a new key. */
static enum err
rotate(struct keyring *keyring, const char *text, char *reason)
{
	size_t count = keyring_count(keyring);

	(void)text;
	for (size_t i = 0; i + 1 < count; i++) {
		const struct key *key = keyring_at(keyring, i);

		if (key->kind == KEY_SHARED)
			continue;
		explain(reason,
			"key %" PRIu32
			" was added manually and an older key remains; finish that "
			"change first, with rumor keys use and rumor keys remove",
			key->number);
		return ERR_INVALID;
	}
	if (keyring_make(keyring) == ERR_OK)
		return ERR_OK;
	explain_full(reason);
	return ERR_QUOTA;
}

/* The number decides which key is the best, so it has to be the same everywhere. */
static enum err
check_added(const struct keyring *keyring, const struct keyring *added, char *reason)
{
	uint32_t highest = keyring_at(keyring, 0)->number;

	if (keyring_count(added) != 1) {
		explain(reason, "expected only one cluster key");
		return ERR_INVALID;
	}
	if (keyring_at(added, 0)->number > highest)
		return ERR_OK;
	explain(reason,
		"a new key must be preceded by a number above %" PRIu32
		", the same on all hosts: \"%" PRIu32 " SECRET\"",
		highest, highest + 1);
	return ERR_INVALID;
}

static enum err
add(struct keyring *keyring, const char *text, char *reason)
{
	struct keyring *added = keyring_new("");
	char why[STORAGE_REASON_SIZE];
	enum err err = key_file_parse(text, "standard input", added, why);

	if (err == ERR_OK)
		err = check_added(keyring, added, reason);
	else
		explain(reason,
			"%s; generate one with: head -c 32 /dev/urandom | base64", why);
	if (err == ERR_OK) {
		const struct key *key = keyring_at(added, 0);

		err = keyring_add(keyring, key->number, KEY_SPARE, key->secret);
		if (err == ERR_DUPLICATE)
			explain(reason, "this cluster key is already installed");
		else if (err != ERR_OK)
			explain_full(reason);
	}
	keyring_free(added);
	return err;
}

/* Returns whether the text is the number or the name of the key. */
static bool
is_called(const struct key *key, const char *text)
{
	char number[16];
	char name[24];

	snprintf(number, sizeof(number), "%" PRIu32, key->number);
	snprintf(name, sizeof(name), "%016" PRIx64, key->name);
	return strcmp(text, number) == 0 || strcmp(text, name) == 0;
}

static enum err
find(const struct keyring *keyring, const char *text, const struct key **ret_key,
	char *reason)
{
	const struct key *found = NULL;

	for (size_t i = 0; i < keyring_count(keyring); i++) {
		const struct key *key = keyring_at(keyring, i);

		if (!is_called(key, text))
			continue;
		if (found != NULL) {
			explain(reason,
				"two keys have the number %s; specify one by its name "
				"from rumor keys list",
				text);
			return ERR_INVALID;
		}
		found = key;
	}
	if (found == NULL) {
		explain(reason, "no such cluster key: %.40s", text);
		return ERR_NOT_FOUND;
	}
	*ret_key = found;
	return ERR_OK;
}

static enum err
use(struct keyring *keyring, const char *text, char *reason)
{
	const struct key *key;
	enum err err = find(keyring, text, &key, reason);

	if (err == ERR_OK && !keyring_use(keyring, key->name)) {
		explain(reason, "key %" PRIu32 " is already in use", key->number);
		err = ERR_INVALID;
	}
	return err;
}

/* Succeeds if the key is in use already, since hosts follow the first one that uses it.
 */
static enum err
use_only(struct keyring *keyring, const char *text, char *reason)
{
	const struct key *key;
	enum err err = find(keyring, text, &key, reason);
	uint64_t name;

	if (err != ERR_OK)
		return err;
	if (key->kind != KEY_SPARE && key != keyring_best(keyring)) {
		explain(reason, "key %" PRIu32 " has been replaced by key %" PRIu32,
			key->number, keyring_best(keyring)->number);
		return ERR_INVALID;
	}
	name = key->name;
	(void)keyring_use(keyring, name);
	for (size_t i = keyring_count(keyring); i-- > 0;)
		if (keyring_at(keyring, i)->name != name)
			keyring_revoke(keyring, keyring_at(keyring, i)->name);
	return ERR_OK;
}

static enum err
erase(struct keyring *keyring, const char *text, char *reason)
{
	const struct key *key;
	enum err err = find(keyring, text, &key, reason);

	if (err != ERR_OK)
		return err;
	keyring_revoke(keyring, key->name);
	if (keyring_best(keyring) != NULL)
		return ERR_OK;
	explain(reason, "cannot remove the last active key; rotate the keys, or add "
			"and use another one first");
	return ERR_INVALID;
}

/* Whether members would go on to seal with a key that this host does not have any more,
 * since they know that it had the key. */
static bool
is_missed(const struct keys *keys, const struct keyring *next)
{
	uint64_t best = keyring_best(keys->keyring)->name;
	struct member_view view;
	size_t cursor = 0;

	if (keyring_find(next, best) != NULL)
		return false;
	while (node_next_member(keys->driver->node, &cursor, &view))
		if (!view.is_self &&
			sealer_key_of(keys->driver->sealer, view.start) == best)
			return true;
	return false;
}

/* Changes a copy, which replaces the keyring when it is on disk. */
static enum err
change_keyring(
	struct keys *keys, enum key_change change, const char *text, char *reason)
{
	static enum err (*const changes[])(
		struct keyring * keyring, const char *text, char *reason) = {
		[KEY_CHANGE_ROTATE] = rotate,
		[KEY_CHANGE_ADD] = add,
		[KEY_CHANGE_USE] = use,
		[KEY_CHANGE_USE_ONLY] = use_only,
		[KEY_CHANGE_REMOVE] = erase,
	};
	struct keyring *next = keyring_copy(keys->keyring);
	enum err err = changes[change](next, text, reason);

	if (err == ERR_OK && change != KEY_CHANGE_USE_ONLY && is_missed(keys, next)) {
		explain(reason, "members still use this key to reach this host; "
				"replace it first with rumor keys rotate");
		err = ERR_INVALID;
	}
	if (err == ERR_OK)
		keys_write(keys, next);
	else
		keyring_free(next);
	return err;
}

/* --- all changes --- */

static enum err
check_changeable(const struct keys *keys, char *reason)
{
	enum err err = ERR_INVALID;

	if (keys->keyring == NULL) {
		explain(reason, NOT_SEALED);
	} else if (keys->is_given) {
		explain(reason, "the cluster keys are a systemd credential, usually "
				"/etc/credstore/rumord.key; change that file on all "
				"hosts as described in rumord(8)");
	} else if (keys->is_replaced) {
		explain(reason, "an invitation was accepted; restart rumord to join");
	} else if (file_writer_is_busy(keys->writer)) {
		explain(reason,
			"a cluster key change is in progress; try again shortly");
		err = ERR_BUSY;
	} else {
		err = ERR_OK;
	}
	return err;
}

static enum err
change(void *context, enum key_change what, const char *text, uint64_t *ret_number,
	char reason[KEY_REASON_SIZE])
{
	struct keys *keys = context;
	enum err err = check_changeable(keys, reason);

	if (err != ERR_OK)
		return err;
	keys->change_is_open = true;
	err = change_keyring(keys, what, text, reason);
	if (err == ERR_OK)
		*ret_number = ++keys->change_number;
	else
		keys->change_is_open = false;
	return err;
}

static enum err
outcome(void *context, uint64_t number, char reason[KEY_REASON_SIZE])
{
	const struct keys *keys = context;

	if (number != keys->change_number) {
		explain(reason,
			"superseded by a later key change; see rumor keys list");
		return ERR_CONFLICT;
	}
	if (keys->change_is_open)
		return ERR_BUSY;
	explain(reason, "%s", keys->change_reason);
	return keys->change_result;
}

struct key_host
key_changes_host(struct keys *keys)
{
	return (struct key_host){
		.context = keys,
		.has_new_key = keys->is_new,
		.list = list,
		.heard_with = heard_with,
		.forget = forget,
		.change = change,
		.outcome = outcome,
	};
}

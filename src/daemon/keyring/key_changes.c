/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_changes.h"

#include <assert.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "daemon/keyring/key_file.h"
#include "rotation/key_grace.h"
#include "rotation/key_request.h"
#include "rotation/rotation.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "format/key_change.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "storage/folder.h"
#include "storage/storage.h"

#define NOT_SEALED                                                                    \
	"encryption is disabled (security.insecure = true); remove that setting and " \
	"restart rumord"

static_assert(KEY_VIEW_COUNT_MAX == KEY_COUNT_MAX, "all keys can be listed");
static_assert(KEY_REASON_SIZE == STORAGE_REASON_SIZE &&
		      KEY_REASON_SIZE == KEY_REQUEST_REASON_SIZE,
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
		view_grace(&keys->rotation.history.graces, &views[i]);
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

	return keys->keyring != NULL &&
	       rotation_forget(&keys->rotation, member, keys->driver->now);
}

/* --- changes --- */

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
	} else if (keys->rotation.next != NULL) {
		explain(reason,
			"a cluster key change is in progress; try again shortly");
		err = ERR_BUSY;
	} else {
		err = ERR_OK;
	}
	return err;
}

static enum err
parse_added(const char *text, struct keyring *added, char *reason)
{
	char why[STORAGE_REASON_SIZE];
	enum err err = key_file_parse(text, "standard input", added, why);

	if (err != ERR_OK)
		explain(reason,
			"%s; generate one with: head -c 32 /dev/urandom | base64", why);
	return err;
}

static enum err
change(void *context, enum key_change what, const char *text, uint64_t *ret_number,
	char reason[KEY_REASON_SIZE])
{
	struct keys *keys = context;
	struct keyring *added = keyring_new("");
	struct key_request request = {.change = what, .added = added, .text = text};
	enum err err = check_changeable(keys, reason);

	randombytes_buf(request.random, sizeof(request.random));
	if (err == ERR_OK && what == KEY_CHANGE_ADD)
		err = parse_added(text, added, reason);
	if (err == ERR_OK)
		err = rotation_change(&keys->rotation, &request, reason);
	sodium_memzero(request.random, sizeof(request.random));
	keyring_free(added);
	if (err == ERR_OK)
		*ret_number = ++keys->change_number;
	keys_flush(keys);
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
	if (keys->rotation.change_is_open)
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

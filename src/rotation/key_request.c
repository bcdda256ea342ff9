/* SPDX-License-Identifier: MIT */
#include "rotation/key_request.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static void
explain_full(char *reason)
{
	snprintf(reason, KEY_REQUEST_REASON_SIZE,
		"the limit of %d cluster keys is reached; see rumor keys list for who "
		"needs the old ones, and remove one with rumor keys remove, which "
		"locks out hosts that have no other",
		KEY_COUNT_MAX);
}

/* A key that was added by hand may replace one that was stolen. What the thief can read
 * must not bring a new key. */
static enum err
rotate(struct keyring *keyring, const uint8_t random[KEY_SECRET_SIZE], char *reason)
{
	size_t count = keyring_count(keyring);

	for (size_t i = 0; i + 1 < count; i++) {
		const struct key *key = keyring_at(keyring, i);

		if (key->kind == KEY_SHARED)
			continue;
		snprintf(reason, KEY_REQUEST_REASON_SIZE,
			"key %" PRIu32
			" was added manually and an older key remains; finish that "
			"change first, with rumor keys use and rumor keys remove",
			key->number);
		return ERR_INVALID;
	}
	if (keyring_make_from(keyring, random) == ERR_OK)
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
		snprintf(reason, KEY_REQUEST_REASON_SIZE,
			"expected only one cluster key");
		return ERR_INVALID;
	}
	if (keyring_at(added, 0)->number > highest)
		return ERR_OK;
	snprintf(reason, KEY_REQUEST_REASON_SIZE,
		"a new key must be preceded by a number above %" PRIu32
		", the same on all hosts: \"%" PRIu32 " SECRET\"",
		highest, highest + 1);
	return ERR_INVALID;
}

static enum err
add(struct keyring *keyring, const struct keyring *added, char *reason)
{
	const struct key *key = keyring_at(added, 0);
	enum err err = check_added(keyring, added, reason);

	if (err != ERR_OK)
		return err;
	err = keyring_add(keyring, key->number, KEY_SPARE, key->secret);
	if (err == ERR_DUPLICATE)
		snprintf(reason, KEY_REQUEST_REASON_SIZE,
			"this cluster key is already installed");
	else if (err != ERR_OK)
		explain_full(reason);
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
			snprintf(reason, KEY_REQUEST_REASON_SIZE,
				"two keys have the number %s; specify one by its name "
				"from rumor keys list",
				text);
			return ERR_INVALID;
		}
		found = key;
	}
	if (found == NULL) {
		snprintf(reason, KEY_REQUEST_REASON_SIZE, "no such cluster key: %.40s",
			text);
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
		snprintf(reason, KEY_REQUEST_REASON_SIZE,
			"key %" PRIu32 " is already in use", key->number);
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
		snprintf(reason, KEY_REQUEST_REASON_SIZE,
			"key %" PRIu32 " has been replaced by key %" PRIu32,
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
	snprintf(reason, KEY_REQUEST_REASON_SIZE,
		"cannot remove the last active key; rotate the keys, or add "
		"and use another one first");
	return ERR_INVALID;
}

enum err
key_request_apply(const struct key_request *request, struct keyring *keyring,
	char reason[KEY_REQUEST_REASON_SIZE])
{
	switch (request->change) {
	case KEY_CHANGE_ROTATE:
		return rotate(keyring, request->random, reason);
	case KEY_CHANGE_ADD:
		return add(keyring, request->added, reason);
	case KEY_CHANGE_USE:
		return use(keyring, request->text, reason);
	case KEY_CHANGE_USE_ONLY:
		return use_only(keyring, request->text, reason);
	case KEY_CHANGE_REMOVE:
		break;
	}
	return erase(keyring, request->text, reason);
}

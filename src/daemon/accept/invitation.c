/* SPDX-License-Identifier: MIT */
#include "daemon/accept/invitation.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include <sodium.h>

#include "base/bytes.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "control/api/keys.h"
#include "format/invitation_text.h"
#include "seal/keyring.h"

static_assert(INVITATION_SIZE == INVITATION_LINE_SIZE, "every invitation can be read");

/* --- writing --- */

static void
replace(char *text, char old, char new)
{
	for (; *text != '\0'; text++)
		if (*text == old)
			*text = new;
}

void
invitation_write(const char *cluster, const struct keyring *keyring,
	const struct address *seeds, size_t seed_count, char text[INVITATION_SIZE])
{
	size_t len =
		(size_t)snprintf(text, INVITATION_SIZE, INVITATION_HEAD " %s", cluster);

	for (size_t i = 0; i < keyring_count(keyring); i++) {
		char key[KEY_TEXT_SIZE];

		key_format(keyring_at(keyring, i), key);
		replace(key, ' ', ':');
		len += (size_t)snprintf(text + len, INVITATION_SIZE - len, "%c%s",
			i == 0 ? ' ' : ',', key);
		sodium_memzero(key, sizeof(key));
	}
	for (size_t i = 0; i < seed_count; i++) {
		char address[ADDRESS_TEXT_SIZE];

		len += (size_t)snprintf(text + len, INVITATION_SIZE - len, "%c%s",
			i == 0 ? ' ' : ',', address_format(&seeds[i], address));
	}
	assert(len < INVITATION_SIZE);
}

/* --- reading --- */

static enum err
read_keys(char *keys, struct keyring *keyring, const char **ret_why)
{
	enum err err = ERR_OK;
	const char *key;

	while (err == ERR_OK && (key = strsep(&keys, ",")) != NULL)
		err = keyring_read(keyring, bytes_of_string(key), ret_why);
	if (err == ERR_DUPLICATE)
		*ret_why = "it contains a duplicate cluster key";
	else if (err == ERR_TOO_LARGE)
		*ret_why = "it contains too many cluster keys";
	if (err != ERR_OK)
		return ERR_INVALID;
	keyring_keep(keyring);
	*ret_why = "it contains only staged (spare) cluster keys";
	return keyring_best(keyring) != NULL ? ERR_OK : ERR_INVALID;
}

/* The words are settings of rumord.conf(5), so they are checked as such. The messages
 * of `conf` quote them, and a damaged invitation can have a key in their place. */
static enum err
read_conf(
	struct conf *conf, const char *cluster, const char *seeds, const char **ret_why)
{
	*ret_why = "its second word is not a valid cluster.name";
	conf_assign(conf, conf_key_find("cluster.name"), cluster, false, "invitation");
	if (conf->has_error)
		return ERR_INVALID;
	*ret_why = "its addresses are not valid for cluster.join";
	conf_assign(conf, conf_key_find("cluster.join"), seeds, false, "invitation");
	return conf->has_error ? ERR_INVALID : ERR_OK;
}

static enum err
read_words(char *words, struct conf *conf, struct keyring **ret_keyring,
	const char **ret_why)
{
	char *rest = words + sizeof(INVITATION_HEAD);
	const char *cluster = strsep(&rest, " ");
	char *keys = strsep(&rest, " ");
	struct keyring *keyring;
	enum err err = read_conf(conf, cluster, rest, ret_why);

	if (err != ERR_OK)
		return err;
	keyring = keyring_new(cluster);
	replace(keys, ':', ' ');
	err = read_keys(keys, keyring, ret_why);
	if (err == ERR_OK)
		*ret_keyring = keyring;
	else
		keyring_free(keyring);
	return err;
}

enum err
invitation_read(const char *text, struct conf *conf, struct keyring **ret_keyring,
	const char **ret_why)
{
	struct invitation_text found;
	enum err err = ERR_INVALID;

	if (invitation_text_find(text, &found) == ERR_OK)
		err = read_words(found.words, conf, ret_keyring, ret_why);
	else
		*ret_why = found.why;
	sodium_memzero(&found, sizeof(found));
	return err;
}

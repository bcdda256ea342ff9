/* SPDX-License-Identifier: MIT */
#include <string.h>

#include <sodium.h>

#include "base/address.h"
#include "base/err.h"
#include "base/mem.h"
#include "conf/conf.h"
#include "control/api/keys.h"
#include "daemon/accept/invitation.h"
#include "fuzz.h"
#include "seal/keyring.h"

/*
 * An invitation that somebody has pasted. It is refused with a reason, or it has a
 * name, keys and seeds, and the same name and keys are read from what is written of
 * them.
 */

static void
check_again(const char *cluster, const struct keyring *keyring)
{
	static const struct address seed = {
		.family = 4, .ip = {192, 0, 2, 1}, .port = 7117};
	char text[INVITATION_SIZE];
	struct keyring *again = NULL;
	struct conf *conf = conf_new();
	const char *why;

	invitation_write(cluster, keyring, &seed, 1, text);
	MUST(invitation_read(text, conf, &again, &why) == ERR_OK);
	MUST(strcmp(conf->settings.cluster, cluster) == 0);
	MUST(conf->cluster.join.count == 1);
	MUST(keyring_count(again) == keyring_count(keyring));
	for (size_t i = 0; i < keyring_count(keyring); i++)
		MUST(keyring_at(again, i)->name == keyring_at(keyring, i)->name);
	keyring_free(again);
	conf_free(conf);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = mem_new(size + 1);
	struct keyring *keyring = NULL;
	struct conf *conf = conf_new();
	const char *why = NULL;

	MUST(sodium_init() >= 0);
	if (size > 0)
		memcpy(text, data, size);
	if (invitation_read(text, conf, &keyring, &why) == ERR_OK) {
		MUST(keyring_best(keyring) != NULL);
		MUST(conf->cluster.join.count > 0);
		check_again(conf->settings.cluster, keyring);
		keyring_free(keyring);
	} else {
		MUST(why != NULL && keyring == NULL);
	}
	conf_free(conf);
	free(text);
	return 0;
}

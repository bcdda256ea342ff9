/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept_attempt.h"

#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "base/mem.h"
#include "conf/conf.h"
#include "daemon/accept/accept_case.h"
#include "daemon/accept/inquiry.h"
#include "daemon/accept/invitation.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "seal/keyring.h"
#include "storage/folder.h"

void
attempt_free(struct attempt *attempt)
{
	if (attempt == NULL)
		return;
	inquiry_free(attempt->inquiry);
	keyring_free(attempt->keyring);
	conf_free(attempt->invited);
	sodium_free(attempt->text);
	free(attempt);
}

enum err
attempt_new(const struct keys *keys, const char *text, struct attempt **ret_attempt,
	char reason[KEY_REASON_SIZE])
{
	struct attempt *attempt = mem_new(sizeof(*attempt));
	const char *why;
	enum err err;

	attempt->invited = conf_new();
	err = invitation_read(text, attempt->invited, &attempt->keyring, &why);
	if (err != ERR_OK)
		explain(reason, "invalid invitation: %s", why);
	else
		err = case_check_host(keys, attempt->invited, attempt->keyring, reason);
	if (err != ERR_OK) {
		attempt_free(attempt);
		return err;
	}
	attempt->text = sodium_malloc(strlen(text) + 1);
	if (attempt->text == NULL)
		abort();
	memcpy(attempt->text, text, strlen(text) + 1);
	explain(attempt->progress, "no address in the invitation has responded");
	*ret_attempt = attempt;
	return ERR_OK;
}

void
attempt_inquire(struct attempt *attempt, const struct keys *keys,
	void (*done)(void *context, enum err err), void *context)
{
	struct status status;

	node_status(keys->driver->node, &status);
	attempt->inquiry = inquiry_new(keys->driver->base,
		&(struct inquiry_request){
			.bind = &keys->conf->node.bind,
			.invited = attempt->invited,
			.invited_keys = attempt->keyring,
			.own_keys = case_needs_key_test(
					    keys, attempt->invited, attempt->keyring)
					    ? keys->keyring
					    : NULL,
			.own_start = status.start,
			.done = done,
			.context = context,
		});
}

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "daemon/accept/accept_rule.h"
#include "gossip/settings.h"
#include "storage/storage.h"

struct conf;
struct contact_view;
struct inquiry_result;
struct keyring;
struct keys;
struct node;

/* Compares this host with an invitation and with its target, for accept_rule(). */

#define CASE_CREDENTIAL                                                                \
	"the cluster key is a systemd credential, usually /etc/credstore/rumord.key; " \
	"change that file as described in rumord(8)"

/* Returns whether the node has another member or a remembered peer, in any state, and
 * copies the name of one to `name` unless that is NULL. */
bool case_has_peers(const struct node *node, char name[NODE_NAME_LEN_MAX + 1]);

/* Returns ERR_INVALID, with a reason, if the configuration of this host rules out the
 * invitation whatever its target says. */
enum err case_check_host(const struct keys *keys, const struct conf *invited,
	const struct keyring *invited_keys, char reason[STORAGE_REASON_SIZE]);

/* Returns whether the decision depends on whether the target accepts the keys of this
 * host. The test is avoided otherwise, because the target logs a rejected key. */
bool case_needs_key_test(const struct keys *keys, const struct conf *invited,
	const struct keyring *invited_keys);

/* Fills in all but the wishes and `is_joining`. `peer` is storage for the name. */
void case_describe(const struct keys *keys, const struct conf *invited,
	const struct inquiry_result *found, struct accept_case *facts,
	char peer[NODE_NAME_LEN_MAX + 1]);

/* Returns whether a live member of the target has the name of this node. */
bool case_has_namesake(const struct node *node, const struct contact_view *target);

/* Returns whether this node exchanges messages with a live member of the target. */
bool case_is_connected(const struct node *node, const struct contact_view *target);

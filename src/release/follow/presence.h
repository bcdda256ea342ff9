/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "release/format/follower_report.h"
#include "release/format/sha256.h"

/* The keys by which a follower is known: its presence, its report and its host's
 * registration; see release/format/layout.h. */
struct presence {
	struct invocation *invocation;
	const char *name;
	char *directory; /* absolute, and valid UTF-8 */
	char id[SHA256_SHORT_LEN + 1];
	char instance[17];
	char *node;                /* NULL until it is announced */
	bool may_have_predecessor; /* a report that the next announcement removes */

	json_t *fact;        /* the latest; NULL before the first */
	uint64_t publish_ms; /* when it is due, by loop_now(); 0 once it is published */
};

void presence_init(struct presence *presence, struct invocation *invocation,
	const char *name, const char *directory);
void presence_fini(struct presence *presence);

/* Learns the node's name, and writes the keys. Call it again after a reconnection,
 * after the loss of the ephemeral key, and daily. Does not report a failure. */
enum rumor_result presence_announce(struct presence *presence);

/* Takes a report without `instance` and `directory`. Returns whether it is new. If only
 * the serial is new and it `can_wait`, it is published a second later, so that the last
 * step of a rollout does not cause a second burst of writes from all hosts at once. */
bool presence_set_report(
	struct presence *presence, struct follower_report fact, bool can_wait);

/* Writes the report if that is due. Does not report a failure, after which
 * presence_announce() is due. */
enum rumor_result presence_publish(struct presence *presence);

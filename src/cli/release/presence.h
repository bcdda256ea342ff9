/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "cli/release/follower_report.h"
#include "cli/release/sha256.h"
#include "client/rumor.h"

/* The keys by which a follower is known: its presence, its report and its host's
 * registration; see cli/release/layout.h. */
struct presence {
	struct invocation *invocation;
	const char *name;
	char *directory; /* absolute, and valid UTF-8 */
	char id[SHA256_SHORT_LEN + 1];
	char instance[17];
	char *node; /* NULL until it is announced */

	json_t *fact;      /* the latest; NULL before the first */
	bool is_published; /* that one */
};

void presence_init(struct presence *presence, struct invocation *invocation,
	const char *name, const char *directory);
void presence_fini(struct presence *presence);

/* Learns the node's name, and writes the keys. Call it again after a reconnection,
 * after the loss of the ephemeral key, and daily. Does not report a failure. */
enum rumor_result presence_announce(struct presence *presence);

/* Takes a report without `instance` and `directory`. Returns whether it is new. */
bool presence_set_report(struct presence *presence, struct follower_report fact);

/* Writes the report unless that has been done. Does not report a failure. */
enum rumor_result presence_publish(struct presence *presence);

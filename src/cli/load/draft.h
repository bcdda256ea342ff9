/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "cli/load/load_rules.h"
#include "client/rumor.h"

/*
 * The text that `edit` shows for a key or a prefix, and the writes that an edited text
 * calls for. It writes nothing to the daemon. The functions report their failures.
 */
struct draft {
	struct invocation *invocation;
	struct load_rules rules;
	bool is_prefix;
	char *name; /* the key, or the closed prefix; without "@self" */

	struct bytes text; /* as it was read */
	json_t *steps;     /* for cli/run/writer.h; the deletes come last */

	/* Private. The objects are indexed by key. */
	struct document *document;
	void *value;
	json_t *items;   /* those in the text */
	json_t *omitted; /* why each of the others is not */
	json_t *edited;  /* the keys of the edited text; see claim_key() */
	enum rumor_result result;
};

/* Borrows from `info`, the result of server.info. */
void draft_init(struct draft *draft, struct invocation *invocation, const json_t *info);
void draft_fini(struct draft *draft);

/* Sets `text`, and names the keys that it omits. Fails if no edit could be written. */
enum rumor_result draft_read(struct draft *draft);

/* Sets `steps` from the edited file. Each has the condition that its key is as it was
 * read, and `expires` instead of a TTL. For a prefix, gives the warnings of `load`. */
enum rumor_result draft_compare(struct draft *draft, const char *path);

/* Reads a key, with the quorum of --wait. `*ret_item` is NULL if it is absent. */
enum rumor_result draft_get(
	const struct draft *draft, const char *key, json_t **ret_item);

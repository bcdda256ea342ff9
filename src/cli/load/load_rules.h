/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/bytes.h"
#include "cli/load/load_parser.h"

/*
 * What the daemon would refuse, as far as server.info tells, so that `load` can find it
 * before the first write. The daemon still checks each write itself.
 */
struct load_rules {
	const char *node;     /* the name of this node */
	const json_t *access; /* the rights of this user; NULL if unknown */
	const json_t *denied; /* what rules take away from them */

	/* These are 0 if unknown. */
	int64_t clock_error_ms; /* the cluster's time minus this host's */
	uint64_t key_len_max;
	uint64_t value_len_max;
	uint64_t state_size_max;
};

#define LOAD_REASON_SIZE 160

/* Room for any valid key with the name of this node in it. */
#define LOAD_FULL_KEY_SIZE 1024

/* The rules borrow from `info`, the result of server.info. */
struct load_rules load_rules_of(const json_t *info);

/* Returns the key with "@self/" replaced by the name of this node, in `space` if so. */
struct bytes load_rules_full_key(const struct load_rules *rules, struct bytes key,
	char space[LOAD_FULL_KEY_SIZE]);

/* Whether the key is a fact, @NODE/NAME, of another node. */
bool load_rules_is_foreign(const struct load_rules *rules, struct bytes key);

/* Whether a typed prefix has two slashes in a row, other than those of a URL. */
bool load_rules_has_extra_slash(const char *prefix);
#define LOAD_EXTRA_SLASH \
	" has an extra slash; remove it, or check for an unset variable"

/* Returns true, and the reason, if the key is not valid or the item exceeds a limit. */
bool load_rules_refuse(const struct load_rules *rules, const struct load_item *item,
	char reason[LOAD_REASON_SIZE]);

/* Whether this user may read, or write, the key. */
bool load_rules_may_read(const struct load_rules *rules, struct bytes key);
bool load_rules_may_write(const struct load_rules *rules, struct bytes key);

/* Whether this user may write all keys that begin with `prefix`. */
bool load_rules_may_write_all(const struct load_rules *rules, const char *prefix);

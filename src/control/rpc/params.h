/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"
#include "control/rpc/failure.h"
#include "gossip/settings.h"
#include "gossip/types.h"

/* The values of `wait`: who decides a request. */
enum wait_mode {
	WAIT_DEFAULT,
	WAIT_LOCAL, /* this node, in whatever state it is */
	WAIT_MAJORITY,
	WAIT_ALL,
};

/*
 * The params of one request. A name means the same in all methods. A param that was not
 * given is zero; texts and lists are borrowed from the JSON.
 */
struct args {
	struct bytes key;
	struct bytes value;
	struct bytes value_b64; /* decoded */
	uint64_t ttl_ms;
	struct version if_version;
	struct version restores;
	bool if_absent;
	bool ephemeral;
	bool durable;
	enum wait_mode wait;
	uint64_t token;
	uint64_t lease_ms;
	uint64_t grace_ms;

	const json_t *prefix; /* a string, or an array of them */
	struct bytes fact;
	struct bytes after;
	uint64_t limit;
	bool all;
	bool keys_only;
	bool brief;
	uint64_t value_max;
	bool changes_only;
	bool stream;

	struct bytes state;
	const json_t *addresses;

	struct bytes node;
	uint64_t timeout_ms;

	bool synced;
	bool converged;
	uint64_t members;
	struct version newer;
	struct version min_version;
	struct bytes gone;

	struct version version;
	struct bytes to;

	struct bytes invitation;
	bool merge;
	bool force;
	bool safe;
	bool values;
	bool exclusive;

	const json_t *id; /* of another request */

	void *decoded; /* memory of value_b64 */
};

enum param_type {
	PARAM_TEXT,       /* string of `min` to `max` bytes -> struct bytes */
	PARAM_BASE64,     /* string -> struct bytes, decoded */
	PARAM_INTEGER,    /* from `min` to `max` -> uint64_t */
	PARAM_BOOLEAN,    /* -> bool */
	PARAM_VERSION,    /* string -> struct version */
	PARAM_TOKEN,      /* string of decimal digits -> uint64_t, not 0 */
	PARAM_STATE,      /* name of a member_state -> struct bytes */
	PARAM_WAIT_MODE,  /* name of one from `min` to `max` -> enum wait_mode */
	PARAM_LIST,       /* array of `min` to `max` strings -> json_t * */
	PARAM_PREFIX,     /* string, or array of `min` to `max` strings -> json_t * */
	PARAM_ONE_PREFIX, /* string -> json_t * */
	PARAM_ID,         /* string, integer or null -> json_t * */
};

enum param_need {
	PARAM_OPTIONAL,
	PARAM_REQUIRED,
	PARAM_ONE_OF, /* exactly one of the params marked so must be given */
};

/* Longest string in a PARAM_LIST. */
#define PARAM_LIST_TEXT_LEN_MAX 300

/* Longest string in a PARAM_PREFIX. */
#define PARAM_PREFIX_LEN_MAX KEY_LEN_MAX

/* One param of a method; a list of them ends with one without a name. */
struct param {
	const char *name;
	enum param_type type;
	enum param_need need;
	size_t place; /* offset in struct args */
	uint64_t min;
	uint64_t max; /* 0 for a text that only the line limits */
	const char *summary;
};

/* Checks the params of a request against such a list and reads them. On an error
 * `failure` names the param, and there is nothing to free. */
enum err params_read(const struct param *params, const json_t *request,
	struct args *ret_args, struct failure *failure);

void args_fini(struct args *args);

/* The list as a JSON Schema, a new reference. */
json_t *params_schema(const struct param *params);

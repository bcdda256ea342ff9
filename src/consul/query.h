/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/now.h"

/*
 * What the method, path and parameters of a request ask for. A path or parameter that
 * is not understood is an error, since ignoring it could select the wrong data. As in
 * Consul, the first value of a repeated parameter applies, a flag is set by its mere
 * presence, and a parameter has no effect on an endpoint that does not use it.
 */

enum query_method {
	QUERY_GET,
	QUERY_PUT,
	QUERY_DELETE,
	QUERY_OTHER,
};

enum query_endpoint {
	QUERY_KV,

	/* These have an index too. */
	QUERY_NODES,
	QUERY_NODE,
	QUERY_SERVICES,
	QUERY_SERVICE,
	QUERY_HEALTH,
	QUERY_CHECKS,
	QUERY_SERVICE_CHECKS,
	QUERY_NODE_CHECKS,

	/* These describe this node, and never block. */
	QUERY_DATACENTERS,
	QUERY_SELF,
	QUERY_LEADER,
	QUERY_PEERS,
};

#define QUERY_WAIT_US_DEFAULT (300 * SECOND_US)
#define QUERY_WAIT_US_MAX (600 * SECOND_US)
#define QUERY_TAG_COUNT_MAX 32

/* Strings are decoded, and are UTF-8. Those of absent parameters are NULL. */
struct query {
	enum query_method method;
	enum query_endpoint endpoint;
	const char *name; /* the rest of the path: a key, service, node or state */

	const char *datacenter;
	const char *token;
	const char *separator;
	const char *tags[QUERY_TAG_COUNT_MAX];
	size_t tag_count;
	uint64_t index; /* 0 if the query does not block */
	uint64_t wait_us;
	uint64_t cas;
	bool has_cas;
	bool is_raw;
	bool is_recursive;
	bool is_keys_only;
	bool is_passing_only;
	bool is_consistent;

	int error_status; /* after a failure */
	char *error;      /* for 301, the location */
	char *text;       /* holds the strings */
};

/* Parses "/PATH?NAME=VALUE&FLAG", or an absolute URL, which target_is_valid() must have
 * accepted. Call query_fini() after any result. */
bool query_parse(struct query *query, enum query_method method, const char *target);
void query_fini(struct query *query);

/* Whether `name` is a prefix of keys. */
bool query_has_prefix(const struct query *query);

bool query_is_single_key(const struct query *query);
bool query_is_about_self(const struct query *query);

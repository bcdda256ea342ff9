/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <jansson.h>

/* The service instances that the page shows. Any member can write their keys, so the
 * table holds only what registry_decode() admits, up to a total size. */
struct service_table {
	bool has_values;
	json_t *items;   /* by key */
	json_t *invalid; /* the set of keys whose entries are invalid */

	/* Of the keys, and of their items as JSON. Each has the limit below, so that
	 * status and maintenance keys displace no entries. */
	size_t size;
	size_t other_size;
	bool is_truncated; /* an item did not fit */
};

/* About 10,000 instances with short names and a few tags. */
#define SERVICE_TABLE_SIZE_MAX ((size_t)1536 * 1024)

/* Without `has_values`, an instance has only its name, node and state. */
void service_table_init(struct service_table *table, bool has_values);
void service_table_fini(struct service_table *table);

/* Applies the params of a kv.changed notification. Returns false if its key is not one
 * of a service. */
bool service_table_apply(struct service_table *table, const json_t *change);

/* Returns the data of the `services` event in rumor-web(8). */
json_t *service_table_summary(
	const struct service_table *table, const json_t *member_states);

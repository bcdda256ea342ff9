/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <jansson.h>

/* The service instances that the page shows. Any member can write their keys, so the
 * table holds only what instance_decode() admits, up to a total size. */
struct service_table {
	bool has_values;
	json_t *instances; /* by key */
	json_t *invalid;   /* the set of keys whose entries are invalid */
	size_t size;       /* of the keys, and of the instances as JSON */
	bool is_truncated; /* an entry did not fit */
};

/* About 10,000 instances with short names and a few tags. */
#define SERVICE_TABLE_SIZE_MAX ((size_t)1536 * 1024)

/* Without `has_values`, an instance has only its name and node. */
void service_table_init(struct service_table *table, bool has_values);
void service_table_fini(struct service_table *table);

/* Applies the params of a kv.changed notification. Returns false if its key is not that
 * of an instance. */
bool service_table_apply(struct service_table *table, const json_t *change);

/* Returns the data of the `services` event in rumor-web(8). */
json_t *service_table_summary(const struct service_table *table);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <jansson.h>

#include "base/bytes.h"
#include "consul/index.h"
#include "consul/query.h"
#include "service/format/isolation.h"

/* All instances, by the name of their service or node. */
struct catalog_groups {
	json_t *by_name;       /* {"index", "instances"} */
	uint64_t absent_index; /* of every name without instances */
};

/*
 * The nodes and service instances, with their indexes. Changes are collected, and
 * become visible together in catalog_publish().
 *
 * A node is {"name", "id", "address", "is_live"}. An instance is as from
 * registry_instances(), with its node in "member". If that has left or is unknown, it
 * has no ID, and the address of the instance.
 *
 * Each node and instance has the "index" of its own last change, and the "check_index"
 * of its check's. So a response stays the same while the objects in it do, which
 * `consul watch` relies on.
 */
struct catalog {
	json_t *items;   /* of the registry, by key */
	json_t *members; /* by ID */
	struct isolation isolation;

	json_t *nodes; /* by name, and in that order; without those that have left */
	struct catalog_groups services; /* in the order of their names */
	struct catalog_groups by_node;
	json_t *instances; /* by service, node, address and port */
	uint64_t index;    /* of the last change */
	uint64_t nodes_index;
};

/* `keep_ms` is the time for service/format/isolation.h, or 0. `index` is the first one.
 */
void catalog_init(struct catalog *catalog, uint64_t keep_ms, uint64_t index);
void catalog_fini(struct catalog *catalog);

/* Returns why the key is an invalid entry, or NULL. */
const char *catalog_set_key(
	struct catalog *catalog, const char *key, struct bytes value);
void catalog_delete_key(struct catalog *catalog, const char *key);

/* `member` is an item of member.list. */
void catalog_set_member(struct catalog *catalog, const json_t *member);
void catalog_delete_member(struct catalog *catalog, const json_t *member);

/* Uses the entries that `isolation` has last kept. */
void catalog_publish(struct catalog *catalog);

/* Returns the array of a service's instances, or NULL. Names ignore case. */
const json_t *catalog_instances(const struct catalog *catalog, const char *name);

/* The same for a node, whose name is case-sensitive. */
const json_t *catalog_node_instances(const struct catalog *catalog, const char *name);

struct summary catalog_summarize(
	const struct catalog *catalog, const struct query *query);

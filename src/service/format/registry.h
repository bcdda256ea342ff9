/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

#include "base/bytes.h"

/*
 * The keys of services, and the states of instances that follow from them; see KEYS in
 * rumor-service(1).
 *
 *   service/NAME/NODE/ID             the entry, while the instance gets traffic
 *   service/NAME/NODE:ID             the status key, which outlives its health
 *   service/NAME/NODE+disabled       maintenance of a service; the value is the reason
 *   service/+disabled/NODE           maintenance of a node; sorts before all services
 *   service/NAME/NODE+node-disabled  its copy, for clients whose access rules cover
 *                                    only this service
 */
#define SERVICE_ROOT "service/"
#define SERVICE_DISABLED "+disabled"
#define SERVICE_NODE_DISABLED "+node-disabled"
#define DISABLED_NODES_ROOT SERVICE_ROOT SERVICE_DISABLED "/"

/* Longer reasons are cut. */
#define REGISTRY_REASON_LEN_MAX 400

enum registry_kind {
	REGISTRY_ENTRY,       /* an instance */
	REGISTRY_STATUS,      /* an instance with the "reason" that it reports */
	REGISTRY_MAINTENANCE, /* {"name", "node", "reason"}; no name for a whole node */
};

/* Returns the new item of a key, or NULL. For an invalid entry, `*ret_problem` is then
 * a static text that says what is wrong; for any other key it is NULL. */
json_t *registry_decode(const char *key, struct bytes value, const char **ret_problem);

enum registry_kind registry_kind_of(const json_t *item);

/* Returns why an instance is disabled, or NULL if it is not. `items` maps keys to
 * items. */
const char *registry_find_maintenance(const json_t *items, const json_t *instance);

/* Returns a new string: the text as one printable line without tabs. */
json_t *registry_reason(struct bytes text);

/*
 * Takes an object that maps keys to items, and one that maps the names of members to
 * their states. Returns a new array as instances_sort() does. Each instance has a
 * "reason", which may be empty, and the first "state" that applies:
 *
 *   passing      it has an entry
 *   disabled     it has a maintenance key
 *   unreachable  its node is not a live member
 *   failing      otherwise
 */
json_t *registry_instances(json_t *items, const json_t *member_states);

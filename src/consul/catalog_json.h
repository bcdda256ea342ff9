/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdio.h>

#include <jansson.h>

#include "consul/catalog.h"
#include "consul/query.h"

/* The objects of Consul's catalog, health, agent and status endpoints. */

/* Writes the body of the response to a query of the catalog or of health. */
void catalog_json_write(const struct catalog *catalog, const struct query *query,
	const char *datacenter, FILE *stream);

/* The same for a query about this node. `node` is that field of cluster.status. */
void catalog_json_write_self(const json_t *node, bool has_quorum,
	const struct query *query, const char *datacenter, FILE *stream);

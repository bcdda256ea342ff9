/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "consul/mirror.h"
#include "consul/query.h"

/* Writes the body of the response to a GET of keys: JSON, or a value for `raw` on one
 * key. Returns false, and writes nothing, if the response is 404. */
bool kv_json_write(
	const struct mirror *mirror, const struct query *query, FILE *stream);

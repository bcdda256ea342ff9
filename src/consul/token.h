/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

struct evkeyvalq;

/* The one secret that authorizes a client. No message ever contains it. */

/* Reads a file with one line of printable ASCII. Returns NULL and a new token, or a new
 * error message. */
char *token_read(const char *path, char **ret_token);

/* Whether a request has the token in X-Consul-Token, as a bearer token, or in its
 * `parameter`, which may be NULL. The time taken does not depend on where they differ.
 */
bool token_is_presented(
	const char *token, const struct evkeyvalq *headers, const char *parameter);

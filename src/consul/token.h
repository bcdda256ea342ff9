/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"

struct evkeyvalq;

/* The one secret that authorizes a client. No message ever contains it. */

/* Returns a new token, or NULL unless the text is one word of printable ASCII with any
 * white space around it. Changes the text. */
char *token_parse(char *text);

/* Reads that from a file. Returns NULL and a new token, or a new error message. */
char *token_read(const char *path, char **ret_token);

/* Whether a request has the token in X-Consul-Token, as a bearer token, or in its
 * `parameter`, which may be NULL. The time taken does not depend on where they differ.
 */
bool token_is_presented(
	const char *token, const struct evkeyvalq *headers, const char *parameter);

/* The same for one unparsed line: a header, or the first line of a PUT. */
bool token_is_in_line(const char *token, struct bytes line);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"
#include "control/rpc/reply.h"

/* Codes of JSON-RPC itself. Those from 1 on are ours and equal the exit codes of
 * rumor(1). */
enum rpc_code {
	RPC_PARSE_ERROR = -32700,
	RPC_INVALID_REQUEST = -32600,
	RPC_METHOD_NOT_FOUND = -32601,
	RPC_INVALID_PARAMS = -32602,
};

#define FAILURE_TEXT_SIZE 512

/* Why a request is answered with an error. */
struct failure {
	int code;
	const char *reason; /* a literal; clients compare it, so it never changes */
	struct bytes param; /* the parameter at fault, empty for none; borrowed */
	const char *limit;  /* the limit that was exceeded, a literal; or NULL */
	size_t max;         /* its value */
	char text[FAILURE_TEXT_SIZE]; /* tells people what to do about it */
};

/* Sets the code and the word of `err`, and returns it. A text too long is cut. */
enum err failure_set(struct failure *failure, enum err err, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* As failure_set(), with a more specific word, which must be a literal. */
enum err failure_set_as(struct failure *failure, enum err err, const char *reason,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* As failure_set(), with a code of JSON-RPC. Returns ERR_INVALID. */
enum err failure_set_rpc(struct failure *failure, enum rpc_code code,
	const char *format, ...) __attribute__((format(printf, 3, 4)));

/* Names the limit for programs, in addition to one of the calls above. */
void failure_set_limit(struct failure *failure, const char *limit, size_t max);

/* Writes the whole line of the answer. `id` NULL when it is not known. */
void failure_reply(
	const struct failure *failure, const json_t *id, struct reply *reply);

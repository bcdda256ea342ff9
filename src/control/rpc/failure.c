/* SPDX-License-Identifier: MIT */
#include "control/rpc/failure.h"

#include <stdarg.h>
#include <stdio.h>

/* The code that the protocol has for an error, from 1 to 7. */
static int
code_of(enum err err)
{
	static const uint8_t codes[ERR_COUNT] = {
		[ERR_NOT_FOUND] = 1,
		[ERR_INVALID] = 2,
		[ERR_UNREACHABLE] = 3,
		[ERR_TIMEOUT] = 4,
		[ERR_CONFLICT] = 5,
		[ERR_DENIED] = 6,
		[ERR_NOT_OWNER] = 6,
	};

	return codes[err] != 0 ? codes[err] : 7;
}

static const char *
rpc_reason(enum rpc_code code)
{
	switch (code) {
	case RPC_PARSE_ERROR:
		return "parse_error";
	case RPC_INVALID_REQUEST:
		return "invalid_request";
	case RPC_METHOD_NOT_FOUND:
		return "method_not_found";
	case RPC_INVALID_PARAMS:
		return "invalid_params";
	}
	return "unknown";
}

/* snprintf() may have cut the text within a character, which is not UTF-8. */
static void
drop_broken_end(char *text)
{
	size_t len = strlen(text);

	while (len > 0 && !bytes_is_utf8(bytes_of(text, len)))
		text[--len] = '\0';
}

__attribute__((format(printf, 4, 0))) static void
set(struct failure *failure, int code, const char *reason, const char *format,
	va_list args)
{
	failure->code = code;
	failure->reason = reason;
	vsnprintf(failure->text, sizeof(failure->text), format, args);
	drop_broken_end(failure->text);
}

enum err
failure_set(struct failure *failure, enum err err, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	set(failure, code_of(err), err_name(err), format, args);
	va_end(args);
	return err;
}

enum err
failure_set_as(struct failure *failure, enum err err, const char *reason,
	const char *format, ...)
{
	va_list args;

	va_start(args, format);
	set(failure, code_of(err), reason, format, args);
	va_end(args);
	return err;
}

enum err
failure_set_rpc(struct failure *failure, enum rpc_code code, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	set(failure, code, rpc_reason(code), format, args);
	va_end(args);
	return ERR_INVALID;
}

void
failure_set_limit(struct failure *failure, const char *limit, size_t max)
{
	failure->limit = limit;
	failure->max = max;
}

void
failure_reply(const struct failure *failure, const json_t *id, struct reply *reply)
{
	reply_begin_answer(reply, id, "error");
	reply_int(reply, "code", failure->code);
	reply_text(reply, "message", failure->text);
	reply_open(reply, "data", '{');
	reply_text(reply, "reason", failure->reason);
	if (failure->param.len > 0)
		reply_string(reply, "param", failure->param);
	if (failure->limit != NULL) {
		reply_text(reply, "limit", failure->limit);
		reply_uint(reply, "max", failure->max);
	}
	reply_close(reply, '}');
	reply_end(reply);
}

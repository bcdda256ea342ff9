/* SPDX-License-Identifier: MIT */
#include "base/err.h"

static const struct {
	const char *name;
	const char *text;
} codes[] = {
	[ERR_OK] = {"ok", "no error"},
	[ERR_NOT_FOUND] = {"not_found", "not found"},
	[ERR_INVALID] = {"invalid", "invalid argument"},
	[ERR_UNREACHABLE] = {"unreachable", "address unreachable"},
	[ERR_TIMEOUT] = {"timeout", "timed out"},
	[ERR_CONFLICT] = {"conflict", "the key is not at the expected version"},
	[ERR_DENIED] = {"denied", "permission denied"},
	[ERR_NOT_OWNER] = {"not_owner", "only the node that owns the key can write it"},
	[ERR_TOO_LARGE] = {"too_large", "too large"},
	[ERR_QUOTA] = {"quota", "size or count limit reached"},
	[ERR_RATE] = {"rate", "write rate limit exceeded"},
	[ERR_LEFT] = {"left", "this node has left the cluster"},
	[ERR_BUSY] = {"busy", "busy, try again later"},
	[ERR_MALFORMED] = {"malformed", "malformed data"},
	[ERR_VERSION] = {"version", "unsupported protocol version"},
	[ERR_FOREIGN] = {"foreign", "cluster mismatch"},
	[ERR_DUPLICATE] = {"duplicate", "already exists"},
	[ERR_IO] = {"io", "system error"},
	[ERR_COUNT] = {"unknown", "unknown error"},
};

const char *
err_name(enum err err)
{
	return codes[err < ERR_COUNT ? err : ERR_COUNT].name;
}

const char *
err_text(enum err err)
{
	return codes[err < ERR_COUNT ? err : ERR_COUNT].text;
}

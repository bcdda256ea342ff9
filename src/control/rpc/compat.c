/* SPDX-License-Identifier: MIT */
#include "control/rpc/compat.h"

#include <string.h>

#include "base/address.h"
#include "control/rpc/reply.h"

void
compat_write_instance(uint64_t start, struct reply *reply)
{
	reply_uint(reply, "generation", compat_generation(start));
	reply_uint(reply, "incarnation", 0);
}

void
compat_write_member(const struct member_view *view, struct reply *reply)
{
	char address[ADDRESS_TEXT_SIZE];

	reply_text(reply, "addr", address_format(&view->address, address));
	compat_write_instance(view->start, reply);
}

void
compat_write_join_error(enum err err, struct reply *reply)
{
	reply_text(reply, "error", err_name(err));
}

void
compat_write_diff_member(struct bytes id, struct reply *reply)
{
	reply_hex(reply, "member_id", id);
}

struct bytes
compat_self_key(struct bytes key, uint8_t space[FULL_KEY_SIZE])
{
	struct bytes self = bytes_of_string(COMPAT_SELF);
	const uint8_t *name = (const uint8_t *)memchr(key.data, '/', key.len) + 1;
	size_t name_len = key.len - (size_t)(name - key.data);

	memcpy(space, self.data, self.len);
	memcpy(space + self.len, name, name_len);
	return bytes_of(space, self.len + name_len);
}

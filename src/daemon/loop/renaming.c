/* SPDX-License-Identifier: MIT */
#include "daemon/loop/renaming.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"

/* As in service/format/registry.h, where only maintenance keys have a "+". */
#define SERVICE_ROOT "service/"

/* Returns NULL unless it is a maintenance key of the former name; free() it. */
static char *
rename_key(const char *key, const char *former, const char *name)
{
	const char *node = strrchr(key, '/') + 1;
	const char *suffix = node + strcspn(node, "+");

	if (strchr(key, '+') == nullptr ||
		!bytes_equal(bytes_of(node, (size_t)(suffix - node)),
			bytes_of_string(former)))
		return nullptr;
	return mem_format("%.*s%s%s", (int)(node - key), key, name, suffix);
}

/* Returns false if the write has to be repeated. */
static bool
copy_key(struct node *node, const char *key, struct bytes value, struct now now)
{
	/* The write may move the original. */
	void *copy = mem_copy(value.data, value.len);
	const struct write write = {
		bytes_of_string(key), bytes_of(copy, value.len), .if_absent = true};
	enum err err = node_set(node, &write, now, nullptr);

	free(copy);
	return err != ERR_RATE && err != ERR_QUOTA;
}

bool
renaming_copy_maintenance(struct node *node, const char *former, struct now now)
{
	char *key = mem_copy_string("");
	struct status status;
	struct item item;
	bool is_done = true;

	node_status(node, &status);
	while (is_done && node_next(node, bytes_of_string(SERVICE_ROOT),
				  bytes_of_string(key), false, &item)) {
		free(key);
		key = mem_format(
			"%.*s", (int)item.key.len, (const char *)item.key.data);

		char *renamed = rename_key(key, former, status.name);

		if (renamed != nullptr && !item.is_gap)
			is_done = copy_key(node, renamed, item.value, now);
		free(renamed);
	}
	free(key);
	return is_done;
}

/* SPDX-License-Identifier: MIT */

/*
 * An application that writes while it holds a lock. Each line of input is a command,
 * and gets a line with the result of its call:
 *
 *     set KEY VALUE      with rumor_set()
 *     queue KEY VALUE    with rumor_call_async()
 *     limit MS           changes the timeout
 *     unlock
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/rumor.h"

static void
ignore(void *, const struct rumor_response *)
{
}

static enum rumor_result
queue(struct rumor *rumor, const char *key, const char *value)
{
	json_auto_t *params = json_pack("{ss ss}", "key", key, "value", value);
	const struct rumor_request request = {
		.method = "kv.set", .params = params, .handler = ignore};

	return rumor_call_async(rumor, &request, nullptr);
}

static enum rumor_result
obey(struct rumor *rumor, unsigned lock, char *line)
{
	const char *command = strsep(&line, " \n");
	const char *key = strsep(&line, " \n");
	const char *value = strsep(&line, " \n");

	if (strcmp(command, "unlock") == 0)
		return rumor_unlock(rumor, lock);
	if (value == nullptr)
		return RUMOR_INVALID;
	if (strcmp(command, "queue") == 0)
		return queue(rumor, key, value);
	if (strcmp(command, "limit") == 0) {
		rumor_set_timeout(rumor, (unsigned)strtoul(key, nullptr, 10));
		return RUMOR_OK;
	}

	const struct rumor_write write = {
		.key = key, .value = value, .value_len = strlen(value)};

	return rumor_set(rumor, &write, nullptr);
}

int
main(int argc, char **argv)
{
	const struct rumor_lock request = {.key = argv[argc - 1], .wait_ms = 60000};
	struct rumor *rumor;
	unsigned lock;
	char line[256];

	if (rumor_open(nullptr, 0, &rumor) != RUMOR_OK ||
		rumor_lock(rumor, &request, &lock) != RUMOR_OK)
		return 1;
	while (fgets(line, sizeof(line), stdin) != nullptr) {
		printf("%d\n", (int)obey(rumor, lock, line));
		if (fflush(stdout) != 0)
			break;
	}
	rumor_close(rumor);
	return 0;
}

/* SPDX-License-Identifier: MIT
 *
 * Increments a counter that other hosts may increment concurrently: counter KEY
 * Build with: cc counter.c $(pkg-config --cflags --libs rumor)
 */
#include <rumor.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* One compare-and-set: fails with a conflict if the key changed after the read. */
static enum rumor_result
raise_once(struct rumor *rumor, const char *key)
{
	void *value = NULL;
	size_t value_len;
	char *version = NULL;
	char next[32];
	enum rumor_result result = rumor_get(rumor, key, &value, &value_len, &version);

	if (result != RUMOR_OK && result != RUMOR_NEGATIVE)
		return result;
	snprintf(next, sizeof(next), "%lld",
		value != NULL ? strtoll(value, NULL, 10) + 1 : 1);

	struct rumor_write write = {
		.key = key,
		.value = next,
		.value_len = strlen(next),
		.if_version = version,
		.if_absent = version == NULL,
		.wait = RUMOR_MAJORITY,
	};

	result = rumor_set(rumor, &write, NULL);
	if (result == RUMOR_OK)
		puts(next);
	free(value);
	free(version);
	return result;
}

int
main(int argc, char **argv)
{
	const char *key = argc > 1 ? argv[1] : "counter";
	struct rumor *rumor;
	enum rumor_result result = rumor_open(NULL, 0, &rumor);

	if (result != RUMOR_OK) {
		perror(rumor_socket_path(NULL));
		return result;
	}
	/* After a conflict nothing was written, so this is safe to repeat. */
	do
		result = raise_once(rumor, key);
	while (result == RUMOR_CONFLICT);
	if (result != RUMOR_OK)
		fprintf(stderr, "%s: %s\n", key, rumor_error_text(rumor));
	rumor_close(rumor);
	return result;
}

/* SPDX-License-Identifier: MIT
 *
 * Increments a counter that other hosts may increment concurrently: counter KEY
 * Build with: cc counter.c $(pkg-config --cflags --libs rumor)
 */
#include <errno.h>
#include <limits.h>
#include <rumor.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Returns 0 unless the value is a number that can be incremented. */
static int
parse(const char *value, size_t len, long long *number)
{
	char *end;

	errno = 0;
	*number = strtoll(value, &end, 10);
	return errno == 0 && end != value && *number < LLONG_MAX &&
	       end + strspn(end, "\n") == value + len;
}

static enum rumor_result
report(struct rumor *rumor, const char *key, enum rumor_result result)
{
	fprintf(stderr, "%s: %s\n", key, rumor_error_text(rumor));
	return result;
}

/* One compare-and-set: fails with a conflict if the key changed after the read. */
static enum rumor_result
raise_once(struct rumor *rumor, const char *key)
{
	void *value = NULL;
	size_t value_len;
	char *version = NULL;
	long long number = 0;
	char next[32];
	enum rumor_result result = rumor_get(rumor, key, &value, &value_len, &version);

	if (result != RUMOR_OK && result != RUMOR_NEGATIVE)
		return report(rumor, key, result);
	if (value != NULL && !parse(value, value_len, &number)) {
		fprintf(stderr, "%s: not a number that can be incremented\n", key);
		free(value);
		free(version);
		return RUMOR_INVALID;
	}
	snprintf(next, sizeof(next), "%lld", number + 1);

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
	else if (result != RUMOR_CONFLICT)
		result = report(rumor, key, result);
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
		return (int)result;
	}
	/* After a conflict nothing was written, so this is safe to repeat. After a
	 * timeout or a lost connection the write may still take effect, and a retry
	 * could count twice. */
	do
		result = raise_once(rumor, key);
	while (result == RUMOR_CONFLICT);
	rumor_close(rumor);
	return (int)result;
}

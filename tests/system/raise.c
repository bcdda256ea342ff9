/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/rumor.h"
#include "measure.h"

/*
 * raise KEY COUNT INDEX: raises a counter so many times by one, each time with a quorum
 * write that needs the version that was read. Others do the same on other hosts.
 *
 * A write that a rival replaces before it is confirmed ends as "unknown". So the value
 * is the total followed by the share of each writer, which shows whether it counted.
 */

/* How long a write may take while members start and end. */
#define TIMEOUT_MS ((unsigned)scaled(20000))

#define WRITER_COUNT 3

/* That outcome has to stay an exception. */
#define UNKNOWN_COUNT_MAX 3

struct writer {
	struct rumor *rumor;
	const char *key;
	unsigned long index; /* from 1 */
	unsigned long count;
	unsigned long acked;   /* its share in its last acknowledged write */
	unsigned long written; /* the highest share in a write that may have counted */
};

static enum rumor_result
raise_once(struct writer *writer)
{
	char next[96];
	void *value = NULL;
	char *version = NULL;
	size_t len;
	unsigned long numbers[1 + WRITER_COUNT] = {0};
	unsigned long *share = &numbers[writer->index];
	struct rumor_write write = {
		.key = writer->key, .value = next, .wait = RUMOR_MAJORITY};
	enum rumor_result result =
		rumor_get(writer->rumor, writer->key, &value, &len, &version);
	char *at = value;

	if (result != RUMOR_OK && result != RUMOR_NEGATIVE)
		return result;
	for (size_t i = 0; at != NULL && i <= WRITER_COUNT; i++)
		numbers[i] = strtoul(at, &at, 10);
	if (*share < writer->acked || *share > writer->written) {
		fprintf(stderr, "the share of writer %lu is %lu, and not %lu to %lu\n",
			writer->index, *share, writer->acked, writer->written);
		exit(EXIT_FAILURE);
	}
	/* A last step that ended as unknown is written again, to have it confirmed. */
	if (*share < writer->count) {
		numbers[0]++;
		++*share;
	}
	snprintf(next, sizeof(next), "%lu %lu %lu %lu", numbers[0], numbers[1],
		numbers[2], numbers[3]);
	write.value_len = strlen(next);
	write.if_version = version;
	write.if_absent = version == NULL;
	result = rumor_set(writer->rumor, &write, NULL);
	if (result == RUMOR_OK)
		writer->acked = *share;
	if (result != RUMOR_CONFLICT && *share > writer->written)
		writer->written = *share;
	free(value);
	free(version);
	return result;
}

int
main(int argc, char **argv)
{
	struct writer writer = {.index = argc == 4 ? strtoul(argv[3], NULL, 10) : 0};
	unsigned long unknown_count = 0;

	if (writer.index < 1 || writer.index > WRITER_COUNT) {
		fputs("usage: raise KEY COUNT 1|2|3\n", stderr);
		return EXIT_FAILURE;
	}
	writer.key = argv[1];
	writer.count = strtoul(argv[2], NULL, 10);
	if (rumor_open(NULL, TIMEOUT_MS, &writer.rumor) != RUMOR_OK) {
		perror(rumor_socket_path(NULL));
		return RUMOR_UNREACHABLE;
	}
	while (writer.acked < writer.count) {
		enum rumor_result result = raise_once(&writer);
		const char *reason = rumor_error_reason(writer.rumor);

		if (result == RUMOR_OK || result == RUMOR_CONFLICT)
			continue;
		fprintf(stderr, "%s: %s\n", reason, rumor_error_text(writer.rumor));
		if (strcmp(reason, "unknown") != 0 ||
			++unknown_count > UNKNOWN_COUNT_MAX)
			return (int)result;
	}
	rumor_close(writer.rumor);
	return RUMOR_OK;
}

/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "base/hash.h"
#include "daemon/disk/peers_file.h"
#include "format/revision.h"
#include "fuzz.h"
#include "scratch.h"
#include "storage/journal_format.h"
#include "storage/journal_reader.h"
#include "storage/sorted_rows.h"

/*
 * The files of the daemon. The input is read as a line of the remembered peers, as a
 * journal, and as the rows of a journal whose checksums are valid. Each journal is
 * loaded and salvaged. Its rows come in key order, and are decoded as history entries.
 */

static void
check_peer(struct bytes input)
{
	char *line = strndup(input.len > 0 ? (const char *)input.data : "", input.len);
	struct remembered_peer peer;

	MUST(line != NULL);
	if (peers_file_parse(line, &peer) == ERR_OK) {
		MUST(peer.address.port != 0);
		MUST(!bytes_has_control(bytes_of_string(peer.name)));
	}
	free(line);
}

static void
check_history_entry(struct bytes value)
{
	struct checkpoint checkpoint;
	struct revision revision;
	struct gap gap;

	if (revision_read(value, &revision))
		MUST(revision_size(&revision) ==
			sizeof(struct history_head) + value.len);
	if (gap_read(value, &gap))
		MUST(gap.name.len <= REVISION_KEY_LEN_MAX);
	(void)checkpoint_read(value, &checkpoint);
}

static void
check_table(enum kept table, struct journal_reader readers[2])
{
	struct sorted_rows *rows = sorted_rows_new(table, readers);
	struct buffer previous;
	struct row row;

	buffer_init(&previous, UINT16_MAX);
	for (size_t count = 0; sorted_rows_next(rows, &row); count++) {
		MUST(row.table == table);
		MUST(count == 0 || bytes_compare(buffer_bytes(&previous), row.key) < 0);
		buffer_clear(&previous);
		MUST(buffer_append(&previous, row.key) == ERR_OK);
		check_history_entry(row.value);
	}
	buffer_fini(&previous);
	sorted_rows_free(rows);
}

static void
check_journal(struct bytes content)
{
	const char *path = scratch_write("journal", content);

	for (int is_salvage = 0; is_salvage < 2; is_salvage++) {
		struct journal_reader readers[2] = {0};
		enum err err = is_salvage ? journal_salvage(readers, path)
					  : journal_load(readers, path);

		for (int table = 0; err == ERR_OK && table < KEPT_COUNT; table++)
			check_table((enum kept)table, readers);
		journal_unload(readers);
	}
}

static void
check_rows(struct bytes rows)
{
	size_t size = FIRST_BATCH + sizeof(struct batch_head) + rows.len;
	uint8_t *file = calloc(1, size);
	struct journal_head head = {
		.magic = JOURNAL_MAGIC,
		.version = JOURNAL_VERSION,
		.complete = size,
		.flushed = size,
	};
	struct batch_head batch = {
		.size = (uint32_t)rows.len, .tables = (1U << KEPT_COUNT) - 1};

	MUST(file != NULL);
	head.sum = head_sum(&head);
	memcpy(file, &head, sizeof(head));
	memcpy(file + FIRST_BATCH, &batch, sizeof(batch));
	memcpy(file + FIRST_BATCH + sizeof(batch), rows.data, rows.len);
	batch.sum = placed_sum(0, FIRST_BATCH, file + FIRST_BATCH, size - FIRST_BATCH);
	memcpy(file + FIRST_BATCH, &batch, sizeof(batch));
	check_journal(bytes_of(file, size));
	free(file);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	if (size == 0)
		return 0;
	check_peer(bytes_of(data, size));
	check_journal(bytes_of(data, size));
	check_rows(bytes_of(data, size));
	return 0;
}

/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "base/bytes.h"
#include "base/pack.h"
#include "rotation/key_forgotten.h"
#include "rotation/key_grace.h"
#include "fuzz.h"

/*
 * The tables of key notices, one notice after the other, merged as a member does. What
 * a member passes on fits into a notice, is accepted, and gives the sender nothing new.
 */

struct tables {
	struct graces graces;
	struct forgotten forgotten;
};

static const struct now now = {.mono_us = 1, .wall_ms = 1};

static bool
read_tables(struct reader *reader, struct tables *tables)
{
	return graces_read(reader, &tables->graces) == ERR_OK &&
	       forgotten_read(reader, now, &tables->forgotten) == ERR_OK;
}

static void
merge(struct tables *ours, const struct tables *theirs)
{
	for (size_t i = 0; i < theirs->graces.count; i++)
		graces_merge(
			&ours->graces, &theirs->graces, theirs->graces.items[i].key);
	forgotten_merge(&ours->forgotten, &theirs->forgotten, now);
}

static void
check_passed_on(struct tables *ours)
{
	uint8_t data[GRACES_SIZE_MAX + FORGOTTEN_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	uint64_t version = ours->graces.version + ours->forgotten.version;
	struct reader reader;
	struct tables again;

	graces_write(&ours->graces, &writer);
	forgotten_write(&ours->forgotten, FORGOTTEN_SIZE_MAX, &writer);
	MUST(!writer.failed);
	reader = reader_of(writer_bytes(&writer));
	MUST(read_tables(&reader, &again));
	MUST(reader_left(&reader) == 0);
	MUST(again.graces.absentee_count == ours->graces.absentee_count);
	MUST(again.forgotten.count == ours->forgotten.count);
	merge(ours, &again);
	MUST(ours->graces.version + ours->forgotten.version == version);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader reader = reader_of(bytes_of(data, size));
	struct tables ours = {0};
	struct tables theirs;

	while (read_tables(&reader, &theirs)) {
		merge(&ours, &theirs);
		check_passed_on(&ours);
		for (size_t i = 0; i < ours.graces.count; i++)
			MUST(ours.graces.items[i].left_ms <= GRACE_MS);
		for (size_t i = 0; i < ours.graces.absentee_count; i++)
			MUST(!bytes_has_control(
				bytes_of_string(ours.graces.absentees[i].name)));
	}
	return 0;
}

/* SPDX-License-Identifier: MIT */
#include <string.h>

#include <jansson.h>

#include "cli/apply/ledger.h"
#include "cli/io/file_access.h"
#include "cli/run/event_log.h"
#include "release/follow/follower_state.h"
#include "fuzz.h"
#include "scratch.h"

/*
 * A file that was damaged or edited, read as the state of a mirror, of a follower and
 * of `rumor answer`. It is refused, or what is taken from it is safe to act on.
 */

static void
check_entry(const struct ledger_entry *entry)
{
	MUST(entry->name[0] != '/');
	MUST(strncmp(entry->name, "../", 3) != 0);
	MUST(strstr(entry->name, "/../") == NULL);
	if (entry->access != NULL)
		file_access_free(file_access_parse(entry->access));
}

static void
check_mirror(struct bytes content)
{
	struct ledger ledger;

	scratch_write(LEDGER_NAME, content);
	ledger_init(&ledger);
	MUST(ledger_open(&ledger, scratch_directory()));
	for (const struct ledger_entry *entry = ledger_first(&ledger); entry != NULL;
		entry = ledger_next(entry))
		check_entry(entry);
	ledger_fini(&ledger);
}

static void
check_follower(struct bytes content)
{
	struct follower_state state;
	struct follower_state again;

	scratch_write(FOLLOWER_STATE_FILE, content);
	if (follower_state_load(&state, scratch_directory(), "app") == NULL &&
		state.control.serial != 0) {
		MUST(follower_state_save(&state, scratch_directory(), "app", false));
		MUST(follower_state_load(&again, scratch_directory(), "app") == NULL);
		MUST(again.control.serial == state.control.serial);
		MUST(sha256_equal(&again.installed, &state.installed));
		follower_state_fini(&again);
	}
	follower_state_fini(&state);
}

/* An event that had started is never taken for one that still has to run. */
static void
check_responder(struct bytes content)
{
	struct event_log log = {0};
	const char *key;
	json_t *record;

	if (event_log_open(&log, scratch_write("events", content), "deploy", "web1",
		    1000) == RUMOR_OK) {
		json_object_foreach(log.records, key, record)
		{
			json_t *item = json_pack("{ss}", "key", key);

			MUST(event_log_recall(&log, item) != PROGRESS_NONE);
			json_decref(item);
		}
	}
	event_log_close(&log);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	check_mirror(bytes_of(data, size));
	check_follower(bytes_of(data, size));
	check_responder(bytes_of(data, size));
	return 0;
}

/* SPDX-License-Identifier: MIT */
#include "daemon/state_salvage.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <syslog.h>

#include "base/err.h"
#include "base/printable.h"
#include "daemon/disk/own_rows.h"
#include "daemon/disk/persistence.h"
#include "daemon/process/options.h"
#include "format/kept.h"
#include "gossip/settings.h"
#include "gossip/state/key.h"
#include "os/log.h"
#include "storage/salvage.h"
#include "storage/storage.h"

static void
print_file(const struct salvage_file *file)
{
	printf("%s: %" PRIu64 " intact batches; the old file is kept as %s\n",
		file->path, file->batch_count, file->kept_path);
	if (file->is_unverified)
		printf("  its header is damaged, so no checksum could be verified: "
		       "values may be wrong\n");
}

static void
print_gap(const struct salvage_gap *gap)
{
	printf("  lost %" PRIu64 " bytes at offset %" PRIu64 "%s\n", gap->len, gap->at,
		gap->was_flushed ? "" : ", which were not known to be flushed");
}

static void
print_row(const struct row *row)
{
	char key[ROW_KEY_LEN_MAX * PRINTABLE_ESCAPE_SIZE];

	if (row->table == KEPT_KEY && key_check(row->key) == ERR_OK)
		printf("    %s of %.*s\n", row->removed ? "deletion" : "write",
			(int)printable_copy(key, sizeof(key), row->key), key);
}

static bool
flush_report(void)
{
	return fflush(stdout) == 0 && !ferror(stdout);
}

enum daemon_exit
state_salvage(const struct conf *conf)
{
	static const struct salvage_listener listener = {
		print_file, print_gap, print_row, flush_report};
	char reason[STORAGE_REASON_SIZE] = PERSISTENCE_NONE_REASON;
	struct salvage_result result;
	uint8_t id[NODE_ID_SIZE];
	struct row new_id = own_rows_new_state_id(id);
	enum err err = ERR_INVALID;

	if (persistence_is_kept(conf))
		err = salvage(conf->storage.path, &new_id, &listener, reason, &result);
	if (err == ERR_DUPLICATE) {
		printf("%s; nothing was changed\n", reason);
		return DAEMON_STOPPED;
	}
	if (err != ERR_OK) {
		log_mistake(LOG_ERR, "%s", reason);
		return DAEMON_FAILED;
	}
	printf("%s was salvaged: keys %zu, tombstones %zu, members %zu\n",
		conf->storage.path, result.rows[KEPT_KEY], result.rows[KEPT_TOMBSTONE],
		result.rows[KEPT_MEMBER]);
	if (!result.is_lossy)
		printf("Nothing was lost.\n");
	else
		printf("Keys may be missing or have older values, and deleted keys may "
		       "return. The list\nof lost writes may be incomplete. Other "
		       "members restore what they have once\nrumord is started.\n");
	return DAEMON_STOPPED;
}

/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept_pending.h"

#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "control/api/keys.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/disk/file_writer.h"
#include "os/log.h"
#include "os/text_file.h"
#include "storage/storage.h"

#define TEXT_SIZE (INVITATION_SIZE + 16)
#define MERGE "merge"
#define IMPORT "import"

static char *
text_new(const char *first, const char *second)
{
	char *text = sodium_malloc(TEXT_SIZE);

	if (text == NULL)
		abort();
	snprintf(text, TEXT_SIZE, "%s%s", first, second);
	return text;
}

static char *
path_in(const char *directory)
{
	return mem_format("%s/" SWITCH_PENDING_FILE, directory);
}

char *
pending_read(const char *directory, bool *ret_merges)
{
	char *path = path_in(directory);
	char *invitation = NULL;
	struct text text;

	file_clean(path);
	if (text_read_file(&text, path, TEXT_SIZE) != ERR_NOT_FOUND) {
		const char *at = text.data;

		*ret_merges = bytes_equal(
			text_trim(text_next_line(&at)), bytes_of_string(MERGE));
		invitation = text_new(at, "");
	}
	text_fini(&text);
	free(path);
	return invitation;
}

void
pending_write(const char *directory, const char *invitation, bool merges)
{
	struct file file = {
		.path = path_in(directory),
		.text = text_new(merges ? MERGE "\n" : IMPORT "\n", invitation),
	};
	char reason[STORAGE_REASON_SIZE];

	if (file_write(&file, reason) != ERR_OK)
		log_message(LOG_WARNING,
			"the pending invitation will not survive a restart: %s",
			reason);
	file_fini(&file);
}

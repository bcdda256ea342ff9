/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept_pending.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/err.h"
#include "base/mem.h"
#include "control/api/keys.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/disk/file_writer.h"
#include "os/log.h"
#include "storage/storage.h"

#define TEXT_SIZE (INVITATION_SIZE + 16)
#define MERGE "merge\n"
#define IMPORT "import\n"

static char *
text_new(const char *first, const char *second)
{
	char *text = sodium_malloc(TEXT_SIZE);

	if (text == NULL)
		abort();
	snprintf(text, TEXT_SIZE, "%s%s", first, second);
	return text;
}

static void
save(struct accept_pending *pending)
{
	struct file files[FILES_MAX] = {{0}};

	pending->is_dirty = file_writer_is_busy(pending->writer);
	if (pending->is_dirty)
		return;
	if (pending->text == NULL) {
		unlink(pending->path);
		return;
	}
	files[0].path = mem_copy_string(pending->path);
	files[0].text = text_new(pending->text, "");
	file_writer_start(pending->writer, files);
}

static void
on_written(void *context, enum err result, const char *reason)
{
	struct accept_pending *pending = context;

	if (result != ERR_OK)
		log_message(LOG_WARNING,
			"the pending invitation will not survive a restart: %s",
			reason);
	if (pending->is_dirty)
		save(pending);
}

void
pending_open(
	struct accept_pending *pending, struct event_base *base, const char *directory)
{
	ssize_t len;
	int fd;

	*pending = (struct accept_pending){
		.path = mem_format("%s/" SWITCH_PENDING_FILE, directory),
		.writer = file_writer_new(base, on_written, pending),
	};
	file_clean(pending->path);
	fd = open(pending->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0)
		return;
	pending->text = text_new("", "");
	len = read(fd, pending->text, TEXT_SIZE - 1);
	pending->text[len > 0 ? len : 0] = '\0';
	close(fd);
}

void
pending_close(struct accept_pending *pending)
{
	struct file file = {.path = pending->path, .text = pending->text};
	char reason[STORAGE_REASON_SIZE];

	file_writer_free(pending->writer);
	if (pending->is_dirty &&
		(file.text == NULL || file_write(&file, reason) != ERR_OK))
		unlink(file.path);
	file_fini(&file);
	*pending = (struct accept_pending){0};
}

const char *
pending_invitation(const struct accept_pending *pending, bool *ret_merges)
{
	const char *end;

	if (pending->text == NULL)
		return NULL;
	*ret_merges = strncmp(pending->text, MERGE, strlen(MERGE)) == 0;
	end = strchr(pending->text, '\n');
	return end != NULL ? end + 1 : "";
}

void
pending_set(struct accept_pending *pending, const char *invitation, bool merges)
{
	if (invitation == NULL && pending->text == NULL)
		return;
	sodium_free(pending->text);
	pending->text = NULL;
	if (invitation != NULL)
		pending->text = text_new(merges ? MERGE : IMPORT, invitation);
	save(pending);
}

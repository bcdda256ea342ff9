/* SPDX-License-Identifier: MIT */
#include "cli/commands/credential.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/timestamp.h"
#include "cli/args/report.h"
#include "format/field.h"
#include "os/file.h"

#define STORE "/etc/credstore"

/* ExecReload= runs in a mount namespace without the credentials. */
#define SYSTEMD_ROOT "/proc/1/root"

/* systemd's limit for a credential. */
#define KEY_FILE_SIZE_MAX ((size_t)1 << 20)

static bool
is_loaded(const char *source, const char *directory)
{
	char *copy = mem_format(SYSTEMD_ROOT "%s/rumord.key", directory);
	struct buffer wanted;
	struct buffer loaded;
	bool is_same;

	buffer_init(&wanted, KEY_FILE_SIZE_MAX);
	buffer_init(&loaded, KEY_FILE_SIZE_MAX);
	wanted.is_secret = loaded.is_secret = true;
	/* systemd follows a symbolic link too. */
	is_same = file_read(source, &wanted) && file_read(copy, &loaded) &&
		  bytes_equal(buffer_bytes(&wanted), buffer_bytes(&loaded));
	buffer_fini(&wanted);
	buffer_fini(&loaded);
	free(copy);
	return is_same;
}

/* If the directory hides the file, it still shows when one was created or replaced. */
static bool
is_newer(const char *source, const char *started)
{
	struct stat status;
	uint64_t started_ms;

	if (stat(source, &status) != 0 &&
		(errno != EACCES || stat(STORE, &status) != 0))
		return false;
	return timestamp_parse(started, &started_ms) &&
	       (uint64_t)status.st_ctim.tv_sec * SECOND_MS +
			       (uint64_t)status.st_ctim.tv_nsec / 1000000 >
		       started_ms;
}

/* Returns the file that our units load, or NULL for another unit; free() it. */
static char *
source_of(const char *unit)
{
	const char *suffix = strrchr(unit, '.');
	const char *instance = unit + strlen("rumord@");

	if (strcmp(unit, "rumord.service") == 0)
		return mem_copy_string(STORE "/rumord.key");
	if (strncmp(unit, "rumord@", strlen("rumord@")) != 0 || suffix == NULL)
		return NULL;
	return mem_format(STORE "/rumord-%.*s.key", (int)(suffix - instance), instance);
}

enum rumor_result
credential_check(const json_t *info)
{
	const char *directory = field_text(info, "credentials");
	const char *slash = strrchr(directory, '/');
	char *source = slash != NULL ? source_of(slash + 1) : NULL;
	enum rumor_result result = RUMOR_OK;

	if (source == NULL)
		return RUMOR_OK;
	if (access(source, R_OK) == 0 && access(SYSTEMD_ROOT, X_OK) == 0) {
		if (!is_loaded(source, directory))
			result = report(RUMOR_INVALID,
				"not reloaded: %s is new or has changed, and systemd "
				"reads it only at a start; run: systemctl restart %s",
				source, slash + 1);
	} else if (is_newer(source, field_text(info, "started"))) {
		result = report(RUMOR_DENIED,
			"not reloaded: %s may have changed, which needs a restart; "
			"only root can compare it, so repeat this with sudo",
			source);
	}
	free(source);
	return result;
}

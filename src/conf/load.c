/* SPDX-License-Identifier: MIT */
#include "conf/load.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/err.h"
#include "base/text.h"
#include "conf/keys.h"
#include "os/text_file.h"

static void
load_file(struct conf *conf, const char *path, bool must_exist)
{
	struct text text;
	enum err err = text_read_file(&text, path, CONF_FILE_SIZE_MAX);

	if (err == ERR_OK)
		conf_read(conf, path, text.data);
	else if (err != ERR_NOT_FOUND || must_exist)
		conf_tell(conf, LOG_ERR, "%s%s", text.error,
			access(path, R_OK) != 0 && errno == EACCES
				? "; let this user read it, or choose another file "
				  "with --config"
				: "");
	text_fini(&text);
}

/* Leaves out the hidden files that editors leave. */
static int
is_configuration(const struct dirent *entry)
{
	return fnmatch("*.conf", entry->d_name, FNM_PERIOD) == 0;
}

static void
load_folder(struct conf *conf, const char *folder)
{
	struct dirent **entries;
	int count = scandir(folder, &entries, is_configuration, alphasort);

	if (count < 0) {
		if (errno != ENOENT)
			conf_tell(conf, LOG_ERR, "%s: %s", folder, strerror(errno));
		return;
	}
	for (int i = 0; i < count; i++) {
		char path[2 * PATH_MAX];

		snprintf(path, sizeof(path), "%s/%s", folder, entries[i]->d_name);
		load_file(conf, path, true);
		free(entries[i]);
	}
	free(entries);
}

void
conf_load(struct conf *conf, const char *path)
{
	const char *file = path != NULL ? path : RUMORD_CONF_FILE;
	const char *slash = strrchr(file, '/');
	char folder[PATH_MAX];

	snprintf(folder, sizeof(folder), "%.*sconf.d",
		slash != NULL ? (int)(slash - file) + 1 : 0, file);
	load_file(conf, file, path != NULL);
	load_folder(conf, folder);
}

void
conf_load_accepted(struct conf *conf)
{
	const struct conf_key *name = conf_key_find("cluster.name");
	const struct conf_key *join = conf_key_find("cluster.join");
	struct conf *accepted = conf_new();
	char path[2 * PATH_MAX];

	snprintf(path, sizeof(path), "%s/" CONF_ACCEPTED_FILE, conf->storage.path);
	/* Who checks a configuration may not be allowed to look into that folder. */
	if (access(path, R_OK) == 0)
		load_file(accepted, path, true);
	for (size_t i = 0; i < accepted->message_count; i++)
		conf_tell(conf, accepted->messages[i].level, "%s",
			accepted->messages[i].text);
	if (conf_origin(conf, name) == NULL && conf_origin(accepted, name) != NULL)
		conf_assign(
			conf, name, conf_text(accepted, name), false, CONF_ACCEPTED);
	if (conf_origin(accepted, join) != NULL &&
		strcmp(conf_text(conf, name), conf_text(accepted, name)) == 0)
		conf_assign(conf, join, conf_text(accepted, join), true, CONF_ACCEPTED);
	conf_free(accepted);
}

/* SPDX-License-Identifier: MIT */
#pragma once

#include "conf/conf.h"

/* The largest file that is read, in bytes. */
#define CONF_FILE_SIZE_MAX (1024 * 1024)

/* Reads the file, and then each "*.conf" in the directory "conf.d" beside it, in the
 * order of their names. If `path` is NULL the file is RUMORD_CONF_FILE, which does not
 * have to exist. Continues after an error, so that all errors are reported. */
void conf_load(struct conf *conf, const char *path);

/* What `rumor accept` has left in the folder of the state: the name and the seeds of
 * the cluster that this host was invited to. */
#define CONF_ACCEPTED_FILE "cluster.conf"

/* Reads that file, once storage.path is known. If no other file and no option gives the
 * cluster another name, its name counts, and its seeds join the others. */
void conf_load_accepted(struct conf *conf);

/* Reads the text of one file, in the syntax of rumord.conf(5). Continues after an error
 * unless it hides where the next key begins. */
void conf_read(struct conf *conf, const char *path, const char *text);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/now.h"
#include "daemon/disk/file_writer.h"

struct key_history;

/* The file in the state directory that keeps a rotation/key_history.h: one line of
 * hexadecimal digits, for its encoding and a checksum of that. */

#define KEY_HISTORY_FILE "key-history"

/* Reads into a zeroed history. A file that cannot be used is logged and ignored. */
void key_history_load(struct key_history *history, const char *path, struct now now);

/* Returns the file for a result of key_history_write(). */
struct file key_history_file(const char *path, struct bytes bytes);

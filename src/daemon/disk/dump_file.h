/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "base/now.h"
#include "storage/storage.h"

struct node;

/* Writes the keys of the node to a new file with mode 0600, in the format of `rumor
 * dump` (cli/load/dump.h), and waits for the disk. After an error, which has a reason,
 * there is no such file. */
enum err dump_file_write(const struct node *node, const char *path, struct now now,
	char reason[STORAGE_REASON_SIZE]);

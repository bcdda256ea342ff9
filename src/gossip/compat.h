/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

struct node;

/*
 * Keeps `origin` and saved versions valid for keys that were imported from version 0.1.
 *
 * An imported record names its author by the writer id of 0.1, which is no member's id.
 * It cannot be rewritten, because it must stay identical to the record that 0.2 makes
 * of the same key. So the writer id is translated when the key is read, by the table
 * that node_set_old_writers() provides. This module also implements that function and
 * node_resolve_version().
 */

/* Returns the short id of the member that had the writer id in 0.1, or 0. */
uint64_t compat_find_writer(const struct node *node, uint64_t writer);

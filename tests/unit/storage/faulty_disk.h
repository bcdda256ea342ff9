/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/*
 * A model of the disk under one directory, whose real files play the page cache. Link
 * with FAULTY_DISK_FLAGS. Each pwrite, fdatasync, fsync and rename is an operation.
 *
 * - After a power cut each block that was written but not flushed is old, new or
 *   garbage. The directory is as it was at any time since its last flush.
 * - A failed flush leaves such blocks too, but marks them clean as Linux does. Some of
 *   them never reach the disk again, as on ext4 with an extent that was not converted.
 * - A write fails with EIO or ENOSPC, and may have written a part.
 */

/* Takes the present files as durable. `before` is called ahead of each operation, with
 * the model switched off, and returns whether the operation fails. */
void faulty_disk_start(const char *folder, uint64_t seed, bool (*before)(void));
void faulty_disk_stop(void);

/* While the disk is frozen, operations fail without any effect, as if the process had
 * been killed before them. */
void faulty_disk_freeze(bool is_frozen);

/* Makes the block at this offset unreadable in the file, until faulty_disk_stop(). */
void faulty_disk_break_block(const char *path, uint64_t at);

/* Replaces the files of another directory by those that a power cut would leave now. */
void faulty_disk_cut(const char *to_folder);

/* Replaces the files of `to_folder` by those of `folder`, which is emptied. */
void faulty_disk_move(const char *folder, const char *to_folder);

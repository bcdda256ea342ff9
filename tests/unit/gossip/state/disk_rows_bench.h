/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/state/disk_rows.h"
#include "rows.h"
#include "store_bench.h"

/* The store of store_bench.h, kept on a disk, and the state as another process has
 * taken it back from there. What was told makes up the state, whatever a test did: that
 * is checked at the end of each. */
#define SECOND SECOND_MS

/* The monotonic clock has begun anew meanwhile. */
#define LATER_MS (5 * SECOND)

extern struct disk_rows disk_rows;
extern struct rows disk;
extern struct store again;
extern struct disk_rows keep_again;

struct settings settings_of(uint64_t up_ms, uint64_t off_ms);
struct now now_of(const struct store *of);
void set_up_keep(void);
void restore_table(enum kept table);
void start_again(uint64_t off_ms);
void end_again(void);
void check_disk(void);
void tear_down_keep(void);
const struct row *find_row(const char *key);
enum store_result put_for(uint64_t stamp, const char *key, uint64_t life_ms);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

/* The layout of a journal behind its head. It has no padding, so it is the same for
 * every word size. */

/* The head has a block of its own: a power cut while the disk writes a batch can damage
 * the whole block that it is writing. */
#define FIRST_BATCH 4096

/* Comes before the rows of a batch. */
struct batch_head {
	uint64_t sum;    /* checksum of the fields below and the rows */
	uint32_t size;   /* of the rows */
	uint32_t tables; /* a bit for each table that has rows in this batch */
};

#define JOURNAL_VALUE_LEN_MAX (UINT32_MAX / 2)

/* Comes before the key and the value of a row. */
struct row_head {
	uint32_t value_len;
	uint16_t key_len;
	uint8_t table;
	uint8_t removed;
};

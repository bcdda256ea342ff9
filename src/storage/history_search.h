/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "format/history_query.h"
#include "storage/history_file.h"
#include "storage/history_index.h"

/* Fills a page. It applies the limits for age and versions, so the result does not
 * depend on when the file was compacted. `saved` keeps the index for the next page,
 * which therefore lacks the changes that are recorded meanwhile. */
void history_search(struct history_file *file, struct history_index *saved,
	const struct history_request *request, uint64_t now_ms,
	struct history_page *page);

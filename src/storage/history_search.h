/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "format/history_query.h"
#include "storage/history_file.h"

/* Fills a page by one scan of the file, in bounded memory. It applies the limits for
 * age and versions, so the result does not depend on when the file was compacted. */
void history_search(struct history_file *file, const struct history_request *request,
	uint64_t now_ms, struct history_page *page);

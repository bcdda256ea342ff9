/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "wire/message.h"

/* Where a record comes from. */
struct source {
	uint64_t member; /* short id, 0 for a stranger */
	uint64_t start;  /* the sender in its header */
	struct address address;
	uint8_t hops;
	enum course course;
	bool streamed; /* it came past the overlay: by an exchange, or as an
			  introduction */
	bool pass_on;  /* the neighbours may not have it yet */
};

/* SPDX-License-Identifier: MIT */
#include "seal/drop.h"

void
seal_drop(struct seal_drops drops[SEAL_DROP_COUNT], enum err err,
	const struct address *from)
{
	enum seal_drop why = SEAL_DROP_UNPROVED;

	if (err == ERR_VERSION)
		why = SEAL_DROP_OPEN;
	else if (err == ERR_FOREIGN)
		why = SEAL_DROP_FOREIGN;
	else if (err == ERR_MALFORMED)
		why = SEAL_DROP_DAMAGED;
	else if (err == ERR_DUPLICATE)
		why = SEAL_DROP_REPEATED;
	else if (err == ERR_DENIED)
		why = SEAL_DROP_LEGACY;
	drops[why] = (struct seal_drops){.count = drops[why].count + 1, .from = *from};
}

/* SPDX-License-Identifier: MIT */
#include "net/refusals.h"

#include <stdlib.h>

#include "base/mem.h"

/* With more addresses, all counts begin again. */
#define ADDRESS_COUNT_MAX 4096

void
refusals_init(struct refusals *refusals)
{
	table_init(&refusals->by_address);
}

void
refusals_fini(struct refusals *refusals)
{
	table_fini_values(&refusals->by_address);
}

bool
refusals_add(struct refusals *refusals, const struct address *from)
{
	unsigned *count = table_find(&refusals->by_address, address_hash(from));

	if (count == NULL) {
		if (table_count(&refusals->by_address) == ADDRESS_COUNT_MAX)
			table_fini_values(&refusals->by_address);
		count = mem_new(sizeof(*count));
		table_put(&refusals->by_address, address_hash(from), count);
	}
	*count += *count < REFUSAL_COUNT_MIN;
	return *count == REFUSAL_COUNT_MIN;
}

void
refusals_reset(struct refusals *refusals, const struct address *from)
{
	free(table_remove(&refusals->by_address, address_hash(from)));
}

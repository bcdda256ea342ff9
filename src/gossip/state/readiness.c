/* SPDX-License-Identifier: MIT */
#include "gossip/state/readiness.h"

#include <assert.h>

void
readiness_begin(struct readiness *readiness, enum init_state stored, bool is_single)
{
	readiness->state = READINESS_UNINITIALIZED;
	if (stored != INIT_NONE)
		readiness_initialize(readiness, stored);
	if (is_single && readiness_is_initialized(readiness))
		readiness_become_synced(readiness);
}

void
readiness_initialize(struct readiness *readiness, enum init_state origin)
{
	assert(origin != INIT_UNRECORDED);
	assert(origin != INIT_NONE);
	readiness->origin = origin;
	if (!readiness_is_initialized(readiness))
		readiness->state = READINESS_INITIALIZED;
}

void
readiness_become_synced(struct readiness *readiness)
{
	assert(readiness_is_initialized(readiness));
	readiness->state = READINESS_SYNCED;
}

enum init_state
readiness_origin(const struct readiness *readiness)
{
	return readiness_is_initialized(readiness) ? readiness->origin : INIT_NONE;
}

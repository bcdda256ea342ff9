/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

/*
 * The length of a lock's lease, on which the daemon and librumor agree. The lock is
 * lost when only its grace period is left.
 */

/* How long a lease lasts after its last renewal: by default and at most, and at least.
 */
#define LOCK_LIFE_MS 15000
#define LOCK_LIFE_MS_MIN 5000

/* Of a lease that was chosen. The default one allows any shorter grace period too. */
#define LOCK_GRACE_MS_MIN 2000

/* The rest of the lease leaves time for the renewal of each second to be repeated. */
#define LOCK_GRACE_MS_MAX(lease_ms) ((lease_ms) - 3000)

static inline uint64_t
lease_default_grace_ms(uint64_t lease_ms)
{
	return lease_ms > 5000 + LOCK_GRACE_MS_MIN ? lease_ms - 5000
						   : LOCK_GRACE_MS_MIN;
}

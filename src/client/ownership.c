/* SPDX-License-Identifier: MIT */
#include "client/ownership.h"

#include <errno.h>
#include <pthread.h>
#include <sys/mman.h>

static unsigned depth;
static int registration_error;

static void
count_fork(void)
{
	depth++;
}

static void
register_handler(void)
{
	registration_error = pthread_atfork(NULL, NULL, count_fork);
}

unsigned
fork_depth(void)
{
	return depth;
}

bool
ownership_init(struct ownership *ownership)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, register_handler);
	if (registration_error != 0) {
		errno = registration_error;
		return false;
	}

	void *page = mmap(NULL, sizeof(*ownership->shared), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (page == MAP_FAILED)
		return false;
	*ownership = (struct ownership){.shared = page, .fork_depth = depth};
	return true;
}

void
ownership_fini(struct ownership *ownership)
{
	if (ownership->shared != NULL)
		munmap(ownership->shared, sizeof(*ownership->shared));
}

bool
ownership_claim(struct ownership *ownership)
{
	unsigned long count = ownership->count;

	if (!atomic_compare_exchange_strong(ownership->shared, &count, count + 1))
		return false;
	ownership->count++;
	ownership->fork_depth = depth;
	return true;
}

bool
ownership_is_lost(const struct ownership *ownership)
{
	return atomic_load(ownership->shared) != ownership->count;
}

bool
ownership_is_inherited(const struct ownership *ownership)
{
	return ownership->fork_depth != depth;
}

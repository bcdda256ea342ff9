/* SPDX-License-Identifier: MIT */

/* Ephemeral keys and locks in a full state. The daemon has a limits.state_size_max of
 * 1 MiB. */
#include "probe.h"

#define FILLER_SIZE_MAX ((size_t)256 << 10)
#define FILLER_COUNT_MAX 100

static const char filler[FILLER_SIZE_MAX];

/* Writes ever smaller keys, until not even an empty one fits. */
static void
fill(struct rumor *rumor)
{
	char key[32];
	struct rumor_write write = {
		.key = key, .value = filler, .value_len = sizeof(filler)};

	for (unsigned i = 0; i < FILLER_COUNT_MAX; i++) {
		snprintf(key, sizeof(key), "f%u", i);
		if (rumor_set(rumor, &write, NULL) == RUMOR_OK)
			continue;
		if (write.value_len == 0)
			return;
		write.value_len /= 2;
	}
	require(false, "fill");
}

static void
try_ephemeral(struct rumor *rumor)
{
	struct rumor_write write = {.key = "reserve/a", .value = "1", .value_len = 1};

	report("persistent", rumor, rumor_set(rumor, &write, NULL));
	write.ephemeral = true;
	require(rumor_set(rumor, &write, NULL) == RUMOR_OK, "rumor_set");
	write.ephemeral = false;
	report("made persistent", rumor, rumor_set(rumor, &write, NULL));
}

static void
try_lock(struct rumor *rumor)
{
	const struct rumor_lock lock = {.key = "reserve/lock", .wait_ms = TIMEOUT_MS};
	unsigned id = 0;

	require(rumor_lock(rumor, &lock, &id) == RUMOR_OK, "rumor_lock");
	report("unlock", rumor, rumor_unlock(rumor, id));
}

int
main(void)
{
	struct rumor *rumor = open_daemon();

	fill(rumor);
	try_ephemeral(rumor);
	try_lock(rumor);
	rumor_close(rumor);
	return 0;
}

/* SPDX-License-Identifier: MIT */

/* Quorum reads and deletes, and locks. */
#include <stddef.h>

#include "probe.h"

static void
try_quorum(struct rumor *rumor)
{
	void *value = NULL;
	char *version = NULL;
	size_t len = 0;

	set_text(rumor, "q", "one");
	report("quorum get", rumor,
		rumor_quorum_get(rumor, "q", RUMOR_MAJORITY, &value, &len, &version));
	require(value != NULL, "rumor_quorum_get");
	printf("value: %s (%zu)\n", (const char *)value, len);
	set_text(rumor, "q", "two");
	report("outdated", rumor, rumor_quorum_delete(rumor, "q", version, RUMOR_ALL));
	report("delete", rumor, rumor_quorum_delete(rumor, "q", NULL, RUMOR_MAJORITY));
	free(value);
	free(version);
	report("absent", rumor,
		rumor_quorum_get(rumor, "q", RUMOR_ALL, &value, &len, NULL));
	printf("incomplete: is %d, was %d\n", rumor_is_incomplete(rumor),
		rumor_was_incomplete(rumor));
}

static void
print_lock(const struct rumor *rumor, unsigned id)
{
	const char *key = rumor_lock_key(rumor, id);

	printf("lock %s: slot %u, token %d, lease %d\n", key != NULL ? key : "-",
		rumor_lock_slot(rumor, id), rumor_lock_token(rumor, id) > 0,
		rumor_lock_remaining_ms(rumor, id) > 0);
}

static void
try_locks(struct rumor *rumor, struct rumor *other)
{
	struct rumor_lock lock = {.key = "l",
		.value = "me",
		.value_len = 2,
		.wait_ms = TIMEOUT_MS,
		.grace_ms = 2000};
	unsigned first = 0;
	unsigned second = 0;

	report("lock", rumor, rumor_lock(rumor, &lock, &first));
	print_lock(rumor, first);

	uint64_t token = rumor_lock_token(rumor, first);

	lock.wait_ms = 0;
	report("held", other, rumor_lock(other, &lock, &second));
	lock.limit = 2;
	report("second slot", other, rumor_lock(other, &lock, &second));
	print_lock(other, second);
	report("unlock", other, rumor_unlock(other, second));
	report("unlock", rumor, rumor_unlock(rumor, first));
	print_lock(rumor, first);
	report("again", other, rumor_lock(other, &lock, &second));
	printf("higher token: %d\n", rumor_lock_token(other, second) > token);
	report("unlock", other, rumor_unlock(other, second));
}

static bool
is_eligible(void *context)
{
	return *(const bool *)context;
}

static void
try_short_lease(struct rumor *rumor, struct rumor *other)
{
	bool is_healthy = false;
	struct rumor_lock lock = {.key = "short",
		.is_eligible = is_eligible,
		.context = &is_healthy,
		.lease_ms = RUMOR_LOCK_LEASE_MS_MIN};
	unsigned id = 0;

	report("not eligible", rumor, rumor_lock(rumor, &lock, &id));
	is_healthy = true;
	lock.wait_ms = TIMEOUT_MS;
	require(rumor_lock(rumor, &lock, &id) == RUMOR_OK, "rumor_lock");
	printf("short lease: %d, version %d\n",
		rumor_lock_remaining_ms(rumor, id) <= lock.lease_ms,
		json_is_string(
			json_object_get(rumor_lock_object(rumor, id), "version")));

	rumor_reconnect(rumor);
	lock.lease_ms = RUMOR_LOCK_LEASE_MS_MAX;
	report("after a reconnect", other, rumor_lock(other, &lock, &id));
	report("unlock", other, rumor_unlock(other, id));
}

/* A change inside its union leaves the size of the struct as it is. */
static void
print_layout(void)
{
	printf("lock: %zu %zu %zu of %zu\n", offsetof(struct rumor_lock, is_eligible),
		offsetof(struct rumor_lock, context),
		offsetof(struct rumor_lock, lease_ms), sizeof(struct rumor_lock));
}

int
main(void)
{
	struct rumor *rumor = open_daemon();
	struct rumor *other = open_daemon();

	try_quorum(rumor);
	try_locks(rumor, other);
	try_short_lease(rumor, other);
	print_layout();
	rumor_close(other);
	rumor_close(rumor);
	return 0;
}

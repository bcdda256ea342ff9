/* SPDX-License-Identifier: MIT */

/* Uses what release 0.5 added, with the daemon at $RUMOR_SOCKET: no function, but the
 * field `exact` of struct rumor_watch. */
#include <stddef.h>

#include "probe.h"

#define TIMEOUT_MS 60000

static void
print_change(void *context, const struct rumor_change *change)
{
	(void)context;
	if (change->kind != RUMOR_READY)
		printf("change %d of %s\n", (int)change->kind, change->key);
}

static void
list(struct rumor *rumor, const char *prefix, bool exact)
{
	const struct rumor_watch watch = {.prefixes = &prefix,
		.prefix_count = 1,
		.handler = print_change,
		.exact = exact};
	unsigned id = 0;

	printf("'%s', exact %d\n", prefix, exact);
	report("watch", rumor, rumor_watch(rumor, &watch, &id));
	if (id != 0)
		rumor_unwatch(rumor, id);
}

int
main(void)
{
	struct rumor *rumor;

	require(rumor_open(NULL, TIMEOUT_MS, &rumor) == RUMOR_OK, "rumor_open");
	report("set", rumor,
		call(rumor, "kv.set", "{\"key\":\"exact/a\",\"value\":\"1\"}"));
	report("set", rumor,
		call(rumor, "kv.set", "{\"key\":\"exact/ab\",\"value\":\"1\"}"));
	list(rumor, "exact/a", false);
	list(rumor, "exact/a", true);
	list(rumor, "", true);
	/* A change inside its union leaves the size of the struct as it is. */
	printf("watch: %zu of %zu\n", offsetof(struct rumor_watch, exact),
		sizeof(struct rumor_watch));
	rumor_close(rumor);
	return 0;
}

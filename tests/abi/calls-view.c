/* SPDX-License-Identifier: MIT */

/* Views. */
#include "probe.h"

static bool
print_item(void *context, const char *key, const void *value, size_t value_len,
	const char *version)
{
	(void)context;
	printf("item: %s = %s (%zu), version %d\n", key, (const char *)value, value_len,
		version != NULL);
	return true;
}

static void
print_value(const struct rumor_view *view, const char *key, size_t size)
{
	char value[16] = "";
	size_t len = 0;
	enum rumor_result result = rumor_view_get(view, key, value, size, &len);

	printf("view %s: %d, '%s' (%zu)\n", key, (int)result, value, len);
}

static void
try_view(struct rumor *other)
{
	struct rumor_view *view;
	char text[256];
	uint64_t count;

	set_text(other, "v/1", "one");
	require(rumor_view_open(NULL, "v/", &view) == RUMOR_OK, "rumor_view_open");
	printf("wait: %d\n", (int)rumor_view_wait(view, TIMEOUT_MS));
	printf("status: %d, '%s'\n", (int)rumor_view_status(view),
		rumor_view_status_text(view, text, sizeof(text)));
	print_value(view, "v/1", 16);
	print_value(view, "v/1", 3);
	print_value(view, "v/none", 16);
	print_value(view, "outside", 16);

	unsigned generation = rumor_view_generation(view);

	set_text(other, "v/2", "two");
	do {
		await_readable(rumor_view_fd(view));
		require(read(rumor_view_fd(view), &count, sizeof(count)) > 0, "read");
	} while (rumor_view_get(view, "v/2", text, sizeof(text), NULL) != RUMOR_OK);
	while (rumor_view_generation(view) == generation)
		await_readable(rumor_view_fd(view));
	printf("list: %d\n", (int)rumor_view_list(view, "", print_item, NULL));
	rumor_view_close(view);
}

int
main(void)
{
	struct rumor *rumor = open_daemon();

	try_view(rumor);
	rumor_close(rumor);
	return 0;
}

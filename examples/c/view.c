/* SPDX-License-Identifier: MIT
 *
 * Prints "on" or "off" for each feature flag that is named on standard input. Flags are
 * read from memory, so this keeps working while the daemon is down: view PREFIX
 * Build with: cc view.c $(pkg-config --cflags --libs rumor)
 */
#include <rumor.h>
#include <stdio.h>
#include <string.h>

/* Any number of threads could call this, for every request that they serve. */
static bool
is_enabled(const struct rumor_view *flags, const char *key)
{
	char value[sizeof("on")];

	return rumor_view_get(flags, key, value, sizeof(value), NULL) == RUMOR_OK &&
	       strcmp(value, "on") == 0;
}

static void
warn_unless_current(struct rumor_view *flags)
{
	char text[512];

	if (rumor_view_status(flags) != RUMOR_VIEW_CURRENT)
		fprintf(stderr, "%s\n",
			rumor_view_status_text(flags, text, sizeof(text)));
}

int
main(int argc, char **argv)
{
	const char *prefix = argc > 1 ? argv[1] : "flags/";
	struct rumor_view *flags;
	enum rumor_result result = rumor_view_open(NULL, prefix, &flags);
	char name[512];
	char key[1024];

	if (result != RUMOR_OK) {
		perror(prefix);
		return (int)result;
	}
	result = rumor_view_wait(flags, 0);
	warn_unless_current(flags);
	while (result == RUMOR_OK && fgets(name, sizeof(name), stdin) != NULL) {
		name[strcspn(name, "\n")] = '\0';
		snprintf(key, sizeof(key), "%s%s", prefix, name);
		warn_unless_current(flags);
		puts(is_enabled(flags, key) ? "on" : "off");
		if (fflush(stdout) != 0)
			result = RUMOR_REFUSED;
	}
	rumor_view_close(flags);
	return (int)result;
}

/* SPDX-License-Identifier: MIT */

/*
 * both LIBRARY...: loads the libraries into the global scope of one process, and prints
 * for each whether it reconnects. rumor_delete() calls rumor_call(), so this shows
 * whose rumor_call() that is.
 */
#include <dlfcn.h>

#include "probe.h"

/* Stores the address of a function in the pointer at `ret_function`. */
static void
find(void *library, const char *name, void *ret_function)
{
	void *address = dlsym(library, name);

	require(address != NULL, name);
	memcpy(ret_function, &address, sizeof(address));
}

static bool
reconnects(void *library)
{
	enum rumor_result (*open_rumor)(const char *, unsigned, struct rumor **);
	enum rumor_result (*delete_key)(struct rumor *, const char *, const char *);
	void (*close_rumor)(struct rumor *);
	int listener = listen_at("both.sock");
	struct rumor *rumor;

	find(library, "rumor_open", &open_rumor);
	find(library, "rumor_delete", &delete_key);
	find(library, "rumor_close", &close_rumor);
	require(open_rumor("both.sock", 20, &rumor) == RUMOR_OK, "rumor_open");
	require(close(accept(listener, NULL, NULL)) == 0, "accept");
	/* The first call may only notice the loss. */
	delete_key(rumor, "k", NULL);
	delete_key(rumor, "k", NULL);

	bool has_reconnected = close(accept(listener, NULL, NULL)) == 0;

	close_rumor(rumor);
	close(listener);
	return has_reconnected;
}

int
main(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		void *library = dlopen(argv[i], RTLD_NOW | RTLD_GLOBAL);

		require(library != NULL, argv[i]);
		printf("%s %s\n", argv[i],
			reconnects(library) ? "reconnects" : "stays disconnected");
	}
	return 0;
}

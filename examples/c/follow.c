/* SPDX-License-Identifier: MIT
 *
 * Prints the keys that begin with PREFIX, and then every change, across daemon
 * restarts: follow PREFIX
 * Build with: cc follow.c $(pkg-config --cflags --libs rumor)
 */
#include <poll.h>
#include <rumor.h>
#include <stdio.h>
#include <unistd.h>

/* Values may contain escape sequences, so a terminal gets only printable ASCII. */
static void
print_text(const char *text)
{
	int is_terminal = isatty(STDOUT_FILENO);

	for (; *text != '\0'; text++) {
		unsigned char byte = (unsigned char)*text;

		printf(is_terminal && (byte < ' ' || byte > '~') ? "\\x%02x" : "%c",
			byte);
	}
}

static void
print_change(void *context, const struct rumor_change *change)
{
	(void)context;
	if (change->kind != RUMOR_SET && change->kind != RUMOR_GONE)
		return;
	print_text(change->key);
	if (change->kind == RUMOR_SET) {
		printf(" = ");
		print_text(change->value);
		printf("\n");
	} else {
		printf(" is gone\n");
	}
	fflush(stdout);
}

int
main(int argc, char **argv)
{
	const char *prefix = argc > 1 ? argv[1] : "";
	struct rumor_watch watch = {
		.prefixes = &prefix,
		.prefix_count = 1,
		.handler = print_change,
	};
	struct rumor *rumor;

	if (rumor_open(NULL, 0, &rumor) != RUMOR_OK) {
		perror(rumor_socket_path(NULL));
		return RUMOR_UNREACHABLE;
	}
	struct pollfd ready = {.fd = rumor_fd(rumor), .events = POLLIN};
	enum rumor_result result = rumor_watch(rumor, &watch, NULL);
	enum rumor_result last = RUMOR_OK;

	if (result != RUMOR_OK)
		fprintf(stderr, "%s\n", rumor_error_text(rumor));
	while (result == RUMOR_OK && poll(&ready, 1, -1) > 0) {
		enum rumor_result state = rumor_process(rumor);

		/* An error is no reason to stop: the library keeps reconnecting. */
		if (state != RUMOR_OK && state != last)
			fprintf(stderr, "%s\n", rumor_error_text(rumor));
		last = state;
	}
	rumor_close(rumor);
	return (int)result;
}

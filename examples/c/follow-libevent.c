/* SPDX-License-Identifier: MIT
 *
 * Like follow.c, for a program with an event loop: follow-libevent PREFIX
 * Build with: cc follow-libevent.c $(pkg-config --cflags --libs rumor libevent_core)
 */
#include <event2/event.h>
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

static void
on_readable(evutil_socket_t fd, short what, void *context)
{
	static enum rumor_result last = RUMOR_OK;
	struct rumor *rumor = context;
	enum rumor_result state = rumor_process(rumor);

	(void)fd;
	(void)what;
	/* An error is no reason to stop: the library keeps reconnecting. */
	if (state != RUMOR_OK && state != last)
		fprintf(stderr, "%s\n", rumor_error_text(rumor));
	last = state;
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
	struct event_base *base = event_base_new();
	/* The descriptor stays the same across daemon restarts. */
	struct event *readable = event_new(
		base, rumor_fd(rumor), EV_READ | EV_PERSIST, on_readable, rumor);
	enum rumor_result result = rumor_watch(rumor, &watch, NULL);

	event_add(readable, NULL);
	if (result == RUMOR_OK)
		event_base_dispatch(base);
	else
		fprintf(stderr, "%s\n", rumor_error_text(rumor));
	event_free(readable);
	event_base_free(base);
	rumor_close(rumor);
	return (int)result;
}

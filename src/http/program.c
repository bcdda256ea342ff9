/* SPDX-License-Identifier: MIT */
#include "http/program.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "http/hosts.h"
#include "os/log.h"
#include "os/pid1.h"
#include "os/service.h"

static void *
reallocate(void *memory, size_t size)
{
	return mem_resize(memory, size, 1);
}

void
http_program_init(void)
{
	/* jansson does not survive a failed allocation, and libevent drops output. */
	json_set_alloc_funcs(mem_allocate, free);
	event_set_mem_functions(mem_allocate, reallocate, free);
	pid1_init();
	(void)signal(SIGPIPE, SIG_IGN);
}

/* Returns the length of a path up to its last component. */
static size_t
directory_len(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != nullptr ? (size_t)(slash + 1 - path) : 0;
}

static bool
is_in_same_directory(const char *a, const char *b)
{
	size_t len = directory_len(a);

	return directory_len(b) == len && strncmp(a, b, len) == 0;
}

bool
http_program_check_socket(const char *path, bool is_default)
{
	const char *variable = getenv("RUMOR_SOCKET");
	struct stat status;

	if (is_default && variable != NULL && variable[0] != '\0' &&
		!is_in_same_directory(variable, path)) {
		log_message(LOG_ERR,
			"RUMOR_SOCKET names another daemon than the default; choose "
			"--socket %s or --socket %s",
			variable, path);
		return false;
	}
	if (stat(path, &status) == 0 && !S_ISSOCK(status.st_mode))
		log_message(LOG_WARNING,
			"%s is not a socket; give rumord's socket with --socket", path);
	return true;
}

void
http_program_check_hosts(const char *const *names, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (strpbrk(names[i], "/,* ") != NULL ||
			!host_is_allowed(names[i], names, count))
			log_message(LOG_WARNING,
				"--host '%s' matches no request; give each name its "
				"own --host, without a scheme, port or wildcard",
				names[i]);
}

static const char *
listen_remedy(int error)
{
	if (error == EADDRINUSE)
		return "stop the program that uses it, or change --listen";
	if (error == EADDRNOTAVAIL)
		return "give --listen an address of this host";
	if (error == EACCES || error == ENOENT)
		return "give --listen a port above 1023, or a path in a writable "
		       "directory";
	return "change --listen";
}

static void
on_signal(evutil_socket_t number, short what, void *base)
{
	(void)number;
	(void)what;
	event_base_loopbreak(base);
}

int
http_program_serve(struct event_base *base, const struct http_settings *settings,
	const char *listen)
{
	struct event *interrupt = evsignal_new(base, SIGINT, on_signal, base);
	struct event *terminate = evsignal_new(base, SIGTERM, on_signal, base);

	event_add(interrupt, NULL);
	event_add(terminate, NULL);

	struct http *http = http_new(base, settings);
	int status = http != NULL ? 0 : 1;

	if (http == NULL) {
		log_message(LOG_ERR, "cannot listen on %s: %s; %s", listen,
			strerror(errno), listen_remedy(errno));
	} else {
		log_message(LOG_INFO, "listening on %s", listen);
		service_ready("listening");
		event_base_dispatch(base);
		http_free(http);
	}
	event_free(interrupt);
	event_free(terminate);
	return status;
}

/* SPDX-License-Identifier: MIT */
#include "http/program.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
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
		log_message(
			LOG_ERR, "cannot listen on %s: %s", listen, strerror(errno));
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

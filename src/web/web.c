/* SPDX-License-Identifier: MIT */
#include "web/web.h"

#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <string.h>
#include <stdlib.h>
#include <syslog.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/address.h"
#include "base/mem.h"
#include "os/log.h"
#include "os/pid1.h"
#include "os/service.h"
#include "web/http.h"
#include "web/options.h"
#include "web/site.h"

static void
on_signal(evutil_socket_t number, short what, void *base)
{
	(void)number;
	(void)what;
	event_base_loopbreak(base);
}

/* The page has no password. */
static void
warn_of_strangers(const struct options *options)
{
	if (options->place.path == NULL &&
		!address_is_loopback(&options->place.address))
		log_message(LOG_WARNING,
			"other hosts can see the cluster%s: %s is not a loopback "
			"address",
			options->site.has_values ? " and all values" : "",
			options->listen);
}

/* Returns the exit status. */
static int
serve(struct event_base *base, const struct options *options)
{
	struct site *site = site_new(base, &options->site);
	struct http *http = http_new(base, &options->place, site_answer, site);

	if (http == NULL) {
		log_message(LOG_ERR, "cannot listen on %s: %s", options->listen,
			strerror(errno));
	} else {
		warn_of_strangers(options);
		log_message(LOG_INFO, "listening on %s", options->listen);
		service_ready("listening");
		event_base_dispatch(base);
		http_free(http);
	}
	site_free(site);
	return http == NULL ? 1 : 0;
}

static int
run(const struct options *options)
{
	struct event_base *base = event_base_new();
	struct event *interrupt = evsignal_new(base, SIGINT, on_signal, base);
	struct event *terminate = evsignal_new(base, SIGTERM, on_signal, base);
	int status;

	signal(SIGPIPE, SIG_IGN);
	event_add(interrupt, NULL);
	event_add(terminate, NULL);
	status = serve(base, options);
	event_free(interrupt);
	event_free(terminate);
	event_base_free(base);
	return status;
}

static void *
reallocate(void *memory, size_t size)
{
	return mem_resize(memory, size, 1);
}

int
web_main(int argc, char *argv[])
{
	struct options options;

	/* jansson does not survive a failed allocation, and libevent drops output. */
	json_set_alloc_funcs(mem_allocate, free);
	event_set_mem_functions(mem_allocate, reallocate, free);
	pid1_init();

	enum options_result result = options_read(argc, argv, &options);
	int status = result == OPTIONS_BAD ? 2 : 0;

	if (result == OPTIONS_RUN)
		status = run(&options);
	free(options.site.hosts);
	log_flush();
	return status;
}

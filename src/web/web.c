/* SPDX-License-Identifier: MIT */
#include "web/web.h"

#include <stdlib.h>
#include <syslog.h>

#include <event2/event.h>

#include "http/program.h"
#include "http/server.h"
#include "os/log.h"
#include "web/options.h"
#include "web/site.h"

/* For connections, including those to the daemon. */
#define DESCRIPTOR_COUNT_MAX 96

/* The page has no password. */
static void
warn_of_strangers(const struct options *options)
{
	if (!http_place_is_local(&options->place))
		log_message(LOG_WARNING,
			"other hosts can see the cluster%s: %s is not a loopback "
			"address",
			options->site.has_values ? " and all values" : "",
			options->listen);
}

/* Returns the exit status. */
static int
run(const struct options *options)
{
	if (!http_program_check_socket(options->site.socket_path, !options->has_socket))
		return 2;

	struct event_base *base = event_base_new();
	struct site *site = site_new(base, &options->site);
	const struct http_settings settings = {
		.place = options->place,
		.handler = site_answer,
		.context = site,
		.descriptor_count_max = DESCRIPTOR_COUNT_MAX,
	};
	int status;

	http_program_check_hosts(options->site.hosts, options->site.host_count);
	warn_of_strangers(options);
	status = http_program_serve(base, &settings, options->listen);
	site_free(site);
	event_base_free(base);
	return status;
}

int
web_main(int argc, char *argv[])
{
	struct options options;

	http_program_init();

	enum options_result result = options_read(argc, argv, &options);
	int status = result == OPTIONS_BAD ? 2 : 0;

	if (result == OPTIONS_RUN)
		status = run(&options);
	free(options.site.hosts);
	log_flush();
	return status;
}

/* SPDX-License-Identifier: MIT */
#include "consul/consul.h"

#include <stdint.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/utsname.h>

#include <event2/event.h>

#include "base/mem.h"
#include "consul/api.h"
#include "consul/index.h"
#include "consul/options.h"
#include "http/program.h"
#include "http/server.h"
#include "os/clock.h"
#include "os/log.h"

#define CONNECTION_COUNT_MAX 2048

/* Descriptors for the connections to the daemon, which clients must not use up. */
#define RESERVED_COUNT 64

/* The body of a client that may not write is taken only to tell it the reason. */
#define REFUSED_BODY_SIZE_MAX ((size_t)32 * 1024)

/* Returns how many descriptors clients may take. Raises the soft limit if need be. */
static int
claim_descriptors(void)
{
	const rlim_t wanted = CONNECTION_COUNT_MAX + RESERVED_COUNT;
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= wanted)
		return CONNECTION_COUNT_MAX;
	limit.rlim_cur = limit.rlim_max < wanted ? limit.rlim_max : wanted;
	(void)setrlimit(RLIMIT_NOFILE, &limit);

	int count = (int)limit.rlim_cur;

	return count >= 2 * RESERVED_COUNT ? count - RESERVED_COUNT : count / 2;
}

/* evhttp changes the events of a connection six times for each request. */
static struct event_base *
new_batching_base(void)
{
	struct event_config *config = event_config_new();

	event_config_set_flag(config, EVENT_BASE_FLAG_EPOLL_USE_CHANGELIST);

	struct event_base *base = event_base_new_with_config(config);

	event_config_free(config);
	return base;
}

static uint64_t
choose_first_index(const struct options *options)
{
	struct utsname host = {0};

	(void)uname(&host);

	char *identity = mem_format("%s %s", host.nodename, options->listen);
	uint64_t index = index_first(
		identity, clock_us(CLOCK_REALTIME), clock_us(CLOCK_BOOTTIME));

	free(identity);
	return index;
}

static int
run(struct options *options)
{
	if (!http_program_check_socket(
		    options->settings.socket_path, !options->has_socket))
		return 2;

	struct event_base *base = new_batching_base();
	int descriptor_count = claim_descriptors();

	http_program_check_hosts(options->settings.hosts, options->settings.host_count);

	/* The other connections stay available to requests that do not wait. */
	options->settings.waiting_count_max = (size_t)descriptor_count * 3 / 4;
	options->settings.first_index = choose_first_index(options);

	struct api *api = api_new(base, &options->settings);
	const struct http_settings settings = {
		.place = options->place,
		.handler = api_handle,
		.context = api,
		.descriptor_count_max = descriptor_count,
		.body_size_max = REFUSED_BODY_SIZE_MAX,
		.has_credentials =
			options->settings.allows_writes ? api_has_credentials : NULL,
	};
	int status = http_program_serve(base, &settings, options->listen);

	api_free(api);
	event_base_free(base);
	return status;
}

int
consul_main(int argc, char *argv[])
{
	struct options options;

	http_program_init();

	enum options_result result = options_read(argc, argv, &options);
	int status = result == OPTIONS_BAD ? 2 : 0;

	if (result == OPTIONS_RUN)
		status = run(&options);
	options_fini(&options);
	log_flush();
	return status;
}

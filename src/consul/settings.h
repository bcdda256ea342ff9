/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* What the options of rumor-consul(8) decide. */
struct consul_settings {
	const char *socket_path; /* of the daemon */
	const char *root;        /* of Consul's keys: empty, or with a final slash */
	const char *datacenter;
	const char **hosts; /* names that are allowed in the Host header */
	size_t host_count;
	bool accepts_any_host; /* on a Unix socket, which no browser reaches */

	char *token; /* NULL if no request needs one */
	bool reads_need_token;
	bool allows_writes;
	bool has_plain_writes;
	bool has_weak_consistent;

	uint64_t keep_when_isolated_ms;
	size_t waiting_count_max;
	uint64_t first_index;
};

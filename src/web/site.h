/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct event_base;
struct evhttp_request;

/* What is served under which path; rumor-web(8) lists them. */
struct site;

struct site_settings {
	const char *socket_path; /* of the daemon */
	const char **hosts;      /* names that are allowed in the Host header */
	size_t host_count;

	/* Whether values are shown, and with them versions and the fingerprint: those
	 * contain hashes, from which a short value can be recovered. */
	bool has_values;
};

/* The settings have to outlive it. */
struct site *site_new(struct event_base *base, const struct site_settings *settings);

/* All requests have to be freed before. */
void site_free(struct site *site);

/* Answers a request, at once or later; for http_new(). */
void site_answer(struct evhttp_request *request, void *site);

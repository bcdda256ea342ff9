/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct evhttp_request;

/*
 * Returns whether a request with this Host header is answered; `names` are the names
 * that the operator allows.
 *
 * Any web page can give its own name the address of this host (DNS rebinding), and then
 * read what we answer. The name is still in the header, so only names that nobody else
 * controls are allowed: localhost, those of the operator, and addresses, which are not
 * looked up. Browsers always send the header, so a request without one is allowed.
 */
bool host_is_allowed(const char *host, const char *const *names, size_t name_count);

/* The same for both a request's header and the host in its target, which may be NULL.
 */
bool request_host_is_allowed(struct evhttp_request *request, const char *target_host,
	const char *const *names, size_t name_count);

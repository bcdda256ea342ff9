/* SPDX-License-Identifier: MIT */
#include "http/hosts.h"

#include <string.h>
#include <strings.h>

#include <event2/http.h>

#include "base/address.h"
#include "base/err.h"
#include "base/host_port.h"

bool
host_is_allowed(const char *host, const char *const *names, size_t name_count)
{
	struct host_port split;
	struct address address;

	if (host == NULL)
		return true;
	if (address_parse(host, 0, &address) == ERR_OK)
		return true;
	if (host_port_split(host, 0, &split) != ERR_OK)
		return false;
	for (size_t i = 0; i < name_count; i++)
		if (strcasecmp(split.host, names[i]) == 0)
			return true;
	return strcasecmp(split.host, "localhost") == 0;
}

bool
request_host_is_allowed(struct evhttp_request *request, const char *target_host,
	const char *const *names, size_t name_count)
{
	const char *header =
		evhttp_find_header(evhttp_request_get_input_headers(request), "Host");

	return host_is_allowed(target_host, names, name_count) &&
	       host_is_allowed(header, names, name_count);
}

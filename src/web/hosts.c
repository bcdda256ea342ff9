/* SPDX-License-Identifier: MIT */
#include "web/hosts.h"

#include <string.h>
#include <strings.h>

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

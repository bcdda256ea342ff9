/* SPDX-License-Identifier: MIT */
#include "base/endpoint.h"

#include <stdio.h>
#include <string.h>

#include "base/host_port.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

static bool
is_interface(const char *name)
{
	return strlen(name) < INTERFACE_NAME_SIZE && strcspn(name, LETTERS) == 0 &&
	       name[0] != '\0' && name[strspn(name, LETTERS "0123456789.-_")] == '\0';
}

const char *
endpoint_format(const struct endpoint *endpoint, char text[ENDPOINT_TEXT_SIZE])
{
	if (endpoint->interface[0] == '\0')
		return address_format(&endpoint->address, text);
	snprintf(text, ENDPOINT_TEXT_SIZE, "%s:%u", endpoint->interface,
		(unsigned)endpoint->address.port);
	return text;
}

enum err
endpoint_parse(const char *text, uint16_t default_port, struct endpoint *ret_endpoint)
{
	struct endpoint endpoint = {0};
	struct host_port host_port;

	if (address_parse(text, default_port, &endpoint.address) != ERR_OK) {
		if (host_port_split(text, default_port, &host_port) != ERR_OK ||
			!is_interface(host_port.host))
			return ERR_INVALID;
		memcpy(endpoint.interface, host_port.host, INTERFACE_NAME_SIZE);
		endpoint.address =
			(struct address){.family = 6, .port = host_port.port};
	}
	*ret_endpoint = endpoint;
	return ERR_OK;
}

/* SPDX-License-Identifier: MIT */
#include "base/host_port.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define HEX_DIGITS DIGITS "abcdefABCDEF"

static bool
consists_of(const char *text, const char *characters)
{
	return text[strspn(text, characters)] == '\0';
}

/* This includes forms such as 0x7f, which getaddrinfo(3) takes for a part of an IPv4
 * address. */
static bool
is_number(const char *label)
{
	bool hex = label[0] == '0' && (label[1] == 'x' || label[1] == 'X');

	return hex ? consists_of(label + 2, HEX_DIGITS)
		   : label[0] != '\0' && consists_of(label, DIGITS);
}

static bool
is_name(const char *host)
{
	const char *dot = strrchr(host, '.');

	return host[0] != '\0' && consists_of(host, DIGITS LETTERS ".-_") &&
	       host[0] != '.' && host[0] != '-' &&
	       !is_number(dot != NULL ? dot + 1 : host);
}

static bool
parse_port(const char *text, uint16_t *ret_port)
{
	unsigned long port = strtoul(text, NULL, 10);

	*ret_port = (uint16_t)port;
	return text[0] != '\0' && strlen(text) <= 5 && consists_of(text, DIGITS) &&
	       port <= UINT16_MAX;
}

enum err
host_port_split(
	const char *text, uint16_t default_port, struct host_port *ret_host_port)
{
	struct host_port host_port = {.port = default_port};
	const char *colon = strrchr(text, ':');
	size_t len = strlen(text);
	bool has_port;

	/* Several colons without brackets are an IPv6 address without a port. */
	if (text[0] == '[')
		has_port = colon != NULL && colon[-1] == ']';
	else
		has_port = colon != NULL && colon == strchr(text, ':');
	if (has_port) {
		len = (size_t)(colon - text);
		if (!parse_port(colon + 1, &host_port.port))
			return ERR_INVALID;
	}
	if (len > HOST_LEN_MAX)
		return ERR_INVALID;
	memcpy(host_port.host, text, len);
	*ret_host_port = host_port;
	return ERR_OK;
}

enum err
host_port_parse(
	const char *text, uint16_t default_port, struct host_port *ret_host_port)
{
	struct host_port host_port;

	if (host_port_split(text, default_port, &host_port) != ERR_OK ||
		!is_name(host_port.host) || host_port.port == 0)
		return ERR_INVALID;
	*ret_host_port = host_port;
	return ERR_OK;
}

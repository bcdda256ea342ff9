/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/err.h"

/* The longest host name in text form (RFC 1035, 2.3.4). */
#define HOST_LEN_MAX 253

/* A host and a port. */
struct host_port {
	char host[HOST_LEN_MAX + 1];
	uint16_t port;
};

/* Splits "host", "host:port" or "[host]:port". Without a port, `default_port` is used.
 * Returns ERR_INVALID if the port is not a number up to 65535. The host can be any text
 * and keeps its brackets. */
enum err host_port_split(
	const char *text, uint16_t default_port, struct host_port *ret_host_port);

/* Reads "host" or "host:port". Without a port, `default_port` is used. A name consists
 * of letters, digits, dots, hyphens and underscores, and does not begin with a dot or a
 * hyphen. It does not end in a number either, so that "7117" or "10.1" is not mistaken
 * for a name. Returns ERR_INVALID for any other text. */
enum err host_port_parse(
	const char *text, uint16_t default_port, struct host_port *ret_host_port);

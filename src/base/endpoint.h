/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/err.h"

/* The size of the longest name of a network interface, with its NUL (IFNAMSIZ). */
#define INTERFACE_NAME_SIZE 16

/* Where to listen: on one address, or on all addresses that a network interface has,
 * also if they change. */
struct endpoint {
	struct address address; /* for an interface, the wildcard and the port */
	char interface[INTERFACE_NAME_SIZE]; /* "" for none */
};

/* The size of the longest text of endpoint_format(), with its NUL. */
#define ENDPOINT_TEXT_SIZE ADDRESS_TEXT_SIZE

/* Writes "eth1:7117", or the form of address_format(), and returns `text`. */
const char *endpoint_format(
	const struct endpoint *endpoint, char text[ENDPOINT_TEXT_SIZE]);

/* Reads the form of endpoint_format(). Without a port, `default_port` is used. The name
 * of an interface begins with a letter; the interface does not have to exist. Returns
 * ERR_INVALID for any other text. */
enum err endpoint_parse(
	const char *text, uint16_t default_port, struct endpoint *ret_endpoint);

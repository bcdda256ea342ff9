/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"

/* An IPv4 or IPv6 address with a port. It is a value that can be copied. IPv4 addresses
 * are never stored as mapped IPv6 addresses, so that equal addresses have equal bytes.
 * If all is zero there is no address. */
struct address {
	uint8_t ip[16]; /* IPv4 in the first four bytes, the rest zero */
	uint16_t port;
	uint8_t family; /* 4, 6, or 0 for none */
};

/* The size of the longest text of address_format(), "[ipv6]:65535", with its NUL. */
#define ADDRESS_TEXT_SIZE 56

bool address_equal(const struct address *a, const struct address *b);

/* Returns the index of the address in the list, or `count` if it is not there. */
size_t address_index(
	const struct address *list, size_t count, const struct address *address);

bool address_is_none(const struct address *address);

/* Returns whether the host is all zeros, as in 0.0.0.0:7117. */
bool address_is_wildcard(const struct address *address);

bool address_is_loopback(const struct address *address);

/* Returns a hash for use in tables. It is the same on every platform. */
uint64_t address_hash(const struct address *address);

/* Returns the same for the host, whatever the port. */
uint64_t address_host(const struct address *address);

/* Writes "192.0.2.1:7117" or "[2001:db8::1]:7117", and returns `text`. */
const char *address_format(const struct address *address, char text[ADDRESS_TEXT_SIZE]);

/* The same without the port: "192.0.2.1" or "2001:db8::1". */
const char *address_format_host(
	const struct address *address, char text[ADDRESS_TEXT_SIZE]);

/* Reads the form of address_format(). Without a port, `default_port` is used. A host
 * name is ERR_INVALID, since no names are resolved here. */
enum err address_parse(
	const char *text, uint16_t default_port, struct address *ret_address);

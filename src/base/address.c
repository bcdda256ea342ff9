/* SPDX-License-Identifier: MIT */
#include "base/address.h"

#include <arpa/inet.h>
#include <endian.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/host_port.h"

#define IPV4_SIZE 4

static const uint8_t mapped_prefix[12] = {[10] = 0xff, [11] = 0xff};
static const uint8_t ipv6_loopback[16] = {[15] = 1};
static const uint8_t ip_any[16];

bool
address_equal(const struct address *a, const struct address *b)
{
	return a->family == b->family && a->port == b->port &&
	       memcmp(a->ip, b->ip, sizeof(a->ip)) == 0;
}

size_t
address_index(const struct address *list, size_t count, const struct address *address)
{
	size_t i = 0;

	while (i < count && !address_equal(&list[i], address))
		i++;
	return i;
}

bool
address_is_none(const struct address *address)
{
	return address->family == 0;
}

bool
address_is_wildcard(const struct address *address)
{
	return !address_is_none(address) &&
	       memcmp(address->ip, ip_any, sizeof(ip_any)) == 0;
}

bool
address_is_loopback(const struct address *address)
{
	if (address->family == 4)
		return address->ip[0] == 127;
	return address->family == 6 &&
	       memcmp(address->ip, ipv6_loopback, sizeof(ipv6_loopback)) == 0;
}

uint64_t
address_hash(const struct address *address)
{
	struct address form = *address;

	form.port = htole16(address->port);
	return hash_bytes(bytes_of(&form, offsetof(struct address, family) + 1), 0);
}

uint64_t
address_host(const struct address *address)
{
	struct address host = *address;

	host.port = 0;
	return address_hash(&host);
}

const char *
address_format_host(const struct address *address, char text[ADDRESS_TEXT_SIZE])
{
	if (address_is_none(address))
		snprintf(text, ADDRESS_TEXT_SIZE, "none");
	else
		inet_ntop(address->family == 4 ? AF_INET : AF_INET6, address->ip, text,
			ADDRESS_TEXT_SIZE);
	return text;
}

const char *
address_format(const struct address *address, char text[ADDRESS_TEXT_SIZE])
{
	char host[ADDRESS_TEXT_SIZE];

	address_format_host(address, host);
	if (address_is_none(address))
		memcpy(text, host, sizeof(host));
	else
		snprintf(text, ADDRESS_TEXT_SIZE,
			address->family == 4 ? "%s:%u" : "[%s]:%u", host,
			address->port);
	return text;
}

/* Reads the address of a host. An IPv6 address can be in brackets. */
static bool
parse_ip(char *host, struct address *address)
{
	size_t len = strlen(host);

	if (inet_pton(AF_INET, host, address->ip) == 1) {
		address->family = 4;
		return true;
	}
	if (host[0] == '[' && host[len - 1] == ']') {
		host[len - 1] = '\0';
		host++;
	}
	address->family = 6;
	if (inet_pton(AF_INET6, host, address->ip) != 1)
		return false;
	if (memcmp(address->ip, mapped_prefix, sizeof(mapped_prefix)) == 0) {
		address->family = 4;
		memcpy(address->ip, address->ip + sizeof(mapped_prefix), IPV4_SIZE);
		memset(address->ip + IPV4_SIZE, 0, sizeof(address->ip) - IPV4_SIZE);
	}
	return true;
}

enum err
address_parse(const char *text, uint16_t default_port, struct address *ret_address)
{
	struct host_port host_port;
	struct address address = {0};

	if (host_port_split(text, default_port, &host_port) != ERR_OK ||
		!parse_ip(host_port.host, &address))
		return ERR_INVALID;
	address.port = host_port.port;
	*ret_address = address;
	return ERR_OK;
}

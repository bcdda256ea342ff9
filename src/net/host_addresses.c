/* SPDX-License-Identifier: MIT */
#include "net/host_addresses.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <string.h>

#include "net/sockaddr.h"

/* Link-local addresses need the name of an interface, which differs between hosts. */
static bool
is_link_local(const struct address *address)
{
	return address->family == 6 && address->ip[0] == 0xfe &&
	       (address->ip[1] & 0xc0) == 0x80;
}

/* An address with a label is listed as "eth0:1". */
static bool
is_on_interface(const struct ifaddrs *one, const char *name)
{
	size_t len = strlen(name);

	return len == 0 ||
	       (strncmp(one->ifa_name, name, len) == 0 &&
		       (one->ifa_name[len] == '\0' || one->ifa_name[len] == ':'));
}

/* Returns an address of an interface, or none if others cannot reach it. */
static struct address
address_of(const struct ifaddrs *one, const struct endpoint *bind)
{
	struct address address = {0};

	if (one->ifa_addr != NULL && (one->ifa_flags & IFF_UP) != 0 &&
		is_on_interface(one, bind->interface))
		address = sockaddr_address(one->ifa_addr);
	if (address_is_loopback(&address) || is_link_local(&address) ||
		address.family > bind->address.family)
		return (struct address){0};
	address.port = bind->address.port;
	return address;
}

size_t
host_addresses(const struct endpoint *bind, struct address *addresses, size_t count_max)
{
	struct ifaddrs *all;
	size_t count = 0;

	if (!address_is_wildcard(&bind->address) || getifaddrs(&all) != 0)
		return 0;
	for (const struct ifaddrs *one = all; one != NULL && count < count_max;
		one = one->ifa_next) {
		struct address address = address_of(one, bind);

		if (!address_is_none(&address))
			addresses[count++] = address;
	}
	freeifaddrs(all);
	return count;
}

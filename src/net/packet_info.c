/* SPDX-License-Identifier: MIT */
#include "net/packet_info.h"

#include <string.h>

#include "net/sockaddr.h"

/* The buffer has room for one control message, and no other kind is enabled. */
struct address
packet_info_read(const struct msghdr *header)
{
	struct cmsghdr *item = CMSG_FIRSTHDR(header);
	struct in_pktinfo ipv4;
	struct in6_pktinfo ipv6;

	if (item == NULL)
		return (struct address){0};
	if (item->cmsg_level == IPPROTO_IP && item->cmsg_type == IP_PKTINFO) {
		memcpy(&ipv4, CMSG_DATA(item), sizeof(ipv4));
		return sockaddr_ip(AF_INET, &ipv4.ipi_addr, 0);
	}
	if (item->cmsg_level == IPPROTO_IPV6 && item->cmsg_type == IPV6_PKTINFO) {
		memcpy(&ipv6, CMSG_DATA(item), sizeof(ipv6));
		return sockaddr_ip(AF_INET6, &ipv6.ipi6_addr, 0);
	}
	return (struct address){0};
}

static void
write_item(struct msghdr *header, void *control, int level, int type, const void *info,
	size_t size)
{
	struct cmsghdr *item = control;

	header->msg_control = control;
	header->msg_controllen = (socklen_t)CMSG_SPACE(size);
	item->cmsg_level = level;
	item->cmsg_type = type;
	item->cmsg_len = (socklen_t)CMSG_LEN(size);
	memcpy(CMSG_DATA(item), info, size);
}

void
packet_info_write(
	struct msghdr *header, void *control, int family, const struct address *address)
{
	struct sockaddr_storage sockaddr;
	const struct sockaddr_in6 *ipv6 = (const struct sockaddr_in6 *)&sockaddr;
	const struct sockaddr_in *ipv4 = (const struct sockaddr_in *)&sockaddr;

	memset(control, 0, PACKET_INFO_SIZE);
	if (sockaddr_of(address, family, &sockaddr) == 0)
		return;
	if (family == AF_INET6) {
		struct in6_pktinfo info = {0};

		memcpy(&info.ipi6_addr, &ipv6->sin6_addr, sizeof(info.ipi6_addr));
		write_item(header, control, IPPROTO_IPV6, IPV6_PKTINFO, &info,
			sizeof(info));
	} else {
		struct in_pktinfo info = {0};

		memcpy(&info.ipi_spec_dst, &ipv4->sin_addr, sizeof(info.ipi_spec_dst));
		write_item(
			header, control, IPPROTO_IP, IP_PKTINFO, &info, sizeof(info));
	}
}

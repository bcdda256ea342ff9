/* SPDX-License-Identifier: MIT */
#include "net/interface.h"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

static const struct timeval retry_interval = {.tv_sec = 1};

/* A socket that is readable when the interfaces of the host have changed, see
 * rtnetlink(7). */
static int
open_changes(void)
{
	const struct sockaddr_nl links = {
		.nl_family = AF_NETLINK,
		.nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR,
	};
	int fd = socket(
		AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE);

	if (fd >= 0 && bind(fd, (const struct sockaddr *)&links, sizeof(links)) != 0) {
		close(fd);
		return -1;
	}
	return fd;
}

static void
on_changed(evutil_socket_t fd, short what, void *context)
{
	struct interface *interface = context;
	char message[1]; /* the rest is dropped */
	unsigned index;

	(void)what;
	while (recv(fd, message, sizeof(message), 0) > 0)
		continue;
	event_remove_timer(interface->changed);
	if (interface->refresh != NULL)
		interface->refresh(interface->context);
	index = if_nametoindex(interface->name);
	if (index == interface->index)
		return;
	interface->stop(interface->context);
	interface->index = index;
	if (index != 0 && !interface->start(interface->context)) {
		interface->stop(interface->context);
		interface->index = 0;
		event_add(interface->changed, &retry_interval);
	}
}

bool
interface_watch(struct interface *interface, struct event_base *base)
{
	int fd;

	if (interface->name[0] == '\0')
		return interface->start(interface->context);
	fd = open_changes();
	if (fd < 0)
		return false;
	interface->changed =
		event_new(base, fd, EV_READ | EV_PERSIST, on_changed, interface);
	event_add(interface->changed, NULL);
	if (interface->refresh != NULL)
		interface->refresh(interface->context);
	interface->index = if_nametoindex(interface->name);
	return interface->index == 0 || interface->start(interface->context);
}

void
interface_unwatch(struct interface *interface)
{
	if (interface->changed != NULL) {
		int fd = event_get_fd(interface->changed);

		event_free(interface->changed);
		close(fd);
	}
	interface->stop(interface->context);
}

bool
interface_is_there(const struct interface *interface)
{
	return interface->name[0] == '\0' || interface->index != 0;
}

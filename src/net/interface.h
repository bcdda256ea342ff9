/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

struct event;
struct event_base;

/*
 * Runs something while a network interface is there. When an interface such as that of
 * a VPN comes back, it is a new one with the same name, and sockets that were bound to
 * the old one are dead. So whatever runs is stopped and started again.
 */
struct interface {
	const char *name;             /* "" for none: then it runs all the time */
	unsigned index;               /* of the interface, 0 while nothing runs */
	bool (*start)(void *context); /* false when it fails: tried again in a second */
	void (*stop)(void *context);  /* also called after a failure */
	void (*refresh)(void *context); /* after address changes; may be NULL */
	void *context;
	struct event *changed; /* some interface of the host */
};

/* Starts at once if the interface is there. False, with errno, when that fails. */
bool interface_watch(struct interface *interface, struct event_base *base);

/* Stops what runs. */
void interface_unwatch(struct interface *interface);

/* Whether there is one of that name now, or none was asked for. */
bool interface_is_there(const struct interface *interface);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "conf/conf.h"
#include "daemon/keyring/drops.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "daemon/process/handover.h"
#include "daemon/process/reload.h"

struct acceptor;
struct event;
struct event_base;

/* What daemon.c and host.c share. */

#define EVENT_COUNT 4 /* three signals and a timer */

/* A line for the service manager. */
#define STATUS_TEXT_SIZE 1280

struct daemon {
	struct conf *conf;
	struct event_base *base;
	struct keys keys;
	struct driver driver;
	struct drops drops;
	struct reload reload;
	struct acceptor *acceptor;
	struct handover handover; /* to this program */
	struct handover next;     /* to the one after it */
	bool hands_over;
	bool is_switching; /* to another cluster, see cluster_switch.h */
	bool is_new_node;  /* and the next start has no state */
	struct event *events[EVENT_COUNT];
	bool leaving;
	bool begins_anew;
	size_t last_requests_count; /* how often it has waited for them since */
	bool reload_is_wanted; /* the check that runs is not only for rumor accept */
	bool reload_is_asked;  /* by a program, which tells what comes of it */
	char status[STATUS_TEXT_SIZE]; /* the service manager has it */
	uint64_t put_back_from_us;     /* when on_put_back() may do something */
	uint64_t look_at_us;           /* when look_around() may */
};

/* Asks the node to leave the cluster; then the daemon ends. */
void daemon_leave(void *daemon);

/* Takes over the configuration as it is by now, and the program if an update has
 * replaced it. If both are good the process starts the program again in place. It reads
 * its state from disk so fast that other members do not notice. */
void daemon_reload(void *daemon);

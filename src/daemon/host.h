/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "conf/conf.h"
#include "daemon/keyring/drops.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "daemon/process/handover.h"
#include "daemon/process/reload.h"

struct acceptor;
struct event;
struct event_base;

/* The state of the daemon, and the struct control_host through which the control
 * protocol uses it. */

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
	bool has_stop_signal;
	bool begins_anew;
	size_t last_requests_count; /* how often it has waited for them since */
	bool reload_is_wanted; /* the check that runs is not only for rumor accept */
	bool reload_is_asked;  /* by a program, which tells what comes of it */
	char status[STATUS_TEXT_SIZE]; /* the service manager has it */
	bool is_polling; /* for that status, so the cgroup need not be read again */
	uint64_t put_back_from_us; /* when on_put_back() may do something */
	size_t alive_count;        /* of members, at the last look_around() */
	uint64_t look_at_us;       /* when look_around() may */
};

/* Listens for local clients. `leave` and `reload` are called with the daemon when a
 * client requests that. Logs the reason of an error. */
enum err host_start(struct daemon *daemon, void (*leave)(void *daemon),
	void (*reload)(void *daemon));

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "control/api/invitation.h"

struct keys;
struct reload;

/*
 * Carries out cluster.accept; rumor-accept(1) describes what users see.
 *
 * An attempt reaches the target of the invitation (inquiry.h), decides what to do
 * (accept_rule.h), has the configuration checked as for a reload, and commits
 * (switch_commit()). Only the last step changes anything. The daemon then restarts in
 * place, which installs the switch (cluster_switch.h), and joins (joining.h).
 */
struct acceptor;

/* Continues a pending attempt or an unfinished switch. The driver must have started.
 */
struct acceptor *accept_new(struct keys *keys, struct reload *reload);
void accept_free(struct acceptor *acceptor);

/* To be called in each iteration of the event loop. */
void accept_turn(struct acceptor *acceptor);

/* The daemon stops or restarts, so no attempt advances any more. */
void accept_freeze(struct acceptor *acceptor);

enum accept_restart {
	ACCEPT_RESTART_NONE,
	ACCEPT_RESTART_SAME_NODE,
	ACCEPT_RESTART_NEW_NODE, /* the node must refuse writes from now on, and leave
				  */
};

/* To be called with the result of each reload_check(). Commits if an attempt waits for
 * it, and returns how the daemon has to restart. */
enum accept_restart accept_on_checked(struct acceptor *acceptor);

struct invitation_host accept_host(struct acceptor *acceptor);

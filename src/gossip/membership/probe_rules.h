/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/probe.h"

/*
 * How the kinds of probe differ. The table in probe_rules.c gives the purpose and the
 * behaviour of each, in the terms below. Other code reads it, and compares no kinds.
 */

enum probe_pings {
	PINGS_ONCE,
	PINGS_RETRY, /* until a response comes or the time is over */
	PINGS_PROXY, /* likewise, but only until the asker is sent a NACK */
};

/* Where the pings go. With the last three, only a direct response counts. */
enum probe_route {
	TO_MEMBER,  /* over the path in use; retries also go to its other addresses */
	TO_ROUND,   /* likewise, and the first ping reports the largest distance */
	TO_BOTH,    /* to both of its addresses, and each may take the whole time */
	TO_TRIAL,   /* directly, and through the relay on trial if there is one */
	TO_ADDRESS, /* to whichever node is there */
};

/* Which other members are asked to ping the target. */
enum probe_helpers {
	ASK_NOBODY,
	ASK_RANDOM,    /* a few at the first retry; silent ones get a PROBE_SILENT */
	ASK_RELAYS,    /* a few at the first retry, beginning with likely relays */
	ASK_VERIFIERS, /* more, at once; their NACKs confirm the suspicion */
};

enum probe_timeout {
	TIME_FIXED,  /* the probe timeout, or more for a distant member */
	TIME_HEALTH, /* that, stretched by poor local health (Lifeguard §IV.A) */
	TIME_SHORT,  /* a part of that, with retries from the start */
};

/* What a response does after the time is over. */
enum probe_late {
	LATE_IGNORED,  /* for the kinds that are numerous when many members fail */
	LATE_MEASURES, /* it starts a PROBE_MEASURE */
	LATE_COUNTS,
	LATE_HELPERS, /* only a helper's counts, which may wait longer than this node */
};

/* What is noted in the target's `struct member` while the probe runs. */
enum probe_mark {
	MARK_NONE,
	MARK_DOUBTED,   /* it is not asked to help */
	MARK_CHALLENGE, /* see probes_challenge(); the probe ends if the target dies */
	MARK_TRIED,     /* no other path is tried or sought */
};

/* What a response does, besides showing that the member is alive. */
enum probe_on_ack {
	ACK_PLAIN,
	ACK_HEALTHY,   /* improves local health */
	ACK_UNHEALTHY, /* worsens local health if it needed a retry */
	ACK_FORWARD,   /* is passed on to the asker, and its state is ignored */
	ACK_COMPARE,   /* shows whether a difference of the states has lasted */
	ACK_REPAIR,    /* starts a repair at once if the states differ */
	ACK_LEAVE,     /* confirms that the member knows of this node's leave */
	ACK_SEED,      /* shows which node is at the address */
	ACK_SCORE,     /* counts in the test for packet loss, and for nothing else */
};

/* What follows when no response comes. */
enum probe_on_failure {
	FAIL_IGNORED,
	FAIL_SUSPECT,  /* the target is suspected and verified */
	FAIL_STREAM,   /* likewise, and it is tried over a stream */
	FAIL_REVERIFY, /* the suspect is verified again */
	FAIL_DEAD,     /* the reported death is confirmed */
	FAIL_MOVE,     /* the member's other address is used, if that has responded */
	FAIL_SEED,     /* the seed is absent, or is this node */
	FAIL_RELAY,    /* the member is reached through a relay, if that has worked */
};

struct probe_rules {
	enum probe_pings pings;
	enum probe_route route;
	enum probe_helpers helpers;
	enum probe_timeout timeout;
	enum probe_late late;
	enum probe_mark mark;
	enum probe_on_ack on_ack;
	enum probe_on_failure on_failure;
};

const struct probe_rules *probe_rules(enum probe_kind kind);

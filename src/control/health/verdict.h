/* SPDX-License-Identifier: MIT */
#pragma once

struct control;
struct figures;
struct verdict;

/* What the status and the log say after the address of a host with another key. Anyone
 * can send such a packet, so neither proposes to hand out or to accept a key. */
#define KEY_ADVICE_MANUAL "see \"Hosts with another key\" in rumord(8)"
#define KEY_ADVICE_FOREIGN                                                       \
	"has a different cluster key or cluster.name, or needs an upgrade from " \
	"0.3 or older; its address is not authenticated, so verify the host "    \
	"before you change any key: " KEY_ADVICE_MANUAL
#define KEY_ADVICE_REMOVED                                                            \
	"uses a cluster key that was removed here, and is locked out; if it was "     \
	"decommissioned or stolen, stop or block it, and do not give it the current " \
	"key: " KEY_ADVICE_MANUAL
#define KEY_ADVICE_LEGACY                                                             \
	"seems to run rumord 0.3 or older, whose traffic is dropped; upgrade rumord " \
	"there"

/* Reads all figures but `figures->verdict`. */
void verdict_reach(struct verdict *verdict, const struct figures *figures);

/* Takes the current figures, and fills in their verdict. */
void verdict_assess(struct figures *figures, const struct control *control);

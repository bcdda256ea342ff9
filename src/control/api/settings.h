/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* What a method does, and so what its caller has to be allowed. Each level includes
 * those before it. */
enum access {
	ACCESS_STATUS, /* tells of the node and its members */
	ACCESS_READ,   /* tells keys */
	ACCESS_WRITE,  /* changes keys */
	ACCESS_ADMIN,  /* changes the node */
};

enum rule_for {
	RULE_FOR_ALL,
	RULE_FOR_USER,
	RULE_FOR_GROUP,
};

#define RULE_ID_NONE UINT32_MAX

/* One access rule. Unless it denies, it allows ACCESS_STATUS as well. For an unknown
 * user or group, a grant applies to nobody, and a denial to all. */
struct control_rule {
	const char *text; /* as it was written */
	enum rule_for whom;
	uint32_t id;        /* of the user or group; RULE_ID_NONE when there is none */
	enum access access; /* at least ACCESS_READ */
	bool denies;        /* that access and all above it, except ACCESS_ADMIN */
	bool is_builtin;    /* see rules_add_builtin() in conf/rule.h */
	const char *prefix; /* of the keys that it is about; "" for all */
};

/* A caller may do what a rule allows and none denies; see control/call/access.h.
 * Root and the daemon's user may do everything. The built-in rules come last. */
struct control_rules {
	struct control_rule *items;
	size_t count;
	char *text; /* that the items are parts of */
};

/* What a control server is told at its start; rumord.conf(5) explains each. */
struct control_settings {
	const char *path;           /* control.socket: all methods */
	const char *read_only_path; /* methods that only read; "" for none */
	struct control_rules rules;
	int history_needs_write;     /* boolean: history.access = write */
	int audits;                  /* boolean: tells the host of each change */
	size_t connection_count_max; /* to each socket */
	size_t ephemeral_count_max;  /* of one connection */
	size_t line_size_max;
	size_t pending_count_max;
};

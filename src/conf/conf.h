/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/endpoint.h"
#include "base/err.h"
#include "conf/keys.h"
#include "control/api/settings.h"
#include "gossip/settings.h"

/*
 * The configuration of a daemon. It begins with the defaults, is changed by files
 * (conf/load.h) and by the command line, and is then checked as a whole.
 *
 * A value outside the limits of its key is refused with a message. What the host
 * decides, such as an empty node.name, stays empty here.
 */

#define CONF_SEED_COUNT_MAX 256
#define CONF_RULE_COUNT_MAX 256
#define CONF_PREFIX_COUNT_MAX 256
#define CONF_KEY_COUNT_MAX 80
#define CONF_MESSAGE_COUNT_MAX 500

/* The nodes of cluster.join: addresses or names, with ":port" or without. */
struct conf_seeds {
	const char *items[CONF_SEED_COUNT_MAX];
	size_t count;
	char *text; /* that the items are parts of */
};

/* Whether an earlier seed has the same text. The resolver answers both at once. */
bool conf_seed_is_repeated(const struct conf_seeds *seeds, size_t index);

/* The key prefixes of history.exclude. */
struct conf_prefixes {
	const char *items[CONF_PREFIX_COUNT_MAX];
	size_t count;
	char *text; /* that the items are parts of */
};

/* A problem in one line: "file:line: reason" or "command line: reason". It is UTF-8
 * without control characters. */
struct conf_message {
	int level; /* LOG_ERR, or LOG_WARNING if the daemon can start */
	char *text;
};

/* How a key was set. */
struct conf_source {
	char *text;   /* NULL for the default */
	char *origin; /* who set it */
};

/* A rule as it was added to control.rules. */
struct conf_rule_source {
	char *text;
	char *origin;
	char *dropped_by; /* the origin of the `=` that replaced its list, or NULL */
	bool denies;
};

struct conf {
	/* node.name, .zone and .advertise, most of cluster, and all of gossip, failure
	 * and limits. */
	struct settings settings;

	struct control_settings control;

	struct {
		struct endpoint bind;
	} node;

	struct {
		struct conf_seeds join;
	} cluster;

	struct {
		const char *key_file;     /* "" for the one beside the state */
		int key_file_permissions; /* an enum key_file_permissions */
		int insecure;             /* 1: nothing is sealed */
	} security;

	struct {
		const char *path; /* "none" for no storage */
		int sync;         /* an enum storage_sync */
		uint64_t interval_us;
	} storage;

	struct {
		int enabled;
		size_t version_count_max;
		uint64_t age_max_ms;
		uint64_t size_max;
		struct conf_prefixes exclude;
	} history;

	struct {
		int level; /* from 0 for errors to 4 for debug */
	} log;

	struct conf_source sources[CONF_KEY_COUNT_MAX]; /* in the order of the keys */
	struct conf_rule_source *rule_sources; /* the last ones are control.rules */
	size_t rule_source_count;
	struct conf_message *messages;
	size_t message_count;
	bool has_error;     /* among the messages */
	bool is_for_reload; /* a running daemon can keep its previous configuration */
	bool has_foreign_environment; /* the daemon may have other variables */
};

/* Returns the defaults. */
struct conf *conf_new(void);
void conf_free(struct conf *conf);

/* Returns the defaults of the settings. The texts are constants. */
struct settings settings_default(void);

/* --- changing it --- */

/* What sets keys, apart from files. */
#define CONF_COMMAND_LINE "command line"
#define CONF_ACCEPTED "rumor accept"

/* Sets a key by "section.key=value", or adds to a list by "section.key+=a, b". */
void conf_set(struct conf *conf, const char *assignment);

/* Sets a key, or adds to a list. `origin` is "file:line" or one of these. Does
 * nothing if `key` is NULL. */
void conf_assign(struct conf *conf, const struct conf_key *key, const char *text,
	bool adds, const char *origin);

/* Returns the key called "section.key". If there is none, returns NULL and adds an
 * error with the name that was probably meant, or a warning if an earlier version had
 * it. */
const struct conf_key *conf_find(
	struct conf *conf, const char *name, const char *origin);

/* Adds a message, unless there are too many. */
void conf_tell(struct conf *conf, int level, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Adds an error for each two keys that contradict each other, and a warning for each
 * rule that was dropped or has an unknown subject. A dropped denial is an error, and
 * for a reload also an unknown one. An advertised address without a port gets the port
 * of node.bind, and the built-in rules are added. Returns ERR_INVALID if any message is
 * an error, also an earlier one. */
enum err conf_check(struct conf *conf);

/* --- looking at it --- */

/* Returns the value of a key as it was written; valid until the key is set again. */
const char *conf_text(const struct conf *conf, const struct conf_key *key);

/* Returns who set the key, or NULL for its default; valid until it is set again. */
const char *conf_origin(const struct conf *conf, const struct conf_key *key);

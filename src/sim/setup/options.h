/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "base/units.h"
#include "conf/conf.h"
#include "gossip/settings.h"
#include "sim/world/network.h"

#define STRATEGY_COUNT_MAX 8
#define STRATEGY_NAME_SIZE 32
#define COLUMN_COUNT_MAX 24
#define COLUMN_NAME_SIZE STRATEGY_NAME_SIZE
#define REGION_COUNT_MAX 16
#define DIFFERENCE_COUNT_MAX 32
#define NODE_COUNT_MAX 100000
#define QUORUM_NODE_COUNT_MAX 9

/* The commands that have options of their own. */
enum command_id {
	COMMAND_BROADCAST,
	COMMAND_FAILURE,
	COMMAND_IDLE,
	COMMAND_JOIN,
	COMMAND_KEYS,
	COMMAND_LOAD,
	COMMAND_PARTITION,
	COMMAND_QUORUM,
	COMMAND_RECONCILE,
	COMMAND_SHOCK,
	COMMAND_SWEEP,
	COMMAND_COUNT, /* not a command */
};

/* Which members a node knows from the start. */
enum views {
	VIEWS_BY_SIZE, /* as options_parse() finds fit */
	VIEWS_ALL,     /* all others */
	VIEWS_FEW,     /* its neighbours in the overlay, which takes little memory */
};

/* What breaks in the command shock. */
enum shock {
	SHOCK_LOSS,   /* datagrams begin to be lost */
	SHOCK_BORDER, /* a node dies through which a region is reached */
	SHOCK_RELAY,  /* a node dies that has received a write and told nobody */
};

/* What a command line asks for. */
struct options {
	enum command_id command;

	/* the cluster and its network */
	uint64_t nodes;
	struct path path;
	uint64_t region_rtt_us[REGION_COUNT_MAX * REGION_COUNT_MAX];
	size_t region_count;
	uint64_t zones;    /* that hosts are told to be in; 0 for none */
	uint64_t hubs;     /* 0 for a full mesh */
	bool is_encrypted; /* options_parse() sets it, unless --insecure is given */
	uint64_t bytes_per_s;
	struct conf *conf; /* while options are read */
	struct settings settings;
	char strategies[STRATEGY_COUNT_MAX][STRATEGY_NAME_SIZE];
	size_t strategy_count;

	/* the runs */
	uint64_t seeds;
	uint64_t seed; /* the first */
	bool json;
	char columns[COLUMN_COUNT_MAX][COLUMN_NAME_SIZE];
	size_t column_count; /* 0 for all */
	bool force;          /* begin even if there is too little memory */

	/* of single commands */
	uint64_t updates;
	uint64_t interval_us;
	uint64_t warmup;
	uint64_t skip_us;
	uint64_t value_size;
	enum views views;
	uint64_t duration_us;
	uint64_t crash;
	enum shock shock;
	double sudden_loss;
	bool ways;     /* tell how the slowest writes travelled */
	bool doubling; /* print when their holders doubled */
	double stall_share;
	struct delay stall; /* how long */
	double degraded_share;
	double degraded_loss;
	uint64_t through;
	uint64_t spread_us;
	uint64_t writes;
	uint64_t records;
	uint64_t writers;                           /* of a load, 0 for all nodes */
	uint64_t differences[DIFFERENCE_COUNT_MAX]; /* a row for each */
	size_t difference_count;
	uint64_t rate;
	uint64_t slow;
	uint64_t slow_bytes_per_s;
	bool no_operator;      /* a sweep has only faults */
	bool rotates;          /* once, in place of random faults */
	uint64_t reload_count; /* of hosts that reload, likewise */
	bool verbose;

	/* as options_parse() got them */
	const char *const *arguments;
	int argument_count;
};

/* The options of that command at their defaults. */
void options_init(struct options *options, enum command_id command);

/* Reads the arguments after the command, which must stay as long as the options. False,
 * with a line on standard error, when something is wrong. */
bool options_parse(struct options *options, int count, const char *const *arguments);

/* Whether the hosts are in several regions or zones. */
bool options_have_borders(const struct options *options);

/* Prints the options that repeat these runs, or only some of the seeds, and ends the
 * line. With `presets` also those that were not given. */
void options_print(
	const struct options *options, bool presets, uint64_t seeds, uint64_t seed);

/* Makes the settings use the broadcast strategy of that name. ERR_INVALID when there is
 * none. */
enum err strategy_set(struct settings *settings, const char *name);

/* Prints the options of that command. */
void options_help(enum command_id command);

/* "0.3:1" is uniform between the two, "2" constant, "exp:2" exponential with that mean.
 * Numbers without a unit are in `units`, which is UNITS_MS or UNITS_SECONDS. */
enum err delay_parse(const char *text, enum units units, struct delay *ret_delay);

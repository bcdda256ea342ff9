/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/checks/rules.h"
#include "sim/checks/sample.h"
#include "sim/setup/options.h"
#include "sim/world/world.h"

/* The runs of a command: one for each strategy, number of differences and seed. Those
 * that differ by seed alone share a row of the report. A scenario says what happens in
 * a run, and adds what it measures to the columns of the row, which are printed as a
 * table or as JSON. */

/* Which figure a column shows of the values that were added to it. */
enum summary {
	SUMMARY_MEDIAN,
	SUMMARY_P99,
	SUMMARY_MAX,
	SUMMARY_SUM,
	SUMMARY_CURVE, /* CURVE_POINT_COUNT quantiles, in JSON only */
};

#define CURVE_POINT_COUNT 50

struct column {
	const char *name;
	enum summary summary;
	int digits; /* after the point */
	struct sample sample;
};

/* A row of the report, and the run that is going on for it. */
struct trial {
	const struct options *options;
	const char *strategy;
	uint64_t difference; /* of the row, for a command that takes them */
	uint64_t seed;
	struct world *world;
	struct column columns[COLUMN_COUNT_MAX];
	size_t column_count;
	uint64_t trace; /* of all runs of the row */
	double simulated_s;
	struct rule_counts cases;
	bool has_failed; /* a check in one of the runs */
};

/* Adds a value to the column of that name, or only makes the column for NAN. Columns
 * stand in the order in which they were made. */
void trial_add(struct trial *trial, const char *name, enum summary summary, int digits,
	double value);

/* The figure that a column shows. The column must exist. */
double trial_summary(struct trial *trial, const char *name);

struct scenario {
	const char *name;
	const char *help;
	const char *note; /* what the columns mean, in a line, for people */

	/* Whether a run begins with an empty world, and not with a cluster at rest. */
	bool begins_empty;

	void (*run)(struct trial *trial);

	/* Says more about each row below the table. May be NULL. */
	void (*conclude)(struct trial *row);
};

/* Does one run and adds it to the row. Options, strategy, difference and seed must be
 * set. */
void trial_run(struct trial *trial, const struct scenario *scenario);
void trial_fini(struct trial *trial);

/* The commands, by enum command_id. */
extern const struct scenario broadcast_scenario;
extern const struct scenario failure_scenario;
extern const struct scenario idle_scenario;
extern const struct scenario join_scenario;
extern const struct scenario keys_scenario;
extern const struct scenario load_scenario;
extern const struct scenario partition_scenario;
extern const struct scenario reconcile_scenario;
extern const struct scenario shock_scenario;

/* Does all runs and prints the report. Returns the exit status. */
int scenario_run(const struct scenario *scenario, const struct options *options);

/* Shows on a terminal that this share of a long run is done, 0 to 1. At 1 the line is
 * empty again. */
void progress_show(double share);

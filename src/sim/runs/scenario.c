/* SPDX-License-Identifier: MIT */
#include "sim/runs/scenario.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/hash.h"
#include "base/mem.h"
#include "sim/setup/cluster.h"

/* --- columns --- */

static struct column *
find_column(struct trial *trial, const char *name)
{
	for (size_t i = 0; i < trial->column_count; i++)
		if (strcmp(trial->columns[i].name, name) == 0)
			return &trial->columns[i];
	return NULL;
}

void
trial_add(struct trial *trial, const char *name, enum summary summary, int digits,
	double value)
{
	struct column *column = find_column(trial, name);

	if (column == NULL) {
		assert(trial->column_count < COLUMN_COUNT_MAX);
		column = &trial->columns[trial->column_count++];
		*column = (struct column){name, summary, digits, {0}};
	}
	if (!isnan(value))
		sample_add(&column->sample, value);
}

static double
summarize(struct column *column)
{
	double sum = 0;

	switch (column->summary) {
	case SUMMARY_P99:
		return sample_quantile(&column->sample, 0.99);
	case SUMMARY_MAX:
		return sample_quantile(&column->sample, 1);
	case SUMMARY_SUM:
		for (size_t i = 0; i < column->sample.count; i++)
			sum += column->sample.values[i];
		return sum;
	case SUMMARY_MEDIAN:
	case SUMMARY_CURVE:
		break;
	}
	return sample_quantile(&column->sample, 0.5);
}

double
trial_summary(struct trial *trial, const char *name)
{
	return summarize(find_column(trial, name));
}

/* --- the report --- */

#define CELL_SIZE 32

static const char *
write_cell(char text[CELL_SIZE], double value, int digits, const char *none)
{
	if (isfinite(value))
		snprintf(text, CELL_SIZE, "%.*f", digits, value);
	else
		snprintf(text, CELL_SIZE, "%s", none);
	return text;
}

static void
print_curve(struct column *column)
{
	char text[CELL_SIZE];

	for (int i = 0; i < CURVE_POINT_COUNT; i++) {
		double point =
			sample_quantile(&column->sample, (i + 0.5) / CURVE_POINT_COUNT);

		printf("%c%s", i == 0 ? '[' : ',',
			write_cell(text, point, column->digits, "null"));
	}
	printf("]");
}

static void
print_json(struct trial *row)
{
	printf("{\"strategy\":\"%s\"", row->strategy);
	for (size_t i = 0; i < row->column_count; i++) {
		struct column *column = &row->columns[i];
		char text[CELL_SIZE];

		printf(",\"%s\":", column->name);
		if (column->summary == SUMMARY_CURVE)
			print_curve(column);
		else
			printf("%s", write_cell(text, summarize(column), column->digits,
					     "null"));
	}
	printf(",\"trace_hash\":\"%016" PRIx64 "\"}\n", row->trace);
	fflush(stdout);
}

/* The text of a row in that column of the table; NULL if there is no such column. */
static const char *
cell_of(struct trial *row, const char *name, char text[CELL_SIZE])
{
	struct column *column = find_column(row, name);

	if (strcmp(name, "strategy") == 0)
		return row->strategy;
	if (column != NULL && column->summary != SUMMARY_CURVE)
		return write_cell(text, summarize(column), column->digits, "-");
	snprintf(text, CELL_SIZE, "%016" PRIx64, row->trace);
	return strcmp(name, "trace_hash") == 0 ? text : NULL;
}

/* Prints a cell, or the name of its column when `row` is NULL, as wide as the widest
 * cell of the column. */
static void
print_cell(struct trial *rows, size_t row_count, const char *name, struct trial *row)
{
	size_t width = strlen(name);
	char text[CELL_SIZE];

	for (size_t i = 0; i < row_count; i++)
		if (strlen(cell_of(&rows[i], name, text)) > width)
			width = strlen(cell_of(&rows[i], name, text));
	printf(strcmp(name, "strategy") == 0 ? "%-*s" : "%*s", (int)width,
		row == NULL ? name : cell_of(row, name, text));
}

/* Returns how many columns the table has, or 0 after reporting an unknown one. */
static size_t
choose_columns(struct trial *row, const char *names[COLUMN_COUNT_MAX + 2])
{
	const struct options *options = row->options;
	char text[CELL_SIZE];
	size_t count = 0;

	names[count++] = "strategy";
	for (size_t i = 0; i < row->column_count; i++)
		if (row->columns[i].summary != SUMMARY_CURVE)
			names[count++] = row->columns[i].name;
	names[count++] = "trace_hash";
	for (size_t i = 0; i < options->column_count; i++) {
		names[i] = options->columns[i];
		if (cell_of(row, names[i], text) != NULL)
			continue;
		fprintf(stderr,
			"rumor-sim: unknown column '%s'; omit --columns to see all\n",
			names[i]);
		return 0;
	}
	return options->column_count > 0 ? options->column_count : count;
}

static bool
print_table(struct trial *rows, size_t row_count)
{
	const char *names[COLUMN_COUNT_MAX + 2];
	size_t count = choose_columns(rows, names);

	/* The first line has the names. */
	for (size_t i = 0; i <= row_count; i++) {
		for (size_t j = 0; j < count; j++) {
			print_cell(rows, row_count, names[j],
				i == 0 ? NULL : &rows[i - 1]);
			fputs(j + 1 < count ? "  " : "\n", stdout);
		}
	}
	return count > 0;
}

static void
print_cost(double simulated_s)
{
	struct rusage usage;
	double processor_s;

	getrusage(RUSAGE_SELF, &usage);
	processor_s = (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
		      (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
	printf("simulated %.0f s in %.1f s of CPU time (%.1f times real time), with "
	       "%ld MiB of memory\n",
		simulated_s, processor_s, simulated_s / processor_s,
		usage.ru_maxrss / 1024);
}

/* --- the runs --- */

void
progress_show(double share)
{
	if (!isatty(STDERR_FILENO))
		return;
	if (share < 1)
		fprintf(stderr, "\r%3.0f %%", share * 100);
	else
		fputs("\r\033[K", stderr);
}

void
trial_run(struct trial *trial, const struct scenario *scenario)
{
	const struct options *options = trial->options;

	trial->world = (scenario->begins_empty ? cluster_empty : cluster_new)(
		options, trial->strategy, trial->seed);
	trial_add(trial, "nodes", SUMMARY_MEDIAN, 0, (double)options->nodes);
	trial_add(trial, "loss", SUMMARY_MEDIAN, 1, options->path.loss * 100);
	trial_add(trial, "seeds", SUMMARY_MEDIAN, 0, (double)options->seeds);
	scenario->run(trial);
	trial->trace = hash_pair(trial->trace, trial->world->network.trace, 0);
	trial->simulated_s += (double)trial->world->network.now_us / 1e6;
	world_free(trial->world);
}

void
trial_fini(struct trial *trial)
{
	for (size_t i = 0; i < trial->column_count; i++)
		sample_fini(&trial->columns[i].sample);
}

int
scenario_run(const struct scenario *scenario, const struct options *options)
{
	size_t count = options->strategy_count * options->difference_count;
	struct trial *rows = mem_new_array(count, sizeof(*rows));
	double simulated_s = 0;
	bool has_prose = !options->json && options->column_count == 0;
	int status = 0;

	if (has_prose) {
		printf("rumor-sim %s", scenario->name);
		options_print(options, true, options->seeds, options->seed);
		printf("%s\n", scenario->note);
	}
	for (size_t i = 0; i < count; i++) {
		rows[i].options = options;
		rows[i].strategy = options->strategies[i / options->difference_count];
		rows[i].difference =
			options->differences[i % options->difference_count];
		for (uint64_t j = 0; j < options->seeds; j++) {
			progress_show((double)(i * options->seeds + j) /
				      (double)(count * options->seeds));
			rows[i].seed = options->seed + j;
			trial_run(&rows[i], scenario);
		}
		simulated_s += rows[i].simulated_s;
		if (options->json)
			print_json(&rows[i]);
	}
	progress_show(1);
	if (!options->json && !print_table(rows, count))
		status = 2;
	if (has_prose)
		print_cost(simulated_s);
	for (size_t i = 0; i < count; i++) {
		if (scenario->conclude != NULL && has_prose)
			scenario->conclude(&rows[i]);
		if (rows[i].has_failed)
			status = 1;
		trial_fini(&rows[i]);
	}
	free(rows);
	return status;
}

/* SPDX-License-Identifier: MIT */
#include "sim/runs/compat_plot.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/runs/compat_panel.h"
#include "sim/setup/options.h"

#define TITLE_SIZE 160

/* --- broadcast --- */

static void
draw_curves(FILE *file, struct trial *rows, size_t count)
{
	double times_ms[STRATEGY_COUNT_MAX][CURVE_POINT_COUNT];
	double shares[CURVE_POINT_COUNT];
	struct panel panel = panel_at(file, 0);

	for (size_t i = 0; i < CURVE_POINT_COUNT; i++)
		shares[i] = 100 * (double)(i + 1) / CURVE_POINT_COUNT;
	for (size_t i = 0; i < count; i++) {
		trial_curve(&rows[i], "curve_ms", times_ms[i]);
		panel_include(&panel.x, times_ms[i], CURVE_POINT_COUNT);
	}
	panel.y.to = 100;
	panel_draw_frame(&panel, "milliseconds after the write", "% of nodes reached");
	for (size_t i = 0; i < count; i++) {
		panel_draw_curve(&panel, times_ms[i], shares, CURVE_POINT_COUNT, i);
		panel_draw_legend(&panel, i, rows[i].strategy);
	}
}

static void
draw_latency_against_bytes(FILE *file, struct trial *rows, size_t count)
{
	double bytes[STRATEGY_COUNT_MAX];
	double times_ms[STRATEGY_COUNT_MAX];
	struct panel panel = panel_at(file, 1);

	for (size_t i = 0; i < count; i++) {
		bytes[i] = trial_summary(&rows[i], "bytes_per_node");
		times_ms[i] = trial_summary(&rows[i], "t100_ms");
	}
	panel_include(&panel.x, bytes, count);
	panel_include(&panel.y, times_ms, count);
	panel_draw_frame(
		&panel, "bytes per node and write", "milliseconds until the last node");
	for (size_t i = 0; i < count; i++)
		panel_draw_point(&panel, bytes[i], times_ms[i], i, rows[i].strategy);
}

static void
draw_broadcast(FILE *file, struct trial *rows, size_t count)
{
	const struct options *options = rows->options;
	char title[TITLE_SIZE];

	snprintf(title, sizeof(title),
		"%" PRIu64 " nodes, %g %% loss; medians of %" PRIu64 " seeds",
		options->nodes, options->path.loss * 100, options->seeds);
	panel_begin(file, title, count > 1 ? 2 : 1);
	draw_curves(file, rows, count);
	if (count > 1)
		draw_latency_against_bytes(file, rows, count);
}

/* --- reconcile --- */

static const struct {
	const char *name;
	const char *column;
} methods[] = {
	{"sketches", "metadata_bytes"},
	{"all hashes", "full_bytes"},
	{"range fingerprints", "ranges_bytes"},
	{"version vectors (do not cover deletes)", "vector_bytes"},
};

#define METHOD_COUNT (sizeof(methods) / sizeof(methods[0]))

/* The position of a row in ascending order of differences. */
static size_t
rank_of(const struct trial *rows, size_t count, size_t index)
{
	size_t rank = 0;

	for (size_t i = 0; i < count; i++)
		rank += rows[i].difference < rows[index].difference ||
			(rows[i].difference == rows[index].difference && i < index);
	return rank;
}

/* Draws the rows of the first strategy. */
static void
draw_reconcile(FILE *file, struct trial *rows)
{
	const struct options *options = rows->options;
	size_t count = options->difference_count;
	double bytes[METHOD_COUNT][DIFFERENCE_COUNT_MAX];
	double differences[DIFFERENCE_COUNT_MAX];
	struct panel panel = panel_at(file, 0);
	char title[TITLE_SIZE];

	for (size_t i = 0; i < count; i++) {
		size_t rank = rank_of(rows, count, i);

		differences[rank] = (double)rows[i].difference;
		for (size_t j = 0; j < METHOD_COUNT; j++)
			bytes[j][rank] = trial_summary(&rows[i], methods[j].column);
	}
	panel_include(&panel.x, differences, count);
	for (size_t i = 0; i < METHOD_COUNT; i++)
		panel_include(&panel.y, bytes[i], count);
	snprintf(title, sizeof(title),
		"two nodes with %" PRIu64 " records; medians of %" PRIu64 " seeds",
		options->records, options->seeds);
	panel_begin(file, title, 1);
	panel_draw_frame(&panel, "differences", "bytes of metadata");
	for (size_t i = 0; i < METHOD_COUNT; i++) {
		panel_draw_curve(&panel, differences, bytes[i], count, i);
		panel_draw_legend(&panel, i, methods[i].name);
	}
}

bool
compat_plot(struct trial *rows, size_t row_count)
{
	const struct options *options = rows->options;
	FILE *file = fopen(options->svg, "w");

	if (file != NULL) {
		bool failed;

		if (options->command == COMMAND_RECONCILE)
			draw_reconcile(file, rows);
		else
			draw_broadcast(file, rows, row_count);
		panel_end(file);
		failed = ferror(file) != 0;
		if (fclose(file) == 0 && !failed)
			return true;
	}
	fprintf(stderr, "rumor-sim: cannot write %s: %s\n", options->svg,
		strerror(errno));
	return false;
}

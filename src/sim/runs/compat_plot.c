/* SPDX-License-Identifier: MIT */
#include "sim/runs/compat_plot.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "sim/setup/options.h"

/* Charts side by side in an SVG image, for the deprecated option --svg. Values that are
 * not finite and positive are not drawn. */

struct axis {
	double from;
	double to; /* 0 while the axis has no range */
	bool logarithmic;
	double begin_px;
	double span_px; /* negative for upwards */
};

struct panel {
	FILE *file;
	struct axis x;
	struct axis y;
};

#define PANEL_WIDTH 440.0
#define PANEL_HEIGHT 300.0
#define LEFT_MARGIN 62.0
#define TOP_MARGIN 64.0
#define PANEL_PITCH 550.0
#define PICTURE_HEIGHT 430

/* The colour-blind safe palette of Okabe and Ito. */
static const char *const colours[] = {"#0072b2", "#d55e00", "#009e73", "#cc79a7",
	"#e69f00", "#56b4e9", "#000000", "#999999"};

static bool
is_drawable(double value)
{
	return isfinite(value) && value > 0;
}

static double
place(const struct axis *axis, double value)
{
	double share = axis->logarithmic
			       ? log(value / axis->from) / log(axis->to / axis->from)
			       : (value - axis->from) / (axis->to - axis->from);

	return axis->begin_px + share * axis->span_px;
}

/* 1, 2, 5, 10, 20 and so on. */
static double
next_round(double value)
{
	double decade = pow(10, floor(log10(value * 1.0001)));
	double first = value / decade;

	return decade * (first < 1.5 ? 2 : first < 4 ? 5 : 10);
}

static double
round_down(double value)
{
	double round = pow(10, floor(log10(value)));

	while (next_round(round) <= value)
		round = next_round(round);
	return round;
}

/* Makes the axis logarithmic and widens it to round limits around the values. */
static void
panel_include(struct axis *axis, const double *values, size_t count)
{
	axis->logarithmic = true;
	for (size_t i = 0; i < count; i++) {
		if (!is_drawable(values[i]))
			continue;
		if (axis->to <= 0 || values[i] < axis->from)
			axis->from = round_down(values[i]);
		axis->to = fmax(axis->to, next_round(round_down(values[i])));
	}
}

/* --- the frame --- */

static void
draw_text(const struct panel *panel, double x, double y, const char *anchor,
	const char *text)
{
	fprintf(panel->file,
		"<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>\n", x, y,
		anchor, text);
}

static void
draw_line(const struct panel *panel, double x1, double y1, double x2, double y2)
{
	fprintf(panel->file,
		"<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" "
		"stroke=\"#ddd\"/>\n",
		x1, y1, x2, y2);
}

static void
draw_tick(const struct panel *panel, bool is_x, double value)
{
	const struct axis *x = &panel->x;
	const struct axis *y = &panel->y;
	char text[32];

	snprintf(text, sizeof(text), "%g", value);
	if (is_x) {
		double at = place(x, value);

		draw_line(panel, at, y->begin_px, at, y->begin_px + y->span_px);
		draw_text(panel, at, y->begin_px + 18, "middle", text);
	} else {
		double at = place(y, value);

		draw_line(panel, x->begin_px, at, x->begin_px + x->span_px, at);
		draw_text(panel, x->begin_px - 8, at + 4, "end", text);
	}
}

static void
draw_ticks(const struct panel *panel, bool is_x)
{
	const struct axis *axis = is_x ? &panel->x : &panel->y;
	/* Only decades where there are many. */
	bool sparse = axis->logarithmic && axis->to > axis->from * 2e3;
	double value = axis->from;

	while (axis->to > 0 && value <= axis->to * 1.0001) {
		draw_tick(panel, is_x, value);
		if (!axis->logarithmic)
			value += (axis->to - axis->from) / 5;
		else
			value = sparse ? value * 10 : next_round(value);
	}
}

/* Draws the grid and the axis titles. */
static void
panel_draw_frame(const struct panel *panel, const char *x_title, const char *y_title)
{
	double middle = panel->x.begin_px + panel->x.span_px / 2;
	double bottom = panel->y.begin_px;

	draw_ticks(panel, true);
	draw_ticks(panel, false);
	draw_text(panel, middle, bottom + 40, "middle", x_title);
	fprintf(panel->file, "<g font-weight=\"bold\">\n");
	draw_text(panel, panel->x.begin_px, bottom + panel->y.span_px - 10, "start",
		y_title);
	fprintf(panel->file, "</g>\n");
}

/* Returns the panel at that position. Its axes have no range yet. */
static struct panel
panel_at(FILE *file, size_t index)
{
	return (struct panel){
		.file = file,
		.x = {.begin_px = LEFT_MARGIN + PANEL_PITCH * (double)index,
			.span_px = PANEL_WIDTH},
		.y = {.begin_px = TOP_MARGIN + PANEL_HEIGHT, .span_px = -PANEL_HEIGHT},
	};
}

/* --- curves --- */

static const char *
colour_of(size_t series)
{
	return colours[series % (sizeof(colours) / sizeof(colours[0]))];
}

/* `series` selects the colour, and the line of the legend. */
static void
panel_draw_curve(const struct panel *panel, const double *x, const double *y,
	size_t count, size_t series)
{
	fprintf(panel->file,
		"<polyline fill=\"none\" stroke=\"%s\" stroke-width=\"2.5\" points=\"",
		colour_of(series));
	for (size_t i = 0; i < count; i++)
		if (is_drawable(x[i]) && is_drawable(y[i]))
			fprintf(panel->file, "%.1f,%.1f ", place(&panel->x, x[i]),
				place(&panel->y, y[i]));
	fprintf(panel->file, "\"/>\n");
}

static void
panel_draw_point(
	const struct panel *panel, double x, double y, size_t series, const char *name)
{
	bool is_at_right;

	if (!is_drawable(x) || !is_drawable(y))
		return;
	x = place(&panel->x, x);
	y = place(&panel->y, y);
	is_at_right = x > panel->x.begin_px + panel->x.span_px * 0.75;
	fprintf(panel->file, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"6\" fill=\"%s\"/>\n",
		x, y, colour_of(series));
	draw_text(panel, is_at_right ? x - 11 : x + 11, y + 4,
		is_at_right ? "end" : "start", name);
}

static void
panel_draw_legend(const struct panel *panel, size_t series, const char *name)
{
	double x = panel->x.begin_px + 14;
	double y = TOP_MARGIN + 20 + 20 * (double)series;

	fprintf(panel->file,
		"<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" "
		"stroke=\"%s\" stroke-width=\"2.5\"/>\n",
		x, y - 4, x + 24, y - 4, colour_of(series));
	draw_text(panel, x + 32, y, "start", name);
}

/* --- the picture --- */

/* Writes the start of an image with `count` panels. */
static void
panel_begin(FILE *file, const char *title, size_t count)
{
	int width = (int)(PANEL_PITCH * (double)count);

	fprintf(file,
		"<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" "
		"viewBox=\"0 0 %d %d\" font-family=\"sans-serif\" font-size=\"12\" "
		"fill=\"#222\">\n"
		"<rect width=\"%d\" height=\"%d\" fill=\"white\"/>\n"
		"<text x=\"16\" y=\"24\" font-size=\"14\">%s</text>\n",
		width, PICTURE_HEIGHT, width, PICTURE_HEIGHT, width, PICTURE_HEIGHT,
		title);
}

static void
panel_end(FILE *file)
{
	fprintf(file, "</svg>\n");
}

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

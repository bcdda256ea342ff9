/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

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

/* Write the start of an image with `count` panels, and its end. */
void panel_begin(FILE *file, const char *title, size_t count);
void panel_end(FILE *file);

/* Returns the panel at that position. Its axes have no range yet. */
struct panel panel_at(FILE *file, size_t index);

/* Makes the axis logarithmic and widens it to round limits around the values. */
void panel_include(struct axis *axis, const double *values, size_t count);

/* Draws the grid and the axis titles. */
void panel_draw_frame(
	const struct panel *panel, const char *x_title, const char *y_title);

/* `series` selects the colour, and the line of the legend. */
void panel_draw_curve(const struct panel *panel, const double *x, const double *y,
	size_t count, size_t series);
void panel_draw_point(
	const struct panel *panel, double x, double y, size_t series, const char *name);
void panel_draw_legend(const struct panel *panel, size_t series, const char *name);

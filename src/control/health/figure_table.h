/* SPDX-License-Identifier: MIT */
#pragma once

struct evbuffer;
struct figures;
struct reply;

/* Writes the rows of the table that have this part. */
void figures_write_part(
	const struct figures *figures, const char *part, struct reply *reply);

/* Writes all metrics in the text format of Prometheus, version 0.0.4. */
void figures_write_metrics(const struct figures *figures, struct evbuffer *text);

#define METRICS_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"

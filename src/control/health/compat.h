/* SPDX-License-Identifier: MIT */
#pragma once

struct evbuffer;
struct figures;
struct reply;

/* The deprecated status fields and metrics of version 0.1. */

/* `part` is as for figures_write_part(). */
void compat_write_part(
	const struct figures *figures, const char *part, struct reply *reply);

/* Samples of the drop counter `metric`; they must directly follow its other samples. */
void compat_write_drop_samples(const char *metric, struct evbuffer *text);

void compat_write_metrics(const struct figures *figures, struct evbuffer *text);

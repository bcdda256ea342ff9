/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

/* Measured numbers, to be asked for quantiles. A zeroed one is empty. */
struct sample {
	double *values;
	size_t count;
	size_t size;
};

void sample_fini(struct sample *sample);

void sample_add(struct sample *sample, double value);

/* The value that a share `rank`, 0 to 1, of all does not exceed; NAN of none. */
double sample_quantile(struct sample *sample, double rank);

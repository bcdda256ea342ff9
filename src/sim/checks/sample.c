/* SPDX-License-Identifier: MIT */
#include "sim/checks/sample.h"

#include <math.h>
#include <stdlib.h>

#include "base/mem.h"

void
sample_fini(struct sample *sample)
{
	free(sample->values);
}

void
sample_add(struct sample *sample, double value)
{
	sample->values = mem_grow(
		sample->values, sample->count, &sample->size, sizeof(*sample->values));
	sample->values[sample->count++] = value;
}

static int
compare(const void *a, const void *b)
{
	const double *first = a;
	const double *second = b;

	return *first < *second ? -1 : *first > *second;
}

double
sample_quantile(struct sample *sample, double rank)
{
	double place;

	if (sample->count == 0)
		return (double)NAN;
	qsort(sample->values, sample->count, sizeof(*sample->values), compare);
	place = ceil(rank * (double)sample->count) - 1;
	return sample->values[place < 0 ? 0 : (size_t)place];
}

/* SPDX-License-Identifier: MIT */
#include "consul/duration.h"

#include <ctype.h>
#include <stdcountof.h>
#include <stddef.h>
#include <string.h>

/* "ms" and "min" must precede "m". Go accepts both the micro sign and the Greek mu. */
static const struct {
	const char *name;
	double us;
} units[] = {
	{"ns", 1e-3},
	{"us", 1},
	{"\xc2\xb5s", 1},
	{"\xce\xbcs", 1},
	{"ms", 1e3},
	{"s", 1e6},
	{"min", 60e6},
	{"m", 60e6},
	{"h", 3600e6},
	{"d", 86400e6},
};

/* Adds a number with its unit. Returns what follows, or NULL if there is none. */
static const char *
add_term(const char *at, double *sum_us)
{
	bool has_digit = isdigit((unsigned char)at[at[0] == '.' ? 1 : 0]) != 0;
	double number = 0;
	double weight = 1;

	for (; isdigit((unsigned char)*at); at++)
		number = number * 10 + (*at - '0');
	if (*at == '.') {
		for (at++; isdigit((unsigned char)*at); at++) {
			weight /= 10;
			number += weight * (*at - '0');
		}
	}
	for (size_t i = 0; has_digit && i < countof(units); i++) {
		size_t len = strlen(units[i].name);

		if (strncmp(at, units[i].name, len) == 0) {
			*sum_us += number * units[i].us;
			return at + len;
		}
	}
	return NULL;
}

bool
duration_parse(const char *text, uint64_t max_us, uint64_t *ret_us)
{
	const char *at = text[0] == '-' || text[0] == '+' ? text + 1 : text;
	double sum_us = 0;

	if (strcmp(at, "0") != 0)
		do
			at = add_term(at, &sum_us);
		while (at != NULL && *at != '\0');
	if (at == NULL)
		return false;
	/* Rounds up from half a nanosecond, which no rounding error reaches. */
	if (text[0] == '-')
		*ret_us = 0;
	else
		*ret_us =
			sum_us < (double)max_us ? (uint64_t)(sum_us + 0.9995) : max_us;
	return true;
}

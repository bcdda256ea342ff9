/* SPDX-License-Identifier: MIT */
#include "base/units.h"

#include <assert.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdckdint.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"

struct unit {
	const char *name;
	uint64_t factor;
};

static const struct unit no_units[] = {{NULL, 0}};

static const struct unit size_units[] = {
	{"", 1},
	{"K", UINT64_C(1) << 10},
	{"KiB", UINT64_C(1) << 10},
	{"M", UINT64_C(1) << 20},
	{"MiB", UINT64_C(1) << 20},
	{"G", UINT64_C(1) << 30},
	{"GiB", UINT64_C(1) << 30},
	{"T", UINT64_C(1) << 40},
	{"TiB", UINT64_C(1) << 40},
	{NULL, 0},
};

static const struct unit duration_units[] = {
	{"us", 1},
	{"ms", 1000},
	{"s", 1000000},
	{"m", 60000000},
	{"min", 60000000},
	{"h", 3600000000},
	{"d", 86400000000},
	{NULL, 0},
};

#define A_DURATION "a duration, such as 500ms, 1s, 5min, 1h or 1d"

static const struct {
	const char *examples;
	const struct unit *units;
	uint64_t bare; /* the factor of a number without a unit, 0 if it needs one */
} kinds[] = {
	[UNITS_COUNT] = {"a whole number", no_units, 1},
	[UNITS_SIZE] = {"a size, such as 1400, 64KiB, 1MiB or 1GiB", size_units, 1},
	[UNITS_DURATION] = {A_DURATION, duration_units, 0},
	[UNITS_SECONDS] = {A_DURATION, duration_units, 1000000},
	[UNITS_MS] = {A_DURATION, duration_units, 1000},
};

/* Reads "12" or "1.5" and moves `*text` to its end. The number is `*digits` / `*scale`.
 * Returns ERR_TOO_LARGE if the digits do not fit. */
static enum err
scan_digits(const char **text, uint64_t *digits, uint64_t *scale)
{
	const char *at = *text;
	bool has_point = false;

	for (; (*at >= '0' && *at <= '9') || (*at == '.' && !has_point); at++)
		if (*at == '.')
			has_point = true;
		else if (ckd_mul(digits, *digits, 10) ||
			 ckd_add(digits, *digits, *at - '0') ||
			 (has_point && ckd_mul(scale, *scale, 10)))
			return ERR_TOO_LARGE;
	if (at == *text || **text == '.' || at[-1] == '.')
		return ERR_INVALID;
	*text = at;
	return ERR_OK;
}

/* Returns 0 for an unknown unit. */
static uint64_t
find_factor(enum units units, struct bytes name)
{
	const struct unit *unit = kinds[units].units;

	while (unit->name != NULL && !bytes_equal(bytes_of_string(unit->name), name))
		unit++;
	return unit->factor;
}

/* Adds a number with its unit to `*sum`, and moves `*text` to its end. `*last_factor`
 * is that of the part before, or 0. */
static enum err
scan_part(enum units units, const char **text, uint64_t *last_factor, uint64_t *sum)
{
	uint64_t number = 0;
	uint64_t scale = 1;
	enum err err = scan_digits(text, &number, &scale);

	if (err != ERR_OK)
		return err;

	bool is_bare = **text == '\0' && *last_factor == 0;
	const char *name =
		*text + (**text == ' ' && kinds[units].units == duration_units);
	size_t len = strcspn(name, " 0123456789");
	uint64_t factor =
		is_bare ? kinds[units].bare : find_factor(units, bytes_of(name, len));

	/* "1m30m" is more likely a typing error than 31 minutes. */
	if (factor == 0 || (*last_factor != 0 && factor >= *last_factor))
		return ERR_INVALID;
	if (ckd_mul(&number, number, factor) || ckd_add(sum, *sum, number / scale))
		return ERR_TOO_LARGE;
	*last_factor = factor;
	*text = name + len;
	return number % scale == 0 ? ERR_OK : ERR_INVALID;
}

/* Returns ERR_INVALID for any other text and for a fraction of the smallest unit, and
 * ERR_TOO_LARGE if the number exceeds 64 bits. */
static enum err
scan(enum units units, const char *text, uint64_t *ret_number)
{
	uint64_t factor = 0;
	uint64_t sum = 0;
	enum err err = scan_part(units, &text, &factor, &sum);

	while (err == ERR_OK && *text != '\0') {
		if (kinds[units].units != duration_units)
			return ERR_INVALID;
		text += *text == ' ';
		err = scan_part(units, &text, &factor, &sum);
	}
	if (err == ERR_OK)
		*ret_number = sum;
	return err;
}

/* Reads a limit. It is written in the source, so a mistake in it is a bug. */
static uint64_t
limit(enum units units, const char *text, uint64_t none)
{
	uint64_t number = none;
	enum err err = text != NULL ? scan(units, text, &number) : ERR_OK;

	assert(err == ERR_OK);
	return number;
}

enum err
units_parse(const struct units_range *range, const char *text, uint64_t *ret_number,
	char *reason)
{
	size_t size = reason != NULL ? UNITS_REASON_SIZE : 0;
	uint64_t number = 0;
	enum err err = scan(range->units, text, &number);

	if (err == ERR_INVALID)
		snprintf(reason, size, "`%.60s` is not %s", text,
			kinds[range->units].examples);
	else if (err == ERR_TOO_LARGE ||
		 number > limit(range->units, range->max, UINT64_MAX))
		snprintf(reason, size, "`%.60s` exceeds the maximum of %s", text,
			range->max != NULL ? range->max : "2^64 - 1");
	else if (number < limit(range->units, range->min, 0))
		snprintf(reason, size, "`%.60s` is below the minimum of %s", text,
			range->min);
	else {
		*ret_number = number;
		return ERR_OK;
	}
	return ERR_INVALID;
}

const char *
units_round_duration(uint64_t ms, char text[UNITS_TEXT_SIZE])
{
	static const struct {
		uint64_t ms;
		const char *name;
	} scales[] = {
		{86400000, "d"}, {3600000, "h"}, {60000, "m"}, {1000, "s"}, {1, "ms"}};
	size_t i = 0;

	while (ms < scales[i].ms && scales[i].ms > 1)
		i++;

	size_t len = (size_t)snprintf(text, UNITS_TEXT_SIZE, "%" PRIu64 "%s",
		ms / scales[i].ms, scales[i].name);

	/* From a minute on there is a second unit. */
	if (ms >= 60000) {
		snprintf(text + len, UNITS_TEXT_SIZE - len, "%" PRIu64 "%s",
			ms % scales[i].ms / scales[i + 1].ms, scales[i + 1].name);
	}
	return text;
}

const char *
units_round_size(uint64_t size, char text[UNITS_TEXT_SIZE])
{
	static const char *const units[] = {
		"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
	double scaled = (double)size;
	size_t unit = 0;

	while (scaled >= 1024) {
		scaled /= 1024;
		unit++;
	}
	snprintf(text, UNITS_TEXT_SIZE, "%.*f %s", unit > 0 ? 1 : 0, scaled,
		units[unit]);
	return text;
}

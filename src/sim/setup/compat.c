/* SPDX-License-Identifier: MIT */
#include "sim/setup/compat.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "conf/keys.h"

/* Doubles hold every integer up to this one exactly. */
#define NUMBER_MAX 9e15

static bool
is_valid(enum units units, const char *text, uint64_t *ret_number)
{
	const struct units_range range = {.units = units};

	return units_parse(&range, text, ret_number, NULL) == ERR_OK;
}

/* Reads a decimal floating-point number with an optional unit. */
static bool
read_float(enum units units, const char *text, uint64_t *ret_number)
{
	char one[COMPAT_TEXT_SIZE];
	uint64_t factor;
	double number;
	char *unit;

	if (!isdigit((unsigned char)text[0]) || strpbrk(text, "xX") != NULL)
		return false;
	number = strtod(text, &unit);
	snprintf(one, sizeof(one), "1%s", unit);
	if (*unit == '.' || !is_valid(units, one, &factor))
		return false;
	number *= (double)factor;
	if (number > NUMBER_MAX || (units == UNITS_COUNT && number > floor(number)))
		return false;
	*ret_number = (uint64_t)llround(number);
	return true;
}

const char *
compat_number(enum units units, const char *text, char buffer[COMPAT_TEXT_SIZE])
{
	bool is_duration = units != UNITS_COUNT && units != UNITS_SIZE;
	uint64_t number;

	if (is_valid(units, text, &number) ||
		!read_float(
			units == UNITS_DURATION ? UNITS_SECONDS : units, text, &number))
		return text;
	snprintf(buffer, COMPAT_TEXT_SIZE, "%" PRIu64 "%s", number,
		is_duration ? "us" : "");
	return buffer;
}

const char *
compat_setting(const char *assignment, char buffer[COMPAT_TEXT_SIZE])
{
	size_t name_len = strcspn(assignment, "=");
	const char *value = assignment + name_len + 1;
	char number[COMPAT_TEXT_SIZE];
	const struct conf_key *key;

	snprintf(buffer, COMPAT_TEXT_SIZE, "%.*s", (int)name_len, assignment);
	key = conf_key_find(buffer);
	if (assignment[name_len] != '=' || key == NULL || key->type < CONF_SIZE)
		return assignment;
	if (compat_number(key->type == CONF_SIZE ? UNITS_SIZE : UNITS_DURATION, value,
		    number) == value)
		return assignment;
	snprintf(buffer, COMPAT_TEXT_SIZE, "%s=%.*s", key->name, UNITS_TEXT_SIZE,
		number);
	return buffer;
}

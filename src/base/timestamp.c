/* SPDX-License-Identifier: MIT */
#include "base/timestamp.h"

#include <string.h>

#define DAY_MS UINT64_C(86400000)
#define FIRST_YEAR 1970
#define LAST_MS UINT64_C(253402300799999) /* the end of the year 9999 */

enum field {
	YEAR,
	MONTH,
	DAY,
	HOUR,
	MINUTE,
	SECOND,
	MILLISECOND,
	FIELD_COUNT
};

static const struct {
	unsigned digit_count;
	char next;
} layout[FIELD_COUNT] = {
	{4, '-'}, {2, '-'}, {2, 'T'}, {2, ':'}, {2, ':'}, {2, '.'}, {3, 'Z'}};

static unsigned
leap_years_before(unsigned year)
{
	return (year - 1) / 4 - (year - 1) / 100 + (year - 1) / 400;
}

/* Days from 1970 to the first of the month. Month 13 is January of the next year. */
static unsigned
days_before(unsigned year, unsigned month)
{
	static const unsigned before_month[] = {
		0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365};

	return (year - FIRST_YEAR) * 365 + before_month[month - 1] +
	       leap_years_before(month > 2 ? year + 1 : year) -
	       leap_years_before(FIRST_YEAR);
}

static void
split(uint64_t wall_ms, unsigned fields[FIELD_COUNT])
{
	unsigned days = (unsigned)(wall_ms / DAY_MS);
	unsigned ms = (unsigned)(wall_ms % DAY_MS);
	unsigned year = FIRST_YEAR + days / 365;
	unsigned month = 12;

	while (days_before(year, 1) > days)
		year--;
	while (month > 1 && days_before(year, month) > days)
		month--;
	fields[YEAR] = year;
	fields[MONTH] = month;
	fields[DAY] = days - days_before(year, month) + 1;
	fields[HOUR] = ms / 3600000;
	fields[MINUTE] = ms / 60000 % 60;
	fields[SECOND] = ms / 1000 % 60;
	fields[MILLISECOND] = ms % 1000;
}

/* Without snprintf(), since a list of keys has up to two timestamps for each key. */
const char *
timestamp_format(uint64_t wall_ms, char text[TIMESTAMP_TEXT_SIZE])
{
	unsigned fields[FIELD_COUNT];
	char *at = text;

	split(wall_ms < LAST_MS ? wall_ms : LAST_MS, fields);
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		for (unsigned place = layout[i].digit_count; place-- > 0;
			fields[i] /= 10)
			at[place] = (char)('0' + fields[i] % 10);
		at += layout[i].digit_count;
		*at++ = layout[i].next;
	}
	*at = '\0';
	return text;
}

/* Reads up to `count` digits as if zeros followed them. Returns how many there were. */
static unsigned
read_digits(const char **text, unsigned count, unsigned *ret_number)
{
	unsigned found = 0;

	*ret_number = 0;
	for (unsigned i = 0; i < count; i++) {
		*ret_number *= 10;
		if (**text >= '0' && **text <= '9') {
			*ret_number += (unsigned)(*(*text)++ - '0');
			found++;
		}
	}
	return found;
}

static bool
read_fields(const char *text, unsigned fields[FIELD_COUNT])
{
	for (size_t i = 0; i <= SECOND; i++) {
		unsigned count = layout[i].digit_count;

		if (read_digits(&text, count, &fields[i]) != count)
			return false;
		if (i == SECOND && strcmp(text, "Z") == 0)
			return true;
		if (*text++ != layout[i].next)
			return false;
	}
	return read_digits(&text, layout[MILLISECOND].digit_count,
		       &fields[MILLISECOND]) > 0 &&
	       strcmp(text, "Z") == 0;
}

bool
timestamp_parse(const char *text, uint64_t *ret_wall_ms)
{
	unsigned fields[FIELD_COUNT] = {0};
	uint64_t days;
	uint64_t seconds;

	if (!read_fields(text, fields) || fields[YEAR] < FIRST_YEAR ||
		fields[MONTH] < 1 || fields[MONTH] > 12 || fields[DAY] < 1 ||
		fields[HOUR] > 23 || fields[MINUTE] > 59 || fields[SECOND] > 59)
		return false;
	days = days_before(fields[YEAR], fields[MONTH]) + fields[DAY] - 1;
	if (days >= days_before(fields[YEAR], fields[MONTH] + 1))
		return false;
	seconds = ((days * 24 + fields[HOUR]) * 60 + fields[MINUTE]) * 60 +
		  fields[SECOND];
	*ret_wall_ms = seconds * 1000 + fields[MILLISECOND];
	return true;
}

/* SPDX-License-Identifier: MIT */
#include "cli/args/moment.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/err.h"
#include "base/now.h"
#include "base/timestamp.h"
#include "base/units.h"

static bool
parse_local(const char *text, uint64_t *ret_ms)
{
	static const char *const formats[] = {
		"%Y-%m-%d %H:%M:%S",
		"%Y-%m-%dT%H:%M:%S",
		"%Y-%m-%d %H:%M",
		"%Y-%m-%dT%H:%M",
	};

	for (size_t i = 0; i < countof(formats); i++) {
		struct tm typed = {.tm_isdst = -1};
		const char *end = strptime(text, formats[i], &typed);
		struct tm normal = typed;
		time_t seconds = end != NULL && *end == '\0' ? mktime(&normal) : -1;

		/* mktime() moves a day or an hour that does not exist. */
		if (seconds >= 0 && normal.tm_mday == typed.tm_mday &&
			normal.tm_hour == typed.tm_hour) {
			*ret_ms = (uint64_t)seconds * SECOND_MS;
			return true;
		}
	}
	return false;
}

/* `date +%s.%N` prints more decimals than a duration may have. */
static bool
parse_unix(const char *text, uint64_t *ret_ms)
{
	static const struct units_range range = {UNITS_SECONDS, NULL, NULL};
	char seconds[UNITS_TEXT_SIZE];
	uint64_t us;

	snprintf(seconds, sizeof(seconds), "%.*s", (int)strcspn(text, ".") + 4, text);
	if (text[strspn(text, "0123456789.")] != '\0' ||
		units_parse(&range, seconds, &us, NULL) != ERR_OK)
		return false;
	*ret_ms = us / MS_US;
	return true;
}

bool
moment_parse(const char *text, uint64_t now_ms, uint64_t *ret_ms)
{
	static const struct units_range range = {UNITS_DURATION, "1ms", NULL};
	uint64_t us;

	if (text[0] == '@')
		return parse_unix(text + 1, ret_ms);
	if (units_parse(&range, text, &us, NULL) != ERR_OK)
		return timestamp_parse(text, ret_ms) || parse_local(text, ret_ms);
	*ret_ms = us / MS_US < now_ms ? now_ms - us / MS_US : 0;
	return true;
}

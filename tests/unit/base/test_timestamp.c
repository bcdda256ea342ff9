/* SPDX-License-Identifier: MIT */
#include "base/timestamp.h"

#include <stdcountof.h>
#include <stddef.h>
#include <string.h>
#include <time.h>

#include "run.h"

static const struct {
	const char *text;
	uint64_t wall_ms;
} cases[] = {
	{"1970-01-01T00:00:00.000Z", 0},
	{"2023-11-14T22:13:20.123Z", UINT64_C(1700000000123)},
	{"2024-02-29T00:00:00.000Z", UINT64_C(1709164800000)},
	{"2038-01-19T03:14:08.000Z", UINT64_C(2147483648000)},
	{"2100-03-01T00:00:00.000Z", UINT64_C(4107542400000)},
	{"2106-02-07T06:28:16.000Z", UINT64_C(4294967296000)},
	{"2400-02-29T23:59:59.999Z", UINT64_C(13574649599999)},
	{"9999-12-31T23:59:59.999Z", UINT64_C(253402300799999)},
};

START_TEST(a_time_is_written_and_read_alike)
{
	char text[TIMESTAMP_TEXT_SIZE];
	uint64_t wall_ms = 1;

	ck_assert_str_eq(timestamp_format(cases[_i].wall_ms, text), cases[_i].text);
	ck_assert(timestamp_parse(cases[_i].text, &wall_ms));
	ck_assert_uint_eq(wall_ms, cases[_i].wall_ms);
}
END_TEST

/* The C library is the reference as far as its time_t goes. */
START_TEST(every_day_of_500_years_is_that_of_the_c_library)
{
	for (uint64_t seconds = 0; seconds < UINT64_C(500) * 365 * 86400;
		seconds += 86399) {
		time_t narrow = (time_t)seconds;
		char text[TIMESTAMP_TEXT_SIZE];
		char wanted[TIMESTAMP_TEXT_SIZE];
		uint64_t wall_ms;
		struct tm parts;

		timestamp_format(seconds * 1000, text);
		if (!timestamp_parse(text, &wall_ms) || wall_ms != seconds * 1000)
			ck_abort_msg("%s is not read as it was written", text);
		if ((uint64_t)narrow != seconds)
			continue;
		strftime(wanted, sizeof(wanted), "%Y-%m-%dT%H:%M:%S.000Z",
			gmtime_r(&narrow, &parts));
		if (strcmp(text, wanted) != 0)
			ck_abort_msg("%s should be %s", text, wanted);
	}
}
END_TEST

START_TEST(decimals_may_be_fewer_or_missing)
{
	uint64_t wall_ms = 1;

	ck_assert(timestamp_parse("1970-01-01T00:00:01Z", &wall_ms));
	ck_assert_uint_eq(wall_ms, 1000);
	ck_assert(timestamp_parse("1970-01-01T00:00:01.5Z", &wall_ms));
	ck_assert_uint_eq(wall_ms, 1500);
	ck_assert(timestamp_parse("1970-01-01T00:00:01.05Z", &wall_ms));
	ck_assert_uint_eq(wall_ms, 1050);
}
END_TEST

static const struct {
	const char *text;
	uint64_t wall_ms;
} other_forms[] = {
	{"2023-11-14t22:13:20.123z", UINT64_C(1700000000123)},
	{"2023-11-14 22:13:20.123999999999Z", UINT64_C(1700000000123)},
	{"2023-11-14T22:13:20-00:00", UINT64_C(1700000000000)},
	{"2023-11-15T03:43:20.5+05:30", UINT64_C(1700000000500)},
	{"2023-11-14T14:13:20-0800", UINT64_C(1700000000000)},
	{"2016-12-31T23:59:60Z", UINT64_C(1483228800000)},
	{"1969-12-31T23:00:01-01:00", 1000},
	{"1970-01-01T00:00:00+01:00", 0},
	{"0000-02-29T00:00:00Z", 0},
};

START_TEST(any_rfc_3339_time_is_read)
{
	uint64_t wall_ms = 7;

	ck_assert(timestamp_parse(other_forms[_i].text, &wall_ms));
	ck_assert_uint_eq(wall_ms, other_forms[_i].wall_ms);
}
END_TEST

static const char *const bad[] = {
	"",
	"2023",
	"2023-11-14",
	"2023-11-14T22:13:20.123",
	"2023-11-14T22:13:20.123Z ",
	" 2023-11-14T22:13:20.123Z",
	"2023-11-14T22:13:20.Z",
	"2023-11-14T24:00:00Z",
	"2023-11-14T22:60:00Z",
	"2023-11-14T22:13:61Z",
	"2023-00-14T22:13:20Z",
	"2023-13-14T22:13:20Z",
	"2023-11-31T22:13:20Z",
	"2023-02-29T22:13:20Z",
	"2100-02-29T22:13:20Z",
	"1900-02-29T00:00:00Z",
	"2023-11-14T22:13:20+01",
	"2023-11-14T22:13:20+24:00",
	"2023-11-14T22:13:20+01:60",
	"2023-11-14T22:13:20+01:00Z",
	"2023-11-14T22:13:20",
	"+023-11-14T22:13:20Z",
	"2023-1-14T22:13:20Z",
};

START_TEST(what_is_no_such_time_is_refused)
{
	uint64_t wall_ms = 7;

	ck_assert_msg(!timestamp_parse(bad[_i], &wall_ms), "%s", bad[_i]);
	ck_assert_uint_eq(wall_ms, 7);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("timestamp");
	TCase *tcase = add_case(suite, "timestamp");

	tcase_add_loop_test(
		tcase, a_time_is_written_and_read_alike, 0, (int)countof(cases));
	tcase_add_test(tcase, every_day_of_500_years_is_that_of_the_c_library);
	tcase_add_test(tcase, decimals_may_be_fewer_or_missing);
	tcase_add_loop_test(
		tcase, any_rfc_3339_time_is_read, 0, (int)countof(other_forms));
	tcase_add_loop_test(
		tcase, what_is_no_such_time_is_refused, 0, (int)countof(bad));
	return run_suite(suite);
}

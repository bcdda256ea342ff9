/* SPDX-License-Identifier: MIT */
#include "base/units.h"

#include <stdcountof.h>

#include "run.h"

#include "base/now.h"

#define DURATION "a duration, such as 500ms, 1s, 5min, 1h or 1d"
#define SIZE "a size, such as 1400, 64KiB, 1MiB or 1GiB"
#define COUNT "a whole number"
#define HOUR_US (3600 * SECOND_US)

static const struct {
	enum units units;
	const char *text;
	uint64_t number;
} right[] = {
	{UNITS_DURATION, "20us", 20},
	{UNITS_DURATION, "1.2 ms", 1200},
	{UNITS_DURATION, "1m0s", 60000 * MS_US},
	{UNITS_MS, "1 min 2s3ms", 62003 * MS_US},
	{UNITS_DURATION, "0ms", 0},
	{UNITS_DURATION, "500ms", 500 * MS_US},
	{UNITS_DURATION, "0001s", SECOND_US},
	{UNITS_DURATION, "1.5s", 1500 * MS_US},
	{UNITS_DURATION, "0.3ms", 300},
	{UNITS_DURATION, "90s", 90 * SECOND_US},
	{UNITS_DURATION, "5m", 300 * SECOND_US},
	{UNITS_DURATION, "5min", 300 * SECOND_US},
	{UNITS_DURATION, "1h", HOUR_US},
	{UNITS_DURATION, "90d", 90 * 24 * HOUR_US},
	{UNITS_MS, "0.3", 300},
	{UNITS_MS, "2s", 2 * SECOND_US},
	{UNITS_SECONDS, "2", 2 * SECOND_US},
	{UNITS_SECONDS, "2ms", 2 * MS_US},
	{UNITS_SIZE, "1400", 1400},
	{UNITS_SIZE, "0.5KiB", 512},
	{UNITS_SIZE, "64K", 64 << 10},
	{UNITS_SIZE, "16M", 16 << 20},
	{UNITS_SIZE, "16MiB", 16 << 20},
	{UNITS_SIZE, "1TiB", UINT64_C(1) << 40},
	{UNITS_COUNT, "1000", 1000},
	{UNITS_COUNT, "18446744073709551615", UINT64_MAX},
};

START_TEST(a_text_means_the_same_everywhere)
{
	const struct units_range range = {.units = right[_i].units};
	char reason[UNITS_REASON_SIZE];
	uint64_t number = 99;

	ck_assert_int_eq(units_parse(&range, right[_i].text, &number, reason), ERR_OK);
	ck_assert_uint_eq(number, right[_i].number);
}
END_TEST

static const struct {
	struct units_range range;
	const char *text;
	const char *reason;
} wrong[] = {
	{{UNITS_DURATION, NULL, NULL}, "", "`` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "5", "`5` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "s", "`s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "-1s", "`-1s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "+1s", "`+1s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "1.s", "`1.s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, ".5s", "`.5s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "1.5.5s", "`1.5.5s` is not " DURATION},
	{{UNITS_SECONDS, NULL, NULL}, "1 ", "`1 ` is not " DURATION},
	{{UNITS_SECONDS, NULL, NULL}, "1s ", "`1s ` is not " DURATION},
	{{UNITS_SECONDS, NULL, NULL}, "1 1s", "`1 1s` is not " DURATION},
	{{UNITS_SECONDS, NULL, NULL}, "1h30", "`1h30` is not " DURATION},
	{{UNITS_SECONDS, NULL, NULL}, "1m30m", "`1m30m` is not " DURATION},
	{{UNITS_SECONDS, NULL, NULL}, "1s1h", "`1s1h` is not " DURATION},
	{{UNITS_SECONDS, NULL, NULL}, "1h-1m", "`1h-1m` is not " DURATION},
	{{UNITS_SIZE, NULL, NULL}, "1M1K", "`1M1K` is not " SIZE},
	{{UNITS_DURATION, NULL, NULL}, " 1s", "` 1s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "1S", "`1S` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "1sec", "`1sec` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "0x10s", "`0x10s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "1e3s", "`1e3s` is not " DURATION},
	{{UNITS_DURATION, NULL, NULL}, "0.3us", "`0.3us` is not " DURATION},
	{{UNITS_MS, NULL, NULL}, "x", "`x` is not " DURATION},
	{{UNITS_SIZE, NULL, NULL}, "64kB", "`64kB` is not " SIZE},
	{{UNITS_SIZE, NULL, NULL}, "1.5", "`1.5` is not " SIZE},
	{{UNITS_COUNT, NULL, NULL}, "1.5", "`1.5` is not " COUNT},
	{{UNITS_COUNT, NULL, NULL}, "1k", "`1k` is not " COUNT},
	{{UNITS_COUNT, NULL, NULL}, "18446744073709551616",
		"`18446744073709551616` exceeds the maximum of 2^64 - 1"},
	{{UNITS_DURATION, "20ms", "10min"}, "19ms",
		"`19ms` is below the minimum of 20ms"},
	{{UNITS_DURATION, "20ms", "10min"}, "11min",
		"`11min` exceeds the maximum of 10min"},
	{{UNITS_DURATION, "20ms", "10min"}, "18446744073709551615d",
		"`18446744073709551615d` exceeds the maximum of 10min"},
	{{UNITS_SIZE, "1MiB", "1TiB"}, "1048575",
		"`1048575` is below the minimum of 1MiB"},
};

START_TEST(what_is_refused_is_told_why)
{
	char reason[UNITS_REASON_SIZE];
	uint64_t number = 99;

	ck_assert_int_eq(units_parse(&wrong[_i].range, wrong[_i].text, &number, reason),
		ERR_INVALID);
	ck_assert_str_eq(reason, wrong[_i].reason);
	ck_assert_uint_eq(number, 99);
	ck_assert_int_eq(units_parse(&wrong[_i].range, wrong[_i].text, &number, NULL),
		ERR_INVALID);
}
END_TEST

START_TEST(every_printed_duration_is_read)
{
	for (uint64_t ms = 0; ms < UINT64_C(1) << 50; ms += ms / 7 + 1) {
		const struct units_range range = {UNITS_DURATION, NULL, NULL};
		char text[UNITS_TEXT_SIZE];
		char again[UNITS_TEXT_SIZE];
		uint64_t us;

		ck_assert_int_eq(
			units_parse(&range, units_round_duration(ms, text), &us, NULL),
			ERR_OK);
		ck_assert_uint_le(us, ms * MS_US);
		ck_assert_str_eq(units_round_duration(us / MS_US, again), text);
	}
}
END_TEST

START_TEST(people_are_told_two_units_at_most)
{
	char text[UNITS_TEXT_SIZE];

	ck_assert_str_eq(units_round_duration(0, text), "0ms");
	ck_assert_str_eq(units_round_duration(999, text), "999ms");
	ck_assert_str_eq(units_round_duration(1999, text), "1s");
	ck_assert_str_eq(units_round_duration(60000, text), "1m0s");
	ck_assert_str_eq(units_round_duration(3599999, text), "59m59s");
	ck_assert_str_eq(units_round_duration(3600000, text), "1h0m");
	ck_assert_str_eq(units_round_duration(273600000, text), "3d4h");
	ck_assert_str_eq(units_round_duration(UINT64_MAX, text), "213503982334d14h");
	ck_assert_str_eq(units_round_size(512, text), "512 B");
	ck_assert_str_eq(units_round_size(3482, text), "3.4 KiB");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("units");
	TCase *tcase = add_case(suite, "units");

	tcase_add_loop_test(tcase, a_text_means_the_same_everywhere, 0, countof(right));
	tcase_add_loop_test(tcase, what_is_refused_is_told_why, 0, countof(wrong));
	tcase_add_test(tcase, every_printed_duration_is_read);
	tcase_add_test(tcase, people_are_told_two_units_at_most);
	return run_suite(suite);
}

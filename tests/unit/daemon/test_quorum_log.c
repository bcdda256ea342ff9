/* SPDX-License-Identifier: MIT */
#include "daemon/loop/quorum_log.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/now.h"
#include "run.h"

static struct quorum_log quorum_log;
static struct quorum_report report;
static uint64_t now_us;
static char last[2 * QUORUM_TEXT_SIZE];
static unsigned line_count;

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): for --wrap
__attribute__((format(printf, 2, 3))) void __wrap_log_message(
	int level, const char *format, ...);

void
__wrap_log_message(int level, const char *format, ...)
{
	va_list args;

	(void)level;
	va_start(args, format);
	vsnprintf(last, sizeof(last), format, args);
	va_end(args);
	line_count++;
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)

static void
set_up(void)
{
	quorum_log_init(&quorum_log);
	report = (struct quorum_report){.is_available = true};
}

/* Returns the number of lines that so many seconds bring. */
static unsigned
pass(unsigned seconds)
{
	line_count = 0;
	while (seconds-- > 0) {
		now_us += SECOND_US;
		quorum_log_report(&quorum_log, &report, now_us);
	}
	return line_count;
}

START_TEST(only_a_lasting_loss_is_logged)
{
	report.is_available = false;
	ck_assert_uint_eq(pass(100), 0);
	report.is_synced = true;
	ck_assert_uint_eq(pass(5), 0);
	report.is_available = true;
	ck_assert_uint_eq(pass(1), 0);
	report.is_available = false;
	ck_assert_uint_eq(pass(5), 0);
	ck_assert_uint_eq(pass(100), 1);
	ck_assert_ptr_nonnull(strstr(last, "no quorum"));
	report.is_available = true;
	ck_assert_uint_eq(pass(100), 1);
	ck_assert_str_eq(last, "the quorum is restored");
}
END_TEST

START_TEST(a_flood_of_lists_ends_with_the_current_one)
{
	unsigned count = 0;

	report.view = (struct quorum_view){
		.voters = {{.name = "a"}, {.name = "b"}}, .voter_count = 2};
	while (report.view.epoch++ < 599)
		count += pass(1);
	ck_assert_uint_ge(count, QUORUM_LOG_BURST);
	ck_assert_uint_le(count, QUORUM_LOG_BURST + 11);
	ck_assert_uint_eq(pass(200), 1);
	ck_assert_str_eq(last, "the voters are a, b (epoch 600)");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("quorum log");
	TCase *tcase = add_case(suite, "log");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, only_a_lasting_loss_is_logged);
	tcase_add_test(tcase, a_flood_of_lists_ends_with_the_current_one);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "os/service.h"

#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/now.h"
#include "run.h"

static int manager;

/* A name that the system chooses, and that is in no folder. */
static void
set_up(void)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	socklen_t len = sizeof(address);
	char path[sizeof(address.sun_path) + 1] = "@";

	manager = socket(AF_UNIX, SOCK_DGRAM, 0);
	ck_assert_int_eq(
		bind(manager, (struct sockaddr *)&address, sizeof(sa_family_t)), 0);
	ck_assert_int_eq(getsockname(manager, (struct sockaddr *)&address, &len), 0);
	memcpy(path + 1, address.sun_path + 1,
		len - offsetof(struct sockaddr_un, sun_path) - 1);
	setenv("NOTIFY_SOCKET", path, 1);
}

static void
tear_down(void)
{
	close(manager);
}

static void
assert_told(const char *message)
{
	char text[256] = "";

	ck_assert_int_gt(recv(manager, text, sizeof(text) - 1, MSG_DONTWAIT), 0);
	ck_assert_str_eq(text, message);
}

START_TEST(the_manager_is_told)
{
	service_ready("all is well");
	assert_told("READY=1\nSTATUS=all is well");
	service_stopping();
	assert_told("STOPPING=1\nSTATUS=leaving");
}
END_TEST

START_TEST(a_watchdog_is_told_in_time)
{
	char pid[16];

	snprintf(pid, sizeof(pid), "%d", getpid());
	ck_assert_uint_eq(service_interval_us(), 10 * SECOND_US);
	setenv("WATCHDOG_USEC", "8000000", 1);
	setenv("WATCHDOG_PID", pid, 1);
	ck_assert_uint_eq(service_interval_us(), 4 * SECOND_US);
	service_ready("well");
	assert_told("READY=1\nSTATUS=well\nWATCHDOG=1\nWATCHDOG_USEC=8000000");
	setenv("WATCHDOG_PID", "1", 1);
	service_ready("well");
	assert_told("READY=1\nSTATUS=well");
	ck_assert_uint_eq(service_interval_us(), 10 * SECOND_US);
}
END_TEST

START_TEST(nobody_waits_for_a_manager_that_hangs)
{
	char text[256];

	for (int i = 0; i < 2000; i++)
		service_ready("busy");
	while (recv(manager, text, sizeof(text), MSG_DONTWAIT) > 0)
		;
	service_ready("heard again");
	assert_told("READY=1\nSTATUS=heard again");
}
END_TEST

START_TEST(without_a_manager_nothing_is_told)
{
	unsetenv("NOTIFY_SOCKET");
	service_ready("nobody");
	ck_assert_int_lt(recv(manager, (char[1]){0}, 1, MSG_DONTWAIT), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("service");
	TCase *tcase = add_case(suite, "service");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, the_manager_is_told);
	tcase_add_test(tcase, a_watchdog_is_told_in_time);
	tcase_add_test(tcase, nobody_waits_for_a_manager_that_hangs);
	tcase_add_test(tcase, without_a_manager_nothing_is_told);
	return run_suite(suite);
}

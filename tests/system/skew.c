/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/*
 * To be preloaded into a daemon: its wall clock is off by as many seconds as the file
 * says that $SKEW_FILE names, read anew each time. With $SKEW_MONOTONIC, its monotonic
 * clock is off instead, and with $SKEW_BOOTTIME the one that includes suspend time.
 */
int clock_gettime(clockid_t clock, struct timespec *ret_time);

static long
skew_s(void)
{
	const char *path = getenv("SKEW_FILE");
	FILE *file = path == NULL ? NULL : fopen(path, "r");
	char text[32] = "";

	if (file == NULL)
		return 0;
	if (fgets(text, sizeof(text), file) == NULL)
		text[0] = '\0';
	fclose(file);
	return strtol(text, NULL, 10);
}

static clockid_t
skewed_clock(void)
{
	if (getenv("SKEW_BOOTTIME") != NULL)
		return CLOCK_BOOTTIME;
	return getenv("SKEW_MONOTONIC") != NULL ? CLOCK_MONOTONIC : CLOCK_REALTIME;
}

int
clock_gettime(clockid_t clock, struct timespec *ret_time)
{
#ifdef SYS_clock_gettime64
	long call = sizeof(time_t) == 8 ? SYS_clock_gettime64 : SYS_clock_gettime;
#else
	long call = SYS_clock_gettime;
#endif
	int result = (int)syscall(call, clock, ret_time);

	if (result == 0 && clock == skewed_clock())
		ret_time->tv_sec += skew_s();
	return result;
}

/* SPDX-License-Identifier: MIT */
#include "os/service.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/now.h"
#include "os/clock.h"

#define MESSAGE_SIZE 2048

/* How often the manager is told at least: it may have been busy and missed something.
 */
#define INTERVAL_US (10 * SECOND_US)

/* For so long a daemon may read a large state. The unit has the same time for a start.
 */
#define START_US (15 * 60 * SECOND_US)

/* The protocol of sd_notify(3). The function of libsystemd would wait for a manager
 * that hangs. */
static void
notify(const char *message)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	const char *path = getenv("NOTIFY_SOCKET");
	size_t len = path == NULL ? 0 : strlen(path);
	int fd;

	if (len == 0 || len >= sizeof(address.sun_path))
		return;
	memcpy(address.sun_path, path, len);
	/* "@" stands for the NUL of an abstract socket address. */
	if (path[0] == '@')
		address.sun_path[0] = '\0';
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return;
	(void)sendto(fd, message, strlen(message), MSG_NOSIGNAL,
		(const struct sockaddr *)&address,
		(socklen_t)(offsetof(struct sockaddr_un, sun_path) + len));
	close(fd);
}

/* Returns within which time the manager wants to hear from this process, or 0. */
static uint64_t
watchdog_us(void)
{
	const char *time = getenv("WATCHDOG_USEC");
	const char *pid = getenv("WATCHDOG_PID");

	if (time == NULL || (pid != NULL && strtoll(pid, NULL, 10) != getpid()))
		return 0;
	return strtoull(time, NULL, 10);
}

uint64_t
service_interval_us(void)
{
	uint64_t half_us = watchdog_us() / 2;

	return half_us != 0 && half_us < INTERVAL_US ? half_us : INTERVAL_US;
}

void
service_ready(const char *status)
{
	uint64_t time_us = watchdog_us();
	char message[MESSAGE_SIZE];
	int len = snprintf(message, sizeof(message), "READY=1\nSTATUS=%s", status);

	/* The time has to be set back after a reload. */
	if (time_us != 0 && len < (int)sizeof(message))
		snprintf(message + len, sizeof(message) - (size_t)len,
			"\nWATCHDOG=1\nWATCHDOG_USEC=%" PRIu64, time_us);
	notify(message);
}

void
service_alive(void)
{
	if (watchdog_us() != 0)
		notify("WATCHDOG=1");
}

void
service_status(const char *status)
{
	char message[MESSAGE_SIZE];

	snprintf(message, sizeof(message), "STATUS=%s", status);
	notify(message);
}

void
service_reloading(void)
{
	char message[MESSAGE_SIZE];
	int len = snprintf(message, sizeof(message),
		"RELOADING=1\nMONOTONIC_USEC=%" PRIu64 "\nSTATUS=reloading",
		clock_us(CLOCK_MONOTONIC));

	if (watchdog_us() != 0)
		snprintf(message + len, sizeof(message) - (size_t)len,
			"\nWATCHDOG=1\nWATCHDOG_USEC=%" PRIu64, START_US);
	notify(message);
}

void
service_stopping(void)
{
	notify("STOPPING=1\nSTATUS=leaving");
}

bool
service_has_systemd(void)
{
	return access("/run/systemd/system", F_OK) == 0;
}

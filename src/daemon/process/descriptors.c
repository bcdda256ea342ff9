/* SPDX-License-Identifier: MIT */
#include "daemon/process/descriptors.h"

#include <stddef.h>
#include <sys/resource.h>
#include <syslog.h>

#include "base/size.h"
#include "conf/conf.h"
#include "net/strangers.h"
#include "net/udp.h"
#include "os/log.h"

/* The state, the log, sockets that listen, and what libraries open. */
#define OWN_COUNT (48 + UDP_SOCKET_COUNT + STRANGER_COUNT_MAX)

/* Programs get at least so many connections to each socket. */
#define CONNECTION_COUNT_MIN 8

/* What the limit is after trying to raise it to `count`. A process of root may raise
 * the hard limit, too. */
static size_t
raise_limit(size_t count)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= count)
		return count;

	struct rlimit higher = {count, limit.rlim_max > count ? limit.rlim_max : count};

	if (setrlimit(RLIMIT_NOFILE, &higher) == 0)
		return count;
	limit.rlim_cur = limit.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &limit);
	return size_clamp(limit.rlim_max);
}

void
descriptors_provide(struct conf *conf)
{
	size_t *connection_count_max = &conf->control.connection_count_max;
	size_t other_count = OWN_COUNT + conf->settings.stream_count_max;
	size_t wanted = other_count + 2 * *connection_count_max;
	size_t allowed = raise_limit(wanted);

	if (allowed >= wanted)
		return;
	*connection_count_max = allowed > other_count + 2 * CONNECTION_COUNT_MIN
					? (allowed - other_count) / 2
					: CONNECTION_COUNT_MIN;
	log_message(LOG_WARNING,
		"the open file limit is %zu but %zu are needed, so each socket accepts "
		"at most %zu clients; raise the limit (LimitNOFILE= in the unit, or "
		"ulimit -Hn), or lower control.connection_count_max",
		allowed, wanted, *connection_count_max);
}

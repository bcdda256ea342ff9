/* SPDX-License-Identifier: MIT */
#include "daemon/disk/clock_row.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "os/log.h"

#define BOOT_ID_PATH "/proc/sys/kernel/random/boot_id"
#define BOOT_ID_SIZE 36

/* Returns 0 if the system does not tell the id. */
static uint64_t
boot_hash(void)
{
	uint8_t id[BOOT_ID_SIZE];
	int fd = open(BOOT_ID_PATH, O_RDONLY | O_CLOEXEC);
	ssize_t len = fd < 0 ? -1 : read(fd, id, sizeof(id));
	int error = errno;

	if (fd >= 0)
		close(fd);
	if (len == sizeof(id))
		return hash_bytes(bytes_of(id, sizeof(id)), 0);
	log_message(LOG_WARNING,
		"cannot read the boot ID from " BOOT_ID_PATH
		": %s; keys with a TTL may expire early or late if the clock is "
		"stepped while rumord is stopped; if the unit sets ProcSubset=pid, "
		"remove that and restart the service",
		len < 0 ? strerror(error) : "file too short");
	return 0;
}

struct clock_row
clock_row_at(struct now now)
{
	return (struct clock_row){
		.wall_ms = now.wall_ms,
		.boot_ms = now.mono_us / MS_US,
		.boot = boot_hash(),
	};
}

uint64_t
clock_row_gap_ms(const struct clock_row *then, const struct clock_row *now)
{
	bool is_same_boot = then->boot != 0 && then->boot == now->boot;
	uint64_t from_ms = is_same_boot ? then->boot_ms : then->wall_ms;
	uint64_t to_ms = is_same_boot ? now->boot_ms : now->wall_ms;

	return to_ms > from_ms ? to_ms - from_ms : 0;
}

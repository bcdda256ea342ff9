/* SPDX-License-Identifier: MIT */
#include "daemon/host.h"

#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "control/api/control.h"
#include "daemon/accept/accept.h"
#include "daemon/disk/persistence.h"
#include "daemon/disk/recorder.h"
#include "daemon/keyring/drops.h"
#include "daemon/keyring/key_changes.h"
#include "daemon/loop/driver.h"
#include "daemon/loop/turns.h"
#include "daemon/process/descriptors.h"
#include "daemon/process/memory.h"
#include "gossip/types.h"
#include "net/resolver.h"
#include "net/udp.h"
#include "os/cgroup.h"
#include "os/log.h"
#include "wire/limits.h"

#define SOCKET_DIRECTORY_MODE 0755

static struct now
host_now(void *context)
{
	struct daemon *daemon = context;

	return driver_update_time(&daemon->driver);
}

static void
host_flush(void *context)
{
	struct daemon *daemon = context;

	driver_flush(&daemon->driver);
}

static enum err
host_join(void *context, const char *address)
{
	struct daemon *daemon = context;

	return resolver_ask(daemon->driver.resolver, address, WIRE_PORT);
}

/* Each request reads the clocks, so this does so only at the start of a turn. */
static uint64_t
host_turn_us(void *context)
{
	struct daemon *daemon = context;
	struct driver *driver = &daemon->driver;

	if (driver->turns.began_us == 0)
		driver_update_time(driver);
	return driver->now.mono_us - driver->turns.began_us;
}

static void
host_strain(void *context, struct strain *ret_strain)
{
	const struct daemon *daemon = context;
	const struct driver *driver = &daemon->driver;
	const struct udp_counters *datagrams = udp_counters(driver->udp);
	struct memory_pressure memory =
		daemon->is_polling ? memory_last_pressure() : memory_pressure();

	*ret_strain = (struct strain){
		.datagrams_in = datagrams->received,
		.datagrams_out = datagrams->sent,
		.datagram_bytes_in = datagrams->received_bytes,
		.datagram_bytes_out = datagrams->sent_bytes,
		.drops[DROP_OVERSIZED] = datagrams->oversized,
		.drops[DROP_UNSENT] = datagrams->unsent,
		.is_insecure = daemon->keys.keyring == NULL,
		.loop_longest_us = driver->turns.longest_us,
		.loop_recent_us =
			turns_longest_lately_us(&driver->turns, driver->now.mono_us),
		.missing_file = daemon->keys.rejoin.problem,
		.log_dropped = log_dropped_count(),
		.memory_used = memory.used,
		.memory_max = memory.limit,
		.seeds = daemon->conf->cluster.join.items,
		.seeds_unknown = driver->seeds_unknown,
		.seed_count = daemon->conf->cluster.join.count,
	};
	drops_fill(&daemon->drops, ret_strain);
	if (!udp_is_attached(driver->udp))
		endpoint_format(&daemon->conf->node.bind, ret_strain->absent);
}

static void
host_disk(void *context, struct disk *ret_disk)
{
	const struct daemon *daemon = context;

	persistence_disk(&daemon->driver.persistence, ret_disk);
}

static void
host_audit(void *context, struct bytes line)
{
	(void)context;
	log_message(LOG_NOTICE, "audit: %.*s", (int)line.len, (const char *)line.data);
}

static uint64_t
host_commit(void *context)
{
	struct daemon *daemon = context;

	driver_flush(&daemon->driver);
	return persistence_commit(&daemon->driver.persistence);
}

static const struct reload_report *
host_reload_report(void *context)
{
	const struct daemon *daemon = context;

	return &daemon->reload.report;
}

/* A container runtime creates a directory if the source of a mount is missing. */
static void
remove_empty_directory(const char *path)
{
	if (path[0] != '\0' && path[strlen(path) - 1] != '/' && rmdir(path) == 0)
		log_message(LOG_WARNING,
			"replacing the empty directory %s by the socket; a container "
			"must mount the directory that contains the socket, not the "
			"socket",
			path);
}

/* Without systemd, nothing else creates it after a boot. Another path may have a typo,
 * or need another owner or mode. Listening reports a failure. */
static void
create_default_directory(const char *setting, const char *path)
{
	if (strcmp(path, conf_key_find(setting)->value) != 0)
		return;

	char *copy = mem_copy_string(path);
	const char *directory = dirname(copy);

	/* Every user may use the read-only socket, whatever the umask. */
	if (mkdir(directory, SOCKET_DIRECTORY_MODE) == 0)
		(void)chmod(directory, SOCKET_DIRECTORY_MODE);
	free(copy);
}

static const char *
explain_socket_error(int error)
{
	if (error == EEXIST)
		return "a file or directory is in the way; move it, or choose another "
		       "path for the socket";
	if (error == ENOENT)
		return "its directory does not exist; create it, or choose another "
		       "path for the socket";
	return strerror(error);
}

enum err
host_start(struct daemon *daemon, void (*leave)(void *daemon),
	void (*reload)(void *daemon))
{
	struct control_host host = {
		.context = daemon,
		.node = daemon->driver.node,
		.now = host_now,
		.flush = host_flush,
		.join = host_join,
		.leave = leave,
		.turn_us = host_turn_us,
		.strain = host_strain,
		.disk = host_disk,
		.commit = host_commit,
		.reload = reload,
		.reload_report = host_reload_report,
		.listening = {daemon->handover.listening[0],
			daemon->handover.listening[1]},
		.reload_has_failed = daemon->handover.is_return,
		.was_synced =
			daemon->handover.start != 0 && !daemon->handover.is_unsynced,
		.keys = key_changes_host(&daemon->keys),
		.invitations = accept_host(daemon->acceptor),
		.history = recorder_host(daemon->driver.recorder),
		.audit = host_audit,
		.is_always_durable = daemon->driver.persistence.storage != NULL &&
				     daemon->conf->storage.sync == STORAGE_SYNC_ALWAYS,
		.software = PACKAGE_VERSION,
		.credentials = getenv("CREDENTIALS_DIRECTORY"),
		.started_ms = daemon->driver.started_ms,
	};
	const char *path;
	enum err err;

	descriptors_provide(daemon->conf);
	create_default_directory("control.socket", daemon->conf->control.path);
	create_default_directory(
		"control.read_only_socket", daemon->conf->control.read_only_path);
	remove_empty_directory(daemon->conf->control.path);
	remove_empty_directory(daemon->conf->control.read_only_path);
	err = control_new(daemon->base, &daemon->conf->control, &host,
		&daemon->driver.control, &path);
	if (err == ERR_DUPLICATE)
		log_message(LOG_ERR, "another rumord is listening on %s", path);
	else if (err != ERR_OK)
		log_message(LOG_ERR, "cannot listen on %s: %s", path,
			explain_socket_error(errno));
	return err;
}

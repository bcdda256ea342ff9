/* SPDX-License-Identifier: MIT */
#include "daemon/daemon.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <syslog.h>
#include <unistd.h>

#include <event2/event.h>
#include <sodium.h>

#include "base/address.h"
#include "base/err.h"
#include "base/now.h"
#include "conf/conf.h"
#include "control/api/control.h"
#include "daemon/accept/accept.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/disk/persistence.h"
#include "daemon/disk/recorder.h"
#include "daemon/host.h"
#include "daemon/keyring/drops.h"
#include "daemon/keyring/keys.h"
#include "daemon/keyring/rejoin_files.h"
#include "daemon/loop/driver.h"
#include "daemon/process/daemon_user.h"
#include "daemon/process/handover.h"
#include "daemon/process/memory.h"
#include "daemon/process/options.h"
#include "daemon/process/reload.h"
#include "daemon/state_check.h"
#include "daemon/state_salvage.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "net/resolver.h"
#include "net/udp.h"
#include "os/clock.h"
#include "os/log.h"
#include "os/pid1.h"
#include "os/service.h"
#include "seal/sealer.h"

/* Who has connected before a reload can send a request and is answered, but not for
 * ever. Who connects later waits for the program that comes. */
static const struct timeval last_requests = {.tv_usec = 10 * 1000};
#define LAST_REQUESTS_COUNT 100

#define PUT_BACK_PAUSE_US (60 * SECOND_US)
#define LOOK_INTERVAL_US SECOND_US
#define FEW_MEMBERS_COUNT 64

/* --- leaving --- */

/* Has the node say goodbye, with node_leave() or node_stop(); then the daemon exits. */
static void
depart(struct daemon *daemon, void (*say_goodbye)(struct node *node, struct now now))
{
	if (daemon->leaving)
		return;
	/* The reload cannot be cancelled any more. The signal is blocked, so it stays
	 * pending until the new program handles it. */
	if (daemon->begins_anew) {
		kill(getpid(), SIGTERM);
		return;
	}
	daemon->leaving = true;
	accept_freeze(daemon->acceptor);
	service_stopping();
	log_message(LOG_INFO, "leaving");
	control_stop_telling(daemon->driver.control);
	say_goodbye(daemon->driver.node, driver_update_time(&daemon->driver));
}

static void
daemon_leave(void *context)
{
	depart(context, node_leave);
}

/* The first signal asks the node to leave, a second does not wait for that. */
static void
on_stop_signal(evutil_socket_t signal, short what, void *context)
{
	struct daemon *daemon = context;

	(void)what;
	log_message(LOG_INFO, "%s", strsignal((int)signal));
	if (daemon->has_stop_signal) {
		event_base_loopbreak(daemon->base);
		return;
	}
	/* During a reload, the signal is passed on to the new program. */
	daemon->has_stop_signal = !daemon->begins_anew;
	depart(daemon, node_stop);
	driver_flush(&daemon->driver);
}

/* --- starting again in place --- */

/* A signal to stop that comes while the program starts again waits until the new one
 * listens to it. */
static void
hold_stop_signals(int how)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, SIGINT);
	sigprocmask(how, &signals, NULL);
}

static void
log_report(const struct reload_report *report)
{
	bool is_good = report->result == ERR_OK;

	for (size_t i = 0; i < report->message_count; i++)
		log_message(is_good ? LOG_WARNING : LOG_ERR, "%s", report->messages[i]);
	for (size_t i = 0; i < report->change_count && is_good; i++)
		log_message(LOG_NOTICE, "%s: %s -> %s", report->changes[i].key,
			report->changes[i].before, report->changes[i].after);
	if (!is_good)
		log_message(LOG_ERR,
			"reload failed; continuing with the previous configuration");
}

static void
on_last_requests(evutil_socket_t fd, short what, void *context)
{
	struct daemon *daemon = context;

	(void)fd;
	(void)what;
	if (control_expects_requests(daemon->driver.control) &&
		++daemon->last_requests_count < LAST_REQUESTS_COUNT)
		event_base_once(daemon->base, -1, EV_TIMEOUT, on_last_requests, daemon,
			&last_requests);
	else
		event_base_loopexit(daemon->base, NULL);
}

static void
begin_anew(struct daemon *daemon)
{
	struct driver *driver = &daemon->driver;

	service_reloading();
	hold_stop_signals(SIG_BLOCK);
	accept_freeze(daemon->acceptor);
	daemon->begins_anew = true;
	/* Two machines may have the start of one that was copied. */
	daemon->hands_over = daemon->is_new_node || !driver_was_put_back(driver);
	if (daemon->hands_over)
		control_hand_over(driver->control,
			!reload_changes(&daemon->reload, "control."),
			daemon->next.listening);
	if (!daemon->is_new_node) {
		event_base_once(daemon->base, -1, EV_TIMEOUT, on_last_requests, daemon,
			&last_requests);
		return;
	}
	/* Writes would miss the dump, and fail from now on. The loop ends when the node
	 * has left. */
	control_stop_telling(driver->control);
	node_leave(driver->node, driver_update_time(driver));
	driver_flush(driver);
}

static void
on_checked(void *context)
{
	struct daemon *daemon = context;
	const struct reload_report *report = &daemon->reload.report;
	bool is_wanted = daemon->reload_is_wanted;
	enum accept_restart restart;

	if (is_wanted) {
		rejoin_files_restore(&daemon->keys);
		reload_require_key_file(&daemon->reload, &daemon->keys);
	}
	restart = accept_on_checked(daemon->acceptor);
	daemon->reload_is_wanted = false;
	daemon->is_switching = restart != ACCEPT_RESTART_NONE;
	daemon->is_new_node = restart == ACCEPT_RESTART_NEW_NODE;
	if (is_wanted && !daemon->reload_is_asked)
		log_report(report);
	/* Those who have asked for it get their answer in this turn of the loop. */
	control_wake(daemon->driver.control);
	if (report->result == ERR_OK && !daemon->leaving &&
		(is_wanted || daemon->is_switching))
		begin_anew(daemon);
}

static void
reload(struct daemon *daemon, bool is_asked)
{
	if (daemon->begins_anew)
		return;
	daemon->reload_is_wanted = true;
	daemon->reload_is_asked = is_asked;
	reload_check(&daemon->reload);
}

/* Checks the configuration and the installed binary, then executes that in place. */
static void
daemon_reload(void *context)
{
	reload(context, true);
}

static void
on_reload_signal(evutil_socket_t signal, short what, void *context)
{
	(void)signal;
	(void)what;
	reload(context, false);
}

/* A machine that was put back with its memory, or copied with it, has promised and
 * written what it does not know of. As after a restart, it then is careful. Others can
 * only tell so, and may lie, so this happens once a minute at most. */
static void
on_put_back(struct daemon *daemon)
{
	struct driver *driver = &daemon->driver;

	if (!driver_was_put_back(driver))
		return;
	persistence_mark_rolled_back(&driver->persistence);
	if (daemon->leaving || daemon->begins_anew ||
		driver->now.mono_us < daemon->put_back_from_us)
		return;
	daemon->put_back_from_us = driver->now.mono_us + PUT_BACK_PAUSE_US;
	log_message(LOG_WARNING, "VM snapshot restore or clone detected; restarting");
	reload(daemon, false);
}

/* --- starting --- */

/* The name of the host, without characters that the name of a node cannot have. */
static void
host_name(char name[NODE_NAME_LEN_MAX + 1])
{
	memset(name, 0, NODE_NAME_LEN_MAX + 1);
	if (gethostname(name, NODE_NAME_LEN_MAX + 1) != 0 || name[0] == '\0')
		memcpy(name, "localhost", sizeof("localhost"));
	for (char *c = name; *c != '\0'; c++)
		if (!isalnum((unsigned char)*c) && strchr("._-", *c) == NULL)
			*c = '-';
}

static enum err
start_node(struct daemon *daemon)
{
	struct settings settings = daemon->conf->settings;
	struct persistence *persistence = &daemon->driver.persistence;
	struct address listening = driver_address(&daemon->driver);
	char name[NODE_NAME_LEN_MAX + 1];
	char text[ADDRESS_TEXT_SIZE];
	enum err err;

	if (settings.name[0] == '\0') {
		host_name(name);
		settings.name = name;
	}
	settings.software = PACKAGE_VERSION;
	settings.seed_count = driver_seed_count(&daemon->driver);
	persistence_name(persistence, settings.name);
	settings.identity = persistence->identity;
	settings.init = persistence->init;
	settings.is_provisional = persistence->was_provisional;
	settings.stamp_last = persistence->clock.stamp;
	settings.up_ms = persistence->clock.up_ms;
	settings.off_ms = persistence->clock.off_ms;
	settings.away_ms = persistence->away_ms;
	settings.has_lost_writes = persistence->lost_writes != NULL;
	settings.keeps = persistence->storage != NULL;
	settings.is_advertised = !address_is_none(&settings.address);
	if (!settings.is_advertised)
		settings.address = listening;
	if (settings.address.port == 0)
		settings.address.port = listening.port;
	if (daemon->keys.keyring != NULL)
		settings.packet_size_max -= SEALER_OVERHEAD_MAX;
	if (getrandom(&settings.seed, sizeof(settings.seed), 0) !=
		(ssize_t)sizeof(settings.seed))
		abort();
	err = driver_start(&daemon->driver, &settings);
	if (err != ERR_OK)
		return err;
	log_message(LOG_NOTICE, "rumord %s: node %s at %s in cluster %s",
		PACKAGE_VERSION, settings.name, address_format(&settings.address, text),
		settings.cluster);
	return ERR_OK;
}

static void
poll_status(struct daemon *daemon, char status[STATUS_TEXT_SIZE])
{
	daemon->is_polling = true;
	control_describe(daemon->driver.control, status, STATUS_TEXT_SIZE);
	daemon->is_polling = false;
}

static void
tell_manager(struct daemon *daemon)
{
	poll_status(daemon, daemon->status);
	service_ready(daemon->status);
}

/* Tells what has changed since. An assessment looks at every member, so with many it is
 * left to the timer, unless the number of live ones changes outside a mass join. */
static void
update_manager(struct daemon *daemon)
{
	char status[STATUS_TEXT_SIZE];
	struct status node;
	size_t count = 0;

	node_status(daemon->driver.node, &node);
	for (int state = 0; state < MEMBER_STATE_COUNT; state++)
		count += node.members[state];
	if ((node.members[MEMBER_ALIVE] == daemon->alive_count || node.is_mass_join) &&
		count > FEW_MEMBERS_COUNT)
		return;
	daemon->alive_count = node.members[MEMBER_ALIVE];
	poll_status(daemon, status);
	if (strcmp(status, daemon->status) == 0 || daemon->leaving ||
		daemon->begins_anew)
		return;
	memcpy(daemon->status, status, sizeof(status));
	service_status(status);
}

static void
on_timer(evutil_socket_t fd, short what, void *context)
{
	struct daemon *daemon = context;

	(void)fd;
	(void)what;
	driver_update_time(&daemon->driver);
	if (daemon->leaving || daemon->begins_anew)
		service_alive();
	else
		tell_manager(daemon);
	memory_trim();
}

static void
watch_events(struct daemon *daemon)
{
	static const struct {
		int signal; /* -1 for a timer */
		event_callback_fn handler;
	} watched[EVENT_COUNT] = {
		{SIGTERM, on_stop_signal},
		{SIGINT, on_stop_signal},
		{SIGHUP, on_reload_signal},
		{-1, on_timer},
	};

	struct timeval interval = timeval_of(service_interval_us());

	signal(SIGPIPE, SIG_IGN);
	/* An ignored signal stays ignored when the program is started again, so a
	 * second SIGHUP does not kill it before it listens to signals. */
	signal(SIGHUP, SIG_IGN);
	for (size_t i = 0; i < EVENT_COUNT; i++) {
		bool is_timer = watched[i].signal < 0;

		daemon->events[i] = event_new(daemon->base, watched[i].signal,
			is_timer ? EV_PERSIST : EV_SIGNAL | EV_PERSIST,
			watched[i].handler, daemon);
		event_add(daemon->events[i], is_timer ? &interval : NULL);
	}
	hold_stop_signals(SIG_UNBLOCK);
}

/* By default libevent reads a clock that lags behind by some milliseconds, and reads it
 * only once in a turn. Then a timer wakes up the process several times before it is
 * due. */
static struct event_base *
new_base(void)
{
	struct event_config *config = event_config_new();
	struct event_base *base;

	event_config_set_flag(config, EVENT_BASE_FLAG_PRECISE_TIMER);
	event_config_set_flag(config, EVENT_BASE_FLAG_NO_CACHE_TIME);
	base = event_base_new_with_config(config);
	event_config_free(config);
	return base;
}

static enum err
open_keys(struct daemon *daemon)
{
	const struct persistence *persistence = &daemon->driver.persistence;
	char *fallback = handover_keys(&daemon->handover);
	enum err err = keys_open(&daemon->keys, daemon->conf,
		persistence->storage != NULL ? persistence->path : NULL, fallback);

	sodium_free(fallback);
	return err;
}

static enum err
start(struct daemon *daemon)
{
	enum err err;

	daemon->base = new_base();
	/* A state of an earlier version is read in a child process, which would inherit
	 * open sockets. */
	err = persistence_open(&daemon->driver.persistence, daemon->conf,
		driver_update_time(&daemon->driver));
	if (err == ERR_OK)
		err = open_keys(daemon);
	/* The disk may have failed when the program before tried to record it. */
	if (daemon->handover.is_rolled_back)
		daemon->driver.persistence.lost_writes = PERSISTENCE_ROLLED_BACK_REASON;
	if (daemon->handover.start != 0) {
		daemon->driver.persistence.identity.start = daemon->handover.start;
		daemon->driver.packet_number = daemon->handover.packet_number;
	}
	daemon->driver.keyring = daemon->keys.keyring;
	if (err == ERR_OK)
		err = driver_open(&daemon->driver, daemon->base, daemon->conf);
	if (err == ERR_OK)
		err = start_node(daemon);
	if (err != ERR_OK)
		return err;
	if (daemon->handover.start != 0 && daemon->driver.sealer != NULL)
		handover_sessions(&daemon->handover, daemon->driver.sealer);
	keys_start(&daemon->keys, &daemon->driver);
	daemon->acceptor = accept_new(&daemon->keys, &daemon->reload);
	err = host_start(daemon, daemon_leave, daemon_reload);
	if (err != ERR_OK)
		return err;
	watch_events(daemon);
	daemon->put_back_from_us = daemon->driver.now.mono_us + PUT_BACK_PAUSE_US;
	tell_manager(daemon);
	return ERR_OK;
}

/* False when something is not on disk that should be. */
static bool
stop(struct daemon *daemon)
{
	struct control *control = daemon->driver.control;
	struct handover *next = &daemon->next;
	bool complete;

	if (control != NULL && control_awaits_commit(control))
		persistence_flush(&daemon->driver.persistence);
	next->is_unsynced =
		control == NULL || daemon->is_switching || !control_is_synced(control);
	control_free(control);
	accept_free(daemon->acceptor);
	if (daemon->hands_over && !daemon->is_new_node) {
		next->start = daemon->driver.persistence.identity.start;
		next->packet_number = driver_packet_number(&daemon->driver);
	}
	if (daemon->hands_over)
		handover_give(next, daemon->is_switching ? NULL : daemon->conf,
			daemon->keys.keyring, daemon->driver.sealer);
	else if (daemon->begins_anew)
		handover_give_rolled_back();
	if (driver_was_put_back(&daemon->driver))
		persistence_mark_rolled_back(&daemon->driver.persistence);
	recorder_close(daemon->driver.recorder);
	complete = persistence_close(&daemon->driver.persistence,
		driver_update_time(&daemon->driver), daemon->begins_anew);
	driver_close(&daemon->driver);
	keys_close(&daemon->keys);
	for (size_t i = 0; i < EVENT_COUNT; i++)
		if (daemon->events[i] != NULL)
			event_free(daemon->events[i]);
	reload_fini(&daemon->reload);
	event_base_free(daemon->base);
	return complete;
}

/* Once a second, in a turn that there is anyway. */
static void
look_around(struct daemon *daemon)
{
	uint64_t now_us = daemon->driver.now.mono_us;

	if (now_us < daemon->look_at_us)
		return;
	daemon->look_at_us = now_us + LOOK_INTERVAL_US;
	drops_look(&daemon->drops, &daemon->driver, &daemon->keys.rotation.history);
	/* The limit may change, or be near. */
	memory_guard();
	update_manager(daemon);
}

static void
loop(struct daemon *daemon)
{
	struct event_base *base = daemon->base;

	memory_end_startup();
	do {
		look_around(daemon);
		driver_end_turn(&daemon->driver);
		reload_turn(&daemon->reload);
		accept_turn(daemon->acceptor);
		on_put_back(daemon);
		keys_turn(&daemon->keys, daemon->driver.now);
	} while (event_base_loop(base, EVLOOP_ONCE) == 0 &&
		 !event_base_got_exit(base) && !event_base_got_break(base));
}

static void
advise_ordinary_user(const struct conf *conf)
{
	if (getenv("NOTIFY_SOCKET") == NULL &&
		(daemon_user_lacks_access(conf->storage.path) ||
			daemon_user_lacks_access(conf->control.path)))
		log_message(LOG_ERR,
			"this user may not write these paths; %s "
			"a private daemon with `" OPTIONS_PRIVATE_DAEMON "`",
			service_has_systemd() ? "start the service with `sudo "
						"systemctl start rumord`, or"
					      : "give it the directories, or start");
}

static enum daemon_exit
run(struct conf *conf, struct handover *handover, char *argv[])
{
	struct daemon daemon = {.conf = conf, .handover = *handover};
	enum err err;
	bool complete;

	log_set_level(LOG_ERR + conf->log.level);
	memory_guard();
	if (!conf->security.insecure)
		memory_hide();
	daemon.reload = (struct reload){
		.argv = argv,
		.driver = &daemon.driver,
		.done = on_checked,
		.context = &daemon,
	};
	err = start(&daemon);
	if (err == ERR_OK) {
		handover_end(handover);
		loop(&daemon);
	} else {
		advise_ordinary_user(conf);
	}
	complete = stop(&daemon);
	/* The program that runs next may be a version that cannot do this. */
	if (daemon.is_switching && switch_finish(conf->storage.path) != ERR_OK)
		return DAEMON_FAILED;
	if (daemon.begins_anew) {
		reload_program(argv);
		return DAEMON_FAILED;
	}
	if (err == ERR_INVALID)
		return DAEMON_MISUSED;
	if (err != ERR_OK)
		return DAEMON_FAILED;
	log_message(LOG_NOTICE, "stopped");
	return complete ? DAEMON_STOPPED : DAEMON_FAILED;
}

/* If they are closed, a socket or the state file would get their numbers, and then the
 * log. */
static void
open_standard_streams(void)
{
	int fd;

	do
		fd = open("/dev/null", O_RDWR);
	while (fd >= 0 && fd <= STDERR_FILENO);
	close(fd);
}

/* The configuration was good before. */
static enum options_result
take_back(const struct handover *handover, struct conf *conf)
{
	handover_read(handover, conf);
	return conf_check(conf) == ERR_OK ? OPTIONS_RUN : OPTIONS_BAD;
}

/* A cluster switch that was interrupted replaces a part of the configuration. */
static enum daemon_exit
recover_and_run(struct conf *conf, struct handover *handover, char *argv[])
{
	enum err err = switch_finish(conf->storage.path);

	if (err == ERR_NOT_FOUND)
		return run(conf, handover, argv);
	if (err == ERR_OK) {
		log_message(LOG_NOTICE, "completed an interrupted rumor accept");
		reload_program(argv);
	}
	return DAEMON_FAILED;
}

int
daemon_main(int argc, char *argv[])
{
	struct conf *conf = conf_new();
	struct handover handover = handover_take();
	enum daemon_exit result = DAEMON_STOPPED;

	pid1_init();
	open_standard_streams();
	memory_init();
	switch (handover.is_return ? take_back(&handover, conf)
				   : options_read(argc, argv, conf)) {
	case OPTIONS_RUN:
		result = recover_and_run(conf, &handover, argv);
		break;
	case OPTIONS_CHECK_STATE:
		result = state_check_rows(conf);
		break;
	case OPTIONS_CHECK:
		result = state_check_start(conf);
		break;
	case OPTIONS_SALVAGE:
		result = state_salvage(conf);
		break;
	case OPTIONS_BAD:
		result = DAEMON_MISUSED;
		break;
	case OPTIONS_PRINTED:
		/* A daemon of 0.2 omits --check, but its reload must fail too if it
		 * would split the cluster. */
		if (reload_is_checking())
			result = state_check_start(conf);
		break;
	case OPTIONS_HELPED:
		break;
	}
	conf_free(conf);
	if (handover.program >= 0 && result != DAEMON_STOPPED)
		handover_return(&handover, argv);
	log_flush();
	return (int)result;
}

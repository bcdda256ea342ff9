/* SPDX-License-Identifier: MIT */
#include "daemon/loop/driver.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include <event2/event.h>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/heap.h"
#include "base/mem.h"
#include "daemon/disk/recorder.h"
#include "daemon/loop/renaming.h"
#include "gossip/types.h"
#include "os/clock.h"
#include "os/log.h"
#include "seal/drop.h"
#include "seal/sealer.h"
#include "seal/session.h"
#include "wire/header.h"
#include "wire/limits.h"

/* The node gives up sooner where it knows the round trip, and handshakes that do not
 * finish are evicted when others need their place. */
#define CONNECT_TIMEOUT_US (20 * SECOND_US)
#define IDLE_TIMEOUT_US (15 * SECOND_US)

/* --- time ---
 *
 * The clock that nobody sets is the one that goes on while the host sleeps. */

struct now
driver_update_time(struct driver *driver)
{
	uint64_t mono_us = clock_us(CLOCK_BOOTTIME);

	/* One clock is enough for each of the requests in a turn. */
	if (driver->turns.began_us == 0)
		driver->wall_ahead_us = clock_us(CLOCK_REALTIME) - mono_us;
	driver->now = (struct now){
		.mono_us = mono_us,
		.wall_ms = (mono_us + driver->wall_ahead_us) / MS_US,
	};
	turns_begin(&driver->turns, mono_us);
	return driver->now;
}

static void
plan_tick(struct driver *driver)
{
	uint64_t deadline_us = node_deadline(driver->node);
	uint64_t now_us = clock_us(CLOCK_BOOTTIME);
	uint64_t wait_us = deadline_us > now_us ? deadline_us - now_us : 0;
	struct timeval wait = timeval_of(wait_us);

	if (deadline_us == DEADLINE_NONE)
		event_del(driver->timer);
	else
		event_add(driver->timer, &wait);
}

/* --- what the node wants done --- */

size_t
driver_seed_count(const struct driver *driver)
{
	const struct conf_seeds *seeds = &driver->conf->cluster.join;
	size_t count = 0;

	for (size_t i = 0; i < seeds->count; i++)
		count += !conf_seed_is_repeated(seeds, i);
	return count;
}

static void
resolve_seeds(struct driver *driver)
{
	const struct conf_seeds *seeds = &driver->conf->cluster.join;

	for (size_t i = 0; i < seeds->count; i++) {
		const char *seed = seeds->items[i];
		enum err err =
			conf_seed_is_repeated(seeds, i)
				? ERR_OK
				: resolver_ask(driver->resolver, seed, WIRE_PORT);

		if (err != ERR_OK)
			log_message(LOG_WARNING, "cannot resolve %s: %s", seed,
				err_text(err));
	}
}

static void
send_datagram(struct driver *driver, const struct address *to, struct bytes datagram)
{
	if (driver->sealer != NULL)
		sealer_send(driver->sealer, to, datagram, driver->now.mono_us);
	else
		udp_send(driver->udp, to, datagram);
}

static void
perform(struct driver *driver, const struct output *output)
{
	switch (output->kind) {
	case OUTPUT_DATAGRAM:
		send_datagram(driver, &output->address, output->bytes);
		break;
	case OUTPUT_STREAM_OPEN:
		tcp_connect(driver->tcp, &output->address, output->stream);
		break;
	case OUTPUT_STREAM_WAKE:
		tcp_wake(driver->tcp, output->stream);
		break;
	case OUTPUT_STREAM_CLOSE:
		tcp_close(driver->tcp, output->stream);
		break;
	case OUTPUT_RESOLVE:
		resolve_seeds(driver);
		break;
	case OUTPUT_IDENTITY:
		persistence_identify(&driver->persistence, output->bytes);
		break;
	case OUTPUT_NOTICE:
		if (output->notice.kind == NOTICE_LEAVE_DONE)
			event_base_loopexit(driver->base, NULL);
		else
			notices_log(
				&driver->notices, &output->notice, driver->now.mono_us);
		break;
	case OUTPUT_LOST:
		control_lost(driver->control, output->bytes);
		break;
	case OUTPUT_FLUSH:
		driver->wants_flush = true;
		break;
	}
}

static void
perform_all(struct driver *driver)
{
	const struct output *output;

	while ((output = node_take_output(driver->node)) != NULL)
		perform(driver, output);
}

/* Precedes the first read of a client. */
static void
finish_renaming(struct driver *driver)
{
	char *former = driver->persistence.former_name;

	if (former[0] == '\0' || !control_is_synced(driver->control))
		return;
	if (renaming_copy_maintenance(driver->node, former, driver->now)) {
		former[0] = '\0';
		driver->persistence.is_due = true;
	}
	perform_all(driver);
}

void
driver_flush(struct driver *driver)
{
	driver->has_outputs = false;
	node_flushed(driver->node, driver->persistence.state.flushed,
		driver->persistence.state.failing, driver->now);
	/* A new record is due until it is forwarded, and needs no tick for that. */
	perform_all(driver);
	/* What is due by now needs no turn of its own. */
	if (node_deadline(driver->node) <= driver->now.mono_us) {
		node_tick(driver->node, driver->now);
		perform_all(driver);
	}
	finish_renaming(driver);
	/* Before the disk threads wake up, and compete for the processor. */
	udp_flush(driver->udp);
	if (driver->wants_flush)
		persistence_hurry(&driver->persistence);
	driver->wants_flush = false;
	recorder_turn(driver->recorder, driver->now);
	persistence_turn(&driver->persistence, driver->now);
	plan_tick(driver);
	control_node_turned(driver->control);
}

void
driver_end_turn(struct driver *driver)
{
	if (driver->has_outputs)
		driver_flush(driver);
	if (driver->sealer != NULL)
		sealer_tick(driver->sealer, driver->now.mono_us);
	quorum_log_turn(&driver->quorum_log, driver->node, driver->now.mono_us);
	turns_end(&driver->turns, clock_us(CLOCK_BOOTTIME));
}

/* --- what comes in --- */

static void
on_timer(evutil_socket_t fd, short what, void *context)
{
	struct driver *driver = context;

	(void)fd;
	(void)what;
	driver_update_time(driver);
	driver_flush(driver);
}

static void
on_sealed(void *context, const struct address *to, struct bytes packet)
{
	struct driver *driver = context;

	udp_send(driver->udp, to, packet);
}

/* The restart may be a minute away, and the next packet may ask for a vote. */
static void
abstain_if_put_back(struct driver *driver)
{
	if (!driver->has_abstained && driver_was_put_back(driver)) {
		node_abstain(driver->node, driver->now);
		driver->has_abstained = true;
	}
}

static void
on_opened(void *context, const struct address *from, struct bytes datagram)
{
	struct driver *driver = context;

	abstain_if_put_back(driver);
	node_receive(driver->node, from, datagram, driver->now);
}

/* Whether a sealed packet has come, although nothing is sealed here. */
static bool
drop_sealed(struct driver *driver, const struct udp_datagram *packet)
{
	uint8_t type = packet->bytes.len > 0 ? packet->bytes.data[0] : 0;

	if (type < LEGACY_DATAGRAM)
		return false;
	if (type != LEGACY_PROBE)
		seal_drop(driver->drops, ERR_FOREIGN, &packet->peer);
	return true;
}

static void
on_datagrams(void *context, const struct udp_datagram *datagrams, size_t count)
{
	struct driver *driver = context;
	struct now now = driver_update_time(driver);

	persistence_defer(&driver->persistence, now);
	for (size_t i = 0; i < count; i++) {
		const struct udp_datagram *datagram = &datagrams[i];

		if (driver->sealer != NULL)
			sealer_receive(driver->sealer, &datagram->peer, datagram->bytes,
				now.mono_us);
		else if (!drop_sealed(driver, datagram))
			node_receive(
				driver->node, &datagram->peer, datagram->bytes, now);
	}
	abstain_if_put_back(driver);
	driver_flush(driver);
}

static bool
on_accepted(void *context, const struct address *from, uint32_t *ret_stream)
{
	struct driver *driver = context;
	enum err err = node_stream_accept(
		driver->node, from, driver_update_time(driver), ret_stream);

	/* The node may have closed another stream for this one. */
	driver->has_outputs = true;
	return err == ERR_OK;
}

static void
on_connected(void *context, uint32_t stream)
{
	struct driver *driver = context;

	node_stream_connected(driver->node, stream, driver_update_time(driver));
	driver->has_outputs = true;
}

static bool
on_received(void *context, uint32_t stream, struct bytes bytes)
{
	struct driver *driver = context;
	enum err err = node_stream_receive(
		driver->node, stream, bytes, driver_update_time(driver));

	driver->has_outputs = true;
	return err == ERR_OK;
}

static uint64_t
stream_time_us(void *context)
{
	(void)context;
	return clock_us(CLOCK_BOOTTIME);
}

static void
on_moved(void *context, uint32_t stream)
{
	(void)on_received(context, stream, bytes_of(NULL, 0));
}

static size_t
on_fill(void *context, uint32_t stream, uint8_t *data, size_t size)
{
	struct driver *driver = context;
	size_t len = node_stream_fill(driver->node, stream, data, size);

	driver->has_outputs = true;
	return len;
}

static void
on_closed(void *context, uint32_t stream)
{
	struct driver *driver = context;

	node_stream_closed(driver->node, stream, driver_update_time(driver));
	driver->has_outputs = true;
}

/* Seeds are resolved again and again, and only a change is worth a message. Also keeps
 * the outcome. */
static bool
is_told_of(const struct driver *driver, const char *name, bool is_unknown)
{
	const struct conf_seeds *seeds = &driver->conf->cluster.join;

	for (size_t i = 0; i < seeds->count; i++) {
		if (strcmp(seeds->items[i], name) == 0) {
			bool was_unknown = driver->seeds_unknown[i];

			driver->seeds_unknown[i] = is_unknown;
			return was_unknown == is_unknown;
		}
	}
	return false;
}

/* A host may have many addresses. The one that packets to a seed leave from is told to
 * others. */
static void
tell_route(struct driver *driver, const struct address *to)
{
	struct address source;

	if (udp_route(driver->udp, to, &source))
		node_route(driver->node, &source, driver_update_time(driver));
}

static void
on_resolved(void *context, const char *name, const struct address *addresses,
	size_t count, const char *why)
{
	struct driver *driver = context;

	if (!is_told_of(driver, name, count == 0) && count == 0)
		log_message(LOG_WARNING, "cannot resolve %s: %s; retrying", name, why);
	for (size_t i = 0; i < count; i++)
		tell_route(driver, &addresses[i]);
	node_seed(driver->node, addresses, count, driver_update_time(driver));
	driver->has_outputs = true;
}

/* A commit is done, or the disk refuses. */
static void
on_kept(void *context)
{
	struct driver *driver = context;

	driver_update_time(driver);
	driver_flush(driver);
	control_wake(driver->control);
}

/* --- opening and closing --- */

/* There are more peers than members, since some of them start again. */
static void
begin_to_seal(struct driver *driver, const struct settings *settings)
{
	if (driver->keyring == NULL)
		return;
	driver->sealer = sealer_new(&(struct sealer_settings){
		.keyring = driver->keyring,
		.drops = driver->drops,
		.header = {.version = WIRE_VERSION,
			.features = WIRE_FEATURES,
			.cluster = header_cluster(settings->cluster),
			.sender = settings->identity.start},
		.peer_count_max = 2 * settings->member_count_max,
		.hooks = {.send = on_sealed, .receive = on_opened, .context = driver},
	});
	sealer_go_on(driver->sealer, driver->packet_number);
}

static enum err
open_sockets(struct driver *driver, const struct conf *conf)
{
	static const struct tcp_handlers handlers = {
		.accepted = on_accepted,
		.connected = on_connected,
		.received = on_received,
		.moved = on_moved,
		.fill = on_fill,
		.closed = on_closed,
		.now_us = stream_time_us,
	};
	struct tcp_settings settings = {
		.connect_timeout_us = CONNECT_TIMEOUT_US,
		.idle_timeout_us = IDLE_TIMEOUT_US,
		/* A stream that is still closing counts here, but not in the node. */
		.stream_count_max = 2 * conf->settings.stream_count_max,
		.keyring = driver->keyring,
		.drops = driver->drops,
	};
	enum err err = udp_new(
		driver->base, &conf->node.bind, on_datagrams, driver, &driver->udp);

	if (err != ERR_OK)
		return err;
	/* UDP and TCP use one port, also when the system has chosen it. */
	settings.bind = conf->node.bind;
	settings.bind.address = udp_address(driver->udp);
	return tcp_new(driver->base, &settings, &handlers, driver, &driver->tcp);
}

enum err
driver_open(struct driver *driver, struct event_base *base, const struct conf *conf)
{
	char text[ENDPOINT_TEXT_SIZE];

	endpoint_format(&conf->node.bind, text);
	driver->base = base;
	driver->conf = conf;
	driver->seeds_unknown = mem_new_array(
		conf->cluster.join.count + 1, sizeof(*driver->seeds_unknown));
	driver->started_ms = driver_update_time(driver).wall_ms;
	driver->timer = evtimer_new(base, on_timer, driver);
	if (open_sockets(driver, conf) != ERR_OK) {
		log_message(LOG_ERR, "cannot listen on %s: %s%s", text, strerror(errno),
			errno == EADDRINUSE || errno == EACCES
				? "; choose another port with --bind or node.bind"
				: "");
		return ERR_IO;
	}
	if (!udp_is_attached(driver->udp)) {
		log_message(LOG_WARNING,
			"%s (node.bind) is not available on this host yet; other nodes "
			"are unreachable until it is",
			text);
	}
	if (resolver_new(base, on_resolved, driver, &driver->resolver) != ERR_OK) {
		log_message(LOG_ERR, "cannot start the resolver: %s", strerror(errno));
		return ERR_IO;
	}
	return ERR_OK;
}

struct address
driver_address(const struct driver *driver)
{
	/* Addresses for documentation (RFC 5737, RFC 3849), which only the default
	 * route leads to. */
	static const struct address elsewhere[] = {
		{.family = 4, .ip = {192, 0, 2, 1}, .port = 9},
		{.family = 6, .ip = {0x20, 0x01, 0x0d, 0xb8, [15] = 1}, .port = 9},
	};
	struct address address = udp_address(driver->udp);

	for (size_t i = 0; i < 2; i++)
		if (udp_route(driver->udp, &elsewhere[i], &address))
			return address;
	return (struct address){
		.family = 4, .ip = {127, 0, 0, 1}, .port = address.port};
}

enum err
driver_start(struct driver *driver, const struct settings *settings)
{
	struct now now = driver_update_time(driver);
	enum err err;

	driver->persistence.changed = on_kept;
	driver->persistence.context = driver;
	driver->node = node_new(settings, now);
	begin_to_seal(driver, settings);
	driver->has_outputs = true;
	driver->recorder = recorder_new(&driver->persistence, driver->node);
	err = persistence_start(&driver->persistence, driver->base, driver->node, now);
	if (err == ERR_OK)
		recorder_start(driver->recorder, driver->base);
	node_listening(driver->node, driver_update_time(driver));
	/* What is done before the loop runs keeps nobody waiting: it does not count. */
	driver->turns = (struct turns){0};
	notices_init(&driver->notices);
	quorum_log_init(&driver->quorum_log);
	return err;
}

bool
driver_was_put_back(const struct driver *driver)
{
	return driver->sealer != NULL && sealer_was_put_back(driver->sealer);
}

uint64_t
driver_packet_number(const struct driver *driver)
{
	return driver->sealer != NULL ? sealer_number(driver->sealer) : 0;
}

void
driver_close(struct driver *driver)
{
	/* This takes long with many keys. With its port closed, a seed that reloads
	 * would look absent. */
	node_free(driver->node);
	resolver_free(driver->resolver);
	free(driver->seeds_unknown);
	tcp_free(driver->tcp);
	udp_free(driver->udp);
	sealer_free(driver->sealer);
	if (driver->timer != NULL)
		event_free(driver->timer);
}

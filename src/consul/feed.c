/* SPDX-License-Identifier: MIT */
#include "consul/feed.h"

#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <event2/event.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "os/log.h"
#include "os/service.h"
#include "service/format/isolation.h"
#include "service/format/registry.h"

#define TICK_US SECOND_US

/* Long enough to collect the entries of a host that has died, with its new state. */
#define COLLECT_US (50 * MS_US)

/* After a restart of the daemon, local registrars take up to a second to reconnect. */
#define RETURN_US (1500 * MS_US)

static void
schedule(struct event *timer, uint64_t delay_us)
{
	struct timeval delay = timeval_of(delay_us);

	event_add(timer, &delay);
}

/* --- keys --- */

static void
on_key(void *context, const struct rumor_change *change)
{
	struct feed *feed = context;
	const char *key = NULL;

	if (change->kind == RUMOR_READY) {
		feed->has_keys = true;
	} else {
		key = change->key + strlen(feed->settings->root);
		/* The root itself has no name in Consul. */
		if (key[0] == '\0')
			return;
		if (change->kind == RUMOR_GONE)
			mirror_delete(&feed->mirror, key);
		else
			mirror_set(&feed->mirror, key,
				bytes_of(change->value, change->value_len),
				change->version);
		mirror_set_ephemeral(
			&feed->mirror, key, field_is_true(change->object, "ephemeral"));
	}
	feed->listener.on_key(feed->listener.context, key);
}

void
feed_end_renewal(struct feed *feed, const char *key,
	const struct mirror_renewal *renewal, const char *written)
{
	if (mirror_end_renewal(&feed->mirror, key, renewal, written))
		feed->listener.on_key(feed->listener.context, key);
}

/* --- the catalog --- */

static void
publish(struct feed *feed)
{
	if (!subscription_is_listed(&feed->services))
		return;
	catalog_publish(&feed->catalog);

	const char *message = isolation_describe_change(&feed->catalog.isolation);
	uint64_t due_ms = feed->catalog.isolation.due_ms;
	uint64_t now_ms = clock_boot_ms();

	if (message != NULL)
		log_message(LOG_WARNING, "%s", message);
	if (due_ms != 0)
		schedule(
			feed->publish, due_ms > now_ms ? (due_ms - now_ms) * MS_US : 0);
	feed->has_catalog = true;
	feed->listener.on_catalog(feed->listener.context);
}

/* Keeping an instance depends on a list that is newer than its removal. */
static void
on_member_list(void *context, const struct rumor_response *response)
{
	struct feed *feed = context;
	struct catalog *catalog = &feed->catalog;

	if (response->result != RUMOR_OK) {
		schedule(feed->publish, TICK_US);
	} else if (subscription_is_listed(&feed->services)) {
		isolation_update(&catalog->isolation, catalog->items, response->object,
			clock_boot_ms());
		publish(feed);
	}
}

static void
on_publish(evutil_socket_t, short, void *context)
{
	struct feed *feed = context;
	const struct rumor_request request = {
		.method = "member.list", .handler = on_member_list, .context = feed};

	feed->is_publish_due = false;
	if (isolation_is_idle(&feed->catalog.isolation))
		publish(feed);
	else if (rumor_call_async(feed->services.rumor, &request, NULL) != RUMOR_OK)
		schedule(feed->publish, TICK_US);
}

static void
note_catalog_change(struct feed *feed, const struct rumor_change *change)
{
	if (change->kind == RUMOR_READY && feed->has_catalog)
		schedule(feed->publish, RETURN_US);
	else if (!feed->is_publish_due)
		schedule(feed->publish, COLLECT_US);
	feed->is_publish_due = true;
}

static void
on_service(void *context, const struct rumor_change *change)
{
	struct feed *feed = context;
	const char *problem = NULL;

	if (change->kind == RUMOR_SET)
		problem = catalog_set_key(&feed->catalog, change->key,
			bytes_of(change->value, change->value_len));
	else if (change->kind == RUMOR_GONE)
		catalog_delete_key(&feed->catalog, change->key);
	else
		isolation_note_restart(&feed->catalog.isolation);
	if (problem != NULL)
		log_message(LOG_WARNING, "skipping %s: %s", change->key, problem);
	note_catalog_change(feed, change);
}

static void
on_member(void *context, const struct rumor_change *change)
{
	struct feed *feed = context;

	if (change->kind == RUMOR_SET)
		catalog_set_member(&feed->catalog, change->object);
	else if (change->kind == RUMOR_GONE)
		catalog_delete_member(&feed->catalog, change->object);
	note_catalog_change(feed, change);
}

/* --- problems --- */

static void
on_denial(void *context)
{
	struct feed *feed = context;

	feed->listener.on_key(feed->listener.context, NULL);
	feed->listener.on_catalog(feed->listener.context);
}

/* Ignores numbers, such as the age of the state. */
static bool
is_same_message(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, "0123456789");
		b += strspn(b, "0123456789");
		if (*a != *b || *a == '\0')
			return *a == *b;
	}
}

static void
log_problem(struct feed *feed)
{
	const char *problem = feed->is_hung ? "rumord does not respond"
					    : subscription_problem(&feed->keys);

	if (problem == NULL)
		problem = subscription_problem(&feed->services);
	if (problem == NULL ? feed->logged == NULL
			    : feed->logged != NULL &&
				      is_same_message(problem, feed->logged))
		return;
	if (problem != NULL)
		log_message(LOG_WARNING, "not up to date: %s", problem);
	else
		log_message(LOG_INFO, "up to date");
	service_status(problem != NULL ? problem : "listening");
	free(feed->logged);
	feed->logged = problem != NULL ? mem_copy_string(problem) : NULL;
}

/* --- the status --- */

static void
on_status(void *context, const struct rumor_response *response)
{
	struct feed *feed = context;
	bool is_first = feed->node == NULL;

	feed->is_status_pending = false;
	feed->is_hung = response->result == RUMOR_TIMEOUT;
	feed->has_quorum =
		field_is_true(json_object_get(response->object, "quorum"), "available");
	if (feed->has_quorum &&
		(feed->keys.is_denied || subscription_problem(&feed->keys) == NULL))
		feed->contact_us = clock_us(CLOCK_MONOTONIC);
	if (response->result != RUMOR_OK)
		return;
	json_decref(feed->node);
	feed->node = json_incref(json_object_get(response->object, "node"));
	if (is_first)
		feed->listener.on_catalog(feed->listener.context);
}

static void
request_status(struct feed *feed)
{
	const struct rumor_request request = {
		.method = "cluster.status", .handler = on_status, .context = feed};

	if (!feed->is_status_pending)
		feed->is_status_pending =
			rumor_call_async(feed->keys.rumor, &request, NULL) == RUMOR_OK;
}

static void
on_tick(evutil_socket_t fd, short what, void *context)
{
	(void)fd;
	(void)what;
	log_problem(context);
	request_status(context);
}

void
feed_init(struct feed *feed, struct event_base *base,
	const struct consul_settings *settings, struct feed_listener listener)
{
	*feed = (struct feed){
		.settings = settings,
		.listener = listener,
		.contact_us = clock_us(CLOCK_MONOTONIC),
	};
	mirror_init(&feed->mirror, settings->first_index);
	catalog_init(
		&feed->catalog, settings->keep_when_isolated_ms, settings->first_index);
	subscription_init(&feed->keys, base, settings->socket_path, on_denial, feed);
	subscription_init(
		&feed->services, base, settings->socket_path, on_denial, feed);
	feed->tick = event_new(base, -1, EV_PERSIST, on_tick, feed);
	feed->publish = evtimer_new(base, on_publish, feed);
	schedule(feed->tick, TICK_US);
	request_status(feed);
	subscription_watch(&feed->keys, settings->root, on_key);
	subscription_watch(&feed->services, SERVICE_ROOT, on_service);
	subscription_watch(&feed->services, NULL, on_member);
}

void
feed_fini(struct feed *feed)
{
	event_free(feed->tick);
	event_free(feed->publish);
	subscription_fini(&feed->keys);
	subscription_fini(&feed->services);
	mirror_fini(&feed->mirror);
	catalog_fini(&feed->catalog);
	json_decref(feed->node);
	free(feed->logged);
}

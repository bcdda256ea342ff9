/* SPDX-License-Identifier: MIT */
#include "web/service_scrape.h"

#include <stdlib.h>

#include <jansson.h>

#include "client/rumor.h"
#include "format/member_states.h"
#include "http/channel.h"
#include "service/format/registry.h"

void
service_scrape_clear(struct service_scrape *scrape)
{
	if (scrape->is_running)
		free(service_metrics_finish(&scrape->metrics));
	free(scrape->text);
	*scrape = (struct service_scrape){0};
}

static void
on_members(void *context, const struct rumor_response *response)
{
	struct service_scrape *scrape = context;

	member_states_add(scrape->metrics.member_states,
		json_object_get(response->object, "items"));
}

static void
on_item(void *context, const char *method, const json_t *params)
{
	struct service_scrape *scrape = context;

	(void)method;
	service_metrics_add(&scrape->metrics, params);
}

static void
on_listed(void *context, const struct rumor_response *response)
{
	struct service_scrape *scrape = context;

	if (response->result != RUMOR_OK) {
		service_scrape_clear(scrape);
		return;
	}
	free(scrape->text);
	scrape->text = service_metrics_finish(&scrape->metrics);
	scrape->is_running = false;
}

void
service_scrape_start(struct service_scrape *scrape, struct channel *channel)
{
	if (scrape->is_running)
		return;
	scrape->is_running = true;
	service_metrics_init(&scrape->metrics);
	channel_call(channel, (struct rumor_request){.method = "member.list",
				      .handler = on_members,
				      .context = scrape});
	channel_call(channel,
		(struct rumor_request){.method = "kv.list",
			.params = json_pack("{ss sb si}", "prefix", SERVICE_ROOT,
				"stream", 1, "timeout_ms", CHANNEL_NO_WAIT_MS),
			.handler = on_listed,
			.notification_handler = on_item,
			.context = scrape});
}

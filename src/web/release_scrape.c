/* SPDX-License-Identifier: MIT */
#include "web/release_scrape.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/member_states.h"
#include "http/channel.h"
#include "release/format/follower_report.h"
#include "release/format/layout.h"

#define FOLLOWERS "rumord_release_followers"
#define ABANDONED "rumord_release_abandoned"
#define INCOMPLETE "rumord_release_metrics_incomplete"
#define GAUGE(name, help) "# HELP " name " " help "\n# TYPE " name " gauge\n"

/* --- writing; the name of a release needs no escapes --- */

static void
write_followers(FILE *stream, const json_t *release, const json_t *member_states)
{
	const json_t *followers = json_object_get(release, "followers");

	for (enum follower_status status = 0;
		followers != NULL && status <= FOLLOWER_OFF; status++) {
		size_t count = 0;

		for (size_t i = 0; i < json_array_size(followers); i++) {
			const json_t *follower = json_array_get(followers, i);
			const char *state = field_text(follower, "state");
			const char *node = field_text(follower, "node");

			if (strcmp(state, "stopped") == 0 &&
				!member_state_is_live(field_text(member_states, node)))
				state = "off";
			count += strcmp(state, follower_status_name(status)) == 0;
		}
		fprintf(stream, FOLLOWERS "{release=\"%s\",state=\"%s\"} %zu\n",
			field_text(release, "name"), follower_status_name(status),
			count);
	}
}

static void
write_releases(FILE *stream, const json_t *releases, const json_t *member_states)
{
	size_t i;
	json_t *release;

	fprintf(stream, GAUGE(FOLLOWERS, "Followers of a release, by state."));
	json_array_foreach(releases, i, release)
	{
		write_followers(stream, release, member_states);
	}
	fprintf(stream, GAUGE(ABANDONED, "Whether a rollout has lost its pusher."));
	json_array_foreach(releases, i, release)
	{
		if (json_object_get(release, "abandoned") != NULL ||
			strcmp(field_text(release, "state"), "rollout") != 0)
			fprintf(stream, ABANDONED "{release=\"%s\"} %d\n",
				field_text(release, "name"),
				field_is_true(release, "abandoned"));
	}
}

static char *
format_metrics(const struct release_scrape *scrape)
{
	json_auto_t *releases = release_table_summary(&scrape->table);
	size_t count = json_array_size(releases);
	bool is_incomplete = scrape->is_incomplete || scrape->table.is_truncated ||
			     count > RELEASE_COUNT_MAX;
	char *text;
	size_t len;
	FILE *stream = mem_open_stream(&text, &len);

	if (is_incomplete || count > 0)
		fprintf(stream,
			GAUGE(INCOMPLETE, "Whether releases could not be counted.")
				INCOMPLETE " %d\n",
			is_incomplete);
	if (!is_incomplete && count > 0)
		write_releases(stream, releases, scrape->member_states);
	(void)fclose(stream);
	return text;
}

/* --- reading --- */

void
release_scrape_clear(struct release_scrape *scrape)
{
	release_table_fini(&scrape->table);
	json_decref(scrape->member_states);
	free(scrape->text);
	*scrape = (struct release_scrape){0};
}

static void
on_item(void *context, const char *method, const json_t *item)
{
	struct release_scrape *scrape = context;
	const char *key = field_text(item, "key");

	(void)method;
	if (release_item_exists(item) &&
		release_entry_kind(key) != RELEASE_ENTRY_BUNDLE)
		release_table_add(&scrape->table, key);
}

static void
call(struct release_scrape *scrape, const char *method, json_t *params,
	rumor_response_handler handler)
{
	channel_call(scrape->channel, (struct rumor_request){.method = method,
					      .params = params,
					      .handler = handler,
					      .notification_handler = on_item,
					      .context = scrape});
}

static void
note_gaps(void *context, const struct rumor_response *response)
{
	struct release_scrape *scrape = context;

	if (response->result != RUMOR_OK)
		scrape->is_incomplete = true;
}

static void
on_value(void *context, const struct rumor_response *response)
{
	struct release_scrape *scrape = context;

	note_gaps(scrape, response);
	release_table_take(&scrape->table, response->object);
}

static void
on_members(void *context, const struct rumor_response *response)
{
	struct release_scrape *scrape = context;

	note_gaps(scrape, response);
	member_states_add(
		scrape->member_states, json_object_get(response->object, "items"));

	char *text = format_metrics(scrape);

	release_scrape_clear(scrape);
	scrape->text = text;
}

static void
on_listed(void *context, const struct rumor_response *response)
{
	struct release_scrape *scrape = context;
	const char *key;
	json_t *value;

	note_gaps(scrape, response);
	json_object_foreach(scrape->table.values, key, value)
	{
		call(scrape, "kv.list", release_table_query(key), on_value);
	}
	call(scrape, "member.list", NULL, on_members);
}

static void
list_keys(struct release_scrape *scrape, const char *prefix,
	rumor_response_handler handler)
{
	call(scrape, "kv.list",
		json_pack("{ss sb sb sb si}", "prefix", prefix, "keys_only", 1,
			"stream", 1, "all", prefix[0] == '@', "timeout_ms",
			CHANNEL_NO_WAIT_MS),
		handler);
}

void
release_scrape_start(struct release_scrape *scrape, struct channel *channel)
{
	if (scrape->channel != NULL)
		return;
	scrape->channel = channel;
	release_table_init(&scrape->table);
	scrape->member_states = json_object();
	list_keys(scrape, RELEASE_ROOT, note_gaps);
	list_keys(scrape, FOLLOWING_ROOT, note_gaps);
	list_keys(scrape, "@", on_listed);
}

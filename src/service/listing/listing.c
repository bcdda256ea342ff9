/* SPDX-License-Identifier: MIT */
#include "service/listing/listing.h"

#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/line_separator.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "service/format/instance.h"
#include "service/format/isolation.h"
#include "service/format/registry.h"
#include "service/listing/zone.h"

/* --- formats --- */

static void
write_tags(const json_t *instance, FILE *stream)
{
	const json_t *tags = json_object_get(instance, "tags");

	for (size_t i = 0; i < json_array_size(tags); i++)
		fprintf(stream, "%s%s", i > 0 ? "," : "",
			json_string_value(json_array_get(tags, i)));
}

static void
write_text(const json_t *instances, const char *domain, FILE *stream)
{
	char target[ADDRESS_TEXT_SIZE];

	(void)domain;
	for (size_t i = 0; i < json_array_size(instances); i++) {
		const json_t *instance = json_array_get(instances, i);

		fprintf(stream, "%s\t%s\t%s\t", field_text(instance, "name"),
			instance_format_target(instance, target),
			field_text(instance, "node"));
		write_tags(instance, stream);
		/* Shells and awk would skip an empty column. */
		if (field_string(instance, "state") != NULL)
			fprintf(stream, "%s\t%s\t%s",
				json_array_size(json_object_get(instance, "tags")) == 0
					? "-"
					: "",
				field_text(instance, "state"),
				field_text(instance, "reason"));
		fprintf(stream, "\n");
	}
}

static void
write_json(const json_t *instances, const char *domain, FILE *stream)
{
	(void)domain;
	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_dump_callback(json_array_get(instances, i), line_separator_write,
			stream, JSON_COMPACT);
		fprintf(stream, "\n");
	}
}

/* Takes over the line. */
static void
write_once(json_t *written, char *line, FILE *stream)
{
	if (json_object_get(written, line) == NULL)
		fprintf(stream, "%s\n", line);
	json_object_set_new(written, line, json_true());
	free(line);
}

static void
write_hosts(const json_t *instances, const char *domain, FILE *stream)
{
	json_auto_t *written = json_object();

	for (size_t i = 0; i < json_array_size(instances); i++) {
		const json_t *instance = json_array_get(instances, i);
		const json_t *tags = json_object_get(instance, "tags");
		const char *address = field_text(instance, "address");
		const char *name = field_text(instance, "name");

		write_once(
			written, mem_format("%s %s.%s", address, name, domain), stream);
		for (size_t j = 0; j < json_array_size(tags); j++) {
			const char *tag = json_string_value(json_array_get(tags, j));

			if (instance_is_label(tag))
				write_once(written,
					mem_format("%s %s.%s.%s", address, tag, name,
						domain),
					stream);
		}
	}
}

/* Tags and the state are meta labels, so that a change does not start new time series.
 */
static void
write_prometheus(const json_t *instances, const char *domain, FILE *stream)
{
	char target[ADDRESS_TEXT_SIZE];

	(void)domain;
	fprintf(stream, "[");
	for (size_t i = 0; i < json_array_size(instances); i++) {
		const json_t *instance = json_array_get(instances, i);

		fprintf(stream,
			"%s\n{\"targets\":[\"%s\"],\"labels\":{\"service\":\"%s\","
			"\"host\":\"%s\",\"__meta_rumor_tags\":\",",
			i > 0 ? "," : "", instance_format_target(instance, target),
			field_text(instance, "name"), field_text(instance, "node"));
		write_tags(instance, stream);
		fprintf(stream, ",\"");
		if (field_string(instance, "state") != NULL)
			fprintf(stream, ",\"__meta_rumor_state\":\"%s\"",
				field_text(instance, "state"));
		fprintf(stream, "}}");
	}
	fprintf(stream, "%s]\n", json_array_size(instances) > 0 ? "\n" : "");
}

const struct listing_format listing_formats[] = {
	{"text", .write = write_text},
	{"json", .write = write_json},
	{"hosts", write_hosts, .is_dns = true},
	{"zone", zone_write_records, zone_complete, .is_dns = true},
	{"prometheus", .write = write_prometheus},
	{0},
};

/* --- entries --- */

void
listing_init(struct listing *listing, const struct invocation *invocation)
{
	listing->items = json_object();
	listing->member_states = json_object();
	isolation_init(
		&listing->isolation, invocation_number(invocation, "keep_ms",
					     listing->has_all ? 0 : ISOLATION_KEEP_MS));
}

void
listing_fini(struct listing *listing)
{
	json_decref(listing->items);
	json_decref(listing->member_states);
	isolation_fini(&listing->isolation);
}

static bool
has_tags(const json_t *instance, const json_t *tags)
{
	for (size_t i = 0; i < json_array_size(tags); i++)
		if (!instance_has_tag(instance, json_array_get(tags, i)))
			return false;
	return true;
}

static bool
is_selected(const struct listing *listing, const json_t *item)
{
	return registry_kind_of(item) == REGISTRY_MAINTENANCE ||
	       has_tags(item, listing->tags);
}

void
listing_add_prefixes(struct listing *listing, struct rumor *rumor)
{
	json_auto_t *answer = NULL;

	if (listing->has_all && strcmp(listing->prefixes[0], SERVICE_ROOT) != 0 &&
		daemon_try(rumor, "kv.list",
			json_pack("{ss si}", "prefix", DISABLED_NODES_ROOT, "limit", 1),
			&answer) != RUMOR_DENIED)
		listing->prefixes[listing->prefix_count++] = DISABLED_NODES_ROOT;
}

void
listing_put(struct listing *listing, const char *key, struct bytes value)
{
	const char *problem;
	json_auto_t *item = registry_decode(key, value, &problem);

	if (problem != NULL)
		report_note("skipping %s: %s", key, problem);
	if (item != NULL && is_selected(listing, item))
		json_object_set(listing->items, key, item);
	else
		listing_remove(listing, key);
}

void
listing_remove(struct listing *listing, const char *key)
{
	json_object_del(listing->items, key);
}

enum rumor_result
listing_update_kept(struct listing *listing, struct rumor *rumor)
{
	json_auto_t *members = nullptr;

	listing->isolation.due_ms = 0;
	if (isolation_is_idle(&listing->isolation))
		return RUMOR_OK;

	enum rumor_result result = rumor_call(rumor, "member.list", nullptr, &members);

	if (result == RUMOR_OK)
		isolation_update(
			&listing->isolation, listing->items, members, loop_now());
	return result;
}

enum rumor_result
listing_check_reach(const struct listing *listing, const struct invocation *invocation)
{
	if (!listing->isolation.is_cut_off ||
		invocation_has(invocation, "keep-when-isolated"))
		return RUMOR_OK;
	return report(RUMOR_TIMEOUT, "this node reaches no majority of its cluster, so "
				     "it may lack instances; see rumor status, or add "
				     "--keep-when-isolated 0s to accept that");
}

json_t *
listing_entries(const struct listing *listing)
{
	json_t *entries = json_copy(listing->isolation.kept);
	const char *key;
	json_t *item;

	json_object_foreach(listing->items, key, item)
	{
		if (registry_kind_of(item) == REGISTRY_ENTRY)
			json_object_set_nocheck(entries, key, item);
	}
	return entries;
}

static json_t *
select_instances(const struct listing *listing)
{
	if (listing->has_all)
		return registry_instances(listing->items, listing->member_states);

	json_auto_t *entries = listing_entries(listing);

	return instances_sort(entries);
}

char *
listing_render(struct listing *listing, const char *former)
{
	const struct listing_format *format = listing->format;
	json_auto_t *instances = select_instances(listing);
	char *written = NULL;
	size_t len = 0;
	FILE *stream = mem_open_stream(&written, &len);

	listing->count = json_array_size(instances);
	format->write(instances, listing->domain, stream);
	(void)fclose(stream);
	if (format->complete == NULL)
		return written;

	char *text = format->complete(written, listing->domain, former);

	free(written);
	return text;
}

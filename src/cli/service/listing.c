/* SPDX-License-Identifier: MIT */
#include "cli/service/listing.h"

#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/instance.h"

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
		fprintf(stream, "\n");
	}
}

static void
write_json(const json_t *instances, const char *domain, FILE *stream)
{
	(void)domain;
	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_dumpf(json_array_get(instances, i), stream, JSON_COMPACT);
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
	json_t *written = json_object();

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
	json_decref(written);
}

/* Tags are a meta label, so that changing one does not start new time series. */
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
		fprintf(stream, ",\"}}");
	}
	fprintf(stream, "%s]\n", json_array_size(instances) > 0 ? "\n" : "");
}

const struct listing_format listing_formats[] = {
	{"text", write_text},
	{"json", write_json},
	{"hosts", write_hosts},
	{"prometheus", write_prometheus},
	{NULL, NULL},
};

/* --- entries --- */

static bool
has_tags(const json_t *instance, const json_t *tags)
{
	for (size_t i = 0; i < json_array_size(tags); i++)
		if (!instance_has_tag(instance, json_array_get(tags, i)))
			return false;
	return true;
}

void
listing_put(struct listing *listing, const char *key, struct bytes value)
{
	const char *problem;
	json_t *instance = instance_decode(key, value, &problem);

	if (problem != NULL)
		report(RUMOR_OK, "skipping %s: %s", key, problem);
	if (instance != NULL && has_tags(instance, listing->tags))
		json_object_set(listing->entries, key, instance);
	else
		listing_remove(listing, key);
	json_decref(instance);
}

void
listing_remove(struct listing *listing, const char *key)
{
	json_object_del(listing->entries, key);
}

char *
listing_render(const struct listing *listing)
{
	json_t *instances = instances_sort(listing->entries);
	char *text = NULL;
	size_t len = 0;
	FILE *stream = mem_open_stream(&text, &len);

	listing->format->write(instances, listing->domain, stream);
	json_decref(instances);
	(void)fclose(stream);
	return text;
}

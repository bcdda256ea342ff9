/* SPDX-License-Identifier: MIT */
#include "service/format/service_metrics.h"

#include <stdbool.h>
#include <stdcountof.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "format/field.h"
#include "service/format/registry.h"

#define METRIC "rumord_service_instances"

static const char *const states[] = {"passing", "failing", "disabled", "unreachable"};

void
service_metrics_init(struct service_metrics *metrics)
{
	*metrics = (struct service_metrics){
		.member_states = json_object(),
		.nodes = json_object(),
		.items = json_object(),
	};
	metrics->stream = mem_open_stream(&metrics->text, &metrics->len);
}

static const char *
current_service(const struct service_metrics *metrics)
{
	return field_text(
		json_object_iter_value(json_object_iter(metrics->items)), "name");
}

static size_t
count_state(const json_t *instances, const char *state)
{
	size_t count = 0;

	for (size_t i = 0; i < json_array_size(instances); i++)
		count += strcmp(field_text(json_array_get(instances, i), "state"),
				 state) == 0;
	return count;
}

/* Every host exports every service, so only "passing" has a series when it is 0. */
static void
write_service(struct service_metrics *metrics)
{
	json_object_update(metrics->items, metrics->nodes);

	json_auto_t *instances =
		registry_instances(metrics->items, metrics->member_states);
	bool is_registered = json_array_size(instances) > 0;

	(void)fflush(metrics->stream);
	if (is_registered && metrics->len == 0)
		fprintf(metrics->stream,
			"# HELP " METRIC
			" Registered instances of a service, by state.\n"
			"# TYPE " METRIC " gauge\n");
	for (size_t i = 0; is_registered && i < countof(states); i++) {
		size_t count = count_state(instances, states[i]);

		if (count > 0 || i == 0)
			fprintf(metrics->stream,
				METRIC "{service=\"%s\",state=\"%s\"} %zu\n",
				current_service(metrics), states[i], count);
	}
	json_object_clear(metrics->items);
}

void
service_metrics_add(struct service_metrics *metrics, const json_t *listed)
{
	const char *key = field_text(listed, "key");
	const char *problem;
	json_t *item = registry_decode(
		key, bytes_of_string(field_text(listed, "value")), &problem);

	if (item == NULL)
		return;
	if (field_string(item, "name") == NULL) {
		json_object_set_new(metrics->nodes, key, item);
		return;
	}
	if (strcmp(field_text(item, "name"), current_service(metrics)) != 0)
		write_service(metrics);
	json_object_set_new(metrics->items, key, item);
}

char *
service_metrics_finish(struct service_metrics *metrics)
{
	write_service(metrics);
	(void)fclose(metrics->stream);
	json_decref(metrics->items);
	json_decref(metrics->nodes);
	json_decref(metrics->member_states);
	return metrics->text;
}

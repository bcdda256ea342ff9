/* SPDX-License-Identifier: MIT */
#include "release/follow/presence.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/printable.h"
#include "cli/run/events.h"
#include "cli/run/loop.h"
#include "format/field.h"
#include "release/bundle/hashing.h"
#include "release/format/layout.h"

#define LAZY_MS 1000

/* A host that has shut down is forgotten after an hour, and its facts with it. */
#define REGISTRATION_MS (UINT64_C(30) * 24 * 3600 * 1000)

void
presence_init(struct presence *presence, struct invocation *invocation,
	const char *name, const char *directory)
{
	char *absolute = realpath(directory, NULL);
	char host[HOST_NAME_MAX + 1] = "";
	char unique[EVENT_ID_SIZE];

	*presence = (struct presence){
		.invocation = invocation,
		.name = name,
		.directory = printable_string(absolute != NULL ? absolute : directory),
	};
	free(absolute);
	/* Containers that share a daemon may use the same path. */
	gethostname(host, sizeof(host) - 1);

	char *place = mem_format("%s:%s", host, presence->directory);

	snprintf(presence->id, sizeof(presence->id), SHA256_SHORT,
		sha256_compute(bytes_of_string(place)).hex);
	free(place);
	event_make_id(unique);
	snprintf(presence->instance, sizeof(presence->instance), "%.16s",
		sha256_compute(bytes_of_string(unique)).hex);
}

void
presence_fini(struct presence *presence)
{
	free(presence->directory);
	free(presence->node);
	json_decref(presence->fact);
}

static char *
presence_key(const struct presence *presence, const char *id)
{
	return mem_format(
		FOLLOWING_ROOT "%s/%s/%s", presence->name, presence->node, id);
}

/* Takes over the key. */
static enum rumor_result
write_key(const struct presence *presence, char *key, const char *value,
	struct rumor_write write)
{
	write.key = key;
	write.value = value;
	write.value_len = strlen(value);

	enum rumor_result result = rumor_set(presence->invocation->rumor, &write, NULL);

	free(key);
	return result;
}

/* A report for the same directory under an earlier host name would be listed as a
 * stopped follower for ever. */
static bool
remove_predecessor(void *context, const char *key, const void *value, size_t len,
	const char *version)
{
	const struct presence *presence = context;
	struct rumor *rumor = presence->invocation->rumor;
	const char *id = strrchr(key, '/') + 1;
	json_t *document = layout_parse(bytes_of(value, len));
	char *other = presence_key(presence, id);
	void *instance = NULL;
	size_t instance_len;

	if (strcmp(id, presence->id) != 0 &&
		strcmp(field_text(document, "directory"), presence->directory) == 0 &&
		rumor_get(rumor, other, &instance, &instance_len, NULL) ==
			RUMOR_NEGATIVE)
		rumor_delete(rumor, key, version);
	free(instance);
	free(other);
	json_decref(document);
	return true;
}

static void
set_node(struct presence *presence, const char *node)
{
	struct rumor *rumor = presence->invocation->rumor;
	char *prefix = mem_format("@%s/" RELEASE_ROOT "%s/", node, presence->name);

	if (presence->node != NULL) {
		char *former = presence_key(presence, presence->id);

		rumor_delete(rumor, former, NULL);
		free(former);
	}
	free(presence->node);
	presence->node = mem_copy_string(node);
	rumor_list(rumor, prefix, remove_predecessor, presence);
	free(prefix);
}

enum rumor_result
presence_announce(struct presence *presence)
{
	json_t *info = NULL;
	enum rumor_result result =
		rumor_call(presence->invocation->rumor, "server.info", NULL, &info);

	if (result != RUMOR_OK)
		return result;
	if (presence->node == NULL ||
		strcmp(presence->node, field_text(info, "node")) != 0)
		set_node(presence, field_text(info, "node"));
	json_decref(info);
	presence->publish_ms = presence->fact != NULL ? loop_now() : 0;
	result = write_key(presence, presence_key(presence, presence->id),
		presence->instance, (struct rumor_write){.ephemeral = true});
	if (result != RUMOR_OK)
		return result;
	return write_key(presence,
		mem_format(FOLLOWING_ROOT "%s/%s", presence->name, presence->node), "",
		(struct rumor_write){.ttl_ms = REGISTRATION_MS});
}

bool
presence_set_report(
	struct presence *presence, struct follower_report fact, bool can_wait)
{
	fact.instance = presence->instance;
	fact.directory = presence->directory;

	json_t *document = follower_report_encode(&fact);
	bool is_new = !json_equal(document, presence->fact);

	json_object_set(presence->fact, "serial", json_object_get(document, "serial"));
	if (is_new && (!can_wait || !json_equal(document, presence->fact)))
		presence->publish_ms = loop_now();
	else if (is_new && presence->publish_ms == 0)
		presence->publish_ms = loop_now() + LAZY_MS;
	json_decref(presence->fact);
	presence->fact = document;
	return is_new;
}

enum rumor_result
presence_publish(struct presence *presence)
{
	if (presence->publish_ms == 0 || presence->publish_ms > loop_now())
		return RUMOR_OK;

	char *text = json_dumps(presence->fact, JSON_COMPACT);
	enum rumor_result result = write_key(presence,
		mem_format("@self/" RELEASE_ROOT "%s/%s", presence->name, presence->id),
		text, (struct rumor_write){0});

	presence->publish_ms = 0;
	free(text);
	return result;
}

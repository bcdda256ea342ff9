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

/* Whether a key may remain that another attempt could delete. */
static bool
needs_retry(enum rumor_result result)
{
	return result != RUMOR_OK && result != RUMOR_NEGATIVE &&
	       result != RUMOR_CONFLICT && result != RUMOR_DENIED;
}

/* A report for the same directory under an earlier host name would be listed as a
 * stopped follower for ever. */
static bool
remove_predecessor(void *context, const char *key, const void *value, size_t len,
	const char *version)
{
	struct presence *presence = context;
	struct rumor *rumor = presence->invocation->rumor;
	const char *id = strrchr(key, '/') + 1;
	json_auto_t *document = layout_parse(bytes_of(value, len));

	if (strcmp(id, presence->id) == 0 ||
		strcmp(field_text(document, "directory"), presence->directory) != 0)
		return true;

	char *other = presence_key(presence, id);
	void *instance = NULL;
	size_t instance_len;
	enum rumor_result result =
		rumor_get(rumor, other, &instance, &instance_len, NULL);

	if (result == RUMOR_NEGATIVE)
		result = rumor_delete(rumor, key, version);
	presence->may_have_predecessor |= needs_retry(result);
	free(instance);
	free(other);
	return true;
}

static void
remove_predecessors(struct presence *presence)
{
	char *prefix =
		mem_format("@%s/" RELEASE_ROOT "%s/", presence->node, presence->name);

	presence->may_have_predecessor = false;
	if (needs_retry(rumor_list(
		    presence->invocation->rumor, prefix, remove_predecessor, presence)))
		presence->may_have_predecessor = true;
	free(prefix);
}

/* Pushers would wait for a presence key that stays under the node's former name. */
static enum rumor_result
set_node(struct presence *presence, const char *node)
{
	if (presence->node != NULL) {
		char *former = presence_key(presence, presence->id);
		enum rumor_result result =
			rumor_delete(presence->invocation->rumor, former, NULL);

		free(former);
		if (needs_retry(result))
			return result;
	}
	free(presence->node);
	presence->node = mem_copy_string(node);
	presence->may_have_predecessor = true;
	return RUMOR_OK;
}

enum rumor_result
presence_announce(struct presence *presence)
{
	json_auto_t *info = NULL;
	enum rumor_result result =
		rumor_call(presence->invocation->rumor, "server.info", NULL, &info);

	if (result != RUMOR_OK)
		return result;
	if (presence->node == NULL ||
		strcmp(presence->node, field_text(info, "node")) != 0)
		result = set_node(presence, field_text(info, "node"));
	if (result != RUMOR_OK)
		return result;
	if (presence->may_have_predecessor)
		remove_predecessors(presence);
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

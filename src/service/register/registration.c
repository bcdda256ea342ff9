/* SPDX-License-Identifier: MIT */
#include "service/register/registration.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/err.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "format/field.h"
#include "service/format/registry.h"

void
registration_init(struct registration *registration, struct rumor *rumor,
	const char *name, const char *address, const json_t *params)
{
	json_t *tags = json_object_get(params, "tags");
	char owner[EVENT_ID_SIZE];

	event_make_id(owner);
	*registration = (struct registration){
		.rumor = rumor,
		.name = name,
		.value = json_pack("{ss? sO so sO* ss}", "address", address, "port",
			json_object_get(params, "port"), "tags",
			tags != NULL ? json_incref(tags) : json_array(), "labels",
			json_object_get(params, "labels"), "owner", owner),
		.has_fixed_address = address != NULL,
	};
}

void
registration_fini(struct registration *registration)
{
	json_decref(registration->value);
	free(registration->node);
	free(registration->stem);
	free(registration->key);
}

static char *
make_stem(const struct registration *registration, const char *node)
{
	return mem_format(SERVICE_ROOT "%s/%s/%" PRIu64, registration->name, node,
		field_count(registration->value, "port"));
}

static void
set_node(struct registration *registration, const char *node)
{
	char *stem = make_stem(registration, node);

	registration->has_moved |=
		registration->key != NULL && strcmp(registration->stem, stem) != 0;
	free(registration->stem);
	registration->stem = stem;
	free(registration->node);
	registration->node = mem_copy_string(node);
}

void
registration_note_member(struct registration *registration, const json_t *member)
{
	bool is_self = field_is_true(member, "self");
	char text[ADDRESS_TEXT_SIZE];
	struct address address;

	if (is_self)
		set_node(registration, field_text(member, "name"));
	if (registration->has_fixed_address ||
		address_parse(field_text(member, "address"), 1, &address) != ERR_OK)
		return;
	if (!is_self) {
		registration->has_remote_member |= !address_is_loopback(&address);
	} else if (!address_is_loopback(&address) || !registration->has_remote_member ||
		   json_is_null(json_object_get(registration->value, "address"))) {
		registration->is_on_loopback = address_is_loopback(&address);
		json_object_set_new(registration->value, "address",
			json_string(address_format_host(&address, text)));
	}
}

bool
registration_has_address(const struct registration *registration)
{
	return registration->node != NULL &&
	       !(registration->is_on_loopback && registration->has_remote_member);
}

enum rumor_result
registration_check_access(const struct registration *registration)
{
	json_auto_t *info = NULL;
	enum rumor_result result =
		rumor_call(registration->rumor, "server.info", NULL, &info);

	if (result != RUMOR_OK)
		return result;

	char *stem = make_stem(registration, field_text(info, "node"));
	char *absent =
		mem_format("%s.%s", stem, field_text(registration->value, "owner"));
	json_auto_t *answer = nullptr;

	/* The node need not have synced. */
	result = daemon_try(registration->rumor, "kv.delete",
		json_pack("{ss so*}", "key", absent, "wait", daemon_local_wait(info)),
		&answer);
	free(absent);
	free(stem);
	return result == RUMOR_NEGATIVE || result == RUMOR_REFUSED ? RUMOR_OK : result;
}

/* Returns RUMOR_NEGATIVE unless `key` holds an entry of this owner. */
static enum rumor_result
find_entry(const struct registration *registration, char **ret_version)
{
	char *version = NULL;
	void *text = NULL;
	size_t len = 0;
	enum rumor_result result =
		registration->key == NULL
			? RUMOR_NEGATIVE
			: rumor_get(registration->rumor, registration->key, &text, &len,
				  &version);

	if (result != RUMOR_OK)
		return result;

	json_auto_t *value = json_loadb(text, len, 0, NULL);
	bool is_own = json_equal(json_object_get(value, "owner"),
		json_object_get(registration->value, "owner"));

	free(text);
	if (is_own)
		*ret_version = version;
	else
		free(version);
	return is_own ? RUMOR_OK : RUMOR_NEGATIVE;
}

/* `version` is NULL for a key that must be absent. */
static enum rumor_result
write_entry(const struct registration *registration, const char *version)
{
	char *text = json_dumps(registration->value, JSON_COMPACT);
	const struct rumor_write write = {
		.key = registration->key,
		.value = text,
		.value_len = strlen(text),
		.if_version = version,
		.if_absent = version == NULL,
		.ephemeral = true,
	};
	enum rumor_result result = rumor_set(registration->rumor, &write, NULL);

	free(text);
	return result;
}

/* The end of the connection removes the entry even at the write rate limit. */
static enum rumor_result
remove_entry(const struct registration *registration, const char *version)
{
	struct rumor *rumor = registration->rumor;
	enum rumor_result result = rumor_delete(rumor, registration->key, version);

	if (result != RUMOR_REFUSED)
		return result;
	rumor_reconnect(rumor);
	return RUMOR_UNREACHABLE;
}

/* Keeps `key` after a failure, because a write that has timed out may still happen. */
static enum rumor_result
create_entry(struct registration *registration)
{
	enum rumor_result result = RUMOR_CONFLICT;

	for (unsigned slot = 1; result == RUMOR_CONFLICT; slot++) {
		free(registration->key);
		registration->key =
			slot == 1 ? mem_copy_string(registration->stem)
				  : mem_format("%s.%u", registration->stem, slot);
		result = write_entry(registration, NULL);
	}
	if (result == RUMOR_OK && strcmp(registration->key, registration->stem) != 0) {
		report_note("another client has written %s; using %s",
			registration->stem, registration->key);
	}
	return result;
}

enum rumor_result
registration_update(struct registration *registration, bool is_listed, bool may_create)
{
	char *version = NULL;
	enum rumor_result result = find_entry(registration, &version);
	bool stays = result == RUMOR_OK && is_listed && !registration->has_moved;

	/* After a reload, the write binds the entry to the new connection. */
	if (stays)
		result = write_entry(registration, version);
	else if (result == RUMOR_OK)
		result = remove_entry(registration, version);
	free(version);
	if (stays || (result != RUMOR_OK && result != RUMOR_NEGATIVE))
		return result;
	free(registration->key);
	registration->key = NULL;
	registration->has_moved = false;
	return is_listed && may_create && registration->stem != NULL
		       ? create_entry(registration)
		       : RUMOR_OK;
}

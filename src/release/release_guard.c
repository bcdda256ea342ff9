/* SPDX-License-Identifier: MIT */
#include "release/release_guard.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"

/* Returns 0 unless the text is a valid control value. */
static uint64_t
serial_of(struct bytes text, const char *name)
{
	json_auto_t *document = layout_parse(text);
	struct control_value value = {0};
	uint64_t serial =
		control_value_parse(document, name, &value) == NULL ? value.serial : 0;

	control_value_fini(&value);
	return serial;
}

static bool
is_report(struct bytes text)
{
	json_auto_t *document = layout_parse(text);
	struct follower_report fact;

	return follower_report_parse(document, &fact);
}

bool
release_guard_keeps_value(const char *key, struct bytes current, struct bytes wanted)
{
	struct release_key parsed = layout_parse_key(key);

	if (parsed.kind != RELEASE_KEY_CONTROL)
		return parsed.kind == RELEASE_KEY_REPORT && is_report(current);

	uint64_t serial = serial_of(current, parsed.name);

	/* Followers let go of a forged serial, so a restore can repair that. */
	return serial > serial_of(wanted, parsed.name) &&
	       serial_is_plausible(serial, clock_wall_ms());
}

/* Returns the item of the control value, or NULL. */
static json_t *
read_control(struct release_guard *guard, const char *name)
{
	char *key = layout_key(name, RELEASE_CONTROL);
	json_t *item = NULL;
	enum rumor_result result = daemon_try(guard->invocation->rumor, "kv.get",
		json_pack("{ss}", "key", key), &item);

	/* A user's rights may cover only keys of their own below release/NAME/. */
	if (result != RUMOR_OK && result != RUMOR_NEGATIVE && result != RUMOR_DENIED &&
		guard->result == RUMOR_OK)
		guard->result = report_failure(guard->invocation, result, key);
	free(key);
	return item;
}

void
release_guard_plan(struct release_guard *guard, const char *key, struct bytes value)
{
	struct release_key parsed = layout_parse_key(key);

	if (parsed.kind != RELEASE_KEY_CONTROL)
		return;

	json_auto_t *item = read_control(guard, parsed.name);
	bool is_kept = release_guard_keeps_value(
		key, bytes_of_string(field_text(item, "value")), value);
	json_t *plan = is_kept ? json_true() : layout_parse(value);

	json_object_set_new(
		guard->plans, parsed.name, plan != NULL ? plan : json_null());
}

/* Whether the control value will refer to the bundle after the planned writes. */
static bool
needs_bundle(struct release_guard *guard, const char *name, const struct sha256 *digest)
{
	json_t *document = json_incref(json_object_get(guard->plans, name));
	struct control_value value = {0};

	if (document == NULL) {
		json_auto_t *item = read_control(guard, name);

		document = layout_parse(bytes_of_string(field_text(item, "value")));
	}

	bool is_needed = control_value_parse(document, name, &value) == NULL &&
			 control_value_refers_to(&value, digest);

	control_value_fini(&value);
	json_decref(document);
	return is_needed;
}

bool
release_guard_keeps(struct release_guard *guard, const char *key, bool is_delete)
{
	if (strncmp(key, RELEASE_ROOT, strlen(RELEASE_ROOT)) != 0)
		return false;

	struct release_key parsed = layout_parse_key(key);
	struct sha256 digest;

	if (json_is_true(json_object_get(guard->plans, parsed.name)))
		return is_delete || parsed.kind == RELEASE_KEY_CONTROL;
	return is_delete && parsed.kind == RELEASE_KEY_BUNDLE &&
	       sha256_parse(parsed.id, &digest) &&
	       needs_bundle(guard, parsed.name, &digest);
}

void
release_guard_report(uint64_t count)
{
	if (count > 0)
		report_note("protected keys of releases: %" PRIu64
			    " (`rumor release rollback` returns to an earlier release)",
			count);
}

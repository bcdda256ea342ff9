/* SPDX-License-Identifier: MIT */
#include "release/format/follower_report.h"

#include <string.h>

#include "format/field.h"
#include "release/format/layout.h"

static const char *const names[] = {
	[FOLLOWER_OK] = "ok",
	[FOLLOWER_WAITING] = "waiting",
	[FOLLOWER_FAILED] = "failed",
	[FOLLOWER_REJECTED] = "rejected",
	[FOLLOWER_PENDING] = "pending",
	[FOLLOWER_STOPPED] = "stopped",
	[FOLLOWER_OFF] = "off",
};

const char *
follower_status_name(enum follower_status status)
{
	return names[status];
}

json_t *
follower_report_encode(const struct follower_report *fact)
{
	/* A pusher of 0.7 refuses links unless each follower reports their format. */
	json_t *document = json_pack("{ss ss sI so ss sb ss* ss* ss* si}", "instance",
		fact->instance, "directory", fact->directory, "serial",
		(json_int_t)fact->serial, "hash", sha256_to_json(&fact->digest),
		"outcome", names[fact->outcome], "verifies", fact->verifies, "stage",
		fact->stage, "output", fact->output, "warning", fact->warning, "format",
		RELEASE_FORMAT_LINKS);

	if (fact->outcome == FOLLOWER_REJECTED) {
		json_object_set_new(
			document, "rejected", json_integer((json_int_t)fact->rejected));
		if (fact->accepted != NULL)
			json_object_set(document, "accepted", fact->accepted);
	}
	return document;
}

bool
follower_report_parse(const json_t *document, struct follower_report *ret_fact)
{
	struct follower_report fact = {
		.instance = field_text(document, "instance"),
		.directory = field_text(document, "directory"),
		.serial = field_count(document, "serial"),
		.verifies = field_is_true(document, "verifies"),
		.stage = field_text(document, "stage"),
		.output = field_text(document, "output"),
		.warning = field_text(document, "warning"),
		.rejected = field_count(document, "rejected"),
		.accepted = json_object_get(document, "accepted"),
	};

	while (fact.outcome <= FOLLOWER_REJECTED &&
		strcmp(names[fact.outcome], field_text(document, "outcome")) != 0)
		fact.outcome++;
	if (fact.outcome > FOLLOWER_REJECTED || fact.instance[0] == '\0' ||
		!json_is_integer(json_object_get(document, "serial")) ||
		fact.serial > SERIAL_MAX || fact.rejected > SERIAL_MAX ||
		!sha256_from_json(json_object_get(document, "hash"), &fact.digest))
		return false;
	*ret_fact = fact;
	return true;
}

enum follower_status
follower_report_status(const struct follower_report *fact,
	const struct control_value *control, const char *node)
{
	/* A follower is in no hurry to report a serial that changes nothing for it. */
	bool runs_target =
		fact->outcome == FOLLOWER_OK &&
		sha256_equal(&fact->digest, control_value_target(control, node));

	if (fact->outcome != FOLLOWER_REJECTED && fact->serial != control->serial &&
		!runs_target)
		return FOLLOWER_PENDING;
	return fact->outcome;
}

/* SPDX-License-Identifier: MIT */
#include "cli/release/follower_report.h"

#include <string.h>

#include "cli/release/control_value.h"
#include "cli/run/daemon.h"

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
follower_report_encode(const struct follower_report *report)
{
	json_t *document = json_pack("{ss ss sI so ss sb ss* ss*}", "instance",
		report->instance, "directory", report->directory, "serial",
		(json_int_t)report->serial, "hash", digest_to_json(&report->digest),
		"outcome", names[report->outcome], "verifies", report->verifies,
		"stage", report->stage, "output", report->output);

	if (report->outcome == FOLLOWER_REJECTED) {
		json_object_set_new(document, "rejected",
			json_integer((json_int_t)report->rejected));
		if (report->accepted != NULL)
			json_object_set(document, "accepted", report->accepted);
	}
	return document;
}

bool
follower_report_parse(const json_t *document, struct follower_report *ret_report)
{
	struct follower_report report = {
		.instance = field_text(document, "instance"),
		.directory = field_text(document, "directory"),
		.serial = field_count(document, "serial"),
		.verifies = field_is_true(document, "verifies"),
		.stage = field_text(document, "stage"),
		.output = field_text(document, "output"),
		.rejected = field_count(document, "rejected"),
		.accepted = json_object_get(document, "accepted"),
	};

	while (report.outcome <= FOLLOWER_REJECTED &&
		strcmp(names[report.outcome], field_text(document, "outcome")) != 0)
		report.outcome++;
	if (report.outcome > FOLLOWER_REJECTED || report.instance[0] == '\0' ||
		report.serial > SERIAL_MAX || report.rejected > SERIAL_MAX ||
		!digest_from_json(json_object_get(document, "hash"), &report.digest))
		return false;
	*ret_report = report;
	return true;
}

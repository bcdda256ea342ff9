/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/units.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/commands/quorum.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"

/* Writes the keywords of the reasons that follow from this one. */
static void
write_effects(const json_t *reasons, const char *cause)
{
	size_t count = 0;

	for (size_t i = 0; i < json_array_size(reasons); i++) {
		const json_t *reason = json_array_get(reasons, i);

		if (strcmp(field_text(reason, "cause"), cause) == 0)
			fields_write(reason,
				count++ == 0 ? " (implies {reason}" : ", {reason}");
	}
	output_text(count > 0 ? ")\n" : "\n");
}

/* Writes whether there is a problem, and a line for each problem and note. */
static void
write_verdict(const json_t *verdict)
{
	const json_t *reasons = json_object_get(verdict, "reasons");
	bool is_well = field_is_true(verdict, "ok");

	output_text("verdict     ");
	output_styled(is_well ? STYLE_GREEN : STYLE_RED, is_well ? "ok" : "degraded");
	output_text("\n");
	for (size_t i = 0; i < json_array_size(reasons); i++) {
		const json_t *reason = json_array_get(reasons, i);

		if (json_object_get(reason, "cause") != NULL)
			continue;
		if (field_is_true(reason, "problem"))
			output_styled(STYLE_RED, "problem     ");
		else
			output_styled(STYLE_YELLOW, "note        ");
		fields_write(reason, "{reason}: {message}");
		write_effects(reasons, field_text(reason, "reason"));
	}
}

static void
write_state(const json_t *status)
{
	const json_t *missed = json_object_get(status, "missed");

	fields_write(status, "state       {state_bytes} of ");
	fields_write(json_object_get(status, "limits"), "{state_bytes}");
	fields_write(status, ", keys {keys}, tombstones {tombstones}");
	if (field_count(status, "tombstones_left_out") > 0)
		fields_write(status, " ({tombstones_left_out} more discarded early)");
	fields_write(status, "\nfingerprint {fingerprint}, matching peers {agree}\n");
	/* These nodes did not answer; what only they hold may be missing here. */
	output_text("synced      ");
	output_text(field_is_true(status, "synced") ? "yes" : "no");
	for (size_t i = 0; i < json_array_size(missed); i++) {
		output_format("%s%s",
			i == 0 ? ", except for data held only by: " : ", ",
			json_string_value(json_array_get(missed, i)));
	}
	output_text("\n");
}

static void
write_storage(const json_t *storage)
{
	if (!field_is_true(storage, "kept")) {
		output_text("storage     none: the state is lost on restart\n");
		return;
	}
	fields_write(storage, "storage     {path}, {file_bytes}");
	if (field_is_true(storage, "failing"))
		fields_write(storage, ", failing: {message}");
	output_text("\n");
}

static void
write_history(const json_t *history)
{
	if (!field_is_true(history, "enabled")) {
		output_text("history     off\n");
		return;
	}
	fields_write(
		history, "history     {used_bytes} of {max_bytes}, changes {changes}");
	if (field_count(history, "dropped") > 0)
		fields_write(history, " ({dropped} more not recorded)");
	if (field_is_true(history, "failing"))
		fields_write(history, ", failing: {message}");
	output_text("\n");
}

/* Writes how many incoming packets were dropped for each reason. */
static void
write_drops(json_t *drops)
{
	const char *separator = "";

	output_text("drops       ");
	for (void *i = json_object_iter(drops); i != NULL;
		i = json_object_iter_next(drops, i)) {
		const char *reason = json_object_iter_key(i);
		uint64_t count = field_count(drops, reason);

		if (count > 0) {
			output_format("%s%s %" PRIu64, separator, reason, count);
			separator = ", ";
		}
	}
	output_text(separator[0] == '\0' ? "none\n" : "\n");
}

static void
write_clock(const json_t *status)
{
	json_int_t offset_ms =
		json_integer_value(json_object_get(status, "clock_offset_ms"));
	char text[UNITS_TEXT_SIZE];

	if (field_count(json_object_get(status, "members"), "alive") < 2)
		return;
	if (offset_ms == 0) {
		output_line("clock       in sync with peers");
		return;
	}
	output_line("clock       peers are %s %s",
		units_round_duration((uint64_t)llabs(offset_ms), text),
		offset_ms < 0 ? "behind this host" : "ahead of this host");
}

static void
write_traffic(const json_t *traffic)
{
	fields_write(traffic,
		"datagrams   {datagrams_in} in, {datagram_bytes_in}; "
		"{datagrams_out} out, {datagram_bytes_out}\n"
		"streams     {stream_bytes_in} in, {stream_bytes_out} out\n");
	if (field_count(traffic, "border_bytes_out") > 0)
		fields_write(traffic, "other zones {border_bytes_out} out\n");
}

static enum rumor_result
show(struct invocation *invocation, const json_t *status)
{
	const json_t *verdict = json_object_get(status, "verdict");

	if (invocation_has(invocation, "json")) {
		output_json(status);
	} else {
		write_verdict(verdict);
		fields_write(json_object_get(status, "node"),
			"node        {name}, {address}, cluster {cluster}\n"
			"id          {id}, instance {start}\n"
			"daemon      rumord {version}, up {uptime_ms}\n");
		fields_write(json_object_get(status, "members"),
			"members     {alive} alive, {suspect} suspect, {dead} dead, "
			"{left} left\n");
		quorum_show(json_object_get(status, "quorum"));
		write_state(status);
		write_storage(json_object_get(status, "storage"));
		write_history(json_object_get(status, "history"));
		fields_write(json_object_get(status, "repair"),
			"repairs     {started} initiated, {done} completed, "
			"{records_applied} records applied, {records_duplicate} "
			"duplicate\n");
		write_traffic(json_object_get(status, "traffic"));
		write_drops(json_object_get(status, "drops"));
		write_clock(status);
	}
	return field_is_true(verdict, "ok") ? RUMOR_OK : RUMOR_NEGATIVE;
}

const struct command command_status = {
	.name = "status",
	.operands = "",
	.summary = "print the health of this node and its cluster",
	.examples = "rumor status",
	.text = "The exit status is 1 if there is a problem: for example, this node is "
		"leaving, its disk is failing, its state is full, no other node "
		"responds, the quorum is lost, or a live member's state keeps "
		"differing from this node's. The guide troubleshooting.md explains "
		"the output.",
	.options = only_json,
	.method = "cluster.status",
	.show = show,
};

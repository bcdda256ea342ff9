/* SPDX-License-Identifier: MIT */
#include "cli/commands/quorum.h"

#include <string.h>

#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "format/field.h"

enum rumor_result
quorum_read_options(struct invocation *invocation)
{
	const char *wait = invocation_option(invocation, "wait");

	if (wait == NULL || quorum_is_waived(invocation))
		return RUMOR_OK;
	if (strcmp(wait, "majority") != 0 && strcmp(wait, "all") != 0)
		return report_usage(
			invocation, "--wait must be local, majority or all");
	daemon_set_timeout(invocation);
	return RUMOR_OK;
}

enum rumor_result
quorum_read_local_option(const struct invocation *invocation)
{
	return invocation_has(invocation, "wait") && !quorum_is_waived(invocation)
		       ? report_usage(invocation, "--wait must be local")
		       : RUMOR_OK;
}

bool
quorum_is_waived(const struct invocation *invocation)
{
	const char *wait = invocation_option(invocation, "wait");

	return wait != NULL && strcmp(wait, "local") == 0;
}

void
quorum_use_by_default(struct invocation *invocation)
{
	if (invocation_has(invocation, "wait") || invocation->operands[0][0] == '@')
		return;
	json_object_set_new(invocation->params, "wait", json_string("majority"));
	daemon_set_timeout(invocation);
}

static void
write_voters(const json_t *voters)
{
	output_text("voters      ");
	for (size_t i = 0; i < json_array_size(voters); i++) {
		const json_t *voter = json_array_get(voters, i);

		output_text(i == 0 ? "" : ", ");
		fields_write(voter,
			field_text(voter, "name")[0] != '\0' ? "{name}" : "{id}");
		if (field_is_true(voter, "replaced"))
			output_text(" (absent, replaced)");
		else if (strcmp(field_text(voter, "state"), "present") != 0)
			fields_write(voter, " ({state})");
		else if (json_object_get(voter, "impairment") != NULL)
			fields_write(voter, " ({impairment})");
		else if (field_is_true(voter, "late"))
			output_text(" (late)");
	}
	output_text(json_array_size(voters) == 0 ? "none\n" : "\n");
}

void
quorum_show(const json_t *quorum)
{
	output_text("quorum      ");
	if (!field_is_true(quorum, "available"))
		output_styled(STYLE_RED, "no");
	else if (field_is_true(quorum, "stalled"))
		output_styled(STYLE_RED, "stalled");
	else
		output_text("yes");
	if (strcmp(field_text(quorum, "basis"), "voters") == 0)
		fields_write(quorum, ", voters present {present}, needed {needed}");
	if (field_count(quorum, "usable") < field_count(quorum, "present"))
		fields_write(quorum, "; only {usable} can vote");
	if (field_is_true(quorum, "changing"))
		output_text("; the voters are changing");
	if (field_count(quorum, "lock_wait_ms") > 0)
		fields_write(quorum, "; no new locks for {lock_wait_ms}");
	output_text("\n");
	write_voters(json_object_get(quorum, "voters"));
	if (field_is_true(quorum, "available") && !field_is_true(quorum, "stalled"))
		fields_write(quorum,
			field_count(quorum, "tolerated_failures") == 1
				? "tolerates   1 failure\n"
				: "tolerates   {tolerated_failures} failures\n");
}

void
quorum_warn_of_loss(const json_t *quorum)
{
	if (json_array_size(json_object_get(quorum, "voters")) == 0 ||
		field_is_true(quorum, "available"))
		return;
	/* Keeps the order if standard error is the same terminal. */
	output_flush();
	report_note("warning: no quorum: %s", field_text(quorum, "message"));
}

/* SPDX-License-Identifier: MIT */
#include "cli/commands/wait.h"

#include <string.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "os/option.h"

/* The longest timeout that cluster.wait accepts: a day. */
#define WAIT_MS_MAX (24U * 3600 * 1000)

unsigned
wait_timeout_ms(const struct invocation *invocation)
{
	return invocation->timeout_ms < WAIT_MS_MAX ? invocation->timeout_ms
						    : WAIT_MS_MAX;
}

enum rumor_result
wait_for(struct invocation *invocation, json_t *params, json_t **ret_answer)
{
	unsigned timeout_ms = wait_timeout_ms(invocation);
	uint64_t until_ms = loop_now() + timeout_ms;
	enum rumor_result result = daemon_await(invocation, timeout_ms);
	json_t *answer = NULL;

	if (result != RUMOR_OK)
		return result;
	result = daemon_wait(
		invocation->rumor, "cluster.wait", params, until_ms, &answer);
	if (result == RUMOR_INVALID)
		return report_failure(invocation, result, NULL);
	/* The text says which condition was not met. report_failure() would advise a
	 * longer --timeout, which may not help. */
	if (result != RUMOR_OK)
		return report(result, "%s", rumor_error_text(invocation->rumor));
	if (ret_answer != NULL)
		*ret_answer = answer;
	else
		json_decref(answer);
	return RUMOR_OK;
}

enum rumor_result
wait_for_sync(struct invocation *invocation)
{
	json_t *params = json_pack("{sb}", "synced", 1);
	enum rumor_result result = wait_for(invocation, params, NULL);

	json_decref(params);
	return result;
}

/* The other conditions come first, so what they have waited for is replicated too. */
static enum rumor_result
wait_for_replication(struct invocation *invocation, json_t **ret_answer)
{
	unsigned timeout_ms = wait_timeout_ms(invocation);
	uint64_t began_ms = loop_now();
	json_t *params = invocation->params;
	enum rumor_result result = json_object_size(params) > 0
					   ? wait_for(invocation, params, NULL)
					   : daemon_await(invocation, timeout_ms);

	if (result != RUMOR_OK)
		return result;
	json_object_clear(params);
	result = daemon_wait(invocation->rumor, "cluster.replicate", params,
		began_ms + timeout_ms, ret_answer);
	if (result == RUMOR_INVALID)
		return report(result, "this rumord is too old for --replicated; "
				      "upgrade it and run rumor reload");
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	json_object_set_new(*ret_answer, "waited_ms",
		json_integer((json_int_t)(loop_now() - began_ms)));
	return RUMOR_OK;
}

static void
check_key(const struct invocation *invocation, const char *option)
{
	const char *key = invocation_option(invocation, option);

	if (key != NULL)
		hint_warn_if_misspelled(invocation, HINT_KEY, key);
}

static enum rumor_result
run(struct invocation *invocation)
{
	const char *value = invocation_option(invocation, "value");
	bool replicates = invocation_has(invocation, "replicated");
	json_t *params = invocation->params;
	json_t *answer = NULL;

	if (value != NULL && !invocation_has(invocation, "key") &&
		!invocation_has(invocation, "fact"))
		return report_usage(invocation, "--value requires --key or --fact");
	if (invocation_has(invocation, "newer") && !invocation_has(invocation, "key"))
		return report_usage(invocation, "--newer requires --key");
	if (invocation_has(invocation, "min-version") &&
		!invocation_has(invocation, "key"))
		return report_usage(invocation, "--min-version requires --key");
	if (value != NULL)
		item_put_value(params, bytes_of_string(value));
	if (json_object_size(params) == 0 && !replicates) {
		return report_usage(invocation,
			"expected --synced, --converged, "
			"--replicated, --members, --key, --gone or --fact");
	}

	enum rumor_result result = replicates
					   ? wait_for_replication(invocation, &answer)
					   : wait_for(invocation, params, &answer);

	if (result == RUMOR_TIMEOUT)
		check_key(invocation, "key");
	if (result != RUMOR_OK)
		return result;
	check_key(invocation, "gone");
	if (invocation_has(invocation, "json"))
		output_json(answer);
	json_decref(answer);
	return RUMOR_OK;
}

static const struct option_entry options[] = {
	{"synced", NULL, "this node has completed its initial sync", .param = "synced"},
	{"converged", NULL, "all live members have the same state",
		.param = "converged"},
	{.name = "replicated",
		.summary = "a majority of the voters has saved this node's data"},
	{"members", "N", "at least N members are alive, including this one",
		.param = "members", .kind = OPTION_COUNT},
	{"key", "KEY", "the key exists", .param = "key"},
	{"newer", "VERSION", "the key's version is higher than VERSION",
		.param = "newer"},
	{"min-version", "VERSION", "the key's version is VERSION or higher",
		.param = "min_version"},
	{"gone", "KEY", "the key does not exist", .param = "gone"},
	{"fact", "FACT", "all live members have this fact", .param = "fact"},
	{.name = "value",
		.argument = "VALUE",
		.summary = "the key or fact has this value"},
	OPTION_JSON,
	{0},
};

const struct command command_wait = {
	.name = "wait",
	.operands = "",
	.summary = "wait until conditions hold",
	.examples = "rumor wait --synced --timeout 5min\n"
		    "rumor wait --key app/db --value db1",
	.text = "Exits when all given conditions hold. After --timeout the exit status "
		"is 4, or 3 if no daemon is running. The command survives daemon "
		"restarts.",
	.options = options,
	.timeout_ms = 30000,
	.run = run,
};

/* SPDX-License-Identifier: MIT */
#include "cli/commands/wait.h"

#include <stdcountof.h>
#include <string.h>

#include "base/bytes.h"
#include "base/now.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/args/words.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "format/field.h"
#include "os/option.h"

/* The longest timeout that cluster.wait accepts: a day. */
#define WAIT_MS_MAX (24U * 3600 * 1000)

unsigned
wait_timeout_ms(const struct invocation *invocation)
{
	return invocation->timeout_ms < WAIT_MS_MAX ? invocation->timeout_ms
						    : WAIT_MS_MAX;
}

/* A timeout's message begins with `fact`, unless that is NULL. */
static enum rumor_result
wait_until(struct invocation *invocation, json_t *params, uint64_t until_ms,
	const char *fact, json_t **ret_answer)
{
	json_t *answer = NULL;
	enum rumor_result result = daemon_wait(
		invocation->rumor, "cluster.wait", params, until_ms, &answer);

	if (result == RUMOR_INVALID)
		return report_failure(invocation, result, NULL);
	/* The text says which condition was not met. report_failure() would advise a
	 * longer --timeout, which may not help. */
	if (result == RUMOR_TIMEOUT && fact != NULL)
		return report(
			result, "%s: %s", fact, rumor_error_text(invocation->rumor));
	if (result != RUMOR_OK)
		return report(result, "%s", rumor_error_text(invocation->rumor));
	if (ret_answer != NULL)
		*ret_answer = answer;
	else
		json_decref(answer);
	return RUMOR_OK;
}

enum rumor_result
wait_for(struct invocation *invocation, json_t *params, json_t **ret_answer)
{
	unsigned timeout_ms = wait_timeout_ms(invocation);
	uint64_t until_ms = loop_now() + timeout_ms;
	enum rumor_result result = daemon_await(invocation, timeout_ms);

	return result == RUMOR_OK
		       ? wait_until(invocation, params, until_ms, NULL, ret_answer)
		       : result;
}

enum rumor_result
wait_for_sync(struct invocation *invocation)
{
	json_auto_t *params = json_pack("{sb}", "synced", 1);
	uint64_t until_ms = loop_now() +
			    earlier_ms(daemon_sync_timeout_ms(invocation), WAIT_MS_MAX);
	enum rumor_result result =
		daemon_await(invocation, wait_timeout_ms(invocation));

	return result == RUMOR_OK ? wait_until(invocation, params, until_ms, NULL, NULL)
				  : result;
}

/* --- from options to requests --- */

/* Options that add a condition to a --key. */
static const struct qualifier {
	const char *option;
	const char *param;
	bool applies_to_facts;
} qualifiers[] = {
	{"value", "value", true},
	{"newer", "newer", false},
	{"min-version", "min_version", false},
};

static bool
is_subject(const char *option)
{
	return strcmp(option, "key") == 0 || strcmp(option, "gone") == 0 ||
	       strcmp(option, "fact") == 0;
}

static const struct qualifier *
find_qualifier(const char *option)
{
	for (size_t i = 0; i < countof(qualifiers); i++)
		if (strcmp(qualifiers[i].option, option) == 0)
			return &qualifiers[i];
	return NULL;
}

/* Returns the last of the first `count` requests that the qualifier applies to, or else
 * the first such one after them, or NULL. */
static json_t *
find_subject(const json_t *requests, size_t count, const struct qualifier *qualifier)
{
	json_t *subject = NULL;
	json_t *request;
	size_t i;

	json_array_foreach(requests, i, request)
	{
		bool applies = json_object_get(request, "key") != NULL ||
			       (qualifier->applies_to_facts &&
				       json_object_get(request, "fact") != NULL);

		if (applies && (i < count || subject == NULL))
			subject = request;
	}
	return subject;
}

static enum rumor_result
qualify(const struct invocation *invocation, json_t *subject,
	const struct qualifier *qualifier, json_t *argument)
{
	const char *subjects =
		qualifier->applies_to_facts ? "--key or --fact" : "--key";
	const json_t *former = json_object_get(subject, qualifier->param);

	if (subject == NULL)
		return report_usage(
			invocation, "--%s requires %s", qualifier->option, subjects);
	if (former != NULL && !json_equal(former, argument))
		return report_usage(invocation,
			"--%s is given twice for one condition; put each after its own "
			"%s",
			qualifier->option, subjects);
	json_object_set(subject, qualifier->param, argument);
	return RUMOR_OK;
}

/* Appends a request for each --key, --gone and --fact, with its qualifiers. */
static enum rumor_result
read_subjects(const struct invocation *invocation, json_t *requests)
{
	const json_t *sequence = invocation->sequence;
	enum rumor_result result = RUMOR_OK;
	size_t count = 0; /* of the requests before a qualifier */

	for (size_t i = 0; i < json_array_size(sequence); i++) {
		const json_t *given = json_array_get(sequence, i);
		const char *name = json_string_value(json_array_get(given, 0));
		json_t *argument = json_array_get(given, 1);
		const char *text = json_string_value(argument);

		if (strcmp(name, "value") != 0 && !bytes_is_utf8(bytes_of_string(text)))
			return report_usage(invocation, "%s is not valid UTF-8", text);
		if (is_subject(name))
			json_array_append_new(
				requests, json_pack("{sO}", name, argument));
	}
	for (size_t i = 0; i < json_array_size(sequence) && result == RUMOR_OK; i++) {
		const json_t *given = json_array_get(sequence, i);
		const char *name = json_string_value(json_array_get(given, 0));
		const struct qualifier *qualifier = find_qualifier(name);

		count += is_subject(name);
		if (qualifier != NULL)
			result = qualify(invocation,
				find_subject(requests, count, qualifier), qualifier,
				json_array_get(given, 1));
	}
	return result;
}

/* Sets the conditions on the cluster. Of several --members, the highest counts. */
static enum rumor_result
read_cluster_conditions(const struct invocation *invocation, json_t *request)
{
	const struct option_parser parser = words_parser(invocation);
	const json_t *counts = invocation_arguments(invocation, "members");

	if (invocation_has(invocation, "synced"))
		json_object_set_new(request, "synced", json_true());
	if (invocation_has(invocation, "converged"))
		json_object_set_new(request, "converged", json_true());
	for (size_t i = 0; i < json_array_size(counts); i++) {
		uint64_t count;

		if (words_read_number(invocation, option_find(&parser, "--members"),
			    json_string_value(json_array_get(counts, i)),
			    &count) != RUMOR_OK)
			return RUMOR_INVALID;
		if (count > field_count(request, "members"))
			json_object_set_new(
				request, "members", json_integer((json_int_t)count));
	}
	return RUMOR_OK;
}

/* Whether cluster.wait can take all conditions, so that they hold at the same time. */
static bool
fits_one_request(const struct invocation *invocation)
{
	size_t key_count = json_array_size(invocation_arguments(invocation, "key"));
	size_t gone_count = json_array_size(invocation_arguments(invocation, "gone"));
	size_t fact_count = json_array_size(invocation_arguments(invocation, "fact"));

	if (invocation_has(invocation, "value") && key_count + fact_count > 1)
		return false;
	return key_count <= 1 && gone_count <= 1 && fact_count <= 1;
}

/* Appends the params of each call of cluster.wait. All have the conditions on the
 * cluster, since a fact of all members says little while members are missing. */
static enum rumor_result
read_requests(const struct invocation *invocation, json_t *requests)
{
	json_auto_t *subjects = json_array();
	json_auto_t *cluster = json_object();
	json_t *request = NULL;
	enum rumor_result result = read_subjects(invocation, subjects);

	if (result == RUMOR_OK)
		result = read_cluster_conditions(invocation, cluster);
	for (size_t i = 0; i < json_array_size(subjects); i++) {
		json_t *subject = json_array_get(subjects, i);
		const char *value = field_string(subject, "value");

		if (request == NULL || !fits_one_request(invocation)) {
			request = json_deep_copy(cluster);
			json_array_append_new(requests, request);
		}
		json_object_update(request, subject);
		/* A binary value becomes another param. */
		if (value != NULL) {
			json_object_del(request, "value");
			item_put_value(request, bytes_of_string(value));
		}
	}
	if (request == NULL && json_object_size(cluster) > 0)
		json_array_append(requests, cluster);
	return result;
}

/* --- the command --- */

static enum rumor_result
wait_for_requests(struct invocation *invocation, const json_t *requests,
	uint64_t until_ms, json_t **answer)
{
	enum rumor_result result = RUMOR_OK;

	for (size_t i = 0; i < json_array_size(requests) && result == RUMOR_OK; i++) {
		json_t *request = json_array_get(requests, i);
		const char *key = field_string(request, "key");
		const char *gone = field_string(request, "gone");
		/* The daemon's message names a key, but not a fact. */
		const char *fact = json_array_size(requests) > 1
					   ? field_string(request, "fact")
					   : NULL;

		json_decref(*answer);
		*answer = NULL;
		result = wait_until(invocation, request, until_ms, fact, answer);
		if (result == RUMOR_TIMEOUT && key != NULL)
			hint_warn_if_misspelled(invocation, HINT_KEY, key);
		if (result == RUMOR_OK && gone != NULL)
			result = hint_check_spelling(invocation, HINT_KEY, gone);
	}
	return result;
}

static enum rumor_result
wait_for_replication(struct invocation *invocation, uint64_t until_ms, json_t **answer)
{
	json_auto_t *params = json_object();

	json_decref(*answer);
	*answer = NULL;

	enum rumor_result result = daemon_wait(
		invocation->rumor, "cluster.replicate", params, until_ms, answer);

	return result == RUMOR_OK ? result : report_failure(invocation, result, NULL);
}

static enum rumor_result
run(struct invocation *invocation)
{
	bool replicates = invocation_has(invocation, "replicated");
	unsigned timeout_ms = wait_timeout_ms(invocation);
	uint64_t began_ms = loop_now();
	json_auto_t *requests = json_array();
	json_t *answer = NULL; /* the last one */
	enum rumor_result result = read_requests(invocation, requests);

	if (result == RUMOR_OK && json_array_size(requests) == 0 && !replicates)
		result = report_usage(invocation,
			"expected --synced, --converged, "
			"--replicated, --members, --key, --gone or --fact");
	if (result == RUMOR_OK)
		result = daemon_await(invocation, timeout_ms);
	if (result == RUMOR_OK)
		result = wait_for_requests(
			invocation, requests, began_ms + timeout_ms, &answer);
	/* This comes last, so what the others have waited for is replicated too. */
	if (result == RUMOR_OK && replicates)
		result = wait_for_replication(
			invocation, began_ms + timeout_ms, &answer);
	if (replicates || json_array_size(requests) > 1)
		json_object_set_new(answer, "waited_ms",
			json_integer((json_int_t)(loop_now() - began_ms)));
	if (result == RUMOR_OK && invocation_has(invocation, "json"))
		output_json(answer);
	json_decref(answer);
	return result;
}

static const struct option_entry options[] = {
	{"synced", NULL, "this node has completed its initial sync", .param = "synced"},
	{"converged", NULL, "all live members have the same state",
		.param = "converged"},
	{.name = "replicated",
		.summary = "a majority of the voters has saved this node's data"},
	{"members", "N", "at least N members are alive, including this one",
		.param = "members", .kind = OPTION_COUNT, .is_repeatable = true},
	{"key", "KEY", "the key exists", .param = "key", .is_repeatable = true},
	{"newer", "VERSION", "the key's version is higher than VERSION",
		.param = "newer", .is_repeatable = true},
	{"min-version", "VERSION", "the key's version is VERSION or higher",
		.param = "min_version", .is_repeatable = true},
	{"gone", "KEY", "the key does not exist", .param = "gone",
		.is_repeatable = true},
	{"fact", "FACT", "all live members have this fact", .param = "fact",
		.is_repeatable = true},
	{.name = "value",
		.argument = "VALUE",
		.summary = "the key or fact has this value",
		.is_repeatable = true},
	OPTION_JSON,
	{0},
};

const struct command command_wait = {
	.name = "wait",
	.operands = "",
	.summary = "wait until conditions hold",
	.examples = "rumor wait --synced --timeout 5min\n"
		    "rumor wait --key app/db --value db1 --key app/logo",
	.text = "Exits when all given conditions hold. Repeated --key, --gone and "
		"--fact are awaited in turn; --value, --newer and --min-version apply "
		"to the preceding one. --converged and --fact do not hold on a host "
		"that is cut off, unless --members says how many suffice. After "
		"--timeout the exit status is 4, or 3 if "
		"no daemon is running. The command survives daemon restarts.",
	.options = options,
	.timeout_ms = 30000,
	.run = run,
};

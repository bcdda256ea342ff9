/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/wait.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"
#include "release/bundle/repository.h"
#include "release/bundle/withdrawals.h"
#include "release/format/control_value.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"
#include "release/push/followers.h"
#include "release/push/progress.h"

static enum rumor_result
check_unused(const struct repository *repository, const struct followers *followers)
{
	char *pusher = NULL;
	char *hosts = NULL;
	enum rumor_result result = repository_find_pusher(repository, &pusher);

	if (result != RUMOR_OK)
		return result;
	for (size_t i = 0; i < followers->count; i++)
		if (followers->all[i].instance != NULL)
			progress_list_name(&hosts, followers->all[i].node);
	if (pusher != NULL)
		result = report(RUMOR_CONFLICT,
			"%s is running a rollout of %s; abort it, or use --force",
			pusher, repository->name);
	else if (hosts != NULL)
		result = report(RUMOR_CONFLICT,
			"%s has running followers on %s; stop them, or use --force: "
			"they keep their files either way",
			repository->name, hosts);
	free(pusher);
	free(hosts);
	return result;
}

/* Only its own node can delete a report. Adds the other nodes that have one to
 * `others`. The rules need not allow a pusher to delete the keys of hosts. */
static enum rumor_result
delete_followers(const struct followers *followers, json_t *others)
{
	struct rumor *rumor = followers->invocation->rumor;
	const char *last = "";

	for (size_t i = 0; i < followers->count; i++) {
		const struct known_follower *follower = &followers->all[i];
		bool is_host = follower->id[0] == '\0';
		char *key = is_host ? mem_format(FOLLOWING_ROOT "%s/%s",
					      followers->name, follower->node)
				    : mem_format("@%s/" RELEASE_ROOT "%s/%s",
					      follower->node, followers->name,
					      follower->id);
		enum rumor_result result = daemon_delete(rumor, key, NULL);

		free(key);
		if (is_host && result != RUMOR_OK && result != RUMOR_NEGATIVE &&
			result != RUMOR_DENIED)
			return result;
		if (result != RUMOR_OK && follower->document != NULL &&
			strcmp(follower->node, last) != 0) {
			last = follower->node;
			json_array_append_new(others, json_string(last));
		}
	}
	return RUMOR_OK;
}

static void
write_result(const struct invocation *invocation, const char *name, json_t *others)
{
	char *hosts = field_join(others, ", ");

	if (invocation_has(invocation, "json"))
		output_json_new(json_pack("{ss sO}", "name", name, "reports", others));
	else if (hosts[0] == '\0')
		output_line("deleted %s", name);
	else
		output_line("deleted %s; to remove the reports of its followers, "
			    "repeat this command on %s",
			name, hosts);
	free(hosts);
}

static void
report_kept_files(const struct followers *followers)
{
	for (size_t i = 0; i < followers->count; i++) {
		const struct known_follower *follower = &followers->all[i];

		if (follower->document != NULL && sha256_is_set(&follower->fact.digest))
			report_note("the files stay in %s:%s", follower->node,
				follower->fact.directory);
	}
}

/* The bundles are listed first, for the same reason as in a sweep. Without a control
 * value this removes what an earlier run has left. */
static enum rumor_result
delete_release(struct repository *repository, const struct followers *followers)
{
	const struct invocation *invocation = repository->invocation;
	json_auto_t *bundles = json_object();
	json_auto_t *records = json_array();
	json_auto_t *others = json_array();
	enum rumor_result result = repository_list_bundles(repository, bundles);

	if (result == RUMOR_OK)
		result = withdrawals_list(repository, records);
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	if (repository->version != NULL)
		result = repository_delete_control(repository);
	else if (json_object_size(bundles) + json_array_size(records) +
			 followers->count ==
		 0)
		result = report(RUMOR_NEGATIVE,
			"no release named %s; list them with rumor release status",
			repository->name);
	if (result != RUMOR_OK)
		return result;
	result = repository_sweep(repository, bundles, &(struct control_value){});
	if (result == RUMOR_OK)
		result = withdrawals_trim(repository, 0);
	if (result == RUMOR_OK)
		result = delete_followers(followers, others);
	if (result != RUMOR_OK)
		return report_failure(invocation, result,
			"some keys of the release remain; repeat this command");
	write_result(invocation, repository->name, others);
	if (!invocation_has(invocation, "json"))
		report_kept_files(followers);
	return RUMOR_OK;
}

static enum rumor_result
run(struct invocation *invocation)
{
	const char *name = invocation->operands[0];
	struct repository repository = {
		invocation, name, .timeout_ms = invocation->timeout_ms};
	struct followers followers = {0};
	json_auto_t *document = NULL;
	enum rumor_result result = repository_check_name(invocation, name);

	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result == RUMOR_OK && rumor_is_read_only(invocation->rumor))
		result = report(RUMOR_DENIED, "deleting a release requires root or the "
					      "rumord group; try sudo");
	if (result == RUMOR_OK)
		result = wait_for_sync(invocation);
	if (result == RUMOR_OK)
		result = repository_get_latest_control(&repository, &document);
	if (result == RUMOR_OK || result == RUMOR_NEGATIVE)
		result = followers_init(&followers, invocation, name, false);
	if (result == RUMOR_OK && !invocation_has(invocation, "force"))
		result = check_unused(&repository, &followers);
	if (result == RUMOR_OK)
		result = delete_release(&repository, &followers);
	followers_fini(&followers);
	repository_fini(&repository);
	return result;
}

static const struct option_entry options[] = {
	{.name = "force", .summary = "also while followers or a pusher are running"},
	OPTION_JSON,
	{0},
};

const struct command command_release_delete = {
	.name = "release delete",
	.operands = "RELEASE",
	.summary = "remove a release and its log from the cluster",
	.examples = "rumor release delete site",
	.text = "No file changes on any host. Stop its followers first.",
	.options = options,
	.run = run,
};

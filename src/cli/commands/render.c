/* SPDX-License-Identifier: MIT */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "cli/apply/applier.h"
#include "cli/apply/failure.h"
#include "cli/apply/file_name.h"
#include "cli/apply/ledger.h"
#include "cli/apply/programs.h"
#include "cli/apply/saved_object.h"
#include "cli/apply/updater.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/exec/layers.h"
#include "cli/exec/services.h"
#include "cli/exec/template_input.h"
#include "cli/run/capture.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"
#include "service/listing/listing.h"
#include "service/listing/listing_watch.h"

#define OUTPUT_SIZE_MAX ((size_t)64 << 20)

/* The default of --debounce. Without one, the file would follow an import or a deletion
 * of many keys step by step, and the last step might stay. */
#define DEBOUNCE_MS 200

/* When to ask again if the daemon has not given the states of the members. */
#define MEMBERS_RETRY_MS 1000

#define HOLD_ADVICE "stop this command, and run it once with --no-hold"

/* The keys that the file was made of, as an object that maps them to their source. */
#define SOURCES_FILE FILE_NAME_RESERVED "-sources"

struct render {
	struct invocation *invocation;
	struct updater updater;
	struct layers layers;
	struct services services;
	struct template_input builder;
	struct saved_object sources;
	json_t *missing;       /* keys of an earlier run that this one has not seen */
	char *unchanged;       /* ends the message for each failure */
	char *input;           /* of the last run of the command */
	uint64_t offered_hash; /* of output that is not yet applied, or 0 */
	uint64_t offered_ms;
	bool is_running; /* the first attempt is over */
	bool is_holding; /* the last attempt found that keys are lost */
};

/* --- after a state loss --- */

static bool
load_sources(struct render *render, int directory)
{
	const char *key;
	json_t *source;

	if (!saved_object_load(&render->sources, directory, SOURCES_FILE))
		return false;
	render->missing = json_copy(render->sources.stored);
	json_object_foreach(render->missing, key, source)
	{
		ledger_add_source(applier_ledger(render->updater.applier),
			field_text(render->missing, key));
	}
	return true;
}

static void
note_sources(struct render *render)
{
	json_auto_t *source =
		json_string(applier_ledger(render->updater.applier)->source);
	json_t *sources = json_object();
	const char *key;
	json_t *value;

	json_object_foreach(render->layers.keys, key, value)
	{
		json_object_set(sources, key, source);
	}
	saved_object_note(&render->sources, sources);
}

/* The values of lost keys are unknown to a new process, so it can render nothing. */
static enum rumor_result
check_state(struct render *render)
{
	bool was_holding = render->is_holding;
	const char *key;
	json_t *value;

	json_object_foreach(render->layers.keys, key, value)
	{
		json_object_del(render->missing, key);
	}
	render->is_holding = updater_must_hold(
		&render->updater, json_object_size(render->missing) > 0);
	if (render->is_holding && !was_holding)
		report_note("this node has a new state that lacks keys such as %s; %s "
			    "until the node has synced from a peer. If this is a new "
			    "cluster, " HOLD_ADVICE,
			json_object_iter_key(json_object_iter(render->missing)),
			render->unchanged);
	if (render->is_holding)
		return RUMOR_CONFLICT;
	json_object_clear(render->missing);
	note_sources(render);
	return RUMOR_OK;
}

static void
on_applied(void *context)
{
	struct render *render = context;
	int directory = applier_state_directory(render->updater.applier);

	render->offered_hash = 0;
	if (!saved_object_store(&render->sources, directory) ||
		!services_store(&render->services, directory))
		report_note("warning: cannot record the keys of %s: %s; after a state "
			    "loss, it may be rendered without some of them",
			render->invocation->operands[0], strerror(errno));
}

/* --- the output --- */

static bool
is_blank(struct bytes text)
{
	for (size_t i = 0; i < text.len; i++)
		if (text.data[i] == '\0' || strchr(" \t\r\n", text.data[i]) == NULL)
			return false;
	return true;
}

/* Readers can see a file during its check, so a change that does not affect a rejected
 * file must not put it in place again. */
static enum rumor_result
offer(struct render *render, struct bytes output, bool is_new_input)
{
	uint64_t hash = hash_bytes(output, 0);
	uint64_t retry_ms = render->updater.batch.retry_ms;
	bool is_retry_due =
		retry_ms != 0 && loop_now() >= render->offered_ms + retry_ms;

	if (hash == render->offered_hash && is_new_input && !is_retry_due)
		return RUMOR_REFUSED;
	render->offered_hash = hash;
	render->offered_ms = loop_now();
	applier_set(render->updater.applier, render->updater.setup.file, output,
		APPLIER_ANY_MODE);
	return RUMOR_OK;
}

/* Runs the command, and gives its output to the applier. */
static enum rumor_result
run_command(struct render *render, struct bytes input, bool is_new_input)
{
	struct supervisor *supervisor = &render->updater.supervisor;
	struct capture *output = &supervisor->loop.output;
	char *effect = mem_format("; %s", render->unchanged);
	const struct program program = {
		.command = invocation_option(render->invocation, "with"),
		.name = "the command of --with",
		.effect = effect,
		.input = input,
		.output_size = OUTPUT_SIZE_MAX,
	};
	struct failure failure;
	int status = programs_run(supervisor, program, &failure);
	enum rumor_result result = status == 0 ? RUMOR_OK : RUMOR_REFUSED;

	if (status == PROGRAMS_SIGNALLED)
		loop_end_by_signal(&supervisor->loop);
	if (status == 0 && is_blank(buffer_bytes(&output->tail)) &&
		!invocation_has(render->invocation, "allow-empty"))
		result = report(RUMOR_REFUSED,
			"%s printed nothing (see --allow-empty)%s", program.name,
			effect);
	if (result == RUMOR_OK)
		result = offer(render, buffer_bytes(&output->tail), is_new_input);
	capture_close(output);
	free(effect);
	return result;
}

static enum rumor_result
render_input(struct render *render, struct layer_key *keys)
{
	char *input;
	enum rumor_result result = template_input_build(&render->builder, keys, &input);

	if (result != RUMOR_OK)
		return result;

	bool is_new = render->input == NULL || strcmp(input, render->input) != 0;

	free(render->input);
	render->input = input;
	/* Output with a timestamp would cause a reload whenever the daemon restarts. */
	if (!is_new && !render->updater.has_pending)
		return RUMOR_OK;
	return run_command(render, bytes_of_string(input), is_new);
}

/* --- the command --- */

static enum rumor_result
update_services(struct render *render)
{
	struct updater *updater = &render->updater;
	const struct listing *listing = &render->services.listing;
	enum rumor_result result = services_update(
		&render->services, applier_ledger(updater->applier)->source);

	updater->wake_ms = listing->isolation.due_ms;
	if (result == RUMOR_OK)
		return invocation_has(render->invocation, "once")
			       ? listing_check_reach(listing, render->invocation)
			       : RUMOR_OK;
	if (result == RUMOR_DENIED && !render->is_running)
		supervisor_stop(&updater->supervisor, result);
	updater->batch.due_ms = loop_now() + MEMBERS_RETRY_MS;
	/* The supervisor reports that the daemon is away. */
	if (result == RUMOR_UNREACHABLE && render->is_running)
		return RUMOR_CONFLICT;
	return report_failure(render->invocation, result, "cannot list the members");
}

static enum rumor_result
prepare(void *context)
{
	struct render *render = context;
	enum rumor_result members =
		render->builder.services != NULL ? update_services(render) : RUMOR_OK;
	enum rumor_result state = members == RUMOR_OK ? check_state(render) : members;
	struct layer_key *keys = layers_list(&render->layers);
	enum rumor_result result =
		template_input_check_required(&render->builder, keys);

	if (result != RUMOR_OK && !render->is_running)
		supervisor_stop(&render->updater.supervisor, result);
	render->is_running = true;
	if (result == RUMOR_OK)
		result = state == RUMOR_OK ? render_input(render, keys) : state;
	free(keys);
	return result;
}

static enum rumor_result
check_keys(const struct invocation *invocation)
{
	size_t needed = services_are_wanted(invocation) ? 1 : 2;

	/* A program would follow the options. */
	return layers_check_keys(invocation, 1,
		invocation->early_count > needed ? invocation->early_count : needed);
}

static enum rumor_result
start(void *context, uint64_t until_ms)
{
	struct render *render = context;
	struct updater *updater = &render->updater;
	struct services *services = render->builder.services;
	const char *path = updater->subject;
	int directory = applier_state_directory(updater->applier);

	if (!load_sources(render, directory) ||
		(services != NULL && !services_init(services, &updater->supervisor,
					     &updater->batch, directory)))
		return report(RUMOR_INVALID, "cannot read the state of %s: %s", path,
			strerror(errno));
	render->updater.supervisor.hold_advice = HOLD_ADVICE;
	render->updater.batch.debounce_ms =
		invocation_number(render->invocation, "debounce_ms", DEBOUNCE_MS);
	render->layers = (struct layers){
		.supervisor = &render->updater.supervisor,
		.batch = &render->updater.batch,
		.first_operand = 1,
		.never_withholds = invocation_has(render->invocation, "no-hold"),
	};
	if (services != NULL)
		render->layers.other = services_watch(services);

	enum rumor_result result = layers_start(&render->layers, until_ms, path);

	if (result == RUMOR_OK && services != NULL)
		result = listing_watch_follow_members(&services->watch);
	return result;
}

static enum rumor_result
check_arguments(const struct invocation *invocation, const char *name)
{
	const char *path = invocation->operands[0];
	struct stat status;

	if (is_blank(bytes_of_string(invocation_option(invocation, "with"))))
		return report_usage(invocation, "--with needs a command");
	/* /dev/stdout can lead to a regular file, but the link must not be replaced. */
	if (strcmp(path, "-") == 0 || strcmp(path, "/dev/stdout") == 0)
		return report_usage(invocation,
			"cannot render to standard output; use --once with a temporary "
			"file");
	if (!file_name_is_valid(name) ||
		(stat(path, &status) == 0 && !S_ISREG(status.st_mode)))
		return report_usage(invocation,
			"\"%s\" is not the name of a regular file; give FILE "
			"before the prefixes",
			path);
	if (invocation->operand_count == 1 && !services_are_wanted(invocation))
		return report_usage(
			invocation, "expected a PREFIX, --service or --all-services");

	enum rumor_result result = services_check_arguments(invocation);

	return result == RUMOR_OK ? layers_check_arguments(invocation, 1) : result;
}

/* Returns the directory of a path whose last component begins at `name`; free() it. */
static char *
directory_of(const char *path, const char *name)
{
	if (name == path)
		return mem_copy_string(".");
	return mem_format("%.*s", name > path + 1 ? (int)(name - path - 1) : 1, path);
}

static enum rumor_result
run(struct invocation *invocation)
{
	static const struct updater_hooks hooks = {.check = check_keys,
		.start = start,
		.prepare = prepare,
		.on_applied = on_applied};
	const char *path = invocation->operands[0];
	const char *slash = strrchr(path, '/');
	const char *name = slash != NULL ? slash + 1 : path;
	enum rumor_result result = check_arguments(invocation, name);

	if (result != RUMOR_OK)
		return result;

	char *directory = directory_of(path, name);
	struct render render = {
		.invocation = invocation,
		.updater.hooks = &hooks,
		.updater.setup = {directory, .name = name, .file = name,
			.context = &render},
		.updater.subject = path,
		.unchanged = mem_format("%s stays as it is", path),
	};

	render.builder = (struct template_input){
		.layers = &render.layers,
		.services = services_are_wanted(invocation) ? &render.services : NULL,
		.effect = render.unchanged,
	};
	result = updater_run(&render.updater, invocation);
	layers_fini(&render.layers);
	services_fini(&render.services);
	saved_object_fini(&render.sources);
	json_decref(render.missing);
	free(render.input);
	free(render.unchanged);
	free(directory);
	return result;
}

/* Without a service, a prefix has to come before the program. */
static void
read_prefixes(struct invocation *invocation)
{
	char *const *rest = invocation->command_line;

	if (invocation->operand_count > 1 || services_are_wanted(invocation))
		return;
	invocation->displaced = *rest;
	while (*rest != NULL && strcmp(*rest, "--") != 0)
		invocation->operands[invocation->operand_count++] = *rest++;
	invocation->command_line = *rest != NULL ? rest + 1 : NULL;
}

static const struct option_entry options[] = {
	{.name = "with",
		.argument = "COMMAND",
		.summary = "the shell command that turns JSON into the file",
		.needed =
			"expected --with COMMAND, such as --with 'j2 -f json site.j2'"},
	SERVICES_OPTIONS,
	{.name = "strings", .summary = "pass every value as a string"},
	{.name = "typed",
		.summary = "convert the values that have a type (the default)",
		.excludes = "strings"},
	OPTION_REQUIRE,
	{.name = "allow-empty", .summary = "accept no keys, and empty output"},
	UPDATER_OPTIONS,
	{.name = "no-hold", .summary = "render even if the node has lost its state"},
	{0},
};

const struct command command_render = {
	.name = "render",
	.operands = "FILE [PREFIX...] [-- PROGRAM...]",
	.summary = "render keys and services into one file",
	.examples = "rumor render db.conf app/ --require db --with 'jq -r .db'",
	.text = "Passes the keys to COMMAND as a nested JSON object, and "
		"keeps FILE equal to its output. Booleans, integers, arrays and "
		"objects have their type. Later prefixes override earlier ones. "
		"Services are in its member \"instances\". "
		"FILE stays as it is if COMMAND fails or prints nothing, and is "
		"restored if the check fails. Otherwise PROGRAM runs, at startup and "
		"after changes; it must exit. See rumor-render(1).",
	.options = options,
	.read_separator = read_prefixes,
	.run = run,
};

/* SPDX-License-Identifier: MIT */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <jansson.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "cli/apply/applier.h"
#include "cli/apply/failure.h"
#include "cli/apply/file_name.h"
#include "cli/apply/key_sources.h"
#include "cli/apply/programs.h"
#include "cli/apply/updater.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/exec/layers.h"
#include "cli/load/document.h"
#include "cli/load/load_parser.h"
#include "cli/run/capture.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "cli/run/prefix.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "os/option.h"

#define OUTPUT_SIZE_MAX ((size_t)64 << 20)

/* The default of --debounce. Without one, the file would follow an import or a deletion
 * of many keys step by step, and the last step might stay. */
#define DEBOUNCE_MS 200

#define HOLD_ADVICE "stop this command, and run it once with --no-hold"

struct render {
	struct invocation *invocation;
	struct updater updater;
	struct layers layers;
	struct key_sources sources;
	char *unchanged;       /* ends the message for each failure */
	char *input;           /* of the last run of the command */
	uint64_t offered_hash; /* of output that is not yet applied, or 0 */
	uint64_t offered_ms;
	bool is_running; /* the first attempt is over */
	bool is_holding; /* the last attempt found that keys are lost */
};

/* --- after a state loss --- */

/* The values of lost keys are unknown to a new process, so it can render nothing. */
static enum rumor_result
check_state(struct render *render)
{
	const struct supervisor *supervisor = &render->updater.supervisor;
	const char *lost = render->layers.never_withholds
				   ? NULL
				   : key_sources_find_lost(&render->sources, supervisor,
					     render->layers.keys);

	if (lost != NULL && !render->is_holding)
		report(RUMOR_OK,
			"this node has a new state that lacks keys such as %s; %s "
			"until the node has synced from a peer. If this is a new "
			"cluster, " HOLD_ADVICE,
			lost, render->unchanged);
	render->is_holding = lost != NULL;
	if (render->is_holding) {
		rumor_watch_await_peer(supervisor->loop.rumor, supervisor->watch_id);
		return RUMOR_CONFLICT;
	}
	key_sources_note(&render->sources, supervisor, render->layers.keys);
	return RUMOR_OK;
}

static void
on_applied(void *context)
{
	struct render *render = context;

	render->offered_hash = 0;
	if (!key_sources_store(
		    &render->sources, applier_state_directory(render->updater.applier)))
		report(RUMOR_OK,
			"warning: cannot record the keys of %s: %s; after a state "
			"loss, it may be rendered without some of them",
			render->invocation->operands[0], strerror(errno));
}

/* --- the input --- */

static enum rumor_result
check_required(const struct render *render, const struct layer_key *keys)
{
	json_t *present = json_object();

	for (const struct layer_key *at = keys; at->key != NULL; at++) {
		char *name = mem_copy_string(at->name);

		json_object_set_new(present, at->key, json_true());
		json_object_set_new(present, name, json_true());
		/* The objects of the input count too. */
		for (char *slash; (slash = strrchr(name, '/')) != NULL;) {
			*slash = '\0';
			json_object_set_new(present, name, json_true());
		}
		free(name);
	}

	enum rumor_result result =
		layers_require(&render->layers, present, render->unchanged);

	json_decref(present);
	return result;
}

/* Of keys with one name, the one that overrides the others comes first. */
static int
compare_names(const void *first, const void *second)
{
	const struct layer_key *a = first;
	const struct layer_key *b = second;
	int order = strcmp(a->name, b->name);

	return order != 0 ? order : (a->prefix < b->prefix) - (a->prefix > b->prefix);
}

static enum rumor_result
add_keys(const struct render *render, struct layer_key *keys, struct document *document)
{
	size_t count = 0;

	while (keys[count].key != NULL)
		count++;
	if (count == 0 && !invocation_has(render->invocation, "allow-empty"))
		return report(RUMOR_NEGATIVE, "no key matches (see --allow-empty); %s",
			render->unchanged);
	qsort(keys, count, sizeof(*keys), compare_names);
	for (size_t i = 0; i < count; i++) {
		if (i > 0 && strcmp(keys[i].name, keys[i - 1].name) == 0)
			continue;

		const char *text = json_string_value(keys[i].value);
		const char *reason = strlen(text) < json_string_length(keys[i].value)
					     ? "the value contains a NUL byte"
					     : document_add(document, keys[i].name,
						       bytes_of_string(text));

		if (reason != NULL)
			return report(RUMOR_REFUSED, "%s: %s; %s", keys[i].key, reason,
				render->unchanged);
	}
	return RUMOR_OK;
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
render_keys(struct render *render, struct layer_key *keys)
{
	struct document *document = document_new(FORMAT_JSON, true);
	enum rumor_result result = add_keys(render, keys, document);
	struct bytes input = {0};

	document_finish(document, &input);

	bool is_new = render->input == NULL ||
		      !bytes_equal(input, bytes_of_string(render->input));

	/* Output with a timestamp would cause a reload whenever the daemon restarts. */
	if (result == RUMOR_OK && (is_new || render->updater.has_pending)) {
		free(render->input);
		render->input = mem_format("%.*s", (int)input.len, input.data);
		result = run_command(render, input, is_new);
	}
	document_free(document);
	return result;
}

/* --- the command --- */

static enum rumor_result
prepare(void *context)
{
	struct render *render = context;
	struct layer_key *keys = layers_list(&render->layers);
	enum rumor_result state = check_state(render);
	enum rumor_result result = check_required(render, keys);

	if (result != RUMOR_OK && !render->is_running)
		supervisor_stop(&render->updater.supervisor, result);
	render->is_running = true;
	if (result == RUMOR_OK)
		result = state == RUMOR_OK ? render_keys(render, keys) : state;
	free(keys);
	return result;
}

/* Without --, the words of the program are prefixes, and nothing is ever reloaded. */
static void
warn_of_program(const struct invocation *invocation)
{
	for (size_t i = 2;
		invocation->command_line == NULL && i < invocation->operand_count;
		i++) {
		const char *operand = invocation->operands[i];

		if (hint_names_program(operand) &&
			!prefix_has_keys(invocation->rumor, operand))
			report(RUMOR_OK,
				"warning: reading keys under %s; to run that program, "
				"put -- before it",
				operand);
	}
}

static enum rumor_result
start(void *context, uint64_t until_ms)
{
	struct render *render = context;
	const char *path = render->invocation->operands[0];

	if (!key_sources_load(
		    &render->sources, applier_state_directory(render->updater.applier)))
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
	warn_of_program(render->invocation);
	return layers_start(&render->layers, until_ms, path);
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
	return layers_check_arguments(invocation, 1);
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
	static const struct updater_hooks hooks = {
		.start = start, .prepare = prepare, .on_applied = on_applied};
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
		.unchanged = mem_format("%s stays as it is", path),
	};

	result = updater_run(&render.updater, invocation);
	layers_fini(&render.layers);
	key_sources_fini(&render.sources);
	free(render.input);
	free(render.unchanged);
	free(directory);
	return result;
}

static const struct option_entry options[] = {
	{.name = "with",
		.argument = "COMMAND",
		.summary = "the shell command that turns JSON into the file",
		.needed =
			"expected --with COMMAND, such as --with 'j2 -f json site.j2'"},
	OPTION_REQUIRE,
	{.name = "allow-empty", .summary = "accept no keys, and empty output"},
	UPDATER_OPTIONS,
	{.name = "no-hold", .summary = "render even if the node has lost its state"},
	{0},
};

const struct command command_render = {
	.name = "render",
	.operands = "FILE PREFIX... [-- PROGRAM...]",
	.summary = "render keys into one file, with a template command",
	.examples = "rumor render db.conf app/ --require db --with 'jq -r .db'",
	.text = "Passes the keys to COMMAND as a nested JSON object of strings, and "
		"keeps FILE equal to its output. Later prefixes override earlier ones. "
		"FILE stays as it is if COMMAND fails or prints nothing, and is "
		"restored if the check fails. Otherwise PROGRAM runs, at startup and "
		"after changes. See rumor-render(1).",
	.options = options,
	.run = run,
};

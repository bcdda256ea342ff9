/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"
#include "release/bundle/bundle.h"
#include "release/bundle/bundle_scan.h"
#include "release/bundle/inspection.h"
#include "release/bundle/repository.h"
#include "release/bundle/tool.h"
#include "release/commands/release.h"
#include "release/format/control_value.h"
#include "release/format/sha256.h"

/* As with diff(1), the exit status 1 means a difference, so nothing else may cause it.
 */

static enum rumor_result
load_release(const struct inspection *inspection, const struct sha256 *digest,
	struct bundle *bundle)
{
	const char *error;
	enum rumor_result result =
		digest != NULL && sha256_is_set(digest)
			? repository_get_bundle(
				  &inspection->repository, digest, bundle, &error)
			: RUMOR_OK;

	if (result == RUMOR_OK)
		return RUMOR_OK;
	return report(result == RUMOR_NEGATIVE ? RUMOR_INVALID : result,
		"cannot use the bundle " SHA256_SHORT ": %s", digest->hex, error);
}

static enum rumor_result
load_directory(struct invocation *invocation, const char *path, struct bundle *bundle)
{
	json_auto_t *info = NULL;
	enum rumor_result result = daemon_ask(invocation, "server.info", NULL, &info);

	if (result != RUMOR_OK)
		return result;
	return bundle_scan(bundle, path, invocation_arguments(invocation, "exclude"),
		(size_t)field_count(json_object_get(info, "limits"), "value_bytes"));
}

static enum rumor_result
load_operand(
	const struct inspection *inspection, const char *text, struct bundle *bundle)
{
	const char *name = inspection->repository.name;
	struct sha256 digest;
	size_t count = control_value_select(&inspection->control, text, &digest);
	struct stat status;

	if (count == 1)
		return load_release(inspection, &digest, bundle);
	if (count > 1)
		return report(RUMOR_INVALID, "%s matches more than one release of %s",
			text, name);
	if (strchr(text, '/') == NULL && stat(text, &status) != 0)
		return report(RUMOR_INVALID,
			"%s is neither a directory nor a release of %s; see rumor "
			"release log %s",
			text, name, name);
	return load_directory(inspection->repository.invocation, text, bundle);
}

static enum rumor_result
load_sides(const struct inspection *inspection, struct bundle *from, struct bundle *to)
{
	const struct invocation *invocation = inspection->repository.invocation;
	const struct control_value *control = &inspection->control;
	size_t count = invocation->operand_count;
	bool is_rollout = sha256_is_set(&control->candidate);
	enum rumor_result result;

	if (count == 3)
		result = load_operand(inspection, invocation->operands[1], from);
	else if (count == 2 || is_rollout)
		result = load_release(inspection, &control->stable, from);
	else
		result = load_release(inspection,
			control->previous_count > 0 ? &control->previous[0].digest
						    : NULL,
			from);
	if (result != RUMOR_OK)
		return result;
	if (count > 1)
		return load_operand(inspection, invocation->operands[count - 1], to);
	return load_release(
		inspection, is_rollout ? &control->candidate : &control->stable, to);
}

/* --- output; a file that is absent on one side is NULL --- */

static struct bytes
content_of(const struct bundle_file *file)
{
	return file != NULL ? bytes_of(file->content, file->len) : bytes_of("", 0);
}

static bool
is_binary(struct bytes content)
{
	return !bytes_is_utf8(content) || memchr(content.data, 0, content.len) != NULL;
}

/* These return a unified diff, or NULL after a failure, which is reported; free() it.
 */

static char *
diff_content(
	const char *path, const struct bundle_file *from, const struct bundle_file *to)
{
	if (bytes_equal(content_of(from), content_of(to)))
		return mem_copy_string("");
	if (is_binary(content_of(from)) || is_binary(content_of(to)))
		return mem_format("Binary files a/%s and b/%s differ\n", path, path);

	char *from_label =
		from != NULL ? mem_format("a/%s", path) : mem_copy_string("/dev/null");
	char *to_label =
		to != NULL ? mem_format("b/%s", path) : mem_copy_string("/dev/null");
	struct tool_file file = tool_file_open(content_of(from));
	struct tool_run run =
		tool_run((const char *const[]){"diff", "-u", "-L", from_label, "-L",
				 to_label, file.path, "-", NULL},
			(const char *const[]){"LC_ALL=C", NULL}, content_of(to));
	char *text = run.status == 1 ? mem_copy_string(run.output) : NULL;

	if (text == NULL)
		report_note("cannot compare %s: %s", path, run.errors);
	tool_run_fini(&run);
	tool_file_close(&file);
	free(to_label);
	free(from_label);
	return text;
}

/* Shows a link as a file with one line, so that its target is not taken for content. */
static char *
diff_text(
	const char *path, const struct bundle_file *from, const struct bundle_file *to)
{
	const struct bundle_file *sides[] = {from, to};
	struct bundle_file links[2] = {{0}};

	for (size_t i = 0; i < 2; i++) {
		if (sides[i] == NULL || !sides[i]->is_link)
			continue;
		links[i].content = mem_format(
			"symbolic link to %s\n", (const char *)sides[i]->content);
		links[i].len = strlen(links[i].content);
		sides[i] = &links[i];
	}

	char *text = diff_content(path, sides[0], sides[1]);

	free(links[0].content);
	free(links[1].content);
	return text;
}

static json_t *
mode_of(const struct bundle_file *file)
{
	if (file == NULL)
		return json_null();
	return file->is_link ? json_string("link") : json_sprintf("%04o", file->mode);
}

static enum rumor_result
write_change(const struct invocation *invocation, const char *path,
	const struct bundle_file *from, const struct bundle_file *to)
{
	const char *change = from == NULL ? "added"
			     : to == NULL ? "removed"
					  : "changed";
	char *text = diff_text(path, from, to);

	if (text == NULL)
		return RUMOR_INVALID;
	if (invocation_has(invocation, "json")) {
		output_json_new(json_pack("{ss ss so so ss}", "path", path, "change",
			change, "old_mode", mode_of(from), "new_mode", mode_of(to),
			"diff", text));
	} else {
		if (from != NULL && to != NULL && from->mode != to->mode &&
			!from->is_link && !to->is_link)
			output_line("%s %s (mode %04o to %04o)", change, path,
				from->mode, to->mode);
		else
			output_line("%s %s", change, path);
		output_text(text);
	}
	free(text);
	return RUMOR_NEGATIVE;
}

/* Directories come and go with their files, so only a change of mode is shown. */
static enum rumor_result
compare_directories(const struct invocation *invocation, const struct bundle *from,
	const struct bundle *to)
{
	enum rumor_result result = RUMOR_OK;
	const char *name;
	json_t *mode;

	json_object_foreach(to->directories, name, mode)
	{
		int modes[] = {bundle_directory_mode(from, name),
			bundle_directory_mode(to, name)};
		const struct bundle_file old = {
			.mode = modes[0] < 0 ? 0755 : (unsigned)modes[0]};
		const struct bundle_file new = {
			.mode = modes[1] < 0 ? 0755 : (unsigned)modes[1]};

		if (json_object_get(from->directories, name) != NULL &&
			!bundle_directory_equal(from, to, name))
			result = write_change(invocation, name, &old, &new);
	}
	return result;
}

static enum rumor_result
compare(const struct invocation *invocation, const struct bundle *from,
	const struct bundle *to)
{
	enum rumor_result result = compare_directories(invocation, from, to);
	size_t i = 0;
	size_t j = 0;

	while (result != RUMOR_INVALID &&
		(i < from->file_count || j < to->file_count)) {
		bool is_from_first =
			j >= to->file_count ||
			(i < from->file_count &&
				strcmp(from->files[i].path, to->files[j].path) < 0);
		const char *path =
			is_from_first ? from->files[i].path : to->files[j].path;
		const struct bundle_file *old = bundle_find(from, path);
		const struct bundle_file *new = bundle_find(to, path);

		i += old != NULL;
		j += new != NULL;
		if (old == NULL || new == NULL || !bundle_file_equal(old, new))
			result = write_change(invocation, path, old, new);
	}
	return result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct inspection inspection;
	struct bundle from = {0};
	struct bundle to = {0};
	enum rumor_result result =
		inspection_init(&inspection, invocation, invocation->operands[0]);

	if (result == RUMOR_OK)
		result = inspection_require(&inspection);
	if (result == RUMOR_NEGATIVE)
		result = RUMOR_INVALID;
	if (result == RUMOR_OK)
		result = load_sides(&inspection, &from, &to);
	if (result == RUMOR_OK)
		result = compare(invocation, &from, &to);
	bundle_fini(&from);
	bundle_fini(&to);
	inspection_fini(&inspection);
	return result;
}

static const struct option_entry options[] = {
	OPTION_EXCLUDE, OPTION_ALLOWED_SIGNERS, OPTION_JSON, {0}};

const struct command command_release_diff = {
	.name = "release diff",
	.operands = "RELEASE [FROM] [TO]",
	.summary = "compare releases, or a release and a directory",
	.examples = "rumor release diff site ./site",
	.text = "FROM and TO are hashes, `stable`, `candidate` or directories. A "
		"single one is "
		"compared with the stable release. Without any, shows the rollout in "
		"progress, "
		"or else the last change. The exit status is 1 if there is a "
		"difference.",
	.options = options,
	.run = run,
};

/* SPDX-License-Identifier: MIT */
#include "release/follow/follower_state.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/mem.h"
#include "format/field.h"
#include "os/file.h"

/* A larger state file is replaced instead of extended. */
#define APPEND_SIZE_MAX ((size_t)32 << 10)

#define BUNDLE_FILE FOLLOWER_STATE_FILE ".bundle"

void
follower_state_fini(struct follower_state *state)
{
	control_value_fini(&state->control);
	follower_state_set_failure(state, NULL, NULL);
	state_file_close(&state->file);
	*state = (struct follower_state){0};
}

void
follower_state_set_failure(
	struct follower_state *state, const char *stage, const char *output)
{
	free(state->failure.stage);
	free(state->failure.output);
	state->failure.stage = stage != NULL ? mem_copy_string(stage) : NULL;
	state->failure.output = stage != NULL ? mem_copy_string(output) : NULL;
}

/* Does not follow a symbolic link. */
static bool
read_bundle(int directory, const char *name, struct bundle *ret_bundle)
{
	struct buffer text;

	buffer_init(&text, FOLLOWER_FILE_SIZE_MAX);

	bool is_valid =
		file_read_at(directory, BUNDLE_FILE, &text) &&
		bundle_parse(buffer_bytes(&text), name, NULL, ret_bundle) == NULL;

	buffer_fini(&text);
	return is_valid;
}

bool
follower_file_write(
	int directory, const char *name, struct bytes content, bool is_durable)
{
	struct state_file file = {directory, name, ".new", .lock = STATE_UNLOCKED};
	bool is_written = state_file_replace(&file, content, is_durable);

	state_file_close(&file);
	return is_written;
}

static bool
read_document(struct follower_state *state, const json_t *document, const char *name)
{
	json_t *control = json_object_get(document, "control");
	const char *stage = field_text(document, "failed_stage");

	if ((control != NULL &&
		    control_value_parse(control, name, &state->control) != NULL) ||
		!sha256_from_json(
			json_object_get(document, "installed"), &state->installed) ||
		!sha256_from_json(
			json_object_get(document, "fallback"), &state->fallback))
		return false;
	state->is_verified = field_is_true(document, "verified");
	state->is_applying = field_is_true(document, "applying");
	state->needs_reload = field_is_true(document, "needs_reload");
	state->needs_health = field_is_true(document, "needs_health");
	if (stage[0] != '\0')
		follower_state_set_failure(
			state, stage, field_text(document, "failed_output"));
	return true;
}

/* Without a state, the copy of the bundle still tells what to return to after an abort.
 */
static void
recover_fallback(struct follower_state *state, int directory, const char *name)
{
	struct bundle bundle = {0};

	if (read_bundle(directory, name, &bundle))
		state->installed = state->fallback = bundle.digest;
	bundle_fini(&bundle);
}

/* An incomplete line is from an interrupted save, unless an editor has only dropped the
 * line end. */
static bool
take_line(void *context, const struct state_line *line)
{
	json_t **last = context;
	json_t *document = state_line_parse(line);

	if (document != NULL || line->is_complete) {
		json_decref(*last);
		*last = document;
	}
	return true;
}

static void
name_file(struct state_file *file, int directory)
{
	file->directory = directory;
	file->name = FOLLOWER_STATE_FILE;
	file->suffix = ".new";
}

const char *
follower_state_load(struct follower_state *state, int directory, const char *name)
{
	json_t *document = NULL;

	*state = (struct follower_state){0};
	name_file(&state->file, directory);

	bool is_read = state_file_open(&state->file) &&
		       state_file_read(&state->file, take_line, &document);
	int error = is_read ? EILSEQ : errno;
	const char *owner = field_text(document, "name");
	bool is_valid =
		is_read && owner[0] != '\0' &&
		(strcmp(owner, name) != 0 || read_document(state, document, name));

	json_decref(document);
	if (is_valid)
		return NULL;
	follower_state_fini(state);
	recover_fallback(state, directory, name);
	if (error == ENOENT)
		return NULL;
	return error == EILSEQ ? "it is damaged" : strerror(error);
}

static bool
save_line(struct state_file *file, struct bytes line, bool is_durable)
{
	return ((size_t)file->size + line.len <= APPEND_SIZE_MAX &&
		       state_file_append(file, line, is_durable)) ||
	       state_file_replace(file, line, is_durable);
}

bool
follower_state_save(
	struct follower_state *state, int directory, const char *name, bool is_durable)
{
	json_t *document = json_pack("{ss sO* sb so so sb sb sb ss* ss*}", "name", name,
		"control", state->control.document, "verified", state->is_verified,
		"installed", sha256_to_json(&state->installed), "fallback",
		sha256_to_json(&state->fallback), "applying", state->is_applying,
		"needs_reload", state->needs_reload, "needs_health",
		state->needs_health, "failed_stage", state->failure.stage,
		"failed_output", state->failure.output);
	char *text = json_dumps(document, JSON_COMPACT);
	char *line = mem_format("%s\n", text);

	name_file(&state->file, directory);

	bool is_saved = save_line(&state->file, bytes_of_string(line), is_durable);
	int error = errno;

	free(line);
	free(text);
	json_decref(document);
	errno = error;
	return is_saved;
}

bool
follower_state_save_bundle(int directory, struct bytes text)
{
	return follower_file_write(directory, BUNDLE_FILE, text, false);
}

bool
follower_state_load_bundle(int directory, const char *name, const struct sha256 *digest,
	struct bundle *ret_bundle)
{
	if (read_bundle(directory, name, ret_bundle) &&
		sha256_equal(&ret_bundle->digest, digest))
		return true;
	bundle_fini(ret_bundle);
	return false;
}

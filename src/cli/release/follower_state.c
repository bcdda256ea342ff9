/* SPDX-License-Identifier: MIT */
#include "cli/release/follower_state.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/run/daemon.h"
#include "os/file.h"

#define TEMPORARY FOLLOWER_STATE_FILE ".new"

void
follower_state_fini(struct follower_state *state)
{
	control_value_fini(&state->control);
	follower_state_set_failure(state, NULL, NULL);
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

static bool
read_document(struct follower_state *state, const json_t *document, const char *name)
{
	json_t *control = json_object_get(document, "control");
	const char *stage = field_text(document, "failed_stage");

	if ((control != NULL &&
		    control_value_parse(control, name, &state->control) != NULL) ||
		!digest_from_json(
			json_object_get(document, "installed"), &state->installed) ||
		!digest_from_json(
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

const char *
follower_state_load(struct follower_state *state, int directory, const char *name)
{
	int fd = openat(directory, FOLLOWER_STATE_FILE,
		O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	*state = (struct follower_state){0};
	if (fd < 0)
		return errno == ENOENT ? NULL : strerror(errno);

	json_t *document = json_loadfd(fd, JSON_REJECT_DUPLICATES, NULL);
	const char *owner = field_text(document, "name");
	bool is_valid =
		owner[0] != '\0' &&
		(strcmp(owner, name) != 0 || read_document(state, document, name));

	close(fd);
	json_decref(document);
	if (is_valid)
		return NULL;
	follower_state_fini(state);
	return "it is damaged";
}

static bool
write_file(int directory, const char *text, bool is_durable)
{
	struct atomic_file file;
	bool is_written = atomic_file_open(&file, directory, TEMPORARY, 0600) &&
			  file_write_all(file.fd, bytes_of_string(text));

	if (is_written && is_durable)
		is_written = atomic_file_commit(
				     &file, directory, FOLLOWER_STATE_FILE, true) &&
			     directory_flush(directory);
	else if (is_written)
		is_written = renameat(directory, TEMPORARY, directory,
				     FOLLOWER_STATE_FILE) == 0;
	atomic_file_close(&file);
	return is_written;
}

bool
follower_state_save(const struct follower_state *state, int directory, const char *name,
	bool is_durable)
{
	json_t *document = json_pack("{ss sO* sb so so sb sb sb ss* ss*}", "name", name,
		"control", state->control.document, "verified", state->is_verified,
		"installed", digest_to_json(&state->installed), "fallback",
		digest_to_json(&state->fallback), "applying", state->is_applying,
		"needs_reload", state->needs_reload, "needs_health",
		state->needs_health, "failed_stage", state->failure.stage,
		"failed_output", state->failure.output);
	char *text = json_dumps(document, JSON_COMPACT);
	bool is_saved = text != NULL && write_file(directory, text, is_durable);
	int error = errno;

	free(text);
	json_decref(document);
	errno = error;
	return is_saved;
}

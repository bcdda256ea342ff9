/* SPDX-License-Identifier: MIT */
#include "cli/release/follower_state.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/run/daemon.h"
#include "os/file.h"

#define BUNDLE_FILE FOLLOWER_STATE_FILE ".bundle"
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

static int
open_file(int directory, const char *path)
{
	return openat(directory, path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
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

const char *
follower_state_load(struct follower_state *state, int directory, const char *name)
{
	int fd = open_file(directory, FOLLOWER_STATE_FILE);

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
write_file(int directory, const char *path, struct bytes text, bool is_durable)
{
	struct atomic_file file;
	bool is_written = atomic_file_open(&file, directory, TEMPORARY, 0600) &&
			  file_write_all(file.fd, text);

	if (is_written && is_durable)
		is_written = atomic_file_commit(&file, directory, path, true) &&
			     directory_flush(directory);
	else if (is_written)
		is_written = renameat(directory, TEMPORARY, directory, path) == 0;
	atomic_file_close(&file);
	return is_written;
}

bool
follower_state_save(const struct follower_state *state, int directory, const char *name,
	bool is_durable)
{
	json_t *document = json_pack("{ss sO* sb so so sb sb sb ss* ss*}", "name", name,
		"control", state->control.document, "verified", state->is_verified,
		"installed", sha256_to_json(&state->installed), "fallback",
		sha256_to_json(&state->fallback), "applying", state->is_applying,
		"needs_reload", state->needs_reload, "needs_health",
		state->needs_health, "failed_stage", state->failure.stage,
		"failed_output", state->failure.output);
	char *text = json_dumps(document, JSON_COMPACT);
	bool is_saved = text != NULL && write_file(directory, FOLLOWER_STATE_FILE,
						bytes_of_string(text), is_durable);
	int error = errno;

	free(text);
	json_decref(document);
	errno = error;
	return is_saved;
}

bool
follower_state_save_bundle(int directory, struct bytes text)
{
	return write_file(directory, BUNDLE_FILE, text, false);
}

bool
follower_state_load_bundle(int directory, const char *name, const struct sha256 *digest,
	struct bundle *ret_bundle)
{
	int fd = open_file(directory, BUNDLE_FILE);

	if (fd < 0)
		return false;

	off_t end = lseek(fd, 0, SEEK_END);
	size_t len = end > 0 && end <= INT32_MAX ? (size_t)end : 0;
	char *text = mem_new(len + 1);
	bool is_valid =
		pread(fd, text, len, 0) == (ssize_t)len &&
		bundle_parse(bytes_of(text, len), name, digest, ret_bundle) == NULL;

	free(text);
	close(fd);
	return is_valid;
}

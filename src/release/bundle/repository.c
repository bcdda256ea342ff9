/* SPDX-License-Identifier: MIT */
#include "release/bundle/repository.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "cli/run/loop.h"
#include "format/field.h"
#include "release/format/layout.h"

/* The time for one quorum operation. A bundle may have to cross a slow link, and an
 * emergency should not wait long for a quorum that it can do without. */
#define CONTROL_MS 5000
#define BUNDLE_MS 60000
#define EMERGENCY_MS 2000

void
repository_fini(struct repository *repository)
{
	free(repository->version);
}

enum rumor_result
repository_check_name(const struct invocation *invocation, const char *name)
{
	if (layout_name_is_valid(name))
		return RUMOR_OK;
	if (strchr(name, '/') != NULL)
		return report_usage(invocation,
			"invalid release name \"%s\": give the name first, and without "
			"a slash",
			name);
	return report_usage(invocation,
		"invalid release name \"%s\": expected up to %d letters, digits, dots, "
		"hyphens and underscores, beginning with a letter or digit",
		name, RELEASE_NAME_LEN_MAX);
}

static void
set_version(struct repository *repository, const json_t *item)
{
	free(repository->version);
	repository->version =
		item != NULL ? mem_copy_string(field_text(item, "version")) : NULL;
}

/* Calls a method for one key, with a quorum unless `quorum_ms` is 0. Releases `params`.
 */
static enum rumor_result
call(const struct repository *repository, const char *method, json_t *params,
	unsigned quorum_ms, json_t **ret_result)
{
	if (quorum_ms > repository->timeout_ms)
		quorum_ms = repository->timeout_ms;
	if (quorum_ms != 0) {
		json_object_set_new(params, "wait", json_string("majority"));
		json_object_set_new(params, "timeout_ms", json_integer(quorum_ms));
	}
	return daemon_try(repository->invocation->rumor, method, params, ret_result);
}

static json_t *
params_for(const struct repository *repository, const char *leaf)
{
	char *key = layout_key(repository->name, leaf);
	json_t *params = json_pack("{ss}", "key", key);

	free(key);
	return params;
}

/* Returns the time for a quorum operation on the control value; 0 to do without. */
static unsigned
control_quorum_ms(const struct repository *repository)
{
	if (repository->is_unconfirmed)
		return 0;
	return repository->may_skip_quorum ? EMERGENCY_MS : CONTROL_MS;
}

/* Returns whether to go on without a quorum after this result. */
static bool
skip_quorum(struct repository *repository, enum rumor_result result)
{
	if (result != RUMOR_TIMEOUT || !repository->may_skip_quorum ||
		repository->is_unconfirmed)
		return false;
	report_note("warning: continuing without a quorum; if the release is changed "
		    "elsewhere meanwhile, the later change wins");
	repository->is_unconfirmed = true;
	return true;
}

/* --- reading --- */

static enum rumor_result
get_control(struct repository *repository, unsigned quorum_ms, json_t **ret_document)
{
	json_auto_t *item = NULL;
	enum rumor_result result = call(repository, "kv.get",
		params_for(repository, RELEASE_CONTROL), quorum_ms, &item);

	if (result == RUMOR_OK || result == RUMOR_NEGATIVE)
		set_version(repository, item);
	if (result == RUMOR_OK)
		*ret_document =
			layout_parse(bytes_of_string(field_text(item, "value")));
	return result;
}

enum rumor_result
repository_get_control(struct repository *repository, json_t **ret_document)
{
	return get_control(repository, 0, ret_document);
}

enum rumor_result
repository_get_latest_control(struct repository *repository, json_t **ret_document)
{
	enum rumor_result result =
		get_control(repository, control_quorum_ms(repository), ret_document);

	if (skip_quorum(repository, result))
		result = get_control(repository, 0, ret_document);
	if (result == RUMOR_TIMEOUT)
		return report(result,
			"cannot read the release %s: %s (without a quorum, only "
			"rollback "
			"--force and abort --force work)",
			repository->name,
			rumor_error_text(repository->invocation->rumor));
	return result == RUMOR_OK || result == RUMOR_NEGATIVE
		       ? result
		       : report_failure(repository->invocation, result, NULL);
}

enum rumor_result
repository_compare_control(
	struct repository *repository, const struct control_value *value)
{
	json_auto_t *document = nullptr;
	enum rumor_result result = get_control(repository, 0, &document);

	if (result == RUMOR_NEGATIVE ||
		(result == RUMOR_OK && !json_equal(document, value->document)))
		return RUMOR_CONFLICT;
	return result;
}

enum rumor_result
repository_get_bundle(const struct repository *repository, const struct sha256 *digest,
	struct bundle *ret_bundle, const char **ret_error)
{
	char *key = layout_key(repository->name, digest->hex);
	void *text = NULL;
	size_t len = 0;
	enum rumor_result result =
		rumor_get(repository->invocation->rumor, key, &text, &len, NULL);
	const char *error = rumor_error_text(repository->invocation->rumor);

	if (result == RUMOR_OK) {
		error = bundle_parse(
			bytes_of(text, len), repository->name, digest, ret_bundle);
		result = error == NULL ? RUMOR_OK : RUMOR_INVALID;
	}
	*ret_error = error;
	free(text);
	free(key);
	return result;
}

enum rumor_result
repository_find_bundle(const struct repository *repository, const struct sha256 *digest,
	struct bundle *ret_bundle)
{
	const char *error;
	enum rumor_result result =
		repository_get_bundle(repository, digest, ret_bundle, &error);

	if (result == RUMOR_OK)
		return result;
	return result == RUMOR_NEGATIVE || result == RUMOR_INVALID
		       ? RUMOR_NEGATIVE
		       : report_failure(repository->invocation, result,
				 "cannot read a bundle");
}

/* --- writing --- */

static bool
is_transient(const struct repository *repository, enum rumor_result result)
{
	const char *reason = rumor_error_reason(repository->invocation->rumor);

	return result == RUMOR_TIMEOUT || result == RUMOR_UNREACHABLE ||
	       strcmp(reason, "busy") == 0 || strcmp(reason, "left") == 0 ||
	       strcmp(reason, "rate") == 0;
}

static enum rumor_result
compare_and_set(struct repository *repository, const char *text)
{
	json_auto_t *info = nullptr;
	json_auto_t *answer = NULL;
	enum rumor_result result = repository->is_unconfirmed
					   ? rumor_call(repository->invocation->rumor,
						     "server.info", NULL, &info)
					   : RUMOR_OK;

	if (result != RUMOR_OK)
		return result;

	json_t *params = params_for(repository, RELEASE_CONTROL);

	if (repository->is_unconfirmed)
		json_object_set_new(params, "wait", daemon_local_wait(info));
	json_object_set_new(params, "value", json_string(text));
	if (repository->version != NULL)
		json_object_set_new(
			params, "if_version", json_string(repository->version));
	else
		json_object_set_new(params, "if_absent", json_true());
	result = call(
		repository, "kv.set", params, control_quorum_ms(repository), &answer);
	if (result == RUMOR_OK)
		set_version(repository, answer);
	return result;
}

/* After an attempt with an unknown result, a conflict may be with that attempt. It is
 * then written again over itself, since even a quorum read does not prove that it will
 * survive. */
static enum rumor_result
set_again(struct repository *repository, const struct control_value *value,
	const char *text)
{
	struct repository latest = *repository;
	enum rumor_result result = compare_and_set(repository, text);
	json_auto_t *document = NULL;

	if (result != RUMOR_CONFLICT)
		return result;
	latest.version = NULL;
	result = get_control(&latest, control_quorum_ms(&latest), &document);
	if (result == RUMOR_OK && json_equal(document, value->document)) {
		free(repository->version);
		repository->version = mem_copy_string(latest.version);
		result = compare_and_set(repository, text);
	} else if (result == RUMOR_OK || result == RUMOR_NEGATIVE) {
		result = RUMOR_CONFLICT;
	}
	repository_fini(&latest);
	return result;
}

enum rumor_result
repository_set_control(struct repository *repository, const struct control_value *value)
{
	const struct rumor *rumor = repository->invocation->rumor;
	uint64_t until_ms = loop_now() + repository->timeout_ms;
	char *text = json_dumps(value->document, JSON_COMPACT);
	enum rumor_result result = compare_and_set(repository, text);

	if (is_transient(repository, result) && !repository->may_skip_quorum)
		report_note("retrying the next step: %s", rumor_error_text(rumor));
	while (skip_quorum(repository, result) ||
		(is_transient(repository, result) && daemon_pause(until_ms)))
		result = set_again(repository, value, text);
	free(text);
	return result == RUMOR_OK || result == RUMOR_CONFLICT
		       ? result
		       : report_failure(repository->invocation, result,
				 "cannot write the control value");
}

enum rumor_result
repository_set_bundle(
	struct repository *repository, const struct sha256 *digest, const char *text)
{
	uint64_t until_ms = loop_now() + repository->timeout_ms;
	json_auto_t *answer = NULL;
	enum rumor_result result;

	do {
		json_t *params = params_for(repository, digest->hex);

		json_object_set_new(params, "value", json_string(text));
		result = call(repository, "kv.set", params, BUNDLE_MS, &answer);
	} while ((result == RUMOR_CONFLICT || is_transient(repository, result)) &&
		 daemon_pause(until_ms));
	return result == RUMOR_OK ? result
				  : report_failure(repository->invocation, result,
					    "cannot store the bundle");
}

/* --- removing bundles --- */

static bool
add_bundle(void *context, const json_t *item)
{
	struct release_key key = layout_parse_key(field_text(item, "key"));

	if (key.kind == RELEASE_KEY_BUNDLE)
		json_object_set(context, key.id, json_object_get(item, "version"));
	return true;
}

enum rumor_result
repository_list_bundles(const struct repository *repository, json_t *bundles)
{
	char *prefix = layout_key(repository->name, "");
	enum rumor_result result = daemon_list(repository->invocation->rumor,
		json_pack("{ss sb}", "prefix", prefix, "keys_only", 1), add_bundle,
		bundles);

	free(prefix);
	return result;
}

/* Also succeeds if the bundle is gone, or another pusher has stored it again. */
static enum rumor_result
delete_bundle(const struct repository *repository, const struct sha256 *digest,
	const char *version)
{
	char *key = layout_key(repository->name, digest->hex);
	enum rumor_result result =
		daemon_delete(repository->invocation->rumor, key, version);

	free(key);
	return result == RUMOR_NEGATIVE || result == RUMOR_CONFLICT ? RUMOR_OK : result;
}

enum rumor_result
repository_sweep(const struct repository *repository, json_t *bundles,
	const struct control_value *value)
{
	enum rumor_result result = RUMOR_OK;
	struct sha256 digest;
	const char *hex;
	json_t *version;

	/* The other side of a partition may need them. */
	if (repository->is_unconfirmed)
		return RUMOR_OK;
	json_object_foreach(bundles, hex, version)
	{
		if (result == RUMOR_OK && sha256_parse(hex, &digest) &&
			!control_value_refers_to(value, &digest))
			result = delete_bundle(
				repository, &digest, json_string_value(version));
	}
	return result;
}

void
repository_discard_bundle(struct repository *repository, const struct sha256 *digest)
{
	struct control_value winner = {0};
	json_auto_t *document = NULL;

	if (get_control(repository, CONTROL_MS, &document) == RUMOR_OK &&
		control_value_parse(document, repository->name, &winner) == NULL &&
		!control_value_refers_to(&winner, digest))
		(void)delete_bundle(repository, digest, NULL);
	control_value_fini(&winner);
}

enum rumor_result
repository_delete_control(struct repository *repository)
{
	json_t *params = params_for(repository, RELEASE_CONTROL);
	json_auto_t *answer = NULL;

	json_object_set_new(params, "if_version", json_string(repository->version));

	enum rumor_result result =
		call(repository, "kv.delete", params, CONTROL_MS, &answer);

	return result == RUMOR_OK ? result
				  : report_failure(repository->invocation, result,
					    "cannot delete the control value");
}

/* --- the keys of pushers --- */

bool
repository_announce_pusher(const struct repository *repository, const char *author)
{
	char id[EVENT_ID_SIZE];

	event_make_id(id);

	char *key = mem_format(
		RELEASE_ROOT "%s/" RELEASE_PUSHER "%s", repository->name, id);
	const struct rumor_write write = {.key = key,
		.value = author,
		.value_len = strlen(author),
		.ephemeral = true};
	enum rumor_result result =
		rumor_set(repository->invocation->rumor, &write, NULL);

	free(key);
	return result == RUMOR_OK;
}

static bool
take_pusher(void *context, const json_t *item)
{
	char **author = context;

	if (*author == NULL && field_is_true(item, "ephemeral"))
		*author = mem_copy_string(field_text(item, "value"));
	return true;
}

enum rumor_result
repository_find_pusher(const struct repository *repository, char **ret_author)
{
	char *prefix = layout_key(repository->name, RELEASE_PUSHER);
	char *author = nullptr;
	enum rumor_result result = daemon_list(repository->invocation->rumor,
		json_pack("{ss}", "prefix", prefix), take_pusher, &author);

	free(prefix);
	if (result != RUMOR_OK) {
		free(author);
		return report_failure(repository->invocation, result,
			"cannot tell whether a rollout is running");
	}
	*ret_author = author;
	return RUMOR_OK;
}

/* SPDX-License-Identifier: MIT */
#include "cli/release/signature.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "cli/args/report.h"
#include "cli/release/tool.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "cli/run/loop.h"
#include "os/text_file.h"

/* In a signature the public key follows "SSHSIG" and a version; see PROTOCOL.sshsig in
 * OpenSSH. */
#define PUBLIC_KEY_OFFSET 10

#define AGENT_START_MS 5000

#define ALLOWED_SIZE_MAX ((size_t)16 << 20)

/* --- signing --- */

static struct tool_run
sign_text(const char *key, const char *text, bool may_ask)
{
	const char *const arguments[] = {"ssh-keygen", "-q", "-Y", "sign", "-n",
		SIGNATURE_NAMESPACE, "-f", key, NULL};
	const char *const no_prompt[] = {
		"SSH_ASKPASS_REQUIRE=force", "SSH_ASKPASS=false", NULL};

	return tool_run(arguments, may_ask ? NULL : no_prompt, bytes_of_string(text));
}

static enum rumor_result
refuse_key(const char *key, const struct tool_run *run)
{
	return report(RUMOR_INVALID, "cannot sign with %s: %s", key,
		run->errors[0] != '\0' ? run->errors
				       : "no valid passphrase or signature");
}

/* Returns the string of the SSH wire format at an offset; empty if it is cut off. */
static struct bytes
string_at(struct bytes bytes, size_t offset)
{
	size_t len = 0;

	if (bytes.len < offset + 4)
		return bytes_of("", 0);
	for (size_t i = 0; i < 4; i++)
		len = len << 8 | bytes.data[offset + i];
	return bytes_of(
		bytes.data + offset + 4, len <= bytes.len - offset - 4 ? len : 0);
}

/* Returns an allowed_signers line for the key that made a signature, or NULL. Unlike a
 * .pub file, this cannot be missing or belong to another key. */
static char *
line_of_signer(const char *armored)
{
	char *text = mem_new(strlen(armored) + 1);
	uint8_t *blob = mem_new(strlen(armored) + 1);
	size_t text_len = 0;
	size_t blob_len = 0;
	char *line = NULL;

	for (const char *at = armored + strcspn(armored, "\n");
		*at != '\0' && *at != '-'; at++)
		if (*at != '\n')
			text[text_len++] = *at;
	if (base64_decode(bytes_of(text, text_len), blob, &blob_len) == ERR_OK) {
		struct bytes key =
			string_at(bytes_of(blob, blob_len), PUBLIC_KEY_OFFSET);
		struct bytes type = string_at(key, 0);

		base64_encode(key, text);
		if (type.len > 0)
			line = mem_format("self %.*s %.*s\n", (int)type.len,
				(const char *)type.data,
				(int)base64_encoded_len(key.len), text);
	}
	free(blob);
	free(text);
	return line;
}

/* Every step is signed, and an abort must not wait for somebody to type a passphrase.
 * If there is no agent to be had, ssh-keygen asks at each step. */
static enum rumor_result
unlock_key(struct signer *signer)
{
	const char *directory = getenv("XDG_RUNTIME_DIR");
	uint64_t until_ms = loop_now() + AGENT_START_MS;
	enum rumor_result result = RUMOR_OK;
	char id[EVENT_ID_SIZE];

	event_make_id(id);
	if (directory == NULL || access(directory, W_OK) != 0)
		directory = "/tmp";

	char *path = mem_format("%s/rumor-agent-%s", directory, id);
	const char *const words[] = {"sh", "-c",
		"exec ssh-agent -D -a \"$0\" </dev/null >/dev/null 2>&1", path, NULL};
	struct stat status = {0};

	child_start(&signer->agent,
		&(struct child_setup){.command_line = child_words(words)});
	while (lstat(path, &status) != 0 && daemon_pause(until_ms)) {
	}
	if (S_ISSOCK(status.st_mode) && status.st_uid == geteuid()) {
		child_export("SSH_AUTH_SOCK", path);

		struct tool_run run = tool_run(
			(const char *const[]){"ssh-add", "-q", "--", signer->key, NULL},
			NULL, bytes_of("", 0));

		if (run.status != 0)
			result = refuse_key(signer->key, &run);
		tool_run_fini(&run);
	}
	free(path);
	return result;
}

static enum rumor_result
try_key(struct signer *signer)
{
	/* This is not JSON, so its signature is of no use. */
	static const char trial[] = "trial";
	struct tool_run run = sign_text(signer->key, trial, false);
	enum rumor_result result = RUMOR_OK;

	if (run.status != 0 && strstr(run.errors, "passphrase") != NULL)
		result = unlock_key(signer);
	if (run.status != 0 && result == RUMOR_OK) {
		tool_run_fini(&run);
		run = sign_text(signer->key, trial, true);
	}
	if (run.status == 0)
		signer->own_line = line_of_signer(run.output);
	if (signer->own_line == NULL && result == RUMOR_OK)
		result = refuse_key(signer->key, &run);
	tool_run_fini(&run);
	return result;
}

enum rumor_result
signer_sign(const struct signer *signer, struct control_value *value)
{
	if (signer->key == NULL)
		return RUMOR_OK;

	char *text = control_value_signed_text(value);
	struct tool_run run = sign_text(signer->key, text, true);
	bool is_signed =
		run.status == 0 && json_object_set_new(value->document, "signature",
					   json_string(run.output)) == 0;
	enum rumor_result result = is_signed ? RUMOR_OK : refuse_key(signer->key, &run);

	tool_run_fini(&run);
	free(text);
	return result;
}

/* --- verifying --- */

static char *
verify_as(const char *principal, const char *allowed, const char *signature,
	const char *text)
{
	const char *const arguments[] = {"ssh-keygen", "-Y", "verify", "-n",
		SIGNATURE_NAMESPACE, "-f", allowed, "-I", principal, "-s", signature,
		NULL};
	struct tool_run run = tool_run(arguments, NULL, bytes_of_string(text));
	char *error = run.status == 0 ? NULL
				      : mem_format("its signature is not valid (%s)",
						run.errors);

	tool_run_fini(&run);
	return error;
}

/* ssh-keygen takes a byte order mark for part of a name, and so a comment after it for
 * a signer. It gets a copy with plain spaces and line ends. Returns NULL or the error.
 */
static char *
copy_allowed(const char *path, struct tool_file *ret_file)
{
	struct text text;
	char *error = text_read_file(&text, path, ALLOWED_SIZE_MAX) != ERR_OK
			      ? mem_format("cannot read %s", text.error)
			      : NULL;

	text_simplify(text.data);
	*ret_file = tool_file_open(bytes_of_string(text.data));
	text_fini(&text);
	return error;
}

static char *
verify_copy(const char *allowed, const char *signature, const char *text)
{
	const char *const arguments[] = {"ssh-keygen", "-Y", "find-principals", "-f",
		allowed, "-s", signature, NULL};
	struct tool_run run = tool_run(arguments, NULL, bytes_of("", 0));
	char *error =
		mem_format("it is not signed by a key in %s (%s)", allowed, run.errors);
	char *rest = run.status == 0 ? run.output : NULL;

	while (error != NULL && rest != NULL) {
		const char *principal = strsep(&rest, "\n");

		if (principal[0] != '\0') {
			free(error);
			error = verify_as(principal, allowed, signature, text);
		}
	}
	tool_run_fini(&run);
	return error;
}

static char *
verify_allowed(const char *allowed, const char *signature, const char *text)
{
	struct tool_file copy;
	char *error = copy_allowed(allowed, &copy);

	if (error == NULL)
		error = tool_file_rename(
			&copy, verify_copy(copy.path, signature, text), allowed);
	tool_file_close(&copy);
	return error;
}

static char *
verify_own(const struct signer *signer, const char *signature, const char *text)
{
	struct tool_file allowed = tool_file_open(bytes_of_string(signer->own_line));
	char *error = verify_as("self", allowed.path, signature, text);

	tool_file_close(&allowed);
	if (error == NULL)
		return NULL;
	free(error);
	return mem_format("it has no valid signature by %s, and no --allowed-signers "
			  "lists other keys",
		signer->key);
}

char *
signer_verify(const struct signer *signer, const struct control_value *value)
{
	const char *signature = control_value_signature(value);

	if (!signer_verifies(signer))
		return NULL;
	if (signature == NULL)
		return mem_copy_string("it is not signed");

	struct tool_file file = tool_file_open(bytes_of_string(signature));
	char *text = control_value_signed_text(value);
	char *error = signer->key != NULL ? verify_own(signer, file.path, text) : NULL;

	if (signer->key == NULL || (error != NULL && signer->allowed != NULL)) {
		free(error);
		error = verify_allowed(signer->allowed, file.path, text);
	}
	free(text);
	tool_file_close(&file);
	return error;
}

/* --- the signer --- */

/* The file is read for each signature, so a pipe will not do. */
static enum rumor_result
check_allowed(const char *path)
{
	struct stat status;
	struct tool_file copy;

	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		return report(RUMOR_INVALID, "%s is not a regular file", path);

	char *error = copy_allowed(path, &copy);

	tool_file_close(&copy);
	if (error != NULL) {
		report(RUMOR_INVALID, "%s", error);
		free(error);
		return RUMOR_INVALID;
	}

	struct tool_run run =
		tool_run((const char *const[]){"ssh-keygen", "-Y", "verify", NULL},
			NULL, bytes_of("", 0));
	bool is_missing = run.status == CHILD_NOT_FOUND;

	tool_run_fini(&run);
	return is_missing
		       ? report(RUMOR_INVALID,
				 "--allowed-signers requires ssh-keygen; install the "
				 "OpenSSH client")
		       : RUMOR_OK;
}

enum rumor_result
signer_init(struct signer *signer, const char *key, const char *allowed)
{
	*signer = (struct signer){.key = key, .allowed = allowed};
	child_init(&signer->agent);

	enum rumor_result result = allowed != NULL ? check_allowed(allowed) : RUMOR_OK;

	return result == RUMOR_OK && key != NULL ? try_key(signer) : result;
}

void
signer_fini(struct signer *signer)
{
	child_fini(&signer->agent);
	free(signer->own_line);
}

bool
signer_verifies(const struct signer *signer)
{
	return signer->key != NULL || signer->allowed != NULL;
}

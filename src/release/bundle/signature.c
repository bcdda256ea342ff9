/* SPDX-License-Identifier: MIT */
#include "release/bundle/signature.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "cli/run/loop.h"
#include "os/clock.h"
#include "os/text_file.h"
#include "release/bundle/allowed_signers.h"
#include "release/bundle/sshsig.h"
#include "release/bundle/tool.h"

#define AGENT_START_MS 5000

#define KEY_SIZE_MAX ((size_t)1 << 20)

/* --- signing --- */

static const char *
key_path(const struct signer *signer)
{
	return signer->is_copied ? signer->copy.path : signer->key;
}

static struct tool_run
sign_text(const struct signer *signer, const char *text, bool may_ask)
{
	const char *const arguments[] = {"ssh-keygen", "-q", "-Y", "sign", "-n",
		SIGNATURE_NAMESPACE, "-f", key_path(signer), NULL};
	const char *const no_prompt[] = {
		"SSH_ASKPASS_REQUIRE=force", "SSH_ASKPASS=false", NULL};

	return tool_run(arguments, may_ask ? NULL : no_prompt, bytes_of_string(text));
}

static const char *
explain(const struct signer *signer, const char *errors)
{
	/* This follows a banner about a key that others can read. */
	const char *too_open = strstr(errors, "Permissions 0");

	if (too_open != NULL)
		return too_open;
	if (errors[0] == '\0' || strstr(errors, "Enter passphrase") != NULL)
		return "no valid passphrase or signature";
	/* Of a file that it cannot parse, ssh-keygen says that it does not exist. */
	if (strstr(errors, "load public key") != NULL &&
		access(key_path(signer), R_OK) == 0)
		return "not a key in the format of OpenSSH, with LF line endings";
	return errors;
}

static enum rumor_result
refuse_key(const struct signer *signer, const struct tool_run *run)
{
	char *message = mem_copy_string(explain(signer, run->errors));

	if (signer->is_copied)
		message = tool_file_rename(&signer->copy, message, signer->key);
	report_note("cannot sign with %s: %s", signer->key, message);
	free(message);
	return RUMOR_INVALID;
}

/* A pipe can be read only once, and ssh-keygen has another standard input. */
static enum rumor_result
copy_key(struct signer *signer)
{
	struct stat key;
	struct stat input = {0};
	struct text text;
	enum rumor_result result = RUMOR_OK;

	fstat(STDIN_FILENO, &input);
	if (stat(signer->key, &key) != 0 ||
		(S_ISREG(key.st_mode) &&
			(key.st_dev != input.st_dev || key.st_ino != input.st_ino)))
		return RUMOR_OK;
	if (text_read_file(&text, signer->key, KEY_SIZE_MAX) != ERR_OK)
		result = report(RUMOR_INVALID, "cannot sign with %s", text.error);
	signer->copy = tool_file_open(bytes_of(text.data, text.len));
	signer->is_copied = true;
	text_fini(&text);
	return result;
}

/* Returns the path where ssh-keygen looks for the private key; free() it. */
static char *
private_path(const char *key)
{
	size_t len = strlen(key);

	if (fnmatch("?*-cert.pub", key, 0) == 0)
		len -= strlen("-cert.pub");
	else if (fnmatch("?*.pub", key, 0) == 0)
		len -= strlen(".pub");
	return mem_format("%.*s", (int)len, key);
}

/* ssh-add would ask a script with a wrong passphrase for ever. Without a terminal it
 * reads the passphrase from a pipe instead. */
static enum rumor_result
add_key(const struct signer *signer)
{
	static const char script[] =
		"[ \"$SSH_ASKPASS_REQUIRE\" = force ] && [ \"$SSH_ASKPASS\" ] &&"
		"command -v setsid || exec ssh-add -q -- \"$0\"\n"
		"\"$SSH_ASKPASS\" \"Enter passphrase for $0: \" |"
		"SSH_ASKPASS_REQUIRE=never setsid ssh-add -q -- \"$0\"";
	char *key = private_path(key_path(signer));
	struct tool_run run =
		tool_run((const char *const[]){"sh", "-c", script, key, NULL}, NULL,
			bytes_of("", 0));
	enum rumor_result result =
		run.status == 0 ? RUMOR_OK : refuse_key(signer, &run);

	tool_run_fini(&run);
	free(key);
	return result;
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
		result = add_key(signer);
	}
	free(path);
	return result;
}

/* Followers would reject such a signature, and then also the abort. A file that lacks
 * the key is no reason to refuse it, since it may list only the colleagues. */
static enum rumor_result
check_own(
	const struct signer *signer, const char *armored, const char *text, bool warns)
{
	struct sshsig sshsig;

	sshsig_init(&sshsig, armored, text);

	char *error = sshsig_check_dates(&sshsig);
	bool is_listed = true;
	enum rumor_result result = RUMOR_OK;

	if (error == NULL && signer->allowed != NULL)
		error = allowed_signers_verify(signer->allowed, &sshsig, &is_listed);
	if (error != NULL && is_listed)
		result = report(RUMOR_INVALID,
			"cannot sign with %s: %s; use a valid key or certificate",
			signer->key, error);
	else if (error != NULL && warns)
		report_note("warning: %s is not in %s; followers with that file will "
			    "reject its signatures",
			signer->key, signer->allowed);
	sshsig_fini(&sshsig);
	free(error);
	return result;
}

static enum rumor_result
try_key(struct signer *signer)
{
	/* This is not JSON, so its signature is of no use. */
	static const char trial[] = "trial";
	struct tool_run run = sign_text(signer, trial, false);
	enum rumor_result result = RUMOR_OK;

	if (run.status != 0 && strstr(run.errors, "passphrase") != NULL)
		result = unlock_key(signer);
	if (run.status != 0 && result == RUMOR_OK) {
		tool_run_fini(&run);
		run = sign_text(signer, trial, true);
	}
	if (run.status == 0) {
		struct sshsig sshsig;

		sshsig_init(&sshsig, run.output, trial);
		signer->fingerprint = sshsig_fingerprint(&sshsig);
		result = check_own(signer, run.output, trial, true);
		sshsig_fini(&sshsig);
	}
	if (signer->fingerprint == NULL && result == RUMOR_OK)
		result = refuse_key(signer, &run);
	tool_run_fini(&run);
	return result;
}

enum rumor_result
signer_sign(const struct signer *signer, struct control_value *value)
{
	if (signer->key == NULL)
		return RUMOR_OK;

	char *text = control_value_signed_text(value);
	struct tool_run run = sign_text(signer, text, true);
	bool is_signed =
		run.status == 0 && json_object_set_new(value->document, "signature",
					   json_string(run.output)) == 0;
	enum rumor_result result = is_signed ? RUMOR_OK : refuse_key(signer, &run);

	/* The key may expire during a rollout. */
	if (result == RUMOR_OK)
		result = check_own(signer, run.output, text, false);
	tool_run_fini(&run);
	free(text);
	return result;
}

/* --- verifying --- */

static bool
is_own(const struct signer *signer, const struct sshsig *sshsig)
{
	char *fingerprint = signer->key != NULL ? sshsig_fingerprint(sshsig) : NULL;
	bool is_same =
		fingerprint != NULL && strcmp(fingerprint, signer->fingerprint) == 0;

	free(fingerprint);
	return is_same;
}

static char *
verify_at(const struct signer *signer, const struct control_value *value, time_t time)
{
	const char *signature = control_value_signature(value);

	if (!signer_verifies(signer))
		return NULL;
	if (signature == NULL)
		return mem_copy_string("it is not signed");

	char *text = control_value_signed_text(value);
	struct sshsig sshsig;
	bool is_listed;

	sshsig_init(&sshsig, signature, text);
	sshsig.time = time;

	char *error = sshsig_check_dates(&sshsig);

	if (error == NULL && !is_own(signer, &sshsig))
		error = signer->allowed != NULL
				? allowed_signers_verify(
					  signer->allowed, &sshsig, &is_listed)
				: mem_format("it has no valid signature by %s",
					  signer->key);
	sshsig_fini(&sshsig);
	free(text);
	return error;
}

char *
signer_verify(const struct signer *signer, const struct control_value *value)
{
	return verify_at(signer, value, 0);
}

bool
signer_was_valid(const struct signer *signer, const struct control_value *value)
{
	if (value->serial > clock_wall_ms())
		return false;

	char *error = verify_at(signer, value, (time_t)(value->serial / 1000));
	bool was_valid = error == NULL;

	free(error);
	return was_valid;
}

/* --- the signer --- */

enum rumor_result
signer_init(struct signer *signer, const char *key, const char *allowed)
{
	*signer = (struct signer){.key = key, .allowed = allowed};
	child_init(&signer->agent);
	if (signer_verifies(signer) && !child_is_runnable("ssh-keygen"))
		return report(RUMOR_INVALID,
			"%s requires ssh-keygen; install the OpenSSH client",
			key != NULL ? "--sign" : "--allowed-signers");

	enum rumor_result result =
		allowed != NULL ? allowed_signers_check(allowed) : RUMOR_OK;

	if (result == RUMOR_OK && key != NULL)
		result = copy_key(signer);
	return result == RUMOR_OK && key != NULL ? try_key(signer) : result;
}

void
signer_fini(struct signer *signer)
{
	child_fini(&signer->agent);
	free(signer->fingerprint);
	if (signer->is_copied)
		tool_file_close(&signer->copy);
}

bool
signer_verifies(const struct signer *signer)
{
	return signer->key != NULL || signer->allowed != NULL;
}

/* SPDX-License-Identifier: MIT */
#include "release/bundle/allowed_signers.h"

#include <regex.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "cli/args/report.h"
#include "os/text_file.h"
#include "release/bundle/tool.h"

#define FILE_SIZE_MAX ((size_t)16 << 20)

#define LINE_FORMAT "PRINCIPAL [OPTIONS] KEY-TYPE KEY"

/* No key is shorter than one of Ed25519. */
#define KEY_SIZE_MIN 32

/* A line of a .pub file, known_hosts or authorized_keys. ssh-keygen would take a marker
 * or an option for the principal, and trust the key without that restriction. */
#define NO_PRINCIPAL                                                            \
	"^ *([^ \"]+ +AAAA|@cert-authority |([^ ]*,)?("                         \
	"(cert-authority|restrict|no-(pty|user-rc|[a-z1]+-forwarding))[ ,]|"    \
	"(command|environment|expiry-time|from|namespaces|permit(open|listen)|" \
	"principals|tunnel|valid-(after|before))=))"

/* The marker also counts if it is misplaced, or was appended to an unfinished line. */
#define REVOCATION "^([^#]*[^#a-z0-9*?])?@revoke|@revoked .*AAAA"

/* --- reading --- */

/* ssh-keygen would take an invisible character before the # for part of a name. */
static bool
is_comment(const char *line)
{
	while (*line != '\0' && (*line <= ' ' || *line > '~'))
		line++;
	return *line == '#' || *line == '\0';
}

static bool
is_revocation(const char *line)
{
	regex_t pattern;

	if (is_comment(line) || strcasestr(line, "@revoke") == NULL)
		return false;
	if (regcomp(&pattern, REVOCATION, REG_EXTENDED | REG_ICASE | REG_NOSUB))
		mem_fail();

	bool is_match = regexec(&pattern, line, 0, NULL, 0) == 0;

	regfree(&pattern);
	return is_match;
}

/* Returns the next line with plain spaces; free() it. Where lines end with LF, most
 * programs show what follows a CR as part of the comment before it. */
static char *
take_line(const char **at, bool has_lf, const char **ret_problem)
{
	struct bytes part = text_next_line(at);
	char *line = mem_format("%.*s", (int)part.len, part.data);

	if (has_lf && strchr(line, '#') != NULL && (*at)[-1] == '\r') {
		*ret_problem = "ignoring the text after a CR in a comment";
		*at += strcspn(*at, "\n");
		*at += text_line_end_len(*at);
	}
	text_simplify(line);
	return line;
}

/* Returns the file as ssh-keygen should see it, with empty comments in place of lines
 * that must not count; free() it. */
static char *
simplify(const char *text, const char *path, bool warns)
{
	char *lines = NULL;
	size_t len = 0;
	FILE *stream = mem_open_stream(&lines, &len);
	bool has_lf = strchr(text, '\n') != NULL;
	regex_t no_principal;

	if (regcomp(&no_principal, NO_PRINCIPAL, REG_EXTENDED | REG_ICASE | REG_NOSUB))
		mem_fail();
	for (size_t number = 1; *text != '\0'; number++) {
		const char *problem = NULL;
		char *line = take_line(&text, has_lf, &problem);
		bool counts = !is_comment(line) && !is_revocation(line);

		if (counts && regexec(&no_principal, line, 0, NULL, 0) == 0) {
			problem = "ignoring a line without a principal; the format "
				  "is " LINE_FORMAT;
			counts = false;
		}
		fprintf(stream, "%s\n", counts ? line : "#");
		if (problem != NULL && warns)
			report_note("warning: %s:%zu: %s", path, number, problem);
		free(line);
	}
	regfree(&no_principal);
	if (fclose(stream) != 0)
		mem_fail();
	return lines;
}

/* Whether the line has the key or the certificate authority of the signature. */
static bool
has_key(const char *line, const struct sshsig *sshsig)
{
	uint8_t *key = mem_new(strlen(line) + 1);
	bool is_found = false;

	while (!is_found && (line = strstr(line, " AAAA")) != NULL) {
		struct bytes word = bytes_of(line + 1, strcspn(line + 1, " \f\v"));
		size_t len = 0;

		is_found = base64_decode(word, key, &len) == ERR_OK &&
			   len >= KEY_SIZE_MIN &&
			   memmem(sshsig->blob, sshsig->blob_len, key, len) != NULL;
		line++;
	}
	free(key);
	return is_found;
}

/* --- revocations --- */

/* Returns what ssh-keygen -l prints for the last key of a line, or NULL if that is not
 * valid; free() it. */
static char *
describe_key(const char *line)
{
	const char *type = line;

	for (const char *at = line; (at = strstr(at, " AAAA")) != NULL; at++)
		type = at;
	while (type > line && type[-1] == ' ')
		type--;
	while (type > line && type[-1] != ' ')
		type--;

	struct tool_run run =
		tool_run((const char *const[]){"ssh-keygen", "-l", "-f", "-", NULL},
			NULL, bytes_of_string(type));
	char *description = run.status == 0 ? mem_copy_string(run.output) : NULL;

	tool_run_fini(&run);
	return description;
}

/* Returns NULL, or why a revocation rules out the signature, which may be NULL. Only
 * the fingerprint shows that a certificate and a key belong together. */
static const char *
judge_revocation(const char *line, const struct sshsig *sshsig)
{
	char *key = describe_key(line);
	char *signer = sshsig != NULL ? sshsig_fingerprint(sshsig) : NULL;
	const char *reason = NULL;

	if (key == NULL)
		reason = "no key is trusted until this line has the format @revoked "
			 "KEY-TYPE KEY";
	else if (sshsig != NULL && signer == NULL)
		reason = "the signature cannot be verified";
	else if (signer != NULL &&
		 (has_key(line, sshsig) || memmem(key, strlen(key), signer,
						   strcspn(signer, "\r\n")) != NULL))
		reason = "the key or its certificate authority is revoked";
	free(signer);
	free(key);
	return reason;
}

/* Returns NULL or the error; free() it. Here any CR ends a comment. */
static char *
check_revocations(const char *text, const char *path, const struct sshsig *sshsig)
{
	for (size_t number = 1; *text != '\0'; number++) {
		const char *reason = NULL;
		char *line = take_line(&text, false, &reason);

		if (is_revocation(line))
			reason = judge_revocation(line, sshsig);
		free(line);
		if (reason != NULL)
			return mem_format("%s:%zu: %s", path, number, reason);
	}
	return NULL;
}

/* --- verifying --- */

/* Runs find-principals, or with a principal, verify. */
static struct tool_run
run_keygen(const char *allowed, const struct sshsig *sshsig, const char *principal)
{
	const char *arguments[] = {"ssh-keygen", "-Y",
		principal != NULL ? "verify" : "find-principals", "-f", allowed, "-s",
		sshsig->file.path, "-n", SIGNATURE_NAMESPACE, "-I",
		principal != NULL ? principal : "", NULL, NULL};
	struct bytes input = bytes_of_string(sshsig->text);
	char option[64];
	struct tm fields;

	if (sshsig->time == 0)
		return tool_run(arguments, NULL, input);
	arguments[countof(arguments) - 2] = option;
	(void)strftime(option, sizeof(option), "-Overify-time=%Y%m%d%H%M%SZ",
		gmtime_r(&sshsig->time, &fields));

	struct tool_run run = tool_run(arguments, NULL, input);

	if (strstr(run.errors, "Invalid \"verify-time\"") == NULL)
		return run;
	/* Before OpenSSH 9.1 there is only local time. */
	tool_run_fini(&run);
	(void)strftime(option, sizeof(option), "-Overify-time=%Y%m%d%H%M%S",
		localtime_r(&sshsig->time, &fields));
	return tool_run(arguments, NULL, input);
}

/* Returns the first message, without its place in the file of one line. */
static char *
reason_of(const struct tool_run *run, const struct tool_file *file)
{
	const char *at = run->log;

	if (strstr(at, file->path) == at)
		at += strnlen(at, strlen(file->path) + strlen(":1: "));
	if (*at == '\0')
		at = "no principal is allowed";

	char *raw = mem_format("%.*s", (int)strcspn(at, "\r\n"), at);
	char *reason = printable_string(raw);

	free(raw);
	return reason;
}

/* find-principals stops at the first line with the key, whatever its namespaces and
 * negations say, so it gets one line at a time. Returns NULL or the reason. */
static char *
verify_line(const char *line, const struct sshsig *sshsig)
{
	struct tool_file file = tool_file_open(bytes_of_string(line));
	struct tool_run found = run_keygen(file.path, sshsig, NULL);
	char *error = reason_of(&found, &file);
	char *rest = found.status == 0 ? found.output : NULL;

	while (error != NULL && rest != NULL && *rest != '\0') {
		struct tool_run run =
			run_keygen(file.path, sshsig, strsep(&rest, "\n"));

		free(error);
		error = run.status != 0 ? reason_of(&run, &file) : NULL;
		tool_run_fini(&run);
	}
	tool_run_fini(&found);
	tool_file_close(&file);
	return error;
}

static char *
verify_lines(const char *text, const char *path, const struct sshsig *sshsig,
	bool *ret_is_listed)
{
	char *lines = simplify(text, path, false);
	char *error = mem_format("it is not signed by a key in %s", path);
	char *rest = lines;

	for (size_t number = 1; error != NULL && rest != NULL; number++) {
		const char *line = strsep(&rest, "\n");

		if (!has_key(line, sshsig))
			continue;

		char *reason = verify_line(line, sshsig);

		*ret_is_listed = true;
		free(error);
		error = reason == NULL
				? NULL
				: mem_format("its signature is not valid (%s:%zu: %s)",
					  path, number, reason);
		free(reason);
	}
	free(lines);
	return error;
}

char *
allowed_signers_verify(
	const char *path, const struct sshsig *sshsig, bool *ret_is_listed)
{
	struct text text;
	bool is_read = text_read_file(&text, path, FILE_SIZE_MAX) == ERR_OK;
	char *error = is_read ? check_revocations(text.data, path, sshsig)
			      : mem_format("cannot read %s", text.error);

	*ret_is_listed = is_read && error != NULL;
	if (error == NULL)
		error = verify_lines(text.data, path, sshsig, ret_is_listed);
	text_fini(&text);
	return error;
}

/* --- checking --- */

/* Has ssh-keygen search for a key that nobody has, so that it parses each line.
 * Returns how many it rejects. */
static size_t
warn_of_invalid(const char *lines, const char *path)
{
	static const char zero_key[] = "-----BEGIN SSH SIGNATURE-----\n"
				       "U1NIU0lHAAAAAQAAADMAAAALc3NoLWVkMjU1MTkAAAAg\n"
				       "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\n"
				       "-----END SSH SIGNATURE-----\n";
	struct tool_file file = tool_file_open(bytes_of_string(lines));
	struct sshsig sshsig;
	size_t count = 0;

	sshsig_init(&sshsig, zero_key, "");

	struct tool_run run = run_keygen(file.path, &sshsig, NULL);

	for (const char *at = run.log; (at = strstr(at, file.path)) != NULL; count++) {
		at += strlen(file.path);
		report_note("warning: %s%.*s; ignoring the line", path,
			(int)strcspn(at, "\r\n"), at);
	}
	tool_run_fini(&run);
	sshsig_fini(&sshsig);
	tool_file_close(&file);
	return count;
}

static void
warn_of_lines(const char *text, const char *path)
{
	char *lines = simplify(text, path, true);
	char *error = check_revocations(text, path, NULL);
	size_t count = 0;

	for (const char *at = lines; *at != '\0'; at += strcspn(at, "\n") + 1)
		count += *at != '#';
	if (warn_of_invalid(lines, path) == count)
		report_note("warning: %s has no usable line; add one in the "
			    "format " LINE_FORMAT,
			path);
	if (error != NULL)
		report_note("warning: %s", error);
	free(error);
	free(lines);
}

enum rumor_result
allowed_signers_check(const char *path)
{
	/* A command may inspect many releases. */
	static bool has_warned;
	enum rumor_result result = RUMOR_OK;
	struct stat status;
	struct text text;

	/* The file is read for each signature, so a pipe will not do. */
	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		return report(RUMOR_INVALID, "%s is not a regular file", path);
	if (text_read_file(&text, path, FILE_SIZE_MAX) != ERR_OK)
		result = report(RUMOR_INVALID, "cannot read %s", text.error);
	else if (!has_warned)
		warn_of_lines(text.data, path);
	has_warned = true;
	text_fini(&text);
	return result;
}

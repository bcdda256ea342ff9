/* SPDX-License-Identifier: MIT */
#include "release/bundle/sshsig.h"

#include <stdlib.h>
#include <string.h>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "os/clock.h"

/* The public key follows "SSHSIG" and a version. */
#define PUBLIC_KEY_OFFSET 10

void
sshsig_init(struct sshsig *sshsig, const char *armored, const char *text)
{
	char *base64 = mem_new(strlen(armored) + 1);
	size_t len = 0;

	*sshsig = (struct sshsig){
		.text = text,
		.file = tool_file_open(bytes_of_string(armored)),
		.blob = mem_new(strlen(armored) + 1),
	};
	for (const char *at = armored + strcspn(armored, "\n");
		*at != '\0' && *at != '-'; at++)
		if (*at > ' ')
			base64[len++] = *at;
	if (base64_decode(bytes_of(base64, len), sshsig->blob, &len) == ERR_OK)
		sshsig->blob_len = len;
	free(base64);
}

void
sshsig_fini(struct sshsig *sshsig)
{
	tool_file_close(&sshsig->file);
	free(sshsig->blob);
}

char *
sshsig_fingerprint(const struct sshsig *sshsig)
{
	const char *const arguments[] = {"ssh-keygen", "-Y", "check-novalidate", "-n",
		SIGNATURE_NAMESPACE, "-s", sshsig->file.path, NULL};
	struct tool_run run = tool_run(arguments, NULL, bytes_of_string(sshsig->text));
	const char *found = run.status == 0 ? strstr(run.output, "SHA256:") : NULL;
	char *fingerprint = found != NULL ? mem_copy_string(found) : NULL;

	tool_run_fini(&run);
	return fingerprint;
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

/* Returns what follows a word in the first line of a text, or NULL. */
static const char *
after_word(const char *text, const char *word)
{
	const char *at = memmem(text, strcspn(text, "\n"), word, strlen(word));

	return at != NULL ? at + strlen(word) : NULL;
}

/* `dates` is "forever", "from START to END", "after START" or "before END", in UTC. */
static char *
compare_dates(const char *dates, time_t time)
{
	const char *end = after_word(dates, " to ");
	const char *start = after_word(dates, end != NULL ? "from " : "after ");
	char then[32];
	struct tm fields;
	size_t len = strftime(
		then, sizeof(then), "%Y-%m-%dT%H:%M:%S", gmtime_r(&time, &fields));

	if (end == NULL)
		end = after_word(dates, "before ");
	if (start != NULL && strncmp(then, start, len) < 0)
		return mem_format(
			"its certificate is not valid until %.*sZ", (int)len, start);
	if (end != NULL && strncmp(then, end, len) >= 0)
		return mem_format("its certificate expired at %.*sZ", (int)len, end);
	return NULL;
}

char *
sshsig_check_dates(const struct sshsig *sshsig)
{
	static const char label[] = "\n        Valid: ";
	struct bytes key =
		string_at(bytes_of(sshsig->blob, sshsig->blob_len), PUBLIC_KEY_OFFSET);
	struct bytes type = string_at(key, 0);

	if (memmem(type.data, type.len, "-cert-", strlen("-cert-")) == NULL)
		return NULL;

	char *base64 = mem_new(base64_encoded_len(key.len) + 1);

	base64_encode(key, base64);

	char *line = mem_format("%.*s %s\n", (int)type.len, type.data, base64);
	struct tool_run run =
		tool_run((const char *const[]){"ssh-keygen", "-L", "-f", "-", NULL},
			(const char *const[]){"TZ=UTC0", NULL}, bytes_of_string(line));
	const char *dates = strstr(run.output, label);
	time_t time =
		sshsig->time != 0 ? sshsig->time : (time_t)(clock_wall_ms() / 1000);
	char *error = dates != NULL ? compare_dates(dates + strlen(label), time)
				    : mem_copy_string("its certificate is not valid");

	tool_run_fini(&run);
	free(line);
	free(base64);
	return error;
}

/* SPDX-License-Identifier: MIT */
#include <sodium.h>

#include "base/bytes.h"
#include "base/text.h"
#include "daemon/keyring/key_comments.h"
#include "daemon/keyring/key_file.h"
#include "fuzz.h"
#include "seal/keyring.h"

/*
 * A key file in any encoding. It is refused with a printable reason, or it is rewritten
 * with the same keys, in plain lines.
 */

static void
check_rewritten(const char *original, const struct keyring *keyring)
{
	struct key_comments *comments = key_comments_new(original, keyring);
	char *text = key_file_text(keyring, comments);
	struct keyring *again = keyring_new("fuzz");
	const char *why;

	MUST(strchr(text, '\r') == NULL);
	for (const char *at = text; *at != '\0';) {
		struct bytes line = text_next_line(&at);

		if (line.len > 0 && line.data[0] != '#')
			MUST(keyring_read(again, line, &why) == ERR_OK);
	}
	MUST(keyring_count(again) == keyring_count(keyring));
	for (size_t i = 0; i < keyring_count(keyring); i++)
		MUST(keyring_at(again, i)->name == keyring_at(keyring, i)->name);
	keyring_free(again);
	sodium_free(text);
	key_comments_free(comments);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct keyring *keyring = keyring_new("fuzz");
	char reason[STORAGE_REASON_SIZE];
	struct text text;

	if (text_decode(&text, bytes_of(data, size), "F") != ERR_MALFORMED) {
		if (key_file_parse(text.data, "F", keyring, reason) == ERR_OK)
			check_rewritten(text.data, keyring);
		else
			MUST(!bytes_has_control(bytes_of_string(reason)));
	}
	text_fini(&text);
	keyring_free(keyring);
	return 0;
}

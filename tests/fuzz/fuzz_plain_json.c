/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "control/rpc/plain_json.h"
#include "fuzz.h"

/* Whatever plain_json_load() accepts, jansson reads as the same value, with its members
 * in the same order. */

/* A text of this length cannot exceed jansson's limit for the nesting depth. */
#define TEXT_LEN_MAX 2048

static void
compare(const json_t *json, struct bytes text)
{
	json_t *wanted = json_loadb((const char *)text.data, text.len,
		JSON_REJECT_DUPLICATES | JSON_DECODE_ANY, NULL);
	char *wanted_dump = json_dumps(wanted, JSON_ENCODE_ANY);
	char *dump = json_dumps(json, JSON_ENCODE_ANY);

	MUST(json_equal(json, wanted));
	MUST(strcmp(dump, wanted_dump) == 0);
	free(dump);
	free(wanted_dump);
	json_decref(wanted);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct bytes text = bytes_of(data, size);
	json_t *json = size <= TEXT_LEN_MAX ? plain_json_load(text) : NULL;

	if (json != NULL)
		compare(json, text);
	json_decref(json);
	return 0;
}

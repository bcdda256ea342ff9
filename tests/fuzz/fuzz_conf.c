/* SPDX-License-Identifier: MIT */
#include <stdlib.h>

#include "base/bytes.h"
#include "base/printable.h"
#include "base/text.h"
#include "conf/conf.h"
#include "conf/load.h"
#include "fuzz.h"

/* A configuration file in any encoding. Its messages are bounded and printable. */

static void
check_conf(const char *text)
{
	struct conf *conf = conf_new();

	conf_read(conf, "F", text);
	MUST(conf->message_count <= CONF_MESSAGE_COUNT_MAX + 2);
	for (size_t i = 0; i < conf->message_count; i++) {
		struct bytes message = bytes_of_string(conf->messages[i].text);
		char *printable = printable_string(conf->messages[i].text);

		MUST(bytes_has_prefix(message, bytes_of_string("F:")));
		MUST(bytes_equal(message, bytes_of_string(printable)));
		free(printable);
	}
	conf_free(conf);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct text text;
	enum err err = text_decode(&text, bytes_of(data, size), "F");

	MUST((err == ERR_OK) == (text.error == NULL));
	MUST(strlen(text.data) == text.len);
	if (err == ERR_OK)
		check_conf(text.data);
	text_fini(&text);
	return 0;
}

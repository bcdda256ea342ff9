/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "conf/keys.h"

/* Room for the reason of a refusal, with its NUL. */
#define CONF_REASON_SIZE 256

/* Reads the text of a value into the field of the key. `conf` is a struct conf, or its
 * settings if the field is there. A field of type CONF_TEXT or CONF_NAME points to
 * `text` afterwards. Returns ERR_INVALID and writes the reason if the text is not
 * valid. */
enum err value_parse(const struct conf_key *key, const char *text, void *conf,
	char reason[CONF_REASON_SIZE]);

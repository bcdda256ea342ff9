/* SPDX-License-Identifier: MIT */
#pragma once

#include "conf/conf.h"
#include "conf/keys.h"

/*
 * Deprecated syntax and values of versions 0.1 and 0.2, see the section DEPRECATED of
 * rumord.conf(5).
 */

/* As conf_read(). If the text is only valid in the syntax of 0.1 or 0.2, it is read
 * that way, with a warning. */
void compat_read(struct conf *conf, const char *path, const char *text);

/* Returns `text`, or with a warning its replacement if only 0.1 accepted this value. */
const char *compat_value(struct conf *conf, const struct conf_key *key,
	const char *text, const char *origin);

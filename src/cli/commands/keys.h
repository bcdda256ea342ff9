/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/* What `rumor keys` can do. The list ends with one without a name. */
struct key_action {
	const char *name;
	const char *summary;
	const char *method; /* NULL for list */
	bool takes_key;     /* as an operand */
	bool reads_key;     /* from standard input */
};

extern const struct key_action key_actions[];

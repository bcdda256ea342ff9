/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* What `rumor keys` can do. The list ends with one without a name. */
struct key_action {
	const char *name;
	const char *summary;
	const char *method; /* NULL for list */
	bool takes_key;     /* as an operand */
	bool reads_key;     /* from standard input */
};

extern const struct key_action key_actions[];

/* Warns that only time or `rumor keys remove` revokes this old key. */
void keys_warn_of_kept(uint64_t number);

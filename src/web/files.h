/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

/* The files in src/web/page, which are part of the program. */
struct file {
	const char *path; /* in the URL */
	const char *type;
	const unsigned char *data;
	size_t size;
};

/* The last one has no path. */
extern const struct file files[];

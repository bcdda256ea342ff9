/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/units.h"

/*
 * Deprecated command line forms of rumor-sim 0.1. The rest of its interface is in
 * compat_plot.h (--svg) and compat_rivals.h (columns of reconcile).
 */

/* The size of the longest text that the functions below write, with its NUL. */
#define COMPAT_TEXT_SIZE 128

/* Rewrites a number that only 0.1 accepted, such as "1e3" or "0.3KiB", in the form that
 * units_parse() reads; sizes are rounded to bytes and durations to microseconds.
 * Returns `buffer`, or `text` if that needs no rewriting or is invalid. */
const char *compat_number(
	enum units units, const char *text, char buffer[COMPAT_TEXT_SIZE]);

/* The same for "section.key=value", where a duration without a unit is in seconds. */
const char *compat_setting(const char *assignment, char buffer[COMPAT_TEXT_SIZE]);

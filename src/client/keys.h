/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"

/* Implements rumor_set(), for current.c and compat.c. */
enum rumor_result keys_set(
	struct rumor *rumor, const struct rumor_write *write, char **ret_version);

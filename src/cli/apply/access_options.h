/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "cli/io/file_access.h"
#include "client/rumor.h"

/* Reads --mode and --owner. Reports a usage error. */
enum rumor_result access_options_read(const struct invocation *invocation,
	bool finds_owner, struct access_choice *ret_choice);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/apply/file_access.h"
#include "cli/args/invocation.h"
#include "client/rumor.h"

/* Reads --mode and --owner. Reports a usage error. */
enum rumor_result access_options_read(const struct invocation *invocation,
	bool finds_owner, struct access_choice *ret_choice);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "conf/conf.h"
#include "daemon/process/options.h"

/* `rumord --salvage`: replaces a damaged journal, prints what was lost, and returns the
 * exit status. */
enum daemon_exit state_salvage(const struct conf *conf);

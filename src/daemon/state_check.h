/* SPDX-License-Identifier: MIT */
#pragma once

#include "conf/conf.h"
#include "daemon/process/options.h"

/* Checks of the state directory that change nothing. They print problems on standard
 * error, and return the exit status. */

/* `rumord --check`: finds what would prevent the next start, with the status that it
 * would have. A daemon may be running. What the user may not read is only a warning. */
enum daemon_exit state_check_start(const struct conf *conf);

/* `rumord --check-state`: reads every row, and fails for any damage. */
enum daemon_exit state_check_rows(const struct conf *conf);

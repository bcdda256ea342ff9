/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "conf/conf.h"
#include "daemon/process/options.h"

/* Checks of the state directory that change nothing. They print problems on standard
 * error, and return the exit status. */

/* `rumord --check`: finds what would prevent the next start, with the status that it
 * would have. A daemon may be running. What the user may not read is only a warning. */
enum daemon_exit state_check_start(const struct conf *conf);

/* `rumord --check-state`: reads every row, and fails for any damage. */
enum daemon_exit state_check_rows(const struct conf *conf);

/* Verifies what keys_open() needs at the next start, and changes nothing. `state_dir`
 * is NULL if no state is kept. Returns ERR_OK if the start would succeed, also by
 * creating a key; ERR_INVALID after log_mistake(); or ERR_DENIED, without a message, if
 * the caller is not the daemon's user and cannot read the files.
 *
 * Root takes the effective ids of the state directory's owner during the call. */
enum err keys_check(const struct conf *conf, const char *state_dir);

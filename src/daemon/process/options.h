/* SPDX-License-Identifier: MIT */
#pragma once

#include "conf/conf.h"

/* The command line of rumord on top of the configuration files. */

/* What the program returns: 0 stopped as asked, 1 could not start or go on, 2 usage or
 * bad configuration; and MEM_EXHAUSTED (base/mem.h). */
enum daemon_exit {
	DAEMON_STOPPED = 0,
	DAEMON_FAILED = 1,
	DAEMON_MISUSED = 2,
};

enum options_result {
	OPTIONS_RUN,
	OPTIONS_CHECK_STATE,
	OPTIONS_CHECK,
	OPTIONS_SALVAGE,
	OPTIONS_PRINTED, /* --print-config, and the configuration is good */
	OPTIONS_HELPED,  /* --help or --version was answered */
	OPTIONS_BAD,     /* what is wrong was told on standard error */
};

/* Reads the command line and the files it names into `conf`, which is checked unless
 * the result is one of the last two. */
enum options_result options_read(int argc, char *argv[], struct conf *conf);

/* Needs no root, and does not disturb the system's daemon. */
#define OPTIONS_PRIVATE_DAEMON \
	"rumord -c /dev/null -b 127.0.0.1:7200 -d ~/rumord -S ~/rumord/sock"

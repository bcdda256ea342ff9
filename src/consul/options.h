/* SPDX-License-Identifier: MIT */
#pragma once

#include "consul/settings.h"
#include "http/server.h"

/* The command line of rumor-consul. */
struct options {
	struct http_place place;
	const char *listen; /* the place as it was given */
	const char *token_path;
	const char *keep_time;
	bool has_socket; /* --socket was given */
	struct consul_settings settings;
};

enum options_result {
	OPTIONS_RUN,
	OPTIONS_HELPED, /* the help or the version was printed */
	OPTIONS_BAD,    /* the error was printed */
};

/* Also reads the token. The options refer to the arguments. Call options_fini() after
 * any result. */
enum options_result options_read(int argc, char *argv[], struct options *options);
void options_fini(struct options *options);

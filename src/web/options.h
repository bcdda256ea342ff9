/* SPDX-License-Identifier: MIT */
#pragma once

#include "http/server.h"
#include "web/site.h"

/* The command line of rumor-web. */
struct options {
	struct http_place place;
	const char *listen; /* the place as it was given */
	bool has_socket;    /* --socket was given */
	struct site_settings site;
};

enum options_result {
	OPTIONS_RUN,
	OPTIONS_HELPED, /* --help or --version was answered */
	OPTIONS_BAD,    /* what is wrong was told on standard error */
};

/* The options refer to the arguments. Free `site.hosts`. */
enum options_result options_read(int argc, char *argv[], struct options *options);

/* SPDX-License-Identifier: MIT */
#include "web/options.h"

#include <stdio.h>

#include "base/mem.h"
#include "os/option.h"

#define PORT 7118
#define LISTEN "127.0.0.1:7118"

/* clang-format off */
static const struct option_entry table[] = {
	{"listen", "ADDRESS", "IP:PORT or unix:PATH (default " LISTEN ")", .letter = 'l'},
	{"socket", "PATH", "rumord's socket (default " SOCKET_PATH ")", .letter = 's'},
	{"host", "NAME", "also accept this host name; may be repeated", .letter = 'H'},
	{"values", NULL, "show values to everyone who can connect", .letter = 'v'},
	{"no-values", NULL, "show no values (default)", .letter = 'n'},
	{"help", NULL, "show this help and exit", .letter = 'h'},
	{"version", NULL, "show the version and exit", .letter = 'V'},
	{0},
};
/* clang-format on */

static void
print_help(void)
{
	printf("Usage: rumor-web [OPTION]...\n"
	       "Serves a status page and Prometheus metrics for the local rumord.\n\n");
	option_print_table(table, 21);
	printf("\nSee rumor-web(8).\n");
}

enum options_result
options_read(int argc, char *argv[], struct options *options)
{
	struct site_settings *site = &options->site;
	const char **hosts = mem_new_array((size_t)argc, sizeof(*hosts));
	struct option_parser parser = {
		.tables = {table},
		.words = (const char *const *)argv,
		.count = (size_t)argc,
		.next = 1,
	};

	*options = (struct options){.listen = LISTEN};
	*site = (struct site_settings){.socket_path = SOCKET_PATH, .hosts = hosts};
	while (option_next(&parser)) {
		switch (parser.entry->letter) {
		case 'l':
			options->listen = parser.argument;
			break;
		case 's':
			site->socket_path = parser.argument;
			options->has_socket = true;
			break;
		case 'H':
			hosts[site->host_count++] = parser.argument;
			break;
		case 'v':
		case 'n':
			site->has_values = parser.entry->letter == 'v';
			break;
		case 'h':
			print_help();
			return OPTIONS_HELPED;
		case 'V':
			puts("rumor-web " PACKAGE_VERSION);
			return OPTIONS_HELPED;
		default:
			break;
		}
	}
	if (parser.error[0] != '\0')
		fprintf(stderr, "rumor-web: %s%s\n", parser.error, parser.advice);
	else if (!http_place_parse(options->listen, PORT, &options->place))
		fprintf(stderr,
			"rumor-web: invalid listen address '%s': expected IP:PORT or "
			"unix:PATH\n",
			options->listen);
	else
		return OPTIONS_RUN;
	fprintf(stderr, "Try 'rumor-web --help'.\n");
	return OPTIONS_BAD;
}

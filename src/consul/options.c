/* SPDX-License-Identifier: MIT */
#include "consul/options.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/units.h"
#include "consul/token.h"
#include "http/internal_key.h"
#include "os/option.h"
#include "service/format/instance.h"
#include "service/format/isolation.h"

#define PORT 8500
#define LISTEN "127.0.0.1:8500"
#define ROOT "consul/"
#define DATACENTER "dc1"

/* Leaves room for keys, which have at most 512 bytes. */
#define ROOT_LEN_MAX 256

/* clang-format off */
static const struct option_entry table[] = {
	{"listen", "ADDRESS", "IP:PORT or unix:PATH (default " LISTEN ")", .letter = 'l'},
	{"socket", "PATH", "rumord's socket", .letter = 's'},
	{"host", "NAME", "also accept this host name; may be repeated", .letter = 'H'},
	{"root", "PREFIX", "serve the keys under it (default " ROOT ")", .letter = 'r'},
	{"datacenter", "NAME", "the name to report (default " DATACENTER ")", .letter = 'd'},
	{"allow-writes", NULL, "accept PUT and DELETE with the token", .letter = 'w'},
	{"token-file", "PATH", "read the token from this file", .letter = 't'},
	{"require-token", NULL, "require the token for reads too", .letter = 'T'},
	{"plain-writes", NULL, "write without a quorum, and refuse cas", .letter = 'p'},
	{"weak-consistent", NULL, "accept 'consistent' on listings", .letter = 'c'},
	{"keep-when-isolated", "TIME", "keep the last instances of dead nodes (1h)", .letter = 'k'},
	{"help", NULL, "show this help and exit", .letter = 'h'},
	{"version", NULL, "show the version and exit", .letter = 'V'},
	{0},
};
/* clang-format on */

static void
print_help(void)
{
	printf("Usage: rumor-consul [OPTION]...\n"
	       "Configuration and discovery for Consul clients, from the local "
	       "rumord.\n\n");
	option_print_table(table, 30);
	printf("\nSee rumor-consul(8).\n");
}

static void
take_option(struct options *options, char letter, const char *argument)
{
	struct consul_settings *settings = &options->settings;

	switch (letter) {
	case 'l':
		options->listen = argument;
		break;
	case 's':
		settings->socket_path = argument;
		options->has_socket = true;
		break;
	case 'H':
		settings->hosts[settings->host_count++] = argument;
		break;
	case 'r':
		settings->root = argument;
		break;
	case 'd':
		settings->datacenter = argument;
		break;
	case 'w':
		settings->allows_writes = true;
		break;
	case 't':
		options->token_path = argument;
		break;
	case 'T':
		settings->reads_need_token = true;
		break;
	case 'p':
		settings->has_plain_writes = true;
		break;
	case 'c':
		settings->has_weak_consistent = true;
		break;
	case 'k':
		options->keep_time = argument;
		break;
	default:
		break;
	}
}

/* --- checks; each returns a new message, or NULL --- */

static char *
check_root(const struct consul_settings *settings)
{
	const char *root = settings->root;
	struct bytes text = bytes_of_string(root);

	if (root[0] == '@' || text.len > ROOT_LEN_MAX || !bytes_is_utf8(text) ||
		bytes_has_control(text) || (text.len > 0 && root[text.len - 1] != '/'))
		return mem_format("invalid root '%s': expected a key prefix that ends "
				  "with / and does not begin with @",
			root);
	if (settings->allows_writes && (text.len == 0 || key_is_internal(root)))
		return mem_format("the root '%s' includes rumor's own keys; choose "
				  "another one, or omit --allow-writes",
			root);
	return NULL;
}

static char *
read_keep_time(struct options *options)
{
	const struct units_range range = {UNITS_SECONDS, "0s", "365d"};
	char reason[UNITS_REASON_SIZE];
	uint64_t keep_us = ISOLATION_KEEP_MS * MS_US;

	if (options->keep_time != NULL &&
		units_parse(&range, options->keep_time, &keep_us, reason) != ERR_OK)
		return mem_format("invalid time for --keep-when-isolated: %s", reason);
	options->settings.keep_when_isolated_ms = keep_us / MS_US;
	return NULL;
}

static char *
read_token(struct options *options)
{
	struct consul_settings *settings = &options->settings;
	const char *user = settings->allows_writes      ? "--allow-writes"
			   : settings->reads_need_token ? "--require-token"
							: NULL;

	if (!http_place_is_local(&options->place)) {
		settings->reads_need_token = true;
		user = "listening on an address other than loopback";
	}
	if (options->token_path == NULL)
		return user != NULL ? mem_format("%s requires --token-file", user)
				    : NULL;
	if (user == NULL)
		return mem_copy_string("--token-file has no effect without "
				       "--allow-writes or --require-token");
	return token_read(options->token_path, &settings->token);
}

static char *
complete(struct options *options)
{
	struct consul_settings *settings = &options->settings;

	if (settings->socket_path == NULL)
		settings->socket_path = settings->allows_writes
						? SOCKET_DIRECTORY "/control.sock"
						: SOCKET_DIRECTORY "/ro.sock";
	if (!http_place_parse(options->listen, PORT, &options->place))
		return mem_format(
			"invalid listen address '%s': expected IP:PORT or unix:PATH",
			options->listen);
	settings->accepts_any_host = options->place.path != NULL;
	if (!instance_is_label(settings->datacenter))
		return mem_format(
			"invalid datacenter '%s': expected " INSTANCE_LABEL_RULE,
			settings->datacenter);
	if (settings->has_plain_writes && !settings->allows_writes)
		return mem_copy_string("--plain-writes requires --allow-writes");

	char *error = check_root(settings);

	if (error == NULL)
		error = read_keep_time(options);
	return error != NULL ? error : read_token(options);
}

enum options_result
options_read(int argc, char *argv[], struct options *options)
{
	struct option_parser parser = {
		.tables = {table},
		.words = (const char *const *)argv,
		.count = (size_t)argc,
		.next = 1,
	};

	*options = (struct options){
		.listen = LISTEN,
		.settings.root = ROOT,
		.settings.datacenter = DATACENTER,
		.settings.hosts = mem_new_array((size_t)argc, sizeof(const char *)),
	};
	while (option_next(&parser)) {
		if (parser.entry->letter == 'h') {
			print_help();
			return OPTIONS_HELPED;
		}
		if (parser.entry->letter == 'V') {
			puts("rumor-consul " PACKAGE_VERSION);
			return OPTIONS_HELPED;
		}
		take_option(options, parser.entry->letter, parser.argument);
	}

	char *error = parser.error[0] != '\0'
			      ? mem_format("%s%s", parser.error, parser.advice)
			      : complete(options);

	if (error == NULL)
		return OPTIONS_RUN;
	fprintf(stderr, "rumor-consul: %s\nTry 'rumor-consul --help'.\n", error);
	free(error);
	return OPTIONS_BAD;
}

void
options_fini(struct options *options)
{
	free(options->settings.hosts);
	free(options->settings.token);
}

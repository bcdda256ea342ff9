/* SPDX-License-Identifier: MIT */
#include "daemon/process/options.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/err.h"
#include "conf/keys.h"
#include "conf/load.h"
#include "daemon/disk/persistence.h"
#include "daemon/process/daemon_user.h"
#include "daemon/process/reload.h"
#include "os/log.h"
#include "os/option.h"

/* clang-format off */
static const struct option_entry table[] = {
	{"config", "FILE", "read FILE, and conf.d/*.conf in its directory", .letter = 'c'},
	{"name", "NAME", "name of this node", 'n', .param = "node.name"},
	{"bind", "ADDR:PORT", "address to listen on, for UDP and TCP", 'b', .param = "node.bind"},
	{"advertise", "ADDR:PORT", "address at which other nodes reach this one", 'a', .param = "node.advertise"},
	{"join", "ADDR[:PORT]", "seed address of the cluster; may be repeated", 'j', .param = "cluster.join"},
	{"control", "PATH", "control socket for local clients", 'S', .param = "control.socket"},
	{"state-dir", "DIR", "state directory", 'd', .param = "storage.path"},
	{"set", "SETTING=VALUE", "override any setting of rumord.conf(5)", .letter = 's'},
	{"check", NULL, "check the configuration, key file and journal", .letter = 't'},
	{"print-config", NULL, "check the configuration and print all settings", .letter = 'p'},
	{"check-state", NULL, "check the saved state and count its keys", .letter = 'T'},
	{"salvage", NULL, "recover the intact data of a damaged journal", .letter = 'R'},
	{"help", NULL, "show this help and exit", .letter = 'h'},
	{"version", NULL, "show the version and exit", .letter = 'V'},
	{0},
};
/* clang-format on */

static struct option_parser
parser_of(int argc, char *argv[])
{
	return (struct option_parser){
		.tables = {table},
		.words = (const char *const *)argv,
		.count = (size_t)argc,
		.next = 1,
	};
}

static void
print_help(void)
{
	printf("Usage: rumord [OPTION]...\n"
	       "A gossip daemon that replicates keys and membership in a cluster.\n\n");
	option_print_table(table, 28);
	printf("\nA private daemon, without root:\n  " OPTIONS_PRIVATE_DAEMON
	       "\n  export RUMOR_SOCKET=~/rumord/sock\n");
	printf("\nOptions override the configuration files. See rumord(8), "
	       "rumord.conf(5), "
	       "rumor(1).\n");
}

struct wish {
	const char *path; /* of the file to read; NULL for the usual one */
	bool prints;
};

/* Checks the command line, and finds out what to do. */
static enum options_result
scan(int argc, char *argv[], struct wish *ret_wish)
{
	enum options_result result = OPTIONS_RUN;
	bool salvages = false;
	struct option_parser parser = parser_of(argc, argv);

	while (option_next(&parser)) {
		switch (parser.entry->letter) {
		case 'h':
			print_help();
			return OPTIONS_HELPED;
		case 'V':
			printf("rumord %s\n", PACKAGE_VERSION);
			return OPTIONS_HELPED;
		case 'p':
			ret_wish->prints = true;
			if (result == OPTIONS_RUN)
				result = OPTIONS_PRINTED;
			break;
		case 't':
			if (result != OPTIONS_CHECK_STATE)
				result = OPTIONS_CHECK;
			break;
		case 'T':
			result = OPTIONS_CHECK_STATE;
			break;
		case 'R':
			salvages = true;
			break;
		case 'c':
			ret_wish->path = parser.argument;
			break;
		default:
			break;
		}
	}
	if (parser.error[0] != '\0') {
		fprintf(stderr, "rumord: %s%s\nTry 'rumord --help'.\n", parser.error,
			parser.operand != NULL ? "; name a configuration file with -c, "
						 "or use the client, rumor"
					       : parser.advice);
		return OPTIONS_BAD;
	}
	if (salvages && result != OPTIONS_RUN) {
		fprintf(stderr, "rumord: --salvage cannot be combined with a check\n");
		return OPTIONS_BAD;
	}
	return salvages ? OPTIONS_SALVAGE : result;
}

/* Reads the command line again for what it says about the configuration. */
static void
apply(int argc, char *argv[], struct conf *conf)
{
	const struct conf_key *join = conf_key_find("cluster.join");
	const struct conf_key *read_only = conf_key_find("control.read_only_socket");
	struct option_parser parser = parser_of(argc, argv);

	while (option_next(&parser)) {
		const struct option_entry *row = parser.entry;
		const char *origin = conf_origin(conf, join);
		/* The first seed replaces those of the files, further ones join it. */
		bool adds = row->letter == 'j' && origin != NULL &&
			    strcmp(origin, CONF_COMMAND_LINE) == 0;

		if (row->letter == 's')
			conf_set(conf, parser.argument);
		else if (row->param != NULL)
			conf_assign(conf, conf_key_find(row->param), parser.argument,
				adds, CONF_COMMAND_LINE);
		/* A socket of one's own comes without the shared read-only one. */
		if (row->letter == 'S' && conf_origin(conf, read_only) == NULL)
			conf_assign(conf, read_only, "", false, CONF_COMMAND_LINE);
	}
}

/* No value has a control character, so programs can read this as well. */
static void
print_keys(const struct conf *conf)
{
	for (const struct conf_key *key = conf_keys; key->name != NULL; key++) {
		const char *origin = conf_origin(conf, key);

		printf("%s=%s\t%s\n", key->name, conf_text(conf, key),
			origin != NULL ? origin : "default");
	}
}

/* Root can read files that the daemon cannot. A file from the command line may be a
 * private draft that is validated before its installation, so it only gets a warning.
 */
static void
check_readable(struct conf *conf, const char *path)
{
	struct conf *as_daemon = conf_new();
	struct daemon_user user;

	as_daemon->has_foreign_environment = true;
	daemon_user_enter(
		&user, persistence_is_kept(conf) ? conf->storage.path : NULL, NULL);
	if (user.has_switched && user.is_current)
		conf_load(as_daemon, path);
	daemon_user_leave(&user);
	for (size_t i = 0; i < as_daemon->message_count; i++)
		if (as_daemon->messages[i].level == LOG_ERR)
			conf_tell(conf, path == NULL ? LOG_ERR : LOG_WARNING,
				"%s%s; the daemon's user (%lu) needs read access",
				path == NULL ? "" : "warning: ",
				as_daemon->messages[i].text, (unsigned long)user.uid);
	conf_free(as_daemon);
}

enum options_result
options_read(int argc, char *argv[], struct conf *conf)
{
	struct wish wish = {0};
	enum options_result result = scan(argc, argv, &wish);

	if (result == OPTIONS_HELPED || result == OPTIONS_BAD)
		return result;
	conf->has_foreign_environment =
		(result == OPTIONS_CHECK || result == OPTIONS_PRINTED) &&
		!reload_is_checking();
	conf_load(conf, wish.path);
	apply(argc, argv, conf);
	conf_load_accepted(conf);
	/* The check before a reload already runs as the daemon's user. */
	if (result == OPTIONS_CHECK && !conf->has_error && !reload_is_checking())
		check_readable(conf, wish.path);
	conf->is_for_reload = reload_is_checking();
	if (conf_check(conf) != ERR_OK)
		result = OPTIONS_BAD;
	for (size_t i = 0; i < conf->message_count; i++)
		log_mistake(conf->messages[i].level, "%s", conf->messages[i].text);
	if (wish.prints && result != OPTIONS_BAD)
		print_keys(conf);
	return result;
}

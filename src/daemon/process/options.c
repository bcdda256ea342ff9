/* SPDX-License-Identifier: MIT */
#include "daemon/process/options.h"

#include <assert.h>
#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/err.h"
#include "conf/keys.h"
#include "conf/load.h"
#include "os/log.h"

/* Every option: what it is called, what it takes, what it says, and for most the key it
 * sets. --help is made from this. */
static const struct option_row {
	const char *name;
	char letter;
	const char *argument;
	const char *key;
	const char *help;
} rows[] = {
	{"config", 'c', "FILE", NULL, "read FILE and conf.d/*.conf beside it"},
	{"name", 'n', "NAME", "node.name", "name of this node"},
	{"bind", 'b', "ADDR:PORT", "node.bind", "listen here, UDP and TCP"},
	{"advertise", 'a', "ADDR:PORT", "node.advertise",
		"where other nodes reach this one"},
	{"join", 'j', "ADDR[:PORT]", "cluster.join",
		"find the cluster there; may be repeated"},
	{"control", 'S', "PATH", "control.socket", "socket for local programs"},
	{"state-dir", 'd', "DIR", "storage.path", "keep the state there"},
	{"set", 's', "KEY=VALUE", NULL, "set any key of rumord.conf(5)"},
	{"check", 't', NULL, NULL, "check the configuration, key file and journal"},
	{"print-config", 'p', NULL, NULL,
		"check the configuration only, and print all settings"},
	{"check-state", 'T', NULL, NULL, "check the saved state and count its keys"},
	{"salvage", 'R', NULL, NULL, "recover the intact data of a damaged journal"},
	{"help", 'h', NULL, NULL, "show this and end"},
	{"version", 'V', NULL, NULL, "show the version and end"},
};

#define ROW_COUNT (sizeof(rows) / sizeof(rows[0]))

static void
print_help(void)
{
	printf("Usage: rumord [OPTION]...\n"
	       "A gossip daemon: keeps the keys and members of a cluster in step.\n\n");
	for (size_t i = 0; i < ROW_COUNT; i++) {
		char left[40];

		snprintf(left, sizeof(left), "-%c, --%s %s", rows[i].letter,
			rows[i].name, rows[i].argument == NULL ? "" : rows[i].argument);
		printf("  %-28s %s\n", left, rows[i].help);
	}
	printf("\nOptions override the files. See rumord(8), rumord.conf(5), "
	       "rumor(1).\n");
}

/* Reads the next option: its letter, '?' for one that is wrong, or -1 at the end. */
static int
next_option(int argc, char *argv[])
{
	struct option options[ROW_COUNT + 1];
	char letters[2 * ROW_COUNT + 1];
	size_t len = 0;

	for (size_t i = 0; i < ROW_COUNT; i++) {
		bool takes = rows[i].argument != NULL;

		options[i] = (struct option){
			.name = rows[i].name,
			.has_arg = takes ? required_argument : no_argument,
			.val = rows[i].letter,
		};
		letters[len++] = rows[i].letter;
		if (takes)
			letters[len++] = ':';
	}
	options[ROW_COUNT] = (struct option){0};
	letters[len] = '\0';
	return getopt_long(argc, argv, letters, options, NULL);
}

/* getopt_long() gives no letters but those of rows. */
static const struct option_row *
row_of(int letter)
{
	size_t i = 0;

	while (rows[i].letter != letter) {
		i++;
		assert(i < ROW_COUNT);
	}
	return &rows[i];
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
	int letter;

	optind = 0;
	while ((letter = next_option(argc, argv)) != -1) {
		switch (letter) {
		case 'h':
			print_help();
			return OPTIONS_HELPED;
		case 'V':
			printf("rumord %s\n", PACKAGE_VERSION);
			return OPTIONS_HELPED;
		case '?':
			fprintf(stderr, "Try 'rumord --help'.\n");
			return OPTIONS_BAD;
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
			ret_wish->path = optarg;
			break;
		default:
			break;
		}
	}
	if (salvages && result != OPTIONS_RUN) {
		fprintf(stderr, "rumord: --salvage cannot be combined with a check\n");
		return OPTIONS_BAD;
	}
	if (optind == argc)
		return salvages ? OPTIONS_SALVAGE : result;
	fprintf(stderr, "rumord: unexpected '%s'\nTry 'rumord --help'.\n",
		argv[optind]);
	return OPTIONS_BAD;
}

/* Reads the command line again for what it says about the configuration. */
static void
apply(int argc, char *argv[], struct conf *conf)
{
	const struct conf_key *join = conf_key_find("cluster.join");
	const struct conf_key *read_only = conf_key_find("control.read_only_socket");
	int letter;

	optind = 0;
	while ((letter = next_option(argc, argv)) != -1) {
		const struct option_row *row = row_of(letter);
		const char *origin = conf_origin(conf, join);
		/* The first seed replaces those of the files, further ones join it. */
		bool adds = row->letter == 'j' && origin != NULL &&
			    strcmp(origin, CONF_COMMAND_LINE) == 0;

		if (row->letter == 's')
			conf_set(conf, optarg);
		else if (row->key != NULL)
			conf_assign(conf, conf_key_find(row->key), optarg, adds,
				CONF_COMMAND_LINE);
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

enum options_result
options_read(int argc, char *argv[], struct conf *conf)
{
	struct wish wish = {0};
	enum options_result result = scan(argc, argv, &wish);

	if (result == OPTIONS_HELPED || result == OPTIONS_BAD)
		return result;
	conf_load(conf, wish.path);
	apply(argc, argv, conf);
	conf_load_accepted(conf);
	if (conf_check(conf) != ERR_OK)
		result = OPTIONS_BAD;
	for (size_t i = 0; i < conf->message_count; i++)
		log_mistake(conf->messages[i].level, "%s", conf->messages[i].text);
	if (wish.prints && result != OPTIONS_BAD)
		print_keys(conf);
	return result;
}

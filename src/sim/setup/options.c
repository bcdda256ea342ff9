/* SPDX-License-Identifier: MIT */
#include "sim/setup/options.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/err.h"
#include "base/units.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "conf/value.h"
#include "gossip/settings.h"
#include "os/option.h"
#include "wire/limits.h"

#define ON(command) (1u << COMMAND_##command)
#define ON_ALL ((1u << COMMAND_COUNT) - 1)
#define ON_NETWORK (ON_ALL & ~ON(SWEEP) & ~ON(QUORUM))
#define ON_CLUSTER (ON_NETWORK & ~ON(RECONCILE))

#define RECORD_COUNT_MAX "100000000"

/* Above this number nodes get few views by default. */
#define FULL_VIEW_COUNT_MAX 1000

/* --- values --- */

/* Reads a value into a field. False when the text is no such value. */
typedef bool (*read_value)(const char *text, void *field);

/* The same for a number, and prints what is wrong with it. */
static bool
read_number(const struct units_range *range, const char *text, uint64_t *ret_number)
{
	char reason[UNITS_REASON_SIZE];

	if (units_parse(range, text, ret_number, reason) == ERR_OK)
		return true;
	fprintf(stderr, "rumor-sim: %s\n", reason);
	return false;
}

/* "10" or "10%" is a tenth. */
static bool
read_share(const char *text, void *field)
{
	const char *digits_end = text + strspn(text, "0123456789.eE+-");
	char *end;
	double percent = strtod(text, &end);

	if (end != digits_end || end == text || strchr("+-", *text) != NULL ||
		percent > 100 || (*end != '\0' && strcmp(end, "%") != 0))
		return false;
	*(double *)field = percent / 100;
	return true;
}

enum err
delay_parse(const char *text, enum units units, struct delay *ret_delay)
{
	const struct units_range range = {.units = units};
	struct delay delay = {.kind = DELAY_UNIFORM};
	const char *colon = strchr(text, ':');
	char first[32];
	enum err err;

	if (strncmp(text, "exp:", 4) == 0) {
		delay.kind = DELAY_EXPONENTIAL;
		text += 4;
		colon = NULL;
	}
	if (strlen(text) >= sizeof(first))
		return ERR_INVALID;
	snprintf(first, sizeof(first), "%.*s",
		(int)(colon == NULL ? strlen(text) : (size_t)(colon - text)), text);
	err = units_parse(&range, first, &delay.a_us, NULL);
	delay.b_us = delay.a_us;
	if (err == ERR_OK && colon != NULL)
		err = units_parse(&range, colon + 1, &delay.b_us, NULL);
	if (err != ERR_OK || delay.b_us < delay.a_us)
		return ERR_INVALID;
	*ret_delay = delay;
	return ERR_OK;
}

static bool
read_delay(const char *text, void *field)
{
	return delay_parse(text, UNITS_MS, field) == ERR_OK;
}

static bool
read_stall(const char *text, void *field)
{
	return delay_parse(text, UNITS_SECONDS, field) == ERR_OK;
}

static bool
read_flag(const char *text, void *field)
{
	(void)text;
	*(bool *)field = true;
	return true;
}

static bool
read_negation(const char *text, void *field)
{
	(void)text;
	*(bool *)field = false;
	return true;
}

static bool
read_views(const char *text, void *field)
{
	bool all = strcmp(text, "all") == 0;

	*(enum views *)field = all ? VIEWS_ALL : VIEWS_FEW;
	return all || strcmp(text, "few") == 0;
}

static bool
read_shock(const char *text, void *field)
{
	static const char *const names[] = {
		[SHOCK_LOSS] = "loss",
		[SHOCK_BORDER] = "border",
		[SHOCK_RELAY] = "relay",
	};

	for (size_t i = 0; i < countof(names); i++) {
		if (strcmp(text, names[i]) != 0)
			continue;
		*(enum shock *)field = (enum shock)i;
		return true;
	}
	return false;
}

/* --- lists --- */

#define ITEM_SIZE STRATEGY_NAME_SIZE

/* Copies what stands before the next separator; returns where that is, or the end. */
static const char *
cut_item(const char *text, const char *separators, char item[ITEM_SIZE])
{
	size_t len = strcspn(text, separators);

	snprintf(item, ITEM_SIZE, "%.*s", (int)len, text);
	return text + len;
}

static bool
read_strategies(const char *text, void *field)
{
	struct options *options = field;
	struct settings settings = options->settings;

	do {
		if (options->strategy_count == STRATEGY_COUNT_MAX)
			return false;

		char *name = options->strategies[options->strategy_count++];

		text = cut_item(text, ",", name);
		if (strategy_set(&settings, name) != ERR_OK)
			return false;
	} while (*text++ == ',');
	return true;
}

static bool
read_columns(const char *text, void *field)
{
	struct options *options = field;

	do {
		if (options->column_count == COLUMN_COUNT_MAX)
			return false;
		text = cut_item(text, ",", options->columns[options->column_count++]);
	} while (*text++ == ',');
	return true;
}

/* "1,10,100" */
static bool
read_differences(const char *text, void *field)
{
	const struct units_range range = {UNITS_COUNT, "1", RECORD_COUNT_MAX};
	struct options *options = field;
	char item[ITEM_SIZE];

	do {
		text = cut_item(text, ",", item);
		if (options->difference_count == DIFFERENCE_COUNT_MAX ||
			!read_number(&range, item,
				&options->differences[options->difference_count++]))
			return false;
	} while (*text++ == ',');
	return true;
}

/* "1,80;80,1": rows of round trips in milliseconds, as many as each has columns. */
static bool
read_regions(const char *text, void *field)
{
	const struct units_range range = {.units = UNITS_MS};
	struct options *options = field;
	size_t count = 0;
	size_t rows = 0;
	char item[ITEM_SIZE];

	do {
		text = cut_item(text, ",;", item);
		if (count == REGION_COUNT_MAX * REGION_COUNT_MAX ||
			!read_number(&range, item, &options->region_rtt_us[count++]))
			return false;
		if (*text == ',')
			continue;
		if (rows++ == 0)
			options->region_count = count;
		if (count != rows * options->region_count)
			return false;
	} while (*text++ != '\0');
	return rows == options->region_count;
}

/* --- settings --- */

enum err
strategy_set(struct settings *settings, const char *name)
{
	char reason[CONF_REASON_SIZE];

	return value_parse(conf_key_find("gossip.strategy"), name, settings, reason);
}

static bool
read_set(const char *text, void *field)
{
	struct options *options = field;

	conf_set(options->conf, text);
	return true;
}

/* Takes over what --set has set, and tells what is wrong with it. */
static bool
take_settings(struct options *options)
{
	struct conf *conf = options->conf;

	for (const struct conf_key *key = conf_keys; key->name != NULL; key++) {
		bool is_simulated =
			key->offset < sizeof(conf->settings) && key->type >= CONF_COUNT;

		if (conf_origin(conf, key) != NULL && !is_simulated)
			conf_tell(conf, LOG_ERR, "%s: %s has no effect in a simulation",
				conf_origin(conf, key), key->name);
	}

	bool is_right = conf_check(conf) == ERR_OK;

	for (size_t i = 0; i < conf->message_count; i++)
		fprintf(stderr, "rumor-sim: %s\n", conf->messages[i].text);
	options->settings = conf->settings;
	return is_right;
}

/* --- the options --- */

/* How a part of an argument is read, and into which field. */
#define NUMBER(units, min, member) \
	{NULL, {units, min, NULL}, offsetof(struct options, member)}
#define COUNT(member) NUMBER(UNITS_COUNT, NULL, member)
#define POSITIVE(member) NUMBER(UNITS_COUNT, "1", member)
#define SIZE(member) NUMBER(UNITS_SIZE, NULL, member)
#define SECONDS(member) NUMBER(UNITS_SECONDS, NULL, member)
#define MS(member) NUMBER(UNITS_MS, NULL, member)
#define VALUE(read, member) {read, {0}, offsetof(struct options, member)}
#define SHARE(member) VALUE(read_share, member)
#define ALL(read) {read, {0}, 0}

/* The rows are lines of a table, which no formatter may break as it likes. */
/* clang-format off */

static const struct option {
	const char *name;
	const char *argument; /* as help shows it: "A:B" and "A B" are two parts */
	const char *preset;   /* what it is when it is not given, NULL for none */
	unsigned commands;
	struct part {
		read_value read; /* NULL for a number */
		struct units_range range;
		size_t offset; /* of the field */
	} parts[2];
	const char *help;
} table[] = {
	{"--nodes", "N", "100", ON_CLUSTER & ~ON(KEYS), {POSITIVE(nodes)}, "cluster size"},
	{"--nodes", "N", "5", ON(KEYS), {POSITIVE(nodes)}, "cluster size"},
	{"--nodes", "N", NULL, ON(SWEEP), {POSITIVE(nodes)}, "cluster size [2 to 20, depending on the seed]"},
	{"--nodes", "N", NULL, ON(QUORUM), {POSITIVE(nodes)}, "initial cluster size [1 to 9, depending on the seed]"},
	{"--delay", "DIST", "0.3:1", ON_NETWORK, {VALUE(read_delay, path.delay)}, "one-way delay in ms: 2, 0.3:1 or exp:2"},
	{"--loss", "PERCENT", NULL, ON_NETWORK, {SHARE(path.loss)}, "datagram loss rate"},
	{"--duplicate", "PERCENT", NULL, ON_NETWORK, {SHARE(path.duplicate)}, "datagram duplication rate"},
	{"--reorder", "PERCENT:TIME", NULL, ON_NETWORK, {SHARE(path.reorder), MS(path.reorder_us)}, "delay this share of datagrams by TIME"},
	{"--rtt", "MATRIX", NULL, ON_NETWORK, {ALL(read_regions)}, "round-trip times between regions in ms: \"0,80;80,0\""},
	{"--zones", "N", NULL, ON_NETWORK, {POSITIVE(zones)}, "assign N zones instead of detecting them"},
	{"--bandwidth", "SIZE", NULL, ON_NETWORK, {SIZE(bytes_per_s)}, "outbound bytes per second per node"},
	{"--hubs", "N", NULL, ON_CLUSTER & ~ON(KEYS), {POSITIVE(hubs)}, "hub and spoke: the other nodes reach only the first N"},
	{"--insecure", "", NULL, ON_ALL, {VALUE(read_negation, is_encrypted)}, "no encryption, and so no handshakes"},
	{"--strategy", "LIST", "plumtree", ON_ALL, {ALL(read_strategies)}, "broadcast strategies to compare"},
	{"--set", "SETTING=VALUE", NULL, ON_ALL, {ALL(read_set)}, "change a setting; see rumord.conf(5)"},
	{"--updates", "N", "100", ON(BROADCAST), {POSITIVE(updates)}, "number of writes to trace"},
	{"--what", "loss|border|relay", "loss", ON(SHOCK), {VALUE(read_shock, shock)}, "fault to inject; see rumor-sim(1)"},
	{"--sudden", "PERCENT", "25", ON(SHOCK), {SHARE(sudden_loss)}, "loss rate for --what loss"},
	{"--interval", "TIME", "100ms", ON(BROADCAST) | ON(SHOCK), {SECONDS(interval_us)}, "time between writes"},
	{"--warmup", "N", "120", ON(BROADCAST) | ON(SHOCK), {COUNT(warmup)}, "unmeasured initial writes"},
	{"--size", "SIZE", "64", ON(BROADCAST) | ON(PARTITION) | ON(RECONCILE) | ON(SHOCK), {SIZE(value_size)}, "value size"},
	{"--size", "SIZE", "300", ON(LOAD), {SIZE(value_size)}, "value size"},
	{"--views", "all|few", NULL, ON(BROADCAST) | ON(IDLE), {VALUE(read_views, views)}, "nodes know all members, or only their neighbours"},
	{"--duration", "TIME", "60s", ON(IDLE) | ON(PARTITION) | ON(SWEEP), {SECONDS(duration_us)}, "simulated duration"},
	{"--duration", "TIME", "120s", ON(KEYS), {SECONDS(duration_us)}, "simulated duration"},
	{"--duration", "TIME", "40s", ON(QUORUM), {SECONDS(duration_us)}, "simulated duration"},
	{"--duration", "TIME", "20s", ON(FAILURE), {SECONDS(duration_us)}, "simulated duration"},
	{"--duration", "TIME", "10s", ON(LOAD), {SECONDS(duration_us)}, "simulated duration"},
	{"--skip", "TIME", "60s", ON(IDLE), {SECONDS(skip_us)}, "unmeasured time after the start"},
	{"--crash", "N", "1", ON(FAILURE), {COUNT(crash)}, "nodes that crash simultaneously"},
	{"--stall", "PERCENT TIME", NULL, ON(FAILURE), {SHARE(stall_share), VALUE(read_stall, stall)}, "stall this share of nodes repeatedly for TIME seconds"},
	{"--degraded", "PERCENT:LOSS", NULL, ON(FAILURE), {SHARE(degraded_share), SHARE(degraded_loss)}, "give this share of nodes this loss rate"},
	{"--through", "N", "3", ON(JOIN), {POSITIVE(through)}, "number of seed nodes"},
	{"--spread", "TIME", "0", ON(JOIN), {SECONDS(spread_us)}, "period over which the nodes start"},
	{"--rotate", "", NULL, ON(KEYS), {VALUE(read_flag, rotates)}, "measure one rotation instead of random faults"},
	{"--reload", "N", NULL, ON(KEYS), {COUNT(reload_count)}, "measure a reload of N hosts instead of random faults"},
	{"--spread", "TIME", "10s", ON(KEYS), {SECONDS(spread_us)}, "period over which the hosts reload"},
	{"--verbose", "", NULL, ON(KEYS), {VALUE(read_flag, verbose)}, "print faults and changes of key files as they occur"},
	{"--writes", "N", "10000", ON(PARTITION), {COUNT(writes)}, "writes during the partition"},
	{"--records", "N", "1000000", ON(RECONCILE), {COUNT(records)}, "records that both nodes hold"},
	{"--differences", "LIST", "1000", ON(RECONCILE), {ALL(read_differences)}, "records on only one node; a row per number"},
	{"--writers", "N", "8", ON(RECONCILE), {POSITIVE(writers)}, "nodes that wrote the records in turn"},
	{"--rate", "N", "280", ON(LOAD), {POSITIVE(rate)}, "cluster-wide writes per second"},
	{"--writers", "N", "0", ON(LOAD), {COUNT(writers)}, "nodes that write; 0 for all"},
	{"--slow", "N:SIZE", NULL, ON(LOAD), {COUNT(slow), SIZE(slow_bytes_per_s)}, "limit N nodes to sending SIZE bytes per second"},
	{"--ways", "", NULL, ON(BROADCAST) | ON(SHOCK), {VALUE(read_flag, ways)}, "print the path of each run's slowest write"},
	{"--doubling", "", NULL, ON(BROADCAST), {VALUE(read_flag, doubling)}, "print when 2, 4, 8, ... nodes had the slowest write"},
	{"--no-operator", "", NULL, ON(SWEEP), {VALUE(read_flag, no_operator)}, "faults only: no operator actions or durable writes"},
	{"--verbose", "", NULL, ON(SWEEP), {VALUE(read_flag, verbose)}, "print faults, writes and member states as they occur"},
	{"--verbose", "", NULL, ON(QUORUM), {VALUE(read_flag, verbose)}, "print faults, voter lists and results as they occur"},
	{"--json", "", NULL, ON_ALL, {VALUE(read_flag, json)}, "print one JSON object per row"},
	{"--columns", "LIST", NULL, ON_NETWORK, {ALL(read_columns)}, "print only these columns of the table"},
	{"--force", "", NULL, ON_ALL, {VALUE(read_flag, force)}, "run even if memory may be insufficient"},
	{"--seeds", "N", "5", ON_NETWORK & ~ON(IDLE), {POSITIVE(seeds)}, "number of runs"},
	{"--seeds", "N", "1", ON(IDLE), {POSITIVE(seeds)}, "number of runs"},
	{"--seeds", "N", "100", ON(QUORUM) | ON(SWEEP), {POSITIVE(seeds)}, "number of runs"},
	{"--seed", "N", "1", ON_ALL, {COUNT(seed)}, "random seed of the first run"},
};

/* clang-format on */

#define TABLE_COUNT countof(table)

static bool
is_taken(const struct option *option, enum command_id command)
{
	return (option->commands & 1u << command) != 0;
}

/* How many arguments follow the name. */
static int
argument_count(const struct option *option)
{
	return (option->argument[0] != '\0') + (strchr(option->argument, ' ') != NULL);
}

static bool
read_part(struct options *options, const struct part *part, const char *text)
{
	void *field = (char *)options + part->offset;

	return part->read != NULL ? part->read(text, field)
				  : read_number(&part->range, text, field);
}

static bool
read_option(struct options *options, const struct option *option,
	const char *const *arguments)
{
	char first[ITEM_SIZE];
	const char *second;

	if (argument_count(option) == 0)
		return read_part(options, &option->parts[0], "");
	if (strpbrk(option->argument, ": ") == NULL)
		return read_part(options, &option->parts[0], arguments[0]);
	second = cut_item(arguments[0], ":", first);
	if (argument_count(option) == 2)
		second = arguments[1];
	else if (*second == ':')
		second++;
	return read_part(options, &option->parts[0], first) &&
	       read_part(options, &option->parts[1], second);
}

/* Empties the list that the option adds to, if there is one. */
static void
clear_list(struct options *options, const struct option *option)
{
	if (option->parts[0].read == read_strategies)
		options->strategy_count = 0;
	if (option->parts[0].read == read_differences)
		options->difference_count = 0;
}

void
options_init(struct options *options, enum command_id command)
{
	*options = (struct options){
		.command = command,
		.nodes = command == COMMAND_RECONCILE ? 2 : 0,
		.settings = settings_default(),
		.difference_count = 1,
	};
	for (size_t i = 0; i < TABLE_COUNT; i++) {
		if (!is_taken(&table[i], command) || table[i].preset == NULL)
			continue;
		clear_list(options, &table[i]);
		(void)read_option(options, &table[i], &table[i].preset);
	}
}

/* Reads the arguments of the option that the parser has just read. */
static bool
read_given(struct options *options, const struct option *option,
	struct option_parser *parser)
{
	const char *arguments[] = {parser->argument, NULL};

	if (argument_count(option) == 2 && parser->next == parser->count) {
		fprintf(stderr, "rumor-sim: option %s requires %s\n", option->name,
			option->argument);
		return false;
	}
	if (argument_count(option) == 2)
		arguments[1] = parser->words[parser->next++];
	if (read_option(options, option, arguments))
		return true;
	fprintf(stderr, "rumor-sim: invalid value '%s' for %s %s\n", arguments[0],
		option->name, option->argument);
	return false;
}

static bool
read_all(struct options *options)
{
	struct option_entry entries[TABLE_COUNT + 1] = {0};
	const struct option *rows[TABLE_COUNT];
	bool is_seen[TABLE_COUNT] = {false};
	struct option_parser parser = {
		.tables = {entries},
		.words = options->arguments,
		.count = (size_t)options->argument_count,
	};

	for (size_t i = 0, count = 0; i < TABLE_COUNT; i++) {
		if (!is_taken(&table[i], options->command))
			continue;
		entries[count].name = table[i].name + strlen("--");
		entries[count].argument =
			argument_count(&table[i]) > 0 ? table[i].argument : NULL;
		rows[count++] = &table[i];
	}
	while (option_next(&parser)) {
		ptrdiff_t row = parser.entry - entries;

		if (!is_seen[row])
			clear_list(options, rows[row]);
		is_seen[row] = true;
		if (!read_given(options, rows[row], &parser))
			return false;
	}
	if (parser.error[0] == '\0')
		return take_settings(options);
	fprintf(stderr, "rumor-sim: %s%s\n", parser.error, parser.advice);
	return false;
}

/* Finds options that are right by themselves but not together. */
static const char *
find_contradiction(const struct options *options)
{
	double nodes = (double)options->nodes;
	double faulty = (double)options->crash +
			(options->stall_share + options->degraded_share) * nodes;

	if (options->nodes > NODE_COUNT_MAX)
		return "too many nodes";
	if (options->json && options->column_count > 0)
		return "--columns does not apply to --json";
	if (options->reload_count > options->nodes)
		return "--reload exceeds --nodes";
	if (options->value_size > WIRE_VALUE_LEN_MAX)
		return "--size exceeds the maximum of 1MiB";
	if (faulty > nodes - (options->crash > 0 ? 2 : 0))
		return "too few healthy nodes would remain";
	if (options->rate != 0 &&
		(options->slow > options->nodes ||
			options->writers > options->nodes - options->slow))
		return "--writers and --slow together exceed --nodes";
	if (options->command == COMMAND_SHOCK && options->nodes < 3)
		return "shock requires at least 3 nodes";
	if (options->command == COMMAND_QUORUM &&
		options->nodes > QUORUM_NODE_COUNT_MAX)
		return "quorum allows at most 9 nodes";
	if (options->command == COMMAND_KEYS && !options->is_encrypted)
		return "keys requires encryption; remove --insecure";
	if (options->through != 0 && options->through >= options->nodes)
		return "--through must be less than --nodes";
	return NULL;
}

/* Memory for full views grows with the square of the number of nodes. Plumtree sends
 * the same without them, but the other strategies need them to choose members at
 * random. */
static void
choose_views(struct options *options)
{
	bool few = options->nodes > FULL_VIEW_COUNT_MAX &&
		   (options->command == COMMAND_BROADCAST ||
			   options->command == COMMAND_IDLE);

	if (options->views != VIEWS_BY_SIZE)
		return;
	for (size_t i = 0; i < options->strategy_count; i++)
		few &= strcmp(options->strategies[i], "plumtree") == 0;
	options->views = few ? VIEWS_FEW : VIEWS_ALL;
	if (few)
		fprintf(stderr, "rumor-sim: large cluster: using --views few\n");
}

/* To break a border there has to be one. */
static void
choose_regions(struct options *options)
{
	if (options->command == COMMAND_SHOCK && options->shock == SHOCK_BORDER &&
		!options_have_borders(options))
		(void)read_regions("0.5,80,80;80,0.5,80;80,80,0.5", options);
}

/* Who knows few others cannot find out by measurement who is near. */
static void
choose_zones(struct options *options)
{
	if (options->views != VIEWS_FEW || options->zones != 0 ||
		options->region_count < 2)
		return;
	options->zones = options->region_count;
	fprintf(stderr,
		"rumor-sim: --views few cannot detect zones: using --zones %" PRIu64
		"\n",
		options->zones);
}

bool
options_parse(struct options *options, int count, const char *const *arguments)
{
	const char *contradiction;
	bool is_right;

	options->arguments = arguments;
	options->argument_count = count;
	options->is_encrypted = true;
	options->conf = conf_new();
	is_right = read_all(options);
	conf_free(options->conf);
	options->conf = NULL;
	if (!is_right)
		return false;
	contradiction = find_contradiction(options);
	if (contradiction != NULL)
		fprintf(stderr, "rumor-sim: %s\n", contradiction);
	choose_views(options);
	choose_zones(options);
	choose_regions(options);
	return contradiction == NULL;
}

bool
options_have_borders(const struct options *options)
{
	return options->region_count > 1 || options->zones > 1;
}

/* --- for people --- */

static bool
is_given(const struct options *options, const char *name)
{
	size_t len = strlen(name);

	for (int i = 0; i < options->argument_count; i++)
		if (strcspn(options->arguments[i], "=") == len &&
			strncmp(options->arguments[i], name, len) == 0)
			return true;
	return false;
}

void
options_print(
	const struct options *options, bool presets, uint64_t seeds, uint64_t seed)
{
	for (size_t i = 0; i < TABLE_COUNT; i++)
		if (presets && is_taken(&table[i], options->command) &&
			table[i].preset != NULL &&
			strncmp(table[i].name, "--seed", 6) != 0 &&
			!is_given(options, table[i].name))
			printf(" %s %s", table[i].name, table[i].preset);
	for (int i = 0; i < options->argument_count; i++) {
		const char *text = options->arguments[i];

		if (strncmp(text, "--seed", 6) == 0)
			i += strchr(text, '=') == NULL;
		else if (strcmp(text, "--") != 0)
			printf(strpbrk(text, " ;|") == NULL ? " %s" : " '%s'", text);
	}
	printf(" --seeds %" PRIu64 " --seed %" PRIu64 "\n", seeds, seed);
}

void
options_help(enum command_id command)
{
	for (size_t i = 0; i < TABLE_COUNT; i++) {
		const struct option *option = &table[i];
		char left[64];

		if (!is_taken(option, command))
			continue;
		snprintf(left, sizeof(left), "%s %s", option->name, option->argument);
		printf("  %-24s %s", left, option->help);
		printf(option->preset == NULL ? "\n" : " [%s]\n", option->preset);
	}
}

/* SPDX-License-Identifier: MIT */
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "sim/runs/quorum_run.h"
#include "sim/runs/scenario.h"
#include "sim/runs/sweep.h"
#include "sim/setup/memory.h"

static const struct scenario sweep_scenario = {
	.name = "sweep",
	.help = "check correctness under random faults and writes",
};

static const struct scenario quorum_scenario = {
	.name = "quorum",
	.help = "check quorum writes and locks under random faults",
};

static const struct scenario *const commands[COMMAND_COUNT] = {
	[COMMAND_BROADCAST] = &broadcast_scenario,
	[COMMAND_FAILURE] = &failure_scenario,
	[COMMAND_IDLE] = &idle_scenario,
	[COMMAND_JOIN] = &join_scenario,
	[COMMAND_KEYS] = &keys_scenario,
	[COMMAND_LOAD] = &load_scenario,
	[COMMAND_PARTITION] = &partition_scenario,
	[COMMAND_QUORUM] = &quorum_scenario,
	[COMMAND_RECONCILE] = &reconcile_scenario,
	[COMMAND_SHOCK] = &shock_scenario,
	[COMMAND_SWEEP] = &sweep_scenario,
};

static bool
is_help(const char *word)
{
	return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

static int
help(void)
{
	printf("Usage: rumor-sim COMMAND [OPTION]...\n\n"
	       "Runs the rumord protocol on virtual hosts, in virtual time.\n");
	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		printf("\nrumor-sim %s: %s\n", commands[i]->name, commands[i]->help);
		options_help((enum command_id)i);
	}
	return 0;
}

static int
run(enum command_id command, int count, const char *const *arguments)
{
	uint64_t available = memory_available();
	struct options options;

	if (count > 0 && is_help(arguments[0])) {
		printf("rumor-sim %s: %s\n", commands[command]->name,
			commands[command]->help);
		options_help(command);
		return 0;
	}
	options_init(&options, command);
	if (!options_parse(&options, count, arguments) ||
		!memory_suffices(&options, available))
		return 2;
	memory_limit(available);
	if (command == COMMAND_SWEEP)
		return sweep_all(&options, sweep_run);
	if (command == COMMAND_QUORUM)
		return sweep_all(&options, quorum_run);
	return scenario_run(commands[command], &options);
}

int
main(int argc, char **argv)
{
	if (argc < 2) {
		fprintf(stderr, "rumor-sim: missing command; see rumor-sim --help\n");
		return 2;
	}
	if (is_help(argv[1]))
		return help();
	if (strcmp(argv[1], "--version") == 0) {
		printf("rumor-sim %s\n", PACKAGE_VERSION);
		return 0;
	}
	for (size_t i = 0; i < COMMAND_COUNT; i++)
		if (strcmp(commands[i]->name, argv[1]) == 0)
			return run((enum command_id)i, argc - 2,
				(const char *const *)argv + 2);
	fprintf(stderr, "rumor-sim: unknown command '%s'\n", argv[1]);
	return 2;
}

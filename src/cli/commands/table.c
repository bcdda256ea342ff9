/* SPDX-License-Identifier: MIT */
#include "cli/commands/table.h"

#include <string.h>

#include "cli/args/advice.h"
#include "cli/args/command.h"
#include "cli/args/report.h"
#include "os/option.h"

/* Each command is `struct command command_NAME` in the file of its name. */
#define COMMANDS(ROW)  \
	ROW(get)       \
	ROW(set)       \
	ROW(edit)      \
	ROW(del)       \
	ROW(list)      \
	ROW(touch)     \
	ROW(facts)     \
	ROW(status)    \
	ROW(members)   \
	ROW(wait)      \
	ROW(reach)     \
	ROW(diff)      \
	ROW(metrics)   \
	ROW(watch)     \
	ROW(mirror)    \
	ROW(render)    \
	ROW(exec)      \
	ROW(release)   \
	ROW(service)   \
	ROW(lock)      \
	ROW(event)     \
	ROW(ask)       \
	ROW(answer)    \
	ROW(history)   \
	ROW(revert)    \
	ROW(dump)      \
	ROW(load)      \
	ROW(invite)    \
	ROW(accept)    \
	ROW(forget)    \
	ROW(leave)     \
	ROW(reload)    \
	ROW(keys)      \
	ROW(join)      \
	ROW(bootstrap) \
	ROW(call)      \
	ROW(complete)  \
	ROW(help)      \
	ROW(version)

#define DECLARE(name) extern const struct command command_##name;
#define ADDRESS(name) &command_##name,

COMMANDS(DECLARE)

const struct command *const commands[] = {COMMANDS(ADDRESS) NULL};

const struct command_group command_groups[] = {
	{&command_get, "Reading and writing"},
	{&command_status, "Inspecting the cluster"},
	{&command_watch, "Configuring applications"},
	{&command_service, "Services, locks and events"},
	{&command_history, "Undo and backup"},
	{&command_invite, "Managing the cluster"},
	{&command_call, "Other commands"},
	{0},
};

/* Returns the name of the command that was probably meant; NULL if none is similar. */
static const char *
meant_by(const char *name)
{
	const char *nearest = NULL;
	size_t nearest_distance = 3;

	for (size_t i = 0; commands[i] != NULL; i++) {
		size_t found = option_distance(name, commands[i]->name);

		if (found < nearest_distance && found + 1 < strlen(name)) {
			nearest = commands[i]->name;
			nearest_distance = found;
		}
	}
	return nearest;
}

const struct command *
command_find(const char *name)
{
	for (size_t i = 0; commands[i] != NULL; i++)
		if (strcmp(commands[i]->name, name) == 0)
			return commands[i];

	const char *advice = advice_find("", name);
	const char *nearest = meant_by(name);

	if (advice != NULL) {
		report_note("unknown command %s; %s (see rumor help)", name, advice);
	} else if (nearest != NULL) {
		report_note("unknown command %s; did you mean %s? (see rumor help)",
			name, nearest);
	} else {
		report_note("unknown command %s (see rumor help)", name);
	}
	return NULL;
}

/* SPDX-License-Identifier: MIT */
#include "sim/setup/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "base/units.h"
#include "os/cgroup.h"

#define MIB ((uint64_t)1 << 20)

/* As measured, in bytes: the program; a node that knows its neighbours, and what it
 * takes in addition once it has many records; one that knows all, beside a member that
 * it knows; a record beside its value, with what is noted of its way; and what a node
 * of a sweep is given in a second at most, which is recorded, also in the minutes after
 * the faults. */
#define PROGRAM_SIZE 6e6
#define NODE_SIZE 143e3
#define MANY_RECORDS_SIZE 60e3
#define FULL_NODE_SIZE 220e3
#define MEMBER_SIZE 1010.0
#define RECORD_SIZE 190.0
#define INPUT_SIZE 40e3
#define SWEEP_REST_S 110.0

/* From here on records are many. */
#define MANY_RECORDS 64

/* Of a sweep without --nodes. */
#define SWEEP_NODE_COUNT_MAX 20

/* Sanitizers ask for far more than they use. */
#ifdef SANITIZED
#define IS_SANITIZED true
#else
#define IS_SANITIZED false
#endif

/* What a process can address: a 32-bit kernel keeps a quarter for itself. */
#define ADDRESS_SPACE_SIZE ((uint64_t)SIZE_MAX / 4 * 3)

/* From here on it is told how much will be taken. */
#define MUCH (256 * MIB)

uint64_t
memory_needed(const struct options *options)
{
	double nodes = (double)options->nodes;
	double duration_s = (double)options->duration_us / 1e6;
	double records = (double)(options->updates + options->warmup) +
			 (double)options->rate * (duration_s + 2) +
			 (double)(options->records + options->writes);
	double value_size = (double)options->value_size;
	double node_size;
	double size;

	/* The halves of a cluster hand each other what they wrote all at once. */
	if (options->writes != 0)
		value_size *= 1.5;
	node_size = records * (RECORD_SIZE + value_size);

	if (nodes == 0)
		nodes = SWEEP_NODE_COUNT_MAX;
	if (options->views == VIEWS_FEW)
		node_size +=
			NODE_SIZE + (records > MANY_RECORDS ? MANY_RECORDS_SIZE : 0);
	else
		node_size += FULL_NODE_SIZE + nodes * MEMBER_SIZE;
	if (options->command == COMMAND_SWEEP)
		node_size += (duration_s + SWEEP_REST_S) * INPUT_SIZE;
	size = PROGRAM_SIZE + nodes * node_size;
	return size < (double)UINT64_MAX ? (uint64_t)size : UINT64_MAX;
}

/* Of the whole machine. */
static uint64_t
read_available(void)
{
	static const char word[] = "MemAvailable:";
	FILE *file = fopen("/proc/meminfo", "r");
	uint64_t available = UINT64_MAX;
	char line[128];

	while (file != NULL && fgets(line, sizeof(line), file) != NULL)
		if (strncmp(line, word, strlen(word)) == 0)
			available = strtoull(line + strlen(word), NULL, 10) * 1024;
	if (file != NULL)
		fclose(file);
	return available;
}

uint64_t
memory_available(void)
{
	struct memory_pressure cgroup = memory_pressure();
	uint64_t available = read_available();
	struct rlimit space;

	if (cgroup.limit != 0 && cgroup.limit < available + cgroup.used)
		available = cgroup.limit < cgroup.used ? 0 : cgroup.limit - cgroup.used;
	if (getrlimit(RLIMIT_AS, &space) == 0 && space.rlim_cur < available)
		available = space.rlim_cur;
	if (available > ADDRESS_SPACE_SIZE)
		available = ADDRESS_SPACE_SIZE;
	/* The system needs some for its tables. */
	return available - available / 16;
}

bool
memory_suffices(const struct options *options, uint64_t available)
{
	uint64_t needed = memory_needed(options);
	char needed_text[UNITS_TEXT_SIZE];
	char available_text[UNITS_TEXT_SIZE];

	if (needed >= MUCH || needed > available)
		fprintf(stderr,
			"rumor-sim: this run needs about %s of memory; %s is "
			"available\n",
			units_round_size(needed, needed_text),
			units_round_size(available, available_text));
	if (needed <= available || options->force)
		return true;
	fprintf(stderr, "rumor-sim: not enough memory; use fewer nodes or records, or "
			"--force to run anyway\n");
	return false;
}

static void
on_exhausted(void)
{
	fprintf(stderr, "rumor-sim: out of memory; use fewer nodes or records\n");
}

void
memory_limit(uint64_t size)
{
	struct rlimit data;

	at_quick_exit(on_exhausted);
	if (IS_SANITIZED || getrlimit(RLIMIT_DATA, &data) != 0 || data.rlim_cur < size)
		return;
	data.rlim_cur = size;
	setrlimit(RLIMIT_DATA, &data);
}

/* SPDX-License-Identifier: MIT */
#include "sim/checks/register_check.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/mem.h"
#include "sim/checks/rules.h"

void
register_check_fini(struct register_check *check)
{
	free(check->writes);
}

/* Counts a case, and returns whether it is a violation. */
static bool
violates(struct register_check *check, bool holds)
{
	return !run_log_check(check->log, RULE_REGISTER, holds);
}

static struct register_write *
find(const struct register_check *check, struct version version)
{
	for (size_t i = check->count; i-- > 0;)
		if (check->writes[i].version.stamp == version.stamp &&
			check->writes[i].version.hash == version.hash)
			return &check->writes[i];
	return NULL;
}

static bool
has_delete(const struct register_check *check, uint64_t from, uint64_t below)
{
	for (size_t i = check->count; i-- > 0;)
		if (check->writes[i].is_delete &&
			check->writes[i].version.stamp >= from &&
			check->writes[i].version.stamp < below)
			return true;
	return false;
}

static void
check_chain(struct register_check *check, uint64_t acknowledged,
	const struct register_write *later)
{
	uint64_t stamp = later->version.stamp;

	if (!later->is_conditional || stamp <= acknowledged ||
		!violates(check, later->base != 0
					 ? later->base >= acknowledged
					 : has_delete(check, acknowledged, stamp)))
		return;
	run_log_fail(check->log,
		"%s: write %" PRIx64 " on %" PRIx64
		" undoes acknowledged write %" PRIx64,
		check->key, stamp, later->base, acknowledged);
}

void
register_check_write(struct register_check *check, const struct register_write *write)
{
	uint64_t stamp = write->version.stamp;
	uint64_t previous = 0;

	for (size_t i = 0; i < check->count; i++) {
		uint64_t other = check->writes[i].version.stamp;

		if (violates(check, other != stamp))
			run_log_fail(check->log,
				"%s: two writes have timestamp %" PRIx64, check->key,
				stamp);
		if (check->writes[i].is_acknowledged && other < stamp &&
			other > previous)
			previous = other;
	}
	if (violates(check, stamp > write->floor))
		run_log_fail(check->log,
			"%s: write %" PRIx64 " is below %" PRIx64
			", which was acknowledged before",
			check->key, stamp, write->floor);
	if (previous != 0)
		check_chain(check, previous, write);
	check->writes = mem_grow(
		check->writes, check->count, &check->size, sizeof(*check->writes));
	check->writes[check->count++] = *write;
}

/* An absent key is no one version: it may have been deleted in between. */
static void
check_rivals(struct register_check *check, const struct register_write *write)
{
	for (size_t i = 0;
		write->is_conditional && write->base != 0 && i < check->count; i++) {
		const struct register_write *other = &check->writes[i];

		if (other->is_acknowledged && other->is_conditional &&
			violates(check, other->base != write->base))
			run_log_fail(check->log,
				"%s: two writes on %" PRIx64 " are acknowledged",
				check->key, write->base);
	}
}

void
register_check_acknowledge(struct register_check *check, struct version version)
{
	struct register_write *write = find(check, version);

	assert(write != NULL);
	check_rivals(check, write);
	write->is_acknowledged = true;
	if (version.stamp > check->acknowledged)
		check->acknowledged = version.stamp;
	for (size_t i = 0; i < check->count; i++)
		check_chain(check, version.stamp, &check->writes[i]);
}

void
register_check_read(
	struct register_check *check, struct version version, uint64_t floor)
{
	if (version.stamp != 0 && violates(check, find(check, version) != NULL))
		run_log_fail(check->log, "%s: failed write %" PRIx64 " is visible",
			check->key, version.stamp);
	if (violates(check, version.stamp >= floor ||
				    (version.stamp == 0 &&
					    has_delete(check, floor, UINT64_MAX))))
		run_log_fail(check->log,
			"%s: a quorum read returns %" PRIx64
			" after acknowledged write %" PRIx64,
			check->key, version.stamp, floor);
}

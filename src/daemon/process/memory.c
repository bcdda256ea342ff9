/* SPDX-License-Identifier: MIT */
#include "daemon/process/memory.h"

#include <inttypes.h>
#include <malloc.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <syslog.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "base/now.h"
#include "os/cgroup.h"
#include "os/clock.h"
#include "os/log.h"

#define MIB ((uint64_t)1 << 20)

/* Larger blocks go back to the system as soon as they are freed. */
#define LARGE_BLOCK_SIZE (256 * 1024)

/* The same during the start. Its large blocks are temporary or mostly unused, and the
 * heap would keep all their pages. */
#define STARTUP_BLOCK_SIZE (16 * 1024)

/* Less free memory than this is kept for later. */
#define FREE_SIZE_MAX ((size_t)1 << 20)

/* How old the limits may get while nothing depends on them. */
#define IDLE_INTERVAL_US (5 * SECOND_US)

/* Sanitizers ask for far more than they use. */
#ifdef SANITIZED
#define IS_SANITIZED true
#else
#define IS_SANITIZED false
#endif

/* Nothing here allocates: it has to work when no memory is left. */

/* What memory_guard() read last. */
static struct {
	struct memory_limits limits;
	uint64_t expires_us;
	long fault_count;
} reading;

/* For what the system needs beside what the process asks for: its tables, the buffers
 * of sockets, pages on their way to the disk. */
static uint64_t
limit_of_own(uint64_t limit)
{
	return limit - limit / 16 - (limit / 4 < 2 * MIB ? limit / 4 : 2 * MIB);
}

static void
on_exhausted(void)
{
	uint64_t limit = memory_limits().hard.limit;
	char text[32] = "all available memory";

	if (limit != 0)
		snprintf(text, sizeof(text), "%" PRIu64 " MiB", limit / MIB);
	log_message(LOG_ERR,
		"out of memory: the keys do not fit in %s; exiting; raise the limit "
		"(MemoryMax= in the unit, or the container's), or delete keys on other "
		"hosts",
		text);
	log_flush();
}

static void
warn_early(const struct memory_pressure *pressure)
{
	static bool is_told;
	uint64_t own = limit_of_own(pressure->limit);

	if (pressure->used < own / 2)
		is_told = false;
	if (is_told || pressure->used < own / 4 * 3)
		return;
	is_told = true;
	log_message(LOG_WARNING,
		"using %" PRIu64 " of the %" PRIu64
		" MiB memory limit; rumord exits if it runs out: raise the limit "
		"(MemoryMax= in the unit, or the container's), or delete keys",
		pressure->used / MIB, pressure->limit / MIB);
}

/* A throttled daemon may be too slow to say why, for instance while it loads its state,
 * so the limit is logged in advance. */
static void
announce_soft_limit(uint64_t limit)
{
	static bool is_told;

	if (is_told)
		return;
	is_told = true;
	log_message(LOG_INFO,
		"the kernel throttles rumord above %" PRIu64
		" MiB of memory (memory.high)",
		limit / MIB);
}

static void
warn_of_throttling(const struct memory_pressure *soft)
{
	static bool is_told;

	if (soft->used < soft->limit / 2)
		is_told = false;
	if (is_told || soft->used < soft->limit / 4 * 3)
		return;
	is_told = true;
	log_message(LOG_WARNING,
		"using %" PRIu64 " of the %" PRIu64
		" MiB soft memory limit; above it the kernel throttles rumord, and "
		"other nodes may declare it dead: raise the limit (MemoryHigh= in the "
		"unit or its slice, or memory.high), or delete keys",
		soft->used / MIB, soft->limit / MIB);
}

static void *
resize(void *memory, size_t size)
{
	return mem_resize(memory, size, 1);
}

/* Requests can have keys of the cluster. */
static void
wipe_and_free(void *memory)
{
	if (memory != NULL)
		explicit_bzero(memory, malloc_usable_size(memory));
	free(memory);
}

void
memory_init(void)
{
	at_quick_exit(on_exhausted);
	/* What libraries do without memory is tried by nobody. */
	event_set_mem_functions(mem_allocate, resize, free);
	json_set_alloc_funcs(mem_allocate, wipe_and_free);
#ifdef M_MMAP_THRESHOLD
	/* Otherwise malloc raises the limit with each large block that is freed. */
	mallopt(M_MMAP_THRESHOLD, STARTUP_BLOCK_SIZE);
	/* A block that fits into the heap's padding is never mapped. */
	mallopt(M_TOP_PAD, STARTUP_BLOCK_SIZE);
	mallopt(M_TRIM_THRESHOLD, 4 * LARGE_BLOCK_SIZE);
#endif
}

void
memory_end_startup(void)
{
#ifdef M_MMAP_THRESHOLD
	mallopt(M_MMAP_THRESHOLD, LARGE_BLOCK_SIZE);
	mallopt(M_TOP_PAD, LARGE_BLOCK_SIZE / 2);
#endif
}

/* The allocator of musl has no such call, and releases free pages by itself. */
void
memory_trim(void)
{
#if defined(HAVE_MALLINFO2) && defined(HAVE_MALLOC_TRIM)
	if (mallinfo2().fordblks > FREE_SIZE_MAX)
		malloc_trim(0);
#endif
}

void
memory_hide(void)
{
	/* It cannot fail with this value. */
	prctl(PR_SET_DUMPABLE, 0);
}

/* A limit of 0 is none. */
static void
limit_data(uint64_t limit)
{
	struct rlimit data;

	if (IS_SANITIZED || getrlimit(RLIMIT_DATA, &data) != 0)
		return;
	data.rlim_cur = data.rlim_max;
	if (limit != 0 && limit_of_own(limit) < data.rlim_max)
		data.rlim_cur = limit_of_own(limit);
	setrlimit(RLIMIT_DATA, &data);
}

static bool
is_half_used(const struct memory_pressure *pressure)
{
	return pressure->limit != 0 && pressure->used >= pressure->limit / 2;
}

/* A process cannot use more memory without page faults. Near a limit, an operator may
 * raise it at any moment, and the old one must not end the daemon. */
static bool
refresh_reading(void)
{
	uint64_t now_us = clock_us(CLOCK_MONOTONIC);
	struct rusage usage = {0};

	if (getrusage(RUSAGE_SELF, &usage) == 0 &&
		usage.ru_minflt == reading.fault_count && now_us < reading.expires_us &&
		!is_half_used(&reading.limits.hard) &&
		!is_half_used(&reading.limits.soft))
		return false;
	reading.limits = memory_limits();
	reading.expires_us = now_us + IDLE_INTERVAL_US;
	reading.fault_count = usage.ru_minflt;
	return true;
}

void
memory_guard(void)
{
	const struct memory_limits *limits = &reading.limits;

	if (!refresh_reading())
		return;
	if (limits->soft.limit != 0) {
		announce_soft_limit(limits->soft.limit);
		warn_of_throttling(&limits->soft);
	}
	if (limits->hard.limit != 0)
		warn_early(&limits->hard);
	limit_data(limits->hard.limit);
}

struct memory_pressure
memory_last_pressure(void)
{
	return memory_first_limit(reading.limits);
}

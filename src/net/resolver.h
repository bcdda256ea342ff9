/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/address.h"
#include "base/err.h"

struct event_base;

/*
 * Resolves names by getaddrinfo(), each on a thread of its own, so that a silent name
 * server delays neither the event loop nor another name. Names beyond the limit of
 * threads wait in the order in which they were asked. Literal addresses need no thread
 * and never wait for a name. The answers come on the event loop.
 *
 * getaddrinfo_a() would not do: it has 20 threads, and after 20 names without an answer
 * every other name waits for 10 seconds.
 */
struct resolver;

/* The most addresses given for one name. Of a name with more, each answer is a new
 * random sample, so repeated lookups cover all. musl returns at most 48. */
#define RESOLVER_ADDRESS_COUNT_MAX 1024

/* The most names that are looked up at the same time; fewer if the stacks of their
 * threads would take more than a quarter of RLIMIT_DATA. */
#define RESOLVER_THREAD_COUNT_MAX 64

/* The most names that wait for their answers. As many literal addresses can wait
 * besides. */
#define RESOLVER_QUESTION_COUNT_MAX 1024

/* `count` is 0 when the name has no address or cannot be resolved now; `why` is then a
 * sentence that lives during the call only, NULL otherwise. No address is given twice.
 * The handler may call resolver_ask(), for the same name too, but not resolver_free().
 */
typedef void (*resolver_handler)(void *context, const char *name,
	const struct address *addresses, size_t count, const char *why);

/* ERR_IO with errno set when the system refuses. */
enum err resolver_new(struct event_base *base, resolver_handler handler, void *context,
	struct resolver **ret_resolver);

/* Answers not yet given are dropped. Never waits: threads that are stuck in the
 * system's resolver are left to end by themselves. */
void resolver_free(struct resolver *resolver);

/* Asks for "host", "host:port" (see base/endpoint.h) or an address, with or without a
 * port, which is its own answer; without a port `default_port` is used. ERR_INVALID for
 * text of another shape, ERR_BUSY when too many questions wait. An accepted question
 * gets exactly one answer, never during this call. Text that still waits for its answer
 * is the same question: asking it again succeeds and adds no answer. */
enum err resolver_ask(
	struct resolver *resolver, const char *name, uint16_t default_port);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"

/*
 * Events and questions are keys of their own with a time to live, so each of them
 * reaches every program that watches them once, and also the other side of a partition.
 *
 *   event/NAME/ID       an event; the value is its payload
 *   ask/NAME/ID         a question, which lives as long as somebody waits for answers
 *   answering/NAME/NODE on this node a program answers such questions; ephemeral
 *   @NODE/answer/ID     an answer: the exit status, a blank, and the text
 */
#define ANSWERING_ROOT "answering/"
#define ANSWER_FACT "answer/"

/* The default: long enough for a host that was cut off or restarted to hear of it. */
#define EVENT_TTL_MS 3600000

/* An id begins with the time, so that events are listed in their order. */
#define EVENT_ID_SIZE 48

/* Refuses an empty name, as of a variable that is not set: nobody answers to it. */
enum rumor_result event_check_name(const struct invocation *invocation);

/* Makes an id that nobody else has, in the form that format/event_key.h recognizes. */
void event_make_id(char id[EVENT_ID_SIZE]);

/* Returns what follows NAME "/" in a key; NULL if that is a key of another name, which
 * only begins with this one. */
const char *event_rest(const char *key, const char *root, const char *name);

/* Writes an event or a question; its payload is the second operand. Reports a failure.
 */
enum rumor_result event_write(struct invocation *invocation, const char *root,
	const char *id, uint64_t ttl_ms);

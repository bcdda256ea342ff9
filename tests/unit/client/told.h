/* SPDX-License-Identifier: MIT */
#pragma once

#include <check.h>

#include "client_side.h"

/* What tests of watches share: what the daemon says, and what the handlers are told. */

/* What the daemon says about a key, to the watch that was asked for with this id. */
#define SET(id, key, value, version)                                             \
	"{\"jsonrpc\":\"2.0\",\"method\":\"kv.changed\",\"params\":{\"id\":" #id \
	",\"key\":\"" key "\",\"value\":\"" value "\",\"version\":\"" version "\"}}\n"
#define GONE(id, key)                                                            \
	"{\"jsonrpc\":\"2.0\",\"method\":\"kv.changed\",\"params\":{\"id\":" #id \
	",\"key\":\"" key "\",\"gone\":true}}\n"
#define MEMBER(id, member)                                                           \
	"{\"jsonrpc\":\"2.0\",\"method\":\"member.changed\",\"params\":{\"id\":" #id \
	"," member "}}\n"
#define LOST(key)                                                                \
	"{\"jsonrpc\":\"2.0\",\"method\":\"kv.lost\",\"params\":{\"key\":\"" key \
	"\"}}\n"

/* Results of cluster.status, of a node with the state `state`. */
#define STATUS(id, state, flags) \
	RESULT(id, "{\"node\":{\"state_id\":\"" state "\"}," flags "}")
#define IS_SYNCED "\"synced\":true,\"initialized\":true"
#define UNINITIALIZED(id) STATUS(id, "new", "\"synced\":false,\"initialized\":false")
#define UNSYNCED(id) STATUS(id, "", "\"synced\":false,\"initialized\":true")
#define ALONE(id, state) STATUS(id, state, IS_SYNCED ",\"synced_from_peer\":false")
#define JOINED(id, state) STATUS(id, state, IS_SYNCED ",\"synced_from_peer\":true")
#define SYNCED(id) ALONE(id, "")
#define NOT_IN_TIME(id) ERROR(id, 4, "timeout", "not synced")

#define WATCHED(id) RESULT(id, "{\"count\":1}")
#define DONE(id) RESULT(id, "{}")
#define VALUE(id, value) RESULT(id, "{\"value\":\"" value "\",\"version\":\"1\"}")

/* What was told so far, such as "a=1 ready -a ". */
extern char told[1000];

/* Called with each change after it was noted, unless it is NULL. */
extern void (*on_told)(const struct rumor_change *change);

/* Compares what was told, and forgets it. */
#define ASSERT_TOLD(text)                     \
	do {                                  \
		ck_assert_str_eq(told, text); \
		told[0] = '\0';               \
	} while (0)

/* Fixture for each test, with tear_down(). */
void set_up_watches(void);

/* Adds four texts in a row. */
void tell(const char *before, const char *text, const char *after, const char *value);

/* Handlers that note what they are told; the context is a text before it, or NULL. */
void take_change(void *context, const struct rumor_change *change);
void take_notification(void *context, const char *method, const json_t *params);

/* Watches all keys; returns the id. */
unsigned watch_as(char *name);

/* Returns whether the program is to call rumor_process(). */
bool is_readable(int timeout_ms);

/* Does what a program does, until this was told. */
void process_until(const char *text);

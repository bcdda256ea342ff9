/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "client/rumor.h"

/* Requests, their answers, and errors. */

/* How much longer than the daemon a call waits, because only the daemon can say what it
 * was waiting for. */
#define CALL_MARGIN_MS 1000

/* The longest `timeout_ms` of a quorum operation. */
#define CALL_TIMEOUT_MS_MAX 60000

/* For the field of that name, which remains only for the ABI. */
#define MEMBERS_REFUSAL "`members` must be 0, since the voters decide what a quorum is"

/* A call that waits for its answer. A handler can begin another one meanwhile. */
struct waiter {
	struct waiter *next;
	json_int_t id;  /* of the request */
	json_t *answer; /* NULL until it arrives */
};

/* Handles one line from the daemon. */
enum rumor_result call_take_line(struct rumor *rumor, struct bytes line);

/* The steps of a call: forgets the last error and connects if necessary; queues the
 * request on the connection that is there; waits for the answer to a request. */
enum rumor_result call_begin(struct rumor *rumor);
enum rumor_result call_queue(struct rumor *rumor, const char *method, json_t *params);
enum rumor_result call_wait(struct rumor *rumor, json_int_t id, unsigned timeout_ms,
	bool is_write, json_t **ret_result);

/* Whether the method changes something. */
bool call_is_write(const char *method);

bool call_is_watch(const char *method);

/* Whether the request creates, writes or releases an ephemeral key or a lock of this
 * connection. */
bool call_changes_held_key(
	const struct rumor *rumor, const char *method, const json_t *params);

/* Like call_queue(), with the request's `is_awaited` and `timeout_ms`. A write under
 * a lock is always awaited. */
enum rumor_result call_queue_request(
	struct rumor *rumor, const struct rumor_request *request);

/* Like call_begin(), but waits for a connection only until the deadline. */
enum rumor_result call_begin_until(struct rumor *rumor, uint64_t deadline_ms);

/* Queues the request that ends the watch of request `id`. False if memory is short. */
bool call_queue_unwatch(struct rumor *rumor, json_int_t id);

/* Returns how long to wait for the response to this request. */
unsigned call_timeout_ms(
	const struct rumor *rumor, const char *method, const json_t *params);

/* Returns the result code of an answer. */
enum rumor_result answer_result(const json_t *answer);

/* Returns the result of an answer, or sets its error. */
enum rumor_result answer_read(
	struct rumor *rumor, const json_t *answer, json_t **ret_result);

/* Returns `otherwise` if there is no such member or it is not a string. */
const char *string_or(const json_t *object, const char *name, const char *otherwise);

/* Sets what rumor_error_reason() and rumor_error_text() return. Returns `result`. */
enum rumor_result fail(struct rumor *rumor, enum rumor_result result,
	const char *reason, const char *text);

void clear_error(struct rumor *rumor);

enum rumor_result fail_memory(struct rumor *rumor);
enum rumor_result fail_forked(struct rumor *rumor);
enum rumor_result fail_timeout(struct rumor *rumor, unsigned timeout_ms, bool is_write);

/* Sets the error of json_pack_ex(): text that is not UTF-8, or no memory. */
enum rumor_result fail_pack(struct rumor *rumor, const json_error_t *error);

/* For an answer that is not valid. Closes the connection, too. */
enum rumor_result fail_protocol(struct rumor *rumor, const char *text);

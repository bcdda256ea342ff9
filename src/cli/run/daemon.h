/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "client/rumor.h"

/* Calls to the daemon. The connection is opened when it is first needed. */

/* The longest timeout that methods accept, except cluster.wait. */
#define METHOD_MS_MAX 60000

/* Returns how long a command waits for the node to sync. The default outlasts the 5 s
 * that a node takes if it reaches nobody. */
unsigned daemon_sync_timeout_ms(const struct invocation *invocation);

/* Connects to the daemon unless this has been done. Reports a failure. */
enum rumor_result daemon_connect(struct invocation *invocation);

/* The same, but waits up to `timeout_ms` for a daemon that does not run yet. */
enum rumor_result daemon_await(struct invocation *invocation, unsigned timeout_ms);

/* Waits a moment before the next attempt to reach a daemon that is away. Returns false
 * if there is no time left for one until `until_ms`, on the clock of loop_now(). */
bool daemon_pause(uint64_t until_ms);

/* Connects and calls a method. `params` stay the caller's and may be NULL; on RUMOR_OK
 * `*ret_result` is a new reference. Reports a failure, except for RUMOR_NEGATIVE, for
 * which each command has its own message or none. */
enum rumor_result daemon_ask(struct invocation *invocation, const char *method,
	json_t *params, json_t **ret_result);

/* Like rumor_call() and rumor_list_objects(), but release `params`. */
enum rumor_result daemon_try(
	struct rumor *rumor, const char *method, json_t *params, json_t **ret_result);
enum rumor_result daemon_list(struct rumor *rumor, json_t *params,
	rumor_object_handler handler, void *context);

/* For a command that skips writes because of what it has read: waits until that is as
 * durable as the writes would be. Reports a failure. */
enum rumor_result daemon_flush(struct invocation *invocation);

/* Like rumor_delete(), for one of many keys: it waits for the write rate limit, up to
 * librumor's default timeout. */
enum rumor_result daemon_delete(
	struct rumor *rumor, const char *key, const char *version);

/* Like rumor_call(), for a method that waits. It gets the time that is left as
 * `timeout_ms`, and is repeated if the daemon restarts. */
enum rumor_result daemon_wait(struct rumor *rumor, const char *method, json_t *params,
	uint64_t until_ms, json_t **ret_result);

/* Gets the response to one request of a pipeline. report_failure() describes it. */
typedef enum rumor_result (*pipeline_handler)(
	void *context, size_t index, const struct rumor_response *response);

/* Sends requests together, since a round trip for each would take long. Each is an
 * array of a method and its params. Calls the handler for the responses, in order,
 * until it returns a failure. Reports its own failures. */
enum rumor_result daemon_pipeline(struct invocation *invocation, const json_t *requests,
	pipeline_handler handler, void *context);

/* Calls the command's method with the params of the invocation, and shows the result as
 * described at `struct command`. Errors are those of daemon_ask(). */
enum rumor_result daemon_call(struct invocation *invocation);

/* Whether this result of cluster.status shows a node that reaches no majority of its
 * cluster. One that has yet to sync reaches nobody. */
bool daemon_may_be_cut_off(const json_t *status);

/* For a result that is to stand for the whole cluster. Reports a failure, and
 * RUMOR_TIMEOUT if the node may be cut off. */
enum rumor_result daemon_check_contact(struct invocation *invocation);

/* Returns the param `wait` that leaves a condition to this node, for the daemon with
 * this result of server.info. NULL for 0.7, which does so anyway and refuses the param.
 */
json_t *daemon_local_wait(const json_t *info);

/* The `show` of commands that write a key: with --verbose prints the new version. */
enum rumor_result daemon_show_version(
	struct invocation *invocation, const json_t *result);

/* Adds the time of --timeout to the params, for methods that wait by themselves.
 * rumor_call() then waits a little longer. */
void daemon_set_timeout(struct invocation *invocation);

/* Adds the state of each member to `states`, by name. Does not report a failure. */
enum rumor_result daemon_member_states(struct rumor *rumor, json_t *states);

/* Returns the key or prefix as the daemon reports it, with the name of the node for
 * "@self"; free() it. */
char *daemon_full_key(const char *key, const char *node);

/* Like rumor_value_get(), but false only if the item has no valid value. */
bool item_value(const json_t *item, void **ret_value, size_t *ret_len);

/* Like rumor_value_put(), but cannot fail. */
void item_put_value(json_t *params, struct bytes value);

/* Returns the node in the key of a fact, "@NODE/NAME"; free() it. */
char *fact_node(const char *key);

/* Writes a text in which each {name} is replaced by that member of the object. The name
 * of a number tells its unit: it has "_ms" for a duration and "_bytes" for a size. */
void fields_write(const json_t *object, const char *text);

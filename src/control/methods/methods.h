/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/call/call.h"

/* All methods: requests are dispatched and their params checked by this table, and
 * rpc.describe shows it. It ends with a method without a name. */
extern const struct method method_table[];

/* --- the methods, see rumor-control(7) --- */

enum err kv_get(struct call *call);
enum err kv_set(struct call *call);
enum err kv_touch(struct call *call);
enum err kv_delete(struct call *call);
enum err kv_flush(struct call *call);
enum err kv_reach(struct call *call);
enum err kv_list(struct call *call);
enum err kv_watch(struct call *call);
enum err kv_unwatch(struct call *call);
enum err history_list(struct call *call);
enum err history_get(struct call *call);
enum err history_plan(struct call *call);
enum err history_purge(struct call *call);
enum err lock_acquire(struct call *call);
enum err lock_check(struct call *call);
enum err lock_release(struct call *call);
enum err member_list(struct call *call);
enum err member_watch(struct call *call);
enum err member_join(struct call *call);
enum err member_forget(struct call *call);
enum err member_leave(struct call *call);
enum err cluster_bootstrap(struct call *call);
enum err cluster_status(struct call *call);
enum err cluster_diff(struct call *call);
enum err cluster_wait(struct call *call);
enum err cluster_replicate(struct call *call);
enum err cluster_invite(struct call *call);
enum err cluster_accept(struct call *call);
enum err cluster_cancel_accept(struct call *call);
enum err keys_list(struct call *call);
enum err keys_rotate(struct call *call);
enum err keys_add(struct call *call);
enum err keys_use(struct call *call);
enum err keys_remove(struct call *call);
enum err server_info(struct call *call);
enum err server_metrics(struct call *call);
enum err server_reload(struct call *call);
enum err rpc_describe(struct call *call);

/* A page of kv.list ends after so many keys, after as many when no limit is asked for,
 * or after so many bytes. */
#define LIST_LIMIT_MAX 10000
#define LIST_LIMIT_DEFAULT 1000
#define LIST_PAGE_SIZE ((size_t)(256 * 1024))

/* How many prefixes kv.list and kv.watch take at once. */
#define PREFIX_COUNT_MAX 64

/* How many addresses member.join takes at once: as many as cluster.join. */
#define JOIN_COUNT_MAX 256

/* The longest time that cluster.diff and cluster.wait may take, and the usual one. */
#define DIFF_TIMEOUT_MS_MAX 60000
#define DIFF_TIMEOUT_MS 10000
#define WAIT_TIMEOUT_MS_MAX 86400000
#define WAIT_TIMEOUT_MS 30000

/* The same of quorum operations. */
#define SETTLE_TIMEOUT_MS_MAX CALL_TIMEOUT_MS_MAX
#define SETTLE_TIMEOUT_MS 5000

/* The same of kv.reach. */
#define REACH_TIMEOUT_MS_MAX 60000
#define REACH_TIMEOUT_MS 2000

/* Wakes the requests that wait for initialization, a sync or convergence, if the node
 * has it now. One look at the node serves them all. */
void waits_publish_status(const struct control *control);

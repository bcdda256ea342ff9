/* SPDX-License-Identifier: MIT */
#include "control/methods/methods.h"

#include "control/api/keys.h"
#include "control/api/settings.h"
#include "control/rpc/params.h"
#include "format/lease_terms.h"
#include "gossip/settings.h"

/* The largest integer that every JSON library reads exactly. */
#define INTEGER_MAX ((UINT64_C(1) << 53) - 1)

/* clang-format would break the rows of the tables. */
/* clang-format off */

/* `name` is also the field of struct args where the value goes. */
#define PARAM(name, type, need, min, max, summary) \
	{#name, PARAM_##type, PARAM_##need, offsetof(struct args, name), min, max, summary}

#define KEY PARAM(key, TEXT, REQUIRED, 1, KEY_LEN_MAX, \
	"the key; @self/NAME is a fact of this node")
#define ALL PARAM(all, BOOLEAN, OPTIONAL, 0, 0, \
	"include facts of nodes that are not alive")
#define IF_VERSION PARAM(if_version, VERSION, OPTIONAL, 0, 0, \
	"only if the key is at this version")
#define DURABLE PARAM(durable, BOOLEAN, OPTIONAL, 0, 0, \
	"respond only after the write is committed to disk")

#define PREFIX PARAM(prefix, PREFIX, OPTIONAL, 1, PREFIX_COUNT_MAX, \
	"only keys with this prefix, or one of these prefixes (default: all)")
#define FACT PARAM(fact, TEXT, OPTIONAL, 1, KEY_LEN_MAX, \
	"only the fact with this name, @NODE/NAME, from every node")
#define KEYS_ONLY PARAM(keys_only, BOOLEAN, OPTIONAL, 0, 0, \
	"return only `key`, `version` and `ephemeral` in each item")

#define VALUE PARAM(value, TEXT, ONE_OF, 0, 0, "the value, as text")
#define VALUE_B64 PARAM(value_b64, BASE64, ONE_OF, 0, 0, "the value, as base64")
#define WAIT PARAM(wait, WAIT_MODE, OPTIONAL, WAIT_LOCAL, WAIT_ALL, \
	"who decides: this node as it is, a majority of the voters, or all members")
#define LOCAL PARAM(wait, WAIT_MODE, OPTIONAL, WAIT_LOCAL, WAIT_LOCAL, \
	"use this node as it is, even if it is not synced")
#define TIMEOUT PARAM(timeout_ms, INTEGER, OPTIONAL, 1, SETTLE_TIMEOUT_MS_MAX, \
	"time to wait for the node's first sync, a quorum or the disk")
#define QUORUM_TIMEOUT PARAM(timeout_ms, INTEGER, OPTIONAL, 1, SETTLE_TIMEOUT_MS_MAX, \
	"time to wait for the quorum (default 5000)")

static const struct param none[] = {{0}};

static const struct param get_params[] = {
	KEY,
	ALL,
	WAIT,
	TIMEOUT,
	{0}
};

static const struct param set_params[] = {
	KEY,
	VALUE,
	VALUE_B64,
	PARAM(ttl_ms, INTEGER, OPTIONAL, 1, INTEGER_MAX,
		"time to live (default: no expiry)"),
	IF_VERSION,
	PARAM(if_absent, BOOLEAN, OPTIONAL, 0, 0, "only if the key does not exist"),
	PARAM(ephemeral, BOOLEAN, OPTIONAL, 0, 0, "delete the key when this connection closes"),
	PARAM(restores, VERSION, OPTIONAL, 0, 0,
		"restore the ephemeral key that had this version, unless it was written since"),
	DURABLE,
	WAIT,
	TIMEOUT,
	{0}
};

static const struct param touch_params[] = {
	KEY,
	PARAM(ttl_ms, INTEGER, REQUIRED, 0, INTEGER_MAX,
		"new time to live; 0 for no expiry"),
	IF_VERSION,
	DURABLE,
	LOCAL,
	TIMEOUT,
	{0}
};

static const struct param delete_params[] = {
	KEY,
	IF_VERSION,
	DURABLE,
	WAIT,
	TIMEOUT,
	{0}
};

static const struct param flush_params[] = {DURABLE, {0}};

static const struct param acquire_params[] = {
	KEY,
	VALUE,
	VALUE_B64,
	PARAM(lease_ms, INTEGER, OPTIONAL, LOCK_LIFE_MS_MIN, LOCK_LIFE_MS,
		"length of the lease (default 15000); repeat it to resume the lock"),
	PARAM(grace_ms, INTEGER, OPTIONAL, 1, LOCK_GRACE_MS_MAX(LOCK_LIFE_MS),
		"report the lock as lost with this much of its lease left "
		"(default: the lease less 5000, at least 2000)"),
	PARAM(if_version, VERSION, OPTIONAL, 0, 0, "replace the lock with this version"),
	PARAM(token, TOKEN, OPTIONAL, 0, 0, "resume the lock with this fencing token"),
	DURABLE,
	PARAM(wait, WAIT_MODE, OPTIONAL, WAIT_MAJORITY, WAIT_ALL,
		"whose consent is needed (default: majority)"),
	QUORUM_TIMEOUT,
	{0}
};

static const struct param check_params[] = {KEY, {0}};

static const struct param release_params[] = {KEY, QUORUM_TIMEOUT, {0}};

static const struct param reach_params[] = {
	KEY,
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, REACH_TIMEOUT_MS_MAX,
		"time to wait for all members to have the key (default 2000)"),
	LOCAL,
	{0}
};

static const struct param list_params[] = {
	PREFIX,
	FACT,
	PARAM(after, TEXT, OPTIONAL, 0, KEY_LEN_MAX,
		"only keys after this one; pass `next` from the previous page"),
	PARAM(limit, INTEGER, OPTIONAL, 1, LIST_LIMIT_MAX,
		"maximum number of items (default 1000, or all with `stream`)"),
	PARAM(stream, BOOLEAN, OPTIONAL, 0, 0,
		"send a kv.item notification per item, then the result"),
	ALL,
	KEYS_ONLY,
	PARAM(value_max, INTEGER, OPTIONAL, 1, INTEGER_MAX,
		"truncate longer values to this many bytes and set `cut`"),
	PARAM(wait, WAIT_MODE, OPTIONAL, WAIT_LOCAL, WAIT_MAJORITY,
		"use this node as it is, or first catch up with a majority of the voters"),
	TIMEOUT,
	{0}
};

static const struct param watch_params[] = {
	PREFIX,
	FACT,
	ALL,
	KEYS_ONLY,
	PARAM(changes_only, BOOLEAN, OPTIONAL, 0, 0,
		"omit the initial snapshot of existing keys"),
	LOCAL,
	TIMEOUT,
	{0}
};

static const struct param unwatch_params[] = {
	PARAM(id, ID, REQUIRED, 0, 0, "ID of the request that started the watch"),
	{0}
};

#define HISTORY_KEY PARAM(key, TEXT, ONE_OF, 1, KEY_LEN_MAX, "one key")
#define HISTORY_PREFIX PARAM(prefix, ONE_PREFIX, ONE_OF, 0, 0, "all keys with this prefix")
#define HISTORY_AFTER PARAM(after, TEXT, OPTIONAL, 0, KEY_LEN_MAX, \
	"only keys after this one; pass `next` from the previous page")

static const struct param history_list_params[] = {
	HISTORY_KEY,
	HISTORY_PREFIX,
	HISTORY_AFTER,
	PARAM(values, BOOLEAN, OPTIONAL, 0, 0, "add the value that each change wrote"),
	LOCAL,
	TIMEOUT,
	{0}
};

static const struct param history_get_params[] = {
	KEY,
	PARAM(version, VERSION, REQUIRED, 0, 0, "a current or earlier version of the key"),
	LOCAL,
	TIMEOUT,
	{0}
};

static const struct param history_plan_params[] = {
	HISTORY_KEY,
	HISTORY_PREFIX,
	PARAM(to, TEXT, OPTIONAL, 1, 64,
		"an RFC 3339 timestamp (default: just before the last change of the key)"),
	HISTORY_AFTER,
	PARAM(force, BOOLEAN, OPTIONAL, 0, 0, "plan what is known, even across a gap"),
	{0}
};

static const struct param history_purge_params[] = {HISTORY_KEY, HISTORY_PREFIX, {0}};

static const struct param members_params[] = {
	PARAM(state, STATE, OPTIONAL, 0, 0, "only members in this state"),
	PARAM(brief, BOOLEAN, OPTIONAL, 0, 0, "only the name and state of each"),
	{0}
};

static const struct param join_params[] = {
	PARAM(addresses, LIST, REQUIRED, 1, JOIN_COUNT_MAX,
		"members to contact, as HOST or HOST:PORT"),
	{0}
};

static const struct param forget_params[] = {
	PARAM(node, TEXT, REQUIRED, 1, NODE_NAME_LEN_MAX,
		"name or ID of a member that is dead or has left"),
	PARAM(safe, BOOLEAN, OPTIONAL, 0, 0,
		"change nothing unless a quorum responds (the default)"),
	PARAM(force, BOOLEAN, OPTIONAL, 0, 0,
		"override the voters if there is no quorum; a lock may get two holders"),
	{0}
};

static const struct param diff_params[] = {
	PARAM(node, TEXT, REQUIRED, 1, NODE_NAME_LEN_MAX, "name or ID of another live member"),
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, DIFF_TIMEOUT_MS_MAX,
		"timeout (default 10000)"),
	{0}
};

static const struct param wait_params[] = {
	PARAM(synced, BOOLEAN, OPTIONAL, 0, 0,
		"wait until the initial sync is complete"),
	PARAM(converged, BOOLEAN, OPTIONAL, 0, 0,
		"wait until all live members report the same state"),
	PARAM(members, INTEGER, OPTIONAL, 1, INTEGER_MAX,
		"wait until this many members are alive, including this node"),
	PARAM(key, TEXT, OPTIONAL, 1, KEY_LEN_MAX, "wait until this key exists"),
	PARAM(newer, VERSION, OPTIONAL, 0, 0, "the key must also have a higher version than this"),
	PARAM(min_version, VERSION, OPTIONAL, 0, 0, "the key must also have this version or a higher one"),
	PARAM(gone, TEXT, OPTIONAL, 1, KEY_LEN_MAX, "wait until this key does not exist"),
	PARAM(fact, TEXT, OPTIONAL, 1, KEY_LEN_MAX,
		"wait until all live members have this fact, given without \"@NODE/\""),
	PARAM(value, TEXT, OPTIONAL, 0, 0,
		"the key or fact must also have this value, as text"),
	PARAM(value_b64, BASE64, OPTIONAL, 0, 0,
		"the key or fact must also have this value, as base64"),
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, WAIT_TIMEOUT_MS_MAX,
		"timeout (default 30000)"),
	LOCAL,
	{0}
};

static const struct param replicate_params[] = {
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, WAIT_TIMEOUT_MS_MAX,
		"time to wait for the quorum (default 5000)"),
	{0}
};

static const struct param accept_params[] = {
	PARAM(invitation, TEXT, REQUIRED, 1, INVITATION_SIZE,
		"an invitation from cluster.invite on another host"),
	PARAM(merge, BOOLEAN, OPTIONAL, 0, 0,
		"on a node without peers, keep the local state; the last writer wins"),
	PARAM(force, BOOLEAN, OPTIONAL, 0, 0,
		"leave the current cluster and discard the local state"),
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, WAIT_TIMEOUT_MS_MAX,
		"timeout (default 25000)"),
	{0}
};

static const struct param add_params[] = {
	PARAM(key, TEXT, REQUIRED, 1, INVITATION_SIZE,
		"a key file line: a number and 32 bytes in base64"),
	{0}
};

static const struct param use_key_params[] = {
	PARAM(key, TEXT, REQUIRED, 1, KEY_LEN_MAX, "number or name of a cluster key"),
	PARAM(exclusive, BOOLEAN, OPTIONAL, 0, 0, "remove all other cluster keys from this node"),
	{0}
};

static const struct param which_key_params[] = {
	PARAM(key, TEXT, REQUIRED, 1, KEY_LEN_MAX, "number or name of a cluster key"),
	{0}
};

const struct method method_table[] = {
	{"kv.get", ACCESS_READ, kv_get, get_params, "get the value of a key"},
	{"kv.set", ACCESS_WRITE, kv_set, set_params, "set a key"},
	{"kv.touch", ACCESS_WRITE, kv_touch, touch_params,
		"change a key's time to live, keeping its value"},
	{"kv.delete", ACCESS_WRITE, kv_delete, delete_params, "delete a key"},
	{"kv.flush", ACCESS_STATUS, kv_flush, flush_params,
		"wait until the current keys are as durable as a write would be"},
	{"kv.reach", ACCESS_READ, kv_reach, reach_params,
		"report which members have a key, and its propagation time"},
	{"kv.list", ACCESS_READ, kv_list, list_params,
		"list keys and values in key order, as a page or a stream"},
	{"kv.watch", ACCESS_READ, kv_watch, watch_params,
		"stream the current keys and values, then each change"},
	{"kv.unwatch", ACCESS_STATUS, kv_unwatch, unwatch_params,
		"cancel a watch on keys or members"},
	{"history.list", ACCESS_READ, history_list, history_list_params,
		"list the recorded changes of a key or prefix"},
	{"history.get", ACCESS_READ, history_get, history_get_params,
		"get the value of a key at a given version"},
	{"history.plan", ACCESS_WRITE, history_plan, history_plan_params,
		"list the conditional writes that would revert a key or prefix"},
	{"history.purge", ACCESS_ADMIN, history_purge, history_purge_params,
		"erase the history of a key or prefix on this node"},
	{"lock.acquire", ACCESS_WRITE, lock_acquire, acquire_params,
		"acquire a lock, which lasts as long as this connection"},
	{"lock.check", ACCESS_READ, lock_check, check_params,
		"report the remaining lease of a lock that this connection holds"},
	{"lock.release", ACCESS_WRITE, lock_release, release_params,
		"release a lock, once the voters have the writes made under it"},
	{"member.list", ACCESS_STATUS, member_list, members_params,
		"list the known members, including this node"},
	{"member.watch", ACCESS_STATUS, member_watch, none,
		"stream the current members, then each change"},
	{"member.join", ACCESS_ADMIN, member_join, join_params,
		"contact members at the given addresses"},
	{"member.forget", ACCESS_WRITE, member_forget, forget_params,
		"remove a dead or departed member on all nodes"},
	{"member.leave", ACCESS_ADMIN, member_leave, none,
		"leave the cluster and stop the daemon"},
	{"cluster.status", ACCESS_STATUS, cluster_status, none,
		"report the node's health, state and statistics"},
	{"cluster.bootstrap", ACCESS_ADMIN, cluster_bootstrap, none,
		"start a new cluster on an uninitialized node"},
	{"cluster.diff", ACCESS_READ, cluster_diff, diff_params,
		"stream the differences from another member's state"},
	{"cluster.wait", ACCESS_STATUS, cluster_wait, wait_params,
		"wait until all given conditions hold"},
	{"cluster.replicate", ACCESS_WRITE, cluster_replicate, replicate_params,
		"wait until a majority of the voters has this node's data on disk"},
	{"cluster.invite", ACCESS_ADMIN, cluster_invite, none,
		"create an invitation for another host; it contains the cluster keys"},
	{"cluster.accept", ACCESS_ADMIN, cluster_accept, accept_params,
		"accept an invitation; the daemon restarts to join that cluster"},
	{"cluster.cancel_accept", ACCESS_ADMIN, cluster_cancel_accept, none,
		"cancel a pending invitation and any unfinished import"},
	{"keys.list", ACCESS_ADMIN, keys_list, none,
		"list the cluster keys and which members use them"},
	{"keys.rotate", ACCESS_ADMIN, keys_rotate, none,
		"generate a new cluster key and distribute it to all members"},
	{"keys.add", ACCESS_ADMIN, keys_add, add_params,
		"stage a cluster key on this node only"},
	{"keys.use", ACCESS_ADMIN, keys_use, use_key_params,
		"make a staged cluster key the primary key"},
	{"keys.remove", ACCESS_ADMIN, keys_remove, which_key_params,
		"remove a cluster key from this node"},
	{"server.info", ACCESS_STATUS, server_info, none,
		"report the version, protocol, methods and limits"},
	{"server.metrics", ACCESS_STATUS, server_metrics, none,
		"report metrics in the Prometheus text format"},
	{"server.reload", ACCESS_ADMIN, server_reload, none,
		"reload the daemon's configuration and binary"},
	{"rpc.describe", ACCESS_STATUS, rpc_describe, none,
		"list the methods, with a JSON Schema for their parameters"},
	{0}
};
/* clang-format on */

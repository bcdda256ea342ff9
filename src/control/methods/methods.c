/* SPDX-License-Identifier: MIT */
#include "control/methods/methods.h"

#include "control/api/keys.h"
#include "control/api/settings.h"
#include "control/rpc/params.h"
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
	"facts of nodes that are not alive, too")
#define IF_VERSION PARAM(if_version, VERSION, OPTIONAL, 0, 0, \
	"only if the key is at this version")
#define DURABLE PARAM(durable, BOOLEAN, OPTIONAL, 0, 0, \
	"answer when it is on disk, not before")

#define PREFIX PARAM(prefix, PREFIX, OPTIONAL, 1, PREFIX_COUNT_MAX, \
	"keys that begin with this, or with one of these; all when not given")
#define FACT PARAM(fact, TEXT, OPTIONAL, 1, KEY_LEN_MAX, \
	"the facts of this name, @NODE/NAME, of all nodes")
#define KEYS_ONLY PARAM(keys_only, BOOLEAN, OPTIONAL, 0, 0, \
	"items have only `key`, `version` and `ephemeral`")

static const struct param none[] = {{0}};

static const struct param get_params[] = {KEY, ALL, {0}};

static const struct param set_params[] = {
	KEY,
	PARAM(value, TEXT, ONE_OF, 0, 0, "the value, as text"),
	PARAM(value_b64, BASE64, ONE_OF, 0, 0, "the value, any bytes"),
	PARAM(ttl_ms, INTEGER, OPTIONAL, 1, INTEGER_MAX,
		"how long the key lives; for ever when not given"),
	IF_VERSION,
	PARAM(if_absent, BOOLEAN, OPTIONAL, 0, 0, "only if there is no such key"),
	PARAM(ephemeral, BOOLEAN, OPTIONAL, 0, 0, "the key goes when this connection ends"),
	DURABLE,
	PARAM(wait, EXTENT, OPTIONAL, 0, 0,
		"ask other members first, and answer when so many have it"),
	PARAM(members, INTEGER, OPTIONAL, 1, INTEGER_MAX,
		"count the members as if there were so many; with wait"),
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, SETTLE_TIMEOUT_MS_MAX,
		"how long it may take, with wait; 5000 when not given"),
	{0}
};

static const struct param touch_params[] = {
	KEY,
	PARAM(ttl_ms, INTEGER, REQUIRED, 0, INTEGER_MAX,
		"how long the key lives from now on; 0: for ever"),
	IF_VERSION,
	DURABLE,
	{0}
};

static const struct param delete_params[] = {KEY, IF_VERSION, DURABLE, {0}};

static const struct param reach_params[] = {
	KEY,
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, REACH_TIMEOUT_MS_MAX,
		"how long to wait for all members to have it; 2000 when not given"),
	{0}
};

static const struct param list_params[] = {
	PREFIX,
	FACT,
	PARAM(after, TEXT, OPTIONAL, 0, KEY_LEN_MAX,
		"keys above this one: `next` of the page before"),
	PARAM(limit, INTEGER, OPTIONAL, 1, LIST_LIMIT_MAX,
		"most items; when not given 1000, or all in a stream"),
	PARAM(stream, BOOLEAN, OPTIONAL, 0, 0,
		"a notification kv.item for each item, then the result"),
	ALL,
	KEYS_ONLY,
	PARAM(value_max, INTEGER, OPTIONAL, 1, INTEGER_MAX,
		"longer values are cut to so many bytes, and the item has `cut`"),
	{0}
};

static const struct param watch_params[] = {
	PREFIX,
	FACT,
	ALL,
	KEYS_ONLY,
	PARAM(changes_only, BOOLEAN, OPTIONAL, 0, 0,
		"do not begin with the keys that exist"),
	{0}
};

static const struct param unwatch_params[] = {
	PARAM(id, ID, REQUIRED, 0, 0, "the id of the request that began the watch"),
	{0}
};

static const struct param members_params[] = {
	PARAM(state, STATE, OPTIONAL, 0, 0, "only members in this state"),
	{0}
};

static const struct param join_params[] = {
	PARAM(addresses, LIST, REQUIRED, 1, JOIN_COUNT_MAX,
		"addresses or names of members, HOST or HOST:PORT"),
	{0}
};

static const struct param forget_params[] = {
	PARAM(node, TEXT, REQUIRED, 1, NODE_NAME_LEN_MAX,
		"name or id of a member that is dead or has left"),
	{0}
};

static const struct param diff_params[] = {
	PARAM(node, TEXT, REQUIRED, 1, NODE_NAME_LEN_MAX, "name or id of another live member"),
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, DIFF_TIMEOUT_MS_MAX,
		"how long it may take; 10000 when not given"),
	{0}
};

static const struct param wait_params[] = {
	PARAM(synced, BOOLEAN, OPTIONAL, 0, 0,
		"until all is here that the others held at the start"),
	PARAM(converged, BOOLEAN, OPTIONAL, 0, 0,
		"until all live members have told the same state"),
	PARAM(members, INTEGER, OPTIONAL, 1, INTEGER_MAX,
		"until so many members are alive, this one too"),
	PARAM(key, TEXT, OPTIONAL, 1, KEY_LEN_MAX, "until there is this key"),
	PARAM(newer, VERSION, OPTIONAL, 0, 0, "and its version is above this one"),
	PARAM(gone, TEXT, OPTIONAL, 1, KEY_LEN_MAX, "until there is no such key"),
	PARAM(fact, TEXT, OPTIONAL, 1, KEY_LEN_MAX,
		"until all live members have this fact, given without \"@NODE/\""),
	PARAM(value, TEXT, OPTIONAL, 0, 0,
		"and the key or fact has this value, as text"),
	PARAM(value_b64, BASE64, OPTIONAL, 0, 0,
		"and the key or fact has this value, any bytes"),
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, WAIT_TIMEOUT_MS_MAX,
		"how long it may take; 30000 when not given"),
	{0}
};

static const struct param accept_params[] = {
	PARAM(invitation, TEXT, REQUIRED, 1, INVITATION_SIZE,
		"the line that cluster.invite gave on another host"),
	PARAM(merge, BOOLEAN, OPTIONAL, 0, 0,
		"a node without peers keeps its state, and the last writer wins"),
	PARAM(force, BOOLEAN, OPTIONAL, 0, 0,
		"a member of another cluster leaves it and discards its state"),
	PARAM(timeout_ms, INTEGER, OPTIONAL, 1, WAIT_TIMEOUT_MS_MAX,
		"how long it may take; 25000 when not given"),
	{0}
};

static const struct param add_params[] = {
	PARAM(key, TEXT, REQUIRED, 1, INVITATION_SIZE,
		"a line as in a key file: a number and 32 bytes of base64"),
	{0}
};

static const struct param use_key_params[] = {
	PARAM(key, TEXT, REQUIRED, 1, KEY_LEN_MAX, "the number of a key, or its name"),
	PARAM(exclusive, BOOLEAN, OPTIONAL, 0, 0, "remove all other keys from this node"),
	{0}
};

static const struct param which_key_params[] = {
	PARAM(key, TEXT, REQUIRED, 1, KEY_LEN_MAX, "the number of a key, or its name"),
	{0}
};

const struct method method_table[] = {
	{"kv.get", ACCESS_READ, kv_get, get_params, "the value of a key"},
	{"kv.set", ACCESS_WRITE, kv_set, set_params, "sets a key"},
	{"kv.touch", ACCESS_WRITE, kv_touch, touch_params,
		"gives a key another time to live, with the value it has"},
	{"kv.delete", ACCESS_WRITE, kv_delete, delete_params, "deletes a key"},
	{"kv.reach", ACCESS_READ, kv_reach, reach_params,
		"which members have a key, and how long it took to get there"},
	{"kv.list", ACCESS_READ, kv_list, list_params,
		"keys and values in key order, a page or a stream of all"},
	{"kv.watch", ACCESS_READ, kv_watch, watch_params,
		"tells keys and values, and from then on each change"},
	{"kv.unwatch", ACCESS_STATUS, kv_unwatch, unwatch_params,
		"ends a watch of keys or members"},
	{"member.list", ACCESS_STATUS, member_list, members_params,
		"the members this node knows, itself too"},
	{"member.watch", ACCESS_STATUS, member_watch, none,
		"tells the members, and from then on each change"},
	{"member.join", ACCESS_ADMIN, member_join, join_params,
		"tries to reach members at these addresses"},
	{"member.forget", ACCESS_WRITE, member_forget, forget_params,
		"forgets a member that is gone, on all nodes"},
	{"member.leave", ACCESS_ADMIN, member_leave, none,
		"leaves the cluster and stops the daemon"},
	{"cluster.status", ACCESS_STATUS, cluster_status, none,
		"the node, its state, and all it counts"},
	{"cluster.bootstrap", ACCESS_ADMIN, cluster_bootstrap, none,
		"starts a new cluster on an uninitialized node"},
	{"cluster.diff", ACCESS_READ, cluster_diff, diff_params,
		"what another member holds otherwise, as a stream"},
	{"cluster.wait", ACCESS_STATUS, cluster_wait, wait_params,
		"answers when all that is asked for is true"},
	{"cluster.invite", ACCESS_ADMIN, cluster_invite, none,
		"a line with all that another host needs to join, the keys too"},
	{"cluster.accept", ACCESS_ADMIN, cluster_accept, accept_params,
		"has the daemon join another cluster, for which it starts again"},
	{"cluster.cancel_accept", ACCESS_ADMIN, cluster_cancel_accept, none,
		"stops trying an invitation, and ends an unfinished import"},
	{"keys.list", ACCESS_ADMIN, keys_list, none,
		"the keys that the traffic is sealed with, and who has which"},
	{"keys.rotate", ACCESS_ADMIN, keys_rotate, none,
		"makes a new key, which members bring to each other"},
	{"keys.add", ACCESS_ADMIN, keys_add, add_params,
		"adds a key on this node alone, to be used later"},
	{"keys.use", ACCESS_ADMIN, keys_use, use_key_params,
		"seals with a key that was added"},
	{"keys.remove", ACCESS_ADMIN, keys_remove, which_key_params,
		"removes a key from this node"},
	{"server.info", ACCESS_STATUS, server_info, none,
		"version, protocol, methods and limits"},
	{"server.metrics", ACCESS_STATUS, server_metrics, none,
		"what cluster.status counts, in the text format of Prometheus"},
	{"server.reload", ACCESS_ADMIN, server_reload, none,
		"has the daemon take over a changed configuration or a new program"},
	{"rpc.describe", ACCESS_STATUS, rpc_describe, none,
		"the methods with a JSON Schema of their params"},
	{0}
};
/* clang-format on */

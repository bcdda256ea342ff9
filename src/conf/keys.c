/* SPDX-License-Identifier: MIT */
#include "conf/keys.h"

#include <assert.h>
#include <stdcountof.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/address.h"
#include "base/edit_distance.h"
#include "base/endpoint.h"
#include "conf/conf.h"
#include "control/api/settings.h"
#include "gossip/settings.h"

/* The offset of a field. It only compiles if the field has the C type of the key. */
#define FIELD(member, ctype)            \
	offsetof(struct conf, member) + \
		0 * sizeof(_Generic(((struct conf *)NULL)->member, ctype: 1))
#define TEXT(member) CONF_TEXT, FIELD(member, const char *)
#define NAME(member) CONF_NAME, FIELD(settings.member, const char *)
#define ADDRESS(member) CONF_ADDRESS, FIELD(member, struct address)
#define ENDPOINT(member) CONF_ENDPOINT, FIELD(member, struct endpoint)
#define SEEDS(member) CONF_SEEDS, FIELD(member, struct conf_seeds)
#define RULES(member) CONF_RULES, FIELD(member, struct control_rules)
#define PREFIXES(member) CONF_PREFIXES, FIELD(member, struct conf_prefixes)
#define WORD(member, ctype) CONF_WORD, FIELD(member, ctype)
#define COUNT(member) CONF_COUNT, FIELD(member, size_t)
#define SIZE(member) CONF_SIZE, FIELD(member, size_t)
#define LARGE_SIZE(member) CONF_LARGE_SIZE, FIELD(member, uint64_t)
#define DURATION(member) CONF_DURATION_US, FIELD(member##_us, uint64_t)
#define LONG_DURATION(member) CONF_DURATION_MS, FIELD(member##_ms, uint64_t)

/* clang-format off */

/* name, type and field, default, min, max */
const struct conf_key conf_keys[] = {
	{"node.name", NAME(name), "", "0", "64"},
	{"node.bind", ENDPOINT(node.bind), "[::]:7117", NULL, NULL},
	{"node.advertise", ADDRESS(settings.address), "", NULL, NULL},
	{"node.zone", NAME(zone), "", "0", "64"},
	{"node.voter", WORD(settings.voter_role, enum voter_role), "auto", "auto, permanent, never", NULL},

	{"cluster.name", NAME(cluster), "default", "1", "64"},
	{"cluster.join", SEEDS(cluster.join), "", NULL, NULL},
	{"cluster.join_interval", DURATION(settings.join_interval), "2s", "100ms", "1h"},
	{"cluster.rejoin_interval", DURATION(settings.rejoin_interval), "30s", "100ms", "1d"},

	/* The longest path of a Unix socket has 107 bytes. */
	{"control.socket", TEXT(control.path), RUMORD_RUN_DIR "/control.sock", "1", "107"},
	{"control.read_only_socket", TEXT(control.read_only_path), RUMORD_RUN_DIR "/ro.sock", "0", "107"},
	{"control.rules", RULES(control.rules), "", NULL, NULL},
	{"control.audit", WORD(control.audits, int), "false", "false, true", NULL},
	{"control.connection_count_max", COUNT(control.connection_count_max), "4096", "8", "65536"},
	{"control.ephemeral_count_max", COUNT(control.ephemeral_count_max), "1024", "0", "65536"},
	{"control.line_size_max", SIZE(control.line_size_max), "2MiB", "4KiB", "64MiB"},
	{"control.pending_count_max", COUNT(control.pending_count_max), "64", "1", "65536"},

	{"security.key_file", TEXT(security.key_file), "", "0", "1024"},
	{"security.key_file_permissions", WORD(security.key_file_permissions, int), "strict", "strict, relaxed", NULL},
	{"security.insecure", WORD(security.insecure, int), "false", "false, true", NULL},

	{"storage.path", TEXT(storage.path), RUMORD_STATE_DIR, "1", "1024"},
	{"storage.sync", WORD(storage.sync, int), "always", "always, interval, never", NULL},
	{"storage.interval", DURATION(storage.interval), "1s", "10ms", "1min"},

	{"history.enabled", WORD(history.enabled, int), "true", "false, true", NULL},
	{"history.version_count_max", COUNT(history.version_count_max), "10", "2", "1000"},
	{"history.age_max", LONG_DURATION(history.age_max), "30d", "1s", "3650d"},
	{"history.size_max", LARGE_SIZE(history.size_max), "64MiB", "2MiB", "1GiB"},
	{"history.exclude", PREFIXES(history.exclude), "", NULL, NULL},
	{"history.access", WORD(control.history_needs_write, int), "write", "read, write", NULL},

	{"log.level", WORD(log.level, int), "info", "error, warning, notice, info, debug", NULL},

	{"gossip.strategy", WORD(settings.strategy, enum strategy), "plumtree", "plumtree, push, push-pull, pull", NULL},
	{"gossip.gossip_interval", DURATION(settings.gossip_interval), "200ms", "1ms", "1h"},
	{"gossip.fanout", COUNT(settings.fanout), "3", "1", "64"},
	{"gossip.retransmit_factor", COUNT(settings.retransmit_factor), "4", "1", "100"},
	{"gossip.feedback", COUNT(settings.feedback), "0", "0", "16"},
	{"gossip.packet_size_max", SIZE(settings.packet_size_max), "1200", "512", "1452"},
	{"gossip.byte_budget", SIZE(settings.byte_budget), "0", "0", "1GiB"},
	{"gossip.forward_interval", DURATION(settings.forward_interval), "5ms", "1ms", "1s"},
	{"gossip.ihave_interval", DURATION(settings.ihave_interval), "5ms", "1ms", "1s"},
	{"gossip.graft_timeout", DURATION(settings.graft_timeout), "5ms", "1ms", "10s"},
	{"gossip.neighbour_rings", COUNT(settings.neighbour_rings), "3", "1", "3"},
	{"gossip.direct_count_max", COUNT(settings.direct_count_max), "32", "1", "64"},
	{"gossip.repair_interval", DURATION(settings.repair_interval), "200ms", "10ms", "1h"},

	{"failure.probe_interval", DURATION(settings.probe_interval), "1s", "20ms", "10min"},
	{"failure.probe_timeout", DURATION(settings.probe_timeout), "500ms", "1ms", "10min"},
	{"failure.probe_timeout_min", DURATION(settings.probe_timeout_min), "50ms", "1ms", "10min"},
	{"failure.indirect_count", COUNT(settings.indirect_count), "3", "0", "16"},
	{"failure.probe_attempts", COUNT(settings.probe_attempts), "5", "1", "64"},
	{"failure.verifier_count", COUNT(settings.verifier_count), "8", "0", "64"},
	{"failure.suspicion_min", DURATION(settings.suspicion_min), "1s", "1ms", "10min"},
	{"failure.suspicion_max_factor", COUNT(settings.suspicion_max_factor), "6", "1", "100"},
	{"failure.health_max", COUNT(settings.health_max), "8", "0", "64"},
	{"failure.forget_after", LONG_DURATION(settings.forget_after), "3d", "1s", "90d"},

	{"limits.key_size_max", SIZE(settings.key_size_max), "512", "16", "512"},
	{"limits.value_size_max", SIZE(settings.value_size_max), "1MiB", "64", "1MiB"},
	{"limits.state_size_max", LARGE_SIZE(settings.state_size_max), "1GiB", "1MiB", "1TiB"},
	{"limits.member_count_max", COUNT(settings.member_count_max), "16384", "2", "65536"},
	{"limits.write_rate_max", COUNT(settings.write_rate_max), "0", "0", "10000000"},
	{"limits.stream_count_max", COUNT(settings.stream_count_max), "64", "2", "4096"},
	{"limits.fetch_count_max", COUNT(settings.fetch_count_max), "4", "1", "64"},
	{0},
};

/* clang-format on */

static_assert(countof(conf_keys) <= CONF_KEY_COUNT_MAX,
	"a struct conf has room for the source of each key");

/* Settings that the guides of 0.7 recommend, and that no longer exist. As unknown ones
 * they would fail the reload of an upgrade. */
static const char *const removed_keys[] = {
	"cluster.bootstrap",
	"limits.tombstone_life",
	"security.legacy",
};

const struct conf_key *
conf_key_find(const char *name)
{
	for (const struct conf_key *key = conf_keys; key->name != NULL; key++)
		if (strcmp(key->name, name) == 0)
			return key;
	return NULL;
}

bool
conf_key_is_list(const struct conf_key *key)
{
	return key->type == CONF_SEEDS || key->type == CONF_RULES ||
	       key->type == CONF_PREFIXES;
}

bool
conf_key_was_removed(const char *name)
{
	for (size_t i = 0; i < countof(removed_keys); i++)
		if (strcmp(removed_keys[i], name) == 0)
			return true;
	return false;
}

/* --- "did you mean" --- */

/* Returns whether so few typing errors are likely in a name of this length. */
static bool
is_slip(const char *typed, size_t distance)
{
	return distance <= strlen(typed) / 4 + 1;
}

static const char *
without_section(const char *name)
{
	const char *dot = strchr(name, '.');

	return dot != NULL ? dot + 1 : name;
}

const struct conf_key *
conf_key_nearest(const char *name)
{
	const char *last = without_section(name);
	const struct conf_key *best = NULL;
	size_t best_last = SIZE_MAX;
	size_t best_whole = SIZE_MAX;

	for (const struct conf_key *key = conf_keys; key->name != NULL; key++) {
		size_t whole = edit_distance(name, key->name);
		size_t distance = edit_distance(last, without_section(key->name));

		if (is_slip(last, distance) &&
			(distance < best_last ||
				(distance == best_last && whole < best_whole))) {
			best = key;
			best_last = distance;
			best_whole = whole;
		}
	}
	return best;
}

void
conf_section_nearest(const char *name, char nearest[CONF_SECTION_SIZE])
{
	size_t best = SIZE_MAX;

	nearest[0] = '\0';
	for (const struct conf_key *key = conf_keys; key->name != NULL; key++) {
		char section[CONF_SECTION_SIZE];
		size_t distance;

		snprintf(section, sizeof(section), "%.*s", (int)strcspn(key->name, "."),
			key->name);
		distance = edit_distance(name, section);
		if (is_slip(name, distance) && distance < best) {
			memcpy(nearest, section, sizeof(section));
			best = distance;
		}
	}
}

/* SPDX-License-Identifier: MIT */
#include "control/health/verdict.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/now.h"
#include "base/timestamp.h"
#include "base/units.h"
#include "control/api/settings.h"
#include "control/health/figures.h"
#include "control/health/quorum.h"
#include "control/health/readiness.h"
#include "control/health/reason.h"
#include "gossip/types.h"

/* A node younger than this may still find others. */
#define YOUNG_US (1 * SECOND_US)

/* A stray packet is reported for this long. */
#define LATELY_US (60 * SECOND_US)

/* A reboot of the voters or a partition should be over by then. */
#define QUORUM_LOST_MS (10 * SECOND_MS)

/* The share of a limit that counts as nearly full. */
#define NEARLY_FULL 0.95

/* How many values of cluster.join are named. */
#define SEED_NAMED_MAX 3

/* The event loop is slow when it takes longer than this to look at its sockets. */
#define HELD_UP_US (500 * MS_US)

/* The local health gets as bad as this when probe after probe fails. A lower one comes
 * and goes under load. */
#define POOR_HEALTH 3

/* Timestamps may lead the clocks by this much. A voter's restart can add a second. */
#define STAMP_LEAD_MS (5 * SECOND_MS)

/* --- sentences --- */

/* Adds to the sentence of a reason. A reason holds as soon as it has a sentence. */
__attribute__((format(printf, 3, 4))) static void
say(struct verdict *verdict, enum reason reason, const char *format, ...)
{
	char *text = verdict->texts[reason];
	size_t len = strlen(text);
	va_list args;

	va_start(args, format);
	vsnprintf(text + len, REASON_TEXT_SIZE - len, format, args);
	va_end(args);
}

static void
say_member(struct verdict *verdict, enum reason reason, const struct member_view *view)
{
	char address[ADDRESS_TEXT_SIZE];
	char time[UNITS_TEXT_SIZE];

	say(verdict, reason, "%s", view->name);
	if (reason == REASON_DEAD_MEMBERS)
		say(verdict, reason, " (for %s)",
			units_round_duration(view->gone_ms, time));
	else if (reason == REASON_DISAGREEMENT)
		say(verdict, reason, " (for %s)",
			units_round_duration(view->differs_us / MS_US, time));
	else if (reason == REASON_INDIRECT)
		say(verdict, reason, " (via %s)", view->via);
	else if (reason != REASON_SUSPECTS)
		say(verdict, reason, " at %s", address_format(&view->address, address));
}

/* "web1, web2, web3 and 4 more" between two texts, or nothing if there is none. */
static void
say_group(struct verdict *verdict, const struct figures *figures, enum reason reason,
	const char *before, const char *after)
{
	const struct group *group = &figures->groups[reason];
	size_t named = group_named_count(group);

	if (group->count == 0)
		return;
	say(verdict, reason, "%s", before);
	for (size_t i = 0; i < named; i++) {
		if (i != 0)
			say(verdict, reason, "%s",
				i + 1 == group->count ? " and " : ", ");
		say_member(verdict, reason, &group->named[i]);
	}
	if (group->count > named)
		say(verdict, reason, " and %zu more", group->count - named);
	say(verdict, reason, "%s", after);
}

static bool
is_nearly(uint64_t used, uint64_t max)
{
	return max != 0 && (double)used >= NEARLY_FULL * (double)max;
}

/* --- this node among the others --- */

static bool
is_without_others(const struct status *status)
{
	return status->members[MEMBER_ALIVE] + status->members[MEMBER_SUSPECT] <= 1;
}

static bool
is_recent(const struct figures *figures, const struct stray *stray)
{
	return stray->at_us != 0 && figures->now.mono_us - stray->at_us < LATELY_US;
}

/* A host that has lost its state cannot tell whether the cluster has removed its key,
 * unless it has just generated that key. */
static bool
is_new_host(const struct figures *figures)
{
	return figures->control.host.keys.has_new_key && !figures->status.initialized &&
	       figures->lost_count == 0;
}

/* Only a host that has never been a member is pointed to an invitation. Any other one
 * may have been locked out on purpose, or may be the healthy side. Accepting one needs
 * a state directory. */
static void
judge_other_key(struct verdict *verdict, const struct figures *figures,
	const char *from, bool is_alone)
{
	char *text = verdict->texts[is_alone ? REASON_KEY : REASON_OTHER_KEY];

	if (figures->strain.other_key_was_removed)
		snprintf(text, REASON_TEXT_SIZE, "%s " KEY_ADVICE_REMOVED, from);
	else if (!is_alone || !is_new_host(figures) || figures->disk.path == NULL)
		snprintf(text, REASON_TEXT_SIZE, "%s " KEY_ADVICE_FOREIGN, from);
	else
		snprintf(text, REASON_TEXT_SIZE,
			"%s has a different cluster key or cluster.name, or needs an "
			"upgrade from 0.3 or older; its address is not authenticated; "
			"if this host is new, run this on a verified member: rumor "
			"invite | ssh %s sudo rumor accept",
			from, figures->status.name);
}

/* `is_alone` means that this node expects peers and reaches none. */
static void
judge_keys(struct verdict *verdict, const struct figures *figures, bool is_alone)
{
	const struct strain *strain = &figures->strain;
	bool has_other_key = is_recent(figures, &strain->other_key);
	char from[ADDRESS_TEXT_SIZE];

	address_format_host(
		has_other_key ? &strain->other_key.from : &strain->open.from, from);
	if (strain->is_insecure)
		snprintf(verdict->texts[REASON_INSECURE], REASON_TEXT_SIZE,
			"anyone who can reach this host can read and change all data "
			"(security.insecure = true)");
	if (strain->is_insecure && has_other_key)
		snprintf(verdict->texts[REASON_OTHER_KEY], REASON_TEXT_SIZE,
			"%s encrypts its traffic and cannot communicate with this "
			"host: set security.insecure to the same value on both",
			from);
	else if (has_other_key)
		judge_other_key(verdict, figures, from, is_alone);
	else if (!strain->is_insecure && is_recent(figures, &strain->open))
		snprintf(verdict->texts[is_alone ? REASON_KEY : REASON_OTHER_KEY],
			REASON_TEXT_SIZE,
			"%s does not encrypt its traffic and cannot communicate with "
			"this host: remove security.insecure there, or upgrade it if "
			"it runs rumord 0.1",
			from);
}

/* A node without seeds that has never known others is alone by choice, and so is one
 * whose peers have left or were forgotten. */
static bool
is_alone(const struct figures *figures)
{
	const struct status *status = &figures->status;
	/* A host that was there at the bootstrap has joined nothing, but has seen
	 * others vote. */
	bool has_never_joined = status->stale && !status->has_joined &&
				!figures->quorum.view.has_changed &&
				figures->lost_count == 0;

	return is_without_others(status) && status->up_us >= YOUNG_US &&
	       !status->leaving &&
	       (figures->groups[REASON_DEAD_MEMBERS].count > 0 || has_never_joined ||
		       (!status->synced && status->sync_state != SYNC_NO_CLUSTER));
}

/* Returns the last traffic that was refused for its version, or NULL if it has ended.
 */
static const struct stray *
find_refused(const struct figures *figures)
{
	if (is_recent(figures, &figures->strain.legacy))
		return &figures->strain.legacy;
	return is_recent(figures, &figures->status.outdated) ? &figures->status.outdated
							     : NULL;
}

static bool
misses_someone(const struct figures *figures)
{
	const struct quorum_view *view = &figures->quorum.view;

	return is_alone(figures) || figures->groups[REASON_DEAD_MEMBERS].count > 0 ||
	       view->present_count < view->voter_count;
}

/* A refused daemon looks dead, but it may run, with a quorum of its own. Forgetting it
 * would start a second cluster, so no other reason advises that beside this one. */
static void
judge_too_old(struct verdict *verdict, const struct figures *figures)
{
	const enum reason reason = REASON_TOO_OLD;
	const struct stray *refused = find_refused(figures);
	char from[ADDRESS_TEXT_SIZE];

	/* An absent voter or member may be the sender, although no record says so. */
	if (figures->groups[reason].count == 0) {
		if (refused != NULL)
			say(verdict,
				misses_someone(figures) ? reason : REASON_OTHER_VERSION,
				"dropping packets from %s, whose rumord is too old or "
				"has another protocol: upgrade the older host",
				address_format(&refused->from, from));
		return;
	}
	say_group(verdict, figures, reason, "rumord is too old on ",
		", and is refused: upgrade it there");
	if (refused == NULL)
		say(verdict, reason,
			"; only if that host is off for good, run: rumor forget %sNODE",
			figures->quorum.is_available ? "" : "--force ");
}

static void
judge_alone(struct verdict *verdict, const struct figures *figures)
{
	const struct status *status = &figures->status;
	const struct strain *strain = &figures->strain;
	size_t count = strain->seed_count;

	if (!is_alone(figures) || verdict->texts[REASON_KEY][0] != '\0' ||
		verdict->texts[REASON_TOO_OLD][0] != '\0')
		return;
	say(verdict, REASON_ALONE, "no other node responds");
	if (!address_is_none(&status->busy_seed)) {
		char address[ADDRESS_TEXT_SIZE];

		say(verdict, REASON_ALONE,
			", but %s accepted a connection: its daemon was probably "
			"overloaded or stopped",
			address_format(&status->busy_seed, address));
		return;
	}
	/* The configuration has worked before. */
	if (status->synced && figures->groups[REASON_DEAD_MEMBERS].count > 0) {
		say(verdict, REASON_ALONE,
			"%s: check the network, and that rumord runs on the others; if "
			"they are gone permanently, see rumor help forget",
			figures->quorum.is_available ? "" : ", so there is no quorum");
		return;
	}
	for (size_t i = 0; i < count && i < SEED_NAMED_MAX; i++)
		say(verdict, REASON_ALONE, "%s%s%s",
			i == 0 ? "; seeds in cluster.join: " : ", ", strain->seeds[i],
			strain->seeds_unknown[i] ? " (unresolved)" : "");
	if (count > SEED_NAMED_MAX)
		say(verdict, REASON_ALONE, " and %zu more", count - SEED_NAMED_MAX);
	say(verdict, REASON_ALONE,
		"; check that the network is up, that rumord is running on the other "
		"hosts with cluster.name = %s%s, and that its port is open for UDP and "
		"TCP",
		status->cluster,
		strain->is_insecure ? " and security.insecure = true" : "");
}

static void
say_lost_peers(
	struct verdict *verdict, const struct figures *figures, enum reason reason)
{
	char address[ADDRESS_TEXT_SIZE];

	for (size_t i = 0; i < figures->lost_count && i < GROUP_NAMED_MAX; i++)
		say(verdict, reason, "%s%s at %s",
			i == 0 ? "; remembered peers: " : ", ", figures->lost[i].name,
			address_format(&figures->lost[i].address, address));
	if (figures->lost_count > GROUP_NAMED_MAX)
		say(verdict, reason, " and %zu more",
			figures->lost_count - GROUP_NAMED_MAX);
}

static void
judge_not_synced(struct verdict *verdict, const struct figures *figures)
{
	const struct status *status = &figures->status;
	uint64_t since_ms = figures->disk.stale_since_ms;
	char time[UNITS_TEXT_SIZE];
	char why[READINESS_TEXT_SIZE];

	if (status->synced)
		return;
	if (readiness_is_blocked(status) &&
		(status->up_us >= YOUNG_US || status->sync_state == SYNC_NO_CLUSTER)) {
		say(verdict, REASON_UNINITIALIZED, "%s",
			readiness_explain(status, why));
		say_lost_peers(verdict, figures, REASON_UNINITIALIZED);
		say(verdict, REASON_NOT_SYNCED,
			"reads, writes, watches and locks wait for the first sync");
		return;
	}
	say(verdict, REASON_NOT_SYNCED, "%s", readiness_explain(status, why));
	if (status->initialized && since_ms != 0 && since_ms < figures->now.wall_ms)
		say(verdict, REASON_NOT_SYNCED, "; its stored data is %s old",
			units_round_duration(figures->now.wall_ms - since_ms, time));
}

static void
judge_stale(struct verdict *verdict, const struct figures *figures)
{
	if (!figures->status.stale || figures->status.leaving)
		return;
	say(verdict, REASON_STALE, "the data may be stale because no %s responds",
		figures->lost_count == 0 ? "seed in cluster.join" : "peer");
	say_lost_peers(verdict, figures, REASON_STALE);
}

static void
judge_presence(struct verdict *verdict, const struct figures *figures)
{
	if (figures->status.leaving)
		say(verdict, REASON_LEAVING, "this node is leaving the cluster");
	if (figures->strain.absent[0] != '\0')
		say(verdict, REASON_NO_ADDRESS,
			"%s (node.bind) is not available on this host, so no other "
			"node is reachable: check that the interface is up and the "
			"address is correct",
			figures->strain.absent);
	if (figures->status.is_unasked)
		say(verdict, REASON_UNASKED,
			"other nodes respond, but none sends requests to this one: "
			"either they have reached their member limit (see their rumor "
			"status), or a firewall blocks inbound traffic");
	judge_too_old(verdict, figures);
	judge_keys(verdict, figures, is_alone(figures));
	judge_alone(verdict, figures);
	judge_not_synced(verdict, figures);
	judge_stale(verdict, figures);
}

/* --- the others --- */

/* The command refuses without a quorum. --force is risky, so it is advised only if
 * hosts are what the quorum lacks. Returns whether there is a command. */
static bool
advise_forget(struct verdict *verdict, const struct figures *figures)
{
	const enum reason reason = REASON_DEAD_MEMBERS;
	const struct quorum_view *view = &figures->quorum.view;

	if (figures->quorum.is_available) {
		say(verdict, reason, "if it is gone permanently, run: rumor forget");
		return true;
	}
	if (!figures->status.synced || view->voter_count == 0 ||
		view->present_count >= view->needed_count) {
		say(verdict, reason,
			"if it is gone permanently, first restore the quorum");
		return false;
	}
	say(verdict, reason,
		"there is no quorum, so a lock can get two holders unless the host "
		"is off for good; only then run: rumor forget --force");
	return true;
}

static void
judge_dead(struct verdict *verdict, const struct figures *figures)
{
	const enum reason reason = REASON_DEAD_MEMBERS;
	const struct group *dead = &figures->groups[reason];

	if (dead->count == 0)
		return;
	say_group(verdict, figures, reason, "no response from ", ": ");
	if (verdict->texts[REASON_TOO_OLD][0] != '\0') {
		say(verdict, reason, "first upgrade the hosts that are too old");
		return;
	}
	say(verdict, reason, "check that the host is up and rumord is running; ");
	if (!advise_forget(verdict, figures))
		return;
	if (dead->count > GROUP_NAMED_MAX) {
		say(verdict, reason, " NODE...; rumor members --state dead lists them");
		return;
	}
	for (size_t i = 0; i < dead->count; i++)
		say(verdict, reason, " %s", dead->named[i].name);
}

/* Two hosts cannot tell which of them loses the packets. */
static void
judge_loss(struct verdict *verdict, const struct figures *figures)
{
	const size_t *members = figures->status.members;

	if (members[MEMBER_ALIVE] + members[MEMBER_SUSPECT] <= 2 &&
		figures->groups[REASON_PACKET_LOSS].count > 0)
		say(verdict, REASON_PACKET_LOSS,
			"heavy packet loss between this host and %s, which slows "
			"locks and writes; either end may be at fault: check the "
			"network and the load of both",
			figures->live_peer != NULL ? figures->live_peer
						   : "its last peer");
	else
		say_group(verdict, figures, REASON_PACKET_LOSS, "heavy packet loss on ",
			", whose keys and services stay visible but may be slow: check "
			"the network and the load there, or run rumor service disable "
			"--all --node NODE");
}

static void
judge_members(struct verdict *verdict, const struct figures *figures)
{
	const struct group *different = &figures->groups[REASON_DISAGREEMENT];

	judge_dead(verdict, figures);
	say_group(verdict, figures, REASON_NO_UDP, "TCP works but no UDP arrives from ",
		", so writes are delayed: open the UDP port on both sides");
	say_group(verdict, figures, REASON_NO_TCP, "UDP works but TCP does not reach ",
		", so large values are not replicated: open the TCP port on both "
		"sides; if it is open, look for packet loss");
	say_group(verdict, figures, REASON_MEMBER_DISK,
		"the disk is full or failing on ",
		", which can neither save changes nor vote: free up space or repair "
		"the disk; rumor status there shows the error");
	judge_loss(verdict, figures);
	say_group(verdict, figures, REASON_DISAGREEMENT,
		"the state differs from that of ", ", and repair has not fixed it: ");
	/* A comparison needs a stream. */
	if (different->count != 0 && figures->groups[REASON_NO_TCP].count != 0)
		say(verdict, REASON_DISAGREEMENT, "first make TCP work");
	else if (different->count != 0)
		say(verdict, REASON_DISAGREEMENT, "rumor diff %s lists the differences",
			different->named[0].name);
	say_group(verdict, figures, REASON_SAME_NAME,
		"several live members share a name and cannot write facts: ",
		"; give each a unique node.name");
	say_group(verdict, figures, REASON_SUSPECTS, "no recent response from ",
		"; a suspect is declared dead unless it responds within seconds");
	say_group(verdict, figures, REASON_INDIRECT,
		"reached only indirectly: ", "; rumor members shows the relays");
}

_Static_assert(QUORUM_TEXT_SIZE <= REASON_TEXT_SIZE, "a reason has room for the text");

static void
judge_quorum(struct verdict *verdict, const struct figures *figures)
{
	const struct status *status = &figures->status;
	struct quorum_report report = figures->quorum;
	const struct quorum_report *quorum = &report;
	enum reason loss = quorum->view.lost_ms >= QUORUM_LOST_MS ||
					   quorum->is_stalled ||
					   quorum->view.voter_count == 0
				   ? REASON_LOST_QUORUM
				   : REASON_NO_QUORUM;

	/* Refused traffic can reveal an old daemon that has no member record. */
	report.has_too_old = verdict->texts[REASON_TOO_OLD][0] != '\0';
	/* A lost quorum is the better explanation. */
	if (quorum->is_available || !status->synced)
		quorum_explain_stall(quorum, verdict->texts[REASON_QUORUM_STALLED]);
	if (!status->synced || status->leaving || status->up_us < YOUNG_US)
		return;
	quorum_explain_loss(quorum, verdict->texts[loss]);
	quorum_explain_absence(quorum, verdict->texts[REASON_ABSENT_VOTER]);
	quorum_explain_risk(quorum, verdict->texts[REASON_QUORUM_AT_RISK]);
}

static void
judge_strays(struct verdict *verdict, const struct figures *figures)
{
	const struct status *status = &figures->status;
	char address[ADDRESS_TEXT_SIZE];

	if (is_recent(figures, &status->foreign))
		say(verdict, REASON_OTHER_CLUSTER,
			"dropping packets from %s, which is in another cluster; if it "
			"belongs to this one, set cluster.name = %s there",
			address_format(&status->foreign.from, address),
			status->cluster);
}

/* --- limits --- */

static void
judge_state(struct verdict *verdict, const struct status *status)
{
	char size[UNITS_TEXT_SIZE];
	char max[UNITS_TEXT_SIZE];

	if (is_nearly(status->state_size, status->state_size_max))
		say(verdict, REASON_STATE_FULL,
			"keys and values use %s of the %s limit, above which only "
			"deletes work, and locks and ephemeral keys until they "
			"use 1/16 of it: delete keys, or raise "
			"limits.state_size_max on all hosts",
			units_round_size(status->state_size, size),
			units_round_size(status->state_size_max, max));
	if (status->tombstones_left_out != 0)
		say(verdict, REASON_TOMBSTONES,
			"%" PRIu64 " tombstones were discarded early for lack of "
			"space, so a host that was offline may restore "
			"deleted keys: raise limits.state_size_max",
			status->tombstones_left_out);
	if (status->left_out_count == 0)
		return;
	say(verdict, REASON_MEMBERS_FULL, "cannot admit %s", status->left_out);
	if (status->left_out_count > 1)
		say(verdict, REASON_MEMBERS_FULL, " and %zu more",
			status->left_out_count - 1);
	say(verdict, REASON_MEMBERS_FULL,
		", because %zu members are already alive: raise "
		"limits.member_count_max on all hosts",
		status->member_count_max);
}

/* --- this host --- */

static void
judge_resources(struct verdict *verdict, const struct figures *figures)
{
	const struct strain *strain = &figures->strain;
	char used[UNITS_TEXT_SIZE];
	char max[UNITS_TEXT_SIZE];

	if (is_nearly(strain->memory_used, strain->memory_max))
		say(verdict, REASON_MEMORY,
			"using %s of the %s memory limit, above which rumord is "
			"throttled or killed: raise the limit, or delete keys",
			units_round_size(strain->memory_used, used),
			units_round_size(strain->memory_max, max));
	if (figures->disk.failing)
		say(verdict, REASON_DISK,
			"cannot write to disk, so changes are kept only in memory and "
			"this host loses them on restart: %s",
			figures->disk.reason);
	if (strain->missing_file != NULL)
		say(verdict, REASON_MISSING_FILE, "%s", strain->missing_file);
	if (figures->history.is_failing)
		say(verdict, REASON_HISTORY,
			"changes are not being recorded, so this host cannot revert "
			"them: %s",
			figures->history.message);
	if (strain->log_dropped != 0)
		say(verdict, REASON_LOG,
			"%" PRIu64
			" log lines were dropped because the log reader is too slow",
			strain->log_dropped);
	if (figures->invited_by != NULL)
		say(verdict, REASON_INVITATION,
			"this host will join the cluster at %.200s when it responds; "
			"to prevent that, run rumor accept --cancel",
			figures->invited_by);
}

/* Restricted users see the status too, so it does not quote the rules: that would show
 * them which keys are unprotected. */
static void
judge_rules(struct verdict *verdict, const struct figures *figures, enum reason reason)
{
	const struct control_rules *rules = &figures->control.settings.rules;
	bool denies = reason == REASON_IGNORED_DENIAL;
	size_t count = 0;

	for (size_t i = 0; i < rules->count; i++) {
		const struct control_rule *rule = &rules->items[i];

		count += rule->denies == denies && rule->whom != RULE_FOR_ALL &&
			 rule->id == RULE_ID_NONE && !rule->is_builtin;
	}
	if (count == 0)
		return;
	say(verdict, reason,
		"control.rules has %zu %s%s %s, for a user or group that "
		"was unknown when the rules were loaded: create it or correct the name "
		"(see the log), then %s",
		count, denies ? "denial" : "grant", count > 1 ? "s" : "",
		denies ? "applied to all users" : "without effect",
		figures->disk.path != NULL ? "run rumor reload" : "restart rumord");
}

/* The local health follows from probes, so it means nothing without other members. */
static void
judge_time(struct verdict *verdict, const struct figures *figures)
{
	const struct status *status = &figures->status;
	uint64_t delay_us = figures->strain.loop_recent_us;
	int64_t offset_ms = status->clock_offset_ms;
	char time[UNITS_TEXT_SIZE];

	if (status->clock_is_off)
		say(verdict, REASON_CLOCK,
			"this host's clock is %s %s most other members: set it, for "
			"example with NTP",
			units_round_duration((uint64_t)llabs(offset_ms), time),
			offset_ms < 0 ? "ahead of" : "behind");
	if (delay_us >= HELD_UP_US)
		say(verdict, REASON_SLOW,
			"the event loop recently stalled for up to %s: check whether "
			"the host is overloaded",
			units_round_duration(delay_us / MS_US, time));
	else if (status->health >= POOR_HEALTH && !is_without_others(status))
		say(verdict, REASON_SLOW,
			"responses are late or missing, possibly because of this host "
			"or its network (local health score %" PRIu64 "; 0 is healthy)",
			status->health);
}

static void
judge_timestamps(struct verdict *verdict, const struct status *status)
{
	char lead[UNITS_TEXT_SIZE];
	char end[TIMESTAMP_TEXT_SIZE];

	if (status->stamp_lead_ms > STAMP_LEAD_MS)
		say(verdict, REASON_TIMESTAMPS,
			"timestamps are %s ahead because a member's clock is or was "
			"wrong: correct that clock; they advance at half speed "
			"until %s",
			units_round_duration(status->stamp_lead_ms, lead),
			timestamp_format(
				status->last_stamp_ms + status->stamp_lead_ms, end));
}

static const char *
find_isolation(const struct verdict *verdict, const struct figures *figures)
{
	static const enum reason causes[] = {
		REASON_NO_ADDRESS, REASON_TOO_OLD, REASON_KEY, REASON_ALONE};

	for (size_t i = 0; is_alone(figures) && i < countof(causes); i++)
		if (verdict->texts[causes[i]][0] != '\0')
			return reasons[causes[i]].word;
	return NULL;
}

void
verdict_reach(struct verdict *verdict, const struct figures *figures)
{
	*verdict = (struct verdict){.is_ok = true};
	judge_presence(verdict, figures);
	judge_members(verdict, figures);
	judge_quorum(verdict, figures);
	judge_strays(verdict, figures);
	judge_state(verdict, &figures->status);
	judge_resources(verdict, figures);
	judge_rules(verdict, figures, REASON_IGNORED_DENIAL);
	judge_rules(verdict, figures, REASON_IGNORED_GRANT);
	judge_time(verdict, figures);
	judge_timestamps(verdict, &figures->status);
	verdict->isolation = find_isolation(verdict, figures);
	for (size_t i = 0; i < REASON_COUNT; i++)
		if (reasons[i].is_problem && verdict->texts[i][0] != '\0')
			verdict->is_ok = false;
}

void
verdict_assess(struct figures *figures, const struct control *control)
{
	figures_take(figures, control);
	verdict_reach(&figures->verdict, figures);
}

/* --- for the service manager --- */

void
control_describe(const struct control *control, char *text, size_t size)
{
	struct figures figures;
	const struct verdict *verdict = &figures.verdict;
	const size_t *members = figures.status.members;
	const char *problem = NULL;

	verdict_assess(&figures, control);
	for (int i = REASON_COUNT; i-- > 0;)
		if (reasons[i].is_problem && verdict->texts[i][0] != '\0')
			problem = verdict->texts[i];
	snprintf(text, size, "%s: %zu of %zu members alive%s%s",
		verdict->is_ok ? "ok" : "degraded", members[MEMBER_ALIVE],
		members[MEMBER_ALIVE] + members[MEMBER_SUSPECT] + members[MEMBER_DEAD],
		problem != NULL ? "; " : "", problem != NULL ? problem : "");
}

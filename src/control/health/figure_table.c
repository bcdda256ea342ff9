/* SPDX-License-Identifier: MIT */
#include "control/health/figure_table.h"

#include <assert.h>
#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include <event2/buffer.h>

#include "base/address.h"
#include "base/now.h"
#include "control/health/figures.h"
#include "control/health/reason.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

enum unit {
	NUMBER, /* any unsigned integer, or a bool */
	US,     /* a duration in microseconds */
	MS,     /* one in milliseconds, which may be negative */
	TIME,   /* milliseconds on the wall clock; 0 = never */
	WORD,   /* 64 bits, written in hexadecimal digits */
	TEXT,   /* const char *; left out when there is none */
	SAID,   /* an array of char, given as 1 when there is a text in it */
};

/* Which values a row has: one, or an array with one for each member state and so on. */
enum series {
	ONE,
	DISK, /* one; none when nothing is kept on disk */
	INFO, /* one, labelled with who the node is */
	STATES,
	DROPS,
	REASONS,
	GROUP, /* 1 for each member that a struct group names; only for metrics */
};

/* `part` is the object in the result of cluster.status that has the value, and `name`
 * its name there; `part` is NULL for what only metrics have. A part that begins with
 * "." stands in the result itself. An array takes its names from what it counts.
 * `metric` is NULL for what is no metric; one that ends with "_total" is a counter,
 * which never falls while the daemon runs. */
struct figure {
	const char *part;
	const char *name;
	size_t place; /* offset in struct figures, */
	size_t size;  /* of the value, or of the first of an array */
	enum unit unit;
	enum series series;
	const char *metric;
	const char *help;
};

#define AT(member) \
	offsetof(struct figures, member), sizeof(((struct figures *)NULL)->member)

/* clang-format would break the rows of the table. */
/* clang-format off */
static const struct figure table[] = {
	{NULL, NULL, AT(is_running), NUMBER, INFO, "rumord_info",
		"Always 1; the labels identify this node."},
	{NULL, NULL, AT(control.host.started_ms), TIME, ONE, "rumord_start_time_seconds",
		"Start time of the daemon, in Unix time."},
	{NULL, NULL, AT(verdict.is_ok), NUMBER, ONE, "rumord_ok",
		"1 if rumor status reports the node as healthy."},
	{NULL, NULL, AT(verdict.texts[0]), SAID, REASONS, "rumord_reason",
		"1 for each problem or note that rumor status currently reports."},

	{"members", NULL, AT(status.members[0]), NUMBER, STATES, "rumord_members",
		"Known members, including this node, by state."},
	{NULL, NULL, AT(status.member_count_max), NUMBER, ONE, "rumord_members_max",
		"Maximum number of members."},

	{".node", "agree", AT(status.agree_count), NUMBER, ONE, "rumord_members_agreeing",
		"Other live members known to have the same state."},
	{".node", "synced", AT(status.synced), NUMBER, ONE, "rumord_synced",
		"1 if the node has finished its initial sync, or has no peers to sync from."},
	{".node", "initialized", AT(status.initialized), NUMBER, ONE, "rumord_initialized",
		"1 if the state was bootstrapped, or fully synced from an initialized peer."},
	{".node", "synced_from_peer", AT(status.synced_from_peer), NUMBER, ONE, NULL, NULL},
	{".node", "stale", AT(status.stale), NUMBER, ONE, "rumord_stale",
		"1 if the node serves local data because no known peer or seed responds."},
	{".node", "feature_level", AT(status.feature_level), NUMBER, ONE, "rumord_feature_level",
		"Highest protocol feature level that all remembered members support."},
	{".node", "leaving", AT(status.leaving), NUMBER, ONE, "rumord_leaving",
		"1 while the node is leaving the cluster."},
	{".node", "insecure", AT(strain.is_insecure), NUMBER, ONE, "rumord_insecure",
		"1 if traffic between nodes is neither encrypted nor authenticated."},
	{NULL, NULL, AT(groups[REASON_MEMBER_DISK]), NUMBER, GROUP, "rumord_member_failing_disk",
		"1 for each other member that reports a full or failing disk; at most three."},
	{NULL, NULL, AT(groups[REASON_PACKET_LOSS]), NUMBER, GROUP, "rumord_member_lossy",
		"1 for each member that reports heavy packet loss; at most three."},
	{".node", "local_health", AT(status.health), NUMBER, ONE, "rumord_local_health",
		"Local health score: 0 if the node keeps up with its work, higher if it responds slowly."},

	{NULL, NULL, AT(quorum.is_available), NUMBER, ONE, "rumord_quorum",
		"1 if there is a quorum for locks and quorum writes."},
	{NULL, NULL, AT(quorum.view.present_count), NUMBER, ONE, "rumord_quorum_present",
		"Voters that are present."},
	{NULL, NULL, AT(quorum.view.needed_count), NUMBER, ONE, "rumord_quorum_needed",
		"How many of them a quorum needs."},
	{NULL, NULL, AT(quorum.view.usable_count), NUMBER, ONE, "rumord_quorum_usable",
		"How many of them can vote: their disk works, and they respond over UDP."},
	{NULL, NULL, AT(quorum.view.tolerated_count), NUMBER, ONE, "rumord_quorum_tolerated_failures",
		"How many more of them can fail without a loss of the quorum."},
	{NULL, NULL, AT(quorum.view.voter_count), NUMBER, ONE, "rumord_voters",
		"Voters, present or not."},
	{NULL, NULL, AT(quorum.view.is_voter), NUMBER, ONE, "rumord_voting",
		"1 if this node is a voter with a valid vote."},

	{".keys", "keys", AT(status.key_count), NUMBER, ONE, "rumord_keys", "Live keys."},
	{".keys", "tombstones", AT(status.tombstone_count), NUMBER, ONE, "rumord_tombstones",
		"Tombstones (records of deleted keys) currently held."},
	{".keys", "tombstones_left_out", AT(status.tombstones_left_out), NUMBER, ONE, "rumord_tombstones_left_out_total",
		"Tombstones discarded early for lack of space."},
	{".keys", "state_bytes", AT(status.state_size), NUMBER, ONE, "rumord_state_bytes",
		"Size of the state: keys, values and members."},
	{".keys", "fingerprint", AT(status.fingerprint), WORD, ONE, NULL, NULL},

	{"limits", "key_bytes", AT(status.key_size_max), NUMBER, ONE, NULL, NULL},
	{"limits", "value_bytes", AT(status.value_size_max), NUMBER, ONE, NULL, NULL},
	{"limits", "state_bytes", AT(status.state_size_max), NUMBER, ONE, "rumord_state_max_bytes",
		"State size above which local writes are rejected."},
	{"limits", "members", AT(status.member_count_max), NUMBER, ONE, NULL, NULL},
	{"limits", "writes_per_second", AT(status.write_rate_max), NUMBER, ONE, NULL, NULL},
	{"limits", "ephemeral_keys", AT(control.settings.ephemeral_count_max), NUMBER, ONE, NULL, NULL},
	{"limits", "line_bytes", AT(control.settings.line_size_max), NUMBER, ONE, NULL, NULL},
	{"limits", "connections", AT(control.settings.connection_count_max), NUMBER, ONE, NULL, NULL},

	{".clock", "clock_offset_ms", AT(status.clock_offset_ms), MS, ONE, "rumord_clock_offset_seconds",
		"Median offset of other nodes' clocks; positive if they are ahead."},
	{".clock", "clock_error_ms", AT(status.clock_error_ms), MS, ONE, NULL, NULL},
	{".clock", "clock_off", AT(status.clock_is_off), NUMBER, ONE, "rumord_clock_off",
		"1 if the clock offset is too large; set this host's clock."},

	{".past", "loop_delay_max_ms", AT(strain.loop_longest_us), US, ONE, "rumord_loop_delay_max_seconds",
		"Longest event loop stall since startup."},
	{".past", "loop_delay_recent_ms", AT(strain.loop_recent_us), US, ONE, "rumord_loop_delay_recent_seconds",
		"Longest event loop stall in the last one to two minutes."},
	{".past", "stale_since", AT(disk.stale_since_ms), TIME, ONE, "rumord_stale_since_timestamp_seconds",
		"Unix time of the state loaded from disk at startup; 0 once it has been compared with another member."},

	{"storage", "kept", AT(is_kept), NUMBER, ONE, "rumord_storage_kept",
		"1 if the state is stored on disk."},
	{"storage", "path", AT(disk.path), TEXT, DISK, NULL, NULL},
	{"storage", "failing", AT(disk.failing), NUMBER, DISK, "rumord_storage_failing",
		"1 while disk writes fail and changes are kept only in memory."},
	{"storage", "message", AT(disk.reason), TEXT, DISK, NULL, NULL},
	{"storage", "waiting", AT(disk.waiting), NUMBER, DISK, "rumord_storage_waiting",
		"Changes not yet committed to disk."},
	{"storage", "file_bytes", AT(disk.file_size), NUMBER, DISK, "rumord_storage_file_bytes",
		"Size of the journal."},
	{"storage", "commits", AT(disk.commit_count), NUMBER, DISK, "rumord_storage_commits_total",
		"Successful commits."},
	{"storage", "failures", AT(disk.failure_count), NUMBER, DISK, "rumord_storage_failures_total",
		"Failed commits."},
	{"storage", "commit_last_ms", AT(disk.commit_last_us), US, DISK, "rumord_storage_commit_last_seconds",
		"Duration of the last commit."},
	{"storage", "commit_max_ms", AT(disk.commit_longest_us), US, DISK, "rumord_storage_commit_max_seconds",
		"Duration of the longest commit."},

	{"history", "enabled", AT(history.is_enabled), NUMBER, ONE, "rumord_history_enabled",
		"1 if changes of keys are recorded in the history."},
	{"history", "failing", AT(history.is_failing), NUMBER, DISK, "rumord_history_failing",
		"1 while the history cannot be written, so that changes cannot be reverted."},
	{"history", "message", AT(history_message), TEXT, DISK, NULL, NULL},
	{"history", "changes", AT(history.revision_count), NUMBER, DISK, "rumord_history_changes",
		"Changes in the history file."},
	{"history", "gaps", AT(history.gap_count), NUMBER, DISK, "rumord_history_gaps",
		"Recorded gaps in the history."},
	{"history", "used_bytes", AT(history.file_size), NUMBER, DISK, "rumord_history_used_bytes",
		"Bytes used in the history file."},
	{"history", "max_bytes", AT(history.size_max), NUMBER, DISK, "rumord_history_max_bytes",
		"Size limit of the history file."},
	{"history", "recorded", AT(history.recorded_count), NUMBER, DISK, "rumord_history_recorded_total",
		"Changes written to the history."},
	{"history", "dropped", AT(history.dropped_count), NUMBER, DISK, "rumord_history_dropped_total",
		"Changes not recorded because the disk was too slow, full or failing."},
	{"history", "evicted", AT(history.evicted_count), NUMBER, DISK, "rumord_history_evicted_total",
		"Changes removed from the history because of its size limit."},

	{"traffic", "datagrams_in", AT(strain.datagrams_in), NUMBER, ONE, "rumord_datagrams_received_total",
		"Datagrams received from other nodes."},
	{"traffic", "datagrams_out", AT(strain.datagrams_out), NUMBER, ONE, "rumord_datagrams_sent_total",
		"Datagrams sent to other nodes."},
	{"traffic", "datagram_bytes_in", AT(strain.datagram_bytes_in), NUMBER, ONE, "rumord_datagram_received_bytes_total",
		"Datagram bytes received from other nodes."},
	{"traffic", "datagram_bytes_out", AT(strain.datagram_bytes_out), NUMBER, ONE, "rumord_datagram_sent_bytes_total",
		"Datagram bytes sent to other nodes."},
	{"traffic", "stream_bytes_in", AT(status.stream_bytes_in), NUMBER, ONE, "rumord_stream_received_bytes_total",
		"Stream bytes received from other nodes."},
	{"traffic", "stream_bytes_out", AT(status.stream_bytes_out), NUMBER, ONE, "rumord_stream_sent_bytes_total",
		"Stream bytes sent to other nodes."},
	{"traffic", "border_bytes_out", AT(status.border_bytes_out), NUMBER, ONE, "rumord_border_sent_bytes_total",
		"Datagram and stream bytes sent to other zones, before encryption."},
	{"traffic", "backlog_bytes", AT(status.backlog_size), NUMBER, ONE, "rumord_backlog_bytes",
		"Bytes of writes queued by gossip.byte_budget."},
	{"traffic", "left_out", AT(status.copies_left_out), NUMBER, ONE, "rumord_copies_left_out_total",
		"Copies of writes dropped because the send queue was full."},

	{"drops", NULL, AT(status.drops[0]), NUMBER, DROPS, "rumord_drops_total",
		"Rejected input and failed sends, by reason."},

	{"repair", "started", AT(status.exchanges_started), NUMBER, ONE, "rumord_repairs_started_total",
		"Repair streams started by this node."},
	{"repair", "done", AT(status.exchanges_done), NUMBER, ONE, "rumord_repairs_done_total",
		"Repairs completed, whichever node started them."},
	{"repair", "records_applied", AT(status.records_applied), NUMBER, ONE, "rumord_records_applied_total",
		"Records received from other nodes and applied."},
	{"repair", "records_duplicate", AT(status.records_duplicate), NUMBER, ONE, "rumord_records_duplicate_total",
		"Records received from other nodes that were already known."},

	{"control", "connections_open", AT(control.connection_count), NUMBER, ONE, "rumord_control_connections_open",
		"Open client connections."},
	{NULL, NULL, AT(control.wait_count), NUMBER, ONE, "rumord_control_waits",
		"Requests waiting for a state change."},
	{"control", "connections", AT(control.counters.connections), NUMBER, ONE, "rumord_control_connections_total",
		"Client connections accepted."},
	{"control", "connections_displaced", AT(control.counters.connections_displaced), NUMBER, ONE, "rumord_control_connections_displaced_total",
		"Idle connections closed to make room for new ones."},
	{"control", "connections_stalled", AT(control.counters.connections_stalled), NUMBER, ONE, "rumord_control_connections_stalled_total",
		"Connections closed because the client read nothing for 60 s."},
	{"control", "requests", AT(control.counters.requests), NUMBER, ONE, "rumord_control_requests_total",
		"Client requests received."},
	{"control", "requests_failed", AT(control.counters.requests_failed), NUMBER, ONE, "rumord_control_requests_failed_total",
		"Client requests that failed."},
	{"control", "lines_too_long", AT(control.counters.lines_too_long), NUMBER, ONE, "rumord_control_lines_too_long_total",
		"Request lines skipped because they were too long."},
	{"control", "lines_malformed", AT(control.counters.lines_malformed), NUMBER, ONE, "rumord_control_lines_malformed_total",
		"Lines that were not valid requests."},
};
/* clang-format on */

#define TABLE_END (table + countof(table))

/* --- reading the table --- */

static const struct group *
group_of(const struct figure *figure, const struct figures *figures)
{
	return (const void *)((const char *)figures + figure->place);
}

static size_t
count_of(const struct figure *figure, const struct figures *figures)
{
	static const size_t counts[] = {
		[ONE] = 1,
		[INFO] = 1,
		[STATES] = MEMBER_STATE_COUNT,
		[DROPS] = DROP_COUNT,
		[REASONS] = REASON_COUNT,
	};

	if (figure->series == GROUP)
		return group_named_count(group_of(figure, figures));
	return figure->series == DISK ? figures->is_kept : counts[figure->series];
}

/* The name of one value of a row. */
static const char *
name_of(const struct figure *figure, size_t index)
{
	if (figure->series == STATES)
		return member_state_name((enum member_state)index);
	if (figure->series == DROPS)
		return drop_name((enum drop)index);
	return figure->series == REASONS ? reasons[index].word : figure->name;
}

static const void *
find(const struct figure *figure, const struct figures *figures, size_t index)
{
	return (const char *)figures + figure->place + index * figure->size;
}

static uint64_t
read_number(const struct figure *figure, const void *from)
{
	uint32_t narrow;
	uint64_t wide;

	if (figure->unit == SAID)
		return *(const char *)from != '\0';
	if (figure->size == sizeof(bool))
		return *(const bool *)from;
	if (figure->size == sizeof(narrow)) {
		memcpy(&narrow, from, sizeof(narrow));
		return narrow;
	}
	assert(figure->size == sizeof(wide));
	memcpy(&wide, from, sizeof(wide));
	return wide;
}

/* --- as JSON --- */

/* Leaves out texts that are empty and times that never were. */
static void
write_value(const struct figure *figure, const char *name, const void *from,
	struct reply *reply)
{
	const char *text = figure->unit == TEXT ? *(const char *const *)from : NULL;
	uint64_t value = figure->unit == TEXT ? 0 : read_number(figure, from);

	switch (figure->unit) {
	case NUMBER:
	case SAID:
		if (figure->size == sizeof(bool))
			reply_bool(reply, name, value != 0);
		else
			reply_uint(reply, name, value);
		break;
	case US:
		reply_us_as_ms(reply, name, value);
		break;
	case MS:
		reply_int(reply, name, (int64_t)value);
		break;
	case TIME:
		if (value != 0)
			reply_time(reply, name, value);
		break;
	case WORD:
		reply_word(reply, name, value);
		break;
	case TEXT:
		if (text != NULL && text[0] != '\0')
			reply_text(reply, name, text);
		break;
	}
}

void
figures_write_part(const struct figures *figures, const char *part, struct reply *reply)
{
	bool is_object = part[0] != '.';

	if (is_object)
		reply_open(reply, part, '{');
	for (const struct figure *figure = table; figure < TABLE_END; figure++) {
		if (figure->part == NULL || strcmp(figure->part, part) != 0)
			continue;
		for (size_t i = 0; i < count_of(figure, figures); i++)
			write_value(figure, name_of(figure, i),
				find(figure, figures, i), reply);
	}
	if (is_object)
		reply_close(reply, '}');
}

/* --- as metrics --- */

static void
put_labels(const struct figure *figure, const struct figures *figures, size_t index,
	struct evbuffer *text)
{
	if (figure->series == ONE || figure->series == DISK)
		return;
	evbuffer_add(text, "{", 1);
	if (figure->series == INFO) {
		metrics_put_label(text, "node", figures->status.name);
		evbuffer_add(text, ",", 1);
		metrics_put_label(text, "cluster", figures->status.cluster);
		evbuffer_add(text, ",", 1);
		metrics_put_label(text, "version", figures->control.host.software);
	} else if (figure->series == GROUP) {
		const struct member_view *view =
			&group_of(figure, figures)->named[index];
		char address[ADDRESS_TEXT_SIZE];

		/* Two members may have one name. */
		metrics_put_label(text, "member", view->name);
		evbuffer_add(text, ",", 1);
		metrics_put_label(
			text, "address", address_format(&view->address, address));
	} else {
		metrics_put_label(text, figure->series == STATES ? "state" : "reason",
			name_of(figure, index));
	}
	if (figure->series == REASONS)
		evbuffer_add_printf(text, ",kind=\"%s\"",
			reasons[index].is_problem ? "problem" : "note");
	evbuffer_add(text, "}", 1);
}

static void
put_sample(const struct figure *figure, const struct figures *figures, size_t index,
	struct evbuffer *text)
{
	uint64_t value = figure->series == GROUP
				 ? 1
				 : read_number(figure, find(figure, figures, index));

	evbuffer_add_printf(text, "%s", figure->metric);
	put_labels(figure, figures, index, text);
	evbuffer_add(text, " ", 1);
	if (figure->unit == US)
		metrics_put_time(text, (int64_t)value);
	else if (figure->unit == MS || figure->unit == TIME)
		metrics_put_time(text, (int64_t)value * (int64_t)MS_US);
	else
		evbuffer_add_printf(text, "%" PRIu64, value);
	evbuffer_add(text, "\n", 1);
}

static bool
is_counter(const char *metric)
{
	size_t len = strlen(metric);

	return len > 6 && strcmp(metric + len - 6, "_total") == 0;
}

void
figures_write_metrics(const struct figures *figures, struct evbuffer *text)
{
	for (const struct figure *figure = table; figure < TABLE_END; figure++) {
		size_t count = count_of(figure, figures);

		if (figure->metric == NULL || count == 0)
			continue;
		evbuffer_add_printf(text, "# HELP %s %s\n# TYPE %s %s\n",
			figure->metric, figure->help, figure->metric,
			is_counter(figure->metric) ? "counter" : "gauge");
		for (size_t i = 0; i < count; i++)
			put_sample(figure, figures, i, text);
	}
}

/* SPDX-License-Identifier: MIT */
#include "daemon/loop/notices.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/address.h"
#include "base/now.h"
#include "base/units.h"
#include "gossip/types.h"
#include "os/log.h"

#define MESSAGE_SIZE 1024

/* The budgets count in seconds. */
#define MINUTE_S UINT64_C(60)

/* %m stands for the name of the member, %a for the address, %n for the count, and %t
 * for the count as a time in milliseconds. */
static const struct {
	int level;
	const char *text;
} messages[NOTICE_LEAVE_DONE] = {
	[NOTICE_MEMBER_JOINED] = {LOG_INFO, "member %m at %a is alive"},
	/* Where packets get lost, these two come in pairs again and again. */
	[NOTICE_MEMBER_SUSPECT] = {LOG_DEBUG,
		"member %m at %a is suspect: it will be declared dead unless it "
		"responds within seconds"},
	[NOTICE_MEMBER_REFUTED] = {LOG_DEBUG, "member %m at %a is responding again"},
	[NOTICE_NO_PACKETS] = {LOG_WARNING,
		"member %m at %a responds over TCP but not over UDP, which delays "
		"writes; check that the UDP port is open on both hosts"},
	[NOTICE_NO_STREAMS] = {LOG_WARNING,
		"member %m at %a responds over UDP but not over TCP, so large values "
		"cannot reach it; check that the TCP port is open on at least one of "
		"the two hosts"},
	[NOTICE_MEMBER_DEAD] = {LOG_NOTICE,
		"member %m at %a is dead: no node can reach it"},
	[NOTICE_MEMBER_LEFT] = {LOG_INFO, "member %m at %a has left the cluster"},
	[NOTICE_MEMBER_MOVED] = {LOG_NOTICE, "member %m has moved to %a"},
	[NOTICE_MEMBER_INDIRECT] = {LOG_INFO,
		"member %m at %a cannot be reached directly; using a relay"},
	[NOTICE_MEMBER_DIRECT] = {LOG_INFO,
		"member %m at %a is reached directly again"},
	[NOTICE_MEMBERS_FULL] = {LOG_ERR,
		"member %m at %a does not fit in the member list and receives writes "
		"late; raise limits.member_count_max on all hosts"},
	[NOTICE_FLOODED] = {LOG_ERR,
		"rejecting records from %a: writes far exceed limits.state_size_max; "
		"find the excess keys with `rumor list` and delete them"},
	[NOTICE_NAME_CONFLICT] = {LOG_WARNING,
		"member %m at %a has the same name as another live member, so neither "
		"can write facts; change node.name on one of them"},
	[NOTICE_SELF_MOVED] = {LOG_NOTICE, "other nodes reach this node at %a"},
	[NOTICE_SELF_ACCUSED] = {LOG_WARNING,
		"other nodes declared this node dead, which it is refuting; this host "
		"or its network may have stalled for several seconds"},
	[NOTICE_ID_CHANGED] = {LOG_NOTICE,
		"a node at %a has this node's ID, probably from a cloned disk; "
		"continuing with a new ID"},
	[NOTICE_UNANSWERED] = {LOG_WARNING,
		"no seed in cluster.join responds; retrying; check that rumord runs "
		"there with the same cluster.name and that its UDP and TCP ports are "
		"open"},
	[NOTICE_SEED_BUSY] = {LOG_WARNING,
		"the seed %a accepts connections but does not respond; waiting; its "
		"daemon is probably overloaded or stopped"},
	[NOTICE_UNASKED] = {LOG_WARNING,
		"other nodes respond, but none probes this one: either their member "
		"lists are full (limits.member_count_max), or a firewall admits only "
		"responses"},
	[NOTICE_FOREIGN_CLUSTER] = {LOG_WARNING,
		"dropping packets of another cluster from %a; if that host belongs to "
		"this cluster, set the same cluster.name on both"},
	[NOTICE_OTHER_VERSION] = {LOG_WARNING,
		"dropping packets with an unsupported protocol version from %a; "
		"upgrade rumord on the host with the older release"},
	[NOTICE_CLOCK_OFF] = {LOG_WARNING,
		"this host's clock differs from most other hosts by %t, so the wrong "
		"one of two concurrent writes may win; synchronize it, for example "
		"with NTP"},
	[NOTICE_CLOCK_WELL] = {LOG_NOTICE,
		"this host's clock agrees with the other hosts again"},
	[NOTICE_SYNCED] = {LOG_INFO, "synchronized with %m at %a"},
	[NOTICE_STALE] = {LOG_WARNING,
		"no other node responds; serving the stored data, which may be stale"},
	[NOTICE_BOOTSTRAPPED] = {LOG_NOTICE, "bootstrapped a new cluster"},
};

/* The value for a letter, written to `text` if it needs room. */
static const char *
value_of(char letter, const struct notice *notice, char text[ADDRESS_TEXT_SIZE])
{
	switch (letter) {
	case 'm':
		return notice->member[0] != '\0' ? notice->member : "other members";
	case 'a':
		return address_format(&notice->address, text);
	case 't':
		return units_round_duration(notice->count, text);
	default:
		assert(letter == 'n');
		snprintf(text, ADDRESS_TEXT_SIZE, "%" PRIu64, notice->count);
		return text;
	}
}

static void
write_notice(const struct notice *notice, uint64_t left_out)
{
	const char *text = messages[notice->kind].text;
	char message[MESSAGE_SIZE];
	char value[ADDRESS_TEXT_SIZE];
	size_t len = 0;

	if (notice->kind == NOTICE_SYNCED && notice->member[0] == '\0')
		text = "synchronized with all reachable members";
	while (*text != '\0') {
		size_t plain = strcspn(text, "%");
		bool has_value = text[plain] == '%';

		len += (size_t)snprintf(message + len, sizeof(message) - len, "%.*s%s",
			(int)plain, text,
			has_value ? value_of(text[plain + 1], notice, value) : "");
		assert(len < sizeof(message));
		text += plain + (has_value ? 2 : 0);
	}
	if (left_out != 0)
		snprintf(message + len, sizeof(message) - len,
			" (%" PRIu64 " similar messages suppressed)", left_out);
	log_message(messages[notice->kind].level, "%s", message);
}

void
notices_init(struct notices *notices)
{
	*notices = (struct notices){0};
	for (size_t i = 0; i < NOTICE_LEAVE_DONE; i++)
		budget_init(&notices->budgets[i], 1,
			NOTICE_ROW_COUNT * MINUTE_S * SECOND_US);
}

void
notices_log(struct notices *notices, const struct notice *notice, uint64_t now_us)
{
	struct budget *budget = &notices->budgets[notice->kind];
	uint64_t *left_out = &notices->left_out[notice->kind];

	assert(notice->kind < NOTICE_LEAVE_DONE);
	if (budget_is_spent(budget, now_us)) {
		++*left_out;
		return;
	}
	budget_spend(budget, MINUTE_S, now_us);
	write_notice(notice, *left_out);
	*left_out = 0;
}

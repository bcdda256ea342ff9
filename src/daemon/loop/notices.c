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
		"member %m at %a does not answer: it is taken for dead unless it does "
		"within seconds"},
	[NOTICE_MEMBER_REFUTED] = {LOG_DEBUG, "member %m at %a answers again"},
	[NOTICE_NO_PACKETS] = {LOG_WARNING,
		"member %m at %a answers over TCP but not over UDP, so writes are "
		"late: is the port open for UDP, there and here?"},
	[NOTICE_NO_STREAMS] = {LOG_WARNING,
		"member %m at %a answers over UDP but not over TCP, so large values do "
		"not get there: is the port open for TCP, there or here?"},
	[NOTICE_MEMBER_DEAD] = {LOG_NOTICE,
		"member %m at %a is dead: nobody gets an answer from it"},
	[NOTICE_MEMBER_LEFT] = {LOG_INFO, "member %m at %a has left the cluster"},
	[NOTICE_MEMBER_MOVED] = {LOG_NOTICE, "member %m at %a answers there now"},
	[NOTICE_MEMBERS_FULL] = {LOG_ERR,
		"member %m at %a finds no place, as too many others are alive, and "
		"gets writes late: raise limits.member_count_max on all hosts"},
	[NOTICE_FLOODED] = {LOG_ERR,
		"others write far more than limits.state_size_max allows, and records "
		"from %a are refused: see `rumor list` for what it is, and delete it"},
	[NOTICE_NAME_CONFLICT] = {LOG_WARNING,
		"member %m at %a has the name of another live member, so neither can "
		"write facts: give one of them another node.name"},
	[NOTICE_SELF_MOVED] = {LOG_NOTICE, "others reach this node at %a"},
	[NOTICE_SELF_ACCUSED] = {LOG_WARNING,
		"others took this node for dead, and are told that it is alive: was "
		"this host or its network held up for seconds?"},
	[NOTICE_ID_CHANGED] = {LOG_NOTICE,
		"a node at %a has the id of this one, as after a copy of its disk: "
		"this one has taken another id and goes on"},
	[NOTICE_UNANSWERED] = {LOG_WARNING,
		"none of cluster.join answers; trying on: does rumord run there, with "
		"the same cluster.name, and is its port open for UDP and TCP?"},
	[NOTICE_UNASKED] = {LOG_WARNING,
		"other nodes answer, but none asks for this one: either they have no "
		"place for it (limits.member_count_max), or a firewall lets in nothing "
		"but answers"},
	[NOTICE_FOREIGN_CLUSTER] = {LOG_WARNING,
		"packets of another cluster arrive from %a and are dropped: if that "
		"host belongs here, set the same cluster.name on both"},
	[NOTICE_OTHER_VERSION] = {LOG_WARNING,
		"packets of another version of the protocol arrive from %a and are "
		"dropped: install the same version of rumord there and here"},
	[NOTICE_CLOCK_OFF] = {LOG_WARNING,
		"the clock of this host is %t off most others': set it, with NTP for "
		"example; of two writes that do not know of each other the wrong one "
		"may stand until then"},
	[NOTICE_CLOCK_WELL] = {LOG_NOTICE,
		"the clock of this host is near the others' again"},
	[NOTICE_SYNCED] = {LOG_INFO, "this node holds what %m at %a has"},
	[NOTICE_STALE] = {LOG_WARNING,
		"no other node answers: serving the stored data, which may be stale"},
	[NOTICE_BOOTSTRAPPED] = {LOG_NOTICE, "bootstrapped a new cluster"},
	[NOTICE_BROUGHT_BACK] = {LOG_WARNING,
		"after a long absence this node had %n keys that %m did not have: "
		"delete those again that had been deleted meanwhile"},
};

/* The value for a letter, written to `text` if it needs room. */
static const char *
value_of(char letter, const struct notice *notice, char text[ADDRESS_TEXT_SIZE])
{
	switch (letter) {
	case 'm':
		return notice->member[0] != '\0' ? notice->member : "the others";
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
		text = "this node holds what all members that answer have";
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
			" (and %" PRIu64 " more such messages since the last one)",
			left_out);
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

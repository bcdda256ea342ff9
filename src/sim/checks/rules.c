/* SPDX-License-Identifier: MIT */
#include "sim/checks/rules.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>

static const struct label {
	const char *name;
	bool is_rule;
} labels[RULE_ID_COUNT] = {
	[RULE_NO_REVERT] = {.name = "no_revert", .is_rule = true},
	[EXEMPT_REVERT_TOMBSTONE_EXPIRED] = {.name = "tombstone_expired"},
	[EXEMPT_REVERT_WRONG_CLOCK] = {.name = "wrong_clock"},
	[EXEMPT_REVERT_FORMER_NODE] = {.name = "former_node"},
	[EXEMPT_REVERT_OWNER_FORGOTTEN] = {.name = "owner_forgotten"},
	[RULE_EXPIRY] = {.name = "expiry", .is_rule = true},
	[EXEMPT_EXPIRY_WRONG_CLOCK] = {.name = "wrong_clock"},
	[EXEMPT_EXPIRY_STALLED] = {.name = "stalled"},
	[RULE_EQUAL_STATES] = {.name = "equal_states", .is_rule = true},
	[EXEMPT_EQUAL_EXPIRING] = {.name = "expiring"},
	[RULE_LAST_WRITE] = {.name = "last_write", .is_rule = true},
	[EXEMPT_LAST_LOST] = {.name = "lost"},
	[EXEMPT_LAST_TOMBSTONE_EXPIRED] = {.name = "tombstone_expired"},
	[EXEMPT_LAST_WRONG_CLOCK] = {.name = "wrong_clock"},
	[EXEMPT_LAST_LOST_FACT_WON] = {.name = "lost_fact_won"},
	[EXEMPT_LAST_REWRITTEN_FACT] = {.name = "rewritten_fact"},
	[EXEMPT_LAST_EXPIRING] = {.name = "expiring"},
	[RULE_FACT_DEFENDED] = {.name = "fact_defended", .is_rule = true},
	[EXEMPT_DEFENDED_LATER_DELETE] = {.name = "later_delete"},
	[EXEMPT_DEFENDED_NAMESAKE] = {.name = "namesake"},
	[RULE_FACT_ADOPTED] = {.name = "fact_adopted", .is_rule = true},
	[EXEMPT_ADOPTED_NAMESAKE] = {.name = "namesake"},
	[EXEMPT_ADOPTED_STALLED] = {.name = "stalled"},
	[EXEMPT_ADOPTED_RENAMED] = {.name = "renamed"},
	[RULE_DURABLE_WRITE] = {.name = "durable_write", .is_rule = true},
	[EXEMPT_DURABLE_LOST] = {.name = "lost"},
	[EXEMPT_DURABLE_SOURCE_LACKED] = {.name = "source_lacked"},
	[RULE_HEALTHY_SHOWN] = {.name = "healthy_shown", .is_rule = true},
	[EXEMPT_HEALTHY_EARLIER_INSTANCE] = {.name = "earlier_instance"},
	[EXEMPT_HEALTHY_OUTVOTED] = {.name = "outvoted"},
	[RULE_DEAD_HIDDEN] = {.name = "dead_hidden", .is_rule = true},
	[EXEMPT_DEAD_REFUTED] = {.name = "refuted"},
	[EXEMPT_DEAD_MISLED] = {.name = "misled"},
	[RULE_JOIN] = {.name = "join", .is_rule = true},
	[EXEMPT_JOIN_SAME_INSTANT] = {.name = "same_instant"},
	[EXEMPT_JOIN_SHARED_ID] = {.name = "shared_id"},
	[RULE_SYNC_ALONE] = {.name = "sync_alone", .is_rule = true},
	[EXEMPT_ALONE_MEMBER_HEARD] = {.name = "member_heard"},
	[RULE_RECOVERY] = {.name = "recovery", .is_rule = true},
	[EXEMPT_RECOVERY_OPERATOR] = {.name = "operator"},
	[EXEMPT_RECOVERY_SEED_MOVED] = {.name = "seed_moved"},
	[RULE_IDLE_TRAFFIC] = {.name = "idle_traffic", .is_rule = true},
	[EXEMPT_IDLE_FIRST_ZONES] = {.name = "first_zones"},
	[EXEMPT_IDLE_SEED_MOVED] = {.name = "seed_moved"},
	[RULE_REGISTER] = {.name = "register", .is_rule = true},
	[RULE_LOCK] = {.name = "lock", .is_rule = true},
	[EXEMPT_LOCK_UNFLUSHED] = {.name = "unflushed"},
	[RULE_QUORUM_IN_TIME] = {.name = "quorum_in_time", .is_rule = true},
	[EXEMPT_QUORUM_CHANGE_PENDING] = {.name = "change_pending"},
	[RULE_PROGRESS] = {.name = "progress", .is_rule = true},
	[EXEMPT_PROGRESS_LOCK_HELD] = {.name = "lock_held"},
	[RULE_TRUTH] = {.name = "truth", .is_rule = true},
	[EXEMPT_TRUTH_RECENT_LOSS] = {.name = "recent_loss"},
	[EXEMPT_TRUTH_LOSSY_VOTER] = {.name = "lossy_voter"},
	[RULE_STALL_REPORTED] = {.name = "stall_reported", .is_rule = true},
	[RULE_DEAF_HIDDEN] = {.name = "deaf_hidden", .is_rule = true},
	[RULE_NO_LOCKOUT] = {.name = "no_lockout", .is_rule = true},
	[EXEMPT_LOCKOUT_MANUAL_KEY] = {.name = "manual_key"},
	[EXEMPT_LOCKOUT_FORGOTTEN] = {.name = "forgotten"},
	[EXEMPT_LOCKOUT_GRACE_EXPIRED] = {.name = "grace_expired"},
	[EXEMPT_LOCKOUT_LONG_ABSENT] = {.name = "long_absent"},
	[EXEMPT_LOCKOUT_THIRD_HOST] = {.name = "third_host"},
	[RULE_ONE_KEY] = {.name = "one_key", .is_rule = true},
	[EXEMPT_KEY_OPERATOR] = {.name = "operator"},
	[EXEMPT_KEY_ABSENTEES_UNLISTED] = {.name = "absentees_unlisted"},
};

void
rule_counts_add(struct rule_counts *total, const struct rule_counts *cases)
{
	for (size_t i = 0; i < RULE_ID_COUNT; i++)
		total->counts[i] += cases->counts[i];
}

void
rule_counts_print(const struct rule_counts *cases)
{
	printf("%-14s %11s  %s\n", "rule", "checked", "excused");
	for (size_t i = 0; i < RULE_ID_COUNT; i++) {
		if (!labels[i].is_rule || cases->counts[i] == 0)
			continue;
		printf("%-14s %11" PRIu64 " ", labels[i].name, cases->counts[i]);
		for (size_t j = i + 1; j < RULE_ID_COUNT && !labels[j].is_rule; j++)
			printf(" %s=%" PRIu64, labels[j].name, cases->counts[j]);
		printf("\n");
	}
}

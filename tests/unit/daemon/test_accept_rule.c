/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept_rule.h"

#include <string.h>

#include "run.h"

#define FLAG_COUNT 16
#define CASE_COUNT (3U << FLAG_COUNT)

/* Returns false for a combination that cannot occur. */
static bool
make_case(unsigned number, struct accept_case *facts)
{
	bool has_peer = false;
	bool *flags[FLAG_COUNT] = {&facts->wants_merge, &facts->wants_force, &has_peer,
		&facts->hears_peers, &facts->has_keys, &facts->has_tombstones,
		&facts->is_member, &facts->is_joining, &facts->has_same_name,
		&facts->shares_key, &facts->own_key_works, &facts->target_is_synced,
		&facts->target_is_alone, &facts->target_has_keys,
		&facts->target_has_tombstones, &facts->is_upgrading};

	for (unsigned i = 0; i < FLAG_COUNT; i++)
		*flags[i] = (number >> i & 1) != 0;
	facts->peer = has_peer ? "web1" : NULL;
	facts->key_number = 2;
	facts->target_key_number = 1 + (number >> FLAG_COUNT);
	return !(facts->wants_merge && facts->wants_force) &&
	       (has_peer || !(facts->is_member || facts->hears_peers)) &&
	       (facts->has_same_name || !(facts->is_member || facts->own_key_works));
}

static bool
is_safe(const struct accept_case *facts, enum accept_action action)
{
	bool can_conflict = !facts->target_is_alone || facts->target_has_keys ||
			    facts->target_has_tombstones;
	bool old_peers_reach_it =
		facts->has_same_name && (facts->shares_key || facts->own_key_works);

	switch (action) {
	case ACCEPT_NONE:
		return facts->own_key_works && (facts->is_member || facts->is_joining);
	case ACCEPT_REJOIN:
		return facts->is_member && !facts->own_key_works &&
		       facts->target_key_number >=
			       facts->key_number + (facts->hears_peers ? 1 : 0);
	case ACCEPT_MERGE:
		if (facts->is_upgrading && facts->has_same_name)
			return true;
		return facts->peer == NULL && facts->has_same_name &&
		       facts->target_is_synced && (facts->wants_merge || !can_conflict);
	case ACCEPT_IMPORT:
		return facts->peer == NULL && facts->target_is_synced;
	case ACCEPT_MOVE:
		return facts->wants_force && facts->target_is_synced &&
		       !old_peers_reach_it;
	}
	return false;
}

START_TEST(every_decision_is_safe_and_every_refusal_has_a_reason)
{
	unsigned seen = 0;

	for (unsigned number = 0; number < CASE_COUNT; number++) {
		char reason[STORAGE_REASON_SIZE] = "";
		struct accept_case facts = {0};
		enum accept_action action = ACCEPT_NONE;
		bool is_right;

		if (!make_case(number, &facts))
			continue;
		if (accept_rule(&facts, &action, reason) == ERR_OK) {
			seen |= 1U << action;
			is_right = is_safe(&facts, action);
		} else {
			is_right = reason[0] != '\0';
		}
		if (!is_right)
			ck_abort_msg(
				"case %#x: %s", number, accept_action_name(action));
	}
	ck_assert_uint_eq(seen, (2U << ACCEPT_MOVE) - 1);
}
END_TEST

START_TEST(an_unsynced_target_is_asked_again)
{
	const struct accept_case facts = {.has_same_name = true, .has_keys = true};
	char reason[STORAGE_REASON_SIZE];
	enum accept_action action;

	ck_assert_int_eq(accept_rule(&facts, &action, reason), ERR_BUSY);
}
END_TEST

START_TEST(locked_out_members_that_see_each_other_take_a_newer_key)
{
	const struct accept_case facts = {
		.peer = "web2",
		.hears_peers = true,
		.is_member = true,
		.has_same_name = true,
		.key_number = 1,
		.target_key_number = 2,
		.wants_force = true,
	};
	char reason[STORAGE_REASON_SIZE];
	enum accept_action action = ACCEPT_NONE;

	ck_assert_int_eq(accept_rule(&facts, &action, reason), ERR_OK);
	ck_assert_int_eq(action, ACCEPT_REJOIN);
}
END_TEST

START_TEST(a_host_without_its_state_is_not_told_to_invite)
{
	struct accept_case facts = {.peer = "web1", .target_is_synced = true};
	char reason[STORAGE_REASON_SIZE];
	enum accept_action action;

	facts.is_uninitialized = _i == 1;
	ck_assert_int_eq(accept_rule(&facts, &action, reason), ERR_INVALID);
	ck_assert_ptr_nonnull(strstr(reason, "--force"));
	ck_assert((strstr(reason, "rumor invite") == NULL) == facts.is_uninitialized);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("accept_rule");
	TCase *tcase = add_case(suite, "accept_rule");

	tcase_add_test(tcase, every_decision_is_safe_and_every_refusal_has_a_reason);
	tcase_add_test(tcase, an_unsynced_target_is_asked_again);
	tcase_add_test(tcase, locked_out_members_that_see_each_other_take_a_newer_key);
	tcase_add_loop_test(
		tcase, a_host_without_its_state_is_not_told_to_invite, 0, 2);
	return run_suite(suite);
}

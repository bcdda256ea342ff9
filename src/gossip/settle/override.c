/* SPDX-License-Identifier: MIT */
/* The role of leader.h that replaces a list whose voters the operator has forgotten. */
#include <stddef.h>
#include <stdio.h>

#include "base/bytes.h"
#include "gossip/settle/change.h"
#include "gossip/settle/leader_parts.h"
#include "gossip/settle/selection.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/limits.h"
#include "wire/voters.h"

/* Returns whether an override is necessary and possible, and how many voters it takes.
 */
static bool
can_override(const struct leader *leader, size_t *ret_count)
{
	const struct voters *voters = leader->voters;
	const struct voter_list *list = &voters->list;
	size_t count = 0;

	if (!leader_lacks_quorum(leader))
		return false;
	for (size_t i = 0; i < list->count; i++)
		count += !voters->is_foreign[i] &&
			 !voters_is_forgotten(voters, list->voters[i].member);
	*ret_count = count == 0 ? 0 : count / 2 + 1;
	return voters_reachable_count(voters) >= *ret_count;
}

static bool
is_called(const struct voters *voters, const struct voter *voter, struct bytes text)
{
	const struct voter *listed = voter_list_find(&voters->list, voter->member);
	char id[2 * WIRE_SHORT_ID_SIZE + 1];

	for (size_t i = 0; i < WIRE_SHORT_ID_SIZE; i++)
		snprintf(id + 2 * i, 3, "%02x",
			(unsigned)(voter->member >> 8 * i & 0xff));
	return bytes_has_prefix(text, bytes_of_string(id)) ||
	       (listed != NULL &&
		       bytes_equal(
			       text, bytes_of_string(
					     voters->seats[listed - voters->list.voters]
						     .name)));
}

static bool
names_absent(
	const struct voters *voters, const struct voter_list *list, struct bytes text)
{
	for (size_t i = 0; i < list->count; i++)
		if (is_called(voters, &list->voters[i], text) &&
			voters_state_of(voters, &list->voters[i]) == VOTER_ABSENT)
			return true;
	return false;
}

bool
leader_forget(struct leader *leader, struct bytes text)
{
	const struct voters *voters = leader->voters;
	bool is_voter = names_absent(voters, &voters->list, text) ||
			names_absent(voters, &voters->accepted, text);
	size_t count;

	if (is_voter && can_override(leader, &count)) {
		leader->overridden = voters->list.id;
		leader->is_changed = true;
	}
	return is_voter;
}

bool
leader_is_overriding(const struct leader *leader)
{
	return leader->overridden.epoch != 0 &&
	       list_id_equal(leader->overridden, leader->voters->list.id);
}

bool
override_act(struct leader *leader)
{
	struct voter_list next;
	size_t count;

	if (!leader_is_overriding(leader) || !can_override(leader, &count)) {
		leader->overridden = (struct list_id){0};
		return false;
	}
	if (leader_has_surveyed(leader) && leader_may_change(leader, true)) {
		(void)selection_propose(&leader->survey, SELECTION_SHRINK, &next);
		leader_begin(leader, CHANGE_KIND_OVERRIDE, &next, count);
	}
	return true;
}

/* SPDX-License-Identifier: MIT */
/* The role of leader.h that replaces a list whose voters the operator has forgotten. */
#include <stddef.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/err.h"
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

/* Returns "" for a voter that this node has never known. */
static const char *
name_of(const struct voters *voters, const struct voter *voter)
{
	const struct voter *listed = voter_list_find(&voters->list, voter->member);

	return listed != NULL ? voters->seats[listed - voters->list.voters].name : "";
}

static bool
is_called(const struct voters *voters, const struct voter *voter, struct bytes text)
{
	char id[2 * WIRE_SHORT_ID_SIZE + 1];

	for (size_t i = 0; i < WIRE_SHORT_ID_SIZE; i++)
		snprintf(id + 2 * i, 3, "%02x",
			(unsigned)(voter->member >> 8 * i & 0xff));
	return bytes_has_prefix(text, bytes_of_string(id)) ||
	       (text.len != 0 &&
		       bytes_equal(text, bytes_of_string(name_of(voters, voter))));
}

static const struct voter *
find_absent(
	const struct voters *voters, const struct voter_list *list, struct bytes text)
{
	for (size_t i = 0; i < list->count; i++)
		if (is_called(voters, &list->voters[i], text) &&
			voters_state_of(voters, &list->voters[i]) == VOTER_ABSENT)
			return &list->voters[i];
	return NULL;
}

enum err
leader_forget(struct leader *leader, struct bytes text)
{
	const struct voters *voters = leader->voters;
	const struct voter *voter = find_absent(voters, &voters->list, text);
	size_t count;

	if (voter == NULL)
		voter = find_absent(voters, &voters->accepted, text);
	if (voter == NULL)
		return ERR_NOT_FOUND;
	/* A newcomer is not sent the dead, so it has had no record to delete. */
	if (!can_override(leader, &count))
		return name_of(voters, voter)[0] != '\0' ? ERR_OK : ERR_UNREACHABLE;
	leader->overridden = voters->list.id;
	leader->is_changed = true;
	return ERR_OK;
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
		/* As after a bootstrap, a node that cannot vote does so until one can.
		 */
		if (next.count == 0)
			next = voters_list_of_self(leader->voters);
		leader_begin(leader, CHANGE_KIND_OVERRIDE, &next, count);
	}
	return true;
}

/* SPDX-License-Identifier: MIT */
#include "format/member_states.h"

#include <string.h>

#include "format/field.h"

void
member_states_add(json_t *states, const json_t *members)
{
	size_t i;
	json_t *member;

	/* A reinstalled host is listed under its former identity too. */
	json_array_foreach(members, i, member)
	{
		const char *name = field_text(member, "name");

		if (!member_state_is_live(field_text(states, name)) ||
			strcmp(field_text(member, "state"), "alive") == 0)
			json_object_set(states, name, json_object_get(member, "state"));
	}
}

bool
member_state_is_live(const char *state)
{
	return strcmp(state, "alive") == 0 || strcmp(state, "suspect") == 0;
}

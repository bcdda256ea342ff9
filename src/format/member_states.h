/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

/* Adds the state of each item of member.list to the object `states`, by name. Of
 * several members with one name, a live one counts. */
void member_states_add(json_t *states, const json_t *members);

bool member_state_is_live(const char *state);

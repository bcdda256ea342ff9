/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "gossip/request.h"

/*
 * Copies the maintenance keys of a renamed node to its new name. No client could do
 * that, since none need be running. The old keys stay, because this node may be a
 * clone. Returns false if the call has to be repeated.
 */
bool renaming_copy_maintenance(struct node *node, const char *former, struct now now);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "control/api/keys.h"

struct keys;

/* What programs can ask to be done with the keys; rumor-keys(1) describes it. */
struct key_host key_changes_host(struct keys *keys);

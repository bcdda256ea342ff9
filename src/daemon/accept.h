/* SPDX-License-Identifier: MIT */
#pragma once

#include "control/invitation.h"

struct keys;

/* `rumor invite` and `rumor accept`; rumor(1) describes them. */
struct invitation_host accept_host(struct keys *keys);

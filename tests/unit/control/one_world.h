/* SPDX-License-Identifier: MIT */
#pragma once

#include "control_world.h"

/* The world of a test file that needs only one. As a fixture, the two functions open a
 * new one for each test. */
extern struct world world;

void world_set_up(void);
void world_tear_down(void);

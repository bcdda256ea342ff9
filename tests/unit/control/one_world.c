/* SPDX-License-Identifier: MIT */
#include "one_world.h"

struct world world;

void
world_set_up(void)
{
	world_open(&world);
}

void
world_tear_down(void)
{
	world_close(&world);
}

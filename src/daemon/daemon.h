/* SPDX-License-Identifier: MIT */
#pragma once

/*
 * rumord: starts all parts, runs until it is told to stop, and ends them.
 */

int daemon_main(int argc, char *argv[]);

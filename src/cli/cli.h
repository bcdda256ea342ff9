/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"

struct invocation;

/* All of the program `rumor`; returns its exit status. */
int cli_main(int argc, char **argv);

/* Reads the command line. --help and --version are turned into the commands of the same
 * names. Reports a mistake and returns RUMOR_INVALID. Call invocation_fini() in any
 * case. */
enum rumor_result invocation_init(struct invocation *invocation, int argc, char **argv);

/* SPDX-License-Identifier: MIT */
#pragma once

/* Runs rumor-consul, and returns its exit status. */
int consul_main(int argc, char *argv[]);

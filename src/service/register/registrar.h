/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "client/rumor.h"

/*
 * Runs `rumor service register`: supervises the program and its check, and keeps the
 * entry and the status key in step with them and with maintenance. After a request to
 * stop, it removes both keys, drains, and only then signals the program.
 *
 * `address` is NULL for that of the node. Returns the exit status.
 */
enum rumor_result registrar_run(struct invocation *invocation, const char *address);

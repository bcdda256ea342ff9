/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/command.h"
#include "client/rumor.h"

/* The subcommands of `rumor service`. */
extern const struct command command_service_register;
extern const struct command command_service_list;
extern const struct command command_service_disable;
extern const struct command command_service_enable;

/* Reports an invalid service name or --tag. */
enum rumor_result service_check_arguments(const struct invocation *invocation);

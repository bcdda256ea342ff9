/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "client/rumor.h"

/*
 * systemd copies the cluster key from /etc/credstore only when it starts the daemon, so
 * a reload would ignore a new one. The daemon cannot tell: only root may read the file.
 */

/* Reports an error if the key has changed for the daemon with this result of
 * server.info: RUMOR_INVALID, or RUMOR_DENIED if only root could rule it out. */
enum rumor_result credential_check(const json_t *info);

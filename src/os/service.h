/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Tells the service manager how the daemon is (sd_notify(3)). Does nothing without
 * systemd. */

/* The daemon is ready, and its event loop turns; `status` is a line for people. Call it
 * again from the event loop every service_interval_us(), or the manager takes the
 * daemon for hung and restarts it. */
void service_ready(const char *status);
uint64_t service_interval_us(void);

/* Takes the place of service_ready() while the daemon stops or reloads. */
void service_alive(void);

/* The line has changed. */
void service_status(const char *status);

/* The daemon starts again in place, until service_ready(). */
void service_reloading(void);

void service_stopping(void);

/* Whether systemd manages this host or container, as in sd_booted(3). */
bool service_has_systemd(void);

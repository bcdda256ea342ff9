/* SPDX-License-Identifier: MIT */
#pragma once

struct conf;

/* Raises the number of files that this process may open to what the configuration
 * needs. If the system does not allow as many, this says so, and makes
 * control.connection_count_max as small as it has to be. */
void descriptors_provide(struct conf *conf);

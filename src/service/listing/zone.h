/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdio.h>

#include <jansson.h>

/* A listing as a DNS zone file (RFC 1035 section 5) with SRV records (RFC 2782). */

/* Of the records of one name and type, as DNS encodes them. More would not fit into a
 * message, so none could be sent. */
#define ZONE_SET_SIZE_MAX 64000

/* Writes the records of sorted instances, with names relative to the domain. */
void zone_write_records(const json_t *instances, const char *domain, FILE *stream);

/* Returns the whole zone; free() it. `former` is the file that it replaces, or NULL.
 * The serial stays if nothing else changes, and otherwise becomes the Unix time, or the
 * former serial plus 1 if that is more. */
char *zone_complete(const char *records, const char *domain, const char *former);

/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "service/listing/listing.h"

/*
 * Writes a listing to the file of --output once the node has synced. With --watch,
 * keeps the file current and runs the program after each change, until a signal
 * arrives. The file is replaced atomically, and keeps its mode and owner. Returns the
 * exit status.
 */
enum rumor_result listing_file_run(
	struct listing *listing, struct invocation *invocation);

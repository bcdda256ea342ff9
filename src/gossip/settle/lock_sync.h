/* SPDX-License-Identifier: MIT */
#pragma once

struct settling;

/*
 * The last step of acquiring a lock: the new holder fetches the state of a majority of
 * the voters, which has what the previous holder wrote. If that is slow, it releases
 * the lock, completes the fetch and tries again.
 */

/* Begins the fetch for a lock that was just granted, or ends the operation if it needs
 * none. */
void lock_sync_begin(struct settling *settling);

/* Handles a response or a timeout in STAGE_SYNCING. */
void lock_sync_on_held(struct settling *settling);

/* Handles a response or a timeout in STAGE_CATCHING_UP. */
void lock_sync_on_released(struct settling *settling);

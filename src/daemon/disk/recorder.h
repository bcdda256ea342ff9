/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "control/api/history.h"
#include "daemon/disk/persistence.h"

struct event_base;
struct node;

/*
 * Passes the changelog of the node, and the queries of clients, to the thread of
 * storage/history.h. The queue is handed over whenever the state is committed, so that
 * a crash rarely leaves the history behind the state.
 *
 * All functions accept NULL, which stands for a daemon without history.
 */
struct recorder;

/* To be called before the state is restored. Returns NULL without storage, or if
 * history is disabled and has no file. */
struct recorder *recorder_new(struct persistence *persistence, struct node *node);

/* To be called after persistence_start(). A failure is logged, and disables history. */
void recorder_start(struct recorder *recorder, struct event_base *base);

/* To be called at the end of each turn of the event loop, before persistence_turn(). */
void recorder_turn(struct recorder *recorder, struct now now);

/* Saves the rest and frees the recorder, before persistence_close(). All queries must
 * have ended. */
void recorder_close(struct recorder *recorder);

struct history_host recorder_host(struct recorder *recorder);

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/budget.h"
#include "control/health/quorum.h"

struct node;

/*
 * Logs that the node is in no cluster, each new list of voters, and the loss and the
 * return of the quorum. It samples the node at most once a second, and ignores a loss
 * that passes quickly. After a burst it logs one message a minute, always of the
 * current state.
 */
#define QUORUM_LOG_LOSS_MS 5000
#define QUORUM_LOG_BURST 30

struct quorum_log {
	uint64_t look_at_us;
	struct budget budget;
	char voters[QUORUM_TEXT_SIZE]; /* as last logged, */
	uint64_t epoch;                /* with this epoch */
	uint64_t lost_us; /* since when there is no quorum; 0 if there is one */
	bool is_loss_logged;
	bool is_waiting_logged;
};

void quorum_log_init(struct quorum_log *log);

/* To be called in every turn of the event loop. */
void quorum_log_turn(struct quorum_log *log, const struct node *node, uint64_t now_us);

/* Logs what has changed in one sample. */
void quorum_log_report(
	struct quorum_log *log, const struct quorum_report *report, uint64_t now_us);

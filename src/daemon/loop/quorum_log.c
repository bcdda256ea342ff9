/* SPDX-License-Identifier: MIT */
#include "daemon/loop/quorum_log.h"

#include <inttypes.h>
#include <string.h>
#include <syslog.h>

#include "base/now.h"
#include "control/health/readiness.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "os/log.h"

/* The budget counts in seconds. */
#define MINUTE_S UINT64_C(60)

void
quorum_log_init(struct quorum_log *log)
{
	*log = (struct quorum_log){0};
	budget_init(&log->budget, 1, QUORUM_LOG_BURST * MINUTE_S * SECOND_US);
}

static bool
take_budget(struct quorum_log *log, uint64_t now_us)
{
	if (budget_is_spent(&log->budget, now_us))
		return false;
	budget_spend(&log->budget, MINUTE_S, now_us);
	return true;
}

/* Returns whether to log that the loss of the quorum has lasted, or has ended. */
static bool
has_news(struct quorum_log *log, bool is_lost, uint64_t now_us)
{
	if (!is_lost)
		log->lost_us = 0;
	else if (log->lost_us == 0)
		log->lost_us = now_us;
	if (is_lost == log->is_loss_logged ||
		(is_lost && now_us - log->lost_us < QUORUM_LOG_LOSS_MS * MS_US) ||
		!take_budget(log, now_us))
		return false;
	log->is_loss_logged = is_lost;
	return true;
}

void
quorum_log_report(
	struct quorum_log *log, const struct quorum_report *report, uint64_t now_us)
{
	const struct quorum_view *view = &report->view;
	/* A node that waits for its first sync has not lost anything. */
	bool is_lost =
		!report->is_available && (report->is_synced || log->is_loss_logged);
	char text[QUORUM_TEXT_SIZE];

	if (has_news(log, is_lost, now_us)) {
		quorum_explain_loss(report, text);
		if (is_lost)
			log_message(LOG_WARNING,
				"no quorum for locks and quorum writes: %s", text);
		else
			log_message(LOG_NOTICE, "the quorum is restored");
	}
	quorum_format_voters(report, text);
	if (view->voter_count == 0 || view->is_stranded ||
		(view->epoch == log->epoch && strcmp(text, log->voters) == 0) ||
		!take_budget(log, now_us))
		return;
	log_message(
		LOG_INFO, "the voters are %s (epoch %" PRIu64 ")", text, view->epoch);
	memcpy(log->voters, text, strlen(text) + 1);
	log->epoch = view->epoch;
}

/* A node with seeds logs that they do not respond. */
static void
log_waiting(struct quorum_log *log, const struct node *node)
{
	char why[READINESS_TEXT_SIZE];
	struct status status;

	node_status(node, &status);
	if (log->is_waiting_logged || status.sync_state != SYNC_NO_CLUSTER)
		return;
	log->is_waiting_logged = true;
	log_message(LOG_NOTICE, "%s", readiness_explain(&status, why));
}

void
quorum_log_turn(struct quorum_log *log, const struct node *node, uint64_t now_us)
{
	struct quorum_report report;

	if (now_us < log->look_at_us)
		return;
	quorum_report_take(&report, node);
	/* The saved list is not new. Logging it after a failed reload would push the
	 * cause out of the ten lines that `systemctl status` shows. */
	if (log->look_at_us == 0) {
		quorum_format_voters(&report, log->voters);
		log->epoch = report.view.epoch;
	}
	log->look_at_us = now_us + SECOND_US;
	if (!report.is_synced)
		log_waiting(log, node);
	quorum_log_report(log, &report, now_us);
}

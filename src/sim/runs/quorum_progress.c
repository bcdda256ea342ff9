/* SPDX-License-Identifier: MIT */
#include "sim/runs/quorum_progress.h"

#include "base/bytes.h"
#include "base/now.h"
#include "format/lease_terms.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "sim/checks/rules.h"
#include "sim/checks/run_log.h"
#include "sim/checks/voter_check.h"
#include "sim/runs/faults.h"
#include "sim/world/recording.h"
#include "wire/member_info.h"
#include "wire/message.h"

#define ROUND_COUNT 4
#define STEADY_US (10 * SECOND_US)

/* Limits: for a write or a lock, the default timeout of the commands; for a crashed
 * voter to be replaced; for a round to become steady; for a lossy host to be named. */
#define OPERATION_US (5 * SECOND_US)
#define REPLACEMENT_US (20 * SECOND_US)
#define ROUND_MAX_US (120 * SECOND_US)
#define NAMING_US (30 * SECOND_US)

/* A value of this size needs TCP. */
#define LARGE_SIZE 4000

static uint64_t
now_us(const struct quorum_progress *progress)
{
	return progress->user->world->network.now_us;
}

static bool
is_healthy(const struct quorum_progress *progress, const struct host *host)
{
	return host != progress->bad.host && host->node != NULL &&
	       !progress->chaos->is_leaving[host->index];
}

static bool
is_voter(const struct host *host, const struct voter_list *list)
{
	return voter_list_find(list, short_id_of(host->disk.identity.id)) != NULL;
}

/* The hosts, by the list of the user. */
struct census {
	size_t needed_count;
	size_t healthy_count; /* of the voters */
	size_t down_count;
	size_t spare_count; /* healthy, and able to vote */
};

static struct census
take_census(const struct quorum_progress *progress)
{
	const struct world *world = progress->user->world;
	const struct voter_list *list = host_voters(progress->user);
	struct census census = {.needed_count = voter_list_majority(list)};

	for (size_t i = 0; i < world->count; i++) {
		const struct host *host = world->hosts[i];

		if (!is_healthy(progress, host)) {
			census.down_count += host->node == NULL && is_voter(host, list);
		} else if (is_voter(host, list)) {
			census.healthy_count++;
		} else {
			census.spare_count +=
				voters_candidacy(&host->node->quorum.voters) ==
				CANDIDACY_READY;
		}
	}
	return census;
}

/* --- clients --- */

/* The first client of the host writes, and the second one locks. */
static void
use_quorum(struct quorum_progress *progress, struct host *host)
{
	struct clients *clients = progress->clients;
	struct client *writer = &clients->all[host->index][0];
	struct client *locker = &clients->all[host->index][1];

	if (host->stalled || !faults_one_in(&progress->chaos->faults, 4))
		return;
	if (writer->state == CLIENT_IDLE)
		client_write(clients, writer, KEYS_FIRST, 0);
	if (locker->state == CLIENT_HOLDING)
		client_release(clients, locker);
	else if (locker->state == CLIENT_IDLE)
		client_acquire(clients, locker, KEYS_FIRST, 0);
}

/* Status says nothing about the rivals of a client, so its trial has none. */
static bool
may_compete(const struct quorum_progress *progress)
{
	struct census census = take_census(progress);

	return census.healthy_count >= census.needed_count;
}

/* States differ then, so that locks and voter changes need TCP. No check relies
 * on the success of a write. */
static void
write_plain(struct quorum_progress *progress)
{
	static const uint8_t value[LARGE_SIZE];
	struct faults *faults = &progress->chaos->faults;
	size_t size = faults_one_in(faults, 100) ? LARGE_SIZE : 1;

	if (faults_one_in(faults, 4))
		(void)host_ask(progress->user,
			(struct input){.kind = INPUT_SET,
				.key = bytes_of_string(size == 1 ? "small" : "large"),
				.bytes = bytes_of(value, size)});
}

static void
note_successes(struct quorum_progress *progress)
{
	const struct client *own = progress->clients->all[progress->user->index];
	const char *key = progress->clients->key_sets[KEYS_FIRST].locks[0].key;

	if (progress->written_us < own[0].acknowledged_us)
		progress->written_us = own[0].acknowledged_us;
	if (own[1].state == CLIENT_HOLDING)
		progress->locked_us = now_us(progress);
	if (node_lock(progress->bad.host->node, bytes_of_string(key)).state !=
		LOCK_NONE)
		progress->held_until_us = now_us(progress) + LOCK_LIFE_MS * MS_US;
}

/* --- progress --- */

/* Starts the time anew if the user is not expected to succeed. */
static bool
is_late(const struct quorum_progress *progress, uint64_t *since_us, bool is_expected,
	uint64_t limit_us)
{
	bool is_over = now_us(progress) - *since_us >= limit_us;

	if (is_over || !is_expected)
		*since_us = now_us(progress);
	return is_over && is_expected;
}

static bool
excuse_promise(struct quorum_progress *progress)
{
	struct run_log *log = progress->clients->log;
	const struct half_broken *bad = &progress->bad;
	bool is_lossy =
		bad->breakage == BREAKAGE_LOSS_IN || bad->breakage == BREAKAGE_LOSS_OUT;

	return run_log_excuse(log, EXEMPT_TRUTH_RECENT_LOSS,
		       is_lossy && progress->began_us - bad->began_us < NAMING_US) ||
	       run_log_excuse(log, EXEMPT_TRUTH_LOSSY_VOTER,
		       is_lossy && !progress->promises_locks);
}

static void
expect(struct quorum_progress *progress, bool is_met, const char *fault)
{
	struct run_log *log = progress->clients->log;

	if (run_log_check(log, RULE_PROGRESS, is_met))
		return;
	if (progress->was_able || !excuse_promise(progress))
		run_log_fail(log, "%s: %s while a host %s",
			progress->was_able ? "progress" : "truth", fault,
			progress->bad.text);
}

static void
check_progress(struct quorum_progress *progress)
{
	struct census census = take_census(progress);
	bool is_able = census.healthy_count >= census.needed_count;
	uint64_t limit_us = is_able ? OPERATION_US : STEADY_US;

	/* The shorter limit applies from now on. The user may have lost its last lock.
	 */
	if (is_able && !progress->was_able) {
		progress->written_us = progress->locked_us = now_us(progress);
		progress->held_until_us = now_us(progress) + LOCK_LIFE_MS * MS_US;
	}
	progress->was_able = is_able;
	expect(progress,
		!is_late(progress, &progress->complete_us,
			is_able && census.down_count > 0 && census.spare_count > 0,
			REPLACEMENT_US),
		"no spare replaces an absent voter");
	expect(progress,
		!is_late(progress, &progress->locked_us,
			is_able || progress->promises_locks, limit_us) ||
			run_log_excuse(progress->clients->log,
				EXEMPT_PROGRESS_LOCK_HELD,
				now_us(progress) < progress->held_until_us + limit_us),
		"no lock is granted");
	expect(progress,
		!is_late(progress, &progress->written_us,
			is_able || progress->promises_writes, limit_us),
		"no write succeeds");
}

/* --- truth --- */

/* Returns how many voters may fail by the best report, plus 1; or 0 without a quorum.
 */
static size_t
check_reports(struct quorum_progress *progress, const struct census *census)
{
	const struct world *world = progress->user->world;
	struct run_log *log = progress->clients->log;
	size_t best = 0;

	for (size_t i = 0; i < world->count; i++) {
		struct quorum_view view;
		size_t margin;

		if (!is_healthy(progress, world->hosts[i]))
			continue;
		node_quorum(world->hosts[i]->node, &view);
		margin = view.has_quorum ? view.tolerated_count + 1 : 0;
		run_log_note(log, "%s reports a quorum: %d, tolerates %zu",
			world->hosts[i]->name, view.has_quorum, view.tolerated_count);
		if (!run_log_check(log, RULE_TRUTH,
			    margin + census->needed_count > census->healthy_count))
			run_log_fail(log, "truth: %s does not count all healthy voters",
				world->hosts[i]->name);
		if (margin > best)
			best = margin;
	}
	return best;
}

/* Returns how many voters it has found to stop or crash. */
static size_t
fail_voters(struct quorum_progress *progress, size_t wanted_count)
{
	struct faults *faults = &progress->chaos->faults;
	const struct world *world = faults->world;
	size_t first = (size_t)faults_draw(faults, world->count);
	size_t count = 0;

	for (size_t i = 0; i < world->count && count < wanted_count; i++) {
		struct host *host = world->hosts[(first + i) % world->count];

		if (host == progress->user || !is_healthy(progress, host) ||
			!is_voter(host, host_voters(progress->user)))
			continue;
		if (faults_one_in(faults, 3))
			quorum_faults_leave(progress->chaos, host);
		else
			faults_stop(faults, host, false);
		count++;
	}
	return count;
}

static void
next_round(struct quorum_progress *progress)
{
	struct census census = take_census(progress);
	size_t margin = check_reports(progress, &census);
	size_t count = 0;

	if (margin > 2 && faults_one_in(&progress->chaos->faults, 2))
		count = fail_voters(progress, margin - 1);
	else if (margin > 1 || census.healthy_count >= census.needed_count)
		count = fail_voters(progress, 1);
	/* Writes need no TCP, and a quorum is reported as long as they work. */
	progress->promises_writes = count < margin;
	progress->promises_locks = count < margin && margin > 1;
	progress->began_us = progress->steady_us = now_us(progress);
	progress->round++;
}

/* --- from outside --- */

void
quorum_progress_init(struct quorum_progress *progress, struct quorum_faults *chaos,
	struct clients *clients)
{
	struct faults *faults = &chaos->faults;
	uint64_t began_us = faults->world->network.now_us;
	struct host *bad = faults_draw_host(faults);

	/* The first voter matters most. */
	for (size_t tries = faults_one_in(faults, 2) ? 50 : 0;
		tries > 0 && host_voters(bad)->voters[0].member !=
				     short_id_of(bad->disk.identity.id);
		tries--)
		bad = faults_draw_host(faults);
	*progress = (struct quorum_progress){
		.chaos = chaos,
		.clients = clients,
		.user = bad,
		.was_able = true,
		.began_us = began_us,
		.written_us = began_us,
		.locked_us = began_us,
		.complete_us = began_us,
	};
	while (progress->user == bad)
		progress->user = faults_draw_host(faults);
	run_log_note(clients->log, "%s is the user", progress->user->name);
	half_broken_begin(&progress->bad, faults, bad,
		(enum breakage)faults_draw(faults, BREAKAGE_COUNT));
}

bool
quorum_progress_step(struct quorum_progress *progress)
{
	half_broken_step(&progress->bad);
	note_successes(progress);
	check_progress(progress);
	use_quorum(progress, progress->user);
	if (may_compete(progress))
		use_quorum(progress, progress->bad.host);
	write_plain(progress);
	if (!list_id_equal(progress->list, host_voters(progress->user)->id))
		progress->steady_us = now_us(progress);
	progress->list = host_voters(progress->user)->id;
	if (now_us(progress) - progress->began_us > ROUND_MAX_US)
		return run_log_fail(progress->clients->log, "the voters keep changing");
	/* A replacement is awaited, so that it can be seen to fail. */
	if (now_us(progress) - progress->steady_us > STEADY_US &&
		progress->complete_us == now_us(progress))
		next_round(progress);
	return progress->round < ROUND_COUNT;
}

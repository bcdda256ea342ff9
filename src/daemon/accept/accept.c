/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <event2/event.h>
#include <jansson.h>
#include <sodium.h>

#include "base/address.h"
#include "base/err.h"
#include "base/mem.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "control/api/control.h"
#include "control/api/keys.h"
#include "daemon/accept/accept_case.h"
#include "daemon/accept/accept_pending.h"
#include "daemon/accept/accept_rule.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/accept/inquiry.h"
#include "daemon/accept/invitation.h"
#include "daemon/accept/invite.h"
#include "daemon/accept/joining.h"
#include "daemon/disk/file_writer.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "daemon/process/reload.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "net/resolver.h"
#include "os/log.h"
#include "seal/keyring.h"
#include "storage/folder.h"
#include "wire/limits.h"

enum stage {
	STAGE_CONTACTING,
	STAGE_CHECKING, /* the configuration */
	STAGE_JOINING,  /* nothing has to change; waiting for members and the sync */
};

/* One invitation that is being tried. */
struct attempt {
	char *text; /* the invitation, in locked memory */
	struct conf *invited;
	struct keyring *keyring;
	bool wants_merge;
	bool wants_force;
	bool is_awaited; /* by a request; otherwise it runs in the background */
	enum stage stage;
	struct inquiry *inquiry;
	unsigned rejected_count;
	char progress[KEY_REASON_SIZE];
};

/* --- one attempt --- */

static void
attempt_free(struct attempt *attempt)
{
	if (attempt == NULL)
		return;
	inquiry_free(attempt->inquiry);
	keyring_free(attempt->keyring);
	conf_free(attempt->invited);
	sodium_free(attempt->text);
	free(attempt);
}

/* Returns ERR_INVALID, with a reason, if the text is not an invitation or the
 * configuration of this host rules it out. */
static enum err
attempt_new(const struct keys *keys, const char *text, struct attempt **ret_attempt,
	char reason[KEY_REASON_SIZE])
{
	struct attempt *attempt = mem_new(sizeof(*attempt));
	const char *why;
	enum err err;

	attempt->invited = conf_new();
	err = invitation_read(text, attempt->invited, &attempt->keyring, &why);
	if (err != ERR_OK)
		explain(reason, "invalid invitation: %s", why);
	else
		err = case_check_host(keys, attempt->invited, attempt->keyring, reason);
	if (err != ERR_OK) {
		attempt_free(attempt);
		return err;
	}
	attempt->text = sodium_malloc(strlen(text) + 1);
	if (attempt->text == NULL)
		abort();
	memcpy(attempt->text, text, strlen(text) + 1);
	explain(attempt->progress, "no address in the invitation has responded");
	*ret_attempt = attempt;
	return ERR_OK;
}

static void
attempt_reset(struct attempt *attempt)
{
	inquiry_free(attempt->inquiry);
	attempt->inquiry = NULL;
	attempt->stage = STAGE_CONTACTING;
}

/* Starts a round of contacts; `done` is that of struct inquiry_request. */
static void
attempt_inquire(struct attempt *attempt, const struct keys *keys,
	void (*done)(void *context, enum err err), void *context)
{
	struct status status;

	node_status(keys->driver->node, &status);
	attempt->inquiry = inquiry_new(keys->driver->base,
		&(struct inquiry_request){
			.bind = &keys->conf->node.bind,
			.invited = attempt->invited,
			.invited_keys = attempt->keyring,
			.own_keys = case_needs_key_test(
					    keys, attempt->invited, attempt->keyring)
					    ? keys->keyring
					    : NULL,
			.own_start = status.start,
			.done = done,
			.context = context,
		});
}

/* --- the acceptor --- */

/* A daemon that is stopping closes connections as if it rejected the key. */
#define REJECTED_ROUND_COUNT 2

static const struct timeval awaited_pause = {.tv_usec = 250000};
static const struct timeval background_pause = {.tv_sec = 2};

struct acceptor {
	struct keys *keys;
	struct driver *driver;
	struct reload *reload;
	struct event *timer;
	struct joining joining;
	struct attempt *attempt; /* NULL for none */
	struct attempt *pending; /* runs whenever no other does; see accept_pending.h */
	bool is_frozen;

	/* The last request. */
	uint64_t number;
	enum err err; /* ERR_BUSY until it has ended */
	char reason[KEY_REASON_SIZE];
	json_t *result;
};

/* --- attempts --- */

static const char *
seeds_of(const struct conf *conf)
{
	return conf_text(conf, conf_key_find("cluster.join"));
}

static bool
is_pending(const struct acceptor *acceptor)
{
	return acceptor->attempt != NULL && acceptor->attempt == acceptor->pending;
}

/* Replaces the current attempt. The pending one is only paused. */
static void
set_attempt(struct acceptor *acceptor, struct attempt *attempt)
{
	if (is_pending(acceptor))
		attempt_reset(acceptor->attempt);
	else
		attempt_free(acceptor->attempt);
	acceptor->attempt = attempt;
	event_del(acceptor->timer);
	if (attempt != NULL)
		event_active(acceptor->timer, EV_TIMEOUT, 0);
}

/* Makes the current attempt the pending one, or leaves none. */
static void
set_pending(struct acceptor *acceptor, struct attempt *attempt)
{
	if (acceptor->pending == attempt)
		return;
	if (!is_pending(acceptor))
		attempt_free(acceptor->pending);
	acceptor->pending = attempt;
	if (attempt != NULL)
		pending_write(
			acceptor->keys->folder, attempt->text, attempt->wants_merge);
	else
		switch_remove_file(acceptor->keys->folder, SWITCH_PENDING_FILE);
}

/* Replaces the current attempt by the pending one, if any. */
static void
resume_pending(struct acceptor *acceptor)
{
	set_attempt(acceptor, acceptor->pending);
	if (acceptor->pending == NULL)
		return;
	acceptor->pending->is_awaited = false;
	log_message(LOG_NOTICE,
		"trying to join %s in the background; to stop, run rumor accept "
		"--cancel",
		seeds_of(acceptor->pending->invited));
}

static void
load_pending(struct acceptor *acceptor)
{
	const char *directory = acceptor->keys->folder;
	bool merges = false;
	char *text = directory != NULL ? pending_read(directory, &merges) : NULL;
	char reason[KEY_REASON_SIZE];

	if (text == NULL)
		return;
	if (attempt_new(acceptor->keys, text, &acceptor->pending, reason) == ERR_OK) {
		acceptor->pending->wants_merge = merges;
	} else {
		log_message(LOG_WARNING, "dropping the pending invitation: %s", reason);
		switch_remove_file(directory, SWITCH_PENDING_FILE);
	}
	sodium_free(text);
}

/* Only a host without peers keeps trying. */
static void
save_attempt(struct acceptor *acceptor)
{
	if (!case_has_peers(acceptor->driver->node, NULL))
		set_pending(acceptor, acceptor->attempt);
}

/* Takes over the reference to the result, which is NULL after an error. */
static void
respond(struct acceptor *acceptor, enum err err, const char *reason, json_t *result)
{
	acceptor->err = err;
	explain(acceptor->reason, "%s", reason);
	json_decref(acceptor->result);
	acceptor->result = result;
	control_wake(acceptor->driver->control);
}

/* A refused invitation leaves an earlier pending one in place. */
static void
fail(struct acceptor *acceptor, enum err err, const char *reason)
{
	if (acceptor->attempt->is_awaited)
		respond(acceptor, err, reason, NULL);
	else
		log_message(LOG_WARNING, "dropping the pending invitation: %s", reason);
	if (is_pending(acceptor))
		set_pending(acceptor, NULL);
	resume_pending(acceptor);
}

static void
retry(struct acceptor *acceptor, const char *progress)
{
	struct attempt *attempt = acceptor->attempt;

	explain(attempt->progress, "%s", progress);
	attempt_reset(attempt);
	event_add(acceptor->timer,
		attempt->is_awaited ? &awaited_pause : &background_pause);
}

static json_t *
result_new(enum accept_action action)
{
	return json_pack("{sb s[] s[] ss}", "taken", true, "messages", "changes",
		"action", accept_action_name(action));
}

/* --- deciding --- */

/* Returns false after ending the attempt, or scheduling another round. */
static bool
decide(struct acceptor *acceptor, enum accept_action *ret_action)
{
	const struct attempt *attempt = acceptor->attempt;
	const struct inquiry_result *found = inquiry_result(attempt->inquiry);
	char peer[NODE_NAME_LEN_MAX + 1];
	char reason[KEY_REASON_SIZE];
	struct accept_case facts = {
		.wants_merge = attempt->wants_merge,
		.wants_force = attempt->wants_force && attempt->is_awaited,
		.is_joining =
			joining_is_with(&acceptor->joining, seeds_of(attempt->invited)),
	};
	enum err err;

	if (!found->own_keys_tested &&
		case_needs_key_test(acceptor->keys, attempt->invited, found->keys)) {
		retry(acceptor, "this host has found peers in the meantime");
		return false;
	}
	case_describe(acceptor->keys, attempt->invited, found, &facts, peer);
	err = accept_rule(&facts, ret_action, reason);
	if (err == ERR_OK && acceptor->keys->is_given && !facts.own_key_works) {
		fail(acceptor, ERR_INVALID, CASE_CREDENTIAL);
		return false;
	}
	if (err == ERR_BUSY) {
		save_attempt(acceptor);
		retry(acceptor, reason);
	} else if (err != ERR_OK) {
		fail(acceptor, err, reason);
	}
	return err == ERR_OK;
}

static void
on_contact(struct acceptor *acceptor)
{
	struct attempt *attempt = acceptor->attempt;
	const struct contact_view *target = inquiry_result(attempt->inquiry)->target;
	char address[ADDRESS_TEXT_SIZE];
	enum accept_action action;

	if (!decide(acceptor, &action))
		return;
	if (action != ACCEPT_NONE) {
		attempt->stage = STAGE_CHECKING;
		explain(attempt->progress, "the configuration is still being checked");
		reload_check(acceptor->reload);
		return;
	}
	attempt->stage = STAGE_JOINING;
	set_pending(acceptor, NULL);
	if (!attempt->is_awaited)
		set_attempt(acceptor, NULL);
	else if (!case_is_connected(acceptor->driver->node, target))
		(void)resolver_ask(acceptor->driver->resolver,
			address_format(&target->address, address), WIRE_PORT);
}

static void
on_inquired(void *context, enum err err)
{
	struct acceptor *acceptor = context;
	struct attempt *attempt = acceptor->attempt;
	const char *why = inquiry_result(attempt->inquiry)->reason;
	char reason[KEY_REASON_SIZE];

	driver_update_time(acceptor->driver);
	attempt->rejected_count = err == ERR_FOREIGN ? attempt->rejected_count + 1 : 0;
	if (acceptor->is_frozen)
		return;
	if (err == ERR_OK) {
		on_contact(acceptor);
	} else if (err == ERR_DUPLICATE) {
		fail(acceptor, ERR_INVALID,
			"the invitation points only to this host; run rumor accept on "
			"the joining host");
	} else if (err == ERR_INVALID) {
		explain(reason,
			"%s; nothing was changed. Get a new invitation with rumor "
			"invite on that host",
			why);
		fail(acceptor, ERR_INVALID, reason);
	} else if (err == ERR_DENIED) {
		explain(reason, "%s; nothing was changed. Upgrade that cluster first",
			why);
		fail(acceptor, ERR_INVALID, reason);
	} else if (attempt->rejected_count == REJECTED_ROUND_COUNT) {
		explain(reason,
			"%s, which is outdated or damaged; nothing was changed. Get a "
			"new one with rumor invite. If that host runs 0.3 or older, "
			"upgrade rumord there first",
			why);
		fail(acceptor, ERR_INVALID, reason);
	} else {
		if (err != ERR_FOREIGN)
			save_attempt(acceptor);
		retry(acceptor, why);
	}
}

static void
on_timer(evutil_socket_t fd, short what, void *context)
{
	struct acceptor *acceptor = context;
	struct attempt *attempt = acceptor->attempt;

	(void)fd;
	(void)what;
	if (acceptor->is_frozen)
		return;
	if (!attempt->is_awaited && case_has_peers(acceptor->driver->node, NULL)) {
		fail(acceptor, ERR_CONFLICT, "this host has found peers");
		return;
	}
	attempt_inquire(attempt, acceptor->keys, on_inquired, acceptor);
}

/* --- committing --- */

static enum err
check_restart(const struct reload *reload, char *reason)
{
	const struct reload_report *report = &reload->report;

	if (report->result != ERR_OK)
		explain(reason, "nothing was changed because rumord cannot restart: %s",
			report->messages[0]);
	else if (reload_changes(reload, "cluster.name") ||
		 reload_changes(reload, "security."))
		explain(reason, "cluster.name or a security setting has been edited; "
				"run rumor reload, then accept again");
	else
		return ERR_OK;
	return ERR_IO;
}

static void
add_change(json_t *result, const char *key, const char *before, const char *after)
{
	if (strcmp(before, after) != 0)
		json_array_append_new(json_object_get(result, "changes"),
			json_pack("{ss ss ss}", "key", key, "before", before, "after",
				after));
}

static enum accept_restart
commit(struct acceptor *acceptor, enum accept_action action)
{
	const struct attempt *attempt = acceptor->attempt;
	const struct conf *conf = acceptor->keys->conf;
	const struct inquiry_result *found = inquiry_result(attempt->inquiry);
	const char *seeds = seeds_of(attempt->invited);
	const struct cluster_switch change = {
		.keys = acceptor->keys,
		.new_keys = found->own_keys_work ? NULL : found->keys,
		.cluster = attempt->invited->settings.cluster,
		.seeds = seeds,
		.action = action,
		.join = joining_plan(seeds,
			!case_has_namesake(acceptor->driver->node, found->target),
			action == ACCEPT_MOVE ? NULL : &acceptor->joining),
	};
	json_t *result = result_new(action);
	char reason[KEY_REASON_SIZE];
	enum err err = switch_commit(&change, result, reason);

	json_decref(change.join);
	if (err != ERR_OK) {
		json_decref(result);
		fail(acceptor, err, reason);
		return ACCEPT_RESTART_NONE;
	}
	log_message(LOG_NOTICE, "accepted an invitation to cluster %s at %s (%s)",
		change.cluster, seeds, accept_action_name(action));
	add_change(result, "cluster.name", conf->settings.cluster, change.cluster);
	add_change(result, "cluster.join", seeds_of(conf), seeds);
	respond(acceptor, ERR_OK, "", result);
	set_attempt(acceptor, NULL);
	acceptor->keys->is_replaced = true;
	/* A client that waits for the sync next must not see that of the old state. */
	joining_fini(&acceptor->joining);
	node_hold_synced(acceptor->driver->node, true);
	return accept_discards_state(action) ? ACCEPT_RESTART_NEW_NODE
					     : ACCEPT_RESTART_SAME_NODE;
}

enum accept_restart
accept_on_checked(struct acceptor *acceptor)
{
	char reason[KEY_REASON_SIZE];
	enum accept_action action;

	if (acceptor->is_frozen || acceptor->attempt == NULL ||
		acceptor->attempt->stage != STAGE_CHECKING)
		return ACCEPT_RESTART_NONE;
	if (check_restart(acceptor->reload, reason) != ERR_OK) {
		fail(acceptor, ERR_IO, reason);
		return ACCEPT_RESTART_NONE;
	}
	/* The state may have changed during the check. */
	if (!decide(acceptor, &action))
		return ACCEPT_RESTART_NONE;
	if (action != ACCEPT_NONE && !file_writer_is_busy(acceptor->keys->writer))
		return commit(acceptor, action);
	retry(acceptor, "a cluster key change is in progress on this host");
	return ACCEPT_RESTART_NONE;
}

/* --- joining --- */

/* Returns what a member still waits for, or NULL. */
static const char *
join_obstacle(const struct acceptor *acceptor)
{
	const struct node *node = acceptor->driver->node;
	struct status status;

	node_status(node, &status);
	if (!case_is_connected(
		    node, inquiry_result(acceptor->attempt->inquiry)->target))
		return "it does not see a live member of the inviting cluster yet";
	if (!(status.synced || status.is_synced_held) || status.stale)
		return "the initial sync is not complete; see rumor status";
	return acceptor->joining.plan != NULL ? "the import is not complete" : NULL;
}

void
accept_turn(struct acceptor *acceptor)
{
	json_t *result;

	if (acceptor->is_frozen)
		return;
	joining_turn(&acceptor->joining);
	if (acceptor->attempt == NULL || acceptor->attempt->stage != STAGE_JOINING ||
		join_obstacle(acceptor) != NULL)
		return;
	result = result_new(ACCEPT_NONE);
	if (acceptor->joining.report != NULL)
		json_object_set_new(result, "import", acceptor->joining.report);
	acceptor->joining.report = NULL;
	respond(acceptor, ERR_OK, "", result);
	set_attempt(acceptor, NULL);
}

/* --- requests --- */

static enum err
invite(void *context, char text[INVITATION_SIZE], char reason[KEY_REASON_SIZE])
{
	const struct acceptor *acceptor = context;

	if (!acceptor->keys->is_replaced)
		return invite_write(acceptor->keys, text, reason);
	explain(reason, "this host is switching to another cluster; try again shortly");
	return ERR_BUSY;
}

static enum err
begin(void *context, const struct accept_request *request, uint64_t *ret_number,
	char reason[KEY_REASON_SIZE])
{
	struct acceptor *acceptor = context;
	struct attempt *attempt;
	enum err err =
		attempt_new(acceptor->keys, request->invitation, &attempt, reason);

	if (err != ERR_OK)
		return err;
	attempt->wants_merge = request->merge;
	attempt->wants_force = request->force;
	attempt->is_awaited = true;
	set_attempt(acceptor, attempt);
	respond(acceptor, ERR_BUSY, "", NULL);
	*ret_number = ++acceptor->number;
	return ERR_OK;
}

static enum err
outcome(void *context, uint64_t number, json_t **ret_result,
	char reason[KEY_REASON_SIZE])
{
	const struct acceptor *acceptor = context;

	if (number != acceptor->number) {
		explain(reason, "superseded by a later rumor accept");
		return ERR_CONFLICT;
	}
	explain(reason, "%s", acceptor->reason);
	if (acceptor->err == ERR_OK)
		*ret_result = acceptor->result;
	return acceptor->err;
}

/* Returns whether an earlier request has already installed the key and the seeds. */
static bool
has_switched(const struct acceptor *acceptor)
{
	const struct attempt *attempt = acceptor->attempt;
	const char *seeds = seeds_of(attempt->invited);

	return joining_is_with(&acceptor->joining, seeds) ||
	       (strcmp(seeds_of(acceptor->keys->conf), seeds) == 0 &&
		       keyring_find(acceptor->keys->keyring,
			       keyring_best(attempt->keyring)->name) != NULL);
}

static void
abandon(void *context, uint64_t number, char reason[KEY_REASON_SIZE])
{
	struct acceptor *acceptor = context;
	struct attempt *attempt = acceptor->attempt;
	const char *obstacle;

	if (number != acceptor->number || attempt == NULL || !attempt->is_awaited)
		return;
	if (acceptor->is_frozen) {
		explain(reason, "rumord is restarting");
	} else if (attempt->stage == STAGE_JOINING) {
		obstacle = join_obstacle(acceptor);
		explain(reason, "this host has the cluster key, but %s",
			obstacle != NULL ? obstacle
					 : "joined just as the timeout expired");
		set_attempt(acceptor, NULL);
	} else if (has_switched(acceptor)) {
		explain(reason,
			"this host has the cluster key and keeps trying, but %s",
			attempt->progress);
		resume_pending(acceptor);
	} else {
		save_attempt(acceptor);
		explain(reason, "%s; nothing was changed%s", attempt->progress,
			is_pending(acceptor)
				? " yet; rumord keeps trying until you run "
				  "rumor accept --cancel"
				: "");
		resume_pending(acceptor);
	}
}

static bool
cancel(void *context)
{
	struct acceptor *acceptor = context;
	bool has_import = joining_has_import(&acceptor->joining);
	bool has_attempt = acceptor->attempt != NULL;

	if (has_attempt && acceptor->attempt->is_awaited)
		respond(acceptor, ERR_CONFLICT, "cancelled by rumor accept --cancel",
			NULL);
	set_pending(acceptor, NULL);
	set_attempt(acceptor, NULL);
	if (has_import)
		joining_cancel(&acceptor->joining);
	return has_attempt || has_import;
}

static const char *
pending_seeds(void *context)
{
	const struct acceptor *acceptor = context;

	return is_pending(acceptor) ? seeds_of(acceptor->pending->invited) : NULL;
}

struct invitation_host
accept_host(struct acceptor *acceptor)
{
	return (struct invitation_host){
		.context = acceptor,
		.invite = invite,
		.accept = begin,
		.outcome = outcome,
		.abandon = abandon,
		.cancel = cancel,
		.pending = pending_seeds,
	};
}

/* --- starting and ending --- */

struct acceptor *
accept_new(struct keys *keys, struct reload *reload)
{
	struct acceptor *acceptor = mem_new(sizeof(*acceptor));

	acceptor->keys = keys;
	acceptor->driver = keys->driver;
	acceptor->reload = reload;
	acceptor->timer = evtimer_new(acceptor->driver->base, on_timer, acceptor);
	joining_start(&acceptor->joining, acceptor->driver, keys->folder);
	load_pending(acceptor);
	resume_pending(acceptor);
	return acceptor;
}

void
accept_freeze(struct acceptor *acceptor)
{
	acceptor->is_frozen = true;
}

void
accept_free(struct acceptor *acceptor)
{
	if (acceptor == NULL)
		return;
	set_attempt(acceptor, NULL);
	attempt_free(acceptor->pending);
	joining_fini(&acceptor->joining);
	event_free(acceptor->timer);
	json_decref(acceptor->result);
	free(acceptor);
}

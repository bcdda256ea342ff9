/* SPDX-License-Identifier: MIT */
#include "gossip/membership/hearsay.h"

#include "base/min_max.h"
#include "base/now.h"
#include "gossip/membership/mass_failure.h"
#include "gossip/membership/members.h"
#include "gossip/outbox.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/types.h"
#include "wire/message.h"

/* For so long after its return, a member may still send the deaths that it declared. */
#define RETURNING_US (5 * SECOND_US)

/* An instance falls silent within this time after it has announced its leave. */
#define LINGERING_MS (5 * SECOND_MS)

/* A process responds under a former ID too, but refutes nothing for it. So a death is
 * believed after so many challenges. */
#define UNREFUTED_COUNT_MAX 16

/* An older record does not show that its member is still alive. */
#define RECENT_MS (10 * SECOND_MS)

/* If clocks differ, a refutation looks old too. So for this long after a doubted
 * return, any newer record is believed. */
#define REFUTATION_US (2 * SECOND_US)

uint64_t
hearsay_death_ttl_ms(const struct settings *settings, bool is_certain)
{
	uint64_t ttl_ms = settings->forget_after_ms & ~(uint64_t)DEATH_TTL_UNCERTAIN;

	return is_certain ? ttl_ms : ttl_ms - DEATH_TTL_UNCERTAIN;
}

/* Whether the record would end a member that this node has reason to consider alive. A
 * node that is not synced may only have its own outdated state for that. */
static bool
contradicts(const struct probes *probes, const struct hearsay *hearsay,
	const struct member *subject)
{
	if (subject == NULL || subject == probes->members->self ||
		subject->state != MEMBER_ALIVE || subject->told_dead ||
		hearsay->view->stamp <= subject->stamp ||
		subject->unrefuted_count >= UNREFUTED_COUNT_MAX)
		return false;
	if (!readiness_is_synced(probes->readiness))
		return false;
	return hearsay->view->deleted ||
	       (hearsay->info->claim != CLAIM_ALIVE &&
		       hearsay->info->start == subject->start);
}

static bool
has_just_returned(const struct member *sender, uint64_t now_us)
{
	return sender->returned_us != 0 && now_us - sender->returned_us < RETURNING_US;
}

static bool
has_stayed_alive(const struct member *sender, uint64_t now_us)
{
	return sender != NULL && sender->state == MEMBER_ALIVE &&
	       !has_just_returned(sender, now_us);
}

/* A member that has crashed is silent for longer before anybody declares it dead. */
static bool
was_just_heard(
	const struct probes *probes, const struct member *subject, uint64_t now_us)
{
	return subject->heard_us != 0 &&
	       now_us - subject->heard_us < probes->settings->suspicion_min_us;
}

/* A short partition may have healed before this node has missed the sender. Checking
 * every death of a mass failure would overload a large cluster, so there one true death
 * shows that the sender is on this side. */
static bool
is_credible(const struct probes *probes, const struct hearsay *hearsay,
	const struct member *subject, const struct member *sender, uint64_t now_us)
{
	bool is_silent = !was_just_heard(probes, subject, now_us);

	/* In a large cluster, few nodes have just heard a lossy member. Their doubt
	 * would only make it flap faster. */
	if ((hearsay->view->life_ms & DEATH_TTL_UNCERTAIN) == 0 &&
		!mass_failure_is_likely(probes, now_us))
		return is_silent || mass_failure_is_shared(probes);
	return is_silent && mass_failure_is_large(probes) &&
	       now_us < sender->credible_until_us;
}

static bool
is_leave(const struct hearsay *hearsay)
{
	return !hearsay->view->deleted && hearsay->info->claim == CLAIM_LEFT;
}

/* An instance that has left can run again from a snapshot of its memory. Then this node
 * hears it, or of it, long after the leave. */
static bool
is_outlived_leave(
	const struct hearsay *hearsay, const struct member *subject, uint64_t now_us)
{
	uint64_t age_ms = hearsay->view->life_ms - hearsay->view->left_ms;
	uint64_t alive_us = max(subject->heard_us, subject->added_us);

	return is_leave(hearsay) && age_ms > (now_us - alive_us) / MS_US + LINGERING_MS;
}

/* This node need not have heard a restored instance. But only a host that was away
 * meanwhile still has the old record. One that was paused even forwards it as news. If
 * this node has forgotten that host, it is unknown at first, and then new. */
static bool
is_credible_leave(const struct hearsay *hearsay, const struct member *subject,
	const struct member *sender, uint64_t now_us)
{
	if (!is_leave(hearsay) || sender == NULL)
		return false;
	if (sender == subject)
		return true;
	if (hearsay->is_broadcast)
		return sender->state != MEMBER_DEAD &&
		       !has_just_returned(sender, now_us);
	return has_stayed_alive(sender, now_us) &&
	       now_us - sender->added_us >= RETURNING_US;
}

bool
hearsay_challenge(struct probes *probes, const struct hearsay *hearsay, uint64_t now_us)
{
	struct member *subject =
		members_find(probes->members, short_id_of(hearsay->view->key.data));
	const struct member *sender = members_find(probes->members, hearsay->sender);
	enum probe_kind kind = PROBE_DOUBT;

	if (!contradicts(probes, hearsay, subject))
		return false;

	bool is_outlived =
		sender != subject && is_outlived_leave(hearsay, subject, now_us);

	if (!is_outlived && is_credible_leave(hearsay, subject, sender, now_us))
		return false;
	if (!is_outlived && !hearsay->view->deleted &&
		has_stayed_alive(sender, now_us)) {
		if (hearsay->is_broadcast &&
			is_credible(probes, hearsay, subject, sender, now_us))
			return false;
		if (hearsay->is_broadcast || mass_failure_is_likely(probes, now_us))
			kind = PROBE_CHECK;
	}
	if (probes_challenge(probes, kind, subject, sender, now_us)) {
		subject->unrefuted_count++;
		outbox_put_record(probes->outbox, &subject->address, hearsay->view, 0,
			COURSE_WIDE);
	}
	return true;
}

bool
hearsay_doubt_return(
	struct probes *probes, const struct hearsay *hearsay, struct now now)
{
	const struct record_view *view = hearsay->view;
	struct member *subject =
		members_find(probes->members, short_id_of(view->key.data));

	if (subject == NULL || subject == probes->members->self ||
		member_is_live(subject) || view->deleted ||
		hearsay->info->claim != CLAIM_ALIVE ||
		view->stamp <= store_stamp(probes->store, view))
		return false;
	if (!readiness_is_synced(probes->readiness) ||
		hearsay->info->start == hearsay->sender_start ||
		hlc_age_ms(probes->hlc, view->stamp, now.wall_ms) < RECENT_MS ||
		now.mono_us < subject->refutes_until_us)
		return false;
	subject->refutes_until_us = now.mono_us + REFUTATION_US;
	return true;
}

/* SPDX-License-Identifier: MIT */
#include "gossip/settle/compat_acceptor.h"

#include "base/now.h"
#include "gossip/settings.h"
#include "gossip/settle/host.h"
#include "gossip/state/readiness.h"

/* The reservations of the last run are lost, and may not have expired yet. */
static bool
abstains(const struct inquiry *inquiry)
{
	const struct quorum_host *host = inquiry->host;

	return !readiness_is_synced(host->readiness) ||
	       (host->settings->up_ms != 0 &&
		       host->now->mono_us <
			       inquiry->promises->started_us + PROMISE_LIFE_MS * MS_US);
}

static enum promise_answer
on_ask(struct inquiry *inquiry)
{
	enum promise_answer answer = inquiry_check_base(inquiry, true);

	if (answer != PROMISE_GIVEN)
		return answer;
	if (abstains(inquiry))
		return PROMISE_REFUSED;
	answer = inquiry_check_free(inquiry);
	return answer == PROMISE_GIVEN ? inquiry_reserve(inquiry) : answer;
}

static enum promise_answer
on_confirm(struct inquiry *inquiry)
{
	enum promise_answer answer = inquiry_compare(inquiry);

	if (answer != PROMISE_GIVEN)
		return answer;
	if (!inquiry_has_reservation(inquiry)) {
		/* Nobody else gets a yes for the version that was replaced. But this
		 * request may be late, and the next writer has reserved its version. */
		if (inquiry->promise != NULL &&
			inquiry->promise->base < inquiry->named.stamp)
			promises_unreserve(inquiry->promises, inquiry->promise);
		return PROMISE_HAS;
	}
	inquiry_note_written(inquiry);
	/* Only a lock asks for so long, and its holder counts its lease from now. */
	return inquiry->request->life_ms > PROMISE_LIFE_MS
		       ? inquiry_grant(inquiry, inquiry->named.stamp)
		       : PROMISE_GIVEN;
}

static enum promise_answer
on_hold(struct inquiry *inquiry)
{
	if (!inquiry_names_lease(inquiry) && inquiry_compare(inquiry) == PROMISE_OLDER)
		return PROMISE_OLDER;
	return inquiry_renew(inquiry);
}

bool
compat_acceptor_answer(struct promises *promises, const struct settle_request *request,
	struct member *asker, struct response *ret_response)
{
	struct inquiry inquiry;
	struct message *promise = &inquiry.response.message;

	inquiry_init(&inquiry, promises, request, asker, request->ballot);
	if (request->step == SETTLE_RELEASE) {
		inquiry_release(&inquiry);
		return false;
	}
	promise->type = MESSAGE_PROMISE;
	if (request->step == SETTLE_CONFIRM)
		promise->promise.answer = on_confirm(&inquiry);
	else if (request->step == SETTLE_HOLD)
		promise->promise.answer = on_hold(&inquiry);
	else
		promise->promise.answer = on_ask(&inquiry);
	*ret_response = inquiry.response;
	return true;
}

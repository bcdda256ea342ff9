/* SPDX-License-Identifier: MIT */
#include "service/listing/listing_watch.h"

#include <jansson.h>

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "service/format/isolation.h"

/* After a daemon restart, the time for local instances to register again. */
#define RETURN_MS 250

/* --- the keys --- */

static void
remove_item(struct listing_watch *watch, const char *key)
{
	isolation_note_removal(&watch->listing->isolation,
		json_object_get(watch->listing->items, key));
	listing_remove(watch->listing, key);
}

static void
note_listing(struct listing_watch *watch)
{
	if (watch->has_listed) {
		watch->batch->hold_ms = loop_now() + RETURN_MS;
		isolation_note_restart(&watch->listing->isolation);
	}
	watch->has_listed = true;
}

void
listing_watch_take(void *context, const struct rumor_change *change)
{
	struct listing_watch *watch = context;

	if (change->kind == RUMOR_SET)
		listing_put(watch->listing, change->key,
			bytes_of(change->value, change->value_len));
	else if (change->kind == RUMOR_GONE)
		remove_item(watch, change->key);
	else
		note_listing(watch);
	batch_note_change(watch->batch, loop_now());
}

/* --- the members --- */

static void
on_member(void *context, const struct rumor_change *)
{
	struct listing_watch *watch = context;

	if (watch->listing->has_all || !isolation_is_idle(&watch->listing->isolation))
		batch_note_change(watch->batch, loop_now());
}

enum rumor_result
listing_watch_follow_members(struct listing_watch *watch)
{
	const struct invocation *invocation = watch->supervisor->invocation;
	const struct rumor_watch members = {.members = true,
		.handler = on_member,
		.context = watch,
		.no_hold = true};
	enum rumor_result result =
		watch->listing->has_all || watch->listing->isolation.keep_ms != 0
			? rumor_watch_async(invocation->rumor, &members, NULL)
			: RUMOR_OK;

	return result == RUMOR_OK ? RUMOR_OK : report_failure(invocation, result, NULL);
}

/* Asks the daemon, since the watch of the members may lag behind that of the keys.
 * While the daemon is away or has yet to sync, the former states stay. */
static enum rumor_result
read_members(struct listing_watch *watch)
{
	struct rumor *rumor = watch->supervisor->invocation->rumor;
	struct listing *listing = watch->listing;

	if (rumor_watch_status(rumor, watch->supervisor->watch_id) ==
		RUMOR_WATCH_WAITING)
		return RUMOR_OK;

	json_t *states = json_object();
	enum rumor_result result = daemon_member_states(rumor, states);

	json_decref(result == RUMOR_OK ? listing->member_states : states);
	if (result == RUMOR_OK)
		listing->member_states = states;
	return result;
}

enum rumor_result
listing_watch_update(struct listing_watch *watch)
{
	struct listing *listing = watch->listing;
	enum rumor_result result =
		listing->has_all ? read_members(watch)
				 : listing_update_kept(listing,
					   watch->supervisor->invocation->rumor);
	const char *message = isolation_describe_change(&listing->isolation);

	if (message != NULL)
		report_note("%s", message);
	return result;
}

/* SPDX-License-Identifier: MIT */
#include "control/call/item.h"

#include "base/address.h"
#include "base/bytes.h"
#include "control/health/quorum.h"
#include "control/health/reason.h"

void
item_write(const struct item *item, bool keys_only, struct now now, struct reply *reply)
{
	char version[VERSION_TEXT_SIZE];
	uint64_t ttl_ms;

	reply_string(reply, "key", item->key);
	if (!keys_only)
		reply_value(reply, item->value);
	reply_text(reply, "version", version_format(item->version, version));
	if (item->is_ephemeral)
		reply_bool(reply, "ephemeral", true);
	if (keys_only)
		return;
	reply_text(reply, "origin", item->origin);
	reply_time(reply, "modified", item->modified_ms);
	if (item->expires_ms == 0)
		return;
	ttl_ms = item->expires_ms > now.wall_ms ? item->expires_ms - now.wall_ms : 0;
	reply_uint(reply, "ttl_ms", ttl_ms);
	reply_uint(
		reply, "age_ms", item->life_ms > ttl_ms ? item->life_ms - ttl_ms : 0);
	reply_time(reply, "expires", item->expires_ms);
}

static void
write_measures(const struct member_view *view, struct now now, struct reply *reply)
{
	if (view->rtt_known)
		reply_us_as_ms(reply, "rtt_ms", view->rtt_us);
	else
		reply_null(reply, "rtt_ms");
	if (view->heard_us != 0 && view->heard_us <= now.mono_us)
		reply_uint(
			reply, "last_heard_ms", (now.mono_us - view->heard_us) / MS_US);
	else
		reply_null(reply, "last_heard_ms");
	if (view->agreement_known && member_view_is_live(view))
		reply_bool(reply, "agrees",
			view->agrees || view->differs_us < VERDICT_DIFFERENT_US);
	else
		reply_null(reply, "agrees");
	if (member_view_is_live(view))
		reply_uint(reply, "differs_ms", view->differs_us / MS_US);
}

void
member_write(const struct member_view *view, const struct quorum_view *quorum,
	struct now now, const char *name, struct reply *reply)
{
	char address[ADDRESS_TEXT_SIZE];

	reply_open(reply, name, '{');
	reply_text(reply, "name", view->name);
	reply_hex(reply, "id", bytes_of(view->id, sizeof(view->id)));
	reply_text(reply, "address", address_format(&view->address, address));
	reply_text(reply, "state", member_state_name(member_view_state(view)));
	reply_word(reply, "start", view->start);
	reply_text(reply, "zone", view->zone);
	reply_text(reply, "version", view->software);
	reply_uint(reply, "feature_level", view->feature_level);
	reply_bool(reply, "self", view->is_self);
	reply_bool(reply, "voter", quorum_has_voter(quorum, view->id));
	reply_bool(reply, "name_conflict", view->name_conflict);
	reply_bool(reply, "missed", view->is_missed);
	reply_bool(reply, "no_udp", view->by_streams);
	reply_bool(reply, "no_tcp", view->no_streams);
	reply_bool(reply, "failing_disk", view->has_failing_disk);
	reply_bool(reply, "lossy", view->is_lossy);
	if (view->via != NULL)
		reply_text(reply, "via", view->via);
	write_measures(view, now, reply);
	if (!member_view_is_live(view)) {
		reply_time(reply, "gone_since", now.wall_ms - view->gone_ms);
		reply_uint(reply, "gone_ms", view->gone_ms);
		reply_uint(reply, "forget_ms", view->forget_ms);
		reply_bool(reply, "replaced", view->is_replaced);
	}
	reply_close(reply, '}');
}

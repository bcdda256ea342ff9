/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/drops.h"

#include <assert.h>
#include <syslog.h>

#include "base/address.h"
#include "base/now.h"
#include "control/health/verdict.h"
#include "rotation/key_history.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "net/tcp.h"
#include "os/log.h"
#include "seal/drop.h"

#define TELL_INTERVAL_US (3600 * SECOND_US)

/* For so long after a legacy datagram, its host is assumed to be too old. */
#define REFUSED_US (60 * SECOND_US)

static_assert(DROP_LEGACY - DROP_OPEN == (int)SEAL_DROP_LEGACY,
	"both have the same reasons in the same order");

/* Each follows the address that it is about. Some packets are repeated by the network,
 * and some hosts stop before they have answered, so that is no news. */
static const struct {
	int level;
	const char *text;
} messages[SEAL_DROP_COUNT] = {
	[SEAL_DROP_OPEN] = {LOG_WARNING,
		"sends unencrypted traffic, which is dropped; if it belongs to this "
		"cluster, remove security.insecure there or install this version of "
		"rumord"},
	[SEAL_DROP_FOREIGN] = {LOG_WARNING, KEY_ADVICE_FOREIGN},
	[SEAL_DROP_DAMAGED] = {LOG_NOTICE,
		"sends traffic that was modified in transit or is not from rumord"},
	[SEAL_DROP_REPEATED] = {LOG_DEBUG, "sends replayed or very late packets"},
	[SEAL_DROP_UNPROVED] = {LOG_DEBUG,
		"has no session with this host; dropping its traffic"},
	[SEAL_DROP_LEGACY] = {LOG_WARNING, KEY_ADVICE_LEGACY},
};

static void
tell(const struct driver *driver, enum seal_drop why, const struct address *from,
	bool has_removed_key)
{
	char address[ADDRESS_TEXT_SIZE];
	const char *text = messages[why].text;

	if (why == SEAL_DROP_FOREIGN && has_removed_key)
		text = KEY_ADVICE_REMOVED;
	if (driver->keyring == NULL)
		text = "sends encrypted traffic, which this host cannot read; set "
		       "security.insecure to the same value on both";
	log_message(
		messages[why].level, "%s %s", address_format_host(from, address), text);
}

/* Who does not know which keys this host has sends a packet under each of its own, so a
 * host that is heard can also be heard with another key. */
static bool
is_heard(const struct driver *driver, const struct address *from)
{
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(driver->node, &cursor, &view))
		if (view.state == MEMBER_ALIVE && address_equal(&view.address, from))
			return true;
	return false;
}

/* A host may try several keys, and a failed connection does not show which, so one
 * packet with a removed key decides for as long as that host is the sender. */
static void
note_foreign(struct drops *drops, const struct seal_drops *last,
	const struct key_history *history)
{
	const struct address *before = &drops->strays[SEAL_DROP_FOREIGN].from;

	if (address_host(before) != address_host(&last->from))
		drops->has_removed_key = false;
	if (last->has_key_id && key_history_has(history, last->claimed_id))
		drops->has_removed_key = true;
}

/* A host that is too old for Noise closes every handshake, whatever its key. */
static bool
is_foreign_refused(const struct drops *drops)
{
	const struct stray *foreign = &drops->strays[SEAL_DROP_FOREIGN];
	const struct stray *legacy = &drops->strays[SEAL_DROP_LEGACY];

	return legacy->at_us != 0 && foreign->at_us < legacy->at_us + REFUSED_US &&
	       address_host(&foreign->from) == address_host(&legacy->from);
}

void
drops_look(struct drops *drops, const struct driver *driver,
	const struct key_history *history)
{
	uint64_t now_us = driver->now.mono_us;

	for (int why = 0; why < SEAL_DROP_COUNT; why++) {
		const struct seal_drops *now = &driver->drops[why];
		struct stray *stray = &drops->strays[why];

		if (now->count == drops->counts[why])
			continue;
		drops->counts[why] = now->count;
		if (why == SEAL_DROP_FOREIGN && is_heard(driver, &now->from))
			continue;
		if (why == SEAL_DROP_FOREIGN)
			note_foreign(drops, now, history);
		stray->at_us = now_us;
		stray->from = now->from;
		if (why == SEAL_DROP_FOREIGN && is_foreign_refused(drops))
			continue;
		if (stray->told_us == 0 ||
			now_us - stray->told_us >= TELL_INTERVAL_US) {
			stray->told_us = now_us;
			tell(driver, (enum seal_drop)why, &stray->from,
				drops->has_removed_key);
		}
	}
}

void
drops_fill(const struct drops *drops, struct strain *strain)
{
	for (int why = 0; why < SEAL_DROP_COUNT; why++)
		strain->drops[DROP_OPEN + why] = drops->counts[why];
	strain->other_key = is_foreign_refused(drops)
				    ? (struct stray){0}
				    : drops->strays[SEAL_DROP_FOREIGN];
	strain->other_key_was_removed = drops->has_removed_key;
	strain->open = drops->strays[SEAL_DROP_OPEN];
	strain->legacy = drops->strays[SEAL_DROP_LEGACY];
}

/* SPDX-License-Identifier: MIT */
#include "gossip/membership/self.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/pack.h"
#include "base/prng.h"
#include "gossip/membership/health.h"
#include "gossip/membership/hearsay.h"
#include "gossip/membership/overlay.h"
#include "gossip/outbox.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/state/own_writes.h"
#include "gossip/state/store.h"
#include "gossip/types.h"
#include "wire/limits.h"
#include "wire/message.h"

/* How long the answer to a ping takes at most to end the suspicion that came with it,
 * and for how long an accusation is remembered. */
#define ANSWERED_US (300 * MS_US)
#define ACCUSED_LATELY_US (5 * SECOND_US)

/* How often members are told that this node leaves, and for how long at most. */
#define LEAVE_AGAIN_US (200 * MS_US)
#define LEAVE_TIME_MAX_US (1 * SECOND_US)

/* Others may invent what makes this node take another id. So it does that a few times
 * in a row, as copies of a machine may have to, and then once a minute. The budget
 * counts in seconds. */
#define RENAME_COUNT 8
#define RENAME_S 60

/* --- records about members --- */

static uint64_t
life_of(const struct self *self, enum member_claim claim)
{
	uint64_t forget_after_ms = self->settings->forget_after_ms;

	switch (claim) {
	case CLAIM_ALIVE:
		break;
	case CLAIM_DEAD:
		return forget_after_ms;
	case CLAIM_LEFT:
		return self->keeps_vote || forget_after_ms < LEFT_LIFE_MS
			       ? forget_after_ms
			       : LEFT_LIFE_MS;
	}
	return 0;
}

static const struct record *
find_record(const struct self *self, const struct member *member)
{
	return store_find(
		self->store, SPACE_MEMBERS, bytes_of(member->id, NODE_ID_SIZE));
}

/* Nodes of all feature levels must write the same bytes when they declare a death, so
 * the record keeps the fields that this one does not know. */
static struct bytes
extension_of(const struct self *self, const struct member *member)
{
	const struct record *record = find_record(self, member);
	struct member_info info;

	if (member == self->members->self)
		return bytes_of(&self->faults, self->faults != 0 ? 1 : 0);
	if (record == NULL || record->stamp != member->stamp ||
		member_info_read(record_value(record), &info) != ERR_OK)
		return bytes_of(NULL, 0);
	return info.extension;
}

static enum err
write_member(const struct self *self, struct member *member, enum member_claim claim,
	uint64_t life_ms, struct now now)
{
	uint8_t value[MEMBER_INFO_LEN_MAX];
	struct writer writer = writer_of(value, sizeof(value));
	struct member_info info = member_info_of(member, claim);
	struct record_view view = {
		.kind = RECORD_MEMBER,
		.stamp = claim == CLAIM_DEAD ? member->stamp + 1 : 0,
		.life_ms = life_ms,
		.key = bytes_of(member->id, NODE_ID_SIZE),
	};
	enum err err;

	assert(claim != CLAIM_DEAD || member != self->members->self);
	info.extension = extension_of(self, member);
	member_info_write(&writer, &info);
	assert(!writer.failed);
	view.value = writer_bytes(&writer);
	err = own_write(self->own_writes, &view, now, NULL);
	if (err != ERR_OK)
		return err;
	/* Above the last stamp there is, none is left. */
	assert(view.stamp > member->stamp || view.stamp == UINT64_MAX);
	member->stamp = view.stamp;
	member->told_dead = claim == CLAIM_DEAD;
	return ERR_OK;
}

enum err
self_write_member(const struct self *self, struct member *member,
	enum member_claim claim, struct now now)
{
	return write_member(self, member, claim, life_of(self, claim), now);
}

enum err
self_write_death(
	const struct self *self, struct member *member, bool is_certain, struct now now)
{
	return write_member(self, member, CLAIM_DEAD,
		hearsay_death_ttl_ms(self->settings, is_certain), now);
}

enum err
self_remove_member(const struct self *self, const struct member *member, struct now now)
{
	struct record_view view = {
		.kind = RECORD_MEMBER,
		.deleted = true,
		.stamp = member->stamp + 1,
		.key = bytes_of(member->id, NODE_ID_SIZE),
	};

	assert(!member_is_live(member));
	return own_write(self->own_writes, &view, now, NULL);
}

void
self_send_member(
	const struct self *self, const struct member *member, const struct address *to)
{
	const struct record *record = find_record(self, member);

	if (record != NULL) {
		struct record_view view = record_view(self->store, record);

		outbox_put_record(self->outbox, to, &view, 0, COURSE_WIDE);
	}
}

/* --- this node --- */

static enum member_claim
own_claim(const struct self *self)
{
	return self->is_leaving ? CLAIM_LEFT : CLAIM_ALIVE;
}

void
self_announce(struct self *self, struct now now)
{
	/* A record that counts more all the same comes again, and is answered then. */
	(void)self_write_member(self, self->members->self, own_claim(self), now);
}

void
self_start(struct self *self, struct now now)
{
	const struct settings *settings = self->settings;
	struct member_info info = {
		.start = settings->identity.start,
		.claim = CLAIM_ALIVE,
		.address = settings->address,
		.features = WIRE_FEATURES,
		.name = bytes_of_string(settings->name),
		.zone = bytes_of_string(settings->zone),
		.software = bytes_of_string(settings->software),
	};
	struct member *member =
		members_put(self->members, settings->identity.id, &info, 0);

	assert(self->members->self == NULL);
	self->members->self = member;
	self->tell_at_us = DEADLINE_NONE;
	budget_init(&self->renames, 1, (RENAME_COUNT - 1) * RENAME_S * SECOND_US);
	member_set_state(self->members, member, MEMBER_ALIVE);
	overlay_add(self->overlay, member);
	self_announce(self, now);
}

void
self_move(struct self *self, const struct address addresses[2], struct now now)
{
	struct member *member = self->members->self;

	assert(!address_is_none(&addresses[0]));
	member->told[0] = addresses[0];
	member->told[1] = addresses[1];
	member->address = addresses[0];
	members_note(self->members, member);
	outputs_notice(
		self->outputs, NOTICE_SELF_MOVED, member->name, &member->address);
	self_announce(self, now);
}

void
self_set_zone(struct self *self, struct bytes zone, struct now now)
{
	assert(zone.len <= NODE_NAME_LEN_MAX);
	members_move_self(self->members, zone);
	overlay_move_self(self->overlay);
	self_announce(self, now);
}

void
self_set_faults(struct self *self, bool has_failing_disk, bool is_lossy, struct now now)
{
	struct member *member = self->members->self;
	uint8_t faults =
		(has_failing_disk ? FAULT_DISK : 0) | (is_lossy ? FAULT_LOSS : 0);

	if (self->is_leaving)
		return;
	if (member->has_failing_disk != has_failing_disk ||
		member->is_lossy != is_lossy)
		members_note(self->members, member);
	member->has_failing_disk = has_failing_disk;
	member->is_lossy = is_lossy;
	if (faults == self->faults)
		return;
	self->faults = faults;
	self_announce(self, now);
}

/* As a rule the answer to the ping that came along refutes it. A member that goes on
 * suspecting this node did not get that answer, and needs to hear it from others. */
void
self_on_suspected(struct self *self, struct now now)
{
	uint64_t since_us = now.mono_us - self->accused_us;

	if (self->is_leaving)
		return;
	if (self->accused_us == 0 || since_us > ACCUSED_LATELY_US) {
		self->accused_us = now.mono_us;
		self->has_refuted = false;
		health_worsen(&self->probes->health, 1);
	} else if (since_us >= ANSWERED_US && !self->has_refuted) {
		self->has_refuted = true;
		self_announce(self, now);
	}
}

/* --- leaving --- */

static void
end_leaving(struct self *self)
{
	assert(self->is_leaving);
	self->tell_at_us = DEADLINE_NONE;
	if (!self->is_detained)
		outputs_notice(self->outputs, NOTICE_LEAVE_DONE, "", NULL);
}

void
self_dismiss(struct self *self)
{
	self->is_detained = false;
	if (self->tell_at_us == DEADLINE_NONE)
		end_leaving(self);
}

/* A member that is leaving too may not pass the news on, so it does not count. */
static void
drop_gone_confirmers(struct self *self)
{
	for (size_t i = self->confirmer_count; i-- > 0;) {
		const struct member *member =
			members_find(self->members, self->confirmers[i]);

		if (member == NULL || !member_is_live(member))
			self->confirmers[i] = self->confirmers[--self->confirmer_count];
	}
}

static bool
is_confirmed(const struct self *self)
{
	return self->confirmer_count == LEAVE_CONFIRMATION_COUNT_MAX ||
	       self->confirmer_count == members_other_live_count(self->members);
}

/* Tells some random live members, twice as many each time. */
static void
say_goodbye(struct self *self, struct now now)
{
	struct member_walk walk = members_walk(self->members, self->prng);
	const struct member *member;

	for (size_t i = 0;
		i < self->tell_count && (member = member_walk_next(&walk)) != NULL;
		i++) {
		self_send_member(self, self->members->self, &member->address);
		probes_start(self->probes, PROBE_LEAVE, member, now.mono_us);
	}
	self->tell_count *= 2;
	self->tell_at_us = now.mono_us + LEAVE_AGAIN_US;
}

void
self_leave(struct self *self, struct now now)
{
	if (self->is_leaving)
		return;
	self->is_leaving = true;
	self->faults = 0;
	member_set_state(self->members, self->members->self, MEMBER_LEFT);
	self_announce(self, now);
	self->leave_end_us = now.mono_us + LEAVE_TIME_MAX_US;
	self->tell_count = LEAVE_CONFIRMATION_COUNT_MAX;
	if (is_confirmed(self))
		end_leaving(self);
	else
		say_goodbye(self, now);
}

void
self_on_confirmed(struct self *self, uint64_t member)
{
	for (size_t i = 0; i < self->confirmer_count; i++)
		if (self->confirmers[i] == member)
			return;
	if (self->tell_at_us == DEADLINE_NONE)
		return;
	assert(self->confirmer_count < LEAVE_CONFIRMATION_COUNT_MAX);
	self->confirmers[self->confirmer_count++] = member;
	drop_gone_confirmers(self);
	if (is_confirmed(self))
		end_leaving(self);
}

/* --- another process with the same id --- */

/* A machine that was put back with its memory may draw again what it drew before. */
static void
draw_id(struct self *self, uint8_t id[NODE_ID_SIZE])
{
	do
		for (size_t i = 0; i < NODE_ID_SIZE; i++)
			id[i] = (uint8_t)prng_next(self->prng);
	while (members_find(self->members, short_id_of(id)) != NULL);
}

static void
change_id(struct self *self, const struct address *other, struct now now)
{
	uint8_t id[NODE_ID_SIZE];

	assert(!self->members->self->told_dead);
	draw_id(self, id);
	budget_spend(&self->renames, RENAME_S, now.mono_us);
	self->is_outdone = false;
	self->rival_start = 0;
	members_rename_self(self->members, id);
	overlay_move_self(self->overlay);
	outputs_bytes(self->outputs, OUTPUT_IDENTITY, bytes_of(id, NODE_ID_SIZE));
	outputs_notice(
		self->outputs, NOTICE_ID_CHANGED, self->members->self->name, other);
	self_announce(self, now);
}

static bool
may_change_id(const struct self *self, struct now now)
{
	return !budget_is_spent(&self->renames, now.mono_us);
}

/* A record with another start may be about an earlier life of this node, and come late.
 * When the same start speaks again, after this node has answered, it is another process
 * that is alive. */
static bool
has_to_give_way(struct self *self, const struct member_info *info)
{
	uint64_t start = self->members->self->start;
	bool is_alive = self->rival_start == info->start;

	if (info->claim != CLAIM_ALIVE || info->start == start)
		return false;
	self->rival_start = info->start;
	self->has_clone = true;
	return is_alive && info->start < start;
}

/* --- what others say --- */

static bool
is_own_word(const struct self *self, const struct record_view *view,
	const struct member_info *info)
{
	const struct member *member = self->members->self;

	return memcmp(view->key.data, member->id, NODE_ID_SIZE) == 0 &&
	       view->stamp != UINT64_MAX && info->start == member->start &&
	       info->claim == own_claim(self) &&
	       address_equal(&info->address, &member->told[0]) &&
	       address_equal(&info->other, &member->told[1]) &&
	       bytes_equal(info->extension, extension_of(self, member));
}

bool
self_take(struct self *self, const struct record_view *view,
	const struct member_info *info, struct now now)
{
	struct member *member = self->members->self;

	assert(short_id_of(view->key.data) == member->short_id);
	if (is_own_word(self, view, info)) {
		member->stamp = view->stamp;
		return false;
	}
	/* Nothing that this node says would count more than the highest stamp. */
	self->is_outdone = view->stamp == UINT64_MAX;
	if ((has_to_give_way(self, info) || self->is_outdone) &&
		may_change_id(self, now)) {
		change_id(self, &info->address, now);
		return true;
	}
	if (info->claim == CLAIM_DEAD && info->start == member->start)
		outputs_notice(self->outputs, NOTICE_SELF_ACCUSED, member->name,
			&info->address);
	self_announce(self, now);
	return false;
}

/* --- time --- */

void
self_tick(struct self *self, struct now now)
{
	if (self->is_outdone && may_change_id(self, now))
		change_id(self, &self->members->self->address, now);
	if (now.mono_us < self->tell_at_us)
		return;
	assert(self->is_leaving);
	drop_gone_confirmers(self);
	if (now.mono_us >= self->leave_end_us || is_confirmed(self))
		end_leaving(self);
	else
		say_goodbye(self, now);
}

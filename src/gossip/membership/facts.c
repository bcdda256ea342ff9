/* SPDX-License-Identifier: MIT */
#include "gossip/membership/facts.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/pack.h"
#include "gossip/membership/members.h"
#include "gossip/outputs.h"
#include "gossip/state/key.h"
#include "gossip/state/own_writes.h"
#include "gossip/types.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/record.h"

/* So many records are looked at in one turn. */
#define BATCH_COUNT 1024

/* How often to look, and how long after a start under another name: by then it is known
 * whether another node has the former id. */
#define LOOK_INTERVAL_US (5 * SECOND_US)
#define FORMER_KNOWN_US (30 * SECOND_US)

/* In the order of keys all facts stand together. */
#define FACT_FIRST '@'

void
facts_init(struct facts *facts, const struct identity *identity, struct store *store,
	struct own_writes *own_writes, const struct members *members,
	struct outputs *outputs, struct now now)
{
	*facts = (struct facts){
		.store = store,
		.own_writes = own_writes,
		.members = members,
		.outputs = outputs,
		.former = identity->former,
		.former_at_us = now.mono_us + FORMER_KNOWN_US,
		.look_at_us = now.mono_us + (identity->former == 0 ? LOOK_INTERVAL_US
								   : FORMER_KNOWN_US),
		.id_seen = short_id_of(identity->id),
	};
}

/* The key with the name of this node; false when it would be too long. */
static bool
rename_key(const struct facts *facts, struct bytes key, struct writer *writer)
{
	size_t rest = 1 + key_owner_name(key).len;

	assert(key_is_owned(key));
	write_u8(writer, FACT_FIRST);
	write_raw(writer, bytes_of_string(facts->members->self->name));
	write_raw(writer, bytes_after(key, rest));
	return !writer->failed;
}

/* The stamp is only just higher, so what this node has written since counts more. */
static void
take_over(struct facts *facts, const struct record *record, struct now now)
{
	uint8_t bytes[WIRE_KEY_LEN_MAX];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct record_view view = record_view(facts->store, record);
	const struct record *held;

	assert(record->kind == RECORD_FACT);
	if (!rename_key(facts, view.key, &writer))
		return;
	view.key = writer_bytes(&writer);
	view.writer = facts->members->self->short_id;
	view.stamp += view.stamp != UINT64_MAX;
	/* A second copy would have a shorter TTL and so another hash, which may win. */
	held = store_find(facts->store, SPACE_KEYS, view.key);
	if (held != NULL && held->writer == view.writer && held->stamp == view.stamp)
		return;
	own_write_again(facts->own_writes, &view, now);
}

static bool
is_left_to_this_node(const struct facts *facts, const struct record *record)
{
	const struct members *members = facts->members;
	const struct member *writer = members_find(members, record->writer);
	struct bytes name = key_owner_name(record_key(record));

	if (writer == members->self ||
		(writer != NULL && member_is_live(writer) &&
			bytes_equal(name, bytes_of_string(writer->name))))
		return false;
	return record->writer == facts->former ||
	       bytes_equal(name, bytes_of_string(members->self->name));
}

/* When the former id is forgotten there is nothing left to take over, and when it is
 * heard it belongs to another node. */
static void
check_former(struct facts *facts)
{
	const struct member *former = members_find(facts->members, facts->former);

	if (facts->former == 0 || (former != NULL && former->heard_us == 0))
		return;
	facts->former = 0;
	outputs_bytes(facts->outputs, OUTPUT_IDENTITY,
		bytes_of(facts->members->self->id, NODE_ID_SIZE));
}

/* The store's fingerprint would miss hidden facts, and the death of a suspect whose
 * record already says so. */
static uint64_t
checksum_of_inputs(const struct facts *facts)
{
	return facts->store->key_sum + facts->members->version;
}

/* Facts under a former name may stand anywhere among the facts. While `is_early`, they
 * are left for a later look. */
static void
begin(struct facts *facts, bool is_early)
{
	struct writer writer = writer_of(facts->prefix, sizeof(facts->prefix));

	assert(!facts->is_scanning);
	if (!is_early)
		check_former(facts);
	write_u8(&writer, FACT_FIRST);
	if (facts->former == 0 || is_early) {
		write_raw(&writer, bytes_of_string(facts->members->self->name));
		write_u8(&writer, '/');
	}
	facts->prefix_len = writer.len;
	store_scan_init(&facts->scan, facts->store, SPACE_KEYS, writer_bytes(&writer));
	facts->is_scanning = true;
	if (!is_early)
		facts->seen = checksum_of_inputs(facts);
}

/* False at the end. */
static bool
look_at_next(struct facts *facts, struct now now)
{
	const struct record *record = store_scan_next(&facts->scan);

	assert(facts->prefix_len > 0);
	if (record == NULL || !bytes_has_prefix(record_key(record),
				      bytes_of(facts->prefix, facts->prefix_len)))
		return false;
	if (is_left_to_this_node(facts, record))
		take_over(facts, record, now);
	return true;
}

void
facts_tick(struct facts *facts, struct now now)
{
	uint64_t id = facts->members->self->short_id;
	bool is_early = facts->former != 0 && now.mono_us < facts->former_at_us;

	/* This node has just drawn another id. */
	if (facts->id_seen != id)
		facts->look_at_us = now.mono_us;
	facts->id_seen = id;
	if (now.mono_us < facts->look_at_us)
		return;
	if (!facts->is_scanning && facts->seen != checksum_of_inputs(facts))
		begin(facts, is_early);
	for (int i = 0; i < BATCH_COUNT && facts->is_scanning; i++)
		facts->is_scanning = look_at_next(facts, now);
	if (facts->is_scanning)
		return;
	facts->look_at_us = now.mono_us + LOOK_INTERVAL_US;
	if (is_early && facts->look_at_us > facts->former_at_us)
		facts->look_at_us = facts->former_at_us;
}

uint64_t
facts_deadline(const struct facts *facts)
{
	bool is_due = facts->is_scanning || facts->seen != checksum_of_inputs(facts);

	return is_due ? facts->look_at_us : DEADLINE_NONE;
}

/* SPDX-License-Identifier: MIT */
#include "codec.h"

#include <check.h>

struct bytes
encode_message(uint8_t *data, size_t size, const struct message *message)
{
	struct writer writer = writer_of(data, size);

	message_write(&writer, message);
	ck_assert(!writer.failed);
	return writer_bytes(&writer);
}

enum message_result
decode_message(struct bytes bytes, struct message *ret_message)
{
	struct reader reader = reader_of(bytes);

	return message_read(&reader, WIRE_BODY_LEN_MAX, ret_message);
}

void
assert_same_bytes(struct bytes a, struct bytes b)
{
	ck_assert_uint_eq(a.len, b.len);
	ck_assert(bytes_equal(a, b));
}

void
assert_same_record(const struct record_view *a, const struct record_view *b)
{
	ck_assert_int_eq(a->kind, b->kind);
	ck_assert_int_eq(a->deleted, b->deleted);
	ck_assert_uint_eq(a->stamp, b->stamp);
	ck_assert_uint_eq(a->life_ms, b->life_ms);
	ck_assert_uint_eq(a->writer, b->writer);
	assert_same_bytes(a->key, b->key);
	assert_same_bytes(a->value, b->value);
	ck_assert_uint_eq(a->left_ms, b->left_ms);
	ck_assert_uint_eq(a->tomb_ms, b->tomb_ms);
}

void
assert_same_info(const struct member_info *a, const struct member_info *b)
{
	ck_assert_uint_eq(a->start, b->start);
	ck_assert_int_eq(a->claim, b->claim);
	ck_assert(address_equal(&a->address, &b->address));
	ck_assert_uint_eq(a->features, b->features);
	assert_same_bytes(a->name, b->name);
	assert_same_bytes(a->zone, b->zone);
	assert_same_bytes(a->software, b->software);
	assert_same_bytes(a->extension, b->extension);
}

static void
assert_same_state(const struct state_summary *a, const struct state_summary *b)
{
	ck_assert_uint_eq(a->fingerprint, b->fingerprint);
	ck_assert_uint_eq(a->record_count, b->record_count);
	ck_assert_uint_eq(a->stamp, b->stamp);
	ck_assert(a->synced == b->synced);
	ck_assert_int_eq(a->is_uninitialized, b->is_uninitialized);
}

static void
assert_same_ping(const struct message *a, const struct message *b)
{
	ck_assert_uint_eq(a->ping.probe, b->ping.probe);
	if (a->type == MESSAGE_ACK) {
		ck_assert_uint_eq(a->ping.wall_ms, b->ping.wall_ms);
		ck_assert(a->ping.agrees == b->ping.agrees);
		if (a->ping.agrees)
			return;
		ck_assert(address_equal(&a->ping.seen, &b->ping.seen));
	}
	assert_same_state(&a->ping.state, &b->ping.state);
}

static void
assert_same_ping_req(const struct message *a, const struct message *b)
{
	ck_assert_uint_eq(a->ping_req.probe, b->ping_req.probe);
	ck_assert_uint_eq(a->ping_req.target, b->ping_req.target);
}

static void
assert_same_suspect(const struct message *a, const struct message *b)
{
	ck_assert_uint_eq(a->suspect.member, b->suspect.member);
	ck_assert_uint_eq(a->suspect.stamp, b->suspect.stamp);
}

static void
assert_same_carried(const struct message *a, const struct message *b)
{
	ck_assert_uint_eq(a->record.hops, b->record.hops);
	ck_assert_int_eq(a->record.course, b->record.course);
	if (a->type == MESSAGE_HEAD)
		ck_assert_uint_eq(a->record.hash, b->record.hash);
	assert_same_record(&a->record.view, &b->record.view);
}

static void
assert_same_hashes(const struct message *a, const struct message *b)
{
	ck_assert_uint_eq(a->hashes.count, b->hashes.count);
	assert_same_bytes(a->hashes.bytes, b->hashes.bytes);
}

static void
assert_same_row(const struct symbol_row *a, const struct symbol_row *b)
{
	ck_assert_uint_eq(a->range, b->range);
	ck_assert_uint_eq(a->first, b->first);
	ck_assert_uint_eq(a->count, b->count);
}

static void
assert_same_sketch(const struct message *a, const struct message *b)
{
	if (a->type != MESSAGE_SKETCH) {
		assert_same_row(&a->more, &b->more);
		return;
	}
	assert_same_row(&a->sketch.row, &b->sketch.row);
	ck_assert(a->sketch.last == b->sketch.last);
	ck_assert_uint_eq(a->sketch.item_count, b->sketch.item_count);
	assert_same_bytes(a->sketch.levels, b->sketch.levels);
	for (size_t i = 0; i < a->sketch.row.count; i++) {
		const struct symbol *symbol_a = &a->sketch.symbols[i];
		const struct symbol *symbol_b = &b->sketch.symbols[i];

		ck_assert_uint_eq(symbol_a->sum, symbol_b->sum);
		ck_assert_uint_eq(symbol_a->check, symbol_b->check);
	}
}

static void
assert_same_transfer(const struct message *a, const struct message *b)
{
	if (a->type == MESSAGE_RECEIPT) {
		ck_assert_uint_eq(a->receipt, b->receipt);
		return;
	}
	if (a->type == MESSAGE_FETCH) {
		ck_assert_uint_eq(a->fetch.hash, b->fetch.hash);
		ck_assert_uint_eq(a->fetch.offset, b->fetch.offset);
		return;
	}
	ck_assert_uint_eq(a->part.size, b->part.size);
	ck_assert_uint_eq(a->part.offset, b->part.offset);
	ck_assert_uint_eq(a->part.left_ms, b->part.left_ms);
	ck_assert_uint_eq(a->part.tomb_ms, b->part.tomb_ms);
	assert_same_bytes(a->part.bytes, b->part.bytes);
}

static void
assert_same_reach(const struct message *a, const struct message *b)
{
	if (a->type == MESSAGE_REACH) {
		ck_assert_uint_eq(a->reach.hash, b->reach.hash);
		return;
	}
	ck_assert_uint_eq(a->reached.hash, b->reached.hash);
	ck_assert(a->reached.has == b->reached.has);
	ck_assert_uint_eq(a->reached.age_us, b->reached.age_us);
}

static void
assert_same_list_id(struct list_id a, struct list_id b)
{
	ck_assert_uint_eq(a.lineage, b.lineage);
	ck_assert_uint_eq(a.epoch, b.epoch);
}

static void
assert_same_list(const struct voter_list *a, const struct voter_list *b)
{
	assert_same_list_id(a->id, b->id);
	ck_assert_uint_eq(a->count, b->count);
	ck_assert_mem_eq(a->voters, b->voters, a->count * sizeof(*a->voters));
}

static void
assert_same_propose(const struct message *a, const struct message *b)
{
	ck_assert_uint_eq(a->settle.ballot, b->settle.ballot);
	ck_assert_uint_eq(a->settle.round, b->settle.round);
	ck_assert_int_eq(a->settle.step, b->settle.step);
	ck_assert_uint_eq(a->settle.life_ms, b->settle.life_ms);
	ck_assert_uint_eq(a->settle.stamp, b->settle.stamp);
	ck_assert_uint_eq(a->settle.hash, b->settle.hash);
	assert_same_bytes(a->settle.key, b->settle.key);
	assert_same_list_id(a->settle.list, b->settle.list);
	ck_assert(a->settle.ignores_list == b->settle.ignores_list);
	ck_assert(a->settle.is_blind == b->settle.is_blind);
	ck_assert_uint_eq(a->settle.proposal, b->settle.proposal);
	ck_assert_uint_eq(a->settle.token, b->settle.token);
	ck_assert_uint_eq(a->settle.fingerprint, b->settle.fingerprint);
	ck_assert_uint_eq(a->settle.ticket, b->settle.ticket);
}

static void
assert_same_vote(const struct message *a, const struct message *b)
{
	ck_assert_uint_eq(a->promise.ballot, b->promise.ballot);
	ck_assert_uint_eq(a->promise.round, b->promise.round);
	ck_assert_int_eq(a->promise.answer, b->promise.answer);
	ck_assert_uint_eq(a->promise.stamp, b->promise.stamp);
	ck_assert_uint_eq(a->promise.holder, b->promise.holder);
	ck_assert(a->promise.is_vote == b->promise.is_vote);
	ck_assert_uint_eq(a->promise.hash, b->promise.hash);
	ck_assert_uint_eq(a->promise.ticket, b->promise.ticket);
}

static void
assert_same_voters(const struct message *a, const struct message *b)
{
	ck_assert(a->voters.wants_reply == b->voters.wants_reply);
	ck_assert(a->voters.has_quorum == b->voters.has_quorum);
	ck_assert_int_eq(a->voters.candidacy, b->voters.candidacy);
	ck_assert_uint_eq(a->voters.vote, b->voters.vote);
	assert_same_list(&a->voters.list, &b->voters.list);
	ck_assert_uint_eq(a->voters.retired_count, b->voters.retired_count);
	for (size_t i = 0; i < a->voters.retired_count; i++)
		assert_same_list_id(a->voters.retired[i], b->voters.retired[i]);
}

static void
assert_same_change(const struct message *a, const struct message *b)
{
	const struct lease_page *page = &a->change.page;

	ck_assert_int_eq(a->change.step, b->change.step);
	ck_assert_uint_eq(a->change.ballot, b->change.ballot);
	assert_same_list(&a->change.next, &b->change.next);
	ck_assert_uint_eq(a->change.stamp, b->change.stamp);
	ck_assert_uint_eq(a->change.ticket, b->change.ticket);
	ck_assert(lease_id_equal(a->change.cursor, b->change.cursor));
	ck_assert(page->has_more == b->change.page.has_more);
	ck_assert_uint_eq(page->count, b->change.page.count);
	ck_assert_mem_eq(page->leases, b->change.page.leases,
		page->count * sizeof(*page->leases));
	if (a->type == MESSAGE_CHANGE) {
		assert_same_list_id(a->change.list, b->change.list);
		return;
	}
	ck_assert_int_eq(a->change.result, b->change.result);
	ck_assert(a->change.is_vote == b->change.is_vote);
	ck_assert_uint_eq(a->change.fingerprint, b->change.fingerprint);
}

static void
assert_same_quorum(const struct message *a, const struct message *b)
{
	if (a->type == MESSAGE_PROPOSE)
		assert_same_propose(a, b);
	else if (a->type == MESSAGE_VOTE)
		assert_same_vote(a, b);
	else if (a->type == MESSAGE_VOTERS)
		assert_same_voters(a, b);
	else
		assert_same_change(a, b);
}

static void
assert_same_probe(const struct message *a, const struct message *b)
{
	if (a->type == MESSAGE_PING || a->type == MESSAGE_ACK)
		assert_same_ping(a, b);
	else if (a->type == MESSAGE_PING_REQ)
		assert_same_ping_req(a, b);
	else
		ck_assert_uint_eq(a->answer.probe, b->answer.probe);
}

static void
assert_same_path(const struct message *a, const struct message *b)
{
	if (a->type == MESSAGE_FARTHEST) {
		ck_assert_uint_eq(a->farthest.rtt_ms, b->farthest.rtt_ms);
		ck_assert_uint_eq(a->farthest.age_ms, b->farthest.age_ms);
		return;
	}
	ck_assert_uint_eq(a->relay.hops, b->relay.hops);
	ck_assert(a->relay.is_trial == b->relay.is_trial);
	ck_assert_uint_eq(a->relay.target, b->relay.target);
	ck_assert_uint_eq(a->relay.origin, b->relay.origin);
	ck_assert(bytes_equal(a->relay.messages, b->relay.messages));
}

static void
assert_same_exchange(const struct message *a, const struct message *b)
{
	if (a->type == MESSAGE_STATE)
		assert_same_state(&a->state, &b->state);
	else
		assert_same_bytes(a->tombstones, b->tombstones);
}

void
assert_same_message(const struct message *a, const struct message *b)
{
	ck_assert(a->type == b->type && a->type != MESSAGE_TYPE_COUNT);
	switch (a->type) {
	case MESSAGE_PING:
	case MESSAGE_ACK:
	case MESSAGE_PING_REQ:
	case MESSAGE_NACK:
	case MESSAGE_CALL:
	case MESSAGE_RELAYED_ACK:
		assert_same_probe(a, b);
		break;
	case MESSAGE_SUSPECT:
		assert_same_suspect(a, b);
		break;
	case MESSAGE_RECORD:
	case MESSAGE_GIVE:
	case MESSAGE_HEAD:
		assert_same_carried(a, b);
		break;
	case MESSAGE_IHAVE:
	case MESSAGE_GRAFT:
	case MESSAGE_LARGE:
	case MESSAGE_INTEREST:
	case MESSAGE_LIST:
	case MESSAGE_WANT:
	case MESSAGE_OFFER:
		assert_same_hashes(a, b);
		break;
	case MESSAGE_TOMBSTONES:
	case MESSAGE_STATE:
		assert_same_exchange(a, b);
		break;
	case MESSAGE_SKETCH:
	case MESSAGE_MORE:
	case MESSAGE_LOOK:
		assert_same_sketch(a, b);
		break;
	case MESSAGE_FETCH:
	case MESSAGE_PART:
	case MESSAGE_RECEIPT:
		assert_same_transfer(a, b);
		break;
	case MESSAGE_REACH:
	case MESSAGE_REACHED:
		assert_same_reach(a, b);
		break;
	case MESSAGE_PROPOSE:
	case MESSAGE_VOTE:
	case MESSAGE_VOTERS:
	case MESSAGE_CHANGE:
	case MESSAGE_CHANGED:
		assert_same_quorum(a, b);
		break;
	case MESSAGE_FARTHEST:
	case MESSAGE_RELAY:
		assert_same_path(a, b);
		break;
	case MESSAGE_BUSY:
	case MESSAGE_EXACT:
	case MESSAGE_WHOLE:
	case MESSAGE_PRUNE:
	case MESSAGE_RELIEVE:
	case MESSAGE_READY:
	case MESSAGE_DONE:
	case MESSAGE_PULL:
	case MESSAGE_TYPE_COUNT:
		break;
	}
}

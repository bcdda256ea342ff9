/* SPDX-License-Identifier: MIT */
#include "golden_messages.h"

#include <check.h>

#include "gossip/settle/leases.h"
#include "gossip/state/digest.h"
#include "gossip/state/sketch.h"
#include "wire/header.h"

#define DB1_START UINT64_C(0x1817161514131211)
#define DB1_SHORT_ID UINT64_C(0x8796a5b4c3d2e1f0)

/* 2027-01-01 00:00:00 UTC */
#define START_MS UINT64_C(1798761600000)
#define STAMP(ms, counter) ((START_MS + (ms)) << 16 | (counter))

#define HOUR_MS UINT64_C(3600000)
#define DAY_MS (24 * HOUR_MS)

const uint8_t web1_id[WIRE_ID_SIZE] = {0x00, 0x11, 0x22, 0x33, 0x44, 0x55, 0x66, 0x77,
	0x88, 0x99, 0xaa, 0xbb, 0xcc, 0xdd, 0xee, 0xff};

static const struct address web1_address = {
	.family = 4, .ip = {192, 0, 2, 1}, .port = 7117};
static const struct address db1_address = {
	.family = 6, .ip = {0x20, 0x01, 0x0d, 0xb8, [15] = 2}, .port = 7118};

static struct member_info
web1_info(void)
{
	return (struct member_info){
		.start = WEB1_START,
		.claim = CLAIM_ALIVE,
		.address = web1_address,
		.features = 1,
		.name = bytes_of_string("web1"),
		.zone = bytes_of_string("eu-1"),
		.software = bytes_of_string("rumord 0.2.0"),
	};
}

struct member_info
db1_info(void)
{
	return (struct member_info){
		.start = DB1_START,
		.claim = CLAIM_DEAD,
		.address = db1_address,
		.features = 1,
		.name = bytes_of_string("db1"),
		.software = bytes_of_string("rumord 0.2.0"),
	};
}

/* --- records --- */

static struct message
record_member(struct room *room)
{
	struct writer writer = writer_of(room->data, sizeof(room->data));
	struct member_info info = web1_info();

	member_info_write(&writer, &info);
	ck_assert(!writer.failed);
	return (struct message){.type = MESSAGE_RECORD,
		.record.view = {.kind = RECORD_MEMBER,
			.stamp = STAMP(0, 0),
			.key = bytes_of(web1_id, sizeof(web1_id)),
			.value = writer_bytes(&writer)}};
}

static struct message
record_shared(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_RECORD,
		.record = {.hops = 1,
			.view = {.kind = RECORD_SHARED,
				.stamp = STAMP(1000, 0),
				.writer = WEB1_SHORT_ID,
				.key = bytes_of_string("app/db/primary"),
				.value = bytes_of_string("db1")}}};
}

static struct message
record_fact(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_RECORD,
		.record.view = {.kind = RECORD_FACT,
			.stamp = STAMP(1000, 1),
			.life_ms = HOUR_MS,
			.writer = WEB1_SHORT_ID,
			.key = bytes_of_string("@web1/role"),
			.value = bytes_of_string("frontend"),
			.left_ms = HOUR_MS - 2000}};
}

static struct message
record_ephemeral(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_RECORD,
		.record.view = {.kind = RECORD_EPHEMERAL,
			.stamp = STAMP(2000, 1),
			.writer = WEB1_START,
			.key = bytes_of_string("app/leader"),
			.value = bytes_of_string("web1"),
			.tomb_ms = 90 * DAY_MS}};
}

static struct message
record_deleted(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_RECORD,
		.record = {.hops = 3,
			.course = COURSE_WITHIN,
			.view = {.kind = RECORD_SHARED,
				.deleted = true,
				.stamp = STAMP(2000, 0),
				.key = bytes_of_string("app/old"),
				.tomb_ms = 90 * DAY_MS}}};
}

/* --- what web1 holds --- */

static uint64_t
hash_of(const struct message *message)
{
	return record_hash(&message->record.view, header_cluster("default"));
}

static void
find_hashes(uint64_t ret_hashes[GOLDEN_RECORD_COUNT])
{
	static struct message (*const records[GOLDEN_RECORD_COUNT])(struct room *) = {
		record_member, record_shared, record_fact, record_ephemeral};

	for (size_t i = 0; i < GOLDEN_RECORD_COUNT; i++) {
		struct room room;
		struct message message = records[i](&room);

		ret_hashes[i] = hash_of(&message);
	}
}

struct state_summary
golden_state(void)
{
	struct state_summary state = {
		.record_count = GOLDEN_RECORD_COUNT,
		.stamp = STAMP(2001, 0),
		.synced = true,
	};
	uint64_t hashes[GOLDEN_RECORD_COUNT];

	find_hashes(hashes);
	for (size_t i = 0; i < GOLDEN_RECORD_COUNT; i++)
		state.fingerprint += hashes[i];
	return state;
}

/* --- the other messages --- */

static struct message
ping(struct room *room)
{
	(void)room;
	return (struct message){
		.type = MESSAGE_PING, .ping = {.probe = 42, .state = golden_state()}};
}

static struct message
ack(struct room *room)
{
	struct message message = ping(room);

	message.type = MESSAGE_ACK;
	message.ping.wall_ms = START_MS + 5000;
	message.ping.seen = web1_address;
	return message;
}

static struct message
ack_agrees(struct room *room)
{
	struct message message = ack(room);

	message.ping.agrees = true;
	return message;
}

static struct message
ping_req(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_PING_REQ,
		.ping_req = {.probe = 43, .target = DB1_SHORT_ID}};
}

static struct message
nack(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_NACK, .answer = {.probe = 43}};
}

static struct message
suspect(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_SUSPECT,
		.suspect = {.member = DB1_SHORT_ID, .stamp = STAMP(500, 0)}};
}

/* Of the records of keys that anybody may write. */
static struct message
ihave(struct room *room)
{
	struct message message = {
		.type = MESSAGE_IHAVE, .hashes = hash_list_of(room->data)};
	uint64_t hashes[GOLDEN_RECORD_COUNT];

	find_hashes(hashes);
	hash_list_add(&message.hashes, hashes[1]);
	hash_list_add(&message.hashes, hashes[3]);
	return message;
}

static struct message
prune(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_PRUNE};
}

static struct message
fetch(struct room *room)
{
	struct message record = record_shared(room);

	return (struct message){.type = MESSAGE_FETCH,
		.fetch = {.hash = hash_of(&record), .offset = 32}};
}

/* The end of the record in record_shared. */
static struct message
part(struct room *room)
{
	struct message record = record_shared(room);
	struct writer writer = writer_of(room->data, sizeof(room->data));

	record_write(&writer, &record.record.view);
	ck_assert(!writer.failed);
	return (struct message){.type = MESSAGE_PART,
		.part = {.size = writer.len,
			.offset = 32,
			.bytes = bytes_of(room->data + 32, writer.len - 32)}};
}

static void
fill_sketch(struct sketch *sketch)
{
	uint64_t hashes[GOLDEN_RECORD_COUNT];

	find_hashes(hashes);
	for (size_t i = 0; i < GOLDEN_RECORD_COUNT; i++)
		sketch_add(sketch, hashes[i]);
}

static struct message
sketch(struct room *room)
{
	struct message message = {
		.type = MESSAGE_SKETCH,
		.sketch = {.row = {.count = 4},
			.last = true,
			.item_count = GOLDEN_RECORD_COUNT},
	};
	struct sketch sketch;

	sketch_init(&sketch, header_cluster("default"));
	fill_sketch(&sketch);
	sketch_read(&sketch, SKETCH_RANGE_ALL, 0, message.sketch.row.count,
		message.sketch.symbols);
	message.sketch.levels =
		bytes_of(room->data, sketch_levels(&sketch, room->data));
	sketch_fini(&sketch);
	return message;
}

static struct message
more(struct room *room)
{
	(void)room;
	return (struct message){
		.type = MESSAGE_MORE, .more = {.range = 8, .first = 512, .count = 128}};
}

static struct message
tombstones(struct room *room)
{
	struct writer writer = writer_of(room->data, sizeof(room->data));
	struct digest digest = digest_of(bytes_of_string("app/old"));
	struct tombstone tombstone = {.stamp = STAMP(2000, 0), .left_ms = 90 * DAY_MS};

	memcpy(tombstone.key, digest.bytes, sizeof(tombstone.key));
	tombstone_write(&writer, &tombstone);
	ck_assert(!writer.failed);
	return (struct message){
		.type = MESSAGE_TOMBSTONES, .tombstones = writer_bytes(&writer)};
}

static struct message
state(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_STATE, .state = golden_state()};
}

static struct message
head(struct room *room)
{
	struct message message = record_shared(room);

	message.type = MESSAGE_HEAD;
	message.record.hash = hash_of(&message);
	message.record.hops = 0;
	message.record.view.value = bytes_of(NULL, 0);
	return message;
}

/* web1 sets app/db/primary if it has the version that record_shared has. */
#define GOLDEN_BALLOT UINT64_C(0x5eed5eed0badcafe)

static struct message
reach(struct room *room)
{
	struct message record = record_shared(room);

	return (struct message){
		.type = MESSAGE_REACH,
		.reach = {.hash = hash_of(&record)},
	};
}

static struct message
reached(struct room *room)
{
	struct message record = record_shared(room);

	return (struct message){
		.type = MESSAGE_REACHED,
		.reached = {.hash = hash_of(&record), .has = true, .age_us = 12000},
	};
}

static struct message
farthest(struct room *room)
{
	(void)room;
	return (struct message){
		.type = MESSAGE_FARTHEST,
		.farthest = {.rtt_ms = 600, .age_ms = 2000},
	};
}

static struct message
receipt(struct room *room)
{
	(void)room;
	return (struct message){.type = MESSAGE_RECEIPT, .receipt = 8192};
}

static struct message
relay(struct room *room)
{
	struct writer writer = writer_of(room->data, sizeof(room->data));

	message_write(&writer, &(struct message){.type = MESSAGE_PRUNE});
	return (struct message){
		.type = MESSAGE_RELAY,
		.relay = {.hops = 1,
			.target = DB1_SHORT_ID,
			.origin = WEB1_START,
			.messages = writer_bytes(&writer)},
	};
}

/* --- voters --- */

#define LINEAGE STAMP(100, 0x1234)
#define WEB1_VOTE UINT64_C(0x2827262524232221)
#define DB1_VOTE UINT64_C(0x3837363534333231)

static struct voter_list
both_voters(uint64_t epoch)
{
	return (struct voter_list){
		.id = {LINEAGE, epoch},
		.count = 2,
		.voters = {{WEB1_SHORT_ID, WEB1_VOTE}, {DB1_SHORT_ID, DB1_VOTE}},
	};
}

static struct message
propose(struct room *room)
{
	struct message record = record_shared(room);

	return (struct message){
		.type = MESSAGE_PROPOSE,
		.settle = {.ballot = GOLDEN_BALLOT,
			.round = 1,
			.step = SETTLE_ASK,
			.life_ms = 2000,
			.stamp = record.record.view.stamp,
			.hash = hash_of(&record),
			.key = record.record.view.key,
			.list = both_voters(2).id,
			.proposal = STAMP(3000, 0)},
	};
}

static struct message
vote(struct room *room)
{
	struct message record = record_shared(room);

	return (struct message){
		.type = MESSAGE_VOTE,
		.promise = {.ballot = GOLDEN_BALLOT,
			.round = 1,
			.answer = PROMISE_GIVEN,
			.stamp = record.record.view.stamp,
			.is_vote = true,
			.hash = hash_of(&record)},
	};
}

static struct message
voters(struct room *room)
{
	(void)room;
	return (struct message){
		.type = MESSAGE_VOTERS,
		.voters = {.has_quorum = true,
			.candidacy = CANDIDACY_READY,
			.vote = WEB1_VOTE,
			.list = both_voters(2),
			.retired_count = 1,
			.retired = {{STAMP(200, 0x5678), 1}}},
	};
}

/* Copies the lease of record_ephemeral, a lock that was resumed. */
static struct message
change(struct room *room)
{
	struct record_view lock = record_ephemeral(room).record.view;
	struct lease_view lease = {
		.id = {lease_key_of(lock.key), lock.stamp},
		.token = STAMP(1500, 0),
		.holder = WEB1_START,
		.left_ms = 14000,
	};

	return (struct message){
		.type = MESSAGE_CHANGE,
		.change = {.step = CHANGE_WRITE,
			.ballot = STAMP(4000, 0),
			.list = both_voters(2).id,
			.next = both_voters(3),
			.stamp = STAMP(3000, 0),
			.page = {.count = 1, .leases = {lease}}},
	};
}

static struct message
changed(struct room *room)
{
	(void)room;
	return (struct message){
		.type = MESSAGE_CHANGED,
		.change = {.step = CHANGE_FREEZE,
			.ballot = STAMP(4000, 0),
			.result = CHANGE_DONE,
			.is_vote = true,
			.fingerprint = golden_state().fingerprint},
	};
}

const struct golden_message golden_messages[GOLDEN_MESSAGE_COUNT] = {
	{"ping", ping},
	{"ack", ack},
	{"ack_agrees", ack_agrees},
	{"ping_req", ping_req},
	{"nack", nack},
	{"suspect", suspect},
	{"record_shared", record_shared},
	{"record_fact", record_fact},
	{"record_ephemeral", record_ephemeral},
	{"record_deleted", record_deleted},
	{"record_member", record_member},
	{"ihave", ihave},
	{"prune", prune},
	{"fetch", fetch},
	{"part", part},
	{"receipt", receipt},
	{"sketch", sketch},
	{"more", more},
	{"tombstones", tombstones},
	{"state", state},
	{"head", head},
	{"reach", reach},
	{"reached", reached},
	{"farthest", farthest},
	{"relay", relay},
	{"propose", propose},
	{"vote", vote},
	{"voters", voters},
	{"change", change},
	{"changed", changed},
};

/* SPDX-License-Identifier: MIT */
#include "gossip/node.h"

#include "conf/conf.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/sync/exchanges.h"
#include "run.h"

/*
 * The simplest peer that docs/protocol.md describes, which knows neither links nor
 * symbols: it answers pings, keeps records by the merge rule, and compares by lists.
 * A node takes it for a member, and both end with the same state.
 */

#define PEER_START UINT64_C(0x1122334455667788)
#define RECORD_COUNT_MAX 64

static const struct address peer_address = {
	.family = 4, .ip = {192, 0, 2, 1}, .port = 7117};
static const uint8_t peer_id[NODE_ID_SIZE] = {1, 2, 3};

/* --- the peer --- */

struct held {
	struct record_view view;
	uint64_t hash;
	uint8_t key[WIRE_KEY_LEN_MAX];
	uint8_t value[256];
};

struct plain_peer {
	struct held records[RECORD_COUNT_MAX];
	size_t count;
	uint8_t out[65536]; /* said on the stream, and not taken yet */
	struct writer writer;
	size_t tombstone_count;
	bool is_solver;
	bool ready_said;
	bool done_said;
	bool peer_done;
};

static struct plain_peer peer;
static uint64_t cluster;

static struct held *
peer_find(struct bytes key)
{
	for (size_t i = 0; i < peer.count; i++)
		if (bytes_equal(peer.records[i].view.key, key))
			return &peer.records[i];
	return NULL;
}

static const struct held *
peer_find_hash(uint64_t hash)
{
	for (size_t i = 0; i < peer.count; i++)
		if (peer.records[i].hash == hash)
			return &peer.records[i];
	return NULL;
}

/* The merge rule. */
static bool
counts_more(const struct record_view *view, uint64_t hash, const struct held *held)
{
	if (view->stamp != held->view.stamp)
		return view->stamp > held->view.stamp;
	if (view->deleted != held->view.deleted)
		return !view->deleted;
	return hash > held->hash;
}

static void
peer_take(const struct record_view *view)
{
	uint64_t hash = record_hash(view, cluster);
	struct held *held = peer_find(view->key);

	if (held != NULL && !counts_more(view, hash, held))
		return;
	if (held == NULL)
		held = &peer.records[peer.count++];
	ck_assert_uint_le(peer.count, RECORD_COUNT_MAX);
	ck_assert_uint_le(view->value.len, sizeof(held->value));
	held->view = *view;
	held->hash = hash;
	memcpy(held->key, view->key.data, view->key.len);
	held->view.key.data = held->key;
	if (view->value.len != 0)
		memcpy(held->value, view->value.data, view->value.len);
	held->view.value.data = held->value;
}

static uint64_t
peer_fingerprint(void)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < peer.count; i++)
		sum += peer.records[i].view.deleted ? 0 : peer.records[i].hash;
	return sum;
}

static void
say(const struct message *message)
{
	message_write(&peer.writer, message);
	ck_assert(!peer.writer.failed);
}

static void
say_header(void)
{
	struct header header = {
		.version = WIRE_VERSION,
		.features = WIRE_FEATURES,
		.cluster = cluster,
		.sender = PEER_START,
	};

	header_write(&peer.writer, &header);
}

static void
say_record(const struct held *held)
{
	say(&(struct message){.type = MESSAGE_RECORD, .record.view = held->view});
}

static void
say_state(void)
{
	say(&(struct message){.type = MESSAGE_STATE,
		.state = {.fingerprint = peer_fingerprint(),
			.record_count = peer.count}});
}

static void
say_list(void)
{
	uint64_t room[RECORD_COUNT_MAX];
	struct message message = {.type = MESSAGE_LIST, .hashes = hash_list_of(room)};

	for (size_t i = 0; i < peer.count; i++)
		hash_list_add(&message.hashes, peer.records[i].hash);
	say(&message);
}

static void
say_once(bool *said, enum message_type type)
{
	if (!*said)
		say(&(struct message){.type = type});
	*said = true;
}

/* --- what the peer does with what it hears on a stream --- */

/* It sends what is not in the list, and asks for the rest. */
static void
answer_list(const struct hash_list *list)
{
	uint64_t room[RECORD_COUNT_MAX];
	struct message wants = {.type = MESSAGE_WANT, .hashes = hash_list_of(room)};
	bool is_listed[RECORD_COUNT_MAX] = {0};

	for (size_t i = 0; i < list->count; i++) {
		const struct held *held = peer_find_hash(hash_at(list, i));

		if (held == NULL)
			hash_list_add(&wants.hashes, hash_at(list, i));
		else
			is_listed[held - peer.records] = true;
	}
	say(&wants);
	for (size_t i = 0; i < peer.count; i++)
		if (!is_listed[i])
			say_record(&peer.records[i]);
	say_once(&peer.ready_said, MESSAGE_READY);
}

static void
answer_hashes(const struct message *message)
{
	for (size_t i = 0; i < message->hashes.count; i++) {
		const struct held *held = peer_find_hash(hash_at(&message->hashes, i));

		if (held != NULL)
			say_record(held);
	}
}

static void
count_tombstones(struct bytes tombstones)
{
	struct reader reader = reader_of(tombstones);
	struct tombstone tombstone;

	while (tombstone_next(&reader, &tombstone))
		peer.tombstone_count++;
}

static void
hear(const struct message *message)
{
	if (message->type == MESSAGE_SKETCH && !peer.is_solver) {
		peer.is_solver = true;
		say(&(struct message){
			.type = MESSAGE_MORE, .more.range = WIRE_RANGE_ITEMS});
	}
	if (message->type == MESSAGE_RECORD)
		peer_take(&message->record.view);
	if (message->type == MESSAGE_LIST) {
		peer.is_solver = true;
		answer_list(&message->hashes);
	}
	if (message->type == MESSAGE_WANT)
		answer_hashes(message);
	if (message->type == MESSAGE_TOMBSTONES)
		count_tombstones(message->tombstones);
	if (message->type == MESSAGE_READY && peer.is_solver)
		say_once(&peer.done_said, MESSAGE_DONE);
	if (message->type == MESSAGE_READY)
		say_once(&peer.ready_said, MESSAGE_READY);
	if (message->type == MESSAGE_DONE) {
		peer.peer_done = true;
		say_once(&peer.done_said, MESSAGE_DONE);
	}
}

/* --- the node --- */

static struct node *node;
static struct now now;

static void
write_key(const char *key, const char *value)
{
	struct write write = {
		.key = bytes_of_string(key), .value = bytes_of_string(value)};

	ck_assert_int_eq(node_set(node, &write, now, NULL), ERR_OK);
}

static void
introduce_peer(void)
{
	uint8_t value[MEMBER_INFO_LEN_MAX];
	struct writer writer = writer_of(value, sizeof(value));
	struct member_info info = {
		.start = PEER_START,
		.address = peer_address,
		.features = WIRE_FEATURES,
		.name = bytes_of_string("plain"),
	};

	member_info_write(&writer, &info);
	peer_take(&(struct record_view){
		.kind = RECORD_MEMBER,
		.stamp = now.wall_ms << 16,
		.key = bytes_of(peer_id, sizeof(peer_id)),
		.value = writer_bytes(&writer),
	});
}

static void
set_up(void)
{
	struct settings settings = settings_default();

	now = (struct now){
		.mono_us = 1000 * SECOND_US,
		.wall_ms = UINT64_C(1798761600000), /* 2027-01-01 */
	};
	settings.name = "node";
	settings.identity.id[0] = 9;
	settings.identity.start = 9;
	settings.address =
		(struct address){.family = 4, .ip = {192, 0, 2, 2}, .port = 7117};
	settings.seed = 1;
	cluster = header_cluster(settings.cluster);
	settings.init = INIT_LOCAL;
	node = node_new(&settings, now);
	write_key("app/a", "1");
	write_key("app/b", "2");
	write_key("@self/role", "db");
	write_key("app/old", "3");
	ck_assert_int_eq(node_delete(node, bytes_of_string("app/old"),
				 (struct version){0}, now, NULL),
		ERR_OK);
	peer = (struct plain_peer){0};
	peer.writer = writer_of(peer.out, sizeof(peer.out));
	introduce_peer();
	peer_take(&(struct record_view){
		.kind = RECORD_SHARED,
		.stamp = now.wall_ms << 16,
		.writer = 1,
		.key = bytes_of_string("app/peer"),
		.value = bytes_of_string("4"),
	});
}

static void
tear_down(void)
{
	node_check(node);
	node_free(node);
}

static void
pass(uint64_t ms)
{
	while (node_take_output(node) != NULL)
		;
	now.mono_us += ms * MS_US;
	now.wall_ms += ms;
	node_tick(node, now);
}

/* The next output of that kind, NULL when there is none; others are dropped. */
static const struct output *
next_output(enum output_kind kind)
{
	const struct output *output = node_take_output(node);

	while (output != NULL && output->kind != kind)
		output = node_take_output(node);
	return output;
}

/* --- streams --- */

static void
take_what_the_node_says(uint32_t stream, bool *header_seen)
{
	static uint8_t data[65536];
	size_t len = node_stream_fill(node, stream, data, sizeof(data));
	struct reader reader = reader_of(bytes_of(data, len));
	struct message message;
	struct header header;

	if (len != 0 && !*header_seen) {
		ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
		*header_seen = true;
	}
	while (message_read(&reader, WIRE_BODY_LEN_MAX, &message) == MESSAGE_TAKEN)
		hear(&message);
	ck_assert_uint_eq(reader_left(&reader), 0);
}

static void
talk(uint32_t stream)
{
	bool header_seen = false;

	for (int i = 0; i < 100 && !(peer.peer_done && peer.writer.len == 0); i++) {
		if (peer.writer.len != 0)
			ck_assert_int_eq(node_stream_receive(node, stream,
						 writer_bytes(&peer.writer), now),
				ERR_OK);
		peer.writer.len = 0;
		take_what_the_node_says(stream, &header_seen);
		pass(10);
	}
}

static void
assert_same_state(void)
{
	struct status status;
	struct item item;

	node_status(node, &status);
	ck_assert(peer.peer_done);
	ck_assert_uint_eq(peer_fingerprint(), status.fingerprint);
	ck_assert_uint_eq(peer.count, 6);
	ck_assert_int_eq(
		node_get(node, bytes_of_string("app/peer"), false, &item), ERR_OK);
	ck_assert_uint_eq(status.members[MEMBER_ALIVE], 2);
}

START_TEST(it_joins_by_telling_its_list)
{
	uint32_t stream;

	ck_assert_int_eq(node_stream_accept(node, &peer_address, now, &stream), ERR_OK);
	say_header();
	say_state();
	say_list();
	talk(stream);
	assert_same_state();
	ck_assert_uint_eq(peer.tombstone_count, 1);
}
END_TEST

START_TEST(it_answers_symbols_by_asking_for_the_list)
{
	const struct output *output;

	ck_assert(exchanges_open(&node->exchanges, &peer_address, 4));
	output = next_output(OUTPUT_STREAM_OPEN);
	ck_assert_ptr_nonnull(output);
	node_stream_connected(node, output->stream, now);
	say_header();
	say_state();
	talk(output->stream);
	assert_same_state();
}
END_TEST

/* --- datagrams --- */

/* The first message of that type that the node sends to the peer; false for none. */
static bool
next_datagram(enum message_type type, struct message *ret_message)
{
	const struct output *output;

	while ((output = next_output(OUTPUT_DATAGRAM)) != NULL) {
		struct reader reader = reader_of(output->bytes);
		struct header header;

		ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
		while (message_read(&reader, WIRE_DATAGRAM_SIZE_MAX, ret_message) ==
			MESSAGE_TAKEN)
			if (ret_message->type == type)
				return true;
	}
	return false;
}

static void
send_datagram(const struct message *message)
{
	say_header();
	say(message);
	node_receive(node, &peer_address, writer_bytes(&peer.writer), now);
	peer.writer.len = 0;
}

START_TEST(its_pings_are_answered_with_the_state)
{
	struct message message = {.type = MESSAGE_PING, .ping.probe = 7};
	struct status status;

	send_datagram(&message);
	node_status(node, &status);
	ck_assert(next_datagram(MESSAGE_ACK, &message));
	ck_assert_uint_eq(message.ping.probe, 7);
	ck_assert_uint_eq(message.ping.state.fingerprint, status.fingerprint);
}
END_TEST

START_TEST(an_old_record_is_answered_with_the_one_that_counts)
{
	static const char *const keys[] = {"app/a", "app/old"};

	pass(1000);
	for (size_t i = 0; i < 2; i++) {
		struct message message = {
			.type = MESSAGE_RECORD,
			.record.view = {.kind = RECORD_SHARED,
				.stamp = 1,
				.writer = 1,
				.key = bytes_of_string(keys[i]),
				.value = bytes_of_string("old")},
		};

		send_datagram(&message);
		ck_assert(next_datagram(MESSAGE_GIVE, &message));
		ck_assert(
			bytes_equal(message.record.view.key, bytes_of_string(keys[i])));
		ck_assert(message.record.view.deleted == (i == 1));
		ck_assert_uint_gt(message.record.view.stamp, 1);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("plain peer");
	TCase *tcase = add_case(suite, "as in the document");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, it_joins_by_telling_its_list);
	tcase_add_test(tcase, it_answers_symbols_by_asking_for_the_list);
	tcase_add_test(tcase, its_pings_are_answered_with_the_state);
	tcase_add_test(tcase, an_old_record_is_answered_with_the_one_that_counts);
	return run_suite(suite);
}

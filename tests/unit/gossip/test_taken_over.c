/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "gossip/node_parts.h"
#include "lan.h"
#include "run.h"
#include "sample.h"

/* What a member can do to the others that was taken over, or is merely broken. It has
 * the key of the cluster, and says what is not true. */
#define LIAR 6
#define VICTIM 5

static struct lan lan;

static void
set_up(void)
{
	lan_init(&lan);
	for (unsigned i = 1; i <= LIAR; i++) {
		struct settings settings = sample_settings(i);

		lan_start(&lan, i, &settings);
		if (i > 1)
			lan_join(&lan, i, 1);
	}
	lan_run_ms(&lan, 10000);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

/* All others believe that the node is dead. */
static bool
is_dead(unsigned number)
{
	for (unsigned i = 1; i <= LIAR; i++)
		if (i != number && lan_state(&lan, i, number) != MEMBER_DEAD)
			return false;
	return true;
}

/* The liar writes a record about that member. */
static void
claim(const struct record_view *view)
{
	for (unsigned i = 1; i < LIAR; i++)
		if (i != VICTIM)
			sample_tell_record(lan.nodes[i], LIAR, view, lan_now(&lan, i));
}

/* --- deaths --- */

static void
say_nothing(void)
{
}

/* The liar itself is kept busy as well, since it would tell of the death. */
static void
accuse_all(void)
{
	for (unsigned i = 1; i <= LIAR; i++) {
		const struct member *self;
		struct message message = {.type = MESSAGE_SUSPECT};

		if (lan.nodes[i] == NULL)
			continue;
		self = lan.nodes[i]->members.self;
		message.suspect.member = self->short_id;
		message.suspect.stamp = self->stamp;
		sample_tell(
			lan.nodes[i], i == LIAR ? 1 : LIAR, &message, lan_now(&lan, i));
	}
}

/* A packet that says nothing, from the address of the liar. */
static void
speak_for_victim(void)
{
	struct address from = sample_address(LIAR);

	for (unsigned i = 1; i < VICTIM; i++) {
		uint8_t data[WIRE_HEADER_SIZE];
		struct writer writer = writer_of(data, sizeof(data));
		struct header header = lan.nodes[i]->header;

		header.sender = sample_start(VICTIM);
		header_write(&writer, &header);
		node_receive(
			lan.nodes[i], &from, writer_bytes(&writer), lan_now(&lan, i));
	}
}

/* How long it takes until all others know that the victim is dead, while the liar says
 * something four times a second. */
static uint64_t
death_ms(void (*lie)(void))
{
	uint64_t start_us;

	for (int i = 0; i < 40; i++) {
		lie();
		lan_run_ms(&lan, 250);
	}
	lan_kill(&lan, VICTIM);
	start_us = lan.elapsed_us;
	while (!is_dead(VICTIM) && lan.elapsed_us - start_us < 60 * SECOND_US) {
		lie();
		lan_run_ms(&lan, 250);
	}
	return (lan.elapsed_us - start_us) / MS_US;
}

/* Without lies it takes up to 3 s. */
#define DEATH_MS 4000

START_TEST(a_death_is_known_in_time)
{
	ck_assert_uint_le(death_ms(say_nothing), DEATH_MS);
}
END_TEST

START_TEST(accusations_do_not_hide_a_death)
{
	ck_assert_uint_le(death_ms(accuse_all), DEATH_MS);
}
END_TEST

START_TEST(nobody_is_kept_alive_from_another_address)
{
	ck_assert_uint_le(death_ms(speak_for_victim), DEATH_MS);
}
END_TEST

/* --- records about others --- */

static struct address
address_of_victim(unsigned number)
{
	return members_find(&lan.nodes[number]->members, sample_short_id(VICTIM))
		->address;
}

static void
expect_victim_to_be_well(void)
{
	struct address address = sample_address(VICTIM);

	for (unsigned i = 1; i <= LIAR; i++) {
		struct address known = address_of_victim(i);

		ck_assert_int_eq(lan_state(&lan, i, VICTIM), MEMBER_ALIVE);
		ck_assert(address_equal(&known, &address));
		ck_assert_uint_eq(lan.nodes[i]->members.count, LIAR);
		lan_expect(&lan, i, "@n5/role", "db");
	}
	lan_expect_agreement(&lan);
}

/* The victim has started again at another address, says the liar. */
START_TEST(nobody_is_sent_elsewhere_by_the_word_of_another)
{
	struct member_info info = sample_info(VICTIM);
	struct address address = sample_address(VICTIM);
	struct member_space space;
	struct record_view view;

	lan_set(&lan, VICTIM, "@n5/role", "db");
	lan_run_ms(&lan, 1000);
	info.start = 42;
	info.address = sample_address(LIAR);
	view = sample_member(stamp_at_ms(60000), VICTIM, &info, &space);
	claim(&view);
	for (unsigned i = 1; i < VICTIM; i++) {
		struct address known = address_of_victim(i);

		ck_assert(address_equal(&known, &address));
	}
	lan_run_ms(&lan, 3000);
	expect_victim_to_be_well();
}
END_TEST

START_TEST(nobody_becomes_a_relay_by_its_own_word)
{
	struct message relay = {.type = MESSAGE_RELAY,
		.relay = {.hops = 1,
			.target = sample_short_id(1),
			.origin = sample_start(VICTIM)}};
	const struct member *victim =
		members_find(&lan.nodes[1]->members, sample_short_id(VICTIM));

	for (int i = 0; i < 100; i++) {
		sample_tell(lan.nodes[1], LIAR, &relay, lan_now(&lan, 1));
		ck_assert_uint_eq(victim->via, 0);
		lan_run_ms(&lan, 100);
	}
}
END_TEST

/* Of an id only the first eight bytes are those of the victim. */
START_TEST(nobody_takes_the_place_of_another)
{
	struct member_info info = sample_info(VICTIM);
	struct member_space space;
	struct record_view view;

	lan_set(&lan, VICTIM, "@n5/role", "db");
	lan_run_ms(&lan, 1000);
	info.claim = CLAIM_DEAD;
	view = sample_member(stamp_at_ms(60000), VICTIM, &info, &space);
	view.life_ms = view.left_ms = 3600 * SECOND_MS;
	space.id[NODE_ID_SIZE - 1] ^= 1;
	claim(&view);
	lan_run_ms(&lan, 3000);
	expect_victim_to_be_well();
}
END_TEST

static size_t
count_alive(unsigned number, const char *name)
{
	struct member_view view;
	size_t cursor = 0;
	size_t count = 0;

	while (node_next_member(lan.nodes[number], &cursor, &view))
		count += view.state == MEMBER_ALIVE && strcmp(view.name, name) == 0;
	return count;
}

/* Nothing counts more than these records, whatever the victim says: of equal stamps the
 * higher hash counts. */
#define VARIANT_COUNT 4

START_TEST(who_is_told_to_be_dead_for_ever_lives_under_another_id)
{
	struct member_info info = sample_info(VICTIM);
	struct member_space space;
	struct record_view view;

	lan_set(&lan, VICTIM, "@n5/role", "db");
	lan_run_ms(&lan, 1000);
	info.claim = CLAIM_DEAD;
	info.zone = bytes_of_string(sample_name((unsigned)_i));
	view = sample_member(UINT64_MAX, VICTIM, &info, &space);
	view.life_ms = view.left_ms = WIRE_LIFE_MAX_MS;
	claim(&view);
	lan_run_ms(&lan, 5000);
	for (unsigned i = 1; i <= LIAR; i++) {
		ck_assert_uint_eq(count_alive(i, "n5"), 1);
		lan_expect(&lan, i, "@n5/role", "db");
	}
	lan_expect_agreement(&lan);
}
END_TEST

/* Nobody can write that this one is dead. */
START_TEST(who_was_made_up_is_soon_dead)
{
	struct member_info info = sample_info(8);
	struct member_space space;
	struct record_view view = sample_member(UINT64_MAX, 8, &info, &space);

	claim(&view);
	lan_run_ms(&lan, 20000);
	for (unsigned i = 1; i <= LIAR; i++)
		ck_assert_int_eq(lan_state(&lan, i, 8), MEMBER_DEAD);
}
END_TEST

START_TEST(nobody_is_gone_since_before_all_time)
{
	struct member_info info = sample_info(8);
	struct member_space space;
	struct record_view record;
	struct member_view view;

	info.claim = CLAIM_DEAD;
	record = sample_member(stamp_at_ms(0), 8, &info, &space);
	record.life_ms = WIRE_LIFE_MAX_MS;
	record.left_ms = 60000;
	claim(&record);
	ck_assert(node_get_member(lan.nodes[1], space.id, &view));
	ck_assert_uint_le(view.gone_ms, lan_now(&lan, 1).wall_ms);
}
END_TEST

/* --- questions --- */

#define KEY_COUNT 128
#define FLOOD_MS 500

static uint64_t hashes[KEY_COUNT];

static void
fill_state(void)
{
	char value[1001] = "";

	memset(value, 'v', sizeof(value) - 1);
	for (unsigned i = 0; i < KEY_COUNT; i++) {
		char key[16];
		struct item item;

		snprintf(key, sizeof(key), "key%u", i);
		lan_set(&lan, 1, key, value);
		lan_run_ms(&lan, 10);
		ck_assert_int_eq(
			node_get(lan.nodes[1], bytes_of_string(key), false, &item),
			ERR_OK);
		hashes[i] = item.version.hash;
	}
	lan_run_ms(&lan, 1000);
}

/* What the liar says again and again, and how often in one packet. */
static const struct flood {
	enum message_type type;
	unsigned count;
	bool knows; /* the hashes are of records that are there */
} floods[] = {
	{MESSAGE_GRAFT, 1, true},
	{MESSAGE_WANT, 1, true},
	{MESSAGE_IHAVE, 1, false},
	{MESSAGE_OFFER, 1, false},
	{MESSAGE_SUSPECT, 60, false},
	{MESSAGE_PING_REQ, 80, false},
	{MESSAGE_PING, 40, false},
	{MESSAGE_PULL, 500, false},
	{MESSAGE_RECORD, 30, false},
	{MESSAGE_GIVE, 30, false},
};

static void
fill(const struct flood *flood, struct message *message, uint64_t round,
	uint8_t space[KEY_COUNT * sizeof(uint64_t)])
{
	*message = (struct message){.type = flood->type};
	if (flood->type == MESSAGE_SUSPECT) {
		message->suspect.member = sample_short_id(2);
	} else if (flood->type == MESSAGE_PING_REQ) {
		message->ping_req.target = sample_short_id(2);
	} else if (flood->type == MESSAGE_RECORD || flood->type == MESSAGE_GIVE) {
		message->record.view = sample_shared(LIAR, 1, "key1", "");
	} else if (flood->count == 1) {
		message->hashes = hash_list_of(space);
		for (unsigned i = 0; i < KEY_COUNT; i++)
			hash_list_add(&message->hashes,
				flood->knows ? hashes[i] : hashes[i] * (2 * round + 3));
	}
}

static void
send_flood(const struct flood *flood, unsigned from, uint64_t round)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	uint8_t space[KEY_COUNT * sizeof(uint64_t)];
	struct writer writer = writer_of(data, sizeof(data));
	struct header header = lan.nodes[from]->header;
	struct address address = sample_address(from);
	struct message message;

	header_write(&writer, &header);
	fill(flood, &message, round, space);
	for (unsigned i = 0; i < flood->count; i++)
		message_write(&writer, &message);
	ck_assert(!writer.failed);
	node_receive(lan.nodes[1], &address, writer_bytes(&writer), lan_now(&lan, 1));
}

/* How many bytes node 1 sends in half a second because of that. */
static uint64_t
measure(const struct flood *flood, unsigned liar_count)
{
	uint64_t before = lan.nodes[1]->outbox.put_size;

	for (uint64_t ms = 0; ms < FLOOD_MS; ms++) {
		for (unsigned i = 0; i < liar_count; i++)
			send_flood(flood, LIAR - i, ms);
		lan_run_ms(&lan, 1);
	}
	return lan.nodes[1]->outbox.put_size - before;
}

START_TEST(no_question_makes_a_node_send_without_end)
{
	fill_state();
	ck_assert_uint_le(measure(&floods[_i], 1), 2 << 20);
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(many_liars_get_no_more_than_all_may)
{
	fill_state();
	ck_assert_uint_le(measure(&floods[0], LIAR - 1), 7 << 20);
	lan_expect_agreement(&lan);
}
END_TEST

static void
add_questions(Suite *suite)
{
	TCase *tcase = add_case(suite, "questions");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(
		tcase, no_question_makes_a_node_send_without_end, 0, countof(floods));
	tcase_add_test(tcase, many_liars_get_no_more_than_all_may);
}

int
main(void)
{
	Suite *suite = suite_create("taken over");
	TCase *tcase = add_case(suite, "members");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_death_is_known_in_time);
	tcase_add_test(tcase, accusations_do_not_hide_a_death);
	tcase_add_test(tcase, nobody_is_kept_alive_from_another_address);
	tcase_add_test(tcase, nobody_is_sent_elsewhere_by_the_word_of_another);
	tcase_add_test(tcase, nobody_becomes_a_relay_by_its_own_word);
	tcase_add_test(tcase, nobody_takes_the_place_of_another);
	tcase_add_loop_test(tcase,
		who_is_told_to_be_dead_for_ever_lives_under_another_id, 0,
		VARIANT_COUNT);
	tcase_add_test(tcase, who_was_made_up_is_soon_dead);
	tcase_add_test(tcase, nobody_is_gone_since_before_all_time);
	add_questions(suite);
	return run_suite(suite);
}

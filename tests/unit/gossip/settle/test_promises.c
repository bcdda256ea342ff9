/* SPDX-License-Identifier: MIT */
#include "gossip/settle/promises.h"

#include <stdio.h>

#include "five.h"
#include "gossip/node_parts.h"
#include "gossip/settle/acceptor.h"
#include "run.h"
#include "sample.h"

/* --- locks --- */

static enum err
try_lock(unsigned number)
{
	struct settle settle = {
		.write = {.key = bytes_of_string("key"), .is_ephemeral = true}};
	struct settling *settling;
	enum err err = five_try_settle(number, &settle, &settling);

	if (err != ERR_OK)
		return err;
	lan_run_ms(&five, 1000);
	return five_end(number, settling).is_done ? ERR_OK : ERR_CONFLICT;
}

static void
unlock(unsigned number)
{
	node_release(five.nodes[number], bytes_of_string("key"), five_version(number),
		lan_now(&five, number));
	lan_settle(&five);
}

START_TEST(a_lock_has_one_holder)
{
	ck_assert_int_eq(try_lock(1), ERR_OK);
	ck_assert_int_eq(try_lock(1), ERR_CONFLICT);
	lan_run_ms(&five, 60000);
	ck_assert_int_eq(try_lock(2), ERR_CONFLICT);
	ck_assert_uint_eq(five.lost_count[1], 0);
	unlock(1);
	ck_assert_int_eq(try_lock(2), ERR_OK);
	ck_assert_uint_eq(five.lost_count[1], 0);
}
END_TEST

START_TEST(a_lock_outlives_its_holder)
{
	struct settling *settling;
	struct settled settled;

	ck_assert_int_eq(try_lock(1), ERR_OK);
	lan_kill(&five, 1);
	lan_run_ms(&five, FIVE_DEAD_MS);
	five_expect(NULL);
	settling = five_begin(2, lock);
	lan_run_ms(&five, 10);
	settled = five_end(2, settling);
	ck_assert_int_eq(settled.failure, ERR_CONFLICT);
	ck_assert_str_eq(settled.holder, "n1");
	lan_run_ms(&five, FIVE_LOCK_MS - FIVE_DEAD_MS);
	ck_assert_int_eq(try_lock(2), ERR_OK);
}
END_TEST

START_TEST(a_lock_outlives_a_new_start_of_its_holder)
{
	ck_assert_int_eq(try_lock(1), ERR_OK);
	five_start(1);
	lan_join(&five, 1, 2);
	lan_run_ms(&five, 1000);
	five_expect(NULL);
	ck_assert_int_eq(try_lock(2), ERR_CONFLICT);
	lan_run_ms(&five, FIVE_LOCK_MS);
	ck_assert_int_eq(try_lock(2), ERR_OK);
}
END_TEST

START_TEST(a_holder_takes_its_lock_back_after_a_new_start)
{
	struct write again = lock;

	ck_assert_int_eq(try_lock(1), ERR_OK);
	again.if_version = five_version(1);
	five_start(1);
	lan_join(&five, 1, 2);
	lan_run_ms(&five, 1000);
	ck_assert(five_settle(1, again).is_done);
	ck_assert_int_eq(try_lock(2), ERR_CONFLICT);

	/* But not when it was released, or is forgotten. */
	again.if_version = five_version(1);
	unlock(1);
	ck_assert_int_eq(five_settle(1, again).failure, ERR_CONFLICT);
	ck_assert_int_eq(try_lock(1), ERR_OK);
	again.if_version = five_version(1);
	lan_kill(&five, 1);
	lan_run_ms(&five, FIVE_LOCK_MS);
	five_start(1);
	lan_join(&five, 1, 2);
	lan_run_ms(&five, 1000);
	ck_assert_int_eq(five_settle(1, again).failure, ERR_CONFLICT);
}
END_TEST

START_TEST(who_is_cut_off_gives_its_lock_up_before_others_get_it)
{
	ck_assert_int_eq(try_lock(1), ERR_OK);
	five_isolate(1, true);
	lan_run_ms(&five, 4000);
	ck_assert_uint_eq(five.lost_count[1], 0);
	lan_expect(&five, 1, "key", "");
	lan_run_ms(&five, 2000);
	ck_assert_uint_eq(five.lost_count[1], 1);
	lan_run_ms(&five, 4000);
	ck_assert_int_eq(try_lock(2), ERR_CONFLICT);
	lan_expect(&five, 1, "key", "");
	lan_run_ms(&five, 4000);
	ck_assert_int_eq(try_lock(2), ERR_OK);
	lan_expect(&five, 1, "key", NULL);

	/* What the former holder has deleted does not end the new lock. */
	five_isolate(1, false);
	lan_run_ms(&five, 60000);
	ck_assert_uint_eq(five.lost_count[2], 0);
	five_expect("");
}
END_TEST

START_TEST(members_that_forget_their_promises_give_them_again)
{
	ck_assert_int_eq(try_lock(1), ERR_OK);
	for (unsigned i = 2; i <= FIVE; i++) {
		five_start(i);
		lan_join(&five, i, 1);
		lan_run_ms(&five, 2000);
	}
	ck_assert_uint_eq(five.lost_count[1], 0);
	lan_kill(&five, 1);
	lan_run_ms(&five, FIVE_DEAD_MS);
	five_expect(NULL);
	ck_assert_int_eq(try_lock(2), ERR_CONFLICT);
}
END_TEST

START_TEST(a_write_evicts_the_holder_but_ends_no_lease)
{
	ck_assert_int_eq(try_lock(1), ERR_OK);
	lan_set(&five, 2, "key", "plain");
	lan_run_ms(&five, 100);
	lan_delete(&five, 3, "key");
	lan_run_ms(&five, 100);
	ck_assert_int_eq(
		node_lock(five.nodes[1], bytes_of_string("key")).state, LOCK_NONE);
	ck_assert_int_eq(try_lock(4), ERR_CONFLICT);
	ck_assert_int_eq(try_lock(1), ERR_CONFLICT);
	lan_run_ms(&five, FIVE_LOCK_MS - 2000);
	ck_assert_int_eq(try_lock(4), ERR_OK);
}
END_TEST

START_TEST(a_lock_that_is_not_settled_leaves_no_key)
{
	const struct settle settle = {.asks_all = true,
		.write = {.key = bytes_of_string("key"), .is_ephemeral = true}};
	struct settling *settling;

	ck_assert_int_eq(five_try_settle(1, &settle, &settling), ERR_OK);
	/* Written, and cut off before anybody has confirmed it. */
	five_isolate(1, true);
	lan_run_ms(&five, 100);
	ck_assert(!five_end(1, settling).is_done);
	lan_expect(&five, 1, "key", NULL);
	five_isolate(1, false);
	lan_run_ms(&five, 20000);
	five_expect(NULL);
	ck_assert_int_eq(try_lock(2), ERR_OK);
}
END_TEST

/* --- members that do as they like --- */

/* Returns what node 1 responds. */
static enum promise_answer
ask_from(unsigned asker, const char *key)
{
	struct node *node = five.nodes[1];
	const struct settle_request request = {
		.ballot = 1,
		.life_ms = 2000,
		.key = bytes_of_string(key),
		.list = node->quorum.voters.list.id,
		.proposal = lan_now(&five, 1).wall_ms << 16,
	};
	struct response response;

	node_turn(node, lan_now(&five, 1));
	ck_assert(acceptor_answer(&node->quorum.promises, &request,
		members_find(&node->members, sample_short_id(asker)), &response));
	return response.message.promise.answer;
}

/* Asks for one key after another until there is no promise; how many there were. */
static uint64_t
take_all(unsigned asker)
{
	char key[24];
	uint64_t count = 0;

	do
		snprintf(key, sizeof(key), "%u/%lu", asker, (unsigned long)count);
	while (ask_from(asker, key) == PROMISE_GIVEN && ++count != 0);
	return count;
}

START_TEST(no_member_can_have_all_promises)
{
	ck_assert_uint_eq(take_all(2), PROMISE_COUNT_MAX / 2);
	ck_assert_int_eq(ask_from(2, "2/1"), PROMISE_GIVEN);
	ck_assert_uint_eq(take_all(3), PROMISE_COUNT_MAX / 4);
	ck_assert_int_eq(ask_from(4, "other"), PROMISE_GIVEN);
	lan_run_ms(&five, 2001);
	ck_assert_int_eq(ask_from(2, "another"), PROMISE_GIVEN);
	node_check(five.nodes[1]);
}
END_TEST

static struct message
draw_message(struct prng *prng)
{
	static const char *const keys[] = {"key", "other", "@n2/fact", "\n"};
	struct message message = {
		.type = MESSAGE_PROPOSE,
		.settle = {.ballot = prng_below(prng, 4),
			.step = (enum settle_step)prng_below(prng, PROPOSE_STEP_COUNT),
			.life_ms = prng_below(prng, WIRE_PROMISE_MAX_MS),
			.stamp = prng_below(prng, 2) == 0 ? 0 : prng_next(prng),
			.hash = prng_below(prng, 2),
			.list = five.nodes[1]->quorum.voters.list.id,
			.proposal = ((lan_now(&five, 1).wall_ms + 2000) << 16) +
				    prng_below(prng, 1000),
			.key = bytes_of_string(keys[prng_below(prng, 4)])},
	};

	if (prng_below(prng, 2) == 0)
		message = (struct message){
			.type = MESSAGE_VOTE,
			.promise = {.ballot = prng_below(prng, 4),
				.answer = (enum promise_answer)prng_below(
					prng, VOTE_ANSWER_COUNT),
				.stamp = prng_next(prng)},
		};
	return message;
}

START_TEST(nothing_that_a_member_says_does_harm)
{
	size_t reserved_count = 0;
	struct prng prng;

	prng_init(&prng, 1);
	for (unsigned i = 0; i < 20000; i++) {
		struct message message = draw_message(&prng);

		sample_tell(five.nodes[1], 2, &message, lan_now(&five, 1));
		reserved_count += five.nodes[1]->quorum.promises.ends.count;
		if (i % 1000 == 0) {
			five_end(1, five_begin(1, i % 2000 == 0 ? lock : anyway));
			node_check(five.nodes[1]);
		}
	}
	ck_assert_uint_gt(reserved_count, 0);
	lan_run_ms(&five, WIRE_PROMISE_MAX_MS);
	lan_delete(&five, 1, "key");
	ck_assert(five_settle(1, if_absent).is_done);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("promises");
	TCase *locks = add_case(suite, "locks");
	TCase *hostile = add_case(suite, "hostile");

	tcase_add_checked_fixture(locks, five_set_up, five_tear_down);
	tcase_add_test(locks, a_lock_has_one_holder);
	tcase_add_test(locks, a_lock_outlives_its_holder);
	tcase_add_test(locks, a_lock_outlives_a_new_start_of_its_holder);
	tcase_add_test(locks, a_holder_takes_its_lock_back_after_a_new_start);
	tcase_add_test(locks, who_is_cut_off_gives_its_lock_up_before_others_get_it);
	tcase_add_test(locks, members_that_forget_their_promises_give_them_again);
	tcase_add_test(locks, a_write_evicts_the_holder_but_ends_no_lease);
	tcase_add_test(locks, a_lock_that_is_not_settled_leaves_no_key);

	tcase_add_checked_fixture(hostile, five_set_up, five_tear_down);
	tcase_add_test(hostile, no_member_can_have_all_promises);
	tcase_add_test(hostile, nothing_that_a_member_says_does_harm);
	return run_suite(suite);
}

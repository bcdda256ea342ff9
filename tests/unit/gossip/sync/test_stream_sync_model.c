/* SPDX-License-Identifier: MIT */
#include "gossip/sync/stream_sync.h"

#include <stdcountof.h>
#include <stdio.h>

#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/sync/exchange.h"
#include "exchange_bench.h"

/*
 * Two nodes write, delete and let values end at random, and meet now and then in any
 * way. After that each key has the same value on both, which is the last one that was
 * written by who knew of all others.
 */
#define KEY_COUNT 30
#define STEP_COUNT 150
#define RUN_COUNT 40

static struct prng prng;

static size_t
draw(size_t count)
{
	return (size_t)prng_below(&prng, count);
}

static const char *
draw_key(void)
{
	static char key[64];
	unsigned number = (unsigned)draw(KEY_COUNT);

	snprintf(key, sizeof(key), "%s%u",
		number % 5 == 0 ? "@self/" : "a key that is not short/", number);
	return key;
}

/* What a rule forbids is left out. */
static void
write_something(struct end *end)
{
	static char value[5000];
	const char *key = draw_key();
	struct write write = {.key = bytes_of_string(key)};
	size_t len = draw(10) == 0 ? sizeof(value) : draw(400);

	memset(value, (int)('a' + draw(26)), sizeof(value));
	write.value = bytes_of(value, len);
	if (draw(4) == 0)
		write.ttl_ms = 1 + draw(20000);
	else
		write.is_ephemeral = draw(4) == 0 && key[0] != '@';
	if (draw(4) == 0)
		(void)!node_delete(end->node, write.key, (struct version){0},
			at_us(time_us), NULL);
	else
		ck_assert_int_eq(
			node_set(end->node, &write, at_us(time_us), NULL), ERR_OK);
}

static void
pass_some_time(void)
{
	time_us += draw(draw(5) == 0 ? 10 * SECOND_US : 20 * MS_US);
	node_turn(one.node, at_us(time_us));
	node_turn(two.node, at_us(time_us));
}

static void
meet(void)
{
	static const size_t ways[] = {EXCHANGE_TELL, EXCHANGE_ASK, 1, 16, 100, 5000};

	connect_with(ways[draw(countof(ways))]);
	carry_all(1 + draw(4096));
}

/* What is about to end is not compared any more, so that it does not go back and forth.
 */
static bool
is_about_to_end(const struct item *item)
{
	return item->expires_ms != 0 &&
	       item->expires_ms <= at_us(time_us).wall_ms + 1001;
}

/* The next key that stays for a while; an item without a place begins at the front. */
static bool
next_item(const struct end *end, struct item *item)
{
	struct bytes none = bytes_of(NULL, 0);
	bool is_there = item->place == NULL
				? node_next(end->node, none, none, false, item)
				: node_following(end->node, none, false, item);

	while (is_there && is_about_to_end(item))
		is_there = node_following(end->node, none, false, item);
	return is_there;
}

static size_t
expect_same_keys(void)
{
	struct item ours = {0};
	struct item theirs = {0};
	size_t count = 0;

	while (next_item(&one, &ours)) {
		count++;
		ck_assert(next_item(&two, &theirs));
		ck_assert(bytes_equal(ours.key, theirs.key));
		ck_assert(bytes_equal(ours.value, theirs.value));
		ck_assert_uint_eq(ours.version.stamp, theirs.version.stamp);
	}
	ck_assert(!next_item(&two, &theirs));
	return count;
}

START_TEST(whatever_was_written_both_end_with_the_same)
{
	size_t count = 0;

	prng_init(&prng, (uint64_t)_i);
	reconcile();
	for (int i = 0; i < STEP_COUNT; i++) {
		write_something(draw(2) == 0 ? &one : &two);
		pass_some_time();
		if (draw(20) != 0)
			continue;
		meet();
		ck_assert_msg(agree(), "different after step %d", i);
		count += expect_same_keys();
	}
	ck_assert_uint_gt(count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stream sync model");
	TCase *tcase = add_case(suite, "model");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(
		tcase, whatever_was_written_both_end_with_the_same, 0, RUN_COUNT);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "store_bench.h"

#include <stdio.h>

#include "base/prng.h"

/*
 * Records come to several stores in any order and more than once, while time passes.
 * What each key holds then follows from the merge rule in its plainest form, and stores
 * that tell each other what they hold end equal.
 */
#define KEY_COUNT 12
#define RECORD_COUNT 400
#define STORE_COUNT 3
#define STEP_MS 300
#define LIFE_MAX_MS 60000
#define VALUE "abcdefghijklmnopqrstuvwxyz"

/* Members 2 and 3 own some of the keys. */
#define OWNER_COUNT 2
#define START_COUNT 3

struct plan {
	struct record_view view;
	uint64_t end_ms; /* monotonic, 0 = never */
	size_t key;
	char name[16];
	struct member_space space;
};

static struct plan plans[RECORD_COUNT];
static struct store stores[STORE_COUNT];
static struct prng prng;

static void
set_up_stores(void)
{
	for (size_t i = 0; i < STORE_COUNT; i++)
		make_store(&stores[i]);
}

static void
tear_down_stores(void)
{
	for (size_t i = 0; i < STORE_COUNT; i++) {
		store_check(&stores[i]);
		store_fini(&stores[i]);
	}
}

/* --- records --- */

/* Stamps collide, but for those of records that end: of one that has ended only the
 * stamp is remembered. */
static void
plan_shared(struct plan *plan, size_t number)
{
	bool ends = prng_below(&prng, 3) == 0;

	plan->key = (size_t)prng_below(&prng, KEY_COUNT);
	snprintf(plan->name, sizeof(plan->name), "k%zu", plan->key);
	plan->view = sample_shared(1 + (unsigned)prng_below(&prng, 3),
		2 + 2 * prng_below(&prng, RECORD_COUNT), plan->name, "");
	plan->view.value = bytes_of(VALUE, (size_t)prng_below(&prng, sizeof(VALUE)));
	plan->view.tomb_ms = TOMBSTONE_LIFE_MS;
	plan->end_ms = 0;
	if (ends) {
		plan->view.life_ms = 1 + prng_below(&prng, LIFE_MAX_MS);
		plan->view.stamp = 1 + 2 * number;
		plan->end_ms = NOW_MS + plan->view.life_ms;
	} else if (prng_below(&prng, 4) == 0) {
		plan->view.deleted = true;
		plan->view.writer = 0;
		plan->view.value.len = 0;
	}
}

static void
plan_member(struct plan *plan)
{
	unsigned number = 2 + (unsigned)prng_below(&prng, OWNER_COUNT);
	struct member_info info = sample_info(number);

	info.start += prng_below(&prng, START_COUNT);
	info.claim = prng_below(&prng, 3) == 0 ? CLAIM_DEAD : CLAIM_ALIVE;
	plan->view = sample_member(
		1 + prng_below(&prng, RECORD_COUNT), number, &info, &plan->space);
	plan->end_ms = 0;
	if (info.claim == CLAIM_DEAD) {
		plan->view.life_ms = TOMBSTONE_LIFE_MS;
		plan->end_ms = NOW_MS + TOMBSTONE_LIFE_MS;
	}
}

static void
plan_owned(struct plan *plan)
{
	unsigned number = 2 + (unsigned)prng_below(&prng, OWNER_COUNT);

	if (plan->view.deleted)
		return;
	if (prng_below(&prng, 2) == 0) {
		plan->view.kind = RECORD_EPHEMERAL;
		plan->view.writer =
			sample_start(number) + prng_below(&prng, START_COUNT);
		return;
	}
	plan->view.kind = RECORD_FACT;
	plan->view.writer = sample_short_id(number);
	snprintf(plan->name, sizeof(plan->name), "@n%u/%zu", number, plan->key);
	plan->view.key = bytes_of_string(plan->name);
}

static enum store_result
deliver(struct store *to, const struct plan *plan)
{
	struct record_view view = plan->view;

	if (plan->end_ms != 0)
		view.left_ms =
			plan->end_ms > to->now_ms ? plan->end_ms - to->now_ms : 0;
	return store_apply(to, &view, store_hash(to, &view));
}

/* --- the rule --- */

static bool
counts_before(const struct plan *a, const struct plan *b)
{
	if (a->view.stamp != b->view.stamp)
		return a->view.stamp > b->view.stamp;
	if (a->view.deleted != b->view.deleted)
		return b->view.deleted;
	return store_hash(&stores[0], &a->view) > store_hash(&stores[0], &b->view);
}

/* What the key holds after all that came; NULL for nothing. */
static const struct plan *
expected(const bool *came, size_t key, uint64_t now_ms)
{
	const struct plan *best = NULL;

	for (size_t i = 0; i < RECORD_COUNT; i++)
		if (came[i] && plans[i].key == key &&
			(best == NULL || counts_before(&plans[i], best)))
			best = &plans[i];
	if (best == NULL || best->view.deleted ||
		(best->end_ms != 0 && best->end_ms <= now_ms))
		return NULL;
	return best;
}

static void
expect_key(const struct store *to, const bool *came, size_t key)
{
	const struct plan *plan = expected(came, key, to->now_ms);
	char name[16];
	const struct record *record;

	snprintf(name, sizeof(name), "k%zu", key);
	record = store_find(to, SPACE_KEYS, bytes_of_string(name));
	if (plan == NULL) {
		ck_assert_msg(record == NULL, "%s is there", name);
		return;
	}
	ck_assert_msg(record != NULL, "%s is not there", name);
	ck_assert_uint_eq(record->hash, store_hash(to, &plan->view));
	ck_assert(bytes_equal(record_value(record), plan->view.value));
}

/* --- comparing --- */

/* Whether both show the same to those who compare, key by key. */
static bool
are_equal(const struct store *a, const struct store *b)
{
	size_t counts[2] = {0};

	for (size_t space = 0; space < SPACE_COUNT; space++) {
		const struct bytes front = {0};
		const struct record *record;

		for (record = store_next(b, (enum store_space)space, front);
			record != NULL; record = store_following(record))
			counts[1] += record->compared;
		for (record = store_next(a, (enum store_space)space, front);
			record != NULL; record = store_following(record)) {
			const struct record *other = store_find(
				b, (enum store_space)space, record_key(record));

			if (!record->compared)
				continue;
			counts[0]++;
			if (other == NULL || !other->compared ||
				other->stamp != record->stamp ||
				!bytes_equal(record_value(other), record_value(record)))
				return false;
		}
	}
	return counts[0] == counts[1];
}

static void
expect_fingerprints_to_tell(void)
{
	for (size_t i = 1; i < STORE_COUNT; i++)
		ck_assert_int_eq(are_equal(&stores[i - 1], &stores[i]),
			stores[i - 1].fingerprint == stores[i].fingerprint);
}

/* One offers what the other lacks, and is told of what counts more. */
static void
offer_all(struct store *from, struct store *to, enum store_space space)
{
	uint8_t key[WIRE_KEY_LEN_MAX];
	struct store_scan scan;
	const struct record *record;

	store_scan_init(&scan, from, space, (struct bytes){0});
	while ((record = store_scan_next(&scan)) != NULL && scan.space == space) {
		struct record_view view = record_view(from, record);
		struct record_view winner;

		if (!record->compared ||
			store_apply(to, &view, record->hash) != STORE_OBSOLETE)
			continue;
		ck_assert(store_find_winner(to, &view, &winner));
		/* It may end the record that it borrows its key from. */
		memcpy(key, winner.key.data, winner.key.len);
		winner.key.data = key;
		(void)store_apply(from, &winner, store_hash(from, &winner));
	}
}

static void
exchange(struct store *a, struct store *b)
{
	for (int space = SPACE_COUNT - 1; space >= 0; space--) {
		offer_all(a, b, (enum store_space)space);
		offer_all(b, a, (enum store_space)space);
		store_tick(a, a->now_ms);
		store_tick(b, b->now_ms);
	}
}

static void
expect_to_become_equal(void)
{
	for (size_t round = 0; round < 2 * STORE_COUNT; round++)
		exchange(&stores[round % STORE_COUNT],
			&stores[(round + 1) % STORE_COUNT]);
	for (size_t i = 1; i < STORE_COUNT; i++)
		ck_assert_uint_eq(stores[i].fingerprint, stores[0].fingerprint);
	expect_fingerprints_to_tell();
}

/* --- tests --- */

/* Puts the pointers into a random order (Fisher and Yates). */
static void
shuffle(void **items, size_t count)
{
	for (size_t left = count; left > 1; left--) {
		size_t chosen = (size_t)prng_below(&prng, left);
		void *item = items[chosen];

		items[chosen] = items[left - 1];
		items[left - 1] = item;
	}
}

START_TEST(what_a_key_holds_follows_from_the_records_alone)
{
	void *order[2 * RECORD_COUNT];

	prng_init(&prng, (uint64_t)_i);
	for (size_t i = 0; i < RECORD_COUNT; i++) {
		plan_shared(&plans[i], i);
		order[2 * i] = order[2 * i + 1] = &plans[i];
	}
	for (size_t s = 0; s < STORE_COUNT; s++) {
		bool came[RECORD_COUNT] = {false};

		shuffle(order, 2 * RECORD_COUNT);
		for (size_t i = 0; i < 2 * RECORD_COUNT; i++) {
			const struct plan *plan = order[i];

			store_tick(&stores[s],
				stores[s].now_ms + prng_below(&prng, STEP_MS));
			(void)deliver(&stores[s], plan);
			came[plan - plans] = true;
			expect_key(&stores[s], came, plan->key);
		}
		store_tick(&stores[s], NOW_MS + 2 * RECORD_COUNT * STEP_MS);
		for (size_t key = 0; key < KEY_COUNT; key++)
			expect_key(&stores[s], came, key);
		ck_assert_uint_eq(stores[s].fingerprint, stores[0].fingerprint);
	}
	expect_fingerprints_to_tell();
}
END_TEST

/* Each store gets some of it, and loses some of its tombstones. */
static void
scatter(void)
{
	for (size_t i = 0; i < 2 * RECORD_COUNT; i++) {
		struct store *to = &stores[prng_below(&prng, STORE_COUNT)];
		struct tomb_cursor cursor = {0};
		struct tomb tomb;

		(void)deliver(to, &plans[prng_below(&prng, RECORD_COUNT)]);
		for (size_t s = 0; s < STORE_COUNT; s++)
			store_tick(&stores[s], NOW_MS + i * STEP_MS / 2);
		if (prng_below(&prng, 20) == 0 &&
			tombstones_next(&to->tombstones, &cursor, &tomb))
			tombstones_remove(&to->tombstones, &tomb.key);
		store_check(to);
		expect_fingerprints_to_tell();
	}
}

START_TEST(stores_that_tell_each_other_become_equal)
{
	prng_init(&prng, (uint64_t)_i);
	for (size_t i = 0; i < RECORD_COUNT; i++) {
		plan_shared(&plans[i], i);
		if (i % 8 == 0)
			plan_member(&plans[i]);
		else if (i % 2 == 0)
			plan_owned(&plans[i]);
	}
	scatter();
	expect_to_become_equal();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("store_model");
	TCase *tcase = add_case(suite, "model");

	tcase_add_checked_fixture(tcase, set_up_stores, tear_down_stores);
	tcase_add_loop_test(
		tcase, what_a_key_holds_follows_from_the_records_alone, 0, 16);
	tcase_add_loop_test(tcase, stores_that_tell_each_other_become_equal, 0, 64);
	return run_suite(suite);
}

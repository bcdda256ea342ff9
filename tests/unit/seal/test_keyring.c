/* SPDX-License-Identifier: MIT */
#include "seal/keyring.h"

#include <string.h>

#include "run.h"

static struct keyring *keyring;

static void
set_up(void)
{
	keyring = keyring_new("blue");
}

static void
tear_down(void)
{
	keyring_free(keyring);
}

/* Adds a key whose secret is made of that byte. */
static enum err
add(struct keyring *to, uint32_t number, enum key_kind kind, uint8_t byte)
{
	uint8_t secret[KEY_SECRET_SIZE];

	memset(secret, byte, sizeof(secret));
	return keyring_add(to, number, kind, secret);
}

static enum err
receive(uint32_t number, uint8_t byte)
{
	uint8_t secret[KEY_SECRET_SIZE];

	memset(secret, byte, sizeof(secret));
	/* It comes over the oldest key. */
	return keyring_receive(keyring, keyring_at(keyring, keyring_count(keyring) - 1),
		number, secret);
}

START_TEST(the_best_key_comes_first)
{
	static const uint32_t order[] = {3, 3, 2, 1};

	ck_assert_int_eq(add(keyring, 2, KEY_SHARED, 1), ERR_OK);
	ck_assert_int_eq(add(keyring, 3, KEY_SHARED, 2), ERR_OK);
	ck_assert_int_eq(add(keyring, 1, KEY_SHARED, 3), ERR_OK);
	ck_assert_int_eq(add(keyring, 3, KEY_SHARED, 4), ERR_OK);
	for (uint32_t i = 0; i < 4; i++)
		ck_assert_uint_eq(keyring_at(keyring, i)->number, order[i]);
	ck_assert_uint_lt(keyring_at(keyring, 0)->name, keyring_at(keyring, 1)->name);
	ck_assert_int_eq(add(keyring, 9, KEY_SHARED, 4), ERR_DUPLICATE);
}
END_TEST

START_TEST(a_key_is_used_when_it_is_kept_and_not_spare)
{
	ck_assert_int_eq(add(keyring, 1, KEY_SHARED, 1), ERR_OK);
	ck_assert_ptr_null(keyring_best(keyring));
	keyring_keep(keyring);
	ck_assert_int_eq(add(keyring, 2, KEY_SPARE, 2), ERR_OK);
	keyring_keep(keyring);
	ck_assert_uint_eq(keyring_best(keyring)->number, 1);
	ck_assert(keyring_use(keyring, keyring_at(keyring, 0)->name));
	ck_assert_uint_eq(keyring_best(keyring)->number, 2);
	ck_assert_int_eq(keyring_best(keyring)->kind, KEY_BY_HAND);
	ck_assert(!keyring_use(keyring, keyring_at(keyring, 0)->name));
	keyring_remove(keyring, keyring_at(keyring, 0)->name);
	ck_assert_uint_eq(keyring_best(keyring)->number, 1);
}
END_TEST

START_TEST(another_cluster_has_other_keys)
{
	struct keyring *other = keyring_new("green");

	ck_assert_int_eq(add(keyring, 1, KEY_SHARED, 1), ERR_OK);
	ck_assert_int_eq(add(other, 1, KEY_SHARED, 1), ERR_OK);
	ck_assert_uint_ne(keyring_at(keyring, 0)->name, keyring_at(other, 0)->name);
	ck_assert_mem_ne(keyring_at(keyring, 0)->psk, keyring_at(other, 0)->psk,
		sizeof(keyring_at(other, 0)->psk));
	keyring_free(other);
}
END_TEST

START_TEST(a_copy_can_replace_the_keyring)
{
	struct keyring *copy;

	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	copy = keyring_copy(keyring);
	ck_assert_int_eq(keyring_make(copy), ERR_OK);
	ck_assert_uint_eq(keyring_count(keyring), 1);
	keyring_replace(keyring, copy);
	ck_assert_uint_eq(keyring_count(keyring), 2);
	ck_assert_uint_eq(keyring_at(keyring, 0)->number, 2);
	keyring_free(copy);
}
END_TEST

START_TEST(members_give_one_key_at_a_time)
{
	ck_assert_int_eq(add(keyring, 1, KEY_SHARED, 1), ERR_OK);
	keyring_keep(keyring);
	ck_assert_int_eq(receive(1002, 2), ERR_INVALID);
	ck_assert_int_eq(receive(UINT32_MAX, 2), ERR_INVALID);
	ck_assert_int_eq(receive(1001, 2), ERR_OK);
	ck_assert_int_eq(receive(2, 3), ERR_BUSY);
	keyring_keep(keyring);
	ck_assert_int_eq(receive(2, 3), ERR_OK);
	ck_assert_uint_eq(keyring_count(keyring), 3);
}
END_TEST

START_TEST(a_thief_of_the_old_key_gives_none)
{
	ck_assert_int_eq(add(keyring, 1, KEY_SHARED, 1), ERR_OK);
	ck_assert_int_eq(add(keyring, 2, KEY_SPARE, 2), ERR_OK);
	keyring_keep(keyring);
	ck_assert_int_eq(receive(3, 3), ERR_DENIED);
	ck_assert(keyring_use(keyring, keyring_at(keyring, 0)->name));
	ck_assert_int_eq(receive(3, 3), ERR_DENIED);
	keyring_remove(keyring, keyring_at(keyring, 1)->name);
	ck_assert_int_eq(receive(3, 3), ERR_OK);
}
END_TEST

START_TEST(there_is_room_for_so_many)
{
	for (uint32_t i = 0; i < KEY_COUNT_MAX; i++)
		ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	ck_assert_int_eq(keyring_make(keyring), ERR_TOO_LARGE);
	keyring_keep(keyring);
	ck_assert_int_eq(receive(9, 1), ERR_TOO_LARGE);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("keyring");
	TCase *tcase = add_case(suite, "keyring");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, the_best_key_comes_first);
	tcase_add_test(tcase, a_key_is_used_when_it_is_kept_and_not_spare);
	tcase_add_test(tcase, another_cluster_has_other_keys);
	tcase_add_test(tcase, a_copy_can_replace_the_keyring);
	tcase_add_test(tcase, members_give_one_key_at_a_time);
	tcase_add_test(tcase, a_thief_of_the_old_key_gives_none);
	tcase_add_test(tcase, there_is_room_for_so_many);
	return run_suite(suite);
}

/* SPDX-License-Identifier: MIT */
#include "seal/keyring.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

/* By how much a member may raise the number: two halves of a cluster that were apart
 * have not made so many keys. */
#define NUMBER_STEP_MAX 1000

struct keyring {
	size_t count;
	uint64_t revocations;
	const struct cipher *cipher;
	struct key keys[KEY_COUNT_MAX]; /* the best one first */
	uint8_t cluster[crypto_generichash_BYTES];
};

static const char *const kind_words[KEY_KIND_COUNT] = {"", "by-hand", "spare"};

/* --- life --- */

struct keyring *
keyring_new_with_cipher(const char *cluster, const struct cipher *cipher)
{
	struct keyring *keyring;

	if (sodium_init() < 0)
		abort();
	keyring = sodium_malloc(sizeof(*keyring));
	if (keyring == NULL)
		abort();
	memset(keyring, 0, sizeof(*keyring));
	keyring->cipher = cipher;
	(void)crypto_generichash(keyring->cluster, sizeof(keyring->cluster),
		(const uint8_t *)cluster, strlen(cluster), NULL, 0);
	return keyring;
}

struct keyring *
keyring_new(const char *cluster)
{
	return keyring_new_with_cipher(cluster, &cipher_sodium);
}

void
keyring_free(struct keyring *keyring)
{
	sodium_free(keyring);
}

struct keyring *
keyring_copy(const struct keyring *keyring)
{
	struct keyring *copy = keyring_new("");

	memcpy(copy, keyring, sizeof(*copy));
	return copy;
}

void
keyring_replace(struct keyring *keyring, const struct keyring *by)
{
	memcpy(keyring, by, sizeof(*keyring));
}

/* --- looking --- */

const struct cipher *
keyring_cipher(const struct keyring *keyring)
{
	return keyring->cipher;
}

size_t
keyring_count(const struct keyring *keyring)
{
	return keyring->count;
}

const struct key *
keyring_at(const struct keyring *keyring, size_t index)
{
	assert(index < keyring->count);
	return &keyring->keys[index];
}

bool
key_is_used(const struct key *key)
{
	return key->is_kept && key->kind != KEY_SPARE;
}

const struct key *
keyring_best(const struct keyring *keyring)
{
	for (size_t i = 0; i < keyring->count; i++)
		if (key_is_used(&keyring->keys[i]))
			return &keyring->keys[i];
	return NULL;
}

/* Returns the place of the key, or `count` if it is not there. */
static size_t
find(const struct keyring *keyring, uint64_t name, uint64_t mask)
{
	size_t i = 0;

	while (i < keyring->count && (keyring->keys[i].name & mask) != name)
		i++;
	return i;
}

const struct key *
keyring_find(const struct keyring *keyring, uint64_t name)
{
	size_t i = find(keyring, name, UINT64_MAX);

	return i < keyring->count ? &keyring->keys[i] : NULL;
}

const struct key *
keyring_find_id(const struct keyring *keyring, uint16_t id)
{
	size_t i = find(keyring, id, UINT16_MAX);

	return i < keyring->count ? &keyring->keys[i] : NULL;
}

uint16_t
key_id(const struct key *key)
{
	return (uint16_t)key->name;
}

bool
key_is_better(const struct key *key, const struct key *other)
{
	if (key->number != other->number)
		return key->number > other->number;
	return key->name < other->name;
}

/* --- changing --- */

/* Makes what packets and streams are sealed with. The name of the cluster is part of
 * it, so that two clusters with one key do not hear each other. */
static void
derive(const struct keyring *keyring, struct key *key)
{
	static const char context[crypto_kdf_CONTEXTBYTES + 1] = "rumord-1";
	uint8_t base[crypto_kdf_KEYBYTES];
	uint8_t name[crypto_kdf_BYTES_MIN];

	(void)crypto_generichash(base, sizeof(base), keyring->cluster,
		sizeof(keyring->cluster), key->secret, sizeof(key->secret));
	(void)crypto_kdf_derive_from_key(name, sizeof(name), 1, context, base);
	(void)crypto_kdf_derive_from_key(key->psk, sizeof(key->psk), 5, context, base);
	(void)crypto_kdf_derive_from_key(
		key->handshakes, sizeof(key->handshakes), 6, context, base);
	key->name = 0;
	for (size_t i = 0; i < sizeof(key->name); i++)
		key->name = key->name << 8 | name[i];
	sodium_memzero(base, sizeof(base));
}

static enum err
insert(struct keyring *keyring, const struct key *key)
{
	size_t place = 0;

	if (keyring_find_id(keyring, key_id(key)) != NULL)
		return ERR_DUPLICATE;
	if (keyring->count == KEY_COUNT_MAX)
		return ERR_TOO_LARGE;
	while (place < keyring->count && key_is_better(&keyring->keys[place], key))
		place++;
	memmove(&keyring->keys[place + 1], &keyring->keys[place],
		(keyring->count - place) * sizeof(*key));
	keyring->keys[place] = *key;
	keyring->count++;
	return ERR_OK;
}

enum err
keyring_add(struct keyring *keyring, uint32_t number, enum key_kind kind,
	const uint8_t secret[KEY_SECRET_SIZE])
{
	struct key key = {.number = number, .kind = kind};
	enum err err;

	assert(number > 0);
	memcpy(key.secret, secret, sizeof(key.secret));
	derive(keyring, &key);
	err = insert(keyring, &key);
	sodium_memzero(&key, sizeof(key));
	return err;
}

enum err
keyring_receive(struct keyring *keyring, const struct key *over, uint32_t number,
	const uint8_t secret[KEY_SECRET_SIZE])
{
	uint32_t highest = keyring->count > 0 ? keyring->keys[0].number : 0;

	if (number > highest && number - highest > NUMBER_STEP_MAX)
		return ERR_INVALID;
	for (size_t i = 0; i < keyring->count; i++) {
		const struct key *key = &keyring->keys[i];

		if (key->kind != KEY_SHARED && key_is_better(key, over))
			return ERR_DENIED;
		if (!key->is_kept)
			return ERR_BUSY;
	}
	return keyring_add(keyring, number, KEY_SHARED, secret);
}

enum err
keyring_make_from(struct keyring *keyring, const uint8_t random[KEY_SECRET_SIZE])
{
	uint32_t number = keyring->count > 0 ? keyring->keys[0].number : 0;
	uint8_t secret[KEY_SECRET_SIZE];
	enum err err;

	if (number == UINT32_MAX)
		return ERR_TOO_LARGE;
	memcpy(secret, random, sizeof(secret));
	do {
		err = keyring_add(keyring, number + 1, KEY_SHARED, secret);
		sodium_increment(secret, sizeof(secret));
	} while (err == ERR_DUPLICATE);
	sodium_memzero(secret, sizeof(secret));
	return err;
}

enum err
keyring_make(struct keyring *keyring)
{
	uint8_t random[KEY_SECRET_SIZE];
	enum err err;

	randombytes_buf(random, sizeof(random));
	err = keyring_make_from(keyring, random);
	sodium_memzero(random, sizeof(random));
	return err;
}

void
keyring_keep(struct keyring *keyring)
{
	for (size_t i = 0; i < keyring->count; i++)
		keyring->keys[i].is_kept = true;
}

bool
keyring_use(struct keyring *keyring, uint64_t name)
{
	size_t i = find(keyring, name, UINT64_MAX);

	if (i == keyring->count || keyring->keys[i].kind != KEY_SPARE)
		return false;
	keyring->keys[i].kind = KEY_BY_HAND;
	return true;
}

void
keyring_remove(struct keyring *keyring, uint64_t name)
{
	size_t i = find(keyring, name, UINT64_MAX);

	if (i == keyring->count)
		return;
	keyring->count--;
	memmove(&keyring->keys[i], &keyring->keys[i + 1],
		(keyring->count - i) * sizeof(keyring->keys[0]));
	sodium_memzero(&keyring->keys[keyring->count], sizeof(keyring->keys[0]));
}

void
keyring_revoke(struct keyring *keyring, uint64_t name)
{
	keyring_remove(keyring, name);
	keyring->revocations++;
}

uint64_t
keyring_revocations(const struct keyring *keyring)
{
	return keyring->revocations;
}

/* --- text --- */

void
key_format(const struct key *key, char text[KEY_TEXT_SIZE])
{
	char secret[sodium_base64_ENCODED_LEN(
		KEY_SECRET_SIZE, sodium_base64_VARIANT_ORIGINAL)];
	const char *word = kind_words[key->kind];

	sodium_bin2base64(secret, sizeof(secret), key->secret, sizeof(key->secret),
		sodium_base64_VARIANT_ORIGINAL);
	snprintf(text, KEY_TEXT_SIZE, "%u %s%s%s", key->number, secret,
		word[0] != '\0' ? " " : "", word);
	sodium_memzero(secret, sizeof(secret));
}

/* Returns the next word of the line, which may be empty, and removes it. */
static struct bytes
next_word(struct bytes *line)
{
	struct bytes word;

	while (line->len > 0 && (*line->data == ' ' || *line->data == '\t')) {
		line->data++;
		line->len--;
	}
	word = bytes_of(line->data, 0);
	while (word.len < line->len && strchr(" \t\r\n", line->data[word.len]) == NULL)
		word.len++;
	line->data += word.len;
	line->len -= word.len;
	return word;
}

/* Returns 0 for anything but a number from 1 on. */
static uint32_t
read_number(struct bytes word)
{
	uint64_t number = 0;

	for (size_t i = 0; i < word.len; i++) {
		if (word.data[i] < '0' || word.data[i] > '9')
			return 0;
		number = number * 10 + word.data[i] - '0';
		if (number > UINT32_MAX)
			return 0;
	}
	return (uint32_t)number;
}

static bool
read_kind(struct bytes word, enum key_kind *ret_kind)
{
	for (int kind = 0; kind < KEY_KIND_COUNT; kind++) {
		if (bytes_equal(word, bytes_of_string(kind_words[kind]))) {
			*ret_kind = (enum key_kind)kind;
			return true;
		}
	}
	return false;
}

static const char *
read_secret(struct bytes word, uint8_t secret[KEY_SECRET_SIZE])
{
	size_t len = 0;

	if (word.len == 0)
		return "it is empty";
	if (sodium_base642bin(secret, KEY_SECRET_SIZE, (const char *)word.data,
		    word.len, NULL, &len, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
		return "expected 32 bytes in base64";
	if (len < KEY_SECRET_SIZE)
		return "it is shorter than 32 bytes";
	if (sodium_is_zero(secret, KEY_SECRET_SIZE))
		return "it is all zeros";
	return NULL;
}

enum err
keyring_read(struct keyring *keyring, struct bytes line, const char **ret_why)
{
	struct bytes word = next_word(&line);
	uint32_t number = read_number(word);
	uint8_t secret[KEY_SECRET_SIZE] = {0};
	enum key_kind kind = KEY_SHARED;
	enum err err = ERR_INVALID;

	if (number != 0)
		word = next_word(&line);
	*ret_why = read_secret(word, secret);
	if (*ret_why == NULL && !read_kind(next_word(&line), &kind))
		*ret_why = "the word after the key is neither by-hand nor spare";
	if (*ret_why == NULL && next_word(&line).len > 0)
		*ret_why = "unexpected text at the end of the line";
	if (*ret_why == NULL)
		err = keyring_add(keyring, number != 0 ? number : 1, kind, secret);
	sodium_memzero(secret, sizeof(secret));
	return err;
}

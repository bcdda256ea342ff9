/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "seal/cipher.h"
#include "seal/noise.h"

/*
 * The keys of a cluster. Whoever holds one of them can enter, read and write. There is
 * more than one only while a new key replaces an old one.
 *
 * Of two keys the one with the higher number is better, and then the one with the
 * smaller name, so that all members choose the same one, also after two halves of a
 * cluster have made new keys without each other.
 */

#define KEY_SECRET_SIZE 32
#define KEY_COUNT_MAX 8

/* The size of the longest text of key_format(), with its NUL. */
#define KEY_TEXT_SIZE 72

enum key_kind {
	KEY_SHARED,  /* members give it to those that lack it */
	KEY_BY_HAND, /* it is never sent, since somebody may have stolen an older key */
	KEY_SPARE,   /* the same, and nothing is sealed with it yet */
	KEY_KIND_COUNT,
};

struct key {
	uint32_t number; /* from 1 on */
	enum key_kind kind;
	bool is_kept;  /* it is on disk; before that nothing is sealed with it */
	uint64_t name; /* a hash that can be shown; part of it is in each packet */
	uint8_t secret[KEY_SECRET_SIZE];

	/* Derived from the secret and the name of the cluster. */
	uint8_t psk[NOISE_KEY_SIZE];
	uint8_t handshakes[CIPHER_HASH_KEY_SIZE]; /* for their MACs */
};

/* It is in memory that is locked, left out of core dumps, and wiped when it is freed.
 */
struct keyring;

/* Returns an empty keyring for the cluster with this name. */
struct keyring *keyring_new(const char *cluster);
void keyring_free(struct keyring *keyring);

/* For the simulator: the same with another cipher for datagrams, which is borrowed. */
struct keyring *keyring_new_with_cipher(
	const char *cluster, const struct cipher *cipher);
const struct cipher *keyring_cipher(const struct keyring *keyring);

/* Returns a copy, to change it and to see whether the disk takes it. */
struct keyring *keyring_copy(const struct keyring *keyring);

/* Takes the keys of another keyring in place of all others. */
void keyring_replace(struct keyring *keyring, const struct keyring *by);

size_t keyring_count(const struct keyring *keyring);

/* Returns the key at this place, the best one first; valid until the keyring changes.
 */
const struct key *keyring_at(const struct keyring *keyring, size_t index);

/* Returns whether packets are sealed with the key. */
bool key_is_used(const struct key *key);

/* Returns the best key that is used, or NULL. */
const struct key *keyring_best(const struct keyring *keyring);

/* Returns the key with this name, or with the part of it that is in packets, or NULL.
 */
const struct key *keyring_find(const struct keyring *keyring, uint64_t name);
const struct key *keyring_find_id(const struct keyring *keyring, uint16_t id);

uint16_t key_id(const struct key *key);
bool key_is_better(const struct key *key, const struct key *other);

/* Adds a key. Returns ERR_DUPLICATE if it is there already, also under another number,
 * and ERR_TOO_LARGE if there are KEY_COUNT_MAX others. */
enum err keyring_add(struct keyring *keyring, uint32_t number, enum key_kind kind,
	const uint8_t secret[KEY_SECRET_SIZE]);

/* Adds a key that another member has sent in a packet sealed with `over`. Returns
 * ERR_DENIED if a better key came by hand, as `over` may have been stolen, ERR_BUSY
 * until the last key that was received is on disk, ERR_INVALID if the number is so high
 * that soon no higher one would be left, or an error of keyring_add(). */
enum err keyring_receive(struct keyring *keyring, const struct key *over,
	uint32_t number, const uint8_t secret[KEY_SECRET_SIZE]);

/* Adds a new random key that is better than all others. */
enum err keyring_make(struct keyring *keyring);

/* The same with the caller's random bytes. */
enum err keyring_make_from(
	struct keyring *keyring, const uint8_t random[KEY_SECRET_SIZE]);

/* All keys are on disk now, or there is no disk to keep them on. */
void keyring_keep(struct keyring *keyring);

/* Begins to seal with a spare key. Returns false if it is none. */
bool keyring_use(struct keyring *keyring, uint64_t name);

void keyring_remove(struct keyring *keyring, uint64_t name);

/* Removes a key that may be compromised. Open streams end if their key is gone. */
void keyring_revoke(struct keyring *keyring, uint64_t name);

/* Returns how many keys have been revoked. */
uint64_t keyring_revocations(const struct keyring *keyring);

/* --- as text: "NUMBER SECRET", with "by-hand" or "spare" after it --- */

/* The caller wipes the text with sodium_memzero(). */
void key_format(const struct key *key, char text[KEY_TEXT_SIZE]);

/* Reads a line of a key file and adds the key. The number may be missing, then it is 1.
 * Returns ERR_INVALID, and why, if the line is no key. */
enum err keyring_read(struct keyring *keyring, struct bytes line, const char **ret_why);

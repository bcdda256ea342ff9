/* SPDX-License-Identifier: MIT */
#pragma once

#include "bench.h"
#include "run.h"

/*
 * Two nodes, 1 and 2, that know each other. What one sends gets to the other when a
 * test says so.
 */
extern struct bench ours;
extern struct bench theirs;

/* Enough for a few records. */
#define SYMBOL_COUNT 16

void set_up(void);
void tear_down(void);

/* Written so long ago, a record is not on its way any more. */
#define LATELY_US (300 * MS_US)

/* Time passes for both, in which nothing is done. */
void pass_us(uint64_t us);

/* What one has sent gets to the other, which does what is due and answers. */
void carry_to_them(void);
void carry_to_us(void);

/* Until nobody has anything to say. */
void converse(void);

/* Sends a sketch without levels to that member; tell() from us to them. */
void tell_symbols(struct bench *from, unsigned to, size_t symbol_count);
void tell(void);

/* The whole conversation after that. */
void anti_entropy(void);

/* A write that gets to nobody else, and the hash of the record; or a delete a while
 * ago. */
uint64_t write_alone(struct bench *bench, const char *key, const char *value);
void delete_alone(struct bench *bench, const char *key);

/* A write of ours that both have. */
uint64_t write_together(const char *key, const char *value);

uint64_t fingerprint(const struct bench *bench);
void assert_agreement(void);

/* The record under a key, or about a member; NULL for none. */
const struct record *find(const struct bench *bench, const char *key);
const struct record *find_member(const struct bench *bench, unsigned number);

/* Whether that is the value of the key. */
bool holds(const struct bench *bench, const char *key, const char *value);

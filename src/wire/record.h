/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"
#include "base/pack.h"

/*
 * A record is one write to one key. It is identified by a 64-bit hash of all its bytes,
 * which stands for it when records are compared, announced or fetched. Of two records
 * for the same key the one with the higher stamp wins; if the stamps are equal, a value
 * wins over a delete, and then the higher hash. Nothing else is considered, so it does
 * no harm to receive a record twice, late, or from a copy of another node's disk.
 */

enum record_kind : uint8_t {
	RECORD_SHARED = 1, /* a key that any node can write */
	RECORD_FACT = 2,   /* a key that only its node can write, and that is forgotten
			      with the node */
	RECORD_MEMBER = 3, /* what is known about a member; the key is its id */
	RECORD_EPHEMERAL = 4, /* a shared key that is deleted when the process of its
				 writer ends */
};

/* A record in a message. Key and value are borrowed. */
struct record_view {
	enum record_kind kind;
	bool deleted;     /* then the value is empty */
	uint64_t stamp;   /* hybrid logical clock; not 0 */
	uint64_t life_ms; /* its time to live from the write on; 0 for ever */
	uint64_t writer;  /* the short id of the node that wrote it, or for an ephemeral
			     key the random number of that node's start; 0 for members
			     and deletes */
	struct bytes key;
	struct bytes value;

	/* The ages are sent after the record and are not part of it, because they
	 * shrink on the way. */
	uint64_t left_ms; /* what is left of its life; 0 if it has none */
	uint64_t tomb_ms; /* for how long an older record may still exist on some node,
			     so that a tombstone is needed to keep it from coming back;
			     0 for a value without an end */
};

/* Returns how many bytes record_write() writes. */
size_t record_len(const struct record_view *record);

/* Writes the record without its ages. */
void record_write(struct writer *writer, const struct record_view *record);

/* Returns ERR_MALFORMED if the record is cut short, of an unknown kind, without a key
 * or a stamp, or exceeds a limit. The record borrows the bytes of the reader. Its ages
 * are set to 0. */
enum err record_read(struct reader *reader, struct record_view *ret_record);

/* The most bytes that record_ages_write() writes. */
#define RECORD_AGES_LEN_MAX 20
void record_ages_write(struct writer *writer, const struct record_view *record);

/* If more is left of the life than its whole length, marks the reader as failed. */
void record_ages_read(struct reader *reader, struct record_view *record);

/* Returns the hash that identifies the record: H(value; H(all before it; seed)), see
 * docs/protocol.md. The seed is the field `cluster` of the header. */
uint64_t record_hash(const struct record_view *record, uint64_t seed);

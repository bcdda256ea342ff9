/* SPDX-License-Identifier: MIT */
#pragma once

/*
 * How inputs are made up, for the targets that read them and for seeds.c, which writes
 * them.
 *
 * fuzz_datagram: a byte that chooses the strategy, then a row of steps, each of one
 * byte that says what happens, two bytes of length (little-endian) and so many bytes,
 * which are a datagram.
 */
/* In the first byte: the node has storage. Before the steps come the rows that it
 * starts with, each a key and a value as blobs, and then an empty key. */
#define DATAGRAM_STORAGE 0x80

#define STEP_FROM 0x03    /* an enum cast; beyond it a stranger */
#define STEP_WAIT_SHIFT 2 /* how long before it: 0 for not at all, else 4^n ms */
#define STEP_WAIT_MASK 0x07
#define STEP_ANSWER 0x20 /* its first message answers the last ping of the node */
#define STEP_AGREE 0x40  /* its first message, a PING or ACK, tells the node's state */

/* Instead of a datagram, a local program sets a key: the bytes are the key, as a blob,
 * and the value. Without a key the node leaves. */
#define STEP_LOCAL 0x80

#define STEP_COUNT_MAX 64

/*
 * fuzz_stream: a byte of flags, a byte that draws how the rest is cut into portions,
 * and the bytes of the stream.
 */
#define STREAM_OUTGOING 0x01  /* the node opened it */
#define STREAM_COMPARING 0x02 /* and begins with symbols, */
#define STREAM_ASKING 0x04    /* or asks for all hashes, instead of telling them */
#define STREAM_HOLDING 0x08   /* the node has a record that takers queue for */

/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

/* Limits of the wire format, in bytes unless a comment names another unit. Every
 * decoder enforces them; the settings of a node can be stricter (see
 * gossip/settings.h). */

#define WIRE_VERSION 2
#define WIRE_FEATURES 4        /* the highest feature level that this build supports */
#define WIRE_FEATURES_MIN 4    /* the lowest whose traffic it accepts */
#define WIRE_FEATURES_VOTERS 2 /* members below it know no voters */

/* A record up to this size is transferred at once, without BUSY or RECEIPT. */
#define WIRE_UNQUEUED_SIZE_MAX 8192

/* How many members may forward one RELAY. */
#define WIRE_RELAY_HOPS_MAX 7

/* What a RELAY in a datagram takes besides the messages in it. */
#define WIRE_RELAY_OVERHEAD (1 + 2 + 1 + 8 + 8)

#define WIRE_PORT 7117

#define WIRE_ID_SIZE 16
#define WIRE_SHORT_ID_SIZE 8 /* so much of an id tells members apart */
#define WIRE_NAME_LEN_MAX 64 /* HOST_NAME_MAX of Linux */
#define WIRE_SOFTWARE_LEN_MAX 31
#define WIRE_KEY_LEN_MAX 512
#define WIRE_VALUE_LEN_MAX (1024 * 1024)

/* The parts of a record other than its key and value. */
#define WIRE_RECORD_OVERHEAD_MAX 64

#define WIRE_DATAGRAM_SIZE_MAX 1452

/* The longest body of a message on a stream: one with the largest record. */
#define WIRE_BODY_LEN_MAX \
	(WIRE_VALUE_LEN_MAX + WIRE_KEY_LEN_MAX + WIRE_RECORD_OVERHEAD_MAX)

/* The type and the length that precede a body. */
#define WIRE_MESSAGE_OVERHEAD_MAX 5

#define WIRE_HEADER_SIZE 18

/* The longest time to live of a record, in ms: 139 years. */
#define WIRE_LIFE_MAX_MS (UINT64_C(1) << 42)

/* The longest time for which a key can be promised. */
#define WIRE_PROMISE_MAX_MS 60000

/* The counter of hops stays at this value. */
#define WIRE_HOPS_MAX 63

/* The most hashes in a list, and the number that a sender puts into an announcement,
 * which is half of the smallest packet. */
#define WIRE_HASH_COUNT_MAX 4096
#define WIRE_HASH_BATCH_COUNT 32

/* The most symbols in a SKETCH message. A packet of the default size can hold this
 * many. */
#define WIRE_SYMBOL_COUNT_MAX 112

/* A SKETCH is of the whole set or of one of this many ranges of hashes. It has at most
 * WIRE_SKETCH_LENGTH_MAX symbols, over several messages. */
#define WIRE_RANGE_COUNT 16
#define WIRE_SKETCH_LENGTH_MAX 4096
#define WIRE_LEVELS_SIZE_MAX 45

/* In place of the number of a range: a request for the hashes themselves. */
#define WIRE_RANGE_ITEMS (WIRE_RANGE_COUNT + 1)

/* The size of the digest that stands for a key in tombstones. */
#define WIRE_KEY_HASH_SIZE 16

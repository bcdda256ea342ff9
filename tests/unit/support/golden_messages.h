/* SPDX-License-Identifier: MIT */
#pragma once

#include "golden.h"
#include "wire/member_info.h"
#include "wire/message.h"

/*
 * What the golden packets say, in the small cluster of docs/protocol.md.
 */
#define WEB1_START UINT64_C(0x0807060504030201)
#define WEB1_SHORT_ID UINT64_C(0x7766554433221100)
extern const uint8_t web1_id[WIRE_ID_SIZE];

/* What web1 holds, and tells in PING. */
#define GOLDEN_RECORD_COUNT 4
struct state_summary golden_state(void);

/* The packet member_info. */
struct member_info db1_info(void);

/* Where the bodies of composed messages live. */
struct room {
	uint8_t data[GOLDEN_LEN_MAX];
};

/* The packets that are one message each: at least one for each form of a body. */
struct golden_message {
	const char *name;
	struct message (*compose)(struct room *room);
};

#define GOLDEN_MESSAGE_COUNT 30
extern const struct golden_message golden_messages[GOLDEN_MESSAGE_COUNT];

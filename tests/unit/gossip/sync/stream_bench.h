/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/sync/exchanges.h"
#include "bench.h"

/* One node on the bench, and peers that say anything to it on their streams. */
extern struct bench bench;
extern struct sent *sent;
extern struct exchanges *exchanges;
extern struct writer writer; /* of what the peer says next */

void stream_bench_init(const struct settings *settings);

/* What was said gets to the node on that stream. */
enum err hear(uint32_t stream);

/* Takes all that the node has to say there; how many bytes. */
size_t fill(uint32_t stream);

void say_header(unsigned from);

/* A message whose fields are all 0. */
void say(enum message_type type);
void say_record(const struct record_view *view);
